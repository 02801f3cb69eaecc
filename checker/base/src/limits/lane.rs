//! Meters for searches that run side by side, and must end as they would one after the other.

use super::Meter;
use std::sync::Arc;
use std::sync::atomic::Ordering;

impl Meter {
    /// Whether searches may run in lanes. With a bounded budget, the work of one would change what another gets.
    pub fn allows_lanes(&self) -> bool {
        !self.is_lane
            && !self.purpose.is_brief
            && self.work_left() > u64::MAX / 2
            && self.allowance.as_ref().is_none_or(|allowance| allowance.left() > i64::MAX / 2)
    }

    /// The meter of a search that has one of so many `shares` of the free memory to itself.
    #[must_use]
    pub fn lane(&self, shares: usize) -> Self {
        Self {
            memory: self.free_memory() / shares as u64,
            spent: Arc::default(),
            is_lane: true,
            ..self.with_work(u64::MAX)
        }
    }

    /// Takes over the charges of a lane that has ended. Returns false if its search might have ended otherwise with this meter.
    pub fn adopt(&self, lane: &Self) -> bool {
        let fits = lane.spent.peak.load(Ordering::Relaxed) <= lane.memory.min(self.free_memory());
        if fits {
            self.add_bytes(lane.spent());
        }
        fits
    }

    fn free_memory(&self) -> u64 {
        self.memory.saturating_sub(self.spent())
    }
}
