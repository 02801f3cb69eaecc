//! Reads after own updates, and histories that only the search for a serial order decides.

use tribunal_transactions::certificate::{Proof, ReadFrom, Witness};
use tribunal_transactions::engine::{IsolationDecision, Limits, Trial};
use tribunal_transactions::history::{Builder, History, TransactionOutcome};
use tribunal_transactions::level::Level;
use tribunal_transactions::verify;

fn level(name: &str) -> Level {
    Level::from_name(name).expect("a level")
}

/// The verdict within a small budget. Its evidence must be verified.
fn judged(history: &History, name: &str) -> IsolationDecision {
    let limits = Limits { work: Some(1 << 20), ..Limits::default() };
    let verdict = Trial::new(history).unwrap().judge(level(name), limits);
    match &verdict {
        IsolationDecision::Consistent(witness) => verify::witness(history, level(name), witness).unwrap(),
        IsolationDecision::Violated(violation) => verify::violation(history, level(name), violation).unwrap(),
        IsolationDecision::Unknown(stop) => panic!("{name}: {stop}"),
    }
    verdict
}

fn holds(history: &History, name: &str) -> bool {
    matches!(judged(history, name), IsolationDecision::Consistent(_))
}

/// Each transaction in a session of its own.
fn history(transactions: &[&dyn Fn(&mut Builder)]) -> History {
    let mut builder = Builder::new();
    for (session, transaction) in (0..).zip(transactions) {
        builder.begin(session, TransactionOutcome::Committed, None);
        transaction(&mut builder);
    }
    builder.finish().unwrap()
}

fn list_that_changes() -> History {
    let reader = |builder: &mut Builder| {
        builder.read_list(0, &[]);
        builder.append(0, 8);
        builder.read_list(0, &[5, 8]);
    };
    history(&[&|builder| builder.append(0, 5), &reader])
}

#[test]
fn a_read_after_an_own_update_sees_the_others() {
    let reader = |builder: &mut Builder| {
        builder.read(0, 0);
        builder.add(0, 8);
        builder.read(0, 13);
    };
    for history in [list_that_changes(), history(&[&|builder| builder.add(0, 5), &reader])] {
        assert!(holds(&history, "monotonic-atomic-view"));
        assert!(!holds(&history, "read-atomic") && !holds(&history, "prefix-consistency"));
    }
}

#[test]
fn a_witness_need_not_name_the_source_of_such_a_read() {
    let history = list_that_changes();
    let first = ReadFrom { reader: 1, position: 0, source: None };
    let is_verified = |name, reads_from| {
        verify::witness(&history, level(name), &Witness { commit_order: vec![0, 1], reads_from }).is_ok()
    };
    assert!(is_verified("read-committed", vec![first]));
    assert!(is_verified("read-committed", vec![first, ReadFrom { position: 2, source: Some(0), ..first }]));
    assert!(!is_verified("read-committed", vec![first, ReadFrom { position: 2, ..first }]));
    assert!(!is_verified("read-atomic", vec![first]));
}

#[test]
fn two_increments_cannot_both_read_one() {
    let increment = |builder: &mut Builder| {
        builder.add(0, 1);
        builder.read(0, 1);
    };
    assert!(!holds(&history(&[&increment, &increment]), "read-committed"));
}

#[test]
fn a_read_after_an_own_addition_shows_an_unrecorded_initial_value() {
    let adds = |amount, sum| {
        move |builder: &mut Builder| {
            builder.unrecorded(0);
            builder.add(0, amount);
            builder.read(0, sum);
        }
    };
    assert!(holds(&history(&[&adds(1, 101), &adds(2, 103)]), "serializable"));
    assert!(!holds(&history(&[&adds(1, 101), &adds(2, 102)]), "serializable"));
}

/// Twelve additions of 2 have 12! orders, but only 2¹² sets, and none of them gives an odd sum.
#[test]
fn sums_with_many_orders_and_few_states_are_decided() {
    let mut builder = Builder::new();
    for session in 0..12 {
        builder.begin(session, TransactionOutcome::Committed, None);
        builder.add(session % 2, 2);
    }
    for (session, sum) in [(12, 4), (13, 7), (14, 10)] {
        builder.begin(session, TransactionOutcome::Committed, None);
        builder.read(0, sum);
    }
    let history = builder.finish().unwrap();

    for name in ["serializable", "snapshot-isolation", "prefix-consistency"] {
        let IsolationDecision::Violated(violation) = judged(&history, name) else { panic!("{name}") };
        assert_eq!(violation.proof, Proof::Core { transactions: vec![13], exhausted: true }, "{name}");
    }
}
