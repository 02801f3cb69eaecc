//! Compares the program with a plain search, on histories of 10 to 300 transactions.
//!
//! In the second tier, the program also checks the histories that are too hard for the plain search. Only their evidence can be
//! checked then.

use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::isolation::Level;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, Run, WORKLOADS, simulated};
use tribunal_definitions::record::History;
use tribunal_definitions::serial::explains;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::{by_tier, cases, is_full};

const LEVELS: &[&str] = &[
    "serializable",
    "strong-session-serializable",
    "strong-serializable",
    "snapshot-isolation",
    "strong-session-snapshot-isolation",
    "strong-snapshot-isolation",
    "generalized-snapshot-isolation",
    "prefix-consistency",
    "strong-session-prefix-consistency",
    "strong-prefix-consistency",
];

#[derive(Clone, Copy, Default)]
struct Tally {
    checks: u32,
    /// The plain search decided them.
    compared: u32,
    unknown: u32,
    violated: u32,
    confirmed: u32,
}

#[derive(Default)]
struct Comparison {
    differences: Differences,
    tallies: Mutex<BTreeMap<&'static str, Tally>>,
}

impl Comparison {
    fn compare(&self, workload: &'static str, run: &Run, name: &str) {
        let level = Level::from_name(name).expect("a level");
        if level.needs_times() && !run.is_timed {
            return;
        }
        let expected = explains(&History::read(&run.text), name, by_tier(30_000, 500_000));
        if expected.is_none() && !is_full() {
            return;
        }

        let read = read_bytes(run.text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
        let (history, model) = (read[0].history.as_ref().expect("a history"), Model::Isolation(level));
        // A timeout only keeps a run from hanging. Where a verdict is required, it is far beyond what a slow machine needs.
        let mut options = Options::default();
        options.limits.timeout = Some(Duration::from_secs(if expected.is_some() { 60 } else { 1 }));
        let judgement = check(history, model, &options).expect("the level applies");
        let (holds, certificate) = match judgement.verdict {
            Decision::Consistent(witness) => (Some(true), Some(Certificate::Witness(witness))),
            Decision::Violated(refutation) => (Some(false), Some(Certificate::Refutation(refutation))),
            Decision::Unknown(_) => (None, None),
        };
        let verified =
            certificate.map(|one| verify(history, model, judgement.spec, &one, &VerifyOptions::default()));

        let differs = |what: String| self.differences.add(format!("{workload} {name}: {what}"), &run.text);
        let is_kept = run.keeps.and_then(Level::from_name).is_some_and(|kept| kept.implies(level));
        if expected.is_some() && holds != expected {
            differs(format!("{holds:?}, not {expected:?}"));
        }
        if is_kept && [holds, expected].contains(&Some(false)) {
            differs("a correct store is called violated".into());
        }
        let is_confirmed = matches!(verified, Some(Ok(Verification::Verified)));
        let may_be_open =
            holds != Some(true) && matches!(verified, None | Some(Ok(Verification::Unverified(_))));
        if !is_confirmed && !may_be_open {
            differs(format!("{verified:?}").replace(char::is_numeric, ""));
        }

        let mut tallies = self.tallies.lock().unwrap();
        let tally = tallies.entry(workload).or_default();
        tally.checks += 1;
        tally.compared += u32::from(expected.is_some());
        tally.unknown += u32::from(holds.is_none());
        tally.violated += u32::from(holds == Some(false));
        tally.confirmed += u32::from(holds == Some(false) && is_confirmed);
    }
}

#[test]
fn verdicts_and_evidence_hold_on_medium_histories() {
    let comparison = Comparison::default();
    (0..cases(2, 12)).into_par_iter().for_each(|seed| {
        for (at, workload) in (0..).zip(WORKLOADS) {
            let mut random = Random(seed << 8 | at);
            let run = simulated(&mut random, workload);
            let first = random.below(LEVELS.len() as i64) as usize;
            for name in LEVELS.iter().cycle().skip(first).step_by(3).take(4) {
                comparison.compare(workload, &run, name);
            }
        }
    });

    let tallies = comparison.tallies.into_inner().unwrap();
    let percent = |part: u32, whole: u32| 100.0 * f64::from(part) / f64::from(whole.max(1));
    println!("workload      checks  compared  unknown  violated  confirmed");
    for (workload, &Tally { checks, compared, unknown, violated, confirmed }) in &tallies {
        let (unknown, confirmed) = (percent(unknown, checks), percent(confirmed, violated));
        println!("{workload:12}{checks:8}{compared:10}{unknown:7.1} %{violated:10}{confirmed:9.1} %");
    }
    comparison.differences.tell(|_, text| text.to_owned());

    let sum = |of: fn(&Tally) -> u32| tallies.values().map(of).sum::<u32>();
    let (checks, violated) = (sum(|tally| tally.checks), sum(|tally| tally.violated));
    assert!(violated * 10 > checks && violated * 10 < checks * 9, "both verdicts are common");
    assert!(sum(|tally| tally.confirmed) * 100 >= violated * 99, "99 % of the violations are confirmed");
}
