//! A mistake in a harness is named, and is neither a pass nor a violation.

use tribunal::record::CallError;
use tribunal::report::WarningKind;
use tribunal::spec::{
    Plain, RegisterCall, Registers, RegistersOp, RegistersRet, SequentialSpec, Step, Transaction,
    Transactions,
};
use tribunal::testing::{Failure, Require, Trial};
use tribunal::{Calls, Check, Model, Recorder};

type Store = Registers<u8, u8>;

pub(super) fn in_turn<S: SequentialSpec>(calls: impl IntoIterator<Item = (S::Op, S::Ret)>) -> Calls<S> {
    let recorder = Recorder::default();
    calls.into_iter().for_each(|(op, ret)| recorder.session("eve").invoke(op).ok(ret));
    recorder.finish()
}

fn is_wrong_response<S: SequentialSpec>(calls: &Calls<S>, spec: &S, model: Model) -> bool {
    matches!(
        Trial::new().check(calls, spec, model),
        Err(Failure::Malformed(CallError::Response { call: 0, .. }))
    )
}

#[test]
fn a_result_must_be_of_its_operation() {
    let operations = [RegistersOp::read(0), RegistersOp::write(0, 1), RegistersOp::cas(0, 1, 2)];
    let results = [RegistersRet::read(None), RegistersRet::Written, RegistersRet::Cas { ok: false }];

    for (op, ret) in (0..3).flat_map(|op| (0..3).map(move |ret| (op, ret))) {
        let calls = in_turn([(operations[op].clone(), results[ret].clone())]);
        for model in [Model::Linearizable, Model::Fifo] {
            assert_eq!(is_wrong_response(&calls, &Store::new(), model), op != ret, "{calls:?}");
        }
    }
}

#[test]
fn a_transaction_must_repeat_its_writes() {
    let spec = Transactions::<u8, u8>::new();
    let (read, saw, write) = (|| Step::read(0), || Step::saw(0, None), |value| Step::write(1, value));
    let answered = |steps| in_turn([(Transaction::new([read(), write(5)]), Transaction::done(steps))]);

    for steps in [vec![], vec![saw()], vec![saw(), saw(), Step::write(2, 5)], vec![saw(), write(6)]] {
        assert!(is_wrong_response(&answered(steps), &spec, Model::SNAPSHOT_ISOLATION));
    }

    for (steps, is_doubtful) in [
        (vec![write(4), saw(), write(5), Step::saw(1, 5)], false),
        (vec![write(5), saw()], true),
        (vec![write(5), Step::saw(1, 5)], true),
    ] {
        let report = Check::new(Model::SERIALIZABLE).calls(&answered(steps), &spec);
        assert_eq!(report.exit_code(), if is_doubtful { 4 } else { 0 }, "{report}");
        assert_eq!(report.to_string().contains("[unused-input] the response"), is_doubtful, "{report}");
    }

    let report = Check::new(Model::SERIALIZABLE).calls(&answered(vec![read(), write(5)]), &spec);
    assert!(report.to_string().contains("Step::saw"), "{report}");

    // The recorders of the other languages write the same line.
    #[cfg(feature = "formats")]
    for steps in [vec![saw()], vec![saw(), saw(), Step::write(2, 5)]] {
        assert!(answered(steps).history().unwrap_err().to_string().contains("including its writes"));
    }
}

#[test]
fn a_shared_session_is_named() {
    let recorder = Recorder::<Store>::default();
    let mut waiting = recorder.session("eve");
    let read = waiting.invoke(RegistersOp::read(0));
    drop(recorder.session("eve").invoke(RegistersOp::cas(0, None, 4)));
    read.ok(RegistersRet::read(4));

    let report = Check::new(Model::Sequential).calls(&recorder.finish(), &Store::new());
    assert!(report.exit_code() == 2 && report.to_string().contains("\"eve\""), "{report}");
}

#[test]
fn a_guard_that_matches_nothing_is_named() {
    let spec = Plain::new((), |(), _: &RegisterCall<char, u8>| ()).registers(0, |&call, _| Some(call));
    let [a, b] = ['a', '\\'].map(|key| RegisterCall::Read { key, value: Some(0) });
    let calls = in_turn([RegisterCall::Acquire { key: 'm', shared: false }, a, b].map(|call| (call, ())));

    for (guard, is_named) in [(('\\', 'm'), false), (('\\', 'n'), true), (('c', 'm'), true)] {
        let check = Check::new(Model::Entry).allow(WarningKind::Untested);
        let report = check.guards([('a', 'm'), guard]).calls(&calls, &spec);
        assert_eq!(
            (report.exit_code(), report.to_string().contains("[unused-input] the guard")),
            (if is_named { 4 } else { 0 }, is_named),
            "{report}"
        );
    }
}

#[test]
fn a_step_may_assert_its_precondition() {
    let stack = Plain::new(Vec::new(), |stack: &mut Vec<u8>, pushed: &Option<u8>| {
        stack.extend(pushed);
        pushed.unwrap_or_else(|| stack.pop().expect("nobody pops an empty stack"))
    });

    let trial = Trial::new().require(Require::default().overlapping(0));
    trial.check(&in_turn([(Some(8), 8), (None, 8)]), &stack, Model::Linearizable).unwrap();
}

#[test]
fn a_file_says_what_it_has_not_kept() {
    type Nested = Plain<(), Option<()>, Option<()>>;
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();

    for call in [(None, None), (Some(()), None), (None, Some(()))] {
        let recorder = Recorder::<Nested>::streaming(|| 0, &path).unwrap();
        recorder.client().invoke(call.0).ok(call.1);
        let calls = recorder.finish();
        assert_eq!(calls.warnings().is_empty(), Calls::open(&path).unwrap() == calls);

        calls.save(&path).unwrap();
        let opened = Calls::open(&path).unwrap();
        assert_eq!(opened.warnings().is_empty(), opened == calls);
    }
}
