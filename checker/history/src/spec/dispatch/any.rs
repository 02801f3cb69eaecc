//! One Rust type for all data types, for code that is not worth compiling for each of them.
//!
//! [`SpecKind::object`](super::SpecKind::object) and [`SpecKind::operation`](super::SpecKind::operation) make them. A step costs a branch
//! and an allocation more than that of the data type itself.

use crate::spec::{
    AppendList, Cells, Counter, Custom, MultiRegister, Named, PriorityQueue, Queue, RecordedSpec, Register,
    SequentialSpec, Set, Stack,
};

/// One variant per data type, for the specification and for its states, operations and results.
macro_rules! any {
    ($($type:ident),+) => {
        /// The specification of one object.
        pub enum AnySpec {
            $($type($type),)+
        }

        /// What it remembers.
        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        pub enum AnyState {
            $($type(<$type as SequentialSpec>::State),)+
        }

        /// An operation on it, with its result, if that was recorded.
        #[derive(PartialEq, Eq, Hash)]
        pub enum AnyOp {
            $($type(<$type as SequentialSpec>::Op, Option<<$type as SequentialSpec>::Ret>),)+
        }

        impl AnySpec {
            /// As [`SequentialSpec::initial`].
            pub fn initial(&self) -> AnyState {
                match self { $(Self::$type(spec) => AnyState::$type(spec.initial()),)+ }
            }

            /// As [`SequentialSpec::step`].
            pub fn step(&self, state: &AnyState, op: &AnyOp, next: &mut Vec<AnyState>) {
                match (self, state, op) {
                    $((Self::$type(spec), AnyState::$type(state), AnyOp::$type(op, ret)) => {
                        let mut after = Vec::new();
                        spec.step(state, op, ret.as_ref(), &mut after);
                        next.extend(after.into_iter().map(AnyState::$type));
                    })+
                    _ => unreachable!("{MIXED}"),
                }
            }

            /// As [`SequentialSpec::observes`].
            pub fn observes(&self, op: &AnyOp) -> bool {
                match (self, op) {
                    $((Self::$type(spec), AnyOp::$type(op, ret)) => spec.observes(op, ret.as_ref()),)+
                    _ => unreachable!("{MIXED}"),
                }
            }

            /// As [`SequentialSpec::focus`].
            pub fn focus(&self, state: &AnyState, op: &AnyOp) -> Option<AnyState> {
                match (self, state, op) {
                    $((Self::$type(spec), AnyState::$type(state), AnyOp::$type(op, _)) => {
                        spec.focus(state, op).map(AnyState::$type)
                    })+
                    _ => unreachable!("{MIXED}"),
                }
            }

            /// As [`RecordedSpec::part`].
            pub fn part(&self, op: &AnyOp) -> Option<u64> {
                match (self, op) {
                    $((Self::$type(spec), AnyOp::$type(op, ret)) => spec.part(op, ret.as_ref()),)+
                    _ => unreachable!("{MIXED}"),
                }
            }

            /// As [`RecordedSpec::is_lost`].
            pub fn is_lost(&self, state: &AnyState, left: &mut dyn Iterator<Item = &AnyOp>) -> bool {
                match (self, state) {
                    $((Self::$type(spec), AnyState::$type(state)) => {
                        let own = |op| match op {
                            &AnyOp::$type(ref op, ref ret) => (op, ret.as_ref()),
                            _ => unreachable!("{MIXED}"),
                        };
                        spec.is_lost(state, &mut left.map(own))
                    })+
                    _ => unreachable!("{MIXED}"),
                }
            }

            /// As [`SequentialSpec::state_bytes`].
            pub fn state_bytes(&self, state: &AnyState) -> usize {
                match (self, state) {
                    $((Self::$type(spec), AnyState::$type(state)) => {
                        size_of::<AnyState>() + spec.state_bytes(state)
                    })+
                    _ => unreachable!("{MIXED}"),
                }
            }
        }
    };
}

const MIXED: &str = "an object has the states and operations of its data type";

any!(AppendList, Cells, Counter, Custom, MultiRegister, Named, PriorityQueue, Queue, Register, Set, Stack);
