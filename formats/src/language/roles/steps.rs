//! The roles of a field of statements: a part of the key, an amount, or a result. A transaction has a value of it for each step.

use super::column::{Column, Context};
use super::derived::is_word;
use super::groups::of_key;
use super::reading::{Part, Reading};
use crate::language::risk::Risk;
use crate::names::Member;
use rustc_hash::{FxHashMap, FxHashSet};
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, MicroOp, Value};

/// The steps of the committed transactions, each with its value of the field.
type Steps<'c> = [(MicroOp, Option<&'c Datum>)];

pub(super) fn readings(column: &Arc<Column>, context: &Context<'_>) -> Vec<Reading> {
    let history = context.history;
    if !context.has_statements {
        return Vec::new();
    }
    let committed = history.ops().filter(|&op| context.is_ok(op));
    let steps: Vec<_> = committed
        .flat_map(|op| history.micros(op).enumerate().map(move |(at, step)| (step, column.of_step(op, at))))
        .collect();

    let having = || steps.iter().filter_map(|&(step, value)| Some((step, value?)));
    let are_all = |fits: fn(MicroOp, &Datum) -> bool| {
        having().next().is_some() && having().all(|(step, value)| fits(step, value))
    };
    let is_amount = |step: MicroOp, value: &Datum| {
        step.function == Function::Inc
            && matches!((step.value.as_small_int(), value), (Some(1 | -1), Datum::Int(_)))
    };
    let is_result = |step: MicroOp, _: &Datum| {
        step.function == Function::Read && matches!(step.value, Value::ABSENT | Value::NULL)
    };

    let mut readings = Vec::new();
    let mut add = |part, reading| readings.push(Reading { part: Some(part), ..reading });
    if are_all(is_amount) {
        add(
            Part::Value,
            Reading::of_field(column, Member::Value.name(), "it is the amount", Risk::MayAccuse),
        );
    }
    if are_all(is_result) {
        let risk = Risk::of_role(having().any(|(step, _)| !step.value.is_known()));
        add(Part::Value, Reading::of_field(column, Member::Result.name(), "it is the result", risk));
    }
    if tells_keys_apart(&steps) {
        let is_named = history.find_key(Value::NULL).is_none();
        add(Part::Key, of_key(column, context, (Member::Key, is_named), Risk::MayAccuse));
    }
    readings
}

/// Whether reads return only what was written under their value of the field, and one shows that on a key which was written under
/// several. Reads of initial values show nothing: any field would fit them.
fn tells_keys_apart(steps: &Steps<'_>) -> bool {
    let (mut written, mut own) = (FxHashSet::default(), FxHashSet::default());
    let mut fields: FxHashMap<_, FxHashSet<_>> = FxHashMap::default();
    for &(step, value) in steps.iter().filter(|(step, _)| step.function == Function::Write) {
        written.insert((step.key(), step.value));
        own.insert((step.key(), step.value, value));
        fields.entry(step.key()).or_default().insert(value);
    }

    let mut reads = steps
        .iter()
        .filter(|(step, _)| step.function == Function::Read && written.contains(&(step.key(), step.value)));
    // A checksum is new with each value.
    let is_chosen = fields.values().map(FxHashSet::len).sum::<usize>() != written.len()
        || steps.iter().all(|step| step.1.is_some_and(is_word));
    is_chosen
        && steps.iter().all(|step| step.1.is_some())
        && reads.clone().all(|&(step, value)| own.contains(&(step.key(), step.value, value)))
        && reads.any(|(step, _)| fields[&step.key()].len() > 1)
}
