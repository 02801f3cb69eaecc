//! Finds where the answers leave room for unclaimed changes.
//!
//! A first replay trusts every answer and ignores the operations of unknown outcome. If a key differs from its last known state,
//! some operation changed it. If no client would have noticed a change, some operation may have changed it:
//!
//! ```text
//! x   put@3 ─────────── read@9: gone       it was deleted at one of 4 to 9
//! y   put@4 ──── put@8                     whatever happened to it at 5 to 7, nobody saw it
//! z   put@5 ─ version 1 ─ put@9, version 3     it was put once at 6 to 8
//! ```
//! O(n log k) for n operations and entries of answers, k keys.

mod answers;

use super::plan::{Plan, Trace};
use super::tally::Tally;
use crate::history::{Answer, Key, Outcome, Request, Revision, Step, Value};
use tribunal_base::fenwick::PrefixCounts;
use tribunal_base::sort::Sort;

/// What must have happened in a room.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Need {
    /// Nothing, but anything may have.
    Nothing,
    /// This many puts.
    Puts(i64),
    /// A delete.
    Delete,
    /// Either nothing, or a put followed by a delete.
    Both,
}

/// A span of revisions in which an unknown operation may have changed a key.
#[derive(Clone, Copy, Debug)]
pub(super) struct Room {
    pub(super) key: Key,
    pub(super) first: Revision,
    pub(super) last: Revision,
    /// The last revision that changed the key before the room. 0 if the key does not exist, and negative if this is unknown.
    pub(super) modified: Revision,
    /// The number of puts of the key before the room, plus the known puts in it. Negative if this is unknown.
    version: i64,
    pub(super) need: Need,
}

/// An unclaimed revision whose changed key was observed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seen {
    pub(super) revision: Revision,
    pub(super) key: Key,
    pub(super) value: Option<Value>,
    /// The revision that had changed the key before, as in a [`Room`].
    pub(super) modified: Revision,
}

/// The key exists or does not exist, and it is unknown since when.
const SOMEHOW: Revision = -1;

/// No room.
const NONE: u32 = u32::MAX;

/// The number of ranges that are remembered, each with the last revision at which it was listed.
const LISTINGS: usize = 8;

/// The facts about a key that answers give.
#[derive(Clone, Copy, Debug)]
struct Cell {
    /// The revision that changed the key last. 0 if the key does not exist, and negative if this is unknown.
    modified: Revision,
    /// The key is known to be unchanged up to this revision.
    seen: Revision,
    /// How often the key was put since it was created. Negative if this is unknown.
    version: i64,
    /// The room before the last put of the key. It is kept until an answer reports the version after that put.
    room: u32,
}

struct Replay<'p, 'h> {
    plan: &'p Plan<'h>,
    cells: Vec<Cell>,
    there: PrefixCounts,
    /// For each revision, the number of revisions up to it of which nothing is known.
    dark: Vec<u32>,
    /// The ranges of places that were listed, each with the revision of its last listing.
    listings: Vec<(usize, usize, Revision)>,
    tally: Tally,
    rooms: Vec<Room>,
    seen: Vec<Seen>,
}

/// The changes that the answers leave open.
pub(super) struct Rooms {
    /// The rooms of the keys that operations of unknown outcome may change, sorted by their start.
    pub(super) rooms: Vec<Room>,
    /// The observations about unclaimed revisions.
    pub(super) seen: Vec<Seen>,
    /// For each revision, the number of revisions up to it of which nothing is known.
    pub(super) dark: Vec<u32>,
    /// What the counts of listings show about these revisions.
    pub(super) tally: Tally,
}

/// Looks for rooms.
pub(super) fn rooms(plan: &Plan<'_>) -> Rooms {
    let keys = plan.history.key_count();
    let mut dark = vec![0; plan.last as usize + 1];
    for revision in 2..=plan.last {
        let is_dark = plan.is_unclaimed(revision) && matches!(plan.trace(revision), Trace::Nothing);
        let is_dark = is_dark && plan.hint(revision).is_none();
        dark[revision as usize] = dark[revision as usize - 1] + u32::from(is_dark);
    }
    let mut replay = Replay {
        plan,
        cells: vec![Cell { modified: 0, seen: 1, version: 0, room: NONE }; keys],
        there: PrefixCounts::new(keys),
        tally: Tally::new(dark[plan.last as usize]),
        dark,
        listings: Vec::new(),
        rooms: Vec::new(),
        seen: Vec::new(),
    };
    for revision in 1..=plan.last {
        let maker = plan.maker(revision);
        match maker {
            Some(maker) => replay.run(revision - 1, &plan.history.operation(maker as usize), Some(revision)),
            None if plan.is_unclaimed(revision) => replay.unclaimed(revision),
            None => replay.unclear(revision),
        }
        for &op in plan.told(revision).iter().filter(|&&op| Some(op) != maker) {
            replay.answered(revision, &plan.history.operation(op as usize));
        }
        for &(_, op) in plan.older(revision) {
            let operation = plan.history.operation(op as usize);
            if let (Request::Range(query, _), Outcome::Answered(_, Answer::Range(entries, count))) =
                (operation.request, operation.outcome)
            {
                replay.list(revision, query, entries, count);
            }
        }
    }
    for key in (0..).take(keys).map(Key) {
        replay.room(key, plan.last, Need::Nothing);
    }
    let Replay { mut rooms, seen, dark, tally, .. } = replay;
    rooms.retain(|room| room.first <= room.last);
    rooms.sort_by_rank_of(|room| room.first);
    Rooms { rooms, seen, dark, tally }
}

impl Replay<'_, '_> {
    fn cell(&mut self, key: Key) -> &mut Cell {
        &mut self.cells[key.0 as usize]
    }

    /// Stores the new state of a key. Returns the change in the number of keys.
    fn put(&mut self, key: Key, cell: Cell) -> i64 {
        let before = std::mem::replace(self.cell(key), cell);
        let more = i64::from(cell.modified != 0) - i64::from(before.modified != 0);
        if more != 0 {
            self.there.add(key.0 as usize, if more > 0 { 1 } else { -1 });
        }
        more
    }

    /// Corrects a key that differs from its last known state.
    fn set(&mut self, key: Key, cell: Cell) {
        let more = self.put(key, cell);
        if more != 0 {
            self.tally.correct(key.0 as usize, more);
        }
    }

    /// Adds a room in which a key was or may have been changed, from its last observation up to this revision.
    fn room(&mut self, key: Key, last: Revision, need: Need) -> u32 {
        let Cell { modified, seen, version, .. } = *self.cell(key);
        let place = key.0 as usize;
        // Listings that lacked the key are not stored for each key.
        let listed =
            self.listings.iter().filter(|&&(from, to, _)| modified == 0 && from <= place && place < to);
        let first = listed.map(|&(_, _, at)| at).filter(|&at| at <= last).fold(seen, Revision::max) + 1;
        let least = if need == Need::Both { 2 } else { 1 };
        if first > last
            || self.dark[last as usize] < self.dark[first as usize - 1] + least
            || !self.plan.is_open(key)
        {
            return NONE;
        }
        self.rooms.push(Room { key, first, last, modified, version, need });
        u32::try_from(self.rooms.len() - 1).unwrap_or(NONE)
    }

    /// A revision put a key, or deleted it.
    fn change(&mut self, key: Key, revision: Revision, put: bool) {
        let Cell { version: before, room: pending, .. } = *self.cell(key);
        let mut room = self.room(key, revision - 1, Need::Nothing);
        let told = self.plan.tells_versions && put;
        if let Some(earlier) = self.rooms.get_mut(pending as usize).filter(|room| told && room.version >= 0) {
            // The next reported version covers both rooms.
            earlier.version = earlier.version.saturating_add(1);
            if room != NONE {
                earlier.last = revision - 1;
                self.rooms.pop();
            }
            room = pending;
        }
        let version = if room == NONE && before >= 0 { before.saturating_add(1) } else { -1 };
        let cell = match put {
            true => Cell { modified: revision, seen: revision, version, room },
            false => Cell { modified: 0, seen: revision, version: 0, room: NONE },
        };
        self.put(key, cell);
    }

    /// Marks the state of a key as unknown.
    fn lose(&mut self, key: Key, revision: Revision) {
        self.set(key, Cell { modified: SOMEHOW, seen: revision, version: -1, room: NONE });
    }

    /// Records that a key existed, unchanged since a revision.
    fn is_so(&mut self, key: Key, at: Revision, modified: Revision, version: i64) {
        if self.cell(key).modified != modified {
            self.set(key, Cell { modified, seen: at, version: -1, room: NONE });
        }
        let cell = self.cell(key);
        cell.seen = cell.seen.max(at);
        if version <= 0 {
            return;
        }
        cell.version = version;
        let room = std::mem::replace(&mut cell.room, NONE);
        if let Some(room) = self.rooms.get_mut(room as usize)
            && room.version >= 0
        {
            match version.saturating_sub(1).saturating_sub(room.version) {
                0 => room.last = 0,
                puts @ 1.. => room.need = Need::Puts(puts),
                _ => room.need = Need::Delete,
            }
        }
    }

    /// Records that a key did not exist.
    fn is_gone(&mut self, key: Key, at: Revision) {
        match self.cell(key).modified {
            1.. => drop(self.room(key, at, Need::Delete)),
            0 => drop(self.room(key, at, Need::Both)),
            _ => {}
        }
        let seen = self.cell(key).seen.max(at);
        self.set(key, Cell { modified: 0, seen, version: 0, room: NONE });
    }

    /// Records that a key existed.
    fn is_there(&mut self, key: Key, at: Revision) {
        if self.cell(key).modified == 0 {
            self.room(key, at, Need::Puts(1));
            self.lose(key, at);
        }
    }

    /// Applies the observed changes of an unclaimed revision.
    fn unclaimed(&mut self, revision: Revision) {
        let plan = self.plan;
        let (key, value) = match plan.trace(revision) {
            Trace::Events(events) => {
                for (event, _) in events {
                    self.change(event.key, revision, event.value.is_some());
                }
                return;
            }
            Trace::Put(key, value) => (key, Some(value)),
            Trace::Key(key) => (key, None),
            Trace::Nothing => match plan.hint(revision) {
                Some(key) => (key, None),
                None => return,
            },
        };
        match plan.asked(revision) {
            Some(0) => self.is_gone(key, revision - 1),
            Some(modified) => self.is_so(key, revision - 1, modified, 0),
            None => {}
        }
        let modified = self.cell(key).modified;
        self.seen.push(Seen { revision, key, value, modified });
        self.change(key, revision, true);
    }

    /// A revision that one of several operations made.
    fn unclear(&mut self, revision: Revision) {
        for op in self.plan.perhaps(revision) {
            if let Request::Txn { then, otherwise, .. } = self.plan.history.operation(op as usize).request {
                for step in then.iter().chain(otherwise) {
                    if let Step::Put { key, .. } | Step::Delete(key) = step {
                        self.lose(*key, revision);
                    }
                }
            }
        }
    }
}
