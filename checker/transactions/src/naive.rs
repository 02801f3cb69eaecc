//! The definitions by enumeration: every choice of outcomes, commit order and sources, and the least visible sets.
//!
//! Nothing here is fast. It shares only the types of histories and levels with the engine and the verifier.
//! Exponential: for a handful of transactions.

mod places;

use crate::history::{Action, History, Op, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use places::{first, has, one};

/// The maximum number of transactions that are enumerated.
pub const MOST: usize = 9;

/// Where a read got its value from: a transaction, or the initial version.
type Source = Option<usize>;

/// An external read.
struct Read {
    reader: usize,
    at: usize,
    op: Op,
    /// It follows an own append or addition, so its source is the last writer before its transaction.
    is_updated: bool,
}

/// The levels among `levels` that a history satisfies.
///
/// # Panics
/// If it has more than [`MOST`] transactions.
#[must_use]
pub fn satisfied(history: &History, levels: &[Level]) -> Vec<Level> {
    assert!(history.len() <= MOST, "{} transactions are too many to enumerate", history.len());
    if let Some(&key) = history.free().first() {
        let holds = beginnings(history, key).into_iter().flat_map(|value| {
            let begun = history.clone().beginning([(key, value)]);
            satisfied(&begun, levels)
        });
        let holds: Vec<Level> = holds.collect();
        return levels.iter().copied().filter(|level| holds.contains(level)).collect();
    }
    let mut search = Search { history, levels, holds: vec![false; levels.len()] };
    let all = history.transactions().map(|t| t as usize);
    let unknown: Vec<usize> =
        all.clone().filter(|&t| search.outcome(t) == TransactionOutcome::Unknown).collect();
    for choice in 0_u32..1 << unknown.len() {
        let chosen = |t: &usize| match search.outcome(*t) {
            TransactionOutcome::Committed => true,
            TransactionOutcome::Aborted => false,
            TransactionOutcome::Unknown => {
                unknown.iter().position(|u| u == t).is_some_and(|at| has(choice, at))
            }
        };
        let committed: Vec<usize> = all.clone().filter(chosen).collect();
        search.permute(&mut Vec::new(), &committed);
    }
    levels.iter().zip(&search.holds).filter(|(_, holds)| **holds).map(|(&level, _)| level).collect()
}

/// The possible initial values of a counter: the result of a read, minus the additions of some other transactions.
fn beginnings(history: &History, key: u32) -> Vec<u64> {
    let committed = history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed);
    let read = |t: u32| {
        let ops = history.ops(t);
        let at = ops.iter().position(|op| op.key == key && !op.writes())?;
        let own = ops[..at].iter().filter(|op| op.key == key).filter_map(|op| op.value());
        Some((t, own.fold(ops[at].value()?, u64::wrapping_sub)))
    };
    let Some((reader, value)) = committed.clone().find_map(read) else { return vec![0] };
    let added =
        history.transactions().filter(|&t| t != reader && history.outcome(t) != TransactionOutcome::Aborted);
    let added = added.map(|t| {
        let ops = history.ops(t).iter().filter(|op| op.key == key && op.writes());
        ops.filter_map(|op| op.value()).fold(0, u64::wrapping_add)
    });
    let mut values = vec![value];
    for sum in added {
        values.extend(values.clone().into_iter().map(|value| value.wrapping_sub(sum)));
        values.sort_unstable();
        values.dedup();
    }
    values
}

struct Search<'a> {
    history: &'a History,
    levels: &'a [Level],
    holds: Vec<bool>,
}

impl Search<'_> {
    fn outcome(&self, t: usize) -> TransactionOutcome {
        self.history.outcome(t as u32)
    }

    fn ops(&self, t: usize) -> &[Op] {
        self.history.ops(t as u32)
    }

    /// Whether one transaction comes before another in the order that a strength adds.
    fn before(&self, strength: Strength, a: usize, b: usize) -> bool {
        let (history, x, y) = (self.history, a as u32, b as u32);
        if strength == Strength::Free || self.outcome(a) == TransactionOutcome::Unknown {
            return false;
        }
        let session = history.session(x) == history.session(y) && a < b;
        let time = history.is_timed() && history.end(x) < history.start(y);
        session || strength == Strength::RealTime && time
    }

    fn permute(&mut self, order: &mut Vec<usize>, committed: &[usize]) {
        if order.len() == committed.len() {
            self.judge(order);
            return;
        }
        for &next in committed {
            if !order.contains(&next) && !self.holds.iter().all(|&holds| holds) {
                order.push(next);
                self.permute(order, committed);
                order.pop();
            }
        }
    }

    /// Which levels a commit order satisfies.
    fn judge(&mut self, order: &[usize]) {
        let place = |t: usize| order.iter().position(|&other| other == t);
        for (_, versions) in self.history.recorded() {
            let places: Vec<usize> = versions.iter().filter_map(|&t| place(t as usize)).collect();
            if !places.is_sorted() {
                return;
            }
        }
        let extends = [Strength::Free, Strength::Session, Strength::RealTime].map(|strength| {
            (0..order.len()).all(|j| (0..j).all(|i| !self.before(strength, order[j], order[i])))
        });
        let open = |search: &Self, level: usize| {
            !search.holds[level] && extends[search.levels[level].strength() as usize]
        };
        let uncommitted = (0..order.len()).all(|at| self.uncommitted(order, at))
            && (0..self.history.keys()).all(|key| self.unseen_last(order, key));
        for level in 0..self.levels.len() {
            if self.levels[level].isolation() == Isolation::ReadUncommitted && open(self, level) {
                self.holds[level] = uncommitted;
            }
        }
        let Some(reads) = self.external(order) else { return };
        self.assign(order, &reads, &mut Vec::new(), &open);
    }

    /// Read uncommitted: own writes are read back, every other value was written by some transaction, and the elements of lists
    /// follow the commit order.
    fn uncommitted(&self, order: &[usize], at: usize) -> bool {
        let reader = order[at];
        if self.outcome(reader) != TransactionOutcome::Committed {
            return true;
        }
        let ops = self.ops(reader);
        let writer = |key: u32, value: u64| {
            self.history.transactions().map(|t| t as usize).find_map(|t| {
                let writes = |op: &Op| op.key == key && op.writes() && op.value() == Some(value);
                (t != reader).then(|| self.ops(t).iter().position(writes)).flatten().map(|place| (t, place))
            })
        };
        ops.iter().enumerate().all(|(now, op)| {
            let own: Vec<u64> = ops[..now]
                .iter()
                .filter(|other| other.key == op.key && other.writes())
                .filter_map(|op| op.value())
                .collect();
            match op.action {
                Action::Write | Action::Append | Action::Add => true,
                // Any sum may have been there at some moment.
                _ if self.history.is_counter(op.key) => true,
                Action::Read | Action::ReadByCursor | Action::Miss => match own.last() {
                    Some(&last) => op.value() == Some(last),
                    None => op.value().is_some_and(|value| {
                        value == self.history.initial(op.key) || writer(op.key, value).is_some()
                    }),
                },
                Action::ReadList => {
                    let list = self.history.list(*op);
                    let Some(others) = list.strip_suffix(&own[..]) else { return false };
                    // Each element appears once, and was appended by another transaction.
                    if (1..list.len()).any(|i| list[..i].contains(&list[i])) {
                        return false;
                    }
                    let Some(writers) = others.iter().map(|&e| writer(op.key, e)).collect::<Option<Vec<_>>>()
                    else {
                        return false;
                    };
                    let mut places: Vec<(usize, usize)> = writers
                        .iter()
                        .filter_map(|&(t, place)| Some((order.iter().position(|&o| o == t)?, place)))
                        .collect();
                    if !own.is_empty() {
                        places.push((at, 0));
                    }
                    places.is_sorted()
                }
            }
        })
    }

    /// Also for read uncommitted: if all reads of a list are prefixes of the longest one, writers whose appends were not seen
    /// come after those whose appends were seen.
    fn unseen_last(&self, order: &[usize], key: u32) -> bool {
        let ops = order
            .iter()
            .filter(|&&t| self.outcome(t) == TransactionOutcome::Committed)
            .flat_map(|&t| self.ops(t));
        let reads = ops.filter(|op| op.key == key && op.action == Action::ReadList);
        let reads: Vec<&[u64]> = reads.map(|&op| self.history.list(op)).collect();
        let longest = reads.iter().copied().max_by_key(|list| list.len()).unwrap_or_default();
        if !reads.iter().all(|list| longest.starts_with(list)) {
            return true;
        }
        let appends = |&t: &usize| {
            let appends = |op: &&Op| op.key == key && op.action == Action::Append;
            let all: Vec<Option<u64>> = self.ops(t).iter().filter(appends).map(|op| op.value()).collect();
            (!all.is_empty() && self.outcome(t) == TransactionOutcome::Committed).then_some(all)
        };
        let seen = order
            .iter()
            .filter_map(appends)
            .map(|all| all.iter().any(|element| element.is_some_and(|element| longest.contains(&element))));
        seen.is_sorted_by(|before, after| before >= after)
    }

    /// The state of a list after the transactions in `order`.
    fn state(&self, order: &[usize], key: u32) -> Vec<u64> {
        let ops = order.iter().flat_map(|&t| self.ops(t));
        ops.filter(|op| op.key == key && op.action == Action::Append).filter_map(|op| op.value()).collect()
    }

    /// The value of a counter after the transactions in `order`.
    fn sum(&self, order: &[usize], key: u32) -> u64 {
        let ops = order.iter().flat_map(|&t| self.ops(t));
        let added = ops.filter(|op| op.key == key && op.action == Action::Add).filter_map(|op| op.value());
        added.fold(self.history.initial(key), u64::wrapping_add)
    }

    /// The external reads; `None` if an internal one is wrong.
    fn external(&self, order: &[usize]) -> Option<Vec<Read>> {
        let mut reads = Vec::new();
        for (place, &reader) in order.iter().enumerate() {
            if self.outcome(reader) != TransactionOutcome::Committed {
                continue;
            }
            let ops = self.ops(reader);
            for (at, &op) in ops.iter().enumerate().filter(|(_, op)| !op.writes()) {
                let own: Vec<u64> = ops[..at]
                    .iter()
                    .filter(|other| other.key == op.key && other.writes())
                    .filter_map(|op| op.value())
                    .collect();
                if own.is_empty() || op.action == Action::ReadList || self.history.is_counter(op.key) {
                    reads.push(Read { reader, at, op, is_updated: !own.is_empty() });
                }
                if own.is_empty() {
                    continue;
                }
                if self.history.is_counter(op.key) {
                    let expected =
                        own.iter().fold(self.sum(&order[..place], op.key), |sum, &a| sum.wrapping_add(a));
                    if op.value() != Some(expected) {
                        return None;
                    }
                } else if op.action == Action::ReadList {
                    let mut expected = self.state(&order[..place], op.key);
                    expected.extend(&own);
                    if self.history.list(op) != expected {
                        return None;
                    }
                } else if op.value() != own.last().copied() {
                    return None;
                }
            }
        }
        Some(reads)
    }

    /// Whether the version that a source installed is what was read.
    fn installed(&self, order: &[usize], source: Source, op: Op) -> bool {
        let writes = |other: &&Op| other.key == op.key && other.writes();
        match (op.action, source) {
            (Action::ReadList, None) => self.history.list(op).is_empty(),
            (Action::ReadList, Some(at)) => {
                self.ops(order[at]).iter().any(|other| writes(&other))
                    && self.history.list(op) == self.state(&order[..=at], op.key)
            }
            (_, None) => op.value() == Some(self.history.initial(op.key)),
            (_, Some(at)) if self.history.is_counter(op.key) => {
                self.ops(order[at]).iter().any(|other| writes(&other))
                    && op.value() == Some(self.sum(&order[..=at], op.key))
            }
            (_, Some(at)) => {
                let last = self.ops(order[at]).iter().rev().find(writes);
                last.is_some_and(|last| last.value() == op.value())
            }
        }
    }

    /// Tries every source of every read. Sources are places in the order.
    fn assign(
        &mut self,
        order: &[usize],
        reads: &[Read],
        sources: &mut Vec<Source>,
        open: &dyn Fn(&Self, usize) -> bool,
    ) {
        let Some(read) = reads.get(sources.len()) else {
            for level in 0..self.levels.len() {
                if self.levels[level].isolation() != Isolation::ReadUncommitted && open(self, level) {
                    self.holds[level] = self.accepts(self.levels[level], order, reads, sources);
                }
            }
            return;
        };
        let reader = order.iter().position(|&t| t == read.reader).unwrap_or(0);
        let writes = |&at: &usize| self.ops(order[at]).iter().any(|op| op.key == read.op.key && op.writes());
        let last = (0..reader).rfind(writes);
        for source in std::iter::once(None).chain((0..reader).map(Some)) {
            if if read.is_updated { source == last } else { self.installed(order, source, read.op) } {
                sources.push(source);
                self.assign(order, reads, sources, open);
                sources.pop();
            }
        }
    }

    /// Whether the least visible sets explain all reads.
    fn accepts(&self, level: Level, order: &[usize], reads: &[Read], sources: &[Source]) -> bool {
        let writes = |at: usize, key: u32| self.ops(order[at]).iter().any(|op| op.key == key && op.writes());
        let isolation = level.isolation();
        let mut visible = vec![0_u32; order.len()];
        for (at, &reader) in order.iter().enumerate() {
            let mine = || reads.iter().zip(sources).filter(|(read, _)| read.reader == reader);
            let earlier = (0..at)
                .fold(0, |set, i| set | one(self.before(level.strength(), order[i], reader).then_some(i)));
            let rivals = (0..at).fold(0, |set, i| {
                let rival = self.ops(reader).iter().any(|op| op.writes() && writes(i, op.key));
                set | one(rival.then_some(i))
            });
            let all = mine().fold(0, |set, (_, source)| set | one(*source));
            let closed =
                |set: u32| (0..at).fold(set, |sum, i| if has(set, i) { sum | visible[i] } else { sum });
            let prefix = |set: u32| first(set.view_bits::<Lsb0>().last_one().map_or(0, |last| last + 1));
            let set = match isolation {
                Isolation::ReadUncommitted | Isolation::ReadCommitted | Isolation::MonotonicAtomicView => 0,
                Isolation::CursorStability => {
                    let kept = mine().all(|(read, source)| {
                        let updates =
                            self.ops(reader)[read.at..].iter().any(|op| op.key == read.op.key && op.writes());
                        let from = source.map_or(0, |source| source + 1);
                        read.op.action != Action::ReadByCursor
                            || !updates
                            || !(from..at).any(|between| writes(between, read.op.key))
                    });
                    if !kept {
                        return false;
                    }
                    0
                }
                Isolation::ReadAtomic => all | earlier,
                Isolation::TransactionalCausal => closed(all | earlier),
                Isolation::ParallelSnapshot => closed(all | earlier | rivals),
                Isolation::PrefixConsistency => prefix(all | earlier),
                Isolation::Snapshot => prefix(all | earlier | rivals),
                Isolation::GeneralizedSnapshot => prefix(all | rivals),
                Isolation::RepeatableRead | Isolation::Serializable => first(at),
            };
            visible[at] = set;
            let mut seen = set;
            for (read, source) in mine() {
                match isolation {
                    Isolation::ReadCommitted | Isolation::CursorStability => continue,
                    // A miss of a table scan constrains nothing.
                    Isolation::RepeatableRead if read.op.action == Action::Miss => continue,
                    Isolation::MonotonicAtomicView => seen |= one(*source),
                    _ => {}
                }
                let last = (0..at).rev().find(|&i| has(seen, i) && writes(i, read.op.key));
                if last != *source {
                    return false;
                }
            }
        }
        true
    }
}
