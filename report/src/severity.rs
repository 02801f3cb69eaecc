//! Whether the violations of a history fail its job.

use crate::record::{Record, VerdictKind};
use crate::relevance::Relevance;
use serde::{Deserialize, Serialize};

/// What the violations of a history mean for its job, with the graver first. The two are counted apart, so
/// that harmless ones never take the place of a failure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Debug)]
pub enum Severity {
    Failing,
    /// They are known, or a profile has found them in main models that nobody requires.
    Tolerated,
}

impl Severity {
    /// That of one history's results, if they have a violation that counts.
    pub fn of(records: &[Record]) -> Option<Self> {
        let violated = records.iter().filter(|record| record.verdict == VerdictKind::Violated);
        violated.filter_map(Self::of_violation).min()
    }

    fn of_violation(record: &Record) -> Option<Self> {
        let severity = Self::if_unexpected(!record.is_optional, record.relevance())?;
        Some(if record.known.is_some() { Self::Tolerated } else { severity })
    }

    /// That of a violation which the user does not expect, if it counts.
    pub fn if_unexpected(is_required: bool, relevance: Relevance) -> Option<Self> {
        match relevance {
            _ if is_required => Some(Self::Failing),
            Relevance::Main => Some(Self::Tolerated),
            Relevance::Minor => None,
        }
    }
}
