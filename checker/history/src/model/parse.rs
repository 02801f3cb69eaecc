//! A model from its name.

use super::Model;
use std::str::FromStr;

/// The error for a name that no model has.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("`{0}` is no model; `tribunal models` lists all")]
pub struct ParseModelError(String);

/// Takes the names of [`Model::from_name`], which include what a model displays as.
impl FromStr for Model {
    type Err = ParseModelError;

    fn from_str(name: &str) -> Result<Self, ParseModelError> {
        Self::from_name(name).ok_or_else(|| ParseModelError(name.into()))
    }
}
