//! The view of each client, as far as the pass has come.
//!
//! Each operation in a view has a *deadline*: the first operation of the client that it must precede. If a read returns a write, the
//! other writes to that key in the view are *hidden* before that source. They and their past then get its deadline. That may move them
//! before earlier reads of their keys, so they are hidden before the sources of those, too.
//!
//! If the model asks for one order of all writes, the clients share the deadlines and the hidden writes. An operation then begins with
//! its own place as its deadline.

use super::course::Course;
use super::ledger::{Ledger, Mark};
use crate::model::Model;
use crate::problem::reads_from::{INITIAL, NONE};
use tribunal_base::sort::Sort;

/// So many of the orders that lead to a conflict are traced back to their reads.
const TRACED: usize = 64;

/// Why an operation comes directly before another one.
#[derive(Clone, Copy)]
enum Cause {
    Program,
    Source,
    /// By this entry of a list of hidden writes.
    Hidden(u32),
}

/// Which operations a search backwards goes through.
#[derive(Clone, Copy)]
enum Region {
    /// Those that the view lacks. Hidden writes are not followed.
    New,
    /// Those whose deadline is at least `from`. Only the hidden writes before some entry are followed.
    Due { from: u32, entries: u32 },
}

pub(super) struct Views<'a> {
    pub(super) course: &'a Course,
    /// A row for each client, and one that they share.
    ledger: Ledger,
    /// By place. Only the reads up to the present one have theirs.
    sources: Vec<u32>,
    is_causal: bool,
    pub(super) share_order: bool,
    /// The write that could not be hidden, and the read that it spoils.
    conflict: (u32, u32),
    /// The operations that the last search has found. By place: the last search that found it, and how.
    found: Vec<u32>,
    found_by: Vec<u64>,
    found_from: Vec<(u32, Cause)>,
    searches: u64,
    /// Writes that must still be hidden, each with its read.
    duties: Vec<(u32, u32)>,
    /// Room for [`list_rivals`](Self::list_rivals).
    rivals: Vec<u32>,
    pub(super) work: usize,
}

impl<'a> Views<'a> {
    /// Empty views, unless they are too many.
    pub(super) fn new(course: &'a Course, model: Model) -> Option<Self> {
        let length = course.len() as usize;
        Some(Self {
            course,
            ledger: Ledger::new(course.clients() + 1, 2 * length + course.keys + course.lists.items().len())?,
            sources: vec![NONE; length],
            is_causal: model != Model::Fifo,
            share_order: matches!(model, Model::CausalConvergent | Model::Session(_)),
            conflict: (NONE, NONE),
            found: Vec::new(),
            found_by: vec![0; length],
            found_from: vec![(NONE, Cause::Program); length],
            searches: 0,
            duties: Vec::new(),
            rivals: Vec::new(),
            work: 0,
        })
    }

    pub(super) fn bytes(&self) -> usize {
        self.ledger.bytes() + size_of_val(&self.found_by[..]) + size_of_val(&self.found_from[..])
    }

    pub(super) fn mark(&mut self) -> Mark {
        self.work += 1;
        self.ledger.mark()
    }

    /// Returns to a mark, and tells how many changes that has undone.
    pub(super) fn undo(&mut self, mark: Mark) -> usize {
        let changes = self.ledger.changes_since(mark);
        self.ledger.undo(mark);
        changes
    }

    pub(super) fn source(&self, read: u32) -> u32 {
        self.sources[read as usize]
    }

    // The columns of a row. A deadline is stored plus one.
    fn deadline_column(place: u32) -> usize {
        2 * place as usize
    }

    fn hidden_column(place: u32) -> usize {
        2 * place as usize + 1
    }

    fn latest_column(&self, key: u32) -> usize {
        2 * self.course.len() as usize + key as usize
    }

    fn skip_column(&self, item: usize) -> usize {
        self.latest_column(self.course.keys as u32) + item
    }

    /// The row with the deadlines and the hidden writes of a client.
    #[inline]
    fn order_row(&self, client: u32) -> u32 {
        if self.share_order { self.course.clients() as u32 } else { client }
    }

    #[inline]
    pub(super) fn has(&self, client: u32, place: u32) -> bool {
        self.ledger.get(client, Self::deadline_column(place)) != 0
    }

    /// The operation must be in the view, unless the order is shared.
    #[inline]
    pub(super) fn deadline(&self, client: u32, place: u32) -> u32 {
        self.ledger.get(self.order_row(client), Self::deadline_column(place)).checked_sub(1).unwrap_or(place)
    }

    /// The writes in the view of a read that it may still return.
    pub(super) fn latest(&self, read: u32) -> impl Iterator<Item = u32> {
        let step = self.course.step(read);
        self.ledger.writes(self.ledger.get(step.client, self.latest_column(step.key)))
    }

    /// The first item from `start` on in the lists of sources whose write a view lacks, or at least `end`.
    pub(super) fn next_new(&mut self, client: u32, start: usize, end: usize) -> usize {
        let (mut item, mut hops) = (start, 0);
        while item < end && self.has(client, self.course.lists.items()[item]) {
            item = (item + 1).max(self.ledger.get(client, self.skip_column(item)) as usize);
            hops += 1;
        }
        if hops > 1 {
            self.ledger.set(client, self.skip_column(start), item as u32);
        }
        self.work += hops;
        item
    }

    /// How many writes a view would gain with this one, or `most`.
    pub(super) fn news(&mut self, client: u32, write: u32, most: i64) -> i64 {
        let (course, mut count) = (self.course, 0);
        self.search(client, &[write], Region::New, |place| {
            count += i64::from(!course.step(place).is_read());
            count >= most
        });
        count
    }

    /// Adds a write to the view of its client. One of unknown outcome enters a view only when it is read.
    pub(super) fn write(&mut self, place: u32) {
        let step = self.course.step(place);
        if !step.is_unanswered {
            self.ledger.set(step.client, Self::deadline_column(place), place + 1);
            self.leave_only(place, place);
        }
    }

    /// From now on, the client of an operation can read no other write to its key that it has seen.
    fn leave_only(&mut self, place: u32, write: u32) {
        let step = self.course.step(place);
        let latest = self.latest_column(step.key);
        self.ledger.set(step.client, latest, 0);
        if write != INITIAL {
            self.ledger.prepend(step.client, latest, write, place);
        }
    }

    /// Like [`take`](Self::take), but leaves no trace if the source does not fit.
    pub(super) fn try_take(&mut self, read: u32, source: u32) -> bool {
        let mark = self.mark();
        let fits = self.take(read, source);
        if !fits {
            self.undo(mark);
        }
        fits
    }

    /// Adds a read with this source to its view. Returns whether it fits.
    pub(super) fn take(&mut self, read: u32, source: u32) -> bool {
        let client = self.course.step(read).client;
        self.sources[read as usize] = source;
        self.ledger.set(client, Self::deadline_column(read), read + 1);

        if source != INITIAL && !self.has(client, source) {
            self.search(client, &[source], Region::New, |_| false);
            for at in 0..self.found.len() {
                let (place, step) = (self.found[at], self.course.step(self.found[at]));
                self.ledger.set(client, Self::deadline_column(place), read + 1);
                if !step.is_read() {
                    self.ledger.prepend(client, self.latest_column(step.key), place, read);
                }
            }
        }

        if !self.hide_latest(read) {
            return false;
        }
        while let Some((write, spoiled)) = self.duties.pop() {
            let source = self.source(spoiled);
            if write == source {
                continue;
            }
            if source == INITIAL || self.precedes(client, source, write, NONE) {
                self.conflict = (write, spoiled);
                return false;
            }
            self.hide(write, spoiled);
        }
        self.leave_only(read, source);
        true
    }

    /// Hides the other writes that a read could have returned, unless its source precedes one. One search tells that for all of them.
    fn hide_latest(&mut self, read: u32) -> bool {
        let (client, source) = (self.course.step(read).client, self.source(read));
        self.duties.clear();
        let mut rivals = std::mem::take(&mut self.rivals);
        self.list_rivals(read, &mut rivals);

        let mut blocker = rivals.first().copied().filter(|_| source == INITIAL);
        if source != INITIAL {
            let from = self.deadline(client, source);
            self.search(client, &rivals, Region::Due { from, entries: NONE }, |place| place == source);
            if self.found_by[source as usize] == self.searches {
                let path = std::iter::successors(Some(source), |&place| {
                    Some(self.found_from[place as usize].0).filter(|&next| next != NONE)
                });
                blocker = path.last();
            }
        }

        match blocker {
            Some(write) => self.conflict = (write, read),
            None => rivals.iter().for_each(|&write| self.hide(write, read)),
        }
        self.rivals = rivals;
        blocker.is_none()
    }

    /// The writes that a read could have returned, except its source and those that are hidden before it already.
    fn list_rivals(&mut self, read: u32, rivals: &mut Vec<u32>) {
        let (row, source) = (self.order_row(self.course.step(read).client), self.source(read));
        self.searches += 1;
        if source != INITIAL {
            for write in self.ledger.writes(self.ledger.get(row, Self::hidden_column(source))).chain([source])
            {
                self.found_by[write as usize] = self.searches;
                self.work += 1;
            }
        }
        rivals.clear();
        rivals.extend(self.latest(read).filter(|&write| self.found_by[write as usize] != self.searches));
    }

    /// Orders a write before the source of a read of its key.
    fn hide(&mut self, write: u32, read: u32) {
        let (client, source) = (self.course.step(read).client, self.source(read));
        let (row, deadline) = (self.order_row(client), self.deadline(client, source));
        self.ledger.prepend(row, Self::hidden_column(source), write, read);

        self.search(client, &[write], Region::Due { from: deadline + 1, entries: NONE }, |_| false);
        for at in (0..self.found.len()).rev() {
            let (place, step) = (self.found[at], self.course.step(self.found[at]));
            if !self.share_order
                && !step.is_read()
                && let Some(passed) = self.course.next_read(client, step.key, deadline)
                && passed < self.deadline(client, place)
            {
                self.duties.push((place, passed));
            }
            self.ledger.set(row, Self::deadline_column(place), deadline + 1);
        }
    }

    /// Whether one operation must come before another in a view, by the hidden writes before some entry.
    fn precedes(&mut self, client: u32, first: u32, second: u32, entries: u32) -> bool {
        let from = self.deadline(client, first);
        self.search(client, &[second], Region::Due { from, entries }, |place| place == first);
        self.found_by[first as usize] == self.searches
    }

    /// Goes backwards from some operations, breadth first, until `is_enough` says so.
    fn search(
        &mut self,
        client: u32,
        starts: &[u32],
        region: Region,
        mut is_enough: impl FnMut(u32) -> bool,
    ) {
        self.searches += 1;
        self.found.clear();
        starts.iter().for_each(|&start| self.reach(client, region, start, (NONE, Cause::Program)));

        let mut at = 0;
        while let Some(&place) = self.found.get(at).filter(|&&place| !is_enough(place)) {
            at += 1;
            let step = self.course.step(place);
            self.reach(client, region, step.previous, (place, Cause::Program));
            if step.is_read() && (self.is_causal || step.client == client) {
                self.reach(client, region, self.source(place), (place, Cause::Source));
            }

            let Region::Due { entries, .. } = region else { continue };
            let mut entry = self.ledger.get(self.order_row(client), Self::hidden_column(place));
            while let Some(link) = self.ledger.head(entry) {
                if entry < entries {
                    self.reach(client, region, link.write, (place, Cause::Hidden(entry)));
                }
                entry = link.rest;
            }
        }
    }

    #[inline]
    fn reach(&mut self, client: u32, region: Region, place: u32, from: (u32, Cause)) {
        self.work += 1;
        if self.found_by.get(place as usize).is_none_or(|&search| search == self.searches) {
            return;
        }
        let is_within = match region {
            Region::New => !self.has(client, place),
            Region::Due { from, .. } => self.deadline(client, place) >= from,
        };
        if is_within {
            (self.found_by[place as usize], self.found_from[place as usize]) = (self.searches, from);
            self.found.push(place);
        }
    }

    /// After a source did not fit a read: the reads whose sources have led to that, ascending.
    pub(super) fn suspects(&mut self, read: u32) -> Vec<u32> {
        let (client, (write, spoiled)) = (self.course.step(read).client, self.conflict);
        let mut suspects = vec![spoiled];

        // The write lies between a read and its source. Each hidden write on these paths is there because it preceded another read.
        let mut orders = vec![(write, spoiled, NONE)];
        if self.source(spoiled) != INITIAL {
            orders.push((self.source(spoiled), write, NONE));
        }
        for at in 0..TRACED {
            let Some(&(first, second, entries)) = orders.get(at) else { break };
            let mut place = if self.precedes(client, first, second, entries) { first } else { second };
            while place != second {
                let (next, cause) = self.found_from[place as usize];
                match cause {
                    Cause::Program => {}
                    Cause::Source => suspects.push(next),
                    Cause::Hidden(entry) => {
                        let order = self.ledger.head(entry).map(|link| (place, link.read, entry));
                        orders.extend(order.filter(|order| !orders.contains(order)));
                        suspects.extend(order.map(|order| order.1));
                    }
                }
                place = next;
            }
        }
        suspects.sort_by_rank();
        suspects.dedup();
        suspects
    }
}
