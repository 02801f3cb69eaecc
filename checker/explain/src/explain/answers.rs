//! Reasons why the result of an operation does not fit: identifiers, sums, fences, failed attempts.

use super::Reason;
use super::object::{Object, happened};
use crate::notation::{object, value, who, words};
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// Why `stuck`, which got an identifier, does not fit.
pub(super) fn identifier(history: &History, (model, spec): (Model, SpecKind), stuck: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, stuck);
    let (mine, me) = (ops.value(stuck), who(history, stuck));
    let others = || ops.with(Function::Generate).filter(|&op| happened(history, op));
    let id = value(history, mine, 24);
    if let Some(other) = others().find(|&op| ops.value(op) == mine) {
        let other_one = who(history, other);
        let sentence = match other_one == me {
            true => format!("{me} got {id} twice"),
            false => format!("{other_one} and {me} both got {id}"),
        };
        return Some(Reason { sentence, with: vec![other] });
    }
    if spec != SpecKind::GrowingIds {
        return None;
    }
    let values = history.values();
    let greater = |&op: &OpId| ops.before(op, stuck) && values.get(ops.value(op)) > values.get(mine);
    let other = others().find(greater)?;
    let sentence =
        format!("{me} got {id}, but {}, which came before, is greater", value(history, ops.value(other), 24));
    Some(Reason { sentence, with: vec![other] })
}

/// Why `stuck`, a listing of keys, does not fit: it shows one that nobody had written, or lacks one that nobody deleted.
pub(super) fn listing(history: &History, model: Model, stuck: OpId) -> Option<Reason> {
    let what = words(history, stuck);
    let before = |a, b| super::object::precedes(history, model, a, b);
    history.micros(stuck).find_map(|micro| {
        let key = micro.key()?;
        let name = value(history, history.key_name(key), 24);
        let left = |op: OpId| {
            let on_key = history.micros(op).filter(|micro| micro.function == Function::Write);
            on_key.filter(|micro| micro.key() == Some(key)).last().map(|micro| micro.value)
        };
        let others =
            || history.ops().filter(|&op| history.outcome(op) != Outcome::Fail && !before(stuck, op));
        let puts = |op: &OpId| left(*op).is_some_and(|left| left != Value::NULL);
        let deletes = |op: &OpId| left(*op) == Some(Value::NULL);
        match micro.value {
            Value::TRUE if history.initial(key) == Value::NULL && !others().any(|op| puts(&op)) => {
                Some(Reason::alone(format!("{what} shows {name}, where nobody had written anything")))
            }
            Value::FALSE => {
                let put = others().filter(puts).find(|&op| happened(history, op) && before(op, stuck))?;
                let is_gone = others().filter(deletes).any(|op| !before(op, put));
                let why = format!(
                    "{what} lacks {name}, though {} had come before, and nobody deleted it",
                    words(history, put)
                );
                (!is_gone).then(|| Reason { sentence: why, with: vec![put] })
            }
            _ => None,
        }
    })
}

/// Why `stuck`, an echo, does not fit: something else came back.
pub(super) fn echo(history: &History, stuck: OpId) -> Option<Reason> {
    let (sent, answer) = (history.micro(stuck).value, history.returned(stuck));
    let [sent_text, answer_text] = [sent, answer].map(|of| value(history, of, 24));
    let sentence = format!("{} sent {sent_text}, and {answer_text} came back", who(history, stuck));
    (answer.is_known() && sent != answer).then(|| Reason::alone(sentence))
}

/// Why `stuck`, an increment that returned the sum, does not fit: an earlier one had already reached that sum or more.
pub(super) fn sum(history: &History, model: Model, stuck: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, stuck);
    let amounts = |op| ops.value(op).as_small_int().is_none_or(|amount| amount > 0);
    let mine = history.returned(stuck).as_small_int()?;
    if !ops.with(Function::Inc).chain([stuck]).all(amounts) {
        return None;
    }
    let left = |op: OpId| match history.function(op) {
        Function::Inc => history.returned(op).as_small_int(),
        _ => ops.value(op).as_small_int().filter(|_| happened(history, op)),
    };
    let other = ops
        .others
        .iter()
        .copied()
        .find(|&op| ops.before(op, stuck) && left(op).is_some_and(|sum| sum >= mine));
    if let Some(other) = other {
        let sentence = format!(
            "{} left only {mine}, but {} had come before it",
            increment(history, stuck),
            words(history, other)
        );
        return Some(Reason { sentence, with: vec![other] });
    }
    let twin = ops.with(Function::Inc).find(|&op| left(op) == Some(mine))?;
    let sentence = format!("{} and {} both left {mine}", increment(history, twin), increment(history, stuck));
    Some(Reason { sentence, with: vec![twin] })
}

fn increment(history: &History, op: OpId) -> String {
    format!("{}'s inc of {}", who(history, op), value(history, history.micro(op).value, 24))
}

/// Why the result of `stuck`, an acquire or release, does not fit.
pub(super) fn lock(history: &History, model: Model, spec: SpecKind, stuck: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, stuck);
    let what = object(history, stuck).unwrap_or_else(|| "the lock".into());
    let me = who(history, stuck);
    let acquires = || ops.with(Function::Acquire).filter(|&op| history.answer(op) != Some(false));
    if history.answer(stuck) == Some(false) {
        let over = |acquire: OpId| {
            ops.before(stuck, acquire)
                || ops.with(Function::Release).any(|release| {
                    history.process(release) == history.process(acquire)
                        && happened(history, release)
                        && history.answer(release) != Some(false)
                        && ops.before(acquire, release)
                        && ops.before(release, stuck)
                })
        };
        let refused = history.function(stuck) == Function::Acquire && spec == SpecKind::Mutex;
        return (refused && acquires().all(over))
            .then(|| Reason::alone(format!("{me} was refused {what}, but nobody can have held it")));
    }
    let fence = |op: OpId| history.returned(op).as_small_int();
    let mine = fence(stuck).filter(|_| spec == SpecKind::Mutex && !history.shared(stuck))?;
    let other =
        acquires().find(|&op| ops.before(op, stuck) && fence(op).is_some_and(|fence| fence >= mine))?;
    let sentence = format!(
        "{me} acquired {what} with fence {mine}, but {} had got fence {} before: fences must grow",
        who(history, other),
        value(history, history.returned(other), 24)
    );
    Some(Reason { sentence, with: vec![other] })
}
