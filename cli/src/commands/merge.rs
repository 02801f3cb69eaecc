//! `tribunal merge`: the results of several jobs as one.

mod parts;

use super::Failure;
use crate::args::{OutputArgs, UnknownArg};
use crate::console::{Console, Output};
use crate::exit::{Exit, Tally};
use crate::report::{Joiner, Kind, Look, NOTHING, Record, Renderer, ReportFormat, Totals};
use clap::Args;
use parts::{Merged, Part};
use std::io::Read;
use std::path::{Path, PathBuf};

// The arguments of `merge`.
#[derive(Args, Debug)]
pub(crate) struct MergeArgs {
    /// Results of `check --format jsonl` or `json`, of all shards of a run or of several runs; `-` for standard input
    #[arg(required = true, value_name = "RESULTS")]
    results: Vec<PathBuf>,

    /// What an unknown verdict means for the exit code: 3, or a warning [default: as in the shards]
    #[arg(long, value_name = "MEANING")]
    unknown: Option<UnknownArg>,

    /// Exit with 4 if a history has fewer operations than this [default: as in the shards]
    #[arg(long, value_name = "N")]
    require_ops: Option<usize>,

    /// Form of the results
    #[arg(long, value_name = "FORM", default_value = "human", help_heading = "Output")]
    format: ReportFormat,

    /// Leave out consistent histories (human format only)
    #[arg(short, long, help_heading = "Output")]
    quiet: bool,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `merge`. Its exit code is that of the whole run. Missing or duplicate results are reported and make the exit code 2,
/// unless something is violated.
pub(super) fn run(args: &MergeArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let mut stdin = console.take_stdin();
    let mut parts = Vec::new();
    let progress = console.progress_of_steps(&args.output);
    let step = progress.step(format_args!("reading results"), None, None);
    for (done, path) in (0..).zip(&args.results) {
        step.iter().for_each(|step| step.reach(done, args.results.len() as u64));
        let name = path.to_string_lossy().into_owned();
        let text =
            read(path, &mut stdin).map_err(|error| Failure::Usage(format!("cannot read {name}: {error}")))?;
        parts.extend(Part::read(&name, &text).map_err(Failure::Usage)?);
    }
    let Merged { histories, complaints, unknown, require_ops, required } = parts::merge(parts);
    drop(progress);
    let unknown_passes = args.unknown.or(unknown) == Some(UnknownArg::Warn);
    let require_ops = args.require_ops.or(require_ops).unwrap_or(0);
    let mut output = Output::open(&args.output, &mut *console.stdout)?;
    let look = Look::detect(output.terminal);
    let renderer = Renderer { format: args.format, look, unknown_passes, quiet: args.quiet, walks: false };
    let (mut joiner, mut tally) = (Joiner::new(renderer), Tally::default());
    for results in &histories {
        tally.add(&of(results, require_ops, required.as_deref()));
        for piece in renderer.render_records(results) {
            output.print(&joiner.piece(piece))?;
        }
    }
    output.print(&joiner.end(&tally.totals))?;
    output.finish()?;
    for complaint in &complaints {
        console.complain(complaint);
    }
    if !tally.fails && !complaints.is_empty() {
        return Ok(Exit::BadInput);
    }
    Ok(tally.conclude(unknown_passes, &mut |warning| console.warn(warning)))
}

fn read(path: &Path, stdin: &mut dyn Read) -> std::io::Result<String> {
    let mut text = String::new();
    match path.as_os_str() == "-" {
        true => stdin.read_to_string(&mut text).map(|_| text),
        false => std::fs::read_to_string(path),
    }
}

/// The tally of a history, computed from its results.
fn of(results: &[(Record, String)], require_ops: usize, required: Option<&[String]>) -> Tally {
    let fails = |record: &Record| {
        let counts = required.is_none_or(|required| required.contains(&record.model));
        counts && record.verdict == Kind::Violated
    };
    let unfit = |record: &Record| {
        let is_required = required.is_some_and(|required| required.contains(&record.model));
        is_required && record.verdict == Kind::Inapplicable && record.reason.as_deref() != Some(NOTHING)
    };
    // In a profile without required models, all models count.
    let judged = |record: &Record| {
        let counts = required.is_none_or(|required| required.is_empty() || required.contains(&record.model));
        let is_verdict = matches!(record.verdict, Kind::Consistent | Kind::Violated | Kind::Unknown);
        counts && is_verdict && !record.vacuous
    };
    let records = || results.iter().map(|result| &result.0);
    let read = |record: &Record| record.verdict == Kind::Consistent || record.method.is_some();
    Tally {
        totals: Totals::of(records().map(Record::verdict)),
        fails: records().any(fails),
        unfit: records().any(unfit),
        any_operation: records().any(judged),
        too_few: records().any(|record| read(record) && record.operations < require_ops),
        elsewhere: false,
    }
}
