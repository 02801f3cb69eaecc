//! Delta debugging: leaves out whatever can be left out.
//!
//! # Algorithm
//! Removes chunks of the remaining items, later chunks first. The chunks shrink down to single items, until nothing more can be
//! removed
//! (Zeller & Hildebrandt, "Simplifying and isolating failure-inducing input", TSE 2002).
//!
//! ```text
//! a b c d e f g h      a violation; d and g are enough
//! a b c d . . . .      no: g is missing
//! . . . . e f g h      no: d is missing
//! a b c d e f . .      no
//! a b c d . . g h      yes: go on from here, with chunks of two, then of one
//! . . . d . . g .      one-minimal
//! ```
//!
//! # Complexity
//! In most cases O(m log n) attempts if m of n items are needed. O(n²) at worst.

use crate::history::OpId;
use std::ops::Range;

/// Something violated that consists of items, some of which may not be needed.
pub trait Violated {
    /// How many items there are.
    fn size(&self) -> usize;

    /// Leaves out a range of the items, and the items that depend on them, if the rest is still violated. Returns where to
    /// continue: the number of remaining items that have not been tried.
    fn leave_out(&mut self, range: Range<usize>) -> Option<usize>;

    /// Whether no more attempts are to be made.
    fn is_over(&self) -> bool {
        false
    }
}

/// Leaves out items until no more can be left out, or the attempts are used up.
pub fn minimise(violated: &mut dyn Violated) {
    let mut chunk = violated.size().div_ceil(2).max(1);
    loop {
        let (mut changed, mut end) = (false, violated.size());
        while end > 0 && !violated.is_over() {
            let begin = end.saturating_sub(chunk);
            end = match violated.leave_out(begin..end) {
                Some(left) => {
                    changed = true;
                    left
                }
                None => begin,
            };
        }
        if violated.is_over() || chunk == 1 && !changed {
            return;
        }
        chunk = if changed { chunk.min(violated.size().max(1)) } else { chunk }.div_ceil(2);
    }
}

/// The result of an attempt to leave something out.
pub(crate) enum Attempt<P> {
    /// This smaller part is still violated.
    Violated(P),
    /// The rest is not known to be violated.
    Needed,
    /// No more attempts are to be made.
    Over,
}

/// Minimises a part of a history. `without` leaves a range of its operations out, and those that must go with them. The others keep
/// their order.
pub(crate) fn smallest<P: AsRef<[OpId]>>(
    part: P,
    without: &mut dyn FnMut(&P, Range<usize>) -> Attempt<P>,
) -> P {
    struct Leaving<'a, P> {
        part: P,
        without: &'a mut dyn FnMut(&P, Range<usize>) -> Attempt<P>,
        is_over: bool,
    }
    impl<P: AsRef<[OpId]>> Violated for Leaving<'_, P> {
        fn size(&self) -> usize {
            self.part.as_ref().len()
        }

        fn leave_out(&mut self, range: Range<usize>) -> Option<usize> {
            let attempt = (self.without)(&self.part, range.clone());
            self.is_over = matches!(attempt, Attempt::Over);
            let Attempt::Violated(smaller) = attempt else { return None };
            // Operations before the range may be gone as well.
            let mut left = smaller.as_ref().iter().peekable();
            let untried =
                self.part.as_ref()[..range.start].iter().filter(|op| left.next_if_eq(op).is_some()).count();
            self.part = smaller;
            Some(untried)
        }

        fn is_over(&self) -> bool {
            self.is_over
        }
    }
    let mut leaving = Leaving { part, without, is_over: false };
    minimise(&mut leaving);
    leaving.part
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Violated as long as it holds all the needed numbers.
    struct Numbers {
        left: Vec<u32>,
        needed: Vec<u32>,
        attempts: u32,
    }

    impl Violated for Numbers {
        fn size(&self) -> usize {
            self.left.len()
        }

        fn leave_out(&mut self, range: Range<usize>) -> Option<usize> {
            self.attempts += 1;
            let begin = range.start;
            let mut left = self.left.clone();
            left.drain(range);
            let violated = self.needed.iter().all(|needed| left.contains(needed));
            violated.then(|| {
                self.left = left;
                begin
            })
        }
    }

    #[test]
    fn what_is_needed_is_left() {
        for (size, needed) in [(0, vec![]), (1, vec![0]), (8, vec![3, 6]), (1000, vec![0, 1, 500, 999])] {
            let mut numbers = Numbers { left: (0..size).collect(), needed: needed.clone(), attempts: 0 };
            minimise(&mut numbers);
            assert_eq!(numbers.left, needed);
            assert!(numbers.attempts < 100, "{} attempts for {size}", numbers.attempts);
        }
    }
}
