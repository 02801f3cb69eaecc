//! The values of an unused field that may say that an update was refused, although the history passes.
//!
//! A store that applies what it has refused leaves the same record as a harmless flag does. So a value counts if
//!
//! - the name or the value says so, as `"committed":false`, `"aborted":true` and `"state":"ROLLED_BACK"` do;
//! - it is a no on at most a third of the updates, in a field that does not vary on reads; or
//! - reads see the updates that have it much more rarely than the others.

use super::fields::{is_blank_error, says_done};
use crate::assumption::Method;
use crate::mapping::{Effect, Hint, Test};
use crate::names::Member;
use crate::roles::{ALWAYS, Column, Context, Reading, is_blank, means_success, opposite};
use crate::words::answers::{Tells, is_timeout, status, yes_or_no};
use crate::words::unused::{is_refusal, names_count, names_status, refusing_flag};
use rustc_hash::FxHashSet;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, OpId, Outcome};
use tribunal_history::spec::{Answer, answers};

/// A field with more values is an id or a measurement.
const VALUES: usize = 32;

/// If reads should have seen this many updates, it is no chance that they saw only a quarter of that.
const EXPECTED: usize = 8;

/// The successful updates that have each value.
type Updates<'c> = BTreeMap<&'c Datum, Vec<OpId>>;

/// The readings in which some values of a field are refusals.
pub(super) fn readings(field: &Column, context: &Context<'_>) -> Vec<(Hint, Method)> {
    let Some(updates) = updates(field, context) else { return Vec::new() };
    let mut noes = unseen(&updates, context);
    noes.extend(updates.keys().copied().filter(|value| says_no(field, value, &updates, context)));
    noes.retain(|value| !means_success(context.mapping, &field.name, value));

    let refused = BTreeSet::from_iter(noes.iter().flat_map(|value| &updates[value]).copied());
    if refused.is_empty() {
        return Vec::new();
    }
    let test = Test::OneOf(noes.into_iter().cloned().collect());
    let hint = |case, then| Hint::rule(case, field.rule(&field.updates, test.clone(), then));

    let failed = Effect { outcome: Some(Outcome::Fail.name()), ..Effect::default() };
    let mut readings =
        vec![(hint("the update was refused", failed), Method::Refused(refused.iter().copied().collect()))];

    // The no of a cas or a lock also says something about the state.
    let history = context.history;
    let lacks_answer =
        |&op: &OpId| answers(history.function(op)).contains(&Answer::Done) && history.answer(op).is_none();
    if refused.iter().all(lacks_answer) {
        let no = hint("it means no", Effect { ok: Some(false), ..Effect::default() });
        let cells = refused.iter().map(|&op| (op, Datum::Bool(false))).collect();
        readings.push(Reading::of_cells(no, Member::Ok, cells).tried());
    }
    readings
}

/// `None` if the field has many values, or the same in all records.
fn updates<'c>(field: &'c Column, context: &Context<'_>) -> Option<Updates<'c>> {
    let mut updates = Updates::new();
    for (op, value) in field.values().filter(|&(op, _)| context.is_update(op)) {
        updates.entry(value).or_default().push(op);
        if updates.len() > VALUES {
            return None;
        }
    }
    let is_constant = field.is_on_reads(context) && field.values().all(|cell| *cell.1 == field.cells[0].1);
    if is_constant { None } else { Some(updates) }
}

fn says_no(field: &Column, value: &Datum, updates: &Updates<'_>, context: &Context<'_>) -> bool {
    let count = updates[value].len();
    let all = || context.history.ops().filter(|&op| context.is_update(op)).count();
    let has_only = |fits: fn(&Datum) -> bool| updates.keys().all(|value| fits(value));

    match (refusing_flag(&field.name), value) {
        (Some(true), _) => !is_blank_error(value) && yes_or_no(value) != Some(false) && !timed_out(value),
        (Some(false), _) if yes_or_no(value).is_some() => yes_or_no(value) == Some(false),
        (_, Datum::Text(text)) if is_refusal(text) => count < ALWAYS || 2 * count <= all(),
        _ if names_status(&field.name) => {
            let is_success = says_done(Member::Outcome.name(), value) || is_blank(value) && !is_flag(value);
            !is_success && !timed_out(value) && updates.len() > 1 && 2 * count <= all()
        }
        (_, Datum::Int(0)) if names_count(&field.name) && !field.is_on_reads(context) => {
            count < ALWAYS || 2 * count <= all()
        }
        (_, Datum::Int(code @ 400..=499)) => status(*code) != Some(Tells::Lost) && has_only(is_status),
        (_, Datum::Int(_)) if !has_only(is_bit) || updates.len() == 1 => false,
        // It is the zero of a flag that means something on other functions.
        _ if updates.len() == 1 && context.mapping.tests(&field.name) => false,
        _ if yes_or_no(value) != Some(false) || varies_on_reads(field, context) => false,
        _ => 3 * count <= all() || count < ALWAYS && opposite(field, value, context).is_none(),
    }
}

fn is_flag(value: &Datum) -> bool {
    matches!(value, Datum::Bool(_))
}

fn is_bit(value: &Datum) -> bool {
    matches!(value, Datum::Int(0 | 1))
}

fn is_status(value: &Datum) -> bool {
    matches!(value, Datum::Int(200..=206 | 400..=429 | 500..=504))
}

/// An update that timed out may be seen.
fn timed_out(value: &Datum) -> bool {
    match value {
        Datum::Text(text) => is_timeout(text),
        Datum::Int(code) => status(*code) == Some(Tells::Lost),
        _ => false,
    }
}

/// A lock has no reads, but its releases are hardly ever refused.
fn varies_on_reads(field: &Column, context: &Context<'_>) -> bool {
    let is_read = |op| context.is_read(op) || context.history.function(op) == Function::Release;
    let mut values = field.values().filter(|&(op, _)| context.is_ok(op) && is_read(op));
    let first = values.next().map(|cell| cell.1);
    values.any(|cell| Some(cell.1) != first)
}

/// The values whose updates are rarely seen, as those of a store are that seldom applies a refused one.
fn unseen<'c>(updates: &Updates<'c>, context: &Context<'_>) -> BTreeSet<&'c Datum> {
    let history = context.history;
    if updates.values().all(|ops| ops.len() < EXPECTED) || history.has(Function::Call) {
        return BTreeSet::new();
    }

    let steps = history.ops().filter(|&op| context.is_ok(op)).flat_map(|op| history.micros(op));
    let read: FxHashSet<_> =
        steps.filter(|step| step.function.returns_value()).map(|step| (step.key(), step.value)).collect();
    let is_seen = |op: OpId| {
        let mut steps = history.micros(op).filter(|step| !step.function.returns_value());
        steps.any(|step| read.contains(&(step.key(), step.value)))
    };
    let all = history.ops().filter(|&op| context.is_update(op));
    let (count, seen) = (all.clone().count(), all.filter(|&op| is_seen(op)).count());

    let is_unseen = |ops: &[OpId]| {
        let own = ops.iter().filter(|&&op| is_seen(op)).count();
        let expected = seen.saturating_sub(own) * ops.len() / count.saturating_sub(ops.len()).max(1);
        // With none seen, to refuse them changes no result.
        expected >= EXPECTED && own > 0 && 4 * own <= expected
    };
    // A shard or a size class also goes with keys that are rarely read.
    let is_fate = |ops: &[OpId]| {
        let objects: FxHashSet<_> = ops.iter().map(|&op| context.object(op)).collect();
        let mut others = history.ops().filter(|op| context.is_update(*op) && ops.binary_search(op).is_err());
        others.any(|op| objects.contains(&context.object(op)) && is_seen(op))
    };
    updates.iter().filter(|(_, ops)| is_unseen(ops) && is_fate(ops)).map(|(&value, _)| value).collect()
}
