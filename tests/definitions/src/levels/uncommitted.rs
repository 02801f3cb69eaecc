//! Read uncommitted, which has no sources and no visible sets.

use super::{Step, World, is_same, keys, matches};
use crate::record::Outcome;
use serde_json::Value;

impl World<'_> {
    /// Read uncommitted: a transaction reads back its own writes, every other value was written by some transaction at some time,
    /// and each list that was read follows the commit order.
    pub(super) fn is_uncommitted(&self, order: &[usize]) -> bool {
        let committed = || order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok);
        let values = committed().all(|&reader| {
            let steps = &self.all[reader].steps;
            steps.iter().enumerate().all(|(at, (key, step))| {
                let writes = |(of, step): &(String, Step)| match step {
                    Step::Write(value) if of == key => Some(value.clone()),
                    _ => None,
                };
                let own = steps[..at].iter().rev().find_map(writes);
                let others = (0..self.all.len()).filter(|&other| other != reader);
                let others = others.flat_map(|other| self.all[other].steps.iter().filter_map(writes));
                let mut held = match own {
                    Some(own) => vec![own],
                    None => others.chain([self.history.initial(key)]).collect(),
                }
                .into_iter();
                match step {
                    Step::Read(_) | Step::Cursor(_) if self.is_list(key) || self.is_counter(key) => true,
                    Step::Read(value) | Step::Cursor(value) => held.any(|held| is_same(&held, value)),
                    Step::Other(value) => held.any(|held| held != *value),
                    Step::Miss(condition) => held.any(|held| !matches(condition, &held)),
                    _ => true,
                }
            })
        });
        let lists: Vec<String> = keys(self.history).into_iter().filter(|key| self.is_list(key)).collect();
        values && lists.iter().all(|key| self.is_ordered(key, order))
    }

    /// Any sum may have been there at some moment.
    pub(super) fn is_counter(&self, key: &str) -> bool {
        let mut all = self.all.iter().flat_map(|transaction| &transaction.steps);
        all.any(|(of, step)| of == key && matches!(step, Step::Add(_)))
    }

    pub(super) fn is_list(&self, key: &str) -> bool {
        let all = self.all.iter().flat_map(|transaction| &transaction.steps);
        all.filter(|(of, _)| of == key).any(|(_, step)| match step {
            Step::Append(_) => true,
            Step::Read(value) => value.is_array(),
            _ => false,
        })
    }

    /// Whether each read of a list shows the initial elements, then elements of others (once each, in commit order), then the
    /// reader's own. If all reads agree, also requires that no unseen writer committed before a writer that was seen.
    fn is_ordered(&self, key: &str, order: &[usize]) -> bool {
        let appends = |at: usize, steps: usize| {
            let steps = self.all[at].steps[..steps].iter().filter(|(of, _)| of == key);
            steps.filter_map(|(_, step)| if let Step::Append(value) = step { Some(value) } else { None })
        };
        let all = |at: usize| appends(at, self.all[at].steps.len());
        let writer = |element: &Value| (0..self.all.len()).find(|&at| all(at).any(|other| other == element));
        // The place of an element in the commit order, or nothing if its writer has aborted.
        let place = |element: &Value| {
            let by = writer(element)?;
            let place = order.iter().position(|&at| at == by)?;
            Some((place, all(by).position(|other| other == element)))
        };
        let initial = self.history.initial(key).as_array().cloned().unwrap_or_default();
        let mut reads: Vec<Vec<Value>> = Vec::new();
        for &reader in order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok) {
            for (at, (of, step)) in self.all[reader].steps.iter().enumerate() {
                let (true, Step::Read(value)) = (of == key, step) else { continue };
                let read = value.as_array().cloned().unwrap_or_default();
                let own: Vec<Value> = appends(reader, at).cloned().collect();
                let Some(others) =
                    read.strip_prefix(&initial[..]).and_then(|rest| rest.strip_suffix(&own[..]))
                else {
                    return false;
                };
                let by_others = others.iter().all(|element| writer(element).is_some_and(|by| by != reader));
                let places: Vec<_> = others.iter().chain(&own).filter_map(place).collect();
                if !by_others || !places.is_sorted_by(|a, b| a < b) {
                    return false;
                }
                reads.push(read);
            }
        }
        let longest = reads.iter().max_by_key(|read| read.len()).cloned().unwrap_or_default();
        let committed =
            order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok && all(at).next().is_some());
        let seen = committed.map(|&at| all(at).any(|element| longest.contains(element)));
        !reads.iter().all(|read| longest.starts_with(read))
            || seen.is_sorted_by(|before, after| before >= after)
    }
}
