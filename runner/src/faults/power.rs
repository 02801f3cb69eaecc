//! A power loss that strikes while the store waits for a sync.
//!
//! A sync takes microseconds here, so a loss at a random time almost never falls between an early reply and its sync.

use crate::disk::Disk;
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

/// How long the next sync is waited for.
const NEXT_SYNC: Duration = Duration::from_millis(500);

/// How long it is held, so that early replies reach their clients.
const HELD: Duration = Duration::from_millis(100);

/// How long it takes to send SIGKILL.
const SIGNALLING: Duration = Duration::from_millis(100);

/// Holds all syncs from now on, and returns whether one has come.
pub(super) fn hold_next_sync(disks: &[&Disk]) -> bool {
    disks.iter().for_each(|disk| disk.hold_syncs());

    let deadline = Instant::now() + NEXT_SYNC;
    while !disks.iter().any(|disk| disk.holds_sync()) {
        if Instant::now() >= deadline {
            return false;
        }
        sleep(Duration::from_millis(2));
    }

    sleep(HELD);
    true
}

/// Kills processes whose syncs are held. They cannot die before these are answered, and must not see the answer.
pub(super) fn kill_in_sync<T>(disks: &[&Disk], kill: impl FnOnce() -> T) -> T {
    scope(|scope| {
        scope.spawn(|| {
            sleep(SIGNALLING);
            disks.iter().for_each(|disk| disk.fail_syncs());
        });
        kill()
    })
}
