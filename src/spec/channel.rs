//! A channel that starts empty and open.

use super::field;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// A first-in, first-out channel with blocking calls and `close`. Messages that were sent before it closed can still be received.
///
/// Without [`Close`](ChannelOp::Close) it is a blocking queue; see [`Driver::only`](crate::Driver::only).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Channel<T> {
    capacity: usize,
    is_oneshot: bool,
    pub(crate) has_len: bool,
    message: PhantomData<fn() -> T>,
}

impl<T> Channel<T> {
    /// A channel that is never full.
    #[must_use]
    pub fn unbounded() -> Self {
        Self::bounded(usize::MAX)
    }

    /// A channel that holds this many messages.
    ///
    /// # Panics
    /// If `capacity` is 0. In a rendezvous two calls take effect together, which no sequential spec describes.
    #[must_use]
    #[track_caller]
    pub fn bounded(capacity: usize) -> Self {
        assert!(capacity > 0, "the capacity must be at least 1: a rendezvous has no sequential spec");
        Self { capacity, is_oneshot: false, has_len: false, message: PhantomData }
    }

    /// A channel that its first message closes.
    #[must_use]
    pub fn oneshot() -> Self {
        Self { is_oneshot: true, ..Self::unbounded() }
    }

    /// Lets the driver generate `Len` and `IsEmpty`, too. Few crates promise that they are linearizable.
    #[must_use]
    pub fn with_len(self) -> Self {
        Self { has_len: true, ..self }
    }
}

/// An operation of [`Channel`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case", bound(deserialize = "T: Deserialize<'de>"))]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum ChannelOp<T> {
    /// Waits while the channel is full and open. Returns `Sent` or `Closed`.
    Send {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
    /// Returns `Sent`, `Full` or `Closed`.
    TrySend {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
    /// Waits while the channel is empty and open. Returns `Received` or `Closed`.
    Recv,
    /// Returns `Received`, `Empty` or `Closed`.
    TryRecv,
    /// Closes the channel, as dropping its last sender does. Returns `Closed`, also if it was closed before.
    Close,
    /// Returns `Len`.
    Len,
    /// Returns `IsEmpty`.
    IsEmpty,
}

/// A result of [`Channel`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelRet<T> {
    /// The channel took the message.
    Sent,
    /// The oldest message.
    Received(T),
    /// The channel is open, and has no room.
    Full,
    /// The channel is open, and has no message.
    Empty,
    /// The channel is closed. A receiver gets this only if no message is left.
    Closed,
    /// The number of messages.
    Len(usize),
    /// Whether there is no message.
    IsEmpty(bool),
}

/// The state of a [`Channel`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Buffer<T> {
    messages: VecDeque<T>,
    is_closed: bool,
}

impl<T: Clone> Channel<T> {
    /// Returns `None` if the call must wait.
    fn apply(&self, buffer: &mut Buffer<T>, op: &ChannelOp<T>) -> Option<ChannelRet<T>> {
        let Buffer { messages, is_closed } = buffer;
        let is_full = messages.len() >= self.capacity;

        Some(match op {
            ChannelOp::Send { .. } | ChannelOp::TrySend { .. } if *is_closed => ChannelRet::Closed,
            ChannelOp::Send { .. } if is_full => return None,
            ChannelOp::TrySend { .. } if is_full => ChannelRet::Full,
            ChannelOp::Send { value } | ChannelOp::TrySend { value } => {
                messages.push_back(value.clone());
                *is_closed = self.is_oneshot;
                ChannelRet::Sent
            }
            ChannelOp::Recv | ChannelOp::TryRecv => match messages.pop_front() {
                Some(message) => ChannelRet::Received(message),
                None if *is_closed => ChannelRet::Closed,
                None if matches!(op, ChannelOp::Recv) => return None,
                None => ChannelRet::Empty,
            },
            ChannelOp::Close => {
                *is_closed = true;
                ChannelRet::Closed
            }
            ChannelOp::Len => ChannelRet::Len(messages.len()),
            ChannelOp::IsEmpty => ChannelRet::IsEmpty(messages.is_empty()),
        })
    }
}

impl<T: Clone + Eq + Hash + Debug + Send + Sync> SequentialSpec for Channel<T> {
    type State = Buffer<T>;
    type Op = ChannelOp<T>;
    type Ret = ChannelRet<T>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Other("channel"))
    }

    fn initial(&self) -> Buffer<T> {
        Buffer { messages: VecDeque::new(), is_closed: false }
    }

    fn step(&self, state: &Buffer<T>, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Buffer<T>>) {
        let mut after = state.clone();
        if self.apply(&mut after, op).is_some_and(|result| ret.is_none_or(|ret| *ret == result)) {
            next.push(after);
        }
    }

    fn can_wait(&self, op: &Self::Op) -> bool {
        matches!(op, ChannelOp::Send { .. } | ChannelOp::Recv)
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        match op {
            ChannelOp::Len | ChannelOp::IsEmpty => true,
            ChannelOp::Close => false,
            _ => matches!(ret, Some(ChannelRet::Full | ChannelRet::Empty | ChannelRet::Closed)),
        }
    }

    fn explain(&self, state: &Buffer<T>, op: &Self::Op, _: Option<&Self::Ret>) -> Option<String> {
        Some(super::would_return(self.apply(&mut state.clone(), op)))
    }

    fn state_bytes(&self, state: &Buffer<T>) -> usize {
        size_of::<Buffer<T>>() + state.messages.len() * size_of::<T>()
    }
}
