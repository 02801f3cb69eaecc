//! The engine, the definitions and the verifier must agree: on verdicts, on the least bounds, on evidence.

use crate::engine::{CheckError, Judgement, Options, check};
use crate::evidence::{Certificate, Staleness, Witness};
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::model::Model;
use crate::naive::{NaiveOptions, NaiveVerdict, judge};
use crate::spec::SpecKind;
use crate::testing::{Registers, history, registers};
use crate::verdict::Decision;
use proptest::prelude::*;
use std::num::NonZeroU32;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

fn k(k: u32) -> Model {
    Model::KAtomic(NonZeroU32::new(k))
}

fn delta(delta: u64) -> Model {
    Model::DeltaAtomic(Some(delta))
}

const PLAIN: [Model; 2] = [Model::KAtomic(None), Model::DeltaAtomic(None)];

fn judged(history: &History, model: Model) -> Judgement {
    let options = Options { spec: Some(SpecKind::Register), ..Options::default() };
    check(history, model, &options).expect("it applies")
}

fn holds(history: &History, model: Model) -> bool {
    matches!(judged(history, model).verdict, Decision::Consistent(_))
}

/// What the definition says: `None` for a violation; the least bound where the model has one.
fn naive(history: &History, model: Model) -> Option<Option<Staleness>> {
    let options = NaiveOptions { spec: Some(SpecKind::Register), ..NaiveOptions::default() };
    match judge(history, model, &options).expect("a verdict") {
        NaiveVerdict::Consistent(Witness::Stale { bound, .. }) => Some(Some(bound)),
        NaiveVerdict::Consistent(_) => Some(None),
        NaiveVerdict::Violated => None,
    }
}

/// The engine's answer, its evidence verified.
fn agrees(history: &History, model: Model) -> Result<(), TestCaseError> {
    let judgement = judged(history, model);
    let certificate = match judgement.verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}"),
    };
    let consistent = matches!(certificate, Certificate::Witness(_));
    let found = consistent.then_some(judgement.staleness);
    prop_assert_eq!(found, naive(history, model), "{}: {:?}\n{:#?}", model, certificate, history);
    let verified = verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
    prop_assert_eq!(verified, Ok(Verification::Verified), "{}: {:?}\n{:#?}", model, certificate, history);
    Ok(())
}

fn all_agree(history: &History) -> Result<(), TestCaseError> {
    for model in PLAIN.into_iter().chain((1..4).map(k)).chain([0, 1, 3].map(delta)) {
        agrees(history, model)?;
    }
    Ok(())
}

/// Every bound from the least one upwards holds, and the smallest possible bound means linearizable.
fn monotone(history: &History) -> Result<(), TestCaseError> {
    let least = PLAIN.map(|model| judged(history, model).staleness);
    for bound in 1..6 {
        let expected = matches!(least[0], Some(Staleness::Versions(least)) if least <= bound);
        prop_assert_eq!(holds(history, k(bound)), expected, "{}: {:?}", bound, least);
    }
    for bound in 0..12 {
        let expected = matches!(least[1], Some(Staleness::Time(least)) if least <= bound);
        prop_assert_eq!(holds(history, delta(bound)), expected, "{}: {:?}", bound, least);
    }
    let linearizable = holds(history, Model::Linearizable);
    prop_assert_eq!(holds(history, k(1)), linearizable);
    prop_assert_eq!(holds(history, delta(0)), linearizable);
    Ok(())
}

/// Registers, each written by one process.
#[derive(Clone, Debug)]
struct Step {
    process: u8,
    gap: i64,
    length: i64,
    write: bool,
    value: u8,
    outcome: u8,
}

prop_compose! {
    fn step()(
        process in 0..3_u8, gap in 0..4_i64, length in 0..6_i64, write in any::<bool>(), value in any::<u8>(),
        outcome in 0..12_u8,
    ) -> Step {
        Step { process, gap, length, write, value, outcome }
    }
}

/// Process 0 writes x, process 1 writes y; every process reads both. Values are below `values`, or written once.
fn one_writer(values: u8) -> impl Strategy<Value = History> {
    prop::collection::vec(step(), 0..11).prop_map(move |steps| {
        let mut builder = HistoryBuilder::new();
        let mut clocks = [0; 3];
        let mut next = 0_i64;
        for (at, step) in steps.iter().enumerate() {
            let process = usize::from(step.process);
            let write = step.write && process < 2;
            let key = if write { process } else { usize::from(step.value / 8 % 2) };
            let name = builder.text(["x", "y"][key]);
            let key = builder.key(name);
            let value = match (write, values) {
                (true, 0) => {
                    next += 1;
                    builder.int(next)
                }
                (true, values) => builder.int(i64::from(step.value % values)),
                (false, _) if step.value % 4 == 0 => Value::NULL,
                (false, 0) => builder.int(1 + i64::from(step.value) % (steps.len() as i64 / 2 + 1)),
                (false, values) => builder.int(i64::from(step.value % values)),
            };
            let function = if write { Function::Write } else { Function::Read };
            let outcome = if step.outcome == 0 && write { Outcome::Info } else { Outcome::Ok };
            let start = clocks[process] + step.gap;
            clocks[process] = start + step.length;
            let name = builder.int(step.process.into());
            let process = builder.process(name);
            let micros = [Micro::new(function, key, value)];
            let operation = Operation {
                outcome,
                start: Some(start),
                end: Some(start + step.length).filter(|_| outcome == Outcome::Ok),
                line: at as u64 + 1,
                ..Operation::new(process, function, &micros)
            };
            builder.push(&operation).expect("well-formed");
        }
        builder.finish().expect("well-formed")
    })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(tribunal_tiers::cases(20, 96)) })]

    #[test]
    fn as_defined(history in registers(Registers { operations: 9, timed: Some(true), ..Registers::default() })) {
        all_agree(&history)?;
        monotone(&history)?;
    }

    #[test]
    fn as_defined_where_values_hardly_repeat(
        history in registers(Registers { values: 200, operations: 10, timed: Some(true), ..Registers::default() })
    ) {
        all_agree(&history)?;
        monotone(&history)?;
    }

    #[test]
    fn as_defined_without_cas(
        history in registers(Registers { values: 200, cas: false, operations: 11, timed: Some(true), ..Registers::default() })
    ) {
        all_agree(&history)?;
        monotone(&history)?;
    }

    #[test]
    fn as_defined_for_one_writer(unique in one_writer(0), repeated in one_writer(3)) {
        for history in [&unique, &repeated] {
            agrees(history, Model::Regular)?;
            agrees(history, Model::Safe)?;
            all_agree(history)?;
            let [linearizable, regular, safe] =
                [Model::Linearizable, Model::Regular, Model::Safe].map(|model| holds(history, model));
            prop_assert!(!linearizable || regular, "{:#?}", history);
            prop_assert!(!regular || safe, "{:#?}", history);
            // A regular register returns only written values, so some Δ is enough.
            prop_assert!(!regular || holds(history, Model::DeltaAtomic(None)), "{:#?}", history);
        }
    }
}

#[test]
fn registers_with_several_writers_are_neither_regular_nor_safe() {
    let several = history("A: W(x)1@1-2\nB: W(x)2@3-4 R(x)2@5-6");
    for model in [Model::Regular, Model::Safe] {
        let error = check(&several, model, &Options::default()).unwrap_err();
        assert!(matches!(error, CheckError::NotOneWriter(_)), "{error}");
        assert_eq!(error.reason(), "several writers");
    }
    assert!(holds(&several, k(1)));
}

#[test]
fn limits_leave_what_is_known() {
    // Four writes in any order, read one after the other: no write is certainly in between.
    let mut text = String::from("A: W(x)1@1-5\nB: W(x)2@1-5\nC: W(x)3@1-5\nD: W(x)1@1-5\n");
    text.push_str("E: R(x)1@8-20\nF: R(x)2@9-20\nG: R(x)3@10-20");
    let crossed = history(&text);
    let limits = crate::limits::Limits { memory: Some(1), ..crate::limits::Limits::default() };
    let found = check(&crossed, Model::KAtomic(None), &Options { limits, ..Options::default() }).unwrap();
    let Decision::Unknown(unknown) = found.verdict else { panic!("{:?}", found.verdict) };
    assert!(unknown.progress.starts_with("the least k is at least 1"), "{}", unknown.progress);
}
