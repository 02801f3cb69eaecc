//! `Check::initial` on typed calls means what a first call that stores the value means, or is refused.

use crate::simulation::{Shape, simulate};
use fastrand::Rng;
use tribunal::record::{Call, Calls, Outcome};
use tribunal::spec::{
    Map, MapOp, Queue, QueueOp, Registers, RegistersOp, RegistersRet, SequentialSpec, SpecValue,
};
use tribunal::testing::{Limits, check};
use tribunal::{Check, Datum, Model};
use tribunal_checker::verdict::Decision;
use tribunal_tiers::cases;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Light {
    Red,
    Green,
}

/// A spec that starts in the state after one call.
struct After<S: SequentialSpec>(S, S::Op);

impl<S: SequentialSpec> SequentialSpec for After<S> {
    type State = S::State;
    type Op = S::Op;
    type Ret = S::Ret;

    fn initial(&self) -> S::State {
        let mut next = Vec::new();
        self.0.step(&self.0.initial(), &self.1, None, &mut next);
        next.remove(0)
    }

    fn step(&self, state: &S::State, op: &S::Op, ret: Option<&S::Ret>, next: &mut Vec<S::State>) {
        self.0.step(state, op, ret, next);
    }
}

/// Returns how many checks were refused.
fn agrees<S: SequentialSpec>(started: &After<S>, initial: &Datum, ops: &[S::Op], results: &[S::Ret]) -> u64 {
    let mut refused = 0;
    for seed in 0..cases(15, 100) {
        let random = &mut Rng::with_seed(seed);
        let drawn = (0..random.usize(1..6)).map(|_| ops[random.usize(..ops.len())].clone()).collect();
        let shape = Shape { clients: 2, unknown: 0.1, wrong: random.bool() };
        let calls: Vec<Call<S::Op, S::Ret>> = simulate(started, drawn, results, shape, seed);

        let expected = check(&calls[..], started, Model::Linearizable, &Limits::default());
        let with_initial = Check::new(Model::Linearizable).initial(initial.clone()).no_explain();
        let has_success = calls.iter().any(|call| call.outcome == Outcome::Ok);
        let report = with_initial.calls(&Calls::new(calls), &started.0);
        if report.exit_code() == 2 {
            refused += u64::from(report.to_string().contains("`Check::initial` has"));
        } else if has_success {
            let is_violated = matches!(expected, Ok(Decision::Violated(_)));
            assert_eq!(report.exit_code() == 1, is_violated, "{initial} with seed {seed}: {report}");
        }
    }
    refused
}

/// The first of the `values` is the one that `initial` stands for.
fn each_spec_agrees<V: SpecValue>(initial: &Datum, values: [V; 2]) -> u64 {
    let [first, other] = values;
    let taken = [None, Some(first.clone()), Some(other.clone())];

    let mut results = Vec::from_iter(taken.clone().map(|value| RegistersRet::Read { value }));
    results.extend([RegistersRet::Cas { ok: false }, RegistersRet::Cas { ok: true }, RegistersRet::Written]);
    let write = |value: &V| RegistersOp::Write { key: 0_u8, value: Some(value.clone()) };
    let cas = |old: &V, new: &V| RegistersOp::Cas { key: 0, value: (Some(old.clone()), Some(new.clone())) };
    let ops = [RegistersOp::Read { key: 0 }, write(&other), cas(&first, &other), cas(&other, &first)];
    let mut refused = agrees(&After(Registers::new(), write(&first)), initial, &ops, &results);

    let insert = |value: &V| MapOp::Insert { key: 0_u8, value: value.clone() };
    let ops = [MapOp::Get { key: 0 }, MapOp::Remove { key: 0 }, insert(&other)];
    refused += agrees(&After(Map::new(), insert(&first)), initial, &ops, &taken);

    let ops = [QueueOp::Dequeue, QueueOp::Enqueue { value: other }];
    let started = After(Queue::new(), QueueOp::Enqueue { value: first });
    refused + agrees(&started, &Datum::List(vec![initial.clone()]), &ops, &taken)
}

#[test]
fn numbers_flags_and_strings_are_never_refused() {
    assert_eq!(each_spec_agrees(&Datum::Int(0), [0_u32, 1]), 0);
    assert_eq!(each_spec_agrees(&Datum::Bool(false), [false, true]), 0);
    for word in ["idle", "7", "true", "nothing", "a \"b\"", "Some(1)"] {
        assert_eq!(each_spec_agrees(&Datum::text(word), [word, "busy"]), 0, "{word}");
    }
}

#[test]
fn other_values_are_named_as_they_print() {
    each_spec_agrees(&Datum::text("Red"), [Light::Red, Light::Green]);
    each_spec_agrees(&Datum::text("r"), ['r', 'g']);
    each_spec_agrees(&Datum::List(vec![Datum::Int(1), Datum::Int(2)]), [vec![1, 2], vec![2]]);
}

#[test]
fn a_misspelt_value_is_refused() {
    let cas = RegistersOp::<u8, Light>::cas(0, Light::Red, Light::Green);
    let refused = Some(RegistersRet::Cas { ok: false });
    let call = Call { process: 0, op: cas, ret: refused, outcome: Outcome::Ok, start: 0, end: 1 };

    for initial in [Datum::text("red"), Datum::Int(0)] {
        let check = Check::new(Model::Linearizable).initial(initial);
        let report = check.calls(&Calls::new(vec![call.clone()]), &Registers::new());
        assert!(report.exit_code() == 2 && report.to_string().contains("Green"), "{report}");
    }
}
