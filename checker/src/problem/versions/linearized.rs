//! A linearization of registers that agrees with their versions, found without a search.
//!
//! # Algorithm
//! 1. Sort the operations that have a version, with the reads of a version after its write.
//! 2. Where one of them finds another value than the register has, put in a write of unknown outcome. Of those that began in
//!    time, take the latest, which leaves the earlier ones for everything else.
//! 3. If no number may be skipped, fill the other gaps with writes of unknown outcome that no read would notice.
//! 4. Put each read without a version at the first place that its start and its value allow.
//!
//! # Why it is correct
//! Each step keeps the order legal and in agreement with the versions, and its times are checked at the end. The choices are
//! greedy, so nothing follows from a failure.
//!
//! # Complexity
//! O(n log n), with the keys side by side if each counts for itself.

mod gaps;

use crate::history::{Effect, Function, History, KeyId, NEVER, OpId, Outcome, Value};
use crate::problem::transitions::counted::{Count, Numbering};
use crate::sort;
use tribunal_base::csr::Csr;
use tribunal_base::threads;

/// An operation with all that the steps ask about.
#[derive(Clone, Copy)]
struct Access {
    op: OpId,
    /// Its key, as a number among those that count together.
    register: u32,
    version: i64,
    start: i64,
    end: i64,
    effect: Effect,
    /// What a cas expected.
    expected: Value,
}

impl Access {
    fn fits(&self, held: Value) -> bool {
        if self.effect.mismatched {
            held != self.expected
        } else {
            self.effect.found.is_none_or(|found| found == held)
        }
    }
}

/// For each key, or for all together, an order of the operations, each with the earliest instant at which it can take effect.
pub(crate) fn linearize(history: &History, numbering: Numbering) -> Option<Vec<Vec<(i64, OpId)>>> {
    let is_access = |op| matches!(history.function(op), Function::Read | Function::Write | Function::Cas);
    let is_plain = history.ops().all(|op| is_access(op) || history.function(op).is_sync());
    if !is_plain || !history.is_timed() || history.has_leases() || history.has_latest() {
        return None;
    }

    let is_together = numbering.count == Count::Together;
    let key = |op: OpId| history.micro(op).key().map_or(0, |key| key.0);
    let accesses = history.ops().filter(|&op| is_access(op) && history.outcome(op) != Outcome::Fail);
    let scopes = if is_together { 1 } else { history.key_count() };
    let by_scope = Csr::new(scopes, accesses.map(|op| (if is_together { 0 } else { key(op) }, op.0)));

    let order_of = |scope: usize| {
        let keys = if is_together { 0..history.key_count() } else { scope..scope + 1 };
        let initial = keys.map(|key| history.initial(KeyId::from_index(key))).collect();
        let accesses = by_scope.of(scope as u32).iter().map(|&op| OpId(op)).map(|op| Access {
            op,
            register: if is_together { key(op) } else { 0 },
            version: history.version(op).unwrap_or_default(),
            start: history.start(op),
            end: history.end(op),
            effect: history.effect(op),
            expected: history.micro(op).value,
        });
        order(history, accesses, initial, numbering.skips).ok_or(())
    };
    threads::try_map(scopes, order_of).ok()
}

fn order(
    history: &History,
    accesses: impl ExactSizeIterator<Item = Access>,
    initial: Vec<Value>,
    skips: bool,
) -> Option<Vec<(i64, OpId)>> {
    let mut versioned = Vec::with_capacity(accesses.len());
    let (mut unversioned_reads, mut timeouts) = (Vec::new(), Vec::new());
    for access in accesses {
        match (history.version(access.op), access.effect.certain, access.effect.left) {
            (_, false, None) => {}
            (Some(_), ..) => versioned.push(access),
            (None, true, None) => unversioned_reads.push(access),
            (None, false, Some(_)) => timeouts.push(access),
            (None, true, Some(_)) => return None,
        }
    }
    // The operations come nearly in order, which a merge sort makes use of.
    versioned.sort_by_key(|access| (access.version, access.effect.left.is_none(), access.start));
    sort::by_key(&mut unversioned_reads, |access| access.start);

    let chain = gaps::fill(versioned, &timeouts, &initial, skips)?;
    with_reads(&chain, &unversioned_reads, initial)
}

/// For each place in a sequence, and for its end, the time by which everything before that place must have begun.
fn deadlines(sequence: &[Access]) -> Vec<i64> {
    let mut deadlines = vec![NEVER; sequence.len() + 1];
    for (at, access) in sequence.iter().enumerate().rev() {
        deadlines[at] = deadlines[at + 1].min(access.end);
    }
    deadlines
}

/// Merges a legal sequence with reads that are sorted by their starts. Fails if the result is not in real-time order.
fn with_reads(chain: &[Access], reads: &[Access], mut held: Vec<Value>) -> Option<Vec<(i64, OpId)>> {
    let deadlines = if reads.is_empty() { Vec::new() } else { deadlines(chain) };
    let mut order = Vec::with_capacity(chain.len() + reads.len());
    let mut instant = i64::MIN;
    let mut place = |access: &Access| {
        instant = instant.max(access.start);
        order.push((instant, access.op));
        instant <= access.end
    };

    let (mut later, mut waiting) = (reads.iter().peekable(), Vec::<&Access>::new());
    for (at, next) in chain.iter().map(Some).chain([None]).enumerate() {
        while later.peek().is_some() || !waiting.is_empty() {
            if let Some(fitting) = waiting.iter().position(|read| read.fits(held[read.register as usize])) {
                if !place(waiting.swap_remove(fitting)) {
                    return None;
                }
                continue;
            }
            // A read may be next once everything that ended before it began is placed.
            let deadline = waiting.iter().map(|read| read.end).fold(deadlines[at], i64::min);
            let Some(read) = later.next_if(|read| read.start <= deadline) else { break };
            waiting.push(read);
        }

        let Some(access) = next else { break };
        if !place(access) || waiting.iter().any(|read| read.end < access.start) {
            return None;
        }
        if let Some(value) = access.effect.left {
            held[access.register as usize] = value;
        }
    }
    Some(order).filter(|_| waiting.is_empty() && later.peek().is_none())
}
