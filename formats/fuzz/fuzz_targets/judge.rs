//! Every model checks every short history within its limits. The certificate is never refuted.
#![no_main]

use libfuzzer_sys::fuzz_target;
use std::time::Duration;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::Certificate;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, read_bytes};

fuzz_target!(|bytes: &[u8]| {
    let limits = Limits {
        timeout: Some(Duration::from_millis(200)),
        memory: Some(64 << 20),
        threads: Some(1),
        ..Limits::default()
    };
    let Ok(recordings) = read_bytes(bytes, "fuzz", &ReadOptions::new().threads(1)) else { return };
    for history in recordings.into_iter().filter_map(|recording| recording.history.ok()) {
        for &model in Model::NAMED {
            let options = Options { limits: limits.clone(), ..Options::default() };
            let Ok(judgement) = check(&history, model, &options) else { continue };
            let certificate = match judgement.verdict {
                Decision::Consistent(witness) => Certificate::Witness(witness),
                Decision::Violated(refutation) => Certificate::Refutation(refutation),
                Decision::Unknown(_) => continue,
            };
            let verify_options = VerifyOptions { limits: limits.clone(), ..VerifyOptions::default() };
            let verified = verify(&history, model, judgement.spec, &certificate, &verify_options);
            assert!(!matches!(verified, Ok(Verification::Refuted(_))), "{model}: {certificate:?} {verified:?}");
        }
    }
});
