//! Plain searches through the orders of one scenario.
//!
//! A scenario is short, and is checked thousands of times. So a depth-first search over the position of each thread and the state
//! costs far less than setting up the engine. It also answers what the engine does not: in which states a run can end. A table
//! keeps it from repeating configurations, and a budget of them bounds the work.

use super::executor::Run;
use super::scenario::Scenario;
use std::collections::HashSet;
use tribunal_base::sort::Sort;
use tribunal_checker::engine::ByParts;
use tribunal_checker::spec::SequentialSpec;

/// The budget of [`explore`].
const CONFIGURATIONS: usize = 20_000;

/// The search has used up its budget.
pub(super) struct TooLong;

/// The spec with a state for each part of a scenario.
pub(super) fn by_parts<'a, S: SequentialSpec>(spec: &'a S, scenario: &'a Scenario<S::Op>) -> ByParts<'a, S> {
    ByParts::new(spec, scenario.steps.iter().map(|step| &step.op))
}

/// Finds an order of the steps that have returned, which explains their results and leaves a state that `accept` accepts. It keeps
/// the order of each thread, and with `real_time` that of calls which do not overlap.
pub(super) fn find<S: SequentialSpec>(
    spec: &S,
    scenario: &Scenario<S::Op>,
    run: &Run<S::Ret>,
    real_time: bool,
    budget: usize,
    accept: &mut dyn FnMut(&S::State) -> bool,
) -> Result<Option<Vec<usize>>, TooLong> {
    let steps_of = |thread| {
        (0..run.len())
            .filter(|&step| scenario.steps[step].thread == thread && run[step].ret.is_some())
            .collect()
    };
    let threads: Vec<Vec<usize>> = scenario.threads().into_iter().map(steps_of).collect();

    let mut order = Vec::new();
    let mut seen = HashSet::new();
    let mut next = Vec::new();
    // Each entry also has the step that led to it, and that step's place in the order.
    let mut stack = vec![(vec![0; threads.len()], spec.initial(), None)];

    for visited in 0..budget {
        let Some((positions, state, last)) = stack.pop() else { return Ok(None) };
        if let Some((place, step)) = last {
            order.truncate(place);
            order.push(step);
        }

        let head = |thread: usize| Some((thread, *threads[thread].get(positions[thread])?));
        let mut heads: Vec<(usize, usize)> = (0..threads.len()).filter_map(head).collect();
        // The call that returned first is tried first.
        heads.sort_by_rank_of(|&(_, step)| std::cmp::Reverse(run[step].end));
        let Some(first_end) = heads.last().map(|&(_, step)| run[step].end) else {
            if accept(&state) {
                return Ok(Some(order));
            }
            continue;
        };

        for (thread, step) in heads.into_iter().filter(|&(_, step)| !real_time || run[step].start < first_end)
        {
            spec.step(&state, &scenario.steps[step].op, run[step].ret.as_ref(), &mut next);
            for state in next.drain(..) {
                let mut positions = positions.clone();
                positions[thread] += 1;
                // Most runs need little backtracking, and hashing a state is dear. So the first configurations are not remembered.
                if visited < 2 * run.len() || seen.insert((positions.clone(), state.clone())) {
                    stack.push((positions, state, Some((order.len(), step))));
                }
            }
        }
    }
    Err(TooLong)
}

/// Whether all calls return, however the threads are scheduled.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Finishes {
    Always,
    /// Under some schedule, this step never gets a result.
    NotAt(usize),
    Unknown,
}

pub(super) fn can_finish<S: SequentialSpec>(spec: &S, scenario: &Scenario<S::Op>) -> Finishes {
    if !scenario.steps.iter().any(|step| spec.can_wait(&step.op)) {
        return Finishes::Always;
    }
    explore(spec, scenario, &|_| true)
}

/// Like [`can_finish`], but only a blocking call waits for a state in which it has a result. Any other must not be made without.
pub(super) fn can_finish_legally<S: SequentialSpec>(spec: &S, scenario: &Scenario<S::Op>) -> Finishes {
    explore(spec, scenario, &|op| spec.can_wait(op))
}

/// Runs the spec under every schedule.
fn explore<S: SequentialSpec>(
    spec: &S,
    scenario: &Scenario<S::Op>,
    may_wait: &dyn Fn(&S::Op) -> bool,
) -> Finishes {
    let spec = by_parts(spec, scenario);
    let lanes = scenario.lanes();
    let first: Vec<usize> = lanes.iter().map(|lane| lane.steps.start).collect();
    let mut stack = vec![(first, spec.initial())];
    let mut seen = HashSet::new();
    let mut next = Vec::new();

    for _ in 0..CONFIGURATIONS {
        let Some((positions, state)) = stack.pop() else { return Finishes::Always };
        let is_unfinished = |&lane: &usize| positions[lane] < lanes[lane].steps.end;
        let Some(current) = (0..lanes.len()).find(is_unfinished) else { continue };

        let mut can_move = false;
        let together = (current..lanes.len()).take_while(|&lane| lanes[lane].after == lanes[current].after);
        for lane in together.filter(is_unfinished) {
            let op = &scenario.steps[positions[lane]].op;
            spec.step(&state, op, None, &mut next);
            if next.is_empty() && !may_wait(op) {
                return Finishes::NotAt(positions[lane]);
            }
            can_move |= !next.is_empty();

            for state in next.drain(..) {
                let mut configuration = (positions.clone(), state);
                configuration.0[lane] += 1;
                if seen.insert(configuration.clone()) {
                    stack.push(configuration);
                }
            }
        }
        if !can_move {
            return Finishes::NotAt(positions[current]);
        }
    }
    Finishes::Unknown
}
