//! The order of synchronisation operations as far as it is forced, and the happens-before that follows from it.

use super::graph::{Cycle, Fact, Graph, Paths};
use super::scene::{Node, Scene};
use std::rc::Rc;
use tribunal_checker::certificate::Why;
use tribunal_checker::certificate::rules::{EXCLUSION, GUARDED, TRANSITIVE, UNRELEASED};
use tribunal_checker::history::Function::{self, Acquire, Release, Sync};
use tribunal_checker::model::Model;

pub(super) struct SyncOrder<'a> {
    scene: &'a Scene<'a>,
    graph: Graph<'a>,
    /// The paths from each node.
    after: Vec<Paths>,
}

impl<'a> SyncOrder<'a> {
    /// Adds to the recorded orders that a hold ends before the next one begins.
    pub(super) fn new(scene: &'a Scene<'a>, mut graph: Graph<'a>) -> Result<Self, Cycle> {
        let mut has_grown = true;
        while has_grown && !scene.is_spent() {
            has_grown = false;
            for &(acquire, release) in &scene.holds {
                for fact in exclusions(scene, &graph, acquire, release) {
                    graph.try_add(fact)?;
                    has_grown = true;
                }
            }
        }

        let after = scene.nodes().map(|node| graph.after(node)).collect();
        Ok(Self { scene, graph, after })
    }

    /// The pairs whose order matters and is open. Acquires come first, because their order decides that of whole holds.
    pub(super) fn unordered(&self) -> Vec<(Node, Node)> {
        let scene = self.scene;
        let matters = |&(a, b): &(Node, Node)| {
            let have_happened = scene.members[a].is_certain && scene.members[b].is_certain;
            have_happened && (excludes(scene, a, b) || hands_over(scene, a, b) || hands_over(scene, b, a))
        };
        let is_open = |&(a, b): &(Node, Node)| !self.after[a].has(b) && !self.after[b].has(a);

        let pairs = scene.nodes().flat_map(|b| (0..b).map(move |a| (a, b)));
        let mut open: Vec<(Node, Node)> = pairs.filter(is_open).filter(matters).collect();
        open.sort_by_key(|&(a, b)| !excludes(scene, a, b));
        open
    }

    /// The steps of happens-before, and the order of one process's operations on a key.
    pub(super) fn happens_before(self) -> Graph<'a> {
        if self.scene.model == Model::Entry { self.through_guards() } else { self.through_all_locks() }
    }

    fn through_all_locks(self) -> Graph<'a> {
        let (scene, order) = (self.scene, Rc::new(self));
        let is_fenced = |a: Node, b: Node| match [a, b].map(|node| scene.members[node].function) {
            [first, second] if scene.model == Model::Weak => first.is_sync() || second.is_sync(),
            functions => matches!(functions, [Acquire | Sync, _] | [_, Release | Sync]),
        };
        let holds = |a, b| {
            scene.in_program_order(a, b) && (scene.share_key(a, b) || is_fenced(a, b))
                || order.after[a].has(b) && hands_over(scene, a, b)
        };

        let order = Rc::clone(&order);
        Graph::new(scene, holds, move |a, b| order.fact(a, b))
    }

    fn through_guards(self) -> Graph<'a> {
        let (scene, order) = (self.scene, Rc::new(self));
        let of_guard = |node: Node, function: Function| {
            let guard = scene.members[node].key.and_then(|key| scene.history.guard_or_default(key));
            scene.nodes().filter(move |&other| {
                guard.is_some()
                    && scene.members[other].lock == guard
                    && scene.members[other].function == function
            })
        };

        // If any release and acquire join two operations, the nearest ones do, unless that release timed out or may be late.
        let rank = |node: &Node| scene.members[*node].rank;
        let later_releases = |a| {
            let mut releases: Vec<Node> =
                of_guard(a, Release).filter(|&release| scene.in_program_order(a, release)).collect();
            releases.sort_by_key(rank);
            let is_final =
                |&release: &Node| scene.members[release].is_certain && scene.is_effective(release, release);
            releases.truncate(releases.iter().position(is_final).map_or(releases.len(), |last| last + 1));
            releases
        };
        let last_acquire =
            |b| of_guard(b, Acquire).filter(|&acquire| scene.in_program_order(acquire, b)).max_by_key(rank);
        let releases: Vec<Vec<Node>> = scene.nodes().map(later_releases).collect();
        let acquires: Vec<Option<Node>> = scene.nodes().map(last_acquire).collect();
        let known = Rc::clone(&order);
        let handover = move |a: Node, b: Node| {
            let acquire = acquires[b]?;
            let joins =
                |&&release: &&Node| known.after[release].has(acquire) && scene.is_effective(release, acquire);
            Some((*releases[a].iter().find(joins)?, acquire))
        };

        let holds =
            |a, b| scene.share_key(a, b) && (scene.in_program_order(a, b) || handover(a, b).is_some());

        let (order, handover) = (Rc::clone(&order), handover.clone());
        Graph::new(scene, holds, move |a, b| match handover(a, b) {
            Some((release, acquire)) if !scene.in_program_order(a, b) => {
                Fact::derived(scene, (a, b), GUARDED, &[release, acquire], vec![order.fact(release, acquire)])
            }
            _ => order.fact(a, b),
        })
    }

    /// Why one operation is before another, as a single order.
    fn fact(&self, a: Node, b: Node) -> Rc<Fact> {
        let scene = self.scene;
        if scene.in_program_order(a, b) {
            return Fact::recorded(scene, (a, b), Why::ProgramOrder);
        }
        if scene.in_real_time(a, b) {
            return Fact::recorded(scene, (a, b), Why::Sync);
        }

        let path = self.after[a].path(b);
        match &self.graph.facts(&path)[..] {
            [only] => Rc::clone(only),
            steps => Fact::derived(scene, (a, b), TRANSITIVE, &path[1..path.len() - 1], steps.to_vec()),
        }
    }
}

/// The new orders between a hold and the acquires that it excludes.
fn exclusions(scene: &Scene<'_>, graph: &Graph<'_>, acquire: Node, release: Option<Node>) -> Vec<Rc<Fact>> {
    let rivals =
        scene.nodes().filter(|&rival| excludes(scene, acquire, rival) && scene.lasts(acquire, rival));

    let Some(release) = release else {
        let earlier = graph.before(acquire);
        let first = |rival| Fact::derived(scene, (rival, acquire), UNRELEASED, &[], Vec::new());
        return rivals.filter(|&rival| !earlier.has(rival)).map(first).collect();
    };

    let (begun, ended) = (graph.after(acquire), graph.after(release));
    let waits = |rival| {
        let path = begun.path(rival);
        Fact::derived(scene, (release, rival), EXCLUSION, &path, graph.facts(&path))
    };
    rivals.filter(|&rival| begun.has(rival) && !ended.has(rival)).map(waits).collect()
}

/// Whether two operations are acquires whose holds cannot overlap.
fn excludes(scene: &Scene<'_>, a: Node, b: Node) -> bool {
    let (first, second) = (&scene.members[a], &scene.members[b]);
    let may_share = || {
        scene.history.shared(first.op) && scene.history.shared(second.op) && first.process != second.process
    };
    a != b
        && (first.function, second.function) == (Acquire, Acquire)
        && first.lock == second.lock
        && !may_share()
}

/// Whether writes pass from one synchronisation operation to another one, if that comes later.
fn hands_over(scene: &Scene<'_>, a: Node, b: Node) -> bool {
    let (first, second) = (&scene.members[a], &scene.members[b]);
    let may_hand_over = match (scene.model, first.function, second.function) {
        (Model::Weak, one, other) => one.is_sync() && other.is_sync(),
        (Model::Release, Sync, Sync) => true,
        (_, Release, Acquire) => first.lock == second.lock,
        _ => false,
    };
    may_hand_over && scene.is_effective(a, b) && scene.is_effective(b, b)
}
