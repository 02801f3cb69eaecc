//! Puts records in order, where later steps or the reader would go wrong with their lines as they stand.

use super::inference::members::{open_names, operations};
use super::{Record, statements};
use crate::assumption::{Assumption, Method};
use crate::clock::{JEPSEN_NONE, Typed};
use crate::format::ReadOptions;
use crate::header::Header;
use crate::mapping::Warning;
use crate::names::Member;
use crate::order::events::{self, Place, SortedBy};
use crate::order::operations::{Stamp, Stamps, TimeField};
use crate::{order, words};
use std::sync::Arc;
use tribunal_history::advice::Message;
use tribunal_history::history::{Datum, EventOrder as By};

/// What has become of the order of some records.
#[derive(Default)]
pub(super) struct Arranged {
    /// `None` if they have not moved.
    pub(super) by: Option<SortedBy>,
    pub(super) note: Option<Message>,
    pub(super) warning: Option<Warning>,
    pub(super) assumption: Option<Assumption>,
}

pub(super) fn arrange(rows: &mut Vec<Record>, options: &ReadOptions, header: Option<&Header>) -> Arranged {
    if rows.iter().any(|row| row.get(Member::Type).is_some()) {
        of_events(rows)
    } else if operations(rows).all(|row| row.some(Member::Start).is_none()) {
        of_operations(rows, options, header)
    } else {
        Arranged::default()
    }
}

/// Leaves out the times that Jepsen marks as missing.
pub(super) fn forget_missing_times(rows: &mut [Record]) {
    for row in rows.iter_mut().filter(|row| row.get(Member::Time) == Some(&Datum::Int(JEPSEN_NONE))) {
        row.leave_out(Member::Time);
    }
}

fn of_events(rows: &mut Vec<Record>) -> Arranged {
    let Some(sorted) = events::sort(&Vec::from_iter(rows.iter().map(place))) else {
        return Arranged::default();
    };

    *rows = events::permuted(std::mem::take(rows), &sorted.order);
    Arranged { by: Some(sorted.by), note: Some(sorted.by.note().into()), ..Arranged::default() }
}

fn place(row: &Record) -> Place<Option<&Datum>> {
    let event = if row.is_of_client() { row.event() } else { None };
    Place {
        client: event.map(|outcome| (row.get(Member::Process), outcome.is_none())),
        index: index(row),
        time: row.get(Member::Time).and_then(Typed::of).map(Typed::rank),
    }
}

fn index(row: &Record) -> Option<i64> {
    if let Some(&Datum::Int(index)) = row.get(Member::Index) { Some(index) } else { None }
}

fn of_operations(rows: &mut Vec<Record>, options: &ReadOptions, header: Option<&Header>) -> Arranged {
    let field = time_field(rows);
    let stamps = Stamps::new(operations(rows).map(|row| stamp(row, field.as_ref())).collect());
    let choice = stamps.orders(field.as_ref()).choose(options.wanted_order());
    let assumption = order::assumption(choice, |other| Method::InOrder(other, Arc::default()));
    let Some(sorted) = stamps.sorted(choice.taken) else {
        return Arranged { assumption, ..Arranged::default() };
    };

    let names_ids = rows.iter().any(|row| row.get(Member::Log).is_some())
        || header.is_some_and(|header| !header.orders.is_empty());
    if names_ids {
        return Arranged { warning: Some(order::unsorted()), ..Arranged::default() };
    }

    // Crashes and annotations keep their places.
    let slots = Vec::from_iter((0..rows.len()).filter(|&at| rows[at].is_operation()));
    let mut order = Vec::from_iter(0..rows.len());
    for (&slot, &from) in slots.iter().zip(&sorted) {
        order[slot] = slots[from];
    }
    *rows = events::permuted(std::mem::take(rows), &order);

    let is_inferred = options.wanted_order().is_none();
    let note = if is_inferred { order::note("each client's operations", choice.taken) } else { None };
    let by = if choice.taken == By::Time { SortedBy::Time } else { SortedBy::Index };
    Arranged { by: Some(by), note: note.map(Message::new), warning: None, assumption }
}

fn time_field(rows: &[Record]) -> Option<TimeField<'_>> {
    let standard = operations(rows).find_map(|row| row.field(Member::Time)).map(|field| &*field.name);
    let others = open_names(rows, &[]).filter(|name| words::is_timestamp(name));
    let has_times = |name: &&str| operations(rows).any(|row| row.named(name).and_then(Typed::of).is_some());

    let mut names = standard.into_iter().chain(others).filter(has_times);
    Some(TimeField { name: names.next()?, has_rival: names.next().is_some() })
}

fn stamp<'r>(row: &'r Record, field: Option<&TimeField<'_>>) -> Stamp<'r> {
    let time = field.and_then(|field| row.named(field.name).or(row.get(Member::Time)));
    let value = row.some(Member::Value).or(row.some(Member::Result));
    Stamp {
        client: row.get(Member::Process).or_else(|| statements::id(row)),
        time: time.and_then(Typed::of),
        index: index(row),
        data: value.map(|value| (row.get(Member::Key), value)),
    }
}
