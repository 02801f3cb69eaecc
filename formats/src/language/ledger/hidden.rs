//! What an unused field may hide from a pass. Each value inside it is looked at, at any depth.
//!
//! | the value may be | outcome |
//! | --- | --- |
//! | a [refusal](refusals), or a [result that a reading can try](roles::returned) | an assumption, which a pass is checked under |
//! | a [length](roles::lengths) | it is compared here; a warning if one is wrong |
//! | any other result | a warning |
//! | anything else | nothing |

use super::advice::unimportant;
use super::fields::{Class, class, says_done};
use super::refusals;
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Warning, is_within};
use crate::roles::lengths::{self, Lengths};
use crate::roles::{Column, Context, returned};
use crate::words::answers::yes_or_no;
use crate::words::unused::{names_length, names_old_content, names_old_value, names_sum, own_name};
use tribunal_history::advice::{at_line, say};
use tribunal_history::history::{Datum, Function, Outcome};

/// What one field may hide.
#[derive(Default)]
pub(super) struct Hidden {
    pub(super) assumptions: Vec<Assumption>,
    /// It is about a result that nothing checks.
    pub(super) warning: Option<Warning>,
    /// Some of its values are results, and are checked.
    pub(super) is_checked: bool,
}

impl Hidden {
    /// `has_role` means that a pass is already checked under a role of the field.
    pub(super) fn by(whole: &Column, has_role: bool, context: &Context<'_>) -> Self {
        let is_result = class(own_name(&whole.name)) == Class::Result;
        let fields = whole.leaves(context);
        let mut hidden = Self::default();

        for field in &fields {
            let taken = ignoring(whole, field, is_result);
            let mut assumption = unused(field, taken.clone(), context);

            let readings = returned::readings(field, &fields, is_result, context);
            // A count of rows may also say that a write was refused.
            let holds_values = readings.iter().any(|reading| !reading.names_deletes);
            for reading in readings {
                let risk = reading.risk;
                let (hint, method) = reading.tried();
                assumption = assumption.or_by(method, hint, risk);
                hidden.is_checked = true;
            }
            if !holds_values {
                for (hint, method) in refusals::readings(field, context) {
                    assumption = assumption.or_by(method, hint, Risk::MayHide);
                }
                hidden.compare_lengths(field, taken, context);
            }
            if !assumption.others.is_empty() {
                hidden.assumptions.push(assumption);
            }
        }

        let is_checked = has_role || hidden.is_checked;
        let is_left = |field: &&Column| {
            !is_checked && may_be_result(whole, field, context)
                || whole.is_beside_open_insert && may_answer_insert(field, context)
        };
        if let Some(field) = fields.iter().find(is_left) {
            let text = format!("the check does not use {}, which may be a result", quoted(&field.name));
            let text = say(text).aside(at_line(context.history.line(field.cells[0].0)));
            hidden.warning = Some(Warning::new(text).offering([ignoring(whole, field, is_result)]));
        }
        hidden
    }

    /// The assumption that versions, which the check does not use, are not the data.
    pub(super) fn as_data(versions: &Column, context: &Context<'_>) -> Option<Assumption> {
        let (hint, method) = returned::data(versions, context)?.tried();
        Some(unused(versions, unimportant(&versions.name, &[]), context).or_by(method, hint, Risk::MayHide))
    }

    fn compare_lengths(&mut self, field: &Column, taken: Hint, context: &Context<'_>) {
        if !context.has_roles() {
            return;
        }
        let found = lengths::compare(field, class(own_name(&field.name)) == Class::Result, context);
        self.is_checked |= found != Lengths::Unrelated;

        if let Lengths::Wrong(op) = found {
            let text =
                say(format!("if {} is the length after an operation, it is wrong on ", quoted(&field.name)))
                    + at_line(context.history.line(op));
            self.warning.get_or_insert(Warning::new(text).offering([taken]));
        }
    }
}

fn unused(field: &Column, taken: Hint, context: &Context<'_>) -> Assumption {
    let line = context.history.line(field.cells[0].0);
    Assumption::about(AssumptionKind::UnusedResult, quoted(&field.name), line, taken)
}

/// Reads may need the other fields of an object of results.
fn ignoring(whole: &Column, field: &Column, is_result: bool) -> Hint {
    unimportant(if is_result { &field.name } else { &whole.name }, &whole.updates)
}

/// Whether a field may say how a `put-if-absent` went that has no other result.
fn may_answer_insert(field: &Column, context: &Context<'_>) -> bool {
    let history = context.history;
    let is_open = |op| history.function(op) == Function::Cas && history.outcome(op) == Outcome::Info;
    let is_answer = |value: &Datum| {
        names_old_value(&field.name) || yes_or_no(value).is_some() && !says_done(&field.name, value)
    };
    field.cells.iter().any(|(op, value)| is_open(*op) && is_answer(value)) && !field.is_on_reads(context)
}

fn may_be_result(whole: &Column, field: &Column, context: &Context<'_>) -> bool {
    let name = own_name(&field.name);
    let history = context.history;
    let said = || field.set().filter(|&(op, value)| context.is_ok(op) && !says_done(name, value));
    let is_on = |functions: &[Function]| {
        let mut numbers = said().filter(|cell| matches!(cell.1, Datum::Int(_)));
        numbers.any(|(op, _)| context.is_update(op) && functions.contains(&history.function(op)))
    };

    // What is left of an old record once its value is mapped is its key or its revision.
    let placed = context.mapping.places().flat_map(|place| &place.paths).map(|path| &**path);
    let is_mapped = context.mapping.all_paths().chain(placed).any(|path| is_within(path, &whole.name));
    let is_old = (names_old_value(&field.name) || !is_mapped && field.name.split('.').any(names_old_content))
        && !field.set().any(|cell| context.is_read(cell.0));
    let is_new = |(op, value): (_, &Datum)| {
        *value != Datum::Bool(true) && history.values().find(value) != Some(context.value(op))
    };
    (class(name) == Class::Result || is_old) && said().any(is_new)
        || names_length(name) && is_on(&[Function::Add, Function::Remove])
        || names_sum(name) && is_on(&[Function::Transfer])
        || context.has_roles() && returned::has_other_results(field, context)
}
