//! The subject of a check: a history or a part of it, and a model.

use super::judgement::CheckError;
use crate::history::{Function, History, OpId};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::Registers;
use crate::spec::{Decoder, RecordedSpec, Register, SpecKind, kept};
use rustc_hash::FxHashSet;

/// A history, or some of its operations, and a model.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scope<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: Model,
    /// The operations that count; `None` = all.
    pub(crate) keep: Option<&'a FxHashSet<OpId>>,
    /// eventual: how long after the last write's end a read must start to be final.
    pub(crate) settle: i64,
    /// Whether the evidence matters. If not, a verdict may come with empty evidence.
    pub(crate) evidence: bool,
    /// Whether the evidence matters also if the model holds.
    pub(crate) witness: bool,
    /// The work of the solver until it first saves its state. The default takes some seconds.
    pub(crate) first_epoch: u64,
}

impl<'a> Scope<'a> {
    /// All of a history.
    pub(crate) fn new(history: &'a History, model: Model) -> Self {
        Self { history, model, keep: None, settle: 0, evidence: true, witness: true, first_epoch: 1 << 28 }
    }

    pub(crate) fn wants_witness(&self) -> bool {
        self.evidence && self.witness
    }

    /// Whether an operation counts.
    #[inline]
    pub(crate) fn keeps(&self, op: OpId) -> bool {
        self.keep.is_none_or(|keep| keep.contains(&op))
    }

    /// The operations as columns.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn registers(&self, meter: &Meter) -> Result<Registers, Stop> {
        Registers::of(self.history, self.model, |op| self.keeps(op), meter)
    }
}

/// Whether every operation is one of a register, or ignored.
pub(super) fn fits(history: &History) -> Result<(), CheckError> {
    const BLOCK: usize = 1 << 14;

    let fits = |decoder: &mut Decoder<'_>, block: usize| {
        let ops = (block * BLOCK..history.len()).take(BLOCK).map(OpId::from_index);
        let is_plain = |&op: &OpId| match history.function(op) {
            Function::Write => history.micro(op).value.is_known(),
            function => function == Function::Read,
        };
        ops.filter(|op| !is_plain(op))
            .filter(|&op| kept(history, SpecKind::Register, op))
            .try_for_each(|op| Register::decode(decoder, op).map(drop))
    };
    crate::sync::try_map_with(history.len().div_ceil(BLOCK), || Decoder::new(history), fits)?;
    Ok(())
}

/// Whether the fences and the numbers of permits are those of a mutex.
pub(super) fn locks_fit(history: &History) -> Result<(), CheckError> {
    let has_more = |&op: &OpId| {
        history.function(op).is_sync() && (history.returned(op).is_known() || history.permits(op).is_some())
    };
    let mut decoder = Decoder::new(history);
    for op in history.ops().filter(has_more).filter(|&op| kept(history, SpecKind::Mutex, op)) {
        SpecKind::Mutex.operation(&mut decoder, op)?;
    }
    Ok(())
}
