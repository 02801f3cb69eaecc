//! The network between nodes, services and clients.
//!
//! A message between servers is due one latency after it was read from its node, so the time that it waits for this thread is not added.
//! A partition drops it if it separates two nodes at that moment. Messages of clients have no latency, and only nodes are ever separated.

mod edn;
pub(crate) mod journal;
pub(crate) mod message;
mod node;
mod services;

use crate::nemesis::Cut;
use crate::{Mistake, Settings, Store, Summary, Traffic, excerpt, nanos};
use fastrand::Rng;
use journal::Journal;
use message::{Address, Message, Names, Slip};
use node::{LINE_LIMIT, Node, Output};
use services::Services;
use std::collections::{BTreeMap, HashMap};
use std::io::Write;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

/// The most memory for messages that are in flight or unread, and the most for the services' data.
const MEMORY_LIMIT: usize = 128 << 20;

/// The memory of a message in flight, besides its body.
const OVERHEAD: usize = 160;

/// The number of reads from nodes that may wait for the network.
const BACKLOG: usize = 8;

/// How often a message is offered again to a node that is still starting.
const RETRY: i64 = 10_000_000;

/// A message is late if it is delivered this long after it was due.
const LATE: Duration = Duration::from_millis(20);

/// Why a test cannot go on, and the node that is the cause.
pub(crate) struct Breakdown {
    pub(crate) node: usize,
    pub(crate) text: String,
}

pub(crate) struct Network<'a> {
    settings: &'a Settings,
    store: &'a Store,
    pub(crate) names: Arc<Names>,
    begin: Instant,
    nodes: Vec<Node>,
    outputs: Receiver<(usize, Output)>,
    services: Services,
    journal: Journal,
    /// The messages in flight, by the time when they are due and their id.
    in_flight: BTreeMap<(i64, u64), Message>,
    bytes_in_flight: usize,
    /// Each link has its own latencies, so that the seed fixes them whatever happens on others.
    links: HashMap<(Address, Address), Rng>,
    /// The bytes that each node has sent.
    volumes: Vec<usize>,
    /// The number of clients that have ever had a name.
    clients: i64,
    traffic: Traffic,
    /// The number of messages that were late.
    late: u64,
    mistakes: BTreeMap<Slip, Mistake>,
    pub(crate) cut: Option<Cut>,
    /// The messages that have reached clients.
    pub(crate) inbox: Vec<Message>,
    /// The lines to log.
    pub(crate) log: Vec<String>,
}

impl<'a> Network<'a> {
    /// Starts the nodes. Times count from `begin`.
    pub(crate) fn start(settings: &'a Settings, store: &'a Store, begin: Instant) -> Result<Self, String> {
        let names = Arc::new(Names::new(&settings.nodes));
        let (sender, outputs) = sync_channel(BACKLOG);
        let start = |place| Node::start(place, settings, store, &names, begin, &sender);
        let nodes = (0..settings.nodes.len()).map(start).collect::<Result<Vec<_>, _>>()?;

        Ok(Self {
            settings,
            store,
            names,
            begin,
            volumes: vec![0; nodes.len()],
            nodes,
            outputs,
            services: Services::new(settings.random("services")),
            journal: Journal::create(store)?,
            in_flight: BTreeMap::new(),
            bytes_in_flight: 0,
            links: HashMap::new(),
            clients: 0,
            traffic: Traffic::default(),
            late: 0,
            mistakes: BTreeMap::new(),
            cut: None,
            inbox: Vec::new(),
            log: Vec::new(),
        })
    }

    pub(crate) fn now(&self) -> i64 {
        nanos(self.begin.elapsed())
    }

    /// The number of a new client.
    pub(crate) fn new_client(&mut self) -> i64 {
        self.clients += 1;
        self.clients - 1
    }

    /// Sends a client's request.
    pub(crate) fn request(&mut self, client: i64, node: usize, body: String) {
        self.send(Message {
            src: Address::Client(client),
            dest: Address::Node(node),
            body,
            sent: self.now(),
        });
    }

    /// Waits until a node writes or a message is due, but no longer than `until`, and routes what there is.
    pub(crate) fn advance(&mut self, until: i64) -> Result<(), Breakdown> {
        self.nodes.iter_mut().for_each(Node::flush);
        let wake = self.in_flight.first_key_value().map_or(until, |(&(due, _), _)| due.min(until));
        let wait = Duration::from_nanos((wake - self.now()).max(0) as u64);
        if let Ok((node, output)) = self.outputs.recv_timeout(wait) {
            self.take(node, output)?;
        }

        let now = self.now();
        while let Some(first) = self.in_flight.first_entry().filter(|first| first.key().0 <= now) {
            let ((due, id), message) = first.remove_entry();
            self.bytes_in_flight -= OVERHEAD + message.body.len();
            self.deliver(id, due, message);
            self.check_memory()?;
        }
        self.nodes.iter_mut().for_each(Node::flush);
        Ok(())
    }

    fn take(&mut self, node: usize, output: Output) -> Result<(), Breakdown> {
        match output {
            Output::Lines(lines) => {
                for line in lines {
                    match line.and_then(|message| self.with_known_clients(message)) {
                        Ok(message) => {
                            self.volumes[node] += OVERHEAD + message.body.len();
                            self.send(message);
                        }
                        Err((slip, text)) => self.blame(Address::Node(node), slip, &text),
                    }
                    // A short request to a service may have a long reply.
                    self.check_memory()?;
                }
            }
            Output::EndlessLine => {
                let what = format!(
                    "wrote a line of over {} MiB, which is the limit; end each message with a newline",
                    LINE_LIMIT >> 20
                );
                return Err(self.breakdown(node, &what));
            }
            Output::Stderr(text) => {
                self.log.extend(text.lines().map(|line| format!("{}: {line}", self.names.nodes[node])));
            }
        }
        Ok(())
    }

    fn with_known_clients(&self, message: Message) -> Result<Message, (Slip, String)> {
        for (field, address) in [("src", message.src), ("dest", message.dest)] {
            if matches!(address, Address::Client(number) if number >= self.clients) {
                return Err(self.names.unknown(field, &self.names.of(address).to_string(), &message.body));
            }
        }
        Ok(message)
    }

    fn send(&mut self, message: Message) {
        let id = self.traffic.all;
        let link = (message.src, message.dest);
        let is_between_servers = !matches!(link, (Address::Client(_), _) | (_, Address::Client(_)));
        self.traffic.all += 1;
        self.traffic.servers += u64::from(is_between_servers);
        if self.settings.logging.sends {
            self.log_message("send", &message);
        }

        if !is_between_servers || self.settings.latency.is_zero() {
            return self.deliver(id, message.sent, message);
        }
        let random = self.links.entry(link).or_insert_with(|| self.settings.random(&format!("{link:?}")));
        let due = message.sent + self.settings.distribution.draw(nanos(self.settings.latency), random);
        self.delay(id, due, message);
    }

    fn delay(&mut self, id: u64, due: i64, message: Message) {
        self.bytes_in_flight += OVERHEAD + message.body.len();
        self.in_flight.insert((due, id), message);
    }

    fn deliver(&mut self, id: u64, due: i64, message: Message) {
        if let (Some(cut), Address::Node(src), Address::Node(dest)) = (&self.cut, message.src, message.dest)
            && cut.separates(src, dest)
        {
            self.traffic.lost += 1;
            return self.journal.add(&message, None, &self.names);
        }

        // A node with a thread for each message could handle this one before its `init`, only because it started slowly. It is
        // not held for ever, because a node may wait for its peers before it answers.
        let now = self.now();
        if let (Address::Node(_), Address::Node(dest)) = (message.src, message.dest)
            && self.volumes[dest] == 0
            && now < nanos(self.settings.start_timeout) / 2
        {
            return self.delay(id, (now / RETRY + 1) * RETRY, message);
        }

        self.late += u64::from(now - due > nanos(LATE));
        self.journal.add(&message, Some(now), &self.names);
        if self.settings.logging.deliveries {
            self.log_message("recv", &message);
        }

        match message.dest {
            Address::Client(_) => self.inbox.push(message),
            Address::Node(node) => {
                let (src, dest, body) =
                    (self.names.of(message.src), self.names.of(message.dest), &message.body);
                _ = writeln!(
                    self.nodes[node].outbox,
                    r#"{{"id":{id},"src":"{src}","dest":"{dest}","body":{body}}}"#
                );
            }
            Address::Service(service) => match self.services.handle(service, message.src, &message.body) {
                Ok(body) => self.send(Message { src: message.dest, dest: message.src, body, sent: now }),
                Err(why) => {
                    let text = format!(
                        "sent {} to {}, which does not reply: {}",
                        excerpt(&message.body),
                        service.name(),
                        excerpt(&why)
                    );
                    self.blame(message.src, Slip::ServiceRequest, &text);
                }
            },
        }
    }

    fn log_message(&mut self, event: &str, message: &Message) {
        let Message { src, dest, body, .. } = message;
        self.log.push(format!("{event} {} -> {} {body}", self.names.of(*src), self.names.of(*dest)));
    }

    /// Notes a mistake. `what` is the predicate of a sentence about its author.
    pub(crate) fn blame(&mut self, author: Address, slip: Slip, what: &str) {
        let first = || Mistake {
            text: format!("{} {what}", self.names.of(author)),
            times: 0,
            is_grave: matches!(slip, Slip::StrayOutput | Slip::Envelope | Slip::UnknownAddress),
        };
        self.mistakes.entry(slip).or_insert_with(first).times += 1;
    }

    /// Fails if a node has ended.
    pub(crate) fn watch(&mut self) -> Result<(), Breakdown> {
        let ended = self.nodes.iter_mut().enumerate().find_map(|(place, node)| Some((place, node.exit()?)));
        let Some((node, status)) = ended else { return Ok(()) };

        let what = if status.success() { "exited, but a node must run until it is ended" } else { "crashed" };
        Err(self.breakdown(node, &format!("{what} ({status})")))
    }

    fn check_memory(&self) -> Result<(), Breakdown> {
        let waiting = |node: &Node| node.unread() + node.outbox.len();
        let unread: usize = self.nodes.iter().map(waiting).sum();
        if (unread + self.bytes_in_flight).max(self.services.bytes) <= MEMORY_LIMIT {
            return Ok(());
        }

        let most = |amount: &dyn Fn(usize) -> usize| {
            (0..self.nodes.len()).max_by_key(|&node| amount(node)).unwrap_or(0)
        };
        let (loudest, slowest) = (most(&|node| self.volumes[node]), most(&|node| waiting(&self.nodes[node])));
        let limit = format!("the limit of {} MiB", MEMORY_LIMIT >> 20);

        Err(if self.services.bytes > MEMORY_LIMIT {
            self.breakdown(loudest, &format!("floods the services: their data has reached {limit}"))
        } else if self.bytes_in_flight > unread {
            self.breakdown(
                loudest,
                &format!("floods the network: the messages in flight have reached {limit}"),
            )
        } else {
            let loudest = &self.names.nodes[loudest];
            let what = format!(
                "does not read its standard input as fast as messages come: the unread ones have reached {limit}, and {loudest} has sent the most"
            );
            self.breakdown(slowest, &what)
        })
    }

    /// Whether a node has written part of a line, but not its end.
    pub(crate) fn is_in_line(&self, node: usize) -> bool {
        self.nodes[node].is_in_line()
    }

    /// `what` is the predicate of a sentence about the node.
    pub(crate) fn breakdown(&self, node: usize, what: &str) -> Breakdown {
        Breakdown {
            node,
            text: format!("{} {what}. {}", self.names.nodes[node], self.nodes[node].last_words()),
        }
    }

    /// Ends the nodes, and adds what the network knows to the summary.
    pub(crate) fn end(self, summary: &mut Summary) {
        summary.end = self.now();
        summary.traffic = self.traffic;
        summary.mistakes = self.mistakes.into_values().collect();

        if self.late >= 10 && self.late * 20 > self.traffic.all {
            summary.warnings.push(format!(
                "{} % of the messages were over {} ms late, so latencies are too high; the machine was too busy",
                self.late * 100 / self.traffic.all,
                LATE.as_millis()
            ));
        }

        // No thread may wait for room in the channel.
        drop(self.outputs);
        summary.warnings.extend(node::end(self.nodes));
        let journal = self.store.journal();
        summary
            .warnings
            .extend(self.journal.log.gap.map(|why| format!("{} is cut off: {why}", journal.display())));
    }
}
