//! Injected bugs of blocking objects are found and shrunk, on threads, in async code and under shuttle.

use super::seeded;
use super::{UNLIMITED, shrunk_to};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::task::{Poll, Waker};
use tribunal::spec::{Channel, ChannelOp, ChannelRet, Map, MapOp, Semaphore, SemaphoreOp};
use tribunal::testing::{Failure, Role, Scenario};
use tribunal::{Calls, Driver};
use tribunal_tiers::by_tier;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Bug {
    None,
    /// A `try_send` does not wake a receiver.
    LostWakeUp,
    /// A receiver looks at `closed` before it looks for a message.
    LostOnClose,
    /// `close` wakes one thread only.
    CloseWakesOne,
    /// A sender that was woken does not look again whether there is room.
    NoSecondLook,
}

/// A channel of capacity 1, on the primitives of `std` or of `shuttle`.
macro_rules! channel {
    ($name:ident, $library:ident) => {
        #[derive(Default)]
        pub(super) struct $name {
            state: $library::sync::Mutex<(VecDeque<u64>, bool)>,
            changed: $library::sync::Condvar,
        }

        impl $name {
            pub(super) fn apply(&self, op: ChannelOp<u64>, bug: Bug) -> ChannelRet<u64> {
                let mut state = self.state.lock().unwrap();
                let mut has_waited = false;
                let ret = loop {
                    let (messages, is_closed) = &mut *state;
                    let has_room = messages.is_empty() || has_waited && bug == Bug::NoSecondLook;
                    match op {
                        ChannelOp::Close => {
                            *is_closed = true;
                            break ChannelRet::Closed;
                        }
                        ChannelOp::Send { .. } | ChannelOp::TrySend { .. } if *is_closed => {
                            return ChannelRet::Closed;
                        }
                        ChannelOp::Send { value } | ChannelOp::TrySend { value } if has_room => {
                            messages.push_back(value);
                            break ChannelRet::Sent;
                        }
                        ChannelOp::TrySend { .. } => return ChannelRet::Full,
                        ChannelOp::Send { .. } => {}
                        _ if *is_closed && (messages.is_empty() || bug == Bug::LostOnClose) => {
                            return ChannelRet::Closed;
                        }
                        _ if !messages.is_empty() => {
                            break ChannelRet::Received(messages.pop_front().unwrap());
                        }
                        ChannelOp::TryRecv => return ChannelRet::Empty,
                        _ => {}
                    }
                    state = self.changed.wait(state).unwrap();
                    has_waited = true;
                };

                match (op, bug) {
                    (ChannelOp::TrySend { .. }, Bug::LostWakeUp) => {}
                    (ChannelOp::Close, Bug::CloseWakesOne) => self.changed.notify_one(),
                    _ => self.changed.notify_all(),
                }
                ret
            }
        }
    };
}

channel!(OnThreads, std);
channel!(UnderShuttle, shuttle);

fn driver() -> Driver<Channel<u64>> {
    seeded::driver(Channel::bounded(1))
}

fn on_threads(driver: &Driver<Channel<u64>>, bug: Bug) -> Result<(), Failure> {
    driver.check(OnThreads::default, move |channel, op| channel.apply(op, bug))
}

pub(super) fn under_shuttle(driver: &Driver<Channel<u64>>, bug: Bug) -> Result<(), Failure> {
    driver.check_with_shuttle(UnderShuttle::default, move |channel, op| channel.apply(op, bug))
}

#[test]
fn the_channel_without_a_bug_passes() {
    on_threads(&driver().scenarios(by_tier(6, 20)), Bug::None).unwrap();
    under_shuttle(&driver().scenarios(by_tier(2, 6)), Bug::None).unwrap();
}

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_lost_wake_up_is_found_on_threads() {
    let message =
        shrunk_to(5, on_threads(&driver().scenarios(10_000).shrink_for(UNLIMITED), Bug::LostWakeUp));
    assert!(
        message.starts_with("a lost wake-up or a deadlock: ") && message.contains("still waits"),
        "{message}"
    );
}

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_message_lost_on_close_is_found_on_threads() {
    let message = shrunk_to(3, on_threads(&driver().shrink_for(UNLIMITED), Bug::LostOnClose));
    assert!(message.contains("not linearizable") && message.contains("Close"), "{message}");
}

#[test]
#[ignore = "slow: shrinking explores many schedules"]
fn a_close_that_wakes_one_is_found_under_shuttle() {
    let message = shrunk_to(3, under_shuttle(&driver(), Bug::CloseWakesOne));
    assert!(message.contains("is_closed: true") && message.contains("still waits"), "{message}");
}

#[test]
#[ignore = "slow: shrinking explores many schedules"]
fn a_sender_that_does_not_look_again_is_found_under_shuttle() {
    assert!(shrunk_to(5, under_shuttle(&driver(), Bug::NoSecondLook)).contains("it would wait"));
}

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_lost_waker_is_found_in_async_code() {
    // It has room for one waker, so a second waiter displaces the first.
    let new = || {
        let state = Arc::new(Mutex::new((0_usize, None::<Waker>)));
        [Role::new_async(
            [state.clone(), state.clone(), state],
            |op| *op != SemaphoreOp::TryAcquire,
            async |state, op| {
                std::future::poll_fn(|context| {
                    let (permits, waker) = &mut *state.lock().unwrap();
                    if op == SemaphoreOp::Release {
                        *permits += 1;
                        waker.take().into_iter().for_each(Waker::wake);
                    } else if *permits == 0 {
                        *waker = Some(context.waker().clone());
                        return Poll::Pending;
                    } else {
                        *permits -= 1;
                    }
                    Poll::Ready(true)
                })
                .await
            },
        )]
    };
    let message = shrunk_to(
        6,
        seeded::driver(Semaphore::new(0)).scenarios(10_000).shrink_for(UNLIMITED).check_roles(new),
    );
    assert!(message.contains("Acquire never returned"), "{message}");
}

#[test]
#[ignore = "slow: runs many scenarios"]
fn a_bug_of_large_maps_is_found_with_a_filled_one() {
    let check = |driver: Driver<Map<u64, u64>>| {
        driver.shrink_for(UNLIMITED).check(Mutex::<BTreeMap<u64, u64>>::default, |map, op| {
            let mut map = map.lock().unwrap();
            match op {
                MapOp::Get { key } => map.get(&key).copied().filter(|_| map.len() < 20),
                MapOp::Insert { key, value } => map.insert(key, value),
                MapOp::Remove { key } => map.remove(&key),
            }
        })
    };
    check(seeded::driver(Map::new()).scenarios(by_tier(6, 20)).prefill(0)).unwrap();
    assert!(shrunk_to(21, check(seeded::driver(Map::new()))).contains(".prefill(0)"));
}

#[test]
fn without_a_filling_a_map_gets_two_keys() {
    seeded::driver(Map::new()).prefill(0).scenarios(by_tier(6, 30)).run(
        <[Mutex<Option<u64>>; 2]>::default,
        |map, op| match op {
            MapOp::Get { key } => *map[key as usize].lock().unwrap(),
            MapOp::Insert { key, value } => map[key as usize].lock().unwrap().replace(value),
            MapOp::Remove { key } => map[key as usize].lock().unwrap().take(),
        },
    );
}

#[test]
fn the_history_of_a_failure_is_saved() {
    let scenario =
        Scenario::new().before(0, [ChannelOp::Send { value: 1 }, ChannelOp::Close, ChannelOp::Recv]);
    let run = move || {
        driver()
            .scenario(scenario)
            .run(OnThreads::default, |channel, op| channel.apply(op, Bug::LostOnClose));
    };

    let message = *std::panic::catch_unwind(run).unwrap_err().downcast::<String>().unwrap();
    let path = message.split_once("history:   ").unwrap().1.lines().next().unwrap();
    let calls = Calls::<Channel<u64>>::open(path).unwrap();
    _ = ["jsonl", "html"]
        .map(|extension| std::fs::remove_file(std::path::Path::new(path).with_extension(extension)));

    let saved: Vec<_> = calls.iter().map(|call| (call.op, call.ret.unwrap())).collect();
    let sent = (ChannelOp::Send { value: 1 }, ChannelRet::Sent);
    assert_eq!(saved, [sent, (ChannelOp::Close, ChannelRet::Closed), (ChannelOp::Recv, ChannelRet::Closed)]);
}
