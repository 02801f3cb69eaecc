//! Every model checks the recorded calls if it applies. If it does not, the assertion says so.

use super::snapshot;
use tribunal::record::{Call, CallError};
use tribunal::report::WarningKind;
use tribunal::spec::{Plain, RegisterCall, Registers, RegistersOp, RegistersRet};
use tribunal::testing::{Failure, Limits, Require, Trial, check};
use tribunal::{Calls, Model, Outcome, Recorder, assert_consistent};
use tribunal_checker::model::Guarantees;
use tribunal_checker::verdict::Decision;

type Store = Registers<String, u32>;

/// A call and its answer.
type Step = (RegistersOp<String, u32>, RegistersRet<u32>);

fn write(key: &str, value: u32) -> Step {
    (RegistersOp::write(key, value), RegistersRet::Written)
}

fn read(key: &str, value: impl Into<Option<u32>>) -> Step {
    (RegistersOp::read(key), RegistersRet::read(value))
}

/// Each process does its calls, one after the other; all begin at once, and end at once.
fn record<const N: usize>(processes: [&[Step]; N]) -> Recorder<Store> {
    let recorder = Recorder::<Store>::new(|| 0);
    let mut clients: Vec<_> = processes.iter().map(|_| recorder.client()).collect();
    for round in 0..processes.iter().map(|calls| calls.len()).max().unwrap_or(0) {
        let mut open = Vec::new();
        for (client, calls) in clients.iter_mut().zip(&processes) {
            if let Some((op, ret)) = calls.get(round).cloned() {
                open.push((client.invoke(op), ret));
            }
        }
        open.into_iter().for_each(|(call, ret)| call.ok(ret));
    }
    recorder
}

/// A comment that is seen before the post that it is about.
pub(crate) fn comment_first() -> Calls<Store> {
    let recorder = record([
        &[write("post", 1), write("other", 7), write("other", 8)],
        &[read("post", 1), write("comment", 2), read("other", 7)],
        &[read("other", None), read("other", None), read("comment", 2), read("post", None)],
    ]);
    recorder.annotate("n3 replicates the comment alone", 12..);
    recorder.finish()
}

fn judge<S: tribunal::spec::SequentialSpec>(calls: &Calls<S>, spec: &S, model: Model) -> Result<(), Failure> {
    Trial::new().check(calls, spec, model).map(drop)
}

fn message(calls: &Calls<Store>, model: Model) -> String {
    match judge(calls, &Store::new(), model) {
        Err(Failure::Violated { message }) => message,
        other => panic!("no violation: {other:?}"),
    }
}

pub(crate) fn comment_first_message() -> String {
    message(&comment_first(), Model::Causal)
}

#[test]
fn weaker_models_tell_what_is_wrong_from_what_is_only_late() {
    let calls = comment_first();
    snapshot("causal.txt", &message(&calls, Model::Causal));
    snapshot("client-centric.txt", &message(&calls, Model::Session(Guarantees::ALL)));
    let trial = tribunal::testing::Trial::new().allow(WarningKind::Untested);
    for weaker in [Model::Fifo, Model::Slow, Model::Cache, Model::Session(Guarantees::MONOTONIC_READS)] {
        let passed = assert_consistent!(&calls, Store::new(), weaker, trial.clone());
        assert_eq!(
            passed.census.telling,
            Some(6),
            "{weaker}: reads of what had been, or could have been, otherwise"
        );
    }
}

#[test]
fn a_guarantee_that_cannot_fail_alone_names_its_pair() {
    for (guarantee, shows_calls) in
        [(Guarantees::WRITES_FOLLOW_READS, true), (Guarantees::MONOTONIC_WRITES, false)]
    {
        let failure = judge(&comment_first(), &Store::new(), Model::Session(guarantee));
        let Err(Failure::Vacuous { message }) = failure else { panic!("{guarantee}: {failure:?}") };

        assert!(message.contains(&format!("ask for monotonic-reads+{guarantee}")), "{message}");
        assert!(!message.contains("do more") && message.contains("comment") == shows_calls, "{message}");
    }
}

#[test]
fn replicas_that_never_agree_are_not_eventually_consistent() {
    let apart = record([&[write("x", 1), read("x", 1)], &[write("x", 2), read("x", 2)]]).finish();
    snapshot("eventual.txt", &message(&apart, Model::Eventual));
    // Time to settle makes no read final, and then nothing is shown.
    let vacuous = Trial::new().settle(1000).check(&apart, &Store::new(), Model::Eventual);
    assert!(matches!(&vacuous, Err(Failure::Vacuous { message }) if message.contains("no read is final")));
    let trial = Trial::new().settle(1000).require(Require::nothing());
    assert_consistent!(&apart, Store::new(), Model::Eventual, trial);
    let agreed = record([&[write("x", 1), read("x", 2)], &[write("x", 2), read("x", 2)]]).finish();
    assert_consistent!(&agreed, Store::new(), Model::Eventual);
}

type Stack = Plain<Vec<u32>, Option<u32>, Option<u32>>;

/// Whether it is one at all: `None` pops, `Some` pushes.
fn stack() -> Stack {
    Stack::new(Vec::new(), |stack, op| match op {
        Some(value) => {
            stack.push(*value);
            None
        }
        None => stack.pop(),
    })
}

#[test]
fn a_model_that_does_not_apply_is_no_pass() {
    let recorder = Recorder::<Stack>::new(|| 0);
    let (mut a, mut b) = (recorder.client(), recorder.client());
    let (push, pop) = (a.invoke(Some(1)), b.invoke(None));
    push.ok(None);
    pop.ok(Some(1));
    let calls = recorder.finish();
    assert_consistent!(&calls, stack(), Model::Linearizable);
    for &model in Model::NAMED.iter().filter(|model| !model.is_one_view()) {
        let failure = judge(&calls, &stack(), model).expect_err("stacks are no registers");
        assert!(matches!(failure, Failure::Malformed(CallError::NotOneView { .. })), "{model}: {failure}");
        let verdict = check(&calls, &stack(), model, &Limits::default());
        assert!(matches!(verdict, Err(CallError::NotOneView { .. })), "{model}: {verdict:?}");
    }
    let failure = judge(&calls, &stack(), Model::Causal).expect_err("stacks are no registers");
    snapshot("not-registers.txt", &failure.to_string());
    for model in [Model::Weak, Model::Release, Model::Entry] {
        let failure = judge(&comment_first(), &Store::new(), model).expect_err("nothing is synchronised");
        assert!(
            matches!(&failure, Failure::Vacuous { message } if message.contains("the history has no lock")),
            "{model}: {failure}"
        );
    }
}

/// Cells with a lock each.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Op {
    Lock,
    Unlock,
    Get,
    Set(u32),
}

type Cell = Plain<u32, Op, u32>;

fn cell() -> Cell {
    Cell::new(0, |held, op| match op {
        Op::Set(value) => {
            *held = *value;
            0
        }
        Op::Get => *held,
        Op::Lock | Op::Unlock => 0,
    })
    .registers(0, |op, ret| {
        Some(match op {
            Op::Get => RegisterCall::Read { key: "cell", value: ret.copied() },
            Op::Set(value) => RegisterCall::Write { key: "cell", value: *value },
            Op::Lock => RegisterCall::Acquire { key: "cell", shared: false },
            Op::Unlock => RegisterCall::Release { key: "cell" },
        })
    })
}

#[test]
fn locks_of_ones_own_synchronise() {
    let recorder = |seen| {
        let recorder = Recorder::<Cell>::new(|| 0);
        let (mut a, mut b) = (recorder.client(), recorder.client());
        for op in [Op::Lock, Op::Set(5), Op::Unlock] {
            a.invoke(op).ok(0);
        }
        for (op, ret) in [(Op::Lock, 0), (Op::Get, seen), (Op::Unlock, 0)] {
            b.invoke(op).ok(ret);
        }
        recorder.finish()
    };
    for model in [Model::Weak, Model::Release, Model::Entry] {
        let verdict = |seen| check(&recorder(seen), &cell(), model, &Limits::default()).unwrap();
        assert!(matches!(verdict(5), Decision::Consistent(_)), "{model}");
        assert!(matches!(verdict(0), Decision::Violated(_)), "{model}");
    }
    let unlocked = |seen| check(&recorder(seen), &cell(), Model::Sequential, &Limits::default()).unwrap();
    assert!(matches!(unlocked(0), Decision::Consistent(_)), "sequential passes over locks");
}

/// A random history of a few calls, most of them right.
fn random(seed: u64) -> Calls<Store> {
    let mut state = seed * 2 + 1;
    let mut below = |bound: u64| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state >> 33) % bound
    };
    let mut held = std::collections::HashMap::<String, u32>::new();
    let calls = (0..9).map(|at| {
        let key = ["x", "y"][below(2) as usize].to_owned();
        let known = held.get(&key).copied();
        let stale = below(4) == 0;
        let (op, ret) = match below(5) {
            0 | 1 => {
                held.insert(key.clone(), at);
                write(&key, at)
            }
            2 | 3 => read(&key, if stale { Some(below(6) as u32).filter(|value| *value > 0) } else { known }),
            _ => {
                let ok = !stale && known.is_some();
                if ok {
                    held.insert(key.clone(), at);
                }
                let old = if ok { known } else { Some(77) };
                (RegistersOp::cas(key, old, at), RegistersRet::Cas { ok })
            }
        };
        let outcome = match below(10) {
            0 => Outcome::Info,
            1 => Outcome::Fail,
            _ => Outcome::Ok,
        };
        let start = i64::from(at) * 10;
        Call { process: below(3), op, ret: Some(ret), outcome, start, end: start + 5 }
    });
    Calls::new(calls.collect())
}

/// The engine checks the same history in its own notation.
#[cfg(feature = "formats")]
#[test]
fn calls_are_judged_as_their_file_is() {
    use tribunal::SpecKind;
    let mut seen = [0_usize; 2];
    // Small seeds would begin with the same calls.
    for seed in (1 << 23..).take(tribunal_tiers::cases(10, 60)) {
        let calls = random(seed);
        let history = calls.history().unwrap();
        // Several processes write each key, which regular and safe registers do not allow.
        let several = |model: &Model| matches!(model, Model::Regular | Model::Safe);
        for &model in Model::NAMED.iter().filter(|model| !model.is_synchronised() && !several(model)) {
            let typed = check(&calls, &Store::new(), model, &Limits::default()).unwrap();
            let recorded = check(&history, &SpecKind::Register, model, &Limits::default()).unwrap();
            let violated = |verdict: &Decision| matches!(verdict, Decision::Violated(_));
            assert_eq!(violated(&typed), violated(&recorded), "{model}, seed {seed}: {calls:#?}");
            seen[usize::from(violated(&typed))] += 1;
            if violated(&typed) && !model.is_one_view() {
                let message = message(&calls, model);
                assert!(message.starts_with(&format!("the history is not {model}: ")), "{message}");
            }
        }
    }
    assert!(seen.iter().all(|&count| count > tribunal_tiers::by_tier(8, 50)), "both verdicts: {seen:?}");
}
