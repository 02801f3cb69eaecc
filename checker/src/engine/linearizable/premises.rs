//! The conditions under which a row is asked. `check --trace` names the first one that does not hold.

use super::shape::{Budget, FEW, Shape};
use crate::engine::linearizable::windows;
use crate::engine::solver;
use crate::engine::total_order::part::Ask;
use crate::model::Model;

/// A part of so many operations is searched in no time.
pub(super) const SHORT: usize = if cfg!(test) { 8 } else { 40 };

pub(super) type Premise = crate::limits::Premise<fn(&Shape) -> bool>;

pub(super) const CERTAIN: Premise =
    Premise { holds: |asked| !asked.is_in_doubt, otherwise: "a crash has cut off an operation" };

/// Its formula grows with the square of the length. A caller that only hopes for a view has no use for a refutation.
pub(super) const FITS_SOLVER: Premise = Premise {
    holds: |asked| asked.ask != Ask::View && asked.length <= 2 * solver::FEW_NODES,
    otherwise: "the search by process is quicker for so many operations",
};

/// Only a short history has a short first turn. After it, the local search has failed once with nearly all its patience.
pub(super) const LATER_TURN: Premise = Premise {
    holds: |asked| asked.history_length <= solver::FEW_NODES && asked.steps_for(Budget::Asked) > FEW,
    otherwise: "the local search comes first",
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

pub(super) const WHOLE: Premise =
    Premise { holds: |asked| !asked.is_window, otherwise: "the part is a window" };

pub(super) const LONG: Premise =
    Premise { holds: |asked| asked.length >= 2 * windows::LEAST, otherwise: "the object has few operations" };

pub(super) const WORTH_A_PASS: Premise = Premise {
    holds: |asked| asked.ask.wants_evidence() || asked.length > SHORT,
    otherwise: "the object has few operations",
};

pub(super) const EVIDENCE: Premise =
    Premise { holds: |asked| asked.ask.wants_evidence(), otherwise: "only a quick answer is asked for" };

pub(super) const PATIENT: Premise = Premise {
    holds: |asked| asked.steps_for(Budget::Asked) > asked.steps_for(Budget::ShortTurn),
    otherwise: "the turn of this object is too short",
};

pub(super) const COARSE: Premise = Premise {
    holds: |asked| asked.is_coarse && asked.model == Model::Linearizable && asked.length > SHORT,
    otherwise: "few operations of a process share a tick of the clock",
};
