//! The entries of a mapping that change which records there are: `each`, `drop`, `spec` in a rule, and one time for each record.

use super::field::Field;
use super::layouts::Layouts;
use super::{Op, Record, apply, pairs};
use crate::error::{Cause, ErrorKind, FormatError};
use crate::json::object;
use crate::language::count;
use crate::names::{Member, Verb};
use crate::recording::Source;
use tribunal_history::history::{Datum, Function};

/// An error about an entry of the mapping that these records do not fit.
pub(super) fn misfit(file: &str, line: u64, found: &str, entry: &str, expected: &str) -> FormatError {
    FormatError::new(file, line, 0, found, format!("{expected}, because the mapping has {entry}"))
        .kind(ErrorKind::Unexplained)
        .cause(Cause::Entry)
}

fn each_entry(path: &str) -> String {
    format!("each = {}", Datum::text(path))
}

/// Replaces each record that has a list at `path` by the items of that list. They inherit its other fields.
///
/// # Errors
/// If no record has the path, or something else than a list is there.
pub(super) fn nested(
    rows: Vec<Record>,
    path: &str,
    layouts: &mut Layouts,
    source: &Source<'_>,
) -> Result<Vec<Record>, FormatError> {
    let (file, mapping) = (source.name, &source.options.mapping);
    if !rows.is_empty() && !rows.iter().any(|row| apply::has(row, path)) {
        return Err(misfit(file, 0, "no record with that field", &each_entry(path), "a list of operations"));
    }

    let mut all = Vec::with_capacity(rows.len());
    for mut row in rows {
        let items = match apply::take(&mut row, path) {
            None => {
                all.push(row);
                continue;
            }
            Some((Datum::List(items), _)) => items,
            // Go writes an empty list as null.
            Some((Datum::Null, _)) => continue,
            Some((other, _)) => {
                return Err(misfit(file, row.line, &format!("`{other}`"), &each_entry(path), "a list"));
            }
        };
        // Each item would copy the text of the whole list, and any other list.
        let text = std::mem::take(&mut row.text);
        let head: String = text.chars().take(SHOWN).collect();
        row.fields.retain(|field| {
            !mapping.ignores(&field.name)
                || mapping.tests(&field.name)
                || !matches!(field.value, Datum::List(_))
        });

        // Only JSON shows where its items are.
        let mut spans = object::items(&text, path).into_iter();
        let (mut line, mut start) = (row.line, 0);
        for item in items {
            let mut own_text = &*head;
            if let Some(span) = spans.next() {
                line += text[start..span.start].matches('\n').count() as u64;
                start = span.start;
                own_text = &text[span];
            }
            let cells = object::members_so_far(own_text);

            let own = if let Datum::Map(fields) = item { fields } else { vec![(path.into(), item)] };
            let inherited = row.fields.iter().filter(|said| own.iter().all(|field| *field.0 != *said.name));
            let names = own.iter().map(|field| &*field.0).chain(inherited.clone().map(|said| &*said.name));
            let mut said = layouts.members(names);
            let inherited: Vec<Datum> = inherited.map(|said| said.value.clone()).collect();
            for (said, value) in said.iter_mut().zip(own.into_iter().map(|field| field.1).chain(inherited)) {
                let cell = cells.iter().find(|cell| *cell.name == *said.name);
                (said.value, said.at) = (value, cell.map_or(0, |cell| cell.at));
            }
            all.push(Record::new(line, row.offset + start as u64, own_text, said));
        }
    }
    Ok(all)
}

/// This many characters of a record are kept for the errors of its items.
const SHOWN: usize = 200;

/// Takes out the records that rules drop, and returns them. A response goes with its invocation.
pub(super) fn dropped(rows: &mut Vec<Record>) -> Vec<Record> {
    if rows.iter().all(|row| row.fate.is_none()) {
        return Vec::new();
    }
    for Op { call, answer } in pairs(rows) {
        let Some(answer) = answer.filter(|&answer| answer != call) else { continue };
        let decides = if rows[answer].is_dropped() || rows[call].fate.is_none() { answer } else { call };
        let fate = rows[decides].fate.clone();
        rows[call].fate.clone_from(&fate);
        rows[answer].fate = fate;
    }
    rows.extract_if(.., |row| row.is_dropped()).collect()
}

/// `None` if no record was dropped.
pub(crate) fn note_on_dropped(records: u64) -> Option<String> {
    (records > 0).then(|| format!("the mapping drops {}", count(records, "record")))
}

/// Keeps the operations that rules give this data type; with `None`, those that have none.
pub(super) fn keep_part(rows: &mut Vec<Record>, spec: Option<&str>) {
    rows.retain(|row| is_in_part(row, spec));
}

pub(super) fn is_in_part(row: &Record, spec: Option<&str>) -> bool {
    !row.is_operation() || row.fate.as_ref().and_then(|fate| fate.spec.as_deref()) == spec
}

/// Makes an operation of each item of a batch. All have the interval of the batch.
///
/// # Errors
/// If a batch is an invocation or a response.
pub(super) fn batches(
    rows: &mut Vec<Record>,
    file: &str,
    notes: &mut Vec<String>,
) -> Result<(), FormatError> {
    if rows.iter().all(|row| row.fate.as_ref().is_none_or(|fate| fate.each.is_none())) {
        return Ok(());
    }

    let mut is_unordered = false;
    for mut row in std::mem::take(rows) {
        let path = row.fate.as_ref().and_then(|fate| fate.each.clone());
        let Some((path, at)) = path.and_then(|path| list_at(&row, &path).map(|at| (path, at))) else {
            rows.push(row);
            continue;
        };
        if row.get(Member::Type).is_some() {
            return Err(misfit(file, row.line, "an event", &each_entry(&path), "an operation on one line"));
        }

        let function = row.verb().map(Verb::function);
        let Datum::List(mut items) = std::mem::replace(&mut row.fields[at].value, Datum::Null) else {
            continue;
        };
        if items.is_empty() && function.is_some_and(Function::returns_value) {
            items.push(Datum::Null);
        }
        // Only these may share an interval within a process.
        let keeps_order =
            matches!(function, Some(Function::Enqueue | Function::Dequeue | Function::Push | Function::Pop));
        let needs_processes = items.len() > 1 && !keeps_order && row.get(Member::Start).is_some();
        is_unordered |= needs_processes;

        row.text = row.text.chars().take(SHOWN).collect::<String>().into();
        row.fields.iter_mut().for_each(|said| said.at = said.at.min(row.text.len()));
        for (place, item) in items.into_iter().enumerate() {
            let mut one = row.clone();
            one.fields[at].value = item;
            if place > 0 {
                one.leave_out(Member::Id);
                one.attempt.iter_mut().for_each(|attempt| attempt.item = place);
                if needs_processes {
                    beside_its_process(&mut one, place);
                }
            }
            rows.push(one);
        }
    }
    notes.extend(
        is_unordered
            .then(|| "the operations of a batch count as concurrent: their order is not checked".into()),
    );
    Ok(())
}

/// The field with this recorded or standard name, if it is a list.
fn list_at(row: &Record, path: &str) -> Option<usize> {
    let is_it = |said: &Field| *said.name == *path || said.member.is_some_and(|member| member.name() == path);
    row.fields.iter().position(|said| is_it(said) && matches!(said.value, Datum::List(_)))
}

/// Gives an operation a process of its own, because it overlaps others of its client.
pub(super) fn beside_its_process(row: &mut Record, place: usize) {
    let Some(process) = row.get(Member::Process).map(apply::key_name) else { return };
    row.set(Member::Process, Datum::text(&format!("{process}/{place}")));
}

/// Makes the one time of an operation its start and its end. Returns whether the record was such an operation.
pub(super) fn instant(row: &mut Record) -> bool {
    let has_others =
        [Member::Type, Member::Start, Member::End].iter().any(|&member| row.get(member).is_some());
    let time = row
        .field(Member::Time)
        .filter(|said| said.is_placed && !has_others && row.get(Member::Event).is_none());
    let Some(time) = time.cloned() else { return false };

    row.leave_out(Member::Time);
    row.fields
        .extend([Member::Start, Member::End].map(|member| Field { member: Some(member), ..time.clone() }));
    true
}

/// What [`instant`] assumes.
pub(crate) const INSTANTS: &str = "each record has one time, which is taken for the instant at which its operation took effect; \
    if it only lies inside the operation, a pass holds, but a violation may come from operations that overlapped";
