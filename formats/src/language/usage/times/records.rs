//! All records by their places, whether they are kept whole or as [repeats](crate::usage::repeats).

use crate::clock::Typed;
use crate::names::Member;
use crate::usage::Record;
use crate::usage::field::Name;
use crate::usage::repeats::{Entry, Repeats};
use std::borrow::Cow;
use tribunal_history::history::Datum;

pub(in crate::language::usage) struct Records<'r> {
    pub rows: &'r mut [Record],
    /// Empty if the rows are all records.
    pub repeats: &'r Repeats,
    /// Takes the converted times of repeats.
    pub intervals: &'r mut Vec<Interval>,
}

/// The converted times of a repeat. Each is [`UNSET`] if the model has none.
#[derive(Clone, Copy, Debug)]
pub(in crate::language::usage) struct Interval {
    pub start: i64,
    pub end: i64,
}

/// The reader refuses this time, like any negative one.
const UNSET: i64 = i64::MIN;

impl Records<'_> {
    /// A record, or its model.
    pub(super) fn row(&self, at: usize) -> &Record {
        &self.rows[self.index(at)]
    }

    pub(super) fn len(&self) -> usize {
        self.repeats.entries.len().max(self.rows.len())
    }

    /// The start or the end of a record, once it is [set](Self::set).
    pub(super) fn time(&self, at: usize, member: Member) -> Option<i64> {
        if self.repeat(at).is_none() {
            return if let Datum::Int(time) = self.row(at).get(member)? { Some(*time) } else { None };
        }
        let Interval { start, end } = *self.intervals.get(at)?;
        Some(if member == Member::Start { start } else { end }).filter(|&time| time != UNSET)
    }

    pub(super) fn client(&self, at: usize) -> Option<Cow<'_, Datum>> {
        match self.repeat(at) {
            Some(repeat) => self.repeats.get(self.rows, repeat, Member::Process),
            None => self.row(at).get(Member::Process).map(Cow::Borrowed),
        }
    }

    /// Extends the times that the rows have under a name to all records.
    pub(super) fn add_repeats(&self, name: &Name, cells: &mut Vec<(usize, Typed)>) {
        if self.repeats.entries.is_empty() {
            return;
        }

        let mut by_row = vec![None; self.rows.len()];
        for (row, typed) in cells.drain(..) {
            by_row[row] = Some((typed, self.repeats.hole(row, name)));
        }

        cells.reserve(self.repeats.entries.len());
        for (at, entry) in self.repeats.entries.iter().enumerate() {
            let Some((typed, hole)) = by_row[entry.row()] else { continue };
            let own = hole.filter(|_| entry.is_repeat()).and_then(|hole| self.repeats.time(entry, hole));
            cells.push((at, own.unwrap_or(typed)));
        }
    }

    /// Sets an instant of a record. Without a member, the time is a duration, from which the end or the start follows.
    #[inline]
    pub(super) fn set(&mut self, at: usize, member: Option<Member>, time: i64) {
        if self.repeat(at).is_some() {
            return self.set_of_repeat(at, member, time);
        }

        let row = &mut self.rows[self.index(at)];
        let (member, time) = match (member, row.get(Member::Start), row.get(Member::End)) {
            (Some(member), ..) => (member, time),
            (None, Some(Datum::Int(start)), _) => (Member::End, start.saturating_add(time)),
            (None, None, Some(Datum::Int(end))) => (Member::Start, end.saturating_sub(time)),
            _ => return,
        };
        row.set(member, Datum::Int(time));
    }

    #[inline]
    fn set_of_repeat(&mut self, at: usize, member: Option<Member>, time: i64) {
        if self.intervals.is_empty() {
            *self.intervals = vec![Interval { start: UNSET, end: UNSET }; self.repeats.entries.len()];
        }

        let model = &self.rows[self.index(at)];
        let Interval { start, end } = &mut self.intervals[at];
        match member {
            Some(Member::Start) => *start = time,
            Some(Member::End) => *end = time,
            None if *start != UNSET => *end = start.saturating_add(time),
            // The model comes first, so it has got its start in the same way.
            None if matches!(model.get(Member::Start), Some(Datum::Int(_))) => {
                *start = end.saturating_sub(time);
            }
            _ => {}
        }
    }

    fn index(&self, at: usize) -> usize {
        self.repeats.entries.get(at).map_or(at, Entry::row)
    }

    fn repeat(&self, at: usize) -> Option<&Entry> {
        self.repeats.entries.get(at).filter(|entry| entry.is_repeat())
    }
}
