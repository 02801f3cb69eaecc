//! Logical times of operations: a client's vector clock, and the timestamps that a store gave a transaction.

use crate::history::{OpId, Value};
use std::fmt;

/// A timestamp of a store: an integer, perhaps with the decimal fraction of a hybrid logical clock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Timestamp {
    whole: u64,
    fraction: u64,
}

/// The number of fraction digits that are kept.
const DIGITS: usize = 18;

impl Timestamp {
    /// Parses a decimal number as a timestamp: `42`, `1766206800123456789.0000000001`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let fits = fraction.len() <= DIGITS && fraction.bytes().all(|byte| byte.is_ascii_digit());
        Some(Self {
            whole: whole.parse().ok()?,
            fraction: format!("{fraction:0<DIGITS$}").parse().ok().filter(|_| fits)?,
        })
    }

    /// A number that sorts as the timestamp does.
    pub fn rank(self) -> i128 {
        i128::from(self.whole) * 10_i128.pow(DIGITS as u32) + i128::from(self.fraction)
    }
}

impl From<u64> for Timestamp {
    fn from(whole: u64) -> Self {
        Self { whole, fraction: 0 }
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fraction = format!(".{:0DIGITS$}", self.fraction);
        write!(f, "{}{}", self.whole, fraction.trim_end_matches(['0', '.']))
    }
}

/// The logical times of one operation.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Stamp {
    /// The vector clock: a map from names of processes to counts.
    pub clock: Option<Value>,
    /// The timestamp of the snapshot that it read.
    pub start: Option<Timestamp>,
    /// The timestamp of its commit.
    pub commit: Option<Timestamp>,
}

/// The stamps of all operations, up to the last one that has any.
#[derive(Clone, Default, Debug)]
pub(crate) struct Stamps(pub Vec<Stamp>);

impl Stamps {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.iter().all(|stamp| *stamp == Stamp::default())
    }

    pub(crate) fn of_mut(&mut self, op: OpId) -> &mut Stamp {
        self.0.resize(self.0.len().max(op.index() + 1), Stamp::default());
        &mut self.0[op.index()]
    }
}
