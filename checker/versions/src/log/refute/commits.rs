//! The rules about the offsets that consumer groups commit, applied to two operations. O(n) for each of their offsets.

use crate::log::{Log, LogOutcome, Operation, Position, Record};
use rustc_hash::FxHashSet;

/// The anomaly in the offsets that the first operation committed or fetched. The second operation may be needed to show it.
pub(in crate::log) fn of_offsets(log: &Log, first: usize, second: usize) -> Option<&'static str> {
    let all = || (0..log.len()).map(|number| log.operation(number));
    let (one, other) = (log.operation(first), log.operation(second));
    let is_over = |a: &Operation<'_>, b: &Operation<'_>| {
        a.outcome == LogOutcome::Ok && a.start < a.end && a.end < b.start
    };
    log.offsets.iter().filter(|own| own.operation == first && one.outcome == LogOutcome::Ok).find_map(|own| {
        let of_group = || log.offsets.iter().filter(|commit| commit.is_commit && commit.group == own.group);
        let commits = || of_group().filter(|commit| commit.at.partition == own.at.partition);
        let others = || commits().filter(|commit| commit.operation == second);
        let joined = all().filter(|by| by.position == Position::Joined(own.group));
        let members: FxHashSet<i64> = joined
            .chain(of_group().map(|commit| log.operation(commit.operation)))
            .map(|by| by.process)
            .collect();
        let group = || all().filter(|by| members.contains(&by.process));
        let is_below = |record: &Record, at: &Record| {
            record.partition == at.partition && record.offset.is_some() && record.offset < at.offset
        };
        let is_twice = |record: &Record| {
            is_below(record, &own.at)
                && other.polled.contains(record)
                && others().any(|commit| is_below(record, &commit.at))
        };
        if own.is_commit
            && first != second
            && other.outcome == LogOutcome::Ok
            && one.polled.iter().any(is_twice)
        {
            return Some("two transactions consumed one record");
        }
        if group().any(|by| by.outcome == LogOutcome::Info && by.polled.is_empty()) {
            return None;
        }
        if own.is_commit {
            let from =
                group().flat_map(|by| by.polled).filter(|record| is_below(record, &own.at)).min()?.offset;
            let consumed: FxHashSet<&Record> =
                group().filter(|by| by.outcome != LogOutcome::Fail).flat_map(|by| by.polled).collect();
            let mut sent = all().filter(|by| by.outcome == LogOutcome::Ok).flat_map(|by| by.sent);
            let is_skipped = |record: &Record| {
                record.offset >= from
                    && is_below(record, &own.at)
                    && !consumed.contains(record)
                    && !consumed.contains(&Record { offset: None, ..*record })
            };
            return sent
                .any(is_skipped)
                .then_some("an offset was committed behind a record that nobody consumed");
        }
        let mut sources = commits()
            .filter(|commit| commit.at == own.at)
            .map(|commit| log.operation(commit.operation))
            .filter(|by| by.outcome != LogOutcome::Fail);
        let is_wrong = match others().any(|commit| commit.at == own.at) {
            true => {
                sources.next().is_none()
                    && other
                        .polled
                        .iter()
                        .any(|record| record.partition == own.at.partition && record.offset < own.at.offset)
            }
            false => {
                others().next().is_some()
                    && is_over(&other, &one)
                    && sources.all(|source| is_over(&source, &other))
            }
        };
        is_wrong.then_some("an offset was told whose commit had failed, or had been replaced")
    })
}
