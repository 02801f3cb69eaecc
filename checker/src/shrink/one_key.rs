//! Transactions whose violation shows on one key. They are reported as what they did to that key.
//!
//! Most steps of a transaction have nothing to do with the violation. They would draw in more and more transactions, because each
//! value that was read needs its writes. Seen as operations on one register, only a few transactions remain.

use super::{ShrinkOptions, Shrunk};
use crate::engine::{Options, violates_for};
use crate::evidence::Refutation;
use crate::history::{History, KeyId, MicroOp, OpId};
use crate::limits::Purpose;
use crate::model::Model;
use crate::spec::{MultiRegister, Object, RecordedSpec, SpecKind};
use std::collections::BTreeSet;

/// Shrinks transactions to what they did to one key. `None` if the named operations show no violation on a key that they have in
/// common. Those that did nothing else stay transactions.
pub(super) fn shrink(
    history: &History,
    model: Model,
    refutation: &Refutation,
    kept: &[OpId],
    options: &ShrinkOptions,
) -> Option<Shrunk> {
    let Refutation::Core { operations, pending, exhausted: false, .. } = refutation else { return None };
    let spec = MultiRegister::of_object(history, Object::Whole).ok()?;
    let touches = |op: OpId, key: KeyId| history.micros(op).filter_map(MicroOp::key).any(|of| of == key);
    let keys: BTreeSet<KeyId> = history.micros(*operations.first()?).filter_map(MicroOp::key).collect();
    for key in keys.into_iter().filter(|&key| operations.iter().all(|&op| touches(op, key))) {
        let (register, ops) = history.on_key(key, spec.start(key));
        let place = |op: &OpId| ops.binary_search(op).ok().map(OpId::from_index);
        let of_key = |all: &[OpId]| all.iter().map(place).collect::<Option<Vec<OpId>>>();
        let (Some(operations), Some(pending)) = (of_key(operations), of_key(pending)) else { continue };
        let check = Options { spec: Some(SpecKind::Register), ..options.check.clone() };
        let core = register.subset(&operations, &pending);
        if violates_for(Purpose::VERDICT.briefly(), &core, model, SpecKind::Register, &check) != Some(true) {
            continue;
        }
        let core =
            Refutation::Core { operations, pending, stuck: None, longest: Vec::new(), exhausted: false };
        let options = ShrinkOptions { check, effort: options.effort };
        let mut shrunk =
            super::shrink_around(&register, model, SpecKind::Register, &core, &of_key(kept)?, &options);
        for op in shrunk.operations.iter_mut().chain(&mut shrunk.pending) {
            *op = ops[op.index()];
        }
        if shrunk.operations.iter().all(|&op| history.micros(op).all(|micro| micro.key() == Some(key))) {
            shrunk.history = history.subset(&shrunk.operations, &shrunk.pending);
        }
        return Some(shrunk);
    }
    None
}
