//! The correction of an operation that one order leads up to.

use crate::explain::bank;
use crate::explain::shown::{FEW, changes};
use crate::notation::{LONGEST, embed, found, who};
use crate::state::{Correction, State};
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_checker::spec::{Contents, Snapshot, SpecKind};
use tribunal_checker::steps::Steps;

/// What the misfit should have found.
pub(in crate::explain) fn of(
    history: &History,
    spec: SpecKind,
    steps: &Steps,
    shown: &[OpId],
    is_whole: bool,
) -> Option<Correction> {
    let misfit = steps.misfit;
    let (function, key) = (history.function(misfit), history.micros(misfit).next()?.key());
    // Where time does not count, the state in one order is not the only one that a read may return.
    let is_one_order = steps.moments.is_empty()
        && function == Function::Read
        && !matches!(spec, SpecKind::Register | SpecKind::Counter);
    // The steps end with the misfit. An operation that was still open then may have been refused later.
    let was_refused = |result: &Snapshot| {
        let is_named =
            |value: Value| history.values().get(value).map(Snapshot::Value).as_ref() == Some(result);
        let puts = |op: &OpId| {
            history.micros(*op).last().is_some_and(|last| {
                last.key() == key && !last.function.returns_value() && is_named(last.value)
            })
        };
        let mut answers = history.ops().filter(puts).map(|op| changes(history, op)).peekable();
        answers.peek().is_some()
            && !answers.any(|changed| changed)
            && !key.is_some_and(|key| spec == SpecKind::Register && is_named(history.initial(key)))
    };
    let may_refuse = matches!(spec, SpecKind::Register | SpecKind::BoundedQueue);
    let possible: Vec<State> = steps
        .allowed()
        .iter()
        .filter(|one| is_whole && !is_one_order && !(may_refuse && was_refused(one)))
        .map(|one| State::of(spec, one.clone()))
        .collect();
    let mine = history.micros(misfit).next()?.value;
    let mut same = shown.iter().filter(|&&op| {
        op != misfit
            && history.outcome(op) == Outcome::Ok
            && history.function(op) == function
            && history.micros(op).any(|micro| micro.value == mine)
    });
    let is_take =
        matches!(function, Function::Dequeue | Function::Pop | Function::Poll) && mine != Value::NULL;
    if let Some(&first) = same.next().filter(|_| is_take && spec != SpecKind::AtLeastOnce) {
        let (other, mine) = (who(history, first), found(history, mine));
        return Some(if history.end(first) < history.start(misfit) {
            format!("took {mine} again").into()
        } else {
            format!("{other} also took {mine}").into()
        });
    }
    if spec.definition().is_some() {
        return of_call(history, spec, steps);
    }
    let holders = steps.holds(steps.behind);
    if (spec, function) == (SpecKind::Bank, Function::Read) && is_whole && !steps.moments.is_empty() {
        return balances(history, mine, &holders).map(Correction::Rule);
    }
    if function == Function::Transfer && is_whole {
        return bank::overdraft(history, mine, &steps.holds(steps.order.len())).map(Correction::Rule);
    }
    // If the lock changed hands meanwhile, the last holder is the one that left no room.
    let holder = [steps.order.len(), steps.behind]
        .map(|after| State::of(spec, steps.snapshot(after)))
        .into_iter()
        .find(|held| !held.is_empty());
    let holder = holder.filter(|_| spec != SpecKind::Semaphore);
    Some(match (function, history.answer(misfit), &possible[..]) {
        // A value that was delivered before would be allowed too, but nobody waits for it.
        (Function::Dequeue, ..) if spec == SpecKind::AtLeastOnce && mine == Value::NULL => {
            "should not be empty".into()
        }
        (_, _, [_, ..]) => Correction::Allowed(possible),
        (Function::Acquire, None | Some(true), _) if holder.is_some() => Correction::HeldBy(holder?),
        (Function::Acquire, None | Some(true), _) if !history.returned(misfit).is_known() => {
            "should wait".into()
        }
        (Function::Enqueue, None | Some(true), _) if spec != SpecKind::BoundedQueue => return None,
        (Function::Echo, ..) => Correction::Allowed(vec![State::value(history, mine)]),
        (Function::Generate, ..) if spec == SpecKind::GrowingIds => "should be greater".into(),
        (Function::Read, ..)
            if is_whole
                && !steps.moments.is_empty()
                && holders.items.len() <= FEW
                && matches!(
                    spec,
                    SpecKind::Register | SpecKind::Counter | SpecKind::Set | SpecKind::AppendList
                ) =>
        {
            Correction::Expected(vec![State::of(spec, steps.snapshot(steps.behind))])
        }
        _ => return opposite(history, misfit).map(Correction::from),
    })
}

/// The accounts in which a read differs from what the bank held.
fn balances(history: &History, read: Value, held: &Contents) -> Option<String> {
    let Datum::Map(read) = history.values().get(read)? else { return None };
    let differs = |&(account, amount): &(&str, &str)| {
        read.iter().all(|one| &*one.0 != account || one.1.to_string() != amount)
    };
    let wrong = held.items.iter().filter_map(|item| item.rsplit_once('=')).filter(differs);
    let mut wrong: Vec<String> =
        wrong.map(|(account, amount)| format!("{amount} in account {}", embed(account, LONGEST))).collect();
    if wrong.len() > 3 {
        wrong.splice(2.., ["…".into()]);
    }
    (!wrong.is_empty()).then(|| format!("expected {}", wrong.join(", ")))
}

/// The other answer of an operation that has only two.
pub(super) fn opposite(history: &History, op: OpId) -> Option<&'static str> {
    Some(match (history.function(op), history.answer(op) == Some(false)) {
        (Function::Acquire | Function::Release | Function::Enqueue | Function::Cas, true) => "should succeed",
        (Function::Release | Function::Cas, false) => "should fail",
        (Function::Enqueue, false) => "should find the queue full",
        (Function::Contains | Function::Remove, true) => "should find it",
        (Function::Contains | Function::Remove, false) => "should not find it",
        (Function::Add, true) => "should not be there",
        (Function::Add, false) => "should be there already",
        (Function::Generate, _) => "should be a new one",
        _ => return None,
    })
}

/// What a named call should have returned in the order that comes closest.
fn of_call(history: &History, spec: SpecKind, steps: &Steps) -> Option<Correction> {
    let answers: Vec<String> = steps.answers.iter().take(3).map(|answer| embed(answer, LONGEST)).collect();
    let more = (steps.answers.len() > answers.len()).then_some(State::Hidden);
    let is_tag = matches!(history.custom_result(steps.misfit), Some(Datum::Map(_)));
    let name = history.custom_call(steps.misfit)?.function.to_string();
    Some(match (spec, &answers[..]) {
        _ if steps.unfit > steps.order.len() => return None,
        (SpecKind::TaggedRegister, [ok]) if is_tag && ok == "ok" => "should get a new version".into(),
        (SpecKind::Barrier | SpecKind::Latch | SpecKind::RwLock, []) if !name.contains("unlock") => {
            "should wait".into()
        }
        (SpecKind::Latch | SpecKind::RwLock, [no])
            if no == "refused" && !name.contains("unlock") && !name.contains("downgrade") =>
        {
            "should wait or fail".into()
        }
        (_, [no]) if no == "refused" => "should be refused".into(),
        (_, []) => "should fail".into(),
        _ => Correction::Expected(answers.into_iter().map(State::Words).chain(more).collect()),
    })
}
