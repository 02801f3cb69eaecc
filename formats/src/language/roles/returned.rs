//! The results that an unused field may hold beside those that were checked. They only add constraints, so
//! they are tried on a pass.
//!
//! | result | fits if |
//! | --- | --- |
//! | the old value of an update | its name says so, or most of its values are what the key had just before |
//! | whether a delete found a value | it is a bit on deletes, and its name says so or no other function varies it |
//! | the data | all updates store one value, and reads have what updates have in the field |

use super::column::{ALWAYS, Column, Context, is_blank};
use super::reading::Reading;
use super::updates::{Freshness, held};
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Place, Test, is_below};
use crate::names::Member;
use crate::words::answers::yes_or_no;
use crate::words::unused::{names_count, names_old_value, own_name, refusing_flag};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function, OpId, Value};
use tribunal_history::spec::SpecKind;

/// The readings of a field. `others` are the fields of the same object, and `is_result` means that its name
/// or that of the object says that it was returned.
pub(crate) fn readings(
    field: &Column,
    others: &[Column],
    is_result: bool,
    context: &Context<'_>,
) -> Vec<Reading> {
    if !context.has_roles() {
        return Vec::new();
    }
    let counts = delete_counts(field, is_result, context);
    if !counts.is_empty() {
        return counts;
    }
    Vec::from_iter(data(field, context).or_else(|| old_value(field, others, is_result, context)))
}

fn old_value(field: &Column, others: &[Column], is_result: bool, context: &Context<'_>) -> Option<Reading> {
    use Function::{Append, Call, Cas, Inc, Put, Write};
    let history = context.history;
    let may_return =
        |op| context.is_update(op) && matches!(history.function(op), Write | Put | Cas | Inc | Append | Call);
    if field.set().any(|(op, _)| context.is_read(op)) || !field.cells.iter().any(|cell| may_return(cell.0)) {
        return None;
    }

    // A zero or a flag that nobody stored is no value.
    let flags = field.values().map(|cell| cell.1);
    let mut unstored =
        BTreeSet::from_iter(flags.filter(|value| is_blank(value) || **value == Datum::Bool(true)));
    unstored.retain(|value| !is_stored(value, context));
    if has_idle_nulls(field, context) {
        unstored.insert(&Datum::Null);
    }
    let found = field.cells.iter().filter(|(op, value)| may_return(*op) && !unstored.contains(value));
    let mut cells = Vec::from_iter(found.cloned());

    let is_echo = |(op, value): &(OpId, Datum)| history.values().find(value) == Some(context.value(*op));
    let is_no_content =
        |(op, value): &(OpId, Datum)| history.function(*op) == Append && matches!(value, Datum::Int(_));
    let is_value =
        Member::called(own_name(&field.name)) == Some(Member::Value) && field.set().next().is_some();
    let is_named = names_old_value(&field.name) || is_value && (is_result || !field.name.contains('.'));
    let is_container = others.iter().any(|inner| is_below(&inner.name, &field.name));
    if cells.iter().all(is_echo)
        || cells.iter().any(is_no_content)
        || is_container
        || !is_named && !were_held(field, context)
    {
        return None;
    }

    let previous = Effect {
        fields: vec![Place::new(Member::Result.name(), &field.name)],
        result: Some(Meaning::Previous),
        ..Effect::default()
    };
    let test = if unstored.is_empty() {
        Test::Present(true)
    } else {
        Test::NoneOf(unstored.into_iter().cloned().collect())
    };
    let mut rules = vec![field.rule(&field.updates, test, previous)];

    // An empty list or null in place of the object says that nothing was there.
    for outer in others.iter().filter(|outer| is_below(&field.name, &outer.name)) {
        let empty = outer.cells.iter().filter(|(op, value)| may_return(*op) && is_blank(value));
        cells.extend(empty.clone().map(|(op, _)| (*op, Datum::Null)));
        let test = Test::OneOf(empty.map(|cell| cell.1.clone()).collect());
        let nothing = Effect { result: Some(Meaning::None), ..Effect::default() };
        rules.push(outer.rule(&field.updates, test, nothing));
    }

    let hint = Hint::new("it is the previous value", Mapping::of_rules(rules));
    Some(Reading::of_cells(hint, Member::Result, cells).with_meaning(Meaning::Previous))
}

/// Whether some function has only nulls in a field, and too many to have found nothing each time. A data
/// frame has null for each missing cell.
fn has_idle_nulls(field: &Column, context: &Context<'_>) -> bool {
    let mut counts: FxHashMap<_, [usize; 2]> = FxHashMap::default();
    for (op, value) in field.cells.iter().filter(|cell| context.is_update(cell.0)) {
        let is_delete = context.value(*op) == Value::NULL;
        counts.entry((context.function(*op), is_delete)).or_default()[usize::from(*value != Datum::Null)] +=
            1;
    }
    counts.values().any(|&[nulls, others]| nulls >= ALWAYS && others == 0)
}

fn is_stored(value: &Datum, context: &Context<'_>) -> bool {
    let history = context.history;
    let Some(value) = history.values().find(value) else { return false };
    value == history.default_initial()
        || history.ops().any(|op| context.stores(op) && context.value(op) == value)
}

/// Small numbers fit by chance, and strings do not.
fn were_held(field: &Column, context: &Context<'_>) -> bool {
    let found = |op| field.get(op).filter(|value| !is_blank(value));
    let Freshness { fresh, stale, never } =
        Freshness::of(context, &found, &|op| held(op, context), &|_| false);

    match field.set().all(|cell| matches!(cell.1, Datum::Text(_))) {
        true => fresh + stale > 0 && fresh + stale >= never,
        false if field.set().all(|cell| yes_or_no(cell.1).is_some()) => false,
        false => fresh > 0 && fresh >= 3 * (stale + never) || stale == 1 && never == 0,
    }
}

/// A register can say that a delete found nothing. Only a map can say that it found something.
fn delete_counts(field: &Column, is_result: bool, context: &Context<'_>) -> Vec<Reading> {
    let is_delete = |op| context.history.function(op) == Function::Write && context.value(op) == Value::NULL;
    let (deletes, others): (Vec<_>, Vec<_>) =
        field.values().filter(|cell| context.is_ok(cell.0)).partition(|cell| is_delete(cell.0));
    let are_bits = deletes.iter().all(|cell| matches!(cell.1, Datum::Bool(_) | Datum::Int(0 | 1)));
    if deletes.is_empty() || field.deletes.is_empty() || !are_bits || refusing_flag(&field.name).is_some() {
        return Vec::new();
    }

    let noes = deletes.iter().filter(|cell| is_blank(cell.1)).count();
    // Go writes a zero in all records that have nothing to say.
    let is_zero = noes == deletes.len()
        && others.iter().any(|&(op, value)| context.is_update(op) && is_blank(value))
        && (noes >= ALWAYS
            || context.mapping.tests(&field.name)
            || others.iter().any(|cell| !is_blank(cell.1)));
    let is_of_deletes = match others.is_empty() {
        true => noes < deletes.len() || noes < ALWAYS,
        false => {
            noes > 0 && noes < deletes.len() && others.iter().all(|cell| yes_or_no(cell.1) == Some(true))
        }
    };
    let is_named = names_count(&field.name) || is_result && !field.name.contains('.');
    if is_zero || !is_of_deletes && !is_named {
        return Vec::new();
    }

    let reading = |answers: &[bool], case| {
        let cells = deletes.iter().filter(|cell| answers.contains(&!is_blank(cell.1)));
        let values = BTreeSet::from_iter(cells.clone().map(|cell| cell.1));
        let rules = values.into_iter().map(|value| {
            let then = Effect { ok: Some(!is_blank(value)), ..Effect::default() };
            field.rule(&field.deletes, Test::is(value.clone()), then)
        });
        let cells = cells.map(|&(op, value)| (op, Datum::Bool(!is_blank(value)))).collect();
        Reading {
            names_deletes: true,
            ..Reading::of_cells(Hint::new(case, Mapping::of_rules(rules)), Member::Result, cells)
        }
    };

    let mut of_map = reading(&[false, true], "it says whether a value was there");
    of_map.risk = Risk::HidesInOneView;
    for mapping in [&mut of_map.mapping].into_iter().chain(&mut of_map.standard) {
        mapping.spec = Some(SpecKind::Map.name().into());
    }
    let of_register =
        Reading { risk: Risk::HidesInOtherModels, ..reading(&[false], "it says that nothing was there") };
    if noes > 0 { vec![of_map, of_register] } else { vec![of_map] }
}

pub(crate) fn data(field: &Column, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let mut stores = history.ops().filter(|&op| context.stores(op));
    let value = context.value(stores.next()?);
    if !stores.all(|op| context.value(op) == value) || history.has(Function::Call) {
        return None;
    }

    let stored: FxHashSet<_> = field
        .set()
        .filter(|cell| context.stores(cell.0))
        .map(|(op, data)| (context.object(op), data))
        .collect();
    let objects: FxHashSet<_> = stored.iter().map(|stored| stored.0).collect();
    let is_placeholder = history.values().get(value).is_some_and(|value| is_blank(&value));
    let reads = field.set().filter(|&(op, _)| context.is_ok(op) && context.is_read(op));
    let matching = reads.clone().filter(|&(op, data)| stored.contains(&(context.object(op), data))).count();
    if matching == 0 || 2 * matching < reads.count() || !is_placeholder && stored.len() == objects.len() {
        return None;
    }

    let hint = Hint::field("it is the value", Member::Value.name(), &field.name);
    Some(Reading::of_cells(hint, Member::Value, field.set().map(|(op, data)| (op, data.clone())).collect()))
}

/// Whether most reads with the field have in it a value that was stored, and that they did not return. No
/// entry may be able to say that it is their result.
pub(crate) fn has_other_results(field: &Column, context: &Context<'_>) -> bool {
    let history = context.history;
    let results = |op| history.micros(op).filter(|step| step.function.returns_value()).map(|step| step.value);
    let reads = field.set().filter(|&(op, _)| context.is_ok(op) && results(op).next().is_some());
    // Small numbers are among the values by chance.
    let may_be_value = |&(op, value): &(OpId, &Datum)| match value {
        Datum::Text(_) => true,
        Datum::Int(2..) => results(op).all(|result| matches!(result, Value::NULL | Value::ABSENT)),
        _ => false,
    };
    let candidates = reads.clone().filter(may_be_value).filter_map(|(op, value)| {
        let value = history.values().find(value)?;
        let is_own = history.micros(op).any(|step| step.value == value) || context.object(op) == Some(value);
        if is_own { None } else { Some(value) }
    });
    let count = reads.count();
    if 2 * candidates.clone().count() <= count {
        return false;
    }

    let steps = history.ops().flat_map(|op| history.micros(op));
    let stored: FxHashSet<_> =
        steps.filter(|step| !step.function.returns_value()).map(|step| step.value).collect();
    let is_on_updates = field.set().any(|(op, _)| results(op).next().is_none());
    !is_on_updates && 2 * candidates.filter(|value| stored.contains(value)).count() > count
}
