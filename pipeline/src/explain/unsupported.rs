//! Data on which the weak models find violations although the store is correct. A real bug looks the same, so the verdict stands.

use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// The note about a violation by these operations, if they look like such data.
pub(crate) fn note(history: &History, model: Model, spec: SpecKind, operations: &[OpId]) -> Option<Message> {
    let mut steps = operations.iter().flat_map(|&op| history.micros(op));
    match spec {
        SpecKind::Set if model.is_replicated() && steps.any(|step| is_added_again(history, step)) => {
            let sign = Message::new("an element here is removed, and added more than once");
            Some(sign.help(format!(
                "{model} does not support add-wins sets whose elements are added again, so if this is one, \
                 add unique elements or ask for eventual"
            )))
        }
        SpecKind::Register | SpecKind::LwwRegister
            if model.takes_single_steps() && steps.any(|step| has_siblings(history, step)) =>
        {
            let condition = say("if those are siblings, only eventual supports them, with ");
            let sign = Message::new("a read returned a list of written values");
            Some(sign.help(condition + Setting::spec(SpecKind::MvRegister)))
        }
        _ => None,
    }
}

/// The arguments of a function on the key of a step, where it may have happened.
fn arguments(history: &History, beside: MicroOp, function: Function) -> impl Iterator<Item = Datum> {
    let steps =
        history.ops().filter(|&op| history.outcome(op) != Outcome::Fail).flat_map(|op| history.micros(op));
    steps
        .filter(move |step| step.function == function && step.key() == beside.key())
        .filter_map(|step| history.values().get(step.value))
}

/// Whether a step removes an element that has several additions. To be there at first counts as one.
fn is_added_again(history: &History, step: MicroOp) -> bool {
    let (Function::Remove, Some(key), Some(element)) =
        (step.function, step.key(), history.values().get(step.value))
    else {
        return false;
    };

    let is_initial = matches!(history.values().get(history.initial(key)), Some(Datum::List(initial)) if initial.contains(&element));
    let additions = arguments(history, step, Function::Add).filter(|added| *added == element).count();
    additions + usize::from(is_initial) > 1
}

/// Whether a step reads a list that nobody wrote, of values that were written.
fn has_siblings(history: &History, step: MicroOp) -> bool {
    let found = history.values().get(step.value).filter(|_| step.function == Function::Read);
    let Some(list @ Datum::List(values)) = &found else { return false };

    let is_written =
        |value: &Datum| arguments(history, step, Function::Write).any(|written| written == *value);
    !values.is_empty() && !is_written(list) && values.iter().all(is_written)
}
