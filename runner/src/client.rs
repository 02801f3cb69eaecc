//! The interface between the runner and a system.

use crate::{Operation, Response};
use std::fmt;
use std::time::Duration;

/// Why an operation has no result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Error {
    /// The system said that the operation had no effect and will have none. It is recorded as `fail`.
    Refused(String),
    /// The operation may have taken effect, or still may. It is recorded as `info`, and the connection is replaced.
    Unknown(String),
    /// No later attempt can succeed, as with a wrong password. The run ends.
    Fatal(String),
}

impl Error {
    /// An error that says nothing about the outcome. This is the right choice for every error that is not known to be definite.
    pub fn unknown(error: impl fmt::Display) -> Self {
        Self::Unknown(error.to_string())
    }

    /// The error of a client that gets an operation of a workload that it does not support.
    #[must_use]
    pub fn unsupported(operation: &Operation) -> Self {
        Self::Fatal(format!("this store has no `{}` for this workload", operation.function()))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Refused(message) | Self::Unknown(message) | Self::Fatal(message)) = self;
        f.write_str(message)
    }
}

impl std::error::Error for Error {}

/// One connection. It does one operation at a time, and never retries one. It needs no timeout: the runner abandons a client that
/// takes too long.
pub trait Client {
    /// Does one operation.
    ///
    /// # Errors
    /// If it has no result.
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error>;

    /// Creates the run's table or claims its prefix, once before all operations.
    ///
    /// # Errors
    /// If that is not permitted, or if it is in use.
    fn set_up(&mut self) -> Result<(), Error> {
        Ok(())
    }

    /// Removes all that the run has stored. Its keys are numbered below `keys`.
    ///
    /// # Errors
    /// If something may be left.
    fn clean_up(&mut self, _keys: u32) -> Result<(), Error> {
        Ok(())
    }
}

impl<F: FnMut(&Operation) -> Result<Response, Error>> Client for F {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        self(operation)
    }
}

/// A place that clients connect to.
pub trait Node: Send + Sync {
    /// Its name in messages, without a password.
    fn name(&self) -> String;

    /// Opens a connection.
    ///
    /// # Errors
    /// If the node cannot be reached, or does not admit the client.
    fn connect(&self) -> Result<Box<dyn Client>, Error>;

    /// How much longer than others the first operation of a connection may take.
    fn start_time(&self) -> Duration {
        Duration::ZERO
    }

    /// Ends whatever abandoned clients have left running.
    fn close(&self) {}
}
