//! A cycle with too many transactions for a [`Graph`](super::edges::Graph). It is not searched again: each step of the engine's
//! cycle gets the reads and writes that show it.
//!
//! Complexity: one pass over the steps on each key of the cycle, and a look-up for each edge.

use super::edges::{Key, Read, last_write, place};
use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};
use tribunal_checker::history::OpId;
use tribunal_checker::limits::ask;
use tribunal_claims::{Access, Dependency, Edge, Evidence, Transactions, VersionOrder};
use tribunal_transactions::certificate::{Because, Step, Why};
use tribunal_transactions::history::{Action, TransactionOutcome};

/// The evidence of a cycle, and the reads that show the commits in it. `None` if it rests on an order of versions that only a
/// distinction of cases could show.
pub(super) fn proof(numbered: &Transactions, steps: &[Step]) -> Option<(Evidence, Vec<Access>)> {
    let keys = (0..numbered.history.keys()).map(|_| OnceCell::new()).collect();
    let observed = Observed { numbered, keys };

    let evidence = Evidence::Cycle(observed.path(steps).or_else(|| observed.stale_read(steps))?);
    let commits = observed.commits(&evidence);
    Some((evidence, commits))
}

struct Observed<'a> {
    numbered: &'a Transactions,
    keys: Vec<OnceCell<Key>>,
}

impl Observed<'_> {
    /// The edges of a path or a cycle.
    fn path(&self, steps: &[Step]) -> Option<Vec<Edge>> {
        let mut edges = Vec::new();
        for step in steps {
            ask();
            edges.extend(self.step(step)?);
        }
        Some(edges)
    }

    /// One edge, or the path that stands behind an order of versions.
    fn step(&self, step: &Step) -> Option<Vec<Edge>> {
        let (from, to) = (self.number(step.from)?, self.number(step.to)?);

        let why = match step.why {
            Why::Session => Dependency::Session,
            Why::RealTime => Dependency::RealTime,
            Why::Reads => self.reads_from(step.key?, from, to)?,
            Why::Replaces => self.misses(step, from, to)?,
            Why::Version => match self.order(step, from, to)? {
                VersionOrder::Path(path) => return Some(path),
                order => {
                    let (earlier, later) = (self.version(step.key?, from)?, self.version(step.key?, to)?);
                    Dependency::Ww { earlier, later, order }
                }
            },
        };
        Some(vec![self.edge(from, to, why)])
    }

    /// The engine may order two versions because a reader saw the first and returned the second. If the rest of its cycle shows the
    /// opposite order, that reader has missed the first.
    fn stale_read(&self, steps: &[Step]) -> Option<Vec<Edge>> {
        let (at, reader, way) = steps.iter().enumerate().find_map(|(at, step)| match &step.because {
            Some(Because::Overwritten { reader, way, .. }) => Some((at, *reader, way)),
            _ => None,
        })?;
        let (key, reader) = (steps[at].key?, self.number(reader)?);
        let (seen, returned) = (self.number(steps[at].from)?, self.number(steps[at].to)?);

        let read = self.reads(key, reader).find(|read| read.source == Some(returned))?;
        let missed = Dependency::Rw {
            read: self.access(read),
            source: Some(self.version(key, returned)?),
            write: self.version(key, seen)?,
            order: VersionOrder::Path([self.path(&steps[at + 1..])?, self.path(&steps[..at])?].concat()),
        };

        let mut edges = self.path(way)?;
        edges.push(self.edge(reader, seen, missed));
        Some(edges)
    }

    fn reads_from(&self, key: u32, writer: u32, reader: u32) -> Option<Dependency> {
        let read = self.reads(key, reader).find(|read| read.source == Some(writer))?;
        Some(Dependency::Wr { write: self.version(key, writer)?, read: self.access(read) })
    }

    fn misses(&self, step: &Step, reader: u32, writer: u32) -> Option<Dependency> {
        let key = step.key?;
        let write = self.version(key, writer)?;

        self.reads(key, reader).find_map(|read| {
            let (source, order) = match read.source {
                _ if read.op.action == Action::ReadList => {
                    let lacks_it = place(&self.numbered.history, read.op, writer).is_none();
                    (None, lacks_it.then(|| VersionOrder::List(self.access(read)))?)
                }
                None => (None, VersionOrder::Initial),
                Some(source) => (Some(self.version(key, source)?), self.order(step, source, writer)?),
            };
            Some(Dependency::Rw { read: self.access(read), source, write, order })
        })
    }

    /// What shows that the version of `earlier` comes before that of `later`, on the key of a step.
    fn order(&self, step: &Step, earlier: u32, later: u32) -> Option<VersionOrder> {
        let key = step.key?;
        Some(match step.because.as_ref()? {
            Because::Recorded => VersionOrder::Recorded,
            Because::List => {
                let length = |read: &&Read| self.numbered.history.list(read.op).len();
                VersionOrder::List(self.access(self.key(key).reads.iter().max_by_key(length)?))
            }
            Because::Update | Because::First => VersionOrder::Path(self.updates(key, earlier, later)?),
            Because::Way(way) => VersionOrder::Path(self.path(way)?),
            Because::Overwritten { .. } => return None,
        })
    }

    /// The edges from one writer of a key to another, through transactions that each read the version before their own.
    fn updates(&self, key: u32, first: u32, last: u32) -> Option<Vec<Edge>> {
        let (mut edges, mut reader) = (Vec::new(), last);

        // Updates may form a cycle of their own.
        for _ in self.numbered.touching(key) {
            let writer = self.reads(key, reader).next()?.source?;
            edges.push(self.edge(writer, reader, self.reads_from(key, writer, reader)?));
            if writer == first {
                edges.reverse();
                return Some(edges);
            }
            reader = writer;
        }
        None
    }

    /// For each transaction of unknown outcome, a read of its version.
    fn commits(&self, evidence: &Evidence) -> Vec<Access> {
        let history = &self.numbered.history;
        let named = evidence.operations().into_iter().filter_map(|op| self.numbered.number(op));
        let unknown: Vec<u32> =
            named.filter(|&t| history.outcome(t) == TransactionOutcome::Unknown).collect();

        let writes = unknown.iter().flat_map(|&t| history.ops(t)).filter(|op| op.writes());
        let keys: BTreeSet<u32> = writes.map(|op| op.key).filter(|&key| !history.is_counter(key)).collect();
        let reads = keys.into_iter().flat_map(|key| &self.key(key).reads);
        let shown: HashMap<Option<u32>, &Read> = reads.map(|read| (read.source, read)).collect();

        unknown.iter().filter_map(|&t| Some(self.access(shown.get(&Some(t))?))).collect()
    }

    fn key(&self, key: u32) -> &Key {
        self.keys[key as usize].get_or_init(|| Key::of(self.numbered, key))
    }

    /// The reads of a key by one transaction.
    fn reads(&self, key: u32, reader: u32) -> impl Iterator<Item = &Read> {
        let reads = &self.key(key).reads;
        let first = reads.partition_point(|read| read.transaction < reader);
        reads[first..].iter().take_while(move |read| read.transaction == reader)
    }

    /// The transaction that a step names by its operation.
    fn number(&self, operation: u32) -> Option<u32> {
        self.numbered.number(OpId(operation))
    }

    fn version(&self, key: u32, writer: u32) -> Option<Access> {
        Some(self.numbered.access(writer, last_write(&self.numbered.history, writer, key)?))
    }

    fn access(&self, read: &Read) -> Access {
        self.numbered.access(read.transaction, read.position)
    }

    fn edge(&self, from: u32, to: u32, why: Dependency) -> Edge {
        Edge { from: self.numbered.operation(from), to: self.numbered.operation(to), why }
    }
}
