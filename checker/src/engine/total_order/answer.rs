//! The answer of every procedure that looks for one total order.

use crate::evidence::Refutation;
use crate::history::OpId;
use crate::limits::Stop;
use crate::problem::prefixes::Prefix;

/// An order exists, none exists, or the question is open. Each procedure describes a conflict with its own type `C`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Answer<C = Clue, O = Vec<OpId>> {
    /// This order is legal.
    Order(O),
    /// No order is legal.
    Conflict(C),
    /// A limit or a budget ended the work. The text says how far it had come.
    Open(Stop, String),
}

impl<C, O> Answer<C, O> {
    /// Converts the description of the conflict and keeps the rest of the answer.
    pub(crate) fn map_conflict<D>(self, map: impl FnOnce(C) -> D) -> Answer<D, O> {
        match self {
            Self::Order(order) => Answer::Order(order),
            Self::Conflict(conflict) => Answer::Conflict(map(conflict)),
            Self::Open(stop, progress) => Answer::Open(stop, progress),
        }
    }
}

/// The point at which a complete search got stuck.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct DeadEnd {
    /// An operation that cannot be placed after `longest`.
    pub op: Option<OpId>,
    /// The longest legal order that the search found.
    pub longest: Vec<OpId>,
}

/// A procedure's findings about a violation. [`refute`](crate::engine::linearizable::refutation::refute) turns them into evidence.
#[derive(Debug)]
pub(crate) enum Clue {
    /// Evidence that is ready.
    Shown(Refutation),
    /// Evidence that does not yet name the operation at which a search would get stuck.
    Core(Refutation),
    /// These operations conflict if the removals with lost results took the assumed values. A search must confirm it.
    Doubt(Vec<OpId>),
    /// These operations are violated by themselves, and have every write that they may have read.
    Among(Vec<OpId>),
    /// The operations up to the return of `stuck` show the violation.
    Conflicting {
        /// The conflicting operation that returns last.
        stuck: OpId,
        /// The operations in conflict.
        conflict: Vec<OpId>,
        /// All operations on the object of the conflict.
        within: Vec<OpId>,
    },
    /// A search got stuck.
    Stuck {
        /// The operation that could not be placed.
        op: Option<OpId>,
        /// The operations that were called up to that point, and up to later moments.
        prefixes: Vec<Prefix>,
        /// The longest order that it found.
        longest: Vec<OpId>,
    },
    /// A window of a longer part shows the violation.
    Window {
        ops: Vec<OpId>,
        /// The window begins with the last write of the window before it.
        has_head: bool,
        clue: Box<Clue>,
    },
}

impl Clue {
    /// The operations that the clue names.
    pub(crate) fn named(self) -> Vec<OpId> {
        match self {
            Self::Shown(refutation) | Self::Core(refutation) => refutation.named(),
            Self::Doubt(conflict) | Self::Among(conflict) | Self::Conflicting { conflict, .. } => conflict,
            Self::Stuck { op, .. } => op.into_iter().collect(),
            Self::Window { clue, .. } => clue.named(),
        }
    }
}
