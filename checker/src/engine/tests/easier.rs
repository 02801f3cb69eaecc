//! Each reduction against the definitions, and against the verifier of certificates.

use super::agreement::show;
use crate::engine::easier::{Reduction, parts};
use crate::engine::{Options, check};
use crate::evidence::Certificate;
use crate::history::{History, OpId};
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::testing::{Registers, registers};
use crate::verdict::Decision;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const MODELS: [Model; 7] = [
    Model::Linearizable,
    Model::Sequential,
    Model::Causal,
    Model::Fifo,
    Model::Release,
    Model::Entry,
    Model::Session(Guarantees::ALL),
];

const REDUCTIONS: [Reduction; 5] =
    [Reduction::Refusals, Reduction::Repeats, Reduction::Keys, Reduction::Clients, Reduction::Stretches(3)];

fn holds(history: &History, model: Model) -> bool {
    let options = NaiveOptions { spec: Some(SpecKind::Register), ..NaiveOptions::default() };
    judge(history, model, &options).expect("a verdict").is_consistent()
}

/// Asserts that a violation of the part is one of the whole, and returns whether there is one.
fn refutes(history: &History, part: &[OpId], model: Model) -> bool {
    let options = Options { spec: Some(SpecKind::Register), ..Options::default() };
    let judgement = check(&history.subset(part, &[]), model, &options).expect("a verdict");
    let Decision::Violated(refutation) = judgement.verdict else { return false };

    let message = format!("{model}, {part:?}: {refutation:?}\n{}", show(history));
    assert!(!holds(history, model), "{message}");

    let certificate = Certificate::Refutation(refutation.renamed(&|op| part[op.index()]));
    let verified = verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{message}");
    true
}

#[test]
fn a_violated_part_refutes_the_whole() {
    let mut runner = TestRunner::deterministic();
    let mut refuted = [0; REDUCTIONS.len()];

    for round in 0..tribunal_tiers::cases(200, 2000) {
        let has_locks = round % 4 == 0;
        let shape = Registers { values: 4, locks: has_locks, timed: Some(true), ..Registers::default() };
        let history = registers(shape).new_tree(&mut runner).expect("a history").current();
        let ops: Vec<OpId> = history.ops().collect();

        for (reduction, refuted) in REDUCTIONS.into_iter().zip(&mut refuted) {
            for part in parts(&history, &ops, &[reduction]) {
                *refuted += MODELS.into_iter().filter(|&model| refutes(&history, &part, model)).count();
            }
        }
    }
    assert!(refuted.iter().all(|&times| times > 10), "{refuted:?}");
}
