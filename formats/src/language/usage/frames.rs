//! Undoes what data frames do to the records that pass through them.
//!
//! | pandas writes | where | it is |
//! | --- | --- | --- |
//! | `7.0` | a column of integers with a gap | `7` |
//! | `null` | JSON, for each column that a record lacks | no field |
//! | `['a', True, None]` | CSV, for a list or an object | that list or object |

use super::Record;
use super::field::{Field, Name};
use crate::format::Format;
use crate::json::{self, Token, python};
use crate::names::Member;
use rustc_hash::FxHashSet;
use tribunal_history::history::Datum;

/// Whether a value, read by itself, may be one that [`restore`] changes.
#[inline]
pub(crate) fn may_be_altered(value: Token<'_>, format: Format) -> bool {
    match value {
        Token::Raw(number) => number.ends_with(".0") && has_frames(format),
        Token::Text(text) => format == Format::Table && python::is_bracketed(text),
        _ => false,
    }
}

fn has_frames(format: Format) -> bool {
    matches!(format, Format::Table | Format::Native | Format::JepsenJson)
}

/// Restores the values of all records. `has_zeros` means that the mapping has `zeros = true`.
pub(super) fn restore(rows: &mut [Record], format: Format, has_zeros: bool, notes: &mut Vec<String>) {
    if !has_frames(format) {
        return;
    }
    if format == Format::Table {
        for field in rows.iter_mut().flat_map(|row| &mut row.fields) {
            python_literal(&field.value).into_iter().for_each(|value| field.value = value);
        }
    }
    if let Some((name, int)) = integers(rows, format).filter(|_| format != Format::Table) {
        let name = Datum::text(&name);
        notes.push(format!("{name} has {int}.0 and no plain integer, as data frames write it: such numbers were read as integers"));
    }
    missing_cells(rows, has_zeros);
}

/// Returns the first field that was changed, with its value.
fn integers(rows: &mut [Record], format: Format) -> Option<(Name, i64)> {
    // In JSON, `1` and `1.0` differ. But a frame has one type for a column, so a field with both did not come from one.
    let all = rows.iter().flat_map(|row| &row.fields);
    let is_exact = |field: &&Field| match (&field.value, format) {
        // Nor did a column of addresses, in which `1e3` is not `1000`.
        (Datum::Text(text), Format::Table) => is_address(text),
        (value, _) => format != Format::Table && matches!(value, Datum::Int(_)),
    };
    let exact: FxHashSet<Name> = all.filter(is_exact).map(|field| field.name.clone()).collect();

    let mut first = None;
    for field in rows.iter_mut().flat_map(|row| &mut row.fields) {
        let Datum::Float(float) = field.value else { continue };
        let is_time = match field.member {
            Some(member) => matches!(member, Member::Start | Member::End | Member::Time | Member::Until),
            None => super::members::is_time(&field.name),
        };
        // Above 2^53, a float has lost digits.
        if float.fract() == 0.0 && float.abs() < 9e15 && !is_time && !exact.contains(&field.name) {
            field.value = Datum::Int(float as i64);
            if matches!(
                field.member,
                Some(Member::Key | Member::Value | Member::Result | Member::Old | Member::New)
            ) {
                first.get_or_insert_with(|| (field.name.clone(), float as i64));
            }
        }
    }
    first
}

fn is_address(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_hexdigit()) && text.bytes().any(|byte| byte.is_ascii_digit())
}

/// Takes out the nulls that cannot be meant: the end of a lease, and the result of a read if reads have theirs in `value`.
fn missing_cells(rows: &mut [Record], has_zeros: bool) {
    let is_read = |row: &Record| row.verb().is_some_and(|verb| verb.function().returns_value());
    let has_null = |row: &Record| {
        row.get(Member::Result) == Some(&Datum::Null)
            && row.some(Member::Value).is_some_and(|value| !(has_zeros && super::zeros::is_zero(value)))
    };
    let is_unused = rows.iter().any(|row| has_null(row) && is_read(row))
        && !rows.iter().any(|row| row.some(Member::Result).is_some() && is_read(row));

    for row in rows {
        if is_unused && is_read(row) {
            row.leave_out(Member::Result);
        }
        if row.get(Member::Until) == Some(&Datum::Null) {
            row.leave_out(Member::Until);
        }
    }
}

/// The list or object that a string spells as Python prints it.
fn python_literal(value: &Datum) -> Option<Datum> {
    let Datum::Text(text) = value else { return None };
    json::datum(&python::as_json(text)?).ok()
}
