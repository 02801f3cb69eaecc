//! Why a history and a model do not make a problem.

use crate::history::{History, OpId};
use crate::isolation::NotTransactions;
use crate::model::{Model, unfit};
use crate::spec::replicated::Unfit;
use crate::spec::{NotOneWriter, SpecError, SpecKind, not_of_type};
use thiserror::Error;

/// Why a history cannot be checked against a model.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum CheckError {
    /// The model needs times, and the history has none.
    #[error("{}", unfit::no_times(.model))]
    NoTimes {
        /// The model.
        model: Model,
    },
    /// `strict` orders operations by their instants, and the recorder knows only intervals.
    #[error(
        "strict needs the instant of each operation, and a client sees only its start and its end; ask for linearizable"
    )]
    NoInstants,
    /// The model is about registers, the history about something else.
    #[error("{}", not_of_type(*.model, *.spec))]
    NotRegisters {
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// The model is about transactions, the history about something else.
    #[error(
        "{model} is about transactions on registers, lists, sets and counters, but the history is of {}; ask for strict, linearizable or sequential",
        .spec.with_article()
    )]
    NotTransactions {
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// The model is about reads through cursors, and the history records none.
    #[error("{model} is about reads through cursors, and no read is marked as one; ask for read-committed")]
    NoCursors {
        /// The model.
        model: Model,
    },
    /// The model is about single operations, the history about transactions.
    #[error(
        "{model} is about single operations{} transactions; ask for an isolation level, such as {}, SI (snapshot-isolation) or RC (read-committed)",
        if .model.takes_single_steps() { " and transactions of one step on one key, but the history has other" } else { ", but the history is of" },
        if .model.takes_single_steps() { "transactional-causal" } else { "strict-serializable" }
    )]
    NotOfTransactions {
        /// The model.
        model: Model,
    },
    /// The model needs to know which appends a list consists of.
    #[error("{model} is about lists of appended elements, but {cause}")]
    NotAppended {
        /// The model.
        model: Model,
        /// The operation that prevents it, and the remedy.
        cause: String,
    },
    /// The transactions contradict each other.
    #[error(transparent)]
    Transactions(#[from] NotTransactions),
    /// The model is about crashes, and the time of a crash is not known.
    #[error(
        "{model} asks when a crash came, but one has no time; give it one ({{\"event\":\"crash\",\"time\":T}}), or ask for linearizable"
    )]
    CrashWithoutTime {
        /// The model.
        model: Model,
    },
    /// A read of a history with replica logs does not say where it ran.
    #[error("{}", unfit::no_replica(None, *.op))]
    NoReplica {
        /// The read.
        op: OpId,
    },
    /// The history is of a versioned store or a log, which has one model.
    #[error("the answers of this history say their order: linearizable checks it, {asked} does not")]
    VersionedStore {
        /// The model or the data type that was asked for.
        asked: String,
    },
    /// The history lacks what a promise is about, or is the log of a protocol and the model is not about that.
    #[error("{0}")]
    Protocol(String),
    /// No check returns this: every level checks counts of rows. It stays for programs that name it.
    #[error(
        "{model} cannot check these counts of rows; ask for serializable, or record timestamps for timestamped-snapshot-isolation, or record the rows with \"rp\""
    )]
    Counts {
        /// The model.
        model: Model,
    },
    /// The recording of a versioned store leaves a question open that its answers cannot settle.
    #[error("{0}")]
    Versions(tribunal_versions::Doubt),
    /// The model is about registers with one writer each.
    #[error(transparent)]
    NotOneWriter(#[from] NotOneWriter),
    /// The definition of the history's own data type has an error.
    #[error("{0}")]
    Definition(String),
    /// The history does not fit the data type.
    #[error(transparent)]
    Spec(#[from] SpecError),
    /// The model is about registers, and the spec of typed calls does not say which ones they use.
    #[error("{0}")]
    NotDeclared(String),
}

#[doc(hidden)]
impl CheckError {
    pub(crate) fn of_events(history: &History, model: Model, unfit: Unfit) -> Self {
        match unfit {
            Unfit::Spec(error) => error.into(),
            other => Self::NotAppended { model, cause: other.message(Some(history)) },
        }
    }

    /// What it says about this history, whose operations it names by their lines.
    pub fn message(&self, history: &History) -> String {
        match self {
            Self::Transactions(error) => error.message(Some(history)),
            Self::NotOneWriter(error) => error.message(Some(history)),
            Self::NoReplica { op } => unfit::no_replica(Some(history), *op),
            _ => self.to_string(),
        }
    }

    /// What is missing, in a word or two: the `reason` of an `inapplicable` model.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::NoTimes { .. } => "no times",
            Self::NoInstants => "no instants",
            Self::NotRegisters { .. } | Self::NotAppended { .. } | Self::NotDeclared(_) => "not registers",
            Self::NotTransactions { .. } => "not transactions",
            Self::NoCursors { .. } => "no cursors",
            Self::NotOfTransactions { .. } => "transactions",
            Self::Transactions(_) => "malformed transactions",
            Self::CrashWithoutTime { .. } => "a crash without a time",
            Self::NoReplica { .. } => "no replica",
            Self::NotOneWriter(why) => why.reason(),
            Self::VersionedStore { .. } => "versioned store",
            Self::Protocol(_) => "not recorded",
            Self::Counts { .. } => "transactions count rows",
            Self::Versions(_) => "recording",
            Self::Definition(_) => "definition",
            Self::Spec(_) => "another data type",
        }
    }
}
