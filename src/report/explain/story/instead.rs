//! The few words beside the operation that does not fit.

use super::{FEW, LONGEST, written};
use crate::report::notation::{embed, found, who};
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::steps::Steps;

/// What the misfit should have found.
pub(super) fn instead(
    history: &History,
    spec: SpecKind,
    steps: &Steps,
    shown: &[OpId],
    is_whole: bool,
) -> Option<String> {
    let misfit = steps.misfit;
    let function = history.function(misfit);
    let named = |one: &String| embed(one, LONGEST);
    let possible: Vec<String> = steps.possible.iter().flatten().filter(|_| is_whole).map(named).collect();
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
            format!("took {mine} again")
        } else {
            format!("{other} also took {mine}")
        });
    }
    let holders = steps.holds(steps.behind);
    let is_held = spec != SpecKind::Semaphore && !holders.items.is_empty();
    Some(match (function, history.answer(misfit), &possible[..]) {
        // A value that was delivered before would be allowed too, but nobody waits for it.
        (Function::Dequeue, ..) if spec == SpecKind::AtLeastOnce && mine == Value::NULL => {
            "should not be empty".into()
        }
        (_, _, [one]) if one == "nothing" => "should find nothing".into(),
        (_, _, [one]) => format!("should be {one}"),
        (_, _, [one, other]) => format!("should be {one} or {other}"),
        (_, _, [some @ .., last]) if some.len() < FEW => format!("should be {} or {last}", some.join(", ")),
        (_, _, [one, ..]) => format!("should be {one} or one of {} other values", possible.len() - 1),
        (Function::Acquire, None | Some(true), _) if is_held => {
            format!("held by {}", written(history, spec, &holders))
        }
        (Function::Acquire, None | Some(true), _) if !history.returned(misfit).is_known() => {
            "should wait".into()
        }
        (Function::Acquire | Function::Enqueue, Some(false), _) => "should succeed".into(),
        (Function::Release, None | Some(true), _) => "should fail".into(),
        (Function::Echo, ..) => format!("should be {}", found(history, mine)),
        (Function::Generate, ..) if spec == SpecKind::GrowingIds => "should be greater".into(),
        (Function::Read, ..)
            if is_whole
                && !steps.moments.is_empty()
                && holders.items.len() <= FEW
                && matches!(
                    spec,
                    SpecKind::Register
                        | SpecKind::Counter
                        | SpecKind::Bank
                        | SpecKind::Set
                        | SpecKind::AppendList
                ) =>
        {
            format!("expected {}", written(history, spec, &holders))
        }
        (Function::Contains | Function::Remove, Some(false), _) => "should find it".into(),
        (Function::Contains | Function::Remove, _, _) => "should not find it".into(),
        (Function::Add, Some(false), _) => "should not be there".into(),
        (Function::Add, _, _) => "should be there already".into(),
        (Function::Cas, Some(false), _) => "should succeed".into(),
        (Function::Cas, _, _) => "should fail".into(),
        (Function::Generate, ..) => "should be a new one".into(),
        _ => return None,
    })
}
