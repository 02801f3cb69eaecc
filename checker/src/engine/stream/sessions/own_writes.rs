//! A client's writes to one key keep their order, also where a later one does not come with the earlier ones.
//!
//! A write that nobody has seen forces no order, because all that precedes it also precedes the next one. So a write is ordered
//! among those of its client only when it gets its column. Until then its origin is enough.
//!
//! By that time, some of the others may have been dropped. If a later one was, this write is old too. If an earlier one was, this
//! write inherits its predecessors, which a *remnant* holds for as long as there are any.

use super::Step;
use super::rows::{COVERED, FIRST, NONE, unmark};
use super::state::{Dropped, Origin, State, Write, Written};
use crate::bits::{bits, join};

/// The part of a row that holds the one order of all writes.
const ORDER: usize = 1;

impl State {
    /// Orders a write that has just got its column. No other row has that column yet, so this closes no cycle.
    pub(super) fn order_among_own(&mut self, id: u32) {
        if !self.rules.orders_own_writes() {
            return;
        }
        let Write { written: (key, _), origin, .. } = self.writes[id as usize];
        let shape = self.shape;

        let kept = self.keys[key as usize].columns.iter().map(|&column| &self.columns[column as usize]);
        let others =
            kept.chain(self.remnants.get(&(key, origin.client))).map(|&other| &self.writes[other as usize]);
        let earlier = others.clone().filter(|other| other.origin.precedes(origin));
        let later: Vec<u32> =
            others.filter(|other| origin.precedes(other.origin)).map(|other| other.column).collect();

        let mut before = shape.part(&self.writes[id as usize].row, ORDER).to_vec();
        if let Some(previous) = earlier.max_by_key(|other| other.origin.step) {
            join(&mut before, shape.part(&previous.row, ORDER));
        }
        unmark(&mut before);

        join(shape.part_mut(&mut self.writes[id as usize].row, ORDER), &before);
        for column in later {
            self.order(ORDER, column, &before);
        }
    }

    /// The result of the first read of a write, if a later write of its client to its key was dropped and that matters.
    pub(super) fn read_among_dropped(&self, reader: usize, id: u32) -> Option<Step> {
        let Write { written: (key, _), origin, column: NONE, .. } = self.writes[id as usize] else {
            return None;
        };
        let dropped = self.dropped.get(&(key, origin.client))?;
        let is_covered = !dropped.is_stray && self.shape.has(&self.clients[reader].seen, ORDER, COVERED);
        if origin.precedes(dropped.latest) {
            return Some(if is_covered { Step::Violated } else { Step::Lost });
        }

        // A write of unknown outcome may still be new. But the remnant of a later write does not say what precedes it.
        let remnant = &self.writes[*self.remnants.get(&(key, origin.client))? as usize];
        (!remnant.origin.precedes(origin) && !is_covered).then_some(Step::Lost)
    }

    /// Keeps what the other writes of its client need of a write that is about to be dropped.
    pub(super) fn note_dropped(&mut self, column: u32, is_stray: bool) {
        if !self.rules.orders_own_writes() {
            return;
        }
        let Write { written, origin, .. } = self.writes[self.columns[column as usize] as usize];
        let own = (written.0, origin.client);

        let dropped = self.dropped.entry(own).or_default();
        if dropped.latest.step <= origin.step {
            *dropped = Dropped { latest: origin, is_stray };
        }

        let is_newer = |&remnant: &u32| self.writes[remnant as usize].origin.precedes(origin);
        if origin.is_certain && self.remnants.get(&own).is_none_or(is_newer) {
            let mut row = self.row(column).clone();
            self.shape.part_mut(&mut row, 0).fill(0);

            let remnant = self.add(Write { written, row, column: NONE, in_flight: false, origin });
            if let Some(older) = self.remnants.insert(own, remnant) {
                self.free_write(older);
            }
        }
    }

    /// Frees the remnants that have become empty, and the origins of unread writes that have become old.
    pub(super) fn prune_origins(&mut self) {
        let is_empty =
            |id: u32| bits(self.shape.part(&self.writes[id as usize].row, ORDER))[FIRST as usize..].not_any();
        let empty: Vec<_> = self.remnants.extract_if(|_, id| is_empty(*id)).collect();
        for (_, id) in empty {
            self.free_write(id);
        }

        if self.origins.len() > self.most_origins {
            let old = self.origins.extract_if(|&(key, _), origin| {
                let dropped = self.dropped.get(&(key, origin.client));
                dropped.is_some_and(|dropped| !dropped.is_stray && origin.precedes(dropped.latest))
            });
            self.gone.add(old.map(|(written, _)| written));
            self.most_origins = 2 * self.origins.len();
        }
    }

    /// The bytes that are kept about writes without a row.
    pub(super) fn size_of_origins(&self) -> usize {
        self.origins.capacity() * size_of::<(Written, Origin)>()
            + self.dropped.capacity() * size_of::<((u32, u32), Dropped)>()
    }
}
