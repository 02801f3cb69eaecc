//! Systems that crash: the engine against the definitions, enumerated, and its certificates against their verifier.
//!
//! `TRIBUNAL_CASES` sets the number of histories for each data type.

use crate::engine::Options;
use crate::engine::tests::small::check;
use crate::evidence::Certificate;
use crate::history::{History, OpId};
use crate::model::{Model, implied};
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::testing::crashing;
use crate::verdict::Decision;
use rayon::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// The history as readable text.
fn text(history: &History) -> String {
    let line = |op: OpId| {
        let values: Vec<_> = history.micros(op).map(|micro| history.values().display(micro.value)).collect();
        let (start, end, answer) = (history.start(op), history.end(op), history.answer(op));
        let (function, outcome, process) = (history.function(op), history.outcome(op), history.process(op));
        format!("{op} P{process} {function} {values:?} {answer:?} {outcome:?} {start}-{end}\n")
    };
    let crashes: Vec<_> = history.crashes().collect();
    format!("{crashes:?}\n{}", history.ops().map(line).collect::<String>())
}

/// Whether a history satisfies a model; the engine, the definition and the verifier must agree.
fn holds(history: &History, kind: SpecKind, model: Model, seed: u64) -> bool {
    let said = || format!("{kind} {model} seed {seed}\n{}", text(history));
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    let naive = judge(history, model, &options).unwrap_or_else(|error| panic!("{error}: {}", said()));
    let options = Options { spec: Some(kind), ..Options::default() };
    let found = check(history, model, &options).unwrap_or_else(|error| panic!("{error}: {}", said()));
    let certificate = match found.verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{unknown:?}: {}", said()),
    };
    let consistent = matches!(certificate, Certificate::Witness(_));
    assert_eq!(consistent, naive.is_consistent(), "{} {certificate:?}: {}", found.method, said());
    let verified = verify(history, model, kind, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{} {certificate:?}: {}", found.method, said());
    consistent
}

/// Checks random histories of a data type, and counts how many satisfy each model.
fn agree(kind: SpecKind) {
    // A crash rarely changes what a lock allows.
    let count = if matches!(kind, SpecKind::Mutex | SpecKind::Semaphore) { 1_000 } else { 250 };
    let cases = cases::<u64>(count, count);
    let judged = (0..cases).into_par_iter().map(|seed| {
        let history = crashing(kind, 2 + seed % 5, seed);
        let holds: Vec<bool> =
            Model::RECOVERY.iter().map(|&model| holds(&history, kind, model, seed)).collect();
        let held = |model: Model| {
            Model::RECOVERY.iter().position(|&other| other == model).is_some_and(|at| holds[at])
        };
        for (&model, _) in Model::RECOVERY.iter().zip(&holds).filter(|(_, holds)| **holds) {
            let weaker = implied(model, |condition| condition.holds(&history));
            for weaker in weaker.into_iter().filter(|weaker| weaker.is_recovery()) {
                assert!(
                    held(weaker),
                    "{kind} seed {seed}: {model} holds, {weaker} does not\n{}",
                    text(&history)
                );
            }
        }
        holds.into_iter().map(u64::from).collect::<Vec<u64>>()
    });
    let add = |a: Vec<u64>, b: Vec<u64>| a.into_iter().zip(b).map(|(a, b)| a + b).collect();
    let consistent: Vec<u64> = judged.reduce(|| vec![0; Model::RECOVERY.len()], add);
    println!("{kind}: of {cases} histories {consistent:?} satisfy the models");
    let (strictest, weakest) = (consistent[0], consistent[consistent.len() - 1]);
    assert!(strictest * 10 > cases, "{kind}: hardly anything satisfies the strictest model");
    assert!(strictest < weakest && weakest < cases, "{kind}: the models do not differ: {consistent:?}");
}

#[test]
fn register() {
    agree(SpecKind::Register);
}

#[test]
fn multi_register() {
    agree(SpecKind::MultiRegister);
}

#[test]
fn counter() {
    agree(SpecKind::Counter);
}

#[test]
fn append_list() {
    agree(SpecKind::AppendList);
}

#[test]
fn set() {
    agree(SpecKind::Set);
}

#[test]
fn queue() {
    agree(SpecKind::Queue);
}

#[test]
fn stack() {
    agree(SpecKind::Stack);
}

#[test]
fn priority_queue() {
    agree(SpecKind::PriorityQueue);
}

#[test]
fn mutex() {
    agree(SpecKind::Mutex);
}

#[test]
fn semaphore() {
    agree(SpecKind::Semaphore);
}

/// Cases that occur in one of ten thousand histories: a crash between operations of one process that touch, transactions that
/// read before the crash, and violations whose evidence needs what other operations wrote.
#[test]
fn rare_ones() {
    let seeds: [(SpecKind, &[u64]); 5] = [
        (SpecKind::Queue, &[13_358, 52_515]),
        (SpecKind::Register, &[38_589, 75_258, 96_118]),
        (SpecKind::MultiRegister, &[20_019, 23_927, 50_109]),
        (SpecKind::AppendList, &[18_229, 45_439]),
        (SpecKind::Set, &[10_519, 29_649]),
    ];
    for (kind, seeds) in seeds {
        for &seed in seeds {
            let history = crashing(kind, 2 + seed % 5, seed);
            for &model in Model::RECOVERY {
                holds(&history, kind, model, seed);
            }
        }
    }
}
