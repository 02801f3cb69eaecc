//! `tribunal run`: records a history of a running system, and checks it.

mod adapters;
mod args;
mod conclusion;
mod display;
mod faults;
mod file;
mod header;
pub(super) mod maelstrom;
mod network;
mod scenarios;
mod sql;
mod system;

pub(super) use args::RunArgs;

use super::Failure;
use super::check::{TrialArgs, try_all};
use crate::console::Console;
use crate::console::file::check_report;
use crate::report::{Exit, Problem};
use crate::signals::stop_flag_of_run;
use args::Task;
use conclusion::Fallback;
use display::Display;
use file::HistoryFile;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;
use system::Plan;
use tribunal_checker::model::Model;
use tribunal_pipeline::Question;
use tribunal_runner::run::Summary;

/// The default time limit of each model's check, if the run is shorter.
const CHECK_TIME: Duration = Duration::from_secs(10);

/// Runs `run`.
pub(super) fn run(mut args: RunArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    // There is no other model that a profile could name.
    if args.models.is_empty()
        && matches!(args.workload, Some(Task::Load(workload)) if workload.has_positions())
    {
        args.models.push(Model::Linearizable);
    }

    let plan = Plan::of(&args).map_err(Failure::Usage)?;
    let path = args.history.clone().unwrap_or_else(|| format!("{}.jsonl", plan.namespace).into());
    let file = HistoryFile::open(&path).map_err(Failure::Usage)?;
    let outputs: Vec<&Path> = [&*path].into_iter().chain(args.results.files()).collect();
    file::spare(&outputs, &plan.files(&args)).map_err(Failure::Usage)?;
    args.results.files().try_for_each(check_report)?;

    let interrupt = console.host.as_ref().map_or_else(stop_flag_of_run, |host| Arc::clone(&host.interrupt));
    let fallback = Fallback::new(&args, &path);
    let run = if args.runs_scenarios() { scenarios::run } else { run_workload };
    match run(args, &plan, (&path, file), &interrupt, console) {
        Err(Failure::Usage(error)) => fallback.error(&error, console),
        result => result,
    }
}

fn run_workload(
    args: RunArgs,
    plan: &Plan,
    (path, file): (&Path, HistoryFile),
    interrupt: &AtomicBool,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let Plan { settings, namespace, .. } = plan;
    let system = plan.system(&args).map_err(Failure::Usage)?;
    let folders: Vec<PathBuf> = system.targets.folders.iter().map(|folder| folder.path().into()).collect();
    let mut display = Display::new(console.stderr.is_terminal(), settings.duration);
    let summary = tribunal_runner::run::run(settings, system, Box::new(file), interrupt, &mut |status| {
        display.show(status);
    });
    drop(display);

    display::summary(&summary, settings, console);
    for form in sql::skipped_forms(&args, &plan.forms, settings.workload) {
        console.tell(&format!("  skipped: {form}"));
    }
    tell_remains(&args, namespace, &summary, &folders, console);
    conclude(args, path, settings.duration, &summary, console)
}

/// Names what the run leaves behind.
fn tell_remains(
    args: &RunArgs,
    namespace: &str,
    summary: &Summary,
    folders: &[PathBuf],
    console: &mut Console<'_>,
) {
    if let Some(error) = &summary.left_behind {
        console.warn(&format!("cannot remove the table or the keys named {namespace}: {error}"));
    } else if args.keep && summary.counts.total() > 0 {
        console.tell(&format!("kept: the table or the keys named {namespace}"));
    }
    for folder in folders.iter().filter(|folder| folder.exists()) {
        console.tell(&format!("kept: {}", folder.display()));
    }
}

/// Checks whatever was recorded, however the run ended.
fn conclude(
    args: RunArgs,
    path: &Path,
    duration: Duration,
    summary: &Summary,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let problems = conclusion::problems(summary, &args.models);
    if summary.counts.total() > 0 && summary.is_history_whole {
        conclusion::close(&problems, path, console);
    }

    let has_results = summary.counts.ok + summary.counts.impossible > 0;
    if let Some(error) = summary.error.as_ref().filter(|_| !has_results || !summary.is_history_sound) {
        if summary.counts.total() > 0 && summary.is_history_whole {
            console.tell(&format!("history so far: {}", path.display()));
        }
        return Err(Failure::Usage(error.clone()));
    }
    if summary.counts.total() == 0 {
        return Fallback::new(&args, path).nothing_ran(
            "the run was interrupted before its first operation",
            true,
            console,
        );
    }

    console.tell(&format!(
        "history: {}; to check it again: {}\n",
        path.display(),
        check_command(&args, path, true)
    ));
    let is_seen = args.results.is_printed() && console.stdout.is_terminal();
    let exit = check(args, path, duration, problems.clone(), console)?;
    if !is_seen {
        conclusion::warn(&problems, console);
    }
    if summary.was_interrupted {
        console.warn("the run was interrupted, so its final reads are missing");
    }
    Ok(exit)
}

fn check(
    mut args: RunArgs,
    history: &Path,
    duration: Duration,
    problems: Vec<Problem>,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    args.limits.timeout.get_or_insert(duration.max(CHECK_TIME));

    let question = if args.models.is_empty() {
        args.results.explain |= !args.results.quiet;
        Question::Profile { required: Vec::new(), has_instants: false }
    } else {
        Question::of_models(&args.models)
    };
    let RunArgs { unknown, require_ops, warnings, limits, results, .. } = args;
    let trial = TrialArgs::of_recorded(unknown, require_ops, warnings, limits, results, problems);
    try_all(&[history.into()], question, trial, console)
}

/// The command that checks a history again. If that is a profile, it `draws` a violation on request.
fn check_command(args: &RunArgs, history: &Path, draws: bool) -> String {
    let path = history.to_string_lossy();
    let path = if path.starts_with('-') { format!("./{path}") } else { path.into_owned() };
    let path = tribunal_explain::text::shell_word(&path);

    let models: Vec<String> = args.models.iter().map(ToString::to_string).collect();
    if models.is_empty() {
        format!("tribunal profile {}{path}", if draws { "--explain " } else { "" })
    } else {
        format!("tribunal check -m {} {path}", models.join(","))
    }
}
