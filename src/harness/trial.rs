//! How a test checks a recorded history, and the result. Anything but a well-founded yes is a failure.

use super::statistics::{Census, Require};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;
use thiserror::Error;
use tribunal_checker::engine::CallError;
use tribunal_checker::limits::Limits;
use tribunal_checker::verdict::Decision;
use tribunal_report::{Note, WarningKind};

/// The default limits. Without them a hard history would hang its test.
const TIMEOUT: Duration = Duration::from_secs(60);
const MEMORY: u64 = 4 << 30;

/// The settings of [`assert_consistent!`](crate::assert_consistent): limits, what the history must have, and
/// where evidence goes.
///
/// Prefer [`Check`](crate::Check), unless you use that macro or need a [`Require`].
///
/// # Examples
/// ```
/// use tribunal::testing::{Limits, Require, Trial};
/// use std::time::Duration;
///
/// let trial = Trial::new()
///     .limits(Limits { timeout: Some(Duration::from_secs(10)), ..Limits::default() })
///     .require(Require::default().operations(1000).ok_share(0.5).overlapping(100));
/// # let _ = trial;
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Trial {
    /// The limits of the check.
    pub limits: Limits,
    /// What the history must have.
    pub require: Require,
    /// Whether a check that reaches a limit passes.
    pub allow_unknown: bool,
    /// eventual: how long after the last write's end a read must start to be final, in the recorder's clock.
    pub settle: i64,
    /// Whether the versions that the system reports may skip numbers, because it counts more than these calls.
    pub sparse_versions: bool,
    /// The directory for the histories of failures, with a report beside each. `None` means `TRIBUNAL_REPORT_DIR`. If that is not
    /// set either, there is no report, and histories go to the system's directory for temporary files.
    pub report_dir: Option<PathBuf>,
    pub(super) guards: BTreeMap<String, String>,
    pub(super) allowed: Vec<WarningKind>,
}

/// A history that passed.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Passed {
    /// The verdict: consistent, or unknown where that is allowed.
    pub verdict: Decision,
    /// The counts of the history.
    pub census: Census,
    /// The warnings and remarks of the report, such as that timeouts have split clients. A warning begins with
    /// `warning: [NAME]`, where the name is that of a [`WarningKind`](crate::report::WarningKind).
    pub notes: Vec<String>,
}

/// A history that did not pass; its message is what the test should print.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum Failure {
    /// The history violates the model.
    #[error("{message}")]
    Violated {
        /// The explanation, of several lines.
        message: String,
    },
    /// A limit was reached first.
    #[error("{message}")]
    Unknown {
        /// The limit, and what to do.
        message: String,
    },
    /// The history satisfies the model, but proves too little, or the pass is in doubt.
    #[error("{message}")]
    Vacuous {
        /// What it lacks.
        message: String,
    },
    /// The history cannot be checked.
    #[error("{0}")]
    Malformed(CallError),
}

/// Where an assertion stands; [`assert_consistent!`](crate::assert_consistent) fills it in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Place {
    /// The package.
    pub package: &'static str,
    /// The module.
    pub module: &'static str,
}

impl Default for Trial {
    fn default() -> Self {
        Self {
            limits: Limits { timeout: Some(TIMEOUT), memory: Some(MEMORY), ..Limits::default() },
            require: Require::default(),
            allow_unknown: false,
            settle: 0,
            sparse_versions: false,
            report_dir: None,
            guards: BTreeMap::new(),
            allowed: Vec::new(),
        }
    }
}

impl Trial {
    /// The default: limits of a minute and 4 GiB, the default requirements, `unknown` fails.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the limits. The limit on memory stays unless they name another. Only `Limits::default()` itself removes all.
    #[must_use]
    pub fn limits(self, limits: Limits) -> Self {
        let is_default =
            matches!(limits, Limits { timeout: None, memory: None, interrupt: None, threads: None });
        let memory = limits.memory.or(self.limits.memory).filter(|_| !is_default);
        Self { limits: Limits { memory, ..limits }, ..self }
    }

    /// Names the lock that guards each key, as [`Check::guards`](crate::Check::guards) does.
    #[must_use]
    pub fn guards(mut self, guards: impl IntoIterator<Item = (impl ToString, impl ToString)>) -> Self {
        self.guards.extend(guards.into_iter().map(|(key, lock)| (key.to_string(), lock.to_string())));
        self
    }

    /// Sets what the history must have.
    #[must_use]
    pub fn require(self, require: Require) -> Self {
        Self { require, ..self }
    }

    /// Accepts one kind of warning, as [`Check::allow`](crate::Check::allow) does. A pass does not print it,
    /// but still has it in its [`notes`](Passed::notes).
    #[must_use]
    pub fn allow(mut self, kind: WarningKind) -> Self {
        self.allowed.push(kind);
        self
    }

    pub(crate) fn allows(&self, note: &Note) -> bool {
        note.warning_kind().is_some_and(|kind| self.allowed.contains(&kind))
    }

    /// Lets a check that reaches a limit pass.
    #[must_use]
    pub fn allow_unknown(self) -> Self {
        Self { allow_unknown: true, ..self }
    }

    /// Sets how long after the last write's end a read must start to be final: for eventual consistency.
    #[must_use]
    pub fn settle(self, settle: i64) -> Self {
        Self { settle, ..self }
    }

    /// Allows versions to skip numbers, as [`Check::sparse_versions`](crate::Check::sparse_versions) does.
    #[must_use]
    pub fn sparse_versions(self) -> Self {
        Self { sparse_versions: true, ..self }
    }

    /// Sets where the histories of failures are saved, and reports beside them.
    #[must_use]
    pub fn report_dir(self, directory: impl Into<PathBuf>) -> Self {
        Self { report_dir: Some(directory.into()), ..self }
    }
}
