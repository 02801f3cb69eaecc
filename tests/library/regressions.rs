//! Uses of the library that a release once broke.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tribunal::record::{Call, SavedSpec};
use tribunal::report::WarningKind;
use tribunal::spec::{Plain, Registers, RegistersOp, RegistersRet, Step, Transaction, Transactions};
use tribunal::spec::{Queue, QueueOp};
use tribunal::{Calls, Check, Log, Model, Outcome, Report};

const CONSISTENT: u8 = 0;
const VIOLATED: u8 = 1;

#[track_caller]
fn assert_exit(report: &Report, expected: u8) {
    assert_eq!(report.exit_code(), expected, "{report}");
}

/// An operation on one of several accounts. It returns the balance that it leaves.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Op {
    Deposit { account: usize, amount: u64 },
    Balance { account: usize },
}

impl Op {
    fn account(&self) -> usize {
        let (Self::Deposit { account, .. } | Self::Balance { account }) = self;
        *account
    }

    fn apply(&self, balance: &mut u64) -> u64 {
        if let Self::Deposit { amount, .. } = self {
            *balance += amount;
        }
        *balance
    }
}

/// As in porcupine, the state is that of one account, and only the partition tells accounts apart.
#[test]
fn a_state_may_hold_one_part() {
    let spec = Plain::new(0, |balance, op: &Op| op.apply(balance)).partition_by(Op::account);

    for (last_balance, expected) in [(30, CONSISTENT), (0, VIOLATED)] {
        let mut log = Log::new();
        let first = log.invoke("ann", Op::Deposit { account: 0, amount: 30 }, 0);
        let second = log.invoke("bob", Op::Deposit { account: 1, amount: 4 }, 5);
        log.ok(second, 4, 10);
        log.ok(first, 30, 15);

        let read = log.invoke("bob", Op::Balance { account: 0 }, 20);
        log.ok(read, last_balance, 25);

        let check = Check::new(Model::Linearizable).allow(WarningKind::SpecDeclaration);
        assert_exit(&check.calls(&log.finish(), &spec), expected);
    }
}

const ACCOUNTS: usize = 25;
const CLIENTS: usize = 9;

/// A correct run, in which each round deposits to every account or reads every account. The last one reads.
///
/// Only calls on different accounts overlap. So each part has one order, and the whole history has many.
fn rounds_of_calls() -> Vec<Call<Op, u64>> {
    let mut balances = [0; ACCOUNTS];
    let mut calls = Vec::new();
    for round in 0..32 {
        for (account, balance) in balances.iter_mut().enumerate() {
            let op =
                if round % 2 == 0 { Op::Deposit { account, amount: 1 } } else { Op::Balance { account } };
            let ret = Some(op.apply(balance));
            let process = (calls.len() % CLIENTS) as u64;
            let start = 2 * calls.len() as i64;
            let end = start + 2 * CLIENTS as i64 - 1;
            calls.push(Call { process, op, ret, outcome: Outcome::Ok, start, end });
        }
    }
    calls
}

/// How often a check calls the step of a spec whose state holds all accounts.
fn count_steps(calls: Vec<Call<Op, u64>>, expected: u8) -> u64 {
    let steps = Arc::new(AtomicU64::new(0));
    let counter = Arc::clone(&steps);
    let step = move |balances: &mut [u64; ACCOUNTS], op: &Op| {
        counter.fetch_add(1, Ordering::Relaxed);
        op.apply(&mut balances[op.account()])
    };
    let is_read = |op: &Op| matches!(op, Op::Balance { .. });
    let spec = Plain::new([0; ACCOUNTS], step).partition_by(Op::account).reads(is_read);

    assert_exit(&Check::new(Model::Linearizable).threads(1).calls(&Calls::new(calls), &spec), expected);
    steps.load(Ordering::Relaxed)
}

#[test]
fn a_violation_costs_a_small_multiple_of_a_pass() {
    let mut stale = rounds_of_calls();
    let last_read = stale.last_mut().expect("a call");
    last_read.ret = last_read.ret.map(|balance| balance - 1);

    let pass = count_steps(rounds_of_calls(), CONSISTENT);
    let violation = count_steps(stale, VIOLATED);
    assert!(violation < 10 * pass, "{violation} steps for the violation, but {pass} for the pass");
}

/// A client books the seat only if it is free, so the request cannot list the write.
#[test]
fn a_transaction_result_may_add_steps() {
    let booked_by = |client| Transaction::done([Step::saw("seat", None), Step::write("seat", client)]);
    let found_taken = Transaction::done([Step::saw("seat", 1)]);

    for (second_result, expected) in [(found_taken, CONSISTENT), (booked_by(2), VIOLATED)] {
        let mut log = Log::<Transactions<String, u32>>::new();
        let first = log.invoke("ann", Transaction::new([Step::read("seat")]), 0);
        let second = log.invoke("bob", Transaction::new([Step::read("seat")]), 5);
        log.ok(first, booked_by(1), 10);
        log.ok(second, second_result, 15);

        assert_exit(&Check::new(Model::SERIALIZABLE).calls(&log.finish(), &Transactions::new()), expected);
    }
}

fn save_and_check<S: SavedSpec>(calls: &Calls<S>) -> Report {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("calls.jsonl");
    calls.save(&file).expect("the calls are saved");
    Check::new(Model::Linearizable).file(file)
}

#[test]
fn a_small_u128_is_saved() {
    for (seen, expected) in [(500, CONSISTENT), (501, VIOLATED)] {
        let mut log = Log::<Registers<String, u128>>::new();
        let write = log.invoke("ann", RegistersOp::write("supply", 500), 0);
        log.ok(write, RegistersRet::Written, 5);
        let read = log.invoke("bob", RegistersOp::read("supply"), 10);
        log.ok(read, RegistersRet::read(seen), 15);

        assert_exit(&save_and_check(&log.finish()), expected);
    }
}

#[test]
fn a_small_i128_is_saved() {
    for (taken, expected) in [(-40, CONSISTENT), (40, VIOLATED)] {
        let mut log = Log::<Queue<i128>>::new();
        let enqueue = log.invoke("ann", QueueOp::Enqueue { value: -40 }, 0);
        log.ok(enqueue, None, 5);
        let dequeue = log.invoke("bob", QueueOp::Dequeue, 10);
        log.ok(dequeue, Some(taken), 15);

        assert_exit(&save_and_check(&log.finish()), expected);
    }
}
