//! A partition declares independent objects, whether the spec's state holds one of them or all.

use super::{Op, bare, doubts_spec, is_read, slot};
use crate::simulation::{Shape, simulate};
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use tribunal::record::{Call, CallCrash};
use tribunal::report::WarningKind;
use tribunal::spec::{Plain, RegisterCall};
use tribunal::testing::{Limits, Scenario, Trial, check};
use tribunal::{Calls, Check, Driver, Model, Outcome};
use tribunal_checker::verdict::Decision;
use tribunal_tiers::cases;

type OneSlot = Plain<u8, Op, u8>;

fn one_slot() -> OneSlot {
    OneSlot::new(0, |held, op| match *op {
        Op::Swap(_, value) => std::mem::replace(held, value),
        Op::Load(_) | Op::Max => *held,
    })
}

/// The partition, and a random choice of the other declarations.
fn declared(random: &mut Rng) -> OneSlot {
    let mut spec = one_slot().partition_by(slot);
    if random.bool() {
        spec = spec.reads(is_read);
    }
    if random.u8(..3) == 0 {
        spec = spec.order_by(|_, ret| ret.map(|&ret| ret.into()));
    }
    if random.u8(..3) == 0 {
        spec = spec.registers(0, |op, ret| match *op {
            Op::Load(key) => Some(RegisterCall::Read { key, value: ret.copied() }),
            Op::Swap(key, value) => Some(RegisterCall::Write { key, value }),
            Op::Max => None,
        });
    }
    spec
}

/// The calls of a right store, of one with a wrong result, or of one that ignores its keys. Some calls of a
/// client touch.
fn run(random: &mut Rng) -> Vec<Call<Op, u8>> {
    let length = if random.u8(..8) == 0 { 36 } else { random.u8(3..10) };
    let operations = Vec::from_iter((1..=length).map(|value| match random.bool() {
        true => Op::Load(random.usize(..2)),
        false => Op::Swap(random.usize(..2), value),
    }));

    let results = Vec::from_iter(0..=length);
    let shape = Shape { clients: 3, unknown: 0.1, wrong: random.u8(..4) == 0 };
    match random.u8(..4) {
        0 => simulate(&one_slot(), operations, &results, shape, random.u64(..)),
        _ => simulate(&bare(), operations, &results, shape, random.u64(..)),
    }
}

#[test]
fn a_state_of_one_part_gets_the_verdict_of_its_parts() {
    let models = [Model::Linearizable, Model::Sequential, Model::Strict, Model::StrictLinearizable];
    let mut seen = BTreeSet::new();

    for (seed, model) in (0..cases(80, 1_000)).zip(models.into_iter().cycle()) {
        let random = &mut Rng::with_seed(seed);
        let run = run(random);
        let crashes = vec![CallCrash { time: random.i64(0..20), process: Some(1) }];
        let checker = Check::new(model);
        let expected = checker.calls(&Calls::new(run.clone()).with_crashes(crashes.clone()), &bare());
        let is_violated = expected.exit_code() == 1;

        let calls = Calls::new(run).with_crashes(crashes);
        let spec = declared(random);
        let report = checker.calls(&calls, &spec);
        let codes: &[u8] = if is_violated { &[1] } else { &[0, 4] };
        assert!(codes.contains(&report.exit_code()), "{seed}: {report}{expected}");

        let verdict = check(&calls, &spec, model, &Limits::default()).unwrap();
        assert_eq!(matches!(verdict, Decision::Violated(_)), is_violated, "{seed}: {expected}");
        seen.insert((model.name(), is_violated));
    }
    assert_eq!(seen.len(), 2 * models.len(), "{seen:?}");
}

#[test]
#[should_panic(expected = "not linearizable")]
fn a_driver_finds_an_object_that_ignores_its_keys() {
    let operations = [Op::Swap(0, 1), Op::Load(1)];
    let driver = Driver::with_operations(one_slot().partition_by(slot), operations).seed(1);

    driver.scenario(Scenario::new().parallel(1, operations)).run(AtomicU8::default, |held, op| match op {
        Op::Swap(_, value) => held.swap(value, Ordering::SeqCst),
        Op::Load(_) | Op::Max => held.load(Ordering::SeqCst),
    });
}

#[test]
#[ignore = "slow: waits for a stall"]
fn a_call_waits_for_its_own_part() {
    let latch = Plain::new(false, |is_open, &(_, opens): &(usize, bool)| *is_open |= opens);
    let latches = latch.waits_while(|is_open, &(_, opens)| !is_open && !opens).partition_by(|op| op.0);
    let scenario = Scenario::new().parallel(1, [(0, true)]).parallel(2, [(1, false)]);

    let driver = Driver::with_operations(latches, [(0, true)]).scenarios(1).scenario(scenario);
    driver.run(<[OnceLock<()>; 2]>::default, |latches, (latch, opens)| match opens {
        true => _ = latches[latch].set(()),
        false => *latches[latch].wait(),
    });
}

/// Four clients make these calls in this order, and each call overlaps its neighbours.
fn overlapping<Op, Ret>(calls: impl IntoIterator<Item = (Op, Ret)>) -> Vec<Call<Op, Ret>> {
    let call = |(at, (op, ret)): (i64, _)| Call {
        process: at as u64 % 4,
        op,
        ret: Some(ret),
        outcome: Outcome::Ok,
        start: 2 * at,
        end: 2 * at + 7,
    };
    (0..).zip(calls).map(call).collect()
}

#[test]
fn the_warning_can_be_allowed_and_the_step_may_assert() {
    let files = Plain::new(None, |file: &mut Option<char>, name: &char| {
        let known = file.replace(*name);
        assert!(known.is_none_or(|known| known == *name), "a state holds one file");
        known.is_some()
    })
    .partition_by(|name| *name);
    let calls = Calls::new(overlapping((0..12).map(|at| (['a', 'b'][at % 2], at > 1))));

    let check = Check::new(Model::Linearizable).deny_warnings();
    assert_eq!(check.calls(&calls, &files).exit_code(), 4);
    check.allow(WarningKind::SpecDeclaration).calls(&calls, &files).assert_ok();
}

#[test]
fn a_false_violation_in_a_long_history_names_the_partition() {
    let total = Plain::new(0, |total: &mut u32, account: &Option<u32>| {
        *total += u32::from(account.is_some());
        account.is_none().then_some(*total)
    })
    .partition_by(|account| *account);

    for overtaken in 0..3 {
        let call = |at: u32| if at == 150 { (None, Some(at + overtaken)) } else { (Some(at % 40), None) };
        let calls = Calls::new(overlapping((0..200).map(call)));

        let report = Check::new(Model::Linearizable).calls(&calls, &total);
        assert!(report.exit_code() == 1 && doubts_spec(&report), "{report}");
        let failure = Trial::new().check(&calls, &total, Model::Linearizable).unwrap_err();
        assert!(failure.to_string().contains("[spec-declaration]"), "{failure}");
    }
}

#[test]
fn a_violation_of_a_right_spec_costs_few_steps_and_is_not_doubted() {
    let steps = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&steps);
    let apply = move |counters: &mut BTreeMap<u32, u32>, &(name, amount): &(u32, u32)| {
        counted.fetch_add(1, Ordering::Relaxed);
        let sum = counters.get(&name).unwrap_or(&0) + amount;
        counters.extend((amount > 0).then_some((name, sum)));
        sum
    };
    let spec = Plain::new(BTreeMap::new(), apply.clone()).partition_by(|op| op.0).reads(|op| op.1 == 0);

    for (seed, names) in (0..cases(4, 24)).zip([1, 3, 20, 150].into_iter().cycle()) {
        let mut random = Rng::with_seed(seed);
        let mut counters = BTreeMap::new();
        let operations = (0..random.u32(50..600)).map(|_| (random.u32(..names), random.u32(..2)));
        let mut calls = overlapping(operations.map(|op| (op, apply(&mut counters, &op))));

        let [pass, violation] = [0, 1].map(|code| {
            steps.store(0, Ordering::Relaxed);
            let report = Check::new(Model::Linearizable).threads(1).calls(&Calls::new(calls.clone()), &spec);
            assert_eq!(report.exit_code(), code, "{report}");
            assert!(!doubts_spec(&report) && !report.to_string().contains("confirmed"), "{report}");

            calls.last_mut().unwrap().ret = Some(u32::MAX);
            steps.load(Ordering::Relaxed)
        });
        assert!(violation < 5 * pass, "{seed}: {pass} steps for the pass, and {violation} for the violation");
    }
}
