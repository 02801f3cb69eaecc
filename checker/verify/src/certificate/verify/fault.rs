//! Why a certificate is not accepted.

use super::Verification;
use crate::limits::Stop;
use crate::model::{Model, unfit};
use crate::naive::NaiveError;
use crate::spec::{NotOneWriter, SpecError, SpecKind, not_of_type};
use thiserror::Error;

/// Why no certificate of the history can be checked.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum VerifyError {
    /// The model needs times, and the history has none.
    #[error("{}", unfit::no_times(.model))]
    NoTimes {
        /// The model.
        model: Model,
    },
    /// The model is about registers, the history about something else.
    #[error("{}", not_of_type(*.model, *.spec))]
    NotRegisters {
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// The model is about registers with one writer each.
    #[error(transparent)]
    NotOneWriter(#[from] NotOneWriter),
    /// The history does not fit the data type.
    #[error(transparent)]
    Spec(#[from] SpecError),
    /// The history cannot be checked, not even in part.
    #[error(transparent)]
    Naive(NaiveError),
}

/// Why a witness of session guarantees proves nothing, although releases up to 68887dfc accepted it. Its verdict may still be true.
pub const SWAPS_OWN_WRITES: &str = "it does not keep a process's writes to one key in program order";

/// A reason to end a check early.
#[derive(Debug)]
pub(super) enum Fault {
    /// The certificate says something untrue.
    Refuted(String),
    /// It cannot be checked.
    Unverified(String),
    /// The witness is outdated; see [`SWAPS_OWN_WRITES`].
    SwapsOwnWrites,
    /// The history cannot be checked.
    Input(VerifyError),
}

/// Why a check ends without a [`Verification`].
#[derive(PartialEq, Debug)]
pub enum Unchecked {
    /// The witness is outdated, and a new one may prove the same verdict.
    SwapsOwnWrites,
    /// The history cannot be checked.
    Input(VerifyError),
}

impl Unchecked {
    /// The result for a caller that has no new witness.
    ///
    /// # Errors
    /// If the history cannot be checked.
    pub fn into_verification(self) -> Result<Verification, VerifyError> {
        match self {
            Self::SwapsOwnWrites => Ok(Verification::Unverified(SWAPS_OWN_WRITES.into())),
            Self::Input(error) => Err(error),
        }
    }
}

impl<E: Into<VerifyError>> From<E> for Unchecked {
    fn from(error: E) -> Self {
        Self::Input(error.into())
    }
}

impl From<SpecError> for Fault {
    fn from(error: SpecError) -> Self {
        Self::Input(error.into())
    }
}

impl From<Stop> for Fault {
    fn from(stop: Stop) -> Self {
        Self::Unverified(format!("stopped: {stop}"))
    }
}

impl From<NaiveError> for Fault {
    fn from(error: NaiveError) -> Self {
        match error {
            NaiveError::TooLarge { .. } => Self::Unverified(error.to_string()),
            NaiveError::Stopped(stop) => stop.into(),
            error => Self::Input(VerifyError::Naive(error)),
        }
    }
}

/// A fault that refutes the certificate.
pub(super) fn refuted<T>(why: impl Into<String>) -> Result<T, Fault> {
    Err(Fault::Refuted(why.into()))
}
