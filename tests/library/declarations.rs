//! A spec with right or wrong declarations gets the verdict of its bare step, or the declaration is named.

mod parts;

use crate::simulation::{Shape, simulate};
use tribunal::record::{Call, CallCrash};
use tribunal::report::{Verdict, WarningKind};
use tribunal::spec::{Plain, RegisterCall};
use tribunal::testing::{Limits, check};
use tribunal::{Calls, Check, Model, Outcome, Recorder, Report};
use tribunal_checker::history::OperationLevel;
use tribunal_tiers::cases;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Op {
    Load(usize),
    Swap(usize, u8),
    Max,
}

type Slots = Plain<[u8; 2], Op, u8>;

fn bare() -> Slots {
    Slots::new([0; 2], |slots, op| match *op {
        Op::Load(slot) => slots[slot],
        Op::Swap(slot, value) => std::mem::replace(&mut slots[slot], value),
        Op::Max => slots[0].max(slots[1]),
    })
}

fn slot(op: &Op) -> Option<usize> {
    match *op {
        Op::Load(slot) | Op::Swap(slot, _) => Some(slot),
        Op::Max => None,
    }
}

fn is_read(op: &Op) -> bool {
    !matches!(op, Op::Swap(..))
}

fn with_right_parts(has_max: bool) -> Slots {
    bare().partition_by(move |op| slot(op).filter(|_| !has_max))
}

/// Right for two keys.
fn on_registers(keys: usize) -> Slots {
    bare().registers(0, move |op, ret| match *op {
        Op::Load(slot) => Some(RegisterCall::Read { key: slot % keys, value: ret.copied() }),
        Op::Swap(slot, value) => Some(RegisterCall::Write { key: slot % keys, value }),
        Op::Max => None,
    })
}

/// An odd seed falsifies each maximum, or else one result.
fn run(seed: u64, has_max: bool) -> Calls<Slots> {
    let mut random = fastrand::Rng::with_seed(seed);
    let operations = (1..=8).map(|value| match random.u8(..5) {
        0 if has_max => Op::Max,
        0..3 => Op::Load(random.usize(..2)),
        _ => Op::Swap(random.usize(..2), value),
    });

    let shape = Shape { clients: 3, unknown: 0.1, wrong: false };
    let mut calls = simulate(&bare(), operations.collect(), &Vec::from_iter(0..=8), shape, seed);
    if has_max && seed % 2 == 1 {
        let maxima = calls.iter_mut().filter(|call| call.op == Op::Max);
        maxima.for_each(|call| call.ret = call.ret.and(Some(0)));
    } else if seed % 2 == 1 {
        calls[random.usize(3..8)].ret.iter_mut().for_each(|ret| *ret = if *ret == 0 { 9 } else { 0 });
    }

    // Calls of one process that touch would turn the partition off.
    calls.iter_mut().for_each(|call| (call.start, call.end) = (200 * call.start + 1, 200 * call.end));
    Calls::new(calls)
}

fn checked(calls: &Calls<Slots>, spec: &Slots, model: Model) -> (Verdict, Report) {
    let report = Check::new(model).calls(calls, spec);
    let verdict = report.results().next().unwrap().verdict();
    (if verdict == Verdict::Vacuous { Verdict::Consistent } else { verdict }, report)
}

fn doubts_spec(report: &Report) -> bool {
    let mut notes = report.results().flat_map(|result| result.notes());
    notes.any(|note| note.warning_kind() == Some(WarningKind::SpecDeclaration))
}

#[test]
fn a_partition_and_reads_never_change_a_verdict_in_silence() {
    let mut named = std::collections::BTreeSet::new();

    for seed in 0..cases(40, 120) {
        let has_max = seed % 4 < 2;
        let calls = run(seed, has_max).with_crashes(vec![CallCrash { time: 1_500, process: Some(1) }]);
        let model = [Model::Linearizable, Model::Sequential, Model::StrictLinearizable][seed as usize % 3];
        let (expected, _) = checked(&calls, &bare(), model);

        for (spec, wrong) in [
            (bare().reads(is_read), None),
            (bare().partition_by(slot).reads(is_read), has_max.then_some("partition_by")),
            (bare().partition_by(is_read), Some("partition_by")),
            (bare().reads(|op| slot(op) == Some(0)), Some("Plain::reads")),
            (with_right_parts(has_max).reads(|op| slot(op) == Some(0)), Some("Plain::reads")),
        ] {
            let (verdict, report) = checked(&calls, &spec, model);
            if wrong == Some("partition_by") {
                assert_ne!(verdict, Verdict::Error, "{seed}: {report}");
                assert!(verdict == expected || doubts_spec(&report), "{seed}: {report}");
            } else {
                assert!([expected, Verdict::Error].contains(&verdict), "{seed}: {report}");
            }
            assert_eq!(check(&calls, &spec, model, &Limits::default()).is_err(), verdict == Verdict::Error);

            if verdict == Verdict::Error || doubts_spec(&report) {
                assert!(wrong.is_some_and(|name| report.to_string().contains(name)), "{seed}: {report}");
                named.insert((wrong, expected == Verdict::Violated));
            }
        }
    }
    assert_eq!(named.len(), 4, "each hides a violation, and causes a false one: {named:?}");
}

#[test]
fn registers_never_change_a_verdict_on_one_order() {
    let models = [
        ("linearizable", Model::Linearizable),
        ("strict-serializable", Model::Linearizable),
        ("k-atomic=1", Model::Linearizable),
        ("delta-atomic=0", Model::Linearizable),
        ("strong-session-serializable", Model::Sequential),
    ];

    for (seed, (name, equal)) in (0..cases(30, 100)).zip(models.into_iter().cycle()) {
        let (calls, model) = (run(seed, false), name.parse().unwrap());
        let (expected, _) = checked(&calls, &bare(), equal);

        let (verdict, report) = checked(&calls, &on_registers(2), model);
        assert_eq!(
            verdict == Verdict::Consistent && !doubts_spec(&report),
            expected == Verdict::Consistent,
            "{seed}: {report}"
        );

        let (verdict, report) = checked(&calls, &on_registers(1), model);
        assert!(verdict == expected || report.to_string().contains("`registers`"), "{seed}: {report}");
    }
}

#[test]
fn a_weak_model_does_not_pass_the_results_of_writes_unchecked() {
    // The second client lags, so the calls are not linearizable.
    let recorded = |replaced| {
        let recorder = Recorder::<Slots>::default();
        let mut first = recorder.client();
        let mut second = recorder.client();
        first.invoke(Op::Swap(0, 3)).ok(0);
        first.invoke(Op::Swap(0, 4)).ok(replaced);
        second.invoke(Op::Load(0)).ok(3);
        recorder.finish()
    };
    let acknowledging = Slots::new([0; 2], |slots, op| match *op {
        Op::Swap(slot, value) => {
            slots[slot] = value;
            0
        }
        _ => slots[0],
    })
    .registers(0, |op, ret| match *op {
        Op::Swap(key, value) => Some(RegisterCall::Write { key, value }),
        _ => Some(RegisterCall::Read { key: 0, value: ret.copied() }),
    });

    for model in [Model::Causal, Model::Fifo, Model::Cache, Model::CLIENT_CENTRIC] {
        for (spec, replaced, is_doubted) in [
            (&on_registers(2), 3, false),
            (&on_registers(2), 0, true),
            (&on_registers(2), 77, true),
            (&acknowledging, 0, false),
            (&acknowledging, 77, true),
        ] {
            let (verdict, report) = checked(&recorded(replaced), spec, model);
            assert_eq!((verdict, doubts_spec(&report)), (Verdict::Consistent, is_doubted), "{report}");
        }
    }
}

#[test]
fn no_feature_of_a_recording_skips_the_step() {
    for (feature, replaced) in
        ["level", "version", "crash"].into_iter().flat_map(|feature| [(feature, 3), (feature, 77)])
    {
        let recorder = Recorder::<Slots>::default();
        let mut client = recorder.session("eve");
        let mut swap = |value, replaced| match client.invoke(Op::Swap(0, value)) {
            call if feature == "version" => call.ok_at(replaced, value.into()),
            call => call.ok(replaced),
        };
        swap(3, 0);
        swap(4, replaced);

        let mut model = Model::Linearizable;
        match feature {
            "level" => client.invoke(Op::Load(0)).at(OperationLevel::Eventual).ok(3),
            "version" => client.invoke(Op::Swap(1, 5)).unknown(),
            _ => {
                swap(5, 4);
                recorder.crash();
                client.invoke(Op::Load(0)).ok(4);
                model = Model::BufferedDurableLinearizable;
            }
        }

        let (verdict, report) = checked(&recorder.finish(), &on_registers(2), model);
        assert_eq!(
            verdict == Verdict::Consistent && !doubts_spec(&report),
            replaced == 3,
            "{feature}: {report}"
        );
    }
}

#[test]
fn versions_ask_for_the_right_reads() {
    let versioned = |last_version| {
        let recorder = Recorder::<Slots>::default();
        let mut client = recorder.client();
        client.invoke(Op::Swap(1, 6)).ok_at(0, 10);
        client.invoke(Op::Max).ok_at(6, 10);
        client.invoke(Op::Swap(1, 2)).ok_at(6, last_version);
        recorder.finish()
    };

    assert_eq!(checked(&versioned(11), &bare().reads(is_read), Model::Linearizable).0, Verdict::Consistent);
    assert_eq!(checked(&versioned(10), &bare(), Model::Linearizable).0, Verdict::Violated);

    for spec in [bare(), bare().reads(|_| true)] {
        let (verdict, report) = checked(&versioned(11), &spec, Model::Linearizable);
        assert!(verdict == Verdict::Error && report.to_string().contains("Plain::reads"), "{report}");
    }
}

#[test]
fn a_wrong_partition_is_found_among_many_parts_and_in_a_profile() {
    let count = Plain::new(0, |count: &mut i64, item: &Option<i64>| {
        *count += i64::from(item.is_some());
        if item.is_some() { 0 } else { *count }
    })
    .partition_by(|item| *item);

    for (items, check) in
        [(2_100, Check::new(Model::Linearizable)), (3, Check::profile().models([Model::Linearizable]))]
    {
        let call = |at| Call {
            process: 0,
            op: (at < items).then_some(at),
            ret: Some(0),
            outcome: Outcome::Ok,
            start: 2 * at,
            end: 2 * at + 1,
        };
        let report = check.calls(&Calls::new((0..=items).map(call).collect()), &count);
        assert!(report.to_string().contains("partition_by"), "{report}");
    }
}
