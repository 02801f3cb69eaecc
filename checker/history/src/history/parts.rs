//! The parts that a history shares with its builder, and the list of their fields.
//!
//! Each field of a part is also a variant of [`HistoryField`]. Derivations and writers match on that without a wildcard, so a new
//! field does not compile until each of them has decided whether it keeps the field.

use super::custom::Defined;
use super::event::Stamps;
use super::impossible::Impossible;
use super::lines::Lines;
use super::machines::ClockError;
use super::names::Names;
use super::provenance::Provenance;
use super::ranks::Ranks;
use super::versions::VersionColumn;
use super::{
    Clock, Drain, Files, History, KeyId, LockId, MadeUpTimes, OpId, OperationLevel, ReplicaId, Value, Values,
};
use rustc_hash::FxHashMap;
use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) trait Part {
    /// Replaces some fields with those of `source`.
    fn take_from(&mut self, source: &Self, takes: impl Fn(HistoryField) -> bool);

    fn is_empty(&self) -> bool;
}

macro_rules! parts {
    (
        $($(#[$about:meta])* $member:ident: $part:ident {
            $($(#[$more:meta])* $field:ident: $type:ty => $variant:ident, $words:literal;)+
        })+
        @others { $($other:ident, $other_words:literal, $has:expr;)+ }
    ) => {
        $(
            $(#[$about])*
            #[derive(Clone, Default, Debug)]
            pub(super) struct $part {
                $(#[doc = $words] $(#[$more])* pub(super) $field: $type,)+
            }

            impl Part for $part {
                #[inline]
                fn take_from(&mut self, source: &Self, takes: impl Fn(HistoryField) -> bool) {
                    $(if takes(HistoryField::$variant) {
                        self.$field.clone_from(&source.$field);
                    })+
                }

                #[inline]
                fn is_empty(&self) -> bool {
                    $(self.$field.is_empty())&&+
                }
            }
        )+

        /// Something that a history may hold beside the processes, functions, values, outcomes and times of its operations.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum HistoryField {
            $($(#[doc = $words] $variant,)+)+
            $(#[doc = $other_words] $other,)+
        }

        impl HistoryField {
            pub const ALL: &[Self] = &[$($(Self::$variant,)+)+ $(Self::$other,)+];

            /// The words for it in a message, such as "replicas".
            pub fn words(self) -> &'static str {
                match self {
                    $($(Self::$variant => $words,)+)+
                    $(Self::$other => $other_words,)+
                }
            }

            /// Whether a history has anything in this field.
            pub fn is_in(self, history: &History) -> bool {
                match self {
                    $($(Self::$variant => !history.$member.$field.is_empty(),)+)+
                    $(Self::$other => $has(history),)+
                }
            }
        }
    };
}

parts! {
    /// The facts of the whole run. Only the doubts and the attached recordings refer to operations by their ids.
    run: Run {
        name: String => Name, "the name of a history";
        spec: Option<Box<str>> => Spec, "the data type";
        custom: Option<Defined> => CustomType, "the spec of a user-defined type";
        provenance: Option<Arc<Provenance>> => RunSettings, "the settings of a run";
        files: Option<Arc<Files>> => Sources, "the names of joined files";
        /// For the line of a request that was sent again: the lines of its later attempts.
        retries: Option<Arc<BTreeMap<u64, Vec<u64>>>> => Retries, "the lines of retries";
        /// The recorded time of each instant, where instants are places in a list of events that has a clock too.
        clock: Option<Arc<Vec<i64>>> => EventTimes, "both the order and the times of events";
        /// Its instants are places in a list of events that has no times.
        counts_events: bool => CountsEvents, "events without times";
        written: Clock => TimeNotation, "the notation of the times";
        /// The nanoseconds in one unit of the written times, if the recording says so.
        time_unit: Option<i64> => TimeUnit, "the unit of the times";
        /// The resolution of the written times, if the reader has widened calls by it.
        widened_by: Option<i64> => Resolution, "the resolution of the times";
        made_up_times: Option<MadeUpTimes> => MadeUp, "which times were not recorded";
        clock_error: ClockError => Skew, "a clock error";
        /// The calls are in [lanes](super::lanes).
        has_lanes: bool => Lanes, "overlapping calls of one client";
        /// Each operation has a process of its own.
        lacks_clients: bool => NoClients, "operations without clients";
        /// How many results were left out for that reason.
        excused: Option<usize> => Excerpt, "the mark of an excerpt";
        versions_skip: bool => SparseVersions, "that versions may skip numbers";
        /// Each write with a version has happened, and no read with a version returned any other write.
        are_versions_supposed: bool => SupposedVersions, "supposed versions";
        /// It belongs to the versions, so whatever keeps these must keep it.
        version_ranks: Option<Arc<Ranks>> => RankedVersions, "versions that are not plain integers";
        /// It belongs to the results in the same way.
        fence_ranks: Option<Arc<Ranks>> => RankedFences, "fencing tokens that are not plain integers";
        /// No verdict of the engine depends on them.
        doubts: Option<Arc<dyn Any + Send + Sync>> => Doubts, "the assumptions of the parser";
        /// It has the same operations, with the same ids.
        original: Option<History> => Original, "the history that it was rewritten from";
        /// The operations here stand for its answers.
        store: Option<Arc<tribunal_versions::History>> => Store, "the revisions of a store";
        /// The operations here stand for its answers.
        log: Option<Arc<tribunal_versions::log::Log>> => Offsets, "the offsets of a log";
        /// The operations here stand for its answers.
        stream: Option<Arc<tribunal_versions::stream::Stream>> => Stream, "the tails of a stream";
        /// Or a schedule. The operations here stand for its events or transactions.
        protocol: Option<Arc<tribunal_protocols::Log>> => Protocol, "the log of a protocol";
    }

    /// What the header says about keys.
    header: Header {
        initial: Value => Initial, "an initial value";
        initial_of: FxHashMap<KeyId, Value> => InitialOf, "initial values of single keys";
        guards: FxHashMap<KeyId, LockId> => Guards, "the locks that guard keys";
        /// For each key, the operations that made its versions.
        orders: FxHashMap<KeyId, Vec<OpId>> => VersionOrders, "the store's order of versions";
    }

    /// The optional columns, by operation.
    details: Details {
        lines: Lines => LineNumbers, "line numbers";
        replica_of: FxHashMap<OpId, ReplicaId> => Replicas, "replicas";
        stamps: Stamps => LogicalTimes, "vector clocks and timestamps";
        hint_of: FxHashMap<OpId, i64> => Hints, "hints";
        returned_of: FxHashMap<OpId, Value> => Results, "sums and fencing tokens";
        until_of: FxHashMap<OpId, i64> => Deadlines, "leases";
        /// For each operation that ends a lease, the operation that was given the lease.
        lease_of: FxHashMap<OpId, OpId> => LeaseEnds, "the ends of leases";
        /// Only those below linearizable.
        level_of: FxHashMap<OpId, OperationLevel> => Levels, "the levels of operations";
        version_of: VersionColumn => Versions, "versions";
        /// They are no evidence any more.
        settled_versions: VersionColumn => SettledVersions, "versions that have replaced the times";
        impossible: Impossible => Impossibilities, "the outcome `impossible`";
        /// Writes that leave their keys without a value.
        deletes: Vec<OpId> => Deletes, "deletes";
        drains: Vec<Drain> => Drains, "drains";
        /// The last instant at which each can have taken effect.
        latest: FxHashMap<OpId, i64> => CutOff, "operations that a crash has ended";
    }

    @others {
        Crashes, "crashes", |history: &History| history.crashes().next().is_some();
        Annotations, "annotations", |history: &History| history.crashes().count() < history.events.len();
        ReplicaLogs, "the logs of replicas", |history: &History| !history.logs.is_empty();
        SessionOrder, "the order of each process", |history: &History| !history.is_empty();
    }
}

/// The tables that give ids their names. A derived history fills its own with what it uses.
#[derive(Clone, Default, Debug)]
pub(super) struct Dictionary {
    pub(super) values: Values,
    pub(super) processes: Names,
    pub(super) keys: Names,
    pub(super) locks: Names,
    pub(super) replicas: Names,
}

/// `is_empty` for the fields that are no collections.
trait Unset {
    fn is_empty(&self) -> bool;
}

impl<T> Unset for Option<T> {
    fn is_empty(&self) -> bool {
        self.is_none()
    }
}

impl<T: Plain> Unset for T {
    fn is_empty(&self) -> bool {
        *self == T::default()
    }
}

trait Plain: Default + PartialEq {}
impl Plain for bool {}
impl Plain for Value {}
impl Plain for Clock {}
impl Plain for ClockError {}
