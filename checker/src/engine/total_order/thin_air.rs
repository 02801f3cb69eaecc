//! Violations that one operation shows: a read of a value that nothing wrote, a transaction that read two values one after the other.

use crate::evidence::{OneStep, Refutation};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::spec::SpecKind;
use rustc_hash::{FxHashMap, FxHashSet};

/// The first operation of a part that returned a value which no operation of the part can have put there, or the first
/// transaction that contradicts itself.
pub(crate) fn find(history: &History, kind: SpecKind, ops: &[OpId]) -> Option<Refutation> {
    let (puts, takes): (&[Function], &[Function]) = match kind {
        SpecKind::Register => (&[Function::Write, Function::Cas], &[Function::Read, Function::Cas]),
        SpecKind::Queue | SpecKind::Bag | SpecKind::AtLeastOnce => {
            (&[Function::Enqueue], &[Function::Dequeue])
        }
        SpecKind::Stack => (&[Function::Push], &[Function::Pop]),
        SpecKind::PriorityQueue => (&[Function::Insert], &[Function::Poll]),
        SpecKind::MultiRegister => return torn(history, ops),
        _ => return None,
    };
    let mismatched = |op| history.effect(op).mismatched;
    let put = |&op: &OpId| {
        let last = history.micros(op).last()?;
        puts.contains(&history.function(op)).then_some((last.key()?, last.value)).filter(|_| !mismatched(op))
    };
    let there: FxHashSet<(KeyId, Value)> = ops.iter().filter_map(put).collect();
    let from_nowhere = |&&op: &&OpId| {
        let Some(first) = history.micros(op).next() else { return false };
        let Some(key) = first.key() else { return false };
        let start = history.initial(key);
        takes.contains(&history.function(op))
            && history.outcome(op) == Outcome::Ok
            && !mismatched(op)
            && first.value.is_known()
            && first.value != if kind == SpecKind::Register { start } else { Value::NULL }
            && (kind == SpecKind::Register || start == Value::NULL)
            && !there.contains(&(key, first.value))
    };
    let read = *ops.iter().find(from_nowhere)?;
    Some(Refutation::OneStep { kind: OneStep::ThinAir, read, with: Vec::new() })
}

/// The first transaction that found a different value than it had just read or written there itself.
fn torn(history: &History, ops: &[OpId]) -> Option<Refutation> {
    let mut held = FxHashMap::default();
    let mut is_torn = |&&op: &&OpId| {
        held.clear();
        let mut changed = |micro: MicroOp| {
            let before =
                micro.key().filter(|_| micro.value.is_known()).and_then(|key| held.insert(key, micro.value));
            before.is_some_and(|before| before != micro.value) && micro.function == Function::Read
        };
        history.outcome(op) == Outcome::Ok && history.micros(op).any(&mut changed)
    };
    let read = *ops.iter().find(&mut is_torn)?;
    Some(Refutation::OneStep { kind: OneStep::Torn, read, with: Vec::new() })
}
