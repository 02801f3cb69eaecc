//! Which of several equal dequeues is served next.
//!
//! The one that returns first leaves the most time to the others. But it may have been called later, and a dequeue that finds
//! nothing after it must wait for that call. An enqueue that returns in the meantime is then in its way:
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
//! So where the queue may become empty, a dequeue is passed over only for one that returns earlier and lets no more enqueues return
//! before its call.

use super::{NONE, Outlook, Queue, Search, State};

impl<'a> Search<'a> {
    /// The dequeues without a recorded result that may be next.
    pub(super) fn unrecorded(&self, state: &State, bound: u32) -> impl Iterator<Item = u32> + use<'a> {
        let Queue { dequeues, unrecorded, has_unrecorded, .. } = self.queue;
        let next = dequeues.remaining(state.dequeues, bound).take_while(|_| *has_unrecorded);
        next.filter(|&dequeue| dequeues.value[dequeue as usize] == *unrecorded)
    }

    /// Whether a dequeue may find nothing before the next one has to return. If in doubt, it may.
    pub(super) fn may_become_empty(&self, state: &State, Outlook { bound, lost, .. }: Outlook) -> bool {
        let Queue { enqueues, dequeues, empty, .. } = self.queue;
        let recorded = empty.remaining(state.empty, bound).map(|dequeue| empty.call[dequeue as usize]);
        let unrecorded = self.unrecorded(state, bound).map(|dequeue| dequeues.call[dequeue as usize]);

        recorded.chain(unrecorded).min().is_some_and(|call| {
            let in_flight = dequeues.remaining(state.dequeues, bound).count() as u32;
            enqueues.count_returned(state.enqueues, call) <= in_flight + lost
        })
    }

    /// Fills `candidates` with the dequeues that are worth serving next.
    pub(super) fn find_candidates(&mut self, state: &State, bound: u32, may_become_empty: bool) {
        let Self { queue: Queue { enqueues, dequeues, .. }, candidates, first_of, .. } = self;
        let next = || dequeues.remaining(state.dequeues, bound);
        let value = |dequeue: u32| dequeues.value[dequeue as usize] as usize;
        let ret = |dequeue: u32| dequeues.ret[dequeue as usize];

        if may_become_empty {
            let last_call = dequeues.last_call(state.dequeues);
            let in_the_way = |dequeue: u32| {
                enqueues.count_returned(state.enqueues, last_call.max(dequeues.call[dequeue as usize]))
            };
            let is_better = |other: u32, than: u32| {
                value(other) == value(than) && ret(other) < ret(than) && in_the_way(other) <= in_the_way(than)
            };
            candidates.extend(next().filter(|&dequeue| !next().any(|other| is_better(other, dequeue))));
            return;
        }

        next().for_each(|dequeue| {
            let first = &mut first_of[value(dequeue)];
            if *first == NONE {
                candidates.push(dequeue);
            }
            if *first == NONE || ret(dequeue) < ret(*first) {
                *first = dequeue;
            }
        });
        for candidate in candidates {
            *candidate = std::mem::replace(&mut first_of[value(*candidate)], NONE);
        }
    }
}
