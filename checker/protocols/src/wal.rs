//! Write-ahead logs (Gray & Reuter 1993; Mohan et al. 1992).
//!
//! A transaction is a *winner* if its commit record reached the disk before the next crash, else a *loser*. [`fates`] finds that
//! out. Then each promise is one pass over the log.

mod fates;

use crate::log::{Action, Log, NONE};
use crate::outages::by_time;
use crate::promise::Promise;
use crate::reason::Reason;
use crate::verdict::{Checked, broken, unfit};
use crate::words::listing;
use fates::Fates;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeMap;

/// Checks a promise. Returns whether it could have been broken.
pub(crate) fn check(log: &Log, promise: Promise, notes: &mut Vec<String>) -> Checked<bool> {
    require_crashes_in_place(log)?;
    let fates = Fates::of(log, notes)?;
    let on_disk = log.has(Action::Flush) || log.has(Action::OnDisk);
    match promise {
        Promise::WriteAhead => ahead(&fates).map(|()| on_disk || log.has(Action::Answer)),
        Promise::RedoOnly => redo_only(&fates).map(|()| on_disk),
        Promise::UndoOnly => undo_only(&fates),
        _ => {
            notes.extend(fates.plan());
            recovery(&fates, notes)
        }
    }
}

/// The lines are the order of the records, so a crash whose time puts it elsewhere leaves open what was lost.
fn require_crashes_in_place(log: &Log) -> Checked {
    let goes_back = |a: u32, b: u32| by_time(log, a, b) == Some(false);
    let mut timed = log.ids().filter(|&event| log.time(event).is_some()).peekable();
    let mut previous = NONE;

    while let Some(event) = timed.next() {
        let next = timed.peek().copied().unwrap_or(NONE);
        let is_misplaced = goes_back(previous, event) || goes_back(event, next);
        let clock_restarts = goes_back(previous, next);
        if log[event].action == Action::Crash && is_misplaced && !clock_restarts {
            return unfit(log, event, "its time puts it among other lines; sort the lines by time");
        }
        previous = event;
    }
    Ok(())
}

fn ahead(fates: &Fates<'_>) -> Checked {
    let log = fates.log;
    for event in log.ids() {
        let (record, reason) = match log[event].action {
            Action::Update if fates.commit(event) < event => {
                return broken([event, fates.commit(event)], Reason::UpdateAfterCommit);
            }
            Action::Flush if fates.last_update(event) != NONE => {
                (fates.last_update(event), Reason::FlushedEarly)
            }
            Action::Answer => (fates.commit(event), Reason::AnsweredEarly),
            _ => continue,
        };
        if fates.forced(record) > event {
            return broken([event, record, fates.forced(record)], reason);
        }
    }
    disk_holds_only(fates, &|update| fates.forced(update) != NONE, Reason::UnloggedValue)
}

fn redo_only(fates: &Fates<'_>) -> Checked {
    let log = fates.log;
    for flush in log.with(Action::Flush) {
        let update = fates.last_update(flush);
        if update != NONE && !fates.wins(update) && fates.abort(update) > flush {
            let reason = Reason::FlushedLoser { update, loss: fates.loss(update) };
            return broken([flush, update, fates.commit(update), fates.abort(update)], reason);
        }
    }
    disk_holds_only(fates, &|update| fates.wins(update), Reason::UncommittedValue)
}

/// Each value that a crash left on the disk is the initial value, or comes from an update that may have put it there.
fn disk_holds_only(fates: &Fates<'_>, may: &dyn Fn(u32) -> bool, reason: Reason) -> Checked {
    let log = fates.log;
    let mut written = FxHashMap::default();
    for event in log.ids().filter(|_| log.has(Action::OnDisk)) {
        let cell = (log[event].subject, log.value(log[event].new));
        let last = written.get(&cell).copied();
        match log[event].action {
            _ if last.is_some_and(may) => {}
            Action::Update => drop(written.insert(cell, event)),
            Action::OnDisk if fates.initial(cell.0).is_some_and(|initial| log.value(initial) != cell.1) => {
                return broken([event, last.unwrap_or(NONE)], reason);
            }
            _ => {}
        }
    }
    Ok(())
}

/// Each winner's update is flushed before the crash, or the disk has its value or a later one. One pass from the end.
fn undo_only(fates: &Fates<'_>) -> Checked<bool> {
    let log = fates.log;
    let (mut found, mut disk, mut safe) = (FxHashMap::default(), FxHashMap::default(), FxHashSet::default());
    let (mut crash, mut has_checkpoint, mut is_telling) = (NONE, false, false);
    for event in log.ids().rev() {
        let item = log[event].subject;
        match log[event].action {
            Action::OnDisk => drop(found.insert(item, event)),
            Action::Crash => {
                (crash, has_checkpoint, disk, safe) =
                    (event, false, std::mem::take(&mut found), FxHashSet::default());
            }
            Action::Checkpoint => has_checkpoint = true,
            Action::Flush if !disk.contains_key(&item) => drop(safe.insert(item)),
            Action::Update => {
                let seen = disk.get(&item).copied();
                if seen.map_or(has_checkpoint, |seen| log.value(log[seen].new) == log.value(log[event].new)) {
                    safe.insert(item);
                }
                is_telling |= fates.wins(event);
                if fates.wins(event) && !safe.contains(&item) {
                    return broken(
                        [event, fates.commit(event), crash, seen.unwrap_or(NONE)],
                        Reason::NeverFlushed,
                    );
                }
            }
            _ => {}
        }
    }
    Ok(is_telling)
}

/// Each item holds the value of its last winner.
fn recovery(fates: &Fates<'_>, notes: &mut Vec<String>) -> Checked<bool> {
    let log = fates.log;
    let (mut won, mut is_telling) = (vec![NONE; log.names.len()], false);
    for event in log.ids() {
        let item = log[event].subject;
        match log[event].action {
            Action::Update if fates.wins(event) => won[item as usize] = event,
            Action::Recovered => {
                let winner = won[item as usize];
                let right = if winner == NONE { fates.initial(item) } else { Some(log[winner].new) };
                is_telling |= right.is_some();
                if let Some(right) = right.filter(|&right| log.value(right) != log.value(log[event].new)) {
                    return wrongly_recovered(fates, event, winner, right);
                }
            }
            _ => {}
        }
    }
    let recovered: FxHashSet<u32> = log.with(Action::Recovered).map(|event| log[event].subject).collect();
    let unseen = log.with(Action::Update).filter(|&event| !recovered.contains(&log[event].subject));
    let unknown = log.with(Action::Recovered).filter(|&event| fates.initial(log[event].subject).is_none());
    let open: BTreeMap<u32, u32> = unseen.chain(unknown).map(|event| (log[event].subject, event)).collect();
    if !open.is_empty() {
        let items = listing(&mut open.values().map(|&event| log.what(event)));
        notes.push(format!(
            "not checked, because the value before or after recovery is not recorded: {items}"
        ));
    }
    Ok(is_telling)
}

fn wrongly_recovered<T>(fates: &Fates<'_>, event: u32, winner: u32, right: u32) -> Checked<T> {
    let log = fates.log;
    let last = |action| log.with(action).rfind(|&other| other < event).unwrap_or(NONE);
    let cell = |event: u32| (log[event].subject, log.value(log[event].new));
    let writer = log.with(Action::Update).rfind(|&update| update < event && cell(update) == cell(event));
    let loser = writer.filter(|&update| !fates.wins(update)).unwrap_or(NONE);
    let reason = Reason::Recovered {
        right: log.value(right).to_owned(),
        winner: (winner != NONE).then_some(winner),
        loser: (loser != NONE).then(|| (loser, fates.loss(loser))),
    };
    let events = [
        event,
        winner,
        fates.commit(winner),
        loser,
        fates.commit(loser),
        fates.abort(loser),
        last(Action::Checkpoint),
        last(Action::Crash),
    ];
    broken(events, reason)
}
