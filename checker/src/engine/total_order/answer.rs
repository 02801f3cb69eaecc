//! What every procedure for one order answers.

use crate::evidence::Refutation;
use crate::history::OpId;
use crate::limits::Stop;
use crate::problem::prefixes::Prefix;

/// There is an order, there is none, or that is open. Procedures differ in what they know of a conflict, `C`.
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
    /// The same answer, with the conflict in other terms.
    pub(crate) fn map_conflict<D>(self, map: impl FnOnce(C) -> D) -> Answer<D, O> {
        match self {
            Self::Order(order) => Answer::Order(order),
            Self::Conflict(conflict) => Answer::Conflict(map(conflict)),
            Self::Open(stop, progress) => Answer::Open(stop, progress),
        }
    }
}

/// Where a complete search could not go on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct DeadEnd {
    /// An operation that has no place behind `longest`.
    pub op: Option<OpId>,
    /// The longest legal order that the search found.
    pub longest: Vec<OpId>,
}

/// What a procedure knows of a violation when it ends. [`refute`](super::refutation::refute) makes evidence of it.
#[derive(Debug)]
pub(crate) enum Clue {
    /// Evidence that is ready.
    Shown(Refutation),
    /// Evidence that does not yet name the operation at which a search would get stuck.
    Core(Refutation),
    /// These operations conflict, if the removals whose results were lost took what was assumed. A search must confirm it.
    Doubt(Vec<OpId>),
    /// The operations up to the return of `stuck` show the violation.
    Conflicting {
        /// Of the operations in conflict, the one that returns last.
        stuck: OpId,
        /// The operations in conflict.
        conflict: Vec<OpId>,
        /// All operations on the object that they conflict about.
        within: Vec<OpId>,
    },
    /// A search got stuck.
    Stuck {
        /// The operation that could not be placed.
        op: Option<OpId>,
        /// The operations that were called up to there, and up to later moments.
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
    /// The operations that it blames.
    pub(crate) fn named(self) -> Vec<OpId> {
        match self {
            Self::Shown(refutation) | Self::Core(refutation) => refutation.named(),
            Self::Doubt(conflict) | Self::Conflicting { conflict, .. } => conflict,
            Self::Stuck { op, .. } => op.into_iter().collect(),
            Self::Window { clue, .. } => clue.named(),
        }
    }
}
