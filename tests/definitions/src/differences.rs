//! Differences between two checkers, collected over many histories.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// Differences by their kind, with how often they came up and the shortest history that shows them.
#[derive(Debug, Default)]
pub struct Differences(Mutex<BTreeMap<String, (usize, String)>>);

impl Differences {
    /// Records a difference.
    pub fn add(&self, what: String, text: &str) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = all.entry(what).or_insert_with(|| (0, text.to_owned()));
        entry.0 += 1;
        if text.len() < entry.1.len() {
            text.clone_into(&mut entry.1);
        }
    }

    /// Prints them all; `shrink` makes the history of a kind smaller.
    ///
    /// # Panics
    /// If there are any.
    pub fn tell(self, shrink: impl Fn(&str, &str) -> String) {
        let all = self.0.into_inner().unwrap_or_else(PoisonError::into_inner);
        for (what, (count, text)) in &all {
            println!("=== {count} times, {what}\n{}\n", shrink(what, text));
        }
        assert!(all.is_empty(), "{} kinds of differences", all.len());
    }
}
