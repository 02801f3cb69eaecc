//! A limit holds whatever the work does, even in code that the user wrote.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{
    CustomCall, CustomFault, CustomType, Datum, Function, HistoryBuilder, OpId, Operation, custom_call,
};
use tribunal_checker::limits::{Limits, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;

/// A data type whose steps do not return until a flag is set.
#[derive(Clone, Debug)]
struct Endless(Arc<AtomicBool>);

impl CustomType for Endless {
    fn initial(&self, _: &Datum) -> Datum {
        Datum::Int(0)
    }

    fn step(&self, state: &Datum, _: &CustomCall, _: Option<&Datum>, next: &mut Vec<Datum>) {
        while !self.0.load(Ordering::Relaxed) {
            std::thread::sleep(Duration::from_millis(1));
        }
        next.push(state.clone());
    }

    fn observes(&self, _: &CustomCall) -> bool {
        false
    }

    fn partition(&self, _: &CustomCall) -> Option<Datum> {
        None
    }

    fn explain(&self, _: &Datum, _: &CustomCall, _: Option<&Datum>) -> Option<String> {
        None
    }

    fn fault(&self) -> Option<&CustomFault> {
        None
    }

    fn asks_process(&self) -> bool {
        false
    }

    fn asks_key(&self) -> bool {
        false
    }

    fn afresh(&self) -> Arc<dyn CustomType> {
        Arc::new(self.clone())
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_check_returns_though_a_step_does_not() {
    let mut builder = HistoryBuilder::new();
    let (process, whole) = (builder.process_int(0), builder.anonymous_key());
    let values = [1, 2, 3, 4].map(|value| builder.int(value));
    let call = custom_call(whole, values);
    let operation =
        Operation { start: Some(1), end: Some(2), ..Operation::new(process, Function::Call, &call) };
    assert_eq!(builder.push(&operation), Ok(OpId(0)));
    let ends = Arc::new(AtomicBool::new(false));
    let history = builder.finish().unwrap().with_type(Arc::new(Endless(Arc::clone(&ends))));

    let interrupt = Some(Arc::new(AtomicBool::new(true)));
    let timeout = Some(Duration::from_millis(10));
    for (limits, reason) in [
        (Limits { timeout, ..Limits::default() }, Stop::Timeout),
        (Limits { interrupt, ..Limits::default() }, Stop::Interrupted),
    ] {
        let options = Options { limits, ..Options::default() };
        let judgement = check(&history, Model::Linearizable, &options).unwrap();
        assert!(matches!(judgement.verdict, Decision::Unknown(unknown) if unknown.reason == reason));
    }
    ends.store(true, Ordering::Relaxed);
    let judgement = check(&history, Model::Linearizable, &Options::default()).unwrap();
    assert!(matches!(judgement.verdict, Decision::Consistent(_)));
}
