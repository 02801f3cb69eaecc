//! **eventual**: reads are of written values or NIL; and for each key, the *final reads* (each process's last read of it at each
//! replica, provided it started after every write to the key had ended, plus the settle time) all return the same value, which is
//! a written one if there was a write. A final read whose result was not recorded may have returned anything. No final
//! read: consistent, but vacuous.
//!
//! An `info` write that happened has not ended, so its key has no final read.

pub(crate) mod converged;
mod lists;
pub(super) mod written;

use super::orders::program;
use super::registers::{Op, Source, World};
use crate::evidence::{OneStep, Witness};
use crate::history::{Function, KeyId, OpId, Outcome};
use std::collections::BTreeSet;

/// The final observations, and every rule that is broken, with the observation that breaks it.
#[derive(Default)]
pub(crate) struct Observed {
    pub(crate) finals: BTreeSet<OpId>,
    pub(crate) broken: Vec<(OneStep, OpId)>,
}

/// The final reads, if they agree.
pub(super) fn holds(world: &World<'_>, settle: i64) -> Option<Witness> {
    let of_written_values = |op: usize| world.sources(op).iter().any(|source| *source != Source::None);
    if !world.reads().into_iter().all(of_written_values) {
        return None;
    }
    let mut all = Vec::new();
    for key in world.keys() {
        let reads = final_reads(world, key, settle);
        let values: Vec<_> = reads.iter().map(|&read| world.ops[read].reads).collect();
        let written: Vec<_> = world.writes_to(key).iter().map(|&write| world.ops[write].writes).collect();
        let agreed = values.windows(2).all(|pair| pair[0] == pair[1]);
        let arrived = values.first().is_none_or(|value| written.is_empty() || written.contains(value));
        if !agreed || !arrived {
            return None;
        }
        all.extend(world.ids(&reads));
    }
    Some(Witness::FinalReads(all))
}

fn final_reads(world: &World<'_>, key: KeyId, settle: i64) -> Vec<usize> {
    let history = world.history;
    let settled = |read: &Op| {
        world.writes_to(key).iter().all(|&write| {
            let write = world.ops[write].id;
            history.outcome(write) == Outcome::Ok
                && i128::from(history.end(write)) + i128::from(settle) < i128::from(history.start(read.id))
        })
    };
    let mut found = Vec::new();
    for process in world.processes() {
        let reads = world.those(|op| op.process == process && op.key == key && op.reads.is_some());
        let replica = |read: usize| history.replica(world.ops[read].id);
        let is_repeated = |read: usize| {
            reads.iter().any(|&other| world.program(read, other) && replica(read) == replica(other))
        };
        let last = reads.iter().copied().filter(|&read| !is_repeated(read));
        found.extend(last.filter(|&read| settled(&world.ops[read]) && !unanswered_follows(world, read)));
    }
    found
}

/// Whether the process reads the key at that replica once more, without a recorded result. Such reads are not among the operations.
fn unanswered_follows(world: &World<'_>, read: usize) -> bool {
    let (history, read) = (world.history, world.ops[read]);
    history.ops().any(|op| {
        history.function(op) == Function::Read
            && history.outcome(op) == Outcome::Ok
            && history.micro(op).key() == Some(read.key)
            && history.replica(op) == history.replica(read.id)
            && !history.micro(op).value.is_known()
            && program(history, read.id, op)
    })
}
