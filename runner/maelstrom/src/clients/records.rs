//! What the clients of the kafka workload have sent and polled.

use serde_json::Value;
use std::collections::{BTreeMap, HashMap, HashSet};

/// An offset for each key.
pub(super) type Offsets = BTreeMap<String, i64>;

/// The offsets and messages that a poll returned for each key.
pub(super) type Polled = BTreeMap<String, Vec<(i64, Value)>>;

/// The highest offset of each key that has any.
pub(super) fn highest(polled: &Polled) -> Offsets {
    let of_key = |(key, records): (&String, &Vec<(i64, Value)>)| {
        Some((key.clone(), records.iter().map(|record| record.0).max()?))
    };
    polled.iter().filter_map(of_key).collect()
}

/// Raises the offset of a key.
pub(super) fn raise(offsets: &mut Offsets, key: &str, to: i64) {
    let offset = offsets.entry(key.to_owned()).or_insert(to);
    *offset = to.max(*offset);
}

#[derive(Default)]
pub(super) struct Records {
    /// The highest offset of each key that was sent to or polled.
    pub(super) ends: Offsets,
    /// The highest offset of each key that was polled.
    polled_ends: Offsets,
    /// The acknowledged sends: their operation, key, message and offset.
    sent: Vec<(usize, String, i64, i64)>,
    /// For each key and message, the polls that returned it.
    polled: HashMap<String, HashMap<i64, Vec<usize>>>,
    /// The polls whose offsets were then committed.
    committed: HashSet<usize>,
}

impl Records {
    pub(super) fn send(&mut self, call: usize, key: String, message: i64, offset: i64) {
        raise(&mut self.ends, &key, offset);
        self.sent.push((call, key, message, offset));
    }

    pub(super) fn poll(&mut self, call: usize, polled: &Polled) {
        for (key, offset) in highest(polled) {
            raise(&mut self.ends, &key, offset);
            raise(&mut self.polled_ends, &key, offset);
        }
        for (key, records) in polled {
            let polls = self.polled.entry(key.clone()).or_default();
            for message in records.iter().filter_map(|record| record.1.as_i64()) {
                polls.entry(message).or_default().push(call);
            }
        }
    }

    pub(super) fn commit(&mut self, poll: usize) {
        self.committed.insert(poll);
    }

    /// The last poll of each acknowledged message that was polled but never committed.
    pub(super) fn uncommitted(&self) -> Vec<usize> {
        let polls = self.sent.iter().filter_map(|(_, key, message, _)| self.polled.get(key)?.get(message));
        let uncommitted = polls.filter(|polls| !polls.iter().any(|poll| self.committed.contains(poll)));
        uncommitted.filter_map(|polls| polls.last().copied()).collect()
    }

    /// The keys whose last message nobody has polled.
    pub(super) fn lagging(&self) -> impl Iterator<Item = String> {
        self.ends
            .iter()
            .filter(|&(key, end)| self.polled_ends.get(key) < Some(end))
            .map(|(key, _)| key.clone())
    }

    /// Whether a client that polls from these offsets next has passed all messages.
    pub(super) fn are_before(&self, offsets: &Offsets) -> bool {
        self.ends.iter().all(|(key, end)| offsets.get(key) > Some(end))
    }

    /// The acknowledged sends that no poll returned.
    pub(super) fn unpolled(&self) -> Vec<(usize, String)> {
        let unpolled = self.sent.iter().filter(|(_, key, message, _)| {
            !self.polled.get(key).is_some_and(|all| all.contains_key(message))
        });
        unpolled
            .map(|(call, key, message, offset)| {
                (*call, format!("message {message} at offset {offset} of key {key}"))
            })
            .collect()
    }
}
