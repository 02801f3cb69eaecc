//! What a test case came to, and what it says beside that.
//!
//! Checkpoints hold these values in the forms of the first release, which `stored.rs` reads.

use crate::note::Note;
use crate::warning::Warning;
use serde::{Deserialize, Serialize, Serializer};
use std::fmt;

/// What a test case came to.
#[derive(Clone, PartialEq, Eq, Deserialize, Debug)]
#[serde(from = "String")]
pub enum CaseStatus {
    Consistent,
    /// Consistent, but no result could have been wrong.
    Vacuous,
    /// The model holds however stale the reads are, so only its bound matters.
    Measured,
    Violated,
    /// A violation that the user expects.
    Known,
    /// A violation of `strict` alone, which nobody has asked for.
    Incidental,
    Unknown,
    /// The history has no operations.
    Empty,
    Inapplicable,
    Error,
    /// For programs: a problem fails it, although its verdict does not.
    NoPass,
    /// For people: the same, if the exit code is 1.
    Failed,
    /// For people: the same, if the exit code is 4.
    Inconclusive,
    /// The word for a certificate or for the requirement of a run, or one of a later release.
    Other(String),
}

impl CaseStatus {
    /// The words are also what checkpoints store, so they must not change.
    pub(crate) fn word(&self) -> &str {
        match self {
            Self::Consistent => "consistent",
            Self::Vacuous => "vacuous",
            Self::Measured => "measured",
            Self::Violated => "violated",
            Self::Known => "known violation",
            Self::Incidental => "not expected to hold",
            Self::Unknown => "unknown",
            Self::Empty => "nothing to check",
            Self::Inapplicable => "inapplicable",
            Self::Error => "error",
            Self::NoPass => "no pass",
            Self::Failed => "failed",
            Self::Inconclusive => "inconclusive",
            Self::Other(word) => word,
        }
    }

    /// Its word in a terminal, where scripts search for capitals.
    pub(crate) fn in_terminal(&self) -> String {
        match self {
            Self::Violated | Self::Failed | Self::Unknown => self.word().to_uppercase(),
            _ => self.word().to_owned(),
        }
    }
}

impl fmt::Display for CaseStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl Serialize for CaseStatus {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// What the exit code has to do with a case.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stake {
    /// Its model must hold.
    Required,
    /// In a profile: its model need not hold, but it carries a problem of the whole history.
    Representative,
    /// In a profile: nothing is required of it.
    Optional,
}

/// A line below a case.
#[derive(Clone, PartialEq, Eq, Deserialize, Debug)]
#[serde(from = "String")]
pub(crate) enum CaseNote {
    Warning(Warning),
    /// The problems of a case that fails anyway.
    NoPass(String),
    Other(String),
}

impl CaseNote {
    pub(crate) fn of(note: &Note) -> Self {
        note.warning().map_or_else(|| Self::Other(note.to_string()), Self::Warning)
    }
}

impl fmt::Display for CaseNote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Warning(warning) => write!(f, "warning: {warning}"),
            Self::NoPass(problems) => write!(f, "{}: {problems}", CaseStatus::NoPass),
            Self::Other(text) => f.write_str(text),
        }
    }
}

impl Serialize for CaseNote {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// A fact about the history of a case.
#[derive(Clone, PartialEq, Eq, Deserialize, Debug)]
#[serde(from = "(String, String)")]
pub(crate) enum CaseFact {
    Operations(usize),
    Processes(usize),
    Keys(usize),
    /// The name of the data type.
    Spec(String),
    /// A name and a value, which reports only show.
    Other(String, String),
}

impl CaseFact {
    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Operations(_) => "operations",
            Self::Processes(_) => "processes",
            Self::Keys(_) => "keys",
            Self::Spec(_) => "spec",
            Self::Other(name, _) => name,
        }
    }

    pub(crate) fn value(&self) -> String {
        match self {
            Self::Operations(number) | Self::Processes(number) | Self::Keys(number) => number.to_string(),
            Self::Spec(text) | Self::Other(_, text) => text.clone(),
        }
    }
}

impl Serialize for CaseFact {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.name(), self.value()).serialize(serializer)
    }
}
