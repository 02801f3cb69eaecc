//! The line and the label of each transaction.

use super::Scene;
use crate::explain::Name;
use crate::notation::{micro_did_among, total, transaction, who};
use tribunal_checker::history::{Datum, Function, MicroOp, OpId, Outcome};
use tribunal_checker::isolation::{Anomaly, Proof, Step};

/// Steps of a transaction that are written out.
const STEPS: usize = 5;

/// A longer label loses steps.
const LABEL: usize = 56;

impl Scene<'_> {
    /// Whether a read returned what a transaction wrote, or a list with one of its elements.
    pub(super) fn shows(&self, writer: OpId, read: &MicroOp) -> bool {
        let values = self.history.values();
        let Some(Datum::List(elements)) = values.get(read.value) else { return self.writes(writer, read) };
        let is_append = |step: &MicroOp| step.function == Function::Append && step.key() == read.key();
        let mut appended =
            self.history.micros(writer).filter(is_append).filter_map(|step| values.get(step.value));
        self.writes(writer, read) || appended.any(|element| elements.contains(&element))
    }

    /// The name of a transaction, and its steps that matter.
    pub(super) fn named(&self, op: OpId) -> Name {
        let keys: Vec<u32> = match &self.violation.proof {
            Proof::Cycle(steps) => steps.iter().filter_map(|step| step.key).collect(),
            _ => self.violation.key.into_iter().collect(),
        };
        let all = self.history.micros(op).len();
        let matters = |micro: &MicroOp| {
            all <= STEPS || micro.key().is_some_and(|key| keys.is_empty() || keys.contains(&key.0))
        };
        let mut missed = self
            .last_miss()
            .into_iter()
            .chain(self.misses)
            .find(|step| step.from == op.0 && step.key.is_some());
        let mut steps = Vec::new();
        let mut corrected = false;
        for micro in self.history.micros(op).filter(matters) {
            let did = micro_did_among(self.history, self.order, micro);
            let is_wrong = |step: &&Step| {
                micro.function == Function::Read
                    && micro.key().map(|key| key.0) == step.key
                    && !self.shows(OpId(step.to), &micro)
            };
            steps.push(match missed.take_if(|step| is_wrong(&&**step)) {
                Some(step) if self.last_miss().is_some_and(|last| last.from != op.0) => {
                    format!("{did} (missed {})", self.name(step.to))
                }
                Some(step) => {
                    corrected = true;
                    format!("{did} ({})", self.newer(step).1)
                }
                None => did,
            });
        }
        let label = self.name(op.0);
        let more = if steps.len() < all { ", …" } else { "" };
        let aborted = if self.history.outcome(op) == Outcome::Fail { ", and was aborted" } else { "" };
        let sentence = format!("{label}, by {}, {}{more}{aborted}", who(self.history, op), steps.join(", "));
        let aborted = if aborted.is_empty() { "" } else { " (aborted)" };
        let mut shown: Vec<MicroOp> = self.history.micros(op).filter(matters).take(STEPS).collect();
        // Steps on other keys are the first to go.
        let long_label = loop {
            let more = if shown.len() < all { ", …" } else { "" };
            let long = format!("{label}: {}{more}{aborted}", transaction(self.history, &shown, 12));
            if long.len() <= LABEL || shown.len() < 2 {
                break Some(long);
            }
            let other = shown.iter().rposition(|step| step.key().is_none_or(|key| !keys.contains(&key.0)));
            shown.remove(other.unwrap_or(shown.len() - 1));
        };
        // Shortened balances would say nothing.
        let total = self
            .history
            .micros(op)
            .next()
            .filter(|_| all == 1)
            .and_then(|read| total(self.history, read.value));
        let total = total.filter(|_| self.violation.anomaly == Anomaly::WrongTotal);
        let long_label = total.map(|total| format!("{label}: read balances, {total} in all")).or(long_label);
        Name { op, label, long_label, sentence, corrected }
    }
}
