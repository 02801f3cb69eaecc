//! Records that are rebuilt from a history, for a reading that needs nothing else of the input.
//!
//! The history is written in the native format, each line gets the fields in question, and the usual reader takes these lines.

use crate::assumption::{Change, Example};
use crate::format::{Format, ReadOptions};
use crate::mapping::Mapping;
use crate::names::{Member, Verb};
use crate::recording::Parsed;
use crate::roles::{Part, Reading};
use crate::{json, native, read};
use rustc_hash::FxHashMap;
use tribunal_history::history::{Datum, Function, History, HistoryField, KeyId, OpId, Value};
use tribunal_history::spec::SpecKind;

type Fields = Vec<(Box<str>, Datum)>;

/// Whether the history of another reading takes a field from its source, because the lines do not have it. `is_retimed` means that
/// the reading has other times.
pub(super) fn is_restored(field: HistoryField, is_retimed: bool) -> bool {
    use HistoryField::*;
    match field {
        Sources | Retries | TimeUnit | Resolution | MadeUp | Skew | Lanes | NoClients => true,
        EventTimes | CountsEvents | TimeNotation => !is_retimed,
        // Another reading has assumptions of its own, and may have another data type.
        Doubts | CustomType | Original => false,
        // The lines have these, or the history is never written.
        Name | Spec | RunSettings | Excerpt | SparseVersions | SupposedVersions | RankedVersions
        | RankedFences | Store | Offsets | Stream | Protocol | Initial | InitialOf | Guards
        | VersionOrders | LineNumbers | Replicas | LogicalTimes | Hints | Results | Deadlines | LeaseEnds
        | Levels | Versions | SettledVersions | Impossibilities | Deletes | Drains | CutOff | Crashes
        | Annotations | ReplicaLogs | SessionOrder => false,
    }
}

pub(super) fn with_role(history: &History, role: &Reading) -> Option<Parsed> {
    if let Some(part) = role.part {
        return reread(history, &Mapping::default(), &|op, fields| {
            change_steps(fields, part, &|step| role.columns[0].of_step(op, step).cloned());
        });
    }

    let mapping = role.standard.as_ref().unwrap_or(&role.mapping);
    reread(history, mapping, &|op, fields| {
        if !mapping.paths(Member::Result).is_empty() && may_have_lost_arguments(history, op) {
            return fields.retain(|(name, _)| **name != *Member::Result.name());
        }
        let is_delete = history.function(op) == Function::Write;
        if mapping.spec.is_some() && !role.names_deletes || role.names_deletes && is_delete {
            name_the_call(fields);
        }
        fields.extend(
            role.columns.iter().filter_map(|column| Some((column.name.clone(), column.cell(op)?.clone()))),
        );
    })
}

/// The history of one operation, with its unused field.
pub(super) fn with_example(operation: &History, example: &Example, mapping: &Mapping) -> Option<Parsed> {
    // The rules name the recorded function of this operation, which has its standard name by now.
    let mut mapping = mapping.clone();
    for rule in &mut mapping.rules {
        rule.when.retain(|(path, _)| **path != *Member::F.name());
    }

    reread(operation, &mapping, &|_, fields| {
        if mapping.spec.is_some() {
            name_the_call(fields);
        }
        fields.push((example.name.clone(), example.value.clone()));
    })
}

pub(super) fn with_outcomes(history: &History, changes: &[Change]) -> Option<Parsed> {
    reread(history, &Mapping::default(), &|op, fields| {
        let Ok(at) = changes.binary_search_by_key(&op, |change| change.op) else { return };
        let is_result = |name: &str| name == "value" && history.function(op).returns_value();
        fields.retain(|(name, _)| !matches!(&**name, "outcome" | "ok" | "result") && !is_result(name));
        fields.push(("outcome".into(), Datum::text(changes[at].outcome.name())));

        if changes[at].is_delete
            && let Some((_, function)) = fields.iter_mut().find(|(name, _)| **name == *"f")
        {
            *function = Datum::text(Verb::Delete.name());
        }
    })
}

pub(super) fn as_type(
    history: &History,
    spec: SpecKind,
    functions: &[(&str, &str)],
    is_reversed: bool,
) -> Option<Parsed> {
    let functions = functions.iter().map(|&(standard, own)| (standard.into(), own.into())).collect();
    let mapping = Mapping { spec: Some(spec.name().into()), functions, ..Mapping::default() };
    reread(history, &mapping, &|_, fields| {
        if is_reversed && let Some((_, value)) = fields.iter_mut().find(|(name, _)| **name == *"value") {
            negate(value);
        }
    })
}

pub(super) fn with_detached(history: &History, ops: &[OpId]) -> Option<Parsed> {
    reread(history, &Mapping::default(), &|op, fields| {
        if ops.binary_search(&op).is_ok()
            && let Some((_, process)) = fields.iter_mut().find(|(name, _)| **name == *"process")
        {
            *process = Datum::text(&format!("{process} #{op}"));
        }
    })
}

/// `None` if the history refers to operations by their ids, which follow their lines.
pub(super) fn with_reversed(history: &History, groups: &[Vec<OpId>]) -> Option<Parsed> {
    let mut keys = (0..history.key_count()).map(KeyId::from_index);
    if !history.logs().is_empty() || keys.any(|key| history.version_order(key).is_some()) {
        return None;
    }

    let text = written(history)?;
    let mut lines = Vec::from_iter(text.lines());
    let places = (0..lines.len()).filter(|&at| is_operation(lines[at]));
    let place_of: FxHashMap<OpId, usize> = native::native_order(history).into_iter().zip(places).collect();
    for group in groups {
        for (first, last) in group.iter().zip(group.iter().rev()).take(group.len() / 2) {
            lines.swap(*place_of.get(first)?, *place_of.get(last)?);
        }
    }
    read_native(&lines.join("\n"), &Mapping::default())
}

/// Reads the lines of a history by a mapping, after `change` has seen the fields of each operation.
fn reread(history: &History, mapping: &Mapping, change: &dyn Fn(OpId, &mut Fields)) -> Option<Parsed> {
    let written = written(history)?;
    let (mut text, mut ops) =
        (String::with_capacity(written.len()), native::native_order(history).into_iter());
    for line in written.lines() {
        if is_operation(line) {
            let Datum::Map(mut fields) = json::datum(line).ok()? else { return None };
            change(ops.next()?, &mut fields);
            text.push_str(&Datum::map(fields).to_string());
        } else {
            text.push_str(line);
        }
        text.push('\n');
    }
    read_native(&text, mapping)
}

fn written(history: &History) -> Option<String> {
    let mut written = Vec::new();
    native::write(history, &mut written).ok()?;
    String::from_utf8(written).ok()
}

fn is_operation(line: &str) -> bool {
    line.starts_with("{\"process\":") || line.starts_with("{\"f\":")
}

fn read_native(text: &str, mapping: &Mapping) -> Option<Parsed> {
    let options = ReadOptions::new().format(Format::Native).threads(1).mapping(mapping.clone());
    read::read_behind(0, text.as_bytes(), "", &options).ok()?.pop()
}

/// Whether an operation is a query without its optional arguments. Where no result was seen, these were dropped or taken for it, so
/// no result of it can be tried.
fn may_have_lost_arguments(history: &History, op: OpId) -> bool {
    let definition = history.declared_spec().and_then(SpecKind::named).and_then(SpecKind::definition);
    let Some(([name, _, Value::NULL, ..], definition)) = history.call_values(op).zip(definition) else {
        return false;
    };
    definition
        .call(&history.values().plain(name))
        .is_some_and(|call| call.looks() && !call.parameters.is_empty())
}

/// Puts the values of a field of statements into the steps of their transaction.
fn change_steps(fields: &mut Fields, part: Part, of_step: &dyn Fn(usize) -> Option<Datum>) {
    let Some((_, Datum::List(steps))) = fields.iter_mut().find(|field| *field.0 == *"value") else { return };
    for (at, step) in steps.iter_mut().enumerate() {
        let (Datum::List(step), Some(mut value)) = (step, of_step(at)) else { continue };
        match part {
            Part::Key => step[1] = Datum::List(vec![value, step[1].clone()]),
            Part::Value => {
                // The history has a decrement as an increment by -1.
                if step.get(2) == Some(&Datum::Int(-1)) {
                    negate(&mut value);
                }
                step.truncate(2);
                step.push(value);
            }
        }
    }
}

/// A data type with versions has calls for what a register stores as a write of null, and as a cas from null.
fn name_the_call(fields: &mut Fields) {
    let get = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| &field.1);
    let (function, value) = match (get("f"), get("value")) {
        (Some(Datum::Text(f)), Some(Datum::Null)) if **f == *"write" => ("delete", None),
        (Some(Datum::Text(f)), Some(Datum::List(two)))
            if **f == *"cas" && two.first() == Some(&Datum::Null) =>
        {
            ("create", two.last().cloned())
        }
        _ => return,
    };
    fields.retain(|field| !matches!(&*field.0, "f" | "value"));
    fields.push(("f".into(), Datum::text(function)));
    fields.extend(value.map(|value| ("value".into(), value)));
}

/// Negates a number, or the priority of a pair.
fn negate(value: &mut Datum) {
    match value {
        Datum::Int(int) => *int = int.saturating_neg(),
        Datum::Float(float) => *float = -*float,
        Datum::List(pair) => pair.first_mut().into_iter().for_each(negate),
        _ => {}
    }
}
