//! Tries all ways to give polled records their senders.
//!
//! A send is dropped as a candidate of a record if that pair alone breaks a rule. Records with one candidate take it. If the others
//! cannot each have a send of their own, no choice is right. Otherwise each candidate of the record with the fewest is assumed in
//! turn.

use super::plain::{Breach, Plain, Send, content};
use crate::log::{LogOutcome, Record};
use std::collections::{BTreeMap, BTreeSet};

/// A polled record without a sender, and the sends that may have written it.
type Open = (Record, Vec<Send>);

/// The most records that the search may look at.
const BUDGET: usize = 20_000_000;

/// The polled records that have no committed sender. Records of one value may share their list of candidates, so each list comes
/// with all its records.
pub(super) fn unsent(plain: &Plain<'_>) -> Vec<(Vec<Record>, Vec<Send>)> {
    let (committed, unknown) = (plain.senders(LogOutcome::Ok), plain.senders(LogOutcome::Info));
    let mut all = Vec::new();
    let mut by_value: BTreeMap<_, Vec<Record>> = BTreeMap::new();
    for record in plain.pollers.keys().filter(|record| !committed.contains_key(record)) {
        match unknown.get(record) {
            Some(sends) => all.push((vec![*record], sends.clone())),
            None if !plain.is_identified(record) && plain.sends.contains_key(&content(record)) => {}
            None => by_value.entry(content(record)).or_default().push(*record),
        }
    }
    for (value, records) in by_value {
        let sends = plain.sends.get(&value).into_iter().flatten().copied();
        let has_no_offset =
            |&(operation, position): &Send| plain.steps[operation].sent[position].offset.is_none();
        all.push((records, sends.filter(has_no_offset).collect()));
    }
    all
}

/// Assumes the sender of each record that has only one candidate. Returns the values with too few candidates.
pub(super) fn assume_only_senders(plain: &mut Plain<'_>) -> Vec<Breach> {
    let mut breaches = Vec::new();
    for (records, sends) in unsent(plain) {
        if let ([record], [send]) = (&records[..], &sends[..]) {
            plain.assume(*send, *record);
        } else if records.len() > sends.len() {
            let pollers = records.iter().flat_map(|record| &plain.pollers[record]).copied();
            let senders = plain.sends.get(&content(&records[0])).into_iter().flatten().map(|send| send.0);
            let why = "a record was polled that nobody sent, or whose transaction failed";
            breaches.push((why, pollers.chain(senders).collect()));
        }
    }
    breaches
}

/// Whether some choice breaks no rule; `None` if there are too many to try.
pub(super) fn any_is_right(plain: &Plain<'_>) -> Option<bool> {
    let size = plain.steps.iter().map(|step| 1 + step.sent.len() + step.polled.len()).sum();
    let mut search = Search { left: BUDGET, size };
    let mut open: Vec<Open> = Vec::new();
    for (records, sends) in unsent(plain) {
        search.spend(records.len().saturating_mul(sends.len()))?;
        open.extend(records.into_iter().map(|record| (record, sends.clone())));
    }

    let mut stack = vec![(plain.clone(), open)];
    while let Some((mut plain, mut open)) = stack.pop() {
        if !search.propagate(&mut plain, &mut open)? {
            continue;
        }
        let Some(fewest) = (0..open.len()).min_by_key(|&at| open[at].1.len()) else { return Some(true) };
        search.spend(search.size)?;
        let mut without = open.clone();
        open[fewest].1 = vec![without[fewest].1.remove(0)];
        stack.extend([(plain.clone(), without), (plain, open)]);
    }
    Some(false)
}

struct Search {
    left: usize,
    /// The cost of applying all rules once.
    size: usize,
}

impl Search {
    fn spend(&mut self, steps: usize) -> Option<()> {
        self.left = self.left.checked_sub(steps)?;
        Some(())
    }

    fn is_right(&mut self, plain: &Plain<'_>) -> Option<bool> {
        self.spend(4 * self.size)?;
        Some(plain.breaches().is_empty())
    }

    /// Drops candidates and assumes the only ones. Returns false if no choice is left.
    fn propagate(&mut self, plain: &mut Plain<'_>, open: &mut Vec<Open>) -> Option<bool> {
        let mut has_tried_pairs = false;
        loop {
            self.spend(self.size + open.iter().map(|one| one.1.len()).sum::<usize>())?;
            drop_misfits(plain, open);
            if !self.can_match(open)? {
                return Some(false);
            }
            if let Some(only) = open.iter().position(|one| one.1.len() == 1) {
                let (record, sends) = open.swap_remove(only);
                plain.assume(sends[0], record);
                open.iter_mut().for_each(|other| other.1.retain(|send| *send != sends[0]));
                continue;
            }
            if has_tried_pairs {
                return self.is_right(plain);
            }
            if !self.is_right(plain)? {
                return Some(false);
            }
            self.drop_wrong_transactions(plain, open)?;
            has_tried_pairs = true;
        }
    }

    /// Applies all rules to each pair whose operation does more than that one send.
    fn drop_wrong_transactions(&mut self, plain: &mut Plain<'_>, open: &mut [Open]) -> Option<()> {
        for (record, sends) in open {
            let mut kept = Vec::new();
            for &send in &*sends {
                let before = plain.steps[send.0].clone();
                plain.assume(send, *record);
                let is_right = before.sent.len() + before.polled.len() == 1 || self.is_right(plain)?;
                plain.steps[send.0] = before;
                kept.extend(is_right.then_some(send));
            }
            *sends = kept;
        }
        Some(())
    }

    /// Whether each record can have a send of its own.
    fn can_match(&mut self, open: &[Open]) -> Option<bool> {
        let mut owners: BTreeMap<Send, usize> = BTreeMap::new();
        for first in 0..open.len() {
            // A path of records, each with the send that it wants to take from the next.
            let mut path = vec![(first, 0)];
            let mut visited = BTreeSet::new();
            while let Some(&(record, _)) = path.last() {
                let sends = &open[record].1;
                self.spend(sends.len())?;
                let free = sends.iter().position(|send| !owners.contains_key(send));
                let Some(next) = free.or_else(|| sends.iter().position(|send| !visited.contains(send)))
                else {
                    path.pop();
                    continue;
                };
                visited.insert(sends[next]);
                *path.last_mut()? = (record, next);
                let Some(&owner) = owners.get(&sends[next]) else { break };
                path.push((owner, 0));
            }
            if path.is_empty() {
                return Some(false);
            }
            owners.extend(path.into_iter().map(|(record, wanted)| (open[record].1[wanted], record)));
        }
        Some(true)
    }
}

/// Drops the sends that began after a poll of the record had ended, or that would be out of order among those of their client.
fn drop_misfits(plain: &Plain<'_>, open: &mut [Open]) {
    let mut placed = BTreeMap::new();
    for (number, step) in plain.steps.iter().enumerate().filter(|(_, step)| step.outcome == LogOutcome::Ok) {
        for (position, record) in step.sent.iter().enumerate().filter(|(_, record)| record.offset.is_some()) {
            placed.insert(((step.recorded.process, record.partition), (number, position)), record.offset);
        }
    }

    for (record, sends) in open {
        let polls = plain.pollers[record].iter().map(|&poller| &plain.steps[poller].recorded);
        let ends =
            polls.filter(|poll| poll.outcome == LogOutcome::Ok && poll.start < poll.end).map(|poll| poll.end);
        let deadline = ends.min().unwrap_or(i64::MAX);
        sends.retain(|&send| {
            let sender = &plain.steps[send.0].recorded;
            let client = (sender.process, record.partition);
            let before = placed.range((client, (0, 0))..(client, send)).next_back();
            let after = placed.range((client, (send.0, send.1 + 1))..(client, (usize::MAX, 0))).next();
            sender.start <= deadline
                && before.is_none_or(|(_, offset)| *offset < record.offset)
                && after.is_none_or(|(_, offset)| *offset > record.offset)
        });
    }
}
