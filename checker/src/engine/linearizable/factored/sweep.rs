//! One pass over the calls and returns. The columns are the cells, and then a flag for each item.

use super::STEPS_EACH;
use super::product::Product;
use super::rows::Rows;
use super::trail::Trail;
use crate::history::OpId;
use crate::limits::{Charged, Meter, Stop};
use crate::problem::{NONE, Problem};
use crate::spec::CellMachine;
use std::collections::VecDeque;
use std::ops::Range;

/// The flag of an item that has taken effect, or that never will.
const DONE: u32 = 1;

/// The most numbers in the configurations of one return.
const WIDEST: usize = 1 << 23;

/// A step copies a row, so it counts once more for this many columns.
const COLUMNS_OF_A_STEP: usize = 32;

/// With more configurations than this, they are not compared in pairs.
const COMPARED: usize = 512;

/// The steps of the spec are forgotten when they are this many.
const REMEMBERED: usize = 1 << 14;

pub(super) enum Swept {
    Through,
    /// No configuration is left at this event. That is exact unless an operation was assumed not to take effect any more.
    Stuck {
        op: OpId,
        event: u32,
        is_exact: bool,
    },
    TooWide,
}

/// Why a return cannot be passed.
enum Halt {
    Stuck,
    TooWide,
    Limit(Stop),
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Self::Limit(stop)
    }
}

/// The steps of the spec so far.
#[derive(Default)]
struct Memo {
    /// An action, and the values of its footprint.
    inputs: Rows,
    /// For each input: where its results begin, and their number.
    results: Vec<(usize, usize)>,
    values: Vec<u32>,
    input: Vec<u32>,
}

pub(super) struct Sweep<'a> {
    problem: &'a Problem,
    machine: &'a mut dyn CellMachine,
    meter: &'a Meter,
    steps: u64,
    budget: u64,
    cells: u32,
    product: Product,
    trail: Trail,
    memo: Memo,
    /// For each cell: the running items that touch it, and whether they write it.
    running: Vec<Vec<(u32, bool)>>,

    // The rest belongs to one return.
    tied: Vec<u32>,
    columns: Vec<u32>,
    /// The index of each column in `columns`, or `NONE`.
    place: Vec<u32>,
    visited: Rows,
    /// For each visited row: the row before it and the item in between, unless it is from the product.
    sources: Vec<Option<(usize, u32)>>,
    /// The rows in which the item is done, and for each the visited row that it came from.
    results: Rows,
    result_sources: Vec<usize>,
    kept: Rows,
    is_redundant: Vec<bool>,
    row: Vec<u32>,
    next_rows: Vec<u32>,
}

impl<'a> Sweep<'a> {
    pub(super) fn new(
        problem: &'a Problem,
        machine: &'a mut dyn CellMachine,
        meter: &'a Meter,
        allowance: u64,
    ) -> Self {
        let cells = machine.initial().len();
        let mut initial = machine.initial().to_vec();
        initial.resize(cells + problem.op.len(), 0);

        Self {
            problem,
            machine,
            meter,
            steps: 0,
            budget: allowance,
            cells: cells as u32,
            place: vec![NONE; initial.len()],
            product: Product::new(initial),
            trail: Trail::default(),
            memo: Memo::default(),
            running: vec![Vec::new(); cells],
            tied: Vec::new(),
            columns: Vec::new(),
            visited: Rows::default(),
            sources: Vec::new(),
            results: Rows::default(),
            result_sources: Vec::new(),
            kept: Rows::default(),
            is_redundant: Vec::new(),
            row: Vec::new(),
            next_rows: Vec::new(),
        }
    }

    pub(super) fn steps(&self) -> u64 {
        self.steps
    }

    /// A legal order of all operations that have returned so far.
    pub(super) fn order(&self) -> Vec<OpId> {
        let items = self.trail.order(self.product.sample().to_vec());
        items.into_iter().map(|item| self.problem.op[item as usize]).collect()
    }

    /// Passes over the events. An operation of unknown outcome takes effect within `lifetime` events, or never.
    pub(super) fn run(&mut self, lifetime: usize) -> Result<Swept, Stop> {
        let mut charged = Charged::new(self.meter);
        let mut expiring: VecDeque<(usize, u32)> = VecDeque::new();
        let mut is_exact = true;

        for event in 0..self.problem.events.len() {
            let (item, is_return) = self.problem.event(event);
            self.budget = self.budget.saturating_add(STEPS_EACH);
            charged.now(self.trail.bytes() + self.visited.bytes() + self.results.bytes())?;

            let mut passed = Ok(());
            if is_return {
                passed = self.end(item, true);
            } else if self.is_certain(item) {
                self.begin(item);
            } else if !self.is_read_only(item) {
                self.begin(item);
                expiring.push_back((event.saturating_add(lifetime), item));
            }
            if passed.is_ok()
                && let Some(&(_, expired)) = expiring.front().filter(|&&(end, _)| end <= event)
            {
                expiring.pop_front();
                is_exact &= self.is_done(expired);
                passed = self.end(expired, false);
            }

            match passed {
                Ok(()) => {}
                Err(Halt::Stuck) => {
                    return Ok(Swept::Stuck {
                        op: self.problem.op[item as usize],
                        event: event as u32,
                        is_exact,
                    });
                }
                Err(Halt::TooWide) => return Ok(Swept::TooWide),
                Err(Halt::Limit(stop)) => return Err(stop),
            }
        }
        Ok(Swept::Through)
    }

    fn action(&self, item: u32) -> u32 {
        self.problem.action[item as usize]
    }

    fn is_certain(&self, item: u32) -> bool {
        self.problem.deadline[item as usize] != NONE
    }

    fn is_read_only(&self, item: u32) -> bool {
        self.machine.footprint(self.action(item)).iter().all(|touch| !touch.writes)
    }

    fn is_done(&self, item: u32) -> bool {
        self.product.is_always(self.cells + item, DONE)
    }

    /// The item that must come first although their intervals touch, unless it has come in all configurations.
    fn predecessor(&self, item: u32) -> Option<u32> {
        let after = &self.problem.after;
        if after.is_empty() {
            None
        } else {
            after.get(&item).copied().filter(|&before| !self.is_done(before))
        }
    }

    /// The index of an item's flag in a row.
    fn flag(&self, item: u32) -> usize {
        self.place[(self.cells + item) as usize] as usize
    }

    fn begin(&mut self, item: u32) {
        for touch in self.machine.footprint(self.action(item)) {
            self.running[touch.cell as usize].push((item, touch.writes));
        }
    }

    /// Ends an item. If it is not `required`, it may also never take effect.
    fn end(&mut self, item: u32, is_required: bool) -> Result<(), Halt> {
        if !self.is_done(item) {
            self.tie(item);
            self.extend(item, is_required)?;
            self.mark_redundant()?;
            self.keep_results();
        }

        for touch in self.machine.footprint(self.action(item)) {
            self.running[touch.cell as usize].retain(|&(other, _)| other != item);
        }
        Ok(())
    }

    /// Finds the items that may have to come before this one, and all columns that they depend on.
    fn tie(&mut self, first: u32) {
        self.columns.drain(..).for_each(|column| self.place[column as usize] = NONE);
        self.tied.clear();
        self.add_tied(first);

        let mut index = 0;
        while let Some(&item) = self.tied.get(index) {
            index += 1;
            self.predecessor(item).into_iter().for_each(|before| self.add_tied(before));

            for at in 0..self.machine.footprint(self.action(item)).len() {
                let touch = self.machine.footprint(self.action(item))[at];
                self.add_column(touch.cell);
                self.steps += self.running[touch.cell as usize].len() as u64 / 8;

                for at in 0..self.running[touch.cell as usize].len() {
                    let (other, writes) = self.running[touch.cell as usize][at];
                    if (touch.writes || writes) && !self.is_done(other) {
                        self.add_tied(other);
                    }
                }
            }
        }

        for index in 0..self.columns.len() {
            for at in 0..self.product.partners(self.columns[index]).len() {
                self.add_column(self.product.partners(self.columns[index])[at]);
            }
        }
    }

    fn add_tied(&mut self, item: u32) {
        if self.add_column(self.cells + item) {
            self.tied.push(item);
        }
    }

    /// Returns whether the column is new.
    fn add_column(&mut self, column: u32) -> bool {
        let is_new = self.place[column as usize] == NONE;
        if is_new {
            self.place[column as usize] = self.columns.len() as u32;
            self.columns.push(column);
        }
        is_new
    }

    /// Extends every configuration by tied items, until `item` has taken effect.
    fn extend(&mut self, item: u32, is_required: bool) -> Result<(), Halt> {
        self.visited.clear();
        self.sources.clear();
        self.results.clear();
        self.result_sources.clear();

        let count = self.product.count(&self.columns);
        self.spend(count, count)?;
        for number in 0..count {
            self.product.row(&self.columns, &self.place, number, &mut self.row);
            self.visited.insert(&self.row);
            self.sources.push(None);
        }

        let flag = self.flag(item);
        let mut index = 0;
        while index < self.visited.len() {
            self.row.clear();
            self.row.extend_from_slice(self.visited.get(index));
            let has_taken_effect = self.row[flag] == DONE;
            if !has_taken_effect {
                self.visit_successors(index)?;
            }

            self.row[flag] = DONE;
            if (has_taken_effect || !is_required && index < count) && self.results.insert(&self.row) {
                self.result_sources.push(index);
            }
            index += 1;
        }
        if self.results.len() == 0 { Err(Halt::Stuck) } else { Ok(()) }
    }

    /// Visits the rows that follow `row`: by one read-only item if one is legal, and otherwise by each item that writes.
    fn visit_successors(&mut self, index: usize) -> Result<(), Halt> {
        for wants_read_only in [true, false] {
            for at in 0..self.tied.len() {
                let item = self.tied[at];
                if self.is_read_only(item) != wants_read_only {
                    continue;
                }

                self.step(item)?;
                for next in self.next_rows.chunks(self.columns.len()) {
                    if self.visited.insert(next) {
                        self.sources.push(Some((index, item)));
                    }
                }
                if wants_read_only && !self.next_rows.is_empty() {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Puts the rows that follow `row` by one item into `next_rows`.
    fn step(&mut self, item: u32) -> Result<(), Halt> {
        self.next_rows.clear();
        let flag = self.flag(item);
        if self.row[flag] == DONE
            || self.predecessor(item).is_some_and(|before| self.row[self.flag(before)] != DONE)
        {
            return Ok(());
        }
        self.spend(1, self.visited.len())?;

        let (values, count) = self.results_of(self.action(item))?;
        let footprint = self.machine.footprint(self.action(item));
        let is_certain = self.is_certain(item);
        for result in 0..count {
            let values = &self.memo.values[values.clone()][result * footprint.len()..][..footprint.len()];
            // An operation of unknown outcome that would change nothing is better kept for later.
            if !is_certain && *values == self.memo.input[1..] {
                continue;
            }

            let begin = self.next_rows.len();
            self.next_rows.extend_from_slice(&self.row);
            let next = &mut self.next_rows[begin..];
            next[flag] = DONE;
            footprint
                .iter()
                .zip(values)
                .for_each(|(touch, &value)| next[self.place[touch.cell as usize] as usize] = value);
        }
        Ok(())
    }

    /// Where the memo has the values that an action may leave after `row`, and how many possibilities they are.
    fn results_of(&mut self, action: u32) -> Result<(Range<usize>, usize), Stop> {
        let Self { memo, machine, row, place, .. } = self;
        memo.input.clear();
        memo.input.push(action);
        memo.input
            .extend(machine.footprint(action).iter().map(|touch| row[place[touch.cell as usize] as usize]));

        let (begin, count) = match memo.inputs.find(&memo.input) {
            Some(index) => memo.results[index],
            None => {
                self.meter.check()?;
                if memo.inputs.len() == REMEMBERED {
                    memo.inputs.clear();
                    memo.results.clear();
                    memo.values.clear();
                }
                let result = (memo.values.len(), machine.step(action, &memo.input[1..], &mut memo.values)?);
                memo.inputs.insert(&memo.input);
                memo.results.push(result);
                result
            }
        };
        Ok((begin..begin + count * (memo.input.len() - 1), count))
    }

    fn spend(&mut self, steps: usize, rows: usize) -> Result<(), Halt> {
        let before = self.steps;
        let steps = steps.saturating_mul(1 + self.columns.len() / COLUMNS_OF_A_STEP);
        self.steps = self.steps.saturating_add((steps as u64).min(self.budget));
        if before >> 16 != self.steps >> 16 {
            self.meter.check()?;
        }

        let is_too_wide = self.steps >= self.budget || rows.saturating_mul(self.columns.len()) > WIDEST;
        if is_too_wide { Err(Halt::TooWide) } else { Ok(()) }
    }

    /// Marks the results that another one can reach later, or that have used more operations of unknown outcome for nothing.
    fn mark_redundant(&mut self) -> Result<(), Halt> {
        self.is_redundant.clear();
        self.is_redundant.resize(self.results.len(), false);
        if self.results.len() == 1 {
            return Ok(());
        }

        for index in 0..self.results.len() {
            self.row.clear();
            self.row.extend_from_slice(self.results.get(index));
            for at in 1..self.tied.len() {
                self.step(self.tied[at])?;
                let reached =
                    self.next_rows.chunks(self.columns.len()).filter_map(|next| self.results.find(next));
                reached.for_each(|other| self.is_redundant[other] = true);
            }
        }

        // Both rules drop a row only for one with fewer flags, so not all of them go.
        let is_optional = |&column: &u32| column >= self.cells && !self.is_certain(column - self.cells);
        if self.results.len() <= COMPARED && self.columns[1..].iter().any(is_optional) {
            let optional: Vec<bool> = self.columns.iter().map(is_optional).collect();
            let dominates = |better: &[u32], worse: &[u32]| {
                better != worse
                    && (0..optional.len())
                        .all(|at| better[at] == worse[at] || optional[at] && better[at] != DONE)
            };
            for (index, row) in self.results.iter().enumerate() {
                self.is_redundant[index] |= self.results.iter().any(|better| dominates(better, row));
            }
            self.steps += (self.results.len() * self.results.len() / 16) as u64;
        }
        Ok(())
    }

    /// Puts the results that are not redundant into the product and the trail.
    fn keep_results(&mut self) {
        self.kept.clear();
        self.trail.begin_return(&self.columns);

        for (index, result) in self.results.iter().enumerate().filter(|&(index, _)| !self.is_redundant[index])
        {
            let items = &mut self.row;
            items.clear();
            let mut source = self.result_sources[index];
            while let Some((before, item)) = self.sources[source] {
                items.push(item);
                source = before;
            }
            self.trail.add_row(result, self.visited.get(source), items);
            self.kept.insert(result);
        }
        self.steps += self.product.replace(&self.columns, &self.kept) as u64;
    }
}
