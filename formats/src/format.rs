//! The formats by name, and the options of reading.

use crate::error::FormatError;
use crate::mapping::{Mapping, REQUEST, declares};
use crate::survey::Survey;
use std::fmt;
use std::num::NonZero;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use tribunal_history::history::{Datum, EventOrder as By};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Definition;

/// A history format.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Format {
    /// JSON Lines, one operation (or event) a line: tribunal's own.
    Native,
    /// The notation of books and papers: `P1: W(x)a R(x)a`.
    Notation,
    /// Jepsen's and Knossos's EDN histories.
    JepsenEdn,
    /// Jepsen's JSON histories: an array of event objects, or one a line.
    JepsenJson,
    /// The log files of Jepsen's etcd test that porcupine is tested with.
    EtcdLog,
    /// The key-value text files that porcupine is tested with.
    Kv,
    /// AWDIT's texts: transactions of sessions.
    Awdit,
    /// The texts of Plume, PolySI and IsoVista.
    Plume,
    /// dbcop's histories: the binary ones of 2019, and its JSON and texts of 2026.
    Dbcop,
    /// Cobra's logs: a folder, or one session's file.
    Cobra,
    /// What Jepsen leaves beside the EDN history: `history.txt` and `jepsen.log`.
    JepsenLog,
    /// porcupine's operations as JSON: client, input, call, output, return.
    Porcupine,
    /// Tables with a header: CSV, TSV and similar formats.
    Table,
    /// The operations and watches that etcd's robustness tests leave.
    EtcdReport,
    /// Apache Parquet files, if a [reader](crate::columnar) is installed.
    Parquet,
    /// Apache Arrow files, also called Feather, if a reader is installed.
    Arrow,
    /// Operations on logs and streams as JSON, and the event logs of S2's tests.
    Log,
    /// Events of a protocol: JSON, a table, or a write-ahead log in words.
    Protocol,
    /// The logs of ShiViz and GoVector.
    ShiViz,
    /// What etcd's Raft library logs.
    RaftLog,
    /// Redis' append-only file.
    RedisAof,
    /// The logs of calls and returns that Violin and LiMo read.
    Violin,
    /// PolyLin's histories.
    PolyLin,
    /// The transactions with timestamps that Chronos reads.
    Chronos,
}

impl Format {
    /// All formats, in a fixed order.
    pub const ALL: &[Self] = &[
        Self::Native,
        Self::Notation,
        Self::Table,
        Self::JepsenEdn,
        Self::JepsenJson,
        Self::JepsenLog,
        Self::EtcdLog,
        Self::Porcupine,
        Self::Kv,
        Self::Awdit,
        Self::Plume,
        Self::Dbcop,
        Self::Cobra,
        Self::EtcdReport,
        Self::Parquet,
        Self::Arrow,
        Self::Log,
        Self::Protocol,
        Self::ShiViz,
        Self::RaftLog,
        Self::RedisAof,
        Self::Violin,
        Self::PolyLin,
        Self::Chronos,
    ];

    /// The name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Native => "jsonl",
            Self::Notation => "hist",
            Self::JepsenEdn => "edn",
            Self::JepsenJson => "jepsen-json",
            Self::EtcdLog => "etcd-log",
            Self::Kv => "kv",
            Self::Awdit => "awdit",
            Self::Plume => "plume",
            Self::Dbcop => "dbcop",
            Self::Cobra => "cobra",
            Self::JepsenLog => "jepsen-log",
            Self::Porcupine => "porcupine",
            Self::Table => "csv",
            Self::EtcdReport => "etcd-report",
            Self::Parquet => "parquet",
            Self::Arrow => "arrow",
            Self::Log => "log",
            Self::Protocol => "protocol",
            Self::ShiViz => "shiviz",
            Self::RaftLog => "raft-log",
            Self::RedisAof => "redis-aof",
            Self::Violin => "violin",
            Self::PolyLin => "polylin",
            Self::Chronos => "chronos",
        }
    }

    /// The format of that name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|format| format.name() == name)
    }

    /// One line about the format.
    #[must_use]
    pub fn description(self) -> &'static str {
        match self {
            Self::Native => "the native format: JSON Lines or a JSON array, of operations or events",
            Self::Notation => "textbook notation, with one line per process: P1: W(x)a R(x)a",
            Self::JepsenEdn => "Jepsen and Knossos histories in EDN",
            Self::JepsenJson => "Jepsen histories in JSON, as an array or one event per line",
            Self::EtcdLog => "logs of Jepsen's etcd test (INFO jepsen.util - 0 :invoke :read nil)",
            Self::JepsenLog => "Jepsen's history.txt and jepsen.log (0 :invoke :read nil)",
            Self::Porcupine => {
                "porcupine's operations in JSON ({\"ClientId\":…,\"Input\":…,\"Call\":…,\"Output\":…,\"Return\":…})"
            }
            Self::Table => "tables with a header: CSV, also with semicolons or tabs",
            Self::EtcdReport => {
                "operations and watches of etcd's robustness tests ({\"ClientId\": 1, \"Input\": …}), also their folders"
            }
            Self::Parquet => {
                "tables in Apache Parquet, with the columns of a CSV file (needs the Python package)"
            }
            Self::Arrow => "tables in Apache Arrow or Feather files (needs the Python package)",
            Self::Log => {
                "operations on logs and streams, after the header {\"tribunal\":1,\"spec\":\"log\"}; events of S2's tests"
            }
            Self::Protocol => {
                "messages, leaders, critical sections and write-ahead logs: JSON, tables or plain text"
            }
            Self::ShiViz => "events with vector clocks, as GoVector writes them and ShiViz reads them",
            Self::RaftLog => "the messages of etcd (8e9e05c5 became leader at term 2)",
            Self::RedisAof => "Redis' append-only file, with a last line such as recovered A=1 B=2",
            Self::Violin => {
                "queues and stacks as Violin, Scal and LiMo publish them ([1] call push(7), [1] return)"
            }
            Self::PolyLin => "PolyLin's histories (# stack, then push 7 1 2)",
            Self::Chronos => {
                "Chronos' transactions with timestamps ([{\"tid\":1,\"sid\":1,\"sts\":…,\"cts\":…,\"ops\":…}])"
            }
            Self::Kv => "porcupine's key-value text files ({:process 0, :type :invoke, :f :get, …})",
            Self::Awdit => "AWDIT's texts of transactions (r 1 2, w 1 3, -----, =====)",
            Self::Plume => "transactions as Plume, PolySI and IsoVista write them (r(1,2,0,5))",
            Self::Dbcop => {
                "dbcop's histories of transactions: history.bincode, JSON, and texts ([x:=1 y==2])"
            }
            Self::Cobra => "Cobra's logs of transactions (T0.log, …), also their folders",
        }
    }

    /// Whether its records have named fields, so that a mapping applies.
    pub(crate) fn has_records(self) -> bool {
        use Format::{JepsenEdn, JepsenJson, JepsenLog, Kv, Native, Porcupine, Table};
        matches!(self, Native | Table | Porcupine | JepsenEdn | JepsenJson | JepsenLog | Kv)
    }

    /// Whether histories can be written in this format.
    #[must_use]
    pub fn can_write(self) -> bool {
        matches!(self, Self::Native | Self::Notation | Self::JepsenEdn)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// What an `:ok :read nil` of a Jepsen history means.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum NilRead {
    /// The read returned the initial value.
    Initial,
    /// The result was not recorded: the read may have returned anything.
    Any,
}

/// What decides the order of events, where a history is a list of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum EventOrder {
    /// Their position in the input.
    Position,
    /// Their timestamps.
    Time,
}

/// How to read. Fields that are `None` are detected from the input, or get their format's default.
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct ReadOptions {
    /// The format; detected by content where absent.
    pub format: Option<Format>,
    /// What a read of nil means in Jepsen's formats.
    pub nil_read: Option<NilRead>,
    /// Whether values of Jepsen's formats are `[key value]` pairs of independent keys. If absent, it is detected from the calls.
    pub keyed: Option<bool>,
    /// What decides the order of events, and of a client's operations that have one timestamp each. If
    /// absent, their index decides, or else their position, unless the times contradict it.
    pub order: Option<EventOrder>,
    /// The order of another reading.
    pub(crate) tried_order: Option<By>,
    /// The specification. It overrides the one in a header.
    pub spec: Option<String>,
    /// Data types that the user defines and whose calls are [declared](Definition::declared), by name. A history is read as one of them if
    /// `spec` or its header has that name, or if its functions show it. The history then has that name as its specification.
    pub types: Vec<(String, &'static Definition)>,
    /// How many threads may parse; all cores where absent. The histories are the same at any number.
    pub threads: Option<NonZero<usize>>,
    /// What the user says about fields, functions and results.
    pub(crate) mapping: Mapping,
    /// The mapping [rewrites](Mapping::rewrites) records.
    pub(crate) is_mapped: bool,
    /// A field that is not used is an error.
    pub(crate) is_strict: bool,
    /// The input is the records of several files, one file after the other.
    pub(crate) is_joined: bool,
    /// The input is JSON Lines that were made of the records of other files, so a pattern has been applied.
    pub(crate) is_converted: bool,
    /// The records are those of clients, even if they look like the events of a protocol.
    pub(crate) is_no_protocol: bool,
    /// A history that cannot be `keyed` is an error.
    pub(crate) insists_on_keys: bool,
    /// The values that the caller gives the keys at first.
    pub(crate) initial: Vec<Datum>,
    /// Which operations are read, where the rules of the mapping name data types.
    pub(crate) part: Option<Part>,
    /// Where a reading leaves what it has found out.
    pub(crate) survey: Option<Arc<Survey>>,
    /// Set by a reading whose records are invocations and responses.
    pub(crate) met_events: Option<Arc<AtomicBool>>,
    /// How many bytes of a stream stay in memory. Tests lower it.
    pub spool_threshold: Option<usize>,
}

/// The operations that the rules of a mapping give one data type, or none.
#[derive(Clone, Debug)]
pub(crate) struct Part {
    pub(crate) spec: Option<Box<str>>,
}

impl ReadOptions {
    /// Options that detect everything.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Fixes the format.
    #[must_use]
    pub fn format(mut self, format: Format) -> Self {
        self.format = Some(format);
        self
    }

    /// Sets the number of threads that may parse; 0 means all cores.
    #[must_use]
    pub fn threads(mut self, threads: usize) -> Self {
        self.threads = NonZero::new(threads);
        self
    }

    /// Says what fields, functions and results mean. The mapping's `spec` and `keyed` hold unless these options have them already.
    #[must_use]
    pub fn mapping(mut self, mapping: Mapping) -> Self {
        self.spec = self.spec.or_else(|| mapping.spec.clone());
        self.keyed = self.keyed.or(mapping.keyed);
        Self { is_mapped: mapping.rewrites(), mapping, ..self }
    }

    /// Makes each field that a history does not use an error, and not a warning.
    #[must_use]
    pub fn strict(mut self, is_strict: bool) -> Self {
        self.is_strict = is_strict;
        self
    }
}

#[doc(hidden)]
impl ReadOptions {
    /// Makes it an error, and not a warning, if `keyed` is true and a format has no such pairs.
    #[must_use]
    pub fn insist_on_keys(self, insists_on_keys: bool) -> Self {
        Self { insists_on_keys, ..self }
    }

    /// Names the values that the caller will give the keys at first. A string among them is that string, and no word for nothing.
    #[must_use]
    pub fn initial_values(self, initial: Vec<Datum>) -> Self {
        Self { initial, ..self }
    }

    /// Adds `overlap = true` to the mapping, unless it joins retries, which overlap other calls by themselves.
    #[must_use]
    pub fn with_overlap(mut self) -> Self {
        self.mapping.overlap |= !self.joins_retries();
        self
    }

    /// Whether the mapping lets a client have several calls in flight.
    pub fn allows_overlap(&self) -> bool {
        self.mapping.overlap
    }

    /// The name of an entry of the mapping that a stream cannot follow.
    pub fn entry_for_whole_history(&self) -> Option<&'static str> {
        let entries = [
            ("overlap", self.allows_overlap()),
            ("abandoned", self.mapping.abandoned),
            (REQUEST, self.joins_retries()),
            ("pattern", self.has_pattern()),
        ];
        entries.into_iter().find_map(|(name, is_set)| is_set.then_some(name))
    }

    /// Whether a pattern of the mapping makes records of the lines.
    pub(crate) fn has_pattern(&self) -> bool {
        !self.mapping.patterns.is_empty() && !self.is_converted
    }

    /// Whether the mapping names the id of a request. A data type of the user's may have an argument of that name instead.
    pub(crate) fn joins_retries(&self) -> bool {
        self.mapping.has_role(REQUEST)
            && !self.types.iter().any(|(_, definition)| declares(definition, REQUEST))
    }

    /// The options of a user who has added the entries of a hint to the mapping. A reading with them leaves no traces.
    pub(crate) fn following(&self, hint: &Mapping) -> Self {
        Self { survey: None, met_events: None, ..self.clone() }
            .mapping(self.mapping.clone().with(hint.clone()))
    }

    /// The order that is not to be inferred.
    pub(crate) fn wanted_order(&self) -> Option<By> {
        let asked = self.order.map(|order| match order {
            EventOrder::Position => By::Position,
            EventOrder::Time => By::Time,
        });
        self.tried_order.or(asked)
    }

    /// Whether records are changed before they are read, in a format that does not take `[key value]` apart by itself.
    pub(crate) fn rewrites(&self) -> bool {
        self.is_mapped || self.keyed == Some(true)
    }

    /// Whether the reading is only for the names of fields and functions.
    pub(crate) fn surveys_names(&self) -> bool {
        self.survey.as_ref().is_some_and(|survey| survey.is_of_names)
    }

    /// The data type of that name, if its calls are identified by name and are declared.
    #[inline]
    pub(crate) fn definition(&self, spec: Option<&str>) -> Option<&'static Definition> {
        let spec = spec?;
        let own = self.types.iter().find(|(name, _)| name == spec);
        own.map(|own| own.1).or_else(|| SpecKind::named(spec)?.definition())
    }

    /// The definition of the data type that the options name.
    pub(crate) fn asked(&self) -> Option<&'static Definition> {
        self.definition(self.spec.as_deref())
    }

    /// Whether the options name a user-defined type that declares no calls. Its lines are read without interpretation.
    pub(crate) fn takes_any_call(&self) -> bool {
        self.spec.as_deref() == Some(SpecKind::Custom.name()) && self.asked().is_none()
    }

    /// Makes sure that the names of a mapping which no built-in data type has belong to one of the user's.
    pub(crate) fn confirm(&self, mapping: &Mapping) -> Result<(), FormatError> {
        mapping.confirm(|name| {
            self.takes_any_call()
                || self.types.iter().any(|(own, definition)| own == name || declares(definition, name))
        })
    }

    /// Whether an input is read as records from the start. Lines and rows are tried one by one first, also with a mapping.
    pub(crate) fn needs_records(&self, format: Format) -> bool {
        let converts_lines =
            matches!(format, Format::Native | Format::Table) && self.mapping.units_of_interval().is_some();

        match format {
            _ if self.surveys_names() || self.mapping.converts_times() && !converts_lines => {
                format.has_records()
            }
            Format::Native | Format::Table if self.mapping.relates_records() => true,
            Format::Native | Format::Table => self.keyed == Some(true) && !self.mapping.is_complete,
            Format::Porcupine if self.mapping.is_complete && self.keyed != Some(true) => {
                self.mapping.needs_all_records()
            }
            Format::Porcupine => self.rewrites(),
            _ => self.is_mapped && format.has_records(),
        }
    }

    /// The number of threads to parse with.
    #[must_use]
    pub fn parsers(&self) -> usize {
        self.threads.or_else(|| std::thread::available_parallelism().ok()).map_or(1, NonZero::get)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_unique_and_found_again() {
        for &format in Format::ALL {
            assert_eq!(Format::from_name(format.name()), Some(format));
        }
        assert_eq!(Format::from_name("xml"), None);
    }
}
