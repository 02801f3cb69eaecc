//! How the fields and functions of a history were understood, for people who want to see it.

use super::Record;
use crate::ledger;
use crate::mapping::{Mapping, TXN};
use crate::names::{Member, Verb};
use crate::recording::Recording;
use crate::survey::{Found, Term};
use crate::words::is_error;
use std::collections::{BTreeMap, BTreeSet};

/// The meaning of a function whose records the mapping drops.
const DROPPED: &str = "dropped";

/// How a history was read.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Inspection {
    /// The history, or its error, as any other reading gives it.
    pub recording: Recording,
    /// The mapping that was given, with all that was inferred. `None` if the format has no named fields.
    pub mapping: Option<Mapping>,
    /// The fields of its records.
    pub fields: Vec<Term>,
    /// The functions of its operations.
    pub functions: Vec<Term>,
}

impl Inspection {
    pub(crate) fn new(recording: Recording, found: Option<Found>) -> Self {
        match found {
            Some(Found { mapping, fields, functions }) => {
                Self { recording, mapping: Some(mapping), fields, functions }
            }
            None => Self { recording, mapping: None, fields: Vec::new(), functions: Vec::new() },
        }
    }
}

impl From<Recording> for Inspection {
    fn from(recording: Recording) -> Self {
        Self::new(recording, None)
    }
}

/// Counts a name, and keeps the order in which names first appear.
#[derive(Default)]
struct Terms {
    terms: Vec<Term>,
    by_name: BTreeMap<String, usize>,
}

impl Terms {
    fn count(&mut self, name: &str, row: &Record, example: impl FnOnce() -> String) -> usize {
        let at = self.by_name.get(name).copied().unwrap_or_else(|| {
            self.by_name.insert(name.into(), self.terms.len());
            self.terms.push(Term {
                name: name.into(),
                meaning: String::new(),
                records: 0,
                line: row.line,
                example: example(),
            });
            self.terms.len() - 1
        });
        self.terms[at].records += row.weight;
        at
    }
}

/// The fields of records as they were scanned.
pub(super) fn fields(rows: &[Record]) -> Vec<Term> {
    let mut fields = Terms::default();
    for row in rows {
        row.fields.iter().for_each(|field| _ = fields.count(&field.name, row, || field.value.to_string()));
    }
    fields.terms
}

impl Found {
    /// `rows` are the records after the mapping was applied.
    pub(super) fn new(
        mut mapping: Mapping,
        mut fields: Vec<Term>,
        rows: &[Record],
        dropped: &[Record],
    ) -> Self {
        let mut functions = Terms::default();
        let mut meant: BTreeMap<usize, BTreeSet<&str>> = BTreeMap::new();
        for row in rows.iter().chain(dropped).filter(|row| !matches!(row.event(), Some(Some(_)))) {
            let Some(name) = row.called.as_ref().or(row.get(Member::F)) else { continue };
            let name = row.recorded().map_or_else(|| name.to_string(), str::to_owned);
            let at = functions.count(&name, row, || row.text.trim().into());
            meant.entry(at).or_default().extend(if row.is_dropped() {
                Some(DROPPED)
            } else if super::keys::has_steps(row) {
                Some("txn")
            } else {
                row.function()
            });
        }
        for (at, names) in meant {
            let is_known = mapping.spec.is_some()
                || names.iter().all(|&name| name == DROPPED || Verb::called(name).is_some());
            functions.terms[at].meaning =
                if is_known { Vec::from_iter(names).join(" or ") } else { Term::UNKNOWN.into() };
        }

        let left = rows.iter().flat_map(|row| &row.fields).filter(|field| field.member.is_none());
        let left: BTreeSet<&str> = left.map(|field| &*field.name).collect();
        let in_dropped: BTreeSet<&str> =
            dropped.iter().flat_map(Record::open_fields).map(|field| &*field.name).collect();
        for field in &mut fields {
            let is_left = left.contains(&*field.name);
            field.meaning = match !is_left && in_dropped.contains(&*field.name) {
                true => "in dropped records".into(),
                false => meaning(&field.name, &mapping, is_left),
            };
        }
        mapping.is_complete = true;
        Self { mapping, fields, functions: functions.terms }
    }
}

fn meaning(name: &str, mapping: &Mapping, is_left: bool) -> String {
    let mut meanings = Vec::new();
    for place in mapping.fields.iter().chain(mapping.rules.iter().flat_map(|rule| &rule.then.fields)) {
        for rest in place.paths.iter().filter_map(|path| path.strip_prefix(name)) {
            match rest {
                "" => meanings.push(place.role.to_string()),
                _ if rest.starts_with('.') => meanings.push(format!("{rest} is {}", place.role)),
                _ => {}
            }
        }
    }
    if meanings.is_empty() && !is_left && !mapping.ignores(name) {
        meanings.extend((Member::from_name(name).is_some() || name == TXN).then(|| name.into()));
    }
    if mapping.tests(name) && !matches!(name, "f" | "outcome") {
        meanings.push("see the rules".into());
    }
    match meanings.is_empty() {
        false => meanings.join(", "),
        true if mapping.ignores(name) || ledger::is_ignored(name) => "ignored".into(),
        true if is_error(name) => "error".into(),
        true if is_left => "NOT USED".into(),
        true => "read by the data type".into(),
    }
}
