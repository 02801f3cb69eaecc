//! Reads a cycle of forced orders as people do: as the path by which a write reached a read, or as orders that exclude each other.

use crate::missed::{self, Missed};
use tribunal_checker::certificate::rules::{EXCLUSION, FROM_READ, GUARDED, OVERWRITTEN, UNRELEASED};
use tribunal_checker::certificate::{Assumption, Branch, Edge, Why};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Guarantees;

/// The session guarantees that order two operations of one client. A cas is both a read and a write.
pub(crate) fn guarantees_between(first: Function, second: Function) -> impl Iterator<Item = Guarantees> {
    use Function::{Cas, Read, Write};
    let pairs = [
        (Read, Read, Guarantees::MONOTONIC_READS),
        (Write, Write, Guarantees::MONOTONIC_WRITES),
        (Write, Read, Guarantees::READ_YOUR_WRITES),
        (Read, Write, Guarantees::WRITES_FOLLOW_READS),
    ];
    let applies = move |&(a, b, _): &(Function, Function, Guarantees)| {
        [a, Cas].contains(&first) && [b, Cas].contains(&second)
    };
    pairs.into_iter().filter(applies).map(|(.., guarantee)| guarantee)
}

/// Whether an order follows from what a read returned. Nobody observed it.
pub(crate) fn is_inferred(step: &Edge) -> bool {
    Missed::of(step).is_some()
}

/// What a cycle says.
pub(crate) enum Conflict {
    /// A write reached a read by `path`, and `newer` leads from the read's source to that write. The initial value needs no path.
    Stale { missed: Missed, path: Vec<Edge>, newer: Vec<Edge> },
    /// A path leads from a read to its source.
    Future { read: OpId, path: Vec<Edge> },
    /// An acquire lies within the hold that `holder` began.
    Overlap { acquire: OpId, holder: OpId, is_released: bool },
    /// Several reads put writes in a circle. If the others are right, this one missed a write.
    Orders { missed: Missed, orders: Vec<Precedence> },
    /// The orders of a case are circular, whatever was read.
    Circle(Vec<Edge>),
}

/// An order of two writes.
pub(crate) struct Precedence {
    pub(crate) first: OpId,
    pub(crate) second: OpId,
    /// It leads from the first write to the second, or to the read that orders them.
    pub(crate) path: Vec<Edge>,
    /// What that read shows.
    pub(crate) inference: Option<Edge>,
}

impl Conflict {
    /// The operation that is wrong if all others are right.
    pub(crate) fn blamed(&self) -> Option<OpId> {
        match *self {
            Self::Stale { missed, .. } | Self::Orders { missed, .. } => Some(missed.read),
            Self::Future { read, .. } => Some(read),
            Self::Overlap { acquire, .. } => Some(acquire),
            Self::Circle(_) => None,
        }
    }
}

/// A verified cycle.
#[derive(Clone, Copy)]
pub(crate) struct Cycle<'a> {
    pub(crate) history: &'a History,
    pub(crate) branch: &'a Branch,
}

/// The cases of a proof with their conflicts. The one that says the most in the fewest operations is first.
pub(crate) fn ranked<'a>(history: &'a History, branches: &'a [Branch]) -> Vec<(Cycle<'a>, Conflict)> {
    let cycles = branches.iter().map(|branch| Cycle { history, branch });
    let mut cases: Vec<(Cycle<'a>, Conflict)> = cycles.map(|cycle| (cycle, cycle.conflict())).collect();

    cases.sort_by_cached_key(|(cycle, conflict)| {
        let kind = match conflict {
            Conflict::Stale { .. } => 0,
            Conflict::Orders { .. } => 1,
            Conflict::Future { .. } => 2,
            Conflict::Overlap { .. } => 3,
            Conflict::Circle(_) => 4,
        };
        (kind, cycle.branch.named().len(), std::cmp::Reverse(conflict.blamed()))
    });
    cases
}

impl<'a> Cycle<'a> {
    pub(crate) fn conflict(self) -> Conflict {
        let edges = &self.branch.edges;
        let Some((at, read)) = missed::blamed(edges, &missed::named(self.history, self.orders())) else {
            return edges.iter().find_map(overlap).unwrap_or_else(|| Conflict::Circle(self.unfold(edges)));
        };

        let (pivot, back) = (&edges[at], self.unfold(edges[at + 1..].iter().chain(&edges[..at])));
        let Some(missed) = Missed::of(pivot) else { return Conflict::Future { read, path: back } };
        let (path, newer) =
            if is_overwritten(pivot) { (self.premise(pivot), back) } else { (back, self.premise(pivot)) };

        let ring = if path.iter().any(is_inferred) {
            let why = Why::Derived { rule: FROM_READ, because: newer.iter().map(|step| step.from).collect() };
            let last = if is_overwritten(pivot) {
                Edge { from: read, to: missed.write, why }
            } else {
                pivot.clone()
            };
            [path, vec![last]].concat()
        } else if is_overwritten(pivot) && newer.iter().any(is_inferred) {
            [newer, vec![pivot.clone()]].concat()
        } else {
            return Conflict::Stale { missed, path, newer };
        };
        Conflict::Orders { missed, orders: self.between_writes(ring) }
    }

    /// Cuts a cycle that ends with an inference into orders of writes.
    fn between_writes(self, ring: Vec<Edge>) -> Vec<Precedence> {
        let (mut orders, mut path) = (Vec::new(), Vec::<Edge>::new());

        for step in ring {
            if !is_inferred(&step) {
                path.push(step);
                continue;
            }

            let (mut first, mut path) = (path.first().unwrap_or(&step).from, std::mem::take(&mut path));
            if is_overwritten(&step) {
                orders.extend((!path.is_empty()).then_some(Precedence {
                    first,
                    second: step.from,
                    path,
                    inference: None,
                }));
                (first, path) = (step.from, self.premise(&step));
            }
            orders.push(Precedence { first, second: step.to, path, inference: Some(step) });
        }
        orders
    }

    /// The cycle, and then its lemmas.
    pub(crate) fn orders(self) -> impl Iterator<Item = &'a Edge> + Clone {
        self.branch.edges.iter().chain(&self.branch.lemmas)
    }

    /// The path on which an inference rests: from the older write to the read, or from the read's source to the newer write.
    pub(crate) fn premise(self, inference: &Edge) -> Vec<Edge> {
        let nodes = match inference.why {
            Why::Derived { rule: OVERWRITTEN, .. } => [&[inference.from], inference.way()].concat(),
            Why::Derived { rule: FROM_READ, .. } => [inference.way(), &[inference.to]].concat(),
            _ => Vec::new(),
        };
        self.unfold(&Vec::from_iter(nodes.windows(2).map(|pair| self.link(pair[0], pair[1]))))
    }

    /// The recorded steps of all paths, and the step from its source to each read that something is inferred from.
    pub(crate) fn steps(self) -> Vec<Edge> {
        let mut steps = self.unfold(&self.branch.edges);

        for (inference, Missed { read, .. }) in
            self.orders().filter_map(|edge| Some((edge, Missed::of(edge)?)))
        {
            let source =
                if is_overwritten(inference) { Some(&inference.to) } else { inference.way().first() };
            steps.extend(self.premise(inference));
            steps.extend(source.map(|&from| Edge { from, to: read, why: Why::ReadsFrom }));
        }

        steps.retain(|step| !matches!(step.why, Why::Derived { .. }));
        steps
    }

    /// The order between two neighbours on a path. A certificate does not repeat its reason.
    fn link(self, from: OpId, to: OpId) -> Edge {
        let history = self.history;
        let place = |op: OpId| history.program_rank(op);
        let is_own = history.process(from) == history.process(to)
            && history.outcome(from) == Outcome::Ok
            && place(from) < place(to);
        let is_read = || {
            let found = history.micro(to);
            let mut written = history.micros(from).filter(|step| step.function == Function::Write);
            found.function == Function::Read
                && written.any(|step| (step.key(), step.value) == (found.key(), found.value))
        };

        let why = match self.orders().find(|edge| (edge.from, edge.to) == (from, to)) {
            Some(stated) => stated.why.clone(),
            None if is_own => Why::ProgramOrder,
            None if is_read()
                || self.branch.given.contains(&Assumption::Source { read: to, write: Some(from) }) =>
            {
                Why::ReadsFrom
            }
            None => Why::RealTime,
        };
        Edge { from, to, why }
    }

    /// Shows each way through a lock as the steps that it has.
    fn unfold<'e>(self, edges: impl IntoIterator<Item = &'e Edge>) -> Vec<Edge> {
        let is_sync = |op: OpId| self.history.function(op).is_sync();
        let steps = |edge: &Edge| match (&edge.why, edge.way()) {
            (Why::Derived { rule: GUARDED, .. }, &[release, acquire]) => vec![
                Edge { from: edge.from, to: release, why: Why::ProgramOrder },
                Edge { from: release, to: acquire, why: Why::Sync },
                Edge { from: acquire, to: edge.to, why: Why::ProgramOrder },
            ],
            (why, _) if *why != Why::ProgramOrder && is_sync(edge.from) && is_sync(edge.to) => {
                vec![Edge { why: Why::Sync, ..*edge }]
            }
            _ => vec![edge.clone()],
        };
        edges.into_iter().flat_map(steps).collect()
    }
}

pub(crate) fn is_overwritten(edge: &Edge) -> bool {
    matches!(edge.why, Why::Derived { rule: OVERWRITTEN, .. })
}

/// The rest of the cycle contradicts this order of two holds.
fn overlap(edge: &Edge) -> Option<Conflict> {
    match edge.why {
        Why::Derived { rule: EXCLUSION, .. } => {
            Some(Conflict::Overlap { acquire: edge.to, holder: *edge.way().first()?, is_released: true })
        }
        Why::Derived { rule: UNRELEASED, .. } => {
            Some(Conflict::Overlap { acquire: edge.from, holder: edge.to, is_released: false })
        }
        _ => None,
    }
}
