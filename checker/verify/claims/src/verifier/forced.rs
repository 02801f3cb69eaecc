//! Claims about forced orders. Cycles and rules are checked as the certificates that they are.

use super::Verifier;
use super::facts::{Checked, refuted, require};
use crate::claim::Claim;
use crate::claim::orders::{Arrow, Ground, Rule};
use tribunal_history::evidence::{Certificate, OneStep, Refutation};
use tribunal_history::history::{Datum, MicroOp, OpId};
use tribunal_history::model::clocks::HappenedBefore;

impl Verifier<'_> {
    pub(super) fn forced(&self, claim: &Claim) -> Checked {
        let refutation = claim.refutation().ok_or_else(|| refuted("there is no such rule"))?;

        // Cases say that there are no others, which a part of the history cannot show.
        self.refutes(refutation, matches!(claim, Claim::Forced(_)))
    }

    pub(super) fn rule(&self, rule: &Rule) -> Checked {
        let kind = rule.kind().ok_or_else(|| refuted("there is no such rule"))?;

        // These say that nobody did something, which a part of the history cannot show.
        let is_about_all =
            matches!(kind, OneStep::ThinAir | OneStep::FutureRead | OneStep::WrongVersion | OneStep::Refused);
        self.refutes(
            Refutation::OneStep { kind, read: rule.operation, with: rule.with.clone() },
            !is_about_all,
        )
    }

    /// Checks a refutation of the history. Where values repeat, it may be one only of the closed counterexample, which has every
    /// write that its reads can have seen.
    fn refutes(&self, refutation: Refutation, may_be_of_part: bool) -> Checked {
        let named = refutation.named();
        self.known(named.iter().copied())?;

        if let Some(part) = self.counterexample.as_ref().filter(|part| may_be_of_part && part.is_closed)
            && named.iter().all(|op| part.operations.contains(op))
        {
            let place = |op: OpId| OpId::from_index(part.operations.partition_point(|&other| other < op));
            let own = Certificate::Refutation(refutation.renamed(&place));
            if self.certify(&self.history.subset(&part.operations, &part.pending), &own).is_ok() {
                return Ok(());
            }
        }
        self.certify(&self.history, &Certificate::Refutation(refutation))
    }

    pub(super) fn precedes(&self, &Arrow { from, to, ref why }: &Arrow) -> Checked {
        self.known([from, to])?;
        let history = &*self.history;

        let holds = match why {
            Ground::ProgramOrder => self.in_program_order(from, to),
            Ground::RealTime => {
                history.is_timed() && history.end(from) < history.start(to) || self.before(from, to)
            }
            Ground::ReadsFrom => from != to && self.supplies(from, to),
            Ground::Sync => self.is_earlier_by_clocks(from, to),
            Ground::Derived { .. } => false,
        };
        require(holds, "nothing orders the two operations so")
    }

    /// Whether `from` wrote or put in a value that `to` found.
    fn supplies(&self, from: OpId, to: OpId) -> bool {
        let values = self.history.values();
        let shows = |found: MicroOp, put: MicroOp| {
            let is_element = || matches!((values.get(found.value), values.get(put.value)), (Some(Datum::List(items)), Some(item)) if items.contains(&item));
            found.key() == put.key() && (found.value == put.value || is_element())
        };

        let mut puts = self.history.micros(from).filter(|&put| self.changes(from, put));
        puts.any(|put| {
            self.history.micros(to).any(|found| found.function.returns_value() && shows(found, put))
        })
    }

    fn is_earlier_by_clocks(&self, from: OpId, to: OpId) -> bool {
        let pair = [from.min(to), from.max(to)];
        let (earlier, later) = if from < to { (OpId(0), OpId(1)) } else { (OpId(1), OpId(0)) };
        let is_source = || {
            HappenedBefore::of(&self.history.stamped_subset(&pair, &[]))
                .is_ok_and(|before| before.sources(later).contains(&earlier))
        };
        from != to && self.history.has_vector_clocks() && (self.in_program_order(from, to) || is_source())
    }
}
