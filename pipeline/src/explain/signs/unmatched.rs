//! A history in which no read returns what was written has most likely logged the two in different forms.

use super::place;
use super::values::shown;
use rustc_hash::FxHashSet;
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;

/// The name of a key, and a value under it.
type Stored = (Value, Value);

/// The sentence that says so, with an example of each form.
pub(crate) fn advice(history: &History, spec: SpecKind) -> Option<String> {
    use Function::{Add, Append, Inc, Transfer, Txn};
    // Nobody writes a sum or a list as a whole.
    if history.is_picture()
        || [Add, Append, Inc, Transfer, Txn].into_iter().any(|function| history.has(function))
    {
        return None;
    }

    // Nearly every history has a match among its first operations.
    let mut written = FxHashSet::default();
    let mut read = FxHashSet::default();
    for op in history.ops() {
        if let Some(stored) = written_by(history, spec, op) {
            (!read.contains(&stored)).then(|| written.insert(stored))?;
        } else if let Some(stored) = read_by(history, spec, op) {
            (!written.contains(&stored)).then(|| read.insert(stored))?;
        }
    }

    let (reader, (key, result)) = history.ops().find_map(|op| Some((op, read_by(history, spec, op)?)))?;
    let writes = history.ops().filter_map(|op| Some((op, written_by(history, spec, op)?)));
    let (writer, (_, argument)) = writes.min_by_key(|(_, stored)| stored.0 != key)?;
    let result = history.values().get(result)?;

    // One wrong number shows no pattern.
    let results: FxHashSet<Value> = read.iter().map(|stored| stored.1).collect();
    (results.len() > 1 || matches!(&result, Datum::Text(text) if text.len() > 1)).then_some(())?;
    Some(format!(
        "no read matches any write to its key: {} returned {}, and {} wrote {}; if reads and writes log keys or \
         values in different forms, record both alike",
        place(history, reader),
        shown(&result),
        place(history, writer),
        shown(&history.values().get(argument)?)
    ))
}

fn written_by(history: &History, spec: SpecKind, op: OpId) -> Option<Stored> {
    use Function::{Cas, Enqueue, Insert, Push, Put, Write};
    let stored = match history.call_values(op) {
        Some([_, key, argument, ..]) if spec == SpecKind::Map && !history.shared(op) => (key, argument),
        None if matches!(history.function(op), Write | Put | Cas | Enqueue | Push | Insert) => {
            let step = history.micros(op).last()?;
            (history.key_name(step.key()?), step.value)
        }
        _ => return None,
    };
    is_value(stored.1).then_some(stored)
}

fn read_by(history: &History, spec: SpecKind, op: OpId) -> Option<Stored> {
    use Function::{Dequeue, Poll, Pop, Read};
    let stored = match history.call_values(op) {
        Some([name, key, _, result, ..])
            if spec == SpecKind::Map && history.values().plain(name) == "get" =>
        {
            (key, result)
        }
        None if spec != SpecKind::MvRegister
            && matches!(history.function(op), Read | Dequeue | Pop | Poll) =>
        {
            let step = history.micros(op).next()?;
            let key = step.key().filter(|&key| history.initial(key) != step.value)?;
            (history.key_name(key), step.value)
        }
        _ => return None,
    };
    (history.outcome(op) == Outcome::Ok && is_value(stored.1)).then_some(stored)
}

fn is_value(value: Value) -> bool {
    value.is_known() && value != Value::NULL
}
