//! Reads: the writes that a client sees, and the writes that must come before the read's source.

use super::Step;
use super::process_order::OwnRead;
use super::rows::{COVERED, LEAKY, NONE, Row, unmark};
use super::rules::Views;
use super::state::{Client, State, Write, Written};
use crate::bits::join;
use crate::history::Value;

impl State {
    /// A client has read a value.
    pub(super) fn read(&mut self, client: usize, written: Written, initial: Value) -> Step {
        self.key(written.0);
        if self.client(client).seen.is_empty() {
            return Step::Lost;
        }
        let view = self.view(client);
        if written.1 == initial {
            return self.read_initial(client, written.0);
        }
        let covered = self.shape.has(&self.clients[client].seen, view, COVERED);
        let gone = || self.any_gone && self.gone.contains(written.0, written.1);
        let Some(&id) = self.of.get(&written) else {
            return match gone() {
                _ if self.strays.contains(written.0, written.1) => Step::Lost,
                false if self.unread.contains(written.0, written.1) => self.read_unread(client, written),
                false => Step::Waits,
                true if !self.rules.remembers() => self.done(client),
                true if covered => Step::Violated,
                true => Step::Lost,
            };
        };
        if self.twice.contains(&written) || !covered && self.rules.remembers() && gone() {
            return Step::Lost;
        }
        self.read_from(client, id)
    }

    /// A client has read from a write of which only the value was kept.
    fn read_unread(&mut self, client: usize, written: Written) -> Step {
        let mut row = self.shape.row(false);
        if self.rules.writes_follow_reads() || self.rules.writes_follow_writes() {
            self.views().for_each(|view| self.shape.set(&mut row, view, LEAKY));
        }
        let origin = self.origins.remove(&written).unwrap_or_default();
        let id = self.add(Write { written, row, column: NONE, in_flight: false, origin });
        self.of.insert(written, id);
        self.read_from(client, id)
    }

    fn read_initial(&mut self, client: usize, key: u32) -> Step {
        let (shape, view, id) = (self.shape, self.view(client), key);
        let (seen, key) = (&self.clients[client].seen, &self.keys[key as usize]);
        let sees_a_write = key.columns.iter().any(|&column| shape.has(seen, 0, column))
            || key.let_go && self.rules.remembers() && shape.has(seen, view, COVERED);
        if key.odd {
            Step::Lost
        } else if sees_a_write {
            Step::Violated
        } else if key.let_go && shape.has(seen, view, LEAKY) {
            Step::Lost
        } else {
            if self.rules.writes_follow_reads() {
                let Client { seen, before, .. } = &mut self.clients[client];
                join(before, seen);
            }
            if let Some(own) = &mut self.clients[client].own {
                own.now += 1;
                own.reads.retain(|read| read.key != id || read.source != NONE);
                own.reads.push(OwnRead { time: own.now, key: id, source: NONE });
            }
            self.done(client)
        }
    }

    fn done(&mut self, client: usize) -> Step {
        self.now += 1;
        self.clients[client].last = self.now;
        Step::Fine
    }

    /// A client has read from a write: every other write to the key that it sees comes before that one.
    fn read_from(&mut self, client: usize, id: u32) -> Step {
        let (shape, view) = (self.shape, self.view(client));
        if let Some(step) = self.read_among_dropped(client, id) {
            return step;
        }

        let column = self.column(id);
        let key = self.writes[id as usize].written.0;
        let mut sees = self.clients[client].seen.clone();
        let leaky = shape.has(&sees, view, LEAKY);
        join(&mut sees, &self.writes[id as usize].row);
        let step = match self.rules.views {
            Views::Each => self.read_alone(client, key, column, &mut sees),
            _ => self.read_together(key, column, &mut sees),
        };
        if step != Step::Fine {
            return step;
        }
        if leaky && !shape.has(&sees, view, COVERED) && !self.is_top(key, id, view) {
            return Step::Lost;
        }
        if self.rules.writes_follow_reads() {
            join(&mut self.clients[client].before, &sees);
        }
        if self.rules.reads_stay() {
            self.clients[client].seen = sees;
        }
        self.done(client)
    }

    /// Adds the orders that a read of a column needs, in the common order.
    fn read_together(&mut self, key: u32, column: u32, sees: &mut Row) -> Step {
        let (shape, view) = (self.shape, self.shape.parts - 1);
        let id = self.columns[column as usize];
        let mut grown = std::mem::take(&mut self.grown);
        grown.fill(0);
        let mut grows = false;
        for &other in &self.keys[key as usize].columns {
            if other == column || !shape.has(sees, 0, other) {
                continue;
            }
            let row = self.row(other);
            if shape.has(row, view, column) {
                return Step::Violated;
            }
            if view > 0 && !shape.has(&self.writes[id as usize].row, view, other) {
                join(&mut grown, shape.part(row, view));
                grows = true;
            }
        }
        if grows {
            unmark(&mut grown);
            self.order(view, column, &grown);
            join(shape.part_mut(sees, view), &grown);
        }
        self.grown = grown;
        Step::Fine
    }

    /// Whether all dropped writes to the key come before a write.
    fn is_top(&self, key: u32, id: u32, view: usize) -> bool {
        let shape = self.shape;
        let (key, write) = (&self.keys[key as usize], &self.writes[id as usize]);
        !key.let_go
            || shape.has(&write.row, view, COVERED)
            || key.tops.iter().any(|&(part, top)| part == view && shape.has(&write.row, view, top))
    }
}
