//! Data types whose state is a map of cells, and whose operations say which cells they touch.

use crate::limits::Stop;
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;
use std::hash::Hash;

/// One cell of a footprint.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Touch {
    /// The cell's number.
    pub cell: u32,
    /// The action may change it.
    pub writes: bool,
}

/// A data type with footprints, as numbers. Equal numbers of one cell are equal values.
pub trait CellMachine {
    /// The initial value of each cell.
    fn initial(&self) -> &[u32];

    /// The cells that an action touches, each once.
    fn footprint(&self, action: u32) -> &[Touch];

    /// Appends to `next` the values that the action may leave in its footprint, if that holds `values`. Returns how many
    /// possibilities that were.
    ///
    /// # Errors
    /// If the spec has failed.
    fn step(&mut self, action: u32, values: &[u32], next: &mut Vec<u32>) -> Result<usize, Stop>;
}

/// The cells that a step sees.
#[derive(Debug)]
pub struct Held<'a, K, V> {
    footprint: &'a [Touch],
    numbers: &'a [u32],
    cells: &'a [K],
    values: &'a [V],
}

impl<K, V> Held<'_, K, V> {
    /// Each cell with its value, and whether it may be changed.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V, bool)> {
        let cell = |(touch, &value): (&Touch, &u32)| {
            (&self.cells[touch.cell as usize], &self.values[value as usize], touch.writes)
        };
        self.footprint.iter().zip(self.numbers).map(cell)
    }
}

/// Dense numbers for values, and the way back.
#[derive(Debug)]
struct Numbers<T> {
    items: Vec<T>,
    numbers: HashMap<T, u32, FxBuildHasher>,
}

impl<T: Clone + Eq + Hash> Numbers<T> {
    fn new() -> Self {
        Self { items: Vec::new(), numbers: HashMap::default() }
    }

    fn of(&mut self, item: T) -> u32 {
        *self.numbers.entry(item).or_insert_with_key(|item| {
            self.items.push(item.clone());
            self.items.len() as u32 - 1
        })
    }
}

/// The footprints of a machine's actions, while they are collected.
#[derive(Debug)]
pub struct Footprints<K> {
    cells: Numbers<K>,
    touches: Vec<Touch>,
    /// For each cell, its last place in `touches`.
    last_touch: Vec<Option<usize>>,
    /// Where the footprint of each action begins, and where the last one ends.
    bounds: Vec<usize>,
}

impl<K: Clone + Eq + Hash> Default for Footprints<K> {
    fn default() -> Self {
        Self { cells: Numbers::new(), touches: Vec::new(), last_touch: Vec::new(), bounds: vec![0] }
    }
}

impl<K: Clone + Eq + Hash> Footprints<K> {
    /// Adds the next action's cells, each with whether it may be changed. A cell may come more than once.
    pub fn push(&mut self, footprint: impl IntoIterator<Item = (K, bool)>) {
        let begin = self.touches.len();
        for (cell, writes) in footprint {
            let cell = self.cells.of(cell);
            self.last_touch.resize(self.cells.items.len(), None);
            match &mut self.last_touch[cell as usize] {
                Some(last) if *last >= begin => self.touches[*last].writes |= writes,
                last => {
                    *last = Some(self.touches.len());
                    self.touches.push(Touch { cell, writes });
                }
            }
        }
        self.bounds.push(self.touches.len());
    }

    /// The machine of these actions. `step` works as [`CellMachine::step`] does, on values instead of numbers.
    pub fn machine<'a, V: Clone + Eq + Hash + 'a>(
        self,
        initial: impl Fn(&K) -> V,
        step: impl FnMut(usize, Held<'_, K, V>, &mut Vec<V>) -> Result<usize, Stop> + 'a,
    ) -> Box<dyn CellMachine + 'a>
    where
        K: 'a,
    {
        let mut values = Numbers::new();
        let initial = self.cells.items.iter().map(|cell| values.of(initial(cell))).collect();
        Box::new(Numbered { footprints: self, values, initial, step, after: Vec::new() })
    }

    fn of(&self, action: u32) -> &[Touch] {
        &self.touches[self.bounds[action as usize]..self.bounds[action as usize + 1]]
    }
}

struct Numbered<K, V, F> {
    footprints: Footprints<K>,
    values: Numbers<V>,
    initial: Vec<u32>,
    step: F,
    after: Vec<V>,
}

impl<K, V, F> CellMachine for Numbered<K, V, F>
where
    K: Clone + Eq + Hash,
    V: Clone + Eq + Hash,
    F: FnMut(usize, Held<'_, K, V>, &mut Vec<V>) -> Result<usize, Stop>,
{
    fn initial(&self) -> &[u32] {
        &self.initial
    }

    fn footprint(&self, action: u32) -> &[Touch] {
        self.footprints.of(action)
    }

    fn step(&mut self, action: u32, values: &[u32], next: &mut Vec<u32>) -> Result<usize, Stop> {
        let held = Held {
            footprint: self.footprints.of(action),
            numbers: values,
            cells: &self.footprints.cells.items,
            values: &self.values.items,
        };
        let count = (self.step)(action as usize, held, &mut self.after)?;
        debug_assert_eq!(self.after.len(), count * values.len());

        next.extend(self.after.drain(..).map(|value| self.values.of(value)));
        Ok(count)
    }
}
