//! Useful checkpoints and recovery lines agree with the enumeration of all cuts.

use crate::random::Dice;
use tribunal_protocols::{
    Action, Event, Log, NONE, Options, Promise, ProtocolDecision, check, recovery_line,
};

const PROCESSES: usize = 3;

/// For each process, the first event that it leaves out.
type Cut = [u32; PROCESSES];

/// A log, and the send and the receive of each message that arrives.
fn random_run(dice: &mut Dice) -> (Log, Vec<(u32, u32)>) {
    let (mut log, mut flying, mut messages) = (Log::default(), Vec::new(), Vec::new());
    (0..PROCESSES).for_each(|process| _ = log.process(&process.to_string()));

    for at in 0..8 + dice.below(16) {
        let mut event = Event::new(Action::Checkpoint, dice.below(PROCESSES as u32));
        match dice.below(4) {
            0 if dice.below(8) == 0 => event.action = Action::Crash,
            0 if at > 0 => {}
            1 | 2 if !flying.is_empty() => {
                let send = flying.swap_remove(dice.below(flying.len() as u32) as usize);
                (event.action, event.subject) = (Action::Receive, log[send].subject);
                messages.push((send, at));
            }
            _ => {
                (event.action, event.subject) = (Action::Send, log.name(&format!("m{at}")));
                flying.push(at);
            }
        }
        log.push(event);
    }
    log.push(Event::new(Action::Checkpoint, 0));
    (0..=dice.below(2)).for_each(|_| log.push(Event::new(Action::Crash, dice.below(PROCESSES as u32))));
    (log, messages)
}

fn consistent_cuts(log: &Log, messages: &[(u32, u32)]) -> Vec<Cut> {
    let places = |process: u32| {
        let own =
            log.ids().filter(move |&at| (log[at].action, log[at].process) == (Action::Checkpoint, process));
        own.chain([0, NONE])
    };
    let all = places(0).flat_map(|a| places(1).flat_map(move |b| places(2).map(move |c| [a, b, c])));
    let has = |cut: &Cut, event: u32| event < cut[log[event].process as usize];
    all.filter(|cut| messages.iter().all(|&(send, receive)| has(cut, send) || !has(cut, receive))).collect()
}

#[test]
fn all_cuts() {
    let (mut dice, mut useless, mut dominoes) = (Dice::default(), 0, 0);
    for _ in 0..crate::cases() {
        let (log, messages) = random_run(&mut dice);
        let cuts = consistent_cuts(&log, &messages);
        let with = |action: Action| log.ids().filter(|&at| log[at].action == action).collect::<Vec<_>>();

        let report = check(&log, Promise::UsefulCheckpoints.into(), &Options::default()).unwrap();
        let found = if let ProtocolDecision::Violated(found) = &report.verdict {
            Some(found.events[0])
        } else {
            None
        };
        let first = with(Action::Checkpoint).into_iter().find(|at| !cuts.iter().any(|cut| cut.contains(at)));
        assert_eq!(found, first, "{log:?}");

        let last_crash = |process| with(Action::Crash).into_iter().rfind(|&at| log[at].process == process);
        let limits = [0, 1, 2].map(|process| last_crash(process).unwrap_or(NONE));
        let is_safe = |cut: &&Cut| cut.iter().zip(limits).all(|(&place, limit)| place <= limit);
        let latest = cuts.iter().filter(is_safe).max().unwrap();
        assert_eq!(recovery_line(&log).unwrap(), latest, "{log:?}");

        let is_work = |&at: &u32| matches!(log[at].action, Action::Send | Action::Receive);
        let lost = log.ids().filter(is_work).filter(|&at| at >= latest[log[at].process as usize]).count();
        let told = report.notes[0]
            .split("loses ")
            .skip(1)
            .map(|rest| rest.split(' ').next().unwrap().parse::<usize>());
        assert_eq!(told.map(Result::unwrap).sum::<usize>(), lost, "{:?}", report.notes);

        useless += usize::from(found.is_some());
        dominoes += report.notes.iter().filter(|note| note.starts_with("domino effect")).count();
    }
    assert!(
        useless.min(dominoes) > crate::cases() / 50,
        "{useless} useless checkpoints, {dominoes} domino effects"
    );
}
