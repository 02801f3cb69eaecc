//! A group that copies records from one partition to another, on a correct broker and on brokers with one bug.

use super::super::refute::of_offsets;
use super::super::{Anomaly, Builder, Log, LogOutcome, Operation, Position, Record, judge, refute};
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Debug)]
enum Bug {
    None,
    LosesOffsets,
    KeepsAbortedOffsets,
    LosesRecords,
}

fn run(mut seed: u64, bug: Bug) -> Log {
    let mut below = |end: u64| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) % end
    };
    let mut builder = Builder::new();
    let (input, output, group) = (builder.partition("in"), builder.partition("out"), builder.group("g"));
    let record = |builder: &mut Builder, partition, offset: i64| Record {
        partition,
        offset: Some(offset),
        value: builder.value(&offset.to_string()),
    };
    let sent: Vec<Record> = (0..8).map(|offset| record(&mut builder, input, offset)).collect();
    builder.push(&Operation { process: 9, sent: &sent, ..Operation::default() });
    (0..2).for_each(|process| {
        _ = builder.push(&Operation { process, position: Position::Joined(group), ..Operation::default() });
    });
    let (mut next, mut visible) = (None, Vec::new());
    for step in 1..8 {
        let plain = Operation {
            process: step % 2,
            start: 4 * step,
            end: 4 * step + 1 + below(6) as i64,
            ..Operation::default()
        };
        if below(3) == 0 {
            builder.committed(group, input, next);
            builder.push(&plain);
            continue;
        }
        let (at, commits, strikes) = (next.unwrap_or(0), below(3) > 0, below(3) == 0);
        let copies = [0, 1].map(|more| record(&mut builder, output, 2 * step + more));
        let outcome = if below(4) == 0 {
            LogOutcome::Info
        } else if commits {
            LogOutcome::Ok
        } else {
            LogOutcome::Fail
        };
        builder.commit(group, input, at + 1);
        builder.push(&Operation { outcome, sent: &copies, polled: &sent[at as usize..][..1], ..plain });
        if commits != (strikes && bug == if commits { Bug::LosesOffsets } else { Bug::KeepsAbortedOffsets }) {
            next = Some(at + 1);
        }
        visible.extend(
            copies.into_iter().filter(|_| commits).skip(usize::from(strikes && bug == Bug::LosesRecords)),
        );
    }
    builder.push(&Operation { process: 8, polled: &visible, start: 99, end: 100, ..Operation::default() });
    builder.finish()
}

#[test]
fn each_bug_shows_and_the_definition_agrees() {
    use Anomaly::{AbortedCommit, CommitSkip, DuplicateConsumption, LostCommit, TornTransaction};
    for (bug, expected) in [
        (Bug::None, &[][..]),
        (Bug::LosesOffsets, &[DuplicateConsumption, LostCommit]),
        (Bug::KeepsAbortedOffsets, &[CommitSkip, AbortedCommit]),
        (Bug::LosesRecords, &[TornTransaction]),
    ] {
        let mut met = BTreeSet::new();
        for seed in 0..400 {
            let log = run(seed, bug);
            let findings = judge(&log);
            let by_pairs = (0..log.len()).any(|a| (0..log.len()).any(|b| of_offsets(&log, a, b).is_some()));
            assert_eq!(
                findings.iter().any(|one| one.anomaly >= DuplicateConsumption),
                by_pairs,
                "{bug:?} {seed}"
            );
            for finding in findings {
                assert!(
                    bug != Bug::None && refute(&log, &finding.operations).is_ok(),
                    "{bug:?} {seed}: {}",
                    finding.sentence(&log)
                );
                met.insert(finding.anomaly);
            }
        }
        assert!(expected.iter().all(|anomaly| met.contains(anomaly)), "{bug:?}: {met:?}");
    }
}
