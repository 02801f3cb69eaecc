//! The options of a host, which has them by name and not on a command line.

use super::{LimitArgs, ReadArgs, format_parser, mapping, model_parser};
use crate::data_type::{DataTypeParser, ListedParser};
use crate::units;
use clap::builder::{EnumValueParser, StringValueParser, TypedValueParser};
use clap::{Arg, Command};
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::time::Duration;
use tribunal_checker::history::units::Length;
use tribunal_checker::model::Model;
use tribunal_formats::ReadOptions;

/// How a host wants histories read and checked.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Not a `Reader` yet, because a checkpoint knows its run by these.
    pub(crate) read: ReadArgs,
    pub(crate) limits: LimitArgs,
    pub(crate) settle: Length,
    pub(crate) require_ops: usize,
    pub(crate) no_explain: bool,
    pub(crate) certificates: Option<String>,
    /// The histories are the groups of one table.
    pub(crate) are_one_file: bool,
    /// The options that verdicts depend on, for the command that a bug report shows.
    pub(crate) given: Vec<String>,
    /// The remaining options, such as `--checkpoint=FILE`. They belong to the program's batch, which parses them.
    pub(crate) batch: Vec<OsString>,
}

impl Settings {
    /// Parses options that go by their long names, such as `nil-read`. A flag has no value.
    ///
    /// # Errors
    /// The program's message about an invalid value.
    pub fn new(options: BTreeMap<String, Option<OsString>>) -> Result<Self, String> {
        let mut options = Options { left: options, taken: Vec::new() };

        let read = ReadArgs {
            spec: options.value("spec", DataTypeParser)?,
            types: Vec::from_iter(options.value("types", ListedParser)?),
            initial: options.value("initial", units::value)?,
            initial_of: options.value("initial-of", units::object)?,
            guards: options.value("guards", units::guards)?,
            clock_error: options.value("clock-error", units::length)?,
            excerpt: options.flag("excerpt")?,
            nil_read: options.value("nil-read", EnumValueParser::new())?,
            keyed: options.value("keyed", EnumValueParser::new())?,
            order: options.value("order", EnumValueParser::new())?,
            input_format: options.value("input-format", format_parser(|_| true))?,
            mapping: options.value("mapping", mapping::of_file)?,
            mapping_text: options.value("mapping-text", mapping::of_text)?,
            strict: options.flag("strict")?,
        };
        let settle = options.value("settle", units::settle)?.unwrap_or_default();
        let shown = options.taken.iter().filter(|(name, _)| name != "mapping-text");
        let given =
            shown.map(|(name, value)| spell(name, value.as_deref()).to_string_lossy().into()).collect();

        Ok(Self {
            read,
            settle,
            given,
            limits: LimitArgs {
                threads: options.value("threads", str::parse)?,
                timeout: options.value("timeout", units::duration)?,
                memory: options.value("memory", units::bytes)?,
            },
            require_ops: options.value("require-ops", str::parse::<usize>)?.unwrap_or_default(),
            no_explain: options.flag("no-explain")?,
            certificates: options.value("certificates", StringValueParser::new())?,
            are_one_file: options.flag("one-file")?,
            batch: options.left.iter().map(|(name, value)| spell(name, value.as_deref())).collect(),
        })
    }

    /// Parses the names of models, separated by commas.
    ///
    /// # Errors
    /// The program's message about that `option`, with the nearest name.
    pub fn models(option: &'static str, names: &str) -> Result<Vec<Model>, String> {
        names.split(',').map(|name| parse(option, name.as_ref(), &model_parser())).collect()
    }

    /// The options that files are parsed with, for the histories in the host's memory.
    pub fn read_options(&self) -> ReadOptions {
        // There, `keyed` for a format with keys of its own has been released as a warning.
        self.read.reader().options().insist_on_keys(false).threads(self.limits.threads())
    }

    /// The time for each history and model.
    pub fn timeout(&self) -> Option<Duration> {
        self.limits.timeout
    }
}

struct Options {
    left: BTreeMap<String, Option<OsString>>,
    taken: Vec<(String, Option<OsString>)>,
}

impl Options {
    #[expect(clippy::needless_pass_by_value, reason = "the parsers are functions and unit types")]
    fn value<P: TypedValueParser>(
        &mut self,
        name: &'static str,
        parser: P,
    ) -> Result<Option<P::Value>, String> {
        match self.take(name) {
            Some(Some(value)) => parse(name, &value, &parser).map(Some),
            Some(None) => Err(format!("a value is required for '--{name}'")),
            None => Ok(None),
        }
    }

    fn flag(&mut self, name: &str) -> Result<bool, String> {
        match self.take(name) {
            Some(Some(value)) => Err(format!("unexpected value '{}' for '--{name}'", value.display())),
            given => Ok(given.is_some()),
        }
    }

    fn take(&mut self, name: &str) -> Option<Option<OsString>> {
        let value = self.left.remove(name)?;
        self.taken.push((name.into(), value.clone()));
        Some(value)
    }
}

fn parse<P: TypedValueParser>(name: &'static str, value: &OsStr, parser: &P) -> Result<P::Value, String> {
    // A parser needs these two only for its message.
    let (command, option) = (Command::new("tribunal"), Arg::new(name).long(name).num_args(1));
    parser.parse_ref(&command, Some(&option), value).map_err(|error| error.to_string())
}

/// An option as a user would type it.
fn spell(name: &str, value: Option<&OsStr>) -> OsString {
    let mut word = OsString::from(format!("--{name}"));
    if let Some(value) = value {
        word.extend([OsStr::new("="), value]);
    }
    word
}
