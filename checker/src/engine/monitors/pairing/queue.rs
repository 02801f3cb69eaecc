//! Queues: the i-th value that goes in is the i-th that comes out.
//!
//! # Problem
//! Values may be enqueued more than once, and results of dequeues may be lost. Which dequeue took which enqueue, if there is a
//! view at all?
//!
//! # Algorithm
//! A view is built pair by pair, and only the set of operations that were served matters. On each [`side`],
//! the first return of those that are left is the *frontier*, and the operation that returns there is the
//! *blocker*. A dequeue may be next if it is called before the frontier of its side. Its enqueue must be
//! called before both frontiers. A dequeue that found nothing needs an empty queue: no enqueue that is left
//! may return before its call, or before that of a dequeue that was served.
//!
//! ```text
//! enqueues   1   2   1   3        what is left when all dequeues are served stays in
//!            │   │   │
//! dequeues   1   ?   1            ? is a dequeue whose client crashed: it is used only where it is needed
//! ```
//!
//! However many operations are in flight, the next pair has one of the two blockers. So a state has few
//! [`moves`], and mostly one of them is as good as any other. The search goes through the dequeues in
//! [`layers`].
//!
//! # Why it is correct
//! **Sound.** Take an order of the enqueues and an order of the dequeues that both respect time. They are parts of one view
//! unless the k-th dequeue returned before the call of the l-th enqueue for some `l ≤ k`. Suppose that time, the two orders, and
//! each value's enqueue before its dequeue have a cycle, and take a shortest one. It leaves the dequeues once, from the k-th to
//! the l-th enqueue, and the enqueues once, from the i-th to the j-th dequeue, with `l ≤ i` and `j ≤ k`. If `l ≤ k`, that is the
//! case above. Otherwise `j < i`, so the i-th enqueue returned before the call of the j-th dequeue. The k-th dequeue returned
//! before the call of the l-th enqueue, which is not after the return of the i-th. So the k-th dequeue returned before the call
//! of the j-th, but is ordered after it, a contradiction.
//!
//! **Complete.** The frontiers stay where they are until a blocker is served. So the first pair of a view
//! that has a blocker may be next, and the pairs that it passes stay legal, because frontiers only move on. A
//! dequeue that finds nothing before that pair may be next, too. [`moves`] says which partners of a blocker
//! are worth trying.
//!
//! # Complexity
//! For n operations, at most k of a kind at a time: O(n 4^k) states at worst. A first pass keeps only the
//! most likely ones, and takes O(n (k + log n)).
//!
//! # Reference
//! Lee, Mathur: linearizability monitoring in bounded concurrency, PLDI 2026 (its bound for queues is quadratic in n).

mod layers;
mod moves;
mod operations;
mod side;

use super::super::timeline::Timeline;
use super::{Does, Found, Widths};
use crate::limits::Meter;
use layers::QueuePass;
use operations::Queue;

/// Which dequeue took which enqueue. `None` if finding out takes too much work.
pub(super) fn pair(line: &Timeline, does: &[Does], widths: Widths, meter: &Meter) -> Option<Found> {
    let queue = Queue::new(line, does)?;
    let by_beam = QueuePass::new(&queue, Some(widths), meter).run();
    by_beam.or_else(|_| QueuePass::new(&queue, None, meter).run()).ok()
}
