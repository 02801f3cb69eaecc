//! What a reader leaves to the caller that checks a history: other readings, which may have another verdict.

use super::column::Column;
use super::guess::{Guess, Replay};
use crate::mapping::{Effect, Hint, Mapping, Place, Rule, Test, is_within};
use crate::names::Member;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use tribunal_history::history::{Datum, Function, History, OpId};

/// What is attached to a history.
#[derive(Default, Debug)]
pub(crate) struct Doubts {
    pub(crate) fields: Vec<Doubt>,
    pub(crate) absent: Option<AbsentResults>,
    /// The names of all unused fields.
    pub(crate) unused: Vec<Box<str>>,
    /// One for each of them, on which hints are tried.
    pub(crate) examples: Vec<Example>,
    /// The fields that may explain a violation.
    pub(crate) suspicions: Vec<Suspicion>,
    /// The standard names that inference gave to recorded functions.
    pub(crate) functions: BTreeMap<Box<str>, Box<str>>,
    pub(crate) guesses: Vec<Guess>,
    /// Kept only if they are [needed](Self::needs_records).
    pub(crate) records: OnceLock<Box<dyn Replay>>,
}

impl Doubts {
    /// Whether some other reading cannot be made from the history, or the hints of a note cannot be tried on it.
    pub(crate) fn needs_records(&self, notes: &[String]) -> bool {
        let mut readings = self.fields.iter().flat_map(|doubt| &doubt.readings);
        self.guesses.iter().any(Guess::needs_records)
            || readings.any(|reading| reading.tried == Tried::ForTimes)
            || notes
                .iter()
                .filter_map(|note| Hint::offered(note))
                .any(|offer| self.examples_of(&offer.1).is_empty())
    }

    /// The examples of the fields that some hints name.
    pub(crate) fn examples_of(&self, hints: &[Hint]) -> Vec<&Example> {
        let paths = || hints.iter().flat_map(|hint| hint.mapping.all_paths());
        self.examples.iter().filter(|example| paths().any(|path| is_within(path, &example.name))).collect()
    }
}

/// An unused field of one operation.
#[derive(Clone, Debug)]
pub(crate) struct Example {
    pub(crate) op: OpId,
    pub(crate) name: Box<str>,
    pub(crate) value: Datum,
}

/// The reads of a history whose absent results may mean that nothing was there.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct AbsentResults {
    /// The operation and the step of each; at least one.
    pub steps: Vec<(OpId, usize)>,
    /// The file's fields have the standard names, so its author may know the default.
    pub has_standard_names: bool,
}

/// Why a field is suspect.
#[derive(Clone, Debug)]
pub(crate) struct Suspicion {
    /// The hash of the field's name.
    pub(crate) mark: u64,
    pub(crate) is_expiry: bool,
    pub(crate) message: String,
}

/// An unused field that some roles fit.
#[derive(Debug)]
#[non_exhaustive]
pub struct Doubt {
    /// Its name or path.
    pub name: Box<str>,
    /// The first line that has it.
    pub line: u64,
    /// The note of the recording that is about it, if there is one.
    pub warning: Option<String>,
    /// One for each role.
    pub readings: Vec<Reading>,
}

/// One meaning of an unused field.
#[derive(Debug)]
pub struct Reading {
    /// The end of a sentence that begins with "if".
    pub meaning: &'static str,
    /// Which verdicts it may question.
    pub tried: Tried,
    /// The entries for the recording.
    pub(crate) mapping: Mapping,
    /// The entries for the operations as tribunal writes them, if they differ.
    pub(crate) standard: Option<Mapping>,
    /// The fields that the entries name.
    pub(crate) columns: Vec<Arc<Column>>,
    /// What the field is in each step of a transaction, if it is a field of statements.
    pub(crate) part: Option<Part>,
}

/// A part of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Part {
    Key,
    Value,
}

/// When a reading is worth a check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tried {
    /// For any verdict.
    Always,
    /// For a violation, and for a pass of an isolation level.
    ForIsolation,
    /// For any verdict of an isolation level.
    ForIsolationOnly,
    /// For a violation.
    ForViolation,
    /// Where a model needs times.
    ForTimes,
}

impl Tried {
    pub(super) fn always_if(is_unlikely_by_chance: bool) -> Self {
        if is_unlikely_by_chance { Self::Always } else { Self::ForViolation }
    }
}

impl Reading {
    /// Where the entries of these readings go, and when each is the right one. `None` without a reading.
    pub fn entries<'r>(readings: impl Iterator<Item = &'r Self>) -> Option<String> {
        Some(Hint::offer("", readings.map(Self::hint))).filter(|entries| !entries.is_empty())
    }

    fn hint(&self) -> Hint {
        Hint::new(self.meaning, self.mapping.clone())
    }

    pub(super) fn new(column: &Arc<Column>, meaning: &'static str, tried: Tried, mapping: Mapping) -> Self {
        Self { meaning, tried, mapping, standard: None, columns: vec![Arc::clone(column)], part: None }
    }

    /// The reading that is one rule for the operations with these functions whose field passes a test. The functions are given by their
    /// recorded and their standard names.
    pub(super) fn of_rule(
        column: &Arc<Column>,
        (meaning, tried): (&'static str, Tried),
        (recorded, standard): (&[Box<str>], &[Function]),
        (test, then): (&Test, &Effect),
    ) -> Option<Self> {
        let mapping = |functions| {
            let when =
                vec![(Member::F.name().into(), Test::OneOf(functions)), (column.name.clone(), test.clone())];
            Mapping { rules: vec![Rule { when, then: then.clone() }], ..Mapping::default() }
        };
        let standard = Some(mapping(standard.iter().map(|function| Datum::text(function.name())).collect()));
        let own = mapping(recorded.iter().map(|name| Datum::text(name)).collect());
        (!recorded.is_empty()).then(|| Self { standard, ..Self::new(column, meaning, tried, own) })
    }

    /// The reading in which a column is this standard field.
    pub(super) fn of_field(column: &Arc<Column>, role: &str, meaning: &'static str, tried: Tried) -> Self {
        Self::new(
            column,
            meaning,
            tried,
            Mapping { fields: vec![Place::new(role, &column.name)], ..Mapping::default() },
        )
    }
}

impl Doubt {
    /// The entries for these readings, and the one that ignores the field.
    #[must_use]
    pub fn entries<'r>(&self, readings: impl Iterator<Item = &'r Reading>) -> String {
        Hint::offer(
            "",
            readings.map(Reading::hint).chain([Hint::ignore("it does not matter", [&*self.name])]),
        )
    }
}

impl Guess {
    /// Those that a history rests on.
    #[must_use]
    pub fn all(history: &History) -> &[Self] {
        history.doubts::<Doubts>().map_or(&[], |doubts| &doubts.guesses)
    }
}

/// Whether a history has an unused field of this name.
pub(crate) fn is_unused(history: &History, name: &str) -> bool {
    history.doubts::<Doubts>().is_some_and(|doubts| doubts.unused.iter().any(|unused| **unused == *name))
}

/// The unused fields of a history that some role fits.
#[must_use]
pub fn doubts(history: &History) -> &[Doubt] {
    history.doubts::<Doubts>().map_or(&[], |doubts| &doubts.fields)
}
