//! Calls that wait: when that is right, what is said if not, and that a slow thread is not blamed.

use super::injected::{Bug, OnThreads, UnderShuttle};
use super::seeded;
use std::collections::BTreeSet;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tribunal::Driver;
use tribunal::spec::{Channel, ChannelOp, ChannelRet, Plain, Semaphore, SemaphoreOp};
use tribunal::testing::{Failure, Scenario};
use tribunal_tiers::cases;

/// Two receivers and one message, so one receiver waits for ever.
fn one_waits() -> Driver<Channel<u64>> {
    let scenario = Scenario::new()
        .parallel(1, [ChannelOp::Recv])
        .parallel(2, [ChannelOp::Recv])
        .parallel(3, [ChannelOp::Send { value: 1 }]);
    seeded::driver(Channel::bounded(1)).scenario(scenario)
}

#[test]
#[ignore = "slow: waits until threads count as stalled"]
fn a_call_that_must_wait_passes_and_leaves_few_threads() {
    static IN_CALLS: AtomicUsize = AtomicUsize::new(0);

    one_waits().run(OnThreads::default, |channel, op| {
        IN_CALLS.fetch_add(1, SeqCst);
        let ret = channel.apply(op, Bug::None);
        IN_CALLS.fetch_sub(1, SeqCst);
        ret
    });
    assert!((1..=16).contains(&IN_CALLS.load(SeqCst)), "{IN_CALLS:?}");
}

#[test]
fn a_call_that_must_wait_passes_under_shuttle() {
    one_waits().run_with_shuttle(UnderShuttle::default, |channel, op| channel.apply(op, Bug::None));
}

#[test]
#[ignore = "slow: waits until threads count as stalled"]
fn a_future_that_must_wait_is_dropped() {
    let semaphore = Arc::new(tokio::sync::Semaphore::new(0));
    let scenario = Scenario::new().parallel(1, [SemaphoreOp::Acquire]).parallel(2, [SemaphoreOp::Acquire]);

    let driver = seeded::driver(Semaphore::new(0)).scenario(scenario).scenarios(20);
    driver.run_async(|| Arc::clone(&semaphore), async |semaphore, _| semaphore.acquire().await.is_ok());
    while Arc::strong_count(&semaphore) > 1 {
        std::thread::sleep(Duration::from_millis(1));
    }
}

#[test]
fn a_call_that_must_wait_but_returns_fails() {
    let result = one_waits().check(OnThreads::default, |channel, op| match op {
        ChannelOp::Recv => ChannelRet::Received(1),
        _ => channel.apply(op, Bug::None),
    });
    assert!(matches!(result, Err(Failure::Violated { .. })), "{result:?}");
}

#[test]
#[ignore = "slow: runs many scenarios"]
fn a_plain_spec_says_when_a_call_waits() {
    use shuttle::sync::{Condvar, Mutex};

    #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    enum Op {
        Open,
        Pass,
    }

    let check = |wake: fn(&Condvar)| {
        let gate = Plain::new(false, |is_open, op| *is_open |= *op == Op::Open)
            .waits_while(|is_open, op| *op == Op::Pass && !is_open);
        let driver =
            seeded::with_operations(gate, [Op::Open, Op::Pass]).once(|op| *op == Op::Open).operations(1);

        driver.scenarios(20).check_with_shuttle(
            <(Mutex<bool>, Condvar)>::default,
            move |(is_open, opened), op| {
                let mut is_open = is_open.lock().unwrap();
                if op == Op::Open {
                    *is_open = true;
                    wake(opened);
                }
                while !*is_open {
                    is_open = opened.wait(is_open).unwrap();
                }
            },
        )
    };
    check(Condvar::notify_all).unwrap();
    assert!(super::shrunk_to(3, check(Condvar::notify_one)).contains("'s Pass can return"));
}

#[test]
#[ignore = "slow: a thread sleeps for seconds"]
fn a_slow_thread_is_not_a_lost_wake_up() {
    let scenario = Scenario::new().parallel(1, [ChannelOp::Recv]).parallel(2, [ChannelOp::Send { value: 1 }]);
    let delays: [fn(); 2] = [
        || std::thread::sleep(Duration::from_millis(3_500)),
        // The thread is parked while a background thread works for it.
        || {
            let (done, wait) = std::sync::mpsc::channel::<()>();
            std::thread::spawn(move || (std::thread::sleep(Duration::from_secs(1)), drop(done)));
            _ = wait.recv();
        },
    ];

    for delay in delays {
        let is_first = AtomicBool::new(true);
        let driver = seeded::driver(Channel::bounded(1)).scenario(scenario.clone()).scenarios(2);
        driver.run(OnThreads::default, move |channel, op| {
            let ret = channel.apply(op, Bug::None);
            if op != ChannelOp::Recv && is_first.swap(false, SeqCst) {
                delay();
            }
            ret
        });
    }
}

/// A call as the object saw it. One that has not returned has no result, and never ends.
#[derive(Clone, Copy, Debug)]
struct Seen {
    thread: u32,
    op: SemaphoreOp,
    start: usize,
    end: usize,
    ret: Option<bool>,
}

/// The permits that are left after each linearization of these calls, by trying all permutations.
fn permits_after(calls: &[Seen], permits: usize) -> BTreeSet<usize> {
    if calls.is_empty() {
        return [permits].into();
    }

    let mut found = BTreeSet::new();
    for (index, call) in
        calls.iter().enumerate().filter(|(_, call)| calls.iter().all(|other| other.end > call.start))
    {
        let left = match (call.op, call.ret) {
            (SemaphoreOp::Release, _) => Some(permits + 1),
            (_, Some(true)) => permits.checked_sub(1),
            _ => (permits == 0).then_some(0),
        };
        let rest = [&calls[..index], &calls[index + 1..]].concat();
        found.extend(left.into_iter().flat_map(|left| permits_after(&rest, left)));
    }
    found
}

/// A semaphore whose calls get stuck at random, before or after their effect. It keeps a history of its own.
struct Flaky {
    permits: shuttle::sync::Mutex<usize>,
    changed: shuttle::sync::Condvar,
    seen: Arc<Mutex<Vec<Seen>>>,
    clock: AtomicUsize,
    random: Mutex<fastrand::Rng>,
}

impl Flaky {
    fn apply(&self, op: SemaphoreOp) -> bool {
        // Shuttle numbers the threads as the scenario does.
        let thread = usize::from(shuttle::current::me()) as u32;
        let start = self.clock.fetch_add(1, SeqCst);
        self.seen.lock().unwrap().push(Seen { thread, op, start, end: usize::MAX, ret: None });

        self.maybe_get_stuck(op);
        let mut permits = self.permits.lock().unwrap();
        while op == SemaphoreOp::Acquire && *permits == 0 {
            permits = self.changed.wait(permits).unwrap();
        }
        let ret = op == SemaphoreOp::Release || *permits > 0;
        *permits = if op == SemaphoreOp::Release { *permits + 1 } else { permits.saturating_sub(1) };
        drop(permits);
        self.changed.notify_all();
        self.maybe_get_stuck(op);

        let mut seen = self.seen.lock().unwrap();
        let call = seen.iter_mut().find(|call| call.start == start).unwrap();
        (call.end, call.ret) = (self.clock.fetch_add(1, SeqCst), Some(ret));
        ret
    }

    fn maybe_get_stuck(&self, op: SemaphoreOp) {
        let one_in = if op == SemaphoreOp::Acquire { 4 } else { 30 };
        if self.random.lock().unwrap().u8(..one_in) == 0 {
            loop {
                shuttle::thread::park();
            }
        }
    }
}

#[test]
fn verdicts_and_sentences_about_stalls_are_those_of_an_enumeration() {
    let cases = cases(100, 400);
    let mut kinds = [0; 4];

    for seed in 0..cases {
        let mut random = fastrand::Rng::with_seed(seed);
        let permits = random.usize(..2);
        let all = [SemaphoreOp::Acquire, SemaphoreOp::Acquire, SemaphoreOp::TryAcquire, SemaphoreOp::Release];
        let scenario = (1..=3).fold(Scenario::new(), |scenario, thread| {
            scenario
                .parallel(thread, (0..random.usize(1..3)).map(|_| all[random.usize(..4)]).collect::<Vec<_>>())
        });

        // A batch ends at its first stall, so that is the last run.
        let seen = Arc::new(Mutex::new(Vec::new()));
        let (shared, random) = (Arc::clone(&seen), Mutex::new(random));
        let new = move || {
            shared.lock().unwrap().clear();
            Flaky {
                permits: shuttle::sync::Mutex::new(permits),
                changed: shuttle::sync::Condvar::new(),
                seen: Arc::clone(&shared),
                clock: AtomicUsize::new(0),
                random: Mutex::new(random.lock().unwrap().fork()),
            }
        };
        let driver = seeded::driver(Semaphore::new(permits)).scenario(scenario).scenarios(1).seed(seed);
        // Some of the drawn scenarios test nothing.
        let failure = driver.check_with_shuttle(new, Flaky::apply).err();
        let failure =
            failure.filter(|failure| !matches!(failure, tribunal::testing::Failure::Vacuous { .. }));
        let message = failure.map(|failure| failure.to_string());

        let mut seen = seen.lock().unwrap().clone();
        seen.sort_by_key(|call| call.thread);
        let (returned, open): (Vec<Seen>, Vec<Seen>) = seen.iter().partition(|call| call.ret.is_some());
        let names = |calls: &[Seen]| {
            calls
                .iter()
                .map(|call| format!("P{}'s {:?}", call.thread, call.op))
                .collect::<Vec<_>>()
                .join(" and ")
        };

        let left = permits_after(&returned, permits);
        let not_blocking: Vec<Seen> =
            open.iter().copied().filter(|call| call.op != SemaphoreOp::Acquire).collect();
        let (kind, sentence) = match left.first() {
            _ if !not_blocking.is_empty() => {
                (0, Some(format!("The spec never lets {} wait.", names(&not_blocking))))
            }
            None => (1, Some("No order of the calls that returned explains their results.".into())),
            Some(&left) if left > 0 && !open.is_empty() => {
                (2, Some(format!("{} can return.\n  One such order leaves Permits({left}).", names(&open))))
            }
            Some(_) => (3, None),
        };
        kinds[kind] += 1;

        assert_eq!(message.is_some(), sentence.is_some(), "{seed}: {message:?}\n{seen:?}");
        if let Some((message, sentence)) = message.zip(sentence) {
            assert!(message.contains(&sentence), "{seed}: {message}\n{seen:?}");
            assert!(message.contains(&format!(": {} never returned", names(&open))), "{seed}: {message}");
            assert_eq!(message.matches("still waits").count(), open.len());
            assert_eq!(message.matches(" → ").count(), returned.len());
        }
    }
    assert!(kinds.iter().all(|&count| count > 0), "{kinds:?}");
}
