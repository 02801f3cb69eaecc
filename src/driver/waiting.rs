//! Decides whether the open calls of a stalled run are right to wait, and says why not.
//!
//! They are if some order of the calls that returned leaves a state in which none of them can return. An open call is not part of
//! that order: one that has taken effect has nothing left to wait for.

use super::executor::{NEVER, Run};
use super::orders::{self, TooLong};
use super::scenario::Scenario;
use crate::Model;
use std::fmt::Write as _;
use tribunal_base::sort::Sort;
use tribunal_checker::engine::Call;
use tribunal_checker::history::Outcome;
use tribunal_checker::spec::SequentialSpec;
use tribunal_explain::call_text;

/// The budget of the search.
const CONFIGURATIONS: usize = 1_000_000;

/// The most calls that returned in a message, and the longest text of one.
const LISTED: usize = 30;
const LONG: usize = 200;

/// Why calls are wrong to wait. Numbers are those of steps.
pub(super) enum Wrong<State> {
    /// These are not blocking calls.
    NotBlocking(Vec<usize>),
    /// No order of the calls that returned explains their results.
    NoOrder,
    /// After each order, some open call can return. Those in `always` can after every order.
    CanReturn { always: Vec<usize>, example: State },
}

pub(super) fn judge<S: SequentialSpec>(
    spec: &S,
    model: Model,
    scenario: &Scenario<S::Op>,
    run: &Run<S::Ret>,
) -> Result<Option<Wrong<S::State>>, TooLong> {
    let op = |step: usize| &scenario.steps[step].op;
    let open: Vec<usize> = (0..run.len()).filter(|&step| run[step].is_open()).collect();

    let not_blocking: Vec<usize> = open.iter().copied().filter(|&step| !spec.can_wait(op(step))).collect();
    if !not_blocking.is_empty() {
        return Ok(Some(Wrong::NotBlocking(not_blocking)));
    }

    let spec = &orders::by_parts(spec, scenario);
    let mut always = open.clone();
    let mut example = None;
    let mut all_wait = |state: &_| {
        let can_return = |&step: &usize| {
            let mut next = Vec::new();
            spec.step(state, op(step), None, &mut next);
            !next.is_empty()
        };
        always.retain(can_return);
        let Some(step) = open.iter().copied().find(can_return) else { return true };
        example.get_or_insert_with(|| spec.state_for(state, op(step)).clone());
        false
    };

    let order = orders::find(spec, scenario, run, model != Model::Sequential, CONFIGURATIONS, &mut all_wait)?;
    let wrong = example.map_or(Wrong::NoOrder, |example| Wrong::CanReturn { always, example });
    Ok(order.is_none().then_some(wrong))
}

/// The calls of a run, sorted by their starts. An open one has an unknown outcome.
pub(super) fn calls<Op: Clone, Ret: Clone>(scenario: &Scenario<Op>, run: &Run<Ret>) -> Vec<Call<Op, Ret>> {
    let started = scenario.steps.iter().zip(run).filter(|(_, timed)| timed.start != NEVER);
    let mut calls: Vec<_> = started
        .map(|(step, timed)| Call {
            process: step.thread.into(),
            op: step.op.clone(),
            ret: timed.ret.clone(),
            outcome: if timed.is_open() { Outcome::Info } else { Outcome::Ok },
            start: timed.start,
            end: if timed.is_open() { timed.start } else { timed.end },
        })
        .collect();
    calls.sort_by_rank_of(|call| call.start);
    calls
}

pub(super) fn message<S: SequentialSpec>(
    scenario: &Scenario<S::Op>,
    run: &Run<S::Ret>,
    wrong: &Wrong<S::State>,
) -> String {
    let named = |steps: &[usize]| {
        let name =
            |&step: &usize| format!("P{}'s {:?}", scenario.steps[step].thread, scenario.steps[step].op);
        steps.iter().map(name).collect::<Vec<_>>().join(" and ")
    };
    let open: Vec<usize> = (0..run.len()).filter(|&step| run[step].is_open()).collect();

    let cause = match wrong {
        Wrong::NotBlocking(_) => "a deadlock or a livelock",
        _ => "a lost wake-up or a deadlock",
    };
    let reason = match wrong {
        Wrong::NotBlocking(steps) => format!("The spec never lets {} wait.", named(steps)),
        Wrong::NoOrder => "No order of the calls that returned explains their results.".into(),
        Wrong::CanReturn { always, example } => format!(
            "After every order of the calls that returned, {} can return.\n  One such order leaves {example:?}.",
            if always.is_empty() { "one of the calls that wait".into() } else { named(always) },
        ),
    };
    format!("{cause}: {} never returned\n\n{}\n  {reason}\n", named(&open), list(&calls(scenario, run)))
}

/// The open calls, and the last of those that returned.
fn list<Op: std::fmt::Debug, Ret: std::fmt::Debug>(calls: &[Call<Op, Ret>]) -> String {
    let is_listed =
        |&(index, call): &(usize, &Call<Op, Ret>)| index + LISTED >= calls.len() || call.ret.is_none();
    let listed: Vec<_> = calls.iter().enumerate().filter(is_listed).collect();

    let mut text = String::new();
    if listed.len() < calls.len() {
        _ = writeln!(text, "  ({} earlier calls are not shown)", calls.len() - listed.len());
    }
    for (index, call) in listed {
        let (end, what) = match call.ret {
            Some(_) => (call.end.to_string(), call_text(call, LONG)),
            None => (String::new(), format!("{:?}  ◀ still waits", call.op)),
        };
        _ = writeln!(text, "  #{index:<2} P{}  {:7} {what}", call.process, format!("{}..{end}", call.start));
    }
    text
}
