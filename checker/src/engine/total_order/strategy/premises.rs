//! The conditions under which a row is asked. `check --trace` names the first one that does not hold.

use super::question::{Budget, Question};
use crate::engine::total_order::part::Part;
use crate::engine::total_order::windows;
use crate::history::{OpId, Outcome};
use crate::limits::is_brief;
use crate::problem::leases::end_by_themselves;
use crate::spec::{SpecKind, object_of};
use rustc_hash::FxHashSet;

/// A part of so many operations is searched in no time.
pub(super) const SHORT: usize = if cfg!(test) { 8 } else { 40 };

pub(super) type Premise = crate::limits::Premise<fn(&Question<'_, '_>) -> bool>;

pub(super) const CERTAIN: Premise =
    Premise { holds: |asked| !asked.is_in_doubt, otherwise: "a crash has cut off an operation" };

pub(super) const TIES: Premise = Premise { holds: |asked| asked.has_ties, otherwise: "no times touch" };

pub(super) const NO_TIES: Premise =
    Premise { holds: |asked| asked.part.after.is_empty(), otherwise: "times touch" };

pub(super) const ONE_OBJECT: Premise = Premise {
    holds: |asked| {
        let Part { history, kind, ops, .. } = *asked.part;
        let object = |op: &OpId| object_of(history, kind, *op);
        !asked.has_ties || ops.iter().all(|op| object(op) == object(&ops[0]))
    },
    otherwise: "times that touch join several objects",
};

pub(super) const FIXED_ORDER: Premise = Premise {
    holds: |asked| asked.part.kind != SpecKind::Queue || !end_by_themselves(asked.part.history),
    otherwise: "values come back to the front of the queue",
};

pub(super) const FOOTPRINTS: Premise = Premise {
    holds: |asked| asked.part.history.custom_type().is_none_or(|spec| spec.has_footprints()),
    otherwise: "the spec has no `footprint`",
};

pub(super) const UNKNOWN_OUTCOMES: Premise = Premise {
    holds: |asked| asked.part.ops.iter().any(|&op| asked.part.history.outcome(op) == Outcome::Info),
    otherwise: "all outcomes are known",
};

pub(super) const WHOLE: Premise =
    Premise { holds: |asked| !asked.is_window, otherwise: "the part is a window" };

pub(super) const LONG: Premise = Premise {
    holds: |asked| asked.part.ops.len() >= 2 * windows::LEAST,
    otherwise: "the object has few operations",
};

pub(super) const WORTH_A_PASS: Premise = Premise {
    holds: |asked| asked.ask.wants_evidence() || asked.part.ops.len() > SHORT,
    otherwise: "the object has few operations",
};

pub(super) const EVIDENCE: Premise =
    Premise { holds: |asked| asked.ask.wants_evidence(), otherwise: "only a quick answer is asked for" };

pub(super) const PATIENT: Premise = Premise {
    holds: |asked| asked.steps_for(Budget::Asked) > asked.steps_for(Budget::ShortTurn),
    otherwise: "the turn of this object is too short",
};

/// The local search orders stacks of about a thousand operations. It pays where few values meet many clients or unknown outcomes.
pub(super) const SHORT_AND_CROWDED: Premise = Premise {
    holds: |asked| {
        let Part { history, ops, .. } = *asked.part;
        let values = || ops.iter().map(|&op| history.micros(op).next().map(|micro| micro.value));
        let clients = || ops.iter().map(|&op| history.process(op)).collect::<FxHashSet<_>>().len();
        (128..=2048).contains(&ops.len())
            && !is_brief()
            && 8 * values().collect::<FxHashSet<_>>().len() < ops.len()
            && (ops.iter().any(|&op| history.outcome(op) == Outcome::Info) || clients() > 12)
    },
    otherwise: "the stack is long, or has few clients or many values",
};
