//! Which procedure decides a part, within which budget, and why in this order.
//!
//! # Linearizable and strict: a part is an object
//! 1. [`by_data_type`]: log-linear, and what it says is final. Nothing else is as fast; but each data type has its premises
//!    (values that do not repeat, for most), and where they do not hold it says nothing.
//! 2. [`greedy`]: one pass over a short register. [`hard::sweep`]: one pass over any register, which keeps the best few choices.
//!    Where it gets stuck, the last operations are judged alone.
//! 3. [`windows`]: a long register is cut where it is known what it holds. What is left of the problem is many short
//!    ones, side by side; in a window, values may be unique that are not in the history, so each begins at step 1.
//! 4. [`known_reads_from`]: where nearly each read can have read from one write alone, a choice draws all its consequences.
//!    That decides transactions on several keys, in which the next search is lost.
//! 5. [`interval_search`]: everything else. It is complete, and exponential in the operations in flight.
//!
//! # Sequential: a part is a component, which shares no object with the others
//! 1. [`known_reads_from`], where program order stands for time.
//! 2. [`chain_search`]: the complete search, over how far each process has come.
//!
//! Both complete searches get a short turn first. If that does not decide, [`hard`] asks the incomplete procedures before the long turn.
//!
//! # Budgets
//! A [verdict](Ask::Verdict) may take whatever the limits allow; where several parts wait for theirs, they take
//! [turns](super::turns). A caller that has another question to ask if this one is hard
//! (is a smaller part still violated? does a stronger model hold?) asks for [existence](Ask::Existence) or a
//! [view](Ask::View), and each search gets [`FEW`] steps, and some for each operation. Steps are counted, so what is
//! found depends neither on the clock nor on the number of threads.

mod hard;

use super::answer::{Answer, DeadEnd};
use super::compiled::Compiled;
use super::interval_search::portfolio::Searched;
use super::part::{Ask, Clue, Part, keeps_order};
use super::{by_data_type, chain_search, greedy, known_reads_from, thin_air, windows};
use crate::engine::judgement::CheckError;
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop, ask_for_answer, search_by, try_ask};
use crate::minimise::total_order;
use crate::model::Model;
use crate::problem::interval;
use crate::problem::leases::end_by_themselves;
use crate::problem::parts;
use crate::problem::prefixes::{Prefix, prefixes};
use crate::spec::{Decoder, SpecKind, kept, object_of};
use crate::sync;
use by_data_type::Decision;
use rustc_hash::FxHashMap;
use std::cell::Cell;

/// Steps of a search for callers that have another question to ask.
pub(super) const FEW: u64 = 20_000;
/// What an operation takes where reads-from is known, in steps of the other searches.
const KNOWN: u64 = 16;
/// A part of so many operations is searched in no time.
const SHORT: usize = if cfg!(test) { 8 } else { 40 };

/// By which procedure a part was decided, as reports name it.
pub(crate) const DIRECT: &str = "monitor";
/// The other ones.
pub(crate) const SEARCH: &str = "search";

/// What a part came to.
pub(super) struct Decided {
    pub told: Answer<Clue>,
    pub method: &'static str,
    /// About so many steps of searches were taken.
    pub steps: u64,
}

impl Decided {
    fn by_search(told: Answer<Clue>, steps: u64) -> Self {
        Self { told, method: SEARCH, steps }
    }
}

/// How many steps a search may take.
fn budget(ask: Ask) -> u64 {
    match ask {
        Ask::Verdict => u64::MAX,
        Ask::Within(budget) => budget,
        _ => FEW,
    }
}

/// Decides a part of a history by linearizable or strict: see the module.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn decide(part: &Part<'_>, decoder: &mut Decoder<'_>, ask: Ask) -> Result<Decided, CheckError> {
    if part.is_in_doubt() {
        return in_one_search(part, decoder, ask);
    }
    if let Some(told) = directly(part, decoder, ask) {
        return Ok(Decided { told, method: DIRECT, steps: 0 });
    }
    // Views are made over into certificates of weaker models. Those of short parts stay as a search gives them.
    if ask != Ask::View
        && let Some(view) = ask_for_answer("greedy", || greedy::view(part, decoder))
    {
        return Ok(Decided::by_search(Answer::Order(view), 0));
    }
    if (ask.wants_evidence() || part.ops.len() > SHORT)
        && let Some(told) = hard::sweep(part, decoder, ask, violates)
    {
        return Ok(Decided::by_search(told, 0));
    }
    if ask.wants_evidence() {
        let in_window = |decoder: &mut Decoder<'_>, ops: &[OpId]| {
            let window = Part { ops, ..*part };
            match directly(&window, decoder, ask) {
                Some(told) => Ok(told),
                None => in_one_piece(&window, decoder, ask).map(|decided| decided.told),
            }
        };
        if let Some(told) = try_ask("windows", || windows::decide(part, &in_window))? {
            return Ok(Decided::by_search(told, 0));
        }
    }
    in_one_piece(part, decoder, ask)
}

/// Steps 4 and 5.
fn in_one_piece(part: &Part<'_>, decoder: &mut Decoder<'_>, ask: Ask) -> Result<Decided, CheckError> {
    let budget = budget(ask);
    if let Some(found) = ask_for_answer("reads-from-in-time", || known_reads_from::by_time(part, budget)) {
        let mut told = told(found);
        if let Answer::Conflict(Clue::Stuck { op, prefixes, .. }) = &mut told
            && ask.wants_evidence()
        {
            *prefixes = prefixes_of(part, decoder, *op)?;
        }
        return Ok(Decided::by_search(told, KNOWN * part.ops.len() as u64));
    }
    in_one_search(part, decoder, ask)
}

/// Step 5.
fn in_one_search(part: &Part<'_>, decoder: &mut Decoder<'_>, ask: Ask) -> Result<Decided, CheckError> {
    let compiled = Compiled::new(part, decoder)?;
    let is_answer = |told: &Answer<Clue>| !matches!(told, Answer::Open(..));
    if !ask.wants_evidence() {
        return Ok(search_by(
            "search",
            |decided: &Decided| is_answer(&decided.told),
            || search_a_little(part, &compiled, ask),
        ));
    }
    let complete = |budget| Ok(search_by("search", is_answer, || search(part, &compiled, budget)));
    Ok(Decided::by_search(hard::around(part, budget(ask), &complete)?, 0))
}

/// What is told without a search; `None` = one must tell.
fn directly(part: &Part<'_>, decoder: &mut Decoder<'_>, ask: Ask) -> Option<Answer<Clue>> {
    let Part { history, kind, model, ops, after, meter } = *part;
    // What comes back to the front of a queue is nothing that its procedures know.
    if kind == SpecKind::Queue && end_by_themselves(history) {
        return None;
    }
    let bytes = ops.len() * by_data_type::BYTES;
    let nothing = |stop| Some(Answer::Open(stop, "nothing done yet".into()));
    if let Err(stop) = meter.check() {
        return nothing(stop);
    }
    if let Err(stop) = meter.charge(bytes) {
        meter.refund(bytes);
        return nothing(stop);
    }
    // A transaction that contradicts itself is told before anything is built on it.
    if kind == SpecKind::MultiRegister
        && let Some(torn) = thin_air::find(history, kind, ops)
    {
        meter.refund(bytes);
        return Some(Answer::Conflict(Clue::Shown(torn)));
    }
    let touches = !after.is_empty() && ops.iter().any(|op| after.contains_key(op));
    let mut decision = if touches {
        ask_for_answer("ties", || by_data_type::touching::decide(decoder, model, kind, ops, after, meter))
    } else {
        None
    };
    if decision.is_none() {
        // That may join several objects.
        let object = |op: &OpId| object_of(history, kind, *op);
        let is_joined = touches && ops.iter().any(|op| object(op) != object(&ops[0]));
        decision =
            if is_joined { None } else { by_data_type::decide(decoder, model, kind, ops, after, meter) };
    }
    meter.refund(bytes);
    match decision? {
        Decision::View(view) if touches && !keeps_order(&view, after) => None,
        Decision::View(view) => Some(Answer::Order(view)),
        // Short ones are searched: that finds a core which can be verified.
        Decision::Doubt(_) if !ask.wants_evidence() || ops.len() <= SHORT => None,
        Decision::Doubt(doubted) => {
            let doubted_part = history.subset(&doubted, &[]);
            let is_right = violates(&doubted_part, kind, model, meter).0 == Some(true);
            is_right.then_some(Answer::Conflict(Clue::Decided(Decision::Doubt(doubted))))
        }
        decision => Some(Answer::Conflict(Clue::Decided(decision))),
    }
}

/// What was called before an operation returned.
fn prefixes_of(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    stuck: Option<OpId>,
) -> Result<Vec<Prefix>, CheckError> {
    let Compiled { problem, .. } = Compiled::new(part, decoder)?;
    let last = problem.events.len().saturating_sub(1) as u32;
    let item = stuck.and_then(|stuck| problem.op.iter().position(|&op| op == stuck));
    Ok(prefixes(&problem, item.map_or(last, |item| problem.deadline[item].min(last))))
}

/// The complete search, until it has the answer or the budget is used up. While it cannot get past a return, the last
/// operations before that are judged by themselves: most violations show there.
fn search(part: &Part<'_>, compiled: &Compiled, budget: u64) -> Answer<Clue> {
    let Part { history, kind, ops, .. } = *part;
    // The cheapest refutation first, and the one that is easiest to believe.
    if let Some(thin_air) = thin_air::find(history, kind, ops) {
        return Answer::Conflict(Clue::Shown(thin_air));
    }
    let problem = &compiled.problem;
    let refutation = Cell::new(None);
    let refute_early = |event: u32, effort: u64| {
        let found = hard::refute_before(part, problem, event, effort, violates);
        let is_right = found.is_some();
        refutation.set(found);
        is_right
    };
    match compiled.solve_saving(part, &refute_early, budget) {
        Ok(Searched::Found(view)) => Answer::Order(view),
        Ok(Searched::Stuck { op, event, longest, .. }) => Answer::Conflict(match refutation.take() {
            Some(core) => Clue::Shown(total_order::with_longest(core, longest)),
            None => Clue::Stuck { op: Some(op), prefixes: prefixes(problem, event), longest },
        }),
        Err((stop, progress)) => Answer::Open(stop, progress),
    }
}

/// The complete search within a budget.
fn search_a_little(part: &Part<'_>, compiled: &Compiled, ask: Ask) -> Decided {
    let budget = 4 * compiled.problem.events.len() as u64 + FEW;
    let nothing = |stop| Answer::Open(stop, String::new());
    if ask == Ask::View {
        let view = compiled.find(budget, part.meter);
        let told =
            view.map_or_else(nothing, |view| view.map_or_else(|| nothing(Stop::Budget), Answer::Order));
        return Decided::by_search(told, budget);
    }
    let stuck = || Clue::Stuck { op: None, prefixes: Vec::new(), longest: Vec::new() };
    match compiled.exists(budget, part.meter) {
        Ok((Some(true), steps)) => Decided::by_search(Answer::Order(Vec::new()), steps),
        Ok((Some(false), steps)) => Decided::by_search(Answer::Conflict(stuck()), steps),
        Ok((None, steps)) => Decided::by_search(nothing(Stop::Budget), steps),
        Err(stop) => Decided::by_search(nothing(stop), budget),
    }
}

/// Decides a component by sequential: see the module.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn interleave(part: &Part<'_>, ask: Ask) -> Result<Answer<Clue>, CheckError> {
    if ask.wants_evidence()
        && let Some(thin_air) = thin_air::find(part.history, part.kind, part.ops)
    {
        return Ok(Answer::Conflict(Clue::Shown(thin_air)));
    }
    // Each choice where reads-from is known draws its consequences: it takes as long as several of the other search's.
    let budget = budget(ask);
    let choices = if budget == u64::MAX { budget } else { budget / 8 };
    if let Some(outcome) = ask_for_answer("reads-from", || known_reads_from::by_process(part, choices)) {
        return Ok(told(outcome));
    }
    let is_answer = |told: &Result<_, _>| matches!(told, Ok(Answer::Order(_) | Answer::Conflict(_)));
    let complete = |budget| {
        search_by("search-by-process", is_answer, || Ok(told(chain_search::interleave(part, budget)?)))
    };
    if ask.wants_evidence() { hard::around(part, budget, &complete) } else { complete(budget) }
}

/// What a search that respects the order of each process came to.
pub(super) fn told(outcome: Result<Answer<DeadEnd>, Stop>) -> Answer<Clue> {
    outcome
        .unwrap_or_else(|reason| Answer::Open(reason, "before the search of a view began".into()))
        .map_conflict(|DeadEnd { op, longest }| Clue::Stuck { op, prefixes: Vec::new(), longest })
}

/// One view of everything that respects time and program order, if few steps find one: most recordings are better than
/// sequential asks for, and to know that is easier.
pub(super) fn linearization(history: &History, kind: SpecKind, meter: &Meter) -> Option<Vec<OpId>> {
    if !history.is_timed() || history.has_latest() {
        return None;
    }
    ask_for_answer("linearization", || linearized(history, kind, meter))
}

fn linearized(history: &History, kind: SpecKind, meter: &Meter) -> Option<Vec<OpId>> {
    let model = Model::Linearizable;
    let parts = parts::split(history, model, &|op| kept(history, kind, op));
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
        match decide(&part, decoder, Ask::View) {
            Ok(Decided { told: Answer::Order(view), .. }) => Ok(view),
            _ => Err(()),
        }
    };
    let views = sync::try_map_with(parts.len(), || Decoder::new(history), view).ok()?;
    Some(parts::merge(&views, |op| interval(history, model, op).0))
}

/// Whether a history is violated (`None` where few steps do not tell, or it does not fit), and about how many that took.
pub(super) fn violates(
    history: &History,
    kind: SpecKind,
    model: Model,
    meter: &Meter,
) -> (Option<bool>, u64) {
    let mut steps = 0;
    if model == Model::Sequential {
        if history.len() > SHORT && linearization(history, kind, meter).is_some() {
            return (Some(false), history.len() as u64);
        }
        for ops in chain_search::problem::components(history, kind) {
            steps += 2 * ops.len() as u64;
            let part = Part { history, kind, model, ops: &ops, after: &FxHashMap::default(), meter };
            match interleave(&part, Ask::Existence) {
                Ok(Answer::Order(_)) => {}
                Ok(Answer::Conflict(_)) => return (Some(true), steps),
                _ => return (None, steps + FEW),
            }
        }
        return (Some(false), steps);
    }
    let parts = parts::split(history, model, &|op| kept(history, kind, op));
    let mut decoder = Decoder::new(history);
    for part in 0..parts.len() {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
        let Ok(decided) = decide(&part, &mut decoder, Ask::Existence) else { return (None, steps) };
        steps += decided.steps;
        match decided.told {
            Answer::Order(_) => {}
            Answer::Conflict(_) => return (Some(true), steps),
            Answer::Open(..) => return (None, steps),
        }
    }
    (Some(false), steps)
}
