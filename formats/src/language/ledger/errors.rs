//! Operations that an error or an unexplained status has left without a result, and what else it could mean.
//!
//! | the error is | the other reading |
//! | --- | --- |
//! | a known timeout | none |
//! | on an update whose record has no outcome | it had no effect, unless a connection broke |
//! | on a read | nothing was there, unless the recorder says that in another way |
//! | on a cas or a delete | the answer is no |
//! | a status that only updates get | the call succeeded, unless the word is a refusal |
//!
//! An error is a result only if it is not about the network, and no unconditional update gets it.
//!
//! Each reading only adds constraints, so one check of all its operations also covers any part of them.

use super::Failure;
use super::fields::is_blank_error;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::error::shorten;
use crate::language::error_texts::{ErrorTexts, Gist};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{self, Member, Verb};
use crate::recording::{Mode, Source};
use crate::words::answers::{
    finds_nothing, is_error, is_of_broken_connection, is_of_network, may_be_error, mentions_absence,
};
use crate::words::unused::is_refusal;
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_history::spec::named::{Call, Definition, Returns};
use tribunal_history::spec::{Answer, answers};

/// A hint has rules for at most this many kinds of errors.
const SHOWN: usize = 6;

/// What a record says went wrong.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct ErrorReport {
    function: Box<str>,
    /// The names and values of the fields that say it.
    errors: Vec<(Box<str>, Datum)>,
    stated: Stated,
}

/// How a record with an error states its outcome.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stated {
    Not,
    /// It has no error, but a status without a known meaning.
    Unexplained,
    /// It has no error, but a status such as `failed`.
    OnlyByStatus,
    InOwnWords,
    InStandardWords,
}

impl ErrorReport {
    /// That of a record with this status and these unused fields, if one of them may be an error.
    pub(crate) fn new<'n>(
        function: &str,
        stated: Stated,
        status: Option<(&str, Datum)>,
        unused: impl Iterator<Item = (&'n str, Datum)>,
    ) -> Option<Self> {
        let mut errors: Vec<(Box<str>, Datum)> = unused
            .filter(|(name, value)| may_say_why(name, value, stated) && !is_blank_error(value))
            .map(|(name, value)| (name.into(), value))
            .collect();

        // Beside a field for errors, a log message only repeats that there was one.
        if errors.iter().any(is_named_as_error) {
            errors.retain(is_named_as_error);
        }
        if !errors.is_empty() {
            return Some(Self { function: function.into(), errors, stated });
        }

        let (name, status) = status?;
        let stated = match stated {
            Stated::Not => Stated::Unexplained,
            Stated::InOwnWords if is_vague(&status) => Stated::OnlyByStatus,
            _ => return None,
        };
        Some(Self { function: function.into(), errors: vec![(name.into(), status)], stated })
    }

    pub(super) fn function(&self) -> &str {
        &self.function
    }

    /// Each of its fields, with what that says.
    pub(super) fn gists(&self) -> impl Iterator<Item = (&str, Gist)> {
        self.errors.iter().map(|(field, value)| (&**field, Gist::of(value, &self.function, None)))
    }

    /// The name of its field, if the record has no outcome.
    pub(crate) fn in_place_of_outcome(&self) -> Option<&str> {
        self.errors.first().filter(|_| self.stated == Stated::Not).map(|error| &*error.0)
    }
}

/// Whether an unused field may say why a call did not succeed.
pub(crate) fn may_say_why(name: &str, value: &Datum, stated: Stated) -> bool {
    let is_message = matches!(value, Datum::Text(text) if text.contains(' ')) && names::is_remark(name);
    may_be_error(name, value) || finds_nothing(value) || is_message && stated == Stated::InOwnWords
}

/// Whether a status says that a call went wrong, and not how: `error`, or the generic codes of HTTP.
fn is_vague(status: &Datum) -> bool {
    match status {
        Datum::Int(code) => matches!(code, 400 | 500),
        Datum::Text(word) => match names::outcome(word) {
            Some(Outcome::Fail) => **word != *Outcome::Fail.name() && Failure::is_vague(word, false),
            Some(_) => is_error(word),
            None => matches!(&**word, "400" | "500"),
        },
        _ => false,
    }
}

fn is_named_as_error((name, _): &(Box<str>, Datum)) -> bool {
    may_be_error(name, &Datum::Int(0))
}

/// What an operation could have answered with an error.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Ability {
    /// It reads or takes out a value.
    FindsNothing,
    /// It is a cas or a delete.
    Mismatches,
    /// It has any other yes or no, as a lock has.
    Declines,
    /// It is an unconditional update.
    Updates,
    /// It is a scan, a count or the like.
    Looks,
}

/// One error of one operation.
struct Occurrence<'a> {
    op: OpId,
    ability: Ability,
    report: &'a ErrorReport,
    field: &'a str,
    value: &'a Datum,
    gist: Gist,
}

/// The errors of a history.
struct Occurrences<'a> {
    history: &'a History,
    /// Those of operations without a result that did not time out.
    open: Vec<Occurrence<'a>>,
    texts: BTreeMap<&'a str, ErrorTexts<'a>>,
}

/// The assumptions about these errors of a history. The reader has made `implied_nulls` of its reads out of
/// other operations.
pub(super) fn assumptions(
    reports: &[(OpId, ErrorReport)],
    history: &History,
    implied_nulls: usize,
    source: &Source<'_>,
) -> Vec<Assumption> {
    // The runner knows the outcomes of its calls.
    if reports.is_empty() || history.is_of_run() {
        return Vec::new();
    }
    let all = Occurrences::new(reports, history, source.options.definition(history.declared_spec()));

    // A history has no end for an operation of unknown outcome, so only its record can give it a result.
    let mut assumptions =
        if matches!(source.mode, Mode::Alone) { Vec::new() } else { all.of_results(implied_nulls) };
    if !assumptions.is_empty() {
        source.ask_for_all_records();
    }
    assumptions.extend(all.of_effects());
    assumptions
}

impl<'a> Occurrences<'a> {
    fn new(
        reports: &'a [(OpId, ErrorReport)],
        history: &'a History,
        definition: Option<&Definition>,
    ) -> Self {
        let mut all = Self { history, open: Vec::new(), texts: BTreeMap::new() };
        for &(op, ref report) in reports.iter().filter(|(op, _)| history.outcome(*op) != Outcome::Ok) {
            let ability = ability(history, op, &report.function, definition);
            let key = key(history, op);
            let before = all.open.len();

            for (field, value) in &report.errors {
                let gist = Gist::of(value, &report.function, key.as_ref());
                all.texts.entry(field).or_default().add(gist.clone(), value);
                all.open.push(Occurrence { op, ability, report, field, value, gist });
            }
            if all.open[before..].iter().any(|error| error.gist.is_timeout()) {
                all.open.truncate(before);
            }
        }
        all
    }

    /// The readings in which an error is a result.
    fn of_results(&self, implied_nulls: usize) -> Vec<Assumption> {
        let of_updates = self.gists_of(Ability::Updates);
        let of_reads = self.gists_of(Ability::FindsNothing);

        let may_be_result =
            |error: &Occurrence<'_>| !of_updates.contains(&error.gist) && !error.gist.says(is_of_network);

        let mut empty = self.select(|error| error.ability == Ability::FindsNothing && may_be_result(error));
        self.keep_misses(&mut empty, implied_nulls);
        let refused = self.select(|error| error.may_be_no() && may_be_result(error));
        let done = self.select(|error| {
            error.report.stated == Stated::Unexplained
                && !of_reads.contains(&error.gist)
                && !error.gist.says(is_of_network)
                && !error.gist.says(is_refusal)
        });

        let ok = effect(Outcome::Ok);
        [
            self.as_result(
                &empty,
                "nothing was there",
                &Effect { result: Some(Meaning::None), ..ok.clone() },
            ),
            self.as_result(&refused, "it means no", &Effect { ok: Some(false), ..ok.clone() }),
            self.as_result(&done, "the call succeeded", &ok),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    /// A recorder has one way to say that nothing was there. Its null results show that way, and so do the
    /// errors of reads that ended before the first update of their key. Any other error is then no miss,
    /// unless it says so.
    fn keep_misses(&self, errors: &mut Vec<&Occurrence<'a>>, implied_nulls: usize) {
        let history = self.history;
        if errors.is_empty() {
            return;
        }
        let is_null = |&op: &OpId| {
            let mut results = history.micros(op).filter(|step| step.function.returns_value());
            history.outcome(op) == Outcome::Ok
                && history.function(op).returns_value()
                && results.any(|step| step.value == Value::NULL)
        };
        let has_nulls = history.ops().filter(is_null).count() > implied_nulls;

        // An operation of unknown outcome has no end, so the order of the starts stands in.
        let place = |op: OpId| if history.is_timed() { history.start(op) } else { i64::from(op.0) };
        let mut first_updates = FxHashMap::default();
        for op in
            history.ops().filter(|&op| !only_looks(history, op) && !history.function(op).returns_value())
        {
            let first = first_updates.entry(key(history, op)).or_insert(i64::MAX);
            *first = place(op).min(*first);
        }
        let is_early = |op| first_updates.get(&key(history, op)).is_none_or(|&first| place(op) < first);
        let early =
            BTreeSet::from_iter(errors.iter().filter(|error| is_early(error.op)).map(|error| &error.gist));

        let is_miss = |gist: &Gist| !has_nulls && (early.is_empty() || early.contains(gist));
        errors.retain(|error| is_miss(&error.gist) || error.gist.says(mentions_absence));
    }

    /// The reading in which updates with an error and without an outcome had no effect.
    fn of_effects(&self) -> Option<Assumption> {
        let history = self.history;
        let unknown = self.select(|error| {
            error.lacks_outcome()
                && history.outcome(error.op) == Outcome::Info
                && !only_looks(history, error.op)
                && !error.gist.says(is_of_broken_connection)
        });

        let method = Method::NoEffect(unknown.iter().map(|error| error.op).collect());
        let hint = self.hint(&unknown, "it had no effect", &effect(Outcome::Fail));
        Some(self.taken(&unknown)?.or_by(method, hint, Risk::MayHide))
    }

    fn as_result(&self, errors: &[&Occurrence<'_>], case: &str, then: &Effect) -> Option<Assumption> {
        let mut values: BTreeMap<(&str, &str), BTreeSet<Datum>> = BTreeMap::new();
        for error in errors {
            values.entry((&error.report.function, error.field)).or_default().insert(error.value.clone());
        }
        let rules = values.into_iter().map(|((function, field), values)| {
            rule([Datum::text(function)].into(), field, Test::OneOf(values), then)
        });

        let mut assumption = self.taken(errors)?.or(self.hint(errors, case, then), Risk::MayHide);
        assumption.others[0].unabridged = Some(Arc::new(Mapping::of_rules(rules)));
        Some(assumption)
    }

    fn gists_of(&self, ability: Ability) -> BTreeSet<&Gist> {
        self.open.iter().filter(|error| error.ability == ability).map(|error| &error.gist).collect()
    }

    /// For each operation, its first error that is wanted.
    fn select(&self, is_wanted: impl Fn(&Occurrence<'_>) -> bool) -> Vec<&Occurrence<'a>> {
        let mut selected = Vec::from_iter(self.open.iter().filter(|error| is_wanted(error)));
        selected.dedup_by_key(|error| error.op);
        selected
    }

    fn taken(&self, errors: &[&Occurrence<'_>]) -> Option<Assumption> {
        let first = errors.first()?;
        let hint = match errors.iter().all(|error| self.history.outcome(error.op) == Outcome::Fail) {
            true => self.hint(errors, "the call failed", &effect(Outcome::Fail)),
            false => self.hint(errors, "the outcome is unknown", &effect(Outcome::Info)),
        };

        let subject = match errors.iter().all(|error| error.gist == first.gist) {
            true => format!("`{}:{}`", quoted(first.field), shorten(&first.value.to_string())),
            false => quoted(first.field),
        };
        Some(Assumption::about(AssumptionKind::Error, subject, self.history.line(first.op), hint))
    }

    /// One rule for each kind of error.
    fn hint(&self, errors: &[&Occurrence<'_>], case: &str, then: &Effect) -> Hint {
        let mut kinds: BTreeMap<(&str, &Gist), BTreeSet<Datum>> = BTreeMap::new();
        for error in errors {
            kinds.entry((error.field, &error.gist)).or_default().insert(Datum::text(&error.report.function));
        }
        let rules = kinds
            .into_iter()
            .take(SHOWN)
            .map(|((field, gist), functions)| rule(functions, field, self.texts[field].test(gist), then));
        Hint::new(case, Mapping::of_rules(rules))
    }
}

impl Occurrence<'_> {
    fn lacks_outcome(&self) -> bool {
        matches!(self.report.stated, Stated::Not | Stated::Unexplained)
    }

    /// A lock or a set has no unconditional update to compare with, so any recorded outcome is believed
    /// there.
    fn may_be_no(&self) -> bool {
        match self.ability {
            Ability::Mismatches => self.lacks_outcome() || self.report.stated == Stated::InOwnWords,
            Ability::Declines => self.lacks_outcome(),
            _ => false,
        }
    }
}

fn ability(history: &History, op: OpId, recorded: &str, definition: Option<&Definition>) -> Ability {
    let function = history.function(op);
    if Verb::called(recorded) == Some(Verb::Delete) || function == Function::Cas {
        return Ability::Mismatches;
    }

    let call = history.call_values(op).and_then(|[name, ..]| definition?.call(&history.values().plain(name)));
    match (function, call.map(|call| call.returns)) {
        (Function::Read | Function::Dequeue | Function::Pop | Function::Poll, _)
        | (_, Some(Returns::Value | Returns::Versioned)) => Ability::FindsNothing,
        (_, Some(Returns::Conditional)) => Ability::Mismatches,
        (_, Some(Returns::YesOrNo | Returns::Done)) => Ability::Declines,
        _ if answers(function).contains(&Answer::Done) => Ability::Declines,
        _ if function.returns_value() || call.is_some_and(Call::looks) => Ability::Looks,
        // A delete under any other name is stored as a write of null.
        (Function::Write, _) if history.values().get(history.micro(op).value) == Some(Datum::Null) => {
            Ability::Mismatches
        }
        _ => Ability::Updates,
    }
}

fn only_looks(history: &History, op: OpId) -> bool {
    match history.function(op) {
        Function::Call => history.shared(op),
        function => matches!(function, Function::Read | Function::Contains | Function::Keys),
    }
}

fn key(history: &History, op: OpId) -> Option<Datum> {
    let name = match history.call_values(op) {
        Some([_, key, ..]) => key,
        None => history.key_name(history.micros(op).next()?.key()?),
    };
    history.values().get(name)
}

fn effect(outcome: Outcome) -> Effect {
    Effect { outcome: Some(outcome.name()), ..Effect::default() }
}

fn rule(functions: BTreeSet<Datum>, field: &str, test: Test, then: &Effect) -> Rule {
    let when = vec![(Member::F.name().into(), Test::OneOf(functions)), (field.into(), test)];
    Rule { when, then: then.clone() }
}
