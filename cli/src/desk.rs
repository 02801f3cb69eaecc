//! The shared state of a running check, so that the run can continue without the thread that does the check.

use super::inputs::Timer;
use super::watchdog::StopHandle;
use crate::report::Size;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use tribunal_checker::engine::Judgement;
use tribunal_checker::limits::Stop;

/// See the module.
#[derive(Default, Debug)]
pub(crate) struct Desk {
    /// The handle that stops the current check.
    handle: Mutex<Weak<StopHandle>>,
    /// The limits on reading, while a history is read again.
    timer: Mutex<Weak<Timer>>,
    size: Mutex<Size>,
    /// The engine's answers so far, without witnesses.
    judgements: Mutex<Vec<Judgement>>,
}

impl Desk {
    /// Begins a check that `handle` can stop. It lasts as long as somebody holds the handle.
    pub(crate) fn begin(&self, size: Size, handle: &Arc<StopHandle>) {
        *lock(&self.size) = size;
        *lock(&self.handle) = Arc::downgrade(handle);
    }

    /// Begins to read. It lasts as long as somebody holds the timer.
    pub(crate) fn read(&self, timer: &Arc<Timer>) {
        *lock(&self.timer) = Arc::downgrade(timer);
    }

    /// The size of the history, once a check has begun.
    pub(crate) fn size(&self) -> Size {
        *lock(&self.size)
    }

    /// A question is answered.
    pub(crate) fn note(&self, judgement: &Judgement) {
        lock(&self.judgements).push(judgement.without_witness());
    }

    /// The answers that were noted.
    pub(crate) fn judgements(&self) -> Vec<Judgement> {
        std::mem::take(&mut *lock(&self.judgements))
    }

    /// The limit that the current check has exceeded by so much that the run need not wait for it.
    pub(crate) fn overdue(&self) -> Option<Stop> {
        let check = lock(&self.handle).upgrade().and_then(|handle| handle.overdue());
        check.or_else(|| lock(&self.timer).upgrade()?.overdue())
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
