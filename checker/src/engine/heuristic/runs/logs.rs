//! The logs of threads as accesses to cells. A key is a cell, and so is a lock, which holds its owner. Every hold counts as exclusive.

use crate::engine::heuristic::steps::scattered;
use crate::history::{Function, History};
use crate::problem::number;
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use std::ops::Range;
use tribunal_base::csr::Csr;

/// Values are numbers, or [`NONE`]. No two keys share one.
#[derive(Clone, Copy)]
pub(super) struct Access {
    pub cell: u32,
    pub finds: u32,
    pub leaves: u32,
}

/// A thread continues until this node is its next.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Run {
    pub thread: u32,
    pub end: u32,
}

#[derive(Clone)]
pub(super) struct State {
    /// The next node of each thread.
    pub next: Box<[u32]>,
    cells: Box<[u32]>,
    pub hash: u64,
}

impl State {
    /// Copies without an allocation.
    pub(super) fn copy(&mut self, other: &Self) {
        self.next.copy_from_slice(&other.next);
        self.cells.copy_from_slice(&other.cells);
        self.hash = other.hash;
    }

    pub(super) fn bytes(&self) -> usize {
        size_of_val(&*self.next) + size_of_val(&*self.cells)
    }
}

pub(super) struct Logs {
    pub start: State,
    /// The node after the last of each thread.
    pub ends: Vec<u32>,
    /// The cells from this one on are no keys.
    pub keys: u32,
    accesses: Vec<Access>,
    /// For each node, whether its thread holds a lock before it.
    is_in_section: Vec<bool>,
    /// For each value of a key, the threads that read it or write it, each with the last node that does.
    last_reads: Csr<(u32, u32)>,
    last_writes: Csr<(u32, u32)>,
}

impl Logs {
    /// The bytes for each operation.
    pub(super) const BYTES: usize = 64;

    pub(super) fn new(history: &History, registers: &Registers) -> Self {
        let (chains, values) = (&registers.chains, Values::new(registers));
        let free = number(values.numbers.len());
        let unused_cell = registers.keys + history.lock_count();

        let accesses = registers.nodes().map(|node| {
            let (kind, key) = (registers.kind(node), registers.key(node));
            if kind != Kind::Sync {
                let leaves = if kind.writes() { values.of(node, key) } else { NONE };
                return Access { cell: key, finds: values.found_by(node), leaves };
            }

            let (cell, owned) = (number(registers.keys) + key, free + 1 + number(chains.of(node)));
            match history.function(registers.op(node)) {
                Function::Acquire => Access { cell, finds: free, leaves: owned },
                Function::Release => Access { cell, finds: owned, leaves: free },
                _ => Access { cell: number(unused_cell), finds: NONE, leaves: NONE },
            }
        });
        let accesses: Vec<Access> = accesses.collect();

        let mut cells = values.numbers[registers.len()..].to_vec();
        cells.resize(unused_cell + 1, free);
        let ranges = (0..chains.len()).map(|thread| chains.range(thread));

        let mut is_in_section = Vec::with_capacity(accesses.len());
        for own in ranges.clone() {
            let mut holds = 0;
            for access in own.map(|node| accesses[node as usize]) {
                is_in_section.push(holds > 0);
                holds += i32::from(access.finds == free) - i32::from(access.leaves == free);
            }
        }

        Self {
            keys: number(registers.keys),
            is_in_section,
            last_reads: last_uses(registers, free, |node| accesses[node as usize].finds),
            last_writes: last_uses(registers, free, |node| accesses[node as usize].leaves),
            ends: ranges.clone().map(|range| range.end).collect(),
            start: State { next: ranges.map(|range| range.start).collect(), cells: cells.into(), hash: 0 },
            accesses,
        }
    }

    pub(super) fn threads(&self) -> usize {
        self.ends.len()
    }

    pub(super) fn len(&self) -> usize {
        self.accesses.len()
    }

    pub(super) fn each(&self) -> impl Iterator<Item = &[Access]> {
        self.start
            .next
            .iter()
            .zip(&self.ends)
            .map(|(&start, &end)| &self.accesses[start as usize..end as usize])
    }

    /// Nothing is gained by delaying a legal read, and seldom anything by interrupting a critical section.
    #[inline]
    pub(super) fn is_worth_ending(&self, Run { thread, end }: Run, is_blocked: bool) -> bool {
        end == self.ends[thread as usize]
            || !self.is_in_section[end as usize] && (is_blocked || self.accesses[end as usize].leaves != NONE)
    }

    /// Applies a run that was found legal in this state, and returns its nodes.
    pub(super) fn repeat(&self, state: &mut State, Run { thread, end }: Run) -> Range<u32> {
        let nodes = state.next[thread as usize]..end;
        nodes.clone().for_each(|_| self.step(state, thread as usize));
        nodes
    }

    /// Whether the next operation of a thread is legal, and does not overwrite the last copy of a value that is still to be read.
    #[inline]
    pub(super) fn can_step(&self, state: &State, thread: usize) -> bool {
        let node = state.next[thread];
        if node == self.ends[thread] {
            return false;
        }

        let Access { cell, finds, leaves } = self.accesses[node as usize];
        let held = state.cells[cell as usize];
        if finds != NONE && finds != held {
            return false;
        }

        let is_ahead = |&(thread, other): &(u32, u32)| other != node && other >= state.next[thread as usize];
        let replaces_value = leaves != NONE && leaves != held && (held as usize) < self.last_reads.rows();
        !replaces_value
            || self.last_writes.of(held).iter().any(is_ahead)
            || !self.last_reads.of(held).iter().any(is_ahead)
    }

    #[inline]
    pub(super) fn step(&self, state: &mut State, thread: usize) {
        let node = state.next[thread];
        state.next[thread] += 1;
        state.hash ^= scattered(!node);

        let Access { cell, leaves, .. } = self.accesses[node as usize];
        if leaves != NONE {
            let replaced = std::mem::replace(&mut state.cells[cell as usize], leaves);
            state.hash ^= scattered(replaced) ^ scattered(leaves);
        }
    }
}

/// Numbers the values so that a read has the number of all its possible sources.
struct Values<'a> {
    registers: &'a Registers,
    /// What each node writes, and then the initial value of each key.
    numbers: Vec<u32>,
}

impl<'a> Values<'a> {
    fn new(registers: &'a Registers) -> Self {
        let mut values = Self { registers, numbers: (0..number(registers.len() + registers.keys)).collect() };

        for &(read, class) in &registers.sources.open {
            let (key, writers) = (registers.key(read), registers.sources.class(class));
            let first = values.of(writers[0], key);
            if writers.last().is_some_and(|&last| values.of(last, key) != first) {
                for &writer in writers {
                    let index = values.index(writer, key);
                    values.numbers[index] = first;
                }
            }
        }
        values
    }

    fn index(&self, writer: u32, key: u32) -> usize {
        if writer == INITIAL { self.registers.len() + key as usize } else { writer as usize }
    }

    fn of(&self, writer: u32, key: u32) -> u32 {
        self.numbers[self.index(writer, key)]
    }

    fn found_by(&self, node: u32) -> u32 {
        let (sources, key) = (&self.registers.sources, self.registers.key(node));
        match sources.of(node) {
            NONE => NONE,
            UNKNOWN => self.of(sources.class(sources.class_of(node).expect("the read is open"))[0], key),
            writer => self.of(writer, key),
        }
    }
}

/// For each value below a bound, the last node of each thread that has it.
fn last_uses(registers: &Registers, values: u32, value_of: impl Fn(u32) -> u32) -> Csr<(u32, u32)> {
    let (mut last_thread, mut uses) = (vec![NONE; values as usize], Vec::new());
    for node in registers.nodes().rev() {
        let (value, thread) = (value_of(node), number(registers.chains.of(node)));
        if value < values && std::mem::replace(&mut last_thread[value as usize], thread) != thread {
            uses.push((value, (thread, node)));
        }
    }
    Csr::new(values as usize, uses.iter().copied())
}
