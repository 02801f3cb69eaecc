//! Checks that each edge of a cycle was observed, by Adya's definitions. Which levels the edges count for is decided in `names`.

use crate::claim::transactions::{Access, Dependency, Edge, Evidence, VersionOrder};
use crate::numbered::Transactions;
use crate::verifier::facts::{Checked, Fault, refuted, require};
use std::collections::BTreeSet;
use tribunal_transactions::history::{Action, History, Op, TransactionOutcome};

/// The condition of a case: a key, and two transactions in the order of their versions.
type Assumption = (u32, u32, u32);

/// What the recorded reads show.
pub(super) struct Observed<'a> {
    numbered: &'a Transactions,
    history: &'a History,
    /// Transactions of unknown outcome that a committed one read from.
    seen: BTreeSet<u32>,
}

impl<'a> Observed<'a> {
    pub(super) fn new(numbered: &'a Transactions, commits: &[Access]) -> Result<Self, Fault> {
        let mut observed = Self { numbered, history: &numbered.history, seen: BTreeSet::new() };
        for &read in commits {
            let shown = observed.writers_shown(read).ok_or_else(|| refuted("a read shows no commit"))?;
            observed.seen.extend(shown);
        }
        Ok(observed)
    }

    /// Checks a cycle, or both sides of a split into cases.
    pub(super) fn evidence(&self, evidence: &Evidence, assumed: &mut Vec<Assumption>) -> Checked {
        match evidence {
            Evidence::Cycle(edges) => {
                let returns =
                    edges.first().zip(edges.last()).is_some_and(|(first, last)| last.to == first.from);
                require(returns && is_path(edges), "the edges form no cycle")?;

                for edge in edges {
                    if self.edge(edge, assumed) != Some(true) {
                        let (kind, from, to) = (edge.why.name(), edge.from, edge.to);
                        return Err(Fault::Refuted(format!(
                            "nothing shows a {kind} edge from operation {from} to {to}"
                        )));
                    }
                }
                Ok(())
            }
            Evidence::Cases { writes, then } => {
                let pair = self.version(writes[0]).zip(self.version(writes[1]));
                let pair = pair.filter(|((a, one), (b, other))| a != b && one == other);
                let ((a, key), (b, _)) =
                    pair.ok_or_else(|| refuted("these are not two versions of one key"))?;

                for (case, assumption) in then.iter().zip([(key, a, b), (key, b, a)]) {
                    assumed.push(assumption);
                    self.evidence(case, assumed)?;
                    assumed.pop();
                }
                Ok(())
            }
            _ => Err(refuted("a case ends in a cycle")),
        }
    }

    fn edge(&self, edge: &Edge, assumed: &[Assumption]) -> Option<bool> {
        let (history, from, to) =
            (self.history, self.numbered.number(edge.from)?, self.numbered.number(edge.to)?);
        if from == to || !self.has_committed(from) || !self.has_committed(to) {
            return Some(false);
        }

        let has_returned = history.outcome(from) == TransactionOutcome::Committed;
        Some(match &edge.why {
            Dependency::Session => has_returned && history.session(from) == history.session(to) && from < to,
            Dependency::RealTime => {
                has_returned && history.is_timed() && history.end(from) < history.start(to)
            }
            Dependency::Wr { write, read } => {
                let (reader, key, source) = self.source(*read)?;
                (reader, source) == (to, Some(from)) && self.version(*write)? == (from, key)
            }
            Dependency::Ww { earlier, later, order } => {
                let (writer, key) = self.version(*earlier)?;
                writer == from
                    && self.version(*later)? == (to, key)
                    && self.is_ordered((key, from, to), order, assumed)?
            }
            Dependency::Rw { read, source, write, order } => {
                let (reader, key, writer) = self.source(*read)?;
                let is_later = match (writer, order) {
                    (_, VersionOrder::List(list)) => {
                        list == read && source.is_none() && self.place(*read, to)?.is_none()
                    }
                    (None, order) => *order == VersionOrder::Initial && source.is_none(),
                    (Some(writer), order) => {
                        self.version((*source)?)? == (writer, key)
                            && writer != to
                            && self.is_ordered((key, writer, to), order, assumed)?
                    }
                };
                reader == from && self.version(*write)? == (to, key) && is_later
            }
        })
    }

    fn is_ordered(&self, pair: Assumption, order: &VersionOrder, assumed: &[Assumption]) -> Option<bool> {
        let (key, earlier, later) = pair;
        Some(match order {
            VersionOrder::Initial => false,
            VersionOrder::Assumed => assumed.contains(&pair),
            VersionOrder::List(read) => {
                let (first, second) = (self.place(*read, earlier)??, self.place(*read, later)?);
                self.read(*read)?.2.key == key && second.is_none_or(|second| first < second)
            }
            VersionOrder::Recorded => self.history.recorded().iter().any(|(of, order)| {
                let place = |t| order.iter().position(|&other| other == t);
                *of == key && place(earlier).zip(place(later)).is_some_and(|(a, b)| a < b)
            }),
            VersionOrder::Path(edges) => {
                let ends =
                    (self.numbered.number(edges.first()?.from)?, self.numbered.number(edges.last()?.to)?);
                let is_plain = |edge: &Edge| edge.why.order().is_none() && self.edge(edge, &[]) == Some(true);
                ends == (earlier, later) && is_path(edges) && edges.iter().all(is_plain)
            }
        })
    }

    fn has_committed(&self, t: u32) -> bool {
        self.history.outcome(t) == TransactionOutcome::Committed || self.seen.contains(&t)
    }

    /// A read of a transaction that committed and returned.
    fn read(&self, access: Access) -> Option<(u32, usize, Op)> {
        let is_read = |&(t, _, op): &(u32, usize, Op)| {
            !op.writes() && self.history.outcome(t) == TransactionOutcome::Committed
        };
        self.numbered.resolve(access).filter(is_read)
    }

    /// The transaction and the key of a write, if it is the last of a committed transaction to a register or a list.
    fn version(&self, write: Access) -> Option<(u32, u32)> {
        let (t, position, op) = self.numbered.resolve(write)?;
        let is_last = self.history.ops(t).iter().rposition(|other| other.key == op.key && other.writes())
            == Some(position);
        (is_last && op.action != Action::Add && self.has_committed(t)).then_some((t, op.key))
    }

    /// The values that a transaction wrote or appended to a key.
    fn written(&self, t: u32, key: u32) -> impl Iterator<Item = u64> {
        self.history.ops(t).iter().filter(move |op| op.key == key && op.writes()).filter_map(|op| op.value())
    }

    /// The reader, the key, and the writer of the version that a read returned, if that is certain. `None`: the initial version.
    fn source(&self, read: Access) -> Option<(u32, u32, Option<u32>)> {
        let (t, position, op) = self.read(read).filter(|read| !self.history.is_counter(read.2.key))?;
        let own = self.history.ops(t)[..position]
            .iter()
            .filter(|other| other.key == op.key && other.writes())
            .count();

        let source = match op.value() {
            None => {
                let list = self.history.list(op);
                match list[..list.len().checked_sub(own)?].last() {
                    Some(&element) => Some(self.numbered.only_writer(op.key, element, t)??),
                    None => None,
                }
            }
            Some(_) if own > 0 => return None,
            Some(value) => {
                let writer = self.numbered.only_writer(op.key, value, t)?;
                (writer.is_none() == (value == self.history.initial(op.key))).then_some(writer)?
            }
        };
        Some((t, op.key, source))
    }

    /// The transactions whose writes a read shows.
    fn writers_shown(&self, read: Access) -> Option<Vec<u32>> {
        let (.., op) = self.read(read)?;
        if op.action != Action::ReadList {
            return Some(vec![self.source(read)?.2?]);
        }
        let is_shown = |&t: &u32| {
            self.history.outcome(t) == TransactionOutcome::Unknown
                && matches!(self.place(read, t), Some(Some(_)))
        };
        Some(self.numbered.touching(op.key).iter().copied().filter(is_shown).collect())
    }

    /// Where a list first has an element of a transaction that appended to it.
    fn place(&self, read: Access, writer: u32) -> Option<Option<usize>> {
        let (.., op) = self.read(read).filter(|read| read.2.action == Action::ReadList)?;
        let own: Vec<u64> = self.written(writer, op.key).collect();
        (!own.is_empty()).then(|| self.history.list(op).iter().position(|element| own.contains(element)))
    }
}

fn is_path(edges: &[Edge]) -> bool {
    edges.windows(2).all(|two| two[0].to == two[1].from)
}
