//! Compares the events that watchers received with the promises to watchers, and with the changes that were made.

use super::sure::{Clash, Effect, coverage, effects, place};
use super::{Certain, Named, operations};
use crate::history::{
    Answer, Condition, Event, Key, NEVER, Operation, Outcome, Request, Revision, Step, Value, Watch,
};

/// An observation of a revision: the key, and the value if it was put and that is known.
pub(super) type Seen = (Key, Option<Option<Value>>);

/// Whether an operation of unknown outcome can have made this change to a key.
pub(super) fn can_make(operation: &Operation<'_>, (key, value): Seen) -> bool {
    let Request::Txn { then, otherwise, .. } = operation.request else {
        return value.is_none_or(|value| value.is_none());
    };
    then.iter().chain(otherwise).any(|step| match *step {
        Step::Put { key: its, value: put, .. } => its == key && value.is_none_or(|value| value == Some(put)),
        Step::Delete(its) => its == key && value.is_none_or(|value| value.is_none()),
        Step::Range(_) => false,
    })
}

impl Named<'_> {
    /// An observation of the revision, if there is one.
    pub(super) fn seen(&self) -> Option<Seen> {
        let events = (0..self.history.watch_count()).flat_map(|watch| self.history.watch(watch).events);
        if let Some(event) = events.into_iter().find(|event| event.revision == self.revision) {
            return Some((event.key, Some(event.value)));
        }
        let mut named = None;
        for (_, operation) in operations(self.history) {
            let Outcome::Answered(_, Answer::Range(entries, _) | Answer::Txn(_, _, entries)) =
                operation.outcome
            else {
                continue;
            };
            let keys_only = matches!(operation.request, Request::Range(query, _) if query.keys_only);
            if let Some(entry) = entries.iter().find(|entry| entry.modified == self.revision) {
                if !keys_only {
                    return Some((entry.key, Some(Some(entry.value))));
                }
                named = Some((entry.key, None));
            }
            if let (Request::Txn { conditions, .. }, Outcome::Answered(_, Answer::Txn(false, ..))) =
                (operation.request, operation.outcome)
            {
                let asked = conditions.iter().find_map(|condition| match *condition {
                    Condition::Modified(key, revision) if revision == self.revision => Some((key, None)),
                    _ => None,
                });
                named = named.or(asked);
            }
        }
        named
    }

    /// Checks the events that watchers received at the revision.
    pub(super) fn told(&self, named: &[usize]) -> Clash {
        let history = self.history;
        for number in 0..history.watch_count() {
            let watch = history.watch(number);
            let clash = promised(&watch, self.revision)
                .map(str::to_owned)
                .or_else(|| self.differs(number, &watch))
                .or_else(|| self.early(&watch, named));
            if let Some(clash) = clash {
                return Some(format!("P{}'s watch: {clash}", watch.client));
            }
        }
        None
    }

    /// The events of the revision.
    fn events<'w>(&self, watch: &Watch<'w>) -> &'w [Event] {
        let from = watch.events.partition_point(|event| event.revision < self.revision);
        let length = watch.events[from..].iter().take_while(|event| event.revision == self.revision).count();
        &watch.events[from..from + length]
    }

    /// Finds an event that is missing, or that differs from the change that was made or from the event of another watcher.
    fn differs(&self, number: usize, watch: &Watch<'_>) -> Clash {
        let (first, last) = coverage(self.history, number);
        let revision = self.revision;
        let events = self.events(watch);
        let name = |key: Key| crate::describe::text(self.history.key(key));
        let maker = usize::try_from(revision).ok().and_then(|revision| *self.makers.get(revision)?);
        if let Some(maker) = maker {
            let operation = self.history.operation(maker);
            for event in events {
                let own = effects(&operation).filter(|&(key, _)| key == event.key).last();
                let fits = match (own, event.value) {
                    (Some((_, Effect::Put(put))), told) => told == Some(put),
                    (Some((_, Effect::Delete)), told) => told.is_none(),
                    (Some((_, Effect::Perhaps)), _) => true,
                    (None, _) => false,
                };
                if !fits {
                    return Some(format!("revision {revision} was made otherwise, by {}", self.name(maker)));
                }
            }
            let silent = effects(&operation).find(|&(key, effect)| {
                effect != Effect::Perhaps
                    && watch.range.has(key)
                    && events.iter().all(|event| event.key != key)
            });
            if first <= revision
                && revision <= last
                && let Some((key, _)) = silent
            {
                return Some(format!("it was not told of {} at revision {revision}", name(key)));
            }
        }
        for other in (0..self.history.watch_count()).filter(|&other| other != number) {
            for told in
                self.events(&self.history.watch(other)).iter().filter(|event| watch.range.has(event.key))
            {
                match events.iter().find(|event| event.key == told.key) {
                    None if first <= revision && revision <= last => {
                        return Some(format!("it was not told of {} at revision {revision}", name(told.key)));
                    }
                    Some(event)
                        if (event.value, event.created) != (told.value, told.created)
                            || event
                                .previous
                                .is_some_and(|own| told.previous.is_some_and(|other| own != other)) =>
                    {
                        return Some(format!(
                            "others were told otherwise of {} at revision {revision}",
                            name(told.key)
                        ));
                    }
                    _ => {}
                }
            }
        }
        None
    }

    /// Finds a watcher that saw a revision before the start of an operation that is ordered before it.
    fn early(&self, watch: &Watch<'_>, named: &[usize]) -> Clash {
        let mut events = watch.events;
        for response in watch.responses {
            let own;
            (own, events) = events.split_at(response.events as usize);
            let progress = if response.progress { response.revision } else { 0 };
            let knows = own.last().map_or(0, |event| event.revision).max(progress);
            for &op in named.iter().filter(|_| response.time != NEVER) {
                let operation = self.history.operation(op);
                let is_before = place(&operation).is_some_and(|revision| {
                    revision < knows || revision == knows && super::makes(&operation)
                });
                if is_before && operation.call > response.time {
                    return Some(format!("it knew revision {knows} before {} began", self.name(op)));
                }
            }
        }
        None
    }

    /// Checks the previous states of the keys, as reported by the events of the revision.
    pub(super) fn previous(&self, certain: &mut Certain<'_>) -> Clash {
        let watches = || (0..self.history.watch_count()).map(|watch| self.history.watch(watch));
        let tells_created = watches().any(|watch| watch.events.iter().any(|event| event.created));
        for watch in watches() {
            for event in self.events(&watch) {
                let before = self.revision - 1;
                let there = match event.value {
                    _ if event.created => Some(false),
                    Some(_) if !tells_created => None,
                    _ => Some(true),
                };
                let clash = there
                    .and_then(|there| certain.presence(before, event.key, there))
                    .or_else(|| certain.entry(before, event.previous.as_ref()?, false));
                if let Some(clash) = clash {
                    return Some(format!("P{}'s watch: {clash}", watch.client));
                }
            }
        }
        None
    }
}

/// The promise that a watch breaks at a revision, whatever changes were made. The promises are: order, each event once, each
/// revision in one message, only the watched keys, no event from before its start, and no late event after a notification.
fn promised(watch: &Watch<'_>, revision: Revision) -> Option<&'static str> {
    let (mut events, mut reached, mut complete) = (watch.events, 0, watch.from.saturating_sub(1));
    let mut told: Vec<Key> = Vec::new();
    for response in watch.responses {
        let own;
        (own, events) = events.split_at(response.events as usize);
        for (place, event) in own.iter().enumerate() {
            let is_new = event.revision != reached;
            if is_new {
                told.clear();
            }
            let broken = if event.revision < 2 {
                Some("no change makes such a revision")
            } else if !watch.range.has(event.key) {
                Some("it was told of a key that it did not ask for")
            } else if event.revision < reached {
                Some("revisions went back")
            } else if told.contains(&event.key) {
                Some("it was told twice")
            } else if !is_new && (place == 0 || own[place - 1].revision != event.revision) {
                Some("a revision came in two messages")
            } else if event.revision <= complete {
                Some("it was told later than it was promised, or of what was before its beginning")
            } else {
                None
            };
            if broken.is_some() && event.revision == revision {
                return broken;
            }
            told.push(event.key);
            reached = event.revision.max(reached);
        }
        if response.progress {
            let back = response.revision < reached || response.revision < complete && complete >= watch.from;
            if back && response.revision == revision {
                return Some("a notification went back");
            }
            complete = complete.max(response.revision);
        }
    }
    None
}
