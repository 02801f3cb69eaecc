//! A certificate from anywhere is read or refused, and checked without a panic.
#![no_main]

use libfuzzer_sys::fuzz_target;
use std::time::Duration;
use tribunal_checker::certificate::verify::{VerifyOptions, verify};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_formats::{ReadOptions, certificate, read_bytes};

/// The history that the certificates refer to.
const HISTORY: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":0,"f":"write","key":"x","value":2,"start":14,"end":25}
{"process":1,"f":"read","key":"x","value":1,"start":29,"end":41}
{"process":1,"f":"cas","key":"y","value":[1,2],"start":42,"outcome":"info"}
{"process":2,"f":"acquire","lock":"L","start":1,"end":2}
{"process":2,"f":"release","lock":"L","start":3,"end":4}
"#;

fuzz_target!(|text: &str| {
    let history = read_bytes(HISTORY.as_bytes(), "a.jsonl", &ReadOptions::new()).expect("a format").remove(0);
    let history = history.history.expect("a history");
    let Ok(certificate) = certificate::read(&history, text) else { return };
    let limits = Limits { timeout: Some(Duration::from_millis(200)), ..Limits::default() };
    for &model in Model::NAMED {
        let options = VerifyOptions { limits: limits.clone(), ..VerifyOptions::default() };
        let _ = verify(&history, model, SpecKind::Register, &certificate, &options);
    }
});
