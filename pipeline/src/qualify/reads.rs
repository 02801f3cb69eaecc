//! Counts the results that a verdict rests on, beside those that it could have had.
//!
//! Each read counts, also as a step of a transaction, and so does each removal, cas and test. Any other operation counts if it has
//! returned something that depends on the state.

use tribunal_checker::history::{Function, History, HistoryBuilder, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::model::refusals::Duties;
use tribunal_checker::spec::SpecKind;
use tribunal_report::Reads;

/// The reads of a history, and the number of its operations that succeeded.
pub(crate) fn of(history: &History) -> (Reads, usize) {
    let (mut reads, mut succeeded) = (Reads::default(), 0);
    if let Some(counts) = history.singles().and_then(|singles| singles.register_counts()) {
        reads.checked = counts.results;
        reads.total = counts.reads;
        return (reads, counts.successes);
    }

    for op in history.ops() {
        let steps = history.micros(op).map(|step| (step.function, step.value));
        let has_answer = || history.answer(op).is_some() || history.returned(op).is_known();
        let (asked, known) = results(history.function(op), history.shared(op), has_answer, steps);

        let is_ok = history.outcome(op) == Outcome::Ok;
        succeeded += usize::from(is_ok);

        let checked = if is_ok { known } else { 0 };
        reads.checked += checked;
        reads.total += asked.max(checked);
    }
    (reads, succeeded)
}

/// How many of the reads with a result a model does not look at. Those are refused cas calls.
pub(crate) fn ignored(history: &History, model: Model, spec: Option<SpecKind>) -> usize {
    let orders_them = model.is_one_view() || model.is_stale_view() || matches!(model, Model::Isolation(_));
    if orders_them || spec.is_none() || !history.has(Function::Cas) || Duties::of(history, model).is_some() {
        return 0;
    }
    history.ops().filter(|&op| history.effect(op).mismatched).count()
}

/// Adds the invocation or the response that a stream has just got.
pub(crate) fn add_event(reads: &mut Reads, stream: &HistoryBuilder, op: OpId, is_response: bool) {
    let steps = stream.micros(op).map(|step| (step.function, step.value));
    let has_answer = || stream.answer(op).is_some() || stream.returned(op).is_known();
    let (asked, known) = results(stream.function(op), stream.is_shared(op), has_answer, steps);

    if !is_response {
        reads.total += asked;
    } else if stream.outcome(op) == Outcome::Ok {
        reads.checked += known;
        reads.total += known.saturating_sub(asked);
    }
}

/// How many results an operation asks for, and how many it has if it succeeded.
fn results(
    function: Function,
    is_read_only: bool,
    has_answer: impl Fn() -> bool,
    mut steps: impl Iterator<Item = (Function, Value)>,
) -> (usize, usize) {
    match function {
        Function::Write | Function::Put | Function::Append => (0, 0),
        Function::Cas => (1, 1),
        Function::Contains => (1, has_answer().into()),
        Function::Txn => {
            let reads = steps.filter(|step| step.0.returns_value());
            reads.fold((0, 0), |(asked, known), read| (asked + 1, known + usize::from(read.1.is_known())))
        }
        // An update that returns nothing is stored with a yes.
        Function::Call => {
            let has_result = steps
                .last()
                .is_some_and(|(_, result)| result.is_known() && (is_read_only || result != Value::TRUE));
            (is_read_only.into(), has_result.into())
        }
        _ if function.returns_value() => (1, steps.any(|step| step.1.is_known()).into()),
        _ => (0, has_answer().into()),
    }
}
