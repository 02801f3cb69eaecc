//! The record of the procedures that a check may run, and of those that it ran.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// The procedures that may run, and the ones that did run.
#[derive(Debug, Default)]
pub struct Procedures {
    pub(super) without: Vec<String>,
    asked: Mutex<Vec<Asked>>,
    pub(super) running: Mutex<Vec<&'static str>>,
    pub(super) passed: Mutex<Vec<(&'static str, &'static str)>>,
}

/// A procedure that was run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Asked {
    /// Its name in `engine::PROCEDURES`.
    pub name: &'static str,
    /// How often it ran.
    pub times: u64,
    /// How often it had the answer.
    pub answers: u64,
    /// How long it took on all threads together, including the procedures that it ran itself.
    pub time: Duration,
}

impl Procedures {
    /// All procedures except these.
    #[must_use]
    pub fn without(names: Vec<String>) -> Arc<Self> {
        Arc::new(Self { without: names, ..Self::default() })
    }

    /// The procedures run so far, in the order of their first use.
    #[must_use]
    pub fn asked(&self) -> Vec<Asked> {
        self.asked.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The procedures that never ran, each with its first premise that did not hold.
    #[must_use]
    pub fn passed(&self) -> Vec<(&'static str, &'static str)> {
        let (asked, mut passed) =
            (self.asked(), self.passed.lock().unwrap_or_else(PoisonError::into_inner).clone());
        passed.retain(|(name, _)| asked.iter().all(|asked| asked.name != *name));
        passed
    }

    /// Of the procedures that are running now, the one that began last.
    #[must_use]
    pub fn running(&self) -> Option<&'static str> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner).last().copied()
    }

    pub(super) fn note(&self, name: &'static str, answers: bool, time: Duration) {
        let mut asked = self.asked.lock().unwrap_or_else(PoisonError::into_inner);
        let at = asked.iter().position(|asked| asked.name == name).unwrap_or_else(|| {
            asked.push(Asked { name, times: 0, answers: 0, time: Duration::ZERO });
            asked.len() - 1
        });
        let of = &mut asked[at];
        (of.times, of.answers, of.time) = (of.times + 1, of.answers + u64::from(answers), of.time + time);
    }
}
