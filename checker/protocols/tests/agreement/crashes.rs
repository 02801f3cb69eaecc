//! In a log with times, a crash counts where its time puts it, wherever its line is.

use crate::random::{self, Dice, Row};
use tribunal_protocols::Action::{self, *};
use tribunal_protocols::{
    Event, Log, NONE, Options, Promise, ProtocolDecision, Topic, check, definition, recovery_line,
};

/// An event with its time. Its `line` identifies it in any order.
type Timed = (Event, i64);

const NO_TIME: i64 = -1;

/// A log of four processes, of which 0 coordinates.
fn log_of(events: &[Timed]) -> Log {
    let mut log = Log::default();
    (0..4).for_each(|process| _ = log.process(&process.to_string()));
    (0..20).for_each(|name| _ = log.name(&name.to_string()));
    log.roles.coordinators.insert(NONE, 0);

    for &(event, time) in events {
        log.push(event);
        log.set_number(time);
        if time != NO_TIME {
            log.set_time(time, time);
        }
    }
    log
}

/// Whether a promise holds, if the log is not refused. The definition must agree.
fn holds(log: &Log, promise: Promise) -> Option<bool> {
    let options = Options::default();
    let report = check(log, promise.into(), &options).ok()?;

    let confirmed = match (&report.verdict, &report.reason) {
        (ProtocolDecision::Violated(found), Some(reason)) => {
            definition::explains(log, (promise, promise.into()), &found.events, reason, &options)
        }
        _ => definition::keeps(log, promise.into(), &[], &options),
    };
    assert_eq!(confirmed, Some(true), "{promise:?}: {report:?}: {log:?}");
    Some(report.reason.is_none())
}

/// A run with more crashes and recoveries, in which each event has the time of this many in a row.
fn with_outages(dice: &mut Dice, rows: &[Row], per_instant: u32) -> Vec<Timed> {
    let mut events: Vec<Event> = rows.iter().map(|row| row.event).collect();
    for _ in 0..=dice.below(3) {
        let outage = Event::new(dice.pick(&[Crash, Crash, Recover]), dice.pick(&[0, 1, 2, NONE, NONE]));
        events.insert(dice.below(events.len() as u32 + 1) as usize, outage);
    }
    (1..).zip(events).map(|(line, event)| (Event { line, ..event }, (line / per_instant).into())).collect()
}

/// Another interleaving of the processes. With `moves_outages`, crashes and recoveries also leave the order of their process.
fn reordered(dice: &mut Dice, events: &[Timed], moves_outages: bool) -> Vec<Timed> {
    let is_free = |event: &Event| moves_outages && matches!(event.action, Crash | Recover);
    let (mut left, mut lines) = (events.to_vec(), Vec::new());

    while !left.is_empty() {
        let (chosen, _) = dice.pick(&left);
        let is_next = |(event, _): &Timed| {
            *event == chosen || event.process == chosen.process && !is_free(event) && !is_free(&chosen)
        };
        lines.push(left.remove(left.iter().position(is_next).unwrap()));
    }
    lines
}

/// The note on the recovery line, which names checkpoints by their `line`.
fn recovery_note(log: &Log) -> Option<String> {
    check(log, Promise::UsefulCheckpoints.into(), &Options::default()).ok()?.notes.into_iter().next()
}

fn order_of_lines_does_not_matter(topic: Topic, make: fn(&mut Dice) -> Vec<Row>) {
    let (mut dice, mut verdicts) = (Dice::default(), [0; 2]);
    for _ in 0..crate::cases() / 3 {
        let (rows, per_instant) = (make(&mut dice), dice.pick(&[1, 1, 3]));
        let events = with_outages(&mut dice, &rows, per_instant);
        // Within an instant, only the lines order a process.
        let moved = reordered(&mut dice, &events, per_instant == 1);
        let (log, other) = (log_of(&events), log_of(&moved));

        for &promise in Promise::ALL.iter().filter(|promise| promise.topic() == topic) {
            let verdict = holds(&log, promise);
            assert_eq!(verdict, holds(&other, promise), "{promise:?}: {moved:?}");
            verdict.into_iter().for_each(|holds| verdicts[usize::from(holds)] += 1);
        }
        assert_eq!(recovery_note(&log), recovery_note(&other), "{moved:?}");
    }
    assert!(verdicts.iter().all(|&count| count > crate::cases() / 100), "{verdicts:?}");
}

#[test]
fn reordered_commits() {
    order_of_lines_does_not_matter(Topic::Commit, random::commit);
}

#[test]
fn reordered_critical_sections() {
    order_of_lines_does_not_matter(Topic::Exclusion, random::exclusion);
}

#[test]
fn reordered_checkpoints() {
    order_of_lines_does_not_matter(Topic::Checkpoints, random::checkpoints);
}

#[test]
fn reordered_deliveries() {
    order_of_lines_does_not_matter(Topic::Delivery, random::messages);
}

#[test]
fn the_definitions_agree_where_some_times_are_missing() {
    let mut dice = Dice::default();
    for _ in 0..crate::cases() / 3 {
        let rows = random::commit(&mut dice);
        let mut events = with_outages(&mut dice, &rows, 2);
        events.iter_mut().filter(|_| dice.below(3) == 0).for_each(|event| event.1 = NO_TIME);

        let log = log_of(&reordered(&mut dice, &events, true));
        for promise in [Promise::JustifiedAbort, Promise::NonBlocking, Promise::ThreePhase] {
            holds(&log, promise);
        }
    }
}

/// A log of actions with their processes and times, all about one subject.
fn of_steps(steps: &[(Action, u32, i64)]) -> Log {
    let timed = |&(action, process, time): &_| (Event { subject: 0, ..Event::new(action, process) }, time);
    log_of(&steps.iter().map(timed).collect::<Vec<_>>())
}

#[test]
fn only_a_crash_during_its_transaction_justifies_an_abort() {
    let run = [(VoteYes, 1, 10), (VoteYes, 2, 20), (DecideAbort, 0, 30), (DecideAbort, 1, 40)];
    for (before, is_justified) in [
        (&[(Crash, 2, 25)][..], true),
        (&[(Crash, NONE, 30)], true),
        (&[(Crash, 2, 35)], false),
        (&[(Crash, NONE, 35)], false),
        (&[(Crash, 3, 25)], false),
        (&[(Crash, 2, 1), (Recover, 2, 15)], true),
        (&[(Crash, 2, 1), (Recover, 2, 5)], false),
        (&[(Crash, 2, 1), (Recover, NONE, 5)], false),
        (&[(Crash, NONE, 1), (Recover, 1, 2), (Recover, 2, 3), (Recover, 0, 4)], false),
        (&[(Send, 0, 1), (Crash, 0, 2), (Recover, 0, 3), (Receive, 1, 4)], true),
    ] {
        let log = of_steps(&[before, &run].concat());
        assert_eq!(holds(&log, Promise::JustifiedAbort), Some(is_justified), "{before:?}");
    }
}

#[test]
fn only_a_crash_between_a_vote_and_the_commit_or_the_end_excuses() {
    for process in [1, NONE] {
        for (time, excuses) in [(5, false), (15, true), (35, false)] {
            let log =
                of_steps(&[(VoteYes, 1, 10), (Crash, process, time), (DecideCommit, 0, 20), (End, NONE, 30)]);
            let verdicts = [Promise::ThreePhase, Promise::NonBlocking].map(|promise| holds(&log, promise));
            assert_eq!(verdicts, [Some(excuses); 2], "{process} at {time}");
        }
    }
}

#[test]
fn a_process_returns_to_a_checkpoint_from_before_its_crash() {
    let log = of_steps(&[(Local, 0, 1), (Checkpoint, 0, 2), (Checkpoint, 0, 4), (Crash, NONE, 3)]);
    assert_eq!(recovery_line(&log).unwrap()[0], 1);
}

#[test]
fn a_write_ahead_log_with_a_crash_out_of_place_is_refused() {
    for (crash, later, is_checked) in [(25, 30, true), (25, 0, true), (15, 30, false), (35, 30, false)] {
        let log = of_steps(&[(Update, 0, 10), (Commit, 0, 20), (Crash, NONE, crash), (Begin, 1, later)]);
        assert_eq!(holds(&log, Promise::WriteAhead).is_some(), is_checked, "{crash}, {later}");
    }
}
