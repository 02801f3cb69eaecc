//! The events of a stream in a few bytes each, so that a window that was too narrow can start again.
//!
//! Processes and values are stored as their differences from the previous ones, seven bits per byte.

use crate::engine::stream::values::{put, take};

/// The most bytes of a journal. A window of all its operations would take gigabytes.
const CAPACITY: usize = 32 << 20;

/// The bits that tell the action of an event.
const TAG_BITS: u32 = 3;

/// A key, and the bits of a value. `None` is the key's initial value.
pub(super) type Pair = (u32, Option<u64>);

/// An invocation or a response, reduced to what these models need.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Event {
    pub(super) process: u32,
    pub(super) action: Action,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Action {
    /// A write is invoked.
    Write(Pair),
    /// Another operation is invoked.
    Invoke,
    /// A read returns.
    Read(Pair),
    /// A read returns a value whose write has not been invoked.
    EarlyRead(Pair),
    /// Another operation returns.
    Succeed,
    Fail,
    /// The outcome stays unknown.
    Abandon,
}

#[derive(Default)]
pub(super) struct Journal {
    bytes: Vec<u8>,
    process: Previous,
    value: Previous,
}

impl Journal {
    pub(super) fn size(&self) -> usize {
        self.bytes.len()
    }

    pub(super) fn is_full(&self) -> bool {
        self.size() >= CAPACITY
    }

    pub(super) fn push(&mut self, event: Event) {
        let (tag, pair) = match event.action {
            Action::Write(pair) => (0, Some(pair)),
            Action::Read(pair) => (1, Some(pair)),
            Action::EarlyRead(pair) => (2, Some(pair)),
            Action::Invoke => (3, None),
            Action::Succeed => (4, None),
            Action::Fail => (5, None),
            Action::Abandon => (6, None),
        };

        put(&mut self.bytes, self.process.encode(event.process.into()) << TAG_BITS | tag);
        if let Some((key, value)) = pair {
            put(&mut self.bytes, key.into());
            put(&mut self.bytes, value.map_or(0, |value| self.value.encode(value) + 1));
        }
    }

    pub(super) fn events(&self) -> impl Iterator<Item = Event> {
        let (mut process, mut value) = (Previous::default(), Previous::default());
        let mut at = 0;

        std::iter::from_fn(move || {
            let head = take(&self.bytes, &mut at)?;
            let mut pair = || {
                let key = take(&self.bytes, &mut at)? as u32;
                Some((key, take(&self.bytes, &mut at)?.checked_sub(1).map(|code| value.decode(code))))
            };

            let action = match head % (1 << TAG_BITS) {
                0 => Action::Write(pair()?),
                1 => Action::Read(pair()?),
                2 => Action::EarlyRead(pair()?),
                3 => Action::Invoke,
                4 => Action::Succeed,
                5 => Action::Fail,
                _ => Action::Abandon,
            };
            Some(Event { process: process.decode(head >> TAG_BITS) as u32, action })
        })
    }
}

/// The last number of a series. The next is coded as its distance, with the direction in the lowest bit.
#[derive(Default)]
struct Previous(u64);

impl Previous {
    fn encode(&mut self, number: u64) -> u128 {
        let previous = std::mem::replace(&mut self.0, number);
        u128::from(number.abs_diff(previous)) << 1 | u128::from(number < previous)
    }

    fn decode(&mut self, code: u128) -> u64 {
        let distance = (code >> 1) as u64;
        self.0 = if code & 1 == 1 { self.0 - distance } else { self.0 + distance };
        self.0
    }
}
