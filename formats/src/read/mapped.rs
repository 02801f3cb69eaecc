//! Reading with a mapping: which formats it applies to, how it shows the format, and how to see what was inferred.

use crate::assumption::is_unused;
use crate::edn::Lexer;
use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::{Input, SAMPLE};
use crate::json::object;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::recording::Parsed;
use crate::usage::has_several_units;
use crate::{detect, logs, table};
use tribunal_history::advice::{Setting, say};

/// Makes sure that the names of a mapping belong to some data type. Those of logs pass until the format is known.
pub(super) fn confirm(options: &ReadOptions) -> Result<(), FormatError> {
    if options.mapping.unconfirmed.is_empty() {
        return Ok(());
    }
    let mut mapping = options.mapping.clone();
    mapping.unconfirmed.retain(|one| !logs::is_word(&one.name));
    options.confirm(&mapping)
}

/// Says so if the mapping or `keyed` had no effect on a recording. An option that must be obeyed is an error then, and so is a log
/// that was taken for a queue.
pub(super) fn noted(mut recording: Parsed, options: &ReadOptions) -> Parsed {
    let (format, mapping) = (recording.format, &options.mapping);
    let has_fields = format.has_records() || matches!(format, Format::Parquet | Format::Arrow);
    let only_ignores = mapping.fields.is_empty() && mapping.functions.is_empty() && mapping.rules.is_empty();
    match format {
        _ if !options.is_mapped || has_fields => {}
        Format::Log => {}
        Format::Protocol | Format::Chronos if only_ignores => {}
        Format::Protocol | Format::Chronos => {
            recording.notes.push(format!("of the mapping, only `ignore` applies to the format {format}"));
        }
        _ => recording.notes.push(format!("the mapping does not apply to the format {format}")),
    }

    if options.has_pattern() && format != Format::Table {
        recording
            .notes
            .push(format!("`pattern` in the mapping does not apply to this file of the format {format}"));
    }

    let Ok(history) = &recording.history else { return recording };
    let has_offsets = options.spec.is_none() && is_unused(history, "offset");
    if let Some(line) = has_offsets.then(|| logs::late_poll(history)).flatten() {
        let error = FormatError::new(&recording.name, line, 0, "offsets and records", "an item of a queue");
        let error = error.kind(ErrorKind::Call).help(say("add ") + Setting::spec_named("log"));
        let error = error.or(say("name the data type with ") + Setting::SPEC);
        return Parsed { history: Err(error), ..recording };
    }

    let is_log = history.log().is_some() || history.stream().is_some();
    if is_log && has_several_units(history.recorded_times()) {
        let error =
            FormatError::new(&recording.name, 0, 0, "times since 1970 in several units", "one unit in a log");
        return Parsed { history: Err(error.kind(ErrorKind::Content)), ..recording };
    }
    if options.keyed == Some(true) && (is_log || !has_fields) {
        let what = if is_log { "logs and streams".into() } else { format!("the format {format}") };
        if options.insists_on_keys || options.is_strict {
            let expected = say("[key value] pairs").aside(Setting::keyed(true));
            let error = FormatError::new(&recording.name, 0, 0, &what, expected);
            recording.history = Err(error
                .kind(ErrorKind::Content)
                .help("leave the option out: this input names its keys itself"));
        } else {
            recording.notes.push(format!("`keyed` does not apply to {what}"));
        }
    }
    recording
}

/// Whether the pattern of the mapping applies. The same mapping may be in force for the files that we write.
fn is_text_log(input: &mut Input<'_>, options: &ReadOptions) -> Result<bool, FormatError> {
    if !options.has_pattern() || options.format.is_some() {
        return Ok(options.has_pattern() && options.format == Some(Format::Table));
    }
    Ok(!input.peek(detect::HEAD)?.starts_with(b"{\"tribunal\"") && !input.is_binary())
}

/// The format of an input whose first record has a field that the mapping names, where the standard names do not show it.
pub(super) fn detect(
    input: &mut Input<'_>,
    name: &str,
    options: &ReadOptions,
) -> Result<Option<Format>, FormatError> {
    if is_text_log(input, options)? {
        return Ok(Some(Format::Table));
    }
    if options.mapping.each.is_some() && options.format.is_none() {
        let head = input.peek(SAMPLE)?.trim_ascii_start();
        let head = head.strip_prefix(b"[").map_or(head, <[u8]>::trim_ascii_start);
        if head.strip_prefix(b"{").is_some_and(|rest| rest.trim_ascii_start().starts_with(b"\"")) {
            return Ok(Some(Format::Native));
        }
    }
    if !options.mapping.columns.is_empty() && options.format.is_none() && !input.is_binary() {
        // The same mapping may be in force for files of other formats.
        let head = input.peek(detect::HEAD)?.trim_ascii_start();
        let Some((separator, cells)) = table::first_row(head).filter(|_| !head.starts_with(b"{")) else {
            return Ok(None);
        };
        let fits =
            separator != b' ' && cells.len() == options.mapping.columns.len() && !head.starts_with(b"[");
        return Ok((fits || detect::detect(input, name).is_err()).then_some(Format::Table));
    }
    if options.mapping.fields.is_empty() && options.mapping.rules.is_empty() {
        return Ok(None);
    }
    let Some((syntax, has_function)) = first_record(input.peek(detect::HEAD)?, &options.mapping) else {
        return Ok(None);
    };
    Ok(match (options.format, detect::detect(input, name)) {
        (Some(asked), _) => has_function.then_some(asked),
        (None, Ok(found @ (Format::JepsenJson | Format::JepsenLog))) => has_function.then_some(found),
        (None, Ok(_)) => has_function.then_some(syntax),
        (None, Err(_)) => Some(syntax),
    })
}

/// The syntax of the first record, if it has a field that the mapping names, and whether that is its function.
pub(super) fn first_record(head: &[u8], mapping: &Mapping) -> Option<(Format, bool)> {
    let head = head.trim_ascii_start();
    let body = head.strip_prefix(b"[").or(head.strip_prefix(b"(")).map_or(head, <[u8]>::trim_ascii_start);
    let text = String::from_utf8_lossy(body);
    let (syntax, names): (Format, Vec<&str>) = match body {
        [b'{', rest @ ..] if rest.trim_ascii_start().starts_with(b":") => (Format::JepsenEdn, keywords(body)),
        [b'{', ..] => (Format::Native, object::members_so_far(&text).iter().map(|cell| cell.name).collect()),
        _ => return table::header_by(head, mapping).map(|_| (Format::Table, table::header(head).is_none())),
    };

    let is_named = |name: &&&str| {
        let placed = mapping.fields.iter().flat_map(|place| &place.paths).map(|path| &**path);
        placed.chain(mapping.paths_of_functions()).any(|path| crate::mapping::is_within(path, name))
    };
    let mut members = names.iter().filter(is_named).peekable();
    members.peek()?;
    let is_function =
        |name: &&str| mapping.paths(Member::F).iter().any(|path| crate::mapping::is_within(path, name));
    Some((syntax, members.any(is_function)))
}

/// The keys of the map of EDN that these bytes begin with.
fn keywords(map: &[u8]) -> Vec<&str> {
    let (mut lexer, mut names) = (Lexer::new(map, false), Vec::new());
    lexer.at = 1;
    while let (Ok(b':'), Ok((start, end))) = (lexer.form(), lexer.keyword()) {
        names.extend(std::str::from_utf8(&map[start..end]));
        if lexer.form().is_err() || lexer.pass(1).is_err() {
            break;
        }
    }
    names
}
