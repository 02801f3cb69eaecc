//! Typed calls get the answers that their file gets, however they were recorded.

use crate::simulation::{Shape, simulate};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tribunal::record::{Call, SavedSpec};
use tribunal::report::{Verdict, WarningKind};
use tribunal::spec::{
    BoundedQueue, BoundedQueueRet, Cells, Channel, ChannelOp, ChannelRet, Counter, Footprint, Lock, Map,
    Plain, PriorityQueue, Queue, RegisterCall, Registers, RegistersOp, RegistersRet, RwLock, RwLockOp,
    Semaphore, SemaphoreOp, Set, Stack, Step, Transaction, Transactions,
};
use tribunal::testing::{Failure, Limits, Require, Trial, Workload};
use tribunal::{Calls, Check, Log, Model, Outcome, Recorder, Report, SpecKind};
use tribunal_checker::advice::Notice;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

const CORE: [Model; 11] = [
    Model::Linearizable,
    Model::Sequential,
    Model::Causal,
    Model::Fifo,
    Model::Release,
    Model::Entry,
    Model::CLIENT_CENTRIC,
    Model::READ_YOUR_WRITES,
    Model::MONOTONIC_READS,
    Model::MONOTONIC_WRITES,
    Model::WRITES_FOLLOW_READS,
];
const CLIENTS: [&str; 3] = ["ann", "bob", "a \"third\""];
const GUARDS: [(u64, &str); 2] = [(0, "9"), (1, "9")];

type Store = Registers<u64, u64>;

/// The simulation renames its clients after timeouts. A log gives them their names back.
fn logged<S: SavedSpec>(calls: &[Call<S::Op, S::Ret>]) -> Calls<S> {
    let mut log = Log::new();
    for call in calls {
        let id = log.invoke(CLIENTS[call.process as usize % CLIENTS.len()], call.op.clone(), call.start);
        match &call.ret {
            Some(ret) => log.ok(id, ret.clone(), call.end),
            None => log.unknown(id, call.end),
        }
    }
    log.finish()
}

fn sessions<S: SavedSpec>(calls: &[Call<S::Op, S::Ret>]) -> Calls<S> {
    let recorder = Recorder::new(|| 0);
    for call in calls {
        let mut session = recorder.session(CLIENTS[call.process as usize % CLIENTS.len()]);
        let pending = session.invoke(call.op.clone());
        match &call.ret {
            Some(ret) => pending.ok(ret.clone()),
            None => pending.unknown(),
        }
    }
    recorder.finish()
}

/// Gives some calls the results that they would have in the initial state.
fn make_stale<S: SavedSpec>(spec: &S, calls: &mut [Call<S::Op, S::Ret>], results: &[S::Ret], seed: u64) {
    let mut random = fastrand::Rng::with_seed(seed);
    for call in calls.iter_mut().filter(|call| call.ret.is_some() && random.u8(..4) == 0) {
        let is_legal = |ret: &&S::Ret| {
            let mut next = Vec::new();
            spec.step(&spec.initial(), &call.op, Some(ret), &mut next);
            !next.is_empty()
        };
        call.ret = results.iter().find(is_legal).cloned();
    }
}

/// The verdicts, notes, problems and exit code. A file names an operation by its line, and calls by its index. The notes about
/// how a file was read do not count, nor that about ignored locks, which the steps of a spec do check.
fn answers(report: &Report, of_reader: &[Notice], has_hints: bool) -> (Vec<String>, u8) {
    let place = regex_lite::Regex::new(r"((on|in) )?(line|operation) \d+").unwrap();
    let results = report.results().map(|result| {
        let notes = result.notes().into_iter().filter(|_| result.verdict() != Verdict::Error);
        let notes = notes.filter(|note| has_hints || !format!("{note:?}").starts_with("Mistake"));
        let notes = notes.map(|note| note.to_string()).filter(|note| {
            !of_reader.iter().any(|own| own.to_string() == *note) && !note.contains("--spec mutex")
        });
        let notes = Vec::from_iter(notes.map(|note| place.replace_all(&note, "").into_owned()));
        let problems = Vec::from_iter(result.problems().iter().map(|problem| problem.kind));
        format!("{}: {:?} {problems:?} {notes:?}", result.model(), result.verdict())
    });
    (results.collect(), report.exit_code())
}

fn verdict(report: &Report) -> Verdict {
    report.results().next().unwrap().verdict()
}

/// `kind` is the type of the file, if the program has one for this spec.
fn agrees<S: SavedSpec>(
    spec: &S,
    kind: Option<SpecKind>,
    operations: impl Fn(u64, &[u32]) -> Vec<S::Op>,
    results: &[S::Ret],
) {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    let mut verdicts = Vec::new();

    for seed in 0..cases(8, 24) {
        let shape = Shape { clients: CLIENTS.len(), unknown: 0.1, wrong: false };
        let mut run = simulate(spec, operations(seed, &[1, 2, 3].repeat(4)), results, shape, seed);
        if seed % 2 == 1 {
            make_stale(spec, &mut run, results, seed);
        }
        let calls = match seed % 3 {
            0 => logged(&run),
            1 => sessions(&run),
            _ => Calls::new(run),
        };
        calls.save(&path).unwrap();
        let (file, opened) = (std::fs::read_to_string(&path).unwrap(), Calls::open(&path).unwrap());
        assert_eq!(opened, calls);

        let read = read_bytes(file.as_bytes(), "calls", &ReadOptions::new()).unwrap();
        // The calls of a map are checked as registers, so their counterexample and its hints may be others.
        let answers = |report: &Report| answers(report, &read[0].notes, kind != Some(SpecKind::Map));

        let guards = &GUARDS[..if seed % 4 == 0 { 0 } else { GUARDS.len() }];
        for model in CORE {
            // These specs let anybody take a lock, which a file does not say.
            let check = Check::new(model).guards(guards.to_vec()).allow(WarningKind::UncheckedLocks);
            let typed = check.calls(&calls, spec);
            verdicts.push(verdict(&typed));

            assert_eq!(answers(&typed), answers(&check.calls(&opened, spec)), "{file}");
            if let Some(kind) = kind {
                let of_file = check.spec(kind).file(&path);
                assert_eq!(answers(&typed), answers(&of_file), "{typed}{of_file}{file}");
            }

            let trial = Trial::new().guards(guards.to_vec()).require(Require::default().overlapping(0));
            match trial.check(&calls, spec, model) {
                Ok(_) => assert_eq!(typed.exit_code(), 0, "{typed}"),
                Err(Failure::Malformed(_)) if model.is_synchronised() => {}
                Err(failure) => assert_eq!(
                    matches!(failure, Failure::Violated { .. }),
                    verdict(&typed) == Verdict::Violated,
                    "{failure}"
                ),
            }
        }

        let profile = Check::profile().guards(guards.to_vec()).calls(&calls, spec);
        for (model, alone) in CORE.into_iter().zip(&verdicts[verdicts.len() - CORE.len()..]) {
            let among_all = profile.results().find(|result| result.model() == model).unwrap().verdict();
            assert_eq!(
                among_all == Verdict::Violated,
                *alone == Verdict::Violated,
                "{model}: {profile}{file}"
            );
        }
    }
    assert!(
        verdicts.contains(&Verdict::Consistent) && verdicts.contains(&Verdict::Violated),
        "{}",
        std::any::type_name::<S>()
    );
}

fn values() -> Vec<Option<u64>> {
    [None].into_iter().chain((1..=12).chain(1_001..=1_012).map(Some)).collect()
}

/// Draws operations from a key, a new value, and a number below 6.
fn drawn<Op>(draw: impl Fn(u64, u64, u8) -> Op) -> impl Fn(u64, &[u32]) -> Vec<Op> {
    move |seed, threads| {
        let mut random = fastrand::Rng::with_seed(seed);
        (1..=threads.len() as u64).map(|value| draw(random.u64(..2), value, random.u8(..6))).collect()
    }
}

#[test]
fn registers_agree_with_their_file() {
    let operations = drawn(|key, value, choice| match choice {
        0 | 1 => RegistersOp::write(key, value),
        2 => RegistersOp::cas(key, value - 1, value),
        _ => RegistersOp::read(key),
    });
    let mut results = Vec::from_iter(values().into_iter().map(RegistersRet::read));
    results.extend([RegistersRet::Written, RegistersRet::Cas { ok: true }, RegistersRet::Cas { ok: false }]);
    agrees(&Store::new(), Some(SpecKind::Register), operations, &results);
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn containers_agree_with_their_file() {
    agrees(&Queue::new(), Some(SpecKind::Queue), Queue::operations, &values());
    agrees(&Stack::new(), Some(SpecKind::Stack), Stack::operations, &values());
    agrees(&PriorityQueue::new(), Some(SpecKind::PriorityQueue), PriorityQueue::operations, &values());
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn sets_agree_with_their_file() {
    agrees(&Set::new(), Some(SpecKind::Set), Set::operations, &[false, true]);
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn counters_agree_with_their_file() {
    agrees(&Counter::new(), Some(SpecKind::Counter), Counter::operations, &Vec::from_iter((0..80).map(Some)));
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn maps_agree_with_their_file() {
    agrees(&Map::new(), Some(SpecKind::Map), Map::operations, &values());
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn transactions_agree_with_their_file() {
    let operations = drawn(|key, value, _| Transaction::new([Step::read(key), Step::write(1 - key, value)]));
    let mut results = Vec::new();
    for (key, value) in (0..2_u64).flat_map(|key| (1..=12).map(move |value| (key, value))) {
        results.extend(
            values()[..13]
                .iter()
                .map(|&seen| Transaction::done([Step::saw(key, seen), Step::write(1 - key, value)])),
        );
    }
    agrees(&Transactions::<u64, u64>::new(), Some(SpecKind::MultiRegister), operations, &results);
}

#[test]
fn steps_that_only_a_result_has_are_checked() {
    let spec = Transactions::<u64, u64>::new();
    let mut codes = Vec::new();

    for seed in 0..cases(12, 100) {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut whole = Log::new();
        let mut partial = Log::new();
        for value in 1..6 {
            let seen = (value - 1_u64).saturating_sub(u64::from(random.u8(..6) == 0));
            let result = Transaction::done([
                Step::saw(0_u64, Some(seen).filter(|&seen| seen > 0)),
                Step::write(0_u64, value),
            ]);
            let steps = [Step::read(0_u64), Step::write(0_u64, value)];
            let some = Vec::from_iter(steps.iter().filter(|_| random.bool()).cloned());

            for (log, request) in [(&mut whole, steps.to_vec()), (&mut partial, some)] {
                let id = log.invoke(value % 2, Transaction::new(request), 2 * value as i64);
                log.ok(id, result.clone(), 2 * value as i64 + 1);
            }
        }

        for model in [Model::Linearizable, Model::Sequential, Model::SNAPSHOT_ISOLATION] {
            let expected = Check::new(model).calls(&whole.finish(), &spec).exit_code();
            let calls = Calls::new(partial.finish().to_vec());
            assert_eq!(Check::new(model).calls(&calls, &spec).exit_code(), expected, "{calls:?}");
            assert_eq!(
                Check::new(model).history(&calls.history().unwrap()).exit_code(),
                expected,
                "{calls:?}"
            );

            let bare = tribunal::testing::check(&calls, &spec, model, &Limits::default()).unwrap();
            assert_eq!(
                matches!(bare, tribunal_checker::verdict::Decision::Violated(_)),
                expected == 1,
                "{calls:?}"
            );
            codes.push(expected);
        }
    }
    assert!(codes.contains(&0) && codes.contains(&1));
}

#[test]
#[ignore = "slow: checks many runs against each model"]
fn specs_that_only_the_library_reads_agree_with_their_file() {
    agrees(&Lock::new(), None, Lock::operations, &[false, true]);

    let operations =
        drawn(|_, _, choice| if choice < 2 { SemaphoreOp::Release } else { SemaphoreOp::TryAcquire });
    agrees(&Semaphore::new(1), None, operations, &[false, true]);

    let operations = drawn(|_, owner, choice| match choice {
        0 | 1 => RwLockOp::TryRead { owner: owner as u32 },
        2 | 3 => RwLockOp::TryWrite { owner: owner as u32 },
        _ => RwLockOp::Unlock { owner: owner as u32 - 1 },
    });
    agrees(&RwLock::new(), None, operations, &[true, false]);

    let moves = Cells::new(
        [(0, 1)],
        |&(from, to): &(u64, u64)| Footprint::writes([from, to]),
        |cells, &(from, to)| cells.remove(&from).inspect(|&value| _ = cells.insert(to, value)),
    );
    agrees(&moves, None, drawn(|key, _, _| (key, 1 - key)), &values());

    let mut results = Vec::from_iter(values().into_iter().flatten().map(BoundedQueueRet::Popped));
    results.extend([BoundedQueueRet::Pushed, BoundedQueueRet::Full, BoundedQueueRet::Empty]);
    agrees(&BoundedQueue::new(2), None, BoundedQueue::operations, &results);

    let operations =
        drawn(|key, value, _| if key == 0 { ChannelOp::TrySend { value } } else { ChannelOp::TryRecv });
    let mut results = Vec::from_iter(values().into_iter().flatten().map(ChannelRet::Received));
    results.extend([ChannelRet::Sent, ChannelRet::Full, ChannelRet::Empty]);
    agrees(&Channel::bounded(2), None, operations, &results);
}

/// A user's own operations, which serialise as lines of the native format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "lowercase")]
enum Access {
    Read { key: u64 },
    Write { key: u64, value: u64 },
    Acquire { lock: u64 },
    Release { lock: u64 },
}

type Memory = Plain<BTreeMap<u64, u64>, Access, Option<u64>>;

fn memory() -> Memory {
    let steps = Memory::new(BTreeMap::new(), |cells, access| match *access {
        Access::Read { key } => cells.get(&key).copied(),
        Access::Write { key, value } => cells.insert(key, value).and(None),
        Access::Acquire { .. } | Access::Release { .. } => None,
    });
    steps.reads(|access| !matches!(access, Access::Write { .. })).registers(None, |access, ret| {
        Some(match *access {
            Access::Read { key } => RegisterCall::Read { key, value: ret.copied() },
            Access::Write { key, value } => RegisterCall::Write { key, value: Some(value) },
            Access::Acquire { lock } => RegisterCall::Acquire { key: lock, shared: false },
            Access::Release { lock } => RegisterCall::Release { key: lock },
        })
    })
}

#[test]
fn registers_of_ones_own_agree_with_their_file() {
    let operations = drawn(|key, value, choice| match value {
        1 | 8 => Access::Acquire { lock: 9 },
        7 | 12 => Access::Release { lock: 9 },
        _ if choice < 3 => Access::Write { key, value },
        _ => Access::Read { key },
    });
    agrees(&memory(), Some(SpecKind::Register), operations, &values());
}

fn in_turn(accesses: impl IntoIterator<Item = (&'static str, Access, Option<u64>)>) -> Calls<Memory> {
    let mut log = Log::new();
    for (who, access, result) in accesses {
        let call = log.invoke(who, access, 7);
        log.ok(call, result, 7);
    }
    log.finish()
}

#[test]
fn a_stale_read_under_a_lock_never_passes() {
    let section = |who, access| {
        [Access::Acquire { lock: 9 }, access, Access::Release { lock: 9 }].map(|access| (who, access, None))
    };
    let calls = in_turn(
        [section("ann", Access::Write { key: 0, value: 1 }), section("bob", Access::Read { key: 0 })]
            .concat(),
    );
    assert!(calls.iter().all(|call| (call.start, call.end) == (7, 7)));

    assert_eq!(Check::new(Model::Entry).calls(&calls, &memory()).exit_code(), 4);
    let advice = Trial::new().check(&calls, &memory(), Model::Entry).unwrap_err().to_string();
    assert!(advice.contains(r#"Trial::guards([("0", "9")])"#), "{advice}");

    let report = Check::new(Model::Entry).guards(GUARDS).calls(&calls, &memory());
    let wrong = report.results().find_map(|result| result.explanation()).unwrap().wrong()[0];
    assert_eq!((wrong.index(), calls.name(calls[4].process)), (4, Some("bob")));
    assert!(report.to_string().contains("Read { key: 0 }"), "{report}");
}

#[test]
fn steps_check_what_their_registers_leave_out() {
    let calls = in_turn([
        ("ann", Access::Write { key: 0, value: 1 }, Some(5)),
        ("bob", Access::Read { key: 0 }, Some(1)),
    ]);

    for model in [Model::Linearizable, Model::Sequential] {
        let report = Check::new(model).calls(&calls, &memory());
        assert!(report.exit_code() == 1 && report.to_string().contains("fits in no order"), "{report}");
    }
    assert_eq!(Check::new(Model::Linearizable).clock_error(5).calls(&calls, &memory()).exit_code(), 2);
}

/// Readers that lag behind. A search with the steps alone would need far more memory.
#[test]
fn sequential_registers_of_ones_own_get_the_fast_procedures() {
    let mut random = fastrand::Rng::with_seed(1);
    let (mut log, mut states, mut seen) = (Log::new(), vec![BTreeMap::new()], [0; 12]);

    for value in 1..=600 {
        let (client, key, now) = (random.usize(..seen.len()), random.u64(..6), value as i64);
        let is_write = random.bool();
        if is_write {
            states.push(states[states.len() - 1].clone());
            states.last_mut().unwrap().insert(key, value);
        }
        seen[client] = if is_write { states.len() - 1 } else { random.usize(seen[client]..states.len()) };

        let call = log.invoke(
            client,
            if is_write { Access::Write { key, value } } else { Access::Read { key } },
            now,
        );
        if random.u8(..20) > 0 {
            log.ok(call, states[seen[client]].get(&key).copied().filter(|_| !is_write), now);
        }
    }
    let check = Check::new(Model::Sequential).allow(WarningKind::OpenCalls);
    check.memory(32 << 20).calls(&log.finish(), &memory()).assert_ok();
}

#[test]
fn a_session_survives_timeouts_and_a_pass_counts_the_split_clients() {
    for (timeouts, is_session) in (0..3).flat_map(|timeouts| [(timeouts, false), (timeouts, true)]) {
        let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
        let recorder = Recorder::<Store>::streaming(|| 0, &path).unwrap();
        let mut ann = if is_session { recorder.session("ann") } else { recorder.client() };
        ann.invoke(RegistersOp::write(0_u64, 1)).ok(RegistersRet::Written);
        (0..timeouts).for_each(|_| ann.invoke(RegistersOp::read(1_u64)).unknown());
        ann.invoke(RegistersOp::read(0_u64)).ok(RegistersRet::read(None));

        let check =
            Check::new(Model::READ_YOUR_WRITES).models([Model::Fifo, Model::Causal, Model::Sequential]);
        for report in [check.calls(&recorder.finish(), &Store::new()), check.file(&path)] {
            for result in report.results() {
                let is_split = !is_session && timeouts > 0;
                assert_eq!(result.verdict() == Verdict::Consistent, is_split, "{report}");
                let split = format!("warning: {timeouts} timeout");
                assert_eq!(
                    result.notes().iter().any(|note| note.to_string().starts_with(&split)),
                    is_split,
                    "{report}"
                );
            }
        }
    }
}

#[test]
fn a_log_reports_its_misuse() {
    let mut log = Log::<Store>::new();
    let check = |log: &Log<Store>| Check::new(Model::Causal).calls(&log.finish(), &Store::new()).to_string();

    let late = log.invoke("ann", RegistersOp::write(0_u64, 1), -5);
    log.unknown(late, 0);
    log.ok(late, RegistersRet::Written, 1);
    assert!(log.finish()[0].outcome == Outcome::Info && !check(&log).contains("ignored"));

    let twice = log.invoke("ann", RegistersOp::read(0_u64), 2);
    log.ok(twice, RegistersRet::read(1), 3);
    log.fail(twice, 4);
    assert!(check(&log).contains("warning: [unused-input] the outcome at 4 was ignored"), "{}", check(&log));

    let backwards = log.invoke("bob", RegistersOp::read(0_u64), 90);
    log.ok(backwards, RegistersRet::read(1), 80);
    assert!(check(&log).contains("call 2 returns at 80, before its start at 90"), "{}", check(&log));
}

#[test]
#[should_panic = "in the user's step"]
fn a_panic_of_a_spec_stays_its_own() {
    let spec = Memory::new(BTreeMap::new(), |_, _| panic!("in the user's step"));
    _ = Check::new(Model::Linearizable).calls(&in_turn([("ann", Access::Read { key: 0 }, None)]), &spec);
}

#[test]
fn a_timeout_keeps_the_limit_on_memory() {
    let limits = Limits { timeout: Some(std::time::Duration::from_secs(1)), ..Limits::default() };
    assert_eq!(Trial::new().limits(limits).limits.memory, Some(4 << 30));
    assert_eq!(Trial::new().limits(Limits::default()).limits.memory, None);
}

#[test]
fn a_vacuous_model_is_not_among_the_strongest() {
    let calls =
        in_turn([("ann", Access::Write { key: 0, value: 1 }, None), ("ann", Access::Read { key: 0 }, None)]);
    let report = Check::profile().calls(&calls, &memory());
    let result = report.results().find(|result| result.model() == Model::MONOTONIC_WRITES).unwrap();
    assert_eq!((result.verdict(), result.is_strongest()), (Verdict::Vacuous, false));
}
