//! `tribunal quorum`: checks a quorum configuration.
//!
//! Each flag sets a field of the configuration. So flags and files use the same words, and errors name the same fields. Flags
//! override the file.

use std::path::PathBuf;
use std::time::Duration;

use tribunal_formats::quorum_config::Value;
use tribunal_pipeline::quorum::{Request, evaluate, safe_sizes};
use tribunal_quorum::{Limits, QuorumError};

use super::Failure;
use crate::args::{Offered, OutputArgs};
use crate::console::{Console, Output, file};
use crate::inputs;
use crate::report::{Exit, Look, ReportFormat, quorum as report, quorum_page, sizes_page};
use crate::units;

mod flags;
mod zones;

// What shells offer.
const PROTOCOLS: &[&str] = &[
    "register",
    "flexible-paxos",
    "fast-paxos",
    "raft",
    "byzantine-dissemination",
    "byzantine-masking",
    "byzantine-opaque",
    "sloppy",
];
const OBJECTIVES: &[&str] = &["load", "network", "latency"];
const SHAPES: &[&str] = &[
    "majority",
    "rowa",
    "grid:",
    "cheung-grid:",
    "maekawa-grid:",
    "masking-grid:",
    "plane:",
    "paths:",
    "tree",
    "hierarchy:",
    "wall:",
    "wheel",
];

/// How results are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum QuorumFormat {
    /// For people.
    Human,
    /// One JSON object.
    Json,
    /// The same; a line for each configuration.
    Jsonl,
    /// A page with the quorums that miss each other, and the histories.
    Html,
}

// Check a quorum configuration: is it safe, what does it survive, what does it cost.
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = "Exit code: 0 safe, 1 unsafe or a requirement missed, 2 bad input, 3 undecided.")]
pub(crate) struct QuorumArgs {
    /// The configuration: TOML, JSON, or `-` for standard input. It describes quorums, or the settings of
    /// Cassandra, Kafka, MongoDB, etcd, ZooKeeper, Riak or Elasticsearch.
    config: Option<PathBuf>,
    /// The number of replicas, named n1, n2, ….
    #[arg(short, allow_hyphen_values = true)]
    n: Option<u64>,
    /// N_R: the votes of a read quorum, `majority` or `all`. Leave it out to get the least that is safe.
    #[arg(short, allow_hyphen_values = true, value_parser = flags::quorum_size)]
    r: Option<Value>,
    /// N_W: the same for a write quorum.
    #[arg(short, allow_hyphen_values = true, value_parser = flags::quorum_size)]
    w: Option<Value>,
    /// The votes of each replica, such as 2,1,1 (0: a weak representative).
    #[arg(long, value_delimiter = ',', allow_hyphen_values = true, value_parser = whole_votes)]
    votes: Vec<u64>,
    /// The read quorums as an expression, such as "a*b + c*d" or "majority(a, b, c)".
    #[arg(long, value_name = "EXPR")]
    reads: Option<String>,
    /// The write quorums as an expression; the dual of the reads by default.
    #[arg(long, value_name = "EXPR")]
    writes: Option<String>,
    /// Fast phase-2 quorums (Fast Paxos): their votes, or an expression.
    #[arg(long, value_name = "VOTES|EXPR")]
    fast: Option<String>,
    /// A named shape with its sizes: grid:3x4, tree (with -n), plane:3, paths:2, hierarchy:3^2, wall:1,2,3, majority, rowa, ….
    #[arg(long, value_name = "SHAPE[:SIZES]", value_parser = Offered(SHAPES), hide_possible_values = true)]
    shape: Option<String>,
    /// The rules: register, flexible-paxos, fast-paxos, raft, byzantine-dissemination, byzantine-masking,
    /// byzantine-opaque, sloppy.
    #[arg(long, value_parser = Offered(PROTOCOLS), hide_possible_values = true)]
    protocol: Option<String>,
    /// How many replicas may be Byzantine.
    #[arg(long, value_name = "F")]
    byzantine: Option<u64>,
    /// The fraction of reads, or a distribution such as 0.5=1,0.9=3.
    #[arg(long, value_name = "FRACTION")]
    read_fraction: Option<String>,
    /// What the strategy optimises: load, network or latency.
    #[arg(long, value_parser = Offered(OBJECTIVES), hide_possible_values = true)]
    objective: Option<String>,
    /// Contact enough replicas that any F of them may fail
    #[arg(long, value_name = "F")]
    resilient: Option<u64>,
    /// The failure probability of every replica that has none of its own.
    #[arg(long, value_name = "P")]
    fail_p: Option<f64>,
    /// Replicas known to be down.
    #[arg(long, value_delimiter = ',', value_name = "NAME,…")]
    down: Vec<String>,
    /// Compute the probability that a read misses all of the last K versions
    #[arg(long, value_delimiter = ',', value_name = "K,…", help_heading = "Staleness")]
    stale: Vec<u64>,
    /// Compute the probability of a non-monotonic read, given this many writes between a client's reads
    #[arg(long, value_name = "RATE", help_heading = "Staleness")]
    writes_per_read: Option<f64>,
    /// The delay of all messages, such as exponential:1, or of one (write, ack, read, response), such as
    /// write=exponential:0.1; also constant:MS, uniform:LOW:HIGH, pareto:LEAST:EXPONENT. Simulates how soon reads see a write.
    #[arg(long, value_name = "[MESSAGE=]DELAY", help_heading = "Staleness")]
    delay: Vec<String>,
    /// Milliseconds after a write at which freshness is estimated.
    #[arg(long, value_delimiter = ',', value_name = "MS,…", help_heading = "Staleness")]
    after_ms: Vec<f64>,
    /// How many writes and reads are simulated [default: 100000].
    #[arg(long, value_name = "N", help_heading = "Staleness")]
    trials: Option<u64>,
    /// The seed of the simulation: the same one gives the same numbers [default: 0].
    #[arg(long, value_name = "N", help_heading = "Staleness")]
    seed: Option<u64>,
    /// A condition to meet, such as write_resilience=1 or max_load=0.6.
    #[arg(long, value_delimiter = ',', value_name = "NAME=VALUE")]
    require: Vec<String>,
    /// Lists up to this many minimal quorums of reads and of writes.
    #[arg(long, value_name = "K", default_value_t = 0)]
    quorums: usize,
    /// When to give up, such as 30s or 500ms.
    #[arg(long, value_name = "TIME", default_value = "30s", value_parser = units::duration)]
    timeout: Duration,
    /// Also show the load, the strategy, all neighbouring configurations and all histories
    #[arg(long, help_heading = "Output")]
    all: bool,
    /// The format of the result [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_enum, value_name = "FORM", help_heading = "Output")]
    format: Option<QuorumFormat>,
    #[command(flatten)]
    output: OutputArgs,
}

/// Runs the subcommand.
pub(super) fn run(args: &QuorumArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    inputs::spare(args.config.as_slice(), &args.output)?;
    args.output.output.as_deref().map_or(Ok(()), file::check_report)?;

    let format = args.format.unwrap_or_else(|| format_of_file(&args.output, console));
    let shows_load = args.all || format != QuorumFormat::Human;
    let request = Request { timeout: args.timeout, quorums: args.quorums, shows_load };

    let usage = |error: QuorumError| Failure::Usage(error.to_string());
    let config = flags::read(args, &mut console.take_stdin()).map_err(usage)?;

    // A list of quorums needs one pair.
    if args.quorums == 0
        && let Some(sizes) = safe_sizes(&config, &Limits::within(args.timeout)).map_err(usage)?
    {
        return print_sizes(&sizes, format, args, console);
    }

    let progress = console.progress_of_steps(&args.output);
    let result = evaluate(&config, request, &|text, left| {
        let step = progress.step(format_args!("{text}"), None, left)?;
        Some(step)
    });
    drop(progress);

    let result = result.map_err(usage)?;
    zones::compare_spellings(&config, &result, request, console)?;

    let mut output = Output::open(&args.output, console)?;
    output.print(&match format {
        QuorumFormat::Human => report::human::render(&result, args.all, &Look::detect(output.terminal)),
        QuorumFormat::Json | QuorumFormat::Jsonl => format!("{}\n", report::json::object(&result)),
        QuorumFormat::Html => quorum_page(&result),
    })?;
    output.finish()?;
    Ok(result.exit())
}

fn print_sizes(
    sizes: &report::sizes::SafeSizes,
    format: QuorumFormat,
    args: &QuorumArgs,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let mut output = Output::open(&args.output, console)?;
    output.print(&match format {
        QuorumFormat::Human => sizes.human(&Look::detect(output.terminal)),
        QuorumFormat::Json | QuorumFormat::Jsonl => format!("{}\n", sizes.json()),
        QuorumFormat::Html => sizes_page(sizes),
    })?;
    output.finish()?;
    Ok(sizes.exit())
}

/// The format that the extension of the output file names.
fn format_of_file(output: &OutputArgs, console: &mut Console<'_>) -> QuorumFormat {
    match output.report_format(None) {
        ReportFormat::Human => QuorumFormat::Human,
        ReportFormat::Json | ReportFormat::Jsonl => QuorumFormat::Json,
        ReportFormat::Html => QuorumFormat::Html,
        _ => {
            console
                .warn("the file gets plain text; the other formats of `quorum` are .html, .json and .jsonl");
            QuorumFormat::Human
        }
    }
}

/// A replica's votes.
fn whole_votes(text: &str) -> Result<u64, String> {
    let votes = text.trim().parse();
    votes.map_err(|_| format!("votes are whole numbers from 0 to {}, such as 2,1,1", u64::MAX))
}
