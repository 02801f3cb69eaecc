//! Clients call a server that is killed during the run.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tribunal::record::{CallId, Calls};
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Model, Recorder};
use tribunal_example_redis::{Client, Disk, Server};

type Store = Registers<String, u64>;

const CLIENTS: u64 = 6;
/// Enough keys that, after the restart, some key is read before it is written again.
const KEYS: u64 = 16;

fn run(disk: Disk, name: &str) -> Calls<Store> {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    _ = std::fs::remove_dir_all(&directory);
    std::fs::create_dir_all(&directory).expect("a directory");
    let mut server = Server::start(&directory, disk).expect("a server");
    let address = server.address();
    let recorder = Recorder::<Store>::new(Instant::now());
    let (done, made) = (AtomicBool::new(false), AtomicU64::new(0));
    std::thread::scope(|scope| {
        for number in 0..CLIENTS {
            let (mut calls, done, made) = (recorder.client(), &done, &made);
            scope.spawn(move || {
                let mut connection = None;
                for round in 0_u64.. {
                    if done.load(Ordering::Relaxed) {
                        break;
                    }
                    // A new connection after every failure, until the server is back.
                    let Some(client) = connection.as_mut() else {
                        connection = Client::connect(address).ok();
                        std::thread::sleep(Duration::from_millis(2));
                        continue;
                    };
                    let key = &*format!("k{}", (round * 7 + number) % KEYS);
                    let answered = if (round / 2 + number).is_multiple_of(2) {
                        let value = round * CLIENTS + number + 1;
                        let call = calls.invoke(RegistersOp::write(key, value));
                        let answer = client.set(key, value);
                        // After an error the call is dropped, so its outcome is unknown.
                        answer.map(|()| call.ok(RegistersRet::Written)).is_ok()
                    } else {
                        let call = calls.invoke(RegistersOp::read(key));
                        client.get(key).map(|value| call.ok(RegistersRet::read(value))).is_ok()
                    };
                    if answered {
                        made.fetch_add(1, Ordering::Relaxed);
                    } else {
                        connection = None;
                    }
                    std::thread::sleep(Duration::from_micros(500));
                }
            });
        }
        let until = |calls| {
            while made.load(Ordering::Relaxed) < calls {
                std::thread::sleep(Duration::from_millis(1));
            }
        };
        until(300);
        let crash = recorder.during("kill -9");
        server.crash().expect("a restart");
        drop(crash);
        until(made.load(Ordering::Relaxed) + 300);
        done.store(true, Ordering::Relaxed);
    });
    recorder.finish()
}

#[test]
#[ignore = "needs redis-server"]
fn what_was_acknowledged_survives_kill_9() {
    let calls = run(Disk::Log, "redis-log");
    let [succeeded, ..] = calls.outcomes();
    assert!(10 * succeeded >= 9 * calls.len(), "only {succeeded} of {} calls succeeded", calls.len());
    let reads =
        calls.iter().filter(|call| call.ret.as_ref().is_some_and(|ret| *ret != RegistersRet::Written));
    assert!(reads.count() >= 100, "too few reads were answered");

    Check::new(Model::Linearizable).require_ops(600).calls(&calls, &Store::new()).assert_ok();
}

#[test]
#[ignore = "needs redis-server"]
fn a_server_without_a_log_forgets() {
    let calls = run(Disk::Nothing, "redis-nothing");
    let report = Check::new(Model::Linearizable).calls(&calls, &Store::new());

    let explanation = report.results().find_map(|result| result.explanation()).expect("a violation");
    let found_nothing = |id: &CallId| calls[id.index()].ret == Some(RegistersRet::read(None));
    assert!(explanation.wrong().iter().any(found_nothing), "{report}");
}
