//! The line and the label of each transaction.

use super::Scene;
use super::cycles::Miss;
use crate::explanation::Name;
use crate::notation::{found, total, transaction, who};
use tribunal_checker::history::{Function, KeyId, MicroOp, OpId, Outcome};
use tribunal_claims::{At, Evidence, ReadFault};

/// Steps of a transaction that are written out.
const STEPS: usize = 5;

/// A longer label loses steps.
const LABEL: usize = 56;

impl Scene<'_> {
    /// The name of a transaction, and its steps that matter.
    pub(super) fn named(&self, op: OpId) -> Name {
        let evidence = &self.anomaly.evidence;
        let cited = evidence.accesses().into_iter().chain(self.anomaly.commits.iter().copied());
        let is_total = matches!(evidence, Evidence::Read { fault: ReadFault::WrongTotal { .. }, .. });
        let keys: Vec<KeyId> =
            cited.filter(|_| !is_total).filter_map(|access| access.at().get(self.history)?.key()).collect();
        let is_cited =
            |micro: &MicroOp| micro.key().is_some_and(|key| keys.is_empty() || keys.contains(&key));

        let all = self.history.micros(op).len();
        let matters = |micro: &MicroOp| all <= STEPS || is_cited(micro);
        let misses: Vec<Miss> = if let Evidence::Cycle(edges) = evidence {
            edges.iter().filter_map(Miss::of).collect()
        } else {
            Vec::new()
        };

        let mut steps = Vec::new();
        let mut corrected = false;
        for (at, micro) in At::each(self.history, op).filter(|step| matters(&step.1)) {
            let mut did = self.did(micro);
            if self.history.function(op) == Function::Inc && self.history.returned(op).is_known() {
                did += &format!(", which left {}", found(self.history, self.history.returned(op)));
            }
            steps.push(match misses.iter().find(|miss| miss.read.at() == at) {
                // Of a scan, the remark after the sentence names the row.
                Some(&miss)
                    if self.blamed == Some(at)
                        && miss
                            .write
                            .at()
                            .get(self.history)
                            .is_some_and(|write| write.key() == micro.key()) =>
                {
                    corrected = true;
                    format!("{did} ({})", self.newer(miss))
                }
                Some(miss) if self.blamed != Some(at) => {
                    format!("{did} (missed {})", self.name(miss.write.operation))
                }
                _ => did,
            });
        }

        let label = self.name(op);
        let more = if steps.len() < all { ", …" } else { "" };
        let (ending, aborted) = match self.history.outcome(op) {
            Outcome::Ok => ("", ""),
            Outcome::Fail => (", and was aborted", " (aborted)"),
            Outcome::Info => (", and got no answer", ""),
        };
        let sentence = format!("{label}, by {}, {}{more}{ending}", who(self.history, op), steps.join(", "));
        let mut shown: Vec<MicroOp> = self.history.micros(op).filter(matters).take(STEPS).collect();
        // Steps on other keys are the first to go.
        let long_label = loop {
            let more = if shown.len() < all { ", …" } else { "" };
            let long = format!("{label}: {}{more}{aborted}", transaction(self.history, &shown, 12));
            if long.len() <= LABEL || shown.len() < 2 {
                break Some(long);
            }
            let other = shown.iter().rposition(|step| !is_cited(step));
            shown.remove(other.unwrap_or(shown.len() - 1));
        };
        // Shortened balances would say nothing.
        let total = self
            .history
            .micros(op)
            .next()
            .filter(|_| all == 1)
            .and_then(|read| total(self.history, read.value));
        let total = total.filter(|_| is_total);
        let long_label = total.map(|total| format!("{label}: read balances, {total} in all")).or(long_label);
        Name { op, label, long_label, sentence, corrected }
    }
}
