//! A violation that depends on a field that nobody has explained is a question, not an accusation.

use crate::caught;
use crate::clocked::clocked;
use rustc_hash::FxHashSet;
use tribunal_checker::engine::{self, Options};
use tribunal_checker::history::{Function, History, OpId, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Verdict;
use tribunal_formats::{Suspect, suspects, with_tried_hints};

/// The error that replaces a violation, with its line, if the history is consistent where an unused field means a refusal or an expiry.
/// `options` name the data type that it was checked as.
pub(super) fn question(history: &History, model: Model, options: &Options) -> Option<(String, u64)> {
    let mut suspects = suspects(history);
    if let [first, _, ..] = &suspects[..] {
        let mut all = first.clone();
        all.operations = suspects.iter().flat_map(|suspect| &suspect.operations).copied().collect();
        suspects.push(all);
    }

    let explains = |suspect: &&Suspect<'_>| match (suspect.is_expiry, options.spec) {
        (false, _) => holds_without(history, &suspect.operations, model, options),
        (true, Some(SpecKind::Register)) => {
            holds_without(history, &may_find_expired(history), model, options)
        }
        (true, _) => true,
    };
    let Suspect { warning, operations, .. } = suspects.iter().find(explains)?;
    let warning = with_tried_hints(history, warning);
    Some((format!("the verdict depends on what a field means: {warning}"), history.line(operations[0])))
}

/// The operations on registers whose results an expiry could explain: those that found nothing, or not what they expected. A cas from
/// nothing also writes, so the reads of its value go with it.
fn may_find_expired(history: &History) -> Vec<OpId> {
    let finds_nothing = |op: OpId| {
        let first = history.micros(op).next();
        first.is_some_and(|first| first.function == Function::Read && first.value == Value::NULL)
    };
    let written = history.ops().filter(|&op| finds_nothing(op)).flat_map(|op| history.micros(op).skip(1));
    let written: FxHashSet<_> = written.map(|write| (write.key(), write.value)).collect();
    let depends = |op: OpId| history.micros(op).any(|micro| written.contains(&(micro.key(), micro.value)));

    history
        .ops()
        .filter(|&op| finds_nothing(op) || history.answer(op) == Some(false) || depends(op))
        .collect()
}

fn holds_without(history: &History, left_out: &[OpId], model: Model, options: &Options) -> bool {
    let judged = caught(|| {
        let rest = without(history, left_out);
        // Without its transfers, a bank is no transactions any more.
        let is_of_type =
            |spec: &SpecKind| *spec != SpecKind::MultiRegister || !history.has(Function::Transfer);
        let options = Options { spec: options.spec.filter(is_of_type), ..options.clone() };
        engine::answer(&clocked(&rest, model, options.settle), model, &options)
    });
    matches!(judged, Ok(Ok(judgement)) if matches!(judgement.verdict, Verdict::Consistent(_)))
}

fn without(history: &History, left_out: &[OpId]) -> History {
    // The operations on a log or a stream only stand for its records, so a subset of them would lose these.
    let numbers = left_out.iter().map(|op| op.index());
    if let Some(log) = history.log() {
        return history.clone().with_log(log.with_failed(numbers).into());
    }
    if let Some(stream) = history.stream() {
        return history.clone().with_stream(stream.with_failed(numbers).into());
    }

    let mut is_kept = vec![true; history.len()];
    numbers.for_each(|op| is_kept[op] = false);
    let kept: Vec<OpId> = history.ops().filter(|op| is_kept[op.index()]).collect();
    history.subset(&kept, &[])
}
