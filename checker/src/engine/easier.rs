//! Parts of a history of registers that are easier than the whole, and whose violation proves that of the
//! whole. Each core model asks about them before its searches get a long turn.
//!
//! # Why it is correct
//! Every part is *closed*: with an operation that finds a value, it has all stores of that value to that key.
//! It has no refused cas, which may have found any value, and it has all synchronisation operations.
//!
//! Take a witness of the whole history, and remove the other operations from its views, visible sets and
//! orders of writes. Each remaining read keeps its source, and no write comes between the two that was not
//! there before. The orders that the model demands of the part are contained in those of the whole. So the
//! part has a witness too.
//!
//! For the same reason, a certificate of the part is one of the whole: the operations outside are no possible
//! source of any read in it. Nothing follows if all parts are consistent.
//!
//! # Complexity
//! The parts of one reduction have O(n) operations together, and take O(n log n) to find.

use crate::history::{History, KeyId, OpId, Value};
use crate::limits::Meter;
use crate::sort;
use rustc_hash::{FxHashMap, FxHashSet};
use std::cell::LazyCell;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;
use tribunal_base::threads::race;

/// A way to leave out operations.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Reduction {
    /// Without the refused cas calls, which the fast procedures cannot take.
    Refusals,
    /// Also without the values that are stored twice, so that each read names its write.
    Repeats,
    /// One key at a time.
    Keys,
    /// What one client did, with the stores that it may have seen.
    Clients,
    /// The same for a stretch of so many operations. The stretches overlap.
    Stretches(usize),
}

/// Most faults show in so few operations, and with their stores the solver takes them.
pub(crate) const STRETCHES: Reduction = Reduction::Stretches(256);

/// With its stores, a part may be this many times as long. If it needs more, any store explains any read.
const GROWTH: usize = 4;

/// What `check` finds in the first part of some ascending operations in which it finds anything. The parts
/// run side by side, and the result does not depend on the number of threads.
pub(crate) fn refute<Proof: Send>(
    history: &History,
    ops: &[OpId],
    reductions: &[Reduction],
    meter: &Meter,
    check: impl Fn(&[OpId], &Meter) -> Option<Proof> + Sync,
) -> Option<Proof> {
    let parts = parts(history, ops, reductions);

    // A saved search would be taken for one of the whole history.
    let check_part = |(): &mut (), number: usize, meter: &Meter| {
        meter.check().ok()?;
        check(&parts[number], &meter.with_work(u64::MAX).saving(None))
    };
    race(meter, parts.len(), || (), check_part, Option::is_some).pop()?
}

/// The closed parts, each ascending. None is empty or the whole, and none is the same as the one before it.
pub(crate) fn parts(history: &History, ops: &[OpId], reductions: &[Reduction]) -> Vec<Vec<OpId>> {
    let accesses: Vec<OpId> = ops.iter().copied().filter(|&op| is_access(history, op)).collect();
    let syncs: Vec<OpId> = ops.iter().copied().filter(|&op| history.function(op).is_sync()).collect();
    let index = LazyCell::new(|| Accesses::new(history, &accesses, syncs.len()));
    let mut parts = Vec::new();

    for &reduction in reductions {
        let selections = match reduction {
            Reduction::Refusals => vec![(0..accesses.len() as u32).collect()],
            Reduction::Repeats => vec![index.without_repeats()],
            Reduction::Keys => index.groups(|op| history.micro(op).key().map_or(0, |key| key.0)),
            Reduction::Clients => index.groups(|op| history.process(op).0),
            Reduction::Stretches(length) => index.stretches(length),
        };

        for places in selections {
            let mut part: Vec<OpId> = places.iter().map(|&place| accesses[place as usize]).collect();
            part.extend(&syncs);
            part.sort_by_rank();

            if !places.is_empty() && part.len() < ops.len() && parts.last() != Some(&part) {
                parts.push(part);
            }
        }
    }
    parts
}

/// Whether an operation finds or stores a value. A refused cas does neither.
fn is_access(history: &History, op: OpId) -> bool {
    let effect = history.effect(op);
    effect.found.is_some() || effect.left.is_some()
}

/// No *cell*, which is the number of a key together with a value.
const NO_CELL: u32 = u32::MAX;

/// The operations that find or store a value. They are named by their places in `ops`.
struct Accesses<'a> {
    history: &'a History,
    ops: &'a [OpId],
    /// The cell that each one finds, and the one that it stores.
    finds: Vec<u32>,
    leaves: Vec<u32>,
    /// The operations that store each cell, and whether it is the initial value of its key.
    stores: Csr,
    is_initial: Vec<bool>,
    /// The number of synchronisation operations beside them.
    syncs: usize,
}

impl<'a> Accesses<'a> {
    fn new(history: &'a History, ops: &'a [OpId], syncs: usize) -> Self {
        let mut cells: FxHashMap<(KeyId, Value), u32> = FxHashMap::default();
        let mut is_initial = Vec::new();
        let mut finds = Vec::new();
        let mut leaves = Vec::new();

        for &op in ops {
            let effect = history.effect(op);
            let key = history.micro(op).key().expect("an operation on a register has a key");

            let [found, left] = [effect.found, effect.left].map(|value| {
                let Some(value) = value else { return NO_CELL };
                *cells.entry((key, value)).or_insert_with(|| {
                    is_initial.push(value == history.initial(key));
                    is_initial.len() as u32 - 1
                })
            });
            finds.push(found);
            leaves.push(left);
        }

        let stores = by_cell(&leaves, is_initial.len());
        Self { history, ops, finds, leaves, stores, is_initial, syncs }
    }

    fn places(&self) -> std::ops::Range<u32> {
        0..self.ops.len() as u32
    }

    fn without_repeats(&self) -> Vec<u32> {
        let finders = by_cell(&self.finds, self.is_initial.len());
        let mut is_lost = vec![false; self.is_initial.len()];
        let mut lost: Vec<u32> = (0..is_lost.len() as u32).filter(|&cell| self.is_repeated(cell)).collect();

        // A cas goes with the value that it found, and takes the readers of its own value along.
        while let Some(cell) = lost.pop() {
            if cell != NO_CELL && !std::mem::replace(&mut is_lost[cell as usize], true) {
                lost.extend(finders.of(cell).iter().map(|&finder| self.leaves[finder as usize]));
            }
        }

        let stays = |cell: u32| cell == NO_CELL || !is_lost[cell as usize];
        self.places()
            .filter(|&at| stays(self.finds[at as usize]) && stays(self.leaves[at as usize]))
            .collect()
    }

    fn is_repeated(&self, cell: u32) -> bool {
        self.stores.of(cell).len() + usize::from(self.is_initial[cell as usize]) > 1
    }

    fn groups(&self, group: impl Fn(OpId) -> u32 + Sync) -> Vec<Vec<u32>> {
        let group_at = |place: u32| group(self.ops[place as usize]);
        let places = sort::sorted(self.places(), group_at);
        let groups = places.chunk_by(|&one, &next| group_at(one) == group_at(next));
        groups.filter_map(|seeds| self.closed(seeds)).collect()
    }

    fn stretches(&self, length: usize) -> Vec<Vec<u32>> {
        let places = sort::sorted(self.places(), |place| self.history.start(self.ops[place as usize]));
        let firsts = (0..places.len()).step_by(length.div_ceil(2));
        firsts.filter_map(|first| self.closed(&places[first..places.len().min(first + length)])).collect()
    }

    /// The seeds with all that they may have read from, if that is much less than the whole.
    fn closed(&self, seeds: &[u32]) -> Option<Vec<u32>> {
        // Every part gets all synchronisation operations, so they count for each.
        let most = (GROWTH * seeds.len()).min(self.ops.len() / 2).checked_sub(self.syncs)?;
        let mut part = seeds.to_vec();
        let mut members: FxHashSet<u32> = seeds.iter().copied().collect();
        let mut cells = FxHashSet::default();

        let mut next = 0;
        while let Some(&member) = part.get(next) {
            let cell = self.finds[member as usize];
            if cell != NO_CELL && cells.insert(cell) {
                let stores = self.stores.of(cell).iter().filter(|&&store| members.insert(store));
                part.extend(stores.take(most));
            }
            if part.len() > most {
                return None;
            }
            next += 1;
        }

        // Stores alone violate nothing.
        if cells.is_empty() { None } else { Some(part) }
    }
}

/// For each cell, the places at which a column has it.
fn by_cell(column: &[u32], cells: usize) -> Csr {
    Csr::new(cells, column.iter().copied().zip(0..).filter(|&(cell, _)| cell != NO_CELL))
}
