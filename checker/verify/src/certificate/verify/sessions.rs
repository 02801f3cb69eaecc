//! Witnesses of the client-centric guarantees: reads-from and an arbitration.
//!
//! Problem: find for every read the least visible set that the guarantees demand. The read must read from the last write to its
//! key in that set, by the arbitration.
//!
//! Representation: the writes visible to a read are
//! - its source, and further sources through `info` cas where writes follow reads;
//! - for each process, the sources of a prefix of its reads: the reads whose visible sets it inherits;
//! - for each process, a prefix of its `ok` writes: its own by read-your-writes, those of others by monotonic-writes.
//!
//! So two counters for each process are enough. They are joined along these steps: reads-from, read to read (monotonic-reads),
//! write to write (monotonic-writes), write to read (read-your-writes), and read to write (writes-follow-reads, also inside a
//! cas). If the steps have a cycle, a write would be visible to a read that it must follow, so the witness is refuted. The latest
//! write in a prefix is looked up in running maxima. Maxima by key serve to check the read. Maxima over all keys give the writes
//! that the arbitration must put before a write that follows the read.
//!
//! # Complexity
//! O(nk) time for n operations of k processes, up to logarithms; a row of 2k counters while something still needs it.

mod sweep;

use super::Case;
use super::causal::CausalOrder;
use super::fault::{Fault, SWAPS_OWN_WRITES, refuted};
use super::orders::processes;
use super::reads_from::{Sources, arbitration};
use super::registers::write_of;
use crate::evidence::Witness;
use crate::history::{KeyId, OpId, Outcome};
use crate::model::Guarantees;
use rustc_hash::FxHashMap;
use sweep::Sweep;

/// Checks that the witness proves the guarantees.
pub(super) fn check(case: &Case<'_>, set: Guarantees, witness: &Witness) -> Result<(), Fault> {
    let Witness::Arbitrated { reads_from, arbitration: order } = witness else {
        return refuted(format!("{set} needs reads-from and an arbitration"));
    };
    let (places, happened) = arbitration(case, order)?;
    let sources = Sources::new(case, reads_from, happened)?;
    let graph = CausalOrder::new(case, &sources);
    let session = Session { case, set, sources: &sources, places: &places };
    for op in case.history.ops() {
        if let Some(write) = sources.write(op).filter(|_| session.writes(op))
            && places[write.index()] > places[op.index()]
        {
            return refuted(format!(
                "the arbitration does not put {write} before the cas {op}, which reads from it"
            ));
        }
    }
    if session.asks(Guarantees::MONOTONIC_WRITES)
        && let Some((first, second)) = session.swapped(|_| None)
    {
        return refuted(format!("the arbitration does not put {first} before {second} of the same process"));
    }
    Sweep::new(&session, &graph).run()?;

    match session.swapped(|write| case.history.micro(write).key()) {
        Some(_) => Err(Fault::Unverified(SWAPS_OWN_WRITES.into())),
        None => Ok(()),
    }
}

struct Session<'a> {
    case: &'a Case<'a>,
    set: Guarantees,
    sources: &'a Sources,
    /// Each write's place in the arbitration.
    places: &'a [u32],
}

impl Session<'_> {
    fn asks(&self, guarantee: Guarantees) -> bool {
        self.set.contains(guarantee)
    }

    fn writes(&self, op: OpId) -> bool {
        write_of(self.case.history, op).is_some() && self.sources.takes_part(self.case, op)
    }

    fn reads(&self, op: OpId) -> bool {
        self.sources.of(op).is_some()
    }

    fn certain(&self, op: OpId) -> bool {
        self.case.history.outcome(op) == Outcome::Ok
    }

    /// A write's place in the arbitration, counted from 1.
    fn place(&self, write: OpId) -> u32 {
        self.places[write.index()] + 1
    }

    /// The writes that a read adds to a visible set: its source, and further sources through `info` cas where writes follow
    /// reads.
    fn brings(&self, read: OpId) -> impl Iterator<Item = OpId> {
        let chain = if self.asks(Guarantees::WRITES_FOLLOW_READS) { usize::MAX } else { 1 };
        self.sources.chain(self.case, read).take(chain)
    }

    /// Two writes of one process and one `group` that the arbitration does not keep in program order.
    fn swapped(&self, group: impl Fn(OpId) -> Option<KeyId>) -> Option<(OpId, OpId)> {
        for process in processes(self.case.history) {
            let mut last = FxHashMap::default();
            for &op in self.case.history.program_order(process).iter().filter(|&&op| self.writes(op)) {
                if let Some(&earlier) =
                    last.get(&group(op)).filter(|&&earlier| self.place(earlier) > self.place(op))
                {
                    return Some((earlier, op));
                }
                if self.certain(op) {
                    last.insert(group(op), op);
                }
            }
        }
        None
    }
}
