//! Operations that did not succeed, and whose records do not say what that means.
//!
//! | recorded | read as | the other reading |
//! | --- | --- | --- |
//! | a no or "failed", with an error that is no known refusal | it had no effect | its outcome is unknown |
//! | no success, on a read without a result | it found nothing | it failed |
//! | no success, on a delete | it found nothing | it was refused |
//!
//! `"outcome":"fail"`, `:type :fail`, "aborted" and "rejected" promise that there was no effect, so they are no guesses.
//! Neither is a no without an error on another update. These are [`Refusals`].

use super::fields::is_blank_error;
use crate::assumption::{Assumption, AssumptionKind, Change, Method, Refusals};
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb};
use crate::words::answers::{Tells, error_tells, may_be_error};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};

/// A rule lists at most this many errors. More are messages with details, and the rule is then for any error.
const LISTED: usize = 8;

/// How one record says that its operation did not succeed.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Failure {
    form: Form,
    error: Option<Datum>,
}

/// What the failures of one rule have in common.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Form {
    function: Box<str>,
    /// The field that says no, and its value.
    flag: (Box<str>, Datum),
    error_field: Option<Box<str>>,
    /// The record leaves no doubt that there was no effect.
    is_definite: bool,
}

impl Failure {
    /// Whether a word for an outcome says only that the call failed. `is_standard` means that it is in the field `outcome`.
    pub(crate) fn is_vague(word: &str, is_standard: bool) -> bool {
        let fail = Outcome::Fail.name();
        !(is_standard && word == fail)
            && word.get(..fail.len()).is_some_and(|own| own.eq_ignore_ascii_case(fail))
    }

    /// That of a record with these unused fields. `None` if one says why the call was refused, or if `needs_error` and none is an error.
    pub(crate) fn new<'n>(
        function: &str,
        (name, no): (&str, Datum),
        unused: impl Iterator<Item = (&'n str, Datum)>,
        needs_error: bool,
    ) -> Option<Self> {
        let mut first = None;
        for error in unused.filter(|(name, value)| may_be_error(name, value) && !is_blank_error(value)) {
            if matches!(error_tells(&error.1), Some((_, Tells::No | Tells::Nothing))) {
                return None;
            }
            first.get_or_insert(error);
        }

        let (field, error) = first.unzip();
        (error.is_some() || !needs_error).then(|| Self {
            form: Form {
                function: function.into(),
                flag: (name.into(), no),
                error_field: field.map(Into::into),
                is_definite: false,
            },
            error,
        })
    }

    /// That of an update whose flag or status says that it had no effect.
    pub(crate) fn definite(function: &str, (name, no): (&str, Datum)) -> Self {
        let form =
            Form { function: function.into(), flag: (name.into(), no), error_field: None, is_definite: true };
        Self { form, error: None }
    }

    /// The flag of a record with standard words: a vague outcome, or else a no.
    pub(crate) fn flag(is_outcome: bool) -> (&'static str, Datum) {
        match is_outcome {
            true => (Member::Outcome.name(), Datum::text(Outcome::Fail.name())),
            false => (Member::Ok.name(), Datum::Bool(false)),
        }
    }
}

/// The failures of a history.
#[derive(Clone, Default, Debug)]
pub(super) struct Failures(Vec<Group>);

#[derive(Clone, Debug)]
struct Group {
    form: Form,
    errors: BTreeSet<Datum>,
    ops: Vec<OpId>,
}

impl Failures {
    /// A history that is checked as it comes keeps no operations.
    pub(super) fn add(&mut self, Failure { form, error }: Failure, op: Option<OpId>) {
        self.extend(form, error, op);
    }

    /// Adds those of a later part of the history, which begins after that many operations.
    pub(super) fn absorb(&mut self, other: Self, operations: usize) {
        for Group { form, errors, ops } in other.0 {
            self.extend(form, errors, ops.into_iter().map(|op| OpId::from_index(op.index() + operations)));
        }
    }

    /// The name of a field whose meaning was guessed.
    pub(super) fn field(&self) -> Option<&str> {
        self.0
            .iter()
            .find(|group| !group.form.is_definite)
            .map(|Group { form, .. }| &**form.error_field.as_ref().unwrap_or(&form.flag.0))
    }

    /// `given` is the user's mapping. If `writes_say_ok`, the no of a cas may be about its request too.
    pub(super) fn refusals(&self, history: &History, given: &Mapping, writes_say_ok: bool) -> Refusals {
        let mut changes = Vec::new();
        let mut flags: BTreeMap<_, BTreeSet<Datum>> = BTreeMap::new();
        for group in &self.0 {
            let before = changes.len();
            changes.extend(group.changes(history).filter(|change| group.form.is_refusal(history, change.op)));
            if changes.len() > before {
                flags.entry(group.form.flag.clone()).or_default().insert(Datum::text(&group.form.function));
            }
        }
        if writes_say_ok && self.0.is_empty() && history.has(Function::Cas) {
            let refused = history.ops().filter(|&op| history.answer(op) == Some(false));
            changes.extend(refused.map(|op| Change { op, outcome: Outcome::Info, is_delete: false }));
            let flag = (Member::Ok.name().into(), Datum::Bool(false));
            flags.extend((!changes.is_empty()).then(|| (flag, [Datum::text(Function::Cas.name())].into())));
        }
        changes.sort_by_rank_of(|change| change.op);

        let rules = flags.into_iter().map(|((name, no), functions)| {
            unknown(vec![(Member::F.name().into(), Test::OneOf(functions)), (name, Test::is(no))])
        });
        let own = given.rules.iter().filter(|rule| rule.then.outcome == Some(Outcome::Fail.name()));
        let (outcome, fail) = Failure::flag(true);
        let of_others = own.map(|rule| rule.when.clone()).chain([vec![(outcome.into(), Test::is(fail))]]);
        Refusals { changes, rules: rules.collect(), of_others: of_others.map(unknown).collect() }
    }

    pub(super) fn assumptions(mut self, history: &History) -> Vec<Assumption> {
        for Group { form, ops, .. } in &mut self.0 {
            ops.retain(|&op| !form.is_definite && form.is_guessed(history, op));
        }

        // The runner knows the outcomes of its calls.
        let all: Vec<&Group> =
            self.0.iter().filter(|group| !group.ops.is_empty() && !history.is_of_run()).collect();
        let (errors, misses): (Vec<&Group>, Vec<&Group>) =
            all.iter().partition(|group| group.form.error_field.is_some());
        let (deletes, reads): (Vec<&Group>, Vec<&Group>) =
            misses.iter().partition(|group| group.form.deletes());

        let kinds = [&errors, &reads, &deletes].iter().filter(|groups| !groups.is_empty()).count();
        let together = if kinds > 1 { all } else { Vec::new() };
        [
            (errors, ["the error of a failed call", "it had no effect", "its outcome is unknown"]),
            (reads, ["a read without success", "it found nothing", "it failed"]),
            (deletes, ["a delete without success", "it found nothing", "it was refused"]),
            (
                together,
                ["a call without success", "it had no effect or found nothing", "its outcome is unknown"],
            ),
        ]
        .into_iter()
        .filter_map(|(groups, wording)| assumption(history, &groups, wording))
        .collect()
    }

    fn extend(
        &mut self,
        form: Form,
        errors: impl IntoIterator<Item = Datum>,
        ops: impl IntoIterator<Item = OpId>,
    ) {
        let at = self.0.iter().position(|group| group.form == form).unwrap_or_else(|| {
            self.0.push(Group { form, errors: BTreeSet::new(), ops: Vec::new() });
            self.0.len() - 1
        });

        let group = &mut self.0[at];
        group.ops.extend(ops);
        if group.errors.len() <= LISTED {
            group.errors.extend(errors);
        }
    }
}

fn unknown(when: Vec<(Box<str>, Test)>) -> Rule {
    Rule { when, then: Effect { outcome: Some(Outcome::Info.name()), ..Effect::default() } }
}

fn assumption(
    history: &History,
    groups: &[&Group],
    [subject, taken, other]: [&'static str; 3],
) -> Option<Assumption> {
    let mut changes: Vec<Change> = groups.iter().flat_map(|group| group.changes(history)).collect();
    changes.sort_by_rank_of(|change| change.op);
    let line = history.line(changes.first()?.op);

    let hint = |case: &str, then: &dyn Fn(&Form) -> Effect| {
        let rules = groups.iter().map(|group| group.rule(then(&group.form))).collect();
        Hint::new(case, Mapping { rules, ..Mapping::default() })
    };
    let other = hint(other, &|form| Effect { outcome: Some(form.other().name()), ..Effect::default() });
    let assumption = Assumption::about(AssumptionKind::Failure, subject, line, hint(taken, &Form::taken));
    Some(assumption.or_by(Method::Outcomes(changes), other, Risk::MayAccuse))
}

impl Group {
    fn changes(&self, history: &History) -> impl Iterator<Item = Change> {
        let deletes = self.form.deletes();
        self.ops.iter().map(move |&op| Change {
            op,
            outcome: self.form.other(),
            is_delete: deletes && history.function(op) == Function::Read,
        })
    }

    fn rule(&self, then: Effect) -> Rule {
        let Form { function, flag, error_field, .. } = self.form.clone();
        let errors =
            if self.errors.len() > LISTED { Test::Present(true) } else { Test::OneOf(self.errors.clone()) };

        let mut when =
            vec![(Member::F.name().into(), Test::is(Datum::Text(function))), (flag.0, Test::is(flag.1))];
        when.extend(error_field.map(|field| (field, errors)));
        Rule { when, then }
    }
}

impl Form {
    fn deletes(&self) -> bool {
        Verb::called(&self.function) == Some(Verb::Delete)
    }

    /// Whether the history says more about an operation than its record does.
    fn is_guessed(&self, history: &History, op: OpId) -> bool {
        let reads = history.function(op).returns_value();
        let call = history.call_values(op);
        match (history.outcome(op), &self.error_field) {
            (Outcome::Fail, Some(_)) => history.function(op) != Function::Read,
            (Outcome::Ok, Some(_)) => reads || call.is_some() || history.answer(op) == Some(false),
            (Outcome::Ok, None) => reads || matches!(call, Some([.., Value::NULL])),
            _ => false,
        }
    }

    /// Whether the history has taken the failure of an operation for a fact.
    fn is_refusal(&self, history: &History, op: OpId) -> bool {
        if !self.is_definite {
            return self.is_guessed(history, op);
        }
        let is_answer = matches!(history.function(op), Function::Read | Function::Call)
            || history.answer(op) == Some(false);
        history.outcome(op) == Outcome::Fail || history.outcome(op) == Outcome::Ok && is_answer
    }

    fn taken(&self) -> Effect {
        match self.error_field {
            None => Effect { result: Some(Meaning::None), ..Effect::default() },
            Some(_) if matches!(&self.flag.1, Datum::Text(word) if Failure::is_vague(word, false)) => {
                Effect { outcome: Some(Outcome::Fail.name()), ..Effect::default() }
            }
            Some(_) => Effect { ok: Some(false), ..Effect::default() },
        }
    }

    fn other(&self) -> Outcome {
        if self.error_field.is_some() || self.is_definite { Outcome::Info } else { Outcome::Fail }
    }
}
