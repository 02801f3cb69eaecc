//! One legal order in real time of many banks, however many clients use each at once.
//!
//! # Algorithm
//! Steps that share no cell are in different *groups*. Sums commute, so the state of a group depends only on the set of its steps
//! that have happened. A depth-first search tries these sets, each once, and places a read as soon as it fits. It turns back
//! as soon as some read fits no larger set of changes. Each step then gets the earliest moment that its group allows, and the orders
//! of the groups are merged by these moments.
//!
//! # Complexity
//! Linear in the groups, and exponential in the changes of one, up to a budget of [`SETS`].
//!
//! # References
//! Herlihy, Wing: Linearizability, TOPLAS 1990 (locality).

use super::cells::{Access, Cells};
use super::steps::{Role, Step, is_allowed};
use crate::limits::Meter;
use crate::problem::number;
use crate::sort;
use rustc_hash::FxHashSet;
use tribunal_base::bits::{Small, has, with, with_if};
use tribunal_base::union_find::UnionFind;

/// The most steps of a group: the width of a [`Set`].
pub(super) const STEPS: usize = Set::BITS as usize;

/// The search of a group gives up after so many sets. Few are enough if the steps took effect about in the order of their ends.
const SETS: usize = 1 << 16;
const FEW_SETS: usize = 1 << 5;

/// Steps of a group, which are numbered by their ends.
type Set = u128;

/// What the search has found.
pub(in crate::engine) enum Found {
    /// An order of all steps that must happen, and of some optional ones.
    Order(Vec<u32>),
    /// The orders that it found for single groups, and the steps of each other group.
    Groups { orders: Vec<Vec<u32>>, open: Vec<Vec<u32>> },
}

/// `None` unless all changes are sums.
pub(super) fn search(steps: &[Step], cells: &Cells, meter: &Meter) -> Option<Found> {
    let is_sum = |(_, access): &(u32, Access)| !matches!(access, Access::Write(_));
    let state = cells.initial.iter().copied().collect::<Option<Vec<u64>>>()?;
    let groups = cells.accesses.iter().all(is_sum).then(|| groups(steps, cells))?;

    let mut search = Search {
        steps,
        cells,
        state,
        hopeless: Vec::new(),
        tried: FxHashSet::default(),
        budget: 0,
        path: Vec::new(),
    };
    let (mut orders, mut open) = (Vec::new(), Vec::new());
    for group in groups {
        meter.check().ok()?;
        if search.orders(&group) {
            orders.push(std::mem::take(&mut search.path));
        } else {
            open.push(group);
        }
    }

    // Where times touch, a process may have gone on in another group at the same moment.
    let order = open.is_empty().then(|| merge(steps, &orders)).filter(|order| is_allowed(steps, order));
    Some(order.map_or(Found::Groups { orders, open }, Found::Order))
}

fn merge(steps: &[Step], orders: &[Vec<u32>]) -> Vec<u32> {
    let mut moments = Vec::with_capacity(steps.len());
    for order in orders {
        let mut now = i64::MIN;
        for &own in order {
            now = now.max(steps[own as usize].start);
            moments.push((now, own));
        }
    }

    sort::by_key(&mut moments, |(moment, _)| moment);
    moments.into_iter().map(|(_, own)| own).collect()
}

/// The steps that are connected by cells, each group by their ends.
fn groups(steps: &[Step], cells: &Cells) -> Vec<Vec<u32>> {
    let mut joined = UnionFind::new(number(cells.initial.len()));
    for own in 0..number(steps.len()) {
        for pair in cells.of(own).windows(2) {
            let (one, other) = (joined.root(pair[0].0), joined.root(pair[1].0));
            joined.link(other, one);
        }
    }

    let mut groups = vec![Vec::new(); cells.initial.len()];
    for own in sort::sorted(0..number(steps.len()), |own| steps[own as usize].end) {
        match cells.of(own).first() {
            Some(&(cell, _)) => groups[joined.root(cell) as usize].push(own),
            None => groups.push(vec![own]),
        }
    }
    groups.retain(|group| !group.is_empty());
    groups
}

struct Search<'a> {
    steps: &'a [Step],
    cells: &'a Cells,
    state: Vec<u64>,
    /// For each set of the group's changes, the reads that fit neither after it nor after a larger one. Empty at first.
    hopeless: Vec<Set>,
    tried: FxHashSet<Set>,
    /// How many sets may be tried.
    budget: usize,
    /// The order so far.
    path: Vec<u32>,
}

impl Search<'_> {
    /// Whether the search finds an order of the group, which is then the path.
    fn orders(&mut self, group: &[u32]) -> bool {
        let changes = group.iter().filter(|&&own| self.steps[own as usize].role != Role::Observes).count();
        if group.len() > STEPS || changes > u64::BITS as usize {
            return false;
        }

        // The table of hopeless reads visits every set of changes. The search first tries a fraction of that without it.
        let all_sets = 2_usize.saturating_pow(changes as u32);
        self.budget = (all_sets.min(SETS) / FEW_SETS).max(FEW_SETS);
        self.hopeless.clear();
        self.tried.clear();
        if self.completes(group, 0, 0) {
            return true;
        }

        if all_sets > SETS {
            return false;
        }
        self.budget = SETS;
        self.find_hopeless(group);
        self.tried.clear();
        self.completes(group, 0, 0)
    }

    fn find_hopeless(&mut self, group: &[u32]) {
        let (steps, cells) = (self.steps, self.cells);
        let (reads, changes): (Vec<_>, Vec<_>) =
            group.iter().enumerate().partition(|(_, own)| steps[**own as usize].role == Role::Observes);
        self.hopeless.resize(1 << changes.len(), 0);

        // In a Gray code, each set differs from the last by one change. It leads back to the empty set.
        let mut set = 0_u64;
        for count in 1..=self.hopeless.len() {
            for &(at, &own) in &reads {
                let misfits = !self.apply(own);
                self.hopeless[set as usize] = with_if(self.hopeless[set as usize], at, misfits);
            }
            let flipped = (count.trailing_zeros() as usize).min(changes.len().saturating_sub(1));
            if let Some(&(_, &own)) = changes.get(flipped) {
                set ^= u64::only(flipped);
                self.shift(cells.of(own), if has(set, flipped) { 1 } else { -1 });
            }
        }

        for change in 0..changes.len() {
            for set in 0..self.hopeless.len() {
                self.hopeless[set] &= self.hopeless[with(set as u64, change) as usize];
            }
        }
    }

    /// Whether the path can be extended to an order of the group. If not, the path and the state are as before. `changed` has the
    /// changes among `done`, numbered without the reads.
    fn completes(&mut self, group: &[u32], mut done: Set, changed: u64) -> bool {
        if self.hopeless.get(changed as usize).is_some_and(|reads| reads & !done != 0) {
            return false;
        }

        let (steps, length) = (self.steps, self.path.len());
        while let Some(at) = self.next_read(group, done) {
            done = with(done, at);
            self.path.push(group[at]);
        }
        let Some(deadline) = self.deadline(group, done) else { return true };

        if self.tried.len() < self.budget && self.tried.insert(done) {
            let changes =
                group.iter().enumerate().filter(|(_, own)| steps[**own as usize].role != Role::Observes);
            for (change, (at, &own)) in changes.enumerate() {
                let step = steps[own as usize];
                let may_be_next = !has(done, at) && step.start <= deadline;
                if !may_be_next || self.waits(group, done, step) || !self.apply(own) {
                    continue;
                }

                self.path.push(own);
                if self.completes(group, with(done, at), with(changed, change)) {
                    return true;
                }
                self.path.pop();
                self.shift(self.cells.of(own), -1);
            }
        }
        self.path.truncate(length);
        false
    }

    /// The first end among the steps that must still happen.
    fn deadline(&self, group: &[u32], done: Set) -> Option<i64> {
        let left = (done.trailing_ones() as usize..group.len()).filter(|&at| !has(done, at));
        left.map(|at| self.steps[group[at] as usize])
            .find(|step| step.role != Role::Optional)
            .map(|step| step.end)
    }

    /// A read that may come next, and finds what it found.
    fn next_read(&mut self, group: &[u32], done: Set) -> Option<usize> {
        let deadline = self.deadline(group, done)?;
        (0..group.len()).find(|&at| {
            let step = self.steps[group[at] as usize];
            let may_be_next = !has(done, at) && step.role == Role::Observes && step.start <= deadline;
            may_be_next && !self.waits(group, done, step) && self.apply(group[at])
        })
    }

    /// Whether the predecessor of a step is still to come. Times say so too, unless they touch.
    fn waits(&self, group: &[u32], done: Set, step: Step) -> bool {
        let touching = step.after.filter(|&before| self.steps[before as usize].end >= step.start);
        let at = touching.and_then(|before| group.iter().position(|&own| own == before));
        at.is_some_and(|at| !has(done, at))
    }

    /// Does a step, if it is legal.
    fn apply(&mut self, own: u32) -> bool {
        let accesses = self.cells.of(own);
        for (at, &(cell, access)) in accesses.iter().enumerate() {
            let held = &mut self.state[cell as usize];
            match access {
                Access::Read(value) if *held == value => {}
                Access::Differs(value) if *held != value => {}
                Access::Add(amount) => *held = held.wrapping_add(amount),
                Access::Take(amount) if *held >= amount => *held -= amount,
                _ => {
                    self.shift(&accesses[..at], -1);
                    return false;
                }
            }
        }
        true
    }

    /// Adds the sums of some accesses so many times, whether that is legal or not.
    fn shift(&mut self, accesses: &[(u32, Access)], times: i64) {
        for &(cell, access) in accesses {
            let held = &mut self.state[cell as usize];
            match access {
                Access::Add(amount) => *held = held.wrapping_add(amount.wrapping_mul(times.cast_unsigned())),
                Access::Take(amount) => *held = held.wrapping_sub(amount.wrapping_mul(times.cast_unsigned())),
                _ => {}
            }
        }
    }
}
