//! The fast checks agree with the definitions on random logs, both correct logs and logs with one change.
//!
//! `TRIBUNAL_CASES` sets the number of logs of each kind.

mod crashes;
mod cuts;
mod random;
mod reasons;

use random::{Dice, Row};
use std::collections::BTreeMap;
use tribunal_protocols::diagram::Diagram;
use tribunal_protocols::{Options, Promise, Promises, ProtocolDecision, Topic, check, definition};

fn cases() -> usize {
    tribunal_tiers::cases(300, 3_000)
}

fn agree(topics: &[Topic], make: fn(&mut Dice) -> Vec<Row>) {
    let cases = cases();
    let promises: Vec<Promise> =
        Promise::ALL.iter().copied().filter(|one| topics.contains(&one.topic())).collect();
    let (mut dice, mut met) = (Dice::default(), BTreeMap::new());
    let mut forger = reasons::Forger::default();
    for _ in 0..cases {
        let mut rows = make(&mut dice);
        if dice.below(2) == 0 {
            random::change(&mut dice, &mut rows);
        }
        let log = random::log(&mut dice, &rows);
        let options = Options { settle: dice.below(3).into(), ..Options::default() };
        let pair = Promises::from_iter([dice.pick(&promises), dice.pick(&promises)]);
        for asked in promises.iter().map(|&promise| promise.into()).chain([pair]) {
            let Ok(report) = check(&log, asked, &options) else { continue };
            let (agrees, events) = match &report.verdict {
                ProtocolDecision::Consistent(order) => {
                    for weaker in promises.iter().map(|&one| one.into()).filter(|&one| asked.imply(one)) {
                        assert!(
                            matches!(
                                check(&log, weaker, &options).unwrap().verdict,
                                ProtocolDecision::Consistent(_)
                            ),
                            "{asked}, {weaker}: {rows:?}"
                        );
                    }
                    // No evidence against a correct log may be accepted.
                    let forged: Vec<u32> = log.ids().filter(|_| dice.below(3) > 0).collect();
                    let passes =
                        |promise| definition::breaks(&log, promise, asked, &forged, &options) == Some(true);
                    assert!(!asked.iter().any(passes), "{asked}: {forged:?} in {rows:#?}");
                    (definition::keeps(&log, asked, order, &options), &[][..])
                }
                ProtocolDecision::Violated(found) => {
                    let explains = |reason: &_| {
                        definition::explains(&log, (found.promise, asked), &found.events, reason, &options)
                    };
                    let reason = report.reason.as_ref().expect("a violation has a reason");
                    assert_eq!(explains(reason), Some(true), "{asked}: {reason:?}, {report:?}: {rows:?}");
                    forger.forge(reason, &|forged| explains(forged) == Some(true));

                    let order: Vec<u32> = (0..log.process_count() as u32).collect();
                    assert_eq!(
                        definition::keeps(&log, asked, &order, &options),
                        Some(false),
                        "{report:?}: {rows:?}"
                    );
                    (
                        definition::breaks(&log, found.promise, asked, &found.events, &options),
                        &found.events[..],
                    )
                }
                ProtocolDecision::Unknown => panic!("nothing stops it"),
            };
            assert_eq!(agrees, Some(true), "{asked}: {report:?}: {rows:?}");
            if asked == pair {
                let wrong = Diagram::of(&log, events).marks.iter().filter(|mark| mark.is_wrong).count();
                assert_eq!(wrong, events.len().min(1));
            }
            *met.entry((asked, events.is_empty())).or_insert(0) += usize::from(!report.vacuous);
        }
    }
    forger.finish();
    for promise in promises {
        let [kept, broken] = [true, false].map(|kept| met.get(&(promise.into(), kept)).copied().unwrap_or(0));
        println!("{}: kept {kept} times, broken {broken} times", promise.name());
        assert!(kept.min(broken) > cases / 100, "{promise:?} is hardly tested");
    }
}

#[test]
fn messages_and_clocks() {
    agree(&[Topic::Delivery, Topic::Clocks], random::messages);
}

#[test]
fn write_ahead_logs() {
    agree(&[Topic::Recovery], random::wal);
}

#[test]
fn elections() {
    agree(&[Topic::Election], random::election);
}

#[test]
fn critical_sections() {
    agree(&[Topic::Exclusion], random::exclusion);
}

#[test]
fn schedules() {
    agree(&[Topic::Schedule], random::schedule);
}

#[test]
fn commit_protocols() {
    agree(&[Topic::Commit], random::commit);
}

#[test]
fn checkpoints() {
    agree(&[Topic::Checkpoints], random::checkpoints);
}
