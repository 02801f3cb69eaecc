//! Several objects in one part: a state is a tuple of the objects' states.
//!
//! The tuple is a tree of short rows, and equal rows are stored once. A step changes one row on each level, so its time and memory
//! grow only with the logarithm of the number of objects. The searches rely on that, because their budgets count steps.

use super::number;
use crate::limits::{Meter, Stop};
use crate::spec::{Machine, NextStates};
use crate::sync::Mutex;
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

const WIDTH: usize = 8;

/// States of objects on the lowest level, and otherwise numbers of rows of the level below.
type Row = [u32; WIDTH];

/// The machine of independent objects side by side; action `i` is `actions[i]`: an object and its own action.
pub(crate) struct Product<'a> {
    objects: Vec<Box<dyn Machine + 'a>>,
    actions: &'a [(u32, u32)],
    /// The lowest comes first. A state is the number of a row of the last.
    levels: Mutex<Vec<Level>>,
    meter: &'a Meter,
}

#[derive(Default)]
struct Level {
    rows: Vec<Row>,
    ids: HashMap<Row, u32, FxBuildHasher>,
}

impl Level {
    fn intern(&mut self, row: Row, meter: &Meter) -> Result<u32, Stop> {
        if let Some(&id) = self.ids.get(&row) {
            return Ok(id);
        }

        meter.charge(4 * size_of::<Row>())?;
        let id = number(self.rows.len());
        self.rows.push(row);
        self.ids.insert(row, id);
        Ok(id)
    }
}

impl<'a> Product<'a> {
    /// Puts machines side by side.
    pub(crate) fn new(
        objects: Vec<Box<dyn Machine + 'a>>,
        actions: &'a [(u32, u32)],
        meter: &'a Meter,
    ) -> Result<Self, Stop> {
        let mut entries: Vec<u32> = objects.iter().map(|object| object.initial()).collect();
        let mut levels = Vec::new();

        while levels.is_empty() || entries.len() > 1 {
            let mut level = Level::default();
            entries.resize(entries.len().next_multiple_of(WIDTH), 0);
            let (rows, _) = entries.as_chunks();
            entries = rows.iter().map(|&row| level.intern(row, meter)).collect::<Result<_, _>>()?;
            levels.push(level);
        }
        Ok(Self { objects, actions, levels: Mutex::new(levels), meter })
    }

    fn state_of(&self, object: u32, tuple: u32) -> u32 {
        let levels = self.levels.lock();
        let downwards = levels.iter().enumerate().rev();
        downwards.fold(tuple, |row, (height, level)| level.rows[row as usize][column(object, height)])
    }

    /// The tuple in which one object has another state.
    fn with_state(&self, levels: &mut [Level], tuple: u32, object: u32, state: u32) -> Result<u32, Stop> {
        let Some((level, below)) = levels.split_last_mut() else { return Ok(state) };

        let mut row = level.rows[tuple as usize];
        let entry = &mut row[column(object, below.len())];
        *entry = self.with_state(below, *entry, object, state)?;
        level.intern(row, self.meter)
    }
}

/// The entry of a row that leads to an object.
fn column(object: u32, height: usize) -> usize {
    (object as usize >> (height * WIDTH.ilog2() as usize)) % WIDTH
}

impl Machine for Product<'_> {
    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, tuple: u32, action: u32) -> Result<NextStates, Stop> {
        let (object, action) = self.actions[action as usize];
        let before = self.state_of(object, tuple);
        let with_state = |&state: &u32| self.with_state(&mut self.levels.lock(), tuple, object, state);

        Ok(match self.objects[object as usize].step(before, action)?.as_slice() {
            [] => NextStates::None,
            [after] if *after == before => NextStates::One(tuple),
            [after] => NextStates::One(with_state(after)?),
            many => NextStates::Many(many.iter().map(with_state).collect::<Result<_, _>>()?),
        })
    }
}
