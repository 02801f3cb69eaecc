//! `select count(*)`: the number of matching rows is a counter, and each write adds its change to it.
//!
//! This is the quick way; [`rows`](super::rows) has the general one. It requires knowing whether the row matched before the write. Without lost updates, that is known if the transaction had
//! read the row, or if all possible values of the row agree, or if every other writer had read a later value than the first one.

use super::keys::Keys;
use super::kinds::Kind;
use super::looks::{Look, counted};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use bitvec::vec::BitVec;
use rustc_hash::FxHashMap;
use tribunal_transactions::history::Builder;
use tribunal_transactions::level::{Isolation, Level};

/// What a transaction does to a row: what it had read there, and each write by its place among the steps.
struct Writer {
    op: OpId,
    read: Option<Value>,
    writes: Vec<(usize, Value)>,
}

/// For a step of a transaction: the counters that it changes, and by how much.
pub(super) type Changes = FxHashMap<(OpId, usize), Vec<(KeyId, i64)>>;

pub(super) fn all_keys(history: &History) -> impl Iterator<Item = KeyId> + use<> {
    (0..history.key_count() as u32).map(KeyId)
}

/// Whether some transaction counts rows.
#[must_use]
pub fn has_counts(history: &History) -> bool {
    all_keys(history).any(|key| counted(history, key).is_some())
}

/// Whether a key of the evidence is a count.
#[must_use]
pub fn is_count(history: &History, key: u32) -> bool {
    (key as usize) < history.key_count() && counted(history, KeyId(key)).is_some()
}

/// For each key: whether it is a count.
pub(super) fn themselves(history: &History) -> BitVec {
    all_keys(history).map(|key| counted(history, key).is_some()).collect()
}

/// Whether the counter has the same meaning as the count at this level. Under snapshot isolation, two writers of a counter must
/// not overlap. That is harmless only if writers read nothing.
pub fn counts_fit(history: &History, level: Level) -> bool {
    let does = |op, function| history.micros(op).any(|micro| micro.function == function);
    !has_counts(history)
        || level.isolation() == Isolation::Serializable
        || level.isolation() == Isolation::Snapshot
            && !history.ops().any(|op| does(op, Function::Read) && does(op, Function::Write))
}

/// Gives the builder the initial value of each count, and finds the steps that change it. The error is a row for which this is
/// unknown.
pub(super) fn changes(history: &History, keys: &Keys<'_>, builder: &mut Builder) -> Result<Changes, KeyId> {
    let counts: Vec<(KeyId, Look)> =
        all_keys(history).filter_map(|key| Some((key, counted(history, key)?))).collect();
    let (mut changes, writers) =
        (Changes::default(), if counts.is_empty() { Vec::new() } else { writers(history, keys) });
    for (count, look) in &counts {
        let mut initial = 0;
        for row in all_keys(history).filter(|&key| {
            keys.kind(key) != Kind::Table && !keys.meant(key).1 && counted(history, key).is_none()
        }) {
            if history.values().get(history.key_name(row)).is_none_or(|name| look.row(&name).is_none()) {
                continue;
            }
            if keys.kind(row) != Kind::Register || history.values().is_map(history.default_initial()) {
                return Err(row);
            }
            let (matches, first, writers) = (
                |value| i64::from(keys.is_match(look, row, value)),
                history.initial(row),
                &writers[row.index()],
            );
            let flips =
                |one: &Writer| one.writes.last().is_some_and(|write| matches(write.1) != matches(first));
            let flippers = writers.iter().filter(|one| flips(one)).count();
            let may_be_first = writers.iter().filter(|one| one.read.is_none_or(|read| read == first)).count();
            initial += matches(first);
            for writer in writers {
                let is_known = flippers == usize::from(flips(writer)) || may_be_first == 1;
                let mut before = matches(writer.read.or(is_known.then_some(first)).ok_or(row)?);
                for &(step, value) in &writer.writes {
                    let change = matches(value) - before;
                    changes.entry((writer.op, step)).or_default().push((*count, change));
                    before += change;
                }
            }
        }
        builder.initial_of(count.0, initial.cast_unsigned());
    }
    Ok(changes)
}

/// The keys that nobody reads, by name or in a scan. Their writes matter for the counts alone, and a search need not remember them.
pub(super) fn unread(history: &History, keys: &Keys<'_>) -> BitVec {
    let is_plain = |key| keys.kind(key) != Kind::Table && !keys.meant(key).1;
    let may_drop =
        all_keys(history).all(is_plain) && !history.has_versions() && !history.has_version_orders();
    let mut unread = BitVec::repeat(may_drop, history.key_count());
    let others =
        history.ops().flat_map(|op| history.micros(op)).filter(|micro| micro.function != Function::Write);
    others.filter_map(MicroOp::key).for_each(|key| unread.set(key.index(), false));
    unread
}

/// For each key the transactions that may have written it.
fn writers(history: &History, keys: &Keys<'_>) -> Vec<Vec<Writer>> {
    let (mut all, mut read): (Vec<Vec<Writer>>, _) =
        (all_keys(history).map(|_| Vec::new()).collect(), FxHashMap::default());
    for op in
        history.ops().filter(|&op| history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false))
    {
        read.clear();
        for (step, micro) in history.micros(op).enumerate() {
            let Some((key, _)) = micro.key().map(|key| keys.meant(key)) else { continue };
            if micro.function == Function::Write {
                match all[key.index()].last_mut().filter(|last| last.op == op) {
                    Some(last) => last.writes.push((step, micro.value)),
                    None => all[key.index()].push(Writer {
                        op,
                        read: read.get(&key).copied(),
                        writes: vec![(step, micro.value)],
                    }),
                }
            } else if micro.value.is_known() && history.outcome(op) == Outcome::Ok {
                let found = keys.found(micro.value);
                read.extend(
                    keys.rows(key).iter().filter_map(|row| Some((KeyId(row.key), *found.get(&row.name)?))),
                );
                read.insert(key, micro.value);
            }
        }
    }
    all
}
