//! The ways to go on from a state of the search.
//!
//! Of two equal operations, the one that returns first can go first: a view stays legal if they change
//! places. That also holds if the other one has an unknown outcome, because it never returns. So a blocker
//! needs only one partner. If that partner is the first of all its equals to return, called or not, then some
//! view begins with the pair, and no other move is tried.
//!
//! There is one exception. The dequeue that returns first may have been called later, and a dequeue that
//! finds nothing after it must wait for that call. An enqueue that returns in the meantime is then in its
//! way:
//!
//! ```text
//! enqueue(1)         ├─┤
//! dequeue = 1        ├──────────────────────┤      this one must take the first 1,
//! dequeue = nothing      ├───────────┤
//! enqueue(1)               ├──────────────┤
//! enqueue(2)                 ├─┤
//! dequeue = 1                     ├─────┤          although this one returns earlier
//! ```
//!
//! So after a dequeue whose call is not [harmless](QueueMoves::harmless_until), those with earlier calls are
//! tried, too.

use super::operations::{Optional, Queue};
use super::side::{Member, Served};
use crate::engine::total_order::interval_search::trail::{START, Trail};
use crate::engine::total_order::interval_search::usage::{UNUSED, UsageTable};

/// The operations that were served.
#[derive(Clone, Copy, Debug)]
pub(super) struct QueueState {
    pub dequeues: Served,
    pub enqueues: Served,
    /// How many lost dequeues.
    pub lost: u32,
    /// Which pending enqueues, by value.
    pub pending: u32,
    /// How many operations of unknown outcome in all.
    pub unknown: u32,
    /// The last call of the dequeues.
    last_call: u32,
    /// The end of its pairs in the trail.
    pub last: u32,
}

impl QueueState {
    pub(super) fn first() -> Self {
        let none = Served::default();
        Self {
            dequeues: none,
            enqueues: none,
            lost: 0,
            pending: UNUSED,
            unknown: 0,
            last_call: 0,
            last: START,
        }
    }

    /// By how many places the completed enqueues are ahead of their dequeues. Where values repeat, a wrong
    /// shift fits for a long time, and only costs an operation of unknown outcome now and then.
    pub(super) fn shift(&self) -> i64 {
        let pending = self.unknown - self.lost;
        i64::from(self.lost) - i64::from(pending)
    }
}

/// Makes moves, and remembers the pairs of each state.
pub(super) struct QueueMoves<'a> {
    queue: &'a Queue,
    pub usage: UsageTable,
    /// Each enqueue that was served with its dequeue, by item.
    pub trail: Trail<(u32, u32)>,
    /// How many operations were served, in all states.
    pub made: usize,
}

impl<'a> QueueMoves<'a> {
    pub(super) fn new(queue: &'a Queue) -> Self {
        Self { queue, usage: UsageTable::new(), trail: Trail::default(), made: 0 }
    }

    /// Makes moves for as long as one of them loses no view.
    pub(super) fn settle(&mut self, state: &mut QueueState) {
        while self.queue.dequeues.blocker(state.dequeues).is_some() {
            if let Some(dequeue) = self.finding_nothing(state, self.queue.nothing) {
                self.serve_dequeue(state, dequeue);
            } else if let Some((enqueue, dequeue)) = self.safe_pair(state) {
                self.serve_pair(state, enqueue, dequeue);
            } else {
                return;
            }
        }
    }

    /// Adds the states after each move that is worth trying.
    pub(super) fn branch(&mut self, state: &QueueState, out: &mut Vec<QueueState>) {
        let Queue { dequeues, nothing, unrecorded, spare, .. } = self.queue;
        let Some(blocker) = dequeues.blocker(state.dequeues) else { return out.push(*state) };

        if blocker.value == *unrecorded {
            out.extend(spare.iter().filter_map(|&value| self.with_source(*state, blocker, value)));
        } else if blocker.value != *nothing {
            out.extend(self.with_source(*state, blocker, blocker.value));
        }

        if let Some(dequeue) = self.finding_nothing(state, *unrecorded) {
            let mut next = *state;
            self.serve_dequeue(&mut next, dequeue);
            out.push(next);
        }
        self.take_out_blocker(state, out);
    }

    /// An enqueue must be called before this moment to be next.
    fn both_frontiers(&self, state: &QueueState) -> u32 {
        self.queue.enqueues.frontier(state.enqueues).min(self.queue.dequeues.frontier(state.dequeues))
    }

    /// The first dequeue of this kind that can find the queue empty now.
    fn finding_nothing(&self, state: &QueueState, kind: u32) -> Option<&'a Member> {
        let before = self.both_frontiers(state);
        (state.last_call < before).then(|| self.queue.dequeues.called(state.dequeues, kind, before).next())?
    }

    /// A dequeue that is called by this moment keeps no other one from finding nothing: either no enqueue
    /// returns before its call, or the others must wait that long anyway.
    fn harmless_until(&self, state: &QueueState) -> u32 {
        let Queue { enqueues, dequeues, nothing, unrecorded, .. } = self.queue;
        let finds_nothing = dequeues.first_call(state.dequeues, *nothing);
        let may_find_nothing = dequeues.first_call(state.dequeues, *unrecorded);
        finds_nothing.min(may_find_nothing).max(state.last_call).max(enqueues.frontier(state.enqueues))
    }

    /// An enqueue and a dequeue with which some view goes on, if there is any.
    fn safe_pair(&self, state: &QueueState) -> Option<(&'a Member, &'a Member)> {
        let Queue { enqueues, dequeues, unrecorded, .. } = self.queue;
        let dequeue = dequeues.blocker(state.dequeues)?;
        let enqueue = enqueues.blocker(state.enqueues)?;
        let is_harmless =
            |taker: &Member| taker.call < enqueue.ret || taker.call <= self.harmless_until(state);

        if let Some(source) = enqueues.left(state.enqueues, dequeue.value).next()
            && source.call < enqueue.ret.min(dequeue.ret)
            && is_harmless(dequeue)
        {
            return Some((source, dequeue));
        }

        let taker = dequeues.left(state.dequeues, enqueue.value).next()?;
        let is_safe = enqueue.call.max(taker.call) < dequeue.ret
            && dequeues.left(state.dequeues, *unrecorded).next().is_none_or(|other| taker.ret < other.ret)
            && is_harmless(taker);
        is_safe.then_some((enqueue, taker))
    }

    /// The state after a dequeue has taken a value, if an enqueue of it may be next.
    fn with_source(&mut self, mut state: QueueState, dequeue: &Member, value: u32) -> Option<QueueState> {
        let before = self.both_frontiers(&state);
        if let Some(enqueue) = self.queue.enqueues.called(state.enqueues, value, before).next() {
            self.serve_pair(&mut state, enqueue, dequeue);
            return Some(state);
        }

        let used = self.usage.count(state.pending, value) as usize;
        let enqueue = self.queue.pending.of(value).get(used).filter(|next| next.call < before)?;
        state.pending = self.usage.with(state.pending, value);
        state.unknown += 1;
        state.last = self.trail.push(state.last, (enqueue.item, dequeue.item));
        self.serve_dequeue(&mut state, dequeue);
        Some(state)
    }

    /// Adds the states after the blocker of the enqueues was taken by each dequeue that is worth trying.
    fn take_out_blocker(&mut self, state: &QueueState, out: &mut Vec<QueueState>) {
        let Queue { enqueues, dequeues, lost, unrecorded, .. } = self.queue;
        let frontier = dequeues.frontier(state.dequeues);
        let Some(enqueue) = enqueues.blocker(state.enqueues).filter(|blocker| blocker.call < frontier) else {
            return;
        };

        let harmless = self.harmless_until(state);
        // A lost dequeue is worth trying only if it is called before this moment.
        let mut lost_before = frontier;
        for value in [enqueue.value, *unrecorded] {
            let mut before = frontier;
            for dequeue in dequeues.called(state.dequeues, value, frontier) {
                if dequeue.call > before {
                    continue;
                }
                let mut next = *state;
                self.serve_pair(&mut next, enqueue, dequeue);
                out.push(next);

                before = if dequeue.call <= harmless { 0 } else { dequeue.call };
                lost_before = lost_before.min(before);
                if before == 0 {
                    break;
                }
            }
        }

        if let Some(&dequeue) = lost.get(state.lost as usize).filter(|next| next.call < lost_before) {
            out.push(self.with_lost(*state, enqueue, dequeue));
        }
    }

    fn with_lost(&mut self, mut state: QueueState, enqueue: &Member, dequeue: Optional) -> QueueState {
        self.queue.enqueues.serve(&mut state.enqueues, enqueue);
        state.lost += 1;
        state.unknown += 1;
        state.last_call = state.last_call.max(dequeue.call);
        state.last = self.trail.push(state.last, (enqueue.item, dequeue.item));
        self.made += 1;
        state
    }

    fn serve_pair(&mut self, state: &mut QueueState, enqueue: &Member, dequeue: &Member) {
        self.queue.enqueues.serve(&mut state.enqueues, enqueue);
        state.last = self.trail.push(state.last, (enqueue.item, dequeue.item));
        self.serve_dequeue(state, dequeue);
    }

    fn serve_dequeue(&mut self, state: &mut QueueState, dequeue: &Member) {
        self.queue.dequeues.serve(&mut state.dequeues, dequeue);
        state.last_call = state.last_call.max(dequeue.call);
        self.made += 1;
    }
}
