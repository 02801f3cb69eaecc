//! No entry point of the library reports a violation that the verifier refutes.
//!
//! The fault is injected through a state whose `Eq` makes the engine's tables confuse it with other states.

use std::hash::{Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};
use tribunal::record::Calls;
use tribunal::spec::SequentialSpec;
use tribunal::testing::{Limits, Require, Trial, check};
use tribunal::{Check, Model, Recorder, assert_consistent};
use tribunal_checker::verdict::Decision;

const BUG: &str = "bug in tribunal";

#[derive(Clone, Debug)]
struct Confused(u32);

impl PartialEq for Confused {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Confused {}

impl Hash for Confused {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        // The engine's hash function would spread consecutive numbers too evenly for them to meet.
        self.0.wrapping_pow(3).to_string().hash(hasher);
    }
}

/// Hands out 0, 1, 2 and so on.
struct Tickets;

impl SequentialSpec for Tickets {
    type State = Confused;
    type Op = ();
    type Ret = u32;

    fn initial(&self) -> Confused {
        Confused(0)
    }

    fn step(&self, state: &Confused, (): &(), ret: Option<&u32>, next: &mut Vec<Confused>) {
        if ret.is_none_or(|&ticket| ticket == state.0) {
            next.push(Confused(state.0 + 1));
        }
    }
}

fn calls(tickets: impl IntoIterator<Item = u32>) -> Calls<Tickets> {
    let recorder = Recorder::<Tickets>::default();
    let mut client = recorder.client();
    for ticket in tickets {
        client.invoke(()).ok(ticket);
    }
    recorder.finish()
}

/// What a check returns, or the message of its panic: this workspace's tests panic where users get `unknown`.
fn said(check: impl FnOnce() -> String) -> String {
    catch_unwind(AssertUnwindSafe(check)).unwrap_or_else(|panic| *panic.downcast::<String>().unwrap())
}

#[test]
fn a_false_violation_is_a_bug() {
    let (calls, model) = (calls(0..300), Model::Linearizable);
    let unverified = Check::new(model).no_explain().calls(&calls, &Tickets);
    assert_eq!(unverified.exit_code(), 1, "the engine is not misled: {unverified}");

    for said in [
        said(|| Check::new(model).calls(&calls, &Tickets).to_string()),
        said(|| format!("{:?}", check(&calls, &Tickets, model, &Limits::default()))),
        said(|| {
            assert_consistent!(calls, Tickets, model, Trial::new().require(Require::nothing()));
            String::new()
        }),
    ] {
        assert!(Vec::from_iter(said.split_whitespace()).join(" ").contains(BUG), "{said}");
    }
}

#[test]
fn a_true_violation_stands() {
    let (calls, model) = (calls([0, 0]), Model::Linearizable);
    assert_eq!(Check::new(model).calls(&calls, &Tickets).exit_code(), 1);
    assert!(matches!(check(&calls, &Tickets, model, &Limits::default()), Ok(Decision::Violated(_))));
}
