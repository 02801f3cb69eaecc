//! Violations in what a watcher received.

use super::past::Past;
use super::{is_ahead, is_needed_for};
use crate::refute::facts::{Effect, coverage, effects};
use crate::{Broken, Entry, Event, Fault, History as Store, Key, Response, Violation, Watch};
use std::collections::BTreeSet;

/// The messages of a watch, each with its events.
fn messages<'a>(watch: &Watch<'a>) -> Vec<(Response, &'a [Event])> {
    let mut rest = watch.events;
    let message =
        |response: &Response| (*response, rest.split_off(..response.events as usize).unwrap_or_default());
    watch.responses.iter().map(message).collect()
}

/// The revisions that a message tells of.
fn told((response, events): &(Response, &[Event])) -> impl Iterator<Item = i64> {
    events.iter().map(|event| event.revision).chain(response.progress.then_some(response.revision))
}

pub(super) fn holds(
    store: &Store,
    violation: &Violation,
    number: usize,
    doubted: &BTreeSet<Key>,
) -> Option<bool> {
    let (watch, revision) = (store.watch(number), violation.revision);
    let named = violation.operations.first().copied();
    let tells = |message| told(message).any(|told| told == revision);
    let tells_from = |least: i64, message| told(message).any(|told| told >= least);
    let messages = messages(&watch);

    Some(match violation.fault {
        Fault::Ahead { reachable } => {
            named.is_none() && messages.iter().any(tells) && is_ahead(store, revision, reachable)
        }
        Fault::EarlyEvent => {
            let one = store.operation(named?);
            messages.iter().any(|message| tells_from(revision, message) && message.0.time < one.call)
                && is_needed_for(&one, revision)?
        }
        Fault::Event => differs_from_change(store, violation, number, doubted)?,
        Fault::Watch(Broken::Progress) if violation.key.is_none() => {
            let last = messages.iter().rposition(|(one, _)| one.progress && one.revision == revision)?;
            named.is_none()
                && messages[..=last].iter().any(|message| tells_from(revision.saturating_add(1), message))
        }
        Fault::Watch(broken) => named.is_none() && breaks(store, violation, number, broken)?,
        _ => false,
    })
}

/// Whether a watcher got another event than the change that the named operation made, or none.
fn differs_from_change(
    store: &Store,
    violation: &Violation,
    number: usize,
    doubted: &BTreeSet<Key>,
) -> Option<bool> {
    let (watch, revision, key) = (store.watch(number), violation.revision, violation.key?);
    let past = Past::of(store, None, doubted);
    let maker = past.maker(revision).filter(|maker| violation.operations.first() == Some(maker))?;
    let made =
        effects(&store.operation(maker)).filter(|effect| effect.0 == key).last().map(|effect| effect.1);

    let Some(event) = watch.events.iter().find(|event| (event.revision, event.key) == (revision, key)) else {
        let is_certain = made? != Effect::Perhaps;
        return if is_due(store, violation, number) { is_certain.then_some(true) } else { Some(false) };
    };
    if made != Some(Effect::Perhaps) && made != Some(event.value.map_or(Effect::Delete, Effect::Put)) {
        return Some(true);
    }

    let before = past.state(key, revision - 1)?;
    let tells_created =
        (0..store.watch_count()).flat_map(|watch| store.watch(watch).events).any(|one| one.created);
    let is_other = |told: Entry| {
        before.is_none_or(|held| {
            (told.value, told.modified) != (held.value, held.modified)
                || ![0, told.version].contains(&held.version)
        })
    };
    if tells_created && event.created != before.is_none() || event.previous.is_some_and(is_other) {
        return Some(true);
    }

    // An event that looks right may still tell of a put whose lease did not exist, or of a wrong version.
    let is_version_open =
        event.previous.zip(before).is_some_and(|(told, held)| told.version != 0 && held.version == 0);
    (made != Some(Effect::Perhaps) && !is_version_open).then_some(false)
}

/// Whether a watcher must have got a change of the key at the revision.
fn is_due(store: &Store, violation: &Violation, number: usize) -> bool {
    let (first, last) = coverage(store, number);
    (first..=last).contains(&violation.revision)
        && violation.key.is_some_and(|key| store.watch(number).range.has(key))
}

/// Whether the event of the revision and the key breaks a promise.
fn breaks(store: &Store, violation: &Violation, number: usize, broken: Broken) -> Option<bool> {
    let (watch, revision, key) = (store.watch(number), violation.revision, violation.key?);
    let is_it = |event: &Event| (event.revision, event.key) == (revision, key);
    let others = (0..store.watch_count()).filter(|&other| other != number);
    let mut elsewhere = others.flat_map(|other| store.watch(other).events).filter(|event| is_it(event));

    let Some(at) = watch.events.iter().rposition(is_it) else {
        return Some(
            broken == Broken::Missing && is_due(store, violation, number) && elsewhere.next().is_some(),
        );
    };
    let (own, earlier, messages) = (watch.events[at], &watch.events[..at], messages(&watch));
    let earlier_messages = &messages[..messages.iter().rposition(|message| message.1.iter().any(is_it))?];

    Some(match broken {
        Broken::Nothing => revision < 2,
        Broken::Filter => !watch.range.has(key) || revision < watch.from,
        Broken::Order => earlier.iter().any(|event| event.revision > revision),
        Broken::Once => earlier.iter().any(is_it),
        Broken::Together => {
            earlier_messages.iter().flat_map(|message| message.1).any(|event| event.revision == revision)
        }
        Broken::Progress => {
            earlier_messages.iter().any(|(message, _)| message.progress && message.revision >= revision)
        }
        Broken::Agreement => elsewhere.any(|other| {
            (other.value, other.created) != (own.value, own.created)
                || other.previous.zip(own.previous).is_some_and(|(theirs, own)| theirs != own)
        }),
        _ => false,
    })
}
