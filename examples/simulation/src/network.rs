//! Virtual time, and a network that delays, reorders and loses messages.

use fastrand::Rng;
use std::collections::BTreeMap;

/// The pending events of a simulation.
pub(crate) struct Network<E> {
    rng: Rng,
    now: i64,
    /// By time, and then in the order of scheduling.
    events: BTreeMap<(i64, u64), E>,
    scheduled: u64,
}

impl<E> Network<E> {
    pub(crate) fn new(rng: Rng) -> Self {
        Self { rng, now: 0, events: BTreeMap::new(), scheduled: 0 }
    }

    pub(crate) fn now(&self) -> i64 {
        self.now
    }

    /// Sets a timer.
    pub(crate) fn schedule(&mut self, delay: i64, event: E) {
        self.events.insert((self.now + delay, self.scheduled), event);
        self.scheduled += 1;
    }

    /// Sends a message. Most arrive within `latency`, but some take much longer, and some are lost.
    pub(crate) fn send(&mut self, latency: i64, message: E) {
        let delay = self.rng.i64(1..=latency);
        match self.rng.u64(0..20) {
            0 => {}
            1 => self.schedule(10 * delay, message),
            _ => self.schedule(delay, message),
        }
    }

    /// Moves the clock to the next event, and returns that event.
    pub(crate) fn advance(&mut self) -> Option<E> {
        let ((time, _), event) = self.events.pop_first()?;
        self.now = time;
        Some(event)
    }
}
