//! Registers that are linearizable except for a few reads: every process sees the writes in that order, but some see them later.
//!
//! # Problem
//! A history has one stale read. Is it processor consistent? If values repeat, that is hard to decide, although [one
//! order](crate::engine::linearizable::nearly) explains nearly all of the history.
//!
//! # Algorithm
//! The operations are replayed in that order. Each process knows a prefix of the writes to each key, and reads the last write of
//! that prefix. It learns as late as it can: a read learns the first write of its value from there on, with all that the writer
//! knew when it wrote. A read that the order leaves out is replayed when its process reaches it.
//!
//! ```text
//! order    W(x)1   W(x)2   W(y)1   R(y)1 by P   R(x)1 by P, left out:
//!                                  P learns W(y)1; does it know W(x)2 by then? Only if the writer of 1 to y did.
//! ```
//!
//! # Why it is correct
//! The knowledge of a process is closed: with a write it knows the earlier writes to that key, and all that their writers knew.
//! So each process's view is the writes in the order in which it learnt them, and its reads are right. All views have the same
//! order of the writes to each key. That is processor consistency. If a read finds no write of its value, there is no verdict.
//!
//! # Complexity
//! O(n k) for n operations on k keys.

use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::linearizable;
use crate::engine::scope::Scope;
use crate::evidence::{View, Witness};
use crate::history::{Function, History, OpId, Outcome, ProcessId, Value};
use crate::limits::{Meter, Stop};
use rustc_hash::FxHashMap;

/// The maximum number of counters.
const ROOM: usize = 1 << 26;

/// Finds that a history is processor consistent, if that follows from an order of nearly all operations.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn holds(scope: Scope<'_>, meter: &Meter) -> Result<Option<Finding>, Stop> {
    let history = scope.history;
    let has_cas = || history.has_latest() || history.ops().any(|op| history.function(op) == Function::Cas);
    let room = history.len().saturating_mul(history.key_count());
    if scope.keep.is_some() || !history.is_timed() || room > ROOM || has_cas() {
        return Ok(None);
    }
    let Some(order) = linearizable::nearly::order(history, meter, &linearizable::BUDGETS) else {
        return meter.check().map(|()| None);
    };
    let Some(replay) = Replay::new(history).run(&order) else { return Ok(None) };
    let views = if scope.wants_witness() { replay.views(&order) } else { None };
    Ok(Some(Finding::holds(views.map_or(Witness::Omitted, Witness::Views))))
}

/// A write or read of a process, and how many writes to each key the process knew then.
struct Moment {
    op: OpId,
    knew: Box<[u32]>,
}

struct Replay<'a> {
    history: &'a History,
    /// The writes to each key so far, in order.
    writes: Vec<Vec<OpId>>,
    /// The places of a value among the writes to a key.
    of_value: FxHashMap<(usize, Value), Vec<u32>>,
    /// How many writes to each key came with each write.
    with: FxHashMap<OpId, Box<[u32]>>,
    /// For each process: how many writes to each key it knows; its next operation; what it did.
    knows: Vec<Vec<u32>>,
    next: Vec<usize>,
    did: Vec<Vec<Moment>>,
}

impl<'a> Replay<'a> {
    fn new(history: &'a History) -> Self {
        let (keys, processes) = (history.key_count(), history.process_count());
        Self {
            history,
            writes: vec![Vec::new(); keys],
            of_value: FxHashMap::default(),
            with: FxHashMap::default(),
            knows: vec![vec![0; keys]; processes],
            next: vec![0; processes],
            did: (0..processes).map(|_| Vec::new()).collect(),
        }
    }

    /// Replays an order and the operations that it leaves out. `None` if a read finds no write.
    fn run(mut self, order: &[OpId]) -> Option<Self> {
        for &op in order {
            let process = self.history.process(op);
            // Reads that the order leaves out come before this operation. Operations that do not matter may, too.
            loop {
                let next = *self.history.program_order(process).get(self.next[process.index()])?;
                self.next[process.index()] += 1;
                if next == op {
                    break;
                }
                self.left_out(process, next)?;
            }
            self.replay(process, op)?;
        }
        for process in (0..self.knows.len()).map(ProcessId::from_index) {
            let rest = self.next[process.index()]..;
            for &op in &self.history.program_order(process)[rest] {
                self.left_out(process, op)?;
            }
        }
        Some(self)
    }

    /// An operation that the order does not have.
    fn left_out(&mut self, process: ProcessId, op: OpId) -> Option<()> {
        let certain = self.history.outcome(op) == Outcome::Ok;
        // A write that did not happen; or a sync.
        let is_read = certain && self.history.effect(op).found.is_some();
        if is_read { self.replay(process, op) } else { Some(()) }
    }

    fn replay(&mut self, process: ProcessId, op: OpId) -> Option<()> {
        let Self { history, writes, of_value, with, knows, did, .. } = self;
        let (effect, key) = (history.effect(op), history.micro(op).key()?);
        let (key_id, key) = (key, key.index());
        let knows = &mut knows[process.index()];
        let learn = |knows: &mut Vec<u32>, write: OpId| {
            for (known, &more) in knows.iter_mut().zip(&with[&write]) {
                *known = more.max(*known);
            }
        };
        if let Some(value) = effect.left {
            if let Some(&last) = writes[key].last() {
                learn(knows, last);
            }
            of_value.entry((key, value)).or_default().push(writes[key].len() as u32);
            writes[key].push(op);
            knows[key] = writes[key].len() as u32;
            with.insert(op, knows.as_slice().into());
        } else if let Some(value) = effect.found {
            let holds = knows[key].checked_sub(1);
            if holds.is_some() || value != history.initial(key_id) {
                let places = of_value.get(&(key, value))?;
                let first = places.partition_point(|&place| place < holds.unwrap_or(0));
                let write = writes[key][*places.get(first)? as usize];
                learn(knows, write);
            }
        } else {
            return Some(());
        }
        did[process.index()].push(Moment { op, knew: knows.as_slice().into() });
        Some(())
    }

    /// For each process that reads: the writes in the order in which it learnt them. `None` if that is too long.
    fn views(&self, order: &[OpId]) -> Option<Vec<View>> {
        let writes: Vec<(OpId, usize, u32)> = {
            let mut count = vec![0; self.writes.len()];
            let of = |&op: &OpId| {
                let key = self.history.micro(op).key()?.index();
                self.history.effect(op).left?;
                count[key] += 1;
                Some((op, key, count[key]))
            };
            order.iter().filter_map(of).collect()
        };
        let (mut views, mut entries) = (Vec::new(), 0);
        for (process, did) in self.did.iter().enumerate() {
            let reads = did.iter().filter(|moment| self.history.effect(moment.op).found.is_some()).count();
            if reads == 0 {
                continue;
            }
            entries += writes.len() + reads;
            if entries > MOST_ENTRIES {
                return None;
            }
            // When each write was learnt: the first moment at which enough writes to its key were known.
            let learnt = |&(op, key, place): &(OpId, usize, u32)| {
                (did.partition_point(|moment| moment.knew[key] < place), op)
            };
            let mut moments: Vec<Vec<OpId>> = vec![Vec::new(); did.len() + 1];
            writes.iter().map(learnt).for_each(|(moment, op)| moments[moment].push(op));
            let mut order = Vec::with_capacity(writes.len() + reads);
            for (learnt, moment) in moments.iter().zip(did) {
                order.extend(learnt.iter().copied().filter(|&op| op != moment.op));
                order.push(moment.op);
            }
            order.extend(&moments[did.len()]);
            views.push(View { process: Some(ProcessId::from_index(process)), key: None, order });
        }
        Some(views)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::evidence::Certificate;
    use crate::model::Model;
    use crate::spec::SpecKind;
    use crate::testing::{Registers, history, registers};
    use proptest::prelude::*;
    use tribunal_tiers::cases;
    use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

    fn explained(history: &History) -> bool {
        let found = holds(Scope::new(history, Model::Processor), &Meter::unlimited()).expect("no limits");
        let Some(Finding { evidence: Ok(witness), .. }) = found else { return false };

        let certificate = Certificate::Witness(witness);
        let verified =
            verify(history, Model::Processor, SpecKind::Register, &certificate, &VerifyOptions::default());
        assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}\n{history:#?}");
        true
    }

    #[test]
    fn one_stale_read_is_no_harm() {
        // Linearizable except for the last read, whose value was written many times.
        let writes = "P: W(x)1@1-2 W(x)2@3-4 W(x)1@5-6 W(x)2@7-8 W(y)1@9-10";
        let text = |last: &str| format!("{writes}\nQ: R(y)1@11-12 R(x){last}@13-14");
        assert!(explained(&history(&text("2"))));
        // Q knows the second 2 by then.
        assert!(!explained(&history(&text("1"))));
        let behind = "P: W(x)1@1-2 W(x)2@3-4\nQ: R(x)1@11-12 R(x)2@13-14";
        assert!(explained(&history(behind)));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(cases(80, 400)))]

        #[test]
        fn witnesses_are_verified(
            history in registers(Registers {
                operations: 12, values: 2, cas: false, timed: Some(true), ..Registers::default()
            })
        ) {
            explained(&history);
        }
    }
}
