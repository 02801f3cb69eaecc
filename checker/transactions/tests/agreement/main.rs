//! The engine agrees with the definitions.

mod memory;
mod nearby;
mod random;
mod repeated;
mod searches;

use random::Random;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tribunal_transactions::anomaly::Anomaly;
use tribunal_transactions::certificate::{Proof, Violation};
use tribunal_transactions::engine::{IsolationDecision, Limits, Stop, Trial};
use tribunal_transactions::history::History;
use tribunal_transactions::level::{Isolation, Level};
use tribunal_transactions::verify::Fault;
use tribunal_transactions::{naive, verify};

fn show(history: &History) -> String {
    let mut text = String::new();
    for t in history.transactions() {
        let ops = history.ops(t).iter().map(|&op| match op.value() {
            Some(value) => format!("{:?}({}, {})", op.action, op.key, value.cast_signed()),
            None => format!("{:?}({}, {:?})", op.action, op.key, history.list(op)),
        });
        let time = if history.is_timed() {
            format!("[{}, {}]", history.start(t), history.end(t))
        } else {
            String::new()
        };
        let ops: Vec<String> = ops.collect();
        text += &format!(
            "T{t} session {} {:?} {time} {}\n",
            history.session(t),
            history.outcome(t),
            ops.join(" ")
        );
    }
    text + &format!("recorded {:?}\n", history.recorded())
}

/// What is wrong with the complete searches of engine and verifier. Other procedures decide small histories before they run.
fn searches_differ(history: &History, trial: &Trial<'_>, level: Level, holds: bool) -> Option<String> {
    use Isolation::{GeneralizedSnapshot, PrefixConsistency, RepeatableRead, Serializable, Snapshot};
    let isolation = level.isolation();
    let is_serial =
        [Serializable, RepeatableRead, Snapshot, GeneralizedSnapshot, PrefixConsistency].contains(&isolation);
    let has_fault = || matches!(trial.judge(level, Limits::default()), IsolationDecision::Violated(_));
    let is_right = match trial.search(level, Limits::default()) {
        IsolationDecision::Consistent(witness) => holds && verify::witness(history, level, &witness).is_ok(),
        IsolationDecision::Violated(violation) => {
            !holds && verify::violation(history, level, &violation).is_ok()
        }
        IsolationDecision::Unknown(_) => !is_serial || !holds && has_fault(),
    };
    if !is_right {
        return Some(format!("search of the engine, {isolation:?}, holds: {holds}"));
    }

    // Whichever transactions a certificate names, it is true if and only if the history is violated.
    let transactions = history.transactions().step_by(2).collect();
    let proof = Proof::Core { transactions, exhausted: true };
    let claim = Violation { anomaly: Anomaly::WriteSkew, level: level.of_items(), key: None, proof };
    let is_right = match verify::violation(history, level, &claim) {
        Ok(()) => !holds,
        Err(Fault::Refuted(_)) => holds,
        Err(Fault::Unverified(_)) => {
            !is_serial && (isolation == Isolation::ReadUncommitted || !history.free().is_empty())
        }
    };
    (!is_right).then(|| format!("search of the verifier, {isolation:?}, holds: {holds}"))
}

#[test]
fn engine_enumerator_and_verifier_agree() {
    let mut holds = vec![0; Level::ALL.len()];
    let cases = tribunal_tiers::cases(80, 400);
    let first: u64 = std::env::var("TRIBUNAL_SEED").ok().and_then(|seed| seed.parse().ok()).unwrap_or(0);
    // The smallest history for each kind of disagreement, so that one run reports all kinds.
    let mut wrong: BTreeMap<String, (usize, u64, String)> = BTreeMap::new();
    for seed in first..first + cases {
        let history = random::history(&mut Random(seed), if seed % 20 == 0 { 6 } else { 5 });
        let trial = Trial::new(&history).unwrap();
        let expected = naive::satisfied(&history, Level::ALL);
        for (at, &level) in Level::ALL.iter().enumerate() {
            let verdict = match catch_unwind(AssertUnwindSafe(|| {
                trial.judge(level, Limits { work: Some(1 << 24), ..Limits::default() })
            })) {
                Ok(verdict) => verdict,
                Err(_) => {
                    wrong.entry(format!("panic {level}")).or_insert((0, seed, show(&history)));
                    continue;
                }
            };
            // With many transactions, the engine cannot try all sums.
            if history.has_counters() && matches!(verdict, IsolationDecision::Unknown(Stop::Work)) {
                holds[at] += u64::from(expected.contains(&level));
                continue;
            }
            let consistent = matches!(verdict, IsolationDecision::Consistent(_));
            let verified = match &verdict {
                IsolationDecision::Consistent(witness) => verify::witness(&history, level, witness),
                IsolationDecision::Violated(violation) => verify::violation(&history, level, violation),
                IsolationDecision::Unknown(_) => Ok(()),
            };
            let kind = match verified {
                _ if consistent != expected.contains(&level) => format!("engine says {consistent}, {level}"),
                Err(why) => format!(
                    "verifier, {:?}, {consistent}: {}",
                    level.isolation(),
                    why.to_string().replace(char::is_numeric, "")
                ),
                Ok(()) => String::new(),
            };
            if !kind.is_empty() {
                let size = history.transactions().map(|t| 1 + history.ops(t).len()).sum::<usize>();
                let entry = wrong.entry(kind).or_insert((usize::MAX, 0, String::new()));
                if size < entry.0 {
                    *entry = (size, seed, format!("{level}: {verdict:?}\n{}", show(&history)));
                }
            }
            if let Some(what) = searches_differ(&history, &trial, level, expected.contains(&level)) {
                wrong.entry(what).or_insert((0, seed, format!("{level}\n{}", show(&history))));
            }
            holds[at] += u64::from(consistent);
            for weaker in level.below().filter(|_| expected.contains(&level)) {
                assert!(
                    expected.contains(&weaker),
                    "seed {seed}: {level} without {weaker}\n{}",
                    show(&history)
                );
            }
        }
    }
    for (kind, (_, seed, text)) in &wrong {
        println!("=== {kind}\nseed {seed}, {}", text.chars().take(1200).collect::<String>());
    }
    assert!(wrong.is_empty(), "{} kinds of disagreement", wrong.len());
    // Both answers are common at every level.
    for (level, holds) in Level::ALL.iter().zip(holds) {
        assert!(holds * 10 > cases && holds < cases * 99 / 100, "{level}: {holds} of {cases}");
    }
}
