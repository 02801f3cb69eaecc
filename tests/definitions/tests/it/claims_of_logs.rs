//! What the violations of logs and streams say is verified, and is refused for the run before it was changed.

use serde_json::Value;
use std::collections::BTreeMap;
use tribunal::History;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::Random;
use tribunal_definitions::logs::{broker, mutate::mutate, stream_server, text};
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;
use tribunal_versions::{Limits, claims, log, stream};

fn read(lines: &[Value]) -> Option<History> {
    read_bytes(text(lines).as_bytes(), "case", &ReadOptions::new()).ok()?.remove(0).history.ok()
}

/// The kind of each violation, and the verifier's answers for its own history and for the correct one.
fn answers(history: &History, right: &History) -> Vec<(String, Option<bool>, Option<bool>)> {
    let exists = |operations: &[usize]| operations.iter().all(|&op| op < right.len());

    if let Some(stream::StreamDecision::Violated(found)) =
        history.stream().map(|of| stream::judge(of, &Limits::default()))
    {
        let holds = |history: &History| claims::of_stream(history.stream()?, &found);
        let kind = format!("{:?}", found.fault).split(' ').next().unwrap().to_owned();
        return vec![(kind, holds(history), exists(&found.operations).then(|| holds(right)).flatten())];
    }

    let answer = |found: log::FirstAnomaly| {
        let holds = |history: &History, count| {
            claims::of_log(history.log()?, &log::FirstAnomaly { count, ..found.clone() })
        };
        assert_ne!(holds(history, 1 << 20), Some(true), "{found:?}");
        let own = holds(history, found.count).or_else(|| holds(history, 1));
        (found.anomaly.name().to_owned(), own, exists(&found.operations).then(|| holds(right, 1)).flatten())
    };
    history.log().map(log::judge).unwrap_or_default().into_iter().map(answer).collect()
}

#[test]
fn true_violations_pass_and_forged_ones_do_not() {
    let (differences, mut kinds) = (Differences::default(), BTreeMap::<String, [u32; 2]>::new());

    for seed in 0..cases(120, 1_200) {
        let random = &mut Random(seed);
        let length = 6 + random.below(20) as usize;
        let mut lines = match seed % 3 {
            0 => stream_server::run(random, length),
            other => broker::run(random, length, other == 1),
        };
        let right = read(&lines).expect("a simulated run can be read");
        mutate(random, &mut lines);
        let Some(history) = read(&lines) else { continue };

        for (kind, own, forged) in answers(&history, &right) {
            if own == Some(false) {
                differences.add(format!("{kind} is refuted"), &text(&lines));
            }
            if forged == Some(true) {
                differences.add(format!("{kind} passes for a correct run"), &text(&lines));
            }
            kinds.entry(kind).or_default()[usize::from(own.is_none())] += 1;
        }
    }

    println!("{kinds:?}");
    differences.tell(|_, text| text.to_owned());
    let [confirmed, open] = [0, 1].map(|at| kinds.values().map(|counts| counts[at]).sum::<u32>());
    assert!(kinds.len() > 15 && confirmed > 9 * open, "{kinds:?}");
}
