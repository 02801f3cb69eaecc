//! The paths and words of records as they were scanned, before any step changes them.

use super::super::Record;
use crate::survey::{Term, may_be_word};
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use tribunal_history::history::Datum;

/// A field with more different words holds data.
const WORDS: usize = 12;

/// An object with more different names is a map of data, and the others are not listed.
const NAMES: usize = 24;

#[derive(Default)]
pub(in crate::language::usage) struct Census {
    pub(super) paths: Vec<Path>,
    by_name: FxHashMap<Box<str>, usize>,
    pub(super) records: Vec<Scanned>,
}

/// A record as it was scanned.
pub(super) struct Scanned {
    pub(super) line: u64,
    /// How many records it stands for.
    pub(super) weight: u64,
    /// Its values, with the numbers of their paths.
    pub(super) values: Vec<(usize, Datum)>,
}

pub(super) struct Path {
    pub(super) term: Term,
    pub(super) parent: Option<usize>,
    names: usize,
    has_data: bool,
}

impl Path {
    pub(super) fn has_fields(&self) -> bool {
        self.names > 0
    }

    pub(super) fn has_few_words(&self) -> bool {
        self.term.words.len() <= WORDS
    }

    pub(super) fn has_only_words(&self) -> bool {
        self.has_few_words() && !self.has_data && !self.has_fields()
    }

    fn add(&mut self, value: &Datum, weight: u64) {
        let is_word = may_be_word(value);

        self.term.records += weight;
        self.has_data |= !is_word;
        if is_word && self.has_few_words() && !self.term.words.contains(value) {
            self.term.words.push(value.clone());
        }
    }
}

impl Census {
    /// Numbers the records, so that they can be found again in their standard form.
    pub(in crate::language::usage) fn of(rows: &mut [Record]) -> Self {
        let mut census = Self::default();
        for (number, row) in (0..).zip(rows) {
            row.number = Some(number);
            let mut values = Vec::with_capacity(row.fields.len());
            for field in &row.fields {
                census.add(&field.name, None, &field.value, row, &mut values);
            }
            census.records.push(Scanned { line: row.line, weight: row.weight, values });
        }
        census
    }

    /// The parsers limit the depth of a value.
    fn add(
        &mut self,
        name: &str,
        parent: Option<usize>,
        value: &Datum,
        row: &Record,
        values: &mut Vec<(usize, Datum)>,
    ) {
        let at = self.by_name.get(name).copied().unwrap_or(self.paths.len());
        if at == self.paths.len() {
            if let Some(parent) = parent {
                if self.paths[parent].names == NAMES {
                    return;
                }
                self.paths[parent].names += 1;
            }
            self.by_name.insert(name.into(), at);
            self.paths.push(Path {
                term: Term::new(name, row.line, value.to_string()),
                parent,
                names: 0,
                has_data: false,
            });
        }

        let path = &mut self.paths[at];
        path.add(value, row.weight);
        if matches!(&*path.term.example, "null" | "\"\"") && !is_empty(value) {
            (path.term.line, path.term.example) = (row.line, value.to_string());
        }

        match value {
            Datum::Map(fields) if !fields.is_empty() => {
                for (inner, value) in fields {
                    self.add(&format!("{name}.{inner}"), Some(at), value, row, values);
                }
            }
            _ => values.push((at, value.clone())),
        }
    }

    /// The paths that lead to one, from the outermost to itself.
    pub(super) fn lineage(&self, at: usize) -> Vec<usize> {
        let mut lineage = Vec::from_iter(std::iter::successors(Some(at), |&at| self.paths[at].parent));
        lineage.reverse();
        lineage
    }

    /// The paths that have no meaning in some of these standard records.
    pub(super) fn left_over(&self, rows: &[Record]) -> BTreeSet<usize> {
        let mut left = BTreeSet::new();
        for field in rows.iter().flat_map(|row| &row.fields).filter(|field| field.member.is_none()) {
            self.find(&field.name, &field.value, &mut left);
        }
        left
    }

    fn find(&self, name: &str, value: &Datum, found: &mut BTreeSet<usize>) {
        found.extend(self.by_name.get(name));
        if let Datum::Map(fields) = value {
            fields.iter().for_each(|(inner, value)| self.find(&format!("{name}.{inner}"), value, found));
        }
    }
}

pub(super) fn is_empty(value: &Datum) -> bool {
    *value == Datum::Null || matches!(value, Datum::Text(text) if text.is_empty())
}
