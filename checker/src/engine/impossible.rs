//! A response that its recorder found impossible violates every model, whatever the other operations did.

use super::judgement::{Judgement, Options};
use crate::evidence::{OneStep, Refutation};
use crate::history::History;
use crate::model::Model;
use crate::problem::fit;
use crate::spec::{SpecKind, infer};
use crate::verdict::Decision;

/// The violation, if the history has such a response.
pub(super) fn judge(history: &History, model: Model, options: &Options) -> Option<Judgement> {
    let read = history.first_impossible()?;
    let refutation = Refutation::OneStep { kind: OneStep::Impossible, read, with: Vec::new() };

    let model = model.on(history);
    let spec = fit::data_type(history, model, options.spec).ok().or(options.spec);
    let spec = spec.or_else(|| infer(history).ok()).unwrap_or(SpecKind::Register);
    Some(Judgement::new(model, spec, Decision::Violated(refutation), "scan"))
}
