//! The premises and the guesses that several tables have.

use super::table::{Found, Premise, Question};
use super::{assume, by_key};
use crate::engine::heuristic::runs;
use crate::engine::solver;
use crate::model::Model;

pub(crate) use super::easier::refute as easier;
pub(crate) use super::exact_views::decide as exact_views;
pub(crate) use super::known_reads::refute as known_reads;
pub(crate) use super::latest_version::holds as latest_version;
pub(crate) use super::stronger::{by_runs, holds as stronger, sequential};

pub(crate) const REPEATED: Premise = Premise {
    holds: |asked| !asked.registers.sources.open.is_empty(),
    otherwise: "each read names its write",
};

pub(crate) const VERSIONED: Premise = Premise {
    holds: |asked| asked.scope.history.are_versions_supposed(),
    otherwise: "there are no versions",
};

pub(crate) const LONG: Premise = Premise {
    holds: |asked| asked.registers.len() > asked.table.budgets.few_operations,
    otherwise: "there are few operations",
};

pub(crate) const LARGE: Premise = Premise {
    holds: |asked| asked.registers.len() > solver::FEW_NODES,
    otherwise: "there are few operations",
};

/// A shrinker asks about hundreds of parts at the edge of a violation. A guess rarely helps there, and its work is not counted.
pub(crate) const MAY_HOLD: Premise = Premise {
    holds: |asked| asked.scope.evidence && !asked.meter.purpose().is_brief || (LARGE.holds)(asked),
    otherwise: "a small part of a violation is checked",
};

pub(crate) const NO_CAS: Premise =
    Premise { holds: |asked| asked.registers.cas == 0, otherwise: "there is a compare-and-set" };

pub(crate) const WHOLE: Premise =
    Premise { holds: |asked| asked.scope.keep.is_none(), otherwise: "only a part is checked" };

/// Known sources would decide the model.
pub(crate) const CHECKABLE: Premise = Premise {
    holds: |asked| {
        asked.registers.cas == 0
            || !matches!(asked.scope.model, Model::Causal | Model::Fifo | Model::Slow | Model::Processor)
    },
    otherwise: "every view must explain each compare-and-set",
};

/// Otherwise the rows for known sources have seen all operations.
pub(crate) const UNCHECKED: Premise = Premise {
    holds: |asked| (REPEATED.holds)(asked) || !(CHECKABLE.holds)(asked),
    otherwise: "each read names its write",
};

pub(crate) const ALL_KEYS: Premise = Premise {
    holds: |asked| (WHOLE.holds)(asked) && !by_key::is_local(asked.scope.model),
    otherwise: "only a part is checked",
};

pub(crate) const THREADS: Premise = Premise {
    holds: |asked| (ALL_KEYS.holds)(asked) && runs::applies(asked.scope.history),
    otherwise: "these are not a few whole logs without times",
};

pub(crate) const HARD: Premise = Premise {
    holds: |asked| (UNCHECKED.holds)(asked) || asked.scope.model == Model::Processor,
    otherwise: "the sources of the reads decide this sooner",
};

/// Enough repairs at one place to try all prices.
pub(crate) fn assume_briefly(asked: Question<'_>) -> Found {
    assume::decide(asked, 1 << 6)
}

pub(crate) fn assume_patiently(asked: Question<'_>) -> Found {
    assume::decide(asked, 1 << 10)
}

/// Few clients with very stale reads leave so little choice that local repairs do not converge.
pub(crate) fn solve_windows(asked: Question<'_>) -> Found {
    solver::windows::guess(asked.scope, asked.registers, asked.meter, &|registers| {
        let found = Question { registers, ..asked }.saturate(asked.table.rows)?;
        Ok(found.filter(|found| found.evidence.is_ok()))
    })
}
