//! Early refutations: a violation that the last operations before a dead end seem to show must hold for the whole history, and
//! have a certificate.

use super::random;
use crate::engine::linearizable::{oracle, search_alone};
use crate::engine::tests::small;
use crate::engine::total_order::Subject;
use crate::evidence::Certificate;
use crate::history::{Function, History, OpId};
use crate::limits::Meter;
use crate::minimise::total_order::{self, Violation};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::testing::history;
use std::fmt::Write;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// Up to 40 operations on up to four values, in real order except for a few results.
fn record(below: &mut dyn FnMut(u64) -> u64) -> History {
    let (values, operations, long) = (2 + below(3), 20 + below(20), 2 + below(16));
    let (mut text, mut held) = (String::new(), 0);
    for op in 0..operations {
        let value = 1 + below(values);
        let action = match below(8) {
            0..4 if held == 0 => continue,
            0 if below(4) == 0 => format!("R(x){value}"),
            0..4 => format!("R(x){held}"),
            4 if held != 0 => format!("C(x){held}>{value}"),
            _ => format!("W(x){value}"),
        };
        if !action.starts_with('R') {
            held = value;
        }
        let moment = 100 + 4 * op;
        writeln!(text, "P{op}: {action}@{}-{}", moment - below(long), moment + 1 + below(long)).unwrap();
    }
    history(&text)
}

#[test]
fn a_hunch_is_true_and_can_be_verified() {
    let (mut below, meter) = (random(), Meter::unlimited());
    let (mut right, mut consistent) = (0, 0);
    for _ in 0..tribunal_tiers::cases(150, 150) {
        let history = record(&mut below);
        let ops: Vec<OpId> = history.ops().collect();
        let Some(found) = search_alone(&history, Model::Linearizable, SpecKind::Register) else { continue };
        consistent += u32::from(found);
        for &stuck in ops.iter().filter(|&&op| history.function(op) == Function::Read) {
            let until = history.end(stuck);
            let called: Vec<OpId> = ops.iter().copied().filter(|&op| history.start(op) <= until).collect();
            let cut = called.iter().copied().filter(|&op| history.end(op) > until).collect();
            let subject = Subject {
                history: &history,
                kind: SpecKind::Register,
                model: Model::Linearizable,
                meter: &meter,
            };
            let violates = &oracle(subject, &small::LINEARIZABLE);
            let violation = Violation {
                prefixes: vec![(called, cut)],
                stuck: Some(stuck),
                ..subject.violation(&ops, violates)
            };
            let Some(core) = total_order::refute_suffix(violation, u64::MAX) else { continue };
            assert!(!found, "{core:?} of a consistent history: {history:?}");
            right += 1;
            let certificate = Certificate::Refutation(core);
            let options = VerifyOptions::default();
            let verified = verify(&history, Model::Linearizable, SpecKind::Register, &certificate, &options);
            assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}");
        }
    }
    assert!(right > 20 && consistent > 20, "{right} early refutations, {consistent} consistent histories");
}
