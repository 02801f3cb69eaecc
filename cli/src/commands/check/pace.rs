//! Computes the time of each check from its own limit and from the limit of the whole run.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// If only the run has a limit, a history may take this share of the remaining time, so that one hard history cannot take it all.
/// Histories that exceed their share are checked again.
const SHARE: u32 = 8;

/// The factor by which a history's time grows with each retry, if the run has no limit.
const LONGER: u32 = 4;

/// See the module.
#[derive(Debug)]
pub(crate) struct Pace {
    /// The limit of one history and model.
    each: Option<Duration>,
    /// When the run has to be over.
    end: Option<Instant>,
    /// During retries: the deadline of the current history.
    again: Mutex<Option<Again>>,
}

/// The turn of one history that is checked again.
#[derive(Clone, Copy, Debug)]
struct Again {
    end: Option<Instant>,
}

impl Pace {
    /// Limits the time of each check, and the total time of all, starting now.
    pub(super) fn new(each: Option<Duration>, total: Option<Duration>) -> Self {
        let end = total.and_then(|total| Instant::now().checked_add(total));
        Self { each, end, again: Mutex::new(None) }
    }

    /// When the run has to be over.
    pub(super) fn end(&self) -> Option<Instant> {
        self.end
    }

    /// The time of a check that begins now.
    pub(super) fn time(&self) -> Option<Duration> {
        let left = |end: Instant| end.saturating_duration_since(Instant::now());
        match (*self.again.lock().unwrap_or_else(PoisonError::into_inner), self.end) {
            (Some(again), _) => again.end.map(left),
            (None, None) => self.each,
            (None, Some(end)) => {
                let left = left(end);
                Some(self.each.unwrap_or(left / SHARE).min(left))
            }
        }
    }

    /// Begins the retry of a history. `round` counts from 1. `waiting` is the number of waiting histories, including this one.
    pub(super) fn judge_again(&self, round: u32, waiting: u32) {
        let now = Instant::now();
        let time = match self.end {
            Some(end) => Some(end.saturating_duration_since(now) / waiting.max(1)),
            None => self.each.map(|each| each.saturating_mul(LONGER.saturating_pow(round))),
        };
        let end = time.and_then(|time| now.checked_add(time));
        *self.again.lock().unwrap_or_else(PoisonError::into_inner) = Some(Again { end });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[test]
    fn a_hard_history_leaves_time_to_the_others() {
        let pace = Pace::new(None, Some(HOUR));
        assert!(pace.time().is_some_and(|time| time <= HOUR / 8 && time > HOUR / 9));
        pace.judge_again(1, 2);
        assert!(pace.time().is_some_and(|time| time <= HOUR / 2 && time > HOUR / 3));
        assert!(Pace::new(Some(2 * HOUR), Some(HOUR)).time().is_some_and(|time| time <= HOUR));
        assert_eq!(Pace::new(None, Some(Duration::ZERO)).time(), Some(Duration::ZERO));
    }

    #[test]
    fn without_a_limit_of_the_run_each_round_gives_more() {
        assert_eq!(Pace::new(None, None).time(), None);
        let pace = Pace::new(Some(HOUR), None);
        assert_eq!(pace.time(), Some(HOUR));
        pace.judge_again(2, 7);
        assert!(pace.time().is_some_and(|time| time > 15 * HOUR && time <= 16 * HOUR));
    }
}
