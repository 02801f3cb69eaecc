//! Passes over columns with one cheap item for each operation. Short columns stay on the calling thread.

use crate::limits::{apart, ask_for};
use rayon::prelude::*;

/// Fewer items are not worth waking another thread.
const MANY: usize = 1 << 14;

/// Does both, at the same time if they pass over many items.
pub fn join_for<A: Send, B: Send>(
    items: usize,
    a: impl FnOnce() -> A + Send,
    b: impl FnOnce() -> B + Send,
) -> (A, B) {
    if items < MANY { (a(), b()) } else { super::join(a, b) }
}

/// Like [`try_map_with`](super::try_map_with), where the work for each number passes over at most so many items.
///
/// # Errors
/// The error of the smallest number that failed.
pub fn try_map_for<S, R: Send, E: Send>(
    items: usize,
    count: usize,
    state: impl Fn() -> S + Sync,
    work: impl Fn(&mut S, usize) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    if items >= MANY / 4 {
        return super::try_map_with(count, state, work);
    }

    let mut state = state();
    (0..count).map(|number| work(&mut state, number)).collect()
}

/// The item for each number below `count`, in order.
pub fn tabulate<T: Send>(count: usize, item: impl Fn(usize) -> T + Sync) -> Vec<T> {
    if count < MANY {
        return (0..count).map(item).collect();
    }

    ask_for(count);
    apart(|| (0..count).into_par_iter().with_min_len(MANY / 4).map(&item).collect())
}

/// The indices of the keys in ascending order of the keys. Equal keys keep their order.
pub fn order_of(keys: &[i64]) -> Vec<u32> {
    let (least, most) =
        keys.iter().fold((i64::MAX, i64::MIN), |(least, most), &key| (least.min(key), most.max(key)));
    let index_bits = usize::BITS - keys.len().leading_zeros();
    if keys.len() < MANY || most.abs_diff(least).leading_zeros() < index_bits {
        return crate::sort::sorted(0..keys.len() as u32, |index| keys[index as usize]);
    }

    let mut ranks = tabulate(keys.len(), |index| keys[index].abs_diff(least) << index_bits | index as u64);
    apart(|| ranks.par_sort());
    tabulate(ranks.len(), |at| (ranks[at] & ((1 << index_bits) - 1)) as u32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_of_any_span_are_sorted_stably() {
        for scale in [0, 1, 1 << 38, 1 << 40, 1 << 53] {
            let keys = tabulate(MANY + 5, |index| (index as i64 * 7919 % 1000 - 500) * scale);
            let mut expected: Vec<u32> = (0..keys.len() as u32).collect();
            expected.sort_by_key(|&index| keys[index as usize]);
            assert_eq!(order_of(&keys), expected, "{scale}");
        }
    }
}
