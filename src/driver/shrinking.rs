//! Makes a scenario that fails smaller, for as long as it still fails.
//!
//! A stall is only suspected here, because being sure takes seconds. The last one is confirmed before it is reported.

use super::admission::Admission;
use super::checking::{Checker, Effort, Failed};
use super::erased::Boxed;
use super::generating::{Draft, Entry, Rules};
use super::orders::Finishes;
use super::scenario::{Lane, Phase, Scenario, Step};
use crate::harness::Failure;
use std::collections::HashMap;
use std::fmt;
use std::time::{Duration, Instant};
use tribunal_base::sort::Sort;
use tribunal_checker::spec::SequentialSpec;

/// A race may show rarely. So a smaller scenario gets at least this many batches in a quick pass and in a thorough one, and more if
/// the last failure took long.
const QUICK: usize = 2;
const THOROUGH: usize = 12;
const MOST_BATCHES: usize = 96;

/// The longest scenario whose pairs are tried, in a quick pass and in a thorough one.
const QUICK_PAIRS: usize = 24;
const THOROUGH_PAIRS: usize = 10;

/// The most forms of one operation that are tried.
const FORMS: usize = 16;

/// Shrinking ends when this many threads may have been left behind.
const LEFT_BEHIND: usize = 64;

/// The longest time without a word of progress.
const SILENCE: Duration = Duration::from_secs(2);

/// When shrinking gives up.
#[derive(Clone, Copy)]
pub(super) enum Limit {
    Time(Duration),
    Batches(usize),
}

impl Limit {
    /// Where the seed decides the runs, no clock does unless the user asks for one.
    pub(super) fn new(time: Option<Duration>, is_deterministic: bool) -> Self {
        match time {
            None if is_deterministic => Self::Batches(1_000),
            _ => Self::Time(time.unwrap_or(Duration::from_secs(20))),
        }
    }
}

impl fmt::Display for Limit {
    /// The end of a sentence.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Time(time) => write!(f, ", for at most {time:?}"),
            Self::Batches(batches) => write!(f, ", in at most {batches} batches of schedules"),
        }
    }
}

pub(super) struct Shrinker<'a, S: SequentialSpec> {
    pub(super) checker: &'a Checker<'a, S>,
    pub(super) rules: &'a Rules<'a, S::Op>,
    pub(super) admission: Admission<'a, S>,
    pub(super) seed: u64,
    pub(super) limit: Limit,
    /// Is told the size of the smallest scenario so far, and the time used.
    pub(super) progress: &'a dyn Fn(usize, Duration),
}

impl<S: SequentialSpec<Op = Boxed>> Shrinker<'_, S> {
    /// The failure of the smallest scenario found, and why shrinking ended early, if it did.
    pub(super) fn shrink(
        &self,
        draft: Draft<S::Op>,
        failed: Box<Failed<S>>,
    ) -> (Box<Failed<S>>, Option<&'static str>) {
        if matches!((failed.stall, self.limit), (Some(time), Limit::Time(limit)) if time > limit) {
            return (failed, Some("confirming a stall takes longer than `shrink_for` allows"));
        }

        let now = Instant::now();
        let mut shrinking = Shrinking {
            shrinker: self,
            draft,
            certain: failed,
            suspected: None,
            unproven: None,
            passed: HashMap::new(),
            batches: QUICK,
            batches_run: 0,
            begin: now,
            last_word: now,
            ended: None,
        };
        shrinking.remove_lanes();
        shrinking.reduce(QUICK_PAIRS);

        shrinking.batches = THOROUGH;
        shrinking.reduce(THOROUGH_PAIRS);
        shrinking.serialize_operations();
        shrinking.remove_operations();
        shrinking.simplify_operations();

        if shrinking.unproven.is_some() {
            shrinking
                .ended
                .get_or_insert("there are too many orders to tell whether a correct object passes it");
        }
        let Some(mut suspected) = shrinking.suspected else { return (shrinking.certain, shrinking.ended) };
        if suspected.confirm.take().is_some_and(|confirm| confirm()) {
            return (suspected, shrinking.ended);
        }
        (shrinking.certain, Some("in a smaller one, a thread was only slow"))
    }
}

struct Shrinking<'a, S: SequentialSpec> {
    shrinker: &'a Shrinker<'a, S>,
    draft: Draft<S::Op>,
    /// The last failure that needs no confirmation, and a later one that does.
    certain: Box<Failed<S>>,
    suspected: Option<Box<Failed<S>>>,
    /// A still later one, in a scenario that is too large to tell whether the spec allows it. It only leads to smaller ones.
    unproven: Option<Box<Failed<S>>>,
    /// Scenarios that did not fail, with the batches that they got.
    passed: HashMap<Scenario<S::Op>, usize>,
    /// The fewest batches of the current pass.
    batches: usize,
    batches_run: usize,
    begin: Instant,
    last_word: Instant,
    ended: Option<&'static str>,
}

impl<S: SequentialSpec<Op = Boxed>> Shrinking<'_, S> {
    /// The failure of the draft.
    fn last(&self) -> &Failed<S> {
        self.unproven.as_ref().or(self.suspected.as_ref()).unwrap_or(&self.certain)
    }

    fn fails(&mut self, steps: Vec<Step<S::Op>>) -> bool {
        let scenario = Scenario::of(steps);
        let last = self.last();
        let (size, was_stall) = (last.scenario.steps.len(), last.stall.is_some());

        let most = MOST_BATCHES * self.batches / THOROUGH;
        let batches = if scenario.is_concurrent() { (4 * last.batches).clamp(self.batches, most) } else { 1 };
        let has_passed = self.passed.get(&scenario).is_some_and(|&had| had >= batches);
        if scenario.steps.is_empty() || has_passed || self.is_over() {
            return false;
        }

        let finishes = self.shrinker.admission.admit(&scenario);
        let failed = finishes.and_then(|finishes| self.try_batches(&scenario, batches, finishes));
        // A wrong result is certain, and is not given up for a mere suspicion.
        let failed = failed.filter(|failed| {
            matches!(failed.finding.failure, Failure::Violated { .. })
                && (was_stall || failed.confirm.is_none())
        });

        let new_size = if failed.is_some() { scenario.steps.len() } else { size };
        if new_size < size || self.last_word.elapsed() > SILENCE {
            (self.shrinker.progress)(new_size, self.begin.elapsed());
            self.last_word = Instant::now();
        }

        match failed {
            Some(failed) if finishes != Some(Finishes::Always) => self.unproven = Some(failed),
            Some(failed) if failed.confirm.is_some() => {
                (self.suspected, self.unproven) = (Some(failed), None);
            }
            Some(failed) => (self.certain, self.suspected, self.unproven) = (failed, None, None),
            None => {
                self.passed.insert(scenario, batches);
                return false;
            }
        }
        true
    }

    /// Looks at the limits after every few batches.
    fn try_batches(
        &mut self,
        scenario: &Scenario<S::Op>,
        batches: usize,
        finishes: Finishes,
    ) -> Option<Box<Failed<S>>> {
        for done in (0..batches).step_by(QUICK) {
            let effort = Effort {
                seed: self.shrinker.seed.wrapping_add(done as u64),
                batches: QUICK.min(batches - done),
                finishes,
                until_concurrent: false,
                is_hasty: true,
            };
            self.batches_run += effort.batches;
            if let Err(mut failed) = self.shrinker.checker.run(scenario, effort) {
                failed.batches += done;
                return Some(failed);
            }
            if self.is_over() {
                break;
            }
        }
        None
    }

    fn is_over(&mut self) -> bool {
        let is_at_limit = match self.shrinker.limit {
            Limit::Time(time) => self.begin.elapsed() >= time,
            Limit::Batches(batches) => self.batches_run >= batches,
        };
        if is_at_limit {
            self.ended = Some("shrinking reached its limit, which `shrink_for` sets");
        } else if self.shrinker.checker.left_behind.get() >= LEFT_BEHIND {
            self.ended = Some("more tries would leave too many threads behind");
        }
        self.ended.is_some()
    }

    /// Removes the entries with these indices if the scenario fails without them.
    fn try_without(&mut self, is_gone: impl Fn(usize) -> bool) -> bool {
        let kept = self.draft.steps().into_iter().enumerate().filter(|&(index, _)| !is_gone(index));
        let kept: Vec<_> = kept.map(|(_, step)| step).collect();

        let fails = kept.len() < self.draft.0.len() && self.fails(kept);
        if fails {
            let entries = std::mem::take(&mut self.draft.0).into_iter().enumerate();
            self.draft.0 = entries.filter(|&(index, _)| !is_gone(index)).map(|(_, entry)| entry).collect();
        }
        fails
    }

    /// Removes operations for as long as any way works, the cheapest first.
    fn reduce(&mut self, longest_for_pairs: usize) {
        while self.remove_operations() || self.remove_pair(longest_for_pairs) || self.remove_and_move() {}
    }

    /// Tries to do without the last phase, and without each thread.
    fn remove_lanes(&mut self) {
        let steps = self.draft.steps();
        self.try_without(|index| steps[index].phase == Phase::After);

        for thread in self.draft.scenario().threads() {
            let steps = self.draft.steps();
            self.try_without(|index| steps[index].thread == thread);
        }
    }

    /// Tries to do without long runs of the first phase, then shorter ones, then each operation. Returns whether any went.
    fn remove_operations(&mut self) -> bool {
        let size = self.draft.0.len();
        let before =
            |draft: &Draft<S::Op>| draft.0.iter().filter(|entry| entry.step.phase == Phase::Before).count();

        let mut length = before(&self.draft);
        while length > 2 {
            for start in (0..before(&self.draft)).step_by(length).rev() {
                let end = before(&self.draft).min(start + length);
                self.try_without(|index| (start..end).contains(&index));
            }
            length /= 2;
        }

        // A bug that needs a filled object needs most of what is left of the filling, so that gets no thorough pass.
        let first =
            Some(before(&self.draft)).filter(|&count| count > THOROUGH_PAIRS && self.batches == THOROUGH);
        let mut untried: Vec<usize> = (first.unwrap_or(0)..self.draft.0.len()).collect();

        // What started last is the least likely to matter, and a try that fails again is the cheapest.
        untried.sort_by_rank_of(|&index| self.last().starts[index]);
        while let Some(gone) = untried.pop() {
            if self.try_without(|index| index == gone) {
                untried.iter_mut().filter(|index| **index > gone).for_each(|index| *index -= 1);
            }
        }
        self.draft.0.len() < size
    }

    /// Tries to do without each pair, such as a push and its pop, until one goes.
    fn remove_pair(&mut self, longest: usize) -> bool {
        let size = self.draft.0.len();
        let pairs = (0..size).rev().flat_map(|second| (0..second).rev().map(move |first| [first, second]));

        // Where calls only come in pairs, nothing else makes a long scenario shorter.
        let has_protocol = self.shrinker.admission.has_protocol();
        let is_tried = |&[first, second]: &[usize; 2]| {
            (4..=longest).contains(&size) || has_protocol && first + 1 == second
        };
        pairs.filter(is_tried).any(|pair| self.try_without(|index| pair.contains(&index)))
    }

    /// An operation may be needed only to end a wait. Tries to do without each such one, by giving another to a thread that can
    /// end the wait in its place.
    fn remove_and_move(&mut self) -> bool {
        let scenario = self.draft.scenario();
        let size = scenario.steps.len();
        if !self.shrinker.admission.may_change_threads() || !(4..=THOROUGH_PAIRS).contains(&size) {
            return false;
        }

        let lanes: Vec<Lane> =
            scenario.lanes().into_iter().filter(|lane| lane.phase == Phase::Parallel).collect();
        let mut moves = Vec::new();
        for from in &lanes {
            let others = lanes.iter().filter(|to| to.thread != from.thread);
            moves.extend(others.map(|to| (from.steps.end - 1, to.thread)));
        }

        (0..size).rev().any(|gone| {
            let mut rest = scenario.steps.clone();
            rest.remove(gone);
            let ends_a_wait = self.shrinker.admission.admit(&Scenario::of(rest)) != Some(Finishes::Always);
            ends_a_wait
                && moves.iter().any(|&(moved, thread)| moved != gone && self.try_move(gone, moved, thread))
        })
    }

    /// Removes one entry, and makes another the last of a thread, if the scenario fails then.
    fn try_move(&mut self, gone: usize, moved: usize, thread: u32) -> bool {
        let moved = moved - usize::from(moved > gone);
        let mut steps = self.draft.steps();
        steps.remove(gone);
        let step = Step { thread, ..steps.remove(moved) };
        steps.push(step.clone());

        let fails = self.fails(steps);
        if fails {
            self.draft.0.remove(gone);
            let drawn = self.draft.0.remove(moved).drawn;
            self.draft.0.push(Entry { step, drawn });
            self.draft.sort();
        }
        fails
    }

    /// Tries to run each operation before or after the threads, so that only the race stays concurrent.
    fn serialize_operations(&mut self) {
        let indices = 0..self.draft.0.len();
        let earlier = indices.clone().map(|index| (index, Phase::Before));

        for (index, phase) in earlier.chain(indices.rev().map(|index| (index, Phase::After))) {
            let mut steps = self.draft.steps();
            if steps[index].phase == Phase::Parallel {
                let thread =
                    if self.shrinker.admission.may_change_threads() { 0 } else { steps[index].thread };
                (steps[index].phase, steps[index].thread) = (phase, thread);

                let moved = steps[index].clone();
                if self.fails(steps) {
                    self.draft.0[index].step = moved;
                }
            }
        }
        self.draft.sort();
    }

    fn simplify_operations(&mut self) {
        for index in 0..self.draft.0.len() {
            let mut has_form = self.draft.0[index].drawn.simplify();
            for _ in 0..FORMS {
                if !has_form {
                    break;
                }

                let op = self.draft.0[index].drawn.current();
                let mut steps = self.draft.steps();
                steps[index].op = op.clone();
                let others = steps[..index].iter().chain(&steps[index + 1..]).map(|step| &step.op);

                has_form =
                    if self.shrinker.rules.allows(steps[index].thread, &op, &others) && self.fails(steps) {
                        self.draft.0[index].step.op = op;
                        self.draft.0[index].drawn.simplify()
                    } else {
                        self.draft.0[index].drawn.complicate()
                    };
            }
        }
    }
}
