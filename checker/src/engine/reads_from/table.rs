//! Which procedure decides a weaker model of registers: a table, and the loop that asks its rows.
//!
//! The rows of [`FIRST`] see the whole history. If the model checks each key by itself, the hard keys are then [taken apart](by_key).
//! The rows of [`THEN`] see each piece. The complete [`solver`] comes last. It is exponential, and for some thousand operations at most.
//! Each incomplete procedure has its own budget of steps, as a constant in its file.

use super::{assume, by_key, saturation, stronger};
use crate::engine::finding::Finding;
use crate::engine::related::write_orders;
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::limits::{Meter, Stop, applies, is_brief, search_by, try_ask};
use crate::model::Model;
use crate::problem::reads_from::Registers;

/// A procedure, and when it is asked.
struct Row {
    /// Its name in [`PROCEDURES`](crate::engine::PROCEDURES).
    name: &'static str,
    premises: &'static [Premise],
    /// `None` passes the question on to the next row.
    decide: fn(Scope<'_>, &Registers, &Meter) -> Result<Option<Finding>, Stop>,
}

/// Most recorded histories come from systems that are better than the model asks for, and one view is a witness of every weaker model.
const FIRST: &[Row] =
    &[Row { name: "stronger-model", premises: &[LONG, HARD, WHOLE, MAY_HOLD], decide: stronger::holds }];

const THEN: &[Row] = &[
    // Polynomial, and decides most models.
    Row { name: "saturation", premises: &[KNOWN], decide: saturation::decide },
    Row {
        name: "write-orders",
        premises: &[REPEATED, LONG, PROCESSOR, WHOLE, CERTAIN],
        decide: write_orders::holds,
    },
    // Where the first guess is nearly right, this is many times quicker than the solver.
    Row {
        name: "assumed-sources",
        premises: &[REPEATED, LONG, WHOLE, NO_CAS, MAY_HOLD],
        decide: assume_briefly,
    },
    Row { name: "solver-windows", premises: &[REPEATED, LARGE, WHOLE, CHECKABLE], decide: by_windows },
    Row { name: "assumed-sources", premises: &[REPEATED, LARGE, NO_CAS], decide: assume_patiently },
];

type Premise = crate::limits::Premise<fn(Scope<'_>, &Registers) -> bool>;

const KNOWN: Premise =
    Premise { holds: |_, registers| registers.sources.open.is_empty(), otherwise: "values repeat" };
const REPEATED: Premise = Premise {
    holds: |_, registers| !registers.sources.open.is_empty(),
    otherwise: "each read names its write",
};
/// A shorter history is searched at once.
const LONG: Premise =
    Premise { holds: |_, registers| registers.len() > 24, otherwise: "there are few operations" };
const LARGE: Premise = Premise {
    holds: |_, registers| registers.len() > solver::FEW_NODES,
    otherwise: "there are few operations",
};
/// A shrinker asks about hundreds of parts at the edge of a violation. A guess rarely helps there, and its work is not counted.
const MAY_HOLD: Premise = Premise {
    holds: |scope, registers| scope.evidence && !is_brief() || registers.len() > solver::FEW_NODES,
    otherwise: "a small part of a violation is checked",
};
const CHECKABLE: Premise = Premise {
    holds: |scope, registers| {
        registers.cas == 0
            || !matches!(scope.model, Model::Causal | Model::Fifo | Model::Slow | Model::Processor)
    },
    otherwise: "every view must explain each compare-and-set",
};
const NO_CAS: Premise =
    Premise { holds: |_, registers| registers.cas == 0, otherwise: "there is a compare-and-set" };
const PROCESSOR: Premise =
    Premise { holds: |scope, _| scope.model == Model::Processor, otherwise: "the model is another one" };
const WHOLE: Premise =
    Premise { holds: |scope, _| scope.keep.is_none(), otherwise: "only a part is checked" };
const CERTAIN: Premise =
    Premise { holds: |scope, _| !scope.history.has_latest(), otherwise: "a crash has cut off an operation" };
const HARD: Premise = Premise {
    holds: |scope, registers| {
        !registers.sources.open.is_empty()
            || scope.model == Model::Processor
            || registers.cas > 0 && matches!(scope.model, Model::Causal | Model::Fifo | Model::Slow)
    },
    otherwise: "saturation decides this sooner",
};

/// Decides registers in which each value that was read was written.
///
/// # Errors
/// The limit that was reached.
pub(super) fn decide(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    match ask_rows(FIRST, scope, registers, meter)? {
        Some(finding) => Ok(finding),
        None if by_key::is_local(scope.model) => by_key::decide(scope, registers, meter, alone),
        None => alone(scope, registers, meter),
    }
}

/// Decides registers that cannot be taken apart any more.
fn alone(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    let search = || search_by("search-of-views", Result::is_ok, || solver::decide(scope, registers, meter));
    ask_rows(THEN, scope, registers, meter)?.map_or_else(search, Ok)
}

/// The rounds of assumptions that take about as long as the solver.
const ROUNDS: usize = 200;

/// The more reads are open, the less is gained by correcting a few in each round.
fn assume_briefly(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Option<Finding>, Stop> {
    let rounds = (8 * registers.len() / registers.sources.open.len()).min(ROUNDS);
    let found = assume::decide(scope, registers, rounds as u32, meter)?;

    // The solver tells better which operations a violation needs.
    Ok(found.filter(|found| found.evidence.is_ok() || registers.len() > solver::FEW_NODES))
}

fn assume_patiently(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Option<Finding>, Stop> {
    let rounds = if registers.len() > solver::MOST_NODES { u32::MAX } else { ROUNDS as u32 };
    assume::decide(scope, registers, rounds, meter)
}

fn by_windows(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Option<Finding>, Stop> {
    let check = |guessed: &Registers| {
        Ok(saturation::decide(scope, guessed, meter)?.filter(|found| found.evidence.is_ok()))
    };
    solver::windows::guess(scope, registers, meter, &check)
}

fn ask_rows(
    table: &[Row],
    scope: Scope<'_>,
    registers: &Registers,
    meter: &Meter,
) -> Result<Option<Finding>, Stop> {
    for row in table {
        if applies(row.name, row.premises, |holds| holds(scope, registers))
            && let found @ Some(_) = try_ask(row.name, || (row.decide)(scope, registers, meter))?
        {
            return Ok(found);
        }
    }
    Ok(None)
}
