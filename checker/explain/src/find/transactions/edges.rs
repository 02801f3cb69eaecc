//! The dependencies among a few transactions that their reads show, and those that depend on an order of versions that nothing shows.

use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::OpId;
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_claims::{Access, Dependency, Edge, Transactions, VersionOrder};
use tribunal_transactions::history::{Action, History, Op, TransactionOutcome};

/// The most transactions of a graph. A set of them is one word.
pub(super) const NODES: usize = 48;

/// A history with at most this many transactions is searched as a whole.
const SMALL: usize = 14;

/// The most keys whose reads are followed.
const KEYS: usize = 64;

/// The most edges that show an order of two versions.
const PATH: usize = 3;

/// An edge between two nodes of a graph.
#[derive(Clone)]
pub(super) struct Link {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) edge: Edge,
}

/// Two writes of a key whose order nothing shows, and the edges that each order adds.
pub(super) struct Open {
    pub(super) writes: [Access; 2],
    pub(super) links: [Vec<Link>; 2],
}

/// The edges that count under one level.
pub(super) struct Graph {
    pub(super) level: Level,
    pub(super) nodes: usize,
    pub(super) links: Vec<Link>,
    pub(super) open: Vec<Open>,
    /// For each transaction of unknown outcome, a read that shows its commit.
    pub(super) commits: Vec<(Access, OpId)>,
    /// Each `ww` edge that a list shows by lacking an element, with the same way through the reader of that list.
    pub(super) detours: Vec<(Edge, Vec<Edge>)>,
}

/// A read of a committed transaction, and the writer of its version. `None`: the initial version.
#[derive(Clone, Copy)]
pub(super) struct Read {
    pub(super) transaction: u32,
    pub(super) position: usize,
    pub(super) op: Op,
    pub(super) source: Option<u32>,
}

/// Who wrote and who read one key, in the whole history.
pub(super) struct Key {
    /// The reads whose versions are certain, in the order of their transactions.
    pub(super) reads: Vec<Read>,
}

impl Key {
    pub(super) fn of(numbered: &Transactions, key: u32) -> Self {
        let history = &numbered.history;
        let mut reads = Vec::new();
        for &transaction in
            numbered.touching(key).iter().filter(|&&t| history.outcome(t) == TransactionOutcome::Committed)
        {
            let only_writer = |value: u64| numbered.only_writer(key, value, transaction);

            let mut own = 0;
            for (position, &op) in history.ops(transaction).iter().enumerate().filter(|(_, op)| op.key == key)
            {
                let list = history.list(op);
                let source = match op.value() {
                    _ if op.writes() => None,
                    Some(value) if own == 0 => only_writer(value)
                        .filter(|writer| writer.is_none() == (value == history.initial(key))),
                    None if list.len() == own => Some(None),
                    None if list.len() > own => {
                        only_writer(list[list.len() - own - 1]).filter(Option::is_some)
                    }
                    _ => None,
                };
                reads.extend(source.map(|source| Read { transaction, position, op, source }));
                own += usize::from(op.writes());
            }
        }
        Self { reads }
    }
}

pub(super) fn last_write(history: &History, t: u32, key: u32) -> Option<usize> {
    history.ops(t).iter().rposition(|op| op.key == key && op.writes())
}

/// Where a list first has an element of a transaction.
pub(super) fn place(history: &History, read: Op, writer: u32) -> Option<usize> {
    let own: Vec<u64> = history
        .ops(writer)
        .iter()
        .filter(|op| op.key == read.key && op.writes())
        .filter_map(|op| op.value())
        .collect();
    history.list(read).iter().position(|element| own.contains(element))
}

struct Builder<'a> {
    numbered: &'a Transactions,
    history: &'a History,
    keys: BTreeMap<u32, Key>,
    transactions: Vec<u32>,
    graph: Graph,
}

impl Graph {
    /// The graph of some transactions, and of those whose writes they read.
    ///
    /// # Complexity
    /// One pass over the steps on each of their keys, and O(n² · s) for n nodes with s steps each.
    pub(super) fn around(numbered: &Transactions, named: &[u32], level: Level) -> Self {
        let history = &numbered.history;
        let mut transactions: Vec<u32> = named.iter().copied().take(NODES).collect();
        if history.len() <= SMALL {
            transactions = history.transactions().collect();
        }

        // Written keys come first, because a scan reads all.
        let steps =
            || transactions.iter().flat_map(|&t| history.ops(t)).filter(|op| !history.is_counter(op.key));
        let mut keys = BTreeMap::new();
        for op in steps().filter(|op| op.writes()).chain(steps()) {
            if keys.len() < KEYS {
                keys.entry(op.key).or_insert_with(|| Key::of(numbered, op.key));
            }
        }

        let reads =
            keys.values().flat_map(|key| &key.reads).filter(|read| transactions.contains(&read.transaction));
        let sources: BTreeSet<u32> =
            reads.filter_map(|read| read.source).filter(|t| !transactions.contains(t)).collect();
        transactions.extend(sources);
        transactions.truncate(NODES);

        let graph = Self {
            level,
            nodes: 0,
            links: Vec::new(),
            open: Vec::new(),
            commits: Vec::new(),
            detours: Vec::new(),
        };
        let mut builder = Builder { numbered, history, keys, transactions, graph };
        builder.keep_committed();
        builder.add_plain();
        builder.add_versions();
        builder.graph
    }
}

impl Builder<'_> {
    fn keep_committed(&mut self) {
        let (numbered, history) = (self.numbered, self.history);
        let trusts_reads = self.graph.level.isolation() != Isolation::ReadUncommitted;

        let mut kept = Vec::new();
        for &t in &self.transactions {
            let shows = |read: &&Read| read.source == Some(t) || place(history, read.op, t).is_some();
            let written = self.keys.iter().filter(|(key, _)| last_write(history, t, **key).is_some());
            let witnesses = written.flat_map(|(_, key)| &key.reads).filter(shows);

            match history.outcome(t) {
                TransactionOutcome::Committed => kept.push(t),
                TransactionOutcome::Unknown if trusts_reads => {
                    if let Some(read) =
                        witnesses.min_by_key(|read| !self.transactions.contains(&read.transaction))
                    {
                        self.graph
                            .commits
                            .push((numbered.access(read.transaction, read.position), numbered.operation(t)));
                        kept.push(t);
                    }
                }
                _ => {}
            }
        }

        kept.sort_by_key(|&t| (history.start(t), t));
        self.graph.nodes = kept.len();
        self.transactions = kept;
    }

    fn node(&self, t: u32) -> Option<usize> {
        self.transactions.iter().position(|&other| other == t)
    }

    fn edge(&self, from: u32, to: u32, why: Dependency) -> Edge {
        Edge { from: self.numbered.operation(from), to: self.numbered.operation(to), why }
    }

    fn link(&self, from: u32, to: u32, why: Dependency) -> Option<Link> {
        Some(Link { from: self.node(from)?, to: self.node(to)?, edge: self.edge(from, to, why) })
    }

    fn version(&self, t: u32, key: u32) -> Option<Access> {
        Some(self.numbered.access(t, last_write(self.history, t, key)?))
    }

    fn access(&self, read: &Read) -> Access {
        self.numbered.access(read.transaction, read.position)
    }

    /// The reads of the nodes that give edges under the level.
    fn reads<'a>(&'a self, key: &'a Key) -> impl Iterator<Item = &'a Read> {
        key.reads.iter().filter(|read| {
            let counts = match self.graph.level.isolation() {
                Isolation::ReadUncommitted => false,
                Isolation::RepeatableRead => read.op.action != Action::Miss,
                _ => true,
            };
            counts && self.transactions.contains(&read.transaction)
        })
    }

    /// Adds the edges that need no order of versions: `wr`, session order and real time.
    fn add_plain(&mut self) {
        let (history, level) = (self.history, self.graph.level);
        let mut links = Vec::new();

        for read in self.keys.values().flat_map(|key| self.reads(key)) {
            let link = |writer: u32| {
                self.link(
                    writer,
                    read.transaction,
                    Dependency::Wr { write: self.version(writer, read.op.key)?, read: self.access(read) },
                )
            };
            links.extend(read.source.and_then(link));
        }

        for &from in
            self.transactions.iter().filter(|&&t| history.outcome(t) == TransactionOutcome::Committed)
        {
            for &to in self.transactions.iter().filter(|&&to| to != from) {
                if level.strength() >= Strength::Session
                    && history.session(from) == history.session(to)
                    && from < to
                {
                    links.extend(self.link(from, to, Dependency::Session));
                } else if level.needs_times() && history.is_timed() && history.end(from) < history.start(to) {
                    links.extend(self.link(from, to, Dependency::RealTime));
                }
            }
        }
        self.graph.links = links;
    }

    /// Adds the `ww` and `rw` edges of each key.
    fn add_versions(&mut self) {
        let (mut links, mut open, mut detours) = (Vec::new(), Vec::new(), Vec::new());

        for (&key, uses) in &self.keys {
            let writers: Vec<(u32, Access)> =
                self.transactions.iter().filter_map(|&t| Some((t, self.version(t, key)?))).collect();
            let reads: Vec<&Read> = self.reads(uses).filter(|read| self.may_be_stale(read)).collect();

            for read in &reads {
                for &(writer, write) in writers.iter().filter(|writer| writer.0 != read.transaction) {
                    let order = match read.op.action {
                        Action::ReadList => place(self.history, read.op, writer)
                            .is_none()
                            .then(|| VersionOrder::List(self.access(read))),
                        _ => read.source.is_none().then_some(VersionOrder::Initial),
                    };
                    let why = |order| Dependency::Rw { read: self.access(read), source: None, write, order };
                    links.extend(order.and_then(|order| self.link(read.transaction, writer, why(order))));
                }
            }

            let ordered = |(first, earlier): (u32, Access),
                           (second, later): (u32, Access),
                           order: VersionOrder|
             -> Vec<Link> {
                let stale = reads.iter().filter(|read| {
                    read.source == Some(first)
                        && read.transaction != second
                        && read.op.action != Action::ReadList
                });
                let rw = stale.filter_map(|read| {
                    let why = Dependency::Rw {
                        read: self.access(read),
                        source: Some(earlier),
                        write: later,
                        order: order.clone(),
                    };
                    self.link(read.transaction, second, why)
                });

                // A path is shown as it is, unless the level counts its edges only as an order of versions.
                let is_needed = !matches!(order, VersionOrder::Path(_))
                    || self.graph.level.isolation() == Isolation::GeneralizedSnapshot;
                let ww = self.link(first, second, Dependency::Ww { earlier, later, order: order.clone() });
                rw.chain(ww.filter(|_| is_needed)).collect()
            };

            for (at, &one) in writers.iter().enumerate() {
                for &other in &writers[at + 1..] {
                    let pairs = [(one, other), (other, one)];
                    let orders = pairs.map(|(first, second)| self.order(key, uses, first.0, second.0));
                    if orders.iter().all(Option::is_none) {
                        open.push(Open {
                            writes: [one.1, other.1],
                            links: pairs.map(|(a, b)| ordered(a, b, VersionOrder::Assumed)),
                        });
                    }

                    for ((first, second), order) in pairs.into_iter().zip(orders) {
                        if let Some(VersionOrder::List(read)) = order {
                            detours.extend(self.detour(uses, read, first, second));
                        }
                        links.extend(order.into_iter().flat_map(|order| ordered(first, second, order)));
                    }
                }
            }
        }

        self.graph.links.extend(links);
        (self.graph.open, self.graph.detours) = (open, detours);
    }

    /// Whether the level minds that a read missed a version.
    fn may_be_stale(&self, read: &Read) -> bool {
        match self.graph.level.isolation() {
            Isolation::ReadCommitted => false,
            Isolation::CursorStability => {
                read.op.action == Action::ReadByCursor
                    && last_write(self.history, read.transaction, read.op.key).is_some()
            }
            _ => true,
        }
    }

    /// What shows that the version of `first` comes before that of `second`.
    fn order(&self, key: u32, uses: &Key, first: u32, second: u32) -> Option<VersionOrder> {
        let history = self.history;
        let is_recorded = history.recorded().iter().any(|(of, order)| {
            let place = |t: u32| order.iter().position(|&other| other == t);
            *of == key && place(first).zip(place(second)).is_some_and(|(a, b)| a < b)
        });
        if is_recorded {
            return Some(VersionOrder::Recorded);
        }

        // The lists that end with one of the two are the shortest, and a list with both needs no word about commits.
        let is_near = |read: &&Read| {
            read.op.action == Action::ReadList
                && ([Some(first), Some(second)].contains(&read.source)
                    || self.transactions.contains(&read.transaction))
        };
        let longest = uses.reads.iter().max_by_key(|read| history.list(read.op).len());
        let lists = uses.reads.iter().filter(is_near).chain(longest).filter_map(|read| {
            let (earlier, later) = (place(history, read.op, first)?, place(history, read.op, second));
            let shows = later.is_none_or(|later| earlier < later);
            shows.then(|| {
                (
                    (
                        later.is_none(),
                        !self.transactions.contains(&read.transaction),
                        read.source != Some(first),
                    ),
                    self.access(read),
                )
            })
        });
        lists
            .min()
            .map(|list| VersionOrder::List(list.1))
            .or_else(|| self.path(key, first, second).map(VersionOrder::Path))
    }

    /// The `ww` edge of a list that has the element of `first` and lacks that of `second`, and the way through its reader.
    fn detour(
        &self,
        uses: &Key,
        list: Access,
        (first, earlier): (u32, Access),
        (second, later): (u32, Access),
    ) -> Option<(Edge, Vec<Edge>)> {
        let read = uses.reads.iter().find(|read| self.access(read) == list)?;
        if self.graph.level.isolation() == Isolation::ReadUncommitted
            || place(self.history, read.op, second).is_some()
        {
            return None;
        }
        let order = || VersionOrder::List(list);

        let mut way = Vec::new();
        if read.transaction != first {
            let has_committed = |&t: &u32| {
                self.history.outcome(t) == TransactionOutcome::Committed || self.transactions.contains(&t)
            };
            let source = read.source.filter(has_committed)?;
            let last = self.version(source, read.op.key)?;
            way.extend(
                (source != first).then(|| {
                    self.edge(first, source, Dependency::Ww { earlier, later: last, order: order() })
                }),
            );
            way.push(self.edge(source, read.transaction, Dependency::Wr { write: last, read: list }));
        }
        if read.transaction != second {
            let missed = Dependency::Rw { read: list, source: None, write: later, order: order() };
            way.push(self.edge(read.transaction, second, missed));
        }
        Some((self.edge(first, second, Dependency::Ww { earlier, later, order: order() }), way))
    }

    /// The fewest plain edges from one transaction to another. A read of the key itself says it best.
    fn path(&self, key: u32, first: u32, second: u32) -> Option<Vec<Edge>> {
        let (from, to) = (self.node(first)?, self.node(second)?);
        let is_of_key = |link: &&Link| matches!(link.edge.why, Dependency::Wr { write, .. } if Some(write) == self.version(first, key));
        if let Some(link) =
            self.graph.links.iter().filter(|link| (link.from, link.to) == (from, to)).find(is_of_key)
        {
            return Some(vec![link.edge.clone()]);
        }

        let mut reached: Vec<Option<&Link>> = vec![None; self.graph.nodes];
        let mut frontier = 1_u64 << from;
        for _ in 0..PATH {
            let mut next = 0;
            for link in
                self.graph.links.iter().filter(|link| frontier >> link.from & 1 == 1 && link.to != from)
            {
                if reached[link.to].is_none() {
                    reached[link.to] = Some(link);
                    next |= 1 << link.to;
                }
            }
            frontier = next;
        }

        let back = std::iter::successors(reached[to], |link| reached[link.from]);
        let mut path: Vec<Edge> = back.map(|link| link.edge.clone()).collect();
        path.reverse();
        (!path.is_empty()).then_some(path)
    }
}
