//! Tests the scan against the rules of the definition, and on small examples.

use crate::engine::{Judgement, Options, check};
use crate::evidence::{Certificate, OneStep, Refutation};
use crate::history::{Datum, Function, History, HistoryBuilder, Micro, Operation, Outcome};
use crate::model::Model;
use crate::naive::{NaiveError, NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::testing::of_kind;
use crate::verdict::Decision;
use proptest::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases(120, 600)))]

    #[test]
    fn the_scan_agrees_with_the_definition(
        (kind, history) in prop::sample::select(vec![
            SpecKind::Set, SpecKind::Counter, SpecKind::LwwRegister, SpecKind::MvRegister
        ])
            .prop_flat_map(|kind| (Just(kind), of_kind(kind, 8, Some(true)))),
        settle in 0..3_i64,
    ) {
        let options = NaiveOptions { spec: Some(kind), settle, ..NaiveOptions::default() };
        let naive = match judge(&history, Model::Eventual, &options) {
            // The definition tries every order of the writes to a key, and everything that each write may have heard of.
            Err(NaiveError::TooLarge { .. }) => return Ok(()),
            verdict => verdict.expect("it fits").is_consistent(),
        };
        let options = Options { spec: Some(kind), settle, ..Options::default() };
        let judged = check(&history, Model::Eventual, &options).expect("it fits");
        let certificate = match judged.verdict {
            Decision::Consistent(witness) => (true, Certificate::Witness(witness)),
            Decision::Violated(refutation) => (false, Certificate::Refutation(refutation)),
            Decision::Unknown(unknown) => return Err(TestCaseError::fail(format!("{unknown:?}"))),
        };
        prop_assert_eq!(certificate.0, naive, "{:?}", certificate.1);
        let options = VerifyOptions { settle, ..VerifyOptions::default() };
        let verified = verify(&history, Model::Eventual, kind, &certificate.1, &options);
        prop_assert_eq!(verified, Ok(Verification::Verified), "{:?}", certificate.1);
    }
}

/// `P add 1 0-5; Q read 1,2 6-7`: process, function, value, interval. `!` after the value means the answer "yes". An interval
/// without an end means an unknown outcome.
fn history(text: &str) -> History {
    let mut builder = HistoryBuilder::new();
    for operation in text.split(';') {
        let words: Vec<&str> = operation.split_whitespace().collect();
        let &[process, function, value, times] = &words[..] else { panic!("{operation}") };
        let function = Function::from_name(function).expect("a function");
        let numbers = value.trim_matches(['!', '-']).split(',').filter_map(|number| number.parse().ok());
        let mut numbers: Vec<Datum> = numbers.map(Datum::Int).collect();
        let counts = value.starts_with('-');
        let datum = match function {
            Function::Read if !counts => Datum::List(numbers),
            _ => numbers.pop().unwrap_or(Datum::Int(0)),
        };
        let (key, value_of) = (builder.anonymous_key(), builder.datum(&datum));
        let (start, end) = times.split_once('-').expect("an interval");
        let end = end.parse().ok();
        let process = builder.process_text(process);
        let micros = [Micro::new(function, key, value_of)];
        let operation = Operation {
            start: start.parse().ok(),
            end,
            outcome: if end.is_some() { Outcome::Ok } else { Outcome::Info },
            answer: value.ends_with('!').then_some(true),
            ..Operation::new(process, function, &micros)
        };
        builder.push(&operation).expect("well formed");
    }
    builder.finish().expect("well formed")
}

fn judged(text: &str) -> Judgement {
    check(&history(text), Model::Eventual, &Options::default()).expect("it fits")
}

#[test]
fn registers_with_replicas() {
    use SpecKind::{LwwRegister, MvRegister};
    for (spec, text, rule) in [
        (LwwRegister, "P write 1 0-5; Q write 2 1-4; P read -1 6-7; Q read -1 6-7", None),
        (LwwRegister, "P write 1 0-1; Q write 2 2-3; P read -1 6-7", Some(OneStep::Lost)),
        (LwwRegister, "P write 1 0-5; Q write 2 1-4; P read -1 6-7; Q read -2 6-7", Some(OneStep::Diverged)),
        // The write of unknown outcome may still be on its way.
        (LwwRegister, "P write 1 0-5; R write 2 1-; P read -1 6-7; Q read -2 6-7", None),
        (LwwRegister, "P read -1 0-1; P write 1 2-3", Some(OneStep::ThinAir)),
        (MvRegister, "P write 1 0-1; Q write 2 2-3; P read 1,2 6-7; Q read 2,1 6-7", None),
        (MvRegister, "P write 1 0-1; Q write 2 2-3; P read 2 6-7", None),
        (MvRegister, "P write 1 0-1; Q write 2 2-3; P read 1 6-7", Some(OneStep::Lost)),
        (MvRegister, "P write 1 0-1; Q write 2 2-3; P read 1,2 6-7; Q read 2 6-7", Some(OneStep::Diverged)),
        (MvRegister, "P write 1 0-1; P read , 6-7", Some(OneStep::Lost)),
    ] {
        let options = Options { spec: Some(spec), ..Options::default() };
        let judgement = check(&history(text), Model::Eventual, &options).expect("it fits");
        let found = match judgement.verdict {
            Decision::Violated(Refutation::OneStep { kind, .. }) => Some(kind),
            _ => None,
        };
        assert_eq!(found, rule, "{spec} {text}");
    }
    let options = Options { spec: Some(LwwRegister), ..Options::default() };
    let text = "P write 1 0-1; Q write 2 2-3; P read -1 10-11; P read -2 20-21";
    let judgement = check(&history(text), Model::Eventual, &options).expect("it fits");
    let missing: Vec<_> = judgement.missing.iter().map(|m| (m.change.0, m.time, m.lost)).collect();
    assert_eq!(missing, [(1, 7, false)]);
    assert_eq!(
        Vec::from_iter(judgement.notes.iter().map(ToString::to_string)),
        ["1 value was missing for a while, and came back: 2, for 7 time units"]
    );
}

#[test]
fn each_rule_by_itself() {
    for (text, rule) in [
        ("P add 1 0-1; Q read , 2-3; Q read 1 4-5", None),
        ("P add 1 0-1; Q read , 2-3", Some(OneStep::Lost)),
        ("P add 1 0-; Q read , 2-3", None),
        ("P add 1 0-1; P remove 1! 2-3; Q read 1 4-5", Some(OneStep::Returned)),
        // The removal does not say that it found the element.
        ("P add 1 0-1; P remove 1 2-3; Q read 1 4-5", None),
        ("P add 1 0-3; R remove 1! 1-4; Q read 1 5-6; P read , 5-6", Some(OneStep::Diverged)),
        ("P remove 1 0-1; P add 1 2-3; Q read , 5-6", Some(OneStep::Lost)),
        ("P read 1 0-1; P add 1 2-3", Some(OneStep::ThinAir)),
        ("P add 1 0-1; Q read 1,1 2-3", Some(OneStep::Repeated)),
        ("P inc 2 0-1; Q inc 3 0-; Q2 read -2 4-5; R read -5 4-5", None),
        ("P inc 2 0-1; Q inc 3 0-; Q2 read -4 4-5", Some(OneStep::WrongSum)),
        ("P inc 2 0-1; Q read -3 0-1", Some(OneStep::ThinAir)),
    ] {
        let found = match judged(text).verdict {
            Decision::Violated(Refutation::OneStep { kind, .. }) => Some(kind),
            _ => None,
        };
        assert_eq!(found, rule, "{text}");
    }
}

#[test]
fn what_was_missing_is_told() {
    let text = "P add 1 0-1; P add 2 2-3; Q read 1 10-11; Q read , 20-21; Q read 1 30-31";
    let found: Vec<_> =
        judged(text).missing.iter().map(|missing| (missing.change.0, missing.time, missing.lost)).collect();
    assert_eq!(found, [(1, 27, true), (0, 19, false)]);
    assert_eq!(judged(text).notes.len(), 2);
}
