//! Signs in sums: a counter that is higher than all its increments could have made it.

use super::{IF_RETRIED, Mistake, Signs, place};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome, Value};

/// The most that the increments of a counter can have added, of those that began by some time.
#[derive(Clone, Copy, Default, Debug)]
struct Bound {
    time: i64,
    /// By those that may have taken effect.
    possible: i128,
    /// By those that are recorded as failed.
    failed: i128,
}

/// Adds the signs in the sums that these operations returned.
pub(super) fn find(history: &History, operations: &[OpId], signs: &mut Signs) {
    if !history.has(Function::Inc) && !history.has(Function::Txn) {
        return;
    }
    let bounds = bounds(history);

    for &op in operations.iter().filter(|&&op| history.outcome(op) == Outcome::Ok) {
        for (key, sum) in sums(history, op) {
            let (Some(bounds), Some(initial)) = (bounds.get(&key), initial(history, key)) else { continue };
            let begun = bounds.partition_point(|bound| bound.time <= history.end(op));
            let bound = begun.checked_sub(1).map_or_else(Bound::default, |last| bounds[last]);

            let most = initial + bound.possible;
            let seen = || {
                format!("{} found {sum}, but the increments until then add up to {most}", place(history, op))
            };
            if sum > most + bound.failed {
                signs.add(Mistake::Retry, || {
                    format!("{}; this happens if timeouts are left out, or if data is left from an earlier run; {IF_RETRIED}", seen())
                });
            } else if sum > most {
                signs.add(Mistake::FailedTookEffect, || {
                    format!(
                        "{}; if those that are recorded as failed timed out, record their outcome as `info`",
                        seen()
                    )
                });
            }
        }
    }
}

/// The sums that an operation read, or that its increment returned.
fn sums(history: &History, op: OpId) -> impl Iterator<Item = (KeyId, i128)> + '_ {
    history.micros(op).filter_map(move |micro| {
        let sum = match micro.function {
            Function::Read => micro.value,
            Function::Inc => history.returned(op),
            _ => return None,
        };
        Some((micro.key()?, i128::from(sum.as_small_int()?)))
    })
}

fn initial(history: &History, key: KeyId) -> Option<i128> {
    match history.initial(key) {
        Value::NULL => Some(0),
        initial => initial.as_small_int().map(i128::from),
    }
}

/// For each key that only grows by increments, its bounds in the order of time.
fn bounds(history: &History) -> FxHashMap<KeyId, Vec<Bound>> {
    let mut steps: FxHashMap<KeyId, Vec<Bound>> = FxHashMap::default();
    let mut is_counter = vec![true; history.key_count()];
    for op in history.ops() {
        for (key, micro) in history.micros(op).filter_map(|micro| Some((micro.key()?, micro))) {
            match (micro.function, micro.value.as_small_int().map(i128::from)) {
                (Function::Read, _) => {}
                (Function::Inc, Some(amount @ 0..)) => {
                    let (possible, failed) =
                        if history.outcome(op) == Outcome::Fail { (0, amount) } else { (amount, 0) };
                    steps.entry(key).or_default().push(Bound { time: history.start(op), possible, failed });
                }
                // Accounts also shrink, and their first balances need not be recorded.
                _ => is_counter[key.index()] = false,
            }
        }
    }

    steps.retain(|key, _| is_counter[key.index()]);
    for bounds in steps.values_mut() {
        bounds.sort_by_rank_of(|bound| bound.time);
        for at in 1..bounds.len() {
            bounds[at].possible += bounds[at - 1].possible;
            bounds[at].failed += bounds[at - 1].failed;
        }
    }
    steps
}
