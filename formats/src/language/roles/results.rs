//! The roles of a field that holds what some operations lack: a result, an amount, a yes or no, an outcome, the terms of a lock.

use super::column::{Column, Context, is_blank};
use super::reading::Reading;
use super::settled::means_success;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Meaning, Place, Test};
use crate::names::{self, Member};
use crate::words::answers::yes_or_no;
use crate::words::unused::{names_count, names_fence, names_length, names_sum};
use rustc_hash::{FxHashMap, FxHashSet};
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, OpId, Outcome, Value};
use tribunal_history::spec::{Answer, answers};

/// So few operations may fit a wrong reading by chance. More that pass show that the field was rightly left out.
const FEW: usize = 2;

/// So many numbers do not grow by chance.
const MANY: usize = 8;

pub(super) fn readings(column: &Arc<Column>, context: &Context<'_>) -> Vec<Reading> {
    [value, beside_argument, absence, sum, fence, answer, outcome, mode, permits, until]
        .iter()
        .filter_map(|role| role(column, context))
        .collect()
}

fn integers(column: &Column) -> Option<Vec<(OpId, i64)>> {
    column
        .set()
        .map(|(op, value)| if let Datum::Int(int) = value { Some((op, *int)) } else { None })
        .collect()
}

/// Whether only operations with these functions have the field.
fn is_only_on(column: &Column, context: &Context<'_>, functions: &[Function]) -> bool {
    column.set().next().is_some()
        && column.set().all(|cell| functions.contains(&context.history.function(cell.0)))
}

/// The result of reads, or the amount of increments, or both.
fn value(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let result =
        |op| if history.function(op) == Function::Echo { history.returned(op) } else { context.value(op) };
    // Where an increment of a map has its amount, the field can only be the sum.
    let is_increment = |op| {
        history.function(op) == Function::Inc || context.kind(op) == Function::Inc && !column.is_beside_value
    };
    let returns = |op| {
        history.function(op).returns_value()
            || matches!(history.function(op), Function::Call | Function::Echo)
    };
    let lacks = |(op, value): (OpId, &Datum)| match is_increment(op) {
        true => !column.is_beside_value && matches!(value, Datum::Int(_)),
        // A data frame has null for a missing cell, and a call that returns nothing is stored with a yes.
        false => returns(op) && matches!(result(op), Value::ABSENT | Value::NULL | Value::TRUE),
    };
    // Zeros and nulls are results only if no other operation has the field.
    let is_only_result = column.cells.iter().all(|cell| returns(cell.0) && context.lacks_result(cell.0));
    let has_values = column.set().any(|cell| outcome_in(cell.1).is_none());
    ((has_values || is_only_result) && column.set().all(lacks)).then_some(())?;
    let is_unrecorded = is_only_result
        || column.values().any(|(op, _)| returns(op) && context.is_ok(op) && !result(op).is_known());

    if !column.set().any(|cell| is_increment(cell.0)) {
        let replaces_results = !is_unrecorded && holds_all_results(column, context);
        // A call by name that returns nothing may have its length or its count here.
        let is_named = (names_length(&column.name) || names_count(&column.name))
            && column.set().all(|cell| context.kind(cell.0) == Function::Call);
        let risk = Risk::of_role(is_unrecorded || replaces_results || is_named);
        let reading = Reading::of_field(column, Member::Result.name(), "it is the result", risk);
        return Some(Reading { replaces_results, ..reading });
    }
    let reads = history.ops().filter(|&op| returns(op) && result(op).is_known()).count();
    let mut reading =
        Reading::of_field(column, Member::Value.name(), "it is the amount", Risk::of_role(reads <= FEW));

    // The history has a decrement as an increment by -1.
    let signed = |(op, value): &(OpId, Datum)| match value {
        Datum::Int(amount)
            if history.function(*op) == Function::Inc && context.value(*op).as_small_int() == Some(-1) =>
        {
            (*op, Datum::Int(amount.saturating_neg()))
        }
        value => (*op, value.clone()),
    };
    reading.columns = vec![Arc::new(Column {
        cells: column.cells.iter().map(signed).collect(),
        ..Column::new(&column.name)
    })];
    Some(reading)
}

/// Whether no read has found anything, and most that have the field have a value of their key in it.
fn holds_all_results(column: &Column, context: &Context<'_>) -> bool {
    let history = context.history;
    let is_read = |op: OpId| context.kind(op).returns_value() && context.is_ok(op);
    let mut results =
        history.ops().filter(|&op| is_read(op)).map(|op| history.values().get(context.value(op)));
    if !results.all(|result| result.as_ref().is_none_or(is_blank)) {
        return false;
    }

    let stored: FxHashSet<_> =
        history.ops().filter(|&op| context.stores(op)).map(|op| context.cell(op)).collect();
    let on_reads = column.set().filter(|&(op, _)| is_read(op));
    let matching = on_reads.clone().filter(|&(op, value)| {
        history.values().find(value).is_some_and(|value| stored.contains(&(context.object(op), value)))
    });
    2 * matching.count() > on_reads.count()
}

/// The result of reads that all seem to return a zero, which is only their empty argument.
fn beside_argument(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let is_read = |op: OpId| history.function(op).returns_value() && context.is_ok(op);
    let zero = context.value(history.ops().find(|&op| is_read(op))?);

    // A store that loses everything returns null or 0 too, so those count only in a field that is not called `value`.
    let is_renamed = !context.mapping.paths(Member::Value).is_empty();
    let is_argument = history
        .values()
        .get(zero)
        .is_some_and(|zero| zero == Datum::text("") || is_renamed && is_blank(&zero));
    // A counter of attempts may equal a value by chance, but updates have it too.
    let is_on_updates = column.set().any(|(op, value)| !is_read(op) && matches!(value, Datum::Int(_)));
    let may_hide = !is_argument && !is_on_updates && holds_all_results(column, context);
    let is_always =
        (is_argument || may_hide) && history.ops().all(|op| !is_read(op) || context.value(op) == zero);
    (is_always && context.mapping.paths(Member::Result).is_empty() && value(column, context).is_none())
        .then_some(())?;

    let stored: FxHashSet<_> =
        history.ops().filter(|&op| context.stores(op)).map(|op| context.cell(op)).collect();
    let mut results = column.set().filter(|&(op, _)| is_read(op)).peekable();
    results.peek()?;
    let fits_closely = results.any(|(op, result)| {
        matches!(result, Datum::Text(_))
            && history
                .values()
                .find(result)
                .is_some_and(|result| stored.contains(&(context.object(op), result)))
    });

    let then = Effect { fields: vec![Place::new(Member::Value.name(), &column.name)], ..Effect::default() };
    let functions = [Function::Read, Function::Dequeue, Function::Pop, Function::Poll];
    let reading = Reading::of_rule(
        column,
        ("it is the result", if may_hide { Risk::MayHide } else { Risk::of_role(fits_closely) }),
        (&column.reads, &functions),
        (&Test::Present(true), &then),
    )?;
    Some(Reading { replaces_results: is_argument && fits_closely, ..reading })
}

/// A flag beside the zero that a read returns where nothing was there.
fn absence(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let reads = || column.values().filter(|cell| context.returns_value(cell.0) && context.is_ok(cell.0));
    reads().all(|cell| matches!(cell.1, Datum::Bool(_))).then_some(())?;

    let is_zero = |op| history.values().get(context.value(op)).is_some_and(|value| is_blank(&value));
    let flag = [false, true].map(Datum::Bool).into_iter().find(|flag| {
        let mut flagged = reads().filter(|cell| cell.1 == flag).peekable();
        flagged.peek().is_some() && flagged.all(|cell| is_zero(cell.0))
    })?;
    let cells = reads().filter(|cell| *cell.1 == flag).map(|(op, _)| (op, Datum::Bool(true))).collect();

    let none = Effect { result: Some(Meaning::None), ..Effect::default() };
    let hint = Hint::rule("it says that nothing was there", column.rule(&column.reads, Test::is(flag), none));
    Some(Reading {
        risk: Risk::MayAccuse,
        ..Reading::of_cells(hint, Member::Result, cells).with_meaning(Meaning::None)
    })
}

/// The sum that an increment left. Sums lie below the total, and rarely repeat.
fn sum(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let sums = is_only_on(column, context, &[Function::Inc]).then(|| integers(column))??;
    let mut totals: FxHashMap<_, i64> = FxHashMap::default();
    for op in history.ops().filter(|&op| history.function(op) == Function::Inc) {
        let total = totals.entry(context.object(op)).or_default();
        *total = total.saturating_add(context.value(op).as_small_int()?.abs());
    }

    let distinct: FxHashSet<_> = sums.iter().map(|&(op, sum)| (context.object(op), sum)).collect();
    let is_possible = |&(op, sum): &(OpId, i64)| {
        !history.returned(op).is_known() && sum.saturating_abs() <= totals[&context.object(op)]
    };
    let increments = || history.ops().filter(|&op| history.function(op) == Function::Inc);
    let may_be_zero = increments().any(|op| context.value(op).as_small_int() <= Some(0));
    let is_on_all = increments()
        .all(|op| !context.is_ok(op) || column.get(op).is_some_and(|sum| may_be_zero || !is_blank(sum)));
    let is_named = names_sum(&column.name) && sums.iter().all(|sum| !history.returned(sum.0).is_known());
    let fits = is_named
        || is_on_all
            && sums.iter().all(is_possible)
            && (sums.len() <= FEW || 4 * distinct.len() >= 3 * sums.len());
    fits.then(|| Reading::of_field(column, Member::Result.name(), "it is the sum", Risk::Both))
}

fn fence(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let is_declared = Member::called(&column.name) == Some(Member::Fence)
        || context.mapping.paths(Member::Fence).contains(&column.name);
    if !is_only_on(column, context, &[Function::Acquire]) || !is_declared && integers(column).is_none() {
        return None;
    }
    let fences: Vec<_> =
        context.by_start().filter_map(|op| Some((context.object(op), column.get(op)?))).collect();
    let mut last = FxHashMap::default();
    let falls = fences
        .iter()
        .filter(|&&(lock, fence)| last.insert(lock, fence).is_some_and(|last| last >= fence))
        .count();

    let fits =
        is_declared || names_fence(&column.name) || fences.len() >= MANY && falls * MANY <= fences.len();
    fits.then(|| Reading::of_field(column, Member::Fence.name(), "it is the fence", Risk::Both))
}

/// The yes or no of functions that have one.
fn answer(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let lacks = |op| answers(history.function(op)).contains(&Answer::Done) && history.answer(op).is_none();
    let fits =
        |(op, value): (OpId, &Datum)| if lacks(op) { yes_or_no(value).is_some() } else { is_blank(value) };
    (column.values().any(|cell| lacks(cell.0)) && column.values().all(fits)).then_some(())?;

    let is_inverted = |value: &Datum| {
        yes_or_no(value) == Some(false) && means_success(context.mapping, &column.name, value)
    };
    if column.values().any(|cell| is_inverted(cell.1)) {
        return None;
    }

    // A refused cas leaves no value to read, and a refused acquire nothing to release.
    let noes: Vec<OpId> = column
        .values()
        .filter(|&(op, value)| lacks(op) && yes_or_no(value) == Some(false))
        .map(|cell| cell.0)
        .collect();
    let shows_effect = |&op: &OpId| match history.function(op) {
        Function::Cas => history.ops().any(|other| {
            history
                .micros(other)
                .any(|micro| micro.function == Function::Read && micro.value == context.value(op))
        }),
        Function::Acquire => {
            let mut later =
                history.program_order(history.process(op)).iter().skip_while(|&&other| other != op);
            later.nth(1).is_some_and(|&next| history.function(next) == Function::Release)
        }
        _ => true,
    };
    let has_no_other = column.values().any(|cell| history.function(cell.0) == Function::Contains);
    let risk = Risk::of_role(has_no_other || noes.len() <= FEW && !noes.iter().any(shows_effect));
    Some(Reading::of_field(column, Member::Ok.name(), "it is the yes or no of the operation", risk))
}

fn outcome_in(value: &Datum) -> Option<Outcome> {
    if let Datum::Text(word) = value { names::outcome(word) } else { None }
}

fn outcome(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let fits = column.values().all(|cell| outcome_in(cell.1).is_some())
        && column.values().any(|cell| context.is_ok(cell.0) && outcome_in(cell.1) != Some(Outcome::Ok));
    fits.then(|| Reading::of_field(column, Member::Outcome.name(), "it is the outcome", Risk::Both))
}

fn mode(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let is_mode = |(_, value): (OpId, &Datum)| matches!(value, Datum::Text(mode) if matches!(&**mode, "shared" | "exclusive"));
    let fits =
        is_only_on(column, context, &[Function::Acquire, Function::Release]) && column.values().all(is_mode);
    fits.then(|| Reading::of_field(column, Member::Mode.name(), "it is the mode of the lock", Risk::Both))
}

fn permits(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    is_only_on(column, context, &[Function::Acquire, Function::Release]).then(|| integers(column))??;

    // Each client gives back what it has taken.
    let history = context.history;
    let mut held: FxHashMap<_, i64> = FxHashMap::default();
    for op in context.by_start().filter(|&op| context.is_ok(op) && history.answer(op) != Some(false)) {
        let (held, count) = (
            held.entry(history.process(op)).or_default(),
            if let Some(&Datum::Int(count)) = column.get(op) { count } else { 1 },
        );
        *held = held.saturating_add(if history.function(op) == Function::Release {
            count.saturating_neg()
        } else {
            count
        });
        (*held >= 0).then_some(())?;
    }
    let is_semaphore = history.default_initial().as_small_int().is_some()
        || context.initial.iter().any(|initial| matches!(initial, Datum::Int(_)));
    let is_on_both = column.set().any(|cell| history.function(cell.0) == Function::Release);
    is_semaphore.then(|| {
        Reading::of_field(
            column,
            Member::Permits.name(),
            "it is the number of permits",
            Risk::of_role(is_on_both),
        )
    })
}

fn until(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let functions = [Function::Acquire, Function::Write, Function::Dequeue];
    let ends =
        (history.is_timed() && is_only_on(column, context, &functions)).then(|| integers(column))??;
    let fits = ends.iter().all(|&(op, end)| {
        end > history.start(op)
            && (!context.is_ok(op) || end >= history.end(op))
            && history.until(op).is_none()
    });
    fits.then(|| Reading::of_field(column, Member::Until.name(), "it is the end of a lease", Risk::MayAccuse))
}
