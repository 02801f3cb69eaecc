//! Clients and watchers of an etcd that is killed during the run, and of an etcd behind a cache that is never invalidated.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tribunal::versions::{Limits, Outcome, Verdict, judge, verify};
use tribunal_example_etcd::{Ask, Called, Proxy, Seen, Server, ask, history, watch};

const CLIENTS: i64 = 5;
const KEYS: u64 = 6;

fn server(name: &str) -> Server {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    _ = std::fs::remove_dir_all(&directory);
    std::fs::create_dir_all(&directory).expect("a directory");
    Server::start(&directory).expect("a server")
}

/// What all clients and watchers of a run share.
struct Run {
    begun: Instant,
    done: AtomicBool,
    answered: AtomicU64,
    calls: Mutex<Vec<Called>>,
    watches: Mutex<Vec<Seen>>,
}

impl Run {
    fn new() -> Self {
        let (calls, watches) = (Mutex::default(), Mutex::default());
        Self {
            begun: Instant::now(),
            done: AtomicBool::new(false),
            answered: AtomicU64::new(0),
            calls,
            watches,
        }
    }

    fn now(&self) -> i64 {
        i64::try_from(self.begun.elapsed().as_nanos()).expect("a short test")
    }

    /// One client. It sends puts that depend on its earlier reads, deletes, and reads of one key or of all keys.
    fn client(&self, address: SocketAddr, client: i64) {
        let mut known = 0;
        for round in 0_u64.. {
            if self.done.load(Ordering::Relaxed) {
                return;
            }
            let key = format!("k/{}", (round / 4 + client.unsigned_abs()) % KEYS);
            let request = match round % 4 {
                0 => Ask::Get(key),
                1 => Ask::Put(key, format!("{client}-{round}"), known),
                2 if round % 16 == 2 => Ask::Delete(key),
                _ => Ask::List("k/".into()),
            };
            let call = self.now();
            let told = ask(address, &request).ok();
            if let (Ask::Get(_), Some(told)) = (&request, &told) {
                known = told.entries.first().map_or(0, |entry| entry.modified);
            }
            match told {
                Some(_) => _ = self.answered.fetch_add(1, Ordering::Relaxed),
                None => std::thread::sleep(Duration::from_millis(5)),
            }
            let called = Called { client, call, end: self.now(), ask: request, told };
            self.calls.lock().unwrap().push(called);
        }
    }

    /// One watcher. When its connection breaks, it resumes after the last revision that it saw.
    fn watcher(&self, address: SocketAddr, client: i64) {
        let mut from = 1;
        while !self.done.load(Ordering::Relaxed) {
            let mut seen = Seen { client, prefix: "k/".into(), from, messages: Vec::new() };
            let broken = watch(address, "k/", from, &mut |message| {
                if let Some(message) = message.filter(|message| !message.is_empty()) {
                    from = message.last().map_or(from, |(entry, ..)| entry.modified + 1);
                    seen.messages.push((self.now(), message));
                }
                !self.done.load(Ordering::Relaxed)
            });
            self.watches.lock().unwrap().push(seen);
            if broken.is_err() {
                std::thread::sleep(Duration::from_millis(5));
            }
        }
    }

    fn until(&self, answered: u64) {
        while self.answered.load(Ordering::Relaxed) < answered {
            std::thread::sleep(Duration::from_millis(1));
        }
    }
}

#[test]
#[ignore = "needs etcd"]
fn what_etcd_told_survives_kill_9() {
    let mut server = server("etcd-kill");
    let (run, address) = (Run::new(), server.address());
    std::thread::scope(|scope| {
        for client in 0..CLIENTS {
            let run = &run;
            scope.spawn(move || run.client(address, client));
        }
        scope.spawn(|| run.watcher(address, CLIENTS));
        run.until(300);
        server.crash().expect("a restart");
        run.until(run.answered.load(Ordering::Relaxed) + 300);
        run.done.store(true, Ordering::Relaxed);
    });
    let history = history(&run.calls.into_inner().unwrap(), &run.watches.into_inner().unwrap());
    let lost = (0..history.len()).filter(|&op| history.operation(op).outcome == Outcome::Unknown).count();
    assert!(lost > 0, "a server that was killed has not answered everybody");
    assert!(history.watch_count() > 1, "the watcher was cut off, and went on");
    match judge(&history, &Limits::default()) {
        Verdict::Consistent(order) => assert_eq!(verify(&history, &order), Ok(())),
        Verdict::Violated(violation) => panic!("{}", violation.sentence(&history)),
        Verdict::Unknown(doubt) => panic!("{doubt}"),
    }
}

#[test]
#[ignore = "needs etcd"]
fn a_cache_that_nobody_empties_is_convicted() {
    let server = server("etcd-stale");
    let (run, proxy) = (Run::new(), Proxy::start(server.address()).expect("a proxy"));
    std::thread::scope(|scope| {
        for client in 0..CLIENTS {
            let run = &run;
            scope.spawn(move || run.client(proxy.address(), client));
        }
        run.until(400);
        run.done.store(true, Ordering::Relaxed);
    });
    let history = history(&run.calls.into_inner().unwrap(), &[]);
    let Verdict::Violated(violation) = judge(&history, &Limits::default()) else {
        panic!("stale reads passed")
    };
    let sentence = violation.sentence(&history);
    assert!(sentence.contains("ended before") && sentence.contains("revision"), "{sentence}");
}
