//! Warnings about bounds. A count can be low because the history could not show its anomalies.

use crate::at_most::Bound;
use crate::pairing::Unpaired;
use crate::pipeline::{Case, Pipeline};
use crate::qualify::tested::{self, Obligations};
use crate::qualify::{coverage, early_reads};
use crate::supervisor::allowance_for;
use tribunal_checker::advice::Message;
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::spec::{SpecKind, as_registers};
use tribunal_report::{Anomalies, AnomalyKind, CheckResult, Note, VerdictKind, WarningKind};

impl Pipeline {
    /// The warnings about the bounds on one kind. `results` are the verdicts that are known already.
    pub(super) fn safeguards(
        &self,
        bounds: &[&Bound],
        anomalies: &Anomalies,
        results: &[CheckResult],
        case: Case<'_>,
    ) -> Vec<Note> {
        let (history, kind) = (case.history, bounds[0].kind());
        let model = model_of(kind);
        let mut warnings = Vec::new();

        // Real time orders the writes for every kind. Wrong times can also cause a false alarm.
        if bounds.iter().any(|bound| bound.assumes_unit(history))
            || history.clock_error() > 0 && history.is_unit_assumed()
        {
            warnings.push(Note::AssumedTimeUnit);
        }
        if anomalies.early_reads > 0 {
            warnings.extend(early_reads::warning(as_registers(history).as_ref().unwrap_or(history)));
        }
        let mut kept = bounds.iter().filter(|bound| bound.problem(Some(anomalies), Some(history)).is_none());
        let Some(bound) = kept.clone().next() else { return warnings };

        if kind == AnomalyKind::Stale {
            warnings.extend(coverage::coarse_clock(history));
            warnings.extend(coverage::of_machines(history, model));
        }
        warnings.extend(coverage::split_clients(history, model));

        let obligations = if kind == AnomalyKind::Stale {
            Some(Obligations::FRESHNESS)
        } else {
            Obligations::of(model, history)
        };
        if let Some(obligations) = obligations
            && anomalies.count(kind) == Some(0)
            && tested::applies(history, SpecKind::Register)
            && let Some(link) = tested::missing_link(history, SpecKind::Register, obligations)
        {
            warnings.push(tested::warning(bound.setting(), &link));
        }

        if let Some(bound) = kept.find(|bound| bound.is_zero(history) || anomalies.lower_bounds) {
            warnings.extend(self.undercount(bound, results, case));
        }
        warnings
    }

    /// The warning about a bound that is kept, although the model of its kind is not known to hold.
    fn undercount(&self, bound: &Bound, results: &[CheckResult], case: Case<'_>) -> Option<Note> {
        let verdict = |model: Model| match results.iter().find(|result| result.model == model) {
            Some(known) => known.status.kind(),
            None => allowance_for(case.history.len()).during(|| self.decide(case, model)).status.kind(),
        };

        let mut model = model_of(bound.kind());
        if let Some(unpaired) = Unpaired::of(model)
            && verdict(Model::Session(Guarantees::MONOTONIC_READS)) == VerdictKind::Consistent
        {
            model = unpaired.pair();
        }

        let is = match verdict(model) {
            VerdictKind::Violated => "is",
            VerdictKind::Unknown => "may be",
            VerdictKind::Consistent | VerdictKind::Inapplicable | VerdictKind::Error => return None,
        };
        let rest = format!(
            " is kept, but {model} {is} violated; the count has only the reads that missed a write known to \
             be newer"
        );
        Some(Note::warn(WarningKind::LowerBound, Message::new(bound.setting() + rest)))
    }
}

/// The model that forbids a kind.
fn model_of(kind: AnomalyKind) -> Model {
    match super::GUARANTEES.into_iter().find(|&(_, own)| own == kind) {
        Some((guarantee, _)) => Model::Session(guarantee),
        None if kind == AnomalyKind::Stale => Model::Linearizable,
        None => Model::Causal,
    }
}
