//! Which procedure decides a part, within which budget, and why in this order: two tables, and one loop that asks their rows.
//!
//! [`IN_TIME`] decides linearizable and strict; a part is an object there. [`BY_PROCESS`] decides sequential; a part is a component
//! there, which shares no object with the others. Cheap procedures come first. The complete search comes last and always has an answer,
//! unless a limit or its budget ends it. [`premises`] has the conditions of the rows, and [`rows`] has their functions.
//!
//! [Typed calls](crate::engine::calls::typed) go by the same tables. They have no history, so they skip the rows that name no [`Search`].
//!
//! # Budgets
//! A [verdict](Ask::Verdict) may take whatever the limits allow. Where several parts wait for theirs, they take [turns](super::turns).
//! Some callers have another question to ask if this one is hard: is a smaller part still violated? Does a stronger model hold? They ask
//! for [existence](Ask::Existence) or a [view](Ask::View), and each search gets [`FEW`] steps, and some for each operation. Steps are
//! counted, so the result depends neither on the clock nor on the number of threads.

use crate::engine::judgement::CheckError;
use crate::engine::linearizable::premises::{
    CERTAIN, COARSE, EVIDENCE, FITS_SOLVER, FIXED_ORDER, FOOTPRINTS, LATER_TURN, LONG, NO_TIES, ONE_OBJECT,
    PATIENT, Premise, SHORT, TIES, UNKNOWN_OUTCOMES, WHOLE, WORTH_A_PASS,
};
pub(crate) use crate::engine::linearizable::question::Decided;
use crate::engine::linearizable::question::Question;
use crate::engine::linearizable::rows;
pub(crate) use crate::engine::linearizable::rows::of_search;
use crate::engine::linearizable::shape::Budget;
pub(crate) use crate::engine::linearizable::shape::{FEW, Shape};
use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::chain_search;
use crate::engine::total_order::part::{Ask, Part};
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop, applies, ask_for_answer, is_left_out, search_by};
use crate::model::Model;
use crate::problem::{interval, parts, version_order};
use crate::spec::SpecKind::{
    AppendList, AtLeastOnce, Bag, Bank, Counter, Custom, GrowingIds, Ids, MultiRegister, Mutex,
    PriorityQueue, Queue, ReentrantMutex, Register, Semaphore, Set, Stack,
};
use crate::spec::named::Definition;
use crate::spec::{Decoder, SpecKind, kept};
use crate::sync;
use rustc_hash::FxHashMap;
use std::convert::Infallible;

/// By which procedure a part was decided, as reports name it.
pub(crate) const DIRECT: &str = "monitor";
/// The other ones.
pub(crate) const SEARCH: &str = "search";

/// A procedure, and when it is asked.
struct Row {
    /// Its name in [`PROCEDURES`](crate::engine::PROCEDURES).
    name: &'static str,
    types: fn(SpecKind) -> bool,
    premises: &'static [Premise],
    budget: Budget,
    /// `None` passes the question on to the next row.
    decide: fn(&mut Question<'_, '_>, u64) -> Result<Option<Answer>, CheckError>,
    /// The same procedure for typed calls.
    typed: Option<Search>,
}

/// The procedures that need only the steps of a data type.
#[derive(Clone, Copy)]
pub(crate) enum Search {
    Factored,
    Recent,
    Complete,
}

macro_rules! row {
    ($name:literal, if $types:expr, [$($premise:ident),*], $budget:ident, $decide:ident) => {
        Row { name: $name, types: $types, premises: &[$($premise),*], budget: Budget::$budget, decide: rows::$decide, typed: None }
    };
    ($name:literal, if $types:expr, $premises:tt, $budget:ident, $decide:ident, $typed:ident) => {
        Row { typed: Some(Search::$typed), ..row!($name, if $types, $premises, $budget, $decide) }
    };
    ($name:literal, $types:pat, $($rest:tt)*) => { row!($name, if |kind| matches!(kind, $types), $($rest)*) };
}

/// Name, data types, premises, budget, function, and the search for typed calls.
#[rustfmt::skip]
const IN_TIME: &[Row] = &[
    // The pairing of repeated values can take seconds where a local search is quick, so that comes after a short turn.
    row!("direct-stack", Stack, [CERTAIN, NO_TIES, EVIDENCE, PATIENT], Direct,   direct_briefly),
    row!("local-search", Stack, [CERTAIN, NO_TIES, EVIDENCE, PATIENT], Patience, local),
    // Log-linear and final. Most of them pass where values repeat.
    row!("direct-calls", if |kind| kind.definition().is_some(), [CERTAIN, ONE_OBJECT], Direct, direct),
    row!("thin-air",              MultiRegister, [CERTAIN],                          Direct, thin_air),
    row!("ties",                  _,             [CERTAIN, TIES, FIXED_ORDER],       Direct, ties),
    row!("direct-register",       Register,      [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-counter",        Counter,       [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-set",            Set,           [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-queue",          Queue,         [CERTAIN, ONE_OBJECT, FIXED_ORDER], Direct, direct),
    row!("direct-stack",          Stack,         [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-list",           AppendList,    [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-priority-queue", PriorityQueue, [CERTAIN, ONE_OBJECT],              Direct, direct),
    row!("direct-lock",  Mutex | ReentrantMutex | Semaphore,    [CERTAIN, ONE_OBJECT], Direct, direct),
    row!("direct-bag",   Bag | AtLeastOnce,                     [CERTAIN, ONE_OBJECT], Direct, direct),
    row!("direct-ids",   Ids | GrowingIds,                      [CERTAIN, ONE_OBJECT], Direct, direct),
    // One pass over a register whose values repeat.
    row!("sweep",   Register, [CERTAIN, WHOLE, ONE_OBJECT, WORTH_A_PASS],          OnePass, sweep),
    // In a window, values may be unique that repeat in the history. So each window begins at the top of this table.
    row!("windows", Register, [CERTAIN, WHOLE, NO_TIES, LONG, EVIDENCE],           OnePass, windows),
    // This decides transactions on several keys, in which the complete search is lost.
    row!("reads-from-in-time", Register | MultiRegister, [CERTAIN], Asked, reads_from_in_time),
    // For the searches in real time, all operations of one tick are in flight. This one sees only the next of each process.
    row!("search-by-process", _, [CERTAIN, COARSE], ShortTurn, chains_in_time),
    // The complete search keeps every subset of the running transfers, with a state that is slow to compute.
    row!("subset-search", Bank, [CERTAIN], OnePass, subsets),
    // Exact, and nearly linear while few concurrent operations touch the same cells. Otherwise it gives up soon.
    row!("factored-search", if may_have_footprints, [CERTAIN, FOOTPRINTS], Brief, factored, Factored),
    row!("search", if may_have_footprints, [CERTAIN, FOOTPRINTS, EVIDENCE, PATIENT], ShortTurn, search, Complete),
    // Gives up where it stalls.
    row!("recent-search", if |kind| kind == Custom || kind.definition().is_some(),
                               [CERTAIN, UNKNOWN_OUTCOMES, EVIDENCE, PATIENT], Asked, recent, Recent),
    row!("factored-search", if may_have_footprints, [CERTAIN, FOOTPRINTS, EVIDENCE, PATIENT], Asked, factored, Factored),
    // A short turn of the complete search decides most histories before the incomplete searches are tried.
    row!("search",       Register | MultiRegister | Bank, [CERTAIN, EVIDENCE, PATIENT], ShortTurn, search),
    row!("factored-search", MultiRegister,                [CERTAIN, EVIDENCE, PATIENT], Brief,     factored),
    row!("local-search", Register | MultiRegister,        [CERTAIN, EVIDENCE, PATIENT], Patience,  local),
    row!("local-search", Stack,                     [CERTAIN, TIES, EVIDENCE, PATIENT], Patience,  local),
    row!("beam-search",  Bank,                            [CERTAIN, EVIDENCE, PATIENT], Patience,  beam),
    row!("search",       _,                               [],                           Last,      search, Complete),
];

/// The same for sequential.
#[rustfmt::skip]
const BY_PROCESS: &[Row] = &[
    row!("thin-air",   _,                        [EVIDENCE], OnePass, thin_air),
    row!("reads-from", Register | MultiRegister, [],         Eighth,  reads_from),
    row!("search-by-process", if is_guessed,  [CERTAIN, PATIENT],           ShortTurn, chains),
    row!("forced-orders", Set | Queue | Stack | PriorityQueue | AppendList,
                                              [CERTAIN, EVIDENCE, PATIENT], Patience,  forced),
    row!("beam-search",   Bank | AppendList,  [CERTAIN, EVIDENCE, PATIENT], Patience,  beam),
    // The solver refutes a short history sooner than the local search fails again.
    row!("solver",        Register,           [CERTAIN, LATER_TURN],        Fourfold,  solver),
    row!("local-search",  if |kind| is_guessed(kind) && kind != Bank,
                                              [CERTAIN, EVIDENCE, PATIENT], Patience,  local),
    row!("solver",        Register,           [CERTAIN, FITS_SOLVER],       Asked,     solver),
    row!("search-by-process", _,              [],                           Last,      chains, Complete),
];

/// User-defined types, and the built-in ones whose state is a map.
fn may_have_footprints(kind: SpecKind) -> bool {
    kind == Custom || kind.definition().is_some_and(Definition::has_footprints)
}

/// Whether an incomplete search looks for sequential orders of a data type.
fn is_guessed(kind: SpecKind) -> bool {
    matches!(kind, Register | MultiRegister | Bank | Set | Queue | Stack | PriorityQueue | AppendList)
}

/// Decides a part of a history by linearizable or strict.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(part: &Part<'_>, decoder: &mut Decoder<'_>, ask: Ask) -> Result<Decided, CheckError> {
    in_time(&mut Question::new(part, decoder, ask, (in_time, violates)))
}

fn in_time(question: &mut Question<'_, '_>) -> Result<Decided, CheckError> {
    ask_recorded(IN_TIME, question)
}

/// Decides a component by sequential.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn interleave(part: &Part<'_>, ask: Ask) -> Result<Answer, CheckError> {
    Ok(by_process(part, ask)?.answer)
}

fn by_process(part: &Part<'_>, ask: Ask) -> Result<Decided, CheckError> {
    let decoder = &mut Decoder::new(part.history);
    ask_recorded(BY_PROCESS, &mut Question::new(part, decoder, ask, (in_time, violates)))
}

/// Decides a part of typed calls. `run` runs a search within a budget.
pub(crate) fn decide_typed(
    shape: &Shape,
    run: &mut dyn FnMut(Search, u64) -> Option<Answer<DeadEnd>>,
) -> Answer<DeadEnd> {
    let table = if shape.model == Model::Sequential { BY_PROCESS } else { IN_TIME };
    let rows = table.iter().filter(|row| row.typed.is_some());
    let ask = |row: &Row, budget| Ok::<_, Infallible>(row.typed.and_then(|search| run(search, budget)));

    let Ok((answer, _)) = ask_rows(rows, shape, ask);
    answer
}

fn ask_recorded(table: &[Row], question: &mut Question<'_, '_>) -> Result<Decided, CheckError> {
    let shape = question.shape;
    let (answer, method) = ask_rows(table.iter(), &shape, |row, budget| (row.decide)(question, budget))?;
    Ok(Decided { answer, method, steps: question.steps })
}

/// Asks one row after the other, until one has an answer. Returns that with its method.
fn ask_rows<'a, C, E>(
    rows: impl Iterator<Item = &'a Row>,
    shape: &Shape,
    mut ask: impl FnMut(&Row, u64) -> Result<Option<Answer<C>>, E>,
) -> Result<(Answer<C>, &'static str), E> {
    let has_answer = |found: &_| matches!(found, Ok(Some(Answer::Order(_) | Answer::Conflict(_))));
    for row in rows.filter(|row| (row.types)(shape.kind)) {
        if row.budget != Budget::Last && is_left_out(row.name) {
            continue;
        }
        if !applies(row.name, row.premises, |holds| holds(shape)) {
            continue;
        }

        match search_by(row.name, has_answer, || ask(row, shape.steps_for(row.budget)))? {
            Some(Answer::Open(Stop::Budget, _)) if row.budget == Budget::ShortTurn => {}
            Some(answer) => return Ok((answer, if row.budget == Budget::Direct { DIRECT } else { SEARCH })),
            None => {}
        }
    }
    unreachable!("the last row of a table has no premises, and always answers")
}

/// One view of everything that respects time and program order, if few steps find one: most recordings are better than
/// sequential asks for, and to know that is easier.
pub(crate) fn linearization(history: &History, kind: SpecKind, meter: &Meter) -> Option<Vec<OpId>> {
    if !history.is_timed() || history.has_latest() {
        return None;
    }
    ask_for_answer("linearization", || linearized(history, kind, meter))
}

/// One view of everything that respects program order, if the recorded versions lead to one.
pub(crate) fn in_version_order(history: &History, kind: SpecKind, meter: &Meter) -> Option<Vec<OpId>> {
    if !version_order::applies(history) {
        return None;
    }
    ask_for_answer("version-order", || linearized(&version_order::placed(history, kind)?, kind, meter))
}

fn linearized(history: &History, kind: SpecKind, meter: &Meter) -> Option<Vec<OpId>> {
    let model = Model::Linearizable;
    let parts = parts::split(history, model, &|op| kept(history, kind, op));
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
        match decide(&part, decoder, Ask::View) {
            Ok(Decided { answer: Answer::Order(view), .. }) => Ok(view),
            _ => Err(()),
        }
    };
    let views = sync::try_map_with(parts.len(), || Decoder::new(history), view).ok()?;
    Some(parts::merge(&views, |op| interval(history, model, op).0))
}

/// Whether a history is violated (`None` where few steps do not tell, or it does not fit), and about how many that took.
pub(crate) fn violates(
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
            let decided = by_process(&part, Ask::Existence).inspect(|decided| steps += decided.steps);
            match decided.map(|decided| decided.answer) {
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
        match decided.answer {
            Answer::Order(_) => {}
            Answer::Conflict(_) => return (Some(true), steps),
            Answer::Open(..) => return (None, steps),
        }
    }
    (Some(false), steps)
}
