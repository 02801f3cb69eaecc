//! Exactly once: offsets that a consumer group commits, in one transaction with the records that it sends. O(n log n).

use super::{Anomaly, Group, GroupOffset, Log, LogOutcome, Partition, Position, Record};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;

type Add<'a> = &'a mut dyn FnMut(Anomaly, &[usize], Record);

/// The clients that ever joined a group or committed for it, and the groups with an operation of which nothing is known.
struct Members {
    groups: FxHashMap<i64, BTreeSet<Group>>,
    blind: FxHashSet<Group>,
}

impl Members {
    fn of(log: &Log) -> Self {
        let commits = || log.offsets.iter().filter(|one| one.is_commit);
        let joined = |number| {
            if let Position::Joined(group) = log.operation(number).position {
                Some((number, group))
            } else {
                None
            }
        };
        let mut groups: FxHashMap<i64, BTreeSet<Group>> = FxHashMap::default();
        for (number, group) in
            (0..log.len()).filter_map(joined).chain(commits().map(|one| (one.operation, one.group)))
        {
            groups.entry(log.rows[number].process).or_default().insert(group);
        }
        let unknown = (0..log.len())
            .map(|number| log.operation(number))
            .filter(|one| one.outcome == LogOutcome::Info && one.polled.is_empty());
        Self {
            blind: unknown.filter_map(|one| groups.get(&one.process)).flatten().copied().collect(),
            groups,
        }
    }
}

/// The operations that tried to commit each offset.
fn committers(log: &Log) -> FxHashMap<(Group, Record), Vec<usize>> {
    let mut all: FxHashMap<_, Vec<usize>> = FxHashMap::default();
    log.offsets
        .iter()
        .filter(|one| one.is_commit)
        .for_each(|one| all.entry((one.group, one.at)).or_default().push(one.operation));
    all
}

fn acknowledged(log: &Log, is_commit: bool) -> impl Iterator<Item = &GroupOffset> {
    log.offsets
        .iter()
        .filter(move |one| one.is_commit == is_commit && log.rows[one.operation].outcome == LogOutcome::Ok)
}

/// Whether an operation polled a record below the offset that it commits. Such an offset was not there from the start.
fn advances(log: &Log, number: usize, to: Record) -> bool {
    log.operation(number)
        .polled
        .iter()
        .any(|record| record.partition == to.partition && record.offset < to.offset)
}

/// The operations that are the only possible source of an offset that a client fetched.
pub(super) fn seen(log: &Log) -> FxHashSet<usize> {
    if !log.has_fetched_offsets() {
        return FxHashSet::default();
    }
    let (committers, members) = (committers(log), Members::of(log));
    let only = |told: &GroupOffset| {
        let mut all = committers
            .get(&(told.group, told.at))?
            .iter()
            .filter(|&&number| log.rows[number].outcome != LogOutcome::Fail);
        all.next().copied().filter(|&number| all.next().is_none() && advances(log, number, told.at))
    };
    acknowledged(log, false).filter(|told| !members.blind.contains(&told.group)).filter_map(only).collect()
}

pub(super) fn find(log: &Log, add: Add<'_>) {
    if log.offsets.is_empty() {
        return;
    }
    let (members, mut consumed) = (Members::of(log), FxHashMap::default());
    let mut commits: BTreeMap<(Group, Partition), Vec<&GroupOffset>> = BTreeMap::new();
    for commit in acknowledged(log, true) {
        let is_passed = |record: &&Record| {
            record.partition == commit.at.partition
                && record.offset.is_some()
                && record.offset < commit.at.offset
        };
        for &record in log.operation(commit.operation).polled.iter().filter(is_passed) {
            let first = *consumed.entry((commit.group, record)).or_insert(commit.operation);
            if first != commit.operation {
                add(Anomaly::DuplicateConsumption, &[commit.operation, first], record);
            }
        }
        if !members.blind.contains(&commit.group) {
            commits.entry((commit.group, commit.at.partition)).or_default().push(commit);
        }
    }
    skips(log, &members, &commits, add);
    if log.has_fetched_offsets() {
        fetched(log, &members, &commits, add);
    }
}

/// From the first record that a group polled up to its greatest offset, it has consumed every record that was acknowledged.
fn skips(
    log: &Log,
    members: &Members,
    commits: &BTreeMap<(Group, Partition), Vec<&GroupOffset>>,
    add: Add<'_>,
) {
    let (mut sent, mut polled, mut first) = (Vec::new(), FxHashSet::default(), FxHashMap::default());
    for operation in (0..log.len()).map(|number| log.operation(number)) {
        sent.extend(operation.sent.iter().copied().filter(|_| operation.outcome == LogOutcome::Ok));
        for &group in members.groups.get(&operation.process).into_iter().flatten() {
            for record in operation.polled {
                polled.extend((operation.outcome != LogOutcome::Fail).then_some((group, *record)));
                let first = first.entry((group, record.partition)).or_insert(i64::MAX);
                *first = record.offset.unwrap_or(i64::MAX).min(*first);
            }
        }
    }
    sent.sort_unstable();
    for (&(group, partition), commits) in commits {
        let (Some(&first), Some(last)) =
            (first.get(&(group, partition)), commits.iter().max_by_key(|one| one.at.offset))
        else {
            continue;
        };
        let [from, to] = [Some(first), last.at.offset]
            .map(|offset| sent.partition_point(|one| (one.partition, one.offset) < (partition, offset)));
        // A poll without an offset may have returned any record with its value.
        let is_polled = |one: &Record| {
            [one.offset, None].iter().any(|&offset| polled.contains(&(group, Record { offset, ..*one })))
        };
        for &record in sent[from..to.max(from)].iter().filter(|one| !is_polled(one)) {
            add(Anomaly::CommitSkip, &[last.operation], record);
        }
    }
}

/// A fetched offset comes from a commit that did not fail, and that no other commit had replaced by then.
fn fetched(
    log: &Log,
    members: &Members,
    commits: &BTreeMap<(Group, Partition), Vec<&GroupOffset>>,
    add: Add<'_>,
) {
    let start = |number: usize| log.rows[number].span.0;
    let end = |number: usize| {
        Some(log.rows[number])
            .filter(|row| row.outcome == LogOutcome::Ok && row.span.1 > row.span.0)
            .map_or(i64::MAX, |row| row.span.1)
    };
    // Sorts the commits by end time, and pairs each end with the commit that began last among those that had ended by then.
    let by_end = |commits: &Vec<&GroupOffset>| {
        let mut ends: Vec<(i64, usize)> =
            commits.iter().map(|one| (end(one.operation), one.operation)).collect();
        ends.sort_by_rank();
        (1..ends.len()).for_each(|at| {
            ends[at].1 = std::cmp::max_by_key(ends[at - 1].1, ends[at].1, |&number| start(number));
        });
        ends
    };
    let (ends, committers): (FxHashMap<_, _>, _) =
        (commits.iter().map(|(of, all)| (*of, by_end(all))).collect(), committers(log));
    for told in acknowledged(log, false).filter(|told| !members.blind.contains(&told.group)) {
        let tried = committers.get(&(told.group, told.at)).map_or(&[][..], Vec::as_slice);
        let sources =
            || tried.iter().rev().copied().filter(|&number| log.rows[number].outcome != LogOutcome::Fail);
        let ends = ends.get(&(told.group, told.at.partition)).map_or(&[][..], Vec::as_slice);
        if sources().next().is_none()
            && let Some(&failed) = tried.iter().find(|&&number| advances(log, number, told.at))
        {
            add(Anomaly::AbortedCommit, &[told.operation, failed], told.at);
        } else if let Some(&(_, last)) =
            ends[..ends.partition_point(|one| one.0 < start(told.operation))].last()
            && sources().all(|source| end(source) < start(last))
        {
            add(Anomaly::LostCommit, &[told.operation, last], told.at);
        }
    }
}

#[cfg(test)]
mod tests;
