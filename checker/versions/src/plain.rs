//! The store in plain maps, following its definition literally. It is used to verify the checker, and shares nothing with it.

use crate::history::{
    Answer, Condition, Done, End, Entry, Event, History, Key, Outcome, Query, Request, Revision, Step, Value,
    Watch,
};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

/// The data of a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Cell {
    value: Value,
    modified: Revision,
    version: i64,
    lease: i64,
}

/// A change of a key, with its old and its new state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Change {
    key: Key,
    before: Option<Cell>,
    after: Option<Cell>,
}

/// A store.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    pub(crate) revision: Revision,
    /// Everything before this revision is forgotten.
    compacted: Revision,
    now: BTreeMap<Key, Cell>,
    /// All past states of each key.
    past: BTreeMap<Key, Vec<(Revision, Option<Cell>)>>,
    leases: BTreeSet<i64>,
    /// The changes of revision r + 2, by their keys.
    log: Vec<Vec<Change>>,
    /// Whether answers report versions, and whether events report that their key is new.
    tells: (bool, bool),
}

/// A range for maps.
fn bounds(query: Query) -> Option<(Bound<Key>, Bound<Key>)> {
    let start = query.range.start;
    match query.range.end {
        End::Single => Some((Bound::Included(start), Bound::Included(start))),
        End::Before(end) if end <= start => None,
        End::Before(end) => Some((Bound::Included(start), Bound::Excluded(end))),
        End::Open => Some((Bound::Included(start), Bound::Unbounded)),
    }
}

impl Store {
    pub(crate) fn new(history: &History) -> Self {
        let entries = |op| match history.operation(op).outcome {
            Outcome::Answered(_, Answer::Range(entries, _) | Answer::Txn(_, _, entries)) => entries,
            _ => &[],
        };
        let events = || (0..history.watch_count()).flat_map(|watch| history.watch(watch).events);
        let versions = (0..history.len()).any(|op| entries(op).iter().any(|entry| entry.version != 0))
            || events().any(|event| event.previous.is_some_and(|entry| entry.version != 0));
        Self {
            revision: 1,
            compacted: -1,
            now: BTreeMap::new(),
            past: BTreeMap::new(),
            leases: BTreeSet::new(),
            log: Vec::new(),
            tells: (versions, events().any(|event| event.created)),
        }
    }

    /// Runs a request. Returns false if a correct store cannot give this outcome here.
    pub(crate) fn run(&mut self, request: &Request<'_>, outcome: &Outcome<'_>) -> bool {
        let (revision, answer) = match *outcome {
            Outcome::Answered(revision, answer) => (revision, Some(answer)),
            Outcome::Stored(revision) => (revision, None),
            Outcome::Unknown => (None, None),
        };
        let right = match *request {
            Request::Range(query, asked) => self.range(query, asked, answer),
            Request::Txn { conditions, then, otherwise } => {
                let failed = !conditions.iter().all(|condition| match *condition {
                    Condition::Modified(key, at) => self.now.get(&key).map_or(0, |cell| cell.modified) == at,
                    Condition::Version(key, version) => {
                        self.now.get(&key).map_or(0, |cell| cell.version) == version
                    }
                });
                let steps = if failed { otherwise } else { then };
                match answer {
                    Some(Answer::Txn(told, results, entries)) => {
                        told == failed
                            && results.len() == steps.len()
                            && self.txn(steps, Some((results, entries)))
                    }
                    None => self.txn(steps, None),
                    Some(_) => false,
                }
            }
            Request::Grant(lease) => {
                self.leases.insert(lease);
                true
            }
            Request::Revoke(lease) => {
                self.leases.remove(&lease);
                let keys: Vec<Key> = self
                    .now
                    .iter()
                    .filter(|(_, cell)| cell.lease == lease && lease != 0)
                    .map(|(&key, _)| key)
                    .collect();
                self.change(keys.into_iter().map(|key| (key, None)).collect());
                true
            }
            Request::Compact(asked) => {
                let right = match answer {
                    Some(Answer::Compacted) => asked <= self.compacted,
                    Some(Answer::Future) => asked > self.compacted && asked > self.revision,
                    Some(_) => asked > self.compacted && asked <= self.revision,
                    None => true,
                };
                if asked > self.compacted && asked <= self.revision {
                    self.compacted = asked;
                }
                return right;
            }
            Request::Defragment => return true,
        };
        let speaks = !matches!(answer, Some(Answer::Compacted | Answer::Future)) && answer.is_some()
            || revision.is_some();
        right && (!speaks || revision == Some(self.revision))
    }

    fn range(&self, query: Query, asked: Revision, answer: Option<Answer<'_>>) -> bool {
        let now = asked <= 0 || asked == self.revision;
        match answer {
            Some(Answer::Future) => asked > self.revision,
            Some(Answer::Compacted) => !now && asked < self.compacted,
            Some(Answer::Range(entries, count)) if now => {
                self.lists(query, entries, count, &self.at_present(query))
            }
            Some(Answer::Range(entries, count)) => {
                asked <= self.revision
                    && asked >= self.compacted
                    && self.lists(query, entries, count, &self.at(query, asked))
            }
            _ => true,
        }
    }

    fn at_present(&self, query: Query) -> Vec<(Key, Cell)> {
        bounds(query)
            .map_or_else(Vec::new, |bounds| self.now.range(bounds).map(|(&key, &cell)| (key, cell)).collect())
    }

    fn at(&self, query: Query, revision: Revision) -> Vec<(Key, Cell)> {
        let Some(bounds) = bounds(query) else { return Vec::new() };
        let then = |cells: &Vec<(Revision, Option<Cell>)>| {
            cells[..cells.partition_point(|&(at, _)| at <= revision)].last().and_then(|&(_, cell)| cell)
        };
        self.past.range(bounds).filter_map(|(&key, cells)| Some((key, then(cells)?))).collect()
    }

    fn lists(&self, query: Query, entries: &[Entry], count: i64, there: &[(Key, Cell)]) -> bool {
        let limit = if query.limit > 0 { query.limit as usize } else { usize::MAX };
        let same = |(entry, (key, cell)): (&Entry, &(Key, Cell))| {
            entry.key == *key
                && (query.keys_only || entry.value == cell.value)
                && entry.modified == cell.modified
                && (!self.tells.0 || entry.version == cell.version)
        };
        count == there.len() as i64
            && entries.len() == there.len().min(limit)
            && entries.iter().zip(there).all(same)
    }

    fn txn(&mut self, steps: &[Step], answer: Option<(&[Done], &[Entry])>) -> bool {
        let written = steps.iter().filter_map(|step| match step {
            Step::Put { key, .. } | Step::Delete(key) => Some(*key),
            Step::Range(_) => None,
        });
        let before: Vec<(Key, Option<Cell>)> =
            written.map(|key| (key, self.now.get(&key).copied())).collect();
        let mut changes: BTreeMap<Key, Option<Cell>> = BTreeMap::new();
        let (mut right, mut rest) = (true, answer.map_or(&[][..], |answer| answer.1));
        for (place, step) in steps.iter().enumerate() {
            let result = answer.map(|answer| answer.0[place]);
            let own;
            (own, rest) = rest.split_at(result.map_or(0, |result| result.listed as usize));
            match *step {
                Step::Range(query) => {
                    right &= result
                        .is_none_or(|result| self.lists(query, own, result.count, &self.at_present(query)));
                }
                Step::Put { key, value, lease } => {
                    if lease == 0 || self.leases.contains(&lease) {
                        let version = self.now.get(&key).map_or(0, |cell| cell.version) + 1;
                        let cell = Cell { value, modified: self.revision + 1, version, lease };
                        self.now.insert(key, cell);
                        changes.insert(key, Some(cell));
                    }
                }
                Step::Delete(key) => {
                    let deleted = self.now.remove(&key).is_some();
                    right &= result.is_none_or(|result| result.deleted == i64::from(deleted));
                    if deleted {
                        changes.insert(key, None);
                    }
                }
            }
        }
        // Apply the changes again, all at once, to the previous state.
        for (key, cell) in before {
            match cell {
                Some(cell) => drop(self.now.insert(key, cell)),
                None => drop(self.now.remove(&key)),
            }
        }
        self.change(changes);
        right
    }

    fn change(&mut self, changes: BTreeMap<Key, Option<Cell>>) {
        if changes.is_empty() {
            return;
        }
        self.revision += 1;
        let mut log = Vec::with_capacity(changes.len());
        for (key, after) in changes {
            let before = match after {
                Some(cell) => self.now.insert(key, cell),
                None => self.now.remove(&key),
            };
            self.past.entry(key).or_default().push((self.revision, after));
            log.push(Change { key, before, after });
        }
        self.log.push(log);
    }

    /// Whether the store, in its final state, can have sent these events to a watcher.
    pub(crate) fn tells(&self, watch: &Watch<'_>) -> bool {
        let (mut next, mut events) = (watch.from, watch.events);
        for response in watch.responses {
            let own;
            (own, events) = events.split_at(response.events as usize);
            // A watch without a start revision begins with the first message that it receives.
            if next == 0
                && let Some(event) = own.first()
            {
                next = event.revision;
            }
            let mut own = own;
            while let Some(first) = own.first() {
                let group = own.iter().take_while(|event| event.revision == first.revision).count();
                let (now, later) = own.split_at(group);
                own = later;
                if !self.silent(watch, next, first.revision.saturating_sub(1))
                    || !self.is_told(watch, next, now)
                {
                    return false;
                }
                next = first.revision + 1;
            }
            if response.progress {
                if response.revision > self.revision || watch.from == 0 && next > response.revision + 1 {
                    return false;
                }
                if next > 0 {
                    let fell_back = response.revision + 1 < next && next != watch.from;
                    if fell_back || !self.silent(watch, next, response.revision) {
                        return false;
                    }
                }
                next = next.max(response.revision + 1);
            }
        }
        true
    }

    fn log(&self, revision: Revision) -> &[Change] {
        usize::try_from(revision.saturating_sub(2))
            .ok()
            .and_then(|place| self.log.get(place))
            .map_or(&[], Vec::as_slice)
    }

    /// Whether no watched key changed in these revisions.
    fn silent(&self, watch: &Watch<'_>, first: Revision, last: Revision) -> bool {
        (first.max(2)..=last.min(self.revision))
            .all(|revision| self.log(revision).iter().all(|change| !watch.range.has(change.key)))
    }

    /// Whether these are the events of their revision, and that revision is not before `next`.
    fn is_told(&self, watch: &Watch<'_>, next: Revision, events: &[Event]) -> bool {
        let revision = events[0].revision;
        let changes: Vec<&Change> =
            self.log(revision).iter().filter(|change| watch.range.has(change.key)).collect();
        let told = |change: &&Change| {
            events.iter().any(|event| {
                event.key == change.key
                    && event.value == change.after.map(|cell| cell.value)
                    && (!self.tells.1 || event.created == (change.before.is_none() && change.after.is_some()))
                    && event.previous.is_none_or(|told| {
                        change.before.is_some_and(|cell| {
                            (told.value, told.modified) == (cell.value, cell.modified)
                                && (!self.tells.0 || told.version == cell.version)
                        })
                    })
            })
        };
        revision >= next && changes.len() == events.len() && changes.iter().all(told)
    }
}
