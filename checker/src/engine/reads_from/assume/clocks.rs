//! What each process knows of the writes, in the course of a sweep.

use crate::engine::reads_from::saturation::HappensBefore;
use crate::problem::reads_from::{NONE, Registers};

/// What a process knows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Knows {
    /// What it reads from, and all that is in its causal past.
    Causes,
    /// What it reads from, and what came before it in its process.
    Program,
    /// What it reads from, and what came before it in its process or was written to the same key.
    Keys,
    /// Only what happens before, if that is given, and its own writes.
    Told,
}

/// A clock for each chain. For each other chain it holds the node below which this chain knows all nodes.
pub(super) struct Clocks<'a> {
    registers: &'a Registers,
    knows: Knows,
    before: Option<&'a HappensBefore>,
    width: usize,
    now: Vec<u32>,
    /// Earlier clocks: what writes teach, and what a process knew when it last looked at a key.
    rows: Vec<u32>,
    /// The row that holds each chain's clock now, or [`NONE`].
    row_now: Vec<u32>,
    /// What each write teaches besides itself.
    row_of: Vec<u32>,
    /// The last write by each chain, and to each key, or [`NONE`].
    last_of_chain: Vec<u32>,
    last_of_key: Vec<u32>,
}

impl<'a> Clocks<'a> {
    /// No process knows anything.
    pub(super) fn new(registers: &'a Registers, knows: Knows, before: Option<&'a HappensBefore>) -> Self {
        let width = registers.chains.len();
        let starts: Vec<u32> = (0..width).map(|chain| registers.chains.range(chain).start).collect();
        Self {
            registers,
            knows,
            before,
            width,
            now: starts.repeat(width),
            rows: Vec::new(),
            row_now: vec![NONE; width],
            row_of: vec![NONE; registers.len()],
            last_of_chain: vec![NONE; width],
            last_of_key: vec![NONE; registers.keys],
        }
    }

    /// The bytes of the clocks that are kept.
    pub(super) fn bytes(&self) -> usize {
        self.rows.len() * size_of::<u32>()
    }

    /// The node below which a chain knows all of another.
    #[inline]
    pub(super) fn end(&self, chain: usize, other: usize) -> u32 {
        self.now[chain * self.width + other]
    }

    /// Advances to a node, which is the next one of its chain.
    pub(super) fn reach(&mut self, node: u32) {
        let chain = self.registers.chains.of(node);
        self.now[chain * self.width + chain] = node;
    }

    /// Learns what happens before a node, if that is given.
    pub(super) fn hear(&mut self, node: u32) {
        if let Some(before) = self.before {
            let chain = self.registers.chains.of(node);
            self.now[chain * self.width..(chain + 1) * self.width].copy_from_slice(before.before(node));
            self.reach(node);
        }
    }

    /// Records the write that its chain has reached.
    pub(super) fn write(&mut self, write: u32) {
        let (chain, key) = (self.registers.chains.of(write), self.registers.key(write) as usize);
        match self.knows {
            Knows::Causes => self.row_of[write as usize] = self.row(chain),
            Knows::Program | Knows::Told => {}
            Knows::Keys => {
                let start = self.rows.len();
                self.row_of[write as usize] = self.next_row();
                let starts = (0..self.width).map(|chain| self.registers.chains.range(chain).start);
                self.rows.extend(starts);
                for before in [self.last_of_chain[chain], self.last_of_key[key]] {
                    if before != NONE {
                        let (old, new) = self.rows.split_at_mut(start);
                        join(new, &old[self.row_of[before as usize] as usize * self.width..]);
                        let home = &mut new[self.registers.chains.of(before)];
                        *home = (*home).max(before + 1);
                    }
                }
                self.last_of_chain[chain] = write;
                self.last_of_key[key] = write;
                join(&mut self.now[chain * self.width..(chain + 1) * self.width], &self.rows[start..]);
                self.row_now[chain] = NONE;
            }
        }
        self.now[chain * self.width + chain] = write + 1;
    }

    #[expect(clippy::cast_possible_truncation, reason = "at most two rows a node")]
    fn next_row(&self) -> u32 {
        (self.rows.len() / self.width) as u32
    }

    /// The row of what a chain knows now, apart from its own operations.
    pub(super) fn row(&mut self, chain: usize) -> u32 {
        if self.knows == Knows::Told {
            return NONE;
        }
        if self.row_now[chain] == NONE {
            self.row_now[chain] = self.next_row();
            self.rows.extend_from_slice(&self.now[chain * self.width..(chain + 1) * self.width]);
        }
        self.row_now[chain]
    }

    /// Whether a write of a chain was known at a row.
    pub(super) fn knew(&self, row: u32, chain: usize, write: u32) -> bool {
        row != NONE && self.rows[row as usize * self.width + chain] > write
    }

    /// What a write teaches besides itself and its process's past.
    pub(super) fn lesson(&self, write: u32) -> Option<&[u32]> {
        let row = self.row_of[write as usize];
        match self.before {
            Some(before) => Some(before.before(write)),
            None if row != NONE => Some(&self.rows[row as usize * self.width..][..self.width]),
            None => None,
        }
    }

    /// A chain reads from a write.
    pub(super) fn learn(&mut self, chain: usize, source: u32) {
        let from = self.registers.chains.of(source);
        let clock = &mut self.now[chain * self.width..(chain + 1) * self.width];
        if self.knows == Knows::Told || clock[from] > source {
            return;
        }
        let row = self.row_of[source as usize];
        if row != NONE {
            join(clock, &self.rows[row as usize * self.width..]);
        }
        clock[from] = source + 1;
        self.row_now[chain] = NONE;
    }

    /// How much a write would teach a chain.
    pub(super) fn news(&self, chain: usize, write: u32) -> u64 {
        if self.knows == Knows::Told {
            return 0;
        }
        let clock = &self.now[chain * self.width..(chain + 1) * self.width];
        let own = u64::from((write + 1).saturating_sub(clock[self.registers.chains.of(write)]));
        let more = |(now, then): (&u32, &u32)| u64::from(then.saturating_sub(*now));
        own + self.lesson(write).map_or(0, |then| clock.iter().zip(then).map(more).sum())
    }
}

/// Joins the clock `from` into the clock `into`.
fn join(into: &mut [u32], from: &[u32]) {
    for (into, &from) in into.iter_mut().zip(from) {
        *into = (*into).max(from);
    }
}
