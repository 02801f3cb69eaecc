//! The violations that can be planted.

use std::fmt;
use tribunal_checker::isolation::{Anomaly, Level, Strength};
use tribunal_checker::spec::SpecKind::{
    self, AppendList, AtLeastOnce, Bag, Bank, Counter, Echo, GrowingIds, Ids, LwwRegister, MultiRegister,
    Mutex, MvRegister, PriorityBag, PriorityQueue, Queue, ReentrantMutex, Register, Semaphore, Set, Stack,
};

/// The facts about a violation: its name, where it applies, and what it needs.
pub(super) struct Facts {
    name: &'static str,
    specs: &'static [SpecKind],
    /// No value is written or inserted twice.
    pub(super) unique: bool,
    /// Times are recorded, and the model uses them.
    pub(super) times: bool,
    /// Also violates the models weaker than sequential.
    pub(super) weak: bool,
    /// Also violates eventual.
    pub(super) eventual: bool,
}

macro_rules! violations {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, [$($spec:ident),*], $($need:ident)*;)+) => {
        /// A violation that can be planted. "Before" means the order that the model must respect: real time, or program order if
        /// the model uses only that.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Violation {
            $($(#[$doc])* $variant,)+
        }

        impl Violation {
            /// All of them.
            pub const ALL: &[Self] = &[$(Self::$variant),+];

            pub(super) fn facts(self) -> Facts {
                let mut facts = Facts { name: "", specs: &[], unique: false, times: false, weak: false, eventual: false };
                match self {
                    $(Self::$variant => {
                        facts.name = $name;
                        facts.specs = &[$($spec),*];
                        $(facts.$need = true;)*
                    })+
                }
                facts
            }
        }
    };
}

violations! {
    /// An operation returns a value that nobody put in, or a named call gives an answer that no state gives. Planted: that
    /// operation.
    ThinAir = "thin-air", [
        Register, Counter, AppendList, Set, Queue, Stack, PriorityQueue, MultiRegister, Bag, AtLeastOnce, PriorityBag,
        LwwRegister, MvRegister
    ], weak eventual;
    /// A read returns a value although every write of it is before another write that is before the read. For a list, the read
    /// lacks an element whose append is before it. Planted: the read, the write in between, the source write. For models weaker
    /// than sequential, the reader may know the write in between through an earlier read. Then that read and its source write
    /// follow.
    StaleRead = "stale-read", [Register, AppendList, MultiRegister, LwwRegister, MvRegister], weak;
    /// A read returns the initial value, which nobody writes, although a write is before it. Planted: the read, the
    /// write.
    StaleInitial = "stale-initial", [Register, MultiRegister, LwwRegister, MvRegister], ;
    /// A write is never read: every read that had returned its value returns an older one, and at least one of these reads comes
    /// after the write. Planted: the write, the reads.
    LostWrite = "lost-write", [Register], unique;
    /// Two cas succeed from the same value, which was written once. Planted: the two.
    LostUpdate = "lost-update", [Register], unique;
    /// A read of a counter returns less than was added before it. Planted: the read.
    WrongCount = "wrong-count", [Counter], ;
    /// An operation on an element gives the wrong answer while no other operation changes the element. Planted: that operation.
    FlippedAnswer = "flipped-answer", [Set], times;
    /// Two removals, one before the other, return each other's values, although one value had to come out first. Planted: the
    /// two.
    SwappedRemovals = "swapped-removals", [Queue, Stack, PriorityQueue], unique;
    /// Two removals return the same value, which was inserted once. Planted: the two.
    DuplicateRemoval = "duplicate-removal", [Queue, Stack, PriorityQueue, Bag, PriorityBag], unique;
    /// A value is never removed, but one that had to come out after it is. Planted: its insertion, the other removal.
    LostInsert = "lost-insert", [Queue, Stack, PriorityQueue], unique;
    /// A removal finds nothing, although a value was inserted before and is removed after it. Planted: the removal, the
    /// insertion, the other removal.
    WrongEmpty = "wrong-empty", [Queue, Stack, PriorityQueue, Bag, PriorityBag], unique;
    /// A list's read shows two elements in the wrong order. Planted: the read, the two appends in the order that it shows.
    Reordered = "reordered", [AppendList], unique;
    /// An acquire returns while all permits are held. Planted: that acquire.
    DoubleHold = "double-hold", [Mutex, Semaphore, ReentrantMutex], times;
    /// A release without its acquire, which failed. Planted: the acquire.
    UnpairedRelease = "unpaired-release", [Mutex, Semaphore, ReentrantMutex], ;
    /// Two operations get the same identifier. Planted: the two.
    DuplicateId = "duplicate-id", [Ids, GrowingIds], ;
    /// Two operations, one before the other, get each other's identifiers. Planted: the two.
    BackwardId = "backward-id", [GrowingIds], ;
    /// A read finds a total of all accounts that is too high. Planted: the read.
    WrongTotal = "wrong-total", [Bank], ;
    /// An echo returns a value that nobody sent. Planted: that operation.
    WrongEcho = "wrong-echo", [Echo], ;
    // The remaining variants are anomalies: they violate isolation levels, whatever the data type.
    /// G1b: a transaction reads a value that its writer later replaced itself. Planted: the writer, the reader.
    IntermediateRead = "intermediate-read", [], ;
    /// G1c: two transactions read from each other. Planted: the two.
    CircularInformation = "circular-information", [], ;
    /// OTV: a transaction sees part of another one, and then a version that this other one had replaced. Planted: the old writer,
    /// the new writer, the reader.
    Vanishes = "vanishes", [], ;
    /// A transaction sees only part of another one. Planted: the writer, the reader.
    FracturedRead = "fractured-read", [], ;
    /// A transaction sees a second one, but not a third that the second had seen. Planted: the third, the second, the reader.
    Causality = "causality", [], ;
    /// P4: two transactions read the same version of a key, and both replace it. Planted: the two.
    ReplacedTwice = "replaced-twice", [], ;
    /// Two readers see two writers in opposite orders. Planted: the writers, the readers.
    LongFork = "long-fork", [], ;
    /// G2-item: two transactions each read what the other one is about to write. Planted: the two.
    WriteSkew = "write-skew", [], ;
}

impl Violation {
    /// Its name on command lines.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.facts().name
    }

    /// The violation of that name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|violation| violation.name() == name)
    }

    /// Its name as an anomaly of isolation levels.
    pub(super) fn anomaly(self) -> Option<Anomaly> {
        Some(match self {
            Self::IntermediateRead => Anomaly::IntermediateRead,
            Self::CircularInformation => Anomaly::CircularInformation,
            Self::Vanishes => Anomaly::Vanishes,
            Self::FracturedRead => Anomaly::FracturedRead,
            Self::Causality => Anomaly::Causality,
            Self::ReplacedTwice => Anomaly::LostUpdate,
            Self::LongFork => Anomaly::LongFork,
            Self::WriteSkew => Anomaly::WriteSkew,
            _ => return None,
        })
    }

    /// Whether it is an anomaly that an isolation level excludes.
    pub(super) fn refutes(self, level: Level) -> bool {
        self.anomaly().is_some_and(|anomaly| level.implies(Level::new(anomaly.refutes(), Strength::Free)))
    }

    /// The violations of a data type.
    #[must_use]
    pub fn of(spec: SpecKind) -> Vec<Self> {
        Self::ALL.iter().copied().filter(|violation| violation.is_of(spec)).collect()
    }

    pub(super) fn is_of(self, spec: SpecKind) -> bool {
        self.facts().specs.contains(&spec)
            || self == Self::ThinAir && (spec.definition().is_some() || spec == SpecKind::Custom)
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
