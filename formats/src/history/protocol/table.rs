//! Events as the rows of a table. The header shows the separator, and may stand below a title.

use super::cell;
use super::draft::Draft;
use super::row::{Field, Row};
use crate::json::Token;
use crate::json::python::as_json;
use crate::table::SEPARATORS;
use csv::{ReaderBuilder, StringRecord};
use memchr::memchr_iter;
use rustc_hash::FxHashMap;
use std::cell::LazyCell;

/// At most this many lines may come before the header.
const ABOVE: usize = 30;

/// The offset and the separator of the header: the first line that names an action or a clock, and another field.
fn header(bytes: &[u8]) -> Option<(usize, u8)> {
    let mut offset = 0;
    for line in bytes.split_inclusive(|&byte| byte == b'\n').take(ABOVE) {
        if let Some(&separator) = SEPARATORS.iter().find(|&&separator| names_fields(line, separator)) {
            return Some((offset, separator));
        }
        offset += line.len();
    }
    None
}

fn names_fields(line: &[u8], separator: u8) -> bool {
    if !line.contains(&separator) || matches!(line.trim_ascii_start(), [b'{' | b'[' | b'(', ..]) {
        return false;
    }
    let names = line.split(|&byte| byte == separator).filter_map(|name| std::str::from_utf8(name).ok());
    let fields: Vec<Field> = names.filter_map(|name| Field::called(name.trim().trim_matches('"'))).collect();
    fields.iter().any(|field| matches!(field, Field::F | Field::Event | Field::Clock | Field::Vector))
        && fields.iter().any(|&field| field != fields[0])
}

/// The value of a cell. Databases write `NULL` or `\N` where there is none, and spreadsheets write `TRUE`.
fn token(cell: &str) -> Token<'_> {
    match cell.trim() {
        "NULL" | "\\N" => Token::Null,
        "TRUE" | "True" => Token::Bool(true),
        "FALSE" | "False" => Token::Bool(false),
        cell => Token::of_cell(cell),
    }
}

/// Whether a row is no event, but a rule, units or a sum: it has none of the fields that say what happened.
fn is_decoration(row: &Row<'_>, record: &StringRecord) -> bool {
    let is_rule = record.as_slice().bytes().all(|byte| b"-+:= ".contains(&byte));
    let telling = [
        Field::F,
        Field::Event,
        Field::Clock,
        Field::Vector,
        Field::Message,
        Field::History,
        Field::Tribunal,
    ];
    is_rule || !telling.iter().any(|&field| row.has(field))
}

/// Passes on the rows with their offsets, as long as they are wanted. Returns the number of lines that are no rows, or the offset of
/// a line that is malformed.
pub(super) fn rows(
    bytes: &[u8],
    ignore: &[Box<str>],
    take: &mut dyn FnMut(&Row<'_>, usize) -> bool,
) -> Result<usize, usize> {
    let (start, separator) = header(bytes).ok_or(0_usize)?;
    let has_words = |line: &&[u8]| line.iter().any(u8::is_ascii_alphanumeric);
    let mut ignored = bytes[..start].split(|&byte| byte == b'\n').filter(has_words).count();

    let mut reader = ReaderBuilder::new().delimiter(separator).flexible(true).from_reader(&bytes[start..]);
    let offset = |position: Option<&csv::Position>| {
        // The reader stops between the two bytes that end a line.
        let at = start + position.map_or(0, |position| position.byte() as usize);
        at + bytes[at..].iter().take_while(|byte| b"\r\n".contains(byte)).count()
    };
    let malformed = |error: csv::Error| offset(error.position());
    let (names, mut record) = (reader.headers().map_err(malformed)?.clone(), StringRecord::new());
    while reader.read_record(&mut record).map_err(malformed)? {
        if record.iter().skip(names.len()).any(|cell| !cell.trim().is_empty()) {
            return Err(offset(record.position()));
        }
        if record.as_slice().trim().is_empty() || record == names {
            continue;
        }

        if record.iter().any(|cell| as_json(cell).is_some()) {
            let position = record.position().cloned();
            record = record.iter().map(|cell| as_json(cell).unwrap_or_else(|| cell.into())).collect();
            record.set_position(position);
        }

        // A column without a name is the index of a data frame.
        let mut row = Row::ignoring(ignore);
        for (name, cell) in names.iter().zip(&record).filter(|(name, _)| !name.trim().is_empty()) {
            row.put(name.trim(), token(cell));
        }
        if is_decoration(&row, &record) {
            ignored += usize::from(has_words(&record.as_slice().as_bytes()));
        } else if !take(&row, offset(record.position())) {
            break;
        }
    }
    Ok(ignored)
}

/// How many rows name each process; `None` if no row has an action.
fn mentions(bytes: &[u8], ignore: &[Box<str>]) -> Option<FxHashMap<String, usize>> {
    let (mut counts, mut has_actions) = (FxHashMap::default(), false);
    _ = rows(bytes, ignore, &mut |row, _| {
        has_actions |= row.has(Field::F) || row.has(Field::Event);
        for name in [Field::Process, Field::To, Field::From]
            .into_iter()
            .filter_map(|field| cell::name(row.get(field)))
        {
            *counts.entry(name.into_owned()).or_default() += 1;
        }
        true
    });
    has_actions.then_some(counts)
}

pub(super) fn read(bytes: &[u8], draft: &mut Draft<'_, '_>) {
    let (mut counted, mut line) = (0, 1);
    let mut line_at = |offset: usize| {
        line += memchr_iter(b'\n', &bytes[std::mem::replace(&mut counted, offset)..offset]).count() as u64;
        line
    };
    let line_from = |offset: usize| bytes[offset..].split(|&byte| byte == b'\n').next().unwrap_or_default();

    // A sum of clocks has no action where other rows have one, and its label is no process of theirs.
    let ignore = &draft.source.options.mapping.ignore;
    let (mentions, mut sums) = (LazyCell::new(|| mentions(bytes, ignore)), 0);
    let is_sum = |row: &Row<'_>| {
        let telling = [Field::F, Field::Event, Field::Vector, Field::History, Field::Tribunal];
        let is_label = |counts: &FxHashMap<String, usize>| {
            cell::name(row.get(Field::Process)).is_some_and(|name| counts.get(&*name) == Some(&1))
        };
        !telling.iter().any(|&field| row.has(field))
            && row.get(Field::Clock).object().is_none()
            && mentions.as_ref().is_some_and(is_label)
    };
    let read = rows(bytes, ignore, &mut |row, offset| {
        if is_sum(row) {
            sums += 1;
        } else {
            draft.take(row, line_at(offset), line_from(offset));
        }
        true
    });
    match read.map(|ignored| ignored + sums) {
        Ok(0) => {}
        Ok(1) => draft.note("1 line of the table that is no event was ignored".into()),
        Ok(lines) => draft.note(format!("{lines} lines of the table that are no events were ignored")),
        Err(offset) => {
            let expected = "events as JSON, or a table in UTF-8 with a header such as process,f,message and a cell for each column";
            draft.refuse(line_at(offset), line_from(offset), expected);
        }
    }
}
