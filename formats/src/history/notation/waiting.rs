//! In a pasted figure an acquire stands where it was requested, and waits for its lock.
//!
//! A figure is pasted if operations of different processes share a column. Its columns are played from left to right. A row stops at an
//! acquire whose lock another row holds, and catches up at the release.
//!
//! Rows that get one lock at the same instant may have had it in any order, which only the check can choose. So time stands still until they
//! have released it: operations of one instant are ordered only by their processes and their locks.

use super::item::{Operation, What};
use super::row::Row;
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function};

/// Moves the items of a pasted figure to the instants at which they happen. Returns whether any has moved.
pub(super) fn wait_for_locks(rows: &mut [Row]) -> bool {
    let mut columns: BTreeMap<i64, Vec<usize>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        for item in &row.items {
            columns.entry(item.column).or_default().push(index);
        }
    }

    let is_pasted = columns.values().any(|rows| rows.first() != rows.last());
    // Without data, a figure is about its locks alone, and waiting would excuse each overlap.
    let has_data = rows.iter().flat_map(Row::operations).any(|operation| !operation.function.is_sync());
    if !is_pasted || !has_data {
        return false;
    }

    let mut schedule = Schedule::new(rows);
    for (column, ready) in columns {
        schedule.play(column, ready);
    }
    if !schedule.waiting.is_empty() {
        // A deadlock: the holds overlap as they are drawn.
        return false;
    }

    let instants = schedule.instants;
    let mut has_moved = false;
    for (item, instant) in rows.iter_mut().flat_map(|row| &mut row.items).zip(instants.concat()) {
        has_moved |= item.column != instant;
        item.column = instant;
    }
    has_moved
}

#[derive(Clone, Copy)]
struct Hold {
    row: usize,
    is_shared: bool,
    since: i64,
}

impl Hold {
    fn excludes(self, other: Self) -> bool {
        self.row != other.row && !(self.is_shared && other.is_shared)
    }
}

#[derive(Default)]
struct Lock {
    /// The holds that will be released. Waiting for any other would not help.
    open: Vec<Hold>,
    /// The holds that began at the latest instant at which any did: one for each row and mode.
    latest: Vec<Hold>,
}

struct Schedule<'a> {
    rows: &'a [Row],
    /// For each row, the instants of the items that have happened.
    instants: Vec<Vec<i64>>,
    now: i64,
    locks: BTreeMap<&'a Datum, Lock>,
    /// The place of each row's last release of each lock.
    last_release: BTreeMap<(usize, &'a Datum), usize>,
    /// The locks that rival rows got at this instant.
    contested: Vec<&'a Datum>,
    waiting: BTreeMap<&'a Datum, Vec<usize>>,
}

impl<'a> Schedule<'a> {
    fn new(rows: &'a [Row]) -> Self {
        let mut last_release = BTreeMap::new();
        for (index, row) in rows.iter().enumerate() {
            for (place, item) in row.items.iter().enumerate() {
                if let What::Operation(Operation { function: Function::Release, object, .. }) = &item.what {
                    last_release.insert((index, object), place);
                }
            }
        }

        Self {
            rows,
            instants: vec![Vec::new(); rows.len()],
            now: 0,
            locks: BTreeMap::new(),
            last_release,
            contested: Vec::new(),
            waiting: BTreeMap::new(),
        }
    }

    /// Lets these rows, and those that they wake, run up to a column.
    fn play(&mut self, column: i64, mut ready: Vec<usize>) {
        self.contested.retain(|name| !self.locks[name].open.is_empty());
        if self.contested.is_empty() {
            self.now = column;
        }

        let rows = self.rows;
        while let Some(row) = ready.pop() {
            let next = &rows[row].items[self.instants[row].len()..];
            for item in next.iter().take_while(|item| item.column <= column) {
                if let What::Operation(operation) = &item.what
                    && operation.answer != Some(false)
                {
                    match operation.function {
                        Function::Acquire if !item.unknown && !self.acquire(row, operation) => break,
                        Function::Release => ready.extend(self.release(row, &operation.object)),
                        _ => {}
                    }
                }
                self.instants[row].push(self.now);
            }
        }
    }

    /// Returns false if the row must wait.
    fn acquire(&mut self, row: usize, acquire: &'a Operation) -> bool {
        let name = &acquire.object;
        let lock = self.locks.entry(name).or_default();
        let hold = Hold { row, is_shared: acquire.shared, since: self.now };

        if lock.open.iter().any(|other| other.since < hold.since && other.excludes(hold)) {
            self.waiting.entry(name).or_default().push(row);
            return false;
        }

        lock.latest.retain(|other| {
            other.since == hold.since && (other.row, other.is_shared) != (row, hold.is_shared)
        });
        if lock.latest.iter().any(|other| other.excludes(hold)) && !self.contested.contains(&name) {
            self.contested.push(name);
        }
        lock.latest.push(hold);

        if self.last_release.get(&(row, name)).is_some_and(|&place| place > self.instants[row].len()) {
            lock.open.push(hold);
        }
        true
    }

    /// Returns the rows that have waited for the lock.
    fn release(&mut self, row: usize, name: &'a Datum) -> Vec<usize> {
        self.locks.entry(name).or_default().open.retain(|hold| hold.row != row);
        self.waiting.remove(name).unwrap_or_default()
    }
}
