//! The models of synchronised memory.

use super::About;

const COST: &str =
    "near-linear where times or the locks force the order of synchronisation; NP-complete otherwise";

pub(super) const WEAK: About = About {
    line: "after a sync, a process sees the writes that preceded all earlier syncs",
    definition: "All synchronisation operations have one order; an operation happens before the later synchronisations of \
                 its process, and a synchronisation before the later operations of its process. No read skips a write \
                 that happens before it, and the writes to each key have one order that extends this and program \
                 order. Between synchronisations reads are free.",
    source: "Dubois, Scheurich & Briggs, Memory Access Buffering in Multiprocessors, 1986",
    cost: COST,
    holds: "textbook/weak-a.hist",
    breaks: "textbook/weak-b.hist",
};

pub(super) const RELEASE: About = About {
    line: "a process that acquires a lock sees all writes made before its last release",
    definition: "An operation happens before the later releases of its process, a release happens before the later \
                 acquires of that lock, and an acquire happens before the later operations of its process. A read must not \
                 miss a write that happens before it. A sync counts as both a release and an acquire.",
    source: "Gharachorloo et al., Memory Consistency and Event Ordering in Scalable Shared-Memory Multiprocessors, 1990",
    cost: COST,
    holds: "textbook/release-figure.hist",
    breaks: "textbook/release-violation.hist",
};

pub(super) const ENTRY: About = About {
    line: "a process that acquires a lock sees the writes to the keys that the lock guards",
    definition: "This is release consistency in which a lock orders only the keys that it guards. Name the guards with \
                 --guards or in the header. By default, the lock Lx guards the key x. Syncs are ignored.",
    source: "Bershad, Zekauskas & Sawdon, The Midway Distributed Shared Memory System, 1993",
    cost: COST,
    holds: "textbook/entry-figure.hist",
    breaks: "textbook/entry-violation.hist",
};
