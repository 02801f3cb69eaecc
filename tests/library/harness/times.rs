//! Recorders keep the caller's times, and the order of events that have the same one.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use tribunal::report::WarningKind;
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Calls, Check, Log, Model, Recorder, Report};

type Store = Registers<u8, u8>;

/// A recorder, and a function that sets its clock.
fn simulated() -> (Recorder<Store>, impl Fn(i64)) {
    let now = Arc::new(AtomicI64::new(3));
    let clock = Arc::clone(&now);
    (Recorder::new(move || clock.load(Ordering::Relaxed)), move |time| now.store(time, Ordering::Relaxed))
}

/// The reports of the calls, and of their file.
fn reports(check: &Check, calls: &Calls<Store>) -> Vec<Report> {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    calls.save(&path).unwrap();
    let opened = Calls::open(&path).unwrap();
    assert_eq!(&opened, calls);

    vec![
        check.calls(calls, &Store::new()),
        check.calls(&opened, &Store::new()),
        #[cfg(feature = "formats")]
        check.file(&path),
    ]
}

#[test]
fn staleness_does_not_depend_on_the_events_in_a_tick() {
    for (before, between, lag) in [(0, 0, 7), (20, 0, 7), (0, 20, 2), (5, 5, 40)] {
        let (recorder, set_clock) = simulated();
        let write = |key| recorder.client().invoke(RegistersOp::write(key, 1)).ok(RegistersRet::Written);

        (1..=before).for_each(write);
        let partition = recorder.during("partition");
        write(0);
        (100..100 + between).for_each(write);
        set_clock(3 + lag);
        drop(partition);
        recorder.client().invoke(RegistersOp::read(0)).ok(RegistersRet::read(None));

        for (bound, exit_code) in [(lag - 1, 1), (lag, 0)] {
            let fifo = Check::new(Model::Fifo).allow(WarningKind::Untested);
            let bounded = fifo.at_most(&format!("staleness-max={bound}")).unwrap();
            for check in [bounded, Check::new(Model::DeltaAtomic(Some(bound as u64)))] {
                for report in reports(&check, &recorder.finish()) {
                    assert_eq!(report.exit_code(), exit_code, "{report}");
                }
            }
        }
    }
}

#[test]
fn a_crash_keeps_its_place_in_a_tick() {
    for crashes_first in [true, false] {
        let (recorder, _) = simulated();
        recorder.client().invoke(RegistersOp::write(0, 1)).unknown();
        for (crashes, seen) in [(crashes_first, None), (!crashes_first, Some(1))] {
            if crashes {
                recorder.crash();
            }
            recorder.client().invoke(RegistersOp::read(0)).ok(RegistersRet::read(seen));
        }

        for report in reports(&Check::new(Model::StrictLinearizable), &recorder.finish()) {
            assert_eq!(report.exit_code(), u8::from(crashes_first), "{report}");
        }
    }
}

#[test]
fn a_client_of_a_log_keeps_its_order_whatever_its_clock_does() {
    for (start, seen) in [0, 45, 60].into_iter().flat_map(|start| [(start, None), (start, Some(2))]) {
        let mut log = Log::<Store>::new();
        let write = log.invoke("eve", RegistersOp::write(0, 2), 40);
        log.ok(write, RegistersRet::Written, 50);
        let read = log.invoke("eve", RegistersOp::read(0), start);
        log.ok(read, RegistersRet::read(seen), start + 9);

        assert_eq!(log.finish().warnings().is_empty(), start >= 50);
        let check = Check::new(Model::Causal).allow(WarningKind::UnusedInput);
        for report in reports(&check, &log.finish()) {
            assert_eq!(report.exit_code(), u8::from(seen.is_none()), "{report}");
        }
    }
}

#[test]
fn a_log_may_get_its_responses_after_all_requests() {
    let mut log = Log::<Store>::new();
    let write = log.invoke("eve", RegistersOp::write(0, 2), 10);
    let read = log.invoke("eve", RegistersOp::read(0), 30);
    log.ok(write, RegistersRet::Written, 20);
    log.ok(read, RegistersRet::read(2), 40);

    reports(&Check::new(Model::Linearizable).deny_warnings(), &log.finish())
        .iter()
        .for_each(Report::assert_ok);
}

#[test]
fn the_system_clock_has_a_unit() {
    let recorder = Recorder::<Store>::default();
    let mut client = recorder.client();
    client.invoke(RegistersOp::write(0, 1)).ok(RegistersRet::Written);
    client.invoke(RegistersOp::read(0)).ok(RegistersRet::read(1));

    let check = Check::new(Model::Causal).at_most("staleness-max=1s").unwrap().deny_warnings();
    check.calls(&recorder.finish(), &Store::new()).assert_ok();
}
