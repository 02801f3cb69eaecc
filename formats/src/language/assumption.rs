//! What a reader has assumed about a recording, and the other readings that its recorder could have meant.
//!
//! Assumptions travel with their history. Whoever has a verdict [reads](Alternative::read) the others, and compares.

mod inferences;
mod kind;

pub use inferences::Inferences;
pub use kind::AssumptionKind;

use super::risk::Risk;
use crate::mapping::{Hint, Mapping, Rule, Warning, is_within, see_inspect};
use crate::names::Member;
use crate::recording::Parsed;
use crate::roles::Reading;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};
use tribunal_history::advice::{Phrase, Remedy};
use tribunal_history::history::units::SECOND;
use tribunal_history::history::{Datum, EventOrder, History, OpId, Outcome};
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;

/// One choice of a meaning.
#[derive(Clone, Debug)]
pub struct Assumption {
    /// Its row in the manual.
    pub kind: AssumptionKind,
    /// What has several meanings, such as "the version of a write".
    pub subject: String,
    /// The first line that has it, or 0.
    pub line: u64,
    /// The readings that were not taken, the plainest first. Without any, the assumption only renames.
    pub others: Vec<Alternative>,
    /// The entries that say the same.
    pub(crate) taken: Hint,
    /// The records mean that without any entry, so there is nothing to apply.
    pub(crate) is_default: bool,
    pub(crate) note: Option<String>,
    pub(crate) warning: Option<Warning>,
}

/// A reading that was not taken.
#[derive(Clone, Debug)]
pub struct Alternative {
    pub(crate) hint: Hint,
    pub(crate) risk: Risk,
    pub(crate) method: Method,
    /// The entries that are tried, if the hint shows only a part of them.
    pub(crate) unabridged: Option<Arc<Mapping>>,
}

/// How the history of another reading is made.
///
/// What inference has changed can be undone only in the records. Everything else is still in the history, so a file that needs
/// no inference keeps no records.
#[derive(Clone, Debug)]
pub(crate) enum Method {
    /// The records are read with the entries, once for all models.
    Records(Arc<OnceLock<Option<History>>>),
    /// An unused field gets a role.
    Role(Box<Reading>),
    /// These operations, in their order, get other outcomes.
    Outcomes(Vec<Change>),
    /// These operations had no effect.
    Refused(Vec<OpId>),
    /// These operations of unknown outcome had no effect.
    NoEffect(Vec<OpId>),
    /// These operations get other outcomes, and that of each other failed update is unknown.
    Timeouts(Vec<Change>),
    /// These operations have these versions, which may skip numbers, and may be ranks.
    Versions(Arc<[(OpId, i64)]>, Option<Arc<tribunal_history::history::Ranks>>),
    /// All operations are linearizable.
    NoLevels,
    /// Values may expire.
    Expiry,
    /// These steps of operations found nothing.
    Nothing { steps: Vec<(OpId, usize)>, has_standard_names: bool },
    /// The events are in the order of their times.
    ByClock,
    /// A number differs from the string that spells it.
    NumeralsApart,
    /// The events are in the order that they have in this history.
    Like(History),
    /// The records are read in this order, once for all models.
    InOrder(EventOrder, Arc<OnceLock<Option<History>>>),
    /// The operations of each of these groups are in the reverse order.
    Reversed(Vec<Vec<OpId>>),
    /// These operations, in their order, get processes of their own.
    Detached(Vec<OpId>),
    /// Another run begins with the operation at each of these places.
    Runs(Vec<usize>),
    /// The times have the unit of the entries.
    Unit,
    /// The functions are those of another data type, which has these names for them, and may have the reverse order.
    DataType { spec: SpecKind, functions: &'static [(&'static str, &'static str)], is_reversed: bool },
}

/// Another outcome of an operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    pub(crate) op: OpId,
    pub(crate) outcome: Outcome,
    /// It is a delete, which the history has as a read of nothing.
    pub(crate) is_delete: bool,
}

impl Assumption {
    pub(crate) fn new(kind: AssumptionKind, taken: Mapping) -> Self {
        Self::about(kind, "", 0, Hint::new("", taken))
    }

    pub(crate) fn of_rules(kind: AssumptionKind, rules: impl IntoIterator<Item = Rule>) -> Self {
        Self::new(kind, Mapping::of_rules(rules))
    }

    /// One that is going to get other readings.
    pub(crate) fn about(kind: AssumptionKind, subject: impl Into<String>, line: u64, taken: Hint) -> Self {
        Self {
            kind,
            subject: subject.into(),
            line,
            others: Vec::new(),
            taken,
            is_default: false,
            note: None,
            warning: None,
        }
    }

    /// Adds a reading that the records show.
    pub(crate) fn or(self, hint: Hint, risk: Risk) -> Self {
        self.or_by(Method::Records(Arc::default()), hint, risk)
    }

    pub(crate) fn or_by(mut self, method: Method, hint: Hint, risk: Risk) -> Self {
        self.others.push(Alternative { hint, risk, method, unabridged: None });
        self
    }

    pub(crate) fn noted(self, note: impl Into<String>) -> Self {
        Self { note: Some(note.into()), ..self }
    }

    pub(crate) fn by_default(self) -> Self {
        Self { is_default: true, ..self }
    }

    /// Those that the reader has made about a history. The ones whose other readings need the records come first.
    pub fn all(history: &History) -> &[Self] {
        Assumptions::of(history).map_or(&[], |assumptions| &assumptions.list)
    }

    /// For a check with a duration: the unit of times that state none.
    pub fn of_unit(history: &History) -> Option<Self> {
        if history.ticks_per_second().is_some() || !history.is_timed() || history.counts_events() {
            return None;
        }
        let assuming =
            |unit| Self::about(AssumptionKind::TimeUnit, "a time without a unit", 0, Hint::unit(unit));

        if history.likely_ticks_per_second().is_some_and(|ticks| ticks != SECOND) {
            let unit = history.epoch_unit().filter(|_| history.has_long_operations())?;
            return Some(assuming(unit).or_by(Method::Unit, Hint::unit(1), Risk::MayAccuse));
        }

        // In a longer unit a duration has fewer ticks, and excuses less.
        let mut assumption = assuming(1);
        for unit in history.longer_units() {
            assumption = assumption.or_by(Method::Unit, Hint::unit(unit), Risk::MayHide);
        }
        Some(assumption).filter(|assumption| !assumption.others.is_empty())
    }

    /// The reading that was taken, as the end of a sentence that begins with "if".
    pub fn meaning(&self) -> &Phrase {
        &self.taken.case
    }

    /// The entries for some other readings, and for the one that was taken.
    pub fn entries<'a>(&'a self, others: impl IntoIterator<Item = &'a Alternative>) -> Vec<Remedy> {
        Hint::offer(&[see_inspect()], others.into_iter().map(|other| &other.hint).chain([&self.taken]))
    }

    /// The same with the one that was taken first, for a result that stands.
    pub fn entries_from_taken<'a>(
        &'a self,
        others: impl IntoIterator<Item = &'a Alternative>,
    ) -> Vec<Remedy> {
        Hint::offer(&[], [&self.taken].into_iter().chain(others.into_iter().map(|other| &other.hint)))
    }
}

impl Reading {
    /// Its entries, and how it is tried.
    pub(crate) fn tried(self) -> (Hint, Method) {
        (self.hint(), Method::Role(Box::new(self)))
    }
}

impl Alternative {
    /// The end of a sentence that begins with "if". For a data type: its name, and how to ask for it.
    pub fn meaning(&self) -> &Phrase {
        &self.hint.case
    }

    /// Whether it is worth a check after a pass, or after a violation. A bound has no model.
    pub fn concerns(&self, is_violation: bool, model: Option<Model>) -> bool {
        self.risk.concerns(is_violation, model)
    }

    /// Whether a violation stands although this reading removes it.
    pub fn only_explains(&self) -> bool {
        self.risk == Risk::Explains
    }

    /// Its entries, and where they go.
    pub fn entries(&self) -> Vec<Remedy> {
        Hint::offer(&[], [&self.hint])
    }

    /// Whether its history is inferred anew, and so has assumptions of its own.
    pub fn infers_again(&self) -> bool {
        matches!(self.method, Method::Records(_) | Method::InOrder(..))
    }

    /// Whether its history has the same operations, so that the later assumptions can be tried on it too.
    pub fn keeps_operations(&self) -> bool {
        matches!(
            self.method,
            Method::Outcomes(_)
                | Method::Refused(_)
                | Method::NoEffect(_)
                | Method::Versions(..)
                | Method::NoLevels
                | Method::Nothing { .. }
                | Method::ByClock
                | Method::Like(_)
        )
    }

    /// Whether combining them gives no new reading. The readings of failures already include their combination.
    pub fn is_like(&self, other: &Self) -> bool {
        self.hint == other.hint
            || matches!((&self.method, &other.method), (Method::Outcomes(_), Method::Outcomes(_)))
    }

    /// For absent results: whether the file has the standard names, so that its author may know the default.
    pub fn is_against_default(&self) -> bool {
        matches!(self.method, Method::Nothing { has_standard_names: true, .. })
    }

    /// The data type that it proposes in place of an inferred one.
    pub fn data_type(&self) -> Option<SpecKind> {
        if let Method::DataType { spec, .. } = self.method { Some(spec) } else { None }
    }
}

/// What a reader attaches to a history.
#[derive(Default, Debug)]
pub(crate) struct Assumptions {
    pub(crate) list: Vec<Assumption>,
    /// The names of all unused fields.
    pub(crate) unused: Vec<Box<str>>,
    /// For a history without clients: the entries for the unused fields that may name them.
    pub(crate) clients: Vec<Hint>,
    /// One for each unused field, on which hints are tried.
    pub(crate) examples: Vec<Example>,
    /// The standard names that inference gave to recorded functions.
    pub(crate) functions: BTreeMap<Box<str>, Box<str>>,
    /// `None` if the recorder is known to use the standard words as they are defined.
    pub(crate) spelling: Option<Spelling>,
    /// Neither a header nor the user's mapping says that the records are one run.
    pub(crate) may_have_runs: bool,
    /// Kept only if they are [needed](Self::needs_records).
    pub(crate) records: OnceLock<Box<dyn Replay>>,
}

/// How records say what only a violation puts in question.
#[derive(Clone, Debug)]
pub(crate) struct Spelling {
    pub(crate) refusals: Refusals,
    /// The field that has the results of reads.
    pub(crate) result: Member,
    /// Its fields have the standard names, so its author may know the defaults.
    pub(crate) has_standard_names: bool,
}

/// The reading in which all calls without success have timed out.
#[derive(Clone, Debug)]
pub(crate) struct Refusals {
    /// The operations whose records say so in their own words, in their order.
    pub(crate) changes: Vec<Change>,
    pub(crate) rules: Vec<Rule>,
    /// The rules for any other failed update.
    pub(crate) of_others: Vec<Rule>,
}

/// An unused field of one operation.
#[derive(Clone, Debug)]
pub(crate) struct Example {
    pub(crate) op: OpId,
    pub(crate) name: Box<str>,
    pub(crate) value: Datum,
}

pub(crate) const ALL_LINES: RangeInclusive<u64> = 0..=u64::MAX;

/// The records of a history.
pub(crate) trait Replay: Debug + Send + Sync {
    /// What a user gets from some lines who adds these entries to the mapping.
    fn read(&self, lines: &RangeInclusive<u64>, entries: &Mapping) -> Parsed;

    /// All lines, in this order.
    fn read_in(&self, order: EventOrder) -> Parsed;
}

impl Assumptions {
    pub(crate) fn of(history: &History) -> Option<&Self> {
        history.doubts()
    }

    /// A history with one more assumption, before its records are attached.
    pub(crate) fn put_first(assumption: Assumption, history: History) -> History {
        let none = Self::default();
        let known = Self::of(&history).unwrap_or(&none);
        let all = Self {
            list: [assumption].into_iter().chain(known.list.iter().cloned()).collect(),
            unused: known.unused.clone(),
            clients: known.clients.clone(),
            examples: known.examples.clone(),
            functions: known.functions.clone(),
            spelling: known.spelling.clone(),
            may_have_runs: known.may_have_runs,
            records: OnceLock::new(),
        };
        history.with_doubts(Arc::new(all))
    }

    pub(crate) fn alternatives(&self) -> impl Iterator<Item = &Alternative> {
        self.list.iter().flat_map(|assumption| &assumption.others)
    }

    /// Whether some other reading cannot be made from the history, or the hints of a warning cannot be tried on it.
    pub(crate) fn needs_records(&self, warnings: &[Warning]) -> bool {
        let lacks_example =
            |warning: &Warning| !warning.hints.is_empty() && self.examples_of(&warning.hints).is_empty();
        self.alternatives().any(|other| other.infers_again() || other.risk == Risk::LosesTimes)
            || warnings.iter().any(lacks_example)
    }

    /// The examples of the fields that some hints name.
    pub(crate) fn examples_of(&self, hints: &[Hint]) -> Vec<&Example> {
        let paths = || hints.iter().flat_map(|hint| hint.mapping.all_paths());
        self.examples.iter().filter(|example| paths().any(|path| is_within(path, &example.name))).collect()
    }
}

/// Whether a history has an unused field of this name.
pub(crate) fn is_unused(history: &History, name: &str) -> bool {
    Assumptions::of(history)
        .is_some_and(|assumptions| assumptions.unused.iter().any(|unused| **unused == *name))
}
