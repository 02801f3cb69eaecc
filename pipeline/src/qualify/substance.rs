//! Decides whether there was anything to check. A history in which nothing could be wrong proves nothing, and must not look like
//! a proof.

use super::coverage::changes;
use super::guards;
use crate::decide::is_by_steps;
use tribunal_checker::history::{Function, History, Outcome as Effect, Value};
use tribunal_checker::history::{HistoryBuilder, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::{CheckResult, CheckStatus, NOTHING, Note};

/// The kinds of recorded results that an order could contradict.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Substance {
    /// The result of a read, a removal or a cas, or an action of a replica.
    values: bool,
    /// A lock that was taken or released.
    locks: bool,
}

impl Substance {
    fn of(history: &History) -> Self {
        let mut found = Self { values: !history.logs().is_empty(), locks: false };
        for op in history.ops() {
            let micros = history.micros(op).map(|micro| (micro.function, micro.value));
            found.add(history.function(op), (history.outcome(op), history.answer(op)), micros);
            found.values |= history.outcome(op) == Effect::Ok && history.returned(op).is_known();
            // Then it does not matter whether there are locks.
            if found.values {
                break;
            }
        }
        found
    }

    /// Takes in an operation of a stream that was just answered.
    pub(crate) fn answered(&mut self, stream: &HistoryBuilder, op: OpId) {
        if !self.values {
            let micros = (0..stream.micro_count(op)).map(|index| stream.micro(op, index));
            let micros = micros.map(|micro| (micro.function, micro.value));
            self.add(stream.function(op), (stream.outcome(op), stream.answer(op)), micros);
            self.values |= stream.outcome(op) == Effect::Ok && stream.returned(op).is_known();
        }
    }

    fn add(
        &mut self,
        function: Function,
        (result, status): (Effect, Option<bool>),
        mut micros: impl Iterator<Item = (Function, Value)>,
    ) {
        if result != Effect::Ok {
            return;
        }
        match function {
            Function::Acquire | Function::Release => self.locks = true,
            Function::Sync | Function::Ack | Function::Transfer | Function::Echo => {}
            // A cas compared a value, whatever it found.
            Function::Cas => self.values = true,
            Function::Add | Function::Remove | Function::Contains => self.values |= status.is_some(),
            Function::Read
            | Function::Dequeue
            | Function::Pop
            | Function::Poll
            | Function::Generate
            | Function::Keys
            | Function::Txn
            | Function::Write
            | Function::Inc
            | Function::Append
            | Function::Put
            | Function::Enqueue
            | Function::Push
            | Function::Insert => {
                // A listing says of each key whether it holds something.
                let tells = |function: Function| function.returns_value() || function == Function::Contains;
                self.values |= micros.any(|(function, value)| tells(function) && value.is_known());
            }
            // For a user's own data type, the result comes last.
            Function::Call => self.values |= micros.last().is_some_and(|(_, value)| value.is_known()),
            _ => self.values = true,
        }
    }

    /// Whether none of it matters to this data type and model. Then a history passes whatever happened.
    pub(crate) fn is_lacking(self, spec: Option<SpecKind>, model: Model) -> bool {
        let locks =
            model.is_synchronised() || spec.is_none_or(|spec| spec.functions().contains(&Function::Acquire));
        !(self.values || self.locks && locks)
    }
}

/// Marks a result that is consistent only because there was nothing to check.
pub(crate) fn without_pretence(result: &mut CheckResult, history: &History) {
    let CheckStatus::Consistent(_) = &result.status else { return };
    if history.is_empty() {
        let message = "the history has no operations".to_owned();
        result.status = CheckStatus::Inapplicable { reason: NOTHING, message: message.into() };
        result.vacuous = false;
    } else if !is_by_steps(result, history) && proves_nothing(history, result.spec, result.model) {
        result.vacuous = true;
        result.notes.extend(match has_only_its_balances(history) {
            true => Some(Note::OnlyInitialBalances),
            false => without_results(history),
        });
    } else if let Some(reason) = could_not_fail(history, result.model) {
        result.vacuous = true;
        result.notes.push(reason);
    } else if result.model == Model::Entry && guards::are_missing(history) {
        result.vacuous = true;
        result.notes.insert(0, Note::Unguarded(guards::suggest(history)));
    }
    if let Some(standing) = &mut result.standing {
        standing.strongest &= !result.vacuous && !history.is_empty();
    }
}

/// Whether a history passes whatever happened.
pub fn proves_nothing(history: &History, spec: Option<SpecKind>, model: Model) -> bool {
    !matches!(model, Model::Protocol(_))
        && (Substance::of(history).is_lacking(spec, model) || has_only_its_balances(history))
}

/// Why no order of the operations was tested, although they have results.
fn could_not_fail(history: &History, model: Model) -> Option<Note> {
    if history.is_picture() || matches!(model, Model::Protocol(_)) {
        return None;
    }

    let is_update = |op| {
        history.outcome(op) != Effect::Fail
            && (changes(history, op)
                || history.function(op).is_sync()
                || history.function(op) == Function::Generate)
    };
    if history.is_excerpt() && !history.ops().any(is_update) {
        return Some(Note::NoUpdates);
    }

    // An operation that both reads and writes, or that reads a whole collection, orders others by itself.
    let is_access = |op| matches!(history.function(op), Function::Read | Function::Write);
    let is_ordered = history.is_timed() || history.has_vector_clocks() || !history.logs().is_empty();
    (!is_ordered && history.process_count() >= history.len() && history.ops().all(is_access))
        .then_some(Note::NoOrder)
}

/// Whether a history is a bank without initial balances, and its only result is the read that they are computed from.
fn has_only_its_balances(history: &History) -> bool {
    let moves = |op| {
        history.function(op) == Function::Transfer
            || history.function(op) == Function::Txn
                && history.micros(op).all(|micro| micro.function == Function::Inc)
    };
    let is_silent =
        |op| history.outcome(op) != Effect::Ok || history.micros(op).all(|micro| !micro.value.is_known());
    let mut others = history.ops().filter(|&op| !moves(op) && !is_silent(op));

    let (Some(read), None) = (others.next(), others.next()) else { return false };
    history.default_initial() == Value::NULL
        && history.initial_values().len() == 0
        && history.function(read) == Function::Read
        && history.values().is_map(history.micro(read).value)
        && history.ops().any(moves)
}

/// A hint for the user if results were not recorded, or were recorded under an unknown name.
fn without_results(history: &History) -> Option<Note> {
    let reads = history.ops().filter(|&op| {
        history.outcome(op) == Effect::Ok && history.micros(op).any(|micro| micro.function.returns_value())
    });
    Some(reads.count()).filter(|&reads| reads > 0).map(Note::MissingResults)
}
