//! Linearizable and strict consistency.
//!
//! # Definition
//! A history is *linearizable* if one legal order of its operations, a view, respects program order and real time: an operation that
//! ended before another one began comes first (Herlihy & Wing 1990). It is *strict* if a view respects program order and the order of
//! the starts. That is linearizability with each interval shrunk to its start, so the same procedures decide both.
//!
//! # Procedures
//! The models are local: a history is split into objects, and these parts take [`turns`]. In its turn, a part goes down the
//! [table](procedures) of its data type until a row has an answer. Cheap procedures come first. The complete search comes last, and
//! always answers unless a limit or its [budget](Budgets) ends it. [`refutation`] turns a conflict into a small core.
//!
//! A row has a name, [`premises`], a [`Share`] of the budgets, and a function in [`rows`].

mod by_key;
mod compiled;
pub(super) mod factored;
pub(super) mod in_doubt;
mod levels;
pub(super) mod nearly;
mod premises;
pub(super) mod refutation;
mod rows;
pub(super) mod shape;
pub(super) mod table;
pub(super) mod timed_chains;
mod turns;
mod used_up;
mod windows;

use super::heuristic::Stretches;
use super::judgement::CheckError;
use super::monitors::SuspectKeys;
use super::total_order::answer::Answer;
use super::total_order::part::Ask;
use super::total_order::{DIRECT, Pace, Subject};
use super::work::{Budget, STEP};
use crate::evidence::{Refutation, View, Witness};
use crate::history::{History, KeyId, MicroOp, OpId};
use crate::limits::{Meter, ask_for_answer};
use crate::model::Model;
use crate::spec::{Decoder, Scope, SpecKind};
use crate::verdict::Decision;
use crate::{problem, sync};
use premises::{
    CERTAIN, COARSE, EVIDENCE, FITS_PLAIN_SEARCH, FIXED_ORDER, FOOTPRINTS, LONG, MANY, NO_TIES, ONE_OBJECT,
    PATIENT, SPREAD, TIES, TIMEOUTS, UNKNOWN_OUTCOMES, UNREDUCED, WHOLE, WORTH_A_PASS,
};
use shape::Share::{self, Asked, Brief, Direct, Lengthy, OnePass, Short};
use table::Search::{Complete, Factored, Recent};
use table::{Row, row};

/// The procedures for a data type, in the order in which they are asked.
fn procedures(kind: SpecKind) -> &'static [Row] {
    match kind {
        SpecKind::Register => REGISTER,
        SpecKind::MultiRegister => TRANSACTIONS,
        SpecKind::Stack => STACK,
        SpecKind::Bank => BANK,
        SpecKind::Counter => &const { monitored("direct-counter") },
        SpecKind::Set => &const { monitored("direct-set") },
        SpecKind::Queue => &const { paired("direct-queue") },
        SpecKind::AppendList => &const { monitored("direct-list") },
        SpecKind::PriorityQueue => &const { paired("direct-priority-queue") },
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::Semaphore => {
            &const { monitored("direct-lock") }
        }
        SpecKind::Bag | SpecKind::AtLeastOnce => &const { monitored("direct-bag") },
        SpecKind::Ids | SpecKind::GrowingIds => &const { monitored("direct-ids") },
        SpecKind::Custom => &BY_NAME[1..],
        _ if kind.definition().is_some() => BY_NAME,
        _ => &[TOUCHING, BY_PROCESS, COMPLETE],
    }
}

#[rustfmt::skip]
const REGISTER: &[Row] = &[
    TOUCHING,
    // Log-linear and final, unless values repeat.
    row("direct-register",    &[CERTAIN, ONE_OBJECT],                      Direct,  rows::direct),
    row("sweep",              &[CERTAIN, WHOLE, ONE_OBJECT, WORTH_A_PASS], OnePass, rows::sweep),
    // In a window, values may be unique that repeat in the history. So each window begins at the top of this table.
    row("windows",            &[CERTAIN, WHOLE, NO_TIES, LONG, EVIDENCE],  OnePass, rows::windows),
    row("ties",               &[CERTAIN, TIES, SPREAD],                    Asked,   by_key::decide),
    row("reads-from-in-time", &[CERTAIN],                                  Asked,   rows::reads_from_in_time),
    // The monitor takes this part, so it costs less than any search.
    row("easier-history",     &[MANY, EVIDENCE, UNREDUCED],                Asked,   rows::without_repeats),
    BY_PROCESS,
    // A short turn of the complete search decides most histories before an incomplete one is tried.
    row("search",             &[CERTAIN, EVIDENCE, PATIENT],               Short,   rows::search),
    row("used-up",            &[CERTAIN, ONE_OBJECT, MANY, TIMEOUTS],      OnePass, rows::used_up),
    row("easier-history",     &[MANY, EVIDENCE, PATIENT, UNREDUCED],       Asked,   rows::without_refusals),
    row("local-search",       &[CERTAIN, EVIDENCE, PATIENT],               Asked,   rows::guess),
    COMPLETE,
];

#[rustfmt::skip]
const TRANSACTIONS: &[Row] = &[
    row("thin-air",           &[CERTAIN],                    Direct, rows::thin_air),
    TOUCHING,
    // This decides transactions on several keys, in which the complete search is lost.
    row("reads-from-in-time", &[CERTAIN],                    Asked,  rows::reads_from_in_time),
    BY_PROCESS,
    row("search",             &[CERTAIN, EVIDENCE, PATIENT], Short,  rows::search),
    row("factored-search",    &[CERTAIN, EVIDENCE, PATIENT], Brief,  rows::factored),
    row("local-search",       &[CERTAIN, EVIDENCE, PATIENT], Asked,  rows::guess),
    COMPLETE,
];

#[rustfmt::skip]
const STACK: &[Row] = &[
    // The pairing of repeated values can take seconds where a local search is quick, so that comes after a short turn.
    row("direct-stack", &[CERTAIN, NO_TIES, EVIDENCE, PATIENT], Direct, rows::direct_briefly),
    row("local-search", &[CERTAIN, NO_TIES, EVIDENCE, PATIENT], Asked,  rows::guess),
    TOUCHING,
    row("direct-stack", &[CERTAIN, ONE_OBJECT],                 Direct, rows::direct),
    BY_PROCESS,
    row("local-search", &[CERTAIN, TIES, EVIDENCE, PATIENT],    Asked,  rows::guess),
    COMPLETE,
];

#[rustfmt::skip]
const BANK: &[Row] = &[
    TOUCHING,
    BY_PROCESS,
    // The complete search keeps every subset of the running transfers, with a state that is slow to compute.
    row("subset-search", &[CERTAIN],                    OnePass, rows::subsets),
    row("search",        &[CERTAIN, EVIDENCE, PATIENT], Short,   rows::search),
    row("beam-search",   &[CERTAIN, EVIDENCE, PATIENT], Asked,   rows::guess),
    COMPLETE,
];

/// Types whose calls go by name. User-defined types skip the first row. Typed calls have no history, and get only the typed rows.
#[rustfmt::skip]
const BY_NAME: &[Row] = &[
    row("direct-calls",    &[CERTAIN, ONE_OBJECT],                          Direct,  rows::direct),
    TOUCHING,
    BY_PROCESS,
    // Exact, and nearly linear while few concurrent operations touch the same cells. Otherwise it gives up soon.
    row("factored-search", &[CERTAIN, FOOTPRINTS],                          Brief,   rows::factored).typed(Factored),
    row("search",          &[CERTAIN, FOOTPRINTS, EVIDENCE, PATIENT],       Short,   rows::search).typed(Complete),
    // Gives up where it stalls.
    row("recent-search",   &[CERTAIN, UNKNOWN_OUTCOMES, EVIDENCE, PATIENT], Asked,   rows::recent).typed(Recent),
    row("factored-search", &[CERTAIN, FOOTPRINTS, EVIDENCE, PATIENT],       Lengthy, rows::factored).typed(Factored),
    COMPLETE,
];

/// A type that has a monitor, and no other procedure of its own.
const fn monitored(name: &'static str) -> [Row; 4] {
    [TOUCHING, row(name, &[CERTAIN, ONE_OBJECT, FIXED_ORDER], Direct, rows::direct), BY_PROCESS, COMPLETE]
}

/// A container whose monitor searches where values repeat. That search takes turns with the complete one.
#[rustfmt::skip]
const fn paired(name: &'static str) -> [Row; 6] {
    [
        TOUCHING,
        row(name,     &[CERTAIN, NO_TIES, FIXED_ORDER, EVIDENCE, PATIENT], Direct, rows::direct_for_a_turn),
        row("search", &[CERTAIN, NO_TIES, FIXED_ORDER, EVIDENCE, PATIENT], Short,  rows::search),
        row(name,     &[CERTAIN, ONE_OBJECT, FIXED_ORDER],                 Direct, rows::direct),
        BY_PROCESS,
        COMPLETE,
    ]
}

/// The monitors, where program order adds to real time.
const TOUCHING: Row = row("ties", &[CERTAIN, TIES, FIXED_ORDER], Direct, rows::ties);
/// For the searches in real time, all operations of one tick are in flight. This one sees only the next of each process.
const BY_PROCESS: Row = row("search-by-process", &[CERTAIN, COARSE], Short, rows::chains_in_time);
const COMPLETE: Row = row("search", &[], Share::Last, rows::search).typed(Complete);
/// Asked once, about a part that is still open after its first turn.
const FLOOR: Row = row("plain-search", &[CERTAIN, FITS_PLAIN_SEARCH], Share::Floor, rows::plain);

/// How much [work](super::work) the procedures get, and from how many operations on they pay.
pub(crate) struct Budgets {
    /// Each search in the first turn, by the longest part. It gets at most a full turn.
    pub opening_turn: Budget,
    /// Enough to look for a violation in the last operations before a dead end.
    pub full_turn: u64,
    /// Each turn has this many times the work of the previous one.
    pub growth: u64,
    /// Each search, for a caller that has another question to ask if this one is hard.
    pub quick: u64,
    /// A search that other rows follow.
    pub short_search: Budget,
    /// The first factored search, beyond what its progress earns. It must not delay the general searches.
    pub brief_factored: u64,
    /// The second one.
    pub lengthy_factored: u64,
    /// More than a textbook search does in ten milliseconds.
    pub plain_search: u64,
    /// A monitor that other rows follow. Some monitors search where values repeat.
    pub short_monitor: Budget,
    /// The first turn of the pairing of a queue. It is enough for nearly all consistent histories.
    pub pairing_turn: Budget,
    /// A monitor that is asked whether a view exists, or that only explains a verdict.
    pub monitor_for_existence: Budget,
    /// A monitor that is asked for a quick view.
    pub monitor_for_view: Budget,
    /// A part of so many operations is searched in no time.
    pub few_operations: usize,
    /// Windows of fewer operations cost more to prepare than to check.
    pub least_window: usize,
    pub stretches: Stretches,
    pub pace: Pace,
}

pub(crate) const BUDGETS: Budgets = Budgets {
    opening_turn: Budget { fixed: (STEP << 14) + STEP, each: 8 * STEP },
    full_turn: STEP << 16,
    growth: 16,
    quick: 20_000 * STEP,
    short_search: Budget { fixed: STEP << 14, each: 8 * STEP },
    brief_factored: STEP << 16,
    lengthy_factored: STEP << 25,
    plain_search: STEP << 17,
    short_monitor: Budget { fixed: STEP << 12, each: 2 * STEP },
    pairing_turn: Budget { fixed: STEP << 18, each: 32 * STEP },
    monitor_for_existence: Budget { fixed: 40_000 * STEP, each: 32 * STEP },
    monitor_for_view: Budget { fixed: 160_000 * STEP, each: 256 * STEP },
    few_operations: 40,
    least_window: 1 << 9,
    stretches: Stretches { length: 1 << 15, least_overlap: 1 << 9, overlap_each: 20 },
    pace: Pace::DEFAULT,
};

/// Whether one pass over the columns shows that registers are linearizable. It comes before all else if no witness is wanted.
///
/// # Errors
/// If the model does not apply.
pub(crate) fn holds_by_columns(
    history: &History,
    model: Model,
    named: Option<SpecKind>,
    meter: &Meter,
) -> Result<bool, CheckError> {
    Ok(model == Model::Linearizable
        && named.is_none_or(|kind| kind == SpecKind::Register)
        && problem::fit::data_type(history, model.on(history), named)? == SpecKind::Register
        && ask_for_answer("columns", || SuspectKeys::of(history, meter).filter(Vec::is_empty)).is_some())
}

/// The verdict, and its method for the report.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    subject: Subject<'_>,
    budgets: &Budgets,
) -> Result<(Decision, &'static str), CheckError> {
    if problem::levels::count(subject.history, subject.model) {
        return levels::decide(subject, budgets);
    }
    if in_doubt::applies(subject)
        && let Some(witness) = find(subject, budgets)
    {
        return Ok((Decision::Consistent(witness), DIRECT));
    }
    decide_in_turns(subject, budgets)
}

/// Like [`decide`], by the tables alone: it ignores levels, and makes no guess about operations that a crash ended.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide_in_turns(
    subject: Subject<'_>,
    budgets: &Budgets,
) -> Result<(Decision, &'static str), CheckError> {
    let (answer, method) = turns::run(subject, u64::MAX, budgets)?;
    Ok((answer.verdict(|views| witness(subject, views)), method))
}

/// The answer of a few turns, with one view of everything. A linearizable history satisfies many other models.
pub(crate) fn attempt(subject: Subject<'_>, budgets: &Budgets) -> Option<Answer<Refutation>> {
    let most = budgets.full_turn * budgets.growth * (1 + subject.history.len() as u64 / 512);
    attempt_within(subject, most, budgets)
}

/// The same without turns of more than `most` work.
pub(crate) fn attempt_within(
    subject: Subject<'_>,
    most: u64,
    budgets: &Budgets,
) -> Option<Answer<Refutation>> {
    if !subject.history.is_timed() || subject.history.has_latest() {
        return None;
    }

    let (answer, _) = turns::run(subject, most, budgets).ok()?;
    Some(answer.map_order(|views| subject.merge(&views)))
}

/// Whether a history is violated (`None` if a few steps do not decide it, or it does not fit), and about how many steps that took.
pub(crate) fn violates(subject: Subject<'_>, budgets: &Budgets) -> (Option<bool>, u64) {
    match problem::levels::count(subject.history, subject.model) {
        true => levels::violates(subject, budgets),
        false => violates_in_time(subject, budgets),
    }
}

/// Tells the same about smaller histories, for those who minimise a violation. It ignores levels.
pub(crate) fn oracle(
    subject: Subject<'_>,
    budgets: &Budgets,
) -> impl Fn(&History, &Meter) -> (Option<bool>, u64) {
    move |history, meter| violates_in_time(Subject { history, meter, ..subject }, budgets)
}

fn violates_in_time(subject: Subject<'_>, budgets: &Budgets) -> (Option<bool>, u64) {
    let parts = subject.split();
    let mut decoder = Decoder::new(subject.history);
    let mut steps = 0;

    for part in 0..parts.len() {
        let part = subject.part(parts.get(part), &parts.after, &budgets.pace);
        let Ok(decided) = table::decide(&part, &mut decoder, Ask::Existence, budgets) else {
            return (None, steps);
        };
        steps += decided.steps;

        match decided.answer {
            Answer::Order(_) => {}
            Answer::Conflict(_) => return (Some(true), steps),
            Answer::Open(..) => return (None, steps),
        }
    }
    (Some(false), steps)
}

/// A witness, if a few steps find one. Meant for callers that can try something else otherwise.
pub(crate) fn find(subject: Subject<'_>, budgets: &Budgets) -> Option<Witness> {
    let find_in = |history: &History| {
        let subject = Subject { history, ..subject };
        Some(witness(subject, find_views(subject, budgets)?))
    };
    if in_doubt::applies(subject) {
        in_doubt::guess(subject.history, find_in)
    } else {
        find_in(subject.history)
    }
}

/// A view of each part, if a few steps find them.
pub(crate) fn find_views(subject: Subject<'_>, budgets: &Budgets) -> Option<Vec<Vec<OpId>>> {
    let parts = subject.split();
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let part = subject.part(parts.get(part), &parts.after, &budgets.pace);
        table::decide(&part, decoder, Ask::View, budgets).map_err(drop)?.answer.order().ok_or(())
    };
    sync::try_map_with(parts.len(), || Decoder::new(subject.history), view).ok()
}

/// One view, or one for each key where every part has one key of its own.
fn witness(subject: Subject<'_>, mut views: Vec<Vec<OpId>>) -> Witness {
    if views.len() <= 1 {
        return Witness::View(views.pop().unwrap_or_default());
    }

    if subject.kind.scope() == Scope::Key
        && let Ok(keys) = sync::try_map(views.len(), |at| only_key(subject.history, &views[at]).ok_or(()))
    {
        let views = views.into_iter().zip(keys);
        let views = views.map(|(order, key)| View { process: None, key: Some(key), order });
        return Witness::Views(views.collect());
    }
    Witness::View(subject.merge(&views))
}

/// The key that each of these operations uses, if they use nothing else.
fn only_key(history: &History, ops: &[OpId]) -> Option<KeyId> {
    let key = history.micros(*ops.first()?).next()?.key()?;
    let uses_only_it = |&op: &OpId| {
        let mut keys = history.micros(op).map(MicroOp::key);
        keys.next() == Some(Some(key)) && keys.all(|other| other == Some(key))
    };
    ops.iter().all(uses_only_it).then_some(key)
}

/// Whether the complete search finds the history consistent, if a few steps decide it. The tests of other procedures compare with
/// this result.
///
/// # Panics
/// If the history does not fit the data type.
#[cfg(test)]
pub(crate) fn search_alone(history: &History, model: Model, kind: SpecKind) -> Option<bool> {
    let meter = Meter::unlimited();
    let subject = Subject { history, kind, model, meter: &meter };
    let (parts, mut decoder, mut is_told) = (subject.split(), Decoder::new(history), true);
    for part in 0..parts.len() {
        let part = subject.part(parts.get(part), &parts.after, &super::tests::small::PACE);
        let compiled = compiled::Compiled::new(&part, &mut decoder).expect("fits");
        match compiled.exists(1 << 14, &meter) {
            Ok((Some(false), _)) => return Some(false),
            Ok((found, _)) => is_told &= found.is_some(),
            Err(stop) => panic!("nothing limits it: {stop:?}"),
        }
    }
    is_told.then_some(true)
}
