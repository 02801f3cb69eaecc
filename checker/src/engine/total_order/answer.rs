//! What every procedure for one order answers.

use crate::history::OpId;
use crate::limits::Stop;

/// There is an order, there is none, or that is open. Procedures differ in what they know of a conflict, `C`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Answer<C, O = Vec<OpId>> {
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
