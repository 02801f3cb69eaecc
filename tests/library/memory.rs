//! `Memory` gets the verdicts and the sentences of a native file that the test writes itself.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::{AtomicI64, Ordering};
use tribunal::record::{Call, Calls, Outcome};
use tribunal::report::{Verdict, WarningKind};
use tribunal::spec::{Memory, MemoryOp, MemoryRet};
use tribunal::testing::{Require, Trial};
use tribunal::{Check, Model, Recorder, Report};
use tribunal_tiers::cases;

type Access = Call<MemoryOp<u8, u8>, MemoryRet<u8>>;

const LOCKS: [Option<u8>; 3] = [None, Some(10), Some(11)];

/// Clients take turns in sections. Keys and locks share their numbers, and some reads and releases are lost.
fn sections(random: &mut Rng) -> Vec<Access> {
    let mut values = BTreeMap::new();
    let mut calls = Vec::new();

    for section in 0..random.u8(2..6) {
        let process = random.u64(..3);
        let lock = random.u8(..2);
        let until = Some(2 * calls.len() as i64 + random.i64(0..20)).filter(|_| random.u8(..3) == 0);
        let mut operations = vec![MemoryOp::Acquire { lock, shared: random.u8(..3) == 0, until }];
        operations.push(MemoryOp::read(random.u8(..2)));
        operations.push(MemoryOp::write(random.u8(..2), section + 1));
        operations.extend((random.u8(..12) > 0).then_some(MemoryOp::release(lock)));

        for op in operations {
            let mut ret = MemoryRet::Done;
            match op {
                MemoryOp::Read { key } => {
                    ret = MemoryRet::read(values.get(&key).copied().filter(|_| random.bool()));
                }
                MemoryOp::Write { key, value } => values.extend(value.map(|value| (key, value))),
                MemoryOp::Acquire { .. } if random.u8(..3) == 0 => {
                    ret = MemoryRet::Fenced { fence: i64::from(section) + random.i64(0..2) };
                }
                _ if random.u8(..20) == 0 => ret = MemoryRet::Refused,
                _ => {}
            }

            let outcome =
                [Outcome::Info, Outcome::Fail].get(random.usize(..30)).copied().unwrap_or(Outcome::Ok);
            let start = 2 * calls.len() as i64;
            let ret = (outcome == Outcome::Ok).then_some(ret);
            calls.push(Call { process, op, ret, outcome, start, end: start + 1 });
        }
    }
    calls
}

fn native(calls: &[Access]) -> String {
    let mut mode = "exclusive";
    let line = |call: &Access| {
        let mut line = match (&call.op, &call.ret) {
            (MemoryOp::Read { key }, Some(MemoryRet::Read { value })) => {
                json!({"f": "read", "key": key, "value": value})
            }
            (MemoryOp::Read { key }, _) => json!({"f": "read", "key": key}),
            (MemoryOp::Write { key, value }, _) => json!({"f": "write", "key": key, "value": value}),
            (MemoryOp::Acquire { lock, shared, .. }, _) => {
                mode = if *shared { "shared" } else { "exclusive" };
                json!({"f": "acquire", "lock": lock, "mode": mode})
            }
            (MemoryOp::Release { lock }, _) => json!({"f": "release", "lock": lock, "mode": mode}),
        };

        if let MemoryOp::Acquire { until: Some(until), .. } = call.op {
            line["until"] = Value::from(until);
        }
        match call.ret {
            Some(MemoryRet::Refused) => line["ok"] = Value::from(false),
            Some(MemoryRet::Fenced { fence }) => line["fence"] = Value::from(fence),
            _ => {}
        }

        line["process"] = Value::from(call.process);
        line["outcome"] = Value::from(call.outcome.name());
        line["start"] = Value::from(call.start);
        if call.outcome != Outcome::Info {
            line["end"] = Value::from(call.end);
        }
        format!("{line}\n")
    };
    calls.iter().map(line).collect()
}

fn answers(report: &Report) -> Vec<(Model, Verdict, Option<&str>)> {
    let results = report.results();
    results
        .map(|result| (result.model(), result.verdict(), result.explanation().map(|why| why.summary())))
        .collect()
}

#[test]
fn calls_agree_with_a_native_file_and_with_their_saved_file() {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    let mut seen = BTreeSet::new();

    for seed in 0..cases(60, 400) {
        let random = &mut Rng::with_seed(seed);
        let calls = Calls::new(sections(random));
        let file = native(&calls);
        calls.save(&path).unwrap();
        assert_eq!(Calls::open(&path).unwrap(), calls);

        let guards = (0..random.u8(..4).min(2)).map(|key| (key, random.u8(..2)));
        let check = Check::new(Model::Release)
            .models([Model::Entry, Model::Sequential, Model::Causal])
            .guards(guards);
        let typed = check.calls(&calls, &Memory::new());
        let expected = check.bytes(&file);
        assert_eq!(answers(&typed), answers(&expected), "{seed}: {typed}{expected}{file}");
        assert_eq!(answers(&check.file(&path)), answers(&expected), "{seed}: {file}");

        seen.extend(typed.results().map(|result| format!("{} {:?}", result.model(), result.verdict())));
    }
    for answer in ["release Consistent", "release Violated", "entry Consistent", "entry Violated"] {
        assert!(seen.contains(answer), "{answer}: {seen:?}");
    }
}

#[test]
fn a_result_must_be_of_its_operation() {
    for (op, ret) in [
        (MemoryOp::read(0), MemoryRet::Done),
        (MemoryOp::acquire(0), MemoryRet::read(1)),
        (MemoryOp::write(0, 1), MemoryRet::Refused),
        (MemoryOp::release(0), MemoryRet::Fenced { fence: 1 }),
    ] {
        let call: Access = Call { process: 0, op, ret: Some(ret), outcome: Outcome::Ok, start: 0, end: 1 };
        let report = Check::new(Model::Release).calls(&Calls::new(vec![call]), &Memory::new());
        assert!(report.exit_code() == 2 && report.to_string().contains("`MemoryRet::"), "{report}");
    }
}

/// Bob is refused a lock, and later gets it although Ann has not released it. The clock counts in tens.
fn take_over(until: i64, crashes: bool, stream: &Path) -> Calls<Memory<u8, u8>> {
    let ticks = AtomicI64::new(0);
    let recorder = Recorder::streaming(move || ticks.fetch_add(10, Ordering::Relaxed), stream).unwrap();
    let (mut ann, mut bob) = (recorder.session("ann"), recorder.session("bob"));

    ann.invoke(MemoryOp::acquire(9).until(until)).ok(MemoryRet::Fenced { fence: 7 });
    ann.invoke(MemoryOp::write(0, 1)).ok(MemoryRet::Done);
    ann.invoke(MemoryOp::read(0)).ok(MemoryRet::read(1));
    bob.invoke(MemoryOp::acquire(9)).ok(MemoryRet::Refused);
    if crashes {
        ann.crash();
    }
    bob.invoke(MemoryOp::acquire(9)).ok(MemoryRet::Fenced { fence: 8 });
    bob.invoke(MemoryOp::read(0)).ok(MemoryRet::read(None));
    recorder.finish()
}

#[test]
fn a_hold_ends_with_its_lease_or_its_holder() {
    let [stream, saved] = [(); 2].map(|()| tempfile::NamedTempFile::new().unwrap().into_temp_path());
    for (until, crashes, exit) in [(75, false, 0), (105, false, 1), (999, false, 1), (999, true, 0)] {
        let (calls, check) = (take_over(until, crashes, &stream), Check::new(Model::Release));
        calls.save(&saved).unwrap();
        for report in [check.calls(&calls, &Memory::new()), check.file(&stream), check.file(&saved)] {
            assert_eq!(report.exit_code(), exit, "{until}: {report}");
            assert!(!has_warning(&report, WarningKind::DataRace), "{report}");
        }
        assert_eq!(Calls::open(&stream).unwrap(), calls);
        assert_eq!(Calls::open(&saved).unwrap(), calls);
        assert_eq!(
            Trial::default()
                .require(Require::nothing())
                .check(&calls, &Memory::new(), Model::Release)
                .is_ok(),
            exit == 0
        );

        let profile = Check::profile().calls(&calls, &Memory::new());
        assert!(profile.results().all(|result| result.verdict() != Verdict::Error), "{profile}");
    }
}

/// Clients use two keys in turns. The guard of each is the lock 10 + key, but they take any lock, or none.
#[test]
fn a_wrong_lock_fails_and_any_other_race_warns() {
    let mut seen = BTreeSet::new();
    for seed in 0..cases(60, 400) {
        let random = &mut Rng::with_seed(seed);
        let recorder = Recorder::<Memory<u8, u8>>::default();
        let (mut is_wrong, mut is_unlocked) = (false, false);

        for turn in 0..8 {
            let (key, mut client) = (turn % 2, recorder.session(turn));
            let lock = if turn < 2 || random.u8(..4) > 0 { Some(10 + key) } else { LOCKS[random.usize(..3)] };
            is_wrong |= lock == Some(11 - key);
            is_unlocked |= lock.is_none();

            lock.into_iter().for_each(|lock| client.invoke(MemoryOp::acquire(lock)).ok(MemoryRet::Done));
            client.invoke(MemoryOp::write(key, turn)).ok(MemoryRet::Done);
            client.invoke(MemoryOp::read(key)).ok(MemoryRet::read(turn));
            lock.into_iter().for_each(|lock| client.invoke(MemoryOp::release(lock)).ok(MemoryRet::Done));
        }
        seen.insert((is_wrong, is_unlocked));

        let (calls, guards) = (recorder.finish(), [(0, 10), (1, 11)]);
        let check = Check::new(Model::Entry).guards(guards);
        let report = check.calls(&calls, &Memory::new());
        assert_eq!(report.exit_code(), if is_wrong { 4 } else { 0 }, "{seed}: {report}");
        assert_eq!(has_warning(&report, WarningKind::WrongLock), is_wrong, "{seed}: {report}");
        assert_eq!(has_warning(&report, WarningKind::DataRace), is_unlocked && !is_wrong, "{seed}: {report}");
        assert_eq!(check.allow(WarningKind::WrongLock).calls(&calls, &Memory::new()).exit_code(), 0);

        let trial = Trial::default().require(Require::nothing()).guards(guards);
        assert_eq!(trial.check(&calls, &Memory::new(), Model::Entry).is_err(), is_wrong, "{seed}");
        assert!(trial.allow(WarningKind::WrongLock).check(&calls, &Memory::new(), Model::Entry).is_ok());
    }
    assert_eq!(seen.len(), 4);
}

fn has_warning(report: &Report, kind: WarningKind) -> bool {
    report.results().flat_map(|result| result.notes()).any(|note| note.warning_kind() == Some(kind))
}

fn has_unchecked_locks(report: &Report) -> bool {
    has_warning(report, WarningKind::UncheckedLocks)
}

#[test]
fn a_pass_is_in_doubt_if_a_key_without_a_guard_is_stale_under_its_lock() {
    let mut seen = BTreeSet::new();
    for seed in 0..cases(100, 300) {
        let random = &mut Rng::with_seed(seed);
        let recorder = Recorder::<Memory<u8, u8>>::default();
        // The locks under which each key was used. The key 0 has a guard.
        let mut locks_of = BTreeMap::<u8, BTreeSet<Option<u8>>>::new();
        let (mut last_writes, mut stale_keys) = (BTreeMap::new(), BTreeSet::new());

        for turn in 0..random.u8(1..6) {
            let mut client = recorder.session(turn);
            let key = if turn == 0 { 0 } else { random.u8(1..3) };
            let lock = if key == 0 { Some(10) } else { LOCKS[random.usize(..3)] };
            locks_of.entry(key).or_default().insert(lock);

            let mut found = last_writes.insert(key, turn);
            if key > 0 && random.bool() && found.take().is_some() {
                stale_keys.insert(key);
            }
            lock.into_iter().for_each(|lock| client.invoke(MemoryOp::acquire(lock)).ok(MemoryRet::Done));
            client.invoke(MemoryOp::read(key)).ok(MemoryRet::read(found));
            client.invoke(MemoryOp::write(key, turn)).ok(MemoryRet::Done);
            lock.into_iter().for_each(|lock| client.invoke(MemoryOp::release(lock)).ok(MemoryRet::Done));
        }
        let is_always_locked = |key| locks_of[key].len() == 1 && !locks_of[key].contains(&None);
        let is_in_doubt = stale_keys.iter().any(is_always_locked);
        seen.insert(is_in_doubt);

        let calls = recorder.finish();
        let entry = Check::new(Model::Entry).guards([(0, 10)]).calls(&calls, &Memory::new());
        assert_eq!(has_unchecked_locks(&entry), is_in_doubt, "{seed}: {entry}");
        assert!(!is_in_doubt || entry.exit_code() == 4, "{seed}: {entry}");
        assert!(!has_unchecked_locks(&Check::new(Model::Release).calls(&calls, &Memory::new())));
    }
    assert_eq!(seen.len(), 2);
}

#[test]
fn a_pass_without_a_lock_warns_only_where_locks_are_asked_about() {
    let history = "process,f,key,value\n1,write,x,1\n1,read,x,1\n2,read,x,null\n";
    for model in [Model::Release, Model::Entry] {
        let report = Check::new(model).bytes(history);
        assert!(has_unchecked_locks(&report) && report.exit_code() == 4, "{report}");
        Check::new(model).bytes("P1: W(x)1 R(x)1\nP2: R(x)NIL\n").assert_ok();
    }
    assert!(!has_unchecked_locks(&Check::new(Model::Causal).bytes(history)));
    assert!(!has_unchecked_locks(&Check::profile().bytes(history)));
}

#[test]
fn a_timeout_inside_a_section_points_to_sessions() {
    for has_sessions in [false, true] {
        let recorder = Recorder::<Memory<u8, u8>>::default();
        for value in [1, 2] {
            let mut client = if has_sessions { recorder.session(value) } else { recorder.client() };
            client.invoke(MemoryOp::acquire(9)).ok(MemoryRet::Done);
            client.invoke(MemoryOp::write(0, value)).ok(MemoryRet::Done);
            client.invoke(MemoryOp::read(0)).ok(MemoryRet::read(value));
            client.invoke(MemoryOp::read(1)).unknown();
            client.invoke(MemoryOp::release(9)).ok(MemoryRet::Done);
        }
        let report = Check::new(Model::Release).calls(&recorder.finish(), &Memory::new());
        assert_eq!(report.exit_code() == 0, has_sessions, "{report}");
        assert_eq!(report.to_string().contains("`session`"), !has_sessions, "{report}");
    }
}
