//! One attempt: a best-first search from a state, until all logs are placed or it makes no more progress.

use super::logs::{Logs, Run, State};
use super::outlook::Outlook;
use crate::engine::heuristic::steps::scattered;
use crate::engine::work::STEP;
use crate::limits::{Charged, Meter, Stop};
use crate::problem::number;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hash::BuildHasher;

/// A run may end before so many of its last writes.
const ENDS: usize = 256;

/// The work of storing or visiting a prefix. That of an operation in a run is one.
const PREFIX_WORK: usize = 16;
const PREFIX_BYTES: usize = 96;
const MOST_BYTES: usize = 1 << 27;

/// A visited prefix, and one more run.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Prefix {
    /// That of its state. It comes first, so that a group is visited in no systematic order.
    hash: u64,
    parent: u32,
    last: Run,
    runs: u32,
}

struct Visited {
    prefix: Prefix,
    state: State,
}

struct Group {
    waiting: BinaryHeap<Prefix>,
    cost: f64,
    visits: u32,
}

impl Group {
    fn priority(&self) -> Reverse<i64> {
        Reverse((8.0 * (self.cost + 2.0 * f64::from(1 + self.visits).log2())) as i64)
    }
}

pub(super) struct Search<'a> {
    logs: &'a Logs,
    outlook: &'a Outlook,
    switch_cost: f64,
    visited: Vec<Visited>,
    /// The hashes of the states of all prefixes.
    seen: FxHashSet<u64>,
    /// By a hash of the rounded cost, and of the runs that each thread has left.
    groups: FxHashMap<u64, Group>,
    /// The groups in which a prefix waits.
    queue: BinaryHeap<(Reverse<i64>, u64)>,
    /// The prefix that lacks the fewest runs, those runs and their operations, and the visits until it was found.
    longest: Prefix,
    missing_runs: u32,
    pub missing: u32,
    found_after: usize,
    work: usize,
}

impl<'a> Search<'a> {
    pub(super) fn new(logs: &'a Logs, outlook: &'a Outlook, switch_cost: f64) -> Self {
        Self {
            logs,
            outlook,
            switch_cost,
            visited: Vec::new(),
            seen: FxHashSet::default(),
            groups: FxHashMap::default(),
            queue: BinaryHeap::new(),
            longest: Prefix::default(),
            missing: number(logs.len()),
            missing_runs: u32::MAX,
            found_after: 0,
            work: 0,
        }
    }

    pub(super) fn visits(&self) -> usize {
        self.visited.len()
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.queue.is_empty()
    }

    /// The runs of the longest prefix that it finds. It ends after `patience` visits without a longer one.
    pub(super) fn run(&mut self, start: State, patience: usize, meter: &Meter) -> Result<Vec<Run>, Stop> {
        let (mut memory, mut scratch) = (Charged::new(meter), start.clone());
        let mut current = Visited { prefix: Prefix::default(), state: start };

        loop {
            self.extend(&current, &mut scratch);
            self.visited.push(current);

            let bytes =
                self.seen.len() * PREFIX_BYTES + self.visits() * (size_of::<Visited>() + scratch.bytes());
            if self.work > 1 << 12 {
                meter.report_steps(self.work / STEP as usize);
                meter.spend(std::mem::take(&mut self.work))?;
                memory.now(bytes)?;
            }
            if self.missing == 0 || self.visits() - self.found_after > patience || bytes > MOST_BYTES {
                break;
            }

            let Some(prefix) = self.pop() else { break };
            let mut state = self.visited[prefix.parent as usize].state.clone();
            self.work += PREFIX_WORK + self.logs.repeat(&mut state, prefix.last).len();
            current = Visited { prefix, state };
        }

        let (mut runs, mut prefix) = (Vec::new(), self.longest);
        while prefix.runs > 0 {
            runs.push(prefix.last);
            prefix = self.visited[prefix.parent as usize].prefix;
        }
        runs.reverse();
        Ok(runs)
    }

    /// Adds the prefixes with one more run. Their parent is the next to be stored.
    fn extend(&mut self, from: &Visited, state: &mut State) {
        let (logs, parent, runs) = (self.logs, number(self.visits()), from.prefix.runs + 1);
        let mut ends = Vec::new();

        for thread in 0..logs.threads() {
            let has_just_run = parent > 0 && thread == from.prefix.last.thread as usize;
            let mut is_blocked = has_just_run || !logs.can_step(&from.state, thread);
            if !is_blocked {
                state.copy(&from.state);
                self.work += state.bytes() / 32;
            }

            while !is_blocked {
                logs.step(state, thread);
                self.work += 1;
                is_blocked = !logs.can_step(state, thread);

                let last = Run { thread: number(thread), end: state.next[thread] };
                if logs.is_worth_ending(last, is_blocked) {
                    ends.push(Prefix { hash: state.hash, parent, last, runs });
                }
            }

            for prefix in ends.drain(..).rev().take(ENDS) {
                self.work += PREFIX_WORK + logs.threads() / 2;
                if self.seen.insert(prefix.hash) {
                    state.next[thread] = prefix.last.end;
                    self.push(prefix, &state.next);
                }
            }
        }
    }

    fn push(&mut self, prefix: Prefix, next: &[u32]) {
        let (mut cost, mut missing, mut runs_left) = (self.switch_cost * f64::from(prefix.runs), 0, 0_u64);
        let mut missing_runs = 0;
        for (thread, &node) in next.iter().enumerate() {
            let left = self.logs.ends[thread] - node;
            let rest = self.outlook.rest(thread, left);
            cost += rest.cost;
            missing += left;
            missing_runs += rest.least_runs;
            runs_left = runs_left.rotate_left(1) ^ scattered(rest.least_runs);
        }

        // One very long run in the wrong place must not count as much progress.
        if (missing_runs, missing) < (self.missing_runs, self.missing) {
            self.missing_runs = missing_runs;
            (self.longest, self.missing, self.found_after) = (prefix, missing, self.visits());
        }

        let name = FxBuildHasher.hash_one((cost as i64, runs_left));
        let group = self.groups.entry(name).or_insert(Group { waiting: BinaryHeap::new(), cost, visits: 0 });
        if group.waiting.is_empty() {
            self.queue.push((group.priority(), name));
        }
        group.waiting.push(prefix);
    }

    fn pop(&mut self) -> Option<Prefix> {
        let (_, name) = self.queue.pop()?;
        let group = self.groups.get_mut(&name)?;
        group.visits += 1;

        if group.waiting.len() > 1 {
            self.queue.push((group.priority(), name));
        }
        group.waiting.pop()
    }
}
