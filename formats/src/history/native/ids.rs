//! Finds operation lines that carry the same `"id"`: an operation that was recorded twice.
//!
//! Recorders number their lines, so consecutive numbers on consecutive lines are kept as one run.

use crate::json::Token;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

/// The ids seen so far.
#[derive(Default, Debug)]
pub(super) struct Ids {
    /// First id of a run → (its last id, the line of its first).
    runs: BTreeMap<i64, (i64, u64)>,
    /// Ids that are not integers, as written.
    texts: FxHashMap<Box<str>, u64>,
}

impl Ids {
    /// Records an id. If it was seen before, returns that line.
    pub(super) fn note(&mut self, id: Token<'_>, line: u64) -> Option<u64> {
        match id {
            Token::Int(id) => self.note_number(id, line),
            Token::Text(text) | Token::Raw(text) => self.texts.insert(text.into(), line),
            _ => None,
        }
    }

    /// Whether an id was seen.
    pub(super) fn contains(&self, id: Token<'_>) -> bool {
        match id {
            Token::Int(id) => self.runs.range(..=id).next_back().is_some_and(|(_, &(last, _))| id <= last),
            Token::Text(text) | Token::Raw(text) => self.texts.contains_key(text),
            _ => false,
        }
    }

    /// True if no id was seen by both.
    pub(super) fn is_disjoint(&self, other: &Self) -> bool {
        let overlaps = |(&first, &(last, _)): (&i64, &(i64, u64))| {
            self.runs.range(..=last).next_back().is_some_and(|(_, &(end, _))| end >= first)
        };
        !other.runs.iter().any(overlaps) && !other.texts.keys().any(|id| self.texts.contains_key(id))
    }

    /// Records all ids of `other`, whose lines come after `lines` other lines. None of these ids was seen here.
    pub(super) fn absorb(&mut self, other: Self, lines: u64) {
        for (first, (last, line)) in other.runs {
            if self.note_number(first, lines + line).is_none() {
                // The run continues in the run that now holds its first id.
                if let Some((_, (end, _))) = self.runs.range_mut(..=first).next_back() {
                    *end = last;
                }
            }
        }
        self.texts.extend(other.texts.into_iter().map(|(id, line)| (id, lines + line)));
    }

    fn note_number(&mut self, id: i64, line: u64) -> Option<u64> {
        if let Some((&first, (last, first_line))) = self.runs.range_mut(..=id).next_back() {
            let line_of = |id: i64| *first_line + id.abs_diff(first);
            if id <= *last {
                return Some(line_of(id));
            }
            if *last + 1 == id && line_of(id) == line {
                *last = id;
                return None;
            }
        }
        self.runs.insert(id, (id, line));
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_ids_are_found() {
        let mut ids = Ids::default();
        for (id, line) in [(5, 1), (6, 2), (7, 4), (1, 5), (i64::MAX, 6), (i64::MIN, 7)] {
            assert_eq!(ids.note(Token::Int(id), line), None);
        }
        assert_eq!(ids.note(Token::Int(6), 9), Some(2));
        assert_eq!(ids.note(Token::Int(7), 9), Some(4));
        assert_eq!(ids.note(Token::Int(i64::MAX), 9), Some(6));
        assert_eq!(ids.note(Token::Text("a"), 10), None);
        assert_eq!(ids.note(Token::Text("a"), 11), Some(10));
    }

    #[test]
    fn ids_of_pieces_are_joined() {
        let piece = |numbers: std::ops::Range<i64>, line| {
            let mut ids = Ids::default();
            for (id, line) in numbers.zip(line..) {
                assert_eq!(ids.note(Token::Int(id), line), None);
            }
            ids
        };
        let mut ids = piece(0..4, 1);
        let next = piece(4..9, 1);
        assert!(ids.is_disjoint(&next));
        ids.absorb(next, 4);
        assert_eq!(ids.runs.len(), 1, "one run");
        let far = piece(20..25, 11);
        assert!(ids.is_disjoint(&far));
        ids.absorb(far, 0);
        for (other, disjoint) in
            [(3..5, false), (8..12, false), (9..20, true), (9..21, false), (24..25, false), (25..26, true)]
        {
            assert_eq!(ids.is_disjoint(&piece(other.clone(), 1)), disjoint, "{other:?}");
        }
        assert_eq!(ids.note(Token::Int(8), 30), Some(9));
        assert_eq!(ids.note(Token::Int(22), 30), Some(13));
    }
}
