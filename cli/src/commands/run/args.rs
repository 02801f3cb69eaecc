//! The options of `run`.

use crate::args::{LimitArgs, UnknownArg, WarningArgs, model_parser};
use crate::commands::check::ResultArgs;
use crate::units;
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tribunal_checker::model::Model;
use tribunal_drivers::Isolation;
use tribunal_drivers::sql::Dialect;
use tribunal_runner::Workload;
use tribunal_runner::adapter::Mode;
use tribunal_runner::faults::Fault;
use tribunal_scenarios::form_names;

const EXAMPLES: &str = "\
Examples:
  tribunal run sqlite:test.db
  tribunal run postgres://localhost/test --isolation repeatable-read
  tribunal run redis://127.0.0.1:7000 --start 'redis-server --port 7000' --fault kill,pause -m linearizable
  tribunal run mysql://root@localhost/test --workload scenarios -m snapshot-isolation
  tribunal run --workload queue -- python3 adapter.py";

/// The longest duration. Times are added to the clock, which must not overflow.
pub(super) const LONGEST: Duration = Duration::from_secs(365 * 24 * 3600);

/// The largest value. A list of a key has dozens, and each client holds several lists.
const LARGEST: usize = 16 << 20;

const ALL_FORMS: &str = "all";

const SCENARIOS: &str = "scenarios";

/// The value of `--workload`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Task {
    Load(Workload),
    Scenarios,
}

// The arguments of `run`.
#[derive(Args, Debug)]
#[command(after_help = EXAMPLES, mut_arg("timeout", |timeout| timeout.help("Time for checking each model [default: the duration, at least 10s]")))]
pub(crate) struct RunArgs {
    /// The store: postgres://, mysql://, sqlite:FILE, redis://, etcd:// or s3://. Clients are spread over several URLs
    #[arg(value_name = "URL")]
    pub(super) urls: Vec<String>,

    /// For any other store: a program that reads requests and prints replies, one JSON object a line
    #[arg(last = true, value_name = "ADAPTER")]
    pub(super) adapter: Vec<OsString>,

    /// Exit with 1 if one of these models is violated [default: name the strongest that hold]
    #[arg(
        short, long = "model", value_name = "MODEL", value_delimiter = ',', value_parser = model_parser(),
        hide_possible_values = true
    )]
    pub(super) models: Vec<Model>,

    /// Which operations [default: list-append for SQL, conditional-write for S3, else register]
    #[arg(long, value_name = "NAME", value_parser = task())]
    pub(super) workload: Option<Task>,

    /// The isolation level to ask the store for [default: the store's]
    #[arg(long, value_name = "LEVEL", value_parser = named(Isolation::ALL, Isolation::name), ignore_case = true)]
    pub(super) isolation: Option<Isolation>,

    /// Concurrent clients, or scenarios
    #[arg(long, value_name = "N", default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub(super) clients: u16,

    /// How long the clients run [default: 5s, and 5s more for each kind of fault]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(super) duration: Option<Duration>,

    /// Keys in use at a time; fewer give more conflicts [default: varies from 2 to 10]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub(super) keys: Option<u16>,

    /// Write strings of this size, such as 8KiB, and check every byte that comes back [default: integers]
    #[arg(long, value_name = "SIZE", value_parser = value_size)]
    pub(super) value_size: Option<usize>,

    /// Also delete keys, in the workloads register, conditional-write and watch
    #[arg(long)]
    pub(super) deletes: bool,

    /// The adapter takes each new key for a bank with the opening balances. Many short banks are quick to check
    #[arg(long)]
    pub(super) many_banks: bool,

    /// The most operations a second [default: no limit]
    #[arg(long, value_name = "N")]
    pub(super) rate: Option<NonZeroU32>,

    /// Decides the sequences of operations and faults [default: random]
    #[arg(long, value_name = "N")]
    pub(super) seed: Option<u64>,

    /// After this time the outcome of an operation is unknown
    #[arg(long, value_name = "TIME", default_value = "1s", value_parser = duration)]
    pub(super) op_timeout: Duration,

    /// How long servers, replicas and adapters may take to become ready. With it or --start, their errors are waited out [default: 20s; 60s with --start]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(super) start_timeout: Option<Duration>,

    /// For eventual: how long the final reads are repeated while they disagree [default: 10s]
    #[arg(long, value_name = "TIME", value_parser = settle)]
    pub(super) settle: Option<Duration>,

    /// Send read-only operations to this replica; may be repeated
    #[arg(long, value_name = "URL")]
    pub(super) read_url: Vec<String>,

    /// A statement for each new connection, such as 'SET synchronous_commit = off'; may be repeated
    #[arg(long, value_name = "SQL")]
    pub(super) init_sql: Vec<String>,

    /// Where the history goes [default: a new file in the working directory]
    #[arg(long, value_name = "FILE")]
    pub(super) history: Option<PathBuf>,

    /// A shell command that runs once before the clients start
    #[arg(long, value_name = "COMMAND")]
    pub(super) setup: Option<String>,

    /// A shell command that runs once after they have ended, however the run ends
    #[arg(long, value_name = "COMMAND")]
    pub(super) teardown: Option<String>,

    /// Leave the run's table, keys and folders, and skip --teardown
    #[arg(long)]
    pub(super) keep: bool,

    /// The SQL forms of scenarios, rw-register or list-append, separated by commas [default: all for scenarios, else read and upsert]
    #[arg(
        long, value_name = "FORM", value_delimiter = ',', help_heading = "Scenarios",
        value_parser = PossibleValuesParser::new([ALL_FORMS].into_iter().chain(form_names()))
    )]
    pub(super) forms: Vec<String>,

    /// Run a script of SQL as it stands, ten times, and check its results
    #[arg(long, value_name = "FILE", help_heading = "Scenarios")]
    pub(super) replay: Option<PathBuf>,

    /// A folder with the saved scripts of known bugs; only failures of another kind fail the run
    #[arg(long, value_name = "FOLDER", conflicts_with = "replay", help_heading = "Scenarios")]
    pub(super) known: Option<PathBuf>,

    /// Stop after this many scenarios or replays; then there is no default duration
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..), help_heading = "Scenarios")]
    pub(super) scenarios: Option<u64>,

    /// Run the transactions of each scenario one after another, so that concurrency cannot cause a failure
    #[arg(long, help_heading = "Scenarios")]
    pub(super) serial: bool,

    /// client: a process for each client; shared: one for all, with `id` and `client` in each line; sql: one that gets SQL statements [default: client]
    #[arg(long = "adapter", value_name = "MODE", value_parser = named(Mode::ALL, Mode::name), help_heading = "Adapters")]
    pub(super) adapter_mode: Option<Mode>,

    /// The SQL that --adapter sql gets
    #[arg(long, value_name = "NAME", value_parser = named(Dialect::ALL, |dialect| dialect.name), help_heading = "Adapters")]
    pub(super) dialect: Option<&'static Dialect>,

    /// What an adapter finds in TRIBUNAL_NODE; repeat it to spread the clients over several
    #[arg(long, value_name = "NODE", help_heading = "Adapters")]
    pub(super) node: Vec<String>,

    /// Go on even if an adapter returns a wrong result to a client that runs alone
    #[arg(long, help_heading = "Adapters")]
    pub(super) skip_warm_up: bool,

    /// A shell command that runs a server in the foreground; repeat it for a cluster
    #[arg(long, value_name = "COMMAND", help_heading = "Faults")]
    pub(super) start: Vec<String>,

    /// Faults, separated by commas. cut, delay and partition act on a relay before each URL; isolate, split, bridge and one-way between servers, which listen on $TRIBUNAL_ADDRESS; the others on the servers of --start, or else on the adapter
    #[arg(
        long, value_name = "KIND", value_delimiter = ',', value_parser = named(Fault::NAMED, Fault::name),
        help_heading = "Faults"
    )]
    pub(super) fault: Vec<Fault>,

    /// Let faults of different kinds overlap
    #[arg(long, help_heading = "Faults")]
    pub(super) overlap: bool,

    /// The number of servers whose files corrupt and truncate may damage [default: a minority]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..), help_heading = "Faults")]
    pub(super) max_damaged: Option<u16>,

    /// A shell command that breaks the system
    #[arg(long, value_name = "COMMAND", requires = "heal_command", help_heading = "Faults")]
    pub(super) fault_command: Option<String>,

    /// The shell command that undoes it
    #[arg(long, value_name = "COMMAND", requires = "fault_command", help_heading = "Faults")]
    pub(super) heal_command: Option<String>,

    /// The average length of a fault, and of the time between two [default: 1.5s, less in a short run]
    #[arg(long, value_name = "TIME", value_parser = duration, help_heading = "Faults")]
    pub(super) fault_interval: Option<Duration>,

    /// What an unknown verdict means for the exit code: 3, or a warning
    #[arg(long, value_name = "MEANING", default_value = "fail", help_heading = "Limits")]
    pub(super) unknown: UnknownArg,

    /// Exit with 4 if the history has fewer operations than this
    #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true, help_heading = "Limits")]
    pub(super) require_ops: usize,

    #[command(flatten)]
    pub(super) warnings: WarningArgs,

    #[command(flatten)]
    pub(super) limits: LimitArgs,

    #[command(flatten)]
    pub(super) results: ResultArgs,
}

impl RunArgs {
    pub(super) fn runs_scenarios(&self) -> bool {
        self.workload == Some(Task::Scenarios) || self.replay.is_some()
    }

    /// The files, the folders and the program that the options name. Messages show them.
    pub(super) fn paths(&self) -> impl Iterator<Item = &Path> {
        let own = [&self.history, &self.replay, &self.known].into_iter().flatten().map(PathBuf::as_path);
        let program = self.adapter.first().map(Path::new);
        own.chain(program).chain(self.results.files()).chain(self.results.certificate_folder())
    }

    /// The name of the workload. `load` is the one that runs unless scenarios do.
    pub(super) fn workload_name(&self, load: Workload) -> &'static str {
        if self.runs_scenarios() { SCENARIOS } else { load.name() }
    }

    /// The forms of `--forms`, if it is given.
    pub(super) fn chosen_forms(&self) -> Option<Vec<&'static str>> {
        let is_chosen = |name: &&str| self.forms.iter().any(|chosen| chosen == name || chosen == ALL_FORMS);
        (!self.forms.is_empty()).then(|| form_names().into_iter().filter(is_chosen).collect())
    }
}

fn task() -> impl TypedValueParser<Value = Task> {
    let names = Workload::ALL.iter().map(|workload| workload.name()).chain([SCENARIOS]);
    PossibleValuesParser::new(names).map(|name| {
        let load = Workload::ALL.iter().find(|workload| workload.name() == name);
        load.copied().map_or(Task::Scenarios, Task::Load)
    })
}

/// One of `all`, by its name.
fn named<T: Copy + Send + Sync + 'static>(
    all: &'static [T],
    name: fn(T) -> &'static str,
) -> impl TypedValueParser<Value = T> {
    let find = move |text: String| {
        all.iter().copied().find(|&one| name(one).eq_ignore_ascii_case(&text)).ok_or("unknown")
    };
    PossibleValuesParser::new(all.iter().map(|&one| name(one))).try_map(find)
}

fn duration(text: &str) -> Result<Duration, String> {
    Some(units::duration(text)?)
        .filter(|&duration| duration <= LONGEST)
        .ok_or_else(|| "the limit is a year".into())
}

fn settle(text: &str) -> Result<Duration, String> {
    if matches!(text, "0" | "0s") { Ok(Duration::ZERO) } else { duration(text) }
}

fn value_size(text: &str) -> Result<usize, String> {
    let size = usize::try_from(units::bytes(text)?).ok();
    size.filter(|&size| size <= LARGEST).ok_or_else(|| "the limit is 16MiB".into())
}
