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
//! anyway, they [are](Register) those operations, and the procedures for registers decide.

use super::table::{self, Turn};
use super::{Budgets, refutation};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part, Subject};
use crate::engine::total_order::{DIRECT, SEARCH, plain_search, thin_air};
use crate::engine::{leads, work};
use crate::evidence::Refutation;
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::minimise::total_order::with_all_sources;
use crate::model::Model;
use crate::problem::levels;
use crate::problem::parts::Parts;
use crate::sort;
use crate::spec::{Decoder, MultiRegister, Object, RecordedSpec, SpecKind};
use tribunal_base::threads::race;

/// An answer with its evidence, and its method for the report.
type Judged<Order = Vec<OpId>> = (Answer<Refutation, Order>, &'static str);

/// A part that has not had its turn.
const WAITING: Judged = (Answer::Open(Stop::Budget, String::new()), SEARCH);

/// Finds a view of each part, or refutes the smallest violated one. A turn of more than `most` work is not taken.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn run(
    subject: Subject<'_>,
    most: u64,
    budgets: &Budgets,
) -> Result<Judged<Vec<Vec<OpId>>>, CheckError> {
    debug_assert_ne!(subject.model, Model::Sequential, "it is not local");
    let Subject { history, kind, .. } = subject;
    let parts = subject.split();
    let registers = (kind == SpecKind::MultiRegister)
        .then(|| MultiRegister::of_object(history, Object::Whole))
        .transpose()?;

    let mut by_size: Vec<usize> = (0..parts.len()).collect();
    sort::by_key(&mut by_size, |part| parts.get(part).len());
    let longest = by_size.last().map_or(0, |&part| parts.get(part).len());

    // For transactions, each key is checked before any large search.
    let mut unchecked_keys = registers.as_ref().filter(|_| history.key_count() >= 2 && !history.has_latest());
    let mut steps = match unchecked_keys {
        Some(_) => 2 * history.len() as u64,
        None => work::steps(budgets.full_turn.min(budgets.opening_turn.work(longest))),
    };

    let mut judged = vec![WAITING; parts.len()];
    let mut open = by_size.clone();
    let mut had_floor = false;
    while let Some(&smallest) = open.first() {
        let needs_floor = !had_floor && plain_search::applies(kind, parts.get(smallest).len());
        let is_last = most == u64::MAX && open.len() == 1 && !needs_floor && unchecked_keys.is_none();
        let turn = Turn {
            ask: if is_last { Ask::Verdict } else { Ask::Within(steps) },
            has_floor: needs_floor && steps >= work::steps(budgets.opening_turn.fixed),
        };
        had_floor |= turn.has_floor;

        for (&part, found) in
            open.iter().zip(round(subject, &parts, &open, registers.as_ref(), turn, budgets)?)
        {
            match found {
                (Answer::Conflict(refutation), method) => return Ok((Answer::Conflict(refutation), method)),
                found => judged[part] = found,
            }
        }
        open.retain(|&part| judged[part].0.is_out_of_budget());

        if !open.is_empty()
            && let Some(registers) = unchecked_keys.take()
            && let Some(refutation) = on_one_key(subject, registers, budgets)?
        {
            return Ok((Answer::Conflict(refutation), SEARCH));
        }

        steps = steps.saturating_mul(budgets.growth).max(work::steps(budgets.full_turn));
        if is_last || steps > work::steps(most) {
            break;
        }
    }

    let method = method(&judged);
    // The smallest open part tells how far the check has come.
    if let Some(&part) = by_size.iter().find(|&&part| judged[part].0.is_open()) {
        judged.swap(0, part);
    }
    Ok((Answer::of_all(judged.into_iter().map(|(answer, _)| answer)), method))
}

/// The methods of all parts.
fn method(judged: &[Judged]) -> &'static str {
    match [DIRECT, SEARCH].map(|method| judged.iter().any(|(_, by)| *by == method)) {
        [true, true] => "monitor and search",
        [true, false] => DIRECT,
        [false, _] => SEARCH,
    }
}

/// Gives each open part its turn. The answers end with the first violated one.
fn round(
    subject: Subject<'_>,
    parts: &Parts,
    open: &[usize],
    registers: Option<&MultiRegister>,
    turn: Turn,
    budgets: &Budgets,
) -> Result<Vec<Judged>, CheckError> {
    let take_turn = |decoder: &mut Decoder<'_>, at: usize, meter: &Meter| {
        let part = Subject { meter, ..subject }.part(parts.get(open[at]), &parts.after, &budgets.pace);
        match registers.and_then(|registers| Register::of(&part, registers)) {
            Some(register) => register.decide(part.subject(), turn, budgets),
            None => decide(&part, decoder, turn, budgets),
        }
    };

    let decides = |found: &Result<Judged, _>| matches!(found, Ok((Answer::Conflict(_), _)) | Err(_));
    race(subject.meter, open.len(), || Decoder::new(subject.history), take_turn, decides)
        .into_iter()
        .collect()
}

/// Decides a part, and refutes it if it is violated.
fn decide(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    turn: Turn,
    budgets: &Budgets,
) -> Result<Judged, CheckError> {
    let decided = table::take_turn(part, decoder, turn, budgets)?;
    let answer = match decided.answer {
        Answer::Order(view) => {
            leads::clear(part.history, part.model, part.ops);
            Answer::Order(view)
        }
        Answer::Conflict(clue) => Answer::Conflict(refutation::refute(part, budgets, decoder, clue)?),
        Answer::Open(stop, progress) => {
            Answer::Open(stop, format!("in a part of {} operations: {progress}", part.ops.len()))
        }
    };
    Ok((answer, decided.method))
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

    /// Decides the transactions.
    fn decide(&self, of: Subject<'_>, turn: Turn, budgets: &Budgets) -> Result<Judged, CheckError> {
        let Self { history, transactions } = self;
        let subject = Subject { history, kind: SpecKind::Register, ..of };
        let parts = subject.split();
        let all: Vec<OpId> = (0..parts.len()).flat_map(|of| parts.get(of)).copied().collect();
        let register = subject.part(&all, &parts.after, &budgets.pace);

        let (answer, method) = decide(&register, &mut Decoder::new(history), turn, budgets)?;
        let answer = answer
            .map_order(|view| view.into_iter().map(|op| transactions[op.index()]).collect())
            .map_conflict(|refutation| of_transactions(refutation, history, transactions));
        Ok((answer, method))
    }
}

/// Turns a refutation of the accesses to one key into a refutation of the transactions.
fn of_transactions(refutation: Refutation, register: &History, transactions: &[OpId]) -> Refutation {
    let named = refutation.named();
    let core = match refutation {
        core @ Refutation::Core { .. } => core,
        Refutation::OneStep { kind, .. } if kind.is_count() => Refutation::core(named, true),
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

/// Whether the accesses of transactions to one key alone show a violation.
fn on_one_key(
    subject: Subject<'_>,
    registers: &MultiRegister,
    budgets: &Budgets,
) -> Result<Option<Refutation>, CheckError> {
    for key in (0..subject.history.key_count()).map(KeyId::from_index) {
        let (history, transactions) = &subject.history.on_key(key, registers.start(key));
        let register = Subject { history, kind: SpecKind::Register, ..subject };

        if let (Answer::Conflict(refutation), _) = run(register, budgets.full_turn * budgets.growth, budgets)?
        {
            return Ok(Some(of_transactions(refutation, history, transactions)));
        }
    }
    Ok(None)
}
