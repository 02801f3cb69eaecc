//! What a log alone tells about the places at which its thread was interrupted. It only guides the search.

use super::logs::{Access, Logs};
use crate::problem::reads_from::NONE;

/// The chance that a read fits by luck, if its run has not yet touched its key.
const LUCK: f64 = 0.3;

/// A run is followed past at most so many such reads.
const MOST_READS: usize = 32;

/// The rest of a log, if a run begins there.
#[derive(Clone, Copy, Default)]
pub(super) struct Rest {
    pub least_runs: u32,
    /// The negative logarithm of its likelihood.
    pub cost: f64,
}

pub(super) struct Outlook {
    /// For each thread, by the number of operations that are left.
    rests: Vec<Vec<Rest>>,
    /// The estimated chance of a switch after an operation.
    pub switch_rate: f64,
}

impl Outlook {
    pub(super) fn new(logs: &Logs) -> Self {
        let with_rate = |switch_rate| Self {
            rests: logs.each().map(|log| rests(log, logs.keys, switch_rate)).collect(),
            switch_rate,
        };

        // The least number of runs does not depend on the rate. About half of all switches leave no trace in the log.
        let least_runs: u32 =
            with_rate(1.0).rests.iter().map(|rests| rests[rests.len() - 1].least_runs).sum();
        with_rate((2.0 * f64::from(least_runs) / logs.len() as f64).min(0.25))
    }

    pub(super) fn rest(&self, thread: usize, operations_left: u32) -> Rest {
        self.rests[thread][operations_left as usize]
    }
}

/// A read that is the first access of its run to its key.
struct FirstRead {
    access: Access,
    /// The number of operations from it to the end of the log.
    left: usize,
    /// The summed likelihoods of the rests at which the run may end between this read and the next such one.
    ends: f64,
}

/// Passes backwards over a log. The likelihood of a rest is a sum over the ends of its first run. Likelihoods are kept relative to that
/// of the latest rest, so they stay in range.
fn rests(log: &[Access], keys: u32, switch_rate: f64) -> Vec<Rest> {
    let mut rests = vec![Rest::default()];
    // The furthest comes first.
    let mut reads: Vec<FirstRead> = Vec::new();
    let (mut ends_before_reads, mut left_after_run) = (0.0, 0);

    for (left, &access) in (1..).zip(log.iter().rev()) {
        ends_before_reads += 1.0;

        if let Some(at) = reads.iter().position(|read| read.access.cell == access.cell) {
            let read = reads.remove(at);
            let seen = if access.leaves == NONE { access.finds } else { access.leaves };
            if read.access.finds == seen {
                *reads.get_mut(at).map_or(&mut ends_before_reads, |nearer| &mut nearer.ends) += read.ends;
            } else {
                // Another thread has written in between, so no run reaches that read.
                reads.drain(..at);
                left_after_run = read.left;
            }
        }

        if access.finds != NONE && access.cell < keys {
            reads.push(FirstRead { access, left, ends: std::mem::take(&mut ends_before_reads) });
            reads.drain(..reads.len().saturating_sub(MOST_READS));
        }

        let ends_after_reads = reads.iter().fold(0.0, |further, read| LUCK * (read.ends + further));
        let likelihood = switch_rate * (ends_before_reads + ends_after_reads);
        ends_before_reads /= likelihood;
        reads.iter_mut().for_each(|read| read.ends /= likelihood);

        rests.push(Rest {
            least_runs: 1 + rests[left_after_run].least_runs,
            cost: rests[left - 1].cost - likelihood.ln(),
        });
    }
    rests
}
