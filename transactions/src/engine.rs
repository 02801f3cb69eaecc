//! Checks a history against a level, and returns a verdict with its evidence.
//!
//! Problem: is there a choice of the source of each read, of the order of versions, and of what each transaction saw, that
//! satisfies the level?
//!
//! Algorithm: find the sources, and the faults of single reads. Then build a graph of all orders that must hold, and make
//! assumptions for the rest. If the graph has no cycle, its order is the witness. A cycle that depends on no assumption is the
//! violation. Otherwise the cycles become clauses, and a SAT solver finds the next assumptions. So a history with known sources
//! and versions takes one pass, and other histories take as many passes as there are open questions.
//!
//! Correctness: each level forbids the cycles of its definition (Adya 1999; Cerone & Gotsman 2016; Biswas & Enea 2019). A clause
//! excludes only choices that lead to a cycle, and each round excludes at least one of finitely many assignments.
//!
//! Complexity: O(n) per round, and O(n · sessions) for causality. If values repeat, or are overwritten unread, the levels from
//! parallel snapshot isolation up are NP-complete. When the budget runs out, the result is [`Verdict::Unknown`].

mod accesses;
mod attempt;
mod choices;
mod clocks;
mod counters;
mod cycles;
mod evidence;
mod lessons;
mod mend;
mod pasts;
mod saturate;
mod scene;
mod schedule;
mod strong;
mod uncommitted;
mod verdict;
mod versions;
mod weak;
mod weakest;
mod witness;

pub use lessons::Memory;
pub use verdict::{Limits, Stop, Verdict};

use crate::anomaly::Anomaly;
use crate::certificate::{Violation, Witness};
use crate::graph::{Edge, Marks};
use crate::history::{History, HistoryError};
use crate::level::{Isolation, Level, Strength};
use crate::sources::Sources;
use accesses::Accesses;
use attempt::{Attempt, Outcome};
use choices::Choices;
use lessons::Lessons;
use mend::Mended;
use scene::Scene;
use std::sync::{Arc, OnceLock};
use strong::Strong;
use verdict::Budget;
use versions::Runs;
use weak::Weak;
use witness::Replayed;

/// Up to this many contradictions at once are repaired one by one.
const FEW: usize = 64;
/// The number of such rounds before implied orders are derived.
const ROUNDS: u32 = 4;
/// How many times implied orders are derived from known ones. Clauses handle the rest.
const PASSES: u32 = 4;

/// A total order of transactions, or of snapshots and commits, satisfies most levels and is quick to find.
const STRONGER: [(Isolation, Strength); 5] = [
    (Isolation::Serializable, Strength::RealTime),
    (Isolation::Serializable, Strength::Session),
    (Isolation::Snapshot, Strength::RealTime),
    (Isolation::Snapshot, Strength::Session),
    (Isolation::Snapshot, Strength::Free),
];

/// A history that is prepared for checks against any number of levels.
#[derive(Debug)]
pub struct Trial<'a> {
    history: &'a History,
    known: Arc<Known>,
}

/// Facts about a history that do not depend on the level. A [`Trial`] can continue from them.
#[derive(Debug)]
pub struct Known {
    sources: Sources,
    accesses: OnceLock<Accesses>,
    ended: OnceLock<Vec<u32>>,
    /// A total order, if one is found quickly, or transactions that fit into no order.
    replayed: OnceLock<Option<Result<Replayed, Vec<u32>>>>,
}

impl std::ops::Deref for Trial<'_> {
    type Target = Known;

    fn deref(&self) -> &Known {
        &self.known
    }
}

impl<'a> Trial<'a> {
    /// Finds the source of each read. O(n).
    ///
    /// # Errors
    /// If an element was appended to a list twice.
    pub fn new(history: &'a History) -> Result<Self, HistoryError> {
        let sources = Sources::of(history)?;
        let (accesses, ended, replayed) = (OnceLock::new(), OnceLock::new(), OnceLock::new());
        Ok(Self { history, known: Arc::new(Known { sources, accesses, ended, replayed }) })
    }

    /// Continues from the facts that [`known`](Self::known) returned for the same history.
    #[must_use]
    pub fn resume(history: &'a History, known: Arc<Known>) -> Self {
        Self { history, known }
    }

    /// The facts found so far.
    #[must_use]
    pub fn known(&self) -> Arc<Known> {
        Arc::clone(&self.known)
    }

    fn accesses(&self) -> &Accesses {
        self.accesses.get_or_init(|| Accesses::new(&self.sources, self.history.len()))
    }

    fn scene(&self, level: Level) -> Scene<'_> {
        let ended: &[u32] =
            if level.needs_times() { self.ended.get_or_init(|| scene::by_end(self.history)) } else { &[] };
        Scene { history: self.history, sources: &self.sources, level, ended }
    }

    /// Checks the history against a level. If the history has no times, real time orders no transactions.
    ///
    /// # Examples
    /// ```
    /// use tribunal_transactions::engine::{Limits, Trial, Verdict};
    /// use tribunal_transactions::history::{Builder, NIL, Outcome};
    /// use tribunal_transactions::level::Level;
    ///
    /// // Two transactions read what the other one is about to write.
    /// let mut builder = Builder::new();
    /// for (session, read, written) in [(0, 0, 1), (1, 1, 0)] {
    ///     builder.begin(session, Outcome::Committed, None);
    ///     builder.read(read, NIL);
    ///     builder.write(written, 7);
    /// }
    /// let history = builder.finish().unwrap();
    /// let trial = Trial::new(&history).unwrap();
    /// let judge = |level| trial.judge(Level::from_name(level).unwrap(), Limits::default());
    /// assert!(matches!(judge("snapshot-isolation"), Verdict::Consistent(_)));
    /// let Verdict::Violated(violation) = judge("serializable") else { panic!() };
    /// assert_eq!(violation.anomaly.name(), "G2-item (write skew)");
    /// ```
    #[must_use]
    pub fn judge(&self, level: Level, limits: Limits<'_>) -> Verdict {
        if level.isolation() == Isolation::RepeatableRead
            && let Some(found) = self.history.without_misses()
            && let Ok(trial) = Trial::new(&found.history)
        {
            return trial.judge(level, limits).of_whole(self.history, &found);
        }
        match self.first(level, limits) {
            Verdict::Violated(violation) => Verdict::Violated(weakest::weakest(self, violation)),
            other => other,
        }
    }

    /// The verdict with the first evidence that is found.
    fn first(&self, level: Level, limits: Limits<'_>) -> Verdict {
        let budget = Budget::new(limits, false);
        match self.decide(level, &budget) {
            Ok(Ok(witness)) => Verdict::Consistent(witness),
            Ok(Err(violation)) => Verdict::Violated(violation),
            Err(stop) => Verdict::Unknown(stop),
        }
    }

    fn decide(&self, level: Level, budget: &Budget<'_>) -> Result<Result<Witness, Box<Violation>>, Stop> {
        let level = level.of_items();
        let uncommitted = level.isolation() == Isolation::ReadUncommitted;
        let refutes = |anomaly: Anomaly| !uncommitted || anomaly.refutes() == Isolation::ReadUncommitted;
        if let Some(fault) = self.sources.faults.iter().find(|fault| refutes(fault.anomaly)) {
            return Ok(Err(Box::new(evidence::of_fault(self.history, fault))));
        }
        if let Some(torn) = self.torn(level) {
            return Ok(Err(Box::new(torn)));
        }
        if self.history.has_counters() {
            return match self.solve_rest(level, budget)? {
                Ok(_) => counters::judge(self, level, budget),
                violated => Ok(violated),
            };
        }
        match self.soon(level) {
            Some(witness) => Ok(Ok(witness)),
            None => self.solve_rest(level, budget),
        }
    }

    /// Checks everything except counters, when no single read shows a violation.
    fn solve_rest(&self, level: Level, budget: &Budget<'_>) -> Result<Result<Witness, Box<Violation>>, Stop> {
        let scene = self.scene(level);
        let uncommitted = level.isolation() == Isolation::ReadUncommitted;
        // If much is open, try stronger levels first: most histories satisfy them, and their witness is found faster.
        if !uncommitted && self.is_open(level) {
            let most = 64 * self.history.all_ops().len() as u64 + (1 << 16);
            for (isolation, strength) in STRONGER {
                let stronger = Level::new(isolation, strength);
                if stronger == level
                    || !stronger.implies(level)
                    || stronger.needs_times() && !self.history.is_timed()
                {
                    continue;
                }
                let limits = Limits { work: Some(most), memory: None, ..budget.limits };
                let brief =
                    self.sources.open.is_empty() || level.isolation() == Isolation::TransactionalCausal;
                let budget = Budget::new(limits, brief);
                if let Ok(Ok(witness)) = self.solve(self.scene(stronger), &budget) {
                    return Ok(Ok(witness));
                }
            }
        }
        self.solve(scene, budget)
    }

    /// Whether a level depends on something that the history leaves open.
    fn is_open(&self, level: Level) -> bool {
        let versions = level.implies(plain(Isolation::CursorStability))
            || level.implies(plain(Isolation::PrefixConsistency));
        !self.sources.open.is_empty() || versions && self.sources.is_list.contains(&false)
    }

    /// The first witness or evidence, when no single read shows a violation.
    fn solve(&self, scene: Scene<'_>, budget: &Budget<'_>) -> Result<Result<Witness, Box<Violation>>, Stop> {
        let level = scene.level;
        let uncommitted = level.isolation() == Isolation::ReadUncommitted;
        let runs = match level.isolation() {
            Isolation::ReadUncommitted
            | Isolation::ReadCommitted
            | Isolation::MonotonicAtomicView
            | Isolation::ReadAtomic
            | Isolation::TransactionalCausal => None,
            _ => match Runs::new(scene) {
                Ok(runs) => Some(runs),
                Err(violation) => return Ok(Err(violation)),
            },
        };
        let mut base = Vec::new();
        scene.base(&mut base);
        let rank = if runs.as_ref().is_some_and(|runs| !runs.heads.is_empty()) {
            schedule::rank(scene)
        } else {
            Vec::new()
        };
        budget.check()?;
        let likely = self.all_likely(scene);
        if let Some(runs) = &runs {
            let chosen = likely.iter().map(|&at| at as u32).collect();
            let attempt = Attempt::new(scene, chosen);
            let strong =
                Strong { attempt, accesses: self.accesses(), runs, rank: &rank, decided: Vec::new() };
            // Histories of real stores take about 70 steps per operation.
            match strong.mend(&base, 512 * self.history.all_ops().len() as u64 + (1 << 20)) {
                Some(Mended::Order(nodes)) => {
                    return Ok(Ok(self.witness(&strong.attempt, strong.attempt.commits_of(&nodes))));
                }
                Some(Mended::Never { cycle, nodes }) if self.sources.open.is_empty() => {
                    return Ok(Err(match cycle {
                        Some(cycle) => evidence::of_story(&strong, &cycle),
                        None => Box::new(evidence::of_nodes(scene, nodes.into_iter())),
                    }));
                }
                Some(_) if budget.brief => return Err(Stop::Work),
                _ => {}
            }
        }
        let counts = self.sources.open.iter().map(|of| of.len()).zip(likely.iter().copied());
        let mut choices: Option<Choices<'_>> = None;
        let mut lessons = Lessons::default();
        if let Some(before) = Lessons::before(budget) {
            (lessons, base) = before;
            let choices = choices.insert(Choices::new(counts.clone(), budget)?);
            if !lessons.teach(choices)? {
                return Ok(Err(Box::new(evidence::of_core(scene, lessons.involved))));
            }
        }
        let mut marks = Marks::default();
        loop {
            let source = |(open, &likely): (usize, &usize)| {
                choices.as_ref().map_or(likely, |choices| choices.source(open, likely)) as u32
            };
            let attempt = Attempt::new(scene, likely.iter().enumerate().map(source).collect());
            let (cycles, found) = match &runs {
                Some(runs) => {
                    let decided = choices.as_ref().map_or_else(Vec::new, Choices::orders);
                    let strong = Strong { attempt, accesses: self.accesses(), runs, rank: &rank, decided };
                    match strong.judge(&base, &mut marks) {
                        Outcome::Holds(order) => return Ok(Ok(self.witness(&strong.attempt, order))),
                        Outcome::Cycles(cycles) => {
                            let rests = |edge: Edge, on: &mut Vec<_>, _: &mut Marks| strong.choices(edge, on);
                            let found = self.rests(&cycles, &mut marks, rests);
                            if let Some(at) = found.iter().position(Vec::is_empty) {
                                return Ok(Err(evidence::of_strong(&strong, &base, &cycles[at])));
                            }
                            lessons.round += 1;
                            let few = FEW.min(self.history.len() / 16);
                            // If the first assumption is wrong in many places, deriving orders is better than trying them.
                            if lessons.passes < PASSES && (cycles.len() > few || lessons.round > ROUNDS) {
                                if budget.brief {
                                    return Err(Stop::Work);
                                }
                                lessons.passes += 1;
                                let before = base.len();
                                strong.saturate(&mut base);
                                if base.len() > before {
                                    continue;
                                }
                                lessons.passes = PASSES;
                            }
                            (cycles, found)
                        }
                    }
                }
                None => {
                    let weak = Weak { attempt, accesses: self.accesses() };
                    let outcome = if uncommitted {
                        uncommitted::judge(&weak.attempt, &base, &mut marks)
                    } else {
                        weak.judge(&base, &mut marks)
                    };
                    match outcome {
                        Outcome::Holds(order) if uncommitted => {
                            return Ok(Ok(Witness { commit_order: order, reads_from: Vec::new() }));
                        }
                        Outcome::Holds(order) => return Ok(Ok(self.witness(&weak.attempt, order))),
                        Outcome::Cycles(cycles) => {
                            let rests = |edge: Edge, on: &mut Vec<_>, marks: &mut Marks| {
                                weak.choices(edge, marks, on);
                            };
                            let found = self.rests(&cycles, &mut marks, rests);
                            if let Some(at) = found.iter().position(|on| uncommitted || on.is_empty()) {
                                return Ok(Err(evidence::of_weak(&weak, &cycles[at], &mut marks)));
                            }
                            (cycles, found)
                        }
                    }
                }
            };
            let nodes = cycles.iter().flatten().flat_map(|edge| [edge.from, edge.to]);
            lessons.involve(nodes.filter_map(|node| scene.transaction(node)));
            budget.spend(marks.work + base.len() as u64);
            marks.work = 0;
            let choices = match &mut choices {
                Some(choices) => choices,
                none => none.insert(Choices::new(counts.clone(), budget)?),
            };
            for on in &found {
                choices.refute(on);
            }
            let solved = choices.next();
            if let Some(memory) = budget.limits.memory.filter(|memory| memory.is_kept()) {
                lessons.add(found);
                if solved.is_err() || memory.is_asked() {
                    lessons.keep(&base, memory);
                }
            }
            if !solved? {
                return Ok(Err(Box::new(evidence::of_core(scene, lessons.involved))));
            }
        }
    }

    /// The choices that each cycle depends on.
    fn rests(
        &self,
        cycles: &[Vec<Edge>],
        marks: &mut Marks,
        rests: impl Fn(Edge, &mut Vec<choices::Choice>, &mut Marks),
    ) -> Vec<Vec<choices::Choice>> {
        let of = |cycle: &Vec<Edge>| {
            let mut on = Vec::new();
            cycle.iter().for_each(|&edge| rests(edge, &mut on, marks));
            on.sort_unstable();
            on.dedup();
            on
        };
        cycles.iter().map(of).collect()
    }
}

/// The weakest level of an isolation.
const fn plain(isolation: Isolation) -> Level {
    Level::new(isolation, Strength::Free)
}
