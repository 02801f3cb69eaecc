//! A file that is one JSON object, with the list of its records somewhere inside. That list is read as if it stood alone.

use super::mapped;
use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::{Input, LIMIT};
use crate::json::{Token, object};
use crate::mapping::{Mapping, Warning};
use crate::names::Member;
use crate::notes::Notes;
use crate::{detect, porcupine, usage};
use tribunal_history::history::Datum;

pub(super) struct Envelope<'t> {
    /// It stands at the beginning of the list, and ends with it.
    pub(super) list: Input<'t>,
    pub(super) notes: Notes,
}

/// A field of the object, or of one inside it.
pub(super) struct Leaf<'t> {
    pub(super) path: String,
    name: &'t str,
    pub(super) start: usize,
    /// Its text, if it is a list of objects.
    pub(super) objects: Option<&'t str>,
}

/// The text of an input, if it is one object that is no record itself.
pub(super) fn text<'t>(
    input: &'t mut Input<'_>,
    detected: &Result<Format, FormatError>,
    options: &ReadOptions,
) -> Result<Option<&'t str>, FormatError> {
    let may_be_one = match detected {
        Ok(format) => matches!(format, Format::Native | Format::JepsenJson | Format::Porcupine),
        Err(error) => error.kind == ErrorKind::UnknownFormat,
    };
    let head = input.peek(detect::HEAD)?.trim_ascii();
    if !may_be_one
        || options.mapping.each.is_some()
        || !head.starts_with(b"{")
        || object::extent(head).is_some_and(|length| length < head.len())
    {
        return Ok(None);
    }

    let has_function =
        detect::first_members(head).iter().any(|cell| match options.mapping.member_of(cell.name) {
            // A run may have a `command` or a `method` too.
            Some(Member::F) => {
                cell.name == Member::F.name()
                    || matches!(cell.value, Token::Text(name) if usage::is_function(name))
            }
            member => member == Some(Member::Tribunal),
        });
    if has_function || porcupine::picture::is_picture(head) {
        return Ok(None);
    }
    let all = input.peek(LIMIT)?.trim_ascii_end();
    Ok(std::str::from_utf8(all).ok().filter(|_| object::extent(all) == Some(all.len())))
}

/// `None` unless the object has exactly one list of records, and they inherit no client or key from it, as they do with `each`.
pub(super) fn open<'t>(
    text: &'t str,
    name: &'t str,
    options: &ReadOptions,
) -> Result<Option<Envelope<'t>>, FormatError> {
    let mapping = &options.mapping;
    let leaves = leaves(text, 0, "").into_iter().filter(|leaf| !mapping.ignores(&leaf.path));
    let (lists, others): (Vec<_>, Vec<_>) =
        leaves.partition(|leaf| leaf.objects.is_some_and(|list| are_records(list, mapping)));
    let [Leaf { path, start, objects: Some(records), .. }] = &lists[..] else { return Ok(None) };

    let own = detect::first_members(records.as_bytes());
    let is_inherited = |leaf: &Leaf<'_>| {
        let member = mapping.member_of(&leaf.path);
        matches!(member, Some(Member::Process | Member::Key))
            && own.iter().all(|cell| mapping.member_of(cell.name) != member)
    };
    // Another list may hold operations too, and a header may have the initial value.
    let doubtful = others.iter().find(|leaf| {
        leaf.objects.is_some() || Member::called(leaf.name).is_some_and(|member| member >= Member::Spec)
    });
    if others.iter().any(is_inherited) || options.is_strict && doubtful.is_some() {
        return Ok(None);
    }

    let mut notes = Notes::from_iter([format!("read the list {}, and nothing around it", Datum::text(path))]);
    if let Some(other) = doubtful {
        let other = Datum::text(&other.path);
        let text = format!(
            "the check does not use {other} beside the list of operations; if it does not matter, add ignore = [{other}] to a mapping"
        );
        notes.push(Warning::new(text).note(|_| true));
    }

    let mut list = Input::new(&text.as_bytes()[..start + records.len()], name)?;
    let before = list.peek(*start)?.len();
    list.consume(before);
    Ok(Some(Envelope { list, notes }))
}

/// The fields of the object that begins at `start`. The scanner limits its depth.
pub(super) fn leaves<'t>(text: &'t str, start: usize, parent: &str) -> Vec<Leaf<'t>> {
    let mut found = Vec::new();
    for cell in object::members(&text[start..]).unwrap_or_default() {
        let (path, start) = (format!("{parent}{}", cell.name), start + cell.at);
        let raw = if let Token::Raw(raw) = cell.value { raw } else { "" };
        if raw.starts_with('{') {
            found.extend(leaves(text, start, &format!("{path}.")));
        }

        let has_objects = raw.strip_prefix('[').is_some_and(|items| items.trim_start().starts_with('{'));
        found.push(Leaf { path, name: cell.name, start, objects: has_objects.then_some(raw) });
    }
    found
}

/// Whether one of the first items of a list is an operation or an event.
fn are_records(list: &str, mapping: &Mapping) -> bool {
    const FIRST: usize = 200;
    let Some(mut items) = Token::Raw(list).array() else { return false };
    std::iter::from_fn(|| items.element().ok()?)
        .take(FIRST)
        .any(|item| matches!(item, Token::Raw(item) if is_record(item, mapping)))
}

fn is_record(item: &str, mapping: &Mapping) -> bool {
    let fields = object::members_so_far(item);
    // A list of results names histories and logs, and may lie in a folder beside them.
    let is_beside = fields.iter().any(|cell| {
        matches!(Member::from_name(cell.name), Some(Member::History | Member::Log | Member::Tribunal))
    });

    detect::is_line(&fields) && !is_beside
        || porcupine::is_operation(&fields)
        || mapped::first_record(item.as_bytes(), mapping).is_some_and(|(_, has_function)| {
            has_function || mapping.rules.iter().any(|rule| rule.then.f.is_some())
        })
}
