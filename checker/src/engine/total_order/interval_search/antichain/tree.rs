//! Stores the configurations of one kind in a tree that finds the ones that can dominate a given configuration.
//!
//! # Problem
//! Only configurations of the same *kind* can dominate each other: they have the same state, and have placed the same operations
//! apart from loose ones. If values repeat, a kind has thousands of incomparable configurations, and a search spends its time
//! here.
//!
//! # Algorithm
//! A kind is a binary tree. Its leaves are lists of members, stored by columns. To find a dominating member, two columns are
//! scanned, several members at a time, the latest first. A full leaf is split by the slot and set of [`Placement`] that divides
//! its members most evenly. A configuration that dominates another may return wherever the other may, and has used up no more. So
//! at a slot where the configuration leaves no choice, only one side of the tree is visited. The reverse holds for the members
//! that it dominates. They are removed when a leaf is full.
//!
//! # Complexity
//! Of `n` members that differ evenly, about `n^0.6` are visited, and all of them at worst. Apart from that, adding a member costs
//! amortised constant time.

use super::leaf::{Member, Members, Set};
use crate::engine::total_order::interval_search::mask::Mask;
use crate::engine::total_order::interval_search::placement::Placement;
use crate::engine::total_order::interval_search::postponing::Hold;
use crate::engine::total_order::interval_search::usage::UsageTable;
use crate::problem::number;
use std::ops::Range;

/// No leaf is deeper.
const DEPTH: usize = 30;

/// A range of the list of members.
#[derive(Clone, Copy, Debug)]
struct Leaf {
    start: u32,
    length: u32,
    room: u32,
    /// A split is tried at this capacity.
    full: u32,
}

impl Leaf {
    #[inline]
    fn range(self) -> Range<usize> {
        self.start as usize..(self.start + self.length) as usize
    }
}

#[derive(Clone, Copy, Debug)]
enum Node {
    Leaf(Leaf),
    /// The children: members without the slot in the set, and with it.
    Split {
        slot: u32,
        set: Set,
        children: [u32; 2],
    },
}

/// Nodes still to be looked at on the way down a tree.
struct Path {
    nodes: [u32; DEPTH + 2],
    length: usize,
}

impl Path {
    fn from(root: u32) -> Self {
        let mut nodes = [0; DEPTH + 2];
        nodes[0] = root;
        Self { nodes, length: 1 }
    }

    #[inline]
    fn push(&mut self, node: u32) {
        self.nodes[self.length] = node;
        self.length += 1;
    }

    #[inline]
    fn pop(&mut self) -> Option<u32> {
        self.length = self.length.checked_sub(1)?;
        Some(self.nodes[self.length])
    }
}

/// A kind: its state, the marks of a current or former member, and its tree.
#[derive(Debug)]
struct Kind<M> {
    state: u32,
    sample: Placement<M>,
    root: u32,
}

/// Kinds by number.
#[derive(Debug)]
pub(crate) struct Kinds<M> {
    kinds: Vec<Kind<M>>,
    nodes: Vec<Node>,
    members: Members<M>,
    /// A leaf with this many members is split.
    full: u32,
}

impl<M> Default for Kinds<M> {
    fn default() -> Self {
        Self { kinds: Vec::new(), nodes: Vec::new(), members: Members::default(), full: 256 }
    }
}

impl<M: Mask> Kinds<M> {
    /// The state of a kind, and marks that one of its members had.
    #[inline]
    pub(crate) fn sample(&self, kind: u32) -> (u32, &Placement<M>) {
        let Kind { state, sample, .. } = &self.kinds[kind as usize];
        (*state, sample)
    }

    /// Begins a kind.
    pub(crate) fn begin(&mut self, state: u32, member: Member<M>) -> u32 {
        let leaf = Leaf { start: self.members.room(1, &member), length: 1, room: 1, full: self.full };
        self.kinds.push(Kind { state, sample: member.placement, root: number(self.nodes.len()) });
        self.nodes.push(Node::Leaf(leaf));
        number(self.kinds.len() - 1)
    }

    /// Whether a member can do all that this one can.
    pub(crate) fn dominate(&self, kind: u32, one: &Member<M>, usage: &UsageTable) -> bool {
        let placement = &one.placement;
        let covers = |may_return: &M, used_up: &M| {
            placement.may_return.within(may_return) & used_up.within(&placement.used_up)
        };
        self.find(kind, placement, true, covers, |(used, hold, _)| {
            hold.within(one.hold) && usage.at_most(used, one.used)
        })
    }

    /// Calls `found` with the rows of members that can do no more than this one.
    pub(crate) fn dominated(
        &self,
        kind: u32,
        one: &Member<M>,
        usage: &UsageTable,
        mut found: impl FnMut(u32),
    ) {
        let placement = &one.placement;
        let covered = |may_return: &M, used_up: &M| {
            may_return.within(&placement.may_return) & placement.used_up.within(used_up)
        };
        self.find(kind, placement, false, covered, |(used, hold, row)| {
            if one.hold.within(hold) && usage.at_most(one.used, used) {
                found(row);
            }
            false
        });
    }

    /// Calls `is_it` with the rest of each member whose marks fit, until it returns true. Returns whether it did. Visits only
    /// members that can dominate the marks (`above`), or be dominated by them.
    #[inline]
    fn find(
        &self,
        kind: u32,
        placement: &Placement<M>,
        above: bool,
        fits: impl Fn(&M, &M) -> bool,
        mut is_it: impl FnMut((u32, Hold, u32)) -> bool,
    ) -> bool {
        let mut path = Path::from(self.kinds[kind as usize].root);
        while let Some(node) = path.pop() {
            match self.nodes[node as usize] {
                Node::Leaf(leaf) => {
                    let mut range = leaf.range();
                    while let Some(at) = self.members.last(range.clone(), &fits) {
                        if is_it(self.members.rest[at]) {
                            return true;
                        }
                        range.end = at;
                    }
                }
                Node::Split { slot, set, children } => {
                    // Any member of this side may fit. A member of the other side fits only if the slot is in the set there, too.
                    let side = above == (set == Set::MayReturn);
                    if set.of(placement).has(slot) != side {
                        path.push(children[usize::from(!side)]);
                    }
                    path.push(children[usize::from(side)]);
                }
            }
        }
        false
    }

    /// Adds a member with a higher row than all others. Dead members may be removed.
    pub(crate) fn add(&mut self, kind: u32, member: Member<M>, is_alive: impl Fn(u32) -> bool) {
        let (mut node, mut depth) = (self.kinds[kind as usize].root, 0);
        loop {
            match &mut self.nodes[node as usize] {
                Node::Split { slot, set, children } => {
                    node = children[usize::from(set.of(&member.placement).has(*slot))];
                    depth += 1;
                }
                Node::Leaf(leaf) if leaf.length == leaf.room => {
                    leaf.length = self.members.retain(leaf.range(), &is_alive);
                    let leaf = *leaf;
                    if leaf.length > leaf.room / 2 {
                        self.divide(node, leaf, depth);
                    }
                }
                Node::Leaf(leaf) => {
                    self.members.set(leaf.range().end, member);
                    leaf.length += 1;
                    return;
                }
            }
        }
    }

    /// Splits a leaf. Enlarges it instead if it is small or no slot divides its members. Rows stay in order.
    fn divide(&mut self, node: u32, leaf: Leaf, depth: usize) {
        let spare = self.members.get(leaf.start as usize);
        let is_full = leaf.room >= leaf.full && depth < DEPTH;
        let (balance, slot, set) =
            if is_full { self.members.most_even(leaf.range()) } else { (0, 0, Set::MayReturn) };
        if balance <= leaf.length / 8 {
            let (room, full) = (2 * leaf.room, if is_full { 2 * leaf.full } else { leaf.full });
            let grown = Leaf { start: self.members.room(room, &spare), room, full, ..leaf };
            for (from, to) in leaf.range().zip(grown.range()) {
                self.members.swap(from, to);
            }
            self.nodes[node as usize] = Node::Leaf(grown);
            return;
        }
        let mut without = Leaf { length: 0, full: self.full, ..leaf };
        let mut with = Leaf { start: self.members.room(leaf.room, &spare), ..without };
        for at in leaf.range() {
            let to = if self.members.column(set)[at].has(slot) { &mut with } else { &mut without };
            self.members.swap(at, to.range().end);
            to.length += 1;
        }
        let children = [number(self.nodes.len()), number(self.nodes.len() + 1)];
        self.nodes.extend([Node::Leaf(without), Node::Leaf(with)]);
        self.nodes[node as usize] = Node::Split { slot, set, children };
    }

    /// About how many bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        let heap = self.kinds.first().map_or(0, |kind| kind.sample.heap());
        self.kinds.capacity() * (size_of::<Kind<M>>() + heap)
            + self.nodes.capacity() * size_of::<Node>()
            + self.members.bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::total_order::interval_search::tests::random;

    #[test]
    fn a_tree_of_members_finds_what_a_scan_finds() {
        let usage = UsageTable::new();
        let mut below = random();
        let mut kinds = Kinds::<[u64; 2]> { full: 32, ..Kinds::default() };
        let mut lists: [Vec<Member<[u64; 2]>>; 2] = Default::default();
        let mut dead = vec![false; 4000];
        for row in 0..4000 {
            let (may_return, used_up) = (below(1 << 14), below(1 << 14));
            let placement =
                Placement { may_return: [may_return, may_return & 3], used_up: [may_return & used_up, 0] };
            let member = Member { placement, used: 0, hold: Hold::default(), row };
            let kind = row % 2;
            let list = &mut lists[kind as usize];
            if row < 2 {
                assert_eq!(kinds.begin(7 + kind, member.clone()), kind);
                list.push(member);
                continue;
            }
            let dominated = list.iter().any(|other| other.covers(&member, &usage));
            assert_eq!(kinds.dominate(kind, &member, &usage), dominated);
            if dominated && row % 5 != 0 {
                continue;
            }
            let mut found = Vec::new();
            kinds.dominated(kind, &member, &usage, |row| found.push(row));
            // Dead members may still be there.
            found.retain(|&row| !dead[row as usize]);
            found.sort_unstable();
            let covered = |other: &&Member<_>| member.covers(other, &usage);
            let expected: Vec<u32> = list.iter().filter(covered).map(|other| other.row).collect();
            assert_eq!(found, expected);
            list.retain(|other| !found.contains(&other.row));
            found.into_iter().for_each(|row| dead[row as usize] = true);
            kinds.add(kind, member.clone(), |row| !dead[row as usize]);
            list.push(member);
        }
        assert!(lists.iter().all(|list| list.len() > 4 * kinds.full as usize), "the trees were split");
        assert_eq!((kinds.sample(0).0, kinds.sample(1).0), (7, 8));
    }
}
