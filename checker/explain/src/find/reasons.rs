//! Looks for a simple reason why the result of an operation is impossible. Each data type has its own in a file here.

mod answers;
mod bank;
mod container;
mod counter;
mod list;
mod lock;
mod named;
pub(super) mod object;
mod register;
mod set;

use crate::subject::Subject;
use object::Object;
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, on_object_of};
use tribunal_claims::{Because, Reason};

/// Most reasons take quadratic time. If the object has more operations, only the ones with the same values are considered.
const LONG: usize = 2_000;

/// Why `stuck` does not fit, if there is a simple reason. In a long history, only the values of the operations `about` count.
pub(crate) fn of(subject: Subject<'_>, stuck: OpId, about: &[OpId]) -> Option<Reason> {
    let Subject { history, model, spec } = subject;
    // After a crash that loses changes, an overwritten value may come back.
    let has_one_order = model.is_one_view() && model != Model::BufferedDurableLinearizable;
    if !has_one_order || history.outcome(stuck) != Outcome::Ok || history.micros(stuck).len() == 0 {
        return None;
    }

    let because = because(&Object::new(subject, stuck, others(subject, stuck, about)?), spec)?;
    Some(Reason { operation: stuck, because })
}

/// The reasons that a call on a lock may have under weak, release or entry. Only the verifier tells which of them are true.
pub(crate) fn guesses_for_lock(history: &History, call: OpId, about: &[OpId]) -> Vec<Reason> {
    let is_rival = |&&other: &&OpId| {
        other != call
            && history.function(other) == Function::Acquire
            && history.micro(other).lock() == history.micro(call).lock()
    };
    let acquires = about.iter().filter(is_rival).copied();

    let guesses = match (history.function(call), history.answer(call)) {
        (Function::Acquire, Some(false)) => vec![Because::NobodyHeld],
        (Function::Acquire, _) if history.returned(call).is_known() => {
            acquires.map(|other| Because::Fence { other }).collect()
        }
        (Function::Release, Some(false)) => acquires.map(|acquire| Because::StillHeld { acquire }).collect(),
        _ => Vec::new(),
    };
    guesses.into_iter().map(|because| Reason { operation: call, because }).collect()
}

/// The other operations on the object that a reason may depend on, unless they are too many.
fn others(subject: Subject<'_>, stuck: OpId, about: &[OpId]) -> Option<Vec<OpId>> {
    let Subject { history, spec, .. } = subject;
    let mut others = on_object_of(history, spec, stuck);
    others.retain(|&op| op != stuck);

    if others.len() > LONG && subject.is_by_value(stuck) {
        let values = |op: OpId| history.micros(op).map(|micro| micro.value);
        let named: Vec<Value> = about.iter().chain([&stuck]).flat_map(|&op| values(op)).collect();
        // An operation without a result may have taken any of them.
        others.retain(|&op| values(op).any(|value| !value.is_known() || named.contains(&value)));
    }

    let takes = matches!(history.function(stuck), Function::Dequeue | Function::Pop | Function::Poll);
    let most = match spec {
        SpecKind::Counter | SpecKind::Semaphore | SpecKind::Bank | SpecKind::Echo => usize::MAX,
        _ if spec.definition().is_some() => usize::MAX,
        _ if takes && history.micro(stuck).value == Value::NULL && spec != SpecKind::AtLeastOnce => 64 * LONG,
        _ => LONG,
    };
    (others.len() <= most).then_some(others)
}

fn because(ops: &Object<'_>, spec: SpecKind) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    let was_refused = history.answer(stuck) == Some(false);

    match history.function(stuck) {
        _ if spec.definition().is_some() => named::reason(ops, spec),
        Function::Read | Function::Cas if spec == SpecKind::Register => register::reason(ops),
        Function::Dequeue | Function::Pop | Function::Poll => container::reason(ops, spec),
        Function::Enqueue if was_refused => container::refused(ops),
        Function::Acquire | Function::Release => answers::lock(ops, spec).or_else(|| match spec {
            _ if was_refused => None,
            SpecKind::Mutex | SpecKind::ReentrantMutex => lock::of_mutex(ops),
            SpecKind::Semaphore => lock::of_semaphore(ops),
            _ => None,
        }),
        Function::Generate => answers::identifier(ops, spec),
        Function::Echo => answers::echo(ops),
        Function::Keys => answers::listing(ops),
        Function::Inc if spec == SpecKind::Counter => answers::sum(ops),
        Function::Txn => register::torn(ops).or_else(|| register::reason(ops)),
        Function::Read if spec == SpecKind::Bank => bank::reason(ops),
        Function::Read if spec == SpecKind::Counter => counter::reason(ops),
        Function::Read if spec == SpecKind::AppendList => list::reason(ops),
        Function::Read | Function::Add | Function::Remove | Function::Contains if spec == SpecKind::Set => {
            set::reason(ops)
        }
        _ => None,
    }
}
