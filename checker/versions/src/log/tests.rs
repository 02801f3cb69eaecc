//! Every anomaly is found under its name, and a correct log has none.

use super::{
    Anomaly, Builder, LogOutcome, Operation, Partition, Position, Record, decide, judge, refute, verify,
};
use crate::Limits;

/// Parses a log. `0 s1@0 s2@1` means that process 0 sent 1 and 2, and `1 p1@0` that process 1 polled 1. `!` after the process
/// means that it failed, and `?` that the outcome is unknown. `assign`, `seek`, `subscribe` and `rebalance` apply to the only
/// partition.
fn found(text: &str) -> Vec<&'static str> {
    let mut builder = Builder::new();
    let x = builder.partition("x");
    for line in text.split(';') {
        let (mut sent, mut polled) = (Vec::new(), Vec::new());
        let mut words = line.split_whitespace();
        let who = words.next().unwrap();
        let outcome = match who.as_bytes().last() {
            Some(b'!') => LogOutcome::Fail,
            Some(b'?') => LogOutcome::Info,
            _ => LogOutcome::Ok,
        };
        let process = who.trim_end_matches(['!', '?']).parse().unwrap();
        let (mut position, mut times) = (Position::Kept, (0, 0));
        for word in words {
            position = match word {
                "assign" => Position::Assigned(&[Partition(0)]),
                "seek" => Position::Sought(&[Partition(0)]),
                "subscribe" => Position::Subscribed,
                "join" => Position::Joined(builder.group("g")),
                "rebalance" => Position::Rebalanced(&[Partition(0)]),
                _ if word.contains('-') => {
                    let (start, end) = word.split_once('-').unwrap();
                    times = (start.parse().unwrap(), end.parse().unwrap());
                    position
                }
                _ => {
                    let (value, offset) = word[1..].split_once('@').unwrap_or((&word[1..], ""));
                    let record =
                        Record { partition: x, offset: offset.parse().ok(), value: builder.value(value) };
                    if word.starts_with('s') {
                        sent.push(record);
                    } else {
                        polled.push(record);
                    }
                    position
                }
            };
        }
        let operation =
            Operation { process, outcome, sent: &sent, polled: &polled, position, ..Operation::default() };
        builder.push(&Operation { start: times.0, end: times.1, ..operation });
    }
    let log = builder.finish();
    let findings = judge(&log);
    assert!(findings.iter().all(|finding| finding.sentence(&log).starts_with(finding.anomaly.name())));
    assert_eq!(verify(&log, &decide(&log, &Limits::default())).is_ok(), findings.is_empty(), "{text}");
    if findings.is_empty() {
        assert!((0..log.len()).all(|number| refute(&log, &[number]).is_err()), "{text}");
    }
    for finding in &findings {
        let proof = refute(&log, &finding.operations);
        assert!(proof.is_ok(), "{text}: {}: {proof:?}", finding.sentence(&log));
    }
    findings.iter().map(|finding| finding.anomaly.name()).collect()
}

#[test]
fn anomalies_have_their_names() {
    const SENT: &str = "0 s1@0;0 s2@1;0 s3@4;";
    for (text, anomaly) in [
        ("1 p1@0 p2@1 p3@4", None),
        ("1 p1@0;1 p2@1;2 p1@0;1 p3@4;2 p2@1 p3@4", None),
        ("1 p1@0 p3@4;2 p2@1", Some(Anomaly::InternalPollSkip)),
        ("1 p2@1 p1@0;2 p3@4", Some(Anomaly::InternalNonmonotonicPoll)),
        ("1 p1@0;1 p3@4;2 p2@1", Some(Anomaly::PollSkip)),
        ("1 p1@0 p2@1;1 p2@1;1 p3@4", Some(Anomaly::NonmonotonicPoll)),
        ("1 p1@0 p2@1;1 assign;1 p2@1;1 p3@4", Some(Anomaly::NonmonotonicPoll)),
        ("1 p1@0 p2@1;1 seek;1 p1@0;1 p2@1 p3@4", None),
        ("1 subscribe;1 p1@0 p2@1;1 p1@0;2 p3@4", None),
        ("1 p1@0;1 rebalance p3@4 p2@1", None),
        ("1 p1@0;1 p3@4", Some(Anomaly::LostWrite)),
        ("1 p1@0 p2@1 p3@4;2 p7@1;3! s7", Some(Anomaly::InconsistentOffsets)),
        ("1 p1@0 p2@1 p3@4;2 p1@5", Some(Anomaly::Duplicate)),
        ("1 p1@0 p2@1 p3@4 p5@5;3! s5", Some(Anomaly::AbortedRead)),
        ("1 p1@0 p2@1 p3@4 p5@5;3? s5", None),
        ("1 p1@0 p2@1 p3@4 p5@5", Some(Anomaly::UnwrittenRead)),
        ("1 p1@0 p2@1 p3@4 p5@5 s5@5", Some(Anomaly::PrecommittedRead)),
        ("1 p1@0 p2@1 p3@4;2 s6@8 s5@7", Some(Anomaly::InternalNonmonotonicSend)),
        ("1 p1@0 p2@1 p3@4;2 s6@8;2 s5@7", Some(Anomaly::NonmonotonicSend)),
        ("1 p1@0 p2@1 p3@4;2 s5@5 p6@6;3 s6@6 p5@5", Some(Anomaly::Cycle)),
        ("1 p1@0 p2@1 p3@4;2 s5@5;3 s6@6 p5@5", None),
        ("1 p1@0 p2@1 p3@4 p5@5 1-2;2 s5@5 4-5", Some(Anomaly::RealtimeCycle)),
        ("1 p1@0 p2@1 p3@4 p5@5 1-9;2 s5@5 4-5", None),
        ("1 join;2 join;1 p1@0;2 p3@4;3 p2@1", Some(Anomaly::GroupSkip)),
        ("1 join;2 join;1 p1@0;2 p3@4;1 p2@1", None),
        ("1 join;2 join;1 p1@0;2?;1 p3@4;3 p2@1", None),
    ] {
        let names = found(&format!("{SENT}{text}"));
        match anomaly {
            None => assert!(names.is_empty(), "{text}: {names:?}"),
            Some(anomaly) => {
                assert!(names.contains(&anomaly.name()), "{text}: {names:?} has no {}", anomaly.name());
            }
        }
    }
}

#[test]
fn a_record_is_identified_by_its_offset() {
    for (text, anomalies) in [
        ("0 s1@0;1 p1@0 s1@1", &[][..]),
        ("0 s1@0;0 s2@1;0 s3@2;0 s1@3;1 p3@2 p1@0 p2@1", &["int-nonmonotonic-poll"]),
        ("0 s1@0;0 s1@1;0 s1@2;1 p1@0;1 p1@2", &["lost-write", "poll-skip"]),
        ("0 s1@0;2! s1@1;1 p1@0 p1@1", &["G1a"]),
        ("0 s1@0;2 s1@0", &["inconsistent-offsets"]),
        // The poll is of the first send, so the transaction need not have committed.
        ("0 s1@0;2? s1 s2@1;0 s3@2;1 p1@0 p3@2", &[]),
        ("0 s1@0 1-2;1 p1@0 3-4;2 s1@1 5-6;1 p1@1 7-8", &[]),
        ("0 s1@0 1-2;1 p1@0 p1@1 3-4;2 s1@1 5-6", &["G1c-realtime"]),
    ] {
        assert_eq!(found(text), anomalies, "{text}");
    }
}

#[test]
fn sends_without_an_offset_are_matched_with_polled_records() {
    for (text, anomalies) in [
        ("0? s1 1-1;2? s1 5-5;1 p1@0 2-3;1 p1@1 6-7", &[][..]),
        ("0? s1 1-1;2? s1 5-5;1 p1@0 p1@1 2-3", &["unexplained-read"]),
        ("0? s1;2? s1;1 p1@0 p1@1 p1@2", &["duplicate"]),
        ("0 s1;0 s2;2 s2;2 s1;1 p2@0 p1@1 p1@2 p2@3", &[]),
        ("0 s1;0 s2;2 s1;2 s2;1 p2@0 p1@1 p1@2 p2@3", &["unexplained-read"]),
        ("0? s1 s2@1;2? s1;3 s3@2;1 p1@0 p3@2", &[]),
    ] {
        assert_eq!(found(text), anomalies, "{text}");
    }
}

#[test]
fn a_long_log_without_offsets_of_sends_takes_a_few_steps_for_each_record() {
    let mut builder = Builder::new();
    let partition = builder.partition("x");
    let values = ["a", "b", "c"].map(|text| builder.value(text));
    for offset in 0..20_000_i64 {
        let record = Record { partition, offset: None, value: values[(offset * offset / 7 % 3) as usize] };
        // Neighbours overlap, and every other pair began in the opposite order.
        let start = 10 * (offset ^ (offset >> 1 & 1));
        let outcome = if offset % 23 == 0 { LogOutcome::Info } else { LogOutcome::Ok };
        let send = Operation { process: offset % 4, outcome, start, end: start + 15, ..Operation::default() };
        builder.push(&Operation { sent: &[record], ..send });
        let poll =
            Operation { process: 9, start: 10 * offset + 30, end: 10 * offset + 35, ..Operation::default() };
        builder.push(&Operation { polled: &[Record { offset: Some(offset), ..record }], ..poll });
    }
    let log = builder.finish();

    let survey = decide(&log, &Limits { steps: 0, ..Limits::default() });
    assert!(survey.is_complete && survey.findings.is_empty());
    assert_eq!(verify(&log, &survey), Ok(()));
}

#[test]
fn a_poll_of_the_first_copy_of_a_record_passes_nothing() {
    assert_eq!(found("0 s1@0;0 s2@1;0 s1@2;1 p1@0"), [""; 0]);
    assert_eq!(found("0 s1@0;0 s2@1;0 s1@2;1 p1@2"), ["lost-write"]);
}
