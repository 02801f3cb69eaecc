//! The kinds of errors and statuses that a draft asks about.

use super::super::Interpretation;
use super::census::{Census, Scanned};
use crate::language::error_texts::{ErrorTexts, Gist};
use crate::ledger::is_blank_error;
use crate::mapping::{Mapping, Test, last_part};
use crate::names::Member;
use crate::survey::{Status, Term};
use crate::words::{is_error, is_unexplained_status};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Outcome};

/// A draft asks about at most this many.
const ASKED: usize = 20;

/// The path and a test of each kind that no rule has explained. `fields` are in the order of the census.
pub(super) fn unexplained(census: &Census, fields: &[Term], done: &Interpretation) -> Vec<(String, Test)> {
    let mapping = done.meanings.mapping();
    let errors = Vec::from_iter(fields.iter().map(|field| holds_errors(field, mapping)));
    let statuses =
        Vec::from_iter(fields.iter().map(|field| mapping.member_of(&field.name) == Some(Member::Outcome)));

    let mut texts: BTreeMap<usize, ErrorTexts<'_>> = BTreeMap::new();
    let mut kinds = BTreeSet::new();
    for row in &done.rows {
        let Some(Scanned { values, .. }) = row.number.map(|number| &census.records[number as usize]) else {
            continue;
        };
        let error = values.iter().find(|(path, value)| errors[*path] && !is_blank_error(value));
        let status = values.iter().find(|(path, value)| statuses[*path] && is_unexplained_status(value));
        let Some((path, value)) = error.or(status.filter(|_| row.outcome() != Some(Outcome::Ok))) else {
            continue;
        };

        let gist = Gist::of(value, row.recorded().unwrap_or_default(), row.get(Member::Key));
        texts.entry(*path).or_default().add(gist.clone(), value);
        let is_open = !row.is_decided && !super::super::errors::has_result(row);
        if is_open && kinds.len() < ASKED && !has_rule(mapping, &fields[*path].name, value) {
            kinds.insert((*path, gist));
        }
    }
    kinds.into_iter().map(|(path, gist)| (fields[path].name.clone(), texts[&path].test(&gist))).collect()
}

fn holds_errors(field: &Term, mapping: &Mapping) -> bool {
    let mut places = mapping.places().filter(|place| is_error(&place.role));
    field.status == Status::Error
        || field.status != Status::Ignored && is_error(last_part(&field.name))
        || places.any(|place| place.paths.iter().any(|path| **path == field.name))
}

fn has_rule(mapping: &Mapping, name: &str, value: &Datum) -> bool {
    let mut tests = mapping.rules.iter().flat_map(|rule| &rule.when);
    tests.any(|(path, test)| (**path == *name || is_error(path)) && test.accepts(Some(value)))
}
