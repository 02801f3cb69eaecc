//! Sequential consistency.
//!
//! # Definition
//! A history is *sequential* if one legal order of its operations, a view, respects program order (Lamport 1979). It needs no times.
//!
//! # Procedures
//! The model is not local, and NP-complete even if each read names its write. But most recordings are better than it asks for, or
//! violate a weaker model too. So some [`SHORTCUTS`] come first, each for a few passes. Otherwise the history is split into
//! components, which share no object, and these take [`turns`]. In its turn, a component goes down its [table](COMPONENT) until a row
//! has an answer.
//!
//! A row has a name, data types, [`premises`], a [`Share`] of the [`Budgets`], and a function in [`rows`].

mod premises;
mod registers;
mod rows;
pub(super) mod schedule;
mod table;
mod turns;

use super::judgement::CheckError;
use super::linearizable;
use super::total_order::answer::{Answer, Clue, DeadEnd};
use super::total_order::chain_search::problem::components;
use super::total_order::part::{Ask, Part};
use super::total_order::{Pace, SEARCH, Subject};
use super::work::{self, Budget, STEP};
use crate::evidence::{Refutation, Witness};
use crate::history::{History, OpId};
use crate::limits::{Meter, Purpose, search_by};
use crate::minimise::total_order::{self, Oracle, Violation};
use crate::model::Model;
use crate::sort;
use crate::spec::SpecKind::{AppendList, Bank, MultiRegister, PriorityQueue, Queue, Register, Set, Stack};
use crate::verdict::Decision;
use premises::{
    ANY_CORE, CERTAIN, EVIDENCE, FEW_COUNTERS, FITS_PLAIN_SEARCH, FITS_SOLVER, LONG, PATIENT, THREADS, TIMES,
    TINY_OR_LATER, VERSIONS, WORTH_A_PASS,
};
use rustc_hash::FxHashMap;
use table::{Question, Row, Share};

macro_rules! row {
    ($name:literal, $types:pat, $premises:expr, $share:ident, $decide:ident) => {
        Row {
            name: $name,
            types: |kind| matches!(kind, $types),
            premises: &$premises,
            share: Share::$share,
            decide: rows::$decide,
        }
    };
}

const SCHEDULE_FOR_VIEW: Row = row!("schedule", Register, [ANY_CORE], Own, schedule_for_view);

/// For the whole history, before any search.
#[rustfmt::skip]
const SHORTCUTS: &[Row] = &[
    row!("schedule",      Register, [ANY_CORE],            Short, schedule),
    row!("thread-runs",   Register, [LONG, THREADS],       Short, runs),
    row!("version-order", _,        [EVIDENCE, VERSIONS],  Own,   version_order),
    row!("linearization", _,        [TIMES, WORTH_A_PASS], Own,   linearization),
    row!("weaker-model",  Register, [EVIDENCE, LONG],      Own,   weaker),
];

/// For the whole history, in each turn.
#[rustfmt::skip]
const WHOLE: &[Row] = &[
    row!("schedule",      Register, [LONG],          Fourfold, schedule_in_turns),
    row!("thread-runs",   Register, [LONG, THREADS], Fourfold, runs),
    row!("linearization", _,        [TIMES],         Asked,    linearization_in_turns),
];

/// Once, for a component before its first turn.
const OPENING: &[Row] = &[row!("easier-history", Register, [CERTAIN, LONG], Own, simplified)];

/// For a component, or one of its objects, in each turn.
#[rustfmt::skip]
const COMPONENT: &[Row] = &[
    row!("thin-air",          _,                        [EVIDENCE],                   Own,      thin_air),
    row!("reads-from",        Register | MultiRegister, [FEW_COUNTERS],               Eighth,   reads_from),
    // A short turn of the complete search decides most histories before the incomplete ones are tried.
    row!("search-by-process", Register | MultiRegister | Bank | Set | Queue | Stack | PriorityQueue | AppendList,
                                                        [CERTAIN, PATIENT],           Short,    chains),
    row!("forced-orders",     Set | Queue | Stack | PriorityQueue | AppendList,
                                                        [CERTAIN, EVIDENCE, PATIENT], Fourfold, forced),
    row!("beam-search",       Bank | AppendList,        [CERTAIN, EVIDENCE, PATIENT], Asked,    beam),
    // The solver refutes a short history sooner than the local search fails again.
    row!("solver",            Register,                 [CERTAIN, TINY_OR_LATER],     Fourfold, solver),
    row!("local-search",      Register | MultiRegister | Set | Queue | Stack | PriorityQueue | AppendList,
                                                        [CERTAIN, EVIDENCE, PATIENT], Asked,    local),
    row!("solver",            Register,                 [CERTAIN, FITS_SOLVER],       Asked,    solver),
    row!("search-by-process", _,                        [],                           Last,     chains),
];

/// Once, for a component that is still open after its first turn.
#[rustfmt::skip]
const FLOOR: &[Row] = &[
    row!("plain-search",   _,        [FITS_PLAIN_SEARCH], Own, plain),
    row!("easier-history", Register, [CERTAIN, LONG],     Own, pieces),
];

/// Finds operations that violate a weaker model by themselves. The weaker models use this one, so the caller brings them.
pub(crate) type Weaker = fn(&History, &Meter) -> Option<Vec<OpId>>;

/// How much [work] the procedures get, and from how many operations on they pay.
pub(crate) struct Budgets {
    /// Each search in the first full turn, by the length of the history.
    pub full_turn: Budget,
    /// Each turn has this many times the work of the previous one.
    pub growth: u64,
    /// The solver and the search by process share so many turns after the first. Then the solver has no bound, and can be resumed.
    pub shared_turns: u32,
    /// A row for the whole history gets no turn after one of this length.
    pub longest_shortcut: Budget,
    /// Each search, for a caller that has another question to ask if this one is hard.
    pub quick: u64,
    /// A search that other rows follow.
    pub short_search: Budget,
    /// Forced orders, in the longest turn.
    pub forced_orders: u64,
    /// Forced orders, for each question while their violation is minimised.
    pub forced_orders_again: u64,
    /// More than a textbook search does in ten milliseconds.
    pub plain_search: u64,
    /// A component of at most so many operations gets a shorter turn first. Only a longer history gets the schedule.
    pub few_operations: usize,
    pub pace: Pace,
    pub linearization: linearizable::Budgets,
}

pub(crate) const BUDGETS: Budgets = Budgets {
    full_turn: Budget { fixed: STEP << 16, each: 4 * STEP },
    growth: 4,
    shared_turns: 2,
    longest_shortcut: Budget { fixed: STEP << 20, each: STEP << 10 },
    quick: 20_000 * STEP,
    short_search: Budget { fixed: STEP << 10, each: STEP },
    forced_orders: STEP << 22,
    forced_orders_again: STEP << 18,
    plain_search: STEP << 17,
    few_operations: 512,
    pace: Pace::DEFAULT,
    linearization: linearizable::BUDGETS,
};

/// The verdict, and its method for the report.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    subject: Subject<'_>,
    weaker: Option<Weaker>,
    budgets: &Budgets,
) -> Result<(Decision, &'static str), CheckError> {
    Ok((answer(subject, weaker, budgets)?.verdict(Witness::View), SEARCH))
}

fn answer(
    subject: Subject<'_>,
    weaker: Option<Weaker>,
    budgets: &Budgets,
) -> Result<Answer<Refutation>, CheckError> {
    debug_assert_eq!(subject.model, Model::Sequential);
    let no_ties = FxHashMap::default();
    let whole = subject.part(&[], &no_ties, &budgets.pace);
    let mut question = Question { weaker, ..Question::new(whole, Ask::Verdict, budgets) };
    if let Some(answer) = question.put_to(SHORTCUTS)? {
        return Ok(answer.map_conflict(|clue| refute(whole, clue, budgets)));
    }

    let mut components = components(subject.history, subject.kind);
    sort::by(&mut components, |a, b| a.len().cmp(&b.len()));
    turns::run(whole, &components, budgets)
}

/// Decides typed calls. They have no history, so only the complete search applies.
pub(crate) fn decide_typed(search: impl FnOnce() -> Answer<DeadEnd>) -> Answer<DeadEnd> {
    search_by("search-by-process", |answer: &Answer<_>| !answer.is_open(), search)
}

/// Whether a history is violated (`None` if a few steps do not decide it, or it does not fit), and about how many steps that took.
pub(crate) fn violates(subject: Subject<'_>, budgets: &Budgets) -> (Option<bool>, u64) {
    let no_ties = FxHashMap::default();
    let whole = subject.part(&[], &no_ties, &budgets.pace);
    if let Ok(Some(answer)) = Question::new(whole, Ask::Existence, budgets).put_to(SHORTCUTS) {
        return (Some(matches!(answer, Answer::Conflict(_))), subject.history.len() as u64);
    }

    let mut steps = 0;
    for ops in &components(subject.history, subject.kind) {
        let mut question = Question::new(Part { ops, ..whole }, Ask::Existence, budgets);
        let answer = question.decide();
        steps += 2 * ops.len() as u64 + question.steps;

        match answer {
            Ok(Answer::Order(_)) => {}
            Ok(Answer::Conflict(_)) => return (Some(true), steps),
            _ => return (None, steps + work::steps(budgets.quick)),
        }
    }
    (Some(false), steps)
}

/// A witness, if a few steps find one. Meant for callers that can try something else otherwise.
pub(crate) fn find(subject: Subject<'_>, budgets: &Budgets) -> Option<Witness> {
    let no_ties = FxHashMap::default();
    let whole = subject.part(&[], &no_ties, &budgets.pace);
    if let Some(answer) = Question::new(whole, Ask::View, budgets).put_to(&[SCHEDULE_FOR_VIEW]).ok()? {
        return answer.order().map(Witness::View);
    }

    let mut view = Vec::new();
    for ops in &components(subject.history, subject.kind) {
        let part = subject.part(ops, &no_ties, &budgets.pace);
        view.extend(Question::new(part, Ask::View, budgets).decide().ok()?.order()?);
    }
    Some(Witness::View(view))
}

/// The evidence that a part is violated: a small core wherever possible.
fn refute(part: Part<'_>, clue: Clue, budgets: &Budgets) -> Refutation {
    let subject = part.subject();
    let oracle: Oracle<'_> = &|history, meter| {
        let purpose = Purpose { wants_small_evidence: false, ..meter.purpose() };
        let meter = &meter.with_work(meter.work_left()).for_purpose(purpose);
        violates(Subject { history, meter, ..subject }, budgets)
    };

    match clue {
        Clue::Shown(refutation) => refutation,
        Clue::Among(ops) => total_order::refute(subject.violation(&ops, oracle)),
        Clue::Stuck { op: stuck, longest, .. } => {
            total_order::refute(Violation { stuck, longest, ..subject.violation(part.ops, oracle) })
        }
        _ => unreachable!("only procedures in real time give the other clues"),
    }
}
