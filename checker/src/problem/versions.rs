//! Versions: the system itself reports the position of an operation.
//!
//! If every successful operation has a version, the versions [settle](History::settled) the order before any search. Otherwise an
//! order must agree with what was [counted](super::transitions::counted).
//!
//! Without real time, the [index] says which write a read saw, and what it leaves open are [slots] and [twins].

pub(crate) mod index;
pub(crate) mod linearized;
pub(crate) mod parts;
pub(crate) mod slots;
pub(crate) mod twins;

pub use index::VersionIndex;

use super::leases::end_by_themselves;
use super::transitions::counted::Count;
use crate::evidence::{OneStep, Refutation};
use crate::history::{Function, History, KeyId, OpId};
use crate::isolation::has_lists;
use crate::model::Model;
use crate::spec::SpecKind;
use rustc_hash::FxHashMap;
use tribunal_history::history::versions::name;

/// Whether a model looks at versions, or at expiring values that were written again. Then an order must agree with more than the
/// data type.
pub(crate) fn are_judged(history: &History, model: Model) -> bool {
    count(history, model)
        || matches!(model, Model::Linearizable | Model::Strict | Model::Sequential)
            && end_by_themselves(history)
            && history.has_refreshed_values()
}

/// Whether a model looks at the versions of a history. Transactions that do more than read and write registers are checked as an
/// isolation level, which has its own rule for versions.
pub(crate) fn count(history: &History, model: Model) -> bool {
    model == Model::Linearizable && history.has_versions() && !has_lists(history)
}

/// The things that the versions of a history may count. The history does not say which it is.
pub(crate) fn counts(history: &History, model: Model) -> &'static [Count] {
    let joint = || history.ops().any(|op| matches!(history.function(op), Function::Txn | Function::Keys));
    match count(history, model) {
        false => &[Count::Nothing],
        true if joint() => &[Count::Together],
        true => &[Count::EachKey, Count::Together],
    }
}

/// The refutation that an operation does not fit in any order that agrees with the versions.
pub(crate) fn unfit(history: &History, op: OpId) -> Refutation {
    let what = name(history, op);
    Refutation::Versions {
        operations: vec![op],
        revision: revision(history, op),
        text: format!("no order of the operations agrees with their versions: {what} does not fit").into(),
    }
}

/// The version of an operation for a certificate, or -1. A rank would mean nothing to a user.
fn revision(history: &History, op: OpId) -> i64 {
    history.version(op).filter(|_| history.version_ranks().is_none()).unwrap_or(-1)
}

/// The history in the order that its versions settle, or a violation if something contradicts them. `None` if they do not settle
/// the order.
pub(crate) fn settled(history: &History) -> Option<Result<History, Refutation>> {
    Some(history.settled()?.map_err(|clash| {
        let operations = clash.operations().to_vec();
        let revision = revision(history, operations[0]);
        Refutation::Versions { revision, operations, text: clash.sentence(history).into() }
    }))
}

/// Whether versions say which write a read saw, under a model without real time.
pub(crate) fn name_sources(history: &History, model: Model, spec: SpecKind) -> bool {
    spec == SpecKind::Register && crate::model::versions::name_sources(history, model)
}

/// The version that an operation made, if it writes a register.
pub(crate) fn of_write(history: &History, op: OpId) -> Option<i64> {
    history.version(op).filter(|_| history.effect(op).left.is_some())
}

/// Whether every successful operation that the model orders has a version, and none is a cas.
pub(crate) fn names_every_source(history: &History, model: Model) -> bool {
    history.ops().all(|op| {
        let effect = history.effect(op);
        match (effect.found, effect.left) {
            _ if effect.mismatched => model != Model::Sequential,
            (Some(_), Some(_)) => false,
            (None, None) => true,
            // Many stores have no version for a key that was never written.
            (found, _) if found == history.micro(op).key().map(|key| history.initial(key)) => true,
            _ => history.version(op).is_some() || !effect.certain,
        }
    })
}

/// The refutation by a read whose version rules out every write.
pub(crate) fn without_source(history: &History, index: &VersionIndex<'_>, read: OpId) -> Refutation {
    let found = history.micro(read);
    let writes_it =
        |op: OpId| history.effect(op).left == Some(found.value) && history.micro(op).key() == found.key();
    let key = found.key().expect("a read has a key");
    if history.initial(key) != found.value && !history.ops().any(writes_it) {
        return Refutation::OneStep { kind: OneStep::ThinAir, read, with: Vec::new() };
    }
    // The version of a cas is that of its write.
    let made = i64::from(history.effect(read).left.is_some());
    let latest = history.version(read).and_then(|version| index.latest(key, version.checked_sub(made)?));
    Refutation::OneStep {
        kind: OneStep::WrongVersion,
        read,
        with: Vec::from_iter(latest.map(|write| OpId(write.op))),
    }
}

/// In real time, a version of a register has one value. The refutation by a read that shows another one.
pub(crate) fn two_values(history: &History) -> Option<Refutation> {
    let mut shown = FxHashMap::default();
    let (writes, reads): (Vec<OpId>, Vec<OpId>) =
        history.ops().partition(|&op| history.effect(op).left.is_some());
    writes.into_iter().chain(reads).find_map(|op| {
        let effect = history.effect(op);
        let value = effect.left.or(effect.found).filter(|_| effect.certain)?;
        let (first, held) =
            *shown.entry((history.micro(op).key(), history.version(op)?)).or_insert((op, value));
        let refutation = Refutation::OneStep { kind: OneStep::WrongVersion, read: op, with: vec![first] };
        Some(refutation).filter(|_| held != value && effect.left.is_none())
    })
}

/// Whether so many writes may share their versions that the orders between them cannot be listed.
pub(crate) fn has_crowded_ties(history: &History, index: &VersionIndex<'_>) -> bool {
    let mut sizes: FxHashMap<(KeyId, i64), usize> = FxHashMap::default();
    let doubtful = index.doubtful().map(|(key, write)| (key, write.version));
    let keys = (0..history.key_count()).map(KeyId::from_index);
    let certain = keys.flat_map(|key| index.certain(key).iter().map(move |write| (key, write.version)));
    // A read may give its version to a write that has none.
    let mut slots: Vec<_> = (history.ops().filter(|_| !index.is_complete()))
        .filter(|&op| index.candidates(op).is_some_and(|candidates| !candidates.unversioned.is_empty()))
        .filter_map(|op| Some((history.micro(op).key()?, history.version(op)?, history.micro(op).value)))
        .collect();
    slots.sort_unstable();
    slots.dedup();
    for tie in certain.chain(doubtful).chain(slots.into_iter().map(|(key, version, _)| (key, version))) {
        *sizes.entry(tie).or_default() += 1;
    }
    !are_few_pairs(sizes.into_values())
}

/// Whether the pairs of writes in neighbouring ties can be listed, if the ties have these sizes.
pub(crate) fn are_few_pairs(ties: impl Iterator<Item = usize>) -> bool {
    const MOST: usize = 1 << 23;
    ties.filter(|&size| size > 1).map(|size| size.saturating_mul(size)).fold(0, usize::saturating_add) <= MOST
}
