//! Evidence for a verdict that someone else can check without trusting the engine.
//!
//! All evidence uses operation ids. An `info` operation appears everywhere in a certificate (it happened) or nowhere.

mod cases;
pub mod json;
pub mod rules;
mod visibility;

pub use cases::{Assumption, Branch};
pub use visibility::{UpdateOrder, Visibility};

use crate::history::{History, KeyId, OpId, ProcessId};
use crate::isolation::{CoreCheck, Refuted, Witnessed, has_transactions};
use crate::model::Model;
use crate::spec::SpecKind;
use tribunal_base::sort::Sort;

/// A core of at most this many operations can be checked by enumerating orders. Larger cores are marked as exhausted.
pub const ENUMERABLE: usize = 12;

/// Evidence for either verdict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Certificate {
    /// The history satisfies the model.
    Witness(Witness),
    /// It does not.
    Refutation(Refutation),
}

/// What a read or cas reads from: the read, and the write (`None`: the initial value).
pub type ReadsFrom = Vec<(OpId, Option<OpId>)>;

/// Evidence of consistency.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Witness {
    /// One view of all operations: strict, linearizable, sequential.
    View(Vec<OpId>),
    /// A view for each key, process, or both: linearizable and strict by key; fifo, processor, cache, slow.
    Views(Vec<View>),
    /// causal: a view for each process, all with the same reads-from.
    Causal {
        /// The views.
        views: Vec<View>,
        /// Every read and cas.
        reads_from: ReadsFrom,
    },
    /// causal-weak, regular, safe.
    ReadsFrom(ReadsFrom),
    /// causal-convergent, and the client-centric guarantees.
    Arbitrated {
        /// Every read and cas.
        reads_from: ReadsFrom,
        /// Every write and cas that happened, once.
        arbitration: Vec<OpId>,
    },
    /// weak, release, entry.
    Synchronised {
        /// All synchronisation operations.
        sync_order: Vec<OpId>,
        /// Every read and cas.
        reads_from: ReadsFrom,
        /// The writes to each key that happened.
        arbitration: Vec<Vec<OpId>>,
    },
    /// eventual: the final reads.
    FinalReads(Vec<OpId>),
    /// k-atomic and delta-atomic: views, by key or of everything, that keep a bound.
    Stale {
        /// The views.
        views: Vec<View>,
        /// The bound.
        bound: Staleness,
    },
    /// The witness would have millions of entries, so it is not written.
    Omitted,
    /// The guarantees were checked on recorded replica logs. Nothing has to be searched for: the logs are the evidence.
    Logs,
    /// Isolation levels: a commit order, and who read from whom.
    Transactions(Witnessed),
    /// buffered-durable-linearizable: one view, and the operations that each crash undid.
    Recovered {
        /// All operations that took effect, including lost ones.
        view: Vec<OpId>,
        /// In the order of time.
        crashes: Vec<Recovery>,
    },
    /// For histories whose vector clocks matter: a witness of the [encoded](crate::model::clocks::encode) history.
    Clocked {
        /// The model for which it was encoded.
        model: Model,
        /// The witness.
        encoded: Box<Witness>,
    },
    /// fifo and causal without cas, where whole views would be too long: one order, and the stretch of it that each process
    /// reorders. A process's view is that order with its stretch replaced, without the reads of other processes.
    Windows {
        /// Every read and write that happened.
        order: Vec<OpId>,
        /// For each process that reads, a permutation of a stretch of `order` that has all its reads.
        views: Vec<View>,
        /// Every read.
        reads_from: ReadsFrom,
    },
    /// fifo, the causal models and the client-centric guarantees, on sets, lists and counters.
    Visibility(Visibility),
}

/// The operations that a crash undid.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Recovery {
    /// How many operations of the view come before the crash.
    pub after: usize,
    /// The store fell back to its state after this many operations of the view. Equal to `after` if nothing was lost.
    pub back_to: usize,
}

/// How stale reads are, at most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Staleness {
    /// Each read returns one of the last k writes, where k is this number (1 or more). The initial value counts as the first
    /// write.
    Versions(u32),
    /// Reads are as fresh as if each had started this much earlier, on the history's clock.
    Time(u64),
}

/// A legal total order of some operations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct View {
    /// The process of the view, if views are by process.
    pub process: Option<ProcessId>,
    /// The key of the view, if views are by key.
    pub key: Option<KeyId>,
    /// The operations in order.
    pub order: Vec<OpId>,
}

/// Evidence of violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Refutation {
    /// Forced orders that form a cycle.
    Cycle {
        /// The cycle: the `to` of each edge is the `from` of the next, and of the last that of the first.
        edges: Vec<Edge>,
        /// Forced orders that the derivations in the cycle use. Each is derived only from earlier ones. Often empty.
        lemmas: Vec<Edge>,
    },
    /// A one-step violation.
    OneStep {
        /// Which rule.
        kind: OneStep,
        /// The read (or other observer) that breaks it.
        read: OpId,
        /// The other operations involved, in the order in which the rule names them.
        with: Vec<OpId>,
    },
    /// A sub-history that violates the model by itself. Adding the other operations back cannot repair it.
    Core {
        /// The operations of the sub-history.
        operations: Vec<OpId>,
        /// The operations among them whose results are cut off, as in a prefix of the history.
        pending: Vec<OpId>,
        /// The operation that cannot be placed.
        stuck: Option<OpId>,
        /// The longest order of operations that was reached.
        longest: Vec<OpId>,
        /// The search was complete, but the sub-history is too large to be checked by enumeration.
        exhausted: bool,
    },
    /// Isolation levels: transactions that no commit order explains.
    Transactions(Refuted),
    /// Answers of a versioned store that contradict one another.
    Versions {
        /// The operations, starting with the one that does not fit. Empty if watchers alone show the violation.
        operations: Vec<OpId>,
        /// The revision at which the violation shows.
        revision: i64,
        /// One sentence, without its full stop, that names the operation, the revision and the key.
        text: Box<str>,
    },
    /// A promise of a protocol is broken.
    Promise {
        /// How it is broken.
        violation: tribunal_protocols::Violation,
        /// The operations of its events, starting with the one that does not fit.
        operations: Vec<OpId>,
    },
    /// For violations that only vector clocks show: a refutation of the [encoded](crate::model::clocks::encode) history.
    Clocked {
        /// The model for which it was encoded.
        model: Model,
        /// The refutation.
        encoded: Box<Refutation>,
        /// The recorded operations that it names, ascending.
        operations: Vec<OpId>,
    },
    /// A cycle for each possibility that the history leaves open. Branches that share their first assumptions stand together.
    Cases(Vec<Branch>),
}

#[doc(hidden)]
impl Refutation {
    /// The core model that it is about, if it refutes an isolation level through one.
    #[doc(hidden)]
    #[must_use]
    pub fn core_check(&self, history: &History, model: Model, spec: SpecKind) -> Option<CoreCheck> {
        let Model::Isolation(level) = model.on(history) else { return None };
        match self {
            Self::Transactions(_) => None,
            // Versions can contradict each other in any transactions, also in those that linearizable checks as a level.
            Self::Versions { .. } if has_transactions(history) && level.of_items() == CoreCheck::STRICT => {
                Some(CoreCheck { model: Model::Linearizable, spec, level })
            }
            _ => CoreCheck::all(history, spec).into_iter().find(|check| check.refutes(history, level)),
        }
    }

    /// Turns a refutation of the encoded history into a refutation of the history itself.
    #[must_use]
    pub fn clocked(self, history: &History, model: Model) -> Self {
        let operations = self.named().into_iter().filter(|op| op.index() < history.len()).collect();
        Self::Clocked { model, encoded: Box::new(self), operations }
    }

    /// Operations that violate the model by themselves.
    pub fn core(operations: Vec<OpId>, exhausted: bool) -> Self {
        Self::Core { operations, pending: Vec::new(), stuck: None, longest: Vec::new(), exhausted }
    }

    /// The same refutation with other ids.
    pub fn renamed(&self, name: &dyn Fn(OpId) -> OpId) -> Self {
        let all = |ops: &[OpId]| -> Vec<OpId> { ops.iter().map(|&op| name(op)).collect() };
        let edge = |edge: &Edge| {
            let why = match &edge.why {
                Why::Derived { rule, because } => Why::Derived { rule, because: all(because) },
                why => why.clone(),
            };
            Edge { from: name(edge.from), to: name(edge.to), why }
        };
        match self {
            Self::Cycle { edges, lemmas } => Self::Cycle {
                edges: edges.iter().map(edge).collect(),
                lemmas: lemmas.iter().map(edge).collect(),
            },
            Self::Cases(branches) => {
                let branch = |Branch { given, edges, lemmas }: &Branch| Branch {
                    given: given.iter().map(|assumption| assumption.renamed(name)).collect(),
                    edges: edges.iter().map(edge).collect(),
                    lemmas: lemmas.iter().map(edge).collect(),
                };
                Self::Cases(branches.iter().map(branch).collect())
            }
            Self::OneStep { kind, read, with } => {
                Self::OneStep { kind: *kind, read: name(*read), with: all(with) }
            }
            Self::Core { operations, pending, stuck, longest, exhausted } => Self::Core {
                operations: all(operations),
                pending: all(pending),
                stuck: stuck.map(name),
                longest: all(longest),
                exhausted: *exhausted,
            },
            // Their numbers are valid in one history only.
            Self::Promise { operations, .. } | Self::Clocked { operations, .. } => {
                Self::core(all(operations), true)
            }
            Self::Transactions(refuted) => Self::Transactions(refuted.renamed(name)),
            Self::Versions { operations, revision, text } => {
                Self::Versions { operations: all(operations), revision: *revision, text: text.clone() }
            }
        }
    }

    /// The operations that it names, ascending.
    pub fn named(&self) -> Vec<OpId> {
        let mut ops: Vec<OpId> = Vec::new();
        match self {
            Self::Cycle { edges, lemmas } => ops.extend(edges.iter().chain(lemmas).flat_map(Edge::named)),
            Self::Cases(branches) => ops.extend(branches.iter().flat_map(Branch::named)),
            Self::OneStep { read, with, .. } => ops.extend(with.iter().chain([read])),
            Self::Core { operations, stuck, .. } => ops.extend(operations.iter().chain(stuck)),
            Self::Transactions(refuted) => ops = refuted.operations(),
            Self::Versions { operations, .. }
            | Self::Promise { operations, .. }
            | Self::Clocked { operations, .. } => ops.extend(operations),
        }
        ops.sort_by_rank();
        ops.dedup();
        ops
    }
}

/// The rules that one operation can break by itself.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OneStep {
    /// It read a value that nothing wrote.
    ThinAir,
    /// It read the initial value although a write to the key must come before it.
    StaleInitial,
    /// It read a value although a later one must come before it: reads-from, then the write between.
    StaleRead,
    /// Two final reads of a key differ, or a final read is of no written value.
    Diverged,
    /// A replica's log lacks a write that the guarantee demands, or has it out of order.
    MissingWrite,
    /// It read a value that is written only after it has ended: one such write.
    FutureRead,
    /// Whichever write it read from, more writes came between than the model allows. Names the writes that came between.
    Outdated,
    /// A final read of a set lacks an element that was added and never removed. Names the add, unless the element was there
    /// initially.
    Lost,
    /// A final read of a set shows an element that was removed. Names the removal.
    Returned,
    /// A list of a set's elements contains an element twice.
    Repeated,
    /// A final read of a counter is not a sum of the added amounts. In a weak model, a read is out of the bounds that the
    /// increments allow. It then names the earlier read of its process that the bounds start from, if there is one.
    WrongSum,
    /// A transaction read a value that differs from the one it had itself read or written there just before.
    Torn,
    /// The recorder found that no state of a correct store gives its response.
    Impossible,
    /// A register changed to the value that it found more often than the value was stored. Names the
    /// operations that show the changes, in their order, and then all stores that may have made one.
    UsedUp,
    /// No write can have the value and the version that it read. Names the write that it should have found, if there is one.
    WrongVersion,
    /// A cas was refused, but could only have seen the value that it expected. Names the latest writes that it had to see.
    Refused,
}

impl OneStep {
    /// All of them.
    pub const ALL: &[Self] = &[
        Self::ThinAir,
        Self::StaleInitial,
        Self::StaleRead,
        Self::Diverged,
        Self::MissingWrite,
        Self::FutureRead,
        Self::Outdated,
        Self::Lost,
        Self::Returned,
        Self::Repeated,
        Self::WrongSum,
        Self::Torn,
        Self::Impossible,
        Self::UsedUp,
        Self::WrongVersion,
        Self::Refused,
    ];

    /// The `kind` in the certificate.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::ThinAir => "thin-air",
            Self::StaleInitial => "stale-initial",
            Self::StaleRead => "stale-read",
            Self::Diverged => "diverged",
            Self::MissingWrite => "missing-write",
            Self::FutureRead => "future-read",
            Self::Outdated => "outdated",
            Self::Lost => "lost",
            Self::Returned => "returned",
            Self::Repeated => "repeated",
            Self::WrongSum => "wrong-sum",
            Self::Torn => "torn",
            Self::Impossible => "impossible",
            Self::UsedUp => "used-up",
            Self::WrongVersion => "wrong-version",
            Self::Refused => "refused",
        }
    }

    /// Whether values alone show the violation, without time or program order.
    #[must_use]
    pub fn is_timeless(self) -> bool {
        matches!(self, Self::ThinAir | Self::Torn | Self::Impossible)
    }

    /// Whether it counts operations throughout a history. The count is then the whole proof: the operations
    /// that it names lack the writes of the other values that they saw, so they are no counterexample.
    #[must_use]
    pub fn is_count(self) -> bool {
        self == Self::UsedUp
    }
}

/// A forced order between two operations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edge {
    /// The earlier one.
    pub from: OpId,
    /// The later one.
    pub to: OpId,
    /// Why.
    pub why: Why,
}

/// Why one operation must come before another.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Why {
    /// Same process, earlier in its program order.
    ProgramOrder,
    /// It ended before the other started.
    RealTime,
    /// The other reads what it wrote.
    ReadsFrom,
    /// Through a synchronisation (lock or sync).
    Sync,
    /// By a rule of the model from other forced orders.
    Derived {
        /// The rule's name, as the model's documentation gives it.
        rule: &'static str,
        /// The operations that the rule is applied to.
        because: Vec<OpId>,
    },
}
