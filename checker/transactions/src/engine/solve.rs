//! The rounds of assumptions, graphs and clauses that decide everything except counters.

pub(super) mod rival;

use super::attempt::{Attempt, AttemptResult};
use super::choices::{Choice, Choices};
use super::lessons::Lessons;
use super::mend::Mended;
use super::scene::Scene;
use super::strong::Strong;
use super::verdict::Budget;
use super::versions::Runs;
use super::weak::{Weak, uncommitted};
use super::{Limits, Stop, Trial, evidence, plain, schedule};
use crate::certificate::{Violation, Witness};
use crate::graph::{Edge, Marks};
use crate::level::{Isolation, Level, Strength};
use rival::Rival;

/// Building the graphs of a round takes about as long as this many steps of the complete search for each operation.
const ROUND: u64 = 64;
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

impl Trial<'_> {
    /// Checks everything except counters, when no single read shows a violation.
    pub(super) fn solve_rest(
        &self,
        level: Level,
        budget: &Budget<'_>,
    ) -> Result<Result<Witness, Box<Violation>>, Stop> {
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
                let brief =
                    self.sources.open.is_empty() || level.isolation() == Isolation::TransactionalCausal;
                let budget = budget.part(Limits { work: Some(most), memory: None, ..budget.limits }, brief);
                if let Ok(Ok(witness)) = self.solve(self.scene(stronger), &budget) {
                    return Ok(Ok(witness));
                }
            }
        }
        self.solve(scene, budget)
    }

    /// Whether the caller should look for an order in real time: the level depends on the order of blind writes, and a repair of
    /// the first guess neither finds one nor shows that there is none.
    #[must_use]
    pub fn is_tangled(&self, level: Level, limits: Limits<'_>) -> bool {
        if !self.is_plain() || !self.is_open(level) || !self.history.recorded().is_empty() {
            return false;
        }
        if let Some(found) = self.supposed.get() {
            return matches!(found, Some(Err(_)));
        }
        if self.replays_in_time() {
            return false;
        }

        let strict = Level::new(Isolation::Serializable, Strength::RealTime);
        let rival = Rival::new(self, strict, limits);
        match self.solve(self.scene(strict), &Budget::new(limits, &rival).part(limits, true)) {
            Ok(Ok(witness)) => {
                self.suppose(|| Some(Ok(witness.commit_order)));
                false
            }
            found => found.is_err(),
        }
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
            let most = 512 * self.history.all_ops().len() as u64 + (1 << 20);
            let mended = strong.mend(&base, most);
            if matches!(mended, Some(Mended::Unclear)) {
                budget.share(most);
            }
            match mended {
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
                        AttemptResult::Holds(order) => return Ok(Ok(self.witness(&strong.attempt, order))),
                        AttemptResult::Cycles(cycles) => {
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
                    let weak = Weak::new(attempt, self.accesses());
                    let outcome = if uncommitted {
                        uncommitted::judge(&weak.attempt, &base, &mut marks)
                    } else {
                        weak.judge(&base, &mut marks)
                    };
                    match outcome {
                        AttemptResult::Holds(order) if uncommitted => {
                            return Ok(Ok(Witness { commit_order: order, reads_from: Vec::new() }));
                        }
                        AttemptResult::Holds(order) => return Ok(Ok(self.witness(&weak.attempt, order))),
                        AttemptResult::Cycles(cycles) => {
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
            budget.share(ROUND * self.history.all_ops().len() as u64);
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
        rests: impl Fn(Edge, &mut Vec<Choice>, &mut Marks),
    ) -> Vec<Vec<Choice>> {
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
