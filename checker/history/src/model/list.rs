//! The list of models.

mod staleness;

use super::Guarantees;
use crate::history::History;
use std::fmt;
use std::num::NonZeroU32;
use tribunal_protocols::{Promise, Promises};
use tribunal_transactions::level::Level;

/// A consistency model, by name.
///
/// The first three apply to any data type with a sequential specification. Fifo, the causal models and the session guarantees
/// apply to registers, sets, lists and counters. The others are about registers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Model {
    /// One view in the order of the operations' instants.
    Strict,
    /// One view that respects real time and program order (Herlihy & Wing 1990).
    Linearizable,
    /// One view that respects program order (Lamport 1979).
    Sequential,
    /// A causal order exists such that each process has a view of all writes and its own reads that respects it, every
    /// read reading from its write: causal memory, CM (Ahamad et al. 1995).
    Causal,
    /// A causal order and one order of all writes that contains it exist such that each read returns the last write
    /// to its key in its causal past: CCv, causal+ (Bouajjani et al., POPL 2017).
    CausalConvergent,
    /// A causal order exists such that each read returns a causally latest write to its key in its causal past: CC
    /// (Bouajjani et al., POPL 2017).
    CausalWeak,
    /// The fifo views exist and agree, for each key, on the order of the writes to it (Goodman; Ahamad et al. 1993).
    Processor,
    /// Each process has a view of all writes and its own reads that respects every process's program order: PRAM
    /// (Lipton & Sandberg 1988).
    Fifo,
    /// Each key has a view of its operations that respects program order: coherence.
    Cache,
    /// Each process and key have a view of all writes to the key and the process's reads of it that respects program
    /// order among the operations on the key (Hutto & Ahamad 1990).
    Slow,
    /// All processes agree about what was synchronised by any `sync`, acquire or release (Dubois et al. 1986).
    Weak,
    /// All processes agree about what was synchronised by releases and later acquires (Gharachorloo et al. 1990, RCsc).
    Release,
    /// All processes agree about what was synchronised, for each key by the lock that guards it (Bershad et al. 1993).
    Entry,
    /// A set of the client-centric guarantees (Terry et al. 1994).
    Session(Guarantees),
    /// Once the writes to a key have ended, every process reads the same value of it.
    Eventual,
    /// One view that respects real time, in which each read returns one of the last k writes (Aiyer et al. 2005). `None` means
    /// any k, and the smallest is reported. 1-atomic is linearizable.
    KAtomic(Option<NonZeroU32>),
    /// Linearizable once the start of every read is moved back by this time, on the history's clock (Golab et al. 2011). `None`
    /// means any time, and the smallest is reported. The program and `Check` take the number in the unit of the recorded times.
    DeltaAtomic(Option<u64>),
    /// For a key with one writing process, a read returns the last write before it, or one that overlaps it (Lamport 1986).
    Regular,
    /// For a key with one writing process, a read that overlaps no write returns the last one before it (Lamport 1986).
    Safe,
    /// An isolation level: about transactions.
    Isolation(Level),
    /// Linearizable, and an operation that a crash ended took effect before the crash or never (Aguilera & Frølund 2003).
    StrictLinearizable,
    /// Linearizable, and an operation that a crash ended took effect before its process called again, or never (Guerraoui
    /// & Levy 2004).
    PersistentAtomic,
    /// Linearizable, and an operation that a crash ended took effect before its process called the same object again, or
    /// never (Berryhill, Golab & Tripunitara 2015).
    RecoverableLinearizable,
    /// Linearizable, and an operation that a crash ended took effect before its process had the answer to the next one
    /// that changes anything, or never (Guerraoui & Levy 2004).
    TransientAtomic,
    /// Linearizable in spite of crashes: an operation that a crash ended may take effect at any later time (Izraelevitz, Mendes &
    /// Scott 2016).
    DurableLinearizable,
    /// Like durable-linearizable, but each crash may undo the last operations, unless a completed flush made them durable
    /// (ibid.).
    BufferedDurableLinearizable,
    /// What a protocol promises of its messages, clocks, logs, leaders, schedules or timestamps.
    Protocol(Promises),
    /// `delta-atomic=5ms` or `delta-atomic=1.5`, which becomes [`DeltaAtomic`](Self::DeltaAtomic) [`on`](Self::on) a history. The bound is in
    /// billionths of a second, or else of the recorded unit.
    #[doc(hidden)]
    DeltaAtomicAsWritten { billionths: i64, has_unit: bool },
}

impl Model {
    /// Every model of single operations that has a name of its own, stronger before weaker. The sets of two or three
    /// client-centric guarantees are models too, but are not listed. See [`levels`](Self::levels) for the levels of transactions,
    /// and [`RECOVERY`](Self::RECOVERY) for the models of systems that crash.
    pub const NAMED: &[Self] = &[
        Self::Strict,
        Self::Linearizable,
        Self::Sequential,
        Self::Causal,
        Self::CausalConvergent,
        Self::CausalWeak,
        Self::Processor,
        Self::Fifo,
        Self::Cache,
        Self::Slow,
        Self::Weak,
        Self::Release,
        Self::Entry,
        Self::Session(Guarantees::ALL),
        Self::Session(Guarantees::MONOTONIC_READS),
        Self::Session(Guarantees::MONOTONIC_WRITES),
        Self::Session(Guarantees::READ_YOUR_WRITES),
        Self::Session(Guarantees::WRITES_FOLLOW_READS),
        Self::Eventual,
        Self::KAtomic(None),
        Self::DeltaAtomic(None),
        Self::Regular,
        Self::Safe,
    ];

    /// The models of systems that crash and recover, stronger before weaker. They differ from linearizable only if a history
    /// records crashes.
    pub const RECOVERY: &[Self] = &[
        Self::StrictLinearizable,
        Self::PersistentAtomic,
        Self::RecoverableLinearizable,
        Self::TransientAtomic,
        Self::DurableLinearizable,
        Self::BufferedDurableLinearizable,
    ];

    /// Other names that the literature and users have for models, and the model; [`Model::from_name`] knows them.
    pub const SYNONYMS: &[(&str, Self)] = &[
        ("atomic", Self::Linearizable),
        ("sc", Self::Sequential),
        ("cm", Self::Causal),
        ("causal-memory", Self::Causal),
        ("ccv", Self::CausalConvergent),
        ("causal+", Self::CausalConvergent),
        ("cc", Self::CausalWeak),
        ("pram", Self::Fifo),
        ("pc", Self::Processor),
        ("coherence", Self::Cache),
        ("coherent", Self::Cache),
        ("rc", Self::Release),
        ("Δ-atomic", Self::DeltaAtomic(None)),
        ("strictly-linearizable", Self::StrictLinearizable),
        ("durably-linearizable", Self::DurableLinearizable),
        ("buffered-durably-linearizable", Self::BufferedDurableLinearizable),
    ];

    /// Its name on command lines and in results, without the bound that k-atomic and delta-atomic may have. `Display` includes
    /// the bound.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Strict => "strict",
            Self::Linearizable => "linearizable",
            Self::Sequential => "sequential",
            Self::Causal => "causal",
            Self::CausalConvergent => "causal-convergent",
            Self::CausalWeak => "causal-weak",
            Self::Processor => "processor",
            Self::Fifo => "fifo",
            Self::Cache => "cache",
            Self::Slow => "slow",
            Self::Weak => "weak",
            Self::Release => "release",
            Self::Entry => "entry",
            Self::Session(guarantees) => guarantees.name(),
            Self::Eventual => "eventual",
            Self::KAtomic(_) => "k-atomic",
            Self::DeltaAtomic(_) | Self::DeltaAtomicAsWritten { .. } => "delta-atomic",
            Self::Regular => "regular",
            Self::Safe => "safe",
            Self::Isolation(level) => level.name(),
            Self::StrictLinearizable => "strict-linearizable",
            Self::PersistentAtomic => "persistent-atomic",
            Self::RecoverableLinearizable => "recoverable-linearizable",
            Self::TransientAtomic => "transient-atomic",
            Self::DurableLinearizable => "durable-linearizable",
            Self::BufferedDurableLinearizable => "buffered-durable-linearizable",
            Self::Protocol(all) => {
                all.iter().find(|&one| all == one.into()).map_or("promises", Promise::name)
            }
        }
    }

    /// Every isolation level, stronger before weaker: the models of transactions.
    pub fn levels() -> impl ExactSizeIterator<Item = Self> + Clone {
        Level::ALL.iter().map(|&level| Self::Isolation(level))
    }

    /// The model of that name or synonym. A set of guarantees is their names joined by `+`, and a bound follows `=`.
    ///
    /// # Examples
    /// ```
    /// use tribunal_checker::model::{Guarantees, Model};
    ///
    /// assert_eq!(Model::from_name("causal"), Some(Model::Causal));
    /// assert_eq!(Model::from_name("pram"), Some(Model::Fifo));
    /// let both = Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES;
    /// assert_eq!(Model::from_name("monotonic-reads+read-your-writes"), Some(Model::Session(both)));
    /// assert_eq!(Model::from_name("client-centric"), Some(Model::Session(Guarantees::ALL)));
    /// assert_eq!(Model::from_name("delta-atomic=50"), Some(Model::DeltaAtomic(Some(50))));
    /// assert_eq!(Model::from_name("SI").unwrap().name(), "snapshot-isolation");
    /// // A short name of both kinds means the model of single operations where it is in small letters.
    /// assert_eq!(Model::from_name("rc"), Some(Model::Release));
    /// assert_eq!(Model::from_name("RC").unwrap().name(), "read-committed");
    /// assert_eq!(Model::from_name("2-atomic").unwrap().to_string(), "k-atomic=2");
    /// ```
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        let squeezed = |name: &str| name.replace(['-', '_', ' '], "").to_lowercase();
        let all = || Self::NAMED.iter().chain(Self::RECOVERY).copied().chain(Self::levels());
        Self::from_exactly(name)
            .or_else(|| Self::from_exactly(&in_our_hand(name)))
            .or_else(|| all().find(|model| squeezed(model.name()) == squeezed(name)))
    }

    fn from_exactly(name: &str) -> Option<Self> {
        let named = Self::NAMED.iter().chain(Self::RECOVERY).copied().find(|model| model.name() == name);
        let synonym = || Self::SYNONYMS.iter().find(|(synonym, _)| *synonym == name).map(|&(_, model)| model);
        let set = || Guarantees::from_name(name).map(Self::Session);
        let level = || Level::from_name(name).map(Self::Isolation);
        named
            .or_else(synonym)
            .or_else(set)
            .or_else(|| staleness::bounded(name))
            .or_else(level)
            .or_else(|| Promises::from_name(name).map(Self::Protocol))
    }

    /// Whether it depends on time. Histories without times cannot be checked against it.
    #[must_use]
    pub fn needs_times(self) -> bool {
        matches!(self, Self::Strict | Self::Linearizable | Self::Eventual)
            || matches!(self, Self::Isolation(level) if level.needs_times())
            || self.is_stale_view()
            || self.is_one_writer()
            || self.is_recovery()
    }

    /// Whether it requires one view of everything, and so applies to any data type. The others apply to few.
    #[must_use]
    pub fn is_one_view(self) -> bool {
        matches!(self, Self::Strict | Self::Linearizable | Self::Sequential) || self.is_recovery()
    }

    /// Whether it is about systems that crash and recover: one of [`RECOVERY`](Self::RECOVERY).
    #[must_use]
    pub fn is_recovery(self) -> bool {
        matches!(
            self,
            Self::StrictLinearizable
                | Self::PersistentAtomic
                | Self::RecoverableLinearizable
                | Self::TransientAtomic
                | Self::DurableLinearizable
                | Self::BufferedDurableLinearizable
        )
    }

    /// Whether it lets a crash undo completed operations. Without a crash, that is durable linearizability.
    pub fn may_lose(self, history: &History) -> bool {
        self == Self::BufferedDurableLinearizable && history.crashes().next().is_some()
    }

    /// Whether its views respect real time, with an operation's interval as it was recorded: linearizable, and the models
    /// of systems that crash.
    #[must_use]
    pub fn is_in_real_time(self) -> bool {
        self == Self::Linearizable || self.is_recovery()
    }

    /// Whether it asks for one view of registers in which reads may be stale: k-atomic, delta-atomic.
    #[must_use]
    pub fn is_stale_view(self) -> bool {
        matches!(self, Self::KAtomic(_) | Self::DeltaAtomic(_) | Self::DeltaAtomicAsWritten { .. })
    }

    /// Whether it speaks only of updates and reads, so that it also applies to sets, lists and counters.
    #[must_use]
    pub fn is_replicated(self) -> bool {
        matches!(
            self,
            Self::Fifo | Self::Causal | Self::CausalWeak | Self::CausalConvergent | Self::Session(_)
        )
    }

    /// Whether it checks a transaction of one step as the operation of that step.
    #[must_use]
    pub fn takes_single_steps(self) -> bool {
        self.is_replicated() || self == Self::Eventual
    }

    /// Whether it is about registers that one process alone writes: regular, safe.
    #[must_use]
    pub fn is_one_writer(self) -> bool {
        matches!(self, Self::Regular | Self::Safe)
    }

    /// Whether it uses synchronisation operations. The other models ignore them.
    #[must_use]
    pub fn is_synchronised(self) -> bool {
        matches!(self, Self::Weak | Self::Release | Self::Entry)
    }
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Protocol(promises) => promises.fmt(f),
            Self::KAtomic(Some(k)) => write!(f, "{}={k}", self.name()),
            Self::DeltaAtomic(Some(delta)) => write!(f, "{}={delta}", self.name()),
            &Self::DeltaAtomicAsWritten { billionths, has_unit } => {
                write!(f, "{}={}", self.name(), staleness::spelled(billionths, has_unit))
            }
            _ => f.write_str(self.name()),
        }
    }
}

/// Converts a name as people write it, such as `Serializability` or `REPEATABLE READ`, to lower case with hyphens.
fn in_our_hand(name: &str) -> String {
    let mut ours = name.trim().to_lowercase().replace(['_', ' '], "-");
    for (theirs, own) in [("izability", "izable"), ("isability", "izable"), ("isable", "izable")] {
        if let Some(stem) = ours.strip_suffix(theirs) {
            ours = format!("{stem}{own}");
        }
    }
    for more in ["-consistency", "-consistent", "-isolation"] {
        let stem = ours.strip_suffix(more).filter(|stem| Model::from_exactly(stem).is_some());
        ours = stem.map_or(ours.clone(), str::to_owned);
    }
    ours
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_means_one_model() {
        for &model in Model::NAMED {
            assert_eq!(Model::from_name(model.name()), Some(model));
        }
        for model in Model::levels().chain(Model::RECOVERY.iter().copied()) {
            assert_eq!(Model::from_name(model.name()), Some(model));
        }
        for (synonym, level) in Level::synonyms() {
            assert_eq!(Model::from_name(synonym), Some(Model::Isolation(level)), "{synonym}");
        }
        for &(synonym, model) in Model::SYNONYMS {
            assert_eq!(Model::from_name(synonym), Some(model));
            assert!(Guarantees::from_name(synonym).is_none(), "{synonym}");
        }
        let mut names: Vec<&str> =
            Model::NAMED.iter().chain(Model::RECOVERY).map(|model| model.name()).collect();
        names.extend(Model::SYNONYMS.iter().map(|(synonym, _)| *synonym));
        let all = names.len();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), all, "{names:?}");
    }
}
