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

use super::reads_from::Row::{Guess, Known, Turns};
use super::reads_from::rows::{
    self, ALL_KEYS, CHECKABLE, HARD, LARGE, LONG, MAY_HOLD, NO_CAS, REPEATED, THREADS, UNCHECKED, VERSIONED,
    WHOLE,
};
use super::reads_from::{Premise, Question, Table};
use super::scope::{Scope, fits};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::contains::Lattice;

#[rustfmt::skip]
pub(super) const TABLE: Table = Table {
    rows: &[
        // Most systems are better than the model asks for.
        Guess("stronger-model",  &[LONG, HARD, WHOLE, MAY_HOLD],             rows::stronger),
        Known("timeline",        &[VIEWS, NO_CAS],                           timeline::decide),
        // It gives up once it has cost as much as the vector clocks would.
        Known("arbitration",     &[PASTS, MANY_COUNTERS],                    arbitration::decide),
        Known("vector-clocks",   &[PASTS],                                   vector_clocks::decide),
        Guess("latest-version",  &[VERSIONED, REPEATED],                     rows::latest_version),
        Guess("known-reads",     &[LARGE, UNCHECKED],                        rows::known_reads),
        Turns("thread-runs",     &[LARGE, THREADS],                          rows::by_runs),
        Turns("assumed-sources", &[REPEATED, LONG, MAY_HOLD, CHECKABLE],     rows::assume_briefly),
        Turns("exact-views",     &[REPEATED, LARGE, NO_CAS],                 rows::exact_views),
        Turns("easier-history",  &[LARGE, WHOLE],                            rows::easier),
        Turns("stronger-model",  &[REPEATED, LONG, ALL_KEYS, MAY_HOLD],      rows::sequential),
        Turns("solver-windows",  &[REPEATED, LARGE, WHOLE, CHECKABLE],       rows::solve_windows),
        Turns("assumed-sources", &[REPEATED, LARGE, CHECKABLE],              rows::assume_patiently),
    ],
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

/// Operations that violate causal or causal-convergent by themselves, and therefore sequential consistency.
pub(super) fn refute_sequential(history: &History, meter: &Meter) -> Option<Vec<OpId>> {
    fits(history).ok()?;
    let registers = &Scope::new(history, Model::Causal).registers(meter).ok()?;
    if !registers.sources.thin_air.is_empty() || history.has_latest() {
        return None;
    }

    let lattice = Lattice::of(history);
    let weaker = [Model::CausalConvergent, Model::Causal];
    weaker.into_iter().filter(|&model| lattice.implies(Model::Sequential, model)).find_map(|model| {
        let asked = Question { table: &TABLE, scope: Scope::new(history, model), registers, meter };
        let named = rows::known_reads(asked).ok()??.evidence.err()?.named();
        Some(registers.ops(&registers.with_their_sources(registers.nodes_of(named))))
    })
}

fn has_views(model: Model) -> bool {
    matches!(model, Model::Causal | Model::Fifo)
}
