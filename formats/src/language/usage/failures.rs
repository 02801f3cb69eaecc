//! Notes how a record spells its [`Failure`], before the standard steps replace these words.

use super::inference::answers::{coded, may};
use super::inference::functions::likely_verb;
use super::zeros::is_zero;
use super::{Field, Record};
use crate::format::Format;
use crate::ledger::Failure;
use crate::mapping::last_part;
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::words::answers::{Tells, finds_nothing, yes_or_no};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// Whether writes say `"ok":true`. They find nothing, so that field is then about success.
pub(super) fn writes_say_ok(rows: &[Record]) -> bool {
    rows.iter().any(|row| {
        row.get(Member::Ok) == Some(&Datum::Bool(true))
            && matches!(row.verb(), Some(Verb::Is(Function::Write | Function::Put)))
    })
}

pub(super) fn mark(row: &mut Record, source: &Source<'_>, writes_say_ok: bool) {
    if let Some(failure) = failure(row, source, writes_say_ok).or_else(|| refusal(row, writes_say_ok)) {
        row.fate.get_or_insert_default().failure = Some(failure);
    }
}

fn failure(row: &Record, source: &Source<'_>, writes_say_ok: bool) -> Option<Failure> {
    let flag = row.fields.iter().find(|field| says_no(row, field))?;
    let is_response = row.event().is_none_or(|outcome| outcome == Some(Outcome::Ok));
    if row.is_decided
        || row.meaning.is_some()
        || !is_response
        || row.function().and_then(super::statements::marker) == Some("abort")
    {
        return None;
    }

    let unused = row
        .fields
        .iter()
        .filter(|field| field.member.is_none())
        .map(|field| (&*field.name, field.value.clone()));
    let no = flag.recorded.as_deref().unwrap_or(&flag.value).clone();
    Failure::new(
        row.recorded()?,
        (&flag.name, no),
        unused,
        !may_be_failed_read(row, flag, source, writes_say_ok),
    )
}

/// The flag or the status by which an update says that it had no effect, unless that is a standard outcome.
fn refusal(row: &Record, writes_say_ok: bool) -> Option<Failure> {
    let flag = row.fields.iter().find(|field| match field.member {
        Some(Member::Outcome) => matches!(coded(&field.value), Some(Tells::No | Tells::Nothing)),
        _ => says_no(row, field),
    })?;

    // The no of a cas or a delete is its result, unless writes have that flag too.
    let is_result = likely_verb(row)
        .map_or(flag.member == Some(Member::Result), |verb| verb == Verb::Delete || may(verb, Answer::Done))
        && !(writes_say_ok && Member::called(last_part(&flag.name)) == Some(Member::Ok));
    if is_result || super::zeros::reads(row) || has_definite_outcome(row) {
        return None;
    }
    let no = flag.recorded.as_deref().unwrap_or(&flag.value).clone();
    Some(Failure::definite(row.recorded()?, (&flag.name, no)))
}

fn says_no(row: &Record, field: &Field) -> bool {
    match (field.member, &field.value) {
        (Some(Member::Outcome), Datum::Text(word)) => {
            Failure::is_vague(word, *field.name == *Member::Outcome.name())
        }
        // A no that a rule has made of an error is what the user says that it means.
        (Some(Member::Ok), no) => {
            yes_or_no(no) == Some(false)
                && field.recorded.as_deref().is_none_or(|own| yes_or_no(own).is_some())
                && !has_definite_outcome(row)
        }
        (Some(Member::Result), Datum::Bool(false)) => !super::zeros::reads(row) && !has_definite_outcome(row),
        _ => false,
    }
}

fn has_definite_outcome(row: &Record) -> bool {
    row.outcome() != Some(Outcome::Ok)
}

/// Whether a no without an error may be that of a read which got no answer, or of a delete that was refused.
fn may_be_failed_read(row: &Record, flag: &Field, source: &Source<'_>, writes_say_ok: bool) -> bool {
    let found = row.some(Member::Result).or(row.some(Member::Value));
    let is_empty = |found: &Datum| {
        is_zero(found)
            || finds_nothing(found)
            || [Datum::List(Vec::new()), Datum::Map(Vec::new())].contains(found)
    };

    // Go's `value, ok` says whether something was there, and so does a name such as `found`.
    let is_about_presence = match &*flag.name {
        name if name.eq_ignore_ascii_case(Member::Ok.name()) => {
            !writes_say_ok && (found.is_some() || source.format == Format::Porcupine)
                || !matches!(row.verb(), Some(Verb::Is(Function::Read) | Verb::Delete))
        }
        name => Member::called(name).is_none(),
    };
    let is_conditional = row.verb().is_some_and(|verb| may(verb, Answer::Done));
    flag.member == Some(Member::Ok) && !is_conditional && !is_about_presence && found.is_none_or(is_empty)
}
