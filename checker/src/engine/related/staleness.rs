//! How stale reads are: k-atomic, delta-atomic, regular, safe.
//!
//! The first two ask for one view in which reads may be stale, and for the least bound that is enough. [`versions`] counts
//! writes, and [`delta`] measures time. Such a bound exists iff no read returns a value that was never written, or was written
//! only later ([`impossible`]). The exceptions are a cas, which is never stale, and instants at which operations of one process
//! touch. [`one_writer`] checks the other two models.

mod delta;
mod impossible;
mod least;
mod one_writer;
mod points;
mod positions;
mod versions;
mod window;
mod zones;

use crate::engine::judgement::{CheckError, Judgement, Options};
use crate::engine::scope::fits;
use crate::evidence::{Refutation, Staleness, Witness};
use crate::history::{History, OpId};
use crate::limits::{Limits, Meter, Stop};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::{Decision, LeastBound, Unknown};

pub(crate) use one_writer::decide as decide_one_writer;

/// The result: evidence of consistency with the least bound, or evidence of a violation.
type Found = Result<(Witness, Staleness), Refutation>;

/// The limit that was reached, and what is known of the least bound.
struct Stopped {
    unknown: Unknown,
    least_bound: Option<LeastBound>,
}

impl Stopped {
    /// `search` says how far the last search came, and may be empty.
    fn knowing(least_bound: LeastBound, reason: Stop, search: &str) -> Self {
        let progress =
            if search.is_empty() { least_bound.to_string() } else { format!("{least_bound}: {search}") };
        Self { unknown: Unknown { reason, progress }, least_bound: Some(least_bound) }
    }
}

/// A question: a history of registers, what it may cost, and whether the evidence matters.
#[derive(Clone, Copy)]
struct Question<'a> {
    history: &'a History,
    meter: &'a Meter,
    limits: &'a Limits,
    evidence: bool,
}

impl Question<'_> {
    /// What is left of the limits.
    fn left(&self) -> Limits {
        Limits { timeout: self.meter.left(), threads: None, ..self.limits.clone() }
    }
}

/// Checks a history of registers against k-atomic or delta-atomic.
///
/// # Errors
/// If an operation does not fit.
pub(crate) fn judge(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    fits(history)?;
    let question = Question { history, meter, limits: &options.limits, evidence: true };
    let (found, method) = answer(question, model);
    let (verdict, staleness, least_bound) = match found {
        Ok(Ok((witness, least))) => (Decision::Consistent(witness), Some(least), None),
        Ok(Err(refutation)) => (Decision::Violated(refutation), None, None),
        Err(Stopped { unknown, least_bound }) => (Decision::Unknown(unknown), None, least_bound),
    };
    Ok(Judgement { staleness, least_bound, ..Judgement::new(model, spec, verdict, method) })
}

/// Whether a history violates k-atomic or delta-atomic; `None` if a limit was reached, or the history does not fit.
pub(crate) fn violates(history: &History, model: Model, meter: &Meter) -> Option<bool> {
    fits(history).ok()?;
    let limits = Limits { timeout: meter.left(), ..Limits::default() };
    let question = Question { history, meter, limits: &limits, evidence: false };
    answer(question, model).0.ok().map(|found| found.is_err())
}

fn answer(question: Question<'_>, model: Model) -> (Result<Found, Stopped>, &'static str) {
    if let Some(refutation) = impossible::read(question.history) {
        return (Ok(Err(refutation)), "values");
    }
    match model {
        Model::KAtomic(bound) => versions::judge(question, bound),
        Model::DeltaAtomic(bound) => delta::judge(question, bound),
        other => unreachable!("{other} allows no stale reads"),
    }
}

#[cfg(test)]
mod tests;

/// Whether an operation takes part: it may have happened, and is not a read without a result.
fn takes_part(history: &History, op: OpId) -> bool {
    crate::spec::kept(history, SpecKind::Register, op)
}

/// Whether an operation that happened reads: a read, or a cas that found its value.
fn reads(history: &History, op: OpId) -> bool {
    let effect = history.effect(op);
    effect.certain && effect.found.is_some()
}

/// Whether an operation may have written: `info` ones, too.
fn may_write(history: &History, op: OpId) -> bool {
    history.effect(op).left.is_some()
}
