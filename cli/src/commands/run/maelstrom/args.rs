//! The options of `maelstrom test`: Maelstrom's, with its meanings and defaults, and a few of our own.

use crate::args::{LimitArgs, WarningArgs, model_parser};
use crate::report::CheckStatus;
use crate::units;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::num::{NonZeroU16, NonZeroU32};
use std::path::PathBuf;
use std::time::Duration;
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_maelstrom::{Distribution, Gates, Logging, Settings, Topology, Workload, check_names};
use tribunal_pipeline::{Pipeline, Question};

const MOST_CLIENTS: usize = 4_096;

// The arguments of `maelstrom`.
#[derive(Args, Debug)]
pub(crate) struct MaelstromArgs {
    #[command(subcommand)]
    pub(super) action: Action,
}

#[derive(Subcommand, Debug)]
pub(super) enum Action {
    /// Run a program as the nodes of a cluster, and check what their clients see
    #[command(args_override_self = true)]
    Test(Box<TestArgs>),
    #[command(hide = true)]
    Serve,
}

// The arguments of `maelstrom test`.
#[derive(Args, Debug)]
#[command(mut_arg("timeout", |timeout| timeout.help("Time for checking each model [default: 60s]")))]
pub(super) struct TestArgs {
    /// Arguments for the program; put `--` before any that begins with a dash
    #[arg(value_name = "ARGUMENT")]
    arguments: Vec<OsString>,

    /// The path of the program that each node runs
    #[arg(long, value_name = "FILE")]
    bin: PathBuf,

    /// What clients ask for
    #[arg(short, long, value_name = "NAME", default_value = "lin-kv", value_parser = named(Workload::NAMED))]
    workload: Workload,

    /// The number of nodes, called n0, n1, ... It overrides their names [default: n1 to n5]
    #[arg(long, value_name = "N")]
    node_count: Option<NonZeroU16>,

    /// The names of the nodes, separated by commas; may be repeated
    #[arg(short, long, visible_alias = "node", value_name = "NAMES", value_delimiter = ',')]
    nodes: Vec<String>,

    /// A file with the name of a node on each line
    #[arg(long, value_name = "FILE")]
    nodes_file: Option<PathBuf>,

    /// The number of clients; `2n` is two for each node
    #[arg(long, value_name = "N", default_value = "1n")]
    concurrency: String,

    /// How long clients make requests
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = units::duration)]
    time_limit: Duration,

    /// Repeat the test until it fails, at most this often
    #[arg(long, value_name = "N", default_value = "1")]
    pub(super) test_count: NonZeroU32,

    /// The mean number of requests a second, of all clients together
    #[arg(long, value_name = "RATE", default_value = "5", value_parser = amount)]
    rate: f64,

    /// The seed of the requests, their times, the partitions and the latencies [default: random]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,

    /// The mean latency of messages between nodes and services
    #[arg(long, value_name = "MILLIS", default_value = "0", value_parser = amount, help_heading = "Network")]
    latency: f64,

    /// How latencies vary
    #[arg(long, value_name = "NAME", default_value = "constant", value_parser = named(Distribution::NAMED), help_heading = "Network")]
    latency_dist: Distribution,

    /// The faults to inject
    #[arg(long, value_name = "FAULTS", value_delimiter = ',', value_parser = ["partition"], help_heading = "Network")]
    nemesis: Vec<String>,

    /// The mean length of a partition, and of the time between two
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = units::duration, help_heading = "Network")]
    nemesis_interval: Duration,

    /// broadcast: the neighbours that nodes are offered
    #[arg(long, value_name = "NAME", default_value = "grid", value_parser = named(Topology::NAMED), help_heading = "Network")]
    topology: Topology,

    /// Transactions: the isolation levels to check, separated by commas
    #[arg(
        long, value_name = "MODELS", value_delimiter = ',', default_value = "strict-serializable", value_parser = model_parser(),
        hide_possible_values = true, help_heading = "Workloads"
    )]
    consistency_models: Vec<Model>,

    /// Transactions and kafka: the number of keys in use at a time
    #[arg(long, value_name = "N", default_value = "10", help_heading = "Workloads")]
    key_count: NonZeroU16,

    /// The most steps in a transaction
    #[arg(long, value_name = "N", default_value = "4", help_heading = "Workloads")]
    max_txn_length: NonZeroU16,

    /// Transactions and kafka: the number of writes after which a key is retired
    #[arg(long, value_name = "N", default_value = "16", help_heading = "Workloads")]
    max_writes_per_key: NonZeroU32,

    /// The wait before the final reads, and how long final polls are repeated
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = units::duration, help_heading = "Workloads")]
    recovery_time: Duration,

    /// How long a client waits for a reply [default: 5; for lin-kv ten latencies, and at least 1]
    #[arg(long, value_name = "SECONDS", value_parser = units::duration, help_heading = "Workloads")]
    op_timeout: Option<Duration>,

    /// How long a node may take to answer `init`
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = units::duration, help_heading = "Workloads")]
    start_timeout: Duration,

    /// The least fraction of operations that must succeed: from 0 to 1, or `total`
    #[arg(long, value_name = "FRACTION", value_parser = availability, help_heading = "Gates")]
    availability: Option<f64>,

    /// The most messages between servers for each operation
    #[arg(long, value_name = "N", value_parser = amount, help_heading = "Gates")]
    max_msgs_per_op: Option<f64>,

    /// broadcast and g-set: the highest median of the stable latencies
    #[arg(long, value_name = "MILLIS", value_parser = amount, help_heading = "Gates")]
    max_median_stable_latency: Option<f64>,

    /// broadcast and g-set: the highest stable latency
    #[arg(long, value_name = "MILLIS", value_parser = amount, help_heading = "Gates")]
    max_stable_latency: Option<f64>,

    /// The folder that gets a folder for each test
    #[arg(long, value_name = "FOLDER", default_value = "store", help_heading = "Output")]
    pub(super) store: PathBuf,

    /// Print the nodes' standard error
    #[arg(long, help_heading = "Output")]
    log_stderr: bool,

    /// Print each message when it is sent
    #[arg(long, help_heading = "Output")]
    log_net_send: bool,

    /// Print each message when it is delivered
    #[arg(long, help_heading = "Output")]
    log_net_recv: bool,

    #[command(flatten)]
    pub(super) warnings: WarningArgs,

    #[command(flatten)]
    pub(super) limits: LimitArgs,
}

impl TestArgs {
    pub(super) fn settings(&self) -> Result<Settings, String> {
        let nodes = self.node_names()?;
        check_names(&nodes)?;
        if self.workload.has_transactions() {
            self.try_models()?;
        }
        if !self.workload.is_set() && self.max_median_stable_latency.or(self.max_stable_latency).is_some() {
            return Err("only broadcast and g-set have stable latencies to limit".into());
        }
        if self.nemesis_interval < Duration::from_millis(1) {
            return Err("--nemesis-interval must be at least 0.001".into());
        }

        let latency = Duration::from_secs_f64(self.latency / 1e3);
        let timeout = match self.workload {
            Workload::LinKv => Duration::from_secs(1).max(latency * 10),
            _ => Duration::from_secs(5),
        };
        Ok(Settings {
            workload: self.workload,
            program: self.program()?,
            arguments: self.arguments.clone(),
            clients: self.clients(nodes.len())?,
            nodes,
            duration: self.time_limit,
            rate: self.rate,
            latency,
            distribution: self.latency_dist,
            partitions: (!self.nemesis.is_empty()).then_some(self.nemesis_interval),
            topology: self.topology,
            keys: self.key_count.get().into(),
            steps: self.max_txn_length.get().into(),
            writes_per_key: self.max_writes_per_key.get() as usize,
            timeout: self.op_timeout.unwrap_or(timeout),
            start_timeout: self.start_timeout,
            recovery: self.recovery_time,
            seed: self.seed.unwrap_or_else(|| RandomState::new().hash_one(0) >> 32),
            logging: Logging {
                stderr: self.log_stderr,
                sends: self.log_net_send,
                deliveries: self.log_net_recv,
            },
        })
    }

    /// Tries the models on transactions of the workload's shape, so that none is refused only after the run.
    fn try_models(&self) -> Result<(), String> {
        let update = if self.workload == Workload::TxnListAppend { "append" } else { "w" };
        let transaction = |process: u8| {
            let steps: Vec<Value> =
                (0..self.max_txn_length.get().min(2)).map(|key| json!([update, key, process])).collect();
            json!({"process": process, "f": "txn", "value": steps, "start": 0, "end": 1})
        };
        let sample = format!(
            "{}\n{}\n{}\n",
            json!({"tribunal": 1, "spec": self.workload.spec()}),
            transaction(1),
            transaction(2)
        );

        let reports = Pipeline::new(Question::of_models(&self.models())).bytes(
            sample.as_bytes(),
            "",
            &Limits::default(),
        );
        let mut results = reports.iter().flat_map(|report| &report.results);
        match results.find(|result| !matches!(result.status, CheckStatus::Consistent(_))) {
            Some(result) => Err(format!(
                "--consistency-models {} does not apply to transactions; name an isolation level, such as transactional-causal or serializable",
                result.model
            )),
            None => Ok(()),
        }
    }

    /// Nodes run in another folder, so the path must be absolute.
    fn program(&self) -> Result<PathBuf, String> {
        let shown = self.bin.display();
        match self.bin.canonicalize() {
            Ok(path) if path.is_file() => Ok(path),
            Ok(_) => Err(format!("--bin {shown} is no file")),
            Err(error) => Err(format!(
                "--bin {shown}: {error}; it takes the path of a program, and does not search PATH"
            )),
        }
    }

    fn node_names(&self) -> Result<Vec<String>, String> {
        if let Some(count) = self.node_count {
            return Ok((0..count.get()).map(|node| format!("n{node}")).collect());
        }
        if self.nodes.is_empty() && self.nodes_file.is_none() {
            return Ok((1..=5).map(|node| format!("n{node}")).collect());
        }

        let read = |path: &PathBuf| {
            tribunal_formats::read_text(path)
                .map_err(|error| format!("cannot read {}: {error}", path.display()))
        };
        let file = self.nodes_file.as_ref().map(read).transpose()?.unwrap_or_default();
        let listed = file.lines().filter(|line| !line.trim().is_empty());
        Ok(listed.chain(self.nodes.iter().map(String::as_str)).map(|name| name.trim().to_owned()).collect())
    }

    fn clients(&self, nodes: usize) -> Result<usize, String> {
        let (number, factor) =
            self.concurrency.strip_suffix('n').map_or((&*self.concurrency, 1), |number| (number, nodes));
        let clients = number.parse::<usize>().ok().and_then(|number| number.checked_mul(factor));
        clients.filter(|clients| (1..=MOST_CLIENTS).contains(clients)).ok_or_else(|| {
            format!(
                "--concurrency {}: expected 1 to {MOST_CLIENTS} clients, as a number or such as 2n",
                self.concurrency
            )
        })
    }

    /// What probably does not do what the user meant.
    pub(super) fn warnings(&self, settings: &Settings) -> Vec<String> {
        let words = self.arguments.iter().map(|argument| argument.to_string_lossy());
        let is_dash = |c: char| ('\u{2010}'..='\u{2015}').contains(&c) || c == '\u{2212}';
        let mistyped = words.filter(|word| word.starts_with(is_dash)).map(|word| {
            let name = word.trim_start_matches(|c| c == '-' || is_dash(c));
            format!("`{word}` begins with a typographic dash, so it is no option and goes to the nodes; did you mean --{name}?")
        });

        let is_alone = settings.partitions.is_some() && settings.nodes.len() == 1;
        mistyped
            .chain(is_alone.then(|| "one node cannot be partitioned, so --nemesis does nothing".into()))
            .collect()
    }

    /// The models that the history is checked against.
    pub(super) fn models(&self) -> Vec<Model> {
        match self.workload {
            workload if workload.has_transactions() => {
                self.consistency_models.iter().copied().map(as_in_elle).collect()
            }
            workload if workload.converges() => vec![Model::Eventual],
            _ => vec![Model::Linearizable],
        }
    }

    pub(super) fn gates(&self) -> Gates {
        Gates {
            availability: self.availability,
            messages_per_operation: self.max_msgs_per_op,
            median_latency: self.max_median_stable_latency,
            latency: self.max_stable_latency,
        }
    }

    /// What the history says about the test. The program's arguments are left out, because they may hold secrets.
    pub(super) fn header(&self, settings: &Settings) -> Value {
        json!({
            "version": env!("CARGO_PKG_VERSION"),
            "adapter": self.bin.to_string_lossy(),
            "workload": self.workload.name(),
            "clients": settings.clients,
            "rate": self.rate,
            "seed": settings.seed,
            "duration": self.time_limit.as_secs_f64(),
            "op_timeout": settings.timeout.as_secs_f64(),
            "latency": settings.latency.as_secs_f64(),
            "faults": self.nemesis,
        })
    }
}

/// Elle has this name for a level, and tribunal for a property of schedules.
fn as_in_elle(model: Model) -> Model {
    let serializable = Model::Isolation(Level::new(Isolation::Serializable, Strength::Free));
    if Model::from_name("conflict-serializable") == Some(model) { serializable } else { model }
}

fn named<T: Copy + Send + Sync>(all: &'static [(&'static str, T)]) -> impl TypedValueParser<Value = T> {
    let value =
        move |name: String| all.iter().find(|named| named.0 == name).expect("only these names pass").1;
    PossibleValuesParser::new(all.iter().map(|named| named.0)).map(value)
}

fn amount(text: &str) -> Result<f64, &'static str> {
    text.parse()
        .ok()
        .filter(|amount| (0.0..=1e9).contains(amount))
        .map(f64::abs)
        .ok_or("expected a number from 0 to 1000000000")
}

fn availability(text: &str) -> Result<f64, &'static str> {
    let fraction = if text == "total" { Some(1.0) } else { text.parse().ok() };
    fraction
        .filter(|fraction| (0.0..=1.0).contains(fraction))
        .ok_or("expected `total`, or a number from 0 to 1")
}
