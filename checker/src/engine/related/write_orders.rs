//! Processor consistency where values repeat: a guess at the order of each key's writes, repaired read by read.
//!
//! # Problem
//! Which order of the writes to each key lets every process see what it read? There are very many orders, and the sources of
//! reads are no help if the same value is written again and again.
//!
//! # Algorithm
//! Given the orders, a process is replayed in one pass. It learns as few writes as it can, always a prefix of a key's writes.
//! With each write it learns all that its writer wrote before. A read fails if it finds its value nowhere. We begin with the
//! order in which the writes ended. Then we move writes of the wanted value, near the place where a read failed, as long as fewer
//! reads fail.
//!
//! ```text
//! order of x     1   2   1   3                     R(x)3, R(x)2: the second fails
//!                    ╰───────────▶                 with 2 behind 3 it does not
//! ```
//!
//! # Why it is correct
//! If one set of known writes contains another, the smaller set allows every continuation that the larger one allows. So the
//! replay fails only if these orders allow no view. If no read fails, each process has a view with all writes in program order,
//! and all views have the same order of each key's writes. That is processor consistency. Otherwise there is no verdict.
//!
//! # Complexity
//! O(n p) for a replay of n operations by p processes; at most [`STEPS`] in all.

mod replay;

use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::scope::Scope;
use crate::evidence::{View, Witness};
use crate::history::{History, OpId, Outcome, ProcessId, Value};
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::Registers;
use crate::sort;
use replay::{Replay, Write};

/// The number of writes that all replays together may learn.
const STEPS: usize = 30_000_000;
/// So many writes are learnt in the time of a step of a search.
const REPLAYED_STEP: usize = 32;
/// How far from the place where a read failed the writes of its value are looked for.
const NEAR: usize = 16;
/// How far a write is moved.
const FAR: usize = 8;
/// How many moves in a row may bring no improvement.
const IDLE: usize = 200;

const NONE: u32 = u32::MAX;

/// Finds that a history is processor consistent, if it finds orders that show it.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn holds(scope: Scope<'_>, _: &Registers, meter: &Meter) -> Result<Option<Finding>, Stop> {
    let Some(mut orders) = Orders::new(scope.history) else { return Ok(None) };
    if !orders.mend(meter)? {
        return Ok(None);
    }
    let witness = if scope.evidence { orders.views() } else { None };
    Ok(Some(Finding::holds(witness.map_or(Witness::Omitted, Witness::Views))))
}

/// What a process does.
#[derive(Clone, Copy)]
enum Step {
    Write(u32),
    Read { op: OpId, key: u32, value: Value },
}

/// A read that fails: its key, its value, and how many writes of the key were known.
#[derive(Clone, Copy)]
struct Failed {
    process: usize,
    key: usize,
    value: Value,
    known: usize,
}

struct Orders {
    writes: Vec<Write>,
    initial: Vec<Value>,
    /// The processes that read, and what they do.
    steps: Vec<(ProcessId, Vec<Step>)>,
    /// The writes to each key.
    order: Vec<Vec<u32>>,
    /// The place of each write among those of its key.
    place: Vec<u32>,
    replay: Replay,
}

impl Orders {
    /// The orders in which the writes ended; `None` if there are operations that are neither reads nor writes.
    fn new(history: &History) -> Option<Self> {
        let mut writes: Vec<Write> = Vec::new();
        let mut steps = Vec::new();
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            let (mut does, mut before, mut reads) = (Vec::new(), NONE, false);
            for &op in history.program_order(process) {
                let effect = history.effect(op);
                let Some(key) = history.micro(op).key().filter(|_| history.outcome(op) != Outcome::Fail)
                else {
                    continue;
                };
                match (effect.found, effect.left) {
                    _ if effect.mismatched => return None,
                    (Some(_), Some(_)) => return None,
                    (Some(value), None) if history.outcome(op) == Outcome::Ok => {
                        does.push(Step::Read { op, key: key.0, value });
                        reads = true;
                    }
                    (None, Some(value)) => {
                        let number = u32::try_from(writes.len()).ok()?;
                        does.push(Step::Write(number));
                        writes.push(Write { op, process: process.0, key: key.0, value, before });
                        before = number;
                    }
                    _ => {}
                }
            }
            if reads {
                steps.push((process, does));
            }
        }
        let mut by_end: Vec<u32> = (0..writes.len() as u32).collect();
        sort::by_key(&mut by_end, |write| writes[write as usize].op.index());
        sort::by_key(&mut by_end, |write| {
            let op = writes[write as usize].op;
            let is_known = history.is_timed() && history.outcome(op) == Outcome::Ok;
            if is_known { history.end(op) } else { history.start(op) }
        });
        let mut order = vec![Vec::new(); history.key_count()];
        let mut place = vec![0; writes.len()];
        for write in by_end {
            let order = &mut order[writes[write as usize].key as usize];
            place[write as usize] = order.len() as u32;
            order.push(write);
        }
        let keys = (0..history.key_count()).map(crate::history::KeyId::from_index);
        let initial = keys.map(|key| history.initial(key)).collect();
        let replay = Replay::of(writes.len());
        Some(Self { writes, initial, steps, order, place, replay })
    }

    /// Moves writes until no read fails; says whether that succeeded.
    fn mend(&mut self, meter: &Meter) -> Result<bool, Stop> {
        let mut failed: Vec<Vec<Failed>> = Vec::new();
        for process in 0..self.steps.len() {
            meter.check()?;
            let Some(found) = self.failures(process) else { return Ok(false) };
            failed.push(found);
        }
        // It draws no `usize`, whose sequence would differ between platforms.
        let (mut dice, mut idle) = (fastrand::Rng::with_seed(1), 0);
        let mut reported = self.replay.steps;
        loop {
            let open: Vec<Failed> = failed.iter().flatten().copied().collect();
            let Some(&first) = open.first() else { return Ok(true) };
            let wanted = if idle == 0 { first } else { open[dice.u32(..open.len() as u32) as usize] };
            let mut moves = self.moves(wanted);
            moves.sort_by_cached_key(|_| dice.u32(..));
            let mut aside = None;
            let mut is_better = false;
            for (from, to) in moves {
                let unreported = self.replay.steps - std::mem::replace(&mut reported, self.replay.steps);
                meter.report_steps((unreported / REPLAYED_STEP) as usize);
                meter.check()?;
                if self.replay.steps > STEPS {
                    return Ok(false);
                }
                self.shift(wanted.key, from, to);
                let now = self.retry(&failed, wanted.process, open.len());
                if let Some(now) = now {
                    let count: usize = now.iter().map(Vec::len).sum();
                    if count < open.len() {
                        (failed, is_better) = (now, true);
                        break;
                    }
                    if aside.is_none() && dice.u32(..3) == 0 {
                        aside = Some((from, to, now));
                    }
                }
                self.shift(wanted.key, to, from);
            }
            match aside {
                _ if is_better => idle = 0,
                _ if idle == IDLE => return Ok(false),
                None => idle += 1,
                // This move is no worse than before, and may lead out of a dead end.
                Some((from, to, now)) => {
                    self.shift(wanted.key, from, to);
                    (failed, idle) = (now, idle + 1);
                }
            }
        }
    }

    /// The moves that may help a read, as (from, to) places.
    fn moves(&self, Failed { key, value, known, .. }: Failed) -> Vec<(usize, usize)> {
        let order = &self.order[key];
        let near = known.saturating_sub(NEAR)..order.len().min(known + NEAR);
        let from = near.filter(|&place| self.writes[order[place] as usize].value == value);
        from.flat_map(|from| {
            let to = from.saturating_sub(FAR)..order.len().min(from + FAR + 1);
            to.filter(move |&to| to != from).map(move |to| (from, to))
        })
        .collect()
    }

    /// Moves a write within the order of its key.
    fn shift(&mut self, key: usize, from: usize, to: usize) {
        let order = &mut self.order[key];
        if from < to {
            order[from..=to].rotate_left(1);
        } else {
            order[to..=from].rotate_right(1);
        }
        let moved = from.min(to)..=from.max(to);
        for (place, &write) in moved.clone().zip(&order[moved]) {
            self.place[write as usize] = place as u32;
        }
    }

    /// The reads that fail now, if there are no more than `most`. The process that matters most goes first.
    fn retry(&mut self, failed: &[Vec<Failed>], first: usize, most: usize) -> Option<Vec<Vec<Failed>>> {
        let mut now = failed.to_vec();
        now[first] = self.failures(first)?;
        let mut count = now[first].len();
        for process in (0..failed.len()).filter(|&process| process != first) {
            if count > most {
                return None;
            }
            now[process] = self.failures(process)?;
            count += now[process].len();
        }
        (count <= most).then_some(now)
    }

    /// The reads of a process that fail; `None` if the orders contradict program order.
    fn failures(&mut self, process: usize) -> Option<Vec<Failed>> {
        let mut failed = Vec::new();
        self.replay(process, |_, outcome| failed.extend(outcome.err()))?;
        Some(failed)
    }

    /// Replays a process, and then learns all that it does not know. `seen` gets each read with how many writes were learnt by then, or
    /// why it fails.
    fn replay(&mut self, process: usize, mut seen: impl FnMut(OpId, Result<usize, Failed>)) -> Option<()> {
        let Self { writes, initial, steps, order, place, replay } = self;
        let (id, steps) = &steps[process];
        replay.known.clear();
        replay.known.resize(order.len(), 0);
        replay.learnt.clear();
        let mut done = 0;
        for step in steps {
            match *step {
                Step::Write(write) => {
                    // A write that must come before an own write may also have to come after it. Then there is no view at all.
                    done = write + 1;
                    replay.learn(write, writes, order, place, (id.0, done)).then_some(())?;
                }
                Step::Read { op, key, value } => {
                    let (key, mut next) = (key as usize, replay.known[key as usize] as usize);
                    let holds = next
                        .checked_sub(1)
                        .map_or(initial[key], |last| writes[order[key][last] as usize].value);
                    let mut found = holds == value;
                    while !found && let Some(&write) = order[key].get(next) {
                        next += 1;
                        if writes[write as usize].value != value {
                            continue;
                        }
                        let before = replay.learnt.len();
                        let known = replay.learn(write, writes, order, place, (id.0, done));
                        found = known && replay.known[key] as usize == next;
                        if !found {
                            replay.forget(before, writes);
                        }
                        if !known {
                            break;
                        }
                    }
                    let known = replay.known[key] as usize;
                    let failed = Failed { process, key, value, known };
                    seen(op, if found { Ok(replay.learnt.len()) } else { Err(failed) });
                }
            }
        }
        for key in order.iter() {
            if let Some(&last) = key.last() {
                replay.learn(last, writes, order, place, (id.0, NONE)).then_some(())?;
            }
        }
        Some(())
    }

    /// The views, once no read fails; `None` if they are too long.
    fn views(&mut self) -> Option<Vec<View>> {
        let mut views = Vec::new();
        let mut entries = 0;
        for process in 0..self.steps.len() {
            let mut reads = Vec::new();
            self.replay(process, |op, outcome| reads.push((outcome.unwrap_or(0), op)))?;
            entries += reads.len() + self.writes.len();
            if entries > MOST_ENTRIES {
                return None;
            }
            let mut reads = reads.into_iter().peekable();
            let mut order = Vec::with_capacity(self.writes.len());
            for (place, &write) in self.replay.learnt.iter().enumerate() {
                order.extend(std::iter::from_fn(|| reads.next_if(|read| read.0 == place)).map(|read| read.1));
                order.push(self.writes[write as usize].op);
            }
            order.extend(reads.map(|read| read.1));
            views.push(View { process: Some(self.steps[process].0), key: None, order });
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
        let (scope, meter) = (Scope::new(history, Model::Processor), &Meter::unlimited());
        let found = holds(scope, &scope.registers(meter).expect("no limits"), meter).expect("no limits");
        let Some(Finding { evidence: Ok(witness), .. }) = found else { return false };
        let certificate = Certificate::Witness(witness);
        let options = VerifyOptions::default();
        let verified = verify(history, Model::Processor, SpecKind::Register, &certificate, &options);
        assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}\n{history:#?}");
        true
    }

    #[test]
    fn writes_are_moved_where_reads_want_them() {
        let text = "P: W(x)2@1-2 W(x)1@5-6\nQ: W(x)3@3-4\nR: R(x)3@7-8 R(x)2@9-10";
        assert!(explained(&history(text)));
        // Nobody may see the writes of P the other way round.
        let text = "P: W(x)2@1-2 W(x)1@5-6\nR: R(x)1@7-8 R(x)2@9-10";
        assert!(!explained(&history(text)));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(cases(80, 400)))]

        #[test]
        fn views_are_verified(
            history in registers(Registers { operations: 12, values: 2, cas: false, ..Registers::default() })
        ) {
            explained(&history);
        }
    }
}
