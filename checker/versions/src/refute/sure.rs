//! The certain facts about each key, revision by revision. Answers and watch events are trusted. The effects of operations of
//! unknown outcome are left open.

use crate::history::{
    Answer, Condition, Done, End, Entry, History, Key, Operation, Outcome, Query, Range, Request, Revision,
    Step, Value,
};

/// The certain facts about a key.
#[derive(Clone, Copy, Debug)]
struct Sure {
    /// It was changed at this revision, and perhaps later.
    modified: Revision,
    /// Its value since then, or `None` if it does not exist.
    value: Option<Value>,
    /// How often it was put since it was created, if that is certain.
    version: Option<i64>,
    /// The revision at which this was true.
    at: Revision,
    /// Whether anything is certain besides the fact that it was changed.
    known: bool,
}

/// The effect of an operation on a key when it makes a revision. Its last step on that key decides.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Effect {
    /// It gets this value.
    Put(Value),
    /// It is deleted.
    Delete,
    /// It depends on a lease, or on the previous content.
    Perhaps,
}

/// The steps that were run, with their results where there are any.
pub(super) fn run<'h>(
    operation: &Operation<'h>,
) -> impl Iterator<Item = (&'h Step, Option<&'h Done>)> + use<'h> {
    let (steps, results): (&[Step], &[Done]) = match (operation.request, operation.outcome) {
        (Request::Txn { otherwise, .. }, Outcome::Answered(_, Answer::Txn(true, results, _))) => {
            (otherwise, results)
        }
        (Request::Txn { then, .. }, Outcome::Answered(_, Answer::Txn(false, results, _))) => (then, results),
        (Request::Txn { conditions: [], then, .. }, Outcome::Stored(_)) => (then, &[]),
        _ => (&[], &[]),
    };
    steps.iter().enumerate().map(|(place, step)| (step, results.get(place)))
}

/// The keys that an operation wrote.
pub fn effects<'h>(operation: &Operation<'h>) -> impl Iterator<Item = (Key, Effect)> + use<'h> {
    run(operation).filter_map(|(step, result)| match (*step, result) {
        (Step::Put { key, value, lease: 0 }, _) => Some((key, Effect::Put(value))),
        (Step::Put { key, .. }, _) | (Step::Delete(key), None) => Some((key, Effect::Perhaps)),
        (Step::Delete(key), Some(Done { deleted: 1.., .. })) => Some((key, Effect::Delete)),
        (Step::Delete(_) | Step::Range(_), _) => None,
    })
}

/// Whether an operation that answered a revision made it, whatever the store held.
#[must_use]
pub fn makes(operation: &Operation<'_>) -> bool {
    effects(operation).any(|(_, effect)| effect != Effect::Perhaps)
}

/// The revision at which an operation is placed.
#[must_use]
pub fn place(operation: &Operation<'_>) -> Option<Revision> {
    match (operation.request, operation.outcome) {
        (Request::Compact(_) | Request::Defragment, _)
        | (_, Outcome::Answered(_, Answer::Compacted | Answer::Future)) => None,
        (_, Outcome::Answered(revision, _) | Outcome::Stored(revision)) => revision,
        (_, Outcome::Unknown) => None,
    }
}

/// The first and the last revision for which a watcher received all events.
#[must_use]
pub fn coverage(history: &History, watch: usize) -> (Revision, Revision) {
    let watch = history.watch(watch);
    let (mut first, mut last, mut events) = (watch.from, 0, watch.events);
    for response in watch.responses {
        let own;
        (own, events) = events.split_at(response.events as usize);
        if let Some(event) = own.first() {
            first = if first == 0 { event.revision } else { first };
        }
        if response.progress {
            first = if first == 0 { response.revision.saturating_add(1) } else { first };
            last = last.max(response.revision);
        }
        last = own.last().map_or(last, |event| last.max(event.revision));
    }
    (if first == 0 { Revision::MAX } else { first }, last)
}

/// The replay of all certain facts.
pub(super) struct Certain<'h> {
    history: &'h History,
    /// The maker of each revision, where it is certain.
    makers: &'h [Option<usize>],
    keys: Vec<Sure>,
    /// Keys that operations of unknown place may change.
    open: Vec<bool>,
    /// The last revision that such an operation may have made, and for which no watcher reports all keys.
    dark: Revision,
    tells_versions: bool,
}

/// A contradiction of the certain facts, in words.
pub(super) type Clash = Option<String>;

impl<'h> Certain<'h> {
    pub(super) fn new(history: &'h History, makers: &'h [Option<usize>]) -> Self {
        let mut open = vec![false; history.key_count()];
        let mut tells_versions = false;
        for operation in (0..history.len()).map(|op| history.operation(op)) {
            if let Outcome::Answered(_, Answer::Range(entries, _) | Answer::Txn(_, _, entries)) =
                operation.outcome
            {
                tells_versions |= entries.iter().any(|entry| entry.version != 0);
            }
            let Request::Txn { then, otherwise, .. } = operation.request else { continue };
            let placed = place(&operation).is_some() && makes(&operation);
            for step in then.iter().chain(otherwise) {
                if let Step::Put { key, lease, .. } = step {
                    // The end of a lease may delete its keys.
                    open[key.0 as usize] |= !placed || *lease != 0;
                } else if let Step::Delete(key) = step {
                    open[key.0 as usize] |= !placed;
                }
            }
        }
        let previous = |watch: usize| history.watch(watch).events.iter().filter_map(|event| event.previous);
        tells_versions |=
            (0..history.watch_count()).any(|watch| previous(watch).any(|entry| entry.version != 0));
        let nothing = Sure { modified: 0, value: None, version: Some(0), at: 1, known: true };
        Self { history, makers, keys: vec![nothing; history.key_count()], open, dark: 0, tells_versions }
    }

    /// The certain facts about a key.
    fn of(&self, key: Key) -> Sure {
        let place = key.0 as usize;
        let sure = self.keys[place];
        Sure { known: sure.known && !(self.open[place] && self.dark > sure.at), ..sure }
    }

    fn name(&self, key: Key) -> String {
        crate::describe::text(self.history.key(key))
    }

    fn set(&mut self, key: Key, at: Revision, effect: Effect) {
        let before = self.of(key);
        let version = before.version.filter(|_| before.known && before.modified < at);
        self.keys[key.0 as usize] = match effect {
            Effect::Put(value) => Sure {
                modified: at,
                value: Some(value),
                version: version.map(|version| version.saturating_add(1)),
                at,
                known: true,
            },
            Effect::Delete => Sure { modified: at, value: None, version: Some(0), at, known: true },
            Effect::Perhaps => Sure { known: false, ..before },
        };
    }

    /// Applies a revision that a known or an unknown operation made.
    pub(super) fn make(
        &mut self,
        revision: Revision,
        maker: Option<usize>,
        watches: &[(Revision, Revision)],
    ) {
        if let Some(maker) = maker {
            for (key, effect) in effects(&self.history.operation(maker)) {
                self.set(key, revision, effect);
            }
            return;
        }
        let mut all = false;
        for (number, &(first, last)) in watches.iter().enumerate() {
            if revision < first || revision > last {
                continue;
            }
            let watch = self.history.watch(number);
            all |= (0..).map(Key).zip(&self.open).all(|(key, open)| !open || watch.range.has(key));
            let from = watch.events.partition_point(|event| event.revision < revision);
            for event in watch.events[from..].iter().take_while(|event| event.revision == revision) {
                let effect = event.value.map_or(Effect::Delete, Effect::Put);
                // Another watcher may have reported it already.
                if self.keys[event.key.0 as usize].modified != revision {
                    self.set(event.key, revision, effect);
                }
            }
        }
        if !all {
            self.dark = revision;
        }
    }

    /// Checks an entry that an answer has at a revision. Returns the contradiction, or else records the entry as certain.
    pub(super) fn entry(&mut self, at: Revision, entry: &Entry, keys_only: bool) -> Clash {
        let Entry { key, value, modified, version } = *entry;
        let sure = self.of(key);
        let name = self.name(key);
        if modified > at {
            return Some(format!("{name} cannot have been changed at revision {modified} by then"));
        }
        if modified < sure.modified || modified == sure.modified && sure.known && sure.value.is_none() {
            return Some(format!("{name} was changed at revision {}, not at {modified} last", sure.modified));
        }
        if modified == sure.modified {
            if sure.known && !keys_only && sure.value != Some(value) {
                return Some(format!("{name} was given another value at revision {modified}"));
            }
            if sure.known && self.tells_versions && sure.version.is_some_and(|sure| sure != version) {
                return Some(format!("{name} had been put another number of times at revision {modified}"));
            }
        } else if sure.known || self.is_another(modified, key) {
            return Some(format!("{name} was not changed at revision {modified}"));
        }
        let version = Some(version).filter(|_| self.tells_versions);
        let value = if keys_only { sure.value.filter(|_| modified == sure.modified) } else { Some(value) };
        // Without a value, only the change itself is certain.
        self.keys[key.0 as usize] = Sure { modified, value, version, at, known: value.is_some() };
        None
    }

    /// Whether a revision has a certain maker that did not touch a key.
    fn is_another(&self, revision: Revision, key: Key) -> bool {
        let maker = usize::try_from(revision).ok().and_then(|revision| *self.makers.get(revision)?);
        maker.is_some_and(|maker| effects(&self.history.operation(maker)).all(|(its, _)| its != key))
    }

    /// Checks an answer that says whether a key existed.
    pub(super) fn presence(&mut self, at: Revision, key: Key, there: bool) -> Clash {
        let sure = self.of(key);
        if sure.known && sure.value.is_some() != there {
            let was = if there { "was not there" } else { "was there" };
            return Some(format!("{} {was} at revision {at}", self.name(key)));
        }
        if !there {
            self.keys[key.0 as usize] = Sure { value: None, version: Some(0), at, known: true, ..sure };
        }
        None
    }

    /// Checks the keys that a listing has and the keys that it leaves out.
    pub(super) fn listing(&mut self, at: Revision, query: Query, entries: &[Entry], count: i64) -> Clash {
        let Query { range, limit, keys_only } = query;
        if let Some(entry) = entries.iter().find(|entry| !range.has(entry.key)) {
            return Some(format!("{} was not asked for", self.name(entry.key)));
        }
        if entries.windows(2).any(|two| two[0].key >= two[1].key) {
            return Some("entries come in the order of their keys".into());
        }
        for entry in entries {
            if let Some(clash) = self.entry(at, entry, keys_only) {
                return Some(clash);
            }
        }
        if range.end == End::Single {
            let listed = i64::from(!entries.is_empty());
            return match entries {
                [] => self.presence(at, range.start, false),
                _ => None,
            }
            .or_else(|| (count != listed).then(|| format!("{} is one key", self.name(range.start))));
        }
        let wanted = if limit > 0 { count.min(limit) } else { count };
        if entries.len() as i64 != wanted {
            return Some(format!("of {count} keys {wanted} are listed, not {}", entries.len()));
        }
        self.bounds(at, range, entries, count)
    }

    /// Whether a range can have this many keys, with none left out before the last entry.
    fn bounds(&self, at: Revision, range: Range, entries: &[Entry], count: i64) -> Clash {
        let listed = |key: Key| entries.binary_search_by_key(&key, |entry| entry.key).is_ok();
        let (mut least, mut most) = (0, 0);
        let last = entries.last().map(|entry| entry.key);
        for key in (0..).map(Key).take(self.keys.len()).filter(|&key| range.has(key)) {
            let sure = self.of(key);
            let there = sure.known && sure.value.is_some();
            if there && !listed(key) && last.is_some_and(|last| key < last) {
                return Some(format!("{} was there at revision {at}, and is not listed", self.name(key)));
            }
            least += i64::from(there);
            // A key that was never put is known not to exist.
            most += i64::from(there || !sure.known);
        }
        (count < least || count > most)
            .then(|| format!("there were {least} to {most} keys in that range at revision {at}, not {count}"))
    }

    /// Checks what a transaction's answer says about the store before the transaction.
    pub(super) fn txn(&mut self, at: Revision, operation: &Operation<'_>) -> Clash {
        let (Request::Txn { conditions, .. }, Outcome::Answered(_, Answer::Txn(failed, _, mut entries))) =
            (operation.request, operation.outcome)
        else {
            return None;
        };
        let held = conditions.iter().map(|&condition| self.holds(condition)).collect::<Vec<_>>();
        if !failed && held.contains(&Some(false)) || failed && held.iter().all(|held| *held == Some(true)) {
            return Some(format!(
                "its conditions {} at revision {at}",
                if failed { "held" } else { "did not hold" }
            ));
        }
        let mut written: Vec<Key> = Vec::new();
        for (step, result) in run(operation) {
            let Some(result) = result else {
                return Some("its answer has fewer parts than its request".into());
            };
            let own;
            (own, entries) = entries.split_at((result.listed as usize).min(entries.len()));
            let clash = match *step {
                Step::Range(query) if !written.iter().any(|&key| query.range.has(key)) => {
                    self.listing(at, query, own, result.count)
                }
                Step::Put { key, .. } => {
                    written.push(key);
                    None
                }
                Step::Delete(key) if !written.contains(&key) => {
                    written.push(key);
                    self.presence(at, key, result.deleted > 0)
                }
                _ => None,
            };
            if clash.is_some() {
                return clash;
            }
        }
        None
    }

    fn holds(&self, condition: Condition) -> Option<bool> {
        let (Condition::Modified(key, _) | Condition::Version(key, _)) = condition;
        let sure = self.of(key);
        match condition {
            Condition::Modified(_, asked) if sure.known => {
                Some(if sure.value.is_some() { sure.modified } else { 0 } == asked)
            }
            // It was changed later, or does not exist.
            Condition::Modified(_, asked @ 1..) if asked < sure.modified => Some(false),
            Condition::Version(_, asked) if sure.known => sure.version.map(|version| version == asked),
            _ => None,
        }
    }
}
