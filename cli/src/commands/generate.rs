//! `tribunal generate`: histories to try checkers on.

use super::Failure;
use crate::args::{OutputArgs, format_parser, model_parser};
use crate::console::ownership::Purpose;
use crate::console::{Console, Output};
use crate::data_type::{DataType, DataTypeParser};
use crate::progress::Lines;
use crate::report::{Exit, count};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use tribunal_checker::history::NEVER;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::{Generate, Generated, Values, Violation, generate, generate_losing, generate_own};
use tribunal_formats::{Format, write};

// The arguments of `generate`. Shares are between 0 and 1.
#[derive(Args, Debug)]
pub(crate) struct GenerateArgs {
    /// Data type, or a file that defines one and declares its calls [default: register; multi-register, which is transactions, for
    /// isolation levels]
    #[arg(long, value_name = "SPEC", value_parser = DataTypeParser)]
    spec: Option<DataType>,

    /// The model that the history satisfies by construction
    #[arg(short, long, value_name = "MODEL", default_value = "linearizable", value_parser = model_parser(), hide_possible_values = true)]
    model: Model,

    /// The number of operations
    #[arg(short = 'n', long, value_name = "N", default_value_t = 1_000)]
    operations: usize,

    /// The number of concurrent clients; after a timeout, a client continues as a new process
    #[arg(short, long, value_name = "N", default_value_t = 5)]
    processes: usize,

    /// The number of keys or locks
    #[arg(short, long, value_name = "N", default_value_t = 1)]
    keys: usize,

    /// `unique` writes each value once, and a number N draws values from 1 to N
    #[arg(long, value_name = "VALUES", default_value = "unique", value_parser = values)]
    values: Values,

    /// Fraction of its time that a client spends inside operations: how much they overlap
    #[arg(long, value_name = "FRACTION", default_value_t = 0.97)]
    busy: f64,

    /// Fraction of operations whose outcome is unknown
    #[arg(long, value_name = "FRACTION", default_value_t = 0.0)]
    info: f64,

    /// Fraction of operations that failed
    #[arg(long, value_name = "FRACTION", default_value_t = 0.0)]
    fail: f64,

    /// Fraction of operations that are read-only
    #[arg(long, value_name = "FRACTION", default_value_t = 0.5)]
    reads: f64,

    /// Fraction of cas among a register's other operations
    #[arg(long, value_name = "FRACTION", default_value_t = 0.0)]
    cas: f64,

    /// Record a cas that did not match as an operation with that result, not as one that failed
    #[arg(long)]
    mismatches: bool,

    /// Fraction of put among a list's other operations
    #[arg(long, value_name = "FRACTION", default_value_t = 0.0)]
    puts: f64,

    /// Permits of each semaphore
    #[arg(long, value_name = "N", default_value_t = 3)]
    permits: u32,

    /// How often everything crashes: running operations get no response, and their processes come back
    /// [default: 3 for the models of systems that crash, else 0]
    #[arg(long, value_name = "N")]
    crashes: Option<u32>,

    /// Record no times
    #[arg(long)]
    untimed: bool,

    /// A violation of the model to inject; its operations are listed on standard error
    #[arg(long, value_name = "KIND", value_parser = violation_parser())]
    violation: Option<Violation>,

    /// Where to inject it, from 0 (the start) to 1 (the end)
    #[arg(long, value_name = "FRACTION", default_value_t = 0.9)]
    at: f64,

    /// The random seed; the same options always give the same history
    #[arg(long, value_name = "N", default_value_t = 1)]
    seed: u64,

    /// Format to write [default: jsonl]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORMAT", help_heading = "Output", value_parser = format_parser(Format::can_write))]
    format: Option<Format>,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `generate`.
pub(super) fn run(args: &GenerateArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let crashes = args.crashes.unwrap_or(if args.model.is_recovery() { 3 } else { 0 });
    if crashes > 0 && args.untimed {
        return Err(Failure::Usage("a crash needs a time: leave out --untimed".into()));
    }
    let progress = console.progress_of_steps(&args.output);
    let mut output = Output::open_for(Purpose::History, &args.output, console)?;
    let making = progress.step(format_args!("making {}", count(args.operations, "operation")), None, None);
    let loses = args.model == Model::BufferedDurableLinearizable;
    let own = args.spec.as_ref().and_then(|spec| Some((spec.declared(), spec.instance()?)));
    let loses = loses && own.is_none();
    let generated = match own {
        Some((Some(declared), of)) => generate_own(&args.options(), declared, of),
        Some(_) => {
            let advice = "add `fn calls() { [#{ name: \"…\" }] }`";
            return Err(Failure::Usage(format!(
                "the definition does not say which calls there are; {advice}"
            )));
        }
        None if loses => generate_losing(&args.options(), crashes),
        None => generate(&args.options()),
    };
    let mut generated = generated.map_err(|error| Failure::Usage(error.to_string()))?;
    if crashes > 0 && !loses {
        let times = crash_times(&generated, crashes);
        generated.history = generated.history.crashed_at(&times);
    }
    drop(making);
    // On a terminal, the progress line would appear between the operations.
    let progress = (!output.terminal).then_some(progress);
    let step =
        progress.as_ref().and_then(|progress| progress.step(format_args!("writing the history"), None, None));
    let format = args.output.history_format(args.format);
    let lines_each = match format.name() {
        "jsonl" => 1,
        "edn" => 2,
        _ => 0,
    };
    let mut lines =
        Lines { to: &mut output, step, done: 0, all: lines_each * generated.history.len() as u64 };
    match write(&generated.history, format, &mut lines) {
        Err(tribunal_formats::WriteError::Io(error)) => return Err(error.into()),
        Err(error) => return Err(Failure::Usage(error.to_string())),
        Ok(()) => output.finish()?,
    }
    drop(progress);
    if let Some(violation) = args.violation {
        let planted: Vec<String> = generated.planted.iter().map(ToString::to_string).collect();
        console.stderr.print(&format!("planted {}: operations {}\n", violation.name(), planted.join(", ")));
    }
    Ok(Exit::Good)
}

impl GenerateArgs {
    fn options(&self) -> Generate {
        Generate {
            spec: self.spec.as_ref().map(DataType::kind).unwrap_or(match self.model {
                Model::Isolation(_) => SpecKind::MultiRegister,
                _ => SpecKind::Register,
            }),
            // An operation that a crash ends took effect before the crash, if operations take effect at once. Otherwise it took
            // effect before its process calls again.
            model: match self.model {
                Model::StrictLinearizable => Model::Strict,
                model if model.is_recovery() => Model::Linearizable,
                model => model,
            },
            operations: self.operations,
            processes: self.processes,
            keys: self.keys,
            values: self.values,
            busy: self.busy,
            info: self.info,
            fail: self.fail,
            reads: self.reads,
            cas: self.cas,
            mismatches: self.mismatches,
            puts: self.puts,
            permits: self.permits,
            timed: !self.untimed,
            violation: self.violation,
            at: self.at,
            seed: self.seed,
        }
    }
}

/// Chooses `crashes` evenly spaced times at which no operation of the planted violation is running.
fn crash_times(generated: &Generated, crashes: u32) -> Vec<i64> {
    let Generated { history, planted, .. } = generated;
    let begin = history.ops().map(|op| history.start(op)).min().unwrap_or(0);
    let end = history.ops().map(|op| history.start(op)).max().unwrap_or(0);
    let moment = |crash: u32| {
        let mut time = begin + (end - begin) / i64::from(crashes + 1) * i64::from(crash);
        let under_way = |time: i64| {
            planted.iter().copied().find(|&op| history.start(op) < time && time < history.end(op))
        };
        while let Some(op) = under_way(time).filter(|&op| history.end(op) != NEVER) {
            time = history.end(op);
        }
        time
    };
    (1..=crashes).map(moment).collect()
}

fn values(text: &str) -> Result<Values, String> {
    match text {
        "unique" => Ok(Values::Unique),
        number => number.parse().map(Values::Few).map_err(|_| "expected `unique` or a number".into()),
    }
}

fn violation_parser() -> impl TypedValueParser<Value = Violation> {
    PossibleValuesParser::new(Violation::ALL.iter().map(|violation| violation.name())).map(|name| {
        let named = Violation::ALL.iter().copied().find(|violation| violation.name() == name);
        named.expect("only names of violations pass")
    })
}
