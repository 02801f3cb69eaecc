//! Optional operations that have a deadline.

use super::super::problem::{Deadline, Item};
use super::Search;

impl Search<'_> {
    /// Whether an optional item may still be taken, or was already taken.
    pub(super) fn is_in_time(&self, deadline: &Deadline) -> bool {
        self.frontier.places().iter().zip(&deadline.places).all(|(place, most)| place <= most)
            && !deadline.classes.iter().any(|&class| self.frontier.is_used(class))
    }

    /// Whether an optional item can come before the head of a chain, but not after it.
    pub(super) fn ends_a_doubt(&self, head: u32) -> bool {
        let Item { chain, index, .. } = self.component.items[head as usize];
        self.component.deadlines.iter().any(|deadline| {
            deadline.places[chain as usize] <= index
                && !self.frontier.is_used(deadline.class)
                && self.is_in_time(deadline)
        })
    }
}
