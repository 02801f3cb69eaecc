//! The workloads `log` and `watch` on the store in memory, with one injected bug.
//!
//! A bug begins when the second client connects. The first has then run alone, and the run has no duration. So the seed decides what
//! the store holds, and only the final reads can show the bug.

use crate::support::{Lab, Ran, wait_for};
use serde_json::json;
use std::fs::File;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tribunal_runner::run::{Settings, Summary, System, run};
use tribunal_runner::{Client, Error, Memory, Node, Operation, Response, Secrets, Workload};

/// How the store does an operation.
type Behaviour = fn(&mut Store, &Operation) -> Result<Response, Error>;

#[derive(Default)]
struct Store {
    memory: Memory,
    has_bug: bool,
    /// The operations so far.
    operations: u64,
    /// The greatest value that was sent before the bug began.
    last_old_value: i64,
    /// A write whose client has given up, and which has yet to take effect.
    late: Option<Operation>,
}

impl Store {
    /// Does an operation, and changes its response once the bug has begun.
    fn distort(&mut self, operation: &Operation, change: impl Fn(&mut Response)) -> Result<Response, Error> {
        let mut response = self.memory.apply(operation)?;
        if self.has_bug {
            change(&mut response);
        }
        Ok(response)
    }

    /// A poll returns at most this many records, and compaction has left only the events of the last revisions.
    fn sparingly(&mut self, operation: &Operation, most: usize) -> Result<Response, Error> {
        if let Operation::Watch { key, from, until } = *operation
            && let Response::Listed { revision, .. } = self.memory.apply(&Operation::List(key))?
        {
            return self.memory.apply(&Operation::Watch { key, from: from.max(revision - 300), until });
        }

        self.distort(operation, |response| {
            if let Response::Records(records) = response {
                records.truncate(most);
            }
        })
    }

    /// Polls no longer return the records with a value up to this one.
    fn without_records(&mut self, operation: &Operation, last_lost: i64) -> Result<Response, Error> {
        self.distort(operation, |response| {
            if let Response::Records(records) = response {
                records.retain(|record| record.value > last_lost);
            }
        })
    }
}

struct Injected(Arc<Mutex<Store>>, Behaviour);

impl Node for Injected {
    fn name(&self) -> String {
        "memory".into()
    }

    fn connect(&self, client: usize) -> Result<Box<dyn Client>, Error> {
        let (store, behaviour) = (Arc::clone(&self.0), self.1);
        store.lock().unwrap().has_bug |= client > 0;

        Ok(Box::new(move |operation: &Operation| {
            let mut store = store.lock().unwrap();
            store.operations += 1;
            if let (&Operation::Send(_, value), false) = (operation, store.has_bug) {
                store.last_old_value = value;
            }
            behaviour(&mut store, operation)
        }))
    }
}

pub(crate) fn settings(workload: Workload) -> Settings {
    Settings {
        workload,
        clients: 2,
        keys: Some(1),
        deletes: workload.can_delete(),
        has_many_banks: false,
        duration: Duration::ZERO,
        rate: None,
        seed: 1,
        timeout: Duration::from_secs(60),
        start_timeout: Duration::from_secs(60),
        may_be_starting: true,
        settle: None,
        faults: Vec::new(),
        overlaps: false,
        fault_interval: Duration::ZERO,
        warms_up: false,
        keeps_data: false,
        header: json!({"workload": workload.name(), "op_timeout": 60}),
        secrets: Secrets::default(),
    }
}

/// Runs a store that has two nodes until it has got this many operations, and checks its history.
fn checked(settings: &Settings, operations: u64, behaviour: Behaviour) -> (Summary, Ran) {
    let (lab, store) = (Lab::new(), Arc::<Mutex<Store>>::default());
    let node = |_| Arc::new(Injected(Arc::clone(&store), behaviour)) as Arc<dyn Node>;
    let system = System { nodes: (0..2).map(node).collect(), ..System::default() };
    let file = File::create(lab.path().join("history.jsonl")).unwrap();

    let summary = run(settings, system, Box::new(file), &AtomicBool::new(false), &mut |status| {
        // The clients go on until the display returns.
        if status.activity == "no fault" {
            wait_for("the operations", || store.lock().unwrap().operations >= operations);
        }
    });
    assert_eq!(summary.error, None);
    (summary, lab.check(""))
}

#[track_caller]
fn finds(workload: Workload, text: &str, behaviour: Behaviour) {
    checked(&settings(workload), 0, behaviour).1.assert(1, text);
}

#[test]
fn the_final_polls_show_each_loss() {
    // Nobody has polled the records.
    finds(Workload::Log, "lost-write", |store, operation| match operation {
        Operation::Poll { .. } if !store.has_bug => Ok(Response::Records(Vec::new())),
        _ => store.without_records(operation, store.last_old_value),
    });
    finds(Workload::Log, "the record 1 at offset 0 has vanished", |store, operation| {
        store.without_records(operation, 1)
    });
    // The offsets begin again.
    finds(Workload::Log, "inconsistent-offsets", |store, operation| {
        if store.has_bug && std::mem::take(&mut store.last_old_value) > 0 {
            store.memory = Memory::default();
        }
        store.memory.apply(operation)
    });
}

#[test]
fn doubled_and_reordered_records_show() {
    finds(Workload::Log, "duplicate", |store, operation| {
        store.memory.apply(operation)?;
        store.memory.apply(operation)
    });
    finds(Workload::Log, "nonmonotonic-poll", |store, operation| {
        store.distort(operation, |response| match response {
            Response::Records(records) if records.len() > 2 => records.swap(0, 1),
            _ => {}
        })
    });
}

#[test]
fn missed_and_reordered_events_show() {
    finds(Workload::Watch, "the watcher should get this change", |store, operation| {
        store.distort(operation, |response| match response {
            Response::Watched { messages, .. } if messages.len() > 2 => {
                _ = messages.remove(messages.len() - 2);
            }
            _ => {}
        })
    });
    finds(Workload::Watch, "went back in the order of revisions", |store, operation| {
        store.distort(operation, |response| match response {
            Response::Watched { messages, .. } if messages.len() > 2 => messages.swap(0, 1),
            _ => {}
        })
    });
}

#[test]
fn damage_stays_a_violation_in_the_history() {
    for workload in [Workload::Log, Workload::Watch] {
        finds(workload, "the checksum is wrong", |store, operation| match operation {
            Operation::Poll { .. } | Operation::Watch { .. } if store.has_bug => {
                Err(Error::Impossible("the checksum is wrong".into()))
            }
            _ => store.memory.apply(operation),
        });
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_store_that_stops_delivering_is_no_pass() {
    let settings = Settings { timeout: Duration::from_secs(1), ..settings(Workload::Log) };
    let (summary, _) = checked(&settings, 0, |store, operation| store.without_records(operation, i64::MAX));
    assert!(summary.doubts.iter().any(|doubt| doubt.contains("final reads did not complete")), "{summary:?}");
}

#[test]
#[ignore = "slow: runs 200 clients at a limited rate"]
fn many_clients_and_unknown_outcomes_leave_a_correct_store_consistent() {
    let unreliable: Behaviour = |store, operation| {
        // A run stops if one client alone gets only unknown outcomes.
        let fate = if store.has_bug { store.operations % 23 } else { 0 };
        let late = match fate {
            1 => return Err(Error::unknown("the request was lost")),
            2 => store.late.replace(operation.clone()),
            3 => Some(operation.clone()),
            _ => return store.sparingly(operation, fate as usize),
        };
        late.map(|late| store.memory.apply(&late)).transpose()?;
        Err(Error::unknown("the response was lost"))
    };

    for workload in [Workload::Log, Workload::Watch] {
        let settings =
            Settings { clients: 200, keys: None, rate: 4_000.try_into().ok(), ..settings(workload) };
        let (summary, ran) = checked(&settings, 4_000, unreliable);

        ran.assert(0, "consistent");
        assert!(summary.counts.info > 0 && !ran.text.contains("never polled"), "{}", ran.text);
        assert!(!summary.doubts.iter().any(|doubt| doubt.contains("final reads")), "{summary:?}");
    }
}
