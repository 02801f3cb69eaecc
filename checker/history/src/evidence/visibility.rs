//! The witness of a weak model on sets, lists and counters.

use crate::history::OpId;
use crate::model::Model;

/// Which updates each read saw, and in which order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Visibility {
    /// The model whose rules apply: the one that was checked, or a stronger one.
    pub model: Model,
    /// Pairs of an update and a read that saw it. A read also sees all that the rules of the model derive from these.
    pub seen: Vec<(OpId, OpId)>,
    /// Each read is in one of these.
    pub orders: Vec<UpdateOrder>,
}

/// An order in which some reads apply the updates that they see.
#[derive(Clone, Default, PartialEq, Eq, Debug, serde::Deserialize)]
pub struct UpdateOrder {
    /// The reads.
    pub reads: Vec<OpId>,
    /// Pairs of an earlier and a later update, beside those that the model orders.
    pub before: Vec<(OpId, OpId)>,
    /// fifo and causal: pairs of an update and a read that comes after it in this view.
    pub seen: Vec<(OpId, OpId)>,
}
