//! Queues, stacks and priority queues that start empty. Putting a value in returns `None`, and taking one returns it.

use super::field;
use super::names::Names;
use crate::Function;
use serde::{Deserialize, Serialize};
use std::any::type_name;
use std::collections::VecDeque;
use std::fmt::{self, Debug};
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInCall, BuiltInCalls, BuiltInType, SequentialSpec, SpecKind};

/// The containers differ in their names, in where a value goes, and in how values are named. Each takes from the front.
macro_rules! container {
    (
        $(#[$doc:meta])* $spec:ident, $op:ident, $put:ident, $take:ident, $bound:path,
        place: |$state:ident, $value:ident| $place:expr, names: |$values:ident| $names:expr,
        built_in: $built_in:expr $(, ranks: $ranks:path)?
    ) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub struct $spec<T>(PhantomData<fn() -> T>);

        impl<T> $spec<T> {
            /// An empty one.
            #[must_use]
            pub fn new() -> Self {
                Self(PhantomData)
            }
        }

        impl<T> Default for $spec<T> {
            fn default() -> Self {
                Self::new()
            }
        }

        #[doc = concat!("An operation of [`", stringify!($spec), "`].")]
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
        #[serde(tag = "f", rename_all = "lowercase", bound(deserialize = "T: Deserialize<'de>"))]
        pub enum $op<T> {
            /// Puts a value in, and returns `None`.
            $put {
                /// The value.
                #[serde(deserialize_with = "field::read")]
                value: T,
            },
            /// Takes a value, or returns `None` if there is none.
            $take,
        }

        impl<T: Debug> Debug for $op<T> {
            /// Short, for messages.
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    Self::$put { value } if super::wants_code(f) => {
                        f.debug_struct(stringify!($put)).field("value", value).finish()
                    }
                    Self::$put { value } => f.debug_tuple(stringify!($put)).field(value).finish(),
                    Self::$take => f.write_str(stringify!($take)),
                }
            }
        }

        impl<T: Clone + $bound + Hash + Debug + Send + Sync> SequentialSpec for $spec<T> {
            type State = VecDeque<T>;
            type Op = $op<T>;
            type Ret = Option<T>;

            fn built_in_type() -> Option<BuiltInType> {
                Some($built_in)
            }

            fn initial(&self) -> VecDeque<T> {
                VecDeque::new()
            }

            fn step(&self, $state: &VecDeque<T>, op: &$op<T>, ret: Option<&Option<T>>, next: &mut Vec<VecDeque<T>>) {
                let mut after = $state.clone();
                let result = match op {
                    $op::$put { value: $value } => {
                        after.insert($place, $value.clone());
                        None
                    }
                    $op::$take => after.pop_front(),
                };
                next.extend(ret.is_none_or(|ret| *ret == result).then_some(after));
            }

            fn explain(&self, state: &VecDeque<T>, op: &$op<T>, _: Option<&Option<T>>) -> Option<String> {
                Some(format!("it would return {:?}", state.front().filter(|_| *op == $op::$take)))
            }

            fn built_in(&self, calls: &[(&$op<T>, Option<&Option<T>>)]) -> Option<BuiltInCalls> {
                let $values = calls.iter().filter_map(|&(op, ret)| match op {
                    $op::$put { value } => Some(value),
                    $op::$take => ret?.as_ref(),
                });
                let mut names = $names;

                let calls = calls.iter().map(|&(op, ret)| match (op, ret) {
                    ($op::$put { value }, None | Some(None)) => Some(BuiltInCall::new(Function::$put, Some(names.of(value)))),
                    ($op::$put { .. }, Some(Some(_))) => None,
                    ($op::$take, _) => Some(BuiltInCall::new(Function::$take, ret.map(|ret| names.of_option(ret.as_ref())))),
                });
                Some((SpecKind::$spec, calls.collect::<Option<_>>()?))
            }

            $(fn ranks(calls: &[(&$op<T>, Option<&Option<T>>)]) -> Vec<Option<i64>> {
                $ranks(calls)
            })?
        }
    };
}

container! {
    /// A queue: first in, first out.
    Queue, QueueOp, Enqueue, Dequeue, Eq,
    place: |state, value| state.len(), names: |_values| Names::new(),
    built_in: BuiltInType::Queue
}

container! {
    /// A stack: last in, first out.
    Stack, StackOp, Push, Pop, Eq,
    place: |state, value| 0, names: |_values| Names::new(),
    built_in: BuiltInType::Stack
}

container! {
    /// A priority queue: the greatest value comes out first.
    PriorityQueue, PriorityQueueOp, Insert, Poll, Ord,
    place: |state, value| state.partition_point(|other| other > value),
    names: |values| Names::ordered(values),
    built_in: priority_queue_of::<T>(), ranks: ranks
}

/// JSON shows the order of integers only. `Reverse<u32>` is written as a plain number too.
fn priority_queue_of<T>() -> BuiltInType {
    let integers = ["u8", "u16", "u32", "u64", "usize", "i8", "i16", "i32", "i64", "isize"];
    if integers.contains(&type_name::<T>()) { BuiltInType::PriorityQueue } else { BuiltInType::RankedQueue }
}

fn ranks<T: Ord>(calls: &[(&PriorityQueueOp<T>, Option<&Option<T>>)]) -> Vec<Option<i64>> {
    if priority_queue_of::<T>() != BuiltInType::RankedQueue {
        return Vec::new();
    }
    let values = Vec::from_iter(calls.iter().map(|&(op, ret)| match op {
        PriorityQueueOp::Insert { value } => Some(value),
        PriorityQueueOp::Poll => ret?.as_ref(),
    }));

    let mut ascending = Vec::from_iter(values.iter().flatten());
    ascending.sort_unstable();
    ascending.dedup();
    values.iter().map(|value| Some(ascending.binary_search(&value.as_ref()?).ok()? as i64)).collect()
}
