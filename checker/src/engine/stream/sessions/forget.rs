//! Drops writes that no process can read any more, so that a long stream is checked in little memory.
//!
//! A write is *old* for a process that has seen a later one to the key: if the process read it now, that would be a violation.
//!
//! ```text
//!     P0  ├─W(x)1─┤              ├─W(x)2─┤
//!     P1            ├─R(x)1─┤              ├─R(x)2─┤
//!     P2            ├─R(x)1─┤                          ├─R(x)2─┤
//!                                                  ▲           ▲
//!                                   P2 may still read 1        x=1 is old for all: it is let go
//! ```
//!
//! Its row, its column and its places in the rows of others are then free. Only the value remains. If any of the three processes
//! reads 1 now, the violation is reported, because its row says that all dropped writes are overwritten for it (`COVERED`). A new
//! process has seen nothing, so 1 may be a valid result for it, but the predecessors of 1 are no longer known. Then the answer is
//! [`Step::Lost`](super::Step), never a guess.
//!
//! | what is dropped | what remains | a read of it |
//! | --- | --- | --- |
//! | writes that are old for all (`drop_columns`) | the value, in `gone` | is violated if covered, else lost |
//! | writes that no process has read, and that come with nothing (`set_aside`) | the value, in `unread` | brings it back |
//! | writes of crashed processes of which no other has heard (`drop_strays`) | the value, in `strays` | is lost |
//! | processes that crashed long ago (`forget_clients`) | | is lost if it is by one of them |
//!
//! A silent process would keep alive all writes that it may still read, so it is ignored when much is kept.

use super::rows::{COVERED, FIRST, LEAKY, NONE, Row};
use super::state::{Client, MANY, State, rows};
use crate::bits::{bits, bits_mut, join, meet, subtract};
use crate::engine::stream::values::Values;
use crate::limits::{Meter, Stop};
use tribunal_base::sort::Sort;

/// With more columns than this, silent clients are ignored.
const PATIENT: usize = 4096;

/// A client is silent after this many steps of all clients without one of its own.
const SILENCE: u64 = 1 << 14;

/// A write to drop.
struct Old {
    column: u32,
    /// The writes that stay and overwrite it, as a set of columns, for each part that orders.
    over: Vec<Row>,
}

impl State {
    /// Makes sure that the next step has a column, and reports how many more bytes are used.
    ///
    /// # Errors
    /// If there is no room.
    pub(super) fn make_room(&mut self, meter: &Meter, charged: &mut usize) -> Result<(), Stop> {
        if self.free_columns.is_empty() || self.writes.len() - self.free_writes.len() > self.most {
            self.let_go();
            if self.free_columns.len() < self.columns.len() / 2 {
                self.widen(self.shape.width * 2);
            }
            self.most = MANY + 2 * (self.writes.len() - self.free_writes.len());
            let rows = 2 * self.clients.len() + self.writes.len().max(self.columns.len());
            let size = rows * self.shape.width * self.shape.parts * 8
                + [&self.gone, &self.unread, &self.strays].map(Values::size).iter().sum::<usize>()
                + self.size_of_origins();
            meter.refund(std::mem::replace(charged, size));
            meter.charge(size)?;
        }
        Ok(())
    }

    /// Drops all writes that no client can read any more.
    pub(super) fn let_go(&mut self) {
        let mut needed = self.needed(|client| client.last > 0);
        let mut old = self.old(|client| client.last > 0, &needed, true);
        if self.columns.len() - self.free_columns.len() - old.len() > PATIENT {
            let since = self.now.saturating_sub(SILENCE);
            needed = self.needed(|client| client.last > since);
            old = self.old(|client| client.last > since, &needed, false);
        }
        if !old.is_empty() {
            self.drop_columns(&old);
            for (client, needed) in self.clients.iter_mut().zip(needed) {
                if let Some(own) = &mut client.own {
                    own.keep(&needed);
                    if !self.shape.has(&client.seen, own.view, COVERED) {
                        own.covered = u32::MAX;
                    }
                }
            }
        }
        self.set_aside();
        self.prune_origins();
        self.forget_clients();
        if self.columns.len() - self.free_columns.len() > MANY {
            self.drop_strays();
        }
    }

    /// Drops writes that no remaining client has seen: writes of crashed clients that never reached the others. A process that
    /// still reads one cannot be checked.
    fn drop_strays(&mut self) {
        let shape = self.shape;
        let mut heard = vec![0; shape.width];
        let clients = self.clients.iter().flat_map(|client| [&client.seen, &client.before]);
        for row in clients.filter(|row| !row.is_empty()) {
            join(&mut heard, shape.part(row, 0));
        }
        let mut strays = vec![0; shape.width];
        for write in self.writes.iter().filter(|write| write.column != NONE && !write.row.is_empty()) {
            if !write.in_flight && !has(&heard, write.column) {
                bits_mut(&mut strays).set(write.column as usize, true);
            }
        }
        // A write that comes with a stray is also a stray.
        let mut gone = Vec::new();
        for id in 0..self.writes.len() {
            let write = &self.writes[id];
            if write.row.is_empty() || write.in_flight || !meet(&strays, shape.part(&write.row, 0)) {
                continue;
            }
            gone.push(write.written);
            if write.column == NONE {
                #[expect(clippy::cast_possible_truncation, reason = "writes have 32 bits")]
                self.free_write(id as u32);
            } else {
                let (key, column) = (write.written.0, write.column);
                let key = &mut self.keys[key as usize];
                key.columns.retain(|&other| other != column);
                key.tops.retain(|&(_, top)| top != column);
                self.note_dropped(column, true);
                self.free(column);
            }
        }
        for row in rows(&mut self.clients, &mut self.writes) {
            for part in 0..shape.parts {
                subtract(shape.part_mut(row, part), &strays);
            }
        }
        self.strays.add(gone);
    }

    /// Keeps only the values of writes that no process has read and that come with no remaining write.
    fn set_aside(&mut self) {
        let shape = self.shape;
        let is_bare =
            |row: &Row| (0..shape.parts).all(|part| bits(shape.part(row, part))[FIRST as usize..].not_any());
        let mut bare = Vec::new();
        for (id, write) in (0..).zip(&self.writes) {
            let unread = write.column == NONE && !write.in_flight && !write.row.is_empty();
            if unread
                && (!self.rules.remembers() || is_bare(&write.row))
                && self.of.get(&write.written) == Some(&id)
            {
                bare.push(id);
                if self.rules.orders_own_writes() {
                    self.origins.insert(write.written, write.origin);
                }
            }
        }
        let bare: Vec<_> = bare.into_iter().map(|id| self.free_write(id)).collect();
        if self.rules.remembers() {
            self.unread.add(bare);
        } else {
            self.any_gone |= !bare.is_empty();
            self.gone.add(bare);
        }
    }

    /// Clients that crashed long ago have probably got new names. If one still comes back, it cannot be checked.
    fn forget_clients(&mut self) {
        // Each client with its own order adds a cost to every write.
        let (many, silence) = if self.free_views.is_empty() { (64, SILENCE) } else { (8, 1 << 10) };
        let since = self.now.saturating_sub(silence);
        let is_gone = |client: &Client| {
            client.last == 0 && client.crashed > 0 && client.crashed < since && !client.seen.is_empty()
        };
        if self.clients.iter().filter(|client| is_gone(client)).count() <= many {
            return;
        }
        let mut views = Vec::new();
        for client in self.clients.iter_mut().filter(|client| is_gone(client)) {
            (client.seen, client.before) = (Row::new(), Row::new());
            views.extend(client.own.take().map(|own| own.view));
        }
        if let (Some(&spare), shape) = (self.free_views.last(), self.shape) {
            for row in rows(&mut self.clients, &mut self.writes) {
                for view in &views {
                    row.copy_within(spare * shape.width..(spare + 1) * shape.width, view * shape.width);
                }
            }
            self.free_views.extend(views);
        }
    }

    /// The writes that are old for every client that counts: a write that the client sees has overwritten them. `needed` are the
    /// stretches of each client's time that must stay. Without `patient`, a client that has not seen the write does not count.
    fn old(&self, counts: impl Fn(&Client) -> bool, needed: &[Vec<(u32, u32)>], patient: bool) -> Vec<u32> {
        let shape = self.shape;
        let clients: Vec<usize> =
            (0..self.clients.len()).filter(|&client| counts(&self.clients[client])).collect();
        let mut old = Vec::new();
        for (id, key) in (0..).zip(&self.keys) {
            for &column in &key.columns {
                let heard = |client: usize| shape.has(&self.clients[client].seen, 0, column);
                let is_over = |&client: &usize| {
                    let (view, now) = (self.view(client), &self.clients[client]);
                    // The latest writes are the most likely.
                    let covers = |row: &Row| {
                        let mut others = key.columns.iter().rev().filter(|&&other| other != column);
                        others.any(|&other| {
                            shape.has(row, 0, other) && shape.has(self.row(other), view, column)
                        })
                    };
                    covers(&now.seen)
                        && (now.own.is_none() || !shape.has(&now.before, 0, column) || covers(&now.before))
                        && now.own.as_ref().is_none_or(|own| !own.needs(id, column, &needed[client]))
                };
                let mut judges = clients.iter().filter(|&&client| patient || heard(client)).peekable();
                let is_old = judges.peek().is_some() && (!self.rules.remembers() || judges.all(is_over));
                if is_old && !self.writes[self.columns[column as usize] as usize].in_flight {
                    old.push(column);
                }
            }
        }
        old
    }

    fn drop_columns(&mut self, columns: &[u32]) {
        let (shape, views) = (self.shape, self.views());
        let mut mask = vec![0; shape.width];
        for &column in columns {
            bits_mut(&mut mask).set(column as usize, true);
            self.note_dropped(column, false);
        }
        let over = |column: u32, view: usize| {
            let mut over = vec![0; shape.width];
            for &other in &self.keys[self.key_of(column) as usize].columns {
                if !has(&mask, other) && shape.has(self.row(other), view, column) {
                    bits_mut(&mut over).set(other as usize, true);
                }
            }
            over
        };
        let old: Vec<Old> = columns
            .iter()
            .map(|&column| Old { column, over: views.clone().map(|view| over(column, view)).collect() })
            .collect();
        self.find_tops(&old, &mask);
        // A write that overwrites the last writes of a key overwrites all of them.
        let is_last = |old: &&Old, others: &[Old], view: usize| {
            !others.iter().any(|other| {
                other.column != old.column && shape.has(self.row(other.column), view, old.column)
            })
        };
        let covers: Vec<Vec<&Row>> = views
            .clone()
            .map(|view| {
                let keys = old.chunk_by(|one, other| self.key_of(one.column) == self.key_of(other.column));
                let last = keys.flat_map(|key| key.iter().filter(|old| is_last(old, key, view)));
                last.map(|old| &old.over[view - views.start]).collect()
            })
            .collect();
        for row in rows(&mut self.clients, &mut self.writes) {
            for (view, covers) in views.clone().zip(&covers) {
                let visible = shape.part(row, 0);
                let covered = shape.has(row, view, COVERED) && covers.iter().all(|over| meet(visible, over));
                let leaks = |old: &Old| {
                    shape.has(row, 0, old.column) && !meet(visible, &old.over[view - views.start])
                };
                let leaky = shape.has(row, view, LEAKY) || !covered && old.iter().any(leaks);
                let marks = bits_mut(shape.part_mut(row, view));
                marks.set(COVERED as usize, covered);
                marks.set(LEAKY as usize, leaky);
            }
            for part in 0..shape.parts {
                subtract(shape.part_mut(row, part), &mask);
            }
        }
        let gone: Vec<_> = columns.iter().map(|&column| self.free(column)).collect();
        self.gone.add(gone);
        self.any_gone = true;
    }

    fn key_of(&self, column: u32) -> u32 {
        self.writes[self.columns[column as usize] as usize].written.0
    }

    /// Updates which writes come after all dropped writes of their keys, now that more are dropped.
    fn find_tops(&mut self, old: &[Old], mask: &[u64]) {
        let shape = self.shape;
        let mut keys: Vec<(u32, u32)> = old.iter().map(|old| (self.key_of(old.column), old.column)).collect();
        keys.sort_by_rank();
        for old in keys.chunk_by(|one, other| one.0 == other.0) {
            let here = &self.keys[old[0].0 as usize];
            let mut tops = Vec::new();
            for view in self.views() {
                let is_top = |&&column: &&u32| {
                    let row = self.row(column);
                    !has(mask, column)
                        && (!here.let_go
                            || shape.has(row, view, COVERED)
                            || here.tops.iter().any(|&(part, top)| part == view && shape.has(row, view, top)))
                        && old.iter().all(|&(_, old)| shape.has(row, view, old))
                };
                tops.extend(here.columns.iter().filter(is_top).map(|&column| (view, column)));
            }
            let here = &mut self.keys[old[0].0 as usize];
            here.tops = tops;
            here.let_go = true;
            here.columns.retain(|&column| !has(mask, column));
        }
    }

    /// Frees a column and its write.
    fn free(&mut self, column: u32) -> super::state::Written {
        let id = std::mem::replace(&mut self.columns[column as usize], NONE);
        self.free_columns.push(column);
        self.free_write(id)
    }

    pub(super) fn free_write(&mut self, id: u32) -> super::state::Written {
        self.free_writes.push(id);
        let write = &mut self.writes[id as usize];
        write.row = Row::new();
        let written = write.written;
        if self.of.get(&written) == Some(&id) {
            self.of.remove(&written);
        }
        written
    }
}

/// Whether a set has a column.
#[inline]
fn has(set: &[u64], column: u32) -> bool {
    bits(set)[column as usize]
}
