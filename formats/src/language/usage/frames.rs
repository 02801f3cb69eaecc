//! Undoes what data frames do to the records that pass through them.
//!
//! | pandas writes | where | it is |
//! | --- | --- | --- |
//! | `7.0` | a column of integers with a gap | `7`, in all arguments and results or in none |
//! | `null` | JSON, for each column that a record lacks | no field |
//! | `['a', True, None]` | CSV, for a list or an object | that list or object |

use super::Record;
use super::field::{Field, Name};
use super::inference::functions::likely_verb;
use super::results::replace;
use crate::assumption::{Assumption, AssumptionKind};
use crate::format::Format;
use crate::header::Header;
use crate::identifiers::{has_key_of_step, is_name};
use crate::json::{self, Token, python};
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::words::fields::{Word, word};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;

/// Whether a value, read by itself, may be one that [`restore`] changes.
#[inline]
pub(crate) fn may_be_altered(value: Token<'_>, format: Format) -> bool {
    match value {
        Token::Raw(nested) if format == Format::Table && nested.ends_with([']', '}']) => {
            [".0,", ".0]", ".0}"].iter().any(|end| nested.contains(end))
        }
        Token::Raw(number) => number.ends_with(".0") && has_frames(format),
        Token::Text(text) => format == Format::Table && python::is_bracketed(text),
        _ => false,
    }
}

fn has_frames(format: Format) -> bool {
    matches!(format, Format::Table | Format::Native | Format::JepsenJson)
}

/// Restores the values of all records. `initial` are those that keys begin with.
pub(super) fn restore(
    rows: &mut [Record],
    source: &Source<'_>,
    header: Option<&Header>,
    initial: &[Datum],
) -> Option<Assumption> {
    let (format, mapping) = (source.format, &source.options.mapping);
    if !has_frames(format) {
        return None;
    }
    if format == Format::Table {
        for field in rows.iter_mut().flat_map(|row| &mut row.fields) {
            python_literal(field).into_iter().for_each(|value| field.value = value);
        }
    }

    let exact = exact_fields(rows, format, mapping);
    let begins_with_float = initial.iter().any(|value| !Numbers::of(value).floats.is_empty());
    let assumption = if mapping.keeps_floats || begins_with_float {
        None
    } else {
        floats_in_data(rows, &exact, format, header.is_some())
    };
    let has_exact_keys =
        assumption.is_some() && rows.iter().filter_map(|row| row.get(Member::Value)).any(has_step_on_integer);
    for field in rows.iter_mut().flat_map(|row| &mut row.fields).filter(|field| !is_time(field)) {
        // A rule may still take a value out of an unused object.
        let is_object = field.member.is_none() && matches!(field.value, Datum::List(_) | Datum::Map(_));
        if is_data(field) || is_object {
            if assumption.is_some() {
                restore_integers(&mut field.value, has_exact_keys);
            }
        } else if let Some(int) = whole(&field.value).filter(|_| !exact.contains(&field.name)) {
            field.value = Datum::Int(int);
        }
    }

    let spec = source.options.spec.as_deref().or_else(|| header?.spec.as_deref());
    missing_cells(rows, mapping.zeros == Some(true), spec);
    assumption
}

fn has_step_on_integer(value: &Datum) -> bool {
    let is_on_integer = |step: &Datum| matches!(step, Datum::List(parts) if has_key_of_step(parts) && matches!(parts[1], Datum::Int(_)));
    matches!(value, Datum::List(steps) if steps.iter().any(is_on_integer))
}

/// With `has_exact_keys`, the keys `1` and `1.0` of steps differ.
fn restore_integers(value: &mut Datum, has_exact_keys: bool) {
    let restore = |value: &mut Datum| replace(value, &|value| whole(value).map(Datum::Int));
    let Datum::List(items) = value else { return restore(value) };
    for item in items {
        match item {
            Datum::List(step) if has_exact_keys && has_key_of_step(step) => {
                step[2..].iter_mut().for_each(restore);
            }
            _ => restore(item),
        }
    }
}

/// The fields that no data frame has changed.
fn exact_fields(rows: &[Record], format: Format, mapping: &Mapping) -> FxHashSet<Name> {
    let is_exact = |field: &&Field| match (&field.value, format) {
        // In a column of addresses, `1e3` is not `1000`.
        (Datum::Text(text), Format::Table) => is_address(text),
        // The keys `1` and `1.0` differ.
        (Datum::Int(_), Format::Table) => match field.member {
            Some(member) => matches!(member, Member::Key | Member::Lock),
            None => is_name(&field.name, mapping),
        },
        // In JSON, `1` and `1.0` differ. But a frame has one type for a column.
        (value, _) => format != Format::Table && matches!(value, Datum::Int(_)),
    };
    rows.iter().flat_map(|row| &row.fields).filter(is_exact).map(|field| field.name.clone()).collect()
}

/// The assumption that the whole floats in arguments and results were integers, if they may have been.
fn floats_in_data(
    rows: &[Record],
    exact: &FxHashSet<Name>,
    format: Format,
    has_header: bool,
) -> Option<Assumption> {
    let data = || {
        rows.iter()
            .flat_map(|row| row.fields.iter().filter(|field| is_data(field)).map(move |field| (row, field)))
    };
    let mut floats = data().filter(|(_, field)| whole(&field.value).is_some());
    if floats.clone().any(|(_, field)| exact.contains(&field.name)) {
        return None;
    }
    // A cell of a table has no type of its own, so one number has one meaning there.
    if format == Format::Table {
        return Some(Assumption::new(AssumptionKind::Layout, Mapping::default()));
    }
    let (row, first) = floats.next()?;

    let mut by_field: FxHashMap<&Name, Numbers> = FxHashMap::default();
    for (_, field) in data() {
        by_field.entry(&field.name).or_default().add(&field.value);
    }
    let merges = |one: &Numbers, other: &Numbers| !one.floats.is_disjoint(&other.integers);
    if by_field.values().any(|numbers| merges(numbers, numbers)) {
        return None;
    }

    let (name, float) = (Datum::text(&first.name), &first.value);
    let note = format!(
        "{name} has {float} and no plain integer, as data frames write it: such numbers were read as integers"
    );
    let taken = Hint::new("it is an integer", Mapping::default());
    let assumption =
        Assumption::about(AssumptionKind::Layout, float.to_string(), row.line, taken).noted(note);
    if !has_header {
        return Some(assumption);
    }

    // Whoever writes tribunal's header records values as they are.
    if by_field.values().any(|one| by_field.values().any(|other| merges(one, other))) {
        let other =
            Hint::new("it is the value as recorded", Mapping { keeps_floats: true, ..Mapping::default() });
        return Some(assumption.or(other, Risk::MayHide));
    }
    let counts = rows.iter().any(|row| likely_verb(row).map(Verb::function) == Some(Function::Inc));
    if counts { Some(assumption) } else { None }
}

/// The whole numbers in some values, by how they are written.
#[derive(Default)]
struct Numbers {
    integers: FxHashSet<i64>,
    floats: FxHashSet<i64>,
}

impl Numbers {
    fn of(value: &Datum) -> Self {
        let mut numbers = Self::default();
        numbers.add(value);
        numbers
    }

    /// The parsers limit the depth of a value.
    fn add(&mut self, value: &Datum) {
        match value {
            Datum::Int(int) => _ = self.integers.insert(*int),
            Datum::List(items) => items.iter().for_each(|item| self.add(item)),
            Datum::Map(fields) => fields.iter().for_each(|(_, value)| self.add(value)),
            value => self.floats.extend(whole(value)),
        }
    }
}

/// The integer that a float equals. Above 2^53, it has lost digits.
fn whole(value: &Datum) -> Option<i64> {
    match *value {
        Datum::Float(float) if float.fract() == 0.0 && float.abs() < 9e15 => Some(float as i64),
        _ => None,
    }
}

/// Whether a field has an argument or a result.
fn is_data(field: &Field) -> bool {
    match field.member {
        Some(member) => member.holds_values(),
        None => {
            matches!(field.value, Datum::Int(_) | Datum::Float(_)) && word(&field.name) == Some(Word::Found)
        }
    }
}

fn is_time(field: &Field) -> bool {
    match field.member {
        Some(member) => matches!(member, Member::Start | Member::End | Member::Time | Member::Until),
        None => {
            !matches!(field.value, Datum::Int(_) | Datum::Text(_))
                && super::inference::members::is_time(&field.name)
        }
    }
}

fn is_address(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_hexdigit()) && text.bytes().any(|byte| byte.is_ascii_digit())
}

/// Takes out the nulls that cannot be meant: the end of a lease, and the result of a read if reads have theirs in `value`.
fn missing_cells(rows: &mut [Record], has_zeros: bool, spec: Option<&str>) {
    // The read of a hash has its field in `value`.
    let reads_take_values = spec == Some(SpecKind::Hash.name());
    let is_read = |row: &Record| !reads_take_values && super::zeros::reads(row);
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
fn python_literal(field: &Field) -> Option<Datum> {
    let Datum::Text(text) = &field.value else { return None };
    let text = python::as_json(text)?;
    let value = if field.member.is_some_and(Member::holds_name) {
        Token::Raw(&text).spelled()
    } else {
        json::datum(&text)
    };
    value.ok()
}
