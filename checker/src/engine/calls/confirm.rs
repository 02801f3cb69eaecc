//! Gives the step of a user's spec the last word on a model of one total order.
//!
//! # Problem
//! A partition, declared reads and registers make a check fast. If one of them is wrong, so is the verdict.
//!
//! # Algorithm
//! The order of a pass is replayed through the *bare* step, which has none of them. If that fails, and after a violation, the bare
//! step gets a brief search. The opposite verdict is an error. To name its cause, the order that one of the two has found is
//! replayed with and without the partition, while the declared reads are watched.
//!
//! A step may forbid more than its registers, such as a wrong result of a write. That is no contradiction but a violation.
//!
//! # Complexity
//! A few steps for each call. A step copies its state, so long histories of many parts are replayed in groups of them.

use super::replay::{Replayed, replay};
use super::steps::{Effort, by_steps};
use crate::engine::judgement::Judgement;
use crate::engine::total_order::SEARCH;
use crate::evidence::{Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Limits, Meter};
use crate::problem::calls::{CallError, Recording, Searched, StepBounds};
use crate::problem::parts::merge;
use crate::spec::{SequentialSpec, SpecKind};
use crate::verdict::Verdict;
use rustc_hash::{FxHashMap, FxHashSet};

/// About how many parts of states a replay or a search may copy.
const COPIES: usize = 1 << 22;

/// At least so many parts share a state in a replay.
const SMALLEST_GROUP: usize = 16;

const PARTITION: &str = "`partition` (`Plain::partition_by`)";
const READS: &str = "`observes` (`Plain::reads`)";
const REGISTERS: &str = "`registers`";

/// Holds a result to the spec's step, which may turn a pass into a violation. Returns a warning if a pass is in doubt.
///
/// # Errors
/// If the verdict rests on a declaration that contradicts the step.
pub fn confirm_by_step(
    recording: &Recording<'_>,
    judgement: &mut Judgement,
    limits: &Limits,
) -> Result<Option<String>, CallError> {
    let Some(bounds) = recording.step_bounds(judgement.model) else { return Ok(None) };
    let audit = Audit::new(recording, bounds, limits);
    if judgement.is_replayed && audit.part_count == 1 && !recording.is_versioned(bounds.model) {
        return Ok(None);
    }

    let warning = match &judgement.verdict {
        Verdict::Consistent(Witness::View(order)) if judgement.spec == SpecKind::Custom => {
            audit.pass_of_steps(order)?
        }
        Verdict::Consistent(witness) => {
            audit.pass_of_registers(order_of(witness, recording).as_deref(), judgement)?
        }
        _ => None,
    };
    if matches!(judgement.verdict, Verdict::Violated(_)) {
        let note = audit.violation(judgement)?;
        judgement.notes.extend(note);
    }
    Ok(warning)
}

struct Audit<'r, 'a> {
    recording: &'r Recording<'a>,
    bounds: StepBounds,
    limits: &'r Limits,
    meter: Meter,
    /// The part of each call, counted from 0.
    parts: Vec<u64>,
    part_count: usize,
}

impl<'r, 'a> Audit<'r, 'a> {
    fn new(recording: &'r Recording<'a>, bounds: StepBounds, limits: &'r Limits) -> Self {
        // A search ignores failed calls, so they must not hide its partition.
        let mut numbers = FxHashMap::default();
        let parts = recording.calls.iter().map(|call| {
            if call.outcome == Outcome::Fail {
                return Some(0);
            }
            let next = numbers.len() as u64;
            Some(*numbers.entry(recording.spec.partition(&call.op)?).or_insert(next))
        });

        let parts = parts.collect::<Option<Vec<u64>>>().unwrap_or_default();
        let part_count = if parts.is_empty() { 1 } else { numbers.len().max(1) };
        Self { recording, bounds, limits, meter: Meter::start(limits), parts, part_count }
    }

    /// Returns the warning, if there is one.
    fn pass_of_steps(&self, order: &[OpId]) -> Result<Option<String>, CallError> {
        let Some(declared) = self.declarations(false) else { return Ok(None) };
        let (whole, wrong_read) = self.replay(order, &self.groups());

        // Even a legal order may be wrong, because a crash sets no deadline for a declared read.
        if whole == Replayed::Legal && wrong_read.is_none() {
            return Ok(None);
        }

        let cause = self.wrong_partition(order, whole).or(wrong_read);
        let Self { recording, bounds: StepBounds { model, .. }, .. } = *self;
        let calls = if recording.is_versioned(model) {
            recording.searched(model)
        } else {
            recording.searched_by_time(model)
        };

        match self.search_bare(calls)? {
            Verdict::Violated(_) => Err(contradiction(cause, &declared)),
            _ => Ok(cause),
        }
    }

    /// Replaces the pass if the steps refute it. Returns the warning, if there is one.
    fn pass_of_registers(
        &self,
        order: Option<&[OpId]>,
        judgement: &mut Judgement,
    ) -> Result<Option<String>, CallError> {
        let Self { recording, bounds: StepBounds { model, is_necessary }, .. } = *self;
        let replayed = order.map(|order| self.replay(order, &self.groups()));
        if let Some((Replayed::Legal, wrong_read)) = replayed {
            return Ok(wrong_read);
        }

        // The models that only resemble linearizability treat versions and levels in their own ways.
        let is_comparable = judgement.model.is_one_view() || !recording.is_versioned(model);
        if is_necessary && is_comparable {
            let verdict = self.search(recording.searched(model), Effort::Brief)?;

            // The registers have accepted the versions, and know better which calls create one.
            if matches!(verdict, Verdict::Violated(Refutation::Core { .. })) {
                *judgement = Judgement::new(judgement.model, SpecKind::Custom, verdict, SEARCH);
                return Ok(None);
            }
        }

        if let Verdict::Consistent(Witness::View(order)) =
            self.search(recording.searched_by_time(model), Effort::Brief)?
            && let (Replayed::Legal, wrong_read) = self.replay(&order, &self.groups())
        {
            return Ok(wrong_read);
        }

        let doubt = match replayed {
            Some((Replayed::Refused(call), _)) => format!("refuses {} in their order", self.name(call)),
            _ => "has not confirmed it".into(),
        };
        Ok(Some(format!("this pass rests on the spec's {REGISTERS} alone; its step {doubt}")))
    }

    /// Returns a note if the bare step has not confirmed it.
    fn violation(&self, judgement: &Judgement) -> Result<Option<String>, CallError> {
        let Self { recording, bounds: StepBounds { model, .. }, .. } = *self;
        let is_versioned = recording.is_versioned(model);
        let declared = self.declarations(judgement.spec != SpecKind::Custom);
        let Some(declared) = declared.or_else(|| is_versioned.then(|| READS.into())) else { return Ok(None) };
        let note = format!(
            "the spec's step alone has not confirmed this violation, which assumes that {declared} is right"
        );

        // What a version means depends on the declarations, so this search must do without.
        let order = match self.search_bare(recording.searched_by_time(model))? {
            Verdict::Consistent(Witness::View(order)) => order,
            Verdict::Violated(_) => return Ok(None),
            _ => return Ok(Some(note)),
        };

        let (whole, wrong_read) = self.replay(&order, &[]);
        let cause = self.wrong_partition(&order, whole).or(wrong_read);
        if !is_versioned {
            return Err(contradiction(cause, &declared));
        }
        match cause.or_else(|| self.undeclared_read(&order)) {
            Some(message) if judgement.spec == SpecKind::Custom => Err(CallError::Spec { message }),
            _ => Ok(Some(note)),
        }
    }

    /// The names of the declarations on which a verdict may rest.
    fn declarations(&self, is_by_registers: bool) -> Option<String> {
        let has_reads = (0..self.recording.calls.len()).any(|call| self.is_declared_read(call));
        Some(match (self.part_count > 1, has_reads) {
            _ if is_by_registers => REGISTERS.into(),
            (true, true) => format!("{PARTITION} with {READS}"),
            (true, false) => PARTITION.into(),
            (false, true) => READS.into(),
            (false, false) => return None,
        })
    }

    /// The group of each call's part. Independent parts are legal in any company, so no group can cause a false alarm.
    fn groups(&self) -> Vec<u64> {
        let size = (COPIES / self.parts.len().max(1)).max(SMALLEST_GROUP);
        let count = self.part_count.div_ceil(size) as u64;
        self.parts.iter().map(|part| part % count).collect()
    }

    /// Also describes the first declared read that changes the state.
    fn replay(&self, order: &[OpId], parts: &[u64]) -> (Replayed, Option<String>) {
        let Recording { spec, calls, .. } = self.recording;
        let mut wrong_read = None;

        let replayed = replay(spec, calls, order, parts, &self.meter, &mut |call, has_changed| {
            if wrong_read.is_none() && self.is_declared_read(call) && has_changed() {
                wrong_read = Some(format!(
                    "{READS} says that {} only reads, but its step changes the state",
                    self.name(call)
                ));
            }
        });
        (replayed, wrong_read)
    }

    /// Describes a call that is legal only with the partition, or only without it.
    fn wrong_partition(&self, order: &[OpId], whole: Replayed) -> Option<String> {
        match (whole, self.replay(order, &self.parts).0) {
            (Replayed::Legal, Replayed::Refused(call)) | (Replayed::Refused(call), Replayed::Legal) => {
                Some(format!(
                    "{PARTITION} separates {} from calls on which its result depends; remove the partition, or make the \
                 parts of the state independent",
                    self.name(call)
                ))
            }
            _ => None,
        }
    }

    /// Describes a call that never changes the state, if the versions clash only because such calls count as updates.
    fn undeclared_read(&self, order: &[OpId]) -> Option<String> {
        let Recording { spec, calls, .. } = self.recording;
        let mut updates = FxHashSet::default();
        let replayed = replay(spec, calls, order, &[], &self.meter, &mut |call, has_changed| {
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

    fn search_bare(&self, searched: Searched<'_, 'a>) -> Result<Verdict, CallError> {
        self.search(searched, Effort::Bare((COPIES / self.part_count) as u64))
    }

    fn search(&self, searched: Searched<'_, 'a>, effort: Effort<'_>) -> Result<Verdict, CallError> {
        by_steps(self.recording, searched, self.bounds.model, &self.meter.rest_of(self.limits), effort)
            .map(|judgement| judgement.verdict)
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
fn order_of(witness: &Witness, Recording { calls, .. }: &Recording<'_>) -> Option<Vec<OpId>> {
    let mut order = match witness {
        Witness::View(view) | Witness::Recovered { view, .. } => view.clone(),
        Witness::Views(views) | Witness::Stale { views, .. } => {
            merge(&Vec::from_iter(views.iter().map(|view| view.order.clone())), |op| calls[op.index()].start)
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
