//! How much of a history is wrong, beyond its first counterexample: how many keys fail, or how many anomalies there are.
//!
//! Keys are checked one by one where the model is local. For transactions, the history is checked again
//! without the reads of the anomalies that were found. A long history can afford only a few such checks, so
//! most of its anomalies are found among neighbouring transactions. The budget counts operations. Keys may be
//! hard, so their checks also count steps: a note may take about as many as the key that failed.

use crate::clocked::clocked;
use crate::pipeline::{Case, Detail, Pipeline};
use crate::verify::objection_to_part;
use crate::violation::Violation;
use std::collections::BTreeMap;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::certificate::verify::VerifyOptions;
use tribunal_checker::engine::{self, Options};
use tribunal_checker::history::{History, KeyId, OpId};
use tribunal_checker::isolation::has_looks;
use tribunal_checker::limits::{Allowance, Limits, Meter, Purpose, within};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{Object, SpecKind, object_of};
use tribunal_checker::verdict::Decision;
use tribunal_explain::Explanation;
use tribunal_explain::make::Census;
use tribunal_explain::notation::value;
use tribunal_report::{CheckResult, CheckStatus, Look, Note, count, picture};

/// The operations that all further checks may have together, and with `--all`.
const BUDGET: usize = 200_000;
const BUDGET_FOR_ALL: usize = 20_000_000;

/// Without `--all`, transactions are checked again this often, and for this many operations more.
const CHECKS: usize = 2;
const FREE: usize = 10_000;

/// Up to this length, that is enough checks to find the anomalies one by one.
const SHORT: usize = 256;

/// What a check costs beside its operations.
const OVERHEAD: usize = 200;

/// Looking at this many rows counts as one operation.
const ROWS_OF_AN_OPERATION: usize = 64;

/// The bytes for the tables of one search. They bound its steps.
const TABLES: u64 = 32 << 20;

/// The least and the most looks at a meter that the other keys share.
const LEAST_LOOKS: i64 = 64;
const MOST_LOOKS: i64 = 1 << 12;
/// Each also has enough of its own for a check that is not hard: so many, and one for every few operations.
const LOOKS_OF_A_KEY: i64 = 16;
const OPERATIONS_PER_LOOK: usize = 8;

/// This many keys are named, and shown with `--all`.
const KEYS: usize = 10;

struct Survey {
    /// How further examples are drawn, if they are wanted.
    look: Option<Look>,
    model: Model,
    spec: SpecKind,
    options: Options,
    budget: usize,
    /// Some part was not checked, or has no verdict.
    is_partial: bool,
    examples: Vec<String>,
}

impl Pipeline {
    /// Adds a note about the extent of a violation, and with `--all` further examples.
    pub(crate) fn survey(&self, result: &mut CheckResult, case: Case<'_>) {
        let (CheckStatus::Violated(refutation), Some(spec)) = (&result.status, result.spec) else { return };
        let (limits, _guard) = case.supervisor.begin();
        let look = if let Detail::AllViolations(look) = self.detail { Some(look) } else { None };
        let memory = Some(limits.memory.map_or(TABLES, |most| most.min(TABLES)));
        // A check that outlasts the timeout is left behind with its report. So there must be time to end the last one.
        let timeout = limits.timeout.map(|timeout| timeout.saturating_sub(3 * result.elapsed) / 2);

        let mut survey = Survey {
            look,
            model: result.model,
            spec,
            options: Options {
                spec: Some(spec),
                limits: Limits { memory, timeout, ..limits },
                settle: self.settle(case.history),
            },
            budget: if look.is_some() { BUDGET_FOR_ALL } else { BUDGET },
            is_partial: false,
            examples: Vec::new(),
        };
        let limits = survey.options.limits.clone();
        let history = || clocked(case.history, result.model, self.settle(case.history));
        let count = || match refutation {
            Refutation::Transactions(_) => {
                result.explanation.as_mut().and_then(|first| survey.anomalies(&history(), first))
            }
            _ if result.model == Model::Linearizable && !case.history.has_versions() => {
                survey.keys(&history(), refutation)
            }
            _ => None,
        };
        // Without a count, the report claims nothing about further violations.
        result.notes.extend(within(&limits, count).ok().flatten());
        result.examples = survey.examples;
    }
}

impl Survey {
    /// The refutation of a part, if the budget allows to find one.
    fn refute(&mut self, length: usize, part: impl FnOnce() -> History) -> Option<(History, Refutation)> {
        let has_time = self.options.limits.timeout.is_none_or(|timeout| !timeout.is_zero());
        let Some(left) = self.budget.checked_sub(length.saturating_add(OVERHEAD)).filter(|_| has_time) else {
            self.is_partial = true;
            return None;
        };
        self.budget = left;

        let part = part();
        let meter = Meter::start(&self.options.limits);
        let verdict =
            engine::check(&part, self.model, engine::Request::new(&self.options, Purpose::ANSWER.briefly()))
                .map(|judgement| judgement.verdict);
        self.options.limits.timeout = meter.left();
        match verdict {
            Ok(Decision::Violated(refutation)) => return Some((part, refutation)),
            Ok(Decision::Consistent(_)) => {}
            // One hard part is enough for a note.
            _ => (self.is_partial, self.budget) = (true, self.budget.saturating_sub(BUDGET)),
        }
        None
    }

    fn add_example(&mut self, history: &History, explanation: &Explanation) {
        self.examples
            .extend(self.look.map(|look| picture(history, explanation, &Look { color: false, ..look })));
    }

    fn keys(&mut self, history: &History, first: &Refutation) -> Option<Note> {
        if history.key_count() < 2 || history.len() > 4 * self.budget {
            return None;
        }
        let key_of = |op| {
            if let Some(Object::Key(key)) = object_of(history, self.spec, op) { Some(key) } else { None }
        };
        let shown = first.named().into_iter().find_map(key_of)?;
        let mut keys: BTreeMap<KeyId, Vec<OpId>> = BTreeMap::new();
        for op in history.ops() {
            keys.entry(key_of(op)?).or_default().push(op);
        }

        let mut spare_looks = self.looks_for_note(history, &keys[&shown]);
        let mut failing = vec![shown];
        for (&key, ops) in keys.iter().filter(|(key, _)| **key != shown) {
            let own_looks = LOOKS_OF_A_KEY + (ops.len() / OPERATIONS_PER_LOOK) as i64;
            let looks = spare_looks.saturating_add(own_looks);
            let allowance =
                if self.look.is_some() { Allowance::new(looks) } else { Allowance::new(looks).alone() };
            let refuted = allowance.during(|| self.refute(ops.len(), || history.subset(ops, &[])));
            spare_looks = spare_looks.min(allowance.left());

            let Some((part, refutation)) = &refuted else { continue };
            let Self { model, spec, .. } = *self;
            let violation = Violation { history: part, model, spec, settle: self.options.settle, refutation };
            if objection_to_part(&violation, &self.options.limits).is_some() {
                self.is_partial = true;
                continue;
            }

            failing.push(key);
            if self.look.is_some() && failing.len() <= KEYS {
                self.add_example(part, &violation.explain(&self.options.limits));
            }
        }

        let names: Vec<String> =
            failing.iter().take(KEYS).map(|&key| value(history, history.key_name(key), 24)).collect();
        let more = if failing.len() > KEYS { ", …" } else { "" };
        let verb = if failing.len() == 1 { "fails" } else { "fail" };
        let of = count(keys.len(), "key");
        let text = format!("{} of {of} {verb}: {}{more}", failing.len(), names.join(", "));
        (keys.len() > 1).then(|| self.note(failing.len(), failing.len(), &text))
    }

    /// What the searches of all other keys may take together. The verdict's own count depends on the number
    /// of threads, so the key that failed is checked once more.
    fn looks_for_note(&self, history: &History, failed: &[OpId]) -> i64 {
        if self.look.is_some() {
            return i64::MAX;
        }
        let allowance = Allowance::new(MOST_LOOKS).alone();
        let part = history.subset(failed, &[]);
        _ = allowance.during(|| {
            engine::check(&part, self.model, engine::Request::new(&self.options, Purpose::ANSWER.briefly()))
        });
        (MOST_LOOKS - allowance.left()).max(LEAST_LOOKS)
    }

    fn anomalies(&mut self, history: &History, first: &mut Explanation) -> Option<Note> {
        // A scan is one operation, but may have to look at every row.
        let rows = if has_looks(history) { history.key_count() } else { 0 };
        let cost = history.len().saturating_mul(1 + rows / ROWS_OF_AN_OPERATION);

        let options =
            VerifyOptions { settle: self.options.settle, limits: self.options.limits.clone(), steps: None };
        let mut census = Census::new(history, self.model, self.spec, first, options)?;
        self.count_anomalies(&mut census, history.len(), cost);

        let counts = census.finish(first);
        if self.look.is_some() {
            census.examples().iter().for_each(|example| self.add_example(history, example));
        }

        let total: usize = counts.iter().map(|(_, count)| count).sum();
        let each: Vec<String> = counts.iter().map(|(name, count)| format!("{count} {name}")).collect();
        let text = format!("{total} separate anomalies: {}", each.join(", "));
        (total > 1).then(|| self.note(total, counts.len(), &text))
    }

    /// Adds further anomalies while the budget lasts. One check of the history has this `cost`.
    fn count_anomalies(&mut self, census: &mut Census<'_>, length: usize, cost: usize) {
        let is_thorough = self.look.is_some();
        if !is_thorough {
            self.budget = self.budget.min(cost.saturating_mul(CHECKS).saturating_add(FREE));
        }

        // A whole check comes first, because it is the only one if there is no second anomaly.
        let mut looks_nearby = !is_thorough && length > SHORT;
        while !self.is_partial
            && let Some((rest, refutation)) = self.refute(cost, || census.rest())
        {
            self.is_partial = !census.add(&rest, &refutation, is_thorough);

            if std::mem::take(&mut looks_nearby) {
                let meter = Meter::start(&self.options.limits);
                self.is_partial |= census.add_nearby(&meter);
                self.options.limits.timeout = meter.left();
            }
        }
    }

    fn note(&self, found: usize, kinds: usize, text: &str) -> Note {
        let bound = if self.is_partial { "at least " } else { "" };
        let has_more = self.look.is_none() && (kinds > 1 || self.is_partial);
        Note::Extent { found, text: format!("{bound}{text}"), more: has_more.then_some("--all") }
    }
}
