//! The writes that sessions have seen, and the forced order of the writes that matter, updated step by step.

use super::Step;
use super::process_order::ProcessOrder;
use super::rows::{FIRST, NONE, Row, Shape};
use super::rules::{Rules, Views};
use crate::bits::join;
use crate::engine::stream::values::Values;
use crate::history::Value;
use rustc_hash::{FxHashMap, FxHashSet};

/// This many unread writes, or crashed clients, are cheap to keep.
pub(super) const MANY: usize = 1024;

/// The number of orders that are added at a time.
const VIEWS: usize = 4;

/// A key and a value.
pub(super) type Written = (u32, Value);

/// A write that may be read.
#[derive(Debug)]
pub(super) struct Write {
    pub(super) written: Written,
    /// The writes that it comes with: a process that sees this write also sees them. Includes itself once it has a column. Empty
    /// if there is no such write.
    pub(super) row: Row,
    /// [`NONE`] until a process may have seen it.
    pub(super) column: u32,
    pub(super) in_flight: bool,
    pub(super) origin: Origin,
}

/// The place of a write in program order.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Origin {
    pub(super) client: u32,
    /// The step at which it began. It grows after each write that took effect.
    pub(super) step: u64,
    /// It took effect. Otherwise it precedes nothing.
    pub(super) is_certain: bool,
}

impl Origin {
    pub(super) fn precedes(self, later: Self) -> bool {
        self.is_certain && self.client == later.client && self.step < later.step
    }
}

/// What remains of the dropped writes of one client to one key.
#[derive(Default, Debug)]
pub(super) struct Dropped {
    /// The origin of the latest one.
    pub(super) latest: Origin,
    /// That one is not known to be overwritten.
    pub(super) is_stray: bool,
}

/// What is known of a key.
#[derive(Clone, Default, Debug)]
pub(super) struct Key {
    /// The columns of its writes.
    pub(super) columns: Vec<u32>,
    /// Some writes to it were dropped.
    pub(super) let_go: bool,
    /// (Part, column): in the order of that part, the write comes after all dropped writes to the key.
    pub(super) tops: Vec<(usize, u32)>,
    /// The initial value was written.
    pub(super) odd: bool,
}

/// A process.
#[derive(Debug)]
pub(super) struct Client {
    /// The least set of writes that its next read will see.
    pub(super) seen: Row,
    /// The writes that its next write will come with.
    pub(super) before: Row,
    /// Its write in flight.
    flight: u32,
    /// When it was last active. 0 if never, or if its last call had no outcome, so that it may not come back.
    pub(super) last: u64,
    /// When its last call turned out to have no outcome.
    pub(super) crashed: u64,
    /// Its own order, if the model gives it one.
    pub(super) own: Option<Box<ProcessOrder>>,
}

/// See the [module](super).
#[derive(Debug)]
pub(super) struct State {
    pub(super) rules: Rules,
    pub(super) shape: Shape,
    pub(super) writes: Vec<Write>,
    pub(super) free_writes: Vec<u32>,
    /// The write of each column.
    pub(super) columns: Vec<u32>,
    pub(super) free_columns: Vec<u32>,
    pub(super) of: FxHashMap<Written, u32>,
    /// Values that were written again while they might still be read.
    pub(super) twice: FxHashSet<Written>,
    pub(super) keys: Vec<Key>,
    pub(super) clients: Vec<Client>,
    /// The values of dropped writes.
    pub(super) gone: Values,
    pub(super) any_gone: bool,
    /// The values of writes that were dropped before any remaining client had seen them.
    pub(super) strays: Values,
    /// The values of writes that no process has read and that come with nothing.
    pub(super) unread: Values,
    /// Their origins, if the rules order a client's own writes.
    pub(super) origins: FxHashMap<Written, Origin>,
    /// With more origins than this, they are searched for old ones.
    pub(super) most_origins: usize,
    /// By key and client, under the same rules.
    pub(super) dropped: FxHashMap<(u32, u32), Dropped>,
    /// By key and client: an entry of `writes` that cannot be read. It holds what precedes their latest certain dropped write.
    pub(super) remnants: FxHashMap<(u32, u32), u32>,
    /// With more writes than this, they are searched for old ones.
    pub(super) most: usize,
    /// The number of steps.
    pub(super) now: u64,
    /// The writes that the write being read must come after, with all their predecessors.
    pub(super) grown: Row,
    /// Parts that no client uses. They hold the initial order of every client.
    pub(super) free_views: Vec<usize>,
}

impl State {
    pub(super) fn new(rules: Rules) -> Self {
        let (parts, free_views) = match rules.views {
            Views::None => (1, Vec::new()),
            Views::One => (2, Vec::new()),
            Views::Each => (1 + VIEWS, (1..=VIEWS).rev().collect()),
        };
        let mut state = Self {
            rules,
            shape: Shape { width: 0, parts },
            writes: Vec::new(),
            free_writes: Vec::new(),
            columns: vec![NONE; FIRST as usize],
            free_columns: Vec::new(),
            of: FxHashMap::default(),
            twice: FxHashSet::default(),
            keys: Vec::new(),
            clients: Vec::new(),
            gone: Values::default(),
            any_gone: false,
            strays: Values::default(),
            unread: Values::default(),
            origins: FxHashMap::default(),
            most_origins: 0,
            dropped: FxHashMap::default(),
            remnants: FxHashMap::default(),
            most: MANY,
            now: 0,
            grown: Row::new(),
            free_views,
        };
        state.widen(1);
        state
    }

    /// The part that holds the order of writes against which a client's reads are checked.
    pub(super) fn view(&self, client: usize) -> usize {
        match &self.clients[client].own {
            Some(own) => own.view,
            None => self.shape.parts - 1,
        }
    }

    /// The parts in which writes are ordered.
    pub(super) fn views(&self) -> std::ops::Range<usize> {
        self.shape.parts.min(2) - 1..self.shape.parts
    }

    /// A part for a client's own order.
    fn open_view(&mut self) -> usize {
        if let [spare] = self.free_views[..] {
            let (shape, parts) = (self.shape, self.shape.parts);
            for row in rows(&mut self.clients, &mut self.writes) {
                let part = shape.part(row, spare).to_vec();
                (0..VIEWS).for_each(|_| row.extend_from_slice(&part));
            }
            self.free_views.extend((parts..parts + VIEWS).rev());
            self.shape.parts += VIEWS;
        }
        self.free_views.pop().expect("there is always one to spare")
    }

    /// Makes room for more columns.
    pub(super) fn widen(&mut self, width: usize) {
        let shape = self.shape;
        self.shape.width = width;
        for row in rows(&mut self.clients, &mut self.writes) {
            *row = shape.widened(row, width);
        }
        self.grown = vec![0; width];
        #[expect(clippy::cast_possible_truncation, reason = "rows of 2^32 bits do not fit the memory")]
        let (from, to) = (self.columns.len() as u32, width as u32 * 64);
        self.columns.resize(width * 64, NONE);
        self.free_columns.extend((from..to).rev());
    }

    pub(super) fn client(&mut self, client: usize) -> &mut Client {
        let (shape, covered) = (self.shape, !self.any_gone);
        if client >= self.clients.len() {
            let new = || Client {
                seen: shape.row(covered),
                before: shape.row(covered),
                flight: NONE,
                last: 0,
                crashed: 0,
                own: None,
            };
            self.clients.resize_with(client + 1, new);
        }
        if self.rules.views == Views::Each
            && self.clients[client].own.is_none()
            && !self.clients[client].seen.is_empty()
        {
            let view = self.open_view();
            self.clients[client].own = Some(Box::new(ProcessOrder::new(view, covered)));
        }
        &mut self.clients[client]
    }

    pub(super) fn key(&mut self, key: u32) -> &mut Key {
        if key as usize >= self.keys.len() {
            self.keys.resize(key as usize + 1, Key::default());
        }
        &mut self.keys[key as usize]
    }

    /// A client's write begins: it may be read from now on.
    pub(super) fn begin(&mut self, client: usize, written: Written, initial: Value) -> Step {
        let mut row = self.client(client).before.clone();
        if row.is_empty() {
            return Step::Lost;
        }
        if let Client { seen, own: Some(own), .. } = &self.clients[client] {
            // In its own order it comes after all that the client has seen.
            let shape = self.shape;
            shape.part_mut(&mut row, own.view).copy_from_slice(shape.part(seen, own.view));
        }
        let origin = Origin { client: client as u32, step: self.now, is_certain: false };
        let id = self.add(Write { written, row, column: NONE, in_flight: true, origin });
        self.clients[client].flight = id;
        let again = self.unread.contains(written.0, written.1) || self.strays.contains(written.0, written.1);
        if self.of.insert(written, id).is_some() || again {
            self.twice.insert(written);
        }
        self.key(written.0).odd |= written.1 == initial;
        Step::Fine
    }

    pub(super) fn add(&mut self, write: Write) -> u32 {
        match self.free_writes.pop() {
            Some(id) => {
                self.writes[id as usize] = write;
                id
            }
            None => {
                self.writes.push(write);
                #[expect(clippy::cast_possible_truncation, reason = "as many rows do not fit the memory")]
                {
                    self.writes.len() as u32 - 1
                }
            }
        }
    }

    /// The client's write took effect.
    pub(super) fn commit(&mut self, client: usize) {
        self.now += 1;
        let now = self.now;
        let id = std::mem::replace(&mut self.client(client).flight, NONE);
        self.clients[client].last = now;
        let Some(write) = self.writes.get_mut(id as usize) else { return };
        write.in_flight = false;
        write.origin.is_certain = true;
        if !self.rules.writes_stay() && !self.rules.writes_follow_writes() {
            return;
        }
        self.column(id);
        let (shape, client, row) = (self.shape, &mut self.clients[client], &self.writes[id as usize].row);
        if let Some(own) = &mut client.own {
            own.now += 1;
            own.learn(shape.part(&client.seen, 0), shape.part(row, 0));
        }
        if self.rules.writes_stay() {
            join(&mut client.seen, row);
        }
        if self.rules.writes_follow_writes() {
            join(&mut client.before, row);
        }
    }

    /// The client's call has no outcome.
    pub(super) fn abandon(&mut self, client: usize) {
        let id = std::mem::replace(&mut self.client(client).flight, NONE);
        (self.clients[client].last, self.clients[client].crashed) = (0, self.now.max(1));
        if let Some(write) = self.writes.get_mut(id as usize) {
            write.in_flight = false;
        }
    }

    /// The client's write took no effect.
    pub(super) fn fail(&mut self, client: usize) -> Step {
        let id = std::mem::replace(&mut self.client(client).flight, NONE);
        let Some(write) = self.writes.get(id as usize) else { return Step::Fine };
        if write.column != NONE || self.twice.contains(&write.written) {
            return Step::Lost;
        }
        self.of.remove(&write.written);
        self.writes[id as usize].row = Row::new();
        self.free_writes.push(id);
        Step::Fine
    }

    /// The column of a write.
    pub(super) fn column(&mut self, id: u32) -> u32 {
        let write = &mut self.writes[id as usize];
        if write.column == NONE {
            write.column = self.free_columns.pop().expect("there is room for a column before each step");
            self.shape.set_all(&mut write.row, write.column);
            self.columns[write.column as usize] = id;
            let (key, column) = (write.written.0, write.column);
            self.key(key).columns.push(column);
            self.order_among_own(id);
        }
        self.writes[id as usize].column
    }

    /// The row of a column's write.
    #[inline]
    pub(super) fn row(&self, column: u32) -> &Row {
        &self.writes[self.columns[column as usize] as usize].row
    }

    /// Orders writes before a column's, and before all that comes after it.
    pub(super) fn order(&mut self, view: usize, column: u32, before: &[u64]) {
        let shape = self.shape;
        for row in rows(&mut self.clients, &mut self.writes) {
            if shape.has(row, view, column) {
                join(shape.part_mut(row, view), before);
            }
        }
    }
}

/// All rows.
pub(super) fn rows<'a>(
    clients: &'a mut [Client],
    writes: &'a mut [Write],
) -> impl Iterator<Item = &'a mut Row> {
    let clients = clients.iter_mut().flat_map(|client| [&mut client.seen, &mut client.before]);
    clients.chain(writes.iter_mut().map(|write| &mut write.row)).filter(|row| !row.is_empty())
}
