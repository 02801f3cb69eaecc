//! Event lines that are checked as they come, in the order of their index.
//!
//! Clients that take a number and then write their line do not always write in the order of the numbers. So a line that is early
//! is held back until those before it have come:
//!
//! ```text
//!   comes    0  1  3  4  2  5
//!   goes on  0  1        2  3  4  5
//! ```
//!
//! Numbers may be missing because events were left out, so at most [`PATIENCE`] lines wait for one number. A line that comes
//! after its turn is an error, because a check cannot be undone.

use crate::json::{Scanner, Token};
use crate::names::Member;
use std::collections::{BTreeMap, VecDeque};

/// At most this many lines wait for a missing number.
const PATIENCE: usize = 1_000;

/// A line that outlives its buffer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Held {
    pub(super) bytes: Box<[u8]>,
    pub(super) whole: bool,
    pub(super) number: u64,
    pub(super) offset: u64,
}

/// What is to be done with a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Turn {
    /// It is its turn.
    Now,
    /// It waits, or others go first: see [`Turns::next`].
    Later,
    /// Its turn is over: a line with this index was already checked.
    Over(i64),
}

/// Decides which line comes next.
#[derive(Default, Debug)]
pub(super) struct Turns {
    /// Lines pass in the order in which they come, because an event has no index or the index is not wanted.
    off: bool,
    /// The next expected index.
    to_come: i64,
    /// Early lines by their index.
    early: BTreeMap<i64, Held>,
    /// Lines whose turn it is.
    due: VecDeque<Held>,
}

/// What a line says about its position.
enum Said {
    /// It is not an event.
    Nothing,
    /// An event without an index.
    Unindexed,
    Index(i64),
}

impl Turns {
    /// Lines pass in the order in which they come.
    pub(super) fn off() -> Self {
        Self { off: true, ..Self::default() }
    }

    /// Decides about the next line. `hold` makes a copy that outlives the buffer.
    #[inline]
    pub(super) fn take(&mut self, bytes: &[u8], hold: impl FnOnce() -> Held) -> Turn {
        if self.off && self.due.is_empty() { Turn::Now } else { self.decide(bytes, hold) }
    }

    /// Whether it is the turn of an event with this index. If it is taken, [`pass`](Self::pass) must follow.
    #[inline]
    pub(super) fn admits(&self, index: Option<i64>) -> bool {
        self.due.is_empty()
            && (self.off || self.early.is_empty() && index.is_none_or(|own| own == self.to_come))
    }

    #[inline]
    pub(super) fn pass(&mut self, index: Option<i64>) {
        self.to_come += i64::from(!self.off && index.is_some());
    }

    fn decide(&mut self, bytes: &[u8], hold: impl FnOnce() -> Held) -> Turn {
        if self.off {
            self.due.push_back(hold());
            return Turn::Later;
        }
        let idle = self.early.is_empty() && self.due.is_empty();
        match Self::said(bytes) {
            Said::Index(index) if index == self.to_come && idle => {
                self.to_come += 1;
                Turn::Now
            }
            Said::Index(index) if index < self.to_come || self.early.contains_key(&index) => {
                Turn::Over(index)
            }
            Said::Index(index) => {
                self.early.insert(index, hold());
                if self.early.len() > PATIENCE {
                    self.skip();
                }
                self.settle();
                Turn::Later
            }
            said => {
                self.off |= matches!(said, Said::Unindexed);
                if idle {
                    return Turn::Now;
                }
                self.release();
                self.due.push_back(hold());
                Turn::Later
            }
        }
    }

    /// The next line that was held back and whose turn has come.
    pub(super) fn next(&mut self) -> Option<Held> {
        self.due.pop_front()
    }

    /// Stops waiting for missing lines.
    pub(super) fn release(&mut self) {
        while !self.early.is_empty() {
            self.skip();
            self.settle();
        }
    }

    /// Continues after a gap.
    fn skip(&mut self) {
        if let Some((&index, _)) = self.early.first_key_value() {
            self.to_come = index;
        }
    }

    /// Releases the lines that no longer wait for anything.
    fn settle(&mut self) {
        while let Some(held) = self.early.remove(&self.to_come) {
            self.to_come += 1;
            self.due.push_back(held);
        }
    }

    fn said(bytes: &[u8]) -> Said {
        let text = std::str::from_utf8(bytes).unwrap_or_default();
        let mut scanner = Scanner::new(text);
        let (mut event, mut index) = (false, None);
        if scanner.take(b'{') {
            while let (Ok(name), Ok(token)) = (scanner.name(), scanner.token()) {
                let member = Member::from_name(name).or_else(|| Member::called(name));
                event |= matches!(member, Some(Member::Type | Member::Event));
                if let (Some(Member::Index), Token::Int(number)) = (member, token) {
                    index = index.or(Some(number).filter(|&number| number < i64::MAX));
                }
                if !scanner.take(b',') {
                    break;
                }
            }
        }
        match index {
            Some(index) => Said::Index(index),
            None if event => Said::Unindexed,
            None => Said::Nothing,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The numbers of the lines in the order in which they pass. A late line appears as its negated index.
    fn order(turns: &mut Turns, indices: &[Option<i64>]) -> Vec<i64> {
        let mut gone = Vec::new();
        for (number, index) in (1_u64..).zip(indices) {
            let index = index.map_or(String::new(), |index| format!(",\"idx\":{index}"));
            let line = format!("{{\"type\":\"invoke\"{index}}}");
            let held = || Held { bytes: line.as_bytes().into(), whole: true, number, offset: 0 };
            match turns.take(line.as_bytes(), held) {
                Turn::Now => gone.push(number.cast_signed()),
                Turn::Later => {}
                Turn::Over(index) => gone.push(-index),
            }
            gone.extend(std::iter::from_fn(|| turns.next()).map(|held| held.number.cast_signed()));
        }
        gone
    }

    #[test]
    fn early_lines_wait() {
        let mut turns = Turns::default();
        assert_eq!(order(&mut turns, &[0, 1, 3, 4, 2, 5].map(Some)), [1, 2, 5, 3, 4, 6]);
        assert_eq!(order(&mut turns, &[9, 7, 4].map(Some)), [-4]);
        turns.release();
        assert_eq!(turns.next().map(|held| held.number), Some(2));
        assert_eq!(
            order(&mut Turns::default(), &[Some(0), Some(2), None, Some(1)]),
            [1, 2, 3, 4],
            "no index"
        );
        assert_eq!(order(&mut Turns::off(), &[Some(5), Some(2)]), [1, 2]);
    }

    #[test]
    fn nobody_waits_for_ever() {
        let indices: Vec<_> = (100..100 + 2 * PATIENCE as i64).map(Some).collect();
        let gone = order(&mut Turns::default(), &indices);
        assert_eq!(gone, (1..=2 * PATIENCE as i64).collect::<Vec<_>>());
    }
}
