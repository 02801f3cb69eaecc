//! Turns paths in a graph into evidence: the transactions, their order, the reasons, and the name of the anomaly.

use super::mend::{Inference, Link};
use super::strong::Strong;
use super::versions::Runs;
use super::weak::Weak;
use super::{Scene, plain};
use crate::anomaly::Anomaly;
use crate::certificate::{Because, Proof, Step, Violation, Why as Reason};
use crate::graph::{Edge, Graph, Marks, Why};
use crate::history::{Action, History};
use crate::level::{Isolation, Level};
use crate::sources::{Fault, NONE};
use tribunal_base::sort::Sort;

/// A violation that one read shows.
pub(super) fn of_fault(history: &History, fault: &Fault) -> Violation {
    let key = history.ops(fault.reader)[fault.at as usize].key;
    Violation {
        anomaly: fault.anomaly,
        level: plain(fault.anomaly.refutes()),
        key: Some(key),
        proof: Proof::Read {
            reader: fault.reader,
            position: fault.at,
            with: fault.with.into_iter().collect(),
        },
    }
}

/// If the reasons for the edges of a cycle have more steps, they are too long to read.
const READABLE: usize = 64;

/// A cycle of a level that orders versions. `base` has the derived orders, in the order of their derivation.
pub(super) fn of_strong(strong: &Strong<'_>, base: &[Edge], cycle: &[Edge]) -> Box<Violation> {
    let scene = strong.attempt.scene;
    // A report shows a long cycle in part, and only a search could verify its transactions without it.
    let mut left = READABLE + cycle.len();

    Box::new(match derived(strong, base, cycle, &mut left) {
        Some(steps) => named(scene, steps),
        // In this case a list of the transactions is better evidence.
        None => of_nodes(scene, cycle.iter().flat_map(|edge| [edge.from, edge.to])),
    })
}

/// The steps of a path or a cycle, with the reason why each derived order follows from earlier ones. Returns `None` if that takes
/// more than `left` steps, or involves several versions at once.
fn derived(strong: &Strong<'_>, base: &[Edge], edges: &[Edge], left: &mut usize) -> Option<Vec<Step>> {
    *left = left.checked_sub(edges.len())?;
    let mut because: Vec<Option<Because>> = Vec::with_capacity(edges.len());
    for &edge in edges {
        because.push(match edge.why() {
            Why::Saw(read) => Some(sight(strong, base, (edge, read), left)?),
            _ => None,
        });
    }
    let steps = steps(strong.attempt.scene, edges, |at, edge, from, to| {
        because[at].clone().or_else(|| known(strong, edge, from, to))
    });
    Some(steps)
}

/// Why one version comes before the one that a read returned: the reader saw it.
fn sight(strong: &Strong<'_>, base: &[Edge], (edge, read): (Edge, u32), left: &mut usize) -> Option<Because> {
    let (attempt, scene) = (&strong.attempt, strong.attempt.scene);
    let read = scene.sources.reads[read as usize];
    if scene.transaction(edge.to) != Some(scene.sources.writer(attempt.source(read))) {
        return None;
    }
    // Later edges may depend on this one.
    let before = &base[..base.iter().position(|&other| other == edge)?];
    let graph = Graph::new(scene.nodes(), &strong.known(before, &[]));
    let way = graph.way(edge.from, scene.snapshot(read.transaction), &mut Marks::default(), |_| true)?;
    let position = read.at - scene.history.range(read.transaction).start as u32;
    let way = derived(strong, before, &way, left)?;
    Some(Because::Overwritten { reader: read.transaction, position, way })
}

/// How the order of versions for an edge is known, if it is known directly.
fn known(strong: &Strong<'_>, edge: Edge, from: u32, to: u32) -> Option<Because> {
    let (attempt, sources) = (&strong.attempt, strong.attempt.scene.sources);
    let (earlier, later) = match edge.why() {
        Why::Version(version) => {
            let key = sources.versions[version as usize].key;
            (sources.version_by(key, from)?, version)
        }
        Why::Replaces(read) => {
            let source = attempt.source(sources.reads[read as usize]);
            (source, sources.version_by(sources.versions[source as usize].key, to)?)
        }
        _ => return None,
    };
    Some(because(attempt.scene, strong.runs, earlier, later))
}

/// A cycle with orders of versions that follow from others.
pub(super) fn of_story(strong: &Strong<'_>, cycle: &[Link]) -> Box<Violation> {
    Box::new(named(strong.attempt.scene, told(strong, cycle)))
}

/// The steps of a path or a cycle. Explanations are short, so this recursion is not deep.
fn told(strong: &Strong<'_>, links: &[Link]) -> Vec<Step> {
    let scene = strong.attempt.scene;
    let edges: Vec<Edge> = links.iter().map(|link| link.edge).collect();
    steps(scene, &edges, |at, edge, from, to| match &links[at].because {
        None => known(strong, edge, from, to),
        Some(Inference::First) => Some(Because::First),
        Some(Inference::Way(way)) => Some(Because::Way(told(strong, way))),
        Some(Inference::Overwritten(read, way)) => {
            let read = scene.sources.reads[*read as usize];
            let position = read.at - scene.history.range(read.transaction).start as u32;
            Some(Because::Overwritten { reader: read.transaction, position, way: told(strong, way) })
        }
    })
}

/// The transactions of these nodes cannot be explained together.
pub(super) fn of_nodes(scene: Scene<'_>, nodes: impl Iterator<Item = u32>) -> Violation {
    let mut transactions: Vec<u32> = nodes.filter_map(|node| scene.transaction(node)).collect();
    transactions.sort_by_rank();
    transactions.dedup();
    of_core(scene, transactions)
}

/// How it is known that one version comes after another.
fn because(scene: Scene<'_>, runs: &Runs, earlier: u32, later: u32) -> Because {
    let sources = scene.sources;
    let key = sources.versions[later as usize].key;
    if sources.writer(earlier) == NONE {
        Because::First
    } else if sources.recorded(earlier, later) {
        Because::Recorded
    } else if sources.is_list[key as usize] && listed(scene, earlier) {
        Because::List
    } else if runs.next[earlier as usize] == later {
        Because::Update
    } else {
        Because::First
    }
}

/// Whether a version appears in a list that was read.
fn listed(scene: Scene<'_>, version: u32) -> bool {
    let next = &scene.sources.next;
    let range = scene.sources.versions_of(scene.sources.versions[version as usize].key);
    next[version as usize] != NONE || next[range.start as usize..range.end as usize].contains(&version)
}

/// A cycle of a level that depends only on sources. If it is not closed, it is completed with the path from the transaction that
/// the reader saw back to the reader.
pub(super) fn of_weak(weak: &Weak<'_>, cycle: &[Edge], marks: &mut Marks) -> Box<Violation> {
    let scene = weak.attempt.scene;
    let mut cycle = cycle.to_vec();
    if let [edge] = cycle[..]
        && let Why::Replaces(read) = edge.why()
    {
        cycle.extend(weak.sight(read, edge.to, marks));
    }
    let marks = std::cell::RefCell::new(marks);
    let steps = steps(scene, &cycle, |_, edge, from, _| match edge.why() {
        Why::Saw(at) => {
            let read = scene.sources.reads[at as usize];
            let way = weak.sight(at, from, &mut marks.borrow_mut());
            let position = read.at - scene.history.range(read.transaction).start as u32;
            let way = self::steps(scene, &way, |_, _, _, _| None);
            Some(Because::Overwritten { reader: read.transaction, position, way })
        }
        Why::Version(version) => {
            let earlier = scene.sources.version_by(scene.sources.versions[version as usize].key, from)?;
            Some(if scene.sources.recorded(earlier, version) { Because::Recorded } else { Because::List })
        }
        Why::Replaces(_) => Some(Because::First),
        _ => None,
    });
    Box::new(name(scene.level, steps))
}

/// The edges between transactions, without halves and moments. `because` gets the index of an edge, the edge, and its two
/// transactions.
fn steps(
    scene: Scene<'_>,
    edges: &[Edge],
    because: impl Fn(usize, Edge, u32, u32) -> Option<Because>,
) -> Vec<Step> {
    // Start at an edge that leaves a transaction, not in the middle of the moments.
    let first = edges.iter().position(|edge| scene.transaction(edge.from).is_some()).unwrap_or(0);
    let mut left = NONE;
    let mut steps = Vec::new();
    for at in (first..edges.len()).chain(0..first) {
        let edge = edges[at];
        left = scene.transaction(edge.from).unwrap_or(left);
        let Some(to) = scene.transaction(edge.to) else { continue };
        if to == left && edge.why() == Why::Inner {
            continue;
        }
        let key_of = |version: u32| Some(scene.sources.versions[version as usize].key);
        let key_read = |read: u32| {
            let at = scene.sources.reads[read as usize].at;
            Some(scene.history.all_ops()[at as usize].key)
        };
        let (why, key) = match edge.why() {
            Why::Inner | Why::Time => (Reason::RealTime, None),
            Why::Session => (Reason::Session, None),
            Why::Reads(read) => (Reason::Reads, key_read(read)),
            Why::Version(version) => (Reason::Version, key_of(version)),
            Why::Replaces(read) => (Reason::Replaces, key_read(read)),
            Why::Saw(read) => (Reason::Version, key_read(read)),
        };
        steps.push(Step { from: left, to, why, key, because: because(at, edge, left, to) });
    }
    steps
}

/// Names the anomaly of a cycle. If a table scan missed a write, the anomaly is not only about items.
fn named(scene: Scene<'_>, steps: Vec<Step>) -> Violation {
    let mut violation = name(scene.level, steps);
    let missed = |step: &Step| {
        let ops = scene.history.ops(step.from).iter();
        let mut of_key = ops.filter(|op| Some(op.key) == step.key && !op.writes());
        step.why == Reason::Replaces && of_key.all(|op| op.action == Action::Miss)
    };
    if let (Anomaly::WriteSkew, Proof::Cycle(steps)) = (violation.anomaly, &violation.proof)
        && steps.iter().any(missed)
    {
        violation.anomaly = Anomaly::Phantom;
    }
    violation
}

/// Names the anomaly of a cycle.
fn name(level: Level, steps: Vec<Step>) -> Violation {
    let count = |why| steps.iter().filter(|step| step.why == why).count();
    let overwritten = steps.iter().find_map(|step| match &step.because {
        Some(Because::Overwritten { way, .. }) => Some(way),
        _ => None,
    });
    let size = steps.len();
    let nexts = || steps.iter().zip(steps.iter().cycle().skip(1));
    let adjacent = nexts().any(|(a, b)| a.why == Reason::Replaces && b.why == Reason::Replaces);
    let seen = |way: &[Step]| match way {
        [step] => match step.why {
            Reason::Session => Anomaly::OwnWriteMissed,
            Reason::RealTime => Anomaly::StaleRead,
            _ if level.isolation() == Isolation::MonotonicAtomicView => Anomaly::Vanishes,
            _ => Anomaly::FracturedRead,
        },
        _ => Anomaly::Causality,
    };
    let anomaly = match (count(Reason::Replaces), overwritten) {
        (1.., _) if level.isolation() == Isolation::CursorStability => Anomaly::LostUpdate,
        // Its transactions have already been checked for the anomalies of weaker levels.
        (0, Some(way))
            if level.isolation() > Isolation::TransactionalCausal
                && !matches!(way[..], [Step { why: Reason::Session | Reason::RealTime, .. }]) =>
        {
            of_level(level)
        }
        (0, Some(way)) => seen(way),
        (0, None) if count(Reason::Reads) > 0 => Anomaly::CircularInformation,
        (0, None) => Anomaly::DirtyWrite,
        (1, _) if count(Reason::Version) == 0 && level.isolation() <= Isolation::TransactionalCausal => {
            let way: Vec<Step> = steps.iter().filter(|step| step.why != Reason::Replaces).cloned().collect();
            seen(&way)
        }
        (1, _) => Anomaly::ReadSkew,
        (2, _) if !adjacent && size == 4 && count(Reason::Reads) == 2 => Anomaly::LongFork,
        (_, _) if !adjacent => Anomaly::NonAdjacent,
        _ => Anomaly::WriteSkew,
    };
    let keys: Vec<u32> = steps.iter().filter_map(|step| step.key).collect();
    let key = keys.first().copied().filter(|first| keys.iter().all(|key| key == first));
    Violation { anomaly, level, key, proof: Proof::Cycle(steps) }
}

/// No choice works among these transactions.
pub(super) fn of_core(scene: Scene<'_>, transactions: Vec<u32>) -> Violation {
    let exhausted = transactions.len() > crate::naive::MOST;
    let (anomaly, proof) = (of_level(scene.level), Proof::Core { transactions, exhausted });
    Violation { anomaly, level: scene.level, key: None, proof }
}

/// The anomaly to report when a level is violated, but no weaker level is.
fn of_level(level: Level) -> Anomaly {
    match level.isolation() {
        Isolation::ReadCommitted => Anomaly::CircularInformation,
        Isolation::MonotonicAtomicView => Anomaly::Vanishes,
        Isolation::ReadAtomic => Anomaly::FracturedRead,
        Isolation::TransactionalCausal => Anomaly::Causality,
        Isolation::ParallelSnapshot | Isolation::CursorStability => Anomaly::ReadSkew,
        Isolation::Serializable | Isolation::RepeatableRead => Anomaly::WriteSkew,
        _ => Anomaly::NonAdjacent,
    }
}
