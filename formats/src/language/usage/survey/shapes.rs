//! Groups records by their fields, their words and their standard form, and reads the first of each group by itself.
//!
//! A reading stops at its first error. These show the error of each group at once.

use super::super::{Interpretation, Record, pairs};
use super::ReadAlone;
use super::census::{Census, Scanned, is_empty};
use crate::assumption::{Assumption, AssumptionKind, is_unused};
use crate::clock::is_never;
use crate::error::FormatError;
use crate::mapping::{is_within, last_part};
use crate::names::Member;
use crate::survey::{ReadAs, Shape, Status, Term};
use crate::words::answers::tells;
use rustc_hash::FxHashMap;
use std::hash::Hash;
use tribunal_history::history::{Datum, Function, OpId, Outcome};

/// The words of a field split the groups only while there are no more than this.
const SPLIT: usize = 24;

/// At most this many fields are tried for that, and this many groups are read.
const FIELDS: usize = 32;
const READ: usize = 500;

/// What a record has become.
#[derive(Clone, Copy)]
struct Fate<'r> {
    row: &'r Record,
    /// That of a response.
    invocation: Option<&'r Record>,
}

/// The group of each record. They are numbered in the order in which they appear.
struct Groups {
    of: Vec<usize>,
    count: usize,
}

impl Groups {
    fn by<K: Hash + Eq>(keys: impl Iterator<Item = K>) -> Self {
        let mut numbers = FxHashMap::default();
        let of = Vec::from_iter(keys.map(|key| {
            let next = numbers.len();
            *numbers.entry(key).or_insert(next)
        }));
        Self { of, count: numbers.len() }
    }
}

/// `fields` are in the order of the census.
pub(super) fn of(
    census: &Census,
    fields: &[Term],
    done: &Interpretation,
    error: Option<&FormatError>,
    read: ReadAlone<'_>,
) -> Vec<Shape> {
    let fates = fates(census, done);
    let groups = groups(census, fields, &fates);

    let (mut examples, mut counts) = (Vec::new(), vec![0; groups.count]);
    for (record, &group) in groups.of.iter().enumerate() {
        if group == examples.len() {
            examples.push(record);
        }
        counts[group] += census.records[record].weight;
    }

    // The record of an error is the example of its group, unless others share its line.
    let mut on_its_line = (0..fates.len())
        .filter(|&record| error.is_some_and(|error| error.line == census.records[record].line));
    let refused = on_its_line.next().filter(|_| on_its_line.next().is_none());
    refused.into_iter().for_each(|record| examples[groups.of[record]] = record);

    let mut examples = Vec::from_iter(examples.into_iter().zip(counts).take(READ));
    examples.sort_by_key(|&(record, _)| fates[record].map(|fate| fate.row.recorded()));

    let mut shapes = Vec::new();
    for (record, records) in examples {
        let read_as = match (fates[record], error) {
            (_, Some(error)) if refused == Some(record) => error.clone().into(),
            (Some(fate), _) => fate.read(done.findings.kind.as_deref(), read),
            (None, _) => ReadAs::Elsewhere,
        };

        let Scanned { line, values, .. } = &census.records[record];
        let is_open_end =
            |path: usize, value| fields[path].is(Member::End) && (is_empty(value) || is_never(value));
        let shown = Vec::from_iter(
            values.iter().filter(|(path, value)| !is_routine(&fields[*path]) || is_open_end(*path, value)),
        );
        let fate = fates[record].filter(|fate| !fate.row.is_dropped());
        let left = fate.map(|fate| census.left_over(std::slice::from_ref(fate.row))).unwrap_or_default();
        let unused = shown.iter().filter(|(path, value)| {
            !is_empty(value)
                && fate.is_some_and(|fate| fate.leaves(&fields[*path].name, left.contains(path), &read_as))
        });
        shapes.push(Shape {
            records,
            line: *line,
            example: shown.iter().map(|(path, value)| (fields[*path].name.clone(), value.clone())).collect(),
            unused: unused.map(|(path, _)| fields[*path].name.clone()).collect(),
            is_assumed: fate.is_some_and(|fate| fate.is_assumed(&read_as)),
            read_as,
        });
    }
    shapes
}

fn fates<'r>(census: &Census, done: &'r Interpretation) -> Vec<Option<Fate<'r>>> {
    let mut fates = vec![None; census.records.len()];
    let mut set = |row: &'r Record, invocation| {
        if let Some(number) = row.number {
            fates[number as usize] = Some(Fate { row, invocation });
        }
    };

    // The first item of a batch stands for it.
    done.rows.iter().chain(&done.dropped).rev().for_each(|row| set(row, None));
    for op in pairs(&done.rows) {
        if let Some(response) = op.answer.filter(|&at| at != op.call) {
            set(&done.rows[response], Some(&done.rows[op.call]));
        }
    }
    fates
}

fn groups(census: &Census, fields: &[Term], fates: &[Option<Fate<'_>>]) -> Groups {
    let is_shown = Vec::from_iter(fields.iter().map(|field| !is_routine(field) || field.is(Member::End)));
    let mut groups = Groups::by(census.records.iter().zip(fates).map(|(Scanned { values, .. }, fate)| {
        let mut layout = Vec::from_iter(
            values.iter().filter(|(path, _)| is_shown[*path]).map(|(path, value)| (*path, is_empty(value))),
        );
        layout.sort_unstable();

        let form = fate.map(|Fate { row, .. }| {
            let words = [Member::F, Member::Type, Member::Outcome, Member::Ok].map(|member| row.get(member));
            (words, &row.called, row.meaning.map(|meaning| meaning as u8), row.is_dropped(), row.is_assumed)
        });
        (layout, form)
    }));

    let is_data = |field: &Term| {
        matches!(field.standard_name(), Some("key" | "lock" | "value" | "old" | "new"))
            || Member::called(last_part(&field.name)) == Some(Member::Key)
    };
    let mut candidates = Vec::from_iter((0..fields.len()).filter(|&path| {
        census.paths[path].has_few_words() && !is_routine(&fields[path]) && !is_data(&fields[path])
    }));
    candidates.sort_by_key(|&path| census.paths[path].term.words.len());

    for path in candidates.into_iter().filter(|&path| !census.paths[path].term.words.is_empty()).take(FIELDS)
    {
        let counted = &census.paths[path];
        let finer =
            Groups::by(census.records.iter().zip(&groups.of).map(|(Scanned { values, .. }, group)| {
                let value = values.iter().find(|(own, _)| *own == path).map(|(_, value)| value);
                let word = value.filter(|value| counted.has_only_words() || stands_out(value));
                (group, counted.term.words.iter().position(|known| Some(known) == word))
            }));
        if finer.count <= SPLIT.max(groups.count + counted.term.words.len()) {
            groups = finer;
        }
    }
    groups
}

/// Whether a value among data looks like a flag, a constant or a message.
fn stands_out(value: &Datum) -> bool {
    match value {
        Datum::Text(text) => {
            tells(text).is_some() || text.len() > 1 && text.contains(|c: char| c.is_uppercase() || c == ' ')
        }
        value => matches!(value, Datum::Bool(_)),
    }
}

/// Whether a field says nothing about what an operation did.
fn is_routine(field: &Term) -> bool {
    const ROLES: [&str; 9] =
        ["process", "start", "end", "duration", "time", "index", "id", "request", "replica"];
    field.status == Status::Ignored || field.standard_name().is_some_and(|role| ROLES.contains(&role))
}

impl Fate<'_> {
    fn read(self, spec: Option<&str>, read: ReadAlone<'_>) -> ReadAs {
        if self.row.is_dropped() {
            return ReadAs::Dropped;
        }
        if self.row.get(Member::Log).is_some() {
            return ReadAs::NoOperation;
        }

        // A missing client would hide every other fault.
        let mut rows = Vec::from_iter(self.invocation.into_iter().chain([self.row]).cloned());
        for row in rows.iter_mut().filter(|row| row.get(Member::Process).is_none()) {
            row.set(Member::Process, Datum::Int(0));
        }

        match read(&rows, spec) {
            Err(error) => error.into(),
            Ok(history) if history.is_empty() => ReadAs::NoOperation,
            Ok(_) if self.row.event() == Some(None) => {
                ReadAs::Invocation(self.row.function().unwrap_or_default().into())
            }
            Ok(history) => ReadAs::Operation(history),
        }
    }

    /// Whether the value at a path has no meaning. The reader may leave out a standard field too, or accept a word for success.
    fn leaves(self, path: &str, is_left: bool, read_as: &ReadAs) -> bool {
        let ReadAs::Operation(history) = read_as else { return is_left };

        let mut holders = self.row.fields.iter().filter(|field| is_within(path, &field.name));
        holders.any(|field| (is_left || field.member.is_some()) && is_unused(history, &field.name))
    }

    fn is_assumed(self, read_as: &ReadAs) -> bool {
        let ReadAs::Operation(history) = read_as else { return false };
        let op = OpId(0);
        let is_silent_cas = history.function(op) == Function::Cas
            && history.outcome(op) == Outcome::Ok
            && history.answer(op).is_none()
            && self.invocation.is_none();

        let mut kinds = Assumption::all(history).iter().map(|assumption| assumption.kind);
        self.row.is_assumed
            || is_silent_cas
            || kinds.any(|kind| matches!(kind, AssumptionKind::AbsentResult | AssumptionKind::Failure))
    }
}
