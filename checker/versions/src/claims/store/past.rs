//! What each key certainly held at each revision.
//!
//! A revision is *dark* if no answered operation certainly made it. Watch events and the entries of answers tell some of its
//! changes. Beyond those it may have changed any key that is *open*: one with a lease, or that an operation of unknown outcome
//! writes. A key's state is certain if no dark revision since its last change can have touched it unseen.

use crate::refute::facts::{Effect, coverage, effects, listings, makes, place, viewed, writes};
use crate::{Answer, Condition, Entry, History as Store, Key, Outcome, Range, Request, Step, Value};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Past<'a> {
    store: &'a Store,
    makers: BTreeMap<i64, usize>,
    changes: BTreeMap<Key, BTreeMap<i64, Effect>>,
    /// Ascending.
    dark: Vec<i64>,
    open: BTreeSet<Key>,
    /// The keys of each watch, and the first and the last revision of which it got all events.
    watched: Vec<(Range, (i64, i64))>,
    /// The entries of answers, each with the revision that it describes.
    entries: Vec<(i64, Entry)>,
    /// The greatest revision that can exist.
    last: i64,
}

/// The keys that an operation may put or delete, each with its step.
fn requested(request: Request<'_>) -> impl Iterator<Item = (Key, Step)> {
    let branches =
        if let Request::Txn { then, otherwise, .. } = request { [then, otherwise] } else { [&[][..]; 2] };
    branches.into_iter().flatten().filter_map(|&step| match step {
        Step::Put { key, .. } | Step::Delete(key) => Some((key, step)),
        Step::Range(_) => None,
    })
}

/// The values that an operation may put at a key.
fn put_values(request: Request<'_>, key: Key) -> impl Iterator<Item = Value> {
    requested(request).filter_map(move |(of, step)| match step {
        Step::Put { value, .. } if of == key => Some(value),
        _ => None,
    })
}

/// The keys that some operation may put with a lease.
pub(super) fn leased_keys(store: &Store) -> BTreeSet<Key> {
    (0..store.len())
        .flat_map(|op| requested(store.operation(op).request))
        .filter_map(|(key, step)| matches!(step, Step::Put { lease, .. } if lease != 0).then_some(key))
        .collect()
}

impl<'a> Past<'a> {
    /// Neither the answer of `accused` nor what anybody saw of the `doubted` keys is evidence.
    pub(super) fn of(store: &'a Store, accused: Option<usize>, doubted: &BTreeSet<Key>) -> Self {
        let (mut makers, mut open, mut entries, mut last) = (BTreeMap::new(), BTreeSet::new(), Vec::new(), 1);
        let mut changes: BTreeMap<Key, BTreeMap<i64, Effect>> = BTreeMap::new();

        for (op, one) in (0..store.len()).map(|op| (op, store.operation(op))) {
            last += i64::from(writes(&one));
            if let Some(revision) = place(&one).filter(|_| makes(&one)) {
                makers.insert(revision, op);
                effects(&one)
                    .for_each(|(key, effect)| _ = changes.entry(key).or_default().insert(revision, effect));
            } else if !matches!(one.outcome, Outcome::Answered(..)) {
                open.extend(requested(one.request).map(|(key, _)| key));
            }
            open.extend(effects(&one).filter(|effect| effect.1 == Effect::Perhaps).map(|effect| effect.0));

            let Some(revision) = viewed(&one).filter(|_| Some(op) != accused) else { continue };
            for (_, listed, _) in listings(&one).into_iter().filter(|listing| !listing.0.keys_only) {
                let trusted = listed.iter().filter(|entry| !doubted.contains(&entry.key));
                entries.extend(trusted.map(|&entry| (revision, entry)));
            }
        }

        let events = (0..store.watch_count()).flat_map(|watch| store.watch(watch).events);
        let told = events
            .filter(|event| !doubted.contains(&event.key))
            .map(|event| (event.key, event.revision, event.value.map_or(Effect::Delete, Effect::Put)));
        let listed = entries.iter().map(|(_, entry)| (entry.key, entry.modified, Effect::Put(entry.value)));
        for (key, revision, effect) in told.chain(listed).filter(|seen| open.contains(&seen.0)) {
            let known = changes.entry(key).or_default();
            if known.get(&revision).map_or(!makers.contains_key(&revision), |known| *known == Effect::Perhaps)
            {
                known.insert(revision, effect);
            }
        }

        let dark = (2..=last).filter(|revision| !makers.contains_key(revision)).collect();
        let watched =
            (0..store.watch_count()).map(|watch| (store.watch(watch).range, coverage(store, watch)));
        Self { store, makers, changes, dark, open, watched: watched.collect(), entries, last }
    }

    /// The operation that certainly made a revision.
    pub(super) fn maker(&self, revision: i64) -> Option<usize> {
        self.makers.get(&revision).copied()
    }

    /// All keys that may ever have existed.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        let unchanged = self.open.iter().filter(|key| !self.changes.contains_key(key));
        self.changes.keys().chain(unchanged).copied()
    }

    /// Whether a key certainly stayed as it was after `from`, up to `to`, if no change of it is known there.
    fn is_quiet(&self, key: Key, from: i64, to: i64) -> bool {
        let is_watched = |revision: &i64| {
            self.watched
                .iter()
                .any(|&(range, (first, last))| range.has(key) && (first..=last).contains(revision))
        };
        let later = &self.dark[self.dark.partition_point(|&revision| revision <= from)..];
        !self.open.contains(&key) || later.iter().take_while(|&&revision| revision <= to).all(is_watched)
    }

    /// The entry of a key at a revision, if it is certain. Its version is 0 if only that is not.
    #[expect(clippy::option_option, reason = "a key may certainly have no entry")]
    pub(super) fn state(&self, key: Key, revision: i64) -> Option<Option<Entry>> {
        let (mut state, mut since): (Option<Option<Entry>>, i64) = (Some(None), 1);

        for (&at, &effect) in self.changes.get(&key).into_iter().flat_map(|all| all.range(..=revision)) {
            let version = match state.filter(|_| self.is_quiet(key, since, at.saturating_sub(1))) {
                Some(None) => 1,
                Some(Some(before)) if before.version > 0 => before.version.saturating_add(1),
                _ => 0,
            };
            since = at;
            state = match effect {
                Effect::Put(value) => Some(Some(Entry { key, value, modified: at, version })),
                Effect::Delete => Some(None),
                Effect::Perhaps => None,
            };
        }

        // Another answer may show that the last known change was still the last one later.
        let is_confirmed =
            |&(at, entry): &(i64, Entry)| (entry.key, entry.modified) == (key, since) && at >= revision;
        let is_certain = self.is_quiet(key, since, revision) || self.entries.iter().any(is_confirmed);
        state.filter(|_| is_certain && (1..=self.last).contains(&revision))
    }

    /// Whether an operation left the entry that a key has at a revision.
    pub(super) fn left(&self, op: usize, key: Key, revision: i64) -> Option<bool> {
        let Some(state) = self.state(key, revision) else {
            let one = self.store.operation(op);
            let may_have =
                place(&one).is_none_or(|at| at <= revision) && put_values(one.request, key).next().is_some();
            return (!may_have).then_some(false);
        };
        let Some(held) = state else { return Some(false) };
        if let Some(maker) = self.maker(held.modified) {
            return Some(maker == op);
        }

        let fits = |op: usize| {
            let one = self.store.operation(op);
            place(&one).is_none_or(|at| at == held.modified)
                && put_values(one.request, key).any(|value| value == held.value)
        };
        if !fits(op) {
            return Some(false);
        }

        // Only the search can choose among several that fit.
        (0..self.store.len()).all(|other| other == op || !fits(other)).then_some(true)
    }
}

/// Whether an event, an entry or a condition that held says that a revision changed a key.
pub(super) fn is_seen_to_change(store: &Store, key: Key, revision: i64) -> bool {
    let mut events = (0..store.watch_count()).flat_map(|watch| store.watch(watch).events);
    let mut replaced = events.clone().filter_map(|event| event.previous);
    let says_so = |op: usize| {
        let one = store.operation(op);
        let Outcome::Answered(_, answer @ (Answer::Range(entries, _) | Answer::Txn(_, _, entries))) =
            one.outcome
        else {
            return false;
        };
        let held = match (one.request, answer) {
            (Request::Txn { conditions, .. }, Answer::Txn(false, ..)) => conditions,
            _ => &[],
        };
        held.contains(&Condition::Modified(key, revision))
            || entries.iter().any(|entry| (entry.key, entry.modified) == (key, revision))
    };
    events.any(|event| (event.key, event.revision) == (key, revision))
        || replaced.any(|entry| (entry.key, entry.modified) == (key, revision))
        || (0..store.len()).any(says_so)
}
