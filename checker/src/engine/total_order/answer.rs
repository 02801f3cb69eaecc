//! The answer of every procedure that looks for one total order.

use crate::evidence::{Refutation, Witness};
use crate::history::OpId;
use crate::limits::Stop;
use crate::problem::prefixes::Prefix;
use crate::verdict::{Decision, Unknown};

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

    /// Converts the order and keeps the rest of the answer.
    pub(crate) fn map_order<P>(self, map: impl FnOnce(O) -> P) -> Answer<C, P> {
        match self {
            Self::Order(order) => Answer::Order(map(order)),
            Self::Conflict(conflict) => Answer::Conflict(conflict),
            Self::Open(stop, progress) => Answer::Open(stop, progress),
        }
    }

    pub(crate) fn order(self) -> Option<O> {
        if let Self::Order(order) = self { Some(order) } else { None }
    }

    pub(crate) fn is_open(&self) -> bool {
        matches!(self, Self::Open(..))
    }

    /// Whether a longer turn may decide.
    pub(crate) fn is_out_of_budget(&self) -> bool {
        matches!(self, Self::Open(Stop::Budget, _))
    }

    /// The answer for all parts together: the first conflict, or else the first open question, or else all orders.
    pub(crate) fn of_all(parts: impl IntoIterator<Item = Self>) -> Answer<C, Vec<O>> {
        let mut all = Answer::Order(Vec::new());
        for part in parts {
            match (part, &mut all) {
                (Self::Conflict(conflict), _) => return Answer::Conflict(conflict),
                (Self::Order(order), Answer::Order(orders)) => orders.push(order),
                (Self::Open(stop, progress), Answer::Order(_)) => all = Answer::Open(stop, progress),
                _ => {}
            }
        }
        all
    }
}

impl<O> Answer<Refutation, O> {
    pub(crate) fn verdict(self, witness: impl FnOnce(O) -> Witness) -> Decision {
        match self {
            Self::Order(order) => Decision::Consistent(witness(order)),
            Self::Conflict(refutation) => Decision::Violated(refutation),
            Self::Open(reason, progress) => Decision::Unknown(Unknown { reason, progress }),
        }
    }
}

impl Answer {
    /// A conflict whose evidence is ready.
    pub(crate) fn shown(refutation: Refutation) -> Self {
        Self::Conflict(Clue::Shown(refutation))
    }
}

/// The answer of a search that respects the order of each process.
pub(crate) fn of_search(outcome: Result<Answer<DeadEnd>, Stop>) -> Answer {
    outcome.unwrap_or_else(Answer::not_begun).with_clue()
}

impl Answer<DeadEnd> {
    /// A limit was reached while such a search was prepared.
    pub(crate) fn not_begun(reason: Stop) -> Self {
        Self::Open(reason, "before the search of a view began".into())
    }

    pub(crate) fn with_clue(self) -> Answer {
        self.map_conflict(|DeadEnd { op, longest }| Clue::Stuck { op, prefixes: Vec::new(), longest })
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

/// A procedure's findings about a violation. The model turns them into evidence.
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
