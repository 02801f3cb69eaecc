//! Which operations of a history a data type checks. The engine, the enumerator and the verifier share this rule.

use super::{Object, Scope, SpecKind};
use crate::history::{Function, History, OpId, Outcome};
use crate::model::Model;
use tribunal_base::threads;

/// How a data type treats a function.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Concern {
    /// It is one of its functions.
    Judged,
    /// It is about something else that the history records as well: locks beside keys, keys beside locks. Reports say that
    /// such operations were ignored.
    Ignored,
    /// It does not fit. A history with it cannot be checked as this type.
    Unknown,
}

/// How a data type treats a function.
///
/// Types of keys ignore acquire, release and sync. Types of locks ignore sync and everything that works on keys.
#[must_use]
pub fn concerns(kind: SpecKind, function: Function) -> Concern {
    if kind.functions().contains(&function) {
        Concern::Judged
    } else if may_be_ignored(kind, function) {
        Concern::Ignored
    } else {
        Concern::Unknown
    }
}

fn may_be_ignored(kind: SpecKind, function: Function) -> bool {
    function.is_sync() || kind.scope() == Scope::Lock
}

/// Whether the model eventual has rules of its own for a data type. It checks registers as the other weak models do.
pub fn converges(kind: SpecKind) -> bool {
    matches!(
        kind,
        SpecKind::Set
            | SpecKind::AppendList
            | SpecKind::Counter
            | SpecKind::LwwRegister
            | SpecKind::MvRegister
    )
}

/// Says that a weak model does not apply to a data type, and which models do.
pub fn not_of_type(model: Model, kind: SpecKind) -> String {
    let types = match model {
        Model::Eventual => "sets, lists, counters and registers, including lww-register and mv-register",
        _ if model.is_replicated() => "sets, lists, counters and single-value registers",
        _ if model.is_synchronised() => "registers and their locks",
        _ => "registers",
    };
    let models = match kind {
        SpecKind::MvRegister => "eventual",
        _ if converges(kind) => {
            "linearizable, sequential, a causal model, fifo, a session guarantee or eventual"
        }
        _ => "strict, linearizable or sequential",
    };
    format!(
        "{model} applies only to {types}, but the history is of {}; ask for {models}",
        kind.with_article()
    )
}

/// The data type that a model checks histories of `kind` as. Only eventual can see that replicas hold copies of a register.
pub fn judged_as(kind: SpecKind, by_eventual: bool) -> SpecKind {
    if kind == SpecKind::LwwRegister && !by_eventual { SpecKind::Register } else { kind }
}

/// Whether an operation takes part in a check.
///
/// It does unless it failed, is ignored, or is an `info` operation that only observes. The result of such an operation is
/// unknown, so it gives no information. An operation that does not fit is kept, so that decoding it reports the error.
#[must_use]
pub fn kept(history: &History, kind: SpecKind, op: OpId) -> bool {
    let function = history.function(op);
    // The first test is much faster, and nearly always enough.
    (!may_be_ignored(kind, function) || concerns(kind, function) == Concern::Judged)
        && match history.outcome(op) {
            Outcome::Ok => true,
            Outcome::Fail => false,
            Outcome::Info => !observes(history, op),
        }
}

/// Whether an operation reported something that can be wrong. Its success counts where the type may refuse it or make it wait.
#[must_use]
pub fn has_result(history: &History, kind: SpecKind, op: OpId) -> bool {
    if history.outcome(op) != Outcome::Ok {
        return false;
    }

    match history.function(op) {
        Function::Acquire | Function::Release | Function::Ack | Function::Transfer => true,
        Function::Add | Function::Remove | Function::Contains => history.answer(op).is_some(),
        Function::Enqueue => kind == SpecKind::BoundedQueue,
        Function::Call => {
            let name = history.values().plain(history.micro(op).value);
            let call = kind.definition().and_then(|definition| definition.call(&name));
            let may_wait = matches!(kind, SpecKind::Barrier | SpecKind::Latch | SpecKind::RwLock);
            may_wait || call.is_none_or(|call| call.returns != super::named::Returns::Nothing)
        }
        _ => {
            history.returned(op).is_known()
                || history.micros(op).any(|step| step.function.returns_value() && step.value.is_known())
        }
    }
}

/// The object that an operation works on when the history is checked as that type. `None` if the type does not check it.
#[must_use]
pub fn object_of(history: &History, kind: SpecKind, op: OpId) -> Option<Object> {
    if concerns(kind, history.function(op)) != Concern::Judged {
        return None;
    }
    match kind.scope() {
        Scope::Whole => Some(Object::Whole),
        Scope::Key => history.micros(op).next()?.key().map(Object::Key),
        Scope::Lock => history.micros(op).next()?.lock().map(Object::Lock),
    }
}

/// The operations that take part in a check and work on the same object as this one, ascending.
#[must_use]
pub fn on_object_of(history: &History, kind: SpecKind, op: OpId) -> Vec<OpId> {
    let object = object_of(history, kind, op);
    let candidates = match object {
        Some(Object::Key(_) | Object::Lock(_)) => history.ops_beside(&[op]),
        _ => history.ops().collect(),
    };
    threads::filter(&candidates, |other| {
        kept(history, kind, other) && object_of(history, kind, other) == object
    })
}

/// True for operations that change nothing, whatever they answer.
fn observes(history: &History, op: OpId) -> bool {
    match history.function(op) {
        Function::Read | Function::Contains | Function::Echo | Function::Keys => true,
        Function::Txn => history.micros(op).all(|micro| micro.function == Function::Read),
        Function::Call => history.is_custom_read(op),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Script, int};
    use super::*;
    use crate::history::Datum;

    #[test]
    fn a_type_judges_its_functions_and_ignores_the_other_world() {
        for &kind in SpecKind::ALL {
            for &function in Function::ALL {
                let expected = match (kind.functions().contains(&function), kind.scope(), function.is_sync())
                {
                    (true, ..) => Concern::Judged,
                    (_, Scope::Lock, _) | (.., true) => Concern::Ignored,
                    _ => Concern::Unknown,
                };
                assert_eq!(concerns(kind, function), expected, "{kind} {function}");
            }
        }
        assert_eq!(concerns(SpecKind::Register, Function::Acquire), Concern::Ignored);
        assert_eq!(concerns(SpecKind::Mutex, Function::Write), Concern::Ignored);
        assert_eq!(concerns(SpecKind::Queue, Function::Write), Concern::Unknown);
    }

    #[test]
    fn what_is_kept() {
        let history = Script::new()
            .op(Function::Write, int(1))
            .outcome(Function::Write, Some(int(1)), Outcome::Fail)
            .outcome(Function::Write, Some(int(1)), Outcome::Info)
            .outcome(Function::Read, None, Outcome::Info)
            .unanswered(Function::Read)
            .sync(0, Function::Acquire, false)
            .op(Function::Push, int(1))
            .txn(&[(Function::Read, "x", Datum::Null)], Outcome::Info)
            .txn(&[(Function::Read, "x", Datum::Null), (Function::Write, "y", int(1))], Outcome::Info)
            .txn(&[], Outcome::Ok)
            .finish();
        let kept_as =
            |kind| history.ops().filter(|&op| kept(&history, kind, op)).map(|op| op.0).collect::<Vec<_>>();
        assert_eq!(kept_as(SpecKind::MultiRegister), [0, 2, 4, 6, 8, 9]);
        assert_eq!(kept_as(SpecKind::Mutex), [5]);
        let objects = |kind| history.ops().map(move |op| object_of(&history, kind, op)).collect::<Vec<_>>();
        assert!(matches!(
            objects(SpecKind::Register)[..],
            [Some(Object::Key(_)), .., None, None, None, None, None]
        ));
    }
}
