//! The order in which parts are checked: cheap procedures on all parts first, then searches in turns, with growing budgets.
//!
//! # Problem
//! Take a thousand keys, one of them violated and another one hard. Neither the answer nor the time may depend on which of the
//! two comes first.
//!
//! # Algorithm
//! In each turn, every part without an answer gets the same number of steps, the smallest part first. The first violated part by
//! size is the answer, and the parts after it need not be checked any more. So at worst the time is that of the violated part
//! times the number of hard parts. The answer depends on neither the clock nor the number of threads. The last remaining part
//! gets whatever the limits allow.
//!
//! The first turn limits every procedure, and a part that is still open then gets the [plain search](plain_search). So no
//! procedure can keep a part from a textbook search for long.
//!
//! Transactions on several keys are one part. If all accesses to other keys are removed, a legal order of the transactions is a
//! legal order of operations on a register. So between the turns each key is checked [alone](on_one_key). If they all use one key
//! anyway, they [are](Register) those operations, and the procedures for registers decide. Sequential works likewise: each object
//! is checked alone, and all of them together.

use super::refutation;
use super::strategy::{self, SEARCH};
use crate::engine::judgement::CheckError;
use crate::engine::sequential::registers;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::total_order::{chain_search, plain_search, thin_air};
use crate::evidence::Refutation;
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome};
use crate::limits::{Meter, Stop, ask_for_answer};
use crate::minimise::total_order::with_all_sources;
use crate::model::Model;
use crate::problem::interval;
use crate::problem::levels;
use crate::problem::parts::{merge, split};
use crate::sort;
use crate::spec::{Decoder, MultiRegister, Object, RecordedSpec, SpecKind, kept, object_of};
use crate::sync;
use rustc_hash::FxHashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The steps of the first turn: enough to look for a violation in the last operations before a dead end.
const FIRST: u64 = if cfg!(test) { 1 << 7 } else { 1 << 16 };
/// The steps that the turn before the plain search has at least, and those that it gets for each operation.
const SHORT: u64 = FIRST / 4 + 1;
const SHORT_EACH: u64 = 8;
/// Each turn has this many times the steps of the previous one.
const GROWTH: u64 = 16;

/// A component of at most this many operations gets a shorter turn before its first. A longer history of registers is
/// first given to the schedule, whose counterexamples may span more keys than they need.
const FEW_OPERATIONS: usize = 512;

/// The result for a part. An order comes with the number of its part.
pub(crate) type Judged = Answer<Refutation, (usize, Vec<OpId>)>;

/// Checks all parts of a history for linearizable or strict. Returns their results, the smallest part first, and the procedures
/// that decided. If there is a violation, returns only that. A turn of more than `most` steps is not taken.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn by_time(
    history: &History,
    (model, kind): (Model, SpecKind),
    meter: &Meter,
    most: u64,
) -> Result<Vec<(Judged, &'static str)>, CheckError> {
    let parts = split(history, model, &|op| kept(history, kind, op));
    // Smallest first: the smallest violated part is reported, whichever thread finds it.
    let mut order: Vec<usize> = (0..parts.len()).collect();
    sort::by_key(&mut order, |part| parts.get(part).len());
    let is_alone = kind != SpecKind::MultiRegister || history.key_count() < 2 || history.has_latest();
    let registers = (kind == SpecKind::MultiRegister)
        .then(|| MultiRegister::of_object(history, Object::Whole))
        .transpose()?;
    let mut judged: Vec<Option<(Judged, &'static str)>> = order.iter().map(|_| None).collect();
    // For transactions, each key is checked before any large search.
    let longest = order.last().map_or(0, |&part| parts.get(part).len() as u64);
    let first = if is_alone { FIRST.min(SHORT + SHORT_EACH * longest) } else { 2 * history.len() as u64 };
    let mut had_floor = false;
    let (mut open, mut budget): (Vec<usize>, u64) = ((0..order.len()).collect(), first);
    while !open.is_empty() {
        let needs_floor = !had_floor && plain_search::applies(kind, parts.get(order[open[0]]).len());
        let is_last = most == u64::MAX && open.len() == 1 && !needs_floor && (is_alone || budget > first);
        let ask = if is_last { Ask::Verdict } else { Ask::Within(budget) };
        let turn = Turn { ask, has_floor: needs_floor && budget >= SHORT };
        had_floor |= turn.has_floor;
        let violated = Arc::new(AtomicUsize::new(usize::MAX));
        let judge = |(decoder, meter): &mut (Decoder<'_>, Meter), at: usize| -> Result<_, CheckError> {
            let part = order[open[at]];
            if violated.load(Ordering::Relaxed) < at {
                return Ok(None);
            }
            meter.begin_part(at);
            let of = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
            let found = match registers.as_ref().and_then(|registers| Register::of(&of, registers)) {
                Some(register) => register.decide(&of, part, turn)?,
                None => decide(&of, decoder, part, turn)?,
            };
            if matches!(found.0, Answer::Conflict(_)) {
                violated.fetch_min(at, Ordering::Relaxed);
            }
            Ok(Some(found))
        };
        let room = || (Decoder::new(history), meter.of_parts(&violated));
        let found = sync::try_map_with(open.len(), room, judge)?;
        for (&rank, found) in open.iter().zip(found) {
            match found {
                Some(found @ (Answer::Conflict(_), _)) => return Ok(vec![found]),
                found => judged[rank] = found,
            }
        }
        if is_last {
            break;
        }
        open.retain(|&rank| matches!(judged[rank], Some((Answer::Open(Stop::Budget, _), _))));
        if !is_alone
            && !open.is_empty()
            && budget == first
            && let Some(refutation) = on_one_key(history, model, meter)?
        {
            return Ok(vec![(Answer::Conflict(refutation), SEARCH)]);
        }
        budget = budget.saturating_mul(GROWTH).max(FIRST);
        if budget > most {
            break;
        }
    }
    Ok(judged.into_iter().flatten().collect())
}

/// What the parts get in one turn.
#[derive(Clone, Copy)]
struct Turn {
    ask: Ask,
    /// The plain search follows where the budget ends.
    has_floor: bool,
}

impl Turn {
    /// The answer of the turn, given that of the procedures.
    fn finish(self, part: &Part<'_>, decoder: &mut Decoder<'_>, answer: Answer) -> Answer {
        match answer {
            Answer::Open(Stop::Budget, _) if self.has_floor => {
                plain_search::decide(part, decoder).unwrap_or(answer)
            }
            answer => answer,
        }
    }
}

/// Decides a part, and refutes it if it is violated. Also returns the name of the procedure that decided.
fn decide(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    number: usize,
    turn: Turn,
) -> Result<(Judged, &'static str), CheckError> {
    let decided = strategy::decide(part, decoder, turn.ask)?;
    let answer = turn.finish(part, decoder, decided.answer);
    Ok((told(part, decoder, number, answer)?, decided.method))
}

/// Transactions that all use one key, as operations on a register.
struct Register {
    history: History,
    /// The transaction of each operation.
    transactions: Vec<OpId>,
}

impl Register {
    /// The register, if the legal orders of its operations are those of the transactions.
    ///
    /// That holds if each transaction read and wrote nothing else, agrees with itself, and either is an operation of the register
    /// or need not have happened. A violation that one transaction shows by itself is reported for that transaction.
    fn of(part: &Part<'_>, registers: &MultiRegister) -> Option<Self> {
        let Part { history, kind, ops, .. } = *part;
        if history.has_latest() || levels::count(history, part.model) {
            return None;
        }
        let key = history.micros(*ops.first()?).next()?.key()?;
        let is_access = |micro: MicroOp| {
            micro.key() == Some(key) && matches!(micro.function, Function::Read | Function::Write)
        };
        let is_plain =
            |&op: &OpId| history.function(op) != Function::Keys && history.micros(op).all(is_access);
        if !ops.iter().all(is_plain) || thin_air::find(history, kind, ops).is_some() {
            return None;
        }
        let (history, transactions) = history.on_key_among(ops.iter().copied(), key, registers.start(key));
        let is_there = |op: &OpId| transactions.binary_search(op).is_ok();
        let may_be_missing = |op: &OpId| part.history.outcome(*op) != Outcome::Ok;
        ops.iter().all(|op| may_be_missing(op) || is_there(op)).then_some(Self { history, transactions })
    }

    /// Decides the transactions, which are the part of that number.
    fn decide(
        &self,
        part: &Part<'_>,
        number: usize,
        turn: Turn,
    ) -> Result<(Judged, &'static str), CheckError> {
        let (history, kind) = (&self.history, SpecKind::Register);
        let parts = split(history, part.model, &|op| kept(history, kind, op));
        let all: Vec<OpId> = (0..parts.len()).flat_map(|of| parts.get(of)).copied().collect();
        let register = Part { history, kind, ops: &all, after: &parts.after, ..*part };
        let (judged, method) = decide(&register, &mut Decoder::new(history), number, turn)?;
        let judged = match judged {
            Answer::Order((number, view)) => {
                Answer::Order((number, view.into_iter().map(|op| self.transactions[op.index()]).collect()))
            }
            Answer::Conflict(refutation) => {
                Answer::Conflict(of_transactions(refutation, history, &self.transactions))
            }
            unknown @ Answer::Open(..) => unknown,
        };
        Ok((judged, method))
    }
}

/// Turns a refutation of the accesses to one key into a refutation of the transactions.
fn of_transactions(refutation: Refutation, register: &History, transactions: &[OpId]) -> Refutation {
    let named = refutation.named();
    let core = match refutation {
        core @ Refutation::Core { .. } => core,
        // A cycle may use a cas only as a write. A core also needs the write that it read.
        _ if named.iter().any(|&op| register.function(op) == Function::Cas) => {
            match with_all_sources(register, SpecKind::Register, &Vec::from_iter(register.ops()), &named) {
                Some(closed) => Refutation::core(tribunal_base::sort::sorted(closed, |op| op), false),
                None => Refutation::core(named, true),
            }
        }
        _ => Refutation::core(named, false),
    };
    core.renamed(&|op| transactions[op.index()])
}

fn told(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    number: usize,
    told: Answer,
) -> Result<Judged, CheckError> {
    Ok(match told {
        Answer::Order(view) => Answer::Order((number, view)),
        Answer::Conflict(clue) => Answer::Conflict(refutation::refute(part, decoder, clue)?),
        Answer::Open(stop, progress) if part.model == Model::Sequential => Answer::Open(stop, progress),
        Answer::Open(stop, progress) => {
            Answer::Open(stop, format!("in a part of {} operations: {progress}", part.ops.len()))
        }
    })
}

/// Whether the accesses of transactions to one key alone show a violation.
///
/// # Errors
/// If the history does not fit the data type.
fn on_one_key(history: &History, model: Model, meter: &Meter) -> Result<Option<Refutation>, CheckError> {
    let spec = MultiRegister::of_object(history, Object::Whole)?;
    for key in (0..history.key_count()).map(KeyId::from_index) {
        let (part, ops) = history.on_key(key, spec.start(key));
        let judged = by_time(&part, (model, SpecKind::Register), meter, FIRST * GROWTH)?;
        if let Some((Answer::Conflict(refutation), _)) = judged.into_iter().next() {
            return Ok(Some(of_transactions(refutation, &part, &ops)));
        }
    }
    Ok(None)
}

/// Checks a history in real time with searches of limited length. Returns one view of everything, or operations that fit into no
/// view. A linearizable history satisfies many other models.
pub(crate) fn in_time(
    history: &History,
    kind: SpecKind,
    meter: &Meter,
) -> Option<Result<Vec<OpId>, Vec<OpId>>> {
    if !history.is_timed() || history.has_latest() {
        return None;
    }
    let model = Model::Linearizable;
    let most = FIRST * GROWTH * (1 + history.len() as u64 / 512);
    let judged = by_time(history, (model, kind), meter, most).ok()?;
    let mut views = vec![Vec::new(); judged.len()];
    for (judged, _) in judged {
        match judged {
            Answer::Order((part, view)) => views[part] = view,
            Answer::Conflict(refutation) => return Some(Err(refutation.named())),
            Answer::Open(..) => return None,
        }
    }
    Some(Ok(merge(&views, |op| interval(history, model, op).0)))
}

/// Checks all components of a history for sequential, like [`by_time`].
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn by_process(
    history: &History,
    kind: SpecKind,
    meter: &Meter,
) -> Result<Vec<(Judged, &'static str)>, CheckError> {
    let (model, after) = (Model::Sequential, &FxHashMap::default());
    if kind == SpecKind::Register
        && history.len() > FEW_OPERATIONS
        && let Some(answer) = ask_for_answer("schedule", || registers::by_schedule(history, meter))
    {
        let whole = Part { history, kind, model, ops: &[], after, meter };
        return Ok(vec![(told(&whole, &mut Decoder::new(history), 0, answer)?, SEARCH)]);
    }

    let view = strategy::in_version_order(history, kind, meter)
        .or_else(|| strategy::linearization(history, kind, meter));
    if let Some(view) = view {
        return Ok(vec![(Answer::Order((0, view)), SEARCH)]);
    }
    let mut components = chain_search::problem::components(history, kind);
    sort::by(&mut components, |a, b| a.len().cmp(&b.len()));
    let mut decoder = Decoder::new(history);
    let first = FIRST + 4 * history.len() as u64;
    let mut judge = |most: u64| -> Result<Vec<(Judged, &'static str)>, CheckError> {
        let mut judged = Vec::with_capacity(components.len());
        for (number, ops) in components.iter().enumerate() {
            let part = Part { history, kind, model, ops, after, meter };
            let found = component(&part, &mut decoder, number, (first, most))?;
            if let Answer::Conflict(_) = found {
                return Ok(vec![(found, SEARCH)]);
            }
            judged.push((found, SEARCH));
        }
        Ok(judged)
    };
    let judged = judge(first)?;
    if !judged.iter().any(|(judged, _)| matches!(judged, Answer::Open(Stop::Budget, _))) {
        return Ok(judged);
    }
    // If a short search does not decide, the history may be linearizable, and that check has fewer choices.
    match in_time(history, kind, meter) {
        Some(Ok(view)) => Ok(vec![(Answer::Order((0, view)), SEARCH)]),
        _ => judge(u64::MAX),
    }
}

/// Checks a component: each of its objects alone, and all together. One step limit applies to the first search, and another to
/// every search.
fn component(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    number: usize,
    (first, most): (u64, u64),
) -> Result<Judged, CheckError> {
    let mut objects: FxHashMap<Option<Object>, Vec<OpId>> = FxHashMap::default();
    for &op in part.ops {
        objects.entry(object_of(part.history, part.kind, op)).or_default().push(op);
    }
    let mut open: Vec<Vec<OpId>> = objects.into_values().filter(|ops| ops.len() < part.ops.len()).collect();
    sort::by(&mut open, |a, b| (a.len(), a[0]).cmp(&(b.len(), b[0])));
    let mut has_floor = most == first;
    // The incomplete searches of a whole first turn may take many times as long as the plain search of few operations.
    let mut budget =
        if has_floor && part.ops.len() <= FEW_OPERATIONS { first.div_ceil(GROWTH) } else { first };
    loop {
        // The first object that is violated, or that a limit ends, has the answer.
        let answered = Arc::new(AtomicUsize::new(usize::MAX));
        let is_open = |meter: &mut Meter, at: usize| {
            meter.begin_part(at);
            let object = Part { ops: &open[at], meter, ..*part };
            match strategy::interleave(&object, Ask::Within(budget)) {
                Ok(Answer::Order(_)) => Ok(false),
                Ok(Answer::Open(Stop::Budget, _)) => Ok(true),
                found => {
                    answered.fetch_min(at, Ordering::Relaxed);
                    Err((at, found))
                }
            }
        };
        match sync::try_map_with(open.len(), || part.meter.of_parts(&answered), is_open) {
            Ok(stay) => {
                open = open.into_iter().zip(stay).filter_map(|(ops, stays)| stays.then_some(ops)).collect();
            }
            Err((at, found)) => return told(&Part { ops: &open[at], ..*part }, decoder, number, found?),
        }
        let ask = if open.is_empty() && most == u64::MAX { Ask::Verdict } else { Ask::Within(budget) };
        let turn = Turn { ask, has_floor: std::mem::take(&mut has_floor) };
        let found = turn.finish(part, decoder, strategy::interleave(part, ask)?);
        match told(part, decoder, number, found)? {
            Answer::Open(Stop::Budget, _) if ask != Ask::Verdict && budget < most => {
                budget = budget.saturating_mul(GROWTH);
            }
            judged => return Ok(judged),
        }
    }
}
