//! Short random runs of each protocol.

use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use tribunal_protocols::Action::{self, *};
use tribunal_protocols::{Event, Log, NONE};

pub(crate) struct Dice(TestRunner);

impl Default for Dice {
    fn default() -> Self {
        Self(TestRunner::deterministic())
    }
}

impl Dice {
    pub(crate) fn below(&mut self, end: u32) -> u32 {
        (0..end).new_tree(&mut self.0).expect("a range").current()
    }

    pub(crate) fn pick<T: Copy>(&mut self, from: &[T]) -> T {
        from[self.below(from.len() as u32) as usize]
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    pub(crate) event: Event,
    clocks: Option<(u32, [u32; 3])>,
    number: Option<u32>,
    /// The names of the messages that a checkpoint records, as bits.
    channel: Option<u32>,
}

fn row(action: Action, process: u32, subject: u32) -> Row {
    Row { event: Event { subject, ..Event::new(action, process) }, clocks: None, number: None, channel: None }
}

/// The log of some rows, perhaps with a coarse clock, initial values, and silent processes that fill a first pass.
pub(crate) fn log(dice: &mut Dice, rows: &[Row]) -> Log {
    let mut log = Log::default();
    let silent = dice.pick(&[0, 0, 0, 0, 7]);
    let moved = |process: u32| process.saturating_add(silent);
    let used = rows.iter().map(|row| row.event.process.wrapping_add(1)).fold(3, u32::max);
    (0..moved(used)).for_each(|process| _ = log.process(&process.to_string()));
    (0..20).for_each(|name| _ = log.name(&name.to_string()));
    log.initial.extend([(NONE, 0), (1, 1)].into_iter().filter(|_| dice.below(3) == 0));
    let (is_timed, mut now) = (dice.below(2) == 0, 0);
    for row in rows {
        log.push(Event { process: moved(row.event.process), peer: moved(row.event.peer), ..row.event });
        if let Some((clock, vector)) = row.clocks {
            log.set_clock(clock.into());
            log.set_vector(&(silent..).zip(vector).collect::<Vec<_>>());
        }
        if let Some(number) = row.number {
            log.set_number(number.into());
        }
        if let Some(channel) = row.channel {
            log.set_list((0..20).filter(|name| channel >> name & 1 == 1).collect());
        }
        if is_timed {
            now += i64::from(dice.below(3));
            log.set_time(now, now + dice.pick(&[0, 0, 0, 0, 0, 1]));
        }
    }
    if log.has(VoteYes) {
        log.roles.coordinators.extend((dice.below(8) > 0).then_some((NONE, moved(0))));
        log.roles
            .participants
            .extend((dice.below(3) == 0).then(|| (dice.pick(&[NONE, 19]), vec![moved(1), moved(2)])));
        log.roles.finished.extend((dice.below(3) == 0).then(|| moved(dice.below(3))));
    }
    log
}

/// Drops, repeats, moves or alters one row.
pub(crate) fn change(dice: &mut Dice, rows: &mut Vec<Row>) {
    let [at, other] = [(); 2].map(|()| dice.below(rows.len() as u32) as usize);
    match (dice.below(6), &mut rows[at].clocks) {
        (0, _) => _ = rows.remove(at),
        (1, _) => rows.insert(other, rows[at]),
        (2 | 3, Some((clock, vector))) => (*clock, vector[other % 3]) = (dice.below(5), dice.below(4)),
        (4, clocks @ Some(_)) => *clocks = None,
        _ => rows.swap(at, other),
    }
}

pub(crate) fn messages(dice: &mut Dice) -> Vec<Row> {
    let sends = dice.pick(&[[Send; 2], [Broadcast; 2], [Send, Broadcast]]);
    let arrivals = dice.pick(&[[Receive; 2], [Deliver; 2], [Receive, Deliver]]);
    let (to_self, counts_all) = (dice.below(2) == 0, dice.below(4) > 0);
    let (mut rows, mut flying, mut clocks) = (Vec::new(), Vec::<(u32, Row)>::new(), [(0, [0; 3]); 3]);
    for message in 0..4 + dice.below(12) {
        let mut next = match dice.below(16) {
            0 => row(dice.pick(&[Crash, Local]), dice.below(3), NONE),
            5.. if !flying.is_empty() => {
                let (to, sent) = flying.remove(dice.below(flying.len() as u32) as usize);
                let peer = dice.pick(&[NONE, sent.event.process]);
                Row { event: Event { action: dice.pick(&arrivals), process: to, peer, ..sent.event }, ..sent }
            }
            _ => row(dice.pick(&sends), dice.below(3), message),
        };
        let (own, carried) = (next.event.process, next.clocks.unwrap_or_default());
        let (clock, vector) = &mut clocks[own as usize];
        *clock = carried.0.max(*clock) + 1;
        *vector = std::array::from_fn(|at| vector[at].max(carried.1[at]));
        vector[own as usize] += u32::from(counts_all || sends.contains(&next.event.action));
        next.clocks = Some((*clock, *vector));
        if next.event.action == Send {
            let to = dice.below(3);
            next.event.peer = dice.pick(&[to, to, NONE]);
            flying.push((to, next));
        }
        flying.extend(
            (0..3)
                .filter(|&to| next.event.action == Broadcast && (to_self || to != own))
                .map(|to| (to, next)),
        );
        rows.push(next);
    }
    match dice.below(6) {
        0 => rows.iter_mut().for_each(|row| row.event.action = Local),
        1 => rows.sort_by_key(|row| row.event.process),
        2 | 3 => rows.push(row(End, NONE, NONE)),
        _ => {}
    }
    rows
}

pub(crate) fn wal(dice: &mut Dice) -> Vec<Row> {
    let all = [
        Update, Update, Update, Commit, Commit, Begin, Abort, Checkpoint, Force, Force, Flush, Flush, Answer,
    ];
    let actions = &all[..dice.pick(&[8, 12, 13])];
    let mut rows = Vec::new();
    for _ in 0..=dice.below(2) {
        let mut era: Vec<Action> = (0..dice.below(8)).map(|_| dice.pick(actions)).collect();
        era.extend([Crash, dice.pick(&[OnDisk, Recovered])]);
        for action in [Update].into_iter().chain(era) {
            let mut next =
                row(action, if action.needs_process() { dice.below(3) } else { NONE }, dice.below(2));
            (next.event.old, next.event.new) = (dice.pick(&[0, NONE]), dice.pick(&[0, 1, 2, NONE]));
            rows.push(next);
        }
    }
    rows
}

pub(crate) fn election(dice: &mut Dice) -> Vec<Row> {
    let step = |at: u32| {
        let action = dice.pick(&[Lead, Lead, Act, Act, StepDown]);
        let number = Some(at + dice.below(4)).filter(|_| action == Lead || dice.below(4) > 0);
        Row { number, ..row(action, dice.below(3), dice.pick(&[NONE, NONE, NONE, 0])) }
    };
    (0..7).map(step).collect()
}

pub(crate) fn exclusion(dice: &mut Dice) -> Vec<Row> {
    let round = &[Request, Enter, Exit][dice.pick(&[0, 0, 1])..];
    let (mut done, mut process) = ([[0; 2]; 3], 0);
    let step = |at: u32| {
        process = dice.pick(&[process, process, 0, 1, 2]);
        if dice.below(20) == 0 {
            done[process as usize] = [0; 2];
            return row(Crash, process, NONE);
        }
        if dice.below(40) == 0 {
            done = [[0; 2]; 3];
            return row(Crash, NONE, NONE);
        }
        let lock = dice.below(8) / 7;
        let done = &mut done[process as usize][lock as usize];
        *done += 1;
        Row { number: Some(at / 3 + dice.below(2)), ..row(round[(*done - 1) % round.len()], process, lock) }
    };
    (0..12).map(step).collect()
}

pub(crate) fn schedule(dice: &mut Dice) -> Vec<Row> {
    let mut running: Vec<u32> = (0..3 + dice.below(3)).collect();
    let mut rows = Vec::new();
    while rows.len() < 11 && !running.is_empty() {
        let action = dice.pick(&[Read, Read, Read, Write, Write, Write, Write, Write, Commit, Commit, Abort]);
        let transaction = dice.pick(&running);
        running.retain(|&other| other != transaction || action.needs_subject());
        rows.push(row(action, transaction, dice.below(2)));
    }
    rows
}

/// One or two transactions of two- or three-phase commit, interleaved. Process 0 coordinates them.
pub(crate) fn commit(dice: &mut Dice) -> Vec<Row> {
    let (has_messages, has_three_phases, mut names) = (dice.below(2) == 0, dice.below(2) == 0, 0..);
    let mut message = |rows: &mut Vec<Row>, from: u32, to: u32| {
        let name = names.next().unwrap();
        rows.extend([row(Send, from, name), row(Receive, to, name)].into_iter().filter(|_| has_messages));
    };

    let mut scripts = Vec::new();
    for &txn in &[dice.pick(&[NONE, 18]), 19][..dice.pick(&[1, 1, 2])] {
        let (mut rows, mut all_agree) = (Vec::new(), true);
        for process in [1, 2] {
            let vote = if dice.below(8) > 0 { VoteYes } else { dice.pick(&[VoteNo, DecideAbort]) };
            all_agree &= vote == VoteYes;
            rows.push(row(vote, process, txn));
            message(&mut rows, process, 0);
        }

        let decision = if all_agree && dice.below(5) > 0 { DecideCommit } else { DecideAbort };
        for process in [1, 2].into_iter().filter(|_| has_three_phases && all_agree) {
            rows.push(row(dice.pick(&[Precommit, Precommit, Precommit, Precommit, Crash]), process, txn));
        }
        rows.push(row(decision, 0, txn));
        for process in (1..3).take(dice.pick(&[0, 1, 2, 2, 2, 2])) {
            message(&mut rows, 0, process);
            rows.push(row(decision, process, txn));
        }
        scripts.push(rows);
    }

    let mut rows = Vec::new();
    while !scripts.is_empty() {
        let script = dice.below(scripts.len() as u32) as usize;
        rows.push(scripts[script].remove(0));
        scripts.retain(|script| !script.is_empty());
        rows.extend(match dice.below(40) {
            0 => Some(row(Timeout, dice.below(3), dice.pick(&[NONE, 18, 19]))),
            1 | 2 => Some(row(dice.pick(&[Crash, Crash, Recover]), dice.pick(&[0, 1, 2, NONE]), NONE)),
            _ => None,
        });
    }
    if dice.below(4) == 0 {
        rows.sort_by_key(|row| row.event.process);
    }
    rows.extend((dice.below(4) > 0).then(|| row(End, NONE, NONE)));
    rows
}

/// Messages with checkpoints. Those of a snapshot are often close together, and may record channels.
pub(crate) fn checkpoints(dice: &mut Dice) -> Vec<Row> {
    let mut rows = messages(dice);
    for snapshot in [0, 1].into_iter().take(dice.pick(&[1, 1, 2])) {
        let (near, has_channels) = (dice.below(rows.len() as u32) / dice.pick(&[1, 4]), dice.below(2) == 0);
        for process in (0..3).take(dice.pick(&[2, 3, 3, 3])) {
            let at = rows.len().min((near + dice.pick(&[0, 0, 1, 3, 8])) as usize);
            let names = |rows: &[Row], is_it: &dyn Fn(&Event) -> bool| {
                let named =
                    rows.iter().map(|row| row.event).filter(|event| event.subject < 20 && is_it(event));
                named.fold(0, |bits, event| bits | 1 << event.subject)
            };
            let sent = names(&rows[..at], &|event| matches!(event.action, Send | Broadcast));
            let arrives = names(&rows[at..], &|event| {
                matches!(event.action, Receive | Deliver) && event.process == process
            });
            let wrong = if dice.below(6) == 0 { 1 << dice.below(8) } else { 0 };

            let channel = has_channels.then_some((sent & arrives) ^ wrong);
            rows.insert(at, Row { channel, ..row(Checkpoint, process, snapshot) });
        }
    }
    for _ in 0..dice.below(4) {
        rows.insert(dice.below(rows.len() as u32) as usize, row(Checkpoint, dice.below(3), NONE));
    }
    rows
}
