//! The common isolation levels as constants. [`Model::from_name`] has all of them.

use super::Model;
use tribunal_transactions::level::{Isolation, Level, Strength};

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
