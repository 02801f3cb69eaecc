//! Compares the program with the definitions of logs and streams, on simulated runs of 10 to 300 operations.

use rayon::prelude::*;
use serde_json::Value;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::Random;
use tribunal_definitions::logs::{broker, mutate::mutate, partitions, stream, stream_server, text};
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

type Oracle = fn(&str) -> Option<bool>;

/// The verdict of the program, and what its verifier says about the evidence. `None` stands for `unknown`.
fn checked(text: &str) -> Result<Option<(bool, Verification)>, String> {
    let mut read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let history = read.remove(0).history.map_err(|error| error.to_string())?;
    let judgement =
        check(&history, Model::Linearizable, &Options::default()).map_err(|error| error.to_string())?;
    let (is_consistent, certificate) = match judgement.verdict {
        Decision::Consistent(witness) => (true, Certificate::Witness(witness)),
        Decision::Violated(refutation) => (false, Certificate::Refutation(refutation)),
        Decision::Unknown(_) => return Ok(None),
    };
    let verified =
        verify(&history, Model::Linearizable, judgement.spec, &certificate, &VerifyOptions::default());
    Ok(Some((is_consistent, verified.map_err(|error| error.to_string())?)))
}

fn difference(expected: Option<bool>, said: &Result<Option<(bool, Verification)>, String>) -> Option<String> {
    let name = |is_consistent| if is_consistent { "consistent" } else { "violated" };
    match said {
        Err(error) => Some(format!("error: {}", error.replace(char::is_numeric, ""))),
        Ok(Some((verdict, _))) if expected == Some(!verdict) => {
            Some(format!("{}, not {}", name(*verdict), name(!verdict)))
        }
        Ok(Some((verdict, Verification::Refuted(_)))) => Some(format!("{} is refuted", name(*verdict))),
        Ok(_) => None,
    }
}

/// Removes operations as long as the difference stays.
fn shrunk(text: &str, what: &str, oracle: Oracle) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    for at in (1..lines.len()).rev() {
        let removed = lines.remove(at);
        let fewer = lines.join("\n");
        if difference(oracle(&fewer), &checked(&fewer)).as_deref() != Some(what) {
            lines.insert(at, removed);
        }
    }
    lines.join("\n")
}

fn compare(name: &str, simulate: fn(&mut Random, usize) -> Vec<Value>, oracle: Oracle) {
    let (cases, differences) = (cases(20, 200), Differences::default());
    let [violated, confirmed, unknown, undecided] = [(); 4].map(|()| AtomicU64::new(0));
    (0..cases).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed);
        let longest = [20, 50, 100, 290][random.below(4) as usize];
        let length = 10 + random.below(longest) as usize;
        let mut lines = simulate(random, length);
        let is_mutated = random.chance(75);
        if is_mutated {
            mutate(random, &mut lines);
        }

        let text = text(&lines);
        let expected = oracle(&text).or((!is_mutated).then_some(true));
        if !is_mutated && expected == Some(false) {
            differences.add("the definition refuses a correct run".into(), &text);
        }
        let said = checked(&text);
        difference(expected, &said).into_iter().for_each(|what| differences.add(what, &text));

        undecided.fetch_add(expected.is_none().into(), Relaxed);
        unknown.fetch_add(matches!(said, Ok(None)).into(), Relaxed);
        violated.fetch_add(matches!(said, Ok(Some((false, _)))).into(), Relaxed);
        confirmed.fetch_add(matches!(said, Ok(Some((false, Verification::Verified)))).into(), Relaxed);
    });

    let [violated, confirmed, unknown, undecided] =
        [violated, confirmed, unknown, undecided].map(AtomicU64::into_inner);
    let percent = |count: u64| 100.0 * count as f64 / cases as f64;
    println!(
        "{name}: {cases} histories, {violated} violated, {confirmed} of them confirmed; {:.2} % unknown; the oracle gave up on {:.2} %",
        percent(unknown),
        percent(undecided)
    );
    differences.tell(|what, text| shrunk(text, what, oracle));
    assert!(100 * confirmed >= 99 * violated, "the verifier confirms too few violations");
    assert!(percent(unknown) <= 1.0 && percent(undecided) <= 5.0, "too few verdicts were compared");
    assert!((20.0..=80.0).contains(&percent(violated)), "the mutations are too weak, or too strong");
}

#[test]
fn sends_and_polls_agree_with_their_definition() {
    compare(
        "sends and polls",
        |random, length| broker::run(random, length, false),
        partitions::is_consistent,
    );
}

#[test]
fn transactions_on_logs_agree_with_their_definition() {
    compare("transactions", |random, length| broker::run(random, length, true), partitions::is_consistent);
}

#[test]
fn streams_agree_with_their_definition() {
    compare("streams", stream_server::run, stream::is_consistent);
}
