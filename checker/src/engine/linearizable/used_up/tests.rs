//! The count against the definition, and against the verifier of certificates.

use super::refute;
use crate::engine::total_order::{Pace, Subject};
use crate::evidence::{Certificate, OneStep, Refutation};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::testing::history;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use rustc_hash::FxHashMap;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

fn counted(history: &History, model: Model) -> Option<Refutation> {
    let ops: Vec<OpId> = history.ops().collect();
    let subject = Subject { history, kind: SpecKind::Register, model, meter: &Meter::unlimited() };
    refute(&subject.part(&ops, &FxHashMap::default(), &Pace::DEFAULT))
}

fn verified(history: &History, model: Model, refutation: &Refutation) -> Verification {
    let certificate = Certificate::Refutation(refutation.clone());
    verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default()).expect("a register")
}

/// Some early timeouts, and then calls that often touch or overlap. The reads find the timeouts' value.
fn texts() -> impl Strategy<Value = String> {
    const CALLS: [&str; 10] =
        ["R(x)1", "R(x)1", "R(x)1", "R(x)1", "W(x)2", "W(x)2", "W(x)3", "W(x)1", "C(x)1>2", "C(x)2>1"];

    let timeouts = vec(0..8_usize, 1..3);
    let calls = vec((prop::sample::select(&CALLS[..]), 0..4_usize), 6..10);
    (timeouts, calls).prop_map(|(timeouts, calls)| {
        let mut text = String::new();
        for (number, start) in timeouts.into_iter().enumerate() {
            text += &format!("T{number}: W(x)1@{start}-{start}?\n");
        }
        for (number, (call, length)) in calls.into_iter().enumerate() {
            text += &format!("P{number}: {call}@{}-{}\n", 2 * number, 2 * number + length * length / 3);
        }
        text
    })
}

#[test]
fn a_count_refutes_only_what_the_definition_refutes() {
    let mut runner = TestRunner::deterministic();
    let mut of_timeouts = 0;

    for _ in 0..tribunal_tiers::cases(300, 3000) {
        let text = texts().new_tree(&mut runner).expect("a history").current();
        for model in [Model::Linearizable, Model::Strict] {
            let recorded = history(&text);
            let Some(refutation) = counted(&recorded, model) else { continue };
            let verdict = judge(&recorded, model, &NaiveOptions::default()).expect("a verdict");
            assert!(!verdict.is_consistent(), "{model}\n{text}");
            assert_eq!(verified(&recorded, model, &refutation), Verification::Verified, "{model}\n{text}");

            // With one more store of each value, the count proves nothing.
            let more = history(&format!("{text}A: W(x)1@0-0?\nB: W(x)2@0-0?"));
            assert!(
                matches!(verified(&more, model, &refutation), Verification::Refuted(_)),
                "{model}\n{text}"
            );
            of_timeouts += usize::from(refutation.named().contains(&OpId(0)));
        }
    }
    assert!(of_timeouts > 20, "{of_timeouts}");
}

#[test]
fn the_verifier_refuses_a_wrong_count() {
    let text =
        "T: W(x)1@0-0?\nP: W(x)2@1-2 R(x)1@3-4 W(x)2@5-6 R(x)1@7-8\nQ: W(x)3@4-4 W(y)2@5-6\nU: W(x)2@5-6?";
    let recorded = history(text);
    let check = |model, read, with: &[u32]| {
        let with = with.iter().copied().map(OpId).collect();
        verified(&recorded, model, &Refutation::OneStep { kind: OneStep::UsedUp, read: OpId(read), with })
    };
    assert_eq!(check(Model::Linearizable, 4, &[1, 2, 3, 0]), Verification::Verified);

    let forged: [(&[u32], &str); 7] = [
        (&[1, 2, 3], "whether operation 0"),
        (&[3, 0], "are enough"),
        (&[1, 2, 5, 0], "does not put"),
        (&[1, 2, 7, 0], "does not put"),
        (&[1, 2, 6, 0], "show no change"),
        (&[2, 3, 0], "two operations"),
        (&[3, 4, 3, 0], "does not put"),
    ];
    for (with, why) in forged {
        let found = check(Model::Linearizable, 4, with);
        assert!(matches!(&found, Verification::Refuted(said) if said.contains(why)), "{with:?}: {found:?}");
    }
    assert!(matches!(check(Model::Causal, 4, &[1, 2, 3, 0]), Verification::Refuted(_)));
}
