//! The conditions under which a row is asked. `check --trace` names the first one that does not hold.

use super::table::{Premise, Share};
use crate::engine::heuristic::runs;
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::total_order::plain_search;
use crate::engine::{solver, work};
use crate::problem::leases::end_by_themselves;
use crate::problem::version_order;
use crate::spec::SpecKind;

pub(super) const CERTAIN: Premise =
    Premise { holds: |asked| !asked.part.is_in_doubt(), otherwise: "a crash has cut off an operation" };

pub(super) const EVIDENCE: Premise =
    Premise { holds: |asked| asked.ask.wants_evidence(), otherwise: "only a quick answer is asked for" };

pub(super) const PATIENT: Premise = Premise {
    holds: |asked| asked.steps_for(Share::Asked) > asked.steps_for(Share::Short),
    otherwise: "the turn of this object is too short",
};

/// The counterexamples of the schedule may span more keys than they need.
pub(super) const ANY_CORE: Premise = Premise {
    holds: |asked| (LONG.holds)(asked) || !asked.part.meter.purpose().wants_small_evidence,
    otherwise: "the history has few operations",
};

pub(super) const LONG: Premise = Premise {
    holds: |asked| asked.part.history.len() > asked.budgets.few_operations,
    otherwise: "the history has few operations",
};

/// The counters are derived before the first choice, so a budget of choices does not bound that work.
pub(super) const FEW_COUNTERS: Premise = Premise {
    holds: |asked| {
        let length = asked.part.ops.len();
        let steps = asked.steps_for(Share::Asked).max(asked.budgets.full_turn.steps(length));
        length as u64 * asked.part.processes_in(work::CLOCK_STEP) <= steps
    },
    otherwise: "the turn is too short for so many processes",
};

pub(super) const WORTH_A_PASS: Premise = Premise {
    holds: |asked| {
        asked.ask.wants_evidence() || asked.part.history.len() > asked.budgets.linearization.few_operations
    },
    otherwise: "the history has few operations",
};

pub(super) const THREADS: Premise = Premise {
    holds: |asked| asked.ask.wants_evidence() && runs::applies(asked.part.history),
    otherwise: "these are not a few whole logs without times",
};

pub(super) const VERSIONS: Premise = Premise {
    holds: |asked| version_order::applies(asked.part.history),
    otherwise: "versions or times are missing",
};

pub(super) const TIMES: Premise = Premise {
    holds: |asked| asked.part.history.is_timed() && !asked.part.history.has_latest(),
    otherwise: "times are missing, or a crash has cut off an operation",
};

/// Its formula grows with the square of the length. A caller that only hopes for a view has no use for a refutation.
pub(super) const FITS_SOLVER: Premise = Premise {
    holds: |asked| asked.ask != Ask::View && fits_solver(&asked.part),
    otherwise: "the search by process is quicker for so many operations",
};

/// Up to so many operations, the solver finds an order as soon as the local search does.
const TINY: usize = 80;

/// Only a short history has a short first turn. After it, the local search has failed once with nearly all its patience.
pub(super) const TINY_OR_LATER: Premise = Premise {
    holds: |asked| {
        let is_later = asked.steps_for(Share::Asked) > work::steps(asked.budgets.quick);
        let is_tiny = asked.part.ops.len() <= TINY && asked.ask.wants_evidence();
        asked.part.history.len() <= solver::FEW_NODES && (is_later || is_tiny)
    },
    otherwise: "the local search comes first",
};

/// Program order does not tie the end of a lease to its beginning.
pub(super) const FITS_PLAIN_SEARCH: Premise = Premise {
    holds: |asked| {
        !end_by_themselves(asked.part.history) && plain_search::applies(asked.part.kind, asked.part.ops.len())
    },
    otherwise: "the history is too long, has leases, or has a user-defined type",
};

pub(super) fn fits_solver(part: &Part<'_>) -> bool {
    part.kind == SpecKind::Register && part.ops.len() <= 2 * solver::FEW_NODES
}
