//! When, in an order of the synchronisation operations, a process first hands an operation over, and when it last took
//! something before it.
//!
//! If an operation happens before an operation of another process, it was handed over before that process last took something.
//! This condition takes one look-up. It is necessary, and for weak and entry also sufficient.

use super::syncs::Syncs;
use crate::engine::reads_from::saturation::happens_before::{COMMON, clocks_of_keys};
use crate::engine::scope::Scope;
use crate::problem::reads_from::{Kind, NONE, Registers};
use rustc_hash::FxHashMap;

/// Places in an order of the synchronisation operations, counted from 1, by node.
pub(super) struct Moments(Vec<Moment>);

/// The moments of an operation on a key.
#[derive(Clone, Copy)]
pub(super) struct Moment {
    /// When it is handed over first; [`NONE`]: never.
    pub(super) gives: u32,
    /// When its process last took something before it; 0: never.
    pub(super) takes: u32,
}

impl Moments {
    /// The moments for an order, which is given as the place of each rank.
    pub(super) fn new(scope: Scope<'_>, registers: &Registers, syncs: &Syncs, place: &[u32]) -> Self {
        let through = clocks_of_keys(scope);
        let through = |node: u32| through[registers.key(node) as usize];
        let mut moments = Self(vec![Moment { gives: NONE, takes: 0 }; registers.len()]);
        for chain in 0..registers.chains.len() {
            let (mut common, mut of_lock) = (0, FxHashMap::default());
            let ranks = syncs.ranks(&registers.chains, chain);
            let mut rank = ranks.start;
            for node in registers.chains.range(chain) {
                if registers.kind(node) != Kind::Sync {
                    moments.0[node as usize].takes = match through(node) {
                        COMMON => common,
                        lock => of_lock.get(&lock).copied().unwrap_or(0),
                    };
                    continue;
                }
                if let Some(role) = syncs.roles[rank].filter(|role| role.takes) {
                    match role.through {
                        COMMON => common = place[rank] + 1,
                        lock => drop(of_lock.insert(lock, place[rank] + 1)),
                    }
                }
                rank += 1;
            }
            let (mut common, mut of_lock) = (NONE, FxHashMap::default());
            for node in registers.chains.range(chain).rev() {
                if registers.kind(node) != Kind::Sync {
                    moments.0[node as usize].gives = match through(node) {
                        COMMON => common,
                        lock => of_lock.get(&lock).copied().unwrap_or(NONE),
                    };
                    continue;
                }
                rank -= 1;
                if let Some(role) = syncs.roles[rank].filter(|role| role.gives) {
                    match role.through {
                        COMMON => common = place[rank] + 1,
                        lock => drop(of_lock.insert(lock, place[rank] + 1)),
                    }
                }
            }
        }
        moments
    }

    #[inline]
    pub(super) fn of(&self, node: u32) -> Moment {
        self.0[node as usize]
    }
}
