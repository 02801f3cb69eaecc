//! Typed calls as operations of a built-in data type, which has faster procedures than the general search.

use super::SpecKind;
use crate::history::{Datum, Function};

/// One call, in the terms of a history.
#[derive(Clone, Debug)]
pub struct BuiltInCall {
    /// Its function.
    pub function: Function,
    /// Its object.
    pub key: Datum,
    /// The value that a `cas` expects.
    pub old: Datum,
    /// Its argument, or what it read. `None` if that is not known.
    pub value: Option<Datum>,
    /// The yes or no of its result.
    pub answer: Option<bool>,
    /// The sum that an increment returned.
    pub sum: Option<i64>,
}

impl BuiltInCall {
    /// A call on the only object, without a result beside its value.
    #[must_use]
    pub fn new(function: Function, value: Option<Datum>) -> Self {
        Self { function, key: Datum::Null, old: Datum::Null, value, answer: None, sum: None }
    }
}

/// A data type, and one call for each typed call.
pub type BuiltInCalls = (SpecKind, Vec<BuiltInCall>);
