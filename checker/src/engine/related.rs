//! The models beside the six of the core: processor, cache and slow, eventual, the bounds of staleness, and lost writes after crashes.

pub(super) mod buffered;
mod cache;
pub(super) mod convergence;
mod eventual;
mod nearly;
mod processor;
mod slow;
pub(super) mod staleness;
mod write_orders;

use super::reads_from::Row::{ByKey, Guess, Known, Turns};
use super::reads_from::rows::{
    self, ALL_KEYS, CHECKABLE, HARD, LARGE, LONG, MAY_HOLD, NO_CAS, REPEATED, UNCHECKED, WHOLE,
};
use super::reads_from::{Found, Premise, Question, Table, scanned};
use crate::model::Model;
use crate::problem::reads_from::Runs;

/// Processor, cache and slow.
#[rustfmt::skip]
pub(super) const MEMORIES: Table = Table {
    rows: &[
        Guess("stronger-model",      &[LONG, HARD, WHOLE, MAY_HOLD],               rows::stronger),
        ByKey,
        Known("cache-orders",        &[CACHE],                                     by_cache),
        Known("slow-views",          &[SLOW, NO_CAS],                              by_slow),
        Known("processor-views",     &[PROCESSOR, NO_CAS],                         processor::decide),
        Guess("known-reads",         &[LARGE, UNCHECKED],                          rows::known_reads),
        Guess("nearly-linearizable", &[REPEATED, LONG, PROCESSOR, MAY_HOLD],       by_nearly),
        Guess("write-orders",        &[REPEATED, LONG, PROCESSOR, WHOLE, CERTAIN], by_write_orders),
        Turns("assumed-sources",     &[REPEATED, LONG, MAY_HOLD, CHECKABLE],       rows::assume_briefly),
        Turns("stronger-model",      &[REPEATED, LONG, ALL_KEYS, MAY_HOLD],        rows::sequential),
        Turns("solver-windows",      &[REPEATED, LARGE, WHOLE, CHECKABLE],         rows::solve_windows),
        Turns("assumed-sources",     &[REPEATED, LARGE, CHECKABLE],                rows::assume_patiently),
    ],
    ..Table::SOLVER
};

pub(super) const EVENTUAL: Table =
    Table { scan: |scope| Some(scanned("scan", || eventual::decide(scope))), ..Table::SOLVER };

/// Regular and safe.
pub(super) const ONE_WRITER: Table =
    Table { scan: |scope| Some(scanned("scan", || staleness::decide_one_writer(scope))), ..Table::SOLVER };

const ANOTHER: &str = "the model is another one";
const CACHE: Premise = Premise { holds: |asked| asked.scope.model == Model::Cache, otherwise: ANOTHER };
const SLOW: Premise = Premise { holds: |asked| asked.scope.model == Model::Slow, otherwise: ANOTHER };
const PROCESSOR: Premise =
    Premise { holds: |asked| asked.scope.model == Model::Processor, otherwise: ANOTHER };

const CERTAIN: Premise = Premise {
    holds: |asked| !asked.scope.history.has_latest(),
    otherwise: "a crash has cut off an operation",
};

fn by_cache(asked: Question<'_>) -> Found {
    cache::cache(asked.registers, asked.meter).map(Some)
}

fn by_slow(asked: Question<'_>) -> Found {
    slow::slow(asked.scope, asked.registers, &Runs::new(asked.registers), asked.meter).map(Some)
}

fn by_nearly(asked: Question<'_>) -> Found {
    nearly::holds(asked.scope, asked.meter)
}

fn by_write_orders(asked: Question<'_>) -> Found {
    write_orders::holds(asked.scope, asked.registers, asked.meter)
}
