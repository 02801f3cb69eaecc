//! What a protocol may promise, by name.

mod about;

pub use about::About;

use bitvec::array::BitArray;
use std::fmt;
use std::hash::{Hash, Hasher};

/// What a promise is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Topic {
    /// Which messages arrive, and in which order.
    Delivery,
    /// Lamport clocks and vector clocks.
    Clocks,
    /// Write-ahead logs.
    Recovery,
    /// Leaders and their terms.
    Election,
    /// Critical sections.
    Exclusion,
    /// Schedules of reads and writes.
    Schedule,
    /// Transactions with the timestamps that their store gave them. They do not form a [`Log`](crate::Log), and
    /// `tribunal-checker` checks them.
    Timestamps,
    /// Votes and decisions of two- and three-phase commit.
    Commit,
    /// The checkpoints of processes that exchange messages.
    Checkpoints,
}

macro_rules! promises {
    ($($topic:ident { $($promise:ident = $name:literal $(| $other:literal)*: $line:literal,)+ })+) => {
        /// One thing that a protocol may promise.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Promise {
            $($(#[doc = concat!("`", $name, "`: ", $line, ".")] $promise,)+)+
        }

        impl Promise {
            /// All of them, topic by topic.
            pub const ALL: &[Self] = &[$($(Self::$promise,)+)+];

            /// Its name on command lines and in results.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $($(Self::$promise => $name,)+)+ }
            }

            /// What it promises, in one line.
            #[must_use]
            pub fn line(self) -> &'static str {
                match self { $($(Self::$promise => $line,)+)+ }
            }

            /// What it is about.
            #[must_use]
            pub fn topic(self) -> Topic {
                match self { $($(Self::$promise => Topic::$topic,)+)+ }
            }

            /// The promise of that name or synonym.
            #[must_use]
            pub fn from_name(name: &str) -> Option<Self> {
                match name { $($($name $(| $other)* => Some(Self::$promise),)+)+ _ => None }
            }
        }
    };
}

promises! {
    Delivery {
        AtMostOnce = "at-most-once" | "once" | "sound": "what arrives was sent before, and arrives once",
        Reliable = "reliable-delivery" | "reliable" | "reliable-broadcast" | "exactly-once":
            "every message reaches its receivers once, unless a process crashes",
        Uniform = "uniform-delivery" | "uniform" | "uniform-broadcast":
            "reliable, and what a process delivered before its crash counts, too",
        Fifo = "fifo-delivery" | "fifo" | "fifo-broadcast": "the messages of one sender arrive in its order",
        Causal = "causal-delivery" | "causal" | "causal-broadcast":
            "no message arrives before one that may have caused it",
        Total = "total-order" | "total" | "total-order-broadcast": "all processes deliver in the same order",
    }
    Clocks {
        Lamport = "lamport-clocks" | "lamport" | "lamport-clock": "what happened before has the smaller clock",
        ExactLamport = "exact-lamport-clocks": "each clock is one more than the largest before it",
        Vector = "vector-clocks" | "vector" | "vector-clock": "each vector counts the events that happened before",
        BroadcastVector = "broadcast-clocks": "each vector counts the messages that were sent before",
    }
    Recovery {
        WriteAhead = "write-ahead" | "wal": "the log reaches the disk before the data and before the answer",
        Recovery = "correct-recovery" | "recovery" | "undo-redo":
            "recovery leaves what committed transactions wrote, and nothing else",
        RedoOnly = "redo-only" | "no-steal": "what did not commit never reaches the disk",
        UndoOnly = "undo-only": "what committed is on the disk before a crash",
    }
    Election {
        OneLeader = "one-leader" | "election-safety": "a term has at most one leader",
        GrowingTerms = "growing-terms": "a later leader has a greater term",
        Fencing = "fencing": "nobody acts on an old term after a later leader has acted",
    }
    Exclusion {
        Exclusion = "mutual-exclusion": "at most one process is in the critical section",
        RequestOrder = "request-order" | "ricart-agrawala": "processes enter in the order of their timestamps",
        RingOrder = "ring-order" | "token-ring": "processes enter in the order of the ring",
    }
    Schedule {
        ConflictSerializable = "conflict-serializable" | "csr": "the precedence graph has no cycle",
        ViewSerializable = "view-serializable" | "vsr": "a serial order has the same reads and the same last writes",
        Recoverable = "recoverable": "a transaction commits after those that it read from",
        Cascadeless = "cascadeless" | "aca": "only committed values are read",
        Strict = "strict-schedule" | "strict": "only committed values are read or overwritten",
    }
    Timestamps {
        TimestampSnapshot = "timestamped-snapshot-isolation":
            "reads see the store at start_ts, and writers of a key do not overlap",
        TimestampSerializable = "timestamped-serializable": "reads see the store just before commit_ts",
        TrueTimestamps = "true-timestamps": "timestamps agree with real time and with each session",
        TimestampStrict = "timestamped-strict-serializable": "serializable by timestamps that agree with real time",
    }
    Commit {
        AtomicCommit = "atomic-commit": "all decide the same, and a commit has a yes of every participant",
        JustifiedAbort = "justified-abort": "an abort has a no, a crash or a timeout as its cause",
        NonBlocking = "non-blocking": "by the end, every process that is up and has voted has decided",
        ThreePhase = "three-phase": "nobody commits before all that are up have precommitted",
    }
    Checkpoints {
        ConsistentSnapshots = "consistent-snapshots": "a snapshot has the send of each message that it receives",
        TransitlessSnapshots = "transitless-snapshots": "consistent, and no message is in transit",
        UsefulCheckpoints = "useful-checkpoints": "each checkpoint is part of some consistent cut",
    }
}

/// Promises that are made together, written `fifo-delivery+total-order`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Promises(BitArray<[u32; 2]>);

/// Stored fingerprints have hashed one word.
impl Hash for Promises {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let bits = if self.0[32..].any() { &self.0[..] } else { &self.0[..32] };
        bits.hash(state);
    }
}

impl Promises {
    /// The promises of these names, joined by `+`.
    #[must_use]
    pub fn from_name(names: &str) -> Option<Self> {
        names.split('+').map(Promise::from_name).collect()
    }

    /// Each promise, in the order of [`Promise::ALL`].
    pub fn iter(self) -> impl Iterator<Item = Promise> {
        Promise::ALL.iter().copied().filter(move |&promise| self.contains(promise))
    }

    /// Whether these promises differ from `others`, and every log that keeps them also keeps `others`.
    #[must_use]
    pub fn imply(self, others: Self) -> bool {
        let weaker = |promise| match promise {
            Promise::Uniform => &[Promise::Reliable, Promise::AtMostOnce][..],
            Promise::Reliable => &[Promise::AtMostOnce],
            Promise::Causal => &[Promise::Fifo],
            Promise::ExactLamport => &[Promise::Lamport],
            Promise::ConflictSerializable => &[Promise::ViewSerializable],
            Promise::Strict => &[Promise::Cascadeless, Promise::Recoverable],
            Promise::Cascadeless => &[Promise::Recoverable],
            Promise::TimestampStrict => &[Promise::TimestampSerializable],
            Promise::TransitlessSnapshots => &[Promise::ConsistentSnapshots],
            _ => &[],
        };
        self != others
            && others.iter().all(|other| self.iter().any(|own| own == other || weaker(own).contains(&other)))
    }

    /// Whether this promise is among them.
    #[must_use]
    pub fn contains(self, promise: Promise) -> bool {
        self.0[promise as usize]
    }
}

impl FromIterator<Promise> for Promises {
    fn from_iter<I: IntoIterator<Item = Promise>>(promises: I) -> Self {
        let mut all = Self::default();
        promises.into_iter().for_each(|promise| all.0.set(promise as usize, true));
        all
    }
}

impl From<Promise> for Promises {
    fn from(promise: Promise) -> Self {
        Self::from_iter([promise])
    }
}

impl fmt::Display for Promises {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.iter().map(Promise::name).collect::<Vec<_>>().join("+"))
    }
}
