//! Whether what `tribunal run` records is checked faster than it was recorded.
//!
//! `cargo bench --profile release --bench checking [-- WORKLOAD]` drives a store in memory with each workload, and then times the
//! whole command that checks the history and reports on it. `SECONDS` sets the length of each run. The store has no revisions for `watch`.

use std::fs::File;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use std::{env, io, thread};
use tribunal_runner::run::{Settings, System, run};
use tribunal_runner::{Client, Error, Memory, Node, Operation, Response, Secrets, Workload};

/// The first argument of the process that checks.
const CHECK: &str = "--check";

/// One operation in this many times out, and a store is down once in so many operations.
const TIMEOUTS: u64 = 200;
const OUTAGES: u64 = 20_000;

/// The bug loses the operations in this range, although it acknowledges them.
const LOST: std::ops::Range<u64> = 30_000..30_100;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Habit {
    Healthy,
    Faults,
    Bug,
    FaultsAndBug,
}

struct Store {
    habit: Habit,
    clients: u64,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    memory: Memory,
    saved: Memory,
    operations: u64,
}

impl Store {
    fn invoke(&self, operation: &Operation) -> Result<Response, Error> {
        // Other clients run while the request and the reply are under way, as they do with a real server.
        thread::yield_now();
        let result = self.apply(operation);
        thread::yield_now();
        result
    }

    fn apply(&self, operation: &Operation) -> Result<Response, Error> {
        let State { memory, saved, operations } = &mut *self.state.lock().expect("no client panics");
        *operations += 1;
        if matches!(self.habit, Habit::Bug | Habit::FaultsAndBug) {
            if *operations == LOST.start {
                saved.clone_from(memory);
            } else if *operations == LOST.end {
                std::mem::swap(memory, saved);
            }
        }

        let is_down = *operations > OUTAGES && *operations % OUTAGES < self.clients;
        let has_faults = matches!(self.habit, Habit::Faults | Habit::FaultsAndBug);
        if !has_faults || !is_down && !operations.is_multiple_of(TIMEOUTS) {
            return memory.apply(operation);
        }
        if fastrand::bool() {
            _ = memory.apply(operation);
        }
        Err(Error::Unknown("no reply".into()))
    }
}

struct Address(Arc<Store>);

impl Node for Address {
    fn name(&self) -> String {
        "memory".into()
    }

    fn connect(&self, _: usize) -> Result<Box<dyn Client>, Error> {
        let store = Arc::clone(&self.0);
        Ok(Box::new(move |operation: &Operation| store.invoke(operation)))
    }
}

fn main() -> io::Result<()> {
    let args: Vec<String> = env::args().skip(1).filter(|arg| arg != "--bench").collect();
    if let [flag, model, history] = &args[..]
        && flag == CHECK
    {
        check(model, history);
        return Ok(());
    }

    let seconds = env::var("SECONDS").ok().and_then(|seconds| seconds.parse().ok()).unwrap_or(2.0);
    let history = Path::new(env!("CARGO_TARGET_TMPDIR")).join("recorded.jsonl");
    println!("{:17} clients {:12} operations   run, s check, s share exit memory", "workload", "habit");

    for &workload in Workload::WITHOUT_WATCH.iter().filter(|one| args.iter().all(|name| one.name() == name)) {
        for clients in [8, 50, 200] {
            for habit in [Habit::Healthy, Habit::Faults, Habit::Bug, Habit::FaultsAndBug] {
                let store = Store { habit, clients, state: Mutex::default() };
                let (operations, ran) = record(workload, store, seconds, &history)?;

                let has_transactions = matches!(workload, Workload::ListAppend | Workload::RwRegister);
                let model = if has_transactions { "strict-serializable" } else { "linearizable" };
                let begin = Instant::now();
                let child = Command::new(env::current_exe()?).args([CHECK, model]).arg(&history).output()?;
                let checked = begin.elapsed().as_secs_f64();

                print!(
                    "{:17} {clients:7} {:12} {operations:10} {ran:8.2} {checked:8.2} {:5.2} {}",
                    workload.name(),
                    format!("{habit:?}"),
                    checked / ran,
                    String::from_utf8_lossy(&child.stdout)
                );
            }
        }
    }
    Ok(())
}

/// The operations of a run, and its seconds.
fn record(workload: Workload, store: Store, seconds: f64, history: &Path) -> io::Result<(u64, f64)> {
    let settings = Settings {
        workload,
        clients: store.clients as usize,
        keys: None,
        deletes: false,
        has_many_banks: true,
        duration: Duration::from_secs_f64(seconds),
        rate: None,
        seed: 1,
        timeout: Duration::from_secs(1),
        start_timeout: Duration::from_secs(20),
        may_be_starting: false,
        settle: None,
        faults: Vec::new(),
        overlaps: false,
        fault_interval: Duration::ZERO,
        warms_up: true,
        keeps_data: false,
        header: serde_json::json!({}),
        secrets: Secrets::default(),
    };
    let system = System { nodes: vec![Arc::new(Address(Arc::new(store)))], ..System::default() };

    let summary =
        run(&settings, system, Box::new(File::create(history)?), &AtomicBool::new(false), &mut |_| {});
    assert_eq!(summary.error, None);
    Ok((summary.counts.total(), summary.elapsed.as_secs_f64()))
}

/// Prints the exit code of the command, and its peak memory.
fn check(model: &str, history: &str) {
    let args = ["tribunal", "check", "--timeout", "10s", "-m", model, history];
    let code = tribunal_cli::run(args, io::empty(), &mut Vec::new(), &mut Vec::new());

    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).map_or("unknown", str::trim);
    println!("{code:4} {peak}");
}
