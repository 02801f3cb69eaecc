//! A model of a correct store: its content at the current revision, and a way to undo changes.
//!
//! Keys are indices in the order of their texts. So a range is a slice, and [`PrefixCounts`] counts the keys that exist in it. The
//! changes of a request are logged as long as the search may need to undo them.
//!
//! O(log k) for each key that is touched, k keys in all.

use crate::history::{
    Answer, Condition, Done, End, Entry, Key, Query, Range, Request, Revision, Step, Value,
};
use crate::violation::Mismatch;
use rustc_hash::FxHashMap;
use tribunal_base::fenwick::PrefixCounts;
use tribunal_base::sort::Sort;

/// The data of a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Held {
    pub(super) value: Value,
    /// 0 if the key does not exist.
    pub(super) modified: Revision,
    pub(super) version: i64,
    pub(super) lease: i64,
}

/// No key.
const NOTHING: Held = Held { value: Value(0), modified: 0, version: 0, lease: 0 };

/// A change that can be undone.
#[derive(Clone, Copy, Debug)]
enum Undo {
    Key(Key, Held),
    Lease(i64, bool),
}

/// The store at some revision.
#[derive(Debug)]
pub(super) struct State {
    held: Vec<Held>,
    there: PrefixCounts,
    /// Which leases are alive.
    leases: FxHashMap<i64, bool>,
    /// Keys that were put on a lease; some may have left it.
    on_lease: FxHashMap<i64, Vec<Key>>,
    undo: Vec<Undo>,
    /// Whether answers report how often a key was written.
    tells_versions: bool,
}

impl State {
    pub(super) fn new(keys: usize, tells_versions: bool) -> Self {
        Self {
            held: vec![NOTHING; keys],
            there: PrefixCounts::new(keys),
            leases: FxHashMap::default(),
            on_lease: FxHashMap::default(),
            undo: Vec::new(),
            tells_versions,
        }
    }

    /// The data of a key.
    pub(super) fn get(&self, key: Key) -> Held {
        self.held[key.0 as usize]
    }

    fn set(&mut self, key: Key, held: Held) {
        let place = key.0 as usize;
        let before = std::mem::replace(&mut self.held[place], held);
        self.undo.push(Undo::Key(key, before));
        self.count(place, before, held);
    }

    fn count(&mut self, place: usize, before: Held, after: Held) {
        let (was, is) = (before.modified > 0, after.modified > 0);
        if was != is {
            self.there.add(place, if is { 1 } else { -1 });
        }
    }

    /// How many keys a range has.
    fn counted(&self, range: Range) -> i64 {
        let start = range.start.0 as usize;
        match range.end {
            End::Single => i64::from(self.held[start].modified > 0),
            End::Before(end) => (self.there.before(end.0 as usize) - self.there.before(start)).max(0),
            End::Open => self.there.before(self.held.len()) - self.there.before(start),
        }
    }

    pub(super) fn alive(&self, lease: i64) -> bool {
        self.leases.get(&lease).copied().unwrap_or(false)
    }

    pub(super) fn set_lease(&mut self, lease: i64, alive: bool) {
        let before = self.leases.insert(lease, alive).unwrap_or(false);
        self.undo.push(Undo::Lease(lease, before));
    }

    /// The keys that are attached to a lease.
    pub(super) fn keys_of(&self, lease: i64) -> Vec<Key> {
        let mut keys = self.on_lease.get(&lease).cloned().unwrap_or_default();
        keys.retain(|&key| self.get(key).modified > 0 && self.get(key).lease == lease);
        keys.sort_by_rank();
        keys.dedup();
        keys
    }

    /// The current position in the list of changes.
    pub(super) fn mark(&self) -> usize {
        self.undo.len()
    }

    /// The keys that were changed since the mark, with their previous data, oldest change first.
    pub(super) fn changed(&self, mark: usize) -> impl Iterator<Item = (Key, Held)> + '_ {
        self.undo[mark..].iter().filter_map(|undo| match undo {
            Undo::Key(key, before) => Some((*key, *before)),
            Undo::Lease(..) => None,
        })
    }

    /// Undoes the changes since the mark.
    pub(super) fn take_back(&mut self, mark: usize) {
        while self.undo.len() > mark {
            match self.undo.pop() {
                Some(Undo::Key(key, before)) => {
                    let after = std::mem::replace(&mut self.held[key.0 as usize], before);
                    self.count(key.0 as usize, after, before);
                }
                Some(Undo::Lease(lease, before)) => {
                    self.leases.insert(lease, before);
                }
                None => {}
            }
        }
    }

    /// Discards the list of changes, because they will not be undone.
    pub(super) fn forget(&mut self) {
        self.undo.clear();
    }

    /// Runs a request. Any change happens at this revision. Returns whether something changed, or how the answer is wrong.
    pub(super) fn run(
        &mut self,
        request: &Request<'_>,
        revision: Revision,
        answer: Option<Answer<'_>>,
    ) -> Result<bool, Mismatch> {
        match *request {
            Request::Range(query, _) => {
                if let Some(Answer::Range(entries, count)) = answer {
                    self.compare(query, entries, count)?;
                }
                Ok(false)
            }
            Request::Txn { conditions, then, otherwise } => {
                let failed = conditions.iter().find(|&&condition| !self.holds(condition));
                let (results, entries) = match answer {
                    Some(Answer::Txn(told, results, entries)) => {
                        if told != failed.is_some() {
                            return Err(self.condition(conditions, failed));
                        }
                        (Some(results), entries)
                    }
                    _ => (None, &[][..]),
                };
                self.steps(if failed.is_some() { otherwise } else { then }, revision, results, entries)
            }
            Request::Revoke(lease) => {
                let keys = self.keys_of(lease);
                for &key in &keys {
                    self.set(key, NOTHING);
                }
                if self.alive(lease) {
                    self.set_lease(lease, false);
                }
                Ok(!keys.is_empty())
            }
            Request::Grant(lease) => {
                self.set_lease(lease, true);
                Ok(false)
            }
            Request::Compact(_) | Request::Defragment => Ok(false),
        }
    }

    fn holds(&self, condition: Condition) -> bool {
        match condition {
            Condition::Modified(key, revision) => self.get(key).modified == revision,
            Condition::Version(key, version) => self.get(key).version == version,
        }
    }

    /// Why the conditions cannot have had the recorded result.
    fn condition(&self, conditions: &[Condition], failed: Option<&Condition>) -> Mismatch {
        match failed.or(conditions.first()) {
            Some(&(Condition::Modified(key, _) | Condition::Version(key, _))) => {
                Mismatch::Condition { key, modified: self.get(key).modified, holds: failed.is_none() }
            }
            None => Mismatch::Shape,
        }
    }

    fn steps(
        &mut self,
        steps: &[Step],
        revision: Revision,
        results: Option<&[Done]>,
        mut entries: &[Entry],
    ) -> Result<bool, Mismatch> {
        if results.is_some_and(|results| results.len() != steps.len()) {
            return Err(Mismatch::Shape);
        }
        let mut changed = false;
        for (i, step) in steps.iter().enumerate() {
            let result = results.map(|results| results[i]);
            let own;
            (own, entries) = entries.split_at(result.map_or(0, |result| result.listed as usize));
            match *step {
                Step::Range(query) => {
                    if let Some(result) = result {
                        self.compare(query, own, result.count)?;
                    }
                }
                Step::Put { key, value, lease } if lease == 0 || self.alive(lease) => {
                    let version = self.get(key).version + 1;
                    self.set(key, Held { value, modified: revision, version, lease });
                    if lease != 0 {
                        self.on_lease.entry(lease).or_default().push(key);
                    }
                    changed = true;
                }
                Step::Put { .. } => {}
                Step::Delete(key) => {
                    let there = self.get(key).modified > 0;
                    if let Some(Done { deleted, .. }) = result
                        && deleted != i64::from(there)
                    {
                        return Err(Mismatch::Deleted { key, told: deleted });
                    }
                    if there {
                        self.set(key, NOTHING);
                        changed = true;
                    }
                }
            }
        }
        Ok(changed)
    }

    /// Whether a listing matches the store. Each entry must exist as reported, and no key between them may be left out.
    pub(super) fn compare(&self, query: Query, entries: &[Entry], count: i64) -> Result<(), Mismatch> {
        let mut last = None;
        for entry in entries {
            if last.is_some_and(|last| last >= entry.key) || !query.range.has(entry.key) {
                return Err(Mismatch::Order { key: entry.key });
            }
            last = Some(entry.key);
            let held = self.get(entry.key);
            let value = if query.keys_only { entry.value } else { held.value };
            let version = if self.tells_versions { held.version } else { entry.version };
            if (value, held.modified, version) != (entry.value, entry.modified, entry.version) {
                return Err(Mismatch::Entry { told: *entry, held: self.entry(entry.key) });
            }
        }
        let there = self.counted(query.range);
        let wanted = if query.limit > 0 { there.min(query.limit) } else { there };
        let listed = entries.len() as i64;
        // All entries exist. So they are the first ones if the range has no other keys up to the last entry.
        let up_to_last = last.map_or(0, |last| match query.range.end {
            End::Single => 1,
            _ => self.there.before(last.0 as usize + 1) - self.there.before(query.range.start.0 as usize),
        });
        if up_to_last != listed || listed < wanted {
            return Err(Mismatch::LeftOut { held: self.left_out(query.range, entries) });
        }
        if listed > wanted || count != there {
            return Err(Mismatch::Count { range: query.range, told: count, held: there });
        }
        Ok(())
    }

    /// The first existing key of a range that is not among the entries. All entries must exist.
    fn left_out(&self, range: Range, entries: &[Entry]) -> Option<Entry> {
        let first = self.there.before(range.start.0 as usize);
        let listed = entries.iter().map(|entry| entry.key.0 as usize).chain([usize::MAX]);
        let (place, _) =
            (first..).map(|nth| self.there.nth(nth)).zip(listed).find(|(place, listed)| place != listed)?;
        let key = Key(u32::try_from(place).ok()?);
        if place < self.held.len() && range.has(key) { self.entry(key) } else { None }
    }

    /// A key as it would appear in an answer.
    pub(super) fn entry(&self, key: Key) -> Option<Entry> {
        let Held { value, modified, version, .. } = self.get(key);
        (modified > 0).then_some(Entry { key, value, modified, version })
    }
}
