//! Client-centric consistency: the four session guarantees, and any set of them.
//!
//! Each read sees a set of writes, and returns the last one to its key in one order of all writes, the *arbitration*. That order
//! keeps a client's writes to one key as they were made.
//!
//! | guarantee | asks |
//! | --- | --- |
//! | read-your-writes | a read sees the earlier writes of its client |
//! | monotonic-reads | a read sees what the earlier reads of its client saw |
//! | monotonic-writes | a write is ordered after the earlier writes of its client, and whoever sees it sees those |
//! | writes-follow-reads | a write is ordered after what its client had seen, and whoever sees it sees that |
//!
//! Under all four, a read sees its causal past. So they equal causal-convergent, and have its procedures. This table is for
//! registers; for sets, lists and counters see [`replicated`](super::replicated).

mod logs;
pub(super) mod monotonic;
pub(super) mod session;

use super::causal::{self, MANY_COUNTERS, arbitration, vector_clocks};
use super::finding::Finding;
use super::reads_from::Row::{ByKey, Guess, Known, Turns};
use super::reads_from::rows::{
    self, ALL_KEYS, LARGE, LONG, MAY_HOLD, NO_CAS, REPEATED, THREADS, VERSIONED, WHOLE,
};
use super::reads_from::{Found, Premise, Question, Table, scanned};
use super::scope::Scope;
use crate::model::{Guarantees, Model};

#[rustfmt::skip]
pub(super) const TABLE: Table = Table {
    scan: by_logs,
    rows: &[
        Guess("stronger-model",  &[LONG, REPEATED, WHOLE, MAY_HOLD],         rows::stronger),
        ByKey,
        Known("session-graph",   &[LINEAR],                                  by_session),
        Known("arbitration",     &[ALL_FOUR, MANY_COUNTERS],                 arbitration::decide),
        Known("vector-clocks",   &[ALL_FOUR],                                vector_clocks::decide),
        Known("all-guarantees",  &[FEWER],                                   by_all_four),
        Known("monotonic-graph", &[FEWER, MONOTONIC],                        by_monotonic),
        Guess("latest-version",  &[VERSIONED, REPEATED],                     rows::latest_version),
        Guess("known-reads",     &[LARGE, REPEATED],                         rows::known_reads),
        Turns("thread-runs",     &[LARGE, THREADS],                          rows::by_runs),
        Turns("assumed-sources", &[REPEATED, LONG, MAY_HOLD],                rows::assume_briefly),
        Turns("exact-views",     &[REPEATED, LARGE, NO_CAS],                 rows::exact_views),
        Turns("easier-history",  &[LARGE, WHOLE],                            rows::easier),
        Turns("stronger-model",  &[REPEATED, LONG, ALL_KEYS, MAY_HOLD],      rows::sequential),
        Turns("solver-windows",  &[REPEATED, LARGE, WHOLE],                  rows::solve_windows),
        Turns("assumed-sources", &[REPEATED, LARGE],                         rows::assume_patiently),
    ],
    ..Table::SOLVER
};

/// A cas in a chain with a parent would have to know the parent's reads.
const LINEAR: Premise = Premise {
    holds: |Question { scope, registers, .. }| {
        session::is_linear(guarantees(scope)) && (registers.cas == 0 || registers.chains.whole())
    },
    otherwise: "a read sees more writes than its client has met",
};

const ALL_FOUR: Premise = Premise {
    holds: |asked| guarantees(asked.scope) == Guarantees::ALL,
    otherwise: "fewer guarantees are asked for",
};

const FEWER: Premise =
    Premise { holds: |asked| !(ALL_FOUR.holds)(asked), otherwise: "all four guarantees are asked for" };

const MONOTONIC: Premise = Premise {
    holds: |asked| guarantees(asked.scope).contains(Guarantees::MONOTONIC_READS),
    otherwise: "monotonic reads are not asked for",
};

fn guarantees(scope: Scope<'_>) -> Guarantees {
    let Model::Session(set) = scope.model else { unreachable!("{} has another table", scope.model) };
    set
}

/// The logs of replicas say what each read saw.
fn by_logs(scope: Scope<'_>) -> Option<Finding> {
    (!scope.history.logs().is_empty()).then(|| scanned("logs", || logs::decide(scope, guarantees(scope))))
}

fn by_session(asked: Question<'_>) -> Found {
    session::session(asked.registers, guarantees(asked.scope), asked.meter).map(Some)
}

/// An arbitration for all four guarantees is also one for each subset.
fn by_all_four(asked: Question<'_>) -> Found {
    Ok(asked.saturate(causal::TABLE.rows)?.filter(|finding| finding.evidence.is_ok()))
}

fn by_monotonic(asked: Question<'_>) -> Found {
    monotonic::decide(asked.registers, guarantees(asked.scope), asked.meter).map(Some)
}
