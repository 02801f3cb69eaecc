//! The verifier translates certificates of an earlier numbering. No forged certificate passes that way.

use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation, Witness};
use tribunal_checker::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// Enqueues 1 and 2, and then drains.
fn drained(taken: &[i64]) -> History {
    let mut builder = HistoryBuilder::new();
    let (process, key) = (builder.process_int(0), builder.anonymous_key());
    let (one, two) = (builder.int(1), builder.int(2));

    let calls = [(Function::Enqueue, one), (Function::Enqueue, two), (Function::Dequeue, Value::NULL)];
    for ((function, value), start) in calls.into_iter().zip([0, 10, 20]) {
        let micros = [Micro::new(function, key, value)];
        let operation = Operation::new(process, function, &micros);
        builder.push(&Operation { start: Some(start), end: Some(start + 5), ..operation }).unwrap();
    }

    let taken = taken.iter().map(|&value| builder.int(value)).collect();
    builder.set_drained(OpId(2), taken);
    builder.finish().unwrap()
}

fn verification(history: &History, spec: SpecKind, certificate: &Certificate) -> Verification {
    verify(history, Model::Linearizable, spec, certificate, &VerifyOptions::default()).unwrap()
}

fn view(order: &[u32]) -> Certificate {
    Certificate::Witness(Witness::View(order.iter().copied().map(OpId).collect()))
}

fn core(operations: Vec<OpId>) -> Refutation {
    Refutation::Core { operations, pending: Vec::new(), stuck: None, longest: Vec::new(), exhausted: false }
}

/// Every sequence of different operations.
fn sequences(operations: u32) -> Vec<Vec<u32>> {
    let mut all = vec![Vec::new()];
    let mut next = 0;
    while let Some(shorter) = all.get(next).cloned() {
        let unused = (0..operations).filter(|op| !shorter.contains(op));
        all.extend(unused.map(|op| [&shorter[..], &[op]].concat()));
        next += 1;
    }
    all
}

#[test]
fn a_view_in_either_numbering_is_verified() {
    for order in [[0, 1, 2, 3, 4], [0, 1, 3, 4, 2], [0, 1, 4, 3, 2]] {
        assert_eq!(verification(&drained(&[2, 1]), SpecKind::Bag, &view(&order)), Verification::Verified);
    }
}

#[test]
fn no_view_proves_a_violated_history() {
    for (taken, spec) in [(&[2, 1][..], SpecKind::Queue), (&[2], SpecKind::Bag), (&[1, 2, 1], SpecKind::Bag)]
    {
        let history = drained(taken);
        for order in sequences(history.len() as u32) {
            let found = verification(&history, spec, &view(&order));
            assert!(matches!(found, Verification::Refuted(_)), "{taken:?} in the order {order:?}");
        }
    }
}

#[test]
fn no_core_refutes_a_consistent_history() {
    let history = drained(&[1, 2]);
    for ops in sequences(5).into_iter().filter(|ops| ops.is_sorted()) {
        let claim = core(ops.iter().copied().map(OpId).collect());
        let found = verification(&history, SpecKind::Queue, &Certificate::Refutation(claim));
        assert!(matches!(found, Verification::Refuted(_)), "{ops:?}");
    }
}

#[test]
fn a_core_in_either_numbering_is_verified() {
    // 1 is lost: its enqueue, and the removal that found nothing.
    for found_nothing in [2, 3] {
        let claim = Certificate::Refutation(core(vec![OpId(0), OpId(found_nothing)]));
        assert_eq!(verification(&drained(&[2]), SpecKind::Bag, &claim), Verification::Verified);
    }
}
