//! The watch events as evidence. Each watch is checked by itself and against the others. The result is one list of the changes
//! that watchers received, and the revisions at which nothing else can have changed.
//!
//! ```text
//! watch of a*, from 4:   4 a1   6 a2   [up to 9]      → revisions 4 to 9 changed nothing else under a*
//! watch of b:                   6 b           11 b    → …
//! ```
//!
//! O(e log e) for e events.

use crate::history::{End, Event, History, Key, NEVER, Range, Revision, Watch};
use crate::violation::{Broken, Fault, Violation};
use rustc_hash::FxHashMap;
use tribunal_base::csr::offsets;
use tribunal_base::sort::Sort;

/// A span of revisions for which a watcher received all events.
#[derive(Clone, Copy, Debug)]
struct Stretch {
    first: Revision,
    last: Revision,
    watch: u32,
}

/// The combined evidence of all watchers.
#[derive(Default, Debug)]
pub(super) struct Evidence {
    /// The events by revision and key, each with the first watch that reported it.
    events: Vec<(Event, u32)>,
    /// Where the events of each revision begin.
    starts: Vec<u32>,
    /// The spans covered by watchers of one key.
    single: FxHashMap<Key, Vec<Stretch>>,
    /// The spans covered by watchers of several keys.
    ranges: Vec<(Range, Vec<Stretch>)>,
    /// The greatest revision that a watcher saw, and that watch.
    pub(super) last: (Revision, u32),
    /// Revisions, each with the time at which a watch received it, and that watch.
    times: Vec<(Revision, i64, u32)>,
    /// For each revision, the first time at which a watcher received it or a later one.
    told: Vec<(i64, u32)>,
    /// Some event reports that its key is new. Then an event without this flag means that its key is not new.
    tells_created: bool,
}

impl Evidence {
    /// Checks the watches by themselves and against each other.
    pub(super) fn new(history: &History) -> Result<Self, Box<Violation>> {
        let mut evidence = Self::default();
        let mut ranges: FxHashMap<Range, Vec<Stretch>> = FxHashMap::default();
        // (revision, key, watch, place). Each watch is an already sorted run, so sorting is fast.
        let mut all: Vec<(Revision, Key, u32, u32)> = Vec::new();
        let watches = || (0..history.watch_count()).map(|number| history.watch(number));
        evidence.tells_created = watches().any(|watch| watch.events.iter().any(|event| event.created));
        for (number, watch) in (0..).zip(watches()) {
            let last = alone(&watch, number, &mut evidence.times)?;
            evidence.last = evidence.last.max((last, number));
            all.extend(
                (0..).zip(watch.events).map(|(place, event)| (event.revision, event.key, number, place)),
            );
            if let Some(first) = first(&watch).filter(|&first| first <= last) {
                ranges.entry(watch.range).or_default().push(Stretch { first, last, watch: number });
            }
        }
        all.sort_by_rank();
        for (place, &(revision, key, number, index)) in all.iter().enumerate() {
            let event = &history.watch(number as usize).events[index as usize];
            let is_known = place > 0 && (all[place - 1].0, all[place - 1].1) == (revision, key);
            if !is_known {
                evidence.events.push((*event, number));
            } else if !evidence.join(event) {
                let fault = Fault::Watch(Broken::Agreement);
                return Err(Violation::new(fault, revision, Some(key)).by(number).into());
            }
        }
        evidence.complete(history)?;
        for (range, stretches) in ranges {
            let stretches = joined(stretches);
            match range.end {
                End::Single => drop(evidence.single.insert(range.start, stretches)),
                _ => evidence.ranges.push((range, stretches)),
            }
        }
        Ok(evidence)
    }

    /// Builds the indexes by revision, once the number of revisions is known.
    pub(super) fn index(&mut self, last: Revision) {
        let revisions = last as usize + 2;
        self.starts = offsets(revisions, self.events.iter().map(|(event, _)| event.revision as u32));
        self.told = vec![(NEVER, 0); revisions];
        for (revision, time, watch) in std::mem::take(&mut self.times) {
            let told = &mut self.told[revision as usize];
            *told = (*told).min((time, watch));
        }
        for revision in (1..revisions).rev() {
            self.told[revision - 1] = self.told[revision - 1].min(self.told[revision]);
        }
    }

    /// Merges the event of another watcher into the last change. Returns false if they differ.
    fn join(&mut self, event: &Event) -> bool {
        let Some((known, _)) = self.events.last_mut() else { return true };
        let same = known.value == event.value
            && known.created == event.created
            && (known.previous == event.previous || known.previous.is_none() || event.previous.is_none());
        known.previous = known.previous.or(event.previous);
        same
    }

    /// Whether each watch has all events that other watches have for its keys and revisions.
    fn complete(&self, history: &History) -> Result<(), Box<Violation>> {
        let mut by_key: Vec<(Key, Revision)> =
            self.events.iter().map(|(event, _)| (event.key, event.revision)).collect();
        by_key.sort_by_rank();
        for (number, watch) in
            (0..).map_while(|i| (i < history.watch_count()).then(|| (i as u32, history.watch(i))))
        {
            let Some(first) = first(&watch) else { continue };
            let last = last(&watch);
            let mut rest = &by_key[by_key.partition_point(|&(key, _)| key < watch.range.start)..];
            let mut count = 0;
            while let Some(&(key, _)) = rest.first()
                && watch.range.has(key)
            {
                let (own, others) = rest.split_at(rest.partition_point(|&(other, _)| other == key));
                rest = others;
                let until = own.partition_point(|&(_, revision)| revision <= last);
                count += until.saturating_sub(own.partition_point(|&(_, revision)| revision < first));
            }
            if count != watch.events.len() {
                let told = |event: &Event| {
                    let at = watch.events.partition_point(|other| other.revision < event.revision);
                    let same = watch.events[at..].iter().take_while(|other| other.revision == event.revision);
                    same.into_iter().any(|other| other.key == event.key)
                };
                let from = self.events.partition_point(|(event, _)| event.revision < first);
                let missing = self.events[from..]
                    .iter()
                    .map(|(event, _)| event)
                    .take_while(|event| event.revision <= last)
                    .find(|event| watch.range.has(event.key) && !told(event));
                let (revision, key) =
                    missing.map_or((first, None), |event| (event.revision, Some(event.key)));
                return Err(Violation::new(Fault::Watch(Broken::Missing), revision, key).by(number).into());
            }
        }
        Ok(())
    }

    /// Whether nobody watched.
    pub(super) fn is_empty(&self) -> bool {
        self.single.is_empty() && self.ranges.is_empty()
    }

    /// The events that watchers received for a revision.
    pub(super) fn at(&self, revision: Revision) -> &[(Event, u32)] {
        let revision = revision as usize;
        &self.events[self.starts[revision] as usize..self.starts[revision + 1] as usize]
    }

    /// The watch that received a revision, or a later one, before this time.
    pub(super) fn told_before(&self, revision: Revision, time: i64) -> Option<u32> {
        self.told.get(revision as usize).filter(|&&(told, _)| told < time).map(|&(_, watch)| watch)
    }

    /// The time at which a watcher received a revision, or a later one.
    pub(super) fn told(&self, revision: Revision) -> i64 {
        self.told[revision as usize].0
    }

    /// Whether events report if their key existed before.
    pub(super) fn tells_created(&self) -> bool {
        self.tells_created
    }

    /// A watcher that would have received an event if the key had changed at this revision.
    pub(super) fn looked(&self, revision: Revision, key: Key) -> Option<u32> {
        let looked = |stretches: &Vec<Stretch>| {
            let after = stretches.partition_point(|stretch| stretch.first <= revision);
            let stretch = stretches[..after].last()?;
            (revision <= stretch.last).then_some(stretch.watch)
        };
        let many = || self.ranges.iter().filter(|(range, _)| range.has(key)).find_map(|(_, all)| looked(all));
        self.single.get(&key).and_then(looked).or_else(many)
    }
}

/// The first revision from which a watcher received all events, or `None` if it received nothing.
pub(super) fn first(watch: &Watch<'_>) -> Option<Revision> {
    if watch.from > 0 {
        return Some(watch.from);
    }
    let response = watch.responses.iter().find(|response| response.progress || response.events > 0)?;
    if response.events > 0 {
        Some(watch.events[0].revision)
    } else {
        Some(response.revision.saturating_add(1))
    }
}

/// The last revision up to which a watcher received all events, or 0 if it received nothing.
pub(super) fn last(watch: &Watch<'_>) -> Revision {
    let progress =
        watch.responses.iter().filter(|response| response.progress).map(|response| response.revision);
    progress.chain(watch.events.last().map(|event| event.revision)).max().unwrap_or(0)
}

/// Sorts stretches by their start, so that none lies inside another.
fn joined(mut stretches: Vec<Stretch>) -> Vec<Stretch> {
    stretches.sort_by_rank_of(|stretch| (stretch.first, std::cmp::Reverse(stretch.last)));
    let mut joined: Vec<Stretch> = Vec::new();
    for stretch in stretches {
        match joined.last_mut() {
            Some(before) if stretch.first <= before.last.saturating_add(1) => {
                before.last = before.last.max(stretch.last);
            }
            _ => joined.push(stretch),
        }
    }
    joined
}

/// Checks the promises to a watcher that do not depend on the store's changes: order, each event once, each revision in one
/// message, only the watched keys, and no event from before a notification. Returns the last revision that the watcher saw.
fn alone(
    watch: &Watch<'_>,
    number: u32,
    times: &mut Vec<(Revision, i64, u32)>,
) -> Result<Revision, Box<Violation>> {
    let mut events = watch.events;
    let (mut reached, mut promised) = (0, watch.from.saturating_sub(1));
    for response in watch.responses {
        let own;
        (own, events) = events.split_at(response.events as usize);
        let mut group: Vec<Key> = Vec::new();
        for (place, event) in own.iter().enumerate() {
            if place == 0 || own[place - 1].revision != event.revision {
                group.clear();
            }
            let broken = if event.revision < 2 {
                Broken::Nothing
            } else if !watch.range.has(event.key) {
                Broken::Filter
            } else if event.revision < reached {
                Broken::Order
            } else if group.contains(&event.key) {
                Broken::Once
            } else if event.revision == reached && group.is_empty() {
                // An earlier message had the same revision. So this is a repeated event, or a further part of that revision.
                let before = watch.events.len() - events.len() - own.len();
                let earlier =
                    watch.events[..before].iter().rev().take_while(|other| other.revision == reached);
                if earlier.into_iter().any(|other| other.key == event.key) {
                    Broken::Once
                } else {
                    Broken::Together
                }
            } else if event.revision <= promised {
                if watch.from > event.revision { Broken::Filter } else { Broken::Progress }
            } else {
                group.push(event.key);
                reached = event.revision;
                continue;
            };
            let fault = Fault::Watch(broken);
            return Err(Violation::new(fault, event.revision, Some(event.key)).by(number).into());
        }
        if response.progress {
            // A notification with a lower revision than an earlier message.
            if response.revision < reached || response.revision < promised && promised >= watch.from {
                let fault = Fault::Watch(Broken::Progress);
                return Err(Violation::new(fault, response.revision, None).by(number).into());
            }
            promised = promised.max(response.revision);
        }
        let knows = if response.progress { reached.max(response.revision) } else { reached };
        if response.time != NEVER && knows > 0 {
            times.push((knows, response.time, number));
        }
    }
    Ok(last(watch))
}
