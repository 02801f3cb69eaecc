//! The options that several subcommands share.

mod mapping;
#[cfg(feature = "check")]
pub(crate) mod settings;

use super::data_type::{DataType, DataTypeParser, Listed, ListedParser};
use super::units;
use crate::report::WarningKind;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, Args, Command, ValueEnum};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tribunal_checker::history::Datum;
use tribunal_checker::history::units::Length;
use tribunal_checker::model::Model;
use tribunal_checker::protocols::Promise;
use tribunal_formats::{EventOrder, Format, Mapping, NilRead, ReadOptions};
use tribunal_pipeline::WarningPolicy;
use tribunal_pipeline::read::Reader;
use tribunal_report::ReportFormat;

// How histories are read.
#[derive(Args, Clone, Default, Debug)]
#[command(next_help_heading = "Reading")]
pub(crate) struct ReadArgs {
    /// The data type, such as register, queue or set [default: inferred]
    ///
    /// `tribunal specs` lists the types. You can also name a spec file, such as my-type.rhai. This overrides the header.
    #[arg(long, value_name = "SPEC", value_parser = DataTypeParser, hide_possible_values = true)]
    pub(crate) spec: Option<DataType>,

    /// Use this spec file for the histories whose functions or header match it; may be repeated
    #[arg(long, value_name = "FILE", value_parser = ListedParser, hide_short_help = true)]
    pub(crate) types: Vec<Listed>,

    /// The initial value of every key [default: null]
    ///
    /// Give JSON or a bare string. This overrides the header.
    #[arg(long, value_name = "VALUE", value_parser = units::value, allow_hyphen_values = true)]
    pub(crate) initial: Option<Datum>,

    /// The initial values of individual keys, as a JSON object: '{"x":3,"y":4}'
    #[arg(long, value_name = "OBJECT", value_parser = units::object, hide_short_help = true)]
    pub(crate) initial_of: Option<Datum>,

    /// The lock that guards each key under entry consistency: x=L1,y=L2
    ///
    /// This overrides the mapping and the header. By default, the lock Lx guards the key x.
    #[arg(long, value_name = "GUARDS", value_parser = units::guards)]
    pub(crate) guards: Option<BTreeMap<String, String>>,

    /// The largest difference between the clocks of two processes
    ///
    /// Give a number in the unit of the recorded times, or a duration such as 5ms.
    #[arg(long, value_name = "TIME", value_parser = units::length)]
    pub(crate) clock_error: Option<Length>,

    /// Treat each history as part of a longer one, so reads may return values that were written outside it
    #[arg(long, hide_short_help = true)]
    pub(crate) excerpt: bool,

    /// What a read of null means [default: depends on the format]
    #[arg(long, value_name = "MEANING", hide_short_help = true)]
    pub(crate) nil_read: Option<NilReadArg>,

    /// Whether values are `[key value]` pairs, as with Jepsen's independent keys [default: inferred]
    #[arg(long, value_name = "WHETHER", hide_short_help = true)]
    pub(crate) keyed: Option<KeyedArg>,

    /// What orders invocations and responses, or operations with one timestamp [default: inferred]
    #[arg(long, value_name = "ORDER", hide_short_help = true)]
    pub(crate) order: Option<OrderArg>,

    /// The format of the histories; `tribunal formats` lists them [default: detected]
    #[arg(
        long, value_name = "FORMAT", value_parser = format_parser(|_| true), hide_possible_values = true, hide_short_help = true
    )]
    pub(crate) input_format: Option<Format>,

    /// A TOML file that translates your field and function names
    ///
    /// `tribunal inspect --format toml HISTORY` prints one to start from. The default is the mapping in tribunal.toml.
    #[arg(long, value_name = "FILE", value_parser = mapping::of_file)]
    pub(crate) mapping: Option<Arc<Mapping>>,

    /// The text of such a file, for programs that embed this one.
    #[arg(long, hide = true, value_name = "TOML", value_parser = mapping::of_text, conflicts_with = "mapping")]
    pub(crate) mapping_text: Option<Arc<Mapping>>,

    /// Refuse all unused input, also where it cannot change the verdict
    ///
    /// This covers unused fields, absent results, skipped files, unmet `expect:` lines, and histories in which no result could be wrong.
    #[arg(long)]
    pub(crate) strict: bool,
}

/// The meanings of a read of nil.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub(crate) enum NilReadArg {
    /// The read returned the initial value
    Initial,
    /// The result was not recorded
    Any,
}

/// What decides the order of events.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub(crate) enum OrderArg {
    /// Their position in the file
    Position,
    /// The time that was recorded
    Time,
    /// Events keep the default order, but a queue is checked as an unordered bag or priority-bag
    None,
}

/// Whether values are pairs of a key and a value.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum KeyedArg {
    /// Each value is a pair of a key and a value
    Yes,
    /// A vector of two elements is an ordinary value
    No,
    /// What `keyed = "yes"` in a file becomes: it may hold for a folder of mixed formats
    #[value(hide = true)]
    WherePossible,
}

impl ReadArgs {
    /// The first stage of the pipeline.
    pub(crate) fn reader(&self) -> Reader {
        let mut options = ReadOptions::new();
        options.format = self.input_format;
        options.keyed = self.keyed.map(|keyed| keyed != KeyedArg::No);
        options.order = self.order.and_then(|order| match order {
            OrderArg::Position => Some(EventOrder::Position),
            OrderArg::Time => Some(EventOrder::Time),
            OrderArg::None => None,
        });
        options.nil_read = self.nil_read.map(|meaning| match meaning {
            NilReadArg::Initial => NilRead::Initial,
            NilReadArg::Any => NilRead::Any,
        });
        let mapping = self.mapping.as_deref().or(self.mapping_text.as_deref());
        let options = options.mapping(mapping.cloned().unwrap_or_default());

        Reader {
            parsing: options.insist_on_keys(self.keyed == Some(KeyedArg::Yes)),
            spec: self.spec.clone(),
            types: self.types.clone(),
            initial: self.initial.clone(),
            initial_of: self.initial_of.clone(),
            guards: self.guards.clone().unwrap_or_default(),
            clock_error: self.clock_error,
            is_excerpt: self.excerpt,
            is_unordered: matches!(self.order, Some(OrderArg::None)),
            is_strict: self.strict,
        }
    }
}

// Which warnings fail a job.
#[derive(Args, Clone, Default, Debug)]
pub(crate) struct WarningArgs {
    /// Exit with 4 also for the warnings that are only advice
    ///
    /// A warning that is a doubt always makes a pass inconclusive. Later releases may add warnings.
    #[arg(long)]
    deny_warnings: bool,

    /// Accept the warnings of this name
    ///
    /// Each warning begins with its name in brackets. You can repeat this option.
    #[arg(long, value_name = "NAME", value_delimiter = ',', hide_short_help = true)]
    allow: Vec<WarningKind>,
}

impl WarningArgs {
    pub(crate) fn policy(&self) -> WarningPolicy {
        WarningPolicy { denies: self.deny_warnings, allowed: self.allow.clone() }
    }
}

// What a command may spend.
#[derive(Args, Clone, Default, Debug)]
#[command(next_help_heading = "Limits")]
pub(crate) struct LimitArgs {
    /// The number of threads [default: one for each core]
    #[arg(long, value_name = "N", hide_short_help = true)]
    threads: Option<NonZeroUsize>,

    /// The time limit for each history and model, such as 30s [default: none]
    #[arg(long, value_name = "TIME", value_parser = units::duration)]
    pub(crate) timeout: Option<Duration>,

    /// The memory limit of the process, such as 2GiB [default: three quarters of the machine's or the cgroup's memory]
    #[arg(long, value_name = "SIZE", value_parser = units::bytes, hide_short_help = true)]
    pub(crate) memory: Option<u64>,
}

impl LimitArgs {
    /// The number of threads.
    pub(crate) fn threads(&self) -> usize {
        self.threads.map_or_else(
            || std::thread::available_parallelism().map_or(1, NonZeroUsize::get),
            NonZeroUsize::get,
        )
    }
}

// Where output goes.
#[derive(Args, Clone, Default, Debug)]
#[command(next_help_heading = "Output")]
pub(crate) struct OutputArgs {
    /// Write to a file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Another file that the command writes: no input either.
    #[arg(skip)]
    pub(crate) beside: Option<PathBuf>,
}

impl OutputArgs {
    /// The format of results: the one that is `given`, or else the one that the file's extension names, or else text.
    pub(crate) fn report_format(&self, given: Option<ReportFormat>) -> ReportFormat {
        given.or_else(|| ReportFormat::of_path(self.output.as_deref()?)).unwrap_or(ReportFormat::Human)
    }

    /// The same for a history. Its default is JSON Lines.
    #[cfg(feature = "check")]
    pub(crate) fn history_format(&self, given: Option<Format>) -> Format {
        given.or_else(|| self.named_history_format()).unwrap_or(Format::Native)
    }

    /// The format of histories that the file's extension names.
    #[cfg(feature = "check")]
    pub(crate) fn named_history_format(&self) -> Option<Format> {
        Format::ALL.iter().copied().find(|format| format.can_write() && self.has_extension(format.name()))
    }

    #[cfg(feature = "check")]
    pub(crate) fn has_extension(&self, wanted: &str) -> bool {
        let extension = self.output.as_deref().and_then(|path| path.extension());
        extension.is_some_and(|extension| extension.eq_ignore_ascii_case(wanted))
    }

    /// Whether results of this format go to standard output, as text for people.
    pub(crate) fn prints(&self, format: ReportFormat) -> bool {
        format == ReportFormat::Human && self.output.is_none()
    }
}

/// What an unknown verdict means for the exit code.
#[derive(ValueEnum, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "lowercase")]
pub(crate) enum UnknownArg {
    /// Exit with 3
    #[default]
    Fail,
    /// Warn, and exit as if it were consistent
    Warn,
}

/// Models by name or synonym; sets of guarantees as their names joined by `+`.
pub(crate) fn model_parser() -> impl TypedValueParser<Value = Model> {
    ModelParser
}

#[derive(Clone)]
struct ModelParser;

impl ModelParser {
    fn names() -> impl Iterator<Item = &'static str> {
        Model::NAMED
            .iter()
            .chain(Model::RECOVERY)
            .copied()
            .chain(Model::levels())
            .map(Model::name)
            .chain(Promise::ALL.iter().map(|promise| promise.name()))
    }
}

impl TypedValueParser for ModelParser {
    type Value = Model;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<Model, clap::Error> {
        match value.to_string_lossy().parse::<Model>() {
            Ok(model) => return Ok(model),
            Err(error) if error.advice().is_some() => {
                return Err(clap::Error::raw(ErrorKind::InvalidValue, format!("{error}\n")).with_cmd(command));
            }
            Err(_) => {}
        }

        let parsed = PossibleValuesParser::new(Self::names()).parse_ref(command, arg, value);
        let name = parsed.map_err(without_model_list)?;
        Ok(Model::from_name(&name).expect("only names of models pass"))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(Self::names().map(PossibleValue::new)))
    }
}

/// Shortens the error for an unknown model. The list of all names would bury the suggestion of the nearest one.
fn without_model_list(mut error: clap::Error) -> clap::Error {
    let tip = "`tribunal models` lists the models, such as linearizable, sequential and causal";

    error.remove(ContextKind::ValidValue);
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    error
}

/// Accepts any text, and lets shells offer these values. The code that reads the text validates it.
#[cfg(feature = "quorum")]
#[derive(Clone)]
pub(crate) struct Offered(pub(super) &'static [&'static str]);

#[cfg(feature = "quorum")]
impl TypedValueParser for Offered {
    type Value = String;

    fn parse_ref(&self, command: &Command, _: Option<&Arg>, value: &OsStr) -> Result<String, clap::Error> {
        let text = value.to_str().map(str::to_owned);
        text.ok_or_else(|| clap::Error::new(ErrorKind::InvalidUtf8).with_cmd(command))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(self.0.iter().map(PossibleValue::new)))
    }
}

/// Offers only the values that a command takes. The others are still parsed, so that the command can say why it refuses them.
#[cfg(feature = "check")]
#[derive(Clone)]
pub(crate) struct Narrowed<P: TypedValueParser> {
    pub(crate) parser: P,
    pub(crate) takes: fn(P::Value) -> bool,
}

#[cfg(feature = "check")]
impl<P: TypedValueParser> TypedValueParser for Narrowed<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        self.parser.parse_ref(command, arg, value).map_err(|mut error| {
            if error.kind() == ErrorKind::InvalidValue {
                let offered =
                    self.possible_values().into_iter().flatten().filter(|value| !value.is_hide_set());
                let names = offered.map(|value| value.get_name().to_owned()).collect();
                error.insert(ContextKind::ValidValue, ContextValue::Strings(names));
            }
            error
        })
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(self.parser.possible_values()?.filter(|value| {
            let parsed = self.parser.parse_ref(&Command::default(), None, value.get_name().as_ref());
            parsed.is_ok_and(self.takes)
        })))
    }
}

/// History formats by name.
pub(crate) fn format_parser(offered: fn(Format) -> bool) -> impl TypedValueParser<Value = Format> {
    PossibleValuesParser::new(
        Format::ALL.iter().filter(|format| offered(**format)).map(|format| format.name()),
    )
    .map(|name| Format::from_name(&name).expect("only names of formats pass"))
}
