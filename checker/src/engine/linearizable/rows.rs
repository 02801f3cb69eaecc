//! The functions of the rows. Each calls one procedure, and makes an [`Answer`] of what it finds.

use super::compiled::Compiled;
use super::shape::{Shape, Share};
use super::table::Question;
use super::{Budgets, oracle, refutation, timed_chains};
use crate::engine::easier::{self, Reduction};
use crate::engine::heuristic::Sweep;
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::{Answer, Clue, of_search};
use crate::engine::total_order::interval_search::portfolio::Searched;
use crate::engine::total_order::part::{Ask, Part, keeps_order};
use crate::engine::total_order::{self, known_reads_from, plain_search};
use crate::engine::work::{self, Budget, HEURISTIC_STEP, PROCESS_STEP, STEP};
use crate::engine::{leads, monitors};
use crate::evidence::Refutation;
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop, ask_for_answer, try_ask};
use crate::minimise::total_order::{Oracle, Violation, refute_suffix, with_longest};
use crate::problem::levels;
use crate::problem::prefixes::{Prefix, prefix, prefixes, up_to_return};
use crate::spec::{Decoder, SpecKind};
use std::cell::Cell;
use tribunal_base::sort::Sort;
use tribunal_base::threads::Mutex;

/// What an operation takes where reads-from is known, in steps of the other searches.
const KNOWN: u64 = 16;
/// The complete search is quick to refute a shorter register, and tells more about it.
const LONG: usize = 1_000;
/// The operations that a direct procedure passes over in the time of a step at a dead end.
const PASS: u64 = 8;

type Passes = Result<Option<Answer>, CheckError>;

pub(super) fn thin_air(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    let Part { history, kind, ops, .. } = *asked.part;
    Ok(total_order::thin_air::find(history, kind, ops).map(Answer::shown))
}

pub(super) fn ties(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    let Part { kind, model, ops, after, .. } = *asked.part;
    Ok(confirmed(asked, u64::MAX, |decoder, meter| {
        monitors::touching::decide(decoder, model, kind, ops, after, meter)
    }))
}

pub(super) fn direct(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    direct_within(asked, u64::MAX)
}

pub(super) fn direct_briefly(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    direct_within(asked, asked.shape.budgets.short_monitor.work(asked.shape.length))
}

pub(super) fn direct_for_a_turn(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    direct_within(asked, asked.shape.budgets.pairing_turn.work(asked.shape.length))
}

fn direct_within(asked: &mut Question<'_, '_>, work: u64) -> Passes {
    let Part { kind, model, ops, after, .. } = *asked.part;
    let answer =
        confirmed(asked, work, |decoder, meter| monitors::decide(decoder, model, kind, ops, after, meter));
    if kind == SpecKind::Register { with_prefixes(asked, answer) } else { Ok(answer) }
}

/// The answer of a direct procedure, if the memory allows to ask it and what it has assumed holds.
fn confirmed(
    asked: &mut Question<'_, '_>,
    work: u64,
    decide: impl FnOnce(&mut Decoder<'_>, &Meter) -> Option<Answer>,
) -> Option<Answer> {
    let Part { history, ops, after, meter, .. } = *asked.part;
    let budgets = asked.shape.budgets;
    let bytes = ops.len() * monitors::BYTES;
    // Some of these procedures search where values repeat. Whoever shrinks a violation asks often, and must learn what that cost.
    let quick = budgets.monitor_for_existence;
    let most = match asked.shape.ask {
        _ if meter.purpose().is_brief => quick.work(ops.len()),
        Ask::Existence => quick.work(ops.len()),
        Ask::Within(steps) => Budget { fixed: steps.saturating_mul(8 * STEP), ..quick }.work(ops.len()),
        Ask::View => budgets.monitor_for_view.work(ops.len()),
        Ask::Verdict => u64::MAX,
    };
    let own = &meter.with_work(most.min(work));
    let answer = meter.charge(bytes).and_then(|()| meter.check()).map(|()| decide(asked.decoder, own));
    meter.refund(bytes);
    asked.steps += work::steps(own.worked());
    answer.unwrap_or_else(|stop| Some(Answer::Open(stop, "nothing done yet".into()))).filter(|answer| {
        match answer {
            Answer::Order(view) => !asked.shape.has_ties || keeps_order(view, after),
            // Short parts are searched, because that finds a core which can be verified.
            Answer::Conflict(Clue::Doubt(doubted)) => {
                asked.shape.ask.wants_evidence()
                    && ops.len() > budgets.few_operations
                    && oracle(asked.part.subject(), budgets)(&history.subset(doubted, &[]), meter).0
                        == Some(true)
            }
            _ => true,
        }
    })
}

pub(super) fn sweep(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    let (part, shape @ Shape { ask, budgets, .. }) = (asked.part, asked.shape);
    let Part { history, kind, model, ops, after, meter, .. } = *part;
    let widest = match ask {
        Ask::Existence => 0,
        _ if ask.wants_evidence() && ops.len() > LONG => (ops.len() / 2).min(1 << 14),
        _ => (ops.len() / 16).min(1 << 14),
    };
    let problem = &|ops: &[OpId]| Part { ops, ..*part }.problem(&mut |_| Ok(0)).ok();
    let dead_ends = Mutex::new(Vec::new());
    let refutes = &|stuck, steps| {
        dead_ends.lock().push((steps, stuck));
        (ask.wants_evidence() && ops.len() > LONG).then_some(())?;
        let prefix = up_to_return(history, model, ops, stuck);
        // A value that nobody wrote is missing among the last operations too, and they are quick to look at.
        let thin_air = |ops: &[OpId]| total_order::thin_air::find(history, kind, ops);
        let last = &prefix.0[prefix.0.len().saturating_sub(8 * LONG)..];
        thin_air(last)
            .and_then(|_| thin_air(ops))
            .or_else(|| refute_before(part, prefix, stuck, u64::MAX, &until_found(part, budgets, steps)))
            .or_else(|| refute_directly(part, shape, steps))
    };

    let sweep = Sweep { history, model, ops, problem, refutes, widest, stretches: budgets.stretches, meter };
    let found = sweep.run();
    if found.is_none()
        && let Some(&(_, hardest)) = dead_ends.lock().iter().max()
    {
        leads::stuck_at(history, model, hardest);
    }
    Ok(found.and_then(|found| match found {
        Ok(view) => (after.is_empty() || keeps_order(&view, after)).then_some(Answer::Order(view)),
        Err(refutation) => Some(Answer::shown(refutation)),
    }))
}

/// The refutations that take no search, if a pass over the part costs about as much as these steps. The
/// sweep asks for them at a dead end, because it may widen for seconds before the rows below it get a turn.
fn refute_directly(part: &Part<'_>, shape: Shape<'_>, steps: u64) -> Option<Refutation> {
    if !shape.is_atomic || shape.is_easier || steps < part.ops.len() as u64 / PASS {
        return None;
    }
    if shape.has_unknown_outcomes
        && let found @ Some(_) = ask_for_answer("used-up", || super::used_up::refute(part))
    {
        return found;
    }
    ask_for_answer("easier-history", || refute_easier(part, shape, Reduction::Repeats, steps))
}

pub(super) fn used_up(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    Ok(super::used_up::refute(asked.part).map(Answer::shown))
}

pub(super) fn without_repeats(asked: &mut Question<'_, '_>, steps: u64) -> Passes {
    Ok(refute_easier(asked.part, asked.shape, Reduction::Repeats, steps).map(Answer::shown))
}

pub(super) fn without_refusals(asked: &mut Question<'_, '_>, steps: u64) -> Passes {
    Ok(refute_easier(asked.part, asked.shape, Reduction::Refusals, steps).map(Answer::shown))
}

/// The easier part goes down the table, for a full turn at most.
fn refute_easier(part: &Part<'_>, shape: Shape<'_>, reduction: Reduction, steps: u64) -> Option<Refutation> {
    let budgets = shape.budgets;
    let ask = Ask::Within(steps.min(work::steps(budgets.full_turn)));

    easier::refute(part.history, part.ops, &[reduction], part.meter, |ops, meter| {
        let part = &Part { ops, meter, ..*part };
        let shape = Shape { is_easier: true, ..Shape::of(part, ask, budgets) };
        let decoder = &mut Decoder::new(part.history);

        match Question::new(part, decoder, shape).decide().ok()?.answer {
            Answer::Conflict(clue) => refutation::refute(part, budgets, decoder, clue).ok(),
            _ => None,
        }
    })
}

/// Checks that take about so many steps together, until one finds a violation. Those that shrink it then have no such bound.
fn until_found(
    part: &Part<'_>,
    budgets: &Budgets,
    steps: u64,
) -> impl Fn(&History, &Meter) -> (Option<bool>, u64) {
    let (violates, left) = (oracle(part.subject(), budgets), Cell::new(steps));
    move |history, meter| {
        if left.get() == 0 {
            return (None, u64::MAX / 2);
        }
        let (is_violated, steps) = violates(history, &meter.with_work(left.get()));
        left.set(if is_violated == Some(true) { u64::MAX } else { left.get().saturating_sub(steps) });
        (is_violated, steps)
    }
}

pub(super) fn windows(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    let (part, Shape { ask, budgets, is_easier, .. }) = (asked.part, asked.shape);
    super::windows::decide(part, budgets.least_window, &|decoder, ops| {
        let window = Part { ops, ..*part };
        let shape = Shape { is_window: true, is_easier, ..Shape::of(&window, ask, budgets) };
        Ok(Question::new(&window, decoder, shape).decide()?.answer)
    })
}

pub(super) fn reads_from_in_time(asked: &mut Question<'_, '_>, budget: u64) -> Passes {
    let answer = known_reads_from::by_time(asked.part, budget).map(of_search);
    asked.steps += answer.as_ref().map_or(0, |_| KNOWN * asked.part.ops.len() as u64);
    with_prefixes(asked, answer)
}

/// Adds the prefixes up to the operation that is stuck, in which the search for a small core begins.
fn with_prefixes(asked: &mut Question<'_, '_>, mut answer: Option<Answer>) -> Passes {
    if let Some(Answer::Conflict(Clue::Stuck { op: stuck, prefixes: called, .. })) = &mut answer
        && asked.shape.ask.wants_evidence()
    {
        let problem = &asked.compiled()?.problem;
        let last = problem.events.len().saturating_sub(1) as u32;
        let item = stuck.and_then(|stuck| problem.op.iter().position(|&op| op == stuck));
        *called = prefixes(problem, item.map_or(last, |item| problem.deadline[item].min(last)));
    }
    Ok(answer)
}

/// The search by process, with real time as one more order to respect.
pub(super) fn chains_in_time(asked: &mut Question<'_, '_>, budget: u64) -> Passes {
    // That search would also follow levels, which this table does not ask about.
    if levels::count(asked.part.history, asked.part.model) {
        return Ok(None);
    }

    let budget = budget.min(asked.shape.steps_for(Share::Asked));
    let answer = timed_chains::interleave(asked.part, asked.decoder, budget, None)?.with_clue();
    let is_open = answer.is_open();
    asked.steps += if is_open { budget } else { asked.part.ops.len() as u64 };
    Ok((!is_open).then_some(answer))
}

/// The complete search in real time. While it cannot get past a return, the last operations before that are checked alone, because
/// most violations show there.
pub(super) fn search(asked: &mut Question<'_, '_>, budget: u64) -> Passes {
    let (part, Shape { ask, budgets, .. }) = (asked.part, asked.shape);
    if !ask.wants_evidence() {
        let (answer, steps) = search_a_little(part, asked.compiled()?, ask, budget);
        asked.steps += steps;
        return Ok(Some(answer));
    }
    // An operation that does not fit the data type is an error, whatever else is wrong.
    asked.compiled()?;
    // This refutation is the cheapest, and the easiest to believe.
    if let shown @ Some(_) = try_ask("thin-air", || thin_air(asked, budget))? {
        return Ok(shown);
    }
    let (compiled, refutation) = (asked.compiled()?, Cell::new(None));
    let violates = &oracle(part.subject(), budgets);
    let refute_early = |event: u32, effort: u64| {
        let problem = &compiled.problem;
        let stuck = problem.op[problem.event(event as usize).0 as usize];
        leads::stuck_at(part.history, part.model, stuck);
        let found = refute_before(part, prefix(problem, event).0, stuck, effort, violates);
        let is_right = found.is_some();
        refutation.set(found);
        is_right
    };
    Ok(Some(match compiled.solve_saving(part, &refute_early, budget) {
        Ok(Searched::Found(view)) => Answer::Order(view),
        Ok(Searched::Stuck { op, event, longest, .. }) => Answer::Conflict(match refutation.take() {
            Some(core) => Clue::Shown(with_longest(core, longest)),
            None => Clue::Stuck { op: Some(op), prefixes: prefixes(&compiled.problem, event), longest },
        }),
        Err((stop, progress)) => Answer::Open(stop, progress),
    }))
}

pub(super) fn recent(asked: &mut Question<'_, '_>, budget: u64) -> Passes {
    let meter = asked.part.meter;
    // The complete search reports a limit, with its progress.
    Ok(asked.compiled()?.find_without_late_effects(budget, meter).ok().flatten().map(Answer::Order))
}

pub(super) fn factored(asked: &mut Question<'_, '_>, budget: u64) -> Passes {
    let (part, ask) = (asked.part, asked.shape.ask);
    let compiled = asked.compiled()?;
    let mut steps = 0;

    let answer = match compiled.solve_by_footprints(part.meter, budget, &mut steps) {
        Ok(None) => None,
        Ok(Some(Searched::Found(view))) => Some(Answer::Order(view)),
        // A sound counterexample keeps every write that led to the cells of the stuck operation. In a long history that is nearly all.
        Ok(Some(Searched::Stuck { op, event, longest, .. }))
            if part.ops.len() > LONG && ask.wants_evidence() =>
        {
            let ((mut operations, _), _) = prefix(&compiled.problem, event);
            operations.sort_by_rank();
            let core = Refutation::Core {
                operations,
                pending: Vec::new(),
                stuck: Some(op),
                longest: Vec::new(),
                exhausted: true,
            };
            Some(Answer::shown(with_longest(core, longest)))
        }
        Ok(Some(Searched::Stuck { op, event, longest, .. })) => Some(Answer::Conflict(Clue::Stuck {
            op: Some(op),
            prefixes: prefixes(&compiled.problem, event),
            longest,
        })),
        Err(stop) => Some(Answer::Open(stop, "in the factored search".into())),
    };
    asked.steps += steps;
    Ok(answer)
}

/// The complete search for a quick answer, and the steps that it took.
fn search_a_little(part: &Part<'_>, compiled: &Compiled<'_>, ask: Ask, steps: u64) -> (Answer, u64) {
    let budget = 4 * compiled.problem.events.len() as u64 + steps.min(part.meter.work_left());
    let nothing = |stop| Answer::Open(stop, String::new());
    if ask == Ask::View {
        // A step looks at all operations in flight. The sweep has failed on this register, so a view is unlikely anyway.
        let width = if part.kind == SpecKind::Register { compiled.problem.width as u64 } else { 0 };
        let view = compiled
            .find(budget / (1 + width / PROCESS_STEP), part.meter)
            .and_then(|view| view.ok_or(Stop::Budget));
        return (view.map_or_else(nothing, Answer::Order), budget);
    }
    let stuck = || Clue::Stuck { op: None, prefixes: Vec::new(), longest: Vec::new() };
    match compiled.exists(budget, part.meter) {
        Ok((Some(true), steps)) => (Answer::Order(Vec::new()), steps),
        Ok((Some(false), steps)) => (Answer::Conflict(stuck()), steps),
        Ok((None, steps)) => (nothing(Stop::Budget), steps),
        Err(stop) => (nothing(stop), budget),
    }
}

/// A violation among the last operations of a prefix that ends with the return of `stuck`, if so many steps find one.
fn refute_before(
    part: &Part<'_>,
    prefix: Prefix,
    stuck: OpId,
    effort: u64,
    violates: Oracle<'_>,
) -> Option<Refutation> {
    let violation = part.subject().violation(part.ops, violates);
    refute_suffix(Violation { prefixes: vec![prefix], stuck: Some(stuck), ..violation }, effort)
}

pub(super) fn subsets(asked: &mut Question<'_, '_>, _: u64) -> Passes {
    let Part { model, after, .. } = *asked.part;
    Ok(asked.part.operations().order_by_subsets(model, after).map(Answer::Order))
}

/// The incomplete search of the data type. It gives up when the steps have brought no progress.
pub(super) fn guess(asked: &mut Question<'_, '_>, steps: u64) -> Passes {
    let Part { model, after, .. } = *asked.part;
    let patience = steps.saturating_mul(HEURISTIC_STEP);
    Ok(asked.part.operations().order_in_time(model, after, patience).map(Answer::Order))
}

pub(super) fn plain(asked: &mut Question<'_, '_>, steps: u64) -> Passes {
    Ok(plain_search::decide(asked.part, asked.decoder, steps))
}
