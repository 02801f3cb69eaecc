//! Anomalies, with their names from the literature.

use crate::level::Isolation;
use std::fmt;

macro_rules! anomalies {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, $refutes:ident, $words:literal;)+) => {
        /// An anomaly.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Anomaly { $($(#[$doc])* $variant),+ }

        impl Anomaly {
            /// All anomalies. Those that refute weaker levels come first.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// Its name, with Adya's letter where it has one.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),+ }
            }

            /// The weakest level that it refutes, ignoring sessions and times.
            #[must_use]
            pub fn refutes(self) -> Isolation {
                match self { $(Self::$variant => Isolation::$refutes),+ }
            }

        }
    };
}

anomalies! {
    /// A value that nobody wrote was read.
    ThinAir = "thin air", ReadUncommitted, "a value was read that nobody wrote";
    /// A transaction did not read its own write.
    Internal = "internal", ReadUncommitted, "a transaction did not read back what it had written itself";
    /// A transaction read a value that it wrote itself only later.
    FutureRead = "future read", ReadUncommitted, "a transaction read what it wrote itself only later";
    /// An element of a list was read twice.
    Duplicate = "duplicate element", ReadUncommitted, "an element that was appended once was read twice";
    /// A count of rows that nothing visible to its transaction gives. Which levels it refutes depends on the history.
    WrongCount = "wrong count", ReadUncommitted, "a count of rows fits nothing that its transaction may have seen";
    /// A cycle of versions.
    DirtyWrite = "G0 (dirty write)", ReadUncommitted, "writes of several transactions are interleaved";
    /// A value of an aborted transaction was read.
    AbortedRead = "G1a (aborted read)", ReadCommitted, "a value was read whose transaction aborted";
    /// A value was read that its own transaction replaced.
    IntermediateRead = "G1b (intermediate read)", ReadCommitted, "a value was read that its own transaction replaced";
    /// Two reads of a list, neither a prefix of the other.
    IncompatibleOrder = "incompatible order", ReadCommitted, "two reads of a list disagree about the order of its elements";
    /// Transactions read from one another in a cycle.
    CircularInformation = "G1c (circular information flow)", ReadCommitted, "transactions read from one another in a circle";
    /// Part of a transaction was seen, and then a version that it had replaced.
    Vanishes = "OTV (observed transaction vanishes)", MonotonicAtomicView,
        "part of a transaction was seen, and then a version that it had replaced";
    /// Part of a transaction was seen and part was not.
    FracturedRead = "fractured read", ReadAtomic, "part of a transaction was seen, and part was not";
    /// One transaction read one key twice, with two results.
    NonRepeatableRead = "non-repeatable read", ReadAtomic, "one transaction read a key twice, with two results";
    /// A session does not see its own earlier write.
    OwnWriteMissed = "own write missed", ReadAtomic, "a session did not see what it had written itself";
    /// A reader did not see a transaction that ended before the reader began.
    StaleRead = "stale read", ReadAtomic, "a transaction did not see what had ended before it began";
    /// A reader saw a transaction, but not everything that this transaction had seen.
    Causality = "causality violation", TransactionalCausal, "a transaction was seen, but not what that one had seen";
    /// Two transactions read one version of a key, and both wrote it.
    LostUpdate = "lost update", ParallelSnapshot, "two transactions read the same version of a key, and both wrote it";
    /// Every transaction keeps the total of some counters constant, but a reader found a different total.
    WrongTotal = "wrong total", ParallelSnapshot,
        "a transaction read amounts that do not add up, although all others only pass on what is there";
    /// A cycle with exactly one anti-dependency.
    ReadSkew = "G-single (read skew)", ParallelSnapshot,
        "a transaction saw what another one wrote, but not all that came before that";
    /// Two readers see two writers in opposite orders.
    LongFork = "long fork", PrefixConsistency, "two readers saw two writers in opposite orders";
    /// A cycle in which no two anti-dependencies are adjacent.
    NonAdjacent = "G-nonadjacent", Snapshot, "no snapshots explain what was read";
    /// Two transactions each read a key before the other one wrote it.
    WriteSkew = "G2-item (write skew)", Serializable, "each of these transactions missed what another one wrote";
    /// Write skew through a table scan that missed a row that another transaction inserted.
    Phantom = "G2 (phantom)", Serializable,
        "each of these transactions missed what another one wrote, one of them a row that was not there when it looked";
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
