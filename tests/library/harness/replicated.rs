//! The weak models with the typed specs of sets and counters.

use tribunal::report::WarningKind;
use tribunal::spec::{Counter, CounterOp, Set, SetOp};
use tribunal::testing::{Failure, Trial};
use tribunal::{Model, Recorder};

#[test]
fn a_reply_that_is_seen_without_its_post_violates_causal_but_not_fifo() {
    let recorder = Recorder::<Set<&str>>::default();
    let [mut author, mut friend, mut reader] = [(); 3].map(|()| recorder.client());
    author.invoke(SetOp::Add { value: "post" }).ok(true);
    friend.invoke(SetOp::Contains { value: "post" }).ok(true);
    friend.invoke(SetOp::Add { value: "reply" }).ok(true);
    reader.invoke(SetOp::Contains { value: "reply" }).ok(true);
    reader.invoke(SetOp::Contains { value: "post" }).ok(false);

    let calls = recorder.finish();
    Trial::new().allow(WarningKind::Untested).check(&calls, &Set::new(), Model::Fifo).unwrap();
    let report = Trial::new().check(&calls, &Set::new(), Model::Causal).unwrap_err().to_string();
    assert!(
        report.contains(r#"P2 saw "reply" but not "post", which P1 had seen before it added "reply""#),
        "{report}"
    );
}

#[test]
fn a_counter_may_lag_for_others_but_not_for_its_own_client() {
    for is_own in [false, true] {
        let recorder = Recorder::<Counter>::default();
        let [mut writer, mut other] = [(); 2].map(|()| recorder.client());
        writer.invoke(CounterOp::Add { value: 3 }).ok(None);
        let reader = if is_own { &mut writer } else { &mut other };
        reader.invoke(CounterOp::Read).ok(Some(0));
        reader.invoke(CounterOp::Read).ok(Some(3));

        let trial = Trial::new().allow(WarningKind::Untested);
        match trial.check(&recorder.finish(), &Counter::new(), Model::Causal) {
            Ok(_) => assert!(!is_own),
            Err(report) => assert!(is_own && report.to_string().contains("at least 3"), "{report}"),
        }
    }
}

#[test]
fn a_counter_must_converge() {
    for last in [0, 3] {
        let recorder = Recorder::<Counter>::default();
        let [mut writer, mut reader] = [(); 2].map(|()| recorder.client());
        let add = writer.invoke(CounterOp::Add { value: 3 });
        reader.invoke(CounterOp::Read).ok(Some(0));
        add.ok(None);
        reader.invoke(CounterOp::Read).ok(Some(last));

        let checked = Trial::new().check(&recorder.finish(), &Counter::new(), Model::Eventual);
        assert!(matches!((last, &checked), (3, Ok(_)) | (0, Err(Failure::Violated { .. }))), "{checked:?}");
    }
}
