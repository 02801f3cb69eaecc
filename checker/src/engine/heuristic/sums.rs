//! One legal order of transfers and of reads of all accounts, in real time. The search finds orders, and it never shows that there is none.
//!
//! # Algorithm
//! Each read shows the whole state. So the transfers in the *gap* between two reads add up to the difference of the two. The
//! search keeps the few best prefixes of an order that end with a read, and extends each by one gap and one read. It finds the
//! transfers of a gap account by account: if the sum of an account is wrong, one more transfer must touch it. Transfers of
//! unknown outcome are *spare*. They are many and never expire, so they only cover the remainder, and each counts against the
//! order. When no prefix can be extended, the search goes back a little, keeps more of them, and allows more spare transfers in a
//! gap ([`Widening`]).
//!
//! All prefixes that are compared have the same number of reads. The [beam search](super::beam) compares prefixes with the same
//! number of changes, and so it prefers a wrong gap that is shorter than the right one.
//!
//! # Complexity
//! A gap is a subset-sum problem, so it takes exponential time in the number of transfers in flight at worst. [`Effort`] bounds the work.

use super::beam::World;
use super::cells::{Access, Cells};
use super::steps::{Effort, Role, Step, scattered};
use super::widening::Widening;
use crate::problem::{NONE, number};
use crate::sort;
use gap::{Gap, Gaps};
use rustc_hash::FxHashSet;

mod gap;

/// The least and the greatest width, and the reads between two places to go back to.
const NARROW: usize = 64;
const WIDEST: usize = 1 << 14;
const STRIDE: usize = 32;
/// The cost of a spare transfer, and of each doubling of its age. These weights and the next were fitted to simulated banks.
const OPTIONAL: i64 = 32;
const AGE: i64 = 2;
/// How much more than the cheapest prefix another one may cost, and the extra allowance for each doubling of the width.
const SLACK: i64 = 24;
const MORE_SLACK: i64 = 12;
/// The penalty for a prefix that has a step already at the step's start, or still lacks it at its end.
const LATE: i64 = 16;
/// This many of the latest spare transfers are remembered.
const SPARE: usize = 256;
/// The most steps that may be open, gaps that extend one prefix, and transfers that may start between the starts of two reads.
const OPEN: usize = 1 << 10;
const CHILDREN: usize = 256;
const GAP: usize = 48;

/// A prefix of an order.
#[derive(Clone, Default)]
struct Node {
    state: Vec<u64>,
    /// The steps that must still happen and that start before the next read ends, by end.
    open: Vec<u32>,
    /// Like `open`, for optional steps, by start.
    spare: Vec<u32>,
    /// The number of steps that have become open or spare.
    opened: usize,
    /// The number of required steps in it.
    placed: i64,
    /// The cost of its spare transfers.
    cost: i64,
    /// A hash of the set of steps that must happen.
    set: u64,
    /// The last step, as an index of the trail.
    last: u32,
}

impl Node {
    fn bytes(&self) -> usize {
        size_of::<Self>() + 8 * self.state.len() + 4 * (self.open.len() + self.spare.len())
    }
}

/// The distinct prefixes with the best ranks that cost no more than the bound.
fn best(mut nodes: Vec<(i64, Node)>, bound: i64, width: usize) -> Vec<(i64, Node)> {
    let mut seen = FxHashSet::default();
    sort::by(&mut nodes, |a, b| a.0.cmp(&b.0));
    nodes.retain(|(_, node)| {
        node.cost <= bound && seen.len() < width && seen.insert((node.set, node.state.clone()))
    });
    nodes
}

struct Search<'a> {
    steps: &'a [Step],
    cells: &'a Cells,
    by_start: Vec<u32>,
    /// For each step its index in `by_start`.
    index: Vec<usize>,
    /// Steps, each with the index of the one before it.
    trail: Vec<(u32, u32)>,
}

/// Whether each step only adds to accounts or reads all of them, at a known time, and reads are frequent.
pub(super) fn applies(steps: &[Step], cells: &Cells) -> bool {
    if cells.initial.len() > 64 || cells.initial.contains(&None) {
        return false;
    }
    let accounts = gap::accounts(&cells.accesses).count_ones() as usize;
    let is_plain = |(own, step): (u32, &Step)| {
        let (mut read, mut adds) = (0_u64, 0);
        for &(cell, access) in cells.of(own) {
            read |= u64::from(matches!(access, Access::Read(_))) << cell;
            adds += usize::from(matches!(access, Access::Add(_) | Access::Take(_)));
        }
        let is_read = read.count_ones() as usize == accounts && cells.of(own).len() == accounts;
        (step.end != i64::MAX || step.role == Role::Optional)
            && if step.role == Role::Observes { is_read } else { adds == cells.of(own).len() }
    };
    let has_short_gaps = || {
        let certain =
            sort::sorted(steps.iter().filter(|step| step.role != Role::Optional), |step| step.start);
        certain.split(|step| step.role == Role::Observes).all(|gap| gap.len() <= GAP)
    };
    accounts >= 2 && (0..).zip(steps).all(is_plain) && has_short_gaps()
}

/// A legal order of all steps that must happen and of some optional ones, if the search finds one. It must [apply](applies).
pub(super) fn search(steps: &[Step], cells: &Cells, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
    let by_start = sort::sorted(0..number(steps.len()), |step| steps[step as usize].start);
    let mut index = vec![0; steps.len()];
    by_start.iter().enumerate().for_each(|(at, &step)| index[step as usize] = at);
    Search { steps, cells, by_start, index, trail: Vec::new() }.run(effort)
}

impl Search<'_> {
    fn run(&mut self, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
        let reads = self.steps.iter().filter(|step| step.role == Role::Observes);
        let dues = sort::sorted(reads.map(|read| read.due), |due| due);
        let mut first = Node { state: self.cells.initial(), last: NONE, ..Node::default() };
        self.open(&mut first);
        let (mut beam, mut saved) = (vec![first], Vec::<(Vec<Node>, usize)>::new());
        let (mut widening, mut level) = (Widening::new(NARROW, STRIDE), 0);
        let (mut gaps, mut kept) = (Gaps::new(self.steps, self.cells), 0);
        loop {
            if level == saved.len() * STRIDE {
                saved.push((beam.iter().take(NARROW).cloned().collect(), self.trail.len()));
                kept += beam.len().min(NARROW);
            }
            let width = widening.width(level);
            let bytes = (beam.len() + kept) * beam[0].bytes();
            (beam[0].open.len() <= OPEN).then_some(())?;
            effort.go_on(self.steps.len() - level, bytes + 8 * self.trail.len())?;
            if let Some(&now) = dues.get(level) {
                beam = self.extend(&beam, width, now, &mut gaps, effort, bytes)?;
            } else if let Some(done) =
                beam.drain(..).find_map(|node| self.placed(&node, &mut node.open.clone()))
            {
                let back = |&(_, before): &(u32, u32)| self.trail.get(before as usize).copied();
                let mut order: Vec<u32> =
                    std::iter::successors(back(&(0, done.last)), back).map(|(step, _)| step).collect();
                order.reverse();
                return Some(order);
            }
            level += 1;
            if beam.is_empty() {
                (width < WIDEST).then_some(())?;
                let back = widening.fail(level - 1) / STRIDE;
                kept -= saved.drain(back + 1..).map(|saved| saved.0.len()).sum::<usize>();
                beam.clone_from(&saved[back].0);
                self.trail.truncate(saved[back].1);
                level = back * STRIDE;
            }
        }
    }

    /// The best prefixes with one more read. `None` if the search must give up.
    fn extend(
        &mut self,
        beam: &[Node],
        width: usize,
        now: i64,
        gaps: &mut Gaps<'_>,
        effort: &mut Effort<'_>,
        bytes: usize,
    ) -> Option<Vec<Node>> {
        let doublings = i64::from((width / NARROW).ilog2());
        let (mut next, mut bound) = (Vec::new(), i64::MAX);
        let mut known: Vec<Vec<Gap>> = vec![Vec::new(); beam.len()];
        for spare in 0..=3 + doublings / 3 {
            for (node, known) in beam.iter().zip(&mut known) {
                if node.cost + spare * OPTIONAL > bound || known.first().is_some_and(Gap::is_empty) {
                    continue;
                }
                let is_placed = |step| self.is_placed(node, step);
                let found = gaps.find(&node.state, &node.open, &node.spare, &is_placed, spare as u32);
                effort.work += std::mem::take(&mut gaps.work);
                effort.go_on(usize::MAX, bytes + next.len() * node.bytes() + 8 * self.trail.len())?;
                for gap in found {
                    // A gap with a read in it is never better than the part before that read.
                    if known.len() == CHILDREN || known.iter().any(|other| other.is_part_of(&gap)) {
                        continue;
                    }
                    effort.work += 32 + node.open.len() as u64;
                    if let Some(child) = self.placed(node, &mut gap.steps()) {
                        let rank = self.rank(&child, now);
                        bound = bound.min(child.cost + SLACK + MORE_SLACK * doublings);
                        next.push((rank, child));
                        known.push(gap);
                    }
                }
                if next.len() > 4 * width {
                    next = best(next, bound, width);
                }
            }
        }
        Some(best(next, bound, width).into_iter().map(|(_, node)| node).collect())
    }

    /// How unlikely a prefix is if it ends at about this time.
    fn rank(&self, node: &Node, now: i64) -> i64 {
        let late = |&step: &u32| {
            let Step { start, end, .. } = self.steps[step as usize];
            let passed = i128::from(now.max(start).min(end).abs_diff(start));
            (passed * i128::from(2 * LATE) / (1 + i128::from(end.abs_diff(start)))) as i64
        };
        node.cost + LATE * node.placed + node.open.iter().map(late).sum::<i64>()
    }

    fn is_placed(&self, node: &Node, step: u32) -> bool {
        self.index[step as usize] < node.opened && !node.open.contains(&step)
    }

    /// A prefix extended by these steps, if a legal order of them is found quickly. A read must be the last of them.
    fn placed(&mut self, node: &Node, steps: &mut Vec<u32>) -> Option<Node> {
        let (mut node, mut state) = (node.clone(), Vec::new());
        while !steps.is_empty() {
            let horizon = node.open.first().map_or(i64::MAX, |&first| self.steps[first as usize].end);
            let is_legal = |&own: &u32| {
                let step = self.steps[own as usize];
                state.clone_from(&node.state);
                step.start <= horizon
                    && (step.role != Role::Observes || steps.len() == 1)
                    && step.after.is_none_or(|before| self.is_placed(&node, before))
                    && self.cells.apply(own, &mut state)
            };
            let step = steps.remove(steps.iter().position(is_legal)?);
            std::mem::swap(&mut node.state, &mut state);
            self.trail.push((step, node.last));
            node.last = u32::try_from(self.trail.len() - 1).ok()?;
            if self.steps[step as usize].role == Role::Optional {
                node.spare.retain(|&other| other != step);
                let age = (node.opened - self.index[step as usize]) / (1 + node.open.len());
                node.cost += OPTIONAL + AGE * i64::from((1 + age).ilog2());
            } else {
                node.open.retain(|&other| other != step);
                node.placed += 1;
                node.set = node.set.wrapping_add(scattered(step));
            }
        }
        self.open(&mut node);
        Some(node)
    }

    /// Opens the steps that may come before the next read, or may be that read.
    fn open(&self, node: &mut Node) {
        let step = |step: &u32| self.steps[*step as usize];
        let mut horizon = node
            .open
            .iter()
            .map(step)
            .find(|step| step.role == Role::Observes)
            .map_or(i64::MAX, |read| read.end);
        while let Some(next) = self.by_start.get(node.opened).filter(|next| step(next).start <= horizon) {
            let Step { role, end, .. } = step(next);
            node.opened += 1;
            if role == Role::Optional {
                node.spare.push(*next);
                continue;
            }
            node.open.insert(node.open.partition_point(|other| step(other).end <= end), *next);
            if role == Role::Observes {
                horizon = horizon.min(end);
            }
        }
        node.spare.drain(..node.spare.len().saturating_sub(SPARE));
    }
}
