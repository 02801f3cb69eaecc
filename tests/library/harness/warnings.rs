//! The warnings of a test that passes get past the output capture of `cargo test`.

use super::{child, directory};
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal::report::WarningKind;
use tribunal::spec::{Plain, Queue, QueueOp, Registers, RegistersOp, RegistersRet};
use tribunal::testing::{Scenario, Trial};
use tribunal::{Check, Driver, Log, Model, Recorder, assert_consistent};

#[test]
#[ignore = "helper: prints warnings"]
fn passes() {
    let mut log = Log::<Registers<u8, u8>>::new();
    for (time, value) in (0..).step_by(4).zip(1..=10) {
        let write = log.invoke("eve", RegistersOp::write(0, value), time);
        log.ok(write, RegistersRet::Written, time + 1);
        if value <= 2 {
            let read = log.invoke("eve", RegistersOp::read(0), time + 2);
            log.ok(read, RegistersRet::read(value), time + 3);
        }
    }

    for _ in 0..2 {
        let check = Check::new(Model::Linearizable).allow(WarningKind::UnreadWrites);
        check.calls(&log.finish(), &Registers::new()).assert_ok();
        assert_consistent!(log.finish(), Registers::new(), Model::Causal);
    }
    let allowing = Trial::new().allow(WarningKind::UnreadWrites);
    assert_consistent!(log.finish(), Registers::new(), Model::Causal, allowing);
}

#[test]
fn a_driver_fails_if_no_run_could_have_failed() {
    let enqueue = QueueOp::Enqueue { value: 1 };
    for (last, is_pass) in [(enqueue, false), (QueueOp::Dequeue, true)] {
        let driver =
            Driver::new(Queue::new()).scenarios(1).scenario(Scenario::new().parallel(1, [enqueue, last]));
        match driver.check(|| (), |(), op| (op == QueueOp::Dequeue).then_some(1)) {
            Ok(()) => assert!(is_pass),
            Err(failure) => assert!(!is_pass && failure.to_string().contains("[vacuous]"), "{failure}"),
        }
    }
}

#[test]
fn each_assertion_prints_each_warning_once() {
    let mut captured = std::process::Command::new(std::env::current_exe().unwrap());
    let ran = captured.args(["--ignored", "--exact", "harness::warnings::passes"]).output().unwrap();
    assert!(ran.status.success(), "{ran:?}");

    let printed = String::from_utf8_lossy(&ran.stderr);
    let counts = ["[no-overlap]", "[unread-writes]", "warnings.rs"].map(|part| printed.matches(part).count());
    assert_eq!(counts, [1, 1, 2], "{printed}");
}

#[test]
#[ignore = "helper: fails on purpose"]
fn fails_with_a_result_that_json_loses() {
    let recorder = Recorder::default();
    recorder.client().invoke(()).ok(Some(()));
    assert_consistent!(recorder.finish(), Plain::new((), |(), (): &()| None), Model::Linearizable);
}

#[test]
fn a_failure_says_that_its_replay_will_differ() {
    let mut test = child("warnings::fails_with_a_result_that_json_loses");
    let ran = test.env("TRIBUNAL_REPORT_DIR", directory("lossy")).output().unwrap();
    assert!(String::from_utf8_lossy(&ran.stderr).contains("the replay will differ"), "{ran:?}");
}

#[test]
#[ignore = "helper: prints warnings"]
fn passes_without_a_report() {
    #[derive(Clone, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
    #[serde(tag = "f")]
    enum Op {
        Set { flag: u128 },
    }
    let flags =
        || Plain::new(false, |is_set, _: &Op| std::mem::replace(is_set, true)).partition_by(Op::clone);
    let operations = [1, 2].map(|flag| Op::Set { flag });

    let calls = super::mistakes::in_turn(operations.clone().map(|op| (op, false)));
    calls.save(tempfile::NamedTempFile::new().unwrap().path()).unwrap();
    let verdict = tribunal::testing::check(
        &calls,
        &flags(),
        Model::Linearizable,
        &tribunal::testing::Limits::default(),
    );
    assert!(matches!(verdict, Ok(tribunal_checker::verdict::Decision::Consistent(_))));

    let driver = Driver::with_operations(flags(), operations.clone())
        .scenario(Scenario::new().parallel(1, operations));
    let set = |flags: &[AtomicBool; 3], Op::Set { flag }| flags[flag as usize].swap(true, Ordering::SeqCst);
    let failure = driver.scenarios(1).check(Default::default, set).unwrap_err();
    assert!(failure.to_string().contains("[spec-declaration]"), "{failure}");
}

#[test]
fn a_warning_is_printed_where_no_report_can_hold_it() {
    let ran = child("warnings::passes_without_a_report").output().unwrap();
    assert!(ran.status.success(), "{ran:?}");

    let printed = String::from_utf8_lossy(&ran.stderr);
    let counts = ["cannot be read back", "[spec-declaration]"].map(|part| printed.matches(part).count());
    assert_eq!(counts, [1, 1], "{printed}");
}
