//! The store's own order of versions, taken from the version numbers of transactions or from the header.

use super::keys::Keys;
use super::kinds::Kind;
use crate::history::{Function, History, KeyId, OpId, Outcome};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_transactions::history::Builder;

/// Gives the builder the order in which each key's versions were installed. This is the order of the version numbers of the
/// transactions that wrote the key. `ops` has the operation of each transaction.
pub(super) fn orders(history: &History, keys: &Keys<'_>, ops: &[OpId], builder: &mut Builder) {
    let number: FxHashMap<OpId, u32> = ops.iter().copied().zip(0..).collect();
    for key in (0..history.key_count() as u32).map(KeyId) {
        let Some(order) = history.version_order(key) else { continue };
        // If one of them aborted, or wrote something else, the builder reports that.
        let order: Vec<u32> = order.iter().filter_map(|op| number.get(op)).copied().collect();
        builder.versions(key.0, &order);
    }
    let mut orders: FxHashMap<KeyId, Vec<(i64, u32)>> = FxHashMap::default();
    for (transaction, &op) in (0..).zip(ops).filter(|(_, op)| history.outcome(**op) != Outcome::Fail) {
        let Some(version) = history.version(op) else { continue };
        for micro in history.micros(op).filter(|m| matches!(m.function, Function::Write | Function::Append)) {
            let key = micro.key().filter(|&key| matches!(keys.kind(key), Kind::Register | Kind::List));
            let Some(order) = key.map(|key| orders.entry(key).or_default()) else { continue };
            if order.last() != Some(&(version, transaction)) {
                order.push((version, transaction));
            }
        }
    }
    let mut orders: Vec<_> = orders.into_iter().collect();
    orders.sort_by_rank_of(|(key, _)| *key);
    for (key, order) in &mut orders {
        // Equal versions say nothing about the order of their writers, so only one of them is listed, a committed one if possible.
        order.sort_by_rank_of(|&(version, transaction)| {
            (version, history.outcome(ops[transaction as usize]) != Outcome::Ok)
        });
        order.dedup_by_key(|&mut (version, _)| version);
        let order: Vec<u32> = order.iter().map(|&(_, transaction)| transaction).collect();
        builder.versions(key.0, &order);
    }
}
