//! The models in which reads may be stale.

use super::About;

const LAMPORT: &str = "Lamport, On Interprocess Communication, 1986";

pub(super) const K_ATOMIC: About = About {
    line: "each read returns one of the last k writes; k-atomic=2 sets the bound",
    definition: "There is one view of all operations that respects real time and program order, and in which each read returns \
                 one of the last k values of its key, the initial one being the first. Only reads may be stale: a cas finds \
                 the last value. 1-atomic is linearizable. Without a k it is violated only if none will do: \
                 somebody read what nobody wrote, or what was written only later.",
    source: "Aiyer, Alvisi & Bazzi, On the Availability of Non-strict Quorum Systems, 2005",
    cost: "near-linear where every value is written once and the bounds on k meet; else a search for each k",
    holds: "staleness/two-behind.hist",
    breaks: "staleness/future-read.hist",
};

pub(super) const DELTA_ATOMIC: About = About {
    line: "each read is stale by at most the time delta; delta-atomic=50 sets the bound",
    definition: "Once the start of every read is moved back by delta, in the recorded unit, the history is linearizable. A \
                 read that is moved is ordered by time alone. 0-atomic in this sense is linearizable. Without a delta it is \
                 violated only if none will do.",
    source: "Golab, Li & Shah, Analyzing Consistency Properties for Fun and Profit, 2011",
    cost: "near-linear where every value is written once; else some dozens of searches for a linearization",
    holds: "staleness/two-behind.hist",
    breaks: "staleness/cas-is-never-stale.hist",
};

pub(super) const REGULAR: About = About {
    line: "a read returns the last completed write or an overlapping one (single writer)",
    definition: "Each key is written by one process. A read returns the value of the last write to its key that was over when \
                 it began, or of one that overlaps it. Two reads that overlap one write may return the new value, then the \
                 old one. A write of unknown outcome overlaps everything after its start. With several writers, or \
                 a cas, the model does not apply.",
    source: LAMPORT,
    cost: "near-linear",
    holds: "staleness/new-old-inversion.hist",
    breaks: "staleness/overlapped-read-older.hist",
};

pub(super) const SAFE: About = About {
    line: "a read that overlaps no write returns the last one (single writer)",
    definition: "Each key is written by one process. A read that overlaps no write to its key returns the value of the last \
                 one before it; any other read returns some value that the key holds at some time. What nobody ever writes is \
                 no such value. With several writers, or a cas, the model does not apply.",
    source: LAMPORT,
    cost: "near-linear",
    holds: "staleness/overlapped-read-older.hist",
    breaks: "staleness/stale-after-the-write.hist",
};
