//! The weak models on sets, lists and counters: which procedures check them, and in which order.
//!
//! 1. [Saturation](saturation) adds the orders that the results force. It decides every history in which no element is added twice
//!    or removed twice, apart from rare ones under causal. It may refute any other.
//! 2. The others leave a choice. A stronger model, a guess of [unique] elements or a [replay] of the replicas may find a witness.
//! 3. The [solver](super::solver::replicated) gets the reads at which that failed, and then the whole history, within a budget.

mod replay;
mod results;
mod saturation;
mod sums;
mod unique;

use super::finding::Finding;
use super::judgement::{CheckError, Judgement, Options};
use super::solver::replicated::solve;
use super::total_order::Subject;
use super::{linearizable, sequential};
use crate::evidence::{ENUMERABLE, Refutation, Witness};
use crate::history::{History, OpId};
use crate::limits::{self, Allowance, Limits, Meter, Purpose, Stop, ask_for_answer, search_by, try_ask};
use crate::minimise::replicated::{closed, smallest};
use crate::model::Model;
use crate::problem::replicated::ops;
use crate::spec::SpecKind;
use crate::spec::replicated::Events;
use crate::verdict::{Decision, Unknown};

/// The solver's work for a whole history unless there is a timeout, and for a check that is only one of many.
const WORK: u64 = 1 << 28;
const BRIEF_WORK: u64 = 1 << 22;

/// A stronger model may look at its limits this often, and once more for every few operations.
const LOOKS: usize = 1 << 8;
const OPERATIONS_PER_LOOK: usize = 16;

/// How many of the last reads of a process the solver gets, where a replay got stuck.
const NEARBY: [usize; 3] = [1, 3, 12];

/// Checks a history of sets, lists or counters against a weak model.
///
/// # Errors
/// If an operation does not fit.
pub(super) fn judge(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let wants_witness = meter.purpose().wants_witness;
    let events = &Events::of(history, spec).map_err(|unfit| CheckError::of_events(history, model, unfit))?;
    let question = Question { history, events, model, wants_witness, limits: &options.limits, meter };

    let (verdict, method) = match question.decide() {
        Ok(Finding { evidence, method, .. }) => {
            (evidence.map_or_else(Decision::Violated, Decision::Consistent), method)
        }
        Err(reason) => {
            let progress = format!("{} operations", history.len());
            (Decision::Unknown(Unknown { reason, progress }), "search")
        }
    };

    let mut judgement = Judgement::new(model, spec, verdict, method);
    judgement.vacuous = !history.is_empty() && events.reads().next().is_none();
    if !history.logs().is_empty() {
        judgement.notes.push("the logs of replicas count only for registers".into());
    }
    Ok(judgement)
}

struct Question<'a> {
    history: &'a History,
    events: &'a Events,
    model: Model,
    wants_witness: bool,
    limits: &'a Limits,
    meter: &'a Meter,
}

impl Question<'_> {
    fn decide(&self) -> Result<Finding, Stop> {
        let Self { history, events, model, wants_witness, meter, .. } = *self;
        if let Some(finding) = results::impossible(events) {
            return Ok(finding);
        }
        if let Some(finding) =
            try_ask("saturation", || saturation::decide(events, model, wants_witness, meter))?
        {
            return Ok(finding.by("saturation"));
        }

        let mut suspects = Vec::new();
        let mut witness = self.stronger(Model::Linearizable);
        if witness.is_none() {
            witness = try_ask("assumed-sources", || self.guess(&mut suspects))?;
        }
        if let Some(witness) = witness.or_else(|| self.stronger(Model::Sequential)) {
            return Ok(Finding::holds(witness));
        }

        search_by("search-of-views", Result::is_ok, || {
            let mut parts = suspects.iter().map(|operations| closed(events, operations));
            let nearby = &meter.with_work(BRIEF_WORK);
            if let Some(part) = parts.find(|part| self.violates(part, nearby) == Some(true)) {
                return Ok(self.core(part));
            }

            let work = match self.limits.timeout {
                _ if meter.purpose().is_brief => BRIEF_WORK,
                Some(_) => u64::MAX,
                None => WORK,
            };
            Ok(match solve(events, model, &meter.with_work(work))? {
                Some(visibility) => Finding::holds(Witness::Visibility(visibility)),
                None => self.core(history.ops().filter(|&op| !events.of_op(op).is_empty()).collect()),
            })
        })
    }

    /// The witness of a model of one order, if it is found quickly.
    fn stronger(&self, model: Model) -> Option<Witness> {
        let history = self.history;
        if history.len() <= ENUMERABLE || !crate::problem::plan::is_one_order(history, model) {
            return None;
        }

        let purpose = Purpose { wants_small_evidence: false, ..self.meter.purpose() };
        let limits = self.meter.rest_of(self.limits);
        let check = || {
            let subject = Subject {
                history,
                kind: self.events.spec,
                model,
                meter: &Meter::start(&limits).for_purpose(purpose),
            };
            match model {
                Model::Sequential => sequential::decide(subject, None, &sequential::BUDGETS),
                _ => linearizable::decide(subject, &linearizable::BUDGETS),
            }
        };
        let allowance = Allowance::new((LOOKS + history.len() / OPERATIONS_PER_LOOK) as i64);

        ask_for_answer("stronger-model", || match allowance.during(|| limits::within(&limits, check)) {
            Ok(Ok((Decision::Consistent(witness), _))) => Some(witness),
            _ => None,
        })
    }

    /// A witness that makes the likely choices. If that fails, `suspects` gets groups of operations that may be to blame.
    fn guess(&self, suspects: &mut Vec<Vec<OpId>>) -> Result<Option<Witness>, Stop> {
        let Self { history, events, model, wants_witness, meter, .. } = *self;

        if let Some(guess) = unique::guess(history, events)
            && let Some(finding) = saturation::decide(&guess, model, wants_witness, meter)?
        {
            match finding.evidence {
                Ok(witness) => return Ok(Some(witness)),
                Err(proof) => suspects.push(proof.named()),
            }
        }
        if events.spec == SpecKind::AppendList {
            return Ok(None);
        }

        match replay::witness(events, model, meter)? {
            Ok(visibility) => Ok(Some(Witness::Visibility(visibility))),
            Err(stuck) => {
                let is_near = |&read: &u32| read <= stuck && events[read].key == events[stuck].key;
                let reads = events.reads_of(events[stuck].process).rev().filter(is_near);
                suspects.extend(NEARBY.map(|count| ops(events, reads.clone().take(count))));
                Ok(None)
            }
        }
    }

    /// Whether a closed part is violated, if the solver finds that out.
    fn violates(&self, part: &[OpId], meter: &Meter) -> Option<bool> {
        meter.spend(part.len() * super::work::SOLVER_STEP as usize).ok()?;
        let events = Events::of(&self.history.subset(part, &[]), self.events.spec).ok()?;
        Some(solve(&events, self.model, meter).ok()?.is_none())
    }

    /// The refutation by a violated part, which is made small.
    fn core(&self, mut part: Vec<OpId>) -> Finding {
        if self.meter.purpose().wants_small_evidence {
            let meter =
                &self.meter.with_work(if self.meter.purpose().is_brief { BRIEF_WORK } else { WORK / 4 });
            part = smallest(self.events, &part, &mut |part| self.violates(part, meter));
        }

        let is_exhausted = part.len() > ENUMERABLE;
        Finding::broken(Refutation::core(part, is_exhausted))
    }
}
