//! Logs of protocols, and logical times beside operations: from text to a verdict whose evidence is verified.

mod clocks;
mod commit;
mod counts;
mod logs;
mod redis;
mod skipped;
mod timestamps;
mod variants;

use proptest::prelude::*;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, certificate, read_bytes};

fn config() -> ProptestConfig {
    let cases = tribunal_tiers::cases(20, 300);
    let rng_seed = proptest::test_runner::RngSeed::Fixed(1);
    ProptestConfig { failure_persistence: None, rng_seed, ..ProptestConfig::with_cases(cases) }
}

fn read(text: &str) -> Result<History, String> {
    let recording =
        read_bytes(text.as_bytes(), "test", &ReadOptions::new()).and_then(|mut all| all.remove(0).history);
    recording.map_err(|error| error.to_string())
}

/// Whether a log keeps the invariants that are checked by default.
fn is_consistent(bytes: &[u8]) -> Result<bool, String> {
    let history = read_bytes(bytes, "test", &ReadOptions::new()).and_then(|mut all| all.remove(0).history);
    let judgement =
        check(&history.map_err(|error| error.to_string())?, Model::Linearizable, &Options::default());
    Ok(matches!(judgement.map_err(|error| error.to_string())?.verdict, Decision::Consistent(_)))
}

/// Whether a text satisfies a model. The evidence goes through JSON and must not be refuted. The evidence for a promise must be
/// verified.
fn verdict(text: &str, model: &str) -> Result<bool, String> {
    let (history, model) = (read(text)?, Model::from_name(model).expect("a model"));
    let judgement = check(&history, model, &Options::default()).map_err(|error| error.to_string())?;
    let (holds, json) = match &judgement.verdict {
        Decision::Consistent(witness) => (true, certificate::write_witness(&history, witness)),
        Decision::Violated(refutation) => (false, certificate::write_refutation(refutation)),
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}\n{text}"),
    };
    let evidence = certificate::read(&history, &json).expect("it was just written");
    match verify(&history, model, judgement.spec, &evidence, &VerifyOptions::default()) {
        Ok(Verification::Verified) => Ok(holds),
        Ok(Verification::Unverified(_)) if !holds && !matches!(judgement.model, Model::Protocol(_)) => {
            Ok(holds)
        }
        other => panic!("{model}: {other:?}\n{json}\n{text}"),
    }
}
