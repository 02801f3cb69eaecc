//! A queue of fixed capacity that starts empty.

use super::field;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// A first-in, first-out queue that rejects a value only when it is full, such as a ring buffer. No call waits. For a queue that
/// blocks, use [`Channel`](super::Channel).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BoundedQueue<T> {
    capacity: usize,
    pub(crate) has_len: bool,
    value: PhantomData<fn() -> T>,
}

impl<T> BoundedQueue<T> {
    /// An empty queue that holds this many values.
    #[must_use]
    pub fn new(capacity: usize) -> Self {
        Self { capacity, has_len: false, value: PhantomData }
    }

    /// Lets the driver generate `Len` and `IsEmpty`, too. Few crates promise that they are linearizable.
    #[must_use]
    pub fn with_len(self) -> Self {
        Self { has_len: true, ..self }
    }
}

/// An operation of [`BoundedQueue`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case", bound(deserialize = "T: Deserialize<'de>"))]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum BoundedQueueOp<T> {
    /// Returns `Pushed` or `Full`.
    Push {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
    /// Returns `Popped` or `Empty`.
    Pop,
    /// Returns `Len`.
    Len,
    /// Returns `IsEmpty`.
    IsEmpty,
}

/// A result of [`BoundedQueue`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BoundedQueueRet<T> {
    /// The queue took the value.
    Pushed,
    /// The oldest value.
    Popped(T),
    /// There is no room.
    Full,
    /// There is no value.
    Empty,
    /// The number of values.
    Len(usize),
    /// Whether there is no value.
    IsEmpty(bool),
}

impl<T: Clone> BoundedQueue<T> {
    fn apply(&self, values: &mut VecDeque<T>, op: &BoundedQueueOp<T>) -> BoundedQueueRet<T> {
        match op {
            BoundedQueueOp::Push { .. } if values.len() >= self.capacity => BoundedQueueRet::Full,
            BoundedQueueOp::Push { value } => {
                values.push_back(value.clone());
                BoundedQueueRet::Pushed
            }
            BoundedQueueOp::Pop => values.pop_front().map_or(BoundedQueueRet::Empty, BoundedQueueRet::Popped),
            BoundedQueueOp::Len => BoundedQueueRet::Len(values.len()),
            BoundedQueueOp::IsEmpty => BoundedQueueRet::IsEmpty(values.is_empty()),
        }
    }
}

impl<T: Clone + Eq + Hash + Debug + Send + Sync> SequentialSpec for BoundedQueue<T> {
    type State = VecDeque<T>;
    type Op = BoundedQueueOp<T>;
    type Ret = BoundedQueueRet<T>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Other("bounded-queue"))
    }

    fn initial(&self) -> VecDeque<T> {
        VecDeque::new()
    }

    fn step(&self, state: &VecDeque<T>, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<VecDeque<T>>) {
        let mut after = state.clone();
        let result = self.apply(&mut after, op);
        next.extend(ret.is_none_or(|ret| *ret == result).then_some(after));
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        matches!(op, BoundedQueueOp::Len | BoundedQueueOp::IsEmpty)
            || matches!(ret, Some(BoundedQueueRet::Full | BoundedQueueRet::Empty))
    }

    fn explain(&self, state: &VecDeque<T>, op: &Self::Op, _: Option<&Self::Ret>) -> Option<String> {
        Some(super::would_return(Some(self.apply(&mut state.clone(), op))))
    }

    fn state_bytes(&self, state: &VecDeque<T>) -> usize {
        size_of::<VecDeque<T>>() + state.len() * size_of::<T>()
    }
}
