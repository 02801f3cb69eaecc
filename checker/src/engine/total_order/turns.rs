//! In which order parts are judged: what is cheap on all of them first, then searches in turns, with growing budgets.
//!
//! # Problem
//! A thousand keys, one of them violated, another one hard: which of the two is met first must not matter, neither for the
//! answer nor for how long it takes.
//!
//! # Algorithm
//! In each turn, every part without an answer gets the same number of steps, the smallest part first. The violated part that
//! comes first by size is the answer; those behind it need not be judged any more. So the time is that of the violated part
//! times the number of hard ones at worst, and the answer depends on neither the clock nor the number of threads. The last part
//! that is left gets whatever the limits allow.
//!
//! Transactions on several keys are one part. Without all accesses to other keys, a legal order of them is one of operations on a
//! register: so between the turns each key is judged [alone](on_one_key). Where they are about one key anyway, they
//! [are](Register) those operations, and the procedures for registers decide. Likewise for sequential: each object alone, and all
//! of them together.

use super::answer::Answer;
use super::part::{Ask, Part};
use super::strategy::{self, SEARCH};
use super::{chain_search, refutation, thin_air};
use crate::engine::judgement::CheckError;
use crate::evidence::Refutation;
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome};
use crate::limits::{Meter, Stop};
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
/// So many times as many has the next turn.
const GROWTH: u64 = 16;

/// What became of a part. An order comes with the number of its part.
pub(super) type Judged = Answer<Refutation, (usize, Vec<OpId>)>;

/// Judges all parts of a history by linearizable or strict; gives what became of them, the smallest part first, and by which
/// procedures. Of a violation it gives nothing else. A turn of more than `most` steps is not taken.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn by_time(
    history: &History,
    (model, kind): (Model, SpecKind),
    meter: &Meter,
    most: u64,
) -> Result<Vec<(Judged, &'static str)>, CheckError> {
    let parts = split(history, model, &|op| kept(history, kind, op));
    // Smallest first: a violation is told by the smallest part that has one, whichever thread finds it.
    let mut order: Vec<usize> = (0..parts.len()).collect();
    sort::by_key(&mut order, |part| parts.get(part).len());
    let is_alone = kind != SpecKind::MultiRegister || history.key_count() < 2 || history.has_latest();
    let registers = (kind == SpecKind::MultiRegister)
        .then(|| MultiRegister::of_object(history, Object::Whole))
        .transpose()?;
    let mut judged: Vec<Option<(Judged, &'static str)>> = order.iter().map(|_| None).collect();
    // Of transactions, each key is asked before there is a search worth the name.
    let first = if is_alone { FIRST } else { 2 * history.len() as u64 };
    let (mut open, mut budget): (Vec<usize>, u64) = ((0..order.len()).collect(), first);
    while !open.is_empty() {
        let is_last = most == u64::MAX && open.len() == 1 && (is_alone || budget > first);
        let ask = if is_last { Ask::Verdict } else { Ask::Within(budget) };
        let violated = Arc::new(AtomicUsize::new(usize::MAX));
        let judge = |(decoder, meter): &mut (Decoder<'_>, Meter), at: usize| -> Result<_, CheckError> {
            let part = order[open[at]];
            if violated.load(Ordering::Relaxed) < at {
                return Ok(None);
            }
            meter.begin_part(at);
            let of = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
            let found = match registers.as_ref().and_then(|registers| Register::of(&of, registers)) {
                Some(register) => register.decide(&of, part, ask)?,
                None => decide(&of, decoder, part, ask)?,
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

/// Decides a part, and refutes it where it is violated; tells by which procedure, too.
fn decide(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    number: usize,
    ask: Ask,
) -> Result<(Judged, &'static str), CheckError> {
    let decided = strategy::decide(part, decoder, ask)?;
    Ok((told(part, decoder, number, decided.answer)?, decided.method))
}

/// What transactions did that are all about one key: operations on a register.
struct Register {
    history: History,
    /// The transaction of each operation.
    transactions: Vec<OpId>,
}

impl Register {
    /// The register, if the legal orders of its operations are those of the transactions.
    ///
    /// So it is where each transaction read and wrote nothing else, agrees with itself, and is an operation of the register, too, or
    /// need not have happened. What one transaction shows by itself is said of it.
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
    fn decide(&self, part: &Part<'_>, number: usize, ask: Ask) -> Result<(Judged, &'static str), CheckError> {
        let (history, kind) = (&self.history, SpecKind::Register);
        let parts = split(history, part.model, &|op| kept(history, kind, op));
        let all: Vec<OpId> = (0..parts.len()).flat_map(|of| parts.get(of)).copied().collect();
        let register = Part { history, kind, ops: &all, after: &parts.after, ..*part };
        let (judged, method) = decide(&register, &mut Decoder::new(history), number, ask)?;
        let judged = match judged {
            Answer::Order((number, view)) => {
                Answer::Order((number, view.into_iter().map(|op| self.transactions[op.index()]).collect()))
            }
            Answer::Conflict(refutation) => Answer::Conflict(of_transactions(refutation, &self.transactions)),
            unknown @ Answer::Open(..) => unknown,
        };
        Ok((judged, method))
    }
}

/// A refutation of what transactions did to one key, as one of the transactions.
fn of_transactions(refutation: Refutation, transactions: &[OpId]) -> Refutation {
    let core = match refutation {
        core @ Refutation::Core { .. } => core,
        shown => Refutation::core(shown.named(), false),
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

/// Whether what transactions did to one of their keys alone shows that they are violated.
///
/// # Errors
/// If the history does not fit the data type.
fn on_one_key(history: &History, model: Model, meter: &Meter) -> Result<Option<Refutation>, CheckError> {
    let spec = MultiRegister::of_object(history, Object::Whole)?;
    for key in (0..history.key_count()).map(KeyId::from_index) {
        let (part, ops) = history.on_key(key, spec.start(key));
        let judged = by_time(&part, (model, SpecKind::Register), meter, FIRST * GROWTH)?;
        if let Some((Answer::Conflict(refutation), _)) = judged.into_iter().next() {
            return Ok(Some(of_transactions(refutation, &ops)));
        }
    }
    Ok(None)
}

/// What searches of some length tell of a history in real time: one view of everything, or operations that fit into none. What is
/// linearizable satisfies much else.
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

/// Judges all components of a history by sequential: as [`by_time`].
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn by_process(
    history: &History,
    kind: SpecKind,
    meter: &Meter,
) -> Result<Vec<(Judged, &'static str)>, CheckError> {
    if let Some(view) = strategy::linearization(history, kind, meter) {
        return Ok(vec![(Answer::Order((0, view)), SEARCH)]);
    }
    let (model, after) = (Model::Sequential, &FxHashMap::default());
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
    // What a short search does not tell may be linearizable: there is less to choose.
    match in_time(history, kind, meter) {
        Some(Ok(view)) => Ok(vec![(Answer::Order((0, view)), SEARCH)]),
        _ => judge(u64::MAX),
    }
}

/// Judges a component: each of its objects alone, and all together; the first search takes no more than so many steps, and none more
/// than so many.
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
    let mut budget = first;
    loop {
        let mut left = Vec::new();
        for ops in open {
            let object = Part { ops: &ops, ..*part };
            let found = strategy::interleave(&object, Ask::Within(budget))?;
            match told(&object, decoder, number, found)? {
                violated @ Answer::Conflict(_) => return Ok(violated),
                Answer::Open(Stop::Budget, _) => left.push(ops),
                unknown @ Answer::Open(..) => return Ok(unknown),
                Answer::Order(_) => {}
            }
        }
        open = left;
        let ask = if open.is_empty() && most == u64::MAX { Ask::Verdict } else { Ask::Within(budget) };
        let found = strategy::interleave(part, ask)?;
        match told(part, decoder, number, found)? {
            Answer::Open(Stop::Budget, _) if ask != Ask::Verdict && budget < most => {
                budget = budget.saturating_mul(GROWTH);
            }
            judged => return Ok(judged),
        }
    }
}
