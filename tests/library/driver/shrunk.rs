//! Whatever the bug, shrinking never misuses the object, and a correct object passes the scenario that it prints.

use super::seeded;
use proptest::prelude::*;
use shuttle::sync::{Condvar, Mutex};
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::fmt::Debug;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::{self, Arc};
use tribunal::Driver;
use tribunal::spec::{Channel, ChannelRet, Lock, LockOp, Plain, RwLock, RwLockOp, Semaphore, SequentialSpec};
use tribunal::testing::{Failure, Role, Scenario, Workload};
use tribunal_tiers::{by_tier, cases};

/// The scenario in a message, which consists of some of these operations.
fn printed<Op: Clone + Debug>(message: &str, operations: &HashSet<Op>) -> Scenario<Op> {
    let lanes = message.split_once("smallest scenario:\n").expect(message).1.split_once("\n\n").unwrap().0;
    let parse = |text| operations.iter().find(|op| format!("{op:?}") == text).expect(text).clone();

    lanes.lines().fold(Scenario::new(), |scenario, lane| {
        let (when, rest) = lane.split_once(" P").unwrap();
        let (thread, calls) = rest.split_once(": ").unwrap();
        let (thread, calls) = (thread.parse().unwrap(), calls.split(", ").map(parse));
        match when.trim() {
            "first" => scenario.before(thread, calls),
            "last" => scenario.after(thread, calls),
            _ => scenario.parallel(thread, calls),
        }
    })
}

/// Makes objects that do what a spec says, and notes how they are used.
struct Subject<S: SequentialSpec> {
    spec: S,
    results: Vec<S::Ret>,
    /// Whether a thread may make a call after its previous one.
    may_follow: MayFollow<S::Op>,
    operations: sync::Mutex<HashSet<S::Op>>,
    misuse: sync::OnceLock<String>,
}

type MayFollow<Op> = fn(Option<&Op>, &Op) -> bool;

struct Object<S: SequentialSpec> {
    subject: Arc<Subject<S>>,
    /// Decides which calls return a wrong result in which states.
    bug: Option<u64>,
    state: Mutex<S::State>,
    changed: Condvar,
    previous: sync::Mutex<HashMap<usize, S::Op>>,
}

impl<S: SequentialSpec> Object<S> {
    fn new(subject: &Arc<Subject<S>>, bug: Option<u64>) -> Self {
        let state = Mutex::new(subject.spec.initial());
        Self {
            subject: Arc::clone(subject),
            bug,
            state,
            changed: Condvar::new(),
            previous: sync::Mutex::default(),
        }
    }

    fn apply(&self, op: &S::Op) -> S::Ret {
        let Subject { spec, results, may_follow, operations, misuse } = &*self.subject;
        operations.lock().unwrap().insert(op.clone());
        let previous = self.previous.lock().unwrap().insert(shuttle::current::me().into(), op.clone());
        if !may_follow(previous.as_ref(), op) {
            _ = misuse.set(format!("{op:?} after {previous:?}"));
        }

        let mut state = self.state.lock().unwrap();
        loop {
            if let Some(ret) = self.try_apply(&mut state, op) {
                self.changed.notify_all();
                return ret;
            }
            if !spec.can_wait(op) {
                _ = misuse.set(format!("{op:?} in {:?}", *state));
                return results[0].clone();
            }
            state = self.changed.wait(state).unwrap();
        }
    }

    fn try_apply(&self, state: &mut S::State, op: &S::Op) -> Option<S::Ret> {
        let Subject { spec, results, .. } = &*self.subject;
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one((self.bug, &*state, op));
        let is_wrong = self.bug.is_some() && *state != spec.initial() && hash.is_multiple_of(3);

        let mut next = Vec::new();
        let right = results.iter().position(|ret| {
            spec.step(state, op, Some(ret), &mut next);
            !next.is_empty()
        })?;
        *state = next.pop()?;
        Some(results[(right + usize::from(is_wrong)) % results.len()].clone())
    }
}

fn check<S: SequentialSpec + 'static>(
    driver: &Driver<S>,
    subject: &Arc<Subject<S>>,
    has_roles: bool,
    bug: Option<u64>,
) -> Result<(), Failure> {
    let subject = Arc::clone(subject);
    let new = move || Arc::new(Object::new(&subject, bug));
    if has_roles {
        driver.check_roles_with_shuttle(move || {
            [Role::new(vec![new(); 2], |_| true, |object, op| object.apply(&op))]
        })
    } else {
        driver.check_with_shuttle(new, |object, op| object.apply(&op))
    }
}

fn assert_shrinks_soundly<S: SequentialSpec + 'static>(
    spec: fn() -> S,
    driver: fn(S) -> Driver<S>,
    results: impl IntoIterator<Item = S::Ret>,
    may_follow: MayFollow<S::Op>,
) {
    let (operations, misuse) = Default::default();
    let subject =
        Arc::new(Subject { spec: spec(), results: Vec::from_iter(results), may_follow, operations, misuse });

    let mut failures = 0;
    for seed in 0..cases(2, 8) {
        let (driver, has_roles) = (driver(spec()).scenarios(3).seed(seed), seed % 2 == 1);
        let Err(Failure::Violated { message }) = check(&driver, &subject, has_roles, Some(seed)) else {
            continue;
        };
        failures += 1;

        let regression = driver.scenario(printed(&message, &subject.operations.lock().unwrap()));
        let result = check(&regression, &subject, has_roles, None);
        assert!(result.is_ok(), "{message}\n{result:?}");
        assert_eq!(subject.misuse.get(), None, "{message}");
    }
    assert!(failures > by_tier(0, 1), "bugs were found");
}

#[test]
fn a_thread_stays_one_owner_of_a_lock() {
    assert_shrinks_soundly(Lock::new, seeded::driver, [true, false], |previous, op| {
        let owner = |&(LockOp::TryLock { owner } | LockOp::Unlock { owner }): &LockOp| owner;
        previous.is_none_or(|previous| owner(previous) == owner(op))
    });
}

fn ways_to_lock(owner: u32) -> [RwLockOp; 4] {
    use RwLockOp::*;
    [Read { owner }, Write { owner }, TryRead { owner }, TryWrite { owner }]
}

#[test]
fn an_unlock_keeps_its_lock() {
    assert_shrinks_soundly(RwLock::new, seeded::driver, [true, false], |previous, op| match *op {
        RwLockOp::Unlock { owner } => previous.is_some_and(|lock| ways_to_lock(owner).contains(lock)),
        _ => previous.is_none_or(|previous| matches!(previous, RwLockOp::Unlock { .. })),
    });
}

#[test]
#[ignore = "slow: runs many scenarios"]
fn semaphores_and_channels_get_scenarios_that_they_pass() {
    use ChannelRet::*;
    let results = [Sent, Full, Empty, Closed].into_iter().chain((0..20).map(Received));

    assert_shrinks_soundly(|| Channel::bounded(1), seeded::driver, results, |_, _| true);
    assert_shrinks_soundly(|| Semaphore::new(1), seeded::driver, [true, false], |_, _| true);
}

/// A reference count, which must not be decremented at zero. Operations are its changes, so their variants show no protocol.
struct References;

impl SequentialSpec for References {
    type State = u8;
    type Op = i8;
    type Ret = u8;

    fn initial(&self) -> u8 {
        0
    }

    fn step(&self, count: &u8, change: &i8, ret: Option<&u8>, next: &mut Vec<u8>) {
        next.extend(count.checked_add_signed(*change).filter(|after| ret.is_none_or(|ret| ret == after)));
    }
}

impl Workload for References {
    fn operations(_: u64, threads: &[u32]) -> Vec<i8> {
        let mut last = HashMap::new();
        threads
            .iter()
            .map(|thread| *last.entry(thread).and_modify(|change| *change *= -1).or_insert(1))
            .collect()
    }
}

#[test]
fn a_call_keeps_what_its_precondition_needs() {
    assert_shrinks_soundly(|| References, seeded::driver, 0..20, |_, _| true);
}

#[test]
fn an_argument_is_not_simplified_to_one_that_the_spec_forbids() {
    let spec = || {
        Plain::new(false, |is_used, &size: &u32| {
            assert!(size > 1 << 18, "too small");
            std::mem::replace(is_used, true)
        })
    };
    let driver = |spec| seeded::with_strategy(spec, any::<u32>());

    // The first call is always wrong, so only the precondition stops the simplification.
    let message = driver(spec()).check_with_shuttle(|| (), |(), _| true).unwrap_err().to_string();
    let size: u32 = message.split_once("P0: ").unwrap().1.lines().next().unwrap().parse().unwrap();
    assert!((1 << 18..1 << 24).contains(&size), "{message}");
}

/// Tests a lock of the standard library, with guards in a thread-local variable. With a bug, `TryWrite` denies its success.
fn check_with_local_guards(driver: &Driver<RwLock>, has_bug: bool) -> Result<(), Failure> {
    thread_local!(static GUARD: RefCell<Option<Box<dyn Debug>>> = RefCell::default());

    fn keep<E>(guard: Result<impl Debug + 'static, E>) -> bool {
        GUARD.set(guard.ok().map(|guard| Box::new(guard) as _));
        GUARD.with_borrow(Option::is_some)
    }

    let new = || -> &'static sync::RwLock<()> { Box::leak(Box::default()) };
    driver.check(new, move |&lock, op| match op {
        RwLockOp::Read { .. } => keep(lock.read()),
        RwLockOp::Write { .. } => keep(lock.write()),
        RwLockOp::TryRead { .. } => keep(lock.try_read()),
        RwLockOp::TryWrite { .. } => keep(lock.try_write()) && !has_bug,
        RwLockOp::Unlock { .. } => GUARD.take().is_some(),
    })
}

#[test]
fn thread_local_guards_pass_the_printed_scenario() {
    let of_owner = |owner| ways_to_lock(owner).into_iter().chain([RwLockOp::Unlock { owner }]);
    let operations = (0..4).flat_map(of_owner).collect();

    for seed in 0..6 {
        let driver = seeded::driver(RwLock::new()).seed(seed).shrink_for(super::UNLIMITED);
        let message = super::shrunk_to(2, check_with_local_guards(&driver, true));
        check_with_local_guards(&driver.scenarios(2).scenario(printed(&message, &operations)), false)
            .expect(&message);
    }
}
