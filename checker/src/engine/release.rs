//! Release, entry and weak consistency.
//!
//! The synchronisation operations have one order, which extends program order and real time, and in which each lock follows the
//! [rules of `mutex`](crate::spec::lock_rules). The calls that are not refused give *happens-before*. The writes to each key have one order that extends happens-before and program order. A read
//! returns no later write, and none that is overwritten by a write before the read, where either of these two orders counts.
//!
//! | model | what happens before what |
//! | --- | --- |
//! | weak | each synchronisation operation, before all later ones |
//! | release | a release, before the later acquires of its lock |
//! | entry | the same, but only for the keys that the lock guards |

mod lock_notes;
mod sync_order;

use super::reads_from::Row::{Guess, Known, Turns};
use super::reads_from::Table;
use super::reads_from::rows::{self, ALL_KEYS, LARGE, LONG, MAY_HOLD, REPEATED, THREADS, VERSIONED, WHOLE};

pub(super) use lock_notes::notes;

#[rustfmt::skip]
pub(super) const TABLE: Table = Table {
    rows: &[
        Guess("stronger-model",  &[LONG, REPEATED, WHOLE, MAY_HOLD],         rows::stronger),
        // It passes if no order that it tries explains the reads, although none is ruled out.
        Known("sync-order",      &[],                                        sync_order::decide),
        Guess("latest-version",  &[VERSIONED, REPEATED],                     rows::latest_version),
        // To order the locks for only some reads can take as long as any search.
        Turns("known-reads",     &[LARGE, REPEATED],                         rows::known_reads),
        Turns("thread-runs",     &[LARGE, THREADS],                          rows::by_runs),
        Turns("assumed-sources", &[REPEATED, LONG, MAY_HOLD],                rows::assume_briefly),
        Turns("easier-history",  &[LARGE, WHOLE],                            rows::easier),
        Turns("stronger-model",  &[REPEATED, LONG, ALL_KEYS, MAY_HOLD],      rows::sequential),
        Turns("solver-windows",  &[REPEATED, LARGE, WHOLE],                  rows::solve_windows),
        Turns("assumed-sources", &[REPEATED, LARGE],                         rows::assume_patiently),
    ],
    label: sync_order::labelled,
    ..Table::SOLVER
};
