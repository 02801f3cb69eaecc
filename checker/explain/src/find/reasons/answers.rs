//! Reasons why the result of an operation does not fit: identifiers, sums, fences, failed attempts.

use super::object::{Object, happened};
use tribunal_checker::history::{Function, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;
use tribunal_claims::Because;

/// Why an operation that got an identifier does not fit.
pub(super) fn identifier(ops: &Object<'_>, spec: SpecKind) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    let mine = Some(ops.value(stuck)).filter(|id| id.is_known())?;
    let others = || ops.with(Function::Generate).filter(|&op| happened(history, op));
    if let Some(other) = others().find(|&op| ops.value(op) == mine) {
        return Some(Because::SameId { other });
    }
    if spec != SpecKind::GrowingIds {
        return None;
    }
    let values = history.values();
    let greater = |&op: &OpId| ops.before(op, stuck) && values.get(ops.value(op)) > values.get(mine);
    others().find(greater).map(|other| Because::SmallerId { other })
}

/// Why a listing of keys does not fit: it shows one that nobody had written, or lacks one that nobody deleted.
pub(super) fn listing(ops: &Object<'_>) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    let before = |a, b| ops.before(a, b);
    history.micros(stuck).enumerate().find_map(|(step, micro)| {
        let key = micro.key()?;
        let left = |op: OpId| {
            let on_key = history.micros(op).filter(|micro| micro.function == Function::Write);
            on_key
                .filter(|micro| micro.key() == Some(key))
                .last()
                .map(|micro| micro.value)
                .filter(|_| history.answer(op) != Some(false))
        };
        let others =
            || history.ops().filter(|&op| history.outcome(op) != Outcome::Fail && !before(stuck, op));
        let puts = |op: &OpId| left(*op).is_some_and(|left| left != Value::NULL);
        let deletes = |op: &OpId| left(*op) == Some(Value::NULL);
        match micro.value {
            Value::TRUE if history.initial(key) == Value::NULL && !others().any(|op| puts(&op)) => {
                Some(Because::Listed { step })
            }
            Value::FALSE => {
                let put = others().filter(puts).find(|&op| happened(history, op) && before(op, stuck))?;
                let is_gone = others().filter(deletes).any(|op| !before(op, put));
                (!is_gone).then_some(Because::Unlisted { step, write: put })
            }
            _ => None,
        }
    })
}

/// Why an echo does not fit: something else came back.
pub(super) fn echo(ops: &Object<'_>) -> Option<Because> {
    let answer = ops.history.returned(ops.stuck);
    (answer.is_known() && ops.value(ops.stuck) != answer).then_some(Because::Echo)
}

/// Why an increment that returned the sum does not fit: an earlier one had already reached that sum or more.
pub(super) fn sum(ops: &Object<'_>) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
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
        return Some(Because::Shrank { other });
    }
    ops.with(Function::Inc).find(|&op| left(op) == Some(mine)).map(|other| Because::SameSum { other })
}

/// Why the result of an acquire or release does not fit.
pub(super) fn lock(ops: &Object<'_>, spec: SpecKind) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    let acquires = || ops.with(Function::Acquire).filter(|&op| history.answer(op) != Some(false));
    if history.answer(stuck) == Some(false) {
        let over = |acquire: OpId| {
            ops.before(stuck, acquire)
                || ops.with(Function::Release).any(|release| {
                    history.client(release) == history.client(acquire)
                        && happened(history, release)
                        && history.answer(release) != Some(false)
                        && ops.before(acquire, release)
                        && ops.before(release, stuck)
                })
        };
        let refused = history.function(stuck) == Function::Acquire && spec == SpecKind::Mutex;
        return (refused && acquires().all(over)).then_some(Because::NobodyHeld);
    }
    let fence = |op: OpId| history.returned(op).as_small_int();
    let mine = fence(stuck).filter(|_| spec == SpecKind::Mutex && !history.shared(stuck))?;
    let other =
        acquires().find(|&op| ops.before(op, stuck) && fence(op).is_some_and(|fence| fence >= mine))?;
    Some(Because::Fence { other })
}
