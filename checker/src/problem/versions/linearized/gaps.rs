//! Fills the gaps between recorded versions with writes of unknown outcome.

use super::{Access, deadlines};
use crate::history::Value;
use std::collections::BTreeMap;

/// So many writes are tried for a gap that no read has seen.
const TRIED: usize = 64;

/// A write of unknown outcome: its register, the value that it leaves, the value that it needs, its start and its number.
type Spare = (u32, Value, Option<Value>, i64, u32);

/// The writes that are put in, and what is left of both.
struct Gaps<'a> {
    chain: &'a [Access],
    deadlines: Vec<i64>,
    /// How many numbers are free before each place of the chain.
    free: BTreeMap<usize, u64>,
    spares: BTreeMap<Spare, Access>,
    /// Each with the place that it comes before.
    fillers: Vec<(usize, Access)>,
}

/// A legal sequence that has the operations in the order of their versions, and the writes that are needed between them.
pub(super) fn fill(
    versioned: Vec<Access>,
    timeouts: &[Access],
    initial: &[Value],
    skips: bool,
) -> Option<Vec<Access>> {
    let chain = without_unseen(versioned, skips);
    let spare = |write: &Access| {
        Some(((write.register, write.effect.left?, write.effect.found, write.start, write.op.0), *write))
    };
    let mut gaps = Gaps {
        chain: &chain,
        deadlines: if timeouts.is_empty() { Vec::new() } else { deadlines(&chain) },
        free: BTreeMap::new(),
        spares: timeouts.iter().filter_map(spare).collect(),
        fillers: Vec::new(),
    };

    gaps.explain_reads(initial, skips)?;
    if !skips {
        gaps.use_up_numbers(initial.len())?;
    }
    let Gaps { mut fillers, .. } = gaps;
    if fillers.is_empty() {
        return Some(chain);
    }

    // Of the writes in one gap, the one that a read needs was chosen first, and comes last.
    fillers.reverse();
    fillers.sort_by_key(|filler| filler.0);
    let mut fillers = fillers.into_iter().peekable();
    let mut all = Vec::with_capacity(chain.len() + fillers.len());
    for (at, access) in chain.into_iter().enumerate() {
        all.extend(std::iter::from_fn(|| fillers.next_if(|filler| filler.0 == at)).map(|filler| filler.1));
        all.push(access);
    }
    Some(all).filter(|all| is_legal(all, initial))
}

/// Leaves out the writes of unknown outcome that have a version, unless the next operation finds their value or their number
/// is needed.
fn without_unseen(mut versioned: Vec<Access>, skips: bool) -> Vec<Access> {
    if versioned.iter().all(|access| access.effect.certain) {
        return versioned;
    }
    let is_taken =
        |other: &Access, write: &Access| other.version == write.version && other.effect.left.is_some();
    let mut kept: Vec<Access> = Vec::with_capacity(versioned.len());
    while let Some(access) = versioned.pop() {
        let is_needed = kept.last().is_some_and(|next| {
            !is_taken(next, &access) && (!skips || next.effect.found == access.effect.left)
        });
        let has_rival =
            versioned.last().is_some_and(|other| other.effect.certain && is_taken(other, &access));
        if access.effect.certain || is_needed && !has_rival {
            kept.push(access);
        }
    }
    kept.reverse();
    kept
}

fn is_legal(sequence: &[Access], initial: &[Value]) -> bool {
    let mut held = initial.to_vec();
    sequence.iter().all(|access| {
        let held = &mut held[access.register as usize];
        let fits = access.fits(*held);
        *held = access.effect.left.unwrap_or(*held);
        fits
    })
}

impl Gaps<'_> {
    /// Gives each operation the value that it found, and notes the numbers that stay free.
    fn explain_reads(&mut self, initial: &[Value], skips: bool) -> Option<()> {
        let mut held = initial.to_vec();
        // For each register, the first place after its last operation.
        let mut since = vec![0; initial.len()];
        let mut last = None;
        // The first operation may report any version.
        self.free.insert(0, u64::MAX);

        for (at, access) in self.chain.iter().enumerate() {
            let register = access.register as usize;
            let made = i128::from(access.effect.left.is_some());
            let unused = last.map_or(0, |last: i64| i128::from(access.version) - i128::from(last) - made);
            let unused = u64::try_from(unused).ok()?;
            let fits = access.fits(held[register]);
            if unused > 0 && !(skips && fits) {
                self.free.insert(at, unused);
            }

            // With one register, any write in the gap replaces what a read needs.
            let is_replaced = unused > 0 && !skips && initial.len() == 1 && access.effect.found.is_some();
            if !fits || is_replaced {
                held[register] = self.supply(access, held[register], since[register]..=at)?;
            }
            held[register] = access.effect.left.unwrap_or(held[register]);
            (since[register], last) = (at + 1, Some(access.version));
        }
        self.free.remove(&0);
        Some(())
    }

    /// Puts a write that an operation can have found into the first of these gaps that it began in time for. Returns its value.
    fn supply(
        &mut self,
        read: &Access,
        held: Value,
        places: std::ops::RangeInclusive<usize>,
    ) -> Option<Value> {
        let (at, spare) = self.free.range(places).find_map(|(&at, &numbers)| {
            // Other writes come first in a longer gap, and may replace what a cas needs.
            let held = Some(held).filter(|_| numbers == 1 || at == 0);
            Some((at, self.spare_for(read, held, *self.deadlines.get(at)?)?))
        })?;
        self.take(at, spare);
        Some(spare.1)
    }

    /// A write that leaves what an operation found, if the register holds this. A cas is preferred, because it fits less often.
    fn spare_for(&self, read: &Access, held: Option<Value>, deadline: i64) -> Option<Spare> {
        let Some(value) = read.effect.found else {
            let mut own = self.spares.keys().filter(|spare| spare.0 == read.register).take(TRIED);
            return own.find(|spare| read.fits(spare.1) && spare.2.is_none() && spare.3 <= deadline).copied();
        };
        let latest = |needs: Option<Value>| {
            let first = (read.register, value, needs, i64::MIN, 0);
            let last = (read.register, value, needs, deadline, u32::MAX);
            self.spares.range(first..=last).next_back().map(|(&spare, _)| spare)
        };
        held.and_then(|held| latest(Some(held))).or_else(|| latest(None))
    }

    fn take(&mut self, at: usize, spare: Spare) {
        self.fillers.extend(self.spares.remove(&spare).map(|write| (at, write)));
        if let Some(numbers) = self.free.remove(&at).filter(|&numbers| numbers > 1) {
            self.free.insert(at, numbers - 1);
        }
    }

    /// Gives each free number to a write that began in time, and whose value no operation would find out of place.
    fn use_up_numbers(&mut self, registers: usize) -> Option<()> {
        if self.free.is_empty() {
            return Some(());
        }
        // For each register, its operations by their places. A filler is before the operation of its place.
        let mut steps: Vec<Vec<(usize, Access)>> = vec![Vec::new(); registers];
        for (at, access) in self.fillers.iter().copied().chain(self.chain.iter().copied().enumerate()) {
            steps[access.register as usize].push((at, access));
        }
        steps.iter_mut().for_each(|steps| steps.sort_by_key(|step| step.0));

        let writes = self.spares.keys().filter(|spare| spare.2.is_none());
        let mut by_start: BTreeMap<(i64, u32), Spare> =
            writes.map(|&spare| ((spare.3, spare.4), spare)).collect();
        while let Some(&at) = self.free.keys().next() {
            let is_unnoticed = |spare: &&Spare| {
                let steps = &steps[spare.0 as usize];
                steps.get(steps.partition_point(|step| step.0 < at)).is_none_or(|next| next.1.fits(spare.1))
            };
            let in_time = by_start.range(..=(*self.deadlines.get(at)?, u32::MAX)).rev();
            let spare = *in_time.map(|(_, spare)| spare).take(TRIED).find(is_unnoticed)?;
            by_start.remove(&(spare.3, spare.4));
            self.take(at, spare);
        }
        Some(())
    }
}
