//! Versions and fencing tokens that were not recorded as plain integers, such as dates and hybrid clocks.
//!
//! A check needs only their order. So the reader replaces each by a *rank*, an integer in the same order, and the engine and the
//! verifier see nothing else. Reports and writers turn a rank back into what was recorded.

use super::{Function, History, OpId};
use std::sync::Arc;

/// The recorded value of each rank.
#[derive(Clone, Default, Hash, Debug)]
pub struct Ranks {
    /// Ascending.
    ranks: Vec<i64>,
    /// Where the value of each ends in `json`.
    ends: Vec<usize>,
    json: String,
}

impl Ranks {
    /// Adds a value, written as JSON, whose rank is greater than all earlier ones.
    pub fn push(&mut self, rank: i64, json: &str) {
        self.ranks.push(rank);
        self.json.push_str(json);
        self.ends.push(self.json.len());
    }

    /// The value of this rank, as JSON.
    #[must_use]
    pub fn json(&self, rank: i64) -> Option<&str> {
        self.ranks.binary_search(&rank).ok().map(|at| self.json_at(at))
    }

    /// The value of this rank for people. One that was skipped counts from the value before it, as in `18446744073709551616+1`.
    #[must_use]
    pub fn text(&self, rank: i64) -> String {
        let Some(at) = self.ranks.partition_point(|&other| other <= rank).checked_sub(1) else {
            return rank.to_string();
        };
        let text = self.json_at(at).trim_matches('"');
        match rank.abs_diff(self.ranks[at]) {
            0 => text.to_owned(),
            skipped => format!("{text}+{skipped}"),
        }
    }

    fn json_at(&self, at: usize) -> &str {
        let start = at.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.json[start..self.ends[at]]
    }
}

#[doc(hidden)]
impl History {
    /// What was recorded, if its [versions](Self::version) are ranks.
    #[must_use]
    pub fn version_ranks(&self) -> Option<&Ranks> {
        self.run.version_ranks.as_deref()
    }

    /// The same history, whose versions are these ranks.
    #[must_use]
    pub fn with_version_ranks(mut self, ranks: Option<Arc<Ranks>>) -> Self {
        self.run.version_ranks = ranks;
        self
    }

    /// One of its versions as it was recorded.
    #[must_use]
    pub fn version_text(&self, version: i64) -> String {
        self.version_ranks().map_or_else(|| version.to_string(), |ranks| ranks.text(version))
    }

    /// The recorded fencing token of an acquire as JSON, if what it [returned](Self::returned) is a rank.
    #[must_use]
    pub fn ranked_fence(&self, op: OpId) -> Option<&str> {
        let ranks = self.run.fence_ranks.as_deref().filter(|_| self.function(op) == Function::Acquire)?;
        ranks.json(self.returned(op).as_small_int()?)
    }
}
