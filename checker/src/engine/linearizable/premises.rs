//! The conditions under which a row is asked. `check --trace` names the first one that does not hold.

use super::shape::{Shape, Share};
use crate::engine::total_order::part::Ask;
use crate::engine::total_order::plain_search;
use crate::model::Model;

pub(super) type Premise = crate::limits::Premise<fn(&Shape<'_>) -> bool>;

pub(super) const CERTAIN: Premise =
    Premise { holds: |asked| !asked.is_in_doubt, otherwise: "a crash has cut off an operation" };

pub(super) const FITS_PLAIN_SEARCH: Premise = Premise {
    holds: |asked| {
        matches!(asked.model, Model::Linearizable | Model::Strict)
            && plain_search::applies(asked.kind, asked.length)
    },
    otherwise: "the object is too long, or reads may be stale",
};

pub(super) const TIES: Premise = Premise { holds: |asked| asked.has_ties, otherwise: "no times touch" };

pub(super) const NO_TIES: Premise =
    Premise { holds: |asked| !asked.history_has_ties, otherwise: "times touch" };

pub(super) const ONE_OBJECT: Premise =
    Premise { holds: |asked| !asked.is_joined, otherwise: "times that touch join several objects" };

pub(super) const FIXED_ORDER: Premise =
    Premise { holds: |asked| !asked.redelivers, otherwise: "values come back to the front of the queue" };

pub(super) const FOOTPRINTS: Premise =
    Premise { holds: |asked| asked.has_footprints, otherwise: "the spec has no `footprint`" };

pub(super) const UNKNOWN_OUTCOMES: Premise =
    Premise { holds: |asked| asked.has_unknown_outcomes, otherwise: "all outcomes are known" };

pub(super) const TIMEOUTS: Premise = Premise {
    holds: |asked| asked.has_unknown_outcomes && asked.is_atomic,
    otherwise: "all outcomes are known, or reads may be stale",
};

pub(super) const UNREDUCED: Premise = Premise {
    holds: |asked| !asked.is_easier && asked.is_atomic,
    otherwise: "only a part is checked, or reads may be stale",
};

pub(super) const MANY: Premise = Premise {
    holds: |asked| asked.length > asked.budgets.few_operations,
    otherwise: "the object has few operations",
};

pub(super) const WHOLE: Premise =
    Premise { holds: |asked| !asked.is_window, otherwise: "the part is a window" };

pub(super) const LONG: Premise = Premise {
    holds: |asked| asked.length >= 2 * asked.budgets.least_window,
    otherwise: "the object has few operations",
};

pub(super) const WORTH_A_PASS: Premise = Premise {
    holds: |asked| asked.ask.wants_evidence() || asked.length > asked.budgets.few_operations,
    otherwise: "the object has few operations",
};

pub(super) const EVIDENCE: Premise =
    Premise { holds: |asked| asked.ask.wants_evidence(), otherwise: "only a quick answer is asked for" };

pub(super) const PATIENT: Premise = Premise {
    holds: |asked| asked.steps_for(Share::Asked) > asked.steps_for(Share::Short),
    otherwise: "the turn of this object is too short",
};

/// Without program order, all operations of one tick are concurrent. A shrinker gets no views of the keys that could be merged.
pub(super) const SPREAD: Premise = Premise {
    holds: |asked| {
        !asked.is_coarse && asked.length > asked.budgets.few_operations && asked.ask != Ask::Existence
    },
    otherwise: "the operations are few, or most share a tick of the clock",
};

pub(super) const COARSE: Premise = Premise {
    holds: |asked| {
        asked.is_coarse && asked.model == Model::Linearizable && asked.length > asked.budgets.few_operations
    },
    otherwise: "few operations of a process share a tick of the clock",
};
