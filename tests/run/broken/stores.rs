//! The rows of `tribunal run`: its default clients and keys on a store in memory, for fewer operations than a default run has.

use super::Flaw::{AnswersFromOldState, AppliesTwice, DropsEffect, IgnoresCondition, NeverAnswers};
use super::{Flaw, Row, assert_table};
use crate::injected::settings;
use crate::support::{Lab, wait_for};
use std::collections::VecDeque;
use std::fs::File;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tribunal_runner::run::{Settings, System, run};
use tribunal_runner::{Client, Error, Key, Memory, Node, Operation, Response, Workload};

/// Most flaws show in a short run. The long one is still shorter than the default five seconds on this store.
const SHORT: usize = 600;
const LONG: usize = 15_000;

/// How many requests an old state lacks, and after how many a request is applied again.
const LAG: usize = 5;

const REQUESTS: &[(&str, &str, &str)] = &[
    ("register", "read", "r"),
    ("register", "write", "e"),
    ("register", "cas", "cer"),
    ("register --deletes", "delete", "e"),
    ("list-append", "txn", "er"),
    ("rw-register", "txn", "er"),
    ("bank", "read", "r"),
    ("bank", "transfer", "cer"),
    ("bank --many-banks", "read", "r"),
    ("bank --many-banks", "transfer", "cer"),
    ("set", "read", "r"),
    ("set", "add", "e"),
    ("counter", "read", "r"),
    ("counter", "inc", "er"),
    ("queue", "enqueue", "e"),
    ("queue", "dequeue", "er"),
    ("lock", "acquire", "cer"),
    ("lock", "release", "cer"),
    ("conditional-write", "read", "r"),
    ("conditional-write", "create", "cer"),
    ("conditional-write", "write-if", "cer"),
    ("conditional-write --deletes", "delete", "e"),
    ("log", "send", "er"),
    ("log", "poll", "cr"),
    ("watch", "write", "er"),
    ("watch", "read", "r"),
    ("watch", "watch", "cr"),
];

const HARMLESS: &[Row] = &[
    // The first time has made the condition false for good.
    ("register", "cas", AppliesTwice),
    ("conditional-write", "create", AppliesTwice),
    ("conditional-write", "write-if", AppliesTwice),
    // Delivery may take its time.
    ("log", "poll", AnswersFromOldState),
    ("watch", "watch", AnswersFromOldState),
];

#[derive(Default)]
struct Store {
    memory: Memory,
    old: Memory,
    /// What the last requests have applied. The old state lacks that.
    recent: VecDeque<Vec<Operation>>,
    retries: VecDeque<Option<Operation>>,
    requests: usize,
}

impl Store {
    fn serve(&mut self, operation: &Operation, flaw: Option<Flaw>) -> Result<Response, Error> {
        self.requests += 1;
        self.recent.push_back(Vec::new());
        self.retries.push_back(None);
        if self.recent.len() > LAG {
            self.recent.pop_front().iter().flatten().for_each(|applied| _ = self.old.apply(applied));
            self.retries.pop_front().flatten().inspect(|retry| _ = self.apply(retry));
        }

        match flaw {
            None => self.apply(operation),
            Some(IgnoresCondition) => self.force(operation),
            Some(DropsEffect) => self.memory.clone().apply(operation),
            Some(AppliesTwice) => {
                let response = self.apply(operation)?;
                *self.retries.back_mut().unwrap() =
                    (response != Response::Applied(false)).then(|| operation.clone());
                Ok(response)
            }
            Some(AnswersFromOldState) => {
                _ = self.apply(operation);
                self.old.clone().apply(operation)
            }
            Some(NeverAnswers) => Err(Error::unknown("timed out")),
        }
    }

    fn apply(&mut self, operation: &Operation) -> Result<Response, Error> {
        self.recent.back_mut().unwrap().push(operation.clone());
        self.memory.apply(operation)
    }

    /// Does a request as if its condition held.
    fn force(&mut self, operation: &Operation) -> Result<Response, Error> {
        let applied = |_| Response::Applied(true);
        match *operation {
            Operation::Cas { key, new, .. } | Operation::Acquire { key, owner: new } => {
                self.apply(&Operation::Write(key, new)).map(applied)
            }
            Operation::Release { key, .. } => self.apply(&Operation::Delete(key)).map(applied),
            Operation::WriteIf { key, value, .. } => {
                self.apply(&Operation::Delete(key))?;
                self.apply(&Operation::WriteIf { key, value, expected: None })
            }
            Operation::Transfer { key, from, to, amount } => self.overdraw(key, [from, to], amount),
            Operation::Poll { key, .. } => self.apply(&Operation::Poll { key, from: 0 }),
            Operation::Watch { key, from, until } => {
                match self.apply(&Operation::Watch { key, from: 1, until })? {
                    Response::Watched { messages, .. } => Ok(Response::Watched { from, messages }),
                    other => Ok(other),
                }
            }
            _ => unreachable!("it has no condition"),
        }
    }

    /// The store in memory keeps the balances as a queue, so they can be replaced one by one.
    fn overdraw(&mut self, key: Key, [from, to]: [u8; 2], amount: i64) -> Result<Response, Error> {
        let Response::Values(mut balances) = self.apply(&Operation::ReadBank(key))? else { unreachable!() };
        balances[usize::from(from)] -= amount;
        balances[usize::from(to)] += amount;

        for balance in balances {
            self.apply(&Operation::Dequeue(key))?;
            self.apply(&Operation::Enqueue(key, balance))?;
        }
        Ok(Response::Done)
    }
}

struct Broken(Arc<Mutex<Store>>, Row);

impl Node for Broken {
    fn name(&self) -> String {
        "memory".into()
    }

    fn connect(&self, _: usize) -> Result<Box<dyn Client>, Error> {
        let (store, (_, request, flaw)) = (Arc::clone(&self.0), self.1);
        Ok(Box::new(move |operation: &Operation| {
            // Without a latency, one client could make all requests.
            std::thread::sleep(Duration::from_millis(1));
            store.lock().unwrap().serve(operation, (operation.function() == request).then_some(flaw))
        }))
    }
}

fn is_caught(row: Row, seed: usize) -> bool {
    let is_flawed = !row.1.is_empty() && !HARMLESS.contains(&row);
    is_caught_within(SHORT, row, seed) || is_flawed && is_caught_within(LONG, row, seed)
}

fn is_caught_within(operations: usize, row @ (words, _, flaw): Row, seed: usize) -> bool {
    let workload =
        *Workload::ALL.iter().find(|workload| words.split(' ').next() == Some(workload.name())).unwrap();
    let settings = Settings {
        clients: 8,
        keys: None,
        deletes: words.contains("--deletes"),
        has_many_banks: words.contains("--many-banks"),
        seed: seed as u64,
        timeout: Duration::from_secs(1),
        start_timeout: Duration::from_millis(1),
        ..settings(workload)
    };

    let (lab, store) = (Lab::new(), Arc::<Mutex<Store>>::default());
    let system = System { nodes: vec![Arc::new(Broken(Arc::clone(&store), row))], ..System::default() };
    let file = File::create(lab.path().join("history.jsonl")).unwrap();

    let summary = run(&settings, system, Box::new(file), &AtomicBool::new(false), &mut |status| {
        // The clients go on until the display returns.
        if status.activity == "no fault" {
            wait_for("the operations", || store.lock().unwrap().requests >= operations);
        }
    });

    // No history without results violates a model, but its run is no pass.
    if flaw == NeverAnswers {
        return summary.error.is_some() || !summary.doubts.is_empty();
    }
    let model = if workload.spec() == "multi-register" { "strict-serializable" } else { "linearizable" };
    let ran = lab.check(&format!("--no-explain -m {model}"));
    assert!(ran.code != 2 && ran.code != 3, "{row:?}: {}", ran.text);
    ran.code != 0
}

#[test]
#[ignore = "slow: a hundred runs"]
fn each_broken_store_is_caught() {
    assert!(Workload::ALL.iter().all(|workload| REQUESTS.iter().any(|request| request.0 == workload.name())));
    assert_table(REQUESTS, HARMLESS, is_caught);
}
