//! The smallest part of registers whose versions name the sources of reads.

use super::{ShrinkOptions, Shrunk};
use crate::engine::{Options, Request, check, smallest_with_versions};
use crate::evidence::{OneStep, Refutation};
use crate::history::{History, OpId};
use crate::limits::{Meter, Purpose};
use crate::model::Model;
use crate::problem::versions::name_sources;
use crate::spec::SpecKind;

/// `None` if the model does not use the versions, or if the general rules apply.
pub(super) fn shrink(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    kept: &[OpId],
    options: &ShrinkOptions,
) -> Option<Shrunk> {
    let (operations, minimal) = match refutation {
        Refutation::OneStep { kind: OneStep::WrongVersion, .. } => (refutation.named(), true),
        // A refusal needs every write of its key.
        Refutation::OneStep { kind: OneStep::Refused, .. } => return None,
        _ if !name_sources(history, model, spec) => return None,
        _ => {
            let meter = Meter::start(&options.check.limits);
            let start = [refutation.named(), kept.to_vec()].concat();
            let smallest = smallest_with_versions(history, model, start, kept, &meter);
            let is_minimal = smallest.is_some() && meter.check().is_ok();
            (smallest.unwrap_or_else(|| history.ops().collect()), is_minimal)
        }
    };

    let part = history.subset(&operations, &[]);
    let options = Options { spec: Some(spec), ..options.check.clone() };
    let judgement = if minimal {
        check(&part, model, Request::new(&options, Purpose::FULL.briefly())).ok()
    } else {
        None
    };
    Some(Shrunk { operations, pending: Vec::new(), history: part, judgement, minimal })
}
