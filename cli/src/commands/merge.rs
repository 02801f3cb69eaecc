//! `tribunal merge`: the results of several jobs as one.

mod parts;

use super::Failure;
use crate::args::{OutputArgs, UnknownArg};
use crate::console::{Console, Output};
use crate::inputs;
use crate::report::{Carried, Exit, Joiner, Look, ProblemKind, Record, Renderer, ReportFormat, Tally};
use clap::Args;
use parts::{Merged, Part};
use serde_json::json;
use serde_json::value::RawValue;
use std::collections::HashMap;
use std::path::PathBuf;
use tribunal_checker::model::Model;
use tribunal_pipeline::{Pipeline, Question, Requirements, error};

// The arguments of `merge`.
#[derive(Args, Debug)]
pub(crate) struct MergeArgs {
    /// Results of `check --format jsonl` or `json`, of all shards of a run or of several runs; `-` for standard input
    #[arg(required = true, value_name = "RESULTS")]
    results: Vec<PathBuf>,

    /// Whether an unknown verdict fails the run [default: as in the shards]
    #[arg(long, value_name = "MEANING")]
    unknown: Option<UnknownArg>,

    /// Exit with 4 if a history has fewer operations than this [default: as in the shards]
    #[arg(long, value_name = "N")]
    require_ops: Option<usize>,

    /// The format of the results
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
    inputs::spare(&args.results, &args.output)?;
    let mut parts = Vec::new();
    let progress = console.progress_of_steps(&args.output);
    let step = progress.step(format_args!("reading results"), None, None);
    for (done, path) in (0..).zip(&args.results) {
        step.iter().for_each(|step| step.reach(done, args.results.len() as u64));
        let name = path.to_string_lossy().into_owned();
        let text = console.read_text(path)?;
        parts.extend(Part::read(&name, &text).map_err(Failure::Usage)?);
    }
    let Merged { mut histories, complaints, unknown, require_ops, required } = parts::merge(parts);
    drop(progress);
    let unknown_passes = args.unknown.or(unknown) == Some(UnknownArg::Warn);
    let operations = args.require_ops.or(require_ops).unwrap_or(0);
    let requirements = Requirements { models: required, operations, is_strict: false };
    let mut output = Output::open(&args.output, console)?;
    let look = Look::detect(output.terminal);
    let renderer = Renderer { format: args.format, look, unknown_passes, quiet: args.quiet, walks: false };
    let (mut joiner, mut tally) = (Joiner::new(renderer), Tally::default());
    for results in &mut histories {
        tally.add(&conclude(results, &requirements, args.require_ops.is_some()));
        for piece in renderer.render_records(results) {
            output.print(&joiner.piece(piece))?;
        }
    }

    // People read the complaints on standard error. For programs they are one more result.
    if !complaints.is_empty() && args.format != ReportFormat::Human {
        let model = histories.first().and_then(|results| results[0].0.model.parse().ok());
        let pipeline = Pipeline::new(Question::of_models(&[model.unwrap_or(Model::Linearizable)]));
        let report = pipeline.without_history("(merge)", &error(complaints.join("; ")));

        tally.add(&report.tally);
        for piece in report.render(&renderer, Carried::None) {
            output.print(&joiner.piece(piece))?;
        }
    }
    output.print(&joiner.conclude(&tally))?;
    output.finish()?;
    for complaint in &complaints {
        console.complain(complaint);
    }
    if !tally.fails && !complaints.is_empty() {
        return Ok(Exit::BadInput);
    }
    Ok(tally.conclude(unknown_passes, &mut |warning| console.warn(warning)))
}

/// Holds the stored results of a history to the requirements. With `has_own_minimum`, the jobs' `--require-ops` no longer counts.
fn conclude(results: &mut [(Record, String)], requirements: &Requirements, has_own_minimum: bool) -> Tally {
    let mut records = Vec::from_iter(results.iter().map(|(record, _)| record.clone()));
    for record in records.iter_mut().filter(|_| has_own_minimum) {
        record.problems.retain(|problem| problem.kind != ProblemKind::TooFewOperations);
    }
    let tally = requirements.apply(&mut records, Vec::new());

    for ((stored, json), record) in results.iter_mut().zip(records) {
        if stored.problems != record.problems {
            *json = with_problems(json, &record);
        }
        *stored = record;
    }
    tally
}

/// A stored result with the problems of `record`. Its other members keep their text and their order.
fn with_problems(json: &str, record: &Record) -> String {
    let members: HashMap<String, &RawValue> = serde_json::from_str(json).unwrap_or_default();
    let mut members = Vec::from_iter(members.into_iter().filter(|(name, _)| name != "problems"));
    members.sort_by_key(|(_, value)| value.get().as_ptr());

    let mut texts = Vec::from_iter(members.iter().map(|(name, value)| format!("{}:{value}", json!(name))));
    if !record.problems.is_empty() {
        texts.push(format!("\"problems\":{}", json!(record.problems)));
    }
    format!("{{{}}}", texts.join(","))
}
