//! What an explanation is about.

use tribunal_checker::history::{Function, History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// A larger counterexample is shown only in part.
pub(crate) const SHOWN: usize = 16;

/// If that part would satisfy the model, a counterexample of up to this many operations is shown whole.
pub(crate) const SHOWN_IF_NEEDED: usize = 48;

/// The most operations of a counterexample that is confirmed by enumeration.
pub(crate) const ENUMERATED: usize = 10;

/// Up to this many changes or results are listed one by one.
pub(crate) const FEW: usize = 5;

/// A history that violates a model.
#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: Model,
    pub(crate) spec: SpecKind,
}

impl Subject<'_> {
    /// Whether the operation is about values that come and go one by one, unlike a sum or the holder of a lock.
    pub(crate) fn is_by_value(&self, op: OpId) -> bool {
        matches!(self.spec, SpecKind::Register | SpecKind::Set)
            || matches!(
                self.history.function(op),
                Function::Dequeue | Function::Pop | Function::Poll | Function::Generate
            )
    }

    /// Whether recorded times say what had happened by when.
    pub(crate) fn has_time(&self) -> bool {
        self.history.is_timed() && self.model != Model::Sequential
    }
}

/// A cycle of transactions, or a path, with more edges than this is shown only in part.
pub(crate) const LISTED_EDGES: usize = 48;
