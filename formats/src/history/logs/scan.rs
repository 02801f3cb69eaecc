//! Cuts an input into records with the common scanners, and applies the user's mapping to each.

use super::record::{Expected, Record, mapped_role, restore_integers, role};
use super::s2;
use crate::edn::Lexer;
use crate::error::{ErrorKind, FormatError, found};
use crate::format::Format;
use crate::input::Input;
use crate::json::object;
use crate::json::{Fault, Token};
use crate::names::units::time_unit;
use crate::native::Cell;
use crate::notes::Notes;
use crate::record::RawRecord;
use crate::recording::Source;
use crate::usage::{self, FieldMapper};
use crate::{etcd_log, objects, table};
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use tribunal_history::advice::Notice;
use tribunal_history::history::Datum;

/// This many bytes are requested at once.
const AHEAD: usize = 64 << 10;

/// What a scanner finds.
pub(super) enum Found<'a> {
    Record(Record),
    /// The line and the cells of a record, with their standard names. If this is refused, it comes again as a record.
    Cells(u64, &'a [Cell<'a>], &'a [&'static str]),
    /// An event of S2's tests, and its line.
    Event(s2::Event<'a>, u64),
}

struct Scan<'a> {
    source: &'a Source<'a>,
    /// Absent if the mapping changes no record.
    mapper: Option<FieldMapper<'a>>,
    take: &'a mut dyn FnMut(Found<'_>) -> Expected,
    notes: Notes,
    error: Option<FormatError>,
    /// The standard names of the last cells.
    roles: Vec<&'static str>,
    /// The standard name of each name so far.
    role_of: FxHashMap<Box<str>, &'static str>,
    /// The units that the names of times have had so far.
    units: BTreeSet<i64>,
    /// All records, if their times can only be converted together.
    held: Option<Vec<usage::Record>>,
}

/// Passes on all records of an input, and returns notes about its other lines.
///
/// # Errors
/// If the input is malformed, or `take` refuses a record.
pub(super) fn records(
    input: &mut Input<'_>,
    source: &Source<'_>,
    take: &mut dyn FnMut(Found<'_>) -> Expected,
) -> Result<Notes, FormatError> {
    let mapping = &source.options.mapping;
    let mapper = (source.options.is_mapped || !mapping.ignore.is_empty()).then(|| FieldMapper::new(mapping));
    let mut scan = Scan {
        source,
        mapper,
        take,
        notes: Notes::default(),
        error: None,
        roles: Vec::new(),
        role_of: FxHashMap::default(),
        units: BTreeSet::new(),
        held: mapping.converts_times().then(Vec::new),
    };

    let is_json = matches!(input.peek(AHEAD)?.trim_ascii_start(), [] | [b'{' | b'[', ..]);
    let scanned = match source.format {
        Format::JepsenEdn => {
            objects::edn::each(input, source.name, mapping, &mut |line, text, map| scan.map(line, text, map))
        }
        Format::JepsenLog => scan.lines(input),
        _ if is_json && !(source.options.has_pattern() && source.format == Format::Table) => {
            objects::each(input, source.name, &mut |line, text| scan.object(line, text))
        }
        _ => table::scan(input, source, &mut scan),
    };

    // A sample may end inside a record, and its caller still wants those before.
    if let Some((mapper, mut held)) = scan.mapper.take().zip(scan.held.take()) {
        let error = scan.error.take();
        let mut notes = Vec::new();
        mapper.convert_times(&mut held, source.name, &mut notes)?;
        scan.notes.extend(notes);
        if held.iter().all(|record| scan.mapped(record, record.text.as_bytes())) {
            scan.error = error;
        }
    }
    scanned?;
    scan.error.map_or(Ok(scan.notes), Err)
}

impl Scan<'_> {
    /// Keeps the error of a record with this text. Returns whether there was none.
    fn settle(&mut self, line: u64, text: &[u8], taken: Expected) -> bool {
        let wrong = |expected| FormatError::new(self.source.name, line, 0, &found(text), expected);
        self.error = taken.err().map(|expected| wrong(expected).kind(ErrorKind::Content));
        self.error.is_none()
    }

    fn role(&mut self, name: &str) -> &'static str {
        let known = self.role_of.get(name).copied();
        known.unwrap_or_else(|| {
            let role = role(name, &self.source.options.mapping);
            let is_compared =
                matches!(role, "start" | "end") || role == "time" && super::wants_times(self.source);
            self.units.extend(time_unit(name).filter(|_| is_compared));
            *self.role_of.entry(name.into()).or_insert(role)
        })
    }

    fn fields(&mut self, line: u64, text: &[u8], mut fields: Vec<(&str, Datum)>) -> bool {
        fields.iter_mut().for_each(|field| restore_integers(&mut field.1));
        let Some(mapper) = &mut self.mapper else {
            let mut record = Record::new(line);
            fields.into_iter().for_each(|(name, value)| record.add(self.role(name), name, value));
            let taken = self.has_one_unit().and_then(|()| (self.take)(Found::Record(record)));
            return self.settle(line, text, taken);
        };

        let mut mapped = mapper.map(fields);
        mapped.line = line;
        match &mut self.held {
            _ if mapped.is_dropped() => {}
            Some(held) => {
                mapped.text = String::from_utf8_lossy(text).into();
                held.push(mapped);
            }
            None => return self.mapped(&mapped, text),
        }
        true
    }

    fn mapped(&mut self, mapped: &usage::Record, text: &[u8]) -> bool {
        let mut record = Record::new(mapped.line);
        for (member, name, value, _) in mapped.fields() {
            record.add(mapped_role(member, name, &self.source.options.mapping), name, value.clone());
        }

        let taken = (self.take)(Found::Record(record));
        self.settle(mapped.line, text, taken)
    }

    fn has_one_unit(&self) -> Expected {
        match self.units.len() {
            0 | 1 => Ok(()),
            _ => Err("times in one unit, or a mapping whose `fields` name all of them".into()),
        }
    }

    fn cells(&mut self, line: u64, text: &str, cells: &[Cell<'_>]) -> Result<bool, Fault> {
        if self.mapper.is_none() {
            self.roles.clear();
            for cell in cells {
                let role = self.role(cell.name);
                self.roles.push(role);
            }
            if self.has_one_unit().is_ok() && (self.take)(Found::Cells(line, cells, &self.roles)).is_ok() {
                return Ok(true);
            }
        }

        let mut fields = Vec::with_capacity(cells.len());
        // A data frame has NaN in a gap.
        for cell in cells.iter().filter(|cell| cell.value != Token::Raw("NaN") || cell.name == "value") {
            fields.push((cell.name, cell.datum(&self.source.options.mapping)?));
        }
        Ok(self.fields(line, text.as_bytes(), fields))
    }

    fn object(&mut self, line: u64, text: &str) -> Result<bool, Fault> {
        let Some(event) = s2::event(text) else { return self.cells(line, text, &object::members(text)?) };
        let taken = event.and_then(|event| (self.take)(Found::Event(event, line)));
        Ok(self.settle(line, text.as_bytes(), taken))
    }

    fn map(&mut self, line: u64, text: &[u8], map: Datum) -> bool {
        let Datum::Map(pairs) = map else {
            return self.settle(line, text, Err("an event: a map with a :type and an :f".into()));
        };
        let (names, values): (Vec<_>, Vec<_>) = pairs.into_iter().unzip();
        self.fields(line, text, names.iter().map(|name| &**name).zip(values).collect())
    }

    /// Reads Jepsen's `history.txt` or `jepsen.log`.
    fn lines(&mut self, input: &mut Input<'_>) -> Result<(), FormatError> {
        let others = etcd_log::events(input, self.source, &mut |bytes, place, _| {
            if bytes.starts_with(b":nemesis") {
                return Ok(());
            }
            let mut lexer = Lexer::new(bytes, true);
            let field = |name| lexer.form().and_then(|_| lexer.datum(0)).map(|value| (name, value));
            match ["process", "type", "f", "value"].into_iter().map(field).collect() {
                Ok(fields) => self.fields(place.line, bytes, fields),
                Err(_) => self.settle(place.line, bytes, Err(etcd_log::EXPECTED.into())),
            };
            self.error.take().map_or(Ok(()), Err)
        })?;
        self.notes.extend(others);
        Ok(())
    }
}

impl table::Body for Scan<'_> {
    fn row(&mut self, record: &RawRecord<'_>) -> bool {
        let RawRecord { line, text, .. } = *record;
        let as_json = |cell: &Cell<'_>| {
            if let Token::Text(text) = cell.value { crate::json::python::as_json(text) } else { None }
        };
        let converted: Vec<Option<String>> = record.present().map(as_json).collect();
        let cells = record
            .present()
            .zip(&converted)
            .map(|(cell, json)| Cell { value: json.as_deref().map_or(cell.value, Token::Raw), ..*cell });
        self.cells(line, text, &cells.collect::<Vec<_>>()).unwrap_or_else(|fault| {
            self.error = Some(fault.error(self.source.name, line, 0, text));
            false
        })
    }

    fn remark(&mut self, note: String) {
        self.notes.push(note);
    }

    fn warn(&mut self, text: String) {
        self.notes.push(Notice::Warning(text.into()));
    }
}
