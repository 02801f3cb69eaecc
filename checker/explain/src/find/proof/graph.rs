//! Orders among the operations of a scene, with shortest paths and the derivation of each order.

use super::scene::{Node, Scene};
use std::collections::{BTreeMap, HashSet};
use std::rc::Rc;
use tribunal_checker::certificate::{Branch, Edge, Why};
use tribunal_checker::history::OpId;

const BITS: usize = u64::BITS as usize;

/// An order, and the orders from which it is derived.
pub(super) struct Fact {
    pub(super) edge: Edge,
    premises: Vec<Rc<Fact>>,
}

impl Fact {
    pub(super) fn recorded(scene: &Scene<'_>, (from, to): (Node, Node), why: Why) -> Rc<Self> {
        Rc::new(Self { edge: Edge { from: scene.op(from), to: scene.op(to), why }, premises: Vec::new() })
    }

    pub(super) fn derived(
        scene: &Scene<'_>,
        (from, to): (Node, Node),
        rule: &'static str,
        because: &[Node],
        premises: Vec<Rc<Self>>,
    ) -> Rc<Self> {
        let because: Vec<OpId> = because.iter().map(|&node| scene.op(node)).collect();
        let edge = Edge { from: scene.op(from), to: scene.op(to), why: Why::Derived { rule, because } };
        Rc::new(Self { edge, premises })
    }
}

/// Orders that contradict each other.
#[derive(Clone)]
pub(super) struct Cycle(Vec<Rc<Fact>>);

impl Cycle {
    /// An order, and a path back to its start.
    pub(super) fn new(first: Rc<Fact>, mut back: Vec<Rc<Fact>>) -> Self {
        back.insert(0, first);
        Self(back)
    }

    /// The cycle as a part of a certificate.
    pub(super) fn branch(&self) -> Branch {
        let mut lemmas = Vec::new();
        let mut seen = HashSet::new();

        // A fact is pushed twice, and listed when its premises have been.
        let premises = self.0.iter().flat_map(|fact| &fact.premises);
        let mut stack: Vec<(&Rc<Fact>, bool)> = premises.map(|fact| (fact, false)).collect();
        while let Some((fact, is_ready)) = stack.pop() {
            if is_ready {
                lemmas.push(fact.edge.clone());
            } else if matches!(fact.edge.why, Why::Derived { .. }) && seen.insert(Rc::as_ptr(fact)) {
                stack.push((fact, true));
                stack.extend(fact.premises.iter().map(|premise| (premise, false)));
            }
        }

        Branch { given: Vec::new(), edges: self.0.iter().map(|fact| fact.edge.clone()).collect(), lemmas }
    }
}

/// A relation, as a matrix of bits and its transpose.
#[derive(Clone)]
pub(super) struct Graph<'a> {
    scene: &'a Scene<'a>,
    /// The words of a row.
    width: usize,
    later: Vec<u64>,
    earlier: Vec<u64>,
    /// Most of the first orders are never used, so their facts are made on demand.
    justify: Rc<dyn Fn(Node, Node) -> Rc<Fact> + 'a>,
    added: BTreeMap<(Node, Node), Rc<Fact>>,
}

impl<'a> Graph<'a> {
    pub(super) fn new(
        scene: &'a Scene<'a>,
        holds: impl Fn(Node, Node) -> bool,
        justify: impl Fn(Node, Node) -> Rc<Fact> + 'a,
    ) -> Self {
        let length = scene.members.len();
        let width = length.div_ceil(BITS);
        let empty = vec![0; length * width];
        let mut graph = Self {
            scene,
            width,
            later: empty.clone(),
            earlier: empty,
            justify: Rc::new(justify),
            added: BTreeMap::new(),
        };

        scene.spend(length * length);
        for from in scene.nodes() {
            for to in scene.nodes().filter(|&to| holds(from, to)) {
                graph.set(from, to);
            }
        }
        graph
    }

    fn set(&mut self, from: Node, to: Node) {
        self.later[from * self.width + to / BITS] |= 1 << (to % BITS);
        self.earlier[to * self.width + from / BITS] |= 1 << (from % BITS);
    }

    /// Adds an order, unless it is there for another reason.
    pub(super) fn add(&mut self, fact: Rc<Fact>) {
        let (from, to) = (self.scene.node(fact.edge.from), self.scene.node(fact.edge.to));
        if self.later[from * self.width + to / BITS] & (1 << (to % BITS)) == 0 {
            self.set(from, to);
            self.added.insert((from, to), fact);
        }
    }

    /// Checks that an order would close no cycle.
    pub(super) fn allows(&self, fact: &Rc<Fact>) -> Result<(), Cycle> {
        let (from, to) = (self.scene.node(fact.edge.from), self.scene.node(fact.edge.to));
        let after = self.after(to);
        if after.has(from) { Err(Cycle::new(Rc::clone(fact), self.facts(&after.path(from)))) } else { Ok(()) }
    }

    /// Adds an order, unless it closes a cycle.
    pub(super) fn try_add(&mut self, fact: Rc<Fact>) -> Result<(), Cycle> {
        self.allows(&fact)?;
        self.add(fact);
        Ok(())
    }

    /// The orders along a path.
    pub(super) fn facts(&self, path: &[Node]) -> Vec<Rc<Fact>> {
        let fact = |link: &[Node]| match self.added.get(&(link[0], link[1])) {
            Some(fact) => Rc::clone(fact),
            None => (self.justify)(link[0], link[1]),
        };
        path.windows(2).map(fact).collect()
    }

    /// The shortest paths from a node.
    pub(super) fn after(&self, root: Node) -> Paths {
        Paths { parents: self.breadth_first(&self.later, root), is_from_root: true }
    }

    /// The shortest paths to a node.
    pub(super) fn before(&self, root: Node) -> Paths {
        Paths { parents: self.breadth_first(&self.earlier, root), is_from_root: false }
    }

    fn breadth_first(&self, rows: &[u64], root: Node) -> Vec<Option<Node>> {
        let mut parents = vec![None; self.scene.members.len()];
        let mut seen = vec![0_u64; self.width];
        seen[root / BITS] = 1 << (root % BITS);

        let (mut queue, mut next) = (Vec::with_capacity(parents.len()), 0);
        queue.push(root);
        while let Some(&node) = queue.get(next) {
            next += 1;
            for (word, seen) in seen.iter_mut().enumerate() {
                let mut new = rows[node * self.width + word] & !*seen;
                *seen |= new;
                while new != 0 {
                    let child = word * BITS + new.trailing_zeros() as usize;
                    parents[child] = Some(node);
                    queue.push(child);
                    new &= new - 1;
                }
            }
        }

        self.scene.spend(parents.len() + queue.len() * self.width);
        parents
    }
}

/// The shortest paths between one node, the root, and the others.
pub(super) struct Paths {
    parents: Vec<Option<Node>>,
    is_from_root: bool,
}

impl Paths {
    /// Whether a path joins the root and this other node.
    pub(super) fn has(&self, node: Node) -> bool {
        self.parents[node].is_some()
    }

    /// The number of nodes on that path.
    pub(super) fn length(&self, node: Node) -> usize {
        self.towards_root(node).count()
    }

    /// That path with both of its ends, from the earlier one to the later one.
    pub(super) fn path(&self, node: Node) -> Vec<Node> {
        let mut path: Vec<Node> = self.towards_root(node).collect();
        if self.is_from_root {
            path.reverse();
        }
        path
    }

    fn towards_root(&self, node: Node) -> impl Iterator<Item = Node> {
        std::iter::successors(Some(node), |&node| self.parents[node])
    }
}
