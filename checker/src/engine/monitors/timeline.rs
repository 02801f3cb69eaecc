//! A part as calls and returns, ranked: times as small distinct integers.
//!
//! Intervals are closed, so of two events at the same time the call comes first: then operations whose intervals touch
//! are concurrent by rank too, and `a` precedes `b` iff the rank of `a`'s return is below the rank of `b`'s call. A
//! linearization is the choice of a moment between the call and the return of every operation.
//!
//! If an operation begins at the same instant at which the previous one of its process ends, program order puts it after that
//! one. If only one process does so at an instant, the ranks express exactly that:
//!
//! ```text
//!     P  ──a──┤                 at the same instant, in this order:
//!     P       ├──b──            the call of d, the return of a, the call of b, the return of c
//!     Q  ──c──┤
//!     R       ├──d──            a precedes b, and everything else is concurrent
//! ```
//!
//! If several processes do, their pairs are placed one after the other, which adds constraints that were not recorded. A view of
//! that timeline is valid, but if it has none, the history may still have one.
//!
//! # Complexity
//! O(n log n); O(n log k) where operations come in the order of their starts and at most k are under way at a time.

use crate::history::{History, OpId, ProcessId};
use crate::model::Model;
use crate::problem::interval;
use rustc_hash::{FxHashMap, FxHashSet};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The rank of a return that never comes; no operation, no cluster.
pub(crate) const NONE: u32 = u32::MAX;

/// Up to this many returns are kept in a sorted list. More go into a heap.
const FEW: usize = 32;

/// The operations that were called and have not returned, by return. Few are running at a time, and most return roughly in the
/// order of their calls, so a sorted list is faster than a heap.
#[derive(Default)]
struct Flying {
    /// The operation that returns next is the last entry.
    few: Vec<(i64, u32)>,
    others: BinaryHeap<Reverse<(i64, u32)>>,
}

impl Flying {
    #[inline]
    fn push(&mut self, item: (i64, u32)) {
        if self.few.len() == FEW {
            self.others.push(Reverse(item));
            return;
        }
        let behind = self.few.iter().take_while(|&&other| other > item).count();
        self.few.insert(behind, item);
    }

    /// Removes the operation that returns next, if `returns` accepts its time.
    #[inline]
    fn next_if(&mut self, returns: impl Fn(i64) -> bool) -> Option<(i64, u32)> {
        let (first, other) = (self.few.last().copied(), self.others.peek().map(|other| other.0));
        match (first, other) {
            (Some(first), other) if other.is_none_or(|other| first < other) => {
                returns(first.0).then(|| self.few.pop()).flatten()
            }
            (_, Some(other)) => returns(other.0).then(|| self.others.pop()).flatten().map(|other| other.0),
            _ => None,
        }
    }
}

/// The operations of a part ("items"), numbered in the order of their calls. Ranks begin at 1.
#[derive(Clone, Debug)]
pub(crate) struct Timeline {
    pub op: Vec<OpId>,
    /// The rank of each item's call: ascending.
    pub call: Vec<u32>,
    /// The rank of each item's return, or [`NONE`].
    pub ret: Vec<u32>,
    /// Above every rank.
    pub end: u32,
    /// The ranks add no constraints beyond the recorded ones.
    pub exact: bool,
    /// An operation is placed after the return of one that was still running when it was called.
    pub late: bool,
}

impl Timeline {
    /// The calls and returns of items that have all returned, in order. Each is its rank and its item.
    pub(crate) fn events_of(&self, items: &[u32]) -> Vec<(u32, u32)> {
        let calls = || items.iter().map(|&item| (self.call[item as usize], item));
        let all = || calls().chain(items.iter().map(|&item| (self.ret[item as usize], item)));
        if items.len() < self.op.len() / 8 {
            let mut events: Vec<_> = all().collect();
            events.sort_by_rank();
            return events;
        }
        // Where most ranks are used, counting them is several times faster than comparing them.
        Csr::new(self.end as usize, all().map(|event| (event.0, event))).into_items()
    }

    /// Ranks the events of some operations; `None` if there are too many for 32 bits.
    pub(crate) fn new(history: &History, model: Model, ops: &[OpId]) -> Option<Self> {
        if ops.len() > (u32::MAX / 2 - 2) as usize {
            return None;
        }
        let start = |op: OpId| interval(history, model, op).0;
        let mut op = ops.to_vec();
        if !op.is_sorted_by_key(|&op| start(op)) {
            let mut keyed: Vec<(i64, OpId)> = op.iter().map(|&op| (start(op), op)).collect();
            keyed.sort_by_rank();
            op.clear();
            op.extend(keyed.into_iter().map(|(_, op)| op));
        }
        let (mut call, mut ret) = (Vec::with_capacity(op.len()), vec![NONE; op.len()]);
        let mut flying = Flying::default();
        let mut rank = 1;
        for (item, &op) in (0..).zip(&op) {
            let (start, end) = interval(history, model, op);
            while let Some((_, returned)) = flying.next_if(|end| end < start) {
                ret[returned as usize] = rank;
                rank += 1;
            }
            call.push(rank);
            rank += 1;
            if let Some(end) = end {
                flying.push((end, item));
            }
        }
        while let Some((_, returned)) = flying.next_if(|_| true) {
            ret[returned as usize] = rank;
            rank += 1;
        }
        Some(Self { op, call, ret, end: rank, exact: true, late: false })
    }

    /// Like [`new`](Self::new), for parts where program order puts operations directly after others that they touch. `after` maps
    /// the later operation to the earlier one, even if one of them belongs to another object. Several pairs at one instant are
    /// ordered by the ranks of their later operations.
    pub(crate) fn tied(
        history: &History,
        model: Model,
        ops: &[OpId],
        after: &FxHashMap<OpId, OpId>,
        rank: &FxHashMap<OpId, u32>,
    ) -> Option<Self> {
        let precedes: FxHashSet<OpId> = after.values().copied().collect();
        if !ops.iter().any(|op| after.contains_key(op) || precedes.contains(op)) {
            return Self::new(history, model, ops);
        }
        if ops.len() > (u32::MAX / 2 - 2) as usize {
            return None;
        }
        // When a tied operation begins: one of unknown outcome may have been called earlier.
        let begins = |op: OpId| {
            let ended = after.get(&op).and_then(|&before| interval(history, model, before).1);
            ended.map(|ended| interval(history, model, op).0.max(ended))
        };
        // A crash may have ended it before that. Its call would then come after its return.
        let is_cut = |&op: &OpId| {
            begins(op).is_some_and(|begins| interval(history, model, op).1.is_some_and(|end| end < begins))
        };
        if ops.iter().any(is_cut) {
            return None;
        }
        // The position of the pairs, by instant and process.
        let mut at: FxHashMap<(i64, ProcessId), u32> = FxHashMap::default();
        for &op in after.keys() {
            if let Some(instant) = begins(op) {
                let last = at.entry((instant, history.process(op))).or_default();
                *last = rank.get(&op).copied().unwrap_or(0).max(*last);
            }
        }
        // Calls, then the pairs, then returns.
        let mut events = Vec::with_capacity(2 * ops.len());
        for &op in ops {
            let (start, end) = interval(history, model, op);
            let plain = |kind: u32| (kind, 0, 0, ((0, 0, OpId(0), false), 0));
            let tied = |instant: i64, kind: u32| {
                let process = history.process(op);
                // In program order.
                let place = (history.program_rank(op), kind);
                (1, at.get(&(instant, process)).copied().unwrap_or(0), process.0, place)
            };
            events.push(match begins(op) {
                Some(instant) => (instant, tied(instant, 0), op, false),
                None => (start, plain(0), op, false),
            });
            events.extend(
                end.map(|end| (end, if precedes.contains(&op) { tied(end, 1) } else { plain(2) }, op, true)),
            );
        }
        events.sort_by_rank();
        let pairs = || events.iter().filter(|event| event.1.0 == 1).map(|event| (event.0, event.1.2));
        // If the previous operation of its process was still running at the call, it need only come after that operation, not
        // after its return.
        let overlaps = |&op: &OpId| begins(op).is_some_and(|begins| interval(history, model, op).0 < begins);
        let late = ops.iter().any(overlaps);
        let exact = !late && !pairs().zip(pairs().skip(1)).any(|(a, b)| a.0 == b.0 && a.1 != b.1);
        let mut line =
            Self { op: Vec::new(), call: Vec::new(), ret: vec![NONE; ops.len()], end: 1, exact, late };
        let mut item = FxHashMap::default();
        for (_, _, op, returns) in events {
            if returns {
                line.ret[item[&op] as usize] = line.end;
            } else {
                item.insert(op, line.op.len() as u32);
                line.op.push(op);
                line.call.push(line.end);
            }
            line.end += 1;
        }
        Some(line)
    }

    /// The number of items.
    pub(crate) fn len(&self) -> u32 {
        self.op.len() as u32
    }

    /// The calls and returns in their order: rank, item, and whether it is the return.
    pub(crate) fn events(&self) -> impl Iterator<Item = (u32, u32, bool)> {
        let mut events = vec![0; self.end as usize];
        for item in 0..self.len() {
            events[self.call[item as usize] as usize] = item << 1;
            if !self.is_pending(item) {
                events[self.ret[item as usize] as usize] = item << 1 | 1;
            }
        }
        (0_u32..).zip(events).skip(1).map(|(rank, event)| (rank, event >> 1, event & 1 != 0))
    }

    /// Whether the item may not have happened.
    #[inline]
    pub(crate) fn is_pending(&self, item: u32) -> bool {
        self.ret[item as usize] == NONE
    }

    /// The cells in which an item may take effect. Cell `i` is the time between the events of rank `i` and `i + 1`.
    #[inline]
    pub(crate) fn cells(&self, item: u32) -> Range<u32> {
        self.call[item as usize]..self.ret[item as usize]
    }

    /// Whether one item returned before the other was called.
    pub(crate) fn precedes(&self, a: u32, b: u32) -> bool {
        self.ret[a as usize] < self.call[b as usize]
    }

    /// Some items, ascending, with their events ranked again.
    pub(crate) fn part(&self, items: &[u32]) -> Self {
        let returned = |&item: &u32| (!self.is_pending(item)).then(|| self.ret[item as usize]);
        let mut events: Vec<u32> = items.iter().map(|&item| self.call[item as usize]).collect();
        events.extend(items.iter().filter_map(returned));
        events.sort_by_rank();
        let rank = |event: u32| events.partition_point(|&other| other < event) as u32 + 1;
        Self {
            op: self.ops(items),
            call: items.iter().map(|&item| rank(self.call[item as usize])).collect(),
            ret: items.iter().map(|item| returned(item).map_or(NONE, rank)).collect(),
            end: events.len() as u32 + 1,
            exact: self.exact,
            late: self.late,
        }
    }

    /// The operations of items.
    pub(crate) fn ops(&self, items: &[u32]) -> Vec<OpId> {
        items.iter().map(|&item| self.op[item as usize]).collect()
    }

    /// Inserts items that are legal anywhere (`free`, ascending) into a view, each at the moment of its call.
    ///
    /// The moment of an item of the view is the latest call of all items up to it, which is before its own return. So an item
    /// before a free item has its moment, hence its call, before the free item's call. An item after it has its moment, hence its
    /// return, after that call.
    pub(crate) fn with_free(&self, view: Vec<u32>, free: &[u32]) -> Vec<u32> {
        if free.is_empty() {
            return view;
        }
        let mut all = Vec::with_capacity(view.len() + free.len());
        let mut free = free.iter().copied().peekable();
        let mut moment = 0;
        for item in view {
            moment = moment.max(item);
            while let Some(early) = free.next_if(|&early| early < moment) {
                all.push(early);
            }
            all.push(item);
        }
        all.extend(free);
        all
    }
}
