//! One test, from the start of its nodes to their end.
//!
//! 1. Each node gets `init`, and in the broadcast workload its `topology`.
//! 2. Clients make requests at random times, while partitions come and go.
//! 3. The network heals. Where the workload has final reads, they follow a time for recovery.
//! 4. The nodes are killed, whatever has ended a step early.

use crate::clients::{Clients, Reply, UNMATCHED, body};
use crate::nemesis::{self, Cut};
use crate::network::message::Address;
use crate::network::{Breakdown, Network};
use crate::{Distribution, Partition, Settings, Store, Summary, Workload, excerpt, nanos, store};
use serde_json::{Map, Value, json};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tribunal_runner::Recorder;
use tribunal_runner::run::{Quota, Status};

/// How often timeouts, the nodes' processes and the interrupt are looked at.
const TICK: i64 = 20_000_000;

/// How far requests may fall behind their schedule and still catch up. A longer stall is not followed by a burst.
const LAG: i64 = 10_000_000;

/// What happens while a test runs.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// How far it is. This comes many times a second.
    Status(Status<'a>),
    /// A line that [`Settings::logging`] asks for.
    Log(&'a str),
}

/// Runs a test, and writes its history and its logs to `store`. `header` is what the history says about the test. Setting `interrupt`
/// ends it early.
///
/// # Errors
/// If the nodes cannot be started, or the files cannot be created.
pub fn run(
    settings: &Settings,
    store: &Store,
    header: &Value,
    interrupt: &AtomicBool,
    observer: &mut dyn FnMut(Event<'_>),
) -> Result<Summary, String> {
    let begin = Instant::now();
    let mut network = Network::start(settings, store, begin)?;
    let file = Box::new(store::create(&store.history())?);
    // The header of a log has no settings.
    let header = (settings.workload != Workload::Kafka).then_some(header);
    let recorder = Recorder::new(file, settings.workload.spec(), header, &settings.nodes, begin);
    let clients = Clients::new(settings, recorder, &mut network);

    let mut test = Test {
        settings,
        network,
        clients,
        interrupt,
        observer,
        next_tick: 0,
        end: None,
        partitions: Vec::new(),
    };
    let result = test.run();
    test.change_network(None);

    let Test { mut network, clients, partitions, .. } = test;
    let mut summary = Summary { partitions, ..Summary::default() };
    match result {
        Ok(()) => {}
        Err(Stop::Interrupted) => summary.was_interrupted = true,
        Err(Stop::Broken(Breakdown { node, text })) => {
            (summary.culprit, summary.error) = (Some(node), Some(text));
        }
    }
    clients.end(&mut network, &mut summary);
    network.end(&mut summary);
    Ok(summary)
}

/// Why a test ends early.
enum Stop {
    Interrupted,
    Broken(Breakdown),
}

impl From<Breakdown> for Stop {
    fn from(breakdown: Breakdown) -> Self {
        Self::Broken(breakdown)
    }
}

struct Test<'a> {
    settings: &'a Settings,
    network: Network<'a>,
    clients: Clients<'a>,
    interrupt: &'a AtomicBool,
    observer: &'a mut dyn FnMut(Event<'_>),
    next_tick: i64,
    /// When the duration is over, once it has begun.
    end: Option<i64>,
    /// The last one lasts as long as the network has a cut.
    partitions: Vec<Partition>,
}

impl Test<'_> {
    fn run(&mut self) -> Result<(), Stop> {
        let Settings { workload, nodes, topology, .. } = self.settings;
        self.greet("init", &|node| json!({"node_id": nodes[node], "node_ids": nodes}))?;
        if *workload == Workload::Broadcast {
            let neighbours = |node| {
                topology.neighbours(node, nodes.len()).into_iter().map(|other| &*nodes[other]).collect()
            };
            let graph: Map<String, Value> =
                nodes.iter().cloned().zip((0..nodes.len()).map(neighbours)).collect();
            self.greet("topology", &|_| json!({"topology": graph}))?;
        }

        self.make_requests()?;
        self.await_replies("waiting for the last replies")?;
        self.change_network(None);

        if workload.converges() {
            self.recover()?;
            self.clients.begin_final_reads(&mut self.network);
        } else if *workload == Workload::Kafka {
            self.recover()?;
            let deadline = self.network.now() + nanos(self.settings.recovery);
            while !self.clients.poll_everything(&mut self.network) && self.network.now() < deadline {
                self.step(deadline, "final polls")?;
            }
        }
        self.await_replies("final reads")?;
        Ok(self.network.watch()?)
    }

    /// Sends a request to every node, each from a client of its own, and waits until all have acknowledged it.
    fn greet(&mut self, kind: &str, arguments: &dyn Fn(usize) -> Value) -> Result<(), Stop> {
        let mut waiting = Vec::new();
        for node in 0..self.settings.nodes.len() {
            let client = self.network.new_client();
            self.network.request(client, node, body(kind, 1, &arguments(node)));
            waiting.push((Address::Client(client), node));
        }

        let deadline = self.network.now() + nanos(self.settings.start_timeout);
        while let Some(&(_, first)) = waiting.first() {
            if self.network.now() >= deadline {
                return Err(self.silence(first, kind).into());
            }
            self.advance(deadline, "starting the nodes")?;

            for message in std::mem::take(&mut self.network.inbox) {
                let Some(place) = waiting.iter().position(|waiting| waiting.0 == message.dest) else {
                    continue;
                };
                let (reply, node) = (Reply::of(&message.body), waiting.remove(place).1);
                let expected = if reply.get::<i64>("in_reply_to") != Some(1) {
                    UNMATCHED.to_owned()
                } else if reply.get::<String>("type") != Some(format!("{kind}_ok")) {
                    format!("its `type` must be `{kind}_ok`")
                } else if let Some(surplus) = reply.surplus().filter(|_| kind != "init") {
                    // Maelstrom checks the shape of all replies but that to `init`.
                    surplus
                } else {
                    continue;
                };
                let what = format!("answered `{kind}` with {}, but {expected}", excerpt(&message.body));
                return Err(self.network.breakdown(node, &what).into());
            }
        }
        Ok(())
    }

    fn silence(&self, node: usize, kind: &str) -> Breakdown {
        let advice = if self.network.is_in_line(node) {
            "Its last output lacks the newline that ends a message".to_owned()
        } else {
            format!(
                "It must write a reply of the type `{kind}_ok` to standard output, on one line, and flush that"
            )
        };
        let seconds = self.settings.start_timeout.as_secs_f64();
        self.network.breakdown(
            node,
            &format!("did not answer `{kind}` within {seconds} s (--start-timeout). {advice}"),
        )
    }

    fn make_requests(&mut self) -> Result<(), Stop> {
        let Settings { nodes, duration, rate, partitions, .. } = self.settings;
        let begin = self.network.now();
        let end = begin + nanos(*duration);
        self.end = Some(end);

        let schedule =
            |interval| nemesis::schedule(nodes.len(), nanos(interval), self.settings.random("partitions"));
        let mut changes =
            partitions.filter(|_| nodes.len() > 1).map(schedule).into_iter().flatten().peekable();
        let mut gaps = self.settings.random("gaps");
        let mean_gap = Duration::try_from_secs_f64(rate.recip()).ok().map(nanos);
        let mut next_request = if mean_gap.is_some() { begin } else { end };
        let mut requests_left = Quota::from_environment().map_or(u64::MAX, |quota| quota.operations);

        loop {
            let now = self.network.now();
            while let Some((_, cut)) = changes.next_if(|change| begin + change.0 <= now.min(end)) {
                self.change_network(cut);
            }
            if now >= end || requests_left == 0 {
                return Ok(());
            }
            while requests_left > 0 && next_request <= now && self.clients.any_is_idle() {
                requests_left -= 1;
                self.clients.invoke_next(&mut self.network);
                next_request = next_request.max(now - LAG)
                    + Distribution::Uniform.draw(mean_gap.unwrap_or(0), &mut gaps);
            }

            let next_change = changes.peek().map_or(end, |change| begin + change.0);
            let next_turn = if self.clients.any_is_idle() { next_request } else { end };
            self.step(end.min(next_change).min(next_turn), "no fault")?;
        }
    }

    /// Ends the current partition, if there is one, and begins another if there is a cut.
    fn change_network(&mut self, cut: Option<Cut>) {
        let now = self.network.now();
        if let (Some(_), Some(partition)) = (&self.network.cut, self.partitions.last_mut()) {
            partition.end = now;
            // The history of a log has no annotations.
            if self.settings.workload != Workload::Kafka {
                self.clients.recorder.fault(&partition.text, partition.start);
            }
        }

        let describe =
            |cut: &Cut| Partition { start: now, end: now, text: cut.describe(&self.settings.nodes) };
        self.partitions.extend(cut.as_ref().map(describe));
        self.network.cut = cut;
    }

    fn recover(&mut self) -> Result<(), Stop> {
        let until = self.network.now() + nanos(self.settings.recovery);
        while self.network.now() < until {
            self.step(until, "waiting for the nodes to recover")?;
        }
        Ok(())
    }

    fn await_replies(&mut self, activity: &str) -> Result<(), Stop> {
        while !self.clients.all_are_idle() {
            self.step(i64::MAX, activity)?;
        }
        Ok(())
    }

    /// Lets the network work, and gives the clients their replies.
    fn step(&mut self, until: i64, activity: &str) -> Result<(), Stop> {
        let is_tick = self.advance(until, activity)?;
        for message in std::mem::take(&mut self.network.inbox) {
            self.clients.receive(&message, &mut self.network);
        }
        if is_tick {
            self.clients.expire(self.network.now(), "timed out (--op-timeout)", &mut self.network);
        }
        Ok(())
    }

    /// Lets the network work, unless the test must stop. Returns whether a tick has passed.
    fn advance(&mut self, until: i64, activity: &str) -> Result<bool, Stop> {
        self.network.advance(until.min(self.next_tick))?;
        self.network.log.drain(..).for_each(|line| (self.observer)(Event::Log(&line)));

        let now = self.network.now();
        if now < self.next_tick {
            return Ok(false);
        }
        self.next_tick = now + TICK;

        let partition = self.network.cut.as_ref().and(self.partitions.last());
        let activity = partition.map_or(activity, |partition| &partition.text);
        let time_left =
            self.end.map_or(self.settings.duration, |end| Duration::from_nanos((end - now).max(0) as u64));
        (self.observer)(Event::Status(Status {
            activity,
            time_left,
            counts: self.clients.recorder.counts(),
        }));

        if self.interrupt.load(Ordering::Relaxed) {
            return Err(Stop::Interrupted);
        }
        self.network.watch()?;
        Ok(true)
    }
}
