//! Revisions, versions, counts and offsets at the ends of their range overflow nothing. A debug build would panic there, and a release
//! build would continue with a wrong number.

use crate::random::{self, Ask, Draft, Random, Reply};
use std::panic::catch_unwind;
use tribunal_versions::claims::{of_store, of_stream};
use tribunal_versions::stream::{self, Action, Append, Operation, Stream, StreamOutcome};
use tribunal_versions::{Condition, Entry, Limits, Verdict, judge, naive, refute, verify};

const EXTREMES: [i64; 4] = [i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX];

/// Runs all cases, so that one test shows every place that panics.
fn for_each_seed(case: fn(&mut Random)) {
    let cases = tribunal_tiers::cases(800, 4000);
    let failed: Vec<u64> =
        (0..cases).filter(|&seed| catch_unwind(|| case(&mut Random::new(seed))).is_err()).collect();
    assert!(failed.is_empty(), "seeds {failed:?}");
}

fn compared((Condition::Modified(_, number) | Condition::Version(_, number)): &mut Condition) -> &mut i64 {
    number
}

/// The revisions, versions and counts of a history.
fn numbers(draft: &mut Draft) -> Vec<&mut i64> {
    let mut numbers = Vec::new();
    let mut entries: Vec<&mut Entry> = Vec::new();

    for asked in &mut draft.asked {
        match &mut asked.ask {
            Ask::Range(_, revision) | Ask::Compact(revision) => numbers.push(revision),
            Ask::Txn(conditions, ..) => numbers.extend(conditions.iter_mut().map(compared)),
            _ => {}
        }
        match &mut asked.reply {
            Reply::Range(revision, listed, count) => {
                numbers.extend([revision, count]);
                entries.extend(listed);
            }
            Reply::Txn(revision, _, results, listed) => {
                numbers.push(revision);
                numbers
                    .extend(results.iter_mut().flat_map(|result| [&mut result.count, &mut result.deleted]));
                entries.extend(listed);
            }
            Reply::Stored(revision) | Reply::Done(revision) => numbers.extend(revision),
            _ => {}
        }
    }

    for watched in &mut draft.watched {
        numbers.push(&mut watched.from);
        for (response, events) in &mut watched.messages {
            numbers.push(&mut response.revision);
            for event in events {
                numbers.push(&mut event.revision);
                entries.extend(&mut event.previous);
            }
        }
    }

    numbers.extend(entries.into_iter().flat_map(|entry| [&mut entry.modified, &mut entry.version]));
    numbers
}

#[test]
fn nothing_overflows_in_a_store() {
    for_each_seed(|random| {
        let operations = 1 + random.index(6);
        let mut draft = random::draft(random, operations);
        for number in numbers(&mut draft) {
            if random.chance(8) {
                *number = EXTREMES[random.index(4)];
            }
        }

        // The builder refuses a watch from a negative revision.
        draft.watched.iter_mut().for_each(|watched| watched.from = watched.from.max(0));

        let history = draft.build();
        _ = naive::consistent(&history);
        match judge(&history, &Limits::default()) {
            Verdict::Consistent(order) => _ = verify(&history, &order),
            Verdict::Violated(violation) => {
                _ = violation.sentence(&history);
                _ = of_store(&history, &violation);
                _ = refute(&history, &violation.operations, violation.revision);
            }
            Verdict::Unknown(_) => {}
        }
    });
}

fn offset(random: &mut Random) -> i64 {
    if random.chance(40) { EXTREMES[random.index(4)] } else { random.index(3) as i64 }
}

fn random_stream(random: &mut Random) -> Stream {
    let mut builder = stream::Builder::new();
    for client in 0..=random.index(3) as i64 {
        let records = &[7, 8][random.index(2)..];
        let expects = random.chance(40).then(|| offset(random));
        let done = StreamOutcome::Done(offset(random));

        let (action, other) = match random.index(4) {
            0 => (Action::Tail, done),
            1 => (Action::Read(offset(random), &records[random.index(2)..]), StreamOutcome::Answered),
            _ => (Action::Append(Append { records, expects, ..Append::default() }), StreamOutcome::Unknown),
        };
        let outcome = if random.chance(50) { done } else { other };
        let call = random.index(20) as i64;
        builder.push(&Operation { client, call, end: call + 5, action, outcome });
    }
    builder.finish()
}

#[test]
fn nothing_overflows_in_a_stream() {
    for_each_seed(|random| {
        let history = random_stream(random);
        let has_no_order = stream::has_no_order(&history);

        match stream::judge(&history, &Limits::default()) {
            stream::StreamDecision::Consistent(order) => {
                assert!(!has_no_order && stream::verify(&history, &order).is_ok(), "{history:?}");
            }
            stream::StreamDecision::Violated(violation) => {
                assert!(has_no_order && !violation.sentence(&history).is_empty(), "{history:?}");
                _ = of_stream(&history, &violation);
                _ = stream::refute(&history, &violation.operations, violation.place);
            }
            stream::StreamDecision::Unknown => panic!("{history:?}"),
        }
    });
}
