//! Shrinks a violation of a weak model on sets, lists or counters.

use super::{ShrinkOptions, Shrunk};
use crate::engine::{Options, Request, check, violates_at_length};
use crate::evidence::Refutation;
use crate::history::{History, OpId};
use crate::limits::{Meter, Purpose};
use crate::minimise::replicated::smallest;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::spec::replicated::{Events, applies};

/// `None` for other models and data types.
pub(super) fn shrink(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    kept: &[OpId],
    options: &ShrinkOptions,
) -> Option<Shrunk> {
    let events = applies(model, spec).then(|| Events::of(history, spec).ok())??;
    let meter = Meter::start(&options.check.limits).for_purpose(Purpose::VERDICT.briefly());
    let (mut effort, mut minimal) = (options.effort, true);

    let operations = smallest(&events, &refutation.named(), &mut |part: &[OpId]| {
        if kept.iter().any(|op| part.binary_search(op).is_err()) {
            return Some(false);
        }
        effort = effort.saturating_sub(part.len() as u64);
        let ask = || violates_at_length(&history.subset(part, &[]), model, spec, &options.check, &meter);
        let answer = (effort > 0).then(ask).flatten();
        minimal &= answer.is_some();
        answer
    });

    // Without its updates, a part would be taken for one of registers.
    let part = history.subset(&operations, &[]).with_spec(spec.name());
    let options = Options { spec: Some(spec), ..options.check.clone() };
    let judgement = kept
        .is_empty()
        .then(|| check(&part, model, Request::new(&options, Purpose::FULL.briefly())).ok())
        .flatten();
    Some(Shrunk { operations, pending: Vec::new(), history: part, judgement, minimal })
}
