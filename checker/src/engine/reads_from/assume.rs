//! Registers whose values repeat: assumes a source for each read in the recorded order, and repairs the assumptions locally.
//!
//! # Algorithm
//! Each read takes the source that [costs](estimate) least. After some reads, a window of the latest operations is checked by the model's
//! procedure for known sources. A violation names a few reads. Their sources become dearer, just enough that one of them takes another,
//! and the pass continues from that read.
//!
//! ```text
//! P   W(x)1 ── W(x)2
//! Q   R(x)2 ── R(x)1     assumed to read from P, but P has overwritten that write
//! R   W(x)1              so it reads from R
//! ```
//!
//! If the same reads are named again and again, the solver gets them alone, with all their possible sources. If it finds no
//! violation, the latest reads begin again with other costs.
//!
//! # Why it is correct
//! The last window is the whole history, and its witness is valid whatever assumptions led to it. Reads that violate the model with all
//! their possible sources also violate it among other operations. In any other case there is no verdict.
//!
//! # Complexity
//! Linear, and one window for each repair.

mod estimate;
mod knowledge;

use super::table::{Found, Question};
use crate::engine::finding::Finding;
use crate::engine::leads;
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::limits::{Charged, Stop};
use crate::problem::reads_from::{Kind, LockNeeds, Moments, NONE, Parts, UNKNOWN};
use estimate::Estimate;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// The work for an operation in a window, at the rate of the solver.
const WORK: usize = 64;

/// A window begins at least so many operations before those that are new.
const CONTEXT: u32 = 192;

/// So many operations are new after a repair. Each window that holds doubles the number.
const STRIDE: u32 = 32;

/// The repairs are stuck after so many without progress, and again after each power of two up to the patience.
const STUCK: u32 = 1 << 4;

/// A verdict on a history with open reads, if the repairs lead to one. They end after `patience` of them without progress.
///
/// # Errors
/// The limit that was reached, or [`Stop::Budget`].
pub(crate) fn decide(asked: Question<'_>, patience: u32) -> Found {
    let Question { scope, registers, meter, .. } = asked;
    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Estimate::BYTES)?;

    let likely = Moments::new(scope.history, registers).order();
    let estimate = Estimate::new(scope.model, registers, likely);
    let mut repair = Repair {
        asked,
        estimate,
        parts: Parts::new(registers, registers.sources.all()),
        lock_needs: LockNeeds::new(scope.history, registers),
        is_taken: vec![false; registers.len()],
        furthest: 0,
    };

    let found = repair.run(patience);
    if !matches!(found, Ok(Some(_)))
        && let Some(node) = repair.estimate.nodes(repair.furthest..registers.len() as u32).next()
    {
        leads::stuck_at(scope.history, scope.model, registers.op(node));
    }
    found
}

struct Repair<'a> {
    asked: Question<'a>,
    estimate: Estimate<'a>,
    parts: Parts<'a>,
    lock_needs: LockNeeds<'a>,
    /// By node, while a window is collected.
    is_taken: Vec<bool>,
    /// The end of the furthest window that passed.
    furthest: u32,
}

enum Checked {
    /// The window holds, or its procedure has no answer.
    Passed(Option<Finding>),
    /// These nodes cannot all have their assumed sources.
    Conflict(Vec<u32>),
}

/// The end of the furthest window that passed, and the conflicts since then.
#[derive(Default)]
struct Progress {
    end: u32,
    repairs: u32,
    suspects: Vec<u32>,
}

impl Repair<'_> {
    fn run(&mut self, patience: u32) -> Found {
        let registers = self.asked.registers;
        let length = registers.len() as u32;
        let (mut new, mut context) = (0..length.min(STRIDE), CONTEXT);
        let mut progress = Progress::default();

        loop {
            self.estimate.choose(new.clone());

            // A conflict that is longer than the context must not wait for the end of the history.
            let is_whole = new.start == length || new.end.leading_zeros() < progress.end.leading_zeros();
            let window = if is_whole { 0 } else { new.start.saturating_sub(context) }..new.end;

            let conflict = match self.check(window.clone())? {
                Checked::Conflict(conflict) => conflict,
                Checked::Passed(found) if window == (0..length) => return Ok(found),
                Checked::Passed(_) => {
                    if new.end > progress.end {
                        progress = Progress { end: new.end, ..Progress::default() };
                        self.furthest = new.end;
                    }
                    new = new.end..length.min(new.end.saturating_add(2 * new.len() as u32));
                    continue;
                }
            };

            let reads = conflict.iter().filter(|&&node| registers.kind(node).reads());
            let places = reads.map(|&read| self.estimate.place(read)).filter(|place| window.contains(place));
            let (first, last) = (places.clone().min().unwrap_or(0), places.max().unwrap_or(0));
            if is_whole {
                context = context.max(last - first);
            }

            progress.repairs += 1;
            progress.suspects.extend(&conflict);
            let Some(mut start) = self.estimate.blame(&conflict, window) else {
                return self.refute(&progress);
            };

            if progress.repairs >= STUCK && progress.repairs.is_power_of_two() {
                let found = self.refute(&progress)?;
                if found.is_some() || progress.repairs >= patience {
                    return Ok(found);
                }
                start = first.saturating_sub(CONTEXT + 4 * progress.repairs);
                self.estimate.restart(start..length.min(last.saturating_add(context)));
            }
            new = start..length.min(start.saturating_add(STRIDE).max(last + 1));
        }
    }

    /// Checks the operations at some places, with their assumed sources.
    fn check(&mut self, places: Range<u32>) -> Result<Checked, Stop> {
        let Question { table, scope, registers, meter } = self.asked;
        let estimate = &self.estimate;
        let source = |node: u32| places.contains(&estimate.place(node)).then(|| estimate.source(node));

        let mut wanted: Vec<u32> =
            estimate.nodes(places.clone()).filter(|&node| !registers.is_optional(node)).collect();
        wanted.extend(self.lock_needs.of(wanted.iter().copied()));
        let mut nodes = Vec::with_capacity(wanted.len());
        while let Some(node) = wanted.pop() {
            if node < UNKNOWN && !std::mem::replace(&mut self.is_taken[node as usize], true) {
                nodes.push(node);
                wanted.extend(source(node));
            }
        }
        nodes.iter().for_each(|&node| self.is_taken[node as usize] = false);
        nodes.sort_by_rank();

        // Without times, the order of the locks is repaired anew in each window.
        let rounds = if scope.model.is_synchronised() && !scope.history.is_timed() { 2 } else { 1 };
        meter.report_steps(rounds * nodes.len());
        meter.spend(rounds * WORK * nodes.len() + registers.keys)?;

        // A cas of unknown outcome whose value nobody wrote did not happen.
        let is_impossible = |&node: &u32| registers.kind(node).reads() && source(node) == Some(NONE);
        let mut conflict = Vec::from_iter(nodes.iter().copied().find(is_impossible));

        if conflict.is_empty() {
            let witness =
                (scope.wants_witness() || scope.model.is_synchronised()) && places.len() == registers.len();
            let (scope, part) =
                (Scope { evidence: true, witness, ..scope }, self.parts.assuming(&nodes, source));

            conflict = match (Question { scope, registers: &part, ..self.asked }).saturate(table.rows)? {
                Some(Finding { evidence: Err(refutation), .. }) => {
                    part.nodes_of(refutation.named()).iter().map(|&number| nodes[number as usize]).collect()
                }
                found => return Ok(Checked::Passed(found)),
            };
        }

        // Whoever reads an optional cas makes it happen.
        let mut at = 0;
        while let Some(&node) = conflict.get(at) {
            if registers.kind(node) == Kind::Cas && registers.is_optional(node) {
                let reader =
                    nodes.iter().find(|&reader| source(*reader) == Some(node) && !conflict.contains(reader));
                conflict.extend(reader);
            }
            at += 1;
        }
        Ok(Checked::Conflict(conflict))
    }

    /// A violation of these nodes, whatever their sources are. The solver gets about as much work as the repairs have taken.
    fn refute(&mut self, progress: &Progress) -> Found {
        let &Progress { repairs, ref suspects, .. } = progress;
        let registers = self.asked.registers;
        let locks = self.lock_needs.of(suspects.iter().copied());
        let nodes = registers.with_their_sources([suspects, &locks[..]].concat());

        // The solver has turns of its own at a short history. That a cas happened may follow from a read outside these nodes.
        if registers.len() <= solver::FEW_NODES || nodes.len() > 4 * solver::FEW_NODES || registers.cas > 0 {
            return Ok(None);
        }

        let asked = Question { registers: &self.parts.take(&nodes), ..self.asked };
        let found = asked
            .within(u64::from(repairs.max(STUCK) * CONTEXT) * WORK as u64, |asked| asked.solve().map(Some))?;
        Ok(found.flatten().filter(|found| found.evidence.is_err()))
    }
}
