//! A replicated store with session tokens, simulated by an event loop and recorded in a [`Log`].
//!
//! The primary orders all writes, and sends snapshots to followers, which lag behind. A client reads from the replica that it is
//! connected to. Its token is the newest version that it has seen, and a replica that is older than the token refuses the read.
//! That gives all four session guarantees, as long as the client keeps its token when it reconnects after a timeout.

mod network;

use fastrand::Rng;
use network::Network;
use std::collections::BTreeMap;
use tribunal::record::CallId;
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Calls, Log};

/// The data type of the store.
pub type Store = Registers<String, u64>;

/// The names of the clients.
pub const CLIENTS: [&str; 3] = ["ann", "bob", "cyd"];

const KEYS: [&str; 2] = ["x", "y"];
const CALLS: u64 = 150;
const REPLICAS: usize = 3;
const PRIMARY: usize = 0;

// In ticks of virtual time.
const LATENCY: i64 = 5;
const TIMEOUT: i64 = 15;
const REPLICATION_LAG: i64 = 150;

/// What a client does when it reconnects after a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reconnect {
    /// The correct behaviour.
    KeepsToken,
    /// The bug.
    LosesToken,
}

/// What a simulation recorded.
pub struct Run {
    /// The calls of all clients.
    pub calls: Calls<Store>,
    /// The simulator's own trace, by the ids that a report uses.
    pub requests: BTreeMap<CallId, Request>,
}

/// A message from a client to a replica.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Request {
    /// The sender, as an index of [`CLIENTS`].
    pub client: usize,
    /// The receiver. Replica 0 is the primary.
    pub replica: usize,
    /// The key to read or write.
    pub key: &'static str,
    /// The value of a write, or `None` for a read.
    pub value: Option<u64>,
    /// The oldest version that may answer.
    pub token: u64,
    /// When it was sent.
    pub time: i64,
}

/// Runs a simulation. The same arguments give the same run.
pub fn simulate(seed: u64, reconnect: Reconnect) -> Run {
    let mut rng = Rng::with_seed(seed);
    let mut simulation = Simulation {
        reconnect,
        network: Network::new(rng.fork()),
        rng,
        replicas: Default::default(),
        clients: Default::default(),
        log: Log::new(),
        requests: BTreeMap::new(),
    };

    for client in 0..CLIENTS.len() {
        simulation.invoke(client);
    }
    while let Some(event) = simulation.network.advance() {
        match event {
            Event::Request(id) => simulation.serve(id),
            Event::Snapshot(follower, snapshot) => simulation.install(follower, snapshot),
            Event::Reply(id, reply) => simulation.complete(id, reply),
        }
    }

    Run { calls: simulation.log.finish(), requests: simulation.requests }
}

enum Event {
    Request(CallId),
    Snapshot(usize, Replica),
    Reply(CallId, Reply),
}

/// What a client hears from a replica, or from its own timer.
enum Reply {
    Done { result: RegistersRet<u64>, version: u64 },
    Refused,
    Timeout,
}

#[derive(Clone, Default)]
struct Replica {
    /// How many writes `values` reflects.
    version: u64,
    values: BTreeMap<&'static str, u64>,
}

#[derive(Default)]
struct Client {
    replica: usize,
    token: u64,
    pending: Option<CallId>,
}

struct Simulation {
    reconnect: Reconnect,
    network: Network<Event>,
    rng: Rng,
    replicas: [Replica; REPLICAS],
    clients: [Client; CLIENTS.len()],
    log: Log<Store>,
    requests: BTreeMap<CallId, Request>,
}

impl Simulation {
    /// A client begins its next call.
    fn invoke(&mut self, client: usize) {
        let number = self.requests.len() as u64;
        if number == CALLS {
            return;
        }

        // Each value is written once, so a read shows which write it saw.
        let value = (self.rng.u64(0..3) == 0).then_some(number);
        let key = KEYS[self.rng.usize(..KEYS.len())];
        let state = &mut self.clients[client];
        let (replica, op) = match value {
            Some(value) => (PRIMARY, RegistersOp::write(key, value)),
            None => (state.replica, RegistersOp::read(key)),
        };

        let time = self.network.now();
        let id = self.log.invoke(CLIENTS[client], op, time);
        state.pending = Some(id);
        self.requests.insert(id, Request { client, replica, key, value, token: state.token, time });

        self.network.send(LATENCY, Event::Request(id));
        self.network.schedule(TIMEOUT, Event::Reply(id, Reply::Timeout));
    }

    /// A replica answers a request, even if its client has given up.
    fn serve(&mut self, id: CallId) {
        let request = self.requests[&id];
        let replica = &mut self.replicas[request.replica];

        let reply = if replica.version < request.token {
            Reply::Refused
        } else if let Some(value) = request.value {
            replica.values.insert(request.key, value);
            replica.version += 1;
            for follower in PRIMARY + 1..REPLICAS {
                self.network.send(REPLICATION_LAG, Event::Snapshot(follower, replica.clone()));
            }
            Reply::Done { result: RegistersRet::Written, version: replica.version }
        } else {
            let value = replica.values.get(request.key).copied();
            Reply::Done { result: RegistersRet::read(value), version: replica.version }
        };

        self.network.send(LATENCY, Event::Reply(id, reply));
    }

    /// A follower takes a snapshot over, unless a newer one has overtaken it.
    fn install(&mut self, follower: usize, snapshot: Replica) {
        if snapshot.version > self.replicas[follower].version {
            self.replicas[follower] = snapshot;
        }
    }

    /// A call ends with its answer or its timeout, whichever comes first.
    fn complete(&mut self, id: CallId, reply: Reply) {
        let client = self.requests[&id].client;
        let state = &mut self.clients[client];
        if state.pending != Some(id) {
            return;
        }
        state.pending = None;

        let now = self.network.now();
        match reply {
            Reply::Done { result, version } => {
                self.log.ok(id, result, now);
                state.token = version;
            }
            Reply::Refused => {
                self.log.fail(id, now);
                state.replica = (state.replica + 1) % REPLICAS;
            }
            Reply::Timeout => {
                self.log.unknown(id, now);
                state.replica = (state.replica + 1) % REPLICAS;
                if self.reconnect == Reconnect::LosesToken {
                    state.token = 0;
                }
            }
        }

        self.invoke(client);
    }
}
