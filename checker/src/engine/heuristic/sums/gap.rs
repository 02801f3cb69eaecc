//! Which transfers add up to the difference between a state and a read.

use super::super::cells::{Access, Cells};
use super::super::steps::{Role, Step, scattered};
use crate::bits::{Small, members, with, with_if};
use crate::problem::number;
use crate::sort;
use rustc_hash::FxHashMap;

/// The most work for the gaps before one read, and the most gaps that one search returns. All reads together get 16 times that
/// work.
const WORK: u64 = 1 << 20;
const FOUND: usize = 1 << 12;

/// Some transfers, and the read after them.
#[derive(Clone)]
pub(super) struct Gap {
    /// The open transfers, as bits in their order.
    taken: u64,
    spare: Vec<u32>,
    transfers: Vec<u32>,
    read: u32,
}

impl Gap {
    pub(super) fn is_empty(&self) -> bool {
        self.taken == 0 && self.spare.is_empty()
    }

    /// Whether another gap has all transfers of this one.
    pub(super) fn is_part_of(&self, other: &Self) -> bool {
        self.taken & !other.taken == 0 && self.spare.iter().all(|step| other.spare.contains(step))
    }

    pub(super) fn steps(&self) -> Vec<u32> {
        [&self.transfers[..], &self.spare, &[self.read]].concat()
    }
}

/// The search for gaps, with reusable buffers.
pub(super) struct Gaps<'a> {
    steps: &'a [Step],
    cells: &'a Cells,
    /// For each step a hash of what it adds. The hash of a sum is the sum of the hashes.
    hashes: Vec<u64>,
    /// For each step the accounts that it touches, and all accounts. A cell that no step touches is no account.
    accounts: Vec<u64>,
    all: u64,
    /// The open transfers by end. Bit i of a set stands for the i-th.
    open: Vec<u32>,
    /// For each open transfer, the set of itself and the open transfers that end before it starts.
    needs: Vec<u64>,
    /// For each account, the set of open transfers that touch it.
    touching: Vec<u64>,
    /// The spare transfers by account and by hash, the latest first.
    spare_at: Vec<Vec<u32>>,
    spare_of: FxHashMap<u64, u32>,
    /// The amount that each account still needs, the set of accounts that need something, and the hash.
    lacks: Vec<u64>,
    wrong: u64,
    hash: u64,
    /// The gap being built.
    used: Vec<u32>,
    read: u32,
    found: Vec<Gap>,
    pub work: u64,
    /// The work at which the search gives up this read.
    most: u64,
}

/// What an access adds to its account, or what it finds there.
fn amount(access: Access) -> u64 {
    match access {
        Access::Take(amount) => amount.wrapping_neg(),
        Access::Add(amount) | Access::Read(amount) | Access::Differs(amount) | Access::Write(amount) => {
            amount
        }
    }
}

/// The set of the cells of these accesses.
pub(super) fn accounts(accesses: &[(u32, Access)]) -> u64 {
    accesses.iter().fold(0, |set, access| with(set, access.0 as usize))
}

impl<'a> Gaps<'a> {
    pub(super) fn new(steps: &'a [Step], cells: &'a Cells) -> Self {
        let each = || (0..number(steps.len())).map(|step| cells.of(step));
        let hash = |sum: u64, &(cell, access): &(u32, Access)| {
            sum.wrapping_add(scattered(cell).wrapping_mul(amount(access)))
        };
        let count = cells.initial.len();
        Self {
            steps,
            cells,
            hashes: each().map(|accesses| accesses.iter().fold(0, hash)).collect(),
            accounts: each().map(accounts).collect(),
            all: accounts(&cells.accesses),
            open: Vec::new(),
            needs: Vec::new(),
            touching: vec![0; count],
            spare_at: vec![Vec::new(); count],
            spare_of: FxHashMap::default(),
            lacks: vec![0; count],
            wrong: 0,
            hash: 0,
            used: Vec::new(),
            read: 0,
            found: Vec::new(),
            work: 0,
            most: 0,
        }
    }

    /// Gaps with exactly `count` spare transfers, the shortest first.
    pub(super) fn find(
        &mut self,
        state: &[u64],
        open: &[u32],
        spare: &[u32],
        is_placed: &dyn Fn(u32) -> bool,
        count: u32,
    ) -> Vec<Gap> {
        let steps = self.steps;
        let is_read = |step: &&u32| steps[**step as usize].role == Role::Observes;
        let horizon = open.iter().find(is_read).map_or(i64::MAX, |&read| steps[read as usize].end);
        let is_ready = |step: &&u32| steps[**step as usize].start <= horizon;
        self.work += open.len() as u64;
        self.open.clear();
        self.open.extend(open.iter().filter(|step| !is_read(step)).filter(is_ready).take(64));
        let mut reads: Vec<(u32, u64)> = Vec::new();
        let held = members(self.all)
            .map(|cell| scattered(number(cell)).wrapping_mul(state[cell]))
            .fold(0, u64::wrapping_add);
        for &read in open.iter().filter(is_read).filter(is_ready) {
            let mut forced = self.ended_before(read);
            if let Some(before) = steps[read as usize].after.filter(|&before| !is_placed(before)) {
                let Some(at) = self.open.iter().position(|&step| step == before) else { continue };
                forced |= u64::only(at) | self.ended_before(before);
            }
            if forced == 0 && self.hashes[read as usize] == held && count == 0 {
                return vec![Gap { taken: 0, spare: Vec::new(), transfers: Vec::new(), read }];
            }
            // Of several reads with the same result, one is enough.
            if !reads.iter().any(|&(other, needs)| {
                self.hashes[other as usize] == self.hashes[read as usize] && needs & !forced == 0
            }) {
                reads.push((read, forced));
            }
        }
        self.touching.fill(0);
        self.needs.clear();
        for (at, &step) in self.open.iter().enumerate() {
            members(self.accounts[step as usize]).for_each(|account| self.touching[account] |= u64::only(at));
            self.needs.push(u64::only(at) | self.ended_before(step));
        }
        self.spare_at.iter_mut().for_each(Vec::clear);
        self.spare_of.clear();
        for &step in spare.iter().rev().filter(is_ready).take_while(|_| count > 0) {
            self.work += 2;
            if count > 1 {
                members(self.accounts[step as usize]).for_each(|account| self.spare_at[account].push(step));
            }
            self.spare_of.entry(self.hashes[step as usize]).or_insert(step);
        }
        for (read, forced) in reads {
            self.most = (self.work + WORK).min(16 * WORK);
            (self.read, self.hash, self.wrong) = (read, self.hashes[read as usize].wrapping_sub(held), 0);
            for &(cell, access) in self.cells.of(read) {
                let lacks = amount(access).wrapping_sub(state[cell as usize]);
                self.lacks[cell as usize] = lacks;
                self.wrong = with_if(self.wrong, cell as usize, lacks != 0);
            }
            members(forced).for_each(|at| self.add(self.open[at], 1));
            self.choose(forced, 0, 0, count);
        }
        let mut found = std::mem::take(&mut self.found);
        sort::by(&mut found, |a, b| a.taken.count_ones().cmp(&b.taken.count_ones()));
        found
    }

    /// The set of the open transfers that end before a step starts.
    fn ended_before(&self, step: u32) -> u64 {
        let start = self.steps[step as usize].start;
        let count = self.open.iter().take_while(|&&other| self.steps[other as usize].end < start).count();
        u64::below(count)
    }

    /// Puts a transfer into the gap once, or takes it out again if `times` is -1.
    fn add(&mut self, step: u32, times: i64) {
        self.work += 1;
        let times = times.cast_unsigned();
        self.hash = self.hash.wrapping_sub(self.hashes[step as usize].wrapping_mul(times));
        for &(cell, access) in self.cells.of(step) {
            let lacks = &mut self.lacks[cell as usize];
            *lacks = lacks.wrapping_sub(amount(access).wrapping_mul(times));
            self.wrong = with_if(self.wrong, cell as usize, *lacks != 0);
        }
    }

    /// Tries all ways to make the accounts right with open transfers, except for the accounts that are `left` to the spare ones.
    fn choose(&mut self, taken: u64, mut banned: u64, left: u64, count: u32) {
        let free = |account: usize| self.touching[account] & !taken & !banned;
        let Some(account) = members(self.wrong & !left).min_by_key(|&account| free(account).count_ones())
        else {
            return self.make_up(taken, count);
        };
        for at in members(free(account)) {
            let more = self.needs[at] & !taken;
            if more & banned == 0 && self.work < self.most {
                members(more).for_each(|at| self.add(self.open[at], 1));
                self.choose(taken | more, banned, left, count);
                members(more).for_each(|at| self.add(self.open[at], -1));
            }
            banned |= u64::only(at);
        }
        if left.count_ones() < 2 * count {
            self.choose(taken, banned, with(left, account), count);
        }
    }

    /// Whether an open transfer could replace one of the gap that does the same and may wait longer.
    fn has_better_twin(&self, taken: u64) -> bool {
        let is_free = |&at: &usize| self.needs[at] & !taken == u64::only(at);
        (0..self.open.len()).filter(is_free).any(|at| {
            let later = members(taken & !u64::below(at)).map(|later| self.open[later]);
            let hash = self.hashes[self.open[at] as usize];
            later.chain(self.used.iter().copied()).any(|step| self.hashes[step as usize] == hash)
        })
    }

    /// Tries to cover the missing amounts with `count` spare transfers.
    fn make_up(&mut self, taken: u64, count: u32) {
        self.work += 1;
        if count == 0 && self.wrong == 0 && self.found.len() < FOUND && !self.has_better_twin(taken) {
            let transfers = members(taken).map(|at| self.open[at]).collect();
            return self.found.push(Gap { taken, spare: self.used.clone(), transfers, read: self.read });
        }
        if self.wrong == 0 || self.wrong.count_ones() > 2 * count {
            return;
        }
        let account = self.wrong.trailing_zeros() as usize;
        for at in 0..if count == 1 { 1 } else { self.spare_at[account].len() } {
            let step =
                if count == 1 { self.spare_of.get(&self.hash) } else { self.spare_at[account].get(at) };
            if let Some(&step) = step.filter(|step| !self.used.contains(step) && self.work < self.most) {
                self.used.push(step);
                self.add(step, 1);
                self.make_up(taken, count - 1);
                self.add(step, -1);
                self.used.pop();
            }
        }
    }
}
