//! The result of a check.

use crate::evidence::{Refutation, Witness};
use crate::limits::Stop;
use std::fmt;

/// The answer of a check: yes, no, or not known, each with its evidence.
#[derive(Clone, PartialEq, Eq, Debug)]
#[must_use = "the history may violate the model"]
pub enum Decision {
    /// The history satisfies the model.
    Consistent(Witness),
    /// It does not.
    Violated(Refutation),
    /// A limit was reached first.
    Unknown(Unknown),
}

/// Why there is no answer, and how far the check got.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unknown {
    /// The limit.
    pub reason: Stop,
    /// How far: a sentence with numbers.
    pub progress: String,
}

/// What a check of k-atomic or delta-atomic knew of the least bound when it reached a limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeastBound {
    Versions { at_least: u32, at_most: Option<u32> },
    Time { at_least: u64, enough_for_part: Option<u64> },
}

impl LeastBound {
    /// Whether it is true of every history.
    pub fn is_trivial(self) -> bool {
        matches!(
            self,
            Self::Versions { at_least: 1, at_most: None } | Self::Time { at_least: 0, enough_for_part: None }
        )
    }
}

impl fmt::Display for LeastBound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Versions { at_least, at_most } => {
                write!(f, "the least k is at least {at_least}")?;
                at_most.map_or(Ok(()), |most| write!(f, " and at most {most}"))
            }
            Self::Time { at_least, enough_for_part } => {
                write!(f, "the least delta is at least {at_least}")?;
                enough_for_part.map_or(Ok(()), |enough| write!(f, ", and {enough} is enough for one part"))
            }
        }
    }
}
