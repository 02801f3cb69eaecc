//! The premises and the guesses that several tables have.

use super::assume;
use super::table::{Found, Premise, Question};
use crate::engine::solver;
use crate::model::Model;

pub(crate) use super::stronger::holds as stronger;

pub(crate) const REPEATED: Premise = Premise {
    holds: |asked| !asked.registers.sources.open.is_empty(),
    otherwise: "each read names its write",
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

pub(crate) const HARD: Premise = Premise {
    holds: |asked| {
        (REPEATED.holds)(asked) || !(CHECKABLE.holds)(asked) || asked.scope.model == Model::Processor
    },
    otherwise: "the sources of the reads decide this sooner",
};

/// Where the first guess is nearly right, this is many times quicker than the solver.
pub(crate) fn assume_briefly(asked: Question<'_>) -> Found {
    // The more reads are open, the less is gained by correcting a few in each round.
    let worthwhile = 8 * asked.registers.len() / asked.registers.sources.open.len();
    let found =
        assume::decide(asked, asked.table.budgets.rounds.min(worthwhile.try_into().unwrap_or(u32::MAX)))?;

    // The solver tells better which operations a violation needs.
    Ok(found.filter(|found| found.evidence.is_ok() || (LARGE.holds)(asked)))
}

pub(crate) fn assume_patiently(asked: Question<'_>) -> Found {
    let fits_solver = asked.registers.len() <= solver::MOST_NODES;
    assume::decide(asked, if fits_solver { asked.table.budgets.rounds } else { u32::MAX })
}

pub(crate) fn solve_windows(asked: Question<'_>) -> Found {
    solver::windows::guess(asked.scope, asked.registers, asked.meter, &|registers| {
        let found = Question { registers, ..asked }.saturate(asked.table.rows)?;
        Ok(found.filter(|found| found.evidence.is_ok()))
    })
}
