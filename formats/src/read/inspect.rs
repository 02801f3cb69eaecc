//! Reading in order to see how records are understood.

use super::envelope::{self, Leaf};
use super::{read_all, read_behind};
use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::input::{Counted, Input, LIMIT};
use crate::inspection::Inspection;
use crate::json::object;
use crate::recording::Parsed;
use crate::survey::Survey;
use crate::{detect, table};
use std::borrow::Cow;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use tribunal_history::advice::{Setting, say};

/// Reads all histories in `bytes` as [`read_bytes`](crate::read_bytes) does, and tells how their fields and functions were understood.
///
/// # Errors
/// As [`read_bytes`](crate::read_bytes).
///
/// # Examples
/// ```
/// use tribunal_formats::{ReadOptions, inspect};
///
/// let found = inspect(br#"{"client":0,"op":"SET","value":1}"#, "a.jsonl", &ReadOptions::new())?;
/// let mapping = found[0].mapping.as_ref().unwrap().to_string();
/// assert!(mapping.contains("process = \"client\"") && mapping.contains("SET = \"write\""));
/// # Ok::<(), tribunal_formats::FormatError>(())
/// ```
pub fn inspect(bytes: &[u8], name: &str, options: &ReadOptions) -> Result<Vec<Inspection>, FormatError> {
    inspect_by(
        &|options| read_behind(0, bytes, name, options),
        &|options| as_records(bytes, name, options),
        options,
    )
}

/// Like [`inspect`], without holding the file in memory. `None` unless it is a regular file of a known format.
pub fn inspect_file(path: &Path, name: &str, options: &ReadOptions) -> Option<Vec<Inspection>> {
    // Whoever opens a pipe takes its data from the next reader.
    let file = File::open(Some(path).filter(|path| path.is_file())?).ok()?;
    let go_on = &Counted(&|| Ok(()), &|_| {});
    if !Input::is_regular(&file, go_on) {
        return None;
    }

    let read = |options: &ReadOptions| {
        let mut recordings = Vec::new();
        read_all(&|| Input::of_file(&file, name, go_on), name, options, &mut |recording| {
            recordings.push(recording);
            ControlFlow::Continue(())
        })?;
        Ok(recordings)
    };
    inspect_by(&read, &|options| as_records(&std::fs::read(path).ok()?, name, options), options).ok()
}

/// Reads an input from its beginning.
type Reading<'a> = &'a dyn Fn(&ReadOptions) -> Result<Vec<Parsed>, FormatError>;

fn inspect_by(
    read: Reading<'_>,
    as_records: &dyn Fn(&ReadOptions) -> Option<Inspection>,
    options: &ReadOptions,
) -> Result<Vec<Inspection>, FormatError> {
    let mut inspections = survey(read, options)?;

    // A draft is about the first history.
    if let Some(first) = inspections.first_mut() {
        let mappings = first.by_paths(&options.mapping).into_iter();
        let readings = mappings.filter_map(|mapping| survey(read, &options.clone().mapping(mapping)).ok());
        let nested = readings.filter_map(|all| all.into_iter().next()).find(|other| first.agrees_with(other));
        first.nested = nested.map(Box::new);

        // Clients may log vector clocks too, and then need a mapping.
        if first.recording.format == Format::Protocol && options.spec.is_none() {
            let of_clients = ReadOptions { is_no_protocol: true, ..options.clone() };
            first.nested = as_records(&of_clients).map(Box::new);
        }
    }
    Ok(inspections)
}

fn survey(read: Reading<'_>, options: &ReadOptions) -> Result<Vec<Inspection>, FormatError> {
    let read = |survey: Survey| -> Result<_, FormatError> {
        let survey = Arc::new(survey);
        let options = ReadOptions { survey: Some(Arc::clone(&survey)), ..options.clone() };
        Ok((read(&options)?, survey))
    };
    let (recordings, survey) = read(Survey::default())?;

    let (mut inspections, mut names) = (Vec::new(), None);
    for parsed in recordings {
        let mut found = survey.take(&parsed.name);

        // A history whose lines were enough by themselves has no records yet.
        if found.is_none() && parsed.format.has_records() {
            if names.is_none() {
                names = Some(read(Survey::of_names())?.1);
            }
            found = names.as_ref().and_then(|names| names.take(&parsed.name));
        }
        inspections.push(Inspection::new(parsed, found, &options.mapping));
    }
    Ok(inspections)
}

/// Like [`inspect`], for records in JSON, EDN or a table whose names show no format. `error` says that, and stays their error.
pub fn inspect_unknown(bytes: &[u8], options: &ReadOptions, error: &FormatError) -> Option<Inspection> {
    let mut inspection = as_records(bytes, &error.file, options)?;
    let help = say("it needs a mapping, which ") + Setting::of_program("--format toml") + " drafts";
    let error = error.clone().without_advice().help(help);
    inspection.recording.history = Err(error);
    Some(inspection)
}

/// Inspects an input by its syntax alone. `None` if it has no records.
fn as_records(bytes: &[u8], name: &str, options: &ReadOptions) -> Option<Inspection> {
    (!options.has_pattern()).then_some(())?;
    let mut input = Input::new(bytes, name).ok()?;
    let whole = input.peek(LIMIT).ok()?.utf8_chunks().next()?.valid().trim_end();
    let (text, mut records) = (whole.trim_start(), Cow::Borrowed(bytes));
    let (mut mapping, mut has_header) = (options.mapping.clone(), false);

    let format = if text.trim_start_matches(['[', '(', ' ', '\n']).starts_with("{:") {
        Format::JepsenEdn
    } else if !detect::first_members(text.as_bytes()).is_empty() {
        let mut lists = envelope::leaves(whole, 0, "");
        lists.retain(|leaf| leaf.objects.is_some());
        if let [Leaf { path, start, objects: Some(list), .. }] = &lists[..] {
            if detect::is_line(&detect::first_members(list.as_bytes())) {
                mapping.each = Some(path.as_str().into());
            } else if object::extent(whole.as_bytes()) == Some(whole.len()) {
                // Once a mapping names their function, the list is read by itself.
                let lines = whole[..*start].matches('\n');
                records = String::from_iter(lines.chain([*list])).into_bytes().into();
            }
        }
        Format::Native
    } else {
        let (_, cells) = table::first_row(text.as_bytes())?;
        has_header = !table::is_headless(text.as_bytes()) && !table::is_spaced(text.as_bytes());
        if has_header && !table::has_rows(text.as_bytes()) || table::is_punctuated(text.as_bytes()) {
            return None;
        }

        let name = |(cell, number)| if has_header { cell } else { format!("column{number}") };
        mapping.columns = cells.into_iter().zip(1..).map(name).map(Into::into).collect();
        Format::Table
    };

    let mut inspection =
        inspect(&records, name, &options.clone().format(format).mapping(mapping)).ok()?.pop()?;
    if has_header {
        inspection.mapping.as_mut()?.columns.clear();
        if let Some(nested) = &mut inspection.nested {
            nested.mapping.as_mut()?.columns.clear();
        }
    }
    Some(inspection).filter(|inspection| !inspection.fields.is_empty())
}
