//! Queues: the i-th value that goes in is the i-th that comes out.
//!
//! # Problem
//! Values may be enqueued more than once, and results of dequeues may be lost. Which dequeue took which enqueue, if there is a
//! view at all?
//!
//! # Algorithm
//! The search is breadth first. Each step takes one completed dequeue, with its enqueue. Only the set of operations taken so far
//! matters. The next dequeue must be called before any remaining dequeue returned. Its enqueue must have been called by then,
//! too. Enqueues that returned before that enqueue was called go out first, each by a lost dequeue. A dequeue that found nothing
//! needs an empty queue: all enqueues that returned before it, or before the call of a dequeue that was taken, must be out. A
//! dequeue without a recorded result takes any value that is spare, or finds nothing.
//!
//! ```text
//! enqueues   1   2   1   3        what is left when all dequeues are served stays in
//!            │   │   │
//! dequeues   1   ?   1            ? is a dequeue whose client crashed: it is used only where it is needed
//! ```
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
//! **Complete.** These choices are as good as any other:
//! - Of equal dequeues that may be next, take the first to return, unless its later call matters ([`candidates`]).
//! - Of equal enqueues, take one that returns no later and forces no more values out before it.
//! - Use lost dequeues in the order of their calls, and only if a value is in the way.
//! - Take a dequeue that finds nothing as soon as possible.
//!
//! Of two states with the same dequeues, the one that took fewer enqueues can do all that the other can, because the lost
//! dequeues can take the rest.
//!
//! # Complexity
//! For n operations, at most k of a kind at a time: O(n 4^k) states at worst, a few for each dequeue where values differ.
//! A first pass keeps only the most likely ones ([`frontier`]), and takes O(n k).
//!
//! # Reference
//! Lee, Mathur: linearizability monitoring in bounded concurrency, PLDI 2026 (its bound for queues is quadratic in n).

mod candidates;
mod frontier;
mod operations;

use super::super::timeline::{NONE, Timeline};
use super::side::{Side, Taken};
use super::{Does, Found, Widths};
use crate::engine::total_order::interval_search::usage::UsageTable;
use crate::limits::Meter;
use operations::Queue;
use tribunal_base::sort::Sort;

/// Which dequeue took which enqueue. `None` if finding out takes too much work.
pub(super) fn pair(line: &Timeline, does: &[Does], widths: Widths, meter: &Meter) -> Option<Found> {
    let queue = Queue::new(line, does)?;
    let mut search = Search::new(&queue);
    search.run(true, widths, meter).or_else(|_| search.run(false, widths, meter)).ok()
}

/// The operations that were taken.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct State {
    dequeues: Taken,
    empty: Taken,
    /// How many lost dequeues.
    lost: u32,
    enqueues: Taken,
    /// Which pending enqueues, by value.
    pending: u32,
    /// How many dequeues without a recorded result found nothing. It follows from the other fields.
    idle: u32,
    /// By how many places the operations are out of the order of time. It follows from the other fields.
    disorder: i64,
}

/// A completed dequeue is served.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// With a completed enqueue.
    Take { enqueue: u32, dequeue: u32 },
    /// With the next pending enqueue of its value. Enqueues that returned before its call go out first.
    TakePending { value: u32, call: u32, dequeue: u32 },
    /// It finds nothing. Enqueues that returned before this moment go out first.
    FindNothing { dequeue: u32, until: u32 },
    /// The same for a dequeue without a recorded result.
    Idle { dequeue: u32, until: u32 },
}

/// A possible source of a value: how many go out before it, its return, its call, and the enqueue unless it is pending.
type Source = (u32, u32, u32, Option<u32>);

struct Search<'a> {
    queue: &'a Queue,
    usage: UsageTable,
    /// Room for the sources of one dequeue.
    sources: Vec<Source>,
    /// Room for the dequeues that may be next, and for each value its dequeue that returns first.
    candidates: Vec<u32>,
    first_of: Vec<u32>,
    /// Where the last lookups ended: among the lost dequeues, and among the enqueues of each value.
    near_lost: usize,
    near: Vec<usize>,
}

/// What all steps from a state share.
#[derive(Clone, Copy)]
struct Outlook {
    /// The first return of the completed dequeues that are left, and that of the enqueues.
    bound: u32,
    first_enqueue: u32,
    /// How many lost dequeues may be used.
    lost: u32,
}

/// Like `partition_point`, for a place that is mostly near the last one.
fn seek<T>(all: &[T], near: &mut usize, is_before: impl Fn(&T) -> bool) -> usize {
    while all.get(*near).is_some_and(&is_before) {
        *near += 1;
    }
    while *near > 0 && !is_before(&all[*near - 1]) {
        *near -= 1;
    }
    *near
}

impl<'a> Search<'a> {
    fn new(queue: &'a Queue) -> Self {
        let values = queue.unrecorded as usize + 1;
        let (first_of, near) = (vec![NONE; values], vec![0; values]);
        let (sources, candidates) = (Vec::new(), Vec::new());
        Self { queue, usage: UsageTable::new(), sources, candidates, first_of, near_lost: 0, near }
    }

    /// The first return of the completed dequeues that are left.
    fn bound(&self, state: &State) -> u32 {
        let Queue { dequeues, empty, .. } = self.queue;
        dequeues.first_return(state.dequeues).min(empty.first_return(state.empty))
    }

    /// Of the dequeues that could not be served, one that returns as late as any.
    fn stuck(&self, frontier: &[(State, u32)]) -> u32 {
        let last = frontier.iter().map(|(state, _)| self.bound(state)).max();
        let of = |side: &Side| side.ret.iter().position(|&ret| Some(ret) == last).map(|at| side.item[at]);
        of(&self.queue.dequeues).or_else(|| of(&self.queue.empty)).unwrap_or(0)
    }

    /// Serves each completed dequeue that may be next.
    fn successors(&mut self, state: &State, found: &mut Vec<(State, Step)>) {
        let Queue { enqueues, dequeues, empty, lost, unrecorded, spare, .. } = self.queue;
        let bound = self.bound(state);
        let lost = seek(lost, &mut self.near_lost, |&(call, _)| call < bound) as u32 - state.lost;
        let outlook = Outlook { bound, first_enqueue: enqueues.first_return(state.enqueues), lost };
        for dequeue in empty.remaining(state.empty, bound) {
            let Some(until) = self.quiet(state, empty.call[dequeue as usize], lost) else { continue };
            let step = Step::FindNothing { dequeue, until };
            let next = self.take(state, step, outlook.first_enqueue, |_, _| ());
            if next.lost == state.lost {
                // This choice loses no view.
                found.clear();
                found.push((next, step));
                return;
            }
            found.push((next, step));
        }

        let may_become_empty = self.may_become_empty(state, outlook);
        for dequeue in self.unrecorded(state, bound).take_while(|_| may_become_empty) {
            if let Some(until) = self.quiet(state, dequeues.call[dequeue as usize], lost) {
                let step = Step::Idle { dequeue, until };
                found.push((self.take(state, step, outlook.first_enqueue, |_, _| ()), step));
            }
        }

        self.find_candidates(state, bound, may_become_empty);
        while let Some(dequeue) = self.candidates.pop() {
            let value = &dequeues.value[dequeue as usize];
            let values = if value == unrecorded { &spare[..] } else { std::slice::from_ref(value) };
            for &value in values {
                self.serve(state, (dequeue, value), outlook, found);
            }
        }
    }

    /// Serves a dequeue with each enqueue of a value that is worth trying.
    fn serve(
        &mut self,
        state: &State,
        (dequeue, value): (u32, u32),
        outlook: Outlook,
        found: &mut Vec<(State, Step)>,
    ) {
        self.find_sources(state, value, outlook);

        // A source that forces more values out before it must return earlier.
        let mut first = None;
        for &(_, ret, call, enqueue) in &self.sources {
            if first.is_some_and(|first| first <= ret) {
                continue;
            }
            first = Some(ret);
            let step = match enqueue {
                Some(enqueue) => Step::Take { enqueue, dequeue },
                None => Step::TakePending { value, call, dequeue },
            };
            found.push((self.take(state, step, outlook.first_enqueue, |_, _| ()), step));
        }
    }

    /// The enqueues of a value that may be next, sorted by how many values must go out before them.
    fn find_sources(&mut self, state: &State, value: u32, Outlook { bound, first_enqueue, lost }: Outlook) {
        let Self { queue: Queue { enqueues, of_value, pending, .. }, usage, sources, near, .. } = self;
        sources.clear();
        let mut add = |ret: u32, call: u32, enqueue: Option<u32>| {
            let before = match (call > first_enqueue, lost) {
                (false, _) => 0,
                (true, 0) => return false,
                (true, _) => enqueues.count_returned(state.enqueues, call),
            };
            let may_be_next = call < bound && before <= lost;
            if may_be_next {
                sources.push((before, ret, call, enqueue));
            }
            may_be_next
        };
        let of = |enqueue: u32| (enqueues.ret[enqueue as usize], enqueues.call[enqueue as usize]);
        let mut first = NONE;
        for enqueue in enqueues.left(state.enqueues) {
            if enqueues.value[enqueue as usize] == value {
                let (ret, call) = of(enqueue);
                if add(ret, call, Some(enqueue)) {
                    first = ret.min(first);
                }
            }
        }
        let all = of_value.get(value as usize).map_or(&[][..], Vec::as_slice);
        for &enqueue in
            &all[seek(all, &mut near[value as usize], |&at| enqueues.is_reached(state.enqueues, at))..]
        {
            let (ret, call) = of(enqueue);
            // Later enqueues force at least as many values out, and return later.
            if call >= bound.min(first) || !add(ret, call, Some(enqueue)) {
                break;
            }
            first = ret.min(first);
        }
        let next = pending.get(value as usize);
        if let Some(&(call, _)) = next.and_then(|all| all.get(usage.count(state.pending, value) as usize)) {
            add(NONE, call, None);
        }
        sources.sort_by_rank();
    }

    /// For a dequeue with this call to find nothing, the enqueues that returned before this moment must be out. `None` if too many
    /// values are inside.
    fn quiet(&self, state: &State, call: u32, lost: u32) -> Option<u32> {
        let Queue { enqueues, dequeues, lost: calls, .. } = self.queue;
        let used = |more: u32| (state.lost + more).checked_sub(1).map_or(0, |last| calls[last as usize].0);
        let mut until = call.max(dequeues.last_call(state.dequeues)).max(used(0));
        loop {
            let count = enqueues.count_returned(state.enqueues, until);
            if count > lost {
                return None;
            }
            if used(count) <= until {
                return Some(until);
            }
            until = used(count);
        }
    }

    /// The state after a step. `first` is the first return of the enqueues that are left. Calls `cleared` with each enqueue that a
    /// lost dequeue takes, and that dequeue, by item.
    fn take(&self, state: &State, step: Step, first: u32, mut cleared: impl FnMut(u32, u32)) -> State {
        let Queue { enqueues, dequeues, empty, lost, .. } = self.queue;
        let mut next = *state;
        let mut take = |side: &Side, taken: &mut Taken, at: u32| {
            next.disorder += side.early(*taken, at);
            *taken = side.take(*taken, at);
        };
        let until = match step {
            Step::Take { enqueue, .. } => enqueues.call[enqueue as usize],
            Step::TakePending { call, .. } => call,
            Step::FindNothing { until, .. } | Step::Idle { until, .. } => until,
        };
        if first < until {
            for at in enqueues.remaining(state.enqueues, until) {
                if enqueues.ret[at as usize] < until {
                    cleared(enqueues.item[at as usize], lost[next.lost as usize].1);
                    take(enqueues, &mut next.enqueues, at);
                    next.lost += 1;
                }
            }
        }
        match step {
            Step::Take { enqueue, dequeue } => {
                take(enqueues, &mut next.enqueues, enqueue);
                take(dequeues, &mut next.dequeues, dequeue);
            }
            Step::TakePending { value, dequeue, .. } => {
                next.pending = self.usage.with(next.pending, value);
                take(dequeues, &mut next.dequeues, dequeue);
            }
            Step::FindNothing { dequeue, .. } => take(empty, &mut next.empty, dequeue),
            Step::Idle { dequeue, .. } => {
                take(dequeues, &mut next.dequeues, dequeue);
                next.idle += 1;
            }
        }
        next
    }

    /// The enqueues that were taken, and their dequeues, by item.
    fn pairs(&self, steps: &[Step]) -> Vec<(u32, u32)> {
        let Queue { enqueues, dequeues, pending, .. } = self.queue;
        let (mut state, mut pairs) = (State::default(), Vec::new());
        for &step in steps {
            let first = enqueues.first_return(state.enqueues);
            let next = self.take(&state, step, first, |enqueue, lost| pairs.push((enqueue, lost)));
            let took = |dequeue: u32| dequeues.item[dequeue as usize];
            match step {
                Step::Take { enqueue, dequeue } => {
                    pairs.push((enqueues.item[enqueue as usize], took(dequeue)));
                }
                Step::TakePending { value, dequeue, .. } => {
                    let place = self.usage.count(state.pending, value);
                    pairs.push((pending[value as usize][place as usize].1, took(dequeue)));
                }
                Step::FindNothing { .. } | Step::Idle { .. } => {}
            }
            state = next;
        }
        pairs
    }
}
