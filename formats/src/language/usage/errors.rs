//! An error or an unexplained status on a record without an outcome means that the outcome is unknown.
//!
//! That reading causes no false alarm, so it is a default of the formats, and holds without inference too.
//! The [ledger](crate::ledger) gets the errors, and proposes their other readings.

use super::zeros::{is_zero, reads, result};
use super::{Field, Record};
use crate::ledger::{ErrorReport, Stated, is_blank_error, is_ignored, says_done};
use crate::mapping::Mapping;
use crate::names::Member;
use crate::recording::Source;
use crate::words::answers::{is_error, is_timeout, is_unexplained_status, yes_or_no};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Outcome};

/// Notes what a record says went wrong, before inference or a data type uses these fields up.
pub(super) fn mark(row: &mut Record, source: &Source<'_>) {
    if let Some(report) = report(row, source) {
        row.fate.get_or_insert_default().error = Some(report);
    }
}

fn report(row: &Record, source: &Source<'_>) -> Option<ErrorReport> {
    let outcome = row.outcome().filter(|_| !row.is_decided && !row.is_impossible())?;
    let status = row.field(Member::Outcome).filter(|field| !says_done(Member::Outcome.name(), &field.value));
    if outcome == Outcome::Ok && status.is_none() && error(row).is_none() {
        return None;
    }

    let stated = match status.map(|field| (&*field.name, &field.value)) {
        None if outcome == Outcome::Ok => Stated::Not,
        // Jepsen's tests classify their errors themselves.
        None if source.is_jepsen() => return None,
        None => Stated::InStandardWords,
        Some((_, word)) if is_unexplained_status(word) => Stated::Not,
        Some((_, Datum::Text(word))) if is_timeout(word) => return None,
        Some(("outcome", Datum::Text(word))) if **word == *outcome.name() => Stated::InStandardWords,
        Some(_) => Stated::InOwnWords,
    };

    let function = row.recorded()?;
    let unused = row.fields.iter().filter(|field| field.member.is_none());
    let status = status.map(|field| (&*field.name, field.value.clone()));
    ErrorReport::new(function, stated, status, unused.map(|field| (&*field.name, field.value.clone())))
}

/// Whether only the steps for all records can give the status of this one a meaning.
pub(super) fn has_open_status(row: &Record, mapping: &Mapping) -> bool {
    let Some(status) = row.field(Member::Outcome).filter(|_| row.outcome() == Some(Outcome::Ok)) else {
        return false;
    };
    let has_rules = mapping.tests(&status.name) || mapping.tests(Member::Outcome.name());
    !(says_done(Member::Outcome.name(), &status.value) || has_rules && status.value == Datum::Int(0))
}

/// The field that says what went wrong.
pub(super) fn error(row: &Record) -> Option<&Field> {
    let mut unused = row.fields.iter().filter(|field| field.member.is_none());
    unused.find(|field| is_error(&field.name) && !is_blank_error(&field.value))
}

/// Makes those outcomes unknown that only an error or an unexplained status describes. Returns their number.
pub(super) fn make_unknown(rows: &mut [Record], mapping: &Mapping) -> u64 {
    let successes = statuses_of_success(rows);

    let mut count = 0;
    for row in rows {
        let is_unexplained = unexplained_status(row).is_some_and(|status| !successes.contains(status));
        if is_unexplained && lacks_answer(row, mapping) || has_only_error(row, mapping) {
            count += row.weight;
            forget_outcome(row);
        }
    }
    count
}

/// The note about that many operations, if there are any.
pub(super) fn note_unknown(operations: u64) -> Option<String> {
    let counted = crate::language::count(operations, "operation");
    (operations > 0).then(|| format!("the outcome of {counted} is unknown, because of an error or a status"))
}

/// The unexplained statuses that are no errors, and are left to the ledger: those beside the result of a
/// read, and the only one of a function in a field that a mapping has placed. Such a mapping lists only the
/// failures.
fn statuses_of_success(rows: &[Record]) -> BTreeSet<Datum> {
    if rows.iter().all(|row| unexplained_status(row).is_none()) {
        return BTreeSet::new();
    }

    let mut by_function: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for row in rows.iter().filter(|row| row.outcome() == Some(Outcome::Ok)) {
        by_function.entry(row.function()).or_default().insert(row.get(Member::Outcome));
    }
    let successes =
        rows.iter().filter(|row| unexplained_status(row).is_some()).filter(|row| match reads(row) {
            true => has_result(row),
            false => {
                row.field(Member::Outcome).is_some_and(|field| Member::called(&field.name).is_none())
                    && error(row).is_none()
                    && by_function.get(&row.function()).is_some_and(|statuses| statuses.len() == 1)
            }
        });
    successes.filter_map(unexplained_status).cloned().collect()
}

/// Whether an error is all that a record says about its outcome.
pub(super) fn has_only_error(row: &Record, mapping: &Mapping) -> bool {
    let Some(error) = error(row).filter(|_| lacks_answer(row, mapping)) else { return false };
    if reads(row) {
        return true;
    }

    // If a rule gives the type, it only tells responses from invocations.
    let is_ok_event = matches!(row.get(Member::Type), Some(Datum::Text(word)) if **word == *"ok")
        && mapping.rules.iter().all(|rule| rule.then.event.is_none());
    let has_status = row.some(Member::Outcome).is_some_and(|status| !is_zero(status));

    // An update may have a `reason`, and clients list the errors of attempts that they repeated.
    let is_remark = is_ignored(&error.name) || matches!(error.value, Datum::List(_));
    !is_ok_event && !has_status && !is_remark
}

pub(super) fn forget_outcome(row: &mut Record) {
    if reads(row) {
        row.leave_out(Member::Value);
    }
    row.leave_out(Member::Result);
    row.leave_out(Member::Ok);
    row.set_outcome(Outcome::Info.name());
    row.is_assumed = true;
}

fn unexplained_status(row: &Record) -> Option<&Datum> {
    row.get(Member::Outcome).filter(|status| is_unexplained_status(status))
}

/// Whether a record counts as successful so far, and has neither a result nor a word about its success.
pub(super) fn lacks_answer(row: &Record, mapping: &Mapping) -> bool {
    // Beside an error, `"swapped":false` is only the default of that field.
    let is_default = |flag: &Field| match flag.recorded.as_deref().unwrap_or(&flag.value) {
        Datum::Null => true,
        recorded => {
            let is_about_success = Member::called(&flag.name).is_some() && mapping.zeros != Some(true);
            yes_or_no(recorded) == Some(false) && !is_about_success
        }
    };

    row.function().is_some()
        && row.outcome() == Some(Outcome::Ok)
        && !has_result(row)
        && (reads(row) || row.field(Member::Ok).is_none_or(is_default))
}

/// A zero or an empty list is none, because clients return one beside each error.
pub(super) fn has_result(row: &Record) -> bool {
    let found = if reads(row) { result(row) } else { row.some(Member::Result) };
    match found {
        // A no in an object is an answer.
        Some(Datum::Map(fields)) => fields
            .iter()
            .any(|(_, value)| matches!(value, Datum::Bool(_)) || !is_zero(value) && *value != Datum::Null),
        Some(Datum::List(items)) => !items.is_empty(),
        found => found.is_some_and(|found| !is_zero(found)),
    }
}
