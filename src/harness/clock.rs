//! Clocks, and a wrapper that makes their times increase strictly.

use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Instant;

/// Where a recorder gets its times from. A function `Fn() -> i64` is one, and so is an [`Instant`]: nanoseconds since it.
///
/// # Examples
/// Simulated time, and no time at all (then only the order counts):
/// ```
/// use tribunal::record::Clock;
/// use std::time::Duration;
///
/// # fn sim_elapsed() -> Option<Duration> { None }
/// let simulated = || sim_elapsed().map_or(0, |time| time.as_nanos() as i64);
/// let logical = || 0;
/// assert_eq!((simulated.now(), logical.now()), (0, 0));
/// ```
pub trait Clock: Send + Sync {
    /// The current time, in nanoseconds since any moment, or in any other unit. It counts as standing still while it is
    /// negative, or behind a time that it has shown.
    ///
    /// The recorder moves equal times apart in its calls, so that they keep their order. Reports, saved files and lengths of time
    /// use the clock's own times. With a clock that always shows 0, they count events.
    fn now(&self) -> i64;

    /// Whether it is the system's clock, in nanoseconds.
    #[doc(hidden)]
    fn is_system_clock(&self) -> bool {
        false
    }
}

impl Clock for Instant {
    fn now(&self) -> i64 {
        i64::try_from(self.elapsed().as_nanos()).unwrap_or(i64::MAX)
    }

    fn is_system_clock(&self) -> bool {
        true
    }
}

impl<F: Fn() -> i64 + Send + Sync> Clock for F {
    fn now(&self) -> i64 {
        self()
    }
}

/// The latest time that a history can hold. It leaves room for the events that follow.
const LATEST: i64 = i64::MAX / 2;

/// When an event happened.
#[derive(Clone, Copy)]
pub(super) struct Stamp {
    /// No other event has this one.
    pub(super) time: i64,
    /// What the clock showed. `time` runs ahead of it while events are more frequent than ticks.
    pub(super) shown: i64,
}

/// Gives every event a unique time: the clock's time, or the previous time plus one if the clock has not advanced.
///
/// The times are ordered like the changes of one atomic variable. If one call returned before another was invoked, it changed the
/// variable earlier, on whichever threads they ran. So the recorded intervals contain the real ones and lose no real-time order.
pub(super) struct Strict {
    clock: Box<dyn Clock>,
    last: AtomicI64,
}

impl Strict {
    pub(super) fn new(clock: impl Clock + 'static) -> Self {
        Self { clock: Box::new(clock), last: AtomicI64::new(-1) }
    }

    pub(super) fn is_system_clock(&self) -> bool {
        self.clock.is_system_clock()
    }

    pub(super) fn next(&self) -> Stamp {
        let now = self.clock.now().clamp(0, LATEST);
        let after = |last: i64| now.max(last + 1);
        let update = self.last.try_update(Ordering::AcqRel, Ordering::Acquire, |last| Some(after(last)));
        Stamp { time: after(update.unwrap_or_else(|last| last)), shown: now }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    #[test]
    fn times_are_strict_whatever_the_clock_does() {
        let jumping = AtomicI64::new(0);
        let clock =
            Strict::new(move || [5, 5, 3, i64::MAX, -9][jumping.fetch_add(1, Ordering::Relaxed) as usize]);
        let times: Vec<i64> = (0..5).map(|_| clock.next().time).collect();
        assert_eq!(times, [5, 6, 7, LATEST, LATEST + 1]);
        assert_eq!(Strict::new(|| i64::MIN).next().time, 0, "files hold no times before 0");
    }

    #[test]
    fn threads_share_no_time() {
        let clock = Arc::new(Strict::new(|| 0));
        let threads: Vec<_> = (0..4)
            .map(|_| {
                let clock = Arc::clone(&clock);
                std::thread::spawn(move || (0..1000).map(|_| clock.next().time).collect::<Vec<_>>())
            })
            .collect();
        let mut all: Vec<i64> = threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect();
        all.sort_unstable();
        assert_eq!(all, (0..4000).collect::<Vec<i64>>());
    }
}
