//! Causal consistency, its two variants, and fifo.
//!
//! The *causal order* is the transitive closure of program order and reads-from. The *view* of a process is one order of all
//! writes and its own reads, in which each of these reads returns the last write to its key.
//!
//! | model | holds if |
//! | --- | --- |
//! | causal | each process has a view that extends the causal order |
//! | fifo | each process has a view that extends program order |
//! | causal-weak | the causal order has no cycle, and no write to a read's key between its source and the read |
//! | causal-convergent | one order of all writes extends the causal order, and each read returns the last write to its key in its past |
//!
//! This table is for registers. Reads of sets, lists and counters have many sources: see [`replicated`](super::replicated).

pub(super) mod arbitration;
pub(super) mod timeline;
pub(super) mod vector_clocks;

use super::reads_from::Row::{Guess, Known};
use super::reads_from::rows::{self, CHECKABLE, HARD, LARGE, LONG, MAY_HOLD, NO_CAS, REPEATED, WHOLE};
use super::reads_from::{Premise, Table};
use crate::model::Model;

#[rustfmt::skip]
pub(super) const TABLE: Table = Table {
    rows: &[
        // Most systems are better than the model asks for.
        Guess("stronger-model",  &[LONG, HARD, WHOLE, MAY_HOLD],             rows::stronger),
        Known("timeline",        &[VIEWS, NO_CAS],                           timeline::decide),
        // It gives up once it has cost as much as the vector clocks would.
        Known("arbitration",     &[PASTS, MANY_COUNTERS],                    arbitration::decide),
        Known("vector-clocks",   &[PASTS],                                   vector_clocks::decide),
        Guess("assumed-sources", &[REPEATED, LONG, WHOLE, NO_CAS, MAY_HOLD], rows::assume_briefly),
        Guess("solver-windows",  &[REPEATED, LARGE, WHOLE, CHECKABLE],       rows::solve_windows),
        Guess("assumed-sources", &[REPEATED, LARGE, NO_CAS],                 rows::assume_patiently),
    ],
    conflicts: |asked| if has_views(asked.scope.model) { timeline::conflicts(asked) } else { Ok(Vec::new()) },
    ..Table::SOLVER
};

const VIEWS: Premise =
    Premise { holds: |asked| has_views(asked.scope.model), otherwise: "the model asks for no views" };

const PASTS: Premise =
    Premise { holds: |asked| !has_views(asked.scope.model), otherwise: "the model asks for views" };

pub(super) const MANY_COUNTERS: Premise = Premise {
    holds: |asked| vector_clocks::counters(asked.registers) > asked.table.budgets.few_counters,
    otherwise: "there are few operations",
};

fn has_views(model: Model) -> bool {
    matches!(model, Model::Causal | Model::Fifo)
}
