//! The state of a store that commits one transaction after the other, and can take its steps back.
//!
//! Snapshots are no choice. A transaction *has a snapshot* as soon as the store holds all that it read. It loses that snapshot when
//! another one commits a key that it guards, and may get a new one later. Under snapshot isolation it guards every key that it
//! writes, and under prefix consistency those that it reads after an own update. Under serializable it must commit at once.

mod rules;

use super::plan::{Effect, Need, Plan, Tally};
use crate::history::{History, NEVER, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use crate::sources::NONE;

/// A step that can be taken back.
#[derive(Clone, Copy, Debug)]
enum Change {
    /// A transaction committed, from this place among the open ones.
    Commit(u32, u32),
    /// A transaction got a snapshot, or lost it.
    Snapshot(u32),
    /// A key held this value, and was or was not free.
    Value(u32, u64, bool),
}

/// A state to return to.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mark {
    changes: usize,
    pub hash: u128,
}

#[derive(Debug)]
pub(super) struct Store {
    isolation: Isolation,
    keeps_time: bool,
    /// For each transaction the last one of its session that must come before it, and the ones that wait for it in this way.
    previous: Vec<u32>,
    following: Vec<Vec<u32>>,
    /// The transactions that may get a snapshot or commit, as far as sessions are concerned.
    pub open: Vec<u32>,
    is_done: Vec<bool>,
    has_snapshot: Vec<bool>,
    /// How many transactions still have to commit.
    pub left: usize,
    values: Vec<u64>,
    /// Counters whose initial value no read has fixed yet.
    is_free: Vec<bool>,
    /// For each slot: its reads by those who are left, by those of them that have no snapshot, and its writers that are left.
    wanted: Vec<u32>,
    awaited: Vec<u32>,
    supplied: Vec<u32>,
    /// For each key, how many of those who are left read it, or could lose a snapshot by it.
    concerned: Vec<u32>,
    /// For each counter the sums of the negative and of the positive amounts that are left.
    bounds: Vec<(i128, i128)>,
    changes: Vec<Change>,
    hash: u128,
    pub steps: u64,
    /// The readers that made the last dead state dead.
    pub starved: Vec<u32>,
}

/// 128 bits that depend on all bits of both numbers (the finaliser of `SplitMix64`, with two seeds).
#[inline]
fn scatter(name: u64, value: u64) -> u128 {
    let mix = |mut word: u64| {
        word = (word ^ word >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        word = (word ^ word >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        word ^ word >> 31
    };
    let half = |seed: u64| u128::from(mix(mix(name ^ seed).wrapping_add(value)));
    half(0x9e37_79b9_7f4a_7c15) << 64 | half(0xd1b5_4a32_d192_ed03)
}

impl Store {
    pub(super) fn new(history: &History, plan: &Plan, level: Level) -> Self {
        let (count, keys) = (history.len(), history.keys() as usize);
        let mut store = Self {
            isolation: level.isolation(),
            keeps_time: level.needs_times() && history.is_timed(),
            previous: vec![NONE; count],
            following: vec![Vec::new(); count],
            open: Vec::new(),
            is_done: vec![false; count],
            has_snapshot: vec![false; count],
            left: 0,
            values: plan.initial.clone(),
            is_free: (0..history.keys()).map(|key| history.is_free(key)).collect(),
            wanted: vec![0; plan.slots],
            awaited: vec![0; plan.slots],
            supplied: vec![0; plan.slots],
            concerned: vec![0; keys],
            bounds: vec![(0, 0); keys],
            changes: Vec::new(),
            hash: 0,
            steps: (count + keys) as u64,
            starved: Vec::new(),
        };

        let mut last = vec![NONE; history.sessions() as usize];
        for one in history.transactions().filter(|&one| history.outcome(one) != TransactionOutcome::Aborted) {
            let last = &mut last[history.session(one) as usize];
            store.previous[one as usize] = *last;
            // A generalized snapshot may be older than the session.
            if *last == NONE || level.isolation() == Isolation::GeneralizedSnapshot {
                store.open.push(one);
            } else {
                store.following[*last as usize].push(one);
            }
            if level.strength() != Strength::Free && history.outcome(one) == TransactionOutcome::Committed {
                *last = one;
            }
            store.count(plan, one, 1);
        }
        store
    }

    pub(super) fn mark(&self) -> Mark {
        Mark { changes: self.changes.len(), hash: self.hash }
    }

    pub(super) fn back_to(&mut self, plan: &Plan, mark: Mark) {
        while self.changes.len() > mark.changes
            && let Some(change) = self.changes.pop()
        {
            match change {
                Change::Commit(one, at) => {
                    self.open.truncate(self.open.len() - self.following[one as usize].len());
                    self.open.push(one);
                    let last = self.open.len() - 1;
                    self.open.swap(at as usize, last);
                    self.is_done[one as usize] = false;
                    self.count(plan, one, 1);
                }
                Change::Snapshot(one) => self.flip(plan, one),
                Change::Value(key, value, is_free) => {
                    (self.values[key as usize], self.is_free[key as usize]) = (value, is_free);
                }
            }
        }
        self.hash = mark.hash;
    }

    /// The commits so far, and the last snapshot before each.
    pub(super) fn order(&self) -> Vec<u32> {
        let (mut order, mut has_read) = (Vec::new(), vec![false; self.is_done.len()]);
        for &change in self.changes.iter().rev() {
            match change {
                Change::Commit(one, _) => order.push(one),
                Change::Snapshot(one) if self.is_done[one as usize] && !has_read[one as usize] => {
                    has_read[one as usize] = true;
                    order.push(one);
                }
                _ => {}
            }
        }
        order.reverse();
        order
    }

    /// The latest start that real time allows now.
    pub(super) fn horizon(&self, plan: &Plan) -> i64 {
        let ends = self.open.iter().map(|&one| plan.of(one).end);
        if self.keeps_time { ends.min().unwrap_or(NEVER) } else { NEVER }
    }

    /// Whether all that must come before a transaction has committed.
    #[inline]
    pub(super) fn is_due(&self, plan: &Plan, one: u32, horizon: i64) -> bool {
        let (transaction, previous) = (plan.of(one), self.previous[one as usize]);
        transaction.start <= horizon
            && (previous == NONE || self.is_done[previous as usize])
            && transaction.after.iter().all(|&other| self.is_done[other as usize])
            && !transaction.before.iter().any(|&other| self.is_done[other as usize])
    }

    /// Whether a transaction has found all that it read.
    #[inline]
    pub(super) fn is_served(&self, plan: &Plan, one: u32) -> bool {
        match self.isolation {
            Isolation::Serializable => self.finds_all(plan, one),
            _ => !plan.of(one).reads() || self.has_snapshot[one as usize],
        }
    }

    /// Whether the open transaction is a choice for [`take`](Self::take).
    #[inline]
    pub(super) fn is_choice(&self, plan: &Plan, one: u32, horizon: i64) -> bool {
        let transaction = plan.of(one);
        if !transaction.is_certain {
            let is_read = |effect: &Effect| {
                self.wanted[effect.slot as usize] > 0 || plan.is_counted[effect.key as usize]
            };
            return transaction.effects.iter().any(is_read) && self.is_due(plan, one, horizon);
        }
        if self.is_served(plan, one) {
            return self.is_due(plan, one, horizon);
        }
        let is_free = |need: &Need| self.is_free[need.key as usize];
        self.may_look(plan, one, horizon)
            && transaction.needs.iter().all(|need| is_free(need) || self.holds(need))
            && transaction.needs.iter().any(is_free)
    }

    /// Commits the open transaction at this place. If it reads free counters, it only fixes their values. Returns false if the new
    /// state is dead.
    pub(super) fn take(&mut self, plan: &Plan, at: usize) -> bool {
        let one = self.open[at];
        self.starved.clear();
        if !self.is_served(plan, one) {
            for need in &plan.of(one).needs {
                if self.is_free[need.key as usize] {
                    self.hash ^= self.hash_of(plan, need.key);
                    self.set(need.key, need.value, false);
                    self.hash ^= self.hash_of(plan, need.key);
                }
            }
            self.settle(plan);
            return true;
        }

        let first = self.changes.len() + 1;
        self.commit(plan, at);
        let replaced = first..self.changes.len();
        if self.isolation != Isolation::Serializable {
            self.end_snapshots(plan, one);
        }
        let is_alive = self.starved.is_empty() && replaced.into_iter().all(|at| self.is_spare(plan, at));
        if is_alive {
            self.settle(plan);
        }
        is_alive
    }

    /// Takes all snapshots that are possible, and commits the transactions that concern nobody.
    pub(super) fn settle(&mut self, plan: &Plan) {
        let mut has_changed = true;
        while std::mem::take(&mut has_changed) {
            let horizon = self.horizon(plan);
            let mut at = 0;
            self.steps += self.open.len() as u64;
            while let Some(&one) = self.open.get(at) {
                if self.isolation != Isolation::Serializable
                    && !self.is_served(plan, one)
                    && self.may_look(plan, one, horizon)
                    && self.finds_all(plan, one)
                {
                    self.toggle(plan, one);
                }
                if self.is_quiet(plan, one) && self.is_served(plan, one) && self.is_due(plan, one, horizon) {
                    self.commit(plan, at);
                    has_changed = true;
                } else {
                    at += 1;
                }
            }
        }
    }

    #[inline]
    fn holds(&self, need: &Need) -> bool {
        self.values[need.key as usize] == need.value && !self.is_free[need.key as usize]
    }

    #[inline]
    fn finds_all(&self, plan: &Plan, one: u32) -> bool {
        let is_right = |tally: &Tally| {
            let found =
                tally.cells.iter().filter(|&&(key, slot)| self.values[key as usize] == u64::from(slot));
            found.count() as i64 == tally.wanted
        };
        plan.of(one).needs.iter().all(|need| self.holds(need)) && plan.of(one).tallies.iter().all(is_right)
    }

    fn may_look(&self, plan: &Plan, one: u32, horizon: i64) -> bool {
        self.isolation == Isolation::GeneralizedSnapshot || plan.of(one).start <= horizon
    }

    /// Whether a transaction guards every key that it writes.
    #[inline]
    fn guards_all(&self, plan: &Plan, one: u32) -> bool {
        matches!(self.isolation, Isolation::Snapshot | Isolation::GeneralizedSnapshot) && plan.of(one).reads()
    }

    /// Counts a transaction among those who are left (1), or no longer (-1).
    fn count(&mut self, plan: &Plan, one: u32, by: i32) {
        let transaction = plan.of(one);
        let add = |count: &mut u32| *count = count.wrapping_add_signed(by);
        for need in &transaction.needs {
            add(&mut self.wanted[need.slot as usize]);
            if !self.has_snapshot[one as usize] {
                add(&mut self.awaited[need.slot as usize]);
            }
        }
        for &(_, slot) in transaction.tallies.iter().flat_map(|tally| &tally.cells) {
            add(&mut self.wanted[slot as usize]);
        }
        for effect in &transaction.effects {
            add(&mut self.supplied[effect.slot as usize]);
            if plan.is_counter[effect.key as usize] {
                let (amount, (least, most)) =
                    (effect.value.cast_signed(), &mut self.bounds[effect.key as usize]);
                *(if amount < 0 { least } else { most }) += i128::from(amount) * i128::from(by);
            }
        }
        let guards_all = self.guards_all(plan, one);
        for &(key, _) in transaction.keys.iter().filter(|(_, is_read)| *is_read || guards_all) {
            add(&mut self.concerned[key as usize]);
        }
        self.left = self.left.wrapping_add_signed(if transaction.is_certain { by as isize } else { 0 });
        self.steps += 4 + 4 * transaction.keys.len() as u64;
    }

    /// What a key adds to the hash of the state.
    #[inline]
    fn hash_of(&self, plan: &Plan, key: u32) -> u128 {
        let value = self.values[key as usize];
        let slot = if plan.is_counter[key as usize] { key as usize } else { value as usize };
        let name = u64::from(key) << 2 | u64::from(self.is_free[key as usize]);
        if self.wanted[slot] == 0 { 0 } else { scatter(name, value) }
    }

    fn set(&mut self, key: u32, value: u64, is_free: bool) {
        let at = key as usize;
        self.changes.push(Change::Value(key, self.values[at], self.is_free[at]));
        (self.values[at], self.is_free[at]) = (value, is_free);
    }

    fn commit(&mut self, plan: &Plan, at: usize) {
        let one = self.open.swap_remove(at);
        let transaction = plan.of(one);
        let hash_of_keys =
            |store: &Self| transaction.keys.iter().fold(0, |sum, key| sum ^ store.hash_of(plan, key.0));
        self.open.extend(&self.following[one as usize]);
        self.changes.push(Change::Commit(one, at as u32));
        self.hash ^= hash_of_keys(self) ^ scatter(u64::from(one) << 2 | 2, 0);
        if self.has_snapshot[one as usize] {
            self.hash ^= scatter(u64::from(one) << 2 | 3, 0);
        }

        self.is_done[one as usize] = true;
        self.count(plan, one, -1);
        for effect in &transaction.effects {
            let key = effect.key as usize;
            let before = if plan.is_counter[key] { self.values[key] } else { 0 };
            self.set(effect.key, before.wrapping_add(effect.value), self.is_free[key]);
        }
        self.hash ^= hash_of_keys(self);
    }

    fn flip(&mut self, plan: &Plan, one: u32) {
        self.has_snapshot[one as usize] ^= true;
        let by = if self.has_snapshot[one as usize] { -1 } else { 1 };
        for need in &plan.of(one).needs {
            self.awaited[need.slot as usize] = self.awaited[need.slot as usize].wrapping_add_signed(by);
        }
        self.steps += 1 + plan.of(one).needs.len() as u64;
    }

    fn toggle(&mut self, plan: &Plan, one: u32) {
        self.flip(plan, one);
        self.changes.push(Change::Snapshot(one));
        self.hash ^= scatter(u64::from(one) << 2 | 3, 0);
    }

    /// Ends the snapshots of those who guard a key that the writer has just committed.
    fn end_snapshots(&mut self, plan: &Plan, writer: u32) {
        let is_written = |key: u32| plan.of(writer).effects.iter().any(|effect| effect.key == key);
        self.steps += 2 * self.open.len() as u64;
        for at in 0..self.open.len() {
            let one = self.open[at];
            let is_lost = |effect: &Effect| {
                (effect.is_read_back || self.guards_all(plan, one)) && is_written(effect.key)
            };
            if self.has_snapshot[one as usize] && plan.of(one).effects.iter().any(is_lost) {
                self.toggle(plan, one);
                if !plan.of(one).needs.iter().all(|need| self.may_come(plan, need.key, need.value)) {
                    self.starved.push(one);
                }
            }
        }
    }
}
