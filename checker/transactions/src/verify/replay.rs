//! Checks a witness's commit order, and that each read returned the version that its source installed.

use super::{Fault, refuted};
use crate::certificate::Witness;
use crate::history::{Action, History, NEVER, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use rustc_hash::{FxHashMap, FxHashSet};

/// A read. Transactions are given by their places in the commit order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Read {
    pub reader: u32,
    /// Its place among the reader's operations.
    pub at: u32,
    pub key: u32,
    /// `None`: the initial version.
    pub source: Option<u32>,
}

pub(super) struct Replay<'a> {
    pub history: &'a History,
    /// The transactions in commit order.
    pub order: &'a [u32],
    /// For each transaction its place; `None` where it aborted.
    pub place: Vec<Option<u32>>,
    /// By reader, in the order of their operations.
    pub reads: Vec<Read>,
}

impl<'a> Replay<'a> {
    pub(super) fn new(history: &'a History, level: Level, witness: &'a Witness) -> Result<Self, Fault> {
        let mut place = vec![None; history.len()];
        for (at, &transaction) in (0..).zip(&witness.commit_order) {
            match place.get_mut(transaction as usize) {
                Some(slot @ None) if history.outcome(transaction) != TransactionOutcome::Aborted => {
                    *slot = Some(at);
                }
                _ => return refuted(format!("transaction {transaction} cannot commit here")),
            }
        }
        let left_out =
            |&t: &u32| history.outcome(t) == TransactionOutcome::Committed && place[t as usize].is_none();
        if let Some(transaction) = history.transactions().find(left_out) {
            return refuted(format!("transaction {transaction} committed, and is not in the order"));
        }
        let replay = Self { history, order: &witness.commit_order, place, reads: Vec::new() };
        replay.base(level.strength())?;
        for (key, order) in history.recorded() {
            if !order.iter().filter_map(|&t| replay.place[t as usize]).is_sorted() {
                return refuted(format!("the order is not that of the recorded versions of key {key}"));
            }
        }
        if level.isolation() == Isolation::ReadUncommitted {
            replay.uncommitted()?;
            return Ok(replay);
        }
        replay.committed(witness)
    }

    /// The commit order extends sessions and real time.
    fn base(&self, strength: Strength) -> Result<(), Fault> {
        let history = self.history;
        let mut latest = i64::MIN;
        let mut last: FxHashMap<u32, u32> = FxHashMap::default();
        for &transaction in self.order {
            let before = |&other: &u32| {
                transaction < other && history.outcome(transaction) == TransactionOutcome::Committed
            };
            if strength >= Strength::Session {
                let last = last.entry(history.session(transaction)).or_insert(transaction);
                if before(last) {
                    return refuted(format!(
                        "transaction {transaction} comes after a later one of its session"
                    ));
                }
                *last = transaction.max(*last);
            }
            if strength == Strength::RealTime && history.is_timed() {
                let end = history.end(transaction);
                if end != NEVER && end < latest {
                    return refuted(format!(
                        "transaction {transaction} ended before one began that it follows"
                    ));
                }
                latest = latest.max(history.start(transaction));
            }
        }
        Ok(())
    }

    /// The initial values of free counters: the result of one read, minus the amounts added by then.
    fn beginnings(&self, witness: &Witness) -> FxHashMap<u32, u64> {
        let mut found: FxHashMap<u32, u64> = FxHashMap::default();
        for key in self.history.free() {
            let ops = |t: u32| self.history.ops(t).iter().filter(move |op| op.key == key);
            let read = witness.reads_from.iter().find_map(|read| {
                // Whether it names a valid transaction is checked later.
                let known = (read.reader as usize) < self.history.len();
                let op =
                    known.then(|| self.history.ops(read.reader).get(read.position as usize)).flatten()?;
                (op.key == key && !op.writes()).then_some((read.source, op.value()?))
            });
            let Some((source, value)) = read else {
                found.extend(self.beginning_by_update(key).map(|value| (key, value)));
                continue;
            };
            let until = source.and_then(|source| self.place.get(source as usize).copied().flatten());
            let before = until.map_or(&[][..], |until| &self.order[..=until as usize]);
            let added =
                before.iter().flat_map(|&t| ops(t)).filter(|op| op.writes()).filter_map(|op| op.value());
            found.insert(key, added.fold(value, u64::wrapping_sub));
        }
        found
    }

    /// The initial value of a counter that is read only after own additions. Such a read includes all earlier additions.
    fn beginning_by_update(&self, key: u32) -> Option<u64> {
        let mut added = 0_u64;
        for &transaction in self.order {
            for op in self.history.ops(transaction).iter().filter(|op| op.key == key) {
                if op.writes() {
                    added = added.wrapping_add(op.value()?);
                } else if self.history.outcome(transaction) == TransactionOutcome::Committed {
                    return Some(op.value()?.wrapping_sub(added));
                }
            }
        }
        None
    }

    /// Every read of a known outcome returned what its source had installed, and the source comes before it.
    fn committed(mut self, witness: &Witness) -> Result<Self, Fault> {
        let history = self.history;
        let mut given: Vec<_> =
            witness.reads_from.iter().map(|read| (read.reader, read.position, read.source)).collect();
        given.sort_unstable();
        let mut given = given.into_iter().peekable();
        // The value of each key. For a list: all its elements so far, and their number after each transaction.
        let mut registers: FxHashMap<(u32, u32), u64> = FxHashMap::default();
        let mut lists: FxHashMap<u32, Vec<u64>> = FxHashMap::default();
        let mut lengths: FxHashMap<(u32, u32), (usize, usize)> = FxHashMap::default();
        // The value of each counter, and its value before and after each transaction.
        let free = self.beginnings(witness);
        let initial = |key: u32| free.get(&key).copied().unwrap_or_else(|| history.initial(key));
        let mut counters: FxHashMap<u32, u64> = FxHashMap::default();
        let mut sums: FxHashMap<(u32, u32), (u64, u64)> = FxHashMap::default();
        // The last transaction that updated each list and counter, and for each update the transaction before it.
        let mut last: Vec<Option<u32>> = vec![None; history.keys() as usize];
        let mut updated: FxHashMap<(u32, u32), Option<u32>> = FxHashMap::default();
        for &transaction in self.order {
            for op in history.ops(transaction) {
                if matches!(op.action, Action::Append | Action::Add) {
                    let before = last[op.key as usize].replace(transaction);
                    updated.entry((op.key, transaction)).or_insert(before);
                }
                match op.action {
                    Action::Write => {
                        registers.insert((op.key, transaction), op.value().unwrap_or(0));
                    }
                    Action::Append => {
                        let list = lists.entry(op.key).or_default();
                        let length = lengths.entry((op.key, transaction)).or_insert((list.len(), 0));
                        list.push(op.value().unwrap_or(0));
                        length.1 = list.len();
                    }
                    Action::Add => {
                        let sum = counters.entry(op.key).or_insert_with(|| initial(op.key));
                        let found = sums.entry((op.key, transaction)).or_insert((*sum, *sum));
                        *sum = sum.wrapping_add(op.value().unwrap_or(0));
                        found.1 = *sum;
                    }
                    _ => {}
                }
            }
        }
        // The longest list of a key holds all others that are its prefixes, so it is compared once.
        let mut longest: FxHashMap<u32, bool> = FxHashMap::default();
        let mut own: FxHashMap<u32, (u64, usize)> = FxHashMap::default();
        for transaction in
            history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed)
        {
            let reader = self.place[transaction as usize].unwrap_or(0);
            own.clear();
            for (at, op) in (0..).zip(history.ops(transaction)) {
                let wrong = || {
                    refuted(format!(
                        "operation {at} of transaction {transaction} did not read what its source left"
                    ))
                };
                if op.writes() {
                    let own = own.entry(op.key).or_default();
                    let value = op.value().unwrap_or(0);
                    let before = if op.action == Action::Add { own.0 } else { 0 };
                    *own = (before.wrapping_add(value), own.1 + 1);
                    continue;
                }
                let mine = own.get(&op.key);
                // A read after an own update shows the version that was updated. The witness need not name it.
                let update = mine.and_then(|_| updated.get(&(op.key, transaction)).copied());
                let source = if let Some(source) = update {
                    given.next_if_eq(&(transaction, at, source));
                    source
                } else if mine.is_none() {
                    let Some((by, position, source)) = given.next() else {
                        return refuted("a read has no source");
                    };
                    if (by, position) != (transaction, at) {
                        return refuted(format!(
                            "operation {at} of transaction {transaction} has no source, or several"
                        ));
                    }
                    if let Some(source) = source {
                        let before = self.place.get(source as usize).copied().flatten();
                        if before.is_none_or(|before| before >= reader) {
                            return refuted(format!(
                                "transaction {transaction} reads from {source}, which is not before it"
                            ));
                        }
                    }
                    source
                } else {
                    None
                };
                if op.action == Action::ReadList {
                    let list = history.list(*op);
                    let all = lists.get(&op.key).map_or(&[][..], Vec::as_slice);
                    let right = if History::prefix(*op).is_some() {
                        let longest =
                            longest.entry(op.key).or_insert_with(|| all.starts_with(history.longest(op.key)));
                        *longest || all.starts_with(list)
                    } else {
                        all.starts_with(list)
                    };
                    let length = match (mine, source) {
                        (Some((_, count)), _) => {
                            lengths.get(&(op.key, transaction)).map(|length| length.0 + count)
                        }
                        (None, Some(source)) => lengths.get(&(op.key, source)).map(|length| length.1),
                        (None, None) => Some(0),
                    };
                    if !right || length != Some(list.len()) {
                        return wrong();
                    }
                } else {
                    let sum = |transaction| sums.get(&(op.key, transaction));
                    let left = match (mine, source) {
                        (Some((added, _)), _) if history.is_counter(op.key) => {
                            sum(transaction).map(|found| found.0.wrapping_add(*added))
                        }
                        (None, Some(source)) if history.is_counter(op.key) => {
                            sum(source).map(|found| found.1)
                        }
                        (Some((value, _)), _) => Some(*value),
                        (None, Some(source)) => registers.get(&(op.key, source)).copied(),
                        (None, None) => Some(initial(op.key)),
                    };
                    if op.value() != left {
                        return wrong();
                    }
                }
                if mine.is_none() || update.is_some() {
                    let source = source.and_then(|source| self.place[source as usize]);
                    self.reads.push(Read { reader, at, key: op.key, source });
                }
            }
        }
        if given.next().is_some() {
            refuted("a source is given for something that is no read from others")
        } else {
            Ok(self)
        }
    }

    /// Read uncommitted: own writes are read back, every other value was written, and lists follow the commit order.
    fn uncommitted(&self) -> Result<(), Fault> {
        let history = self.history;
        let mut writers: FxHashMap<(u32, u64), (u32, u32, bool)> = FxHashMap::default();
        for transaction in history.transactions() {
            for (at, op) in (0..).zip(history.ops(transaction)).filter(|(_, op)| op.writes()) {
                let entry =
                    writers.entry((op.key, op.value().unwrap_or(0))).or_insert((transaction, at, false));
                // Whether others wrote the value, too.
                entry.2 |= entry.0 != transaction;
            }
        }
        let by_other = |key: u32, value: u64, reader: u32| {
            writers.get(&(key, value)).is_some_and(|&(writer, _, several)| writer != reader || several)
        };
        for reader in history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed)
        {
            let ops = history.ops(reader);
            for (at, op) in ops.iter().enumerate().filter(|(_, op)| !op.writes()) {
                let own: Vec<u64> = ops[..at]
                    .iter()
                    .filter(|o| o.key == op.key && o.writes())
                    .filter_map(|o| o.value())
                    .collect();
                let list = history.list(*op);
                let right = if op.action == Action::ReadList {
                    let mut places = Vec::new();
                    let mut seen = rustc_hash::FxHashSet::default();
                    let once = list.iter().all(|&element| seen.insert(element));
                    let others = &list[..list.len() - own.len().min(list.len())];
                    for &element in others {
                        let Some(&(writer, at, _)) = writers.get(&(op.key, element)) else { continue };
                        places.extend(self.place[writer as usize].map(|place| (place, at)));
                    }
                    if !own.is_empty() {
                        places.extend(self.place[reader as usize].map(|place| (place, 0)));
                    }
                    once && list.ends_with(&own)
                        && others.iter().all(|&element| by_other(op.key, element, reader))
                        && places.is_sorted()
                } else if history.is_counter(op.key) {
                    // Any sum may have been there at some moment.
                    true
                } else {
                    op.value().is_some_and(|value| match own.last() {
                        Some(&last) => last == value,
                        None => value == history.initial(op.key) || by_other(op.key, value, reader),
                    })
                };
                if !right {
                    return refuted(format!(
                        "operation {at} of transaction {reader} does not stand in the order"
                    ));
                }
            }
        }
        self.unseen_last()
    }

    /// If all reads of a list are prefixes of the longest one, unseen writers of the list come after the writers that were seen.
    fn unseen_last(&self) -> Result<(), Fault> {
        let history = self.history;
        let committed =
            || history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed);
        // For each list the longest read, and whether there are others.
        let mut longest: FxHashMap<u32, (&[u64], bool)> = FxHashMap::default();
        for op in committed().flat_map(|t| history.ops(t)).filter(|op| op.action == Action::ReadList) {
            let (list, (known, agree)) = (history.list(*op), longest.entry(op.key).or_insert((&[], true)));
            *agree &= list.starts_with(known) || known.starts_with(list);
            if list.len() > known.len() {
                *known = list;
            }
        }
        let seen: FxHashSet<(u32, u64)> = longest
            .iter()
            .flat_map(|(&key, (list, _))| list.iter().map(move |&element| (key, element)))
            .collect();
        // For each list: the last place of a writer that was seen, and the first place of a writer that was not.
        let mut places: FxHashMap<u32, (u32, u32)> = FxHashMap::default();
        for transaction in committed() {
            let Some(place) = self.place[transaction as usize] else { continue };
            let appends = || history.ops(transaction).iter().filter(|op| op.action == Action::Append);
            let is_seen =
                |op: &crate::history::Op| op.value().is_some_and(|element| seen.contains(&(op.key, element)));
            for op in appends().filter(|op| longest.get(&op.key).is_some_and(|(_, agree)| *agree)) {
                let (last, first) = places.entry(op.key).or_insert((0, u32::MAX));
                if appends().any(|other| other.key == op.key && is_seen(other)) {
                    *last = place.max(*last);
                } else {
                    *first = place.min(*first);
                }
            }
        }
        match places.iter().find(|(_, (last, first))| first < last) {
            Some((key, _)) => {
                refuted(format!("an element that nobody saw in list {key} stands before others"))
            }
            None => Ok(()),
        }
    }
}
