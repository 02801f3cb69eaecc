//! Readings that only a violation calls for. Most contradict the words of a recording, so the violation stands, but names one that
//! would remove it.

use super::{rebuilt, runs};
use crate::absent;
use crate::assumption::Refusals;
use crate::assumption::{Assumption, AssumptionKind, Assumptions, Change, Method, Spelling};
use crate::error::shorten;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::Member;
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};

impl Assumption {
    /// Those that are worth making only about a history that is violated.
    pub fn of_violation(history: &History) -> Vec<Self> {
        let runs = Self::of_one_run(history);
        let Some(Assumptions { spelling: Some(spelling), functions, .. }) = Assumptions::of(history) else {
            return runs;
        };
        runs.into_iter()
            .chain(of_refusals(history, &spelling.refusals))
            .chain(of_sentinel(history, spelling, functions))
            .chain(of_silent_swaps(history, spelling))
            .collect()
    }

    /// That a history is one run, where its times suggest several.
    pub fn of_one_run(history: &History) -> Vec<Self> {
        let may_have_runs = Assumptions::of(history).is_some_and(|known| known.may_have_runs);
        if may_have_runs { runs::assumptions(history) } else { Vec::new() }
    }
}

/// The history in which no call that says that it failed has a known outcome.
pub(super) fn with_timeouts(history: &History, changes: &[Change]) -> Option<History> {
    let changed = match changes.iter().all(|change| history.outcome(change.op) == Outcome::Fail) {
        true => history.clone(),
        false => rebuilt::with_outcomes(history, changes)?.history.ok()?,
    };
    Some(changed.cut_off(failed_updates(&changed).map(|op| (op, None))))
}

fn failed_updates(history: &History) -> impl Iterator<Item = OpId> {
    history.ops().filter(|&op| history.outcome(op) == Outcome::Fail && history.function(op) != Function::Read)
}

fn of_refusals(history: &History, Refusals { changes, rules, of_others }: &Refusals) -> Option<Assumption> {
    let other =
        failed_updates(history).find(|op| changes.binary_search_by_key(op, |change| change.op).is_err());
    let first = changes.first().map(|change| change.op).into_iter().chain(other).min()?;

    let rules = rules.iter().chain(of_others.iter().filter(|_| other.is_some())).cloned();
    // Of two rules for one record, the first wins.
    let place = if other.is_some() && of_others.len() > 1 { ", before your other rules" } else { "" };
    let hint = Hint::new(format!("such a call may have timed out{place}"), Mapping::of_rules(rules));
    let taken = Hint::new("it had no effect", Mapping::default());
    let assumption = Assumption::about(AssumptionKind::Failure, "a failed call", history.line(first), taken);
    Some(assumption.or_by(Method::Timeouts(changes.clone()), hint, Risk::Explains))
}

/// A cas without a flag counts as a match. If none has one, the recorder may have left it out.
fn of_silent_swaps(history: &History, spelling: &Spelling) -> Option<Assumption> {
    let swaps = history
        .ops()
        .filter(|&op| history.function(op) == Function::Cas && history.outcome(op) == Outcome::Ok);
    let changes = Vec::from_iter(swaps.map(|op| Change { op, outcome: Outcome::Info, is_delete: false }));
    let is_silent =
        !spelling.has_standard_names && changes.iter().all(|change| history.answer(change.op).is_none());
    let line = history.line(changes.first().filter(|_| is_silent)?.op);

    let when = [(Member::F, Function::Cas.name()), (Member::Outcome, Outcome::Ok.name())];
    let rule = Rule {
        when: when.map(|(member, word)| (member.name().into(), Test::is(Datum::text(word)))).into(),
        then: Effect { outcome: Some(Outcome::Info.name()), ..Effect::default() },
    };
    let taken = Hint::new("it matched", Mapping::default());
    let assumption = Assumption::about(AssumptionKind::OmittedFlag, "a cas without a flag", line, taken);
    Some(assumption.or_by(
        Method::Outcomes(changes),
        Hint::rule("the log does not say so", rule),
        Risk::Explains,
    ))
}

/// The one result that nobody wrote, such as -1, if no read returns null.
fn of_sentinel(
    history: &History,
    spelling: &Spelling,
    inferred: &BTreeMap<Box<str>, Box<str>>,
) -> Option<Assumption> {
    use Function::{Add, Append, Dequeue, Inc, Poll, Pop, Read};
    if [Inc, Add, Append].into_iter().any(|function| history.has(function)) {
        return None;
    }
    let reads = history.ops().filter(|&op| {
        matches!(history.function(op), Read | Dequeue | Pop | Poll)
            && history.outcome(op) == Outcome::Ok
            && history.micro(op).value.is_known()
    });
    let reads = Vec::from_iter(reads);
    reads.iter().all(|&op| history.micro(op).value != Value::NULL).then_some(())?;

    let steps = history.ops().flat_map(|op| history.micros(op));
    let written: FxHashSet<Value> =
        steps.filter(|step| !step.function.returns_value()).map(|step| step.value).collect();
    let strays = Vec::from_iter(reads.into_iter().filter(|&op| !written.contains(&history.micro(op).value)));
    let &first = strays.first()?;
    let sentinel = history.micro(first).value;

    // Without deletes, a single such read suggests an initial value.
    let is_likely = strays.len() > 1 || written.contains(&Value::NULL);
    (is_likely && strays.iter().all(|&op| history.micro(op).value == sentinel)).then_some(())?;

    let sentinel = history.values().get(sentinel)?;
    // An initial 0 already stands for nothing, so the other reading would be the same history.
    if sentinel == absent::empty(history, &[]) && strays.iter().all(|&op| history.function(op) == Read) {
        return None;
    }

    let subject = format!("the result {}", shorten(&sentinel.to_string()));
    let standard = history.function(first).name();
    let names = inferred.iter().filter(|name| **name.1 == *standard).map(|name| &**name.0);
    let functions = Test::OneOf(names.chain([standard]).map(Datum::text).collect());
    let rule = Rule {
        when: vec![(Member::F.name().into(), functions), (spelling.result.name().into(), Test::is(sentinel))],
        then: Effect { result: Some(Meaning::None), ..Effect::default() },
    };

    let taken = Hint::new("it is a value", Mapping::default());
    let assumption = Assumption::about(AssumptionKind::ErrorWord, subject, history.line(first), taken);
    let steps = strays.into_iter().map(|op| (op, 0)).collect();
    let method = Method::Nothing { steps, has_standard_names: false };
    Some(assumption.or_by(method, Hint::rule("nothing was there", rule), Risk::Explains))
}
