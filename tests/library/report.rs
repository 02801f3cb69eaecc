//! `Check` and `Report`, as a harness uses them. The tests of the program compare their answers with its own.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;
use tribunal::report::{ProblemKind, Verdict, WarningKind};
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::testing::{Failure, Require, Trial};
use tribunal::{
    Check, Datum, Function, History, HistoryBuilder, Micro, Model, OpId, Operation, Recorder, Report,
    SpecKind,
};
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_formats::Mapping;

/// One process writes each of 1 to 3, and after each write another reads the next of these values.
fn serial(reads: [i64; 3]) -> History {
    let mut builder = HistoryBuilder::new();
    let key = builder.key_text("x");

    let steps =
        (1..).zip(reads).flat_map(|(written, read)| [(Function::Write, written), (Function::Read, read)]);
    for (time, (function, value)) in (0..).step_by(2).zip(steps) {
        let micros = [Micro::new(function, key, builder.int(value))];
        let operation = Operation::new(builder.process_text(function.name()), function, &micros);
        builder.push(&Operation { start: Some(time), end: Some(time + 1), ..operation }).unwrap();
    }
    builder.finish().unwrap()
}

fn verdicts(report: &Report) -> (Vec<Verdict>, u8) {
    (report.results().map(|result| result.verdict()).collect(), report.exit_code())
}

#[test]
fn a_built_history_gets_verdicts_explanations_and_certificates() {
    let history = serial([1, 2, 2]);
    let check = Check::new(Model::Linearizable).models([Model::Causal, Model::Linearizable]).threads(1);
    let report = check.history(&history);
    assert_eq!(verdicts(&report), (vec![Verdict::Violated, Verdict::Consistent], 1));

    let explanation = report.results().next().unwrap().explanation().unwrap();
    assert_eq!(explanation.wrong(), [OpId(5)]);
    assert!(check.no_explain().history(&history).results().all(|result| result.explanation().is_none()));

    for result in report.results() {
        let (spec, certificate) = (result.spec().unwrap(), result.certificate().unwrap());
        assert_eq!(
            verify(&history, result.model(), spec, &certificate, &VerifyOptions::default()),
            Ok(Verification::Verified)
        );
    }

    let panic = catch_unwind(AssertUnwindSafe(|| report.assert_ok())).unwrap_err();
    assert_eq!(panic.downcast_ref(), Some(&report.to_string()));
}

#[test]
fn the_settings_change_the_answer() {
    let (check, history) = (Check::new(Model::Causal), serial([0, 2, 3]));
    assert_eq!(check.history(&history).exit_code(), 1);
    assert_eq!(check.clone().spec(SpecKind::Queue).history(&history).exit_code(), 2);

    let check = check.initial(Datum::Int(0));
    check.history(&history).assert_ok();

    let report = check.clone().require_ops(7).history(&history);
    assert_eq!(verdicts(&report), (vec![Verdict::Consistent], 4));
    assert_eq!(report.results().next().unwrap().problems()[0].kind, ProblemKind::TooFewOperations);

    let line = r#"{"process":0,"f":"glimpse","value":0,"start":1,"end":2}"#;
    let mapping = Mapping::from_toml("[read.functions]\nglimpse = \"read\"", "mapping").unwrap();
    assert_eq!(check.bytes(line).exit_code(), 2);
    check.mapping(mapping).allow(WarningKind::Untested).bytes(line).assert_ok();
}

#[test]
fn bad_input_is_a_report() {
    let (check, folder) = (Check::new(Model::Causal), tempfile::tempdir().unwrap());
    assert_eq!(verdicts(&check.file(folder.path().join("missing"))), (vec![Verdict::Error], 2));
    assert_eq!(verdicts(&check.file(folder.path())), (vec![Verdict::Error], 2));
    assert_eq!(verdicts(&check.bytes([0xff, 0, 7])), (vec![Verdict::Error], 2));
    assert_eq!(verdicts(&check.bytes("")), (vec![Verdict::Vacuous], 4));

    let report = check.bytes("P1: W(x)1\nP2: R(x\n");
    assert_eq!(report.results().next().unwrap().error_line(), Some(2));
}

#[test]
fn a_limit_or_a_cancellation_is_unknown() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/histories/register.jsonl");
    let check = Check::new(Model::Linearizable);
    let cancelled = check.clone().cancel_on(Arc::new(true.into()));

    for (report, reason) in [
        (cancelled.file(file), "interrupted"),
        (cancelled.bytes(std::fs::read(file).unwrap()), "interrupted"),
        (check.timeout(Duration::ZERO).file(file), "timeout"),
    ] {
        assert_eq!(verdicts(&report), (vec![Verdict::Unknown], 3), "{report}");
        assert_eq!(report.results().next().unwrap().reason(), Some(reason));
    }
}

#[test]
fn only_a_model_with_real_time_asks_for_overlap() {
    let recorder = Recorder::<Registers<String, u32>>::default();
    recorder.session("ann").invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
    recorder.session("ann").invoke(RegistersOp::read("x")).ok(RegistersRet::read(1));
    let calls = recorder.finish();

    for (model, asks) in [(Model::Linearizable, true), (Model::Sequential, false), (Model::Causal, false)] {
        let report = Check::new(model).history(&serial([1, 2, 3]));
        let notes = report.results().next().unwrap().notes();
        assert_eq!(
            notes.iter().any(|note| note.warning_kind() == Some(tribunal::report::WarningKind::NoOverlap)),
            asks,
            "{model}"
        );

        let passed = Trial::new().check(&calls, &Registers::new(), model);
        assert_eq!(passed.is_err(), asks, "{model}");

        let insisting = Trial::new().require(Require::default().overlapping(2));
        assert!(matches!(insisting.check(&calls, &Registers::new(), model), Err(Failure::Vacuous { .. })));
    }
}

#[test]
fn a_model_parses_from_what_it_displays() {
    for model in Model::NAMED.iter().copied().chain(Model::levels()) {
        assert_eq!(model.to_string().parse(), Ok(model));
    }
    assert!("casual".parse::<Model>().unwrap_err().to_string().contains("`casual` is no model"));
}
