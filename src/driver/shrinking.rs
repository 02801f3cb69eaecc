//! Makes a scenario that fails smaller, for as long as it still fails.

use super::checking::{Checker, Failed};
use super::scenario::{Lane, Scenario};
use crate::SequentialSpec;

/// A race may show rarely. So a smaller scenario gets at least this many batches, and more if the last failure took long.
const BATCHES: usize = 12;
const MOST_BATCHES: usize = 96;

/// The most forms of one operation that are tried.
const FORMS: usize = 16;

/// The failure of the smallest scenario found.
pub(super) fn smallest<S: SequentialSpec>(
    checker: &Checker<'_, S>,
    scenario: Scenario<S::Op>,
    failed: Failed,
) -> Failed {
    let mut shrinking = Shrinking { checker, scenario, failed };
    while shrinking.remove_operations() {}
    shrinking.serialize_operations();
    shrinking.remove_operations();
    shrinking.simplify_operations();
    shrinking.failed
}

struct Shrinking<'a, S: SequentialSpec> {
    checker: &'a Checker<'a, S>,
    scenario: Scenario<S::Op>,
    failed: Failed,
}

impl<S: SequentialSpec> Shrinking<'_, S> {
    fn still_fails(&mut self) -> bool {
        if self.failed.is_slow {
            return false;
        }

        let batches = (4 * self.failed.batches).clamp(BATCHES, MOST_BATCHES);
        let failed = self.checker.run(&self.scenario.steps(), batches, false).err();
        failed.map(|failed| self.failed = failed).is_some()
    }

    /// Tries to do without each operation, and then without each pair, such as a push and its pop. Returns whether any went.
    fn remove_operations(&mut self) -> bool {
        let before = self.scenario.0.len();
        for index in (0..before).rev() {
            let entry = self.scenario.0.remove(index);
            if !self.still_fails() {
                self.scenario.0.insert(index, entry);
            }
        }
        self.scenario.0.len() < before || self.remove_pair()
    }

    fn remove_pair(&mut self) -> bool {
        // The pairs of a long scenario are too many.
        let length = self.scenario.0.len();
        if !(5..=10).contains(&length) {
            return false;
        }

        for (first, second) in (0..length).flat_map(|second| (0..second).map(move |first| (first, second))) {
            let entries = [self.scenario.0.remove(second), self.scenario.0.remove(first)];
            if self.still_fails() {
                return true;
            }
            let [later, earlier] = entries;
            self.scenario.0.insert(first, earlier);
            self.scenario.0.insert(second, later);
        }
        false
    }

    /// Tries to run each operation before or after the threads, so that only the race stays concurrent.
    fn serialize_operations(&mut self) {
        let indices = 0..self.scenario.0.len();
        let moves = indices
            .clone()
            .map(|index| (index, Lane::Before))
            .chain(indices.rev().map(|index| (index, Lane::After)));

        for (index, lane) in moves {
            if let thread @ Lane::Thread(_) = self.scenario.0[index].lane {
                self.scenario.0[index].lane = lane;
                if !self.still_fails() {
                    self.scenario.0[index].lane = thread;
                }
            }
        }
    }

    fn simplify_operations(&mut self) {
        for index in 0..self.scenario.0.len() {
            let mut has_form = self.scenario.0[index].drawn.simplify();
            for _ in 0..FORMS {
                if !has_form {
                    break;
                }
                let entry = &mut self.scenario.0[index];
                let failing = std::mem::replace(&mut entry.op, entry.drawn.current());

                has_form = if self.still_fails() {
                    self.scenario.0[index].drawn.simplify()
                } else {
                    self.scenario.0[index].op = failing;
                    self.scenario.0[index].drawn.complicate()
                };
            }
        }
    }
}
