//! Each procedure alone on short random histories, against the enumerator and the verifier.

use super::{Operations, sweep};
use crate::certificate::verify::{Verification, VerifyOptions, verify};
use crate::evidence::{Certificate, Witness};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::naive::{NaiveOptions, NaiveVerdict, judge};
use crate::problem::parts::split;
use crate::problem::{Item, Problem, interval};
use crate::spec::{Decoder, SpecKind, kept};
use crate::testing::{cases, history, of_kind};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

const PATIENCE: u64 = 1 << 14;

/// Random histories, each with whether the enumerator finds it consistent.
fn judged(kind: SpecKind, model: Model) -> impl Iterator<Item = (History, bool)> {
    let (mut runner, histories) =
        (TestRunner::deterministic(), of_kind(kind, 8, model.needs_times().then_some(true)));
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    (0..cases(200)).filter_map(move |_| {
        let history = histories.new_tree(&mut runner).unwrap().current();
        let holds = matches!(judge(&history, model, &options).ok()?, NaiveVerdict::Consistent(_));
        Some((history, holds))
    })
}

fn assert_verified(history: &History, model: Model, kind: SpecKind, order: Vec<OpId>) {
    let certificate = Certificate::Witness(Witness::View(order));
    let verified = verify(history, model, kind, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}\n{history:#?}");
}

#[test]
fn orders_are_verified_and_most_are_found() {
    use SpecKind::{AppendList, MultiRegister, Queue, Register, Set, Stack};
    for kind in [Register, MultiRegister, Set, Queue, Stack, AppendList] {
        for model in [Model::Linearizable, Model::Sequential] {
            let (mut consistent, mut found) = (0, 0);
            for (history, holds) in judged(kind, model) {
                let is_kept = |op| kept(&history, kind, op);
                let ops: Vec<OpId> = history.ops().filter(|&op| is_kept(op)).collect();
                let operations =
                    Operations { history: &history, kind, ops: &ops, meter: &Meter::unlimited() };
                let order = match model {
                    Model::Sequential => operations.order_by_process(PATIENCE),
                    _ => operations.order_in_time(model, &split(&history, model, &is_kept).after, PATIENCE),
                };
                consistent += usize::from(holds && operations.meaning(&ops).is_some());
                if let Some(order) = order {
                    assert!(holds, "{model} {history:#?}");
                    assert_verified(&history, model, kind, order);
                    found += 1;
                }
            }
            assert!(4 * found > 3 * consistent, "{kind:?} {model}: {found} of {consistent}");
        }
    }
}

#[test]
fn forced_orders_refute_only_what_is_violated_and_most_of_it() {
    for kind in [SpecKind::Set, SpecKind::Queue, SpecKind::Stack, SpecKind::AppendList] {
        let (mut violated, mut refuted) = (0, 0);
        for (history, holds) in judged(kind, Model::Sequential) {
            let ops: Vec<OpId> = history.ops().filter(|&op| kept(&history, kind, op)).collect();
            let operations = Operations { history: &history, kind, ops: &ops, meter: &Meter::unlimited() };
            let (is_refuted, _) = operations.is_refuted(true, PATIENCE);
            assert!(!(is_refuted && holds), "{history:#?}");
            violated += usize::from(!holds && operations.meaning(&ops).is_some());
            refuted += usize::from(is_refuted);
        }
        assert!(2 * refuted > violated, "{kind:?}: {refuted} of {violated}");
    }
}

#[test]
fn a_sweep_hides_writes_and_chains_swaps() {
    for (text, expected) in [
        ("P: R(x)1@1-2\nQ: W(x)1@1-9", Some(vec![1, 0])),
        ("P: W(x)1@2-3 R(x)1@6-7\nQ: W(x)2@1-4", Some(vec![2, 0, 1])),
        ("P: R(x)1@1-4\nQ: W(x)5@1-9\nR: C(x)5>1@2-8", Some(vec![1, 2, 0])),
        ("P: W(x)1@1-2?\nQ: W(x)2@3-4 R(x)1@5-6", Some(vec![1, 0, 2])),
        ("P: R(x)1@1-2\nQ: W(x)1@3-4", None),
    ] {
        let history = history(text);
        let item = |op| {
            let (start, end) = interval(&history, Model::Linearizable, op);
            Item { op, action: 0, start, end, after: None }
        };
        let problem = Problem::new(&history.ops().map(item).collect::<Vec<_>>());
        let found = sweep(&problem, &mut Decoder::new(&history), (8, &Meter::unlimited()), |_| None::<()>);
        assert_eq!(found, expected.map(|order| Ok(order.into_iter().map(OpId).collect())), "{text}");
    }
}
