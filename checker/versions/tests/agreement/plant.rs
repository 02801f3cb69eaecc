//! Changes a history so that usually no correct store explains it. The enumeration decides whether one still does.

use super::random::{Ask, Asked, Draft, Random, Reply};
use tribunal_versions::{Entry, Event};

/// One more, or one less.
fn shift(random: &mut Random, number: &mut i64) {
    *number += if random.chance(50) { 1 } else { -1 };
}

fn entry(random: &mut Random, entries: &mut Vec<Entry>, other: &[Entry]) {
    if entries.is_empty() {
        entries.extend(other.first());
        return;
    }
    let place = random.index(entries.len());
    match random.index(4) {
        0 => shift(random, &mut entries[place].modified),
        1 => shift(random, &mut entries[place].version),
        2 => {
            if let Some(other) = other.first() {
                entries[place].value = other.value;
            }
        }
        _ => drop(entries.remove(place)),
    }
}

fn event(random: &mut Random, events: &mut Vec<Event>) {
    if events.is_empty() {
        return;
    }
    let place = random.index(events.len());
    match random.index(6) {
        0 => drop(events.remove(place)),
        1 => events.insert(place, events[place]),
        2 => shift(random, &mut events[place].revision),
        3 => events[place].created ^= true,
        4 => events[place].value = events[place].previous.map(|entry| entry.value),
        _ => events.swap(0, place),
    }
}

/// Changes one thing.
pub(crate) fn plant(random: &mut Random, draft: &mut Draft) {
    let known: Vec<Entry> = draft
        .asked
        .iter()
        .filter_map(|asked| match &asked.reply {
            Reply::Range(_, entries, _) | Reply::Txn(_, _, _, entries) => entries.first().copied(),
            _ => None,
        })
        .collect();
    let place = random.index(draft.asked.len());
    let kind = random.index(10);
    if kind < 4 && !draft.watched.is_empty() {
        let watched = random.index(draft.watched.len());
        let messages = &mut draft.watched[watched].messages;
        if messages.is_empty() {
            return;
        }
        let message = random.index(messages.len());
        match random.index(5) {
            0 => drop(messages.remove(message)),
            1 => messages.swap(0, message),
            2 => messages[message].0.time -= random.index(60) as i64,
            3 if messages[message].0.progress => shift(random, &mut messages[message].0.revision),
            _ => event(random, &mut messages[message].1),
        }
        return;
    }
    let asked = &mut draft.asked[place];
    match kind {
        0..=4 => {
            let by = random.index(80) as i64 - 40;
            if !matches!(asked.ask, Ask::Grant(_)) {
                asked.call += by;
                asked.end = asked.end.saturating_add(by);
            }
        }
        5 => drop(draft.asked.remove(place)),
        _ => match &mut asked.reply {
            Reply::Range(revision, entries, count) => match random.index(4) {
                0 => shift(random, revision),
                1 => shift(random, count),
                _ => entry(random, entries, &known),
            },
            Reply::Txn(revision, failed, results, entries) => match random.index(4) {
                0 => shift(random, revision),
                1 => *failed ^= true,
                2 => {
                    if let Some(result) = results.first_mut() {
                        result.deleted ^= 1;
                    }
                }
                _ => {
                    if !entries.is_empty() {
                        let place = random.index(entries.len());
                        shift(random, &mut entries[place].modified);
                    }
                }
            },
            Reply::Stored(Some(revision)) | Reply::Done(Some(revision)) => shift(random, revision),
            Reply::Done(None) if matches!(asked.ask, Ask::Compact(_)) => asked.reply = Reply::Compacted,
            Reply::Compacted if matches!(asked.ask, Ask::Compact(_)) => asked.reply = Reply::Done(None),
            _ => {}
        },
    }
}

/// Changes one thing in a [`leased_draft`](super::random::leased_draft), mostly late, after some writes.
pub(crate) fn plant_in_leased(random: &mut Random, draft: &mut Draft) {
    if random.chance(15) {
        draft.asked.retain(|asked| !matches!(asked.ask, Ask::Grant(_)));
        return;
    }

    let Some(Asked { ask, reply, .. }) = draft.asked.last_mut() else { return };
    match (ask, reply) {
        (Ask::Compact(_), reply @ Reply::Future) => *reply = Reply::Done(None),
        (Ask::Range(..), Reply::Range(_, entries, _)) if !entries.is_empty() && random.chance(50) => {
            entries.push(entries[0]);
        }
        (Ask::Txn(conditions, ..), Reply::Txn(_, failed, ..)) if !conditions.is_empty() => *failed ^= true,
        (Ask::Txn(..), Reply::Txn(_, _, results, entries)) if !entries.is_empty() => {
            entries.clear();
            results.iter_mut().for_each(|result| result.listed = 0);
        }
        _ => plant(random, draft),
    }
}
