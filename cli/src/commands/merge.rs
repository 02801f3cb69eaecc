//! `tribunal merge`: the results of several jobs as one.

mod fields;
mod parts;

use super::Failure;
use crate::args::{OutputArgs, UnknownArg, WarningArgs};
use crate::console::{Console, Output};
use crate::inputs;
use crate::job_warnings::{Denied, SharedFiles, undecided};
use crate::report::{
    Carried, Exit, Joiner, Look, Piece, Problem, ProblemKind, ProfileView, Record, Renderer, ReportFormat,
    Severity, Tally, WarningKind, add_answers,
};
use clap::Args;
use parts::{Merged, Part};
use serde_json::json;
use std::path::PathBuf;
use tribunal_checker::model::Model;
use tribunal_pipeline::{Pipeline, Question, Requirements, Rule, WarningPolicy, error};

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

    #[command(flatten)]
    warnings: WarningArgs,

    /// The format of the results [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORM", help_heading = "Output")]
    format: Option<ReportFormat>,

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
    let Merged { mut histories, complaints, unknown, require_ops, required, denies_warnings, mut warnings } =
        parts::merge(parts);
    drop(progress);
    let unknown_passes = args.unknown.or(unknown) == Some(UnknownArg::Warn);
    let operations = args.require_ops.or(require_ops).unwrap_or(0);
    let policy = args.warnings.policy();
    let rules = std::mem::take(&mut console.rules);

    let mut output = Output::open(&args.output, console)?;
    let look = Look::detect(output.terminal);
    let format = args.output.report_format(args.format);
    let renderer = Renderer {
        format,
        look,
        unknown_passes,
        quiet: args.quiet,
        walks: false,
        profiles: ProfileView::Brief,
    };
    let (mut joiner, mut tally) = (Joiner::new(renderer), Tally::default());
    let mut files = SharedFiles::default();
    for results in &mut histories {
        let warnings = policy_for(results, required.as_deref().unwrap_or_default(), &policy, &rules);
        // Only its own job could tell `PATH#NAME` from a path with that sign.
        let is_alone = results.iter().any(|(record, _)| other_problems(record) != record.problems);
        let is_one_of_many = if is_alone { Some(false) } else { None };
        let requirements =
            Requirements { models: required.clone(), operations, is_strict: false, is_one_of_many, warnings };

        let own = conclude(results, &requirements, args.require_ops.is_some(), unknown_passes);
        tally.add(&own);
        files.add(&results[0].0.history, &own);
        for piece in render(results, &renderer) {
            output.print(&joiner.piece(piece))?;
        }
    }

    warnings.extend(files.warnings(&tally));
    let model = histories.first().and_then(|results| results[0].0.model.parse().ok());
    let model = model.unwrap_or(Model::Linearizable);

    let policy = WarningPolicy { denies: policy.denies || denies_warnings, ..policy };
    if let Some(denied) = Denied::of(&warnings, &policy, model, &mut tally) {
        for piece in denied.render(&renderer) {
            output.print(&joiner.piece(piece))?;
        }
    }

    // People read the complaints on standard error. For programs they are one more result.
    if !complaints.is_empty() && format != ReportFormat::Human {
        let pipeline = Pipeline::new(Question::of_models(&[model]));
        let report = pipeline.without_history("(merge)", &error(complaints.join("; ")));

        tally.add(&report.tally);
        for piece in report.render(&renderer, Carried::None) {
            output.print(&joiner.piece(piece))?;
        }
    }
    joiner.add_job_warnings(&undecided(&warnings, &policy));
    output.print(&joiner.conclude(&tally))?;
    output.finish()?;
    warnings.iter().for_each(|warning| console.warn(&warning.to_string()));
    for complaint in &complaints {
        console.complain(complaint);
    }
    if !tally.fails && !complaints.is_empty() {
        return Ok(Exit::BadInput);
    }
    let is_printed = args.output.prints(format);
    Ok(tally.conclude(unknown_passes, is_printed, &mut |warning| console.warn(warning)))
}

/// The results of one history. As in `check`, text for people explains only the first violated ones.
fn render(results: &[(Record, String)], renderer: &Renderer) -> Vec<Piece> {
    let pieces = renderer.render_records(results);
    if renderer.format != ReportFormat::Human {
        return pieces;
    }

    let records = Vec::from_iter(results.iter().map(|(record, _)| record.clone()));
    match Severity::of(&records) {
        Some(severity) => {
            vec![renderer.abridgeable(severity, records, &Tally::default(), Some(pieces))]
        }
        None => pieces,
    }
}

/// The policy for one history. What its job has allowed stays so, and what it has denied passes only if `merge` allows that by name.
fn policy_for(
    results: &[(Record, String)],
    required: &[String],
    policy: &WarningPolicy,
    rules: &[Rule],
) -> WarningPolicy {
    let (first, _) = &results[0];
    let mut own = policy.for_history(&first.history, rules);

    let counts = |record: &&Record| required.is_empty() || required.contains(&record.model);
    let warnings =
        results.iter().map(|(record, _)| record).filter(counts).flat_map(|record| &record.warnings);
    // By default, a vacuous result has a problem of another kind.
    let kinds = warnings.map(|warning| warning.name).filter(|&kind| kind != WarningKind::Vacuous);
    let by_default = Vec::from_iter(kinds.filter_map(|kind| WarningPolicy::default().problem(kind)));
    let is_by_option =
        |problem: &Problem| problem.kind == ProblemKind::DeniedWarning && !by_default.contains(problem);

    for (record, _) in results {
        own.denies |= record.problems.iter().any(is_by_option);
        own.allowed
            .extend(record.warnings.iter().filter(|warning| warning.allowed).map(|warning| warning.name));
    }
    own
}

/// The problems of a result that the policy on warnings has not caused.
fn other_problems(record: &Record) -> Vec<Problem> {
    let of_vacuous = record.problem_if_vacuous();
    let is_other = |problem: &&Problem| problem.kind != ProblemKind::DeniedWarning && **problem != of_vacuous;
    record.problems.iter().filter(is_other).cloned().collect()
}

/// Holds the stored results of a history to the requirements. With `has_own_minimum`, the jobs' `--require-ops` no longer counts.
fn conclude(
    results: &mut [(Record, String)],
    requirements: &Requirements,
    has_own_minimum: bool,
    unknown_passes: bool,
) -> Tally {
    let mut records = Vec::from_iter(results.iter().map(|(record, _)| record.clone()));
    if requirements.models.is_some() {
        Record::assume_relevance(&mut records);
    } else {
        // Only a shard says that its run was a profile. Otherwise each result counts as that of a check.
        records.iter_mut().for_each(|record| record.relevance = None);
    }

    for record in &mut records {
        record.problems = other_problems(record);

        if has_own_minimum {
            record.problems.retain(|problem| problem.kind != ProblemKind::TooFewOperations);
            if record.warnings.iter().any(|warning| warning.name == WarningKind::FewSuccesses) {
                record.hardly_tested =
                    record.warnings.iter().any(|warning| warning.name == WarningKind::Untested);
            }
            record.notes.retain(|note| note.warning_kind() != Some(WarningKind::FewSuccesses));
        }
    }
    let tally = requirements.apply(&mut records, Vec::new());
    add_answers(&mut records, &tally, unknown_passes);

    for ((stored, json), record) in results.iter_mut().zip(records) {
        let mut changed = vec!["answer", "exit_code"];
        if stored.problems != record.problems || stored.warnings != record.warnings {
            changed.extend(["hardly_tested", "notes", "warnings", "problems"]);
        }
        let new = json!(record);
        let changes = Vec::from_iter(changed.into_iter().map(|name| (name, new.get(name))));
        *json = fields::with_fields(json, &changes);
        *stored = record;
    }
    tally
}
