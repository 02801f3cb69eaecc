//! Compares the declared reads and registers of a user's spec with its step.
//!
//! # Problem
//! These declarations make a check fast. If one of them is wrong, so is the verdict.
//!
//! # Algorithm
//! The order of a pass is replayed through the step, part by part, while the declared reads are watched. If
//! that fails, the step gets a brief search without them. After a violation, only the parts of the
//! counterexample get that search, unless it finds an order for them. The opposite verdict on the whole
//! history is an error.
//!
//! A step may forbid more than its registers, such as a wrong result of a write. That is no contradiction but a violation.
//!
//! The other models see only the registers, which have no result for a write. If such a result says something, as a previous value
//! does, their pass stands only if the step finds one order of all calls.
//!
//! # Complexity
//! A few steps for each call.

use super::replay::{Replayed, replay};
use super::steps::{Effort, by_steps};
use super::typed::brief_budget;
use crate::advice::Notice;
use crate::engine::judgement::Judgement;
use crate::engine::total_order::SEARCH;
use crate::evidence::{Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Limits, Meter};
use crate::model::Model;
use crate::problem::calls::{CallError, CallRecording, Searched, StepBounds};
use crate::problem::parts::merge;
use crate::spec::{RegisterCall, SequentialSpec, SpecKind};
use crate::verdict::Decision;
use rustc_hash::{FxHashMap, FxHashSet};

/// A step copies the states of all parts in its search. A search may make this many such copies for each of
/// its calls, and a short one counts as having [`FEWEST_CALLS`].
const COPIES_EACH: usize = 128;
const FEWEST_CALLS: usize = 2_048;

const READS: &str = "`observes` (`Plain::reads`)";
const REGISTERS: &str = "`registers`";

/// Holds a result to the spec's step, which may turn a pass into a violation. Returns a warning if the result
/// is in doubt.
///
/// # Errors
/// If the verdict rests on a declaration that contradicts the step.
pub fn confirm_by_step(
    recording: &CallRecording<'_>,
    judgement: &mut Judgement,
    limits: &Limits,
) -> Result<Option<String>, CallError> {
    let Some(bounds) = recording.step_bounds(judgement.model) else {
        return doubt_results_of_writes(recording, judgement, limits);
    };
    if judgement.is_replayed && !recording.is_versioned(bounds.model) {
        return Ok(None);
    }
    let audit = Audit { recording, bounds, limits, meter: Meter::start(limits), parts: recording.parts() };

    let warning = match &judgement.verdict {
        Decision::Consistent(Witness::View(order)) if judgement.spec == SpecKind::Custom => {
            audit.pass_of_steps(order)?
        }
        Decision::Consistent(witness) => {
            audit.pass_of_registers(order_of(witness, recording).as_deref(), judgement)?
        }
        _ => None,
    };
    match &judgement.verdict {
        Decision::Violated(refutation) => audit.violation(refutation, judgement.spec, &mut judgement.notes),
        _ => Ok(warning),
    }
}

/// The warning about a pass of a model without one order, if it has left the result of a write unchecked.
fn doubt_results_of_writes(
    recording: &CallRecording<'_>,
    judgement: &Judgement,
    limits: &Limits,
) -> Result<Option<String>, CallError> {
    if !matches!(judgement.verdict, Decision::Consistent(_)) {
        return Ok(None);
    }
    let meter = Meter::start(limits);
    let Some(write) = write_with_result(recording) else { return Ok(None) };

    let model = judgement.model;
    let ignores_times = !model.needs_times() || model == Model::Eventual;
    for order in [Model::Linearizable].into_iter().chain(ignores_times.then_some(Model::Sequential)) {
        let calls = recording.searched_by_time(order);
        let found = by_steps(&recording.spec, calls, order, &meter.rest_of(limits), Effort::Brief)?;
        if matches!(found.verdict, Decision::Consistent(_)) {
            return Ok(None);
        }
    }
    Ok(Some(format!(
        "{model} does not check the result of a write, such as call {write} ({}), and the spec's step has found no order \
         that explains the results; let writes return a constant, or record a read beside each",
        recording.describe(write)
    )))
}

/// The first declared write whose result the step refuses in some state. It tries the initial one, and those before and after the
/// write if all writes happen as they are listed. A constant acknowledgement is legal in all of them.
fn write_with_result(recording: &CallRecording<'_>) -> Option<usize> {
    let CallRecording { spec, calls, .. } = recording;
    if spec.has_exact_declarations() || spec.built_in(&[]).is_some() {
        return None;
    }
    let declared = spec.registers(&recording.with_results())?.calls;
    let is_write = |&at: &usize| {
        matches!(declared[at], RegisterCall::Write { .. }) && calls[at].outcome != Outcome::Fail
    };

    let step = |state: &_, at: usize, ret| {
        let mut next = Vec::new();
        spec.step(state, &calls[at].op, ret, &mut next);
        next.pop()
    };
    let initial = spec.initial();
    let mut states = FxHashMap::default();
    let parts = recording.parts();

    (0..declared.len()).filter(is_write).find(|&at| {
        let before = states.remove(&parts[at]).unwrap_or_else(|| spec.initial());
        let after = step(&before, at, None);

        // A state may refuse the write itself, as one without its lock does.
        let refuses_result =
            |state| step(state, at, calls[at].ret.as_ref()).is_none() && step(state, at, None).is_some();
        let is_refused = [&initial, &before].into_iter().chain(&after).any(refuses_result);
        states.insert(parts[at], after.unwrap_or(before));
        is_refused
    })
}

struct Audit<'r, 'a> {
    recording: &'r CallRecording<'a>,
    bounds: StepBounds,
    limits: &'r Limits,
    meter: Meter,
    /// The part of each call.
    parts: Vec<u64>,
}

impl<'a> Audit<'_, 'a> {
    /// Returns the warning, if there is one.
    fn pass_of_steps(&self, order: &[OpId]) -> Result<Option<String>, CallError> {
        if !self.has_declared_reads() {
            return Ok(None);
        }
        let (replayed, wrong_read) = self.replay(order);

        // Even a legal order may be wrong, because a crash sets no deadline for a declared read.
        if replayed == Replayed::Legal && wrong_read.is_none() {
            return Ok(None);
        }

        let Self { recording, bounds: StepBounds { model, .. }, .. } = *self;
        let calls = if recording.is_versioned(model) {
            recording.searched(model)
        } else {
            recording.searched_by_time(model)
        };

        match self.search_without_reads(calls, &self.all_parts())? {
            Decision::Violated(_) => Err(contradiction(wrong_read, READS)),
            _ => Ok(wrong_read),
        }
    }

    /// Replaces the pass if the steps refute it. Returns the warning, if there is one.
    fn pass_of_registers(
        &self,
        order: Option<&[OpId]>,
        judgement: &mut Judgement,
    ) -> Result<Option<String>, CallError> {
        let Self { recording, bounds: StepBounds { model, is_necessary }, .. } = *self;
        let replayed = order.map(|order| self.replay(order));
        if let Some((Replayed::Legal, wrong_read)) = replayed {
            return Ok(wrong_read);
        }

        // The models that only resemble linearizability treat versions and levels in their own ways.
        let is_comparable = judgement.model.is_one_view() || !recording.is_versioned(model);
        if is_necessary && is_comparable {
            let verdict = self.search(recording.searched(model), Effort::Brief)?;

            // The registers have accepted the versions, and know better which calls create one.
            if matches!(verdict, Decision::Violated(Refutation::Core { .. })) {
                *judgement = Judgement::new(judgement.model, SpecKind::Custom, verdict, SEARCH);
                return Ok(None);
            }
        }

        if let Decision::Consistent(Witness::View(order)) =
            self.search(recording.searched_by_time(model), Effort::Brief)?
            && let (Replayed::Legal, wrong_read) = self.replay(&order)
        {
            return Ok(wrong_read);
        }

        let doubt = match replayed {
            Some((Replayed::Refused(call), _)) => format!("refuses {} in their order", self.name(call)),
            _ => "has not confirmed it".into(),
        };
        Ok(Some(format!("this pass rests on the spec's {REGISTERS} alone; its step {doubt}")))
    }

    /// Returns the warning, if there is one. A violation by registers or versions that the step has not
    /// confirmed gets a note.
    fn violation(
        &self,
        refutation: &Refutation,
        decided_as: SpecKind,
        notes: &mut Vec<Notice>,
    ) -> Result<Option<String>, CallError> {
        let is_versioned = self.recording.is_versioned(self.bounds.model);
        let is_by_steps = decided_as == SpecKind::Custom;
        if is_by_steps && !is_versioned && !self.has_declared_reads() {
            return Ok(None);
        }
        let declared = if is_by_steps { READS } else { REGISTERS };

        let (verdict, wrong_read) = self.search_again(refutation)?;
        match (verdict, refutation) {
            (Decision::Violated(_), _) => return Ok(wrong_read),
            (Decision::Consistent(Witness::View(order)), _) => {
                let cause = self.replay(&order).1;
                if !is_versioned {
                    return Err(contradiction(cause, declared));
                }
                if is_by_steps && let Some(message) = cause.or_else(|| self.undeclared_read(&order)) {
                    return Err(CallError::Spec { message });
                }
            }
            (_, Refutation::Core { longest, .. }) if is_by_steps && !is_versioned => {
                return Ok(wrong_read.or_else(|| self.replay(longest).1));
            }
            _ => {}
        }

        notes.push(format!(
            "the spec's step alone has not confirmed this violation, which assumes that {declared} is right"
        ).into());
        Ok(wrong_read)
    }

    /// Searches the parts of a counterexample. If those have an order, it searches all parts, and also
    /// describes a wrong read in that order.
    fn search_again(&self, refutation: &Refutation) -> Result<(Decision, Option<String>), CallError> {
        let named = refutation.named().into_iter().filter_map(|op| self.parts.get(op.index()).copied());
        let named = FxHashSet::from_iter(named);
        let all = self.all_parts();

        // What a version means depends on the declarations, so these searches must do without.
        let search =
            |parts| self.search_without_reads(self.recording.searched_by_time(self.bounds.model), parts);
        Ok(match search(&named)? {
            Decision::Consistent(Witness::View(order)) if named != all => {
                (search(&all)?, self.replay(&order).1)
            }
            verdict => (verdict, None),
        })
    }

    /// Also describes the first declared read that changes the state.
    fn replay(&self, order: &[OpId]) -> (Replayed, Option<String>) {
        let CallRecording { spec, calls, .. } = self.recording;
        let mut wrong_read = None;

        let replayed = replay(spec, calls, order, &self.parts, &self.meter, &mut |call, has_changed| {
            if wrong_read.is_none() && self.is_declared_read(call) && has_changed() {
                wrong_read = Some(format!(
                    "{READS} says that {} only reads, but its step changes the state",
                    self.name(call)
                ));
            }
        });
        (replayed, wrong_read)
    }

    /// Describes a call that never changes the state, if the versions clash only because such calls count as updates.
    fn undeclared_read(&self, order: &[OpId]) -> Option<String> {
        let CallRecording { spec, calls, .. } = self.recording;
        let mut updates = FxHashSet::default();
        let replayed = replay(spec, calls, order, &self.parts, &self.meter, &mut |call, has_changed| {
            updates.extend(has_changed().then_some((calls[call].op, calls[call].ret)));
        });

        let is_read = Vec::from_iter(
            calls.iter().map(|call| call.ret.is_some() && !updates.contains(&(call.op, call.ret))),
        );
        let call = (0..calls.len()).find(|&call| is_read[call] && !self.is_declared_read(call))?;

        (replayed == Replayed::Legal && self.recording.clashes_unless_reads(&is_read)).then(|| {
            format!(
                "{} changes nothing, but counts as creating its version; declare the reads with {READS}",
                self.name(call)
            )
        })
    }

    fn search_without_reads(
        &self,
        searched: Searched<'_, 'a>,
        parts: &FxHashSet<u64>,
    ) -> Result<Decision, CallError> {
        let is_kept = Vec::from_iter(self.parts.iter().map(|part| parts.contains(part)));
        let calls = is_kept.iter().filter(|&&is_kept| is_kept).count();

        let copies = calls.max(FEWEST_CALLS).saturating_mul(COPIES_EACH);
        let budget = brief_budget(calls).min((copies / parts.len().max(1)) as u64);
        self.search(searched.only(&is_kept), Effort::WithoutReads(budget))
    }

    fn search(&self, searched: Searched<'_, 'a>, effort: Effort<'_>) -> Result<Decision, CallError> {
        by_steps(&self.recording.spec, searched, self.bounds.model, &self.meter.rest_of(self.limits), effort)
            .map(|judgement| judgement.verdict)
    }

    fn all_parts(&self) -> FxHashSet<u64> {
        self.parts.iter().copied().collect()
    }

    fn has_declared_reads(&self) -> bool {
        (0..self.recording.calls.len()).any(|call| self.is_declared_read(call))
    }

    fn is_declared_read(&self, call: usize) -> bool {
        let call = &self.recording.calls[call];
        self.recording.spec.observes(&call.op, call.ret.as_ref())
    }

    fn name(&self, call: usize) -> String {
        format!("call {call} ({})", self.recording.describe(call))
    }
}

fn contradiction(cause: Option<String>, declared: &str) -> CallError {
    CallError::Spec {
        message: cause.unwrap_or_else(|| format!("{declared} gives another verdict than the step alone")),
    }
}

/// The total order of a witness, if it has every call that returned.
fn order_of(witness: &Witness, CallRecording { calls, .. }: &CallRecording<'_>) -> Option<Vec<OpId>> {
    // The ends of leases are no calls.
    let calls_of =
        |order: &[OpId]| Vec::from_iter(order.iter().copied().filter(|op| op.index() < calls.len()));
    let mut order = match witness {
        Witness::View(view) | Witness::Recovered { view, .. } => calls_of(view),
        Witness::Views(views) | Witness::Stale { views, .. } => {
            merge(&Vec::from_iter(views.iter().map(|view| calls_of(&view.order))), |op| {
                calls[op.index()].start
            })
        }
        Witness::Transactions(witnessed) => witnessed.0.commit_order.iter().copied().map(OpId).collect(),
        _ => return None,
    };

    let returned = order.iter().filter(|op| calls[op.index()].outcome == Outcome::Ok).count();
    if returned < calls.iter().filter(|call| call.outcome == Outcome::Ok).count() {
        return None;
    }

    if let Witness::Recovered { crashes, .. } = witness {
        let is_lost =
            |place: &usize| crashes.iter().any(|crash| (crash.back_to..crash.after).contains(place));
        order = (0..order.len()).filter(|place| !is_lost(place)).map(|place| order[place]).collect();
    }
    Some(order)
}
