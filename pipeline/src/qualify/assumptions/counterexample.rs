//! Whether the operations that a report blames mean something else by a field that was not used.
//!
//! A history may be violated under both readings, but in different places. Its verdict then stands, and a
//! warning keeps the user from looking for a bug where there may be none.

use super::inquiry::Finding;
use super::verdict;
use crate::caught;
use crate::pipeline::{Case, Pipeline};
use tribunal_checker::advice::{Message, at_line, say};
use tribunal_checker::engine::Options;
use tribunal_checker::history::{History, OpId};
use tribunal_formats::{Alternative, Assumption, AssumptionKind};
use tribunal_report::{CheckResult, Note, WarningKind};

/// No report shows more operations than this.
const MOST_OPERATIONS: usize = 1 << 10;

impl Pipeline {
    /// Whether the history of this name has the same warnings and the same severity if nobody explains its
    /// violations.
    pub fn can_skip_explanations(&self, name: &str, history: &History) -> bool {
        unused_fields(history).next().is_none() && self.rules_for(name).all(|rule| rule.violates.is_empty())
    }

    /// Adds a warning to an explained violation if it rests on an unused field.
    pub(crate) fn question_counterexample(&self, result: &mut CheckResult, case: Case<'_>) {
        let mut fields = unused_fields(case.history).peekable();
        let (Some(explanation), Some(_)) = (&result.explanation, fields.peek()) else { return };

        let (mut ops, pending) = match explanation.counterexample() {
            Some(part) => (part.operations.clone(), &part.pending[..]),
            None => (explanation.operations.clone(), &[][..]),
        };
        ops.sort_unstable();
        ops.dedup();
        if ops.is_empty() || ops.len() > MOST_OPERATIONS || case.history.is_picture() {
            return;
        }

        let (limits, _guard) = case.supervisor.begin();
        let judge = |part: &History, spec| {
            verdict(part, result.model, &Options { spec, settle: result.settle, limits: limits.clone() })
        };
        let part = case.history.subset(&ops, pending);
        // The operations that are shown need not be violated without the others.
        let is_violated = judge(&part, result.spec) == Some(Finding::Violated);

        let changes = |other: &&Alternative| {
            // The records speak against such a reading, and the result names it if it removes the violation.
            if other.only_explains() {
                return false;
            }
            let Some(changed) = other.read_part(&part, &ops).map(|changed| self.reader.adapt(changed)) else {
                return false;
            };
            let found = || judge(&changed, other.spec(self.reader.spec(), result.spec));
            has_other_results(&part, &changed)
                || is_violated && matches!(found(), Some(Finding::Holds | Finding::Vacuous))
        };
        let doubt = caught(|| fields.find_map(|field| Some((field, field.others.iter().find(changes)?))));
        if let Ok(Some((field, other))) = doubt {
            result.notes.push(warning(field, other, case.history));
        }
    }
}

fn unused_fields(history: &History) -> impl Iterator<Item = &Assumption> {
    Assumption::all(history).iter().filter(|assumption| {
        matches!(assumption.kind, AssumptionKind::UnusedField | AssumptionKind::UnusedRefusal)
    })
}

/// Whether an operation has returned something else, or has another outcome.
fn has_other_results(one: &History, other: &History) -> bool {
    let returned = |history: &History, op: OpId| {
        let reads = history.micros(op).filter(|step| step.function.returns_value());
        let results = Vec::from_iter(reads.map(|step| history.values().get(step.value)));
        (history.outcome(op), results, history.custom_result(op))
    };
    let is_comparable = |op: OpId| one.function(op) == other.function(op);
    one.len() == other.len()
        && one.ops().any(|op| is_comparable(op) && returned(one, op) != returned(other, op))
}

fn warning(field: &Assumption, other: &Alternative, history: &History) -> Note {
    let cause = say(format!("this counterexample depends on what {} means", field.subject))
        .aside(at_line(field.line))
        + format!(": it does not stand if {}", other.meaning());
    let message = match field.warning(history) {
        Some(warning) if field.kind == AssumptionKind::UnusedRefusal => warning.clone().after(cause + "; "),
        _ => Message::new(cause).with(field.entries([other])),
    };
    Note::warn(WarningKind::Assumption, message)
}
