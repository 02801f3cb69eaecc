//! A model from its name.

use super::Model;
use std::str::FromStr;

/// Levels of vendors that are not exactly one model, by their letters, and what to ask for instead.
const ELSEWHERE: &[(&str, &str)] = &[
    (
        "session",
        "ask for client-centric, which is all four session guarantees, or for some, such as read-your-writes",
    ),
    (
        "consistentprefix",
        "ask for prefix-consistency if transactions read several keys, for strong-session-prefix-consistency if they also keep \
         the order of each client, or for monotonic-reads+monotonic-writes if single reads stay on one replica",
    ),
    (
        "boundedstaleness",
        "ask for a bound in versions, such as k-atomic=3, or in time, such as delta-atomic=5s",
    ),
    ("external", "ask for linearizable, or for strict-serializable if there are transactions"),
];

/// The error for a name that no model has.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("`{0}` is no model; {advice}", advice = self.advice().unwrap_or("`tribunal models` lists all"))]
pub struct ParseModelError(String);

impl ParseModelError {
    /// What to ask for, if the name is known from elsewhere.
    pub fn advice(&self) -> Option<&'static str> {
        let name = self.0.split(['=', '(']).next()?.to_lowercase().replace(['-', '_', ' '], "");
        let stem = ["consistency", "guarantees"]
            .iter()
            .find_map(|suffix| name.strip_suffix(suffix))
            .unwrap_or(&name);
        ELSEWHERE.iter().find(|(known, _)| *known == stem).map(|&(_, advice)| advice)
    }
}

/// Takes the names of [`Model::from_name`], which include what a model displays as.
impl FromStr for Model {
    type Err = ParseModelError;

    fn from_str(name: &str) -> Result<Self, ParseModelError> {
        Self::from_name(name).ok_or_else(|| ParseModelError(name.into()))
    }
}
