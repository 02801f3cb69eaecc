//! `tribunal.toml`: options written down once for a project.
//!
//! The file has a table for each command, with a key for each long option. Its entries become arguments in front of the command
//! line's arguments, but only for options that the command line does not set. So both mean the same and are checked by the same
//! code. `types` may stand before all tables. It then holds for each command that has this option. So does the
//! table `[read]`, a [`Mapping`]. The tables `[[history]]` are [`rules`].

mod rules;

use super::Failure;
use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use toml::de::{DeTable, DeValue};
use tribunal_formats::Mapping;
use tribunal_pipeline::{Bound, Rule};

/// The file that is read where none is named.
const FILE: &str = "tribunal.toml";

/// The option that may be given once for all commands.
const TYPES: &str = "types";

/// The table that is a mapping, and the option that replaces it.
const READ: &str = "read";
const MAPPING: &str = "mapping";

/// The id of `--config` among the arguments.
const OPTION: &str = "config_file";

/// The commands that take rules.
const RULED: [&str; 4] = ["check", "profile", "monitor", "merge"];

/// The command line with what the configuration adds, and its rules. `args` has the program's name first; `program` makes the parser.
pub(crate) fn with_config(
    args: Vec<OsString>,
    program: impl FnOnce() -> Command,
) -> Result<(Vec<OsString>, Vec<Rule>), Failure> {
    let names_one = |arg: &OsString| arg.to_string_lossy().starts_with("--config");
    if !args.iter().any(names_one) && !Path::new(FILE).is_file() {
        return Ok((args, Vec::new()));
    }
    let mut program = program();
    program.build();
    let program = &program;
    // Errors on the command line are reported later, by the real parse.
    let Ok(given) = program.clone().ignore_errors(true).try_get_matches_from(&args) else {
        return Ok((args, Vec::new()));
    };
    let Some((name, given_to)) = given.subcommand() else { return Ok((args, Vec::new())) };
    let command = program.find_subcommand(name).filter(|command| is_configurable(command));
    let (Some(command), Some(place)) = (command, place_of(name, &args)) else {
        return Ok((args, Vec::new()));
    };
    let named = given.get_one::<PathBuf>(OPTION).or_else(|| given_to.get_one::<PathBuf>(OPTION)).cloned();
    let path = match named {
        Some(path) => path,
        None if Path::new(FILE).is_file() => FILE.into(),
        None => return Ok((args, Vec::new())),
    };
    let file = path.display().to_string();
    let unreadable =
        |error| crate::misplaced_url(&file).unwrap_or_else(|| format!("cannot read {file}: {error}"));
    let text = tribunal_formats::read_text(&path).map_err(unreadable).map_err(Failure::Usage)?;
    let reader = Reader { file, text: &text, program };
    let (added, mut rules) = reader.arguments(command, given_to).map_err(Failure::Usage)?;
    let mut all = args;
    all.splice(place..place, added);

    if !RULED.contains(&name) {
        rules.clear();
    }
    for rule in &mut rules {
        restrict(rule, name, given_to);
    }
    Ok((all, rules))
}

/// Removes from a rule what the command does not take, and what its command line sets.
fn restrict(rule: &mut Rule, command: &str, given: &ArgMatches) {
    let is_given = |id| given.value_source(id) == Some(ValueSource::CommandLine);

    if command != "check" || is_given("models") {
        (rule.models, rule.adds_violated) = (Vec::new(), false);
    }
    rule.tolerates_unknown &= !is_given("unknown");
    if is_given("deny_warnings") {
        rule.denies_warnings = None;
    }

    let typed = || given.get_many::<Bound>("at_most").into_iter().flatten();
    rule.at_most.retain(|bound| matches!(command, "check" | "profile") && !bound.is_replaced_by(typed()));
}

/// Commands that only list things have nothing to configure.
fn is_configurable(command: &Command) -> bool {
    options(command).next().is_some() && command.get_name() != "man"
}

/// The long options that a file can set.
fn options(command: &Command) -> impl Iterator<Item = (&str, &Arg)> {
    let named = command.get_arguments().filter_map(|arg| Some((arg.get_long()?, arg)));
    named.filter(|(_, arg)| {
        !["help", "version", "color", "mapping_text", OPTION].contains(&arg.get_id().as_str())
    })
}

/// Where the arguments of the command begin.
fn place_of(name: &str, args: &[OsString]) -> Option<usize> {
    let mut at = 1;
    while let Some(arg) = args.get(at) {
        match arg.to_str() {
            Some("--config" | "--color") => at += 2,
            Some(arg) if arg.starts_with("--config=") || arg.starts_with("--color=") => at += 1,
            Some(arg) if arg == name => return Some(at + 1),
            _ => return None,
        }
    }
    None
}

struct Reader<'a> {
    file: String,
    text: &'a str,
    program: &'a Command,
}

impl Reader<'_> {
    /// The arguments that the file sets for `command`, except those in `given`. The whole file must be valid.
    fn arguments(&self, command: &Command, given: &ArgMatches) -> Result<(Vec<OsString>, Vec<Rule>), String> {
        let table = DeTable::parse(self.text).map_err(|error| {
            self.at(error.span().map_or(0, |span| span.start), error.message().trim_end())
        })?;
        let (mut added, mut mapping, mut rules) = (Vec::new(), None, Vec::new());
        for (name, value) in table.get_ref() {
            let at = name.span().start;
            let name: &str = name.get_ref();
            if name == TYPES {
                if let Some((_, option)) = options(command).find(|(long, _)| *long == TYPES) {
                    let args = arguments(name, option, value.get_ref()).map_err(|what| self.at(at, &what))?;
                    self.check(command, &args).map_err(|what| self.at(at, &what))?;
                    let is_beaten = given.value_source(TYPES) == Some(ValueSource::CommandLine);
                    added.extend(args.into_iter().filter(|_| !is_beaten).map(OsString::from));
                }
                continue;
            }
            if name == rules::TABLE {
                rules = rules::read(value, Path::new(&self.file)).map_err(|(at, what)| self.at(at, &what))?;
                continue;
            }
            if name == READ {
                Mapping::from_toml(self.text, &self.file).map_err(|error| error.to_string())?;
                mapping = options(command)
                    .any(|(long, _)| long == MAPPING)
                    .then(|| format!("--{MAPPING}={}", self.file));
                continue;
            }
            let of = self.program.find_subcommand(name).filter(|command| is_configurable(command));
            let (Some(of), DeValue::Table(entries)) = (of, value.get_ref()) else {
                let known = self.program.get_subcommands().filter(|command| is_configurable(command));
                let known: Vec<&str> = known.map(Command::get_name).collect();
                let what = format!(
                    "found `{name}`, expected a table for a command, such as [check]; commands are {}; [read] holds a mapping, and [[history]] known violations",
                    known.join(", ")
                );
                return Err(self.at(at, &what));
            };
            for (key, value) in entries {
                let at = key.span().start;
                let key: &str = key.get_ref();
                let Some((_, option)) = options(of).find(|(long, _)| *long == key) else {
                    return Err(self.at(at, &unknown(key, of)));
                };
                let args = arguments(key, option, value.get_ref()).map_err(|what| self.at(at, &what))?;
                self.check(of, &args).map_err(|what| self.at(at, &what))?;
                // Only the command itself knows its options by their ids.
                let beaten =
                    || given.value_source(option.get_id().as_str()) == Some(ValueSource::CommandLine);
                if of.get_name() == command.get_name() && !beaten() {
                    added.extend(args.into_iter().map(OsString::from));
                }
            }
        }
        // The checkpoint interval has no meaning without a checkpoint.
        let is = |argument: &OsString, name: &str| argument.to_string_lossy().starts_with(name);
        let has_checkpoint = given.try_contains_id("checkpoint").unwrap_or(false)
            || added.iter().any(|argument| is(argument, "--checkpoint="));
        added.retain(|argument| has_checkpoint || !is(argument, "--every="));

        let has_mapping =
            [MAPPING, "mapping_text"].iter().any(|id| given.try_contains_id(id).unwrap_or(false))
                || added.iter().any(|argument| is(argument, "--mapping="));
        added.extend(mapping.filter(|_| !has_mapping).map(OsString::from));
        Ok((added, rules))
    }

    /// Checks whether the command accepts these values. Other arguments may be missing.
    fn check(&self, command: &Command, args: &[String]) -> Result<(), String> {
        let line = ["tribunal", command.get_name()].into_iter().chain(args.iter().map(String::as_str));
        let Err(error) = self.program.clone().try_get_matches_from(line) else { return Ok(()) };
        let bad = [ErrorKind::InvalidValue, ErrorKind::ValueValidation, ErrorKind::InvalidUtf8];
        if !bad.contains(&error.kind()) {
            return Ok(());
        }
        let text = error.to_string();
        let text = text.split("\n\nFor more").next().unwrap_or(&text);
        let words: Vec<&str> = text.trim_start_matches("error: ").split_whitespace().collect();
        Err(words.join(" "))
    }

    fn at(&self, offset: usize, what: &str) -> String {
        let before = &self.text[..offset.min(self.text.len())];
        let line = 1 + before.matches('\n').count();
        let column = 1 + before.len() - before.rfind('\n').map_or(0, |end| end + 1);
        format!("{}:{line}:{column}: {what}", self.file)
    }
}

fn unknown(key: &str, command: &Command) -> String {
    let mut known: Vec<&str> = options(command).map(|option| option.0).collect();
    known.sort_unstable();
    format!("`{key}` is no option of {}; they are {}", command.get_name(), known.join(", "))
}

/// The arguments that say the same as `key = value`.
fn arguments(key: &str, option: &Arg, value: &DeValue<'_>) -> Result<Vec<String>, String> {
    let is_flag = matches!(option.get_action(), ArgAction::SetTrue);
    let one = |value: &DeValue<'_>| match value {
        DeValue::String(text) if key == "keyed" && text == "yes" => Ok("--keyed=where-possible".into()),
        DeValue::String(text) => Ok(format!("--{key}={text}")),
        DeValue::Integer(number) => Ok(format!("--{key}={}", decimal(number.as_str(), number.radix())?)),
        DeValue::Float(number) => Ok(format!("--{key}={}", number.as_str())),
        DeValue::Boolean(value) => Ok(format!("--{key}={value}")),
        _ => Err(format!("`{key}` takes a text or a number")),
    };
    match value {
        DeValue::Boolean(value) if is_flag => Ok(if *value { vec![format!("--{key}")] } else { Vec::new() }),
        _ if is_flag => Err(format!("`{key}` is true or false")),
        DeValue::Array(values) if matches!(option.get_action(), ArgAction::Append) => {
            values.iter().map(|value| one(value.get_ref())).collect()
        }
        DeValue::Array(_) => Err(format!("`{key}` takes one value, no list")),
        value => one(value).map(|argument| vec![argument]),
    }
}

fn decimal(digits: &str, radix: u32) -> Result<String, String> {
    let number = i128::from_str_radix(digits, radix);
    number.map(|number| number.to_string()).map_err(|_| format!("{digits} is out of range"))
}
