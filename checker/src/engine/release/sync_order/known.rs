//! Happens-before as far as the [necessary](super::forced) order of the synchronisation operations makes it.
//!
//! In every order of the synchronisation operations that the definition may choose, at least this much happens before.

use super::forced::Forced;
use super::happens_before::HappensBefore;
use super::syncs::{Syncs, last_below};
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{COMMON, Kind, NONE, Registers, clocks_of_keys};
use rustc_hash::FxHashMap;

/// What happens before each operation on a key for certain, and the row of each taking operation by rank (0: none).
pub(super) struct Known {
    pub(super) before: HappensBefore,
    pub(super) row_of_rank: Vec<u32>,
}

/// Happens-before out of a forced order.
///
/// # Errors
/// If there is no room.
pub(super) fn known(
    scope: Scope<'_>,
    registers: &Registers,
    syncs: &Syncs<'_>,
    order: &Forced,
    meter: &Meter,
) -> Result<Known, Stop> {
    let width = registers.chains.len();
    let takes = syncs
        .roles
        .iter()
        .filter(|role| scope.model == Model::Weak || role.is_some_and(|role| role.takes))
        .count();
    meter.charge((takes + 1) * width * size_of::<u32>())?;
    let chains = &registers.chains;
    let mut rows: Vec<u32> = Vec::with_capacity((takes + 1) * width);
    rows.extend((0..width).map(|chain| chains.range(chain).start));
    let mut row_of_rank = vec![0; syncs.nodes.len()];
    if scope.model == Model::Weak {
        rows.extend_from_slice(order.rows());
        for (row, of_rank) in (1..).zip(&mut row_of_rank) {
            *of_rank = row;
        }
    } else {
        let mut making =
            Making { registers, syncs, order, width, rows, now: FxHashMap::default(), row_of_rank };
        for (at, &rank) in order.sorted.iter().enumerate() {
            if at % 1024 == 0 {
                meter.check()?;
            }
            making.synchronise(rank);
        }
        (rows, row_of_rank) = (making.rows, making.row_of_rank);
    }
    let before = HappensBefore { width, rows, row_of: Vec::new(), order: Vec::new() };
    Ok(spread(scope, registers, syncs, Known { before, row_of_rank }))
}

/// Gives every operation on a key the row that its process has there.
fn spread(scope: Scope<'_>, registers: &Registers, syncs: &Syncs<'_>, mut known: Known) -> Known {
    let through = clocks_of_keys(scope.history, scope.model);
    let mut row_of = vec![0; registers.len()];
    let mut order = Vec::with_capacity(registers.len() - syncs.nodes.len());
    let (mut common, mut of_lock, mut chain, mut rank) = (0, FxHashMap::default(), usize::MAX, 0);
    for node in registers.nodes() {
        if registers.chains.of(node) != chain {
            chain = registers.chains.of(node);
            common = 0;
            of_lock.clear();
        }
        if registers.kind(node) == Kind::Sync {
            if let Some(role) = syncs.roles[rank].filter(|role| role.takes) {
                match role.through {
                    COMMON => common = known.row_of_rank[rank],
                    lock => drop(of_lock.insert(lock, known.row_of_rank[rank])),
                }
            }
            rank += 1;
            continue;
        }
        order.push(node);
        row_of[node as usize] = match through[registers.key(node) as usize] {
            COMMON => common,
            NONE => 0,
            lock => of_lock.get(&lock).copied().unwrap_or(0),
        };
    }
    known.before.row_of = row_of;
    known.before.order = order;
    known
}

struct Making<'a> {
    registers: &'a Registers,
    syncs: &'a Syncs<'a>,
    order: &'a Forced,
    width: usize,
    rows: Vec<u32>,
    /// The row of what a chain has heard through a clock.
    now: FxHashMap<(usize, u32), u32>,
    row_of_rank: Vec<u32>,
}

impl Making<'_> {
    #[expect(clippy::cast_possible_truncation, reason = "at most one row a node")]
    fn synchronise(&mut self, rank: usize) {
        let Some(role) = self.syncs.roles[rank] else { return };
        let (width, chains) = (self.width, &self.registers.chains);
        let home = chains.of(self.syncs.nodes[rank]);
        let heard = self.now.get(&(home, role.through)).copied().unwrap_or(0);
        if !role.takes {
            // What it hands over besides its own past.
            self.row_of_rank[rank] = heard;
            return;
        }
        let start = self.rows.len();
        self.rows.extend_from_within(heard as usize * width..(heard as usize + 1) * width);
        let bounds = self.order.before(rank);
        for (chain, gives) in self.syncs.gives.of(role.place).filter(|gives| gives.0 != home) {
            let Some(give) = last_below(gives, bounds[chain]) else { continue };
            if self.rows[start + chain] > give {
                continue;
            }
            let given = self.row_of_rank[self.syncs.rank(give)] as usize;
            let (old, new) = self.rows.split_at_mut(start);
            for (now, &then) in new.iter_mut().zip(&old[given * width..]) {
                *now = (*now).max(then);
            }
            new[chain] = new[chain].max(give + 1);
        }
        let row = (start / width) as u32;
        self.row_of_rank[rank] = row;
        self.now.insert((home, role.through), row);
    }
}
