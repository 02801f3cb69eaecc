//! Writes the objects, maps and rows of several files as JSON Lines, and remembers where each was.

use super::super::envelope;
use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::json::object::members;
use crate::json::{Cell, Fault, Token, python};
use crate::names::Member;
use crate::notes::Notes;
use crate::record::RawRecord;
use crate::recording::{Mode, Source};
use crate::{detect, objects, table};
use std::collections::BTreeMap;
use std::fmt::Write;
use tribunal_history::advice::{Notice, Phrase, Setting, say};
use tribunal_history::history::{Datum, Files};

pub(super) struct Records<'o> {
    options: &'o ReadOptions,
    /// The first line is left empty for the header.
    pub(super) text: String,
    lines: u64,
    /// The fields of all headers.
    pub(super) header: BTreeMap<Box<str>, Datum>,
    pub(super) files: Files,
    /// The format of the first file.
    pub(super) format: Option<Format>,
    pub(super) notes: Notes,
    /// Some records are Jepsen's events.
    pub(super) is_jepsen: bool,
    /// Whether the records so far are porcupine's, which do not go with others.
    is_porcupine: Option<bool>,
}

/// The file that is being added.
struct File<'a, 'o> {
    records: &'a mut Records<'o>,
    name: &'a str,
    /// The field for records that name no process.
    process: String,
    first: Option<First>,
    error: Option<FormatError>,
}

/// What the first operation of a file shows.
#[derive(Clone, Copy)]
struct First {
    has_process: bool,
    is_event: bool,
}

impl<'o> Records<'o> {
    pub(super) fn new(options: &'o ReadOptions) -> Self {
        let (header, files, notes) = Default::default();
        Self {
            options,
            text: "\n".into(),
            lines: 1,
            header,
            files,
            format: None,
            notes,
            is_jepsen: false,
            is_porcupine: None,
        }
    }

    /// Adds a file. If its first operation names no process, all of them are this one's.
    pub(super) fn add(
        &mut self,
        input: &mut Input<'_>,
        name: &str,
        process: &str,
    ) -> Result<(), FormatError> {
        let options = self.options;
        let format = super::super::mapped::detect(input, name, options)?.or(options.format);
        let detected = format.map_or_else(|| detect::detect(input, name), Ok);
        if let Some(text) = envelope::text(input, &detected, options)?
            && let Some(mut envelope) = envelope::open(text, name, options)?
        {
            envelope.notes.retain(|note| !self.notes.contains(note));
            self.notes.append(&mut envelope.notes);
            return self.add(&mut envelope.list, name, process);
        }

        let format = detected?;
        let is_porcupine = format == Format::Porcupine;

        self.format.get_or_insert(format);
        self.files.begin(name);
        let field = if is_porcupine { "ClientId" } else { Member::Process.name() };
        let process = format!("\"{field}\":{}", Datum::text(process));
        let mut file = File { records: self, name, process, first: None, error: None };
        file.scan(input, format)?;

        let first = file.first;
        match first {
            None if options.is_strict => {
                let expected = say("some in each file").aside(Setting::STRICT);
                return Err(refusal(name, 0, "no operations", expected));
            }
            None => self.notes.push(Notice::Warning(format!("{name} has no operations").into())),
            Some(_) if *self.is_porcupine.get_or_insert(is_porcupine) != is_porcupine => {
                return Err(refusal(
                    name,
                    0,
                    &format!("the format {format}"),
                    "porcupine's operations in all files, or in none",
                ));
            }
            Some(first) => {
                self.is_jepsen |= first.is_event && matches!(format, Format::JepsenEdn | Format::Kv);
            }
        }
        Ok(())
    }
}

impl File<'_, '_> {
    fn scan(&mut self, input: &mut Input<'_>, format: Format) -> Result<(), FormatError> {
        let name = self.name;
        let scanned = match format {
            Format::Native | Format::JepsenJson | Format::Porcupine | Format::Log => {
                objects::each_of_list(input, name, &mut |line, text| self.object(line, text))
            }
            Format::JepsenEdn | Format::Kv => {
                objects::edn::each(input, name, &self.records.options.mapping, &mut |line, _, map| {
                    self.converted(line, &map.to_string())
                })
            }
            Format::Table => table::scan(
                input,
                &Source { mode: Mode::Together, ..Source::new(name, format, self.records.options) },
                self,
            ),
            _ => Err(refusal(
                name,
                0,
                &format!("the format {format}"),
                "JSON, EDN or a table, because only those can be joined",
            )),
        };

        match self.error.take().map_or(scanned, Err) {
            // As in a single file, a torn invocation has had no effect yet, and a torn response leaves the outcome unknown.
            Err(error) if self.first.is_some_and(|first| first.is_event) && is_torn(&error, input) => {
                self.records
                    .notes
                    .push(format!("{name}:{}, the last line, is torn, and was ignored", error.line));
                Ok(())
            }
            scanned => scanned,
        }
    }

    /// Adds a JSON object, and returns whether the file is still valid.
    fn object(&mut self, line: u64, text: &str) -> Result<bool, Fault> {
        let (cells, mapping) = (members(text)?, &self.records.options.mapping);
        let has = |member| cells.iter().any(|cell| mapping.member_of(cell.name) == Some(member));
        let get =
            |member: Member| cells.iter().find(|cell| cell.name == member.name()).map(|cell| cell.value);

        let is_bound_to_file = get(Member::History).or(get(Member::Log)).is_some() && !has(Member::F)
            || get(Member::Tribunal).and(get(Member::Versions)).and_then(Token::object).is_some();
        if is_bound_to_file {
            let expected = "only a header and operations in a file that is joined";
            self.error =
                Some(refusal(self.name, line, "the name of a history, or ids of operations", expected));
        } else if get(Member::Tribunal).is_some() {
            self.header(line, &cells)?;
        } else if matches!(get(Member::Event), Some(Token::Text("crash" | "annotation"))) {
            self.push(line, text, false);
        } else {
            let first = *self.first.get_or_insert_with(|| First {
                has_process: has(Member::Process),
                is_event: has(Member::Type) && !has(Member::Start),
            });
            self.push(line, text, !first.has_process && !cells.is_empty() && get(Member::Process).is_none());
        }
        Ok(self.error.is_none())
    }

    /// Like `object`, for a record that was in another syntax.
    fn converted(&mut self, line: u64, text: &str) -> bool {
        self.object(line, text).unwrap_or_else(|fault| {
            self.error = Some(FormatError { column: 0, ..fault.error(self.name, line, 0, text) });
            false
        })
    }

    fn header(&mut self, line: u64, cells: &[Cell<'_>]) -> Result<(), Fault> {
        for cell in cells {
            let value = cell.value.datum()?;
            let known = self.records.header.entry(cell.name.into()).or_insert_with(|| value.clone());
            if *known != value && Member::from_name(cell.name).is_some_and(|member| !member.is_of_operation())
            {
                let expected = format!("{known} as \"{}\", as in an earlier header", cell.name);
                self.error = Some(refusal(self.name, line, &format!("`{value}`"), &expected));
            }
        }
        Ok(())
    }

    fn push(&mut self, line: u64, object: &str, needs_process: bool) {
        let Records { text, lines, files, .. } = &mut *self.records;
        *lines += 1;
        files.push(*lines, line);

        text.push('{');
        if needs_process {
            text.extend([&self.process, ","]);
        }
        text.extend(object[1..].lines().map(str::trim_ascii));
        text.push('\n');
    }
}

impl table::Body for File<'_, '_> {
    fn row(&mut self, record: &RawRecord<'_>) -> bool {
        let line = record.line;
        let mut object = String::new();
        for cell in record.present() {
            let value = match cell.value {
                // A data frame writes 7.0 in a column with gaps.
                Token::Raw(json) => json.strip_suffix(".0").unwrap_or(json).into(),
                Token::Text(text) => python::as_json(text).unwrap_or_else(|| Datum::text(text).to_string()),
                scalar => scalar.datum().unwrap_or(Datum::Null).to_string(),
            };
            _ = write!(
                object,
                "{}{}:{value}",
                if object.is_empty() { '{' } else { ',' },
                Datum::text(cell.name)
            );
        }
        self.converted(line, &(object + "}"))
    }

    fn remark(&mut self, note: String) {
        self.records.notes.push(format!("{}: {note}", self.name));
    }

    fn warn(&mut self, text: String) {
        self.records.notes.push(Notice::Warning(format!("{}: {text}", self.name).into()));
    }
}

/// Whether the input ends within its last line.
fn is_torn(error: &FormatError, input: &Input<'_>) -> bool {
    error.is(Cause::Unfinished) && !input.bytes().trim_ascii_start().contains(&b'\n')
}

fn refusal(file: &str, line: u64, found: &str, expected: impl Into<Phrase>) -> FormatError {
    FormatError::new(file, line, 0, found, expected).kind(ErrorKind::Content)
}
