//! A quick bound on how many reads begin in the very tick in which an update of their key ends.
//!
//! The ends of the updates go into a Bloom filter with one hash, so a tie may be counted that is none. Reads
//! and writes alternate at random, so both passes work without a branch on the function.
//!
//! # Complexity
//! Two passes over the columns, and up to two bytes for each operation and thread.

use super::columns::{Columns, answer, is_shared, outcome};
use super::{Function, History, NEVER, OpId, Outcome};
use std::hint::select_unpredictable;
use tribunal_base::threads;

const BITS_PER_OPERATION: usize = 8;

/// Each thread takes at least so many operations, and has a filter of its own.
const LEAST_SHARD: usize = 1 << 16;
const MOST_SHARDS: usize = 4;

/// The number of values that the flags of an operation can have.
const FLAGS: usize = 32;

#[doc(hidden)]
impl History {
    /// At most how many reads have such a tie, and how many begin no earlier than the first end of an update
    /// of their key. `None` for transactions, whose steps are on several keys.
    pub fn tied_reads(&self) -> Option<(usize, usize)> {
        if self.has(Function::Txn) {
            return None;
        }
        let bits = (self.len() * BITS_PER_OPERATION).next_power_of_two().max(u64::BITS as usize);
        let (keys, accesses) = (self.key_count(), &KeyUseTable::of(self));
        let shards = threads::count().min(self.len().div_ceil(LEAST_SHARD)).clamp(1, MOST_SHARDS);
        let shard = |number: usize| {
            let length = self.columns.start.len().div_ceil(shards);
            (number * length..self.columns.start.len()).take(length)
        };

        let of_updates = |number: usize| {
            // The last entry takes the ends of all other operations.
            let (mut filter, mut first_ends) = (vec![0_u64; bits / 64], vec![NEVER; keys + 1]);
            for op in shard(number) {
                let ((key, KeyUse { is_update, .. }), end) = (accesses.get(op), self.columns.end[op]);
                let bit = place(key, end, bits);
                filter[bit / 64] |= u64::from(is_update) << (bit % 64);
                let first = &mut first_ends[select_unpredictable(is_update, key, keys)];
                *first = end.min(*first);
            }
            (filter, first_ends)
        };
        let (filter, first_ends) =
            threads::map_numbers(shards, of_updates).into_iter().reduce(|mut all, own| {
                all.0.iter_mut().zip(own.0).for_each(|(all, own)| *all |= own);
                all.1.iter_mut().zip(own.1).for_each(|(all, own)| *all = own.min(*all));
                all
            })?;

        let of_reads = |number: usize| {
            let (mut tied, mut reads) = (0, 0);
            for op in shard(number) {
                let ((key, KeyUse { is_read, .. }), start) = (accesses.get(op), self.columns.start[op]);
                let bit = place(key, start, bits);
                let first = first_ends[key.min(keys)];
                tied += usize::from(is_read & (filter[bit / 64] >> (bit % 64) & 1 == 1));
                reads += usize::from(is_read & (first <= start) & (first != NEVER));
            }
            (tied, reads)
        };
        threads::map_numbers(shards, of_reads).into_iter().reduce(|all, own| (all.0 + own.0, all.1 + own.1))
    }
}

/// What an operation does with its key. One that has no success or no key does neither.
#[derive(Clone, Copy, Default)]
struct KeyUse {
    is_update: bool,
    is_read: bool,
}

/// Looks up the accesses of a history without transactions.
struct KeyUseTable<'h> {
    columns: &'h Columns,
    /// By the function of the first step, and the operation's flags.
    kinds: Vec<[KeyUse; FLAGS]>,
}

impl<'h> KeyUseTable<'h> {
    fn of(history: &'h History) -> Self {
        let of_flags = |step: Function, flags: u8| {
            let is_access = outcome(flags) == Outcome::Ok && !step.is_sync();
            let is_update = is_access && step.is_change(is_shared(flags)) && answer(flags) != Some(false);
            KeyUse { is_update, is_read: is_access && !is_update }
        };
        let steps = Function::ALL.iter().chain([&Function::Call]);
        let kinds = steps.map(|&step| std::array::from_fn(|flags| of_flags(step, flags as u8))).collect();
        Self { columns: &history.columns, kinds }
    }

    /// The key of an operation, and its access.
    #[inline(always)]
    fn get(&self, op: usize) -> (usize, KeyUse) {
        let columns = self.columns;
        let step = columns.first_micro(OpId(op as u32));
        let Some(&first) = columns.micro_function.get(step) else { return (0, KeyUse::default()) };
        // A cas begins with a read, but counts as an update.
        let function = select_unpredictable(columns.function[op] == Function::Cas, Function::Cas, first);

        let mut access = self.kinds[function as usize][usize::from(columns.flags[op]) % FLAGS];
        access.is_read &= columns.micro_value[step].is_known();
        (columns.micro_object[step] as usize, access)
    }
}

/// `bits` is a power of two.
#[inline]
fn place(key: usize, time: i64, bits: usize) -> usize {
    const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
    let hash = (time.cast_unsigned() ^ (key as u64) << 40).wrapping_mul(ODD);
    (hash >> (u64::BITS - bits.ilog2())) as usize
}
