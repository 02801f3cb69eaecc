//! The session guarantees and the common isolation levels as constants. [`Model::from_name`] has all models.

use super::{Guarantees, Model};
use tribunal_transactions::level::{Isolation, Level, Strength};

impl Model {
    /// All four session guarantees.
    pub const CLIENT_CENTRIC: Self = Self::Session(Guarantees::ALL);
    /// A client sees its own earlier writes.
    pub const READ_YOUR_WRITES: Self = Self::Session(Guarantees::READ_YOUR_WRITES);
    /// A client never sees an older state than it has seen before.
    pub const MONOTONIC_READS: Self = Self::Session(Guarantees::MONOTONIC_READS);
    /// The writes of a client take effect in their order.
    pub const MONOTONIC_WRITES: Self = Self::Session(Guarantees::MONOTONIC_WRITES);
    /// A write takes effect after the writes that its client had read.
    pub const WRITES_FOLLOW_READS: Self = Self::Session(Guarantees::WRITES_FOLLOW_READS);
}

macro_rules! levels {
    ($($name:ident = $isolation:ident, $strength:ident;)+) => {
        impl Model {
            $(
                /// The isolation level of this name.
                pub const $name: Self = Self::Isolation(Level::new(Isolation::$isolation, Strength::$strength));
            )+
        }

        #[test]
        fn each_constant_is_the_model_of_its_name() {
            $(assert_eq!(Model::$name.name(), stringify!($name).to_lowercase().replace('_', "-"));)+
        }
    };
}

levels! {
    READ_UNCOMMITTED = ReadUncommitted, Free;
    READ_COMMITTED = ReadCommitted, Free;
    CURSOR_STABILITY = CursorStability, Free;
    MONOTONIC_ATOMIC_VIEW = MonotonicAtomicView, Free;
    READ_ATOMIC = ReadAtomic, Free;
    TRANSACTIONAL_CAUSAL = TransactionalCausal, Session;
    PARALLEL_SNAPSHOT_ISOLATION = ParallelSnapshot, Free;
    PREFIX_CONSISTENCY = PrefixConsistency, Free;
    SNAPSHOT_ISOLATION = Snapshot, Free;
    STRONG_SESSION_SNAPSHOT_ISOLATION = Snapshot, Session;
    STRONG_SNAPSHOT_ISOLATION = Snapshot, RealTime;
    REPEATABLE_READ = RepeatableRead, Free;
    SERIALIZABLE = Serializable, Free;
    STRONG_SESSION_SERIALIZABLE = Serializable, Session;
    STRICT_SERIALIZABLE = Serializable, RealTime;
}
