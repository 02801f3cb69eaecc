//! Operations with an unused field that may explain a violation. Only a check can tell whether it does.
//!
//! They travel with their history, as [extras](History::extras): an empty span whose offset is the hash of the field's name. Its
//! [`Doubts`] have a [`Suspicion`] with that hash.

use super::advice::{Question, entries};
use crate::roles::{Doubts, Suspicion};
use rustc_hash::FxHasher;
use std::hash::Hasher;
use tribunal_history::history::{Datum, History, HistoryBuilder, OpId};

/// A field that the check does not use, and that may explain a violation.
#[doc(hidden)]
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Suspect<'n> {
    /// What the reader said about it.
    pub warning: &'n str,
    /// The operations that have it; at least one.
    pub operations: Vec<OpId>,
    /// It may say that their effects expire. Otherwise it may say that they had none.
    pub is_expiry: bool,
}

impl Suspicion {
    /// About the field `name`. The path leads to the value that is suspect.
    pub(super) fn new(function: &str, name: &str, (path, value): (&str, &Datum), about: Question) -> Self {
        let is_expiry = about == Question::Expiry;
        let what = if is_expiry { "effects may have expired" } else { "operations may have been refused" };
        let advice = entries(function, path, value, about);

        let message = format!("{what} according to the unused field {}; {advice}", Datum::text(name));
        Self { mark: hash(name), is_expiry, message }
    }

    pub(super) fn warning(&self) -> String {
        format!("warning: {}", self.message)
    }

    fn suspect(&self, history: &History) -> Option<Suspect<'_>> {
        let marks = history.extras().iter().filter(|span| span.length == 0 && span.offset == self.mark);
        let operations: Vec<OpId> = marks.map(|span| span.op).collect();
        (!operations.is_empty()).then_some(Suspect {
            warning: &self.message,
            operations,
            is_expiry: self.is_expiry,
        })
    }
}

pub(super) fn mark(builder: &mut HistoryBuilder, op: OpId, name: &str) {
    builder.push_extra(op, hash(name), 0);
}

fn hash(name: &str) -> u64 {
    let mut hasher = FxHasher::default();
    hasher.write(name.as_bytes());
    hasher.finish()
}

/// The suspects of a history.
#[doc(hidden)]
#[must_use]
pub fn suspects(history: &History) -> Vec<Suspect<'_>> {
    let suspicions = history.doubts::<Doubts>().into_iter().flat_map(|doubts| &doubts.suspicions);
    suspicions.filter_map(|suspicion| suspicion.suspect(history)).collect()
}
