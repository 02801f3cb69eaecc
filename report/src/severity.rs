//! Whether the violations of a history fail its job.

use crate::mark::CORE;
use crate::record::{Kind, Record};
use serde::{Deserialize, Serialize};

/// What the violations of a history mean for its job. The two are counted apart, so that harmless ones never
/// take the place of a failure.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub enum Severity {
    Failing,
    /// They are known, or a profile has found them in core models that nobody requires.
    Tolerated,
}

impl Severity {
    /// That of one history's results, if they have a violation that counts.
    pub fn of(records: &[Record]) -> Option<Self> {
        let mut violated = records.iter().filter(|record| record.verdict == Kind::Violated);
        if violated.clone().any(|record| !record.is_optional && record.known.is_none()) {
            Some(Self::Failing)
        } else if violated.any(|record| !record.is_optional || is_core(record)) {
            Some(Self::Tolerated)
        } else {
            None
        }
    }
}

fn is_core(record: &Record) -> bool {
    CORE.iter().any(|core| core.name() == record.model)
}
