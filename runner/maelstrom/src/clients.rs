//! The clients of a test. Each asks one node, one request at a time, and none has a thread: they act when the network has a reply.

mod elements;
mod overwrites;
mod records;
mod reply;
mod request;

pub(crate) use reply::Reply;

use crate::network::Network;
use crate::network::message::{Address, Message, Slip};
use crate::{Call, Distribution, Ending, Settings, Summary, Workload, excerpt, nanos};
use elements::Elements;
use fastrand::Rng;
use overwrites::Overwrites;
use records::{Offsets, Records};
use reply::{Failure, KEY_DOES_NOT_EXIST, PRECONDITION_FAILED};
use request::{Answer, Request, Source};
use std::collections::BTreeMap;
use tribunal_runner::{Begun, Error, Operation, Recorder, Response};

/// The mean time for which a client of the kafka workload lives.
const LIFETIME: i64 = 30_000_000_000;

/// The pause after a final poll that returned nothing.
const POLL_PAUSE: i64 = 200_000_000;

struct Client {
    /// The number in its name, and of its process in the history.
    number: i64,
    node: usize,
    /// The id of its last request. The first is 1, because some libraries take 0 for none.
    msg_id: i64,
    pending: Option<Pending>,
    /// Where it polls next.
    offsets: Offsets,
    /// When it is replaced by a new one.
    retires: i64,
    /// When it may make its next final poll, once it has begun them.
    next_final_poll: Option<i64>,
    /// Its final polls have come to the end of every key.
    has_caught_up: bool,
}

struct Pending {
    request: Request,
    /// `None` for a commit, whose poll is already in the history.
    begun: Option<Begun>,
    call: usize,
    deadline: i64,
}

pub(crate) struct Clients<'a> {
    settings: &'a Settings,
    pub(crate) recorder: Recorder,
    source: Source<'a>,
    turns: Rng,
    lifetimes: Rng,
    clients: Vec<Client>,
    calls: Vec<Call>,
    /// The first of the final reads, once they have begun.
    first_final_read: Option<usize>,
    elements: Elements,
    /// By node: the most elements that one of its final reads lacked.
    lacking: BTreeMap<usize, usize>,
    records: Records,
    overwrites: Overwrites,
}

impl<'a> Clients<'a> {
    pub(crate) fn new(settings: &'a Settings, recorder: Recorder, network: &mut Network<'_>) -> Self {
        let mut clients = Self {
            settings,
            recorder,
            source: Source::new(settings),
            turns: settings.random("turns"),
            lifetimes: settings.random("lifetimes"),
            clients: Vec::new(),
            calls: Vec::new(),
            first_final_read: None,
            elements: Elements::default(),
            lacking: BTreeMap::new(),
            records: Records::default(),
            overwrites: Overwrites::default(),
        };
        clients.clients = (0..settings.clients).map(|slot| clients.new_client(slot, network)).collect();
        clients
    }

    fn new_client(&mut self, slot: usize, network: &mut Network<'_>) -> Client {
        let retires = match self.settings.workload {
            Workload::Kafka => network.now() + Distribution::Uniform.draw(LIFETIME, &mut self.lifetimes),
            _ => i64::MAX,
        };
        Client {
            number: network.new_client(),
            node: slot % self.settings.nodes.len(),
            msg_id: 0,
            pending: None,
            offsets: Offsets::new(),
            retires,
            next_final_poll: None,
            has_caught_up: false,
        }
    }

    pub(crate) fn any_is_idle(&self) -> bool {
        self.clients.iter().any(|client| client.pending.is_none())
    }

    pub(crate) fn all_are_idle(&self) -> bool {
        self.clients.iter().all(|client| client.pending.is_none())
    }

    /// Gives the workload's next operation to a random client, or if that is busy to the next idle one.
    pub(crate) fn invoke_next(&mut self, network: &mut Network<'_>) {
        let (count, first) = (self.clients.len(), self.turns.usize(..self.clients.len()));
        let Some(slot) = (first..count).chain(0..first).find(|&slot| self.clients[slot].pending.is_none())
        else {
            return;
        };

        if self.clients[slot].retires <= network.now() {
            self.clients[slot] = self.new_client(slot, network);
        }
        let request = self.source.next(&self.records);
        self.invoke(slot, request, network);
    }

    /// Each client reads once more.
    pub(crate) fn begin_final_reads(&mut self, network: &mut Network<'_>) {
        self.first_final_read = Some(self.calls.len());
        let read = if self.settings.workload.is_set() { Request::ReadSet } else { Request::ReadCounter };
        (0..self.clients.len()).for_each(|slot| self.invoke(slot, read.clone(), network));
    }

    /// New clients poll all keys from their beginning. Returns whether each has come to the end.
    pub(crate) fn poll_everything(&mut self, network: &mut Network<'_>) -> bool {
        for slot in 0..self.clients.len() {
            if self.clients[slot].next_final_poll.is_none() {
                let offsets = self.records.ends.keys().map(|key| (key.clone(), 0)).collect();
                self.clients[slot] =
                    Client { offsets, next_final_poll: Some(0), ..self.new_client(slot, network) };
            }

            let client = &mut self.clients[slot];
            if !client.has_caught_up
                && client.pending.is_none()
                && client.next_final_poll <= Some(network.now())
            {
                client.has_caught_up = self.records.are_before(&client.offsets);
                if !client.has_caught_up {
                    self.invoke(slot, Request::Poll, network);
                }
            }
        }
        self.clients.iter().all(|client| client.has_caught_up)
    }

    fn invoke(&mut self, slot: usize, request: Request, network: &mut Network<'_>) {
        let Client { number, node, .. } = self.clients[slot];
        let begun = self.recorder.invoke(number, node);
        if matches!(request, Request::Add(_)) {
            self.elements.begin_add();
        }

        let function = if matches!(request, Request::Assign(_)) {
            "assign"
        } else {
            request.kind(self.settings.workload)
        };
        let is_early_sum = request == Request::ReadCounter && self.first_final_read.is_none();
        let unchecked = is_early_sum.then_some("checks only the final reads of a counter");
        let start = begun.start();
        self.calls.push(Call {
            client: number,
            node,
            function,
            start,
            end: start,
            ending: Ending::Info,
            unchecked,
        });
        self.send(slot, request, Some(begun), self.calls.len() - 1, network);
    }

    fn send(
        &mut self,
        slot: usize,
        request: Request,
        begun: Option<Begun>,
        call: usize,
        network: &mut Network<'_>,
    ) {
        let Settings { workload, timeout, .. } = *self.settings;
        let client = &mut self.clients[slot];
        client.msg_id += 1;

        let body = body(request.kind(workload), client.msg_id, &request.arguments(workload, &client.offsets));
        network.request(client.number, client.node, body);
        client.pending = Some(Pending { request, begun, call, deadline: network.now() + nanos(timeout) });
    }

    /// Takes a message to a client. One that comes too late is ignored.
    pub(crate) fn receive(&mut self, message: &Message, network: &mut Network<'_>) {
        let Some(slot) =
            self.clients.iter().position(|client| Address::Client(client.number) == message.dest)
        else {
            return;
        };
        let reply = Reply::of(&message.body);
        let client = &mut self.clients[slot];

        let Some(id) = reply.get::<i64>("in_reply_to").filter(|id| (1..=client.msg_id).contains(id)) else {
            let text = format!(
                "sent {} to c{}, which ignores it: {UNMATCHED}",
                excerpt(&message.body),
                client.number
            );
            return network.blame(message.src, Slip::Unmatched, &text);
        };
        let Some(pending) = client.pending.take_if(|_| id == client.msg_id) else { return };

        let workload = self.settings.workload;
        let mut result = reply.answer(&pending.request, workload);
        if let Ok(Answer::Plain(Response::Steps(steps))) = &mut result {
            // No transaction writes 0.
            for step in steps.iter_mut().filter(|step| **step == Response::Value(Some(0))) {
                *step = Response::Value(None);
                network.blame(message.src, Slip::Zero, "read 0 where nobody wrote that. As in Maelstrom it passes for a missing key, but that should be null");
            }
        }
        if let Err(Failure::Shape(expected)) = &result {
            let (kind, body) = (pending.request.kind(workload), excerpt(&message.body));
            let text = format!(
                "answered `{kind}` with {body}, which has the wrong shape: {expected}. The outcome counts as unknown"
            );
            network.blame(message.src, Slip::Shape, &text);
        }
        self.complete(slot, &pending, result, network);
    }

    /// Gives up the requests whose deadline is before this time.
    pub(crate) fn expire(&mut self, time: i64, reason: &'static str, network: &mut Network<'_>) {
        for slot in 0..self.clients.len() {
            if let Some(pending) = self.clients[slot].pending.take_if(|pending| pending.deadline < time) {
                self.complete(slot, &pending, Err(Failure::Silence(reason)), network);
            }
        }
    }

    fn complete(
        &mut self,
        slot: usize,
        pending: &Pending,
        result: Result<Answer, Failure>,
        network: &mut Network<'_>,
    ) {
        let Pending { request, begun, call, .. } = pending;
        let converges = self.settings.workload.converges();
        // In g-set and the counters, Maelstrom takes no error at its word.
        let trusts_errors = !converges || self.settings.workload == Workload::Broadcast;
        let ending = match &result {
            Ok(_) => Ending::Ok,
            Err(failure) if failure.is_definite() && trusts_errors => Ending::Fail,
            Err(_) => Ending::Info,
        };

        let (result, unchecked) = interpret(request, result, ending);
        let end = match begun {
            Some(begun) => self.recorder.complete(begun, request.fields(result.as_ref().ok()), &result),
            None => network.now(),
        };
        let before = self.calls[*call];
        self.calls[*call] = Call { end, ending, unchecked: unchecked.or(before.unchecked), ..before };

        // `eventual` looks at the last read of each process, so there a client keeps its name until its final read.
        if ending == Ending::Info && !converges {
            self.clients[slot] = self.new_client(slot, network);
        } else if let Ok(answer) = result {
            self.observe(slot, pending, &answer, network);
        } else {
            self.clients[slot].rest(end);
        }
    }

    fn observe(&mut self, slot: usize, pending: &Pending, answer: &Answer, network: &mut Network<'_>) {
        let (call, client) = (pending.call, &mut self.clients[slot]);
        let Call { start, end, .. } = self.calls[call];

        match (&pending.request, answer) {
            (Request::Add(element), _) => self.elements.acknowledge(*element, call, end),
            (Request::ReadSet, Answer::Plain(Response::Values(found))) => {
                self.elements.read(found, call, start, end);
                if self.first_final_read.is_some() {
                    let lacking = self.lacking.entry(client.node).or_default();
                    *lacking = self.elements.lacking(found).max(*lacking);
                }
            }
            (Request::Send(key, message), &Answer::Plain(Response::Value(Some(offset)))) => {
                self.records.send(call, key.0.to_string(), *message, offset);
            }
            (Request::Store(Operation::Transaction(steps)), Answer::Plain(Response::Steps(results)))
                if self.settings.workload == Workload::TxnRwRegister =>
            {
                self.overwrites.commit(call, steps, results);
            }
            // Like Maelstrom's, a client asks for the committed offsets but begins at 0.
            (Request::Assign(keys), _) => {
                client.offsets = keys
                    .iter()
                    .map(|key| (key.clone(), client.offsets.get(key).copied().unwrap_or(0)))
                    .collect();
            }
            (Request::Commit(_), _) => self.records.commit(call),
            (Request::Poll, Answer::Polled(polled)) => {
                self.records.poll(call, polled);
                let highest = records::highest(polled);
                let before = client.offsets.clone();
                highest.iter().for_each(|(key, offset)| {
                    records::raise(&mut client.offsets, key, offset.saturating_add(1));
                });

                if client.offsets == before {
                    client.rest(end);
                }
                if !highest.is_empty() {
                    self.send(slot, Request::Commit(highest), None, call, network);
                }
            }
            _ => {}
        }
    }

    /// Closes the history, and adds what the clients know to the summary.
    pub(crate) fn end(mut self, network: &mut Network<'_>, summary: &mut Summary) {
        self.expire(i64::MAX, "the test ended", network);

        // No earlier read of a client may pass for its final one. So one without a recorded result follows, as when Maelstrom's own
        // histories are read.
        for (slot, client) in self.clients.iter().enumerate().filter(|_| self.settings.workload.converges()) {
            let read = self.first_final_read.map(|first| first + slot);
            if read.is_none_or(|read| self.calls[read].ending != Ending::Ok) && !self.calls.is_empty() {
                let begun = self.recorder.invoke(client.number, client.node);
                self.recorder.complete(&begun, Request::ReadSet.fields(None), &Ok(()));
                summary.failed_final_reads.extend(read);
            }
        }

        summary.stable_latencies = self.elements.stable_latencies();
        summary.lost = self.elements.lost();
        summary.unpolled = self.records.unpolled();
        summary.uncommitted = self.records.uncommitted();
        summary.lacking = self.lacking.into_iter().filter(|lacking| lacking.1 > 0).collect();
        summary.write_cycle = self.overwrites.cycle();
        summary.errors = self.recorder.errors();
        summary.calls = self.calls;
        if let Err(error) = self.recorder.finish() {
            summary.error.get_or_insert(format!("cannot write the history: {error}"));
            summary.is_history_torn = true;
        }
    }
}

impl Client {
    /// Pauses its final polls, if it has begun them.
    fn rest(&mut self, now: i64) {
        self.next_final_poll = self.next_final_poll.map(|_| now + POLL_PAUSE);
    }
}

/// What a reply must have for a client to take it.
pub(crate) const UNMATCHED: &str =
    "the body of a reply needs `in_reply_to`, with the `msg_id` of the request";

/// The body of a request. Its type comes first, for those who read it.
pub(crate) fn body(kind: &str, msg_id: i64, arguments: &serde_json::Value) -> String {
    let arguments = arguments.to_string();
    let comma = if arguments == "{}" { "" } else { "," };
    format!(r#"{{"type":"{kind}","msg_id":{msg_id}{comma}{}"#, &arguments[1..])
}

/// A result as the history has it, and what Maelstrom does instead of checking it.
fn interpret(
    request: &Request,
    result: Result<Answer, Failure>,
    ending: Ending,
) -> (Result<Answer, Error>, Option<&'static str>) {
    let observed = |response| {
        (Ok(Answer::Plain(response)), Some("checks neither a read that finds nothing nor a cas that fails"))
    };

    match (request, result) {
        (
            Request::Store(Operation::Read(_)),
            Err(Failure::Error(Some(KEY_DOES_NOT_EXIST), _)) | Ok(Answer::Plain(Response::Value(None))),
        ) => observed(Response::Value(None)),
        (
            Request::Store(Operation::Cas { .. }),
            Err(Failure::Error(Some(KEY_DOES_NOT_EXIST | PRECONDITION_FAILED), _)),
        ) => observed(Response::Applied(false)),
        (_, Ok(answer)) => (Ok(answer), None),
        (_, Err(Failure::Error(code, text))) => {
            let code = code.map_or("without a code".into(), |code| code.to_string());
            let text = format!("error {code}{}{text}", if text.is_empty() { "" } else { ": " });
            (Err(if ending == Ending::Fail { Error::Refused(text) } else { Error::Unknown(text) }), None)
        }
        (_, Err(Failure::Shape(expected))) => {
            (Err(Error::Unknown(format!("a reply of the wrong shape: {expected}"))), None)
        }
        (_, Err(Failure::Silence(reason))) => (Err(Error::unknown(reason)), None),
        (_, Err(Failure::Impossible(why, unchecked))) => (Err(Error::Impossible(why)), unchecked),
    }
}
