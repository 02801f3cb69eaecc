//! Large register histories whose values repeat: assumes a source for each read, and learns from contradictions.
//!
//! Problem: a value that was written several times may have been read from any of its writes. If the source were known,
//! [saturation](super::saturation) would decide the model.
//!
//! Algorithm: a [sweep](sweep) finds the reads that have one possible source. For each other read it assumes the most harmless
//! source. Then the whole history is checked as if the sources were known. A contradiction names operations, which are reduced to
//! as few as possible. The assumptions among them cannot all be true, so [the last of them is given up](nogoods).
//!
//! ```text
//! P   W(x)1 ── W(x)2
//! Q   R(x)2 ── R(x)1     assumed to read from P; but then 2 was overwritten by what came before it: a conflict
//! R   W(x)1              so it read from R
//! ```
//!
//! Correct: a witness is valid whatever assumptions led to it. Each conflict is checked: its operations violate the model by
//! themselves, with their assumed sources, and adding other operations cannot repair that. So if no assumption is left, the
//! history is violated. The search terminates, but perhaps not soon (the problem is NP-complete).
//!
//! Complexity: that of the saturation for each assumption that is checked. Recorded histories need few.

mod clocks;
mod estimate;
mod learnt;
mod nogoods;
mod order;

use super::saturation::happens_before::{HappensBefore, nodes_of};
use super::table::{Found, Question, Table};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::Witness;
use crate::history::{Function, Mixer, OpId};
use crate::limits::{Meter, Running, Stop};
use crate::minimise::delta::one_by_one;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{NONE, Parts, Registers, Runs, UNKNOWN, releases};
use clocks::Knows;
use estimate::{Agree, Assumed, Sweep};
use learnt::Learnt;
use rustc_hash::FxHashMap;
use std::ops::ControlFlow;
use tribunal_base::sort::Sort;

/// The maximum number of counters kept for the clocks.
const ROOM: usize = 1 << 28;

/// A conflict with more operations than this is not shrunk.
const SHRINKABLE: usize = 100;

/// A verdict on a history with open reads, if `patience` rounds find one. For slow and cache it must be of one key.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(asked: Question<'_>, patience: u32) -> Found {
    let Question { scope, registers, meter, .. } = asked;
    let width = registers.chains.len();
    if width.saturating_mul(width.max(registers.len())) > ROOM {
        return Ok(None);
    }
    let runs = Runs::new(registers);
    let (certain, likely, agree) = manner(scope.model);
    let mut sweep = Sweep::new(registers, &runs, certain, likely, agree);
    let mut known: Vec<u32> = registers.nodes().map(|node| registers.source(node)).collect();
    // Some sets of guarantees let a process read what it writes later, or has overwritten.
    if !matches!(scope.model, Model::Session(set) if set != Guarantees::ALL) {
        loop {
            match sweep.run(&known, None, meter)? {
                Ok(found) if found == known => break,
                Ok(found) => known = found,
                Err(read) => return Ok(Some(Finding::suspects(vec![registers.op(read)]))),
            }
        }
    }
    let open = sweep.order.iter().copied().filter(|&node| known[node as usize] == UNKNOWN).collect();
    let assuming = Assuming::new(asked, (known, open), patience);
    if scope.model.is_synchronised() {
        // The other reads show in which order the processes synchronised.
        match assuming.without_open()? {
            Some(Finding { evidence: Ok(Witness::Synchronised { sync_order, .. }), .. }) => {
                sweep.before =
                    Some(HappensBefore::new(scope, registers, &nodes_of(registers, &sync_order), meter)?);
            }
            finding => return Ok(finding.filter(|finding| finding.evidence.is_err())),
        }
    }
    assuming.decide(&sweep)
}

/// What the processes certainly know, what they probably know, and what they agree on.
fn manner(model: Model) -> (Knows, Knows, Agree) {
    match model {
        Model::Causal => (Knows::Causes, Knows::Causes, Agree::Each),
        Model::CausalWeak => (Knows::Causes, Knows::Causes, Agree::Not),
        Model::CausalConvergent | Model::Session(_) => (Knows::Causes, Knows::Causes, Agree::All),
        Model::Fifo | Model::Slow => (Knows::Program, Knows::Program, Agree::Each),
        Model::Processor | Model::Cache => (Knows::Program, Knows::Keys, Agree::All),
        _ => (Knows::Told, Knows::Told, Agree::All),
    }
}

struct Assuming<'a> {
    table: &'a Table,
    scope: Scope<'a>,
    registers: &'a Registers,
    /// What each node reads from, where that is certain.
    known: Vec<u32>,
    /// The reads whose source is not certain, in the order of the sweep.
    open: Vec<u32>,
    /// The place of each of these reads.
    places: FxHashMap<u32, usize>,
    node_of: FxHashMap<OpId, u32>,
    patience: u32,
    meter: &'a Meter,
}

impl<'a> Assuming<'a> {
    fn new(asked: Question<'a>, (known, open): (Vec<u32>, Vec<u32>), patience: u32) -> Self {
        let Question { table, scope, registers, meter } = asked;
        let places = open.iter().copied().zip(0..).collect();
        let node_of = registers.nodes().map(|node| (registers.op(node), node)).collect();
        Self { table, scope, registers, known, open, places, node_of, patience, meter }
    }

    fn decide(&self, sweep: &Sweep<'_>) -> Result<Option<Finding>, Stop> {
        let search = self.meter.saved().map(|searches| (Running::begin(searches, self.name()), searches));
        let before = search.as_ref().and_then(|(running, searches)| running.before(searches));
        let before = before.and_then(|state| Learnt::read(&state));
        let mut learnt = before.unwrap_or_else(|| Learnt::new(self.open.len()));
        loop {
            // A round that is stopped by a limit starts again.
            let known = search.as_ref().map(|_| learnt.clone());
            let ended = self.round(sweep, &mut learnt);
            if let (Some((running, searches)), Some(known)) = (&search, known)
                && (ended.is_err() || running.is_asked(searches))
            {
                running.save(searches, || known.bytes());
            }
            if let ControlFlow::Break(finding) = ended? {
                return Ok(finding);
            }
        }
    }

    /// An id for this search: the same in every run, and almost certainly different for any other search.
    fn name(&self) -> u128 {
        let mut name = Mixer::new();
        name.add_bytes(&self.scope.history.fingerprint().to_le_bytes());
        name.add_bytes(format!("assume {:?} {}", self.scope.model, self.patience).as_bytes());
        self.registers.nodes().for_each(|node| name.add(self.registers.op(node).0.into()));
        name.sum()
    }

    /// Checks the current assumptions, and learns from contradictions. `Break` ends the search, with or without a verdict.
    fn round(&self, sweep: &Sweep<'_>, learnt: &mut Learnt) -> Result<ControlFlow<Option<Finding>>, Stop> {
        let Self { scope, registers, open, meter, places, .. } = self;
        // The operations that contradict an assumption are needed even if the evidence does not matter.
        let naming = Scope { evidence: true, ..*scope };
        let Learnt { nogoods, met, last, rounds } = learnt;
        let choices = |place: usize| {
            let class = registers.sources.class_of(open[place]);
            class.map_or(0, |class| registers.sources.class(class).len())
        };
        let assumed = Assumed { nogoods, places, last: last.as_deref() };
        let Ok(sources) = sweep.run(&self.known, Some(assumed), meter)? else {
            return Ok(ControlFlow::Break(None));
        };
        let assumed = registers.with_sources(sources.clone());
        let refutation = match self.saturate(naming, &assumed)? {
            None => return Ok(ControlFlow::Break(None)),
            Some(Finding { evidence: Err(refutation), .. }) => refutation,
            Some(finding) => return Ok(ControlFlow::Break(Some(finding))),
        };
        if *rounds == 0
            && let Some(finding) = self.without_open()?.filter(|finding| finding.evidence.is_err())
        {
            return Ok(ControlFlow::Break(Some(finding)));
        }
        let mut conflicts = (self.table.conflicts)(Question {
            table: self.table,
            scope: naming,
            registers: &assumed,
            meter,
        })?;
        if conflicts.is_empty() {
            let named = refutation.named();
            conflicts.push(named.iter().filter_map(|op| self.node_of.get(op).copied()).collect());
        }
        let (mut learned, source) = (false, |place: usize| sources[open[place] as usize]);
        for named in conflicts {
            let Some(conflict) = self.conflict(&sources, named)? else { continue };
            let mut blamed: Vec<usize> =
                conflict.iter().filter_map(|node| places.get(node).copied()).collect();
            blamed.sort_by_rank();
            if !blamed.iter().all(|&place| nogoods.allows(place, source(place))) {
                // One of them already needs a new assumption.
                continue;
            }
            met.extend(registers.ops(&conflict));
            learned = true;
            if !nogoods.learn(blamed, source, choices) {
                met.sort_by_rank();
                met.dedup();
                return Ok(ControlFlow::Break(Some(Finding::suspects(std::mem::take(met)))));
            }
        }
        if !learned || *rounds >= self.patience {
            return Ok(ControlFlow::Break(None));
        }
        *last = Some(sources);
        *rounds += 1;
        Ok(ControlFlow::Continue(()))
    }

    fn saturate(&self, scope: Scope<'_>, registers: &Registers) -> Found {
        Question { table: self.table, scope, registers, meter: self.meter }.saturate(self.table.rows)
    }

    /// Checks only the reads whose values identify their sources.
    fn without_open(&self) -> Result<Option<Finding>, Stop> {
        let registers = self.registers;
        let sources: Vec<u32> = registers.nodes().map(|node| registers.source(node)).collect();
        let nodes: Vec<u32> = registers.nodes().filter(|&node| sources[node as usize] != UNKNOWN).collect();
        let part = Parts::new(registers, &sources).take(&nodes);
        self.saturate(Scope { witness: true, ..self.scope }, &part)
    }

    /// Reduces these nodes and their sources to as few as possible that violate the model by themselves. `None` if they do not
    /// violate it.
    fn conflict(&self, sources: &[u32], mut nodes: Vec<u32>) -> Result<Option<Vec<u32>>, Stop> {
        let read: Vec<u32> =
            nodes.iter().map(|&node| sources[node as usize]).filter(|&node| node < UNKNOWN).collect();
        nodes.extend(read);
        nodes.extend(self.releases(&nodes));
        nodes.sort_by_rank();
        nodes.dedup();
        let mut parts = Parts::new(self.registers, sources);
        let mut violated = |nodes: &[u32]| -> Result<bool, Stop> {
            let part = parts.take(nodes);
            let finding = self.saturate(Scope { evidence: false, ..self.scope }, &part)?;
            Ok(finding.is_some_and(|finding| finding.evidence.is_err()))
        };
        if !violated(&nodes)? {
            return Ok(None);
        }
        if nodes.len() > SHRINKABLE {
            return Ok(Some(nodes));
        }
        one_by_one(&mut nodes, |node| sources[node as usize] != NONE, violated)?;
        Ok(Some(nodes))
    }

    /// The operations that may end the holds that some of these nodes begin.
    fn releases(&self, nodes: &[u32]) -> Vec<u32> {
        let (registers, history) = (self.registers, self.scope.history);
        let acquires =
            nodes.iter().filter(|&&node| history.function(registers.op(node)) == Function::Acquire);
        acquires.flat_map(|&acquire| releases(history, registers, acquire)).collect()
    }
}
