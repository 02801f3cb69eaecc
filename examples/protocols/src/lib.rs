//! Threads that run textbook protocols over channels, and log what they do. Each protocol can be given a bug.

mod commit;
mod snapshot;

pub use commit::two_phase_commit;
pub use snapshot::chandy_lamport;

use serde_json::{Value, json};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Barrier, Mutex};
use tribunal::{Check, Model};

const PROCESSES: usize = 3;
const ROUNDS: usize = 20;

/// The violation in a log, if the log breaks these promises.
///
/// # Panics
/// If the log cannot be checked, or has no event that could break the promises.
#[must_use]
pub fn violation(log: &[u8], promises: &str) -> Option<String> {
    let model = Model::from_name(promises).expect("names of promises");
    let report = Check::new(model).bytes(log);
    assert!(matches!(report.exit_code(), 0 | 1), "{report}");

    let explanation = report.results().find_map(|result| result.explanation());
    (report.exit_code() == 1).then(|| explanation.expect("a violation is explained").summary().to_owned())
}

/// A message with its sender, its name and its vector clock.
type Packet<T> = (usize, String, [u32; PROCESSES], T);

/// One process. It keeps a vector clock, and logs each event with it.
struct Node<'a, T> {
    me: usize,
    clock: [u32; PROCESSES],
    inbox: Receiver<Packet<T>>,
    peers: &'a [Sender<Packet<T>>],
    log: &'a Mutex<Vec<Value>>,
}

impl<T: Clone> Node<'_, T> {
    fn note(&mut self, mut event: Value) {
        self.clock[self.me] += 1;
        event["process"] = json!(self.me);
        event["vector"] =
            self.clock.iter().enumerate().map(|(process, &count)| (process.to_string(), count)).collect();
        self.log.lock().expect("no thread panics").push(event);
    }

    /// Sends to one process, or to all others.
    fn send(&mut self, to: Option<usize>, body: &T) {
        let name = format!("{}.{}", self.me, self.clock[self.me]);
        self.note(json!({"f": if to.is_some() { "send" } else { "broadcast" }, "message": name, "to": to}));
        for peer in (0..PROCESSES).filter(|&peer| to.map_or(peer != self.me, |to| to == peer)) {
            self.peers[peer]
                .send((self.me, name.clone(), self.clock, body.clone()))
                .expect("it waits for all messages");
        }
    }

    fn deliver(&mut self, (from, name, clock, body): Packet<T>) -> (usize, T) {
        self.clock = std::array::from_fn(|process| clock[process].max(self.clock[process]));
        self.note(json!({"f": "deliver", "message": name}));
        (from, body)
    }
}

fn run<T: Clone + Send>(process: impl Fn(Node<'_, T>) + Sync) -> Vec<Value> {
    let (peers, inboxes): (Vec<_>, Vec<_>) = (0..PROCESSES).map(|_| channel()).unzip();
    let log = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for (me, inbox) in inboxes.into_iter().enumerate() {
            let node = Node { me, clock: [0; PROCESSES], inbox, peers: &peers, log: &log };
            scope.spawn(|| process(node));
        }
    });
    log.into_inner().expect("no thread panics")
}

/// Causal broadcast. Process 0 asks, process 1 answers, and process 2 listens on a line that delays the questions. A message
/// waits until all messages that its sender had delivered are delivered. The bug is to skip that wait.
#[must_use]
pub fn chat(holds_back: bool) -> Vec<Value> {
    run(|mut node: Node<'_, [u32; PROCESSES]>| {
        let mut seen = [0; PROCESSES];
        if node.me == 2 {
            let mut waiting: Vec<_> = node.inbox.iter().take(2 * ROUNDS).collect();
            waiting.sort_by_key(|packet| packet.0 == 0);
            while let Some(at) = waiting
                .iter()
                .position(|packet| !holds_back || (0..PROCESSES).all(|p| packet.3[p] <= seen[p]))
            {
                seen[node.deliver(waiting.remove(at)).0] += 1;
            }
            return;
        }
        for speaker in (0..2).cycle().take(2 * ROUNDS) {
            if speaker == node.me {
                node.send(None, &seen);
            } else {
                node.deliver(node.inbox.recv().expect("the other one speaks"));
            }
            seen[speaker] += 1;
        }
    })
}

/// Ricart and Agrawala's mutual exclusion. In each round all processes ask, and each enters when all others have agreed. A
/// process agrees to an earlier request at once, and to a later request when it leaves. The bug is to reverse this comparison.
#[must_use]
pub fn critical_section(earlier_first: bool) -> Vec<Value> {
    let round = Barrier::new(PROCESSES);
    run(|mut node: Node<'_, Option<u32>>| {
        for _ in 0..ROUNDS {
            // The sum of a vector clock is a Lamport clock.
            let timestamp: u32 = node.clock.iter().sum();
            node.note(json!({"f": "request", "timestamp": timestamp}));
            node.send(None, &Some(timestamp));
            let mut deferred = Vec::new();
            for _ in 0..2 * (PROCESSES - 1) {
                match node.deliver(node.inbox.recv().expect("each asks and agrees")) {
                    (from, Some(theirs)) if ((theirs, from) < (timestamp, node.me)) == earlier_first => {
                        node.send(Some(from), &None);
                    }
                    (from, request) => deferred.extend(request.map(|_| from)),
                }
            }
            node.note(json!({"f": "enter"}));
            std::thread::yield_now();
            node.note(json!({"f": "exit"}));
            deferred.into_iter().for_each(|to| node.send(Some(to), &None));
            round.wait();
        }
    })
}
