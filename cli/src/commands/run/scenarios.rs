//! `tribunal run --workload scenarios` and `--replay`: many small histories, each checked as it comes.

mod findings;
mod replay;
mod verdicts;

use super::conclusion::{self, Fallback};
use super::display::{self, Display};
use super::file::HistoryFile;
use super::system::Plan;
use super::{CHECK_TIME, RunArgs, tell_remains};
use crate::Failure;
use crate::args::UnknownArg;
use crate::commands::check::{TrialArgs, report_series};
use crate::console::Console;
use crate::report::{CheckStatus, Exit, Note, WarningKind, count};
use findings::{Examples, failed_replays};
use indicatif::HumanCount;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use tribunal_explain::text::shell_word;
use tribunal_pipeline::{Pipeline, Question};
use tribunal_runner::About;
use tribunal_runner::run::{Status, Summary};
use tribunal_scenarios::{Known, ScenarioReport, Script, Settings, Tally};
use verdicts::Verdicts;

/// What the scenarios of a run gave.
struct Ran {
    report: ScenarioReport,
    verdicts: Verdicts,
    /// The field `run` of the history's header.
    header: Value,
}

pub(super) fn run(
    mut args: RunArgs,
    plan: &Plan,
    (path, file): (&Path, HistoryFile),
    interrupt: &AtomicBool,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let syntax = plan.dialect(&args).map_err(Failure::Usage)?.syntax.after(&args.init_sql);
    let script = args.replay.as_deref().map(|path| replay::read(path, syntax, &mut args.models));
    let script = script.transpose().map_err(Failure::Usage)?;
    if args.isolation.is_some() && script.as_ref().is_some_and(|script| !script.takes_level()) {
        console.warn("--isolation has no effect, because the script begins its transactions in its own way");
    }

    let known = args.known.as_deref().map(|folder| replay::known(folder, syntax, &args.models));
    let known = known.transpose().map_err(Failure::Usage)?.unwrap_or_default();

    let system = plan.system(&args).map_err(Failure::Usage)?;
    let folders: Vec<PathBuf> = system.targets.folders.iter().map(|folder| folder.path().into()).collect();
    let database = Arc::new(plan.database(&args, &system).map_err(Failure::Usage)?);
    let settings = settings(&args, plan, known);
    let timeout = Some(*args.limits.timeout.get_or_insert(CHECK_TIME));

    let mut display = Display::new(console.stderr.is_terminal(), settings.duration);
    let (mut file, mut ran) = (Some(file), None);
    let mut summary = tribunal_runner::run::host(&plan.settings, system, interrupt, &mut |about, goes_on| {
        let header = described(&plan.settings.header, about, script.as_ref());
        let file = file.take().ok_or("the run began twice")?;
        let verdicts = Verdicts::new(&args.models, timeout, Box::new(file), header.to_string());
        let watch = &mut |tally: &Tally| {
            show(&mut display, tally, &settings);
            goes_on()
        };

        let mut report = match script.as_ref().zip(args.replay.as_ref()) {
            Some((script, path)) => tribunal_scenarios::replay(
                &database,
                script,
                &path.to_string_lossy(),
                &settings,
                &verdicts,
                watch,
            ),
            None => tribunal_scenarios::hunt(&database, &settings, &verdicts, watch),
        };
        let error = report.error.take();
        let flushed = verdicts.flush();
        ran = Some(Ran { report, verdicts, header });
        error.map_or(flushed, Err)
    });
    drop(display);

    if let Some(Ran { report, header, .. }) = &ran {
        summarize(report, &store(header), &settings, script.is_some(), console);
        summary.counts = report.tally.counts;
        // A crash or a hang fails the run, and explains why so little has completed.
        if !report
            .findings
            .iter()
            .any(|finding| finding.cause.breakdown().is_some() && finding.known.is_none())
        {
            summary.doubts = doubts(report, &settings, script.as_ref());
        }

        // The script says more about a crash, and may be a known one.
        let shows_crash = report.findings.iter().any(|finding| finding.cause.is_crash());
        if shows_crash || report.has_known_crash {
            summary.failures.clear();
        }
        summary.warnings.extend(report.warnings.iter().map(|warning| plan.settings.secrets.hide(warning)));
    }
    summary.warnings.iter().for_each(|warning| console.warn(warning));
    tell_remains(&args, &plan.namespace, &summary, &folders, console);

    match (ran.filter(|ran| ran.report.tally.scenarios > 0), &summary.error) {
        (Some(ran), _) => conclude(args, &ran, script.as_ref(), (path, &plan.namespace), &summary, console),
        (None, Some(error)) => Err(Failure::Usage(error.clone())),
        (None, None) => Fallback::new(&args, path).nothing_ran(
            "the run ended before its first scenario",
            summary.was_interrupted,
            console,
        ),
    }
}

fn settings(args: &RunArgs, plan: &Plan, known: Vec<Known>) -> Settings {
    Settings {
        seed: plan.settings.seed,
        forms: args.chosen_forms().unwrap_or_else(tribunal_scenarios::form_names),
        keys: args.keys.map_or(usize::MAX, usize::from),
        lanes: args.clients.into(),
        duration: plan.settings.duration,
        count: args.scenarios,
        rate: args.rate,
        is_serial: args.serial,
        timeout: plan.settings.timeout,
        keeps_data: args.keep,
        known,
    }
}

/// The header with what the store says about itself. A script may choose another level than the run's.
fn described(header: &Value, about: &About, script: Option<&Script>) -> Value {
    let mut header = header.clone();
    for (name, fact) in
        [("store", &about.store), ("store_version", &about.version), ("isolation", &about.isolation)]
    {
        fact.iter().for_each(|fact| header[name] = json!(fact));
    }
    if let Some(fields) =
        header.as_object_mut().filter(|_| script.is_some_and(|script| !script.takes_level()))
    {
        fields.remove("isolation");
    }
    header
}

/// `MariaDB 10.11.19, repeatable-read`.
fn store(header: &Value) -> String {
    let fact = |name: &str| header[name].as_str();
    let behind = format!(
        "the store behind `{}` (dialect {})",
        fact("adapter").unwrap_or_default(),
        fact("dialect").unwrap_or_default()
    );
    let store = match (fact("store"), fact("store_version")) {
        (Some(name), Some(version)) => format!("{name} {version}"),
        (None, Some(version)) => format!("{behind}, version {version}"),
        (name, None) => format!("{} of unknown version", name.unwrap_or(&behind)),
    };

    let unnamed = if fact("replay").is_some() { "at the script's level" } else { "at its default level" };
    format!("{store}, {}", fact("isolation").unwrap_or(unnamed)).replace(char::is_control, " ")
}

fn show(display: &mut Display, tally: &Tally, settings: &Settings) {
    let expected =
        settings.count.map(|all| tally.elapsed.as_secs_f64() * all as f64 / tally.scenarios.max(1) as f64);
    let expected = expected.and_then(|seconds| std::time::Duration::try_from_secs_f64(seconds).ok());
    let duration = expected.map_or(settings.duration, |expected| expected.min(settings.duration));
    display.set_duration(duration);

    let activity = format!("{} scenarios, {} failed", HumanCount(tally.scenarios), HumanCount(tally.failed));
    display.show(Status {
        activity: &activity,
        time_left: duration.saturating_sub(tally.elapsed),
        counts: tally.counts,
    });
}

fn summarize(
    report: &ScenarioReport,
    store: &str,
    settings: &Settings,
    is_replay: bool,
    console: &mut Console<'_>,
) {
    let Tally { scenarios, failed, incomplete, waits, counts, elapsed, .. } = report.tally;
    if scenarios == 0 {
        return;
    }
    console.tell(store);
    let seconds = elapsed.as_secs_f64();
    console.tell(&if is_replay {
        format!("{}, in {seconds:.1} s", failed_replays(failed, scenarios))
    } else {
        let (scenarios, failed) = (HumanCount(scenarios), HumanCount(failed));
        format!(
            "scenarios: {scenarios} in {seconds:.1} s, {} at a time, seed {}; {failed} failed",
            report.lanes, settings.seed
        )
    });

    console.tell(&format!(
        "  transactions: {}; {} waited",
        display::outcomes(counts),
        count(waits as usize, "statement")
    ));
    let mut errors: Vec<(String, u64)> = report.errors.clone().into_iter().collect();
    errors.sort_by_key(|error| std::cmp::Reverse(error.1));
    display::errors(&errors, console);
    report.skipped.iter().for_each(|skipped| console.tell(&format!("  skipped: {skipped}")));

    if incomplete > 0 {
        console.warn(&format!(
            "in {}, a statement hung or had an unknown outcome",
            count(incomplete as usize, "scenario")
        ));
    }
    // A failure has its script in the report.
    if let Some(transcript) = report.transcript.as_ref().filter(|_| failed == 0) {
        console.tell(&format!("\n{transcript}"));
    }
}

/// Why a pass would prove too little.
fn doubts(report: &ScenarioReport, settings: &Settings, script: Option<&Script>) -> Vec<String> {
    let Tally { scenarios, incomplete, counts, .. } = report.tally;
    // A model allows for an unknown outcome, but an expectation then goes unchecked.
    let may_be_incomplete = if script.is_some_and(Script::has_expectations) { 0 } else { scenarios / 2 };

    let doubts = [
        (
            !report.failing.is_empty(),
            format!(
                "these forms fail although they run alone: {}; to pass without them, name the others with --forms",
                report.failing.join(", ")
            ),
        ),
        (incomplete > may_be_incomplete, format!("{incomplete} of {scenarios} scenarios did not complete")),
        (
            counts.ok * 20 <= counts.total() && script.is_none(),
            format!("only {} of {} transactions committed", counts.ok, counts.total()),
        ),
        (
            counts.overlapping == 0 && script.is_none() && !settings.is_serial,
            "no committed transaction overlapped another".into(),
        ),
    ];
    doubts.into_iter().filter_map(|(applies, doubt)| applies.then_some(doubt)).collect()
}

fn conclude(
    args: RunArgs,
    Ran { report, verdicts, header }: &Ran,
    script: Option<&Script>,
    (path, namespace): (&Path, &str),
    summary: &Summary,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let mut whole = verdicts.results(&path.to_string_lossy(), report.tally.unchecked);
    let are_known = report.findings.iter().all(|finding| finding.known.is_some());
    for result in &mut whole {
        result.notes.push(Note::info(format!("tested: {}", store(header))));
        if are_known && verdicts::is_violated(&result.status) {
            result.known = report.findings.first().and_then(findings::excuse);
        }
    }

    let any = verdicts.any();
    let problems = conclusion::problems(summary, &args.models);
    if any.is_some() {
        if verdicts.flush().is_ok() {
            conclusion::record(&problems, path, console);
        }
        let command = super::check_command(&args, path, false);
        let path = path.to_string_lossy();
        console.tell(&format!("histories: {}; to check them again: {command} -q\n", shell_word(&path)));
    }

    let beside = path.parent().filter(|_| path.is_file()).unwrap_or(Path::new(""));
    let examples = Examples {
        verdicts,
        whole: &whole,
        run: header,
        store: &store(header),
        folder: beside.join(namespace),
        names_models: script.is_none_or(|script| script.unknown_meaning().is_none()),
    };
    let examples = examples.of(&report.findings, console).map_err(Failure::Usage)?;

    let question = match verdicts.is_profile {
        true => Question::Profile { required: Vec::new(), has_instants: false },
        false => Question::of_models(&args.models),
    };
    let mut pipeline = Pipeline {
        require_ops: args.require_ops,
        warnings: args.warnings.policy(),
        run_problems: problems.clone(),
        ..Pipeline::new(question)
    };

    // A store that has been fixed may abort the only transaction of a script that reads.
    let has_replayed = script.is_some() && report.tally.counts.ok > 0;
    if has_replayed || script.and_then(Script::unknown_meaning).is_some() {
        pipeline.warnings.allowed.push(WarningKind::Vacuous);
    }
    let mut whole = pipeline.conclude(whole, None);
    whole.tally.any_operation |= has_replayed;
    if let Some(unknown) = script.and_then(Script::unknown_meaning).filter(|_| !whole.tally.fails) {
        whole.tally.any_operation = true;
        whole.results[0].status = CheckStatus::Inapplicable {
            reason: "all expectations were met",
            message: unknown.to_string().into(),
        };
    }
    if !verdicts.is_profile {
        whole.results.retain(|result| !examples.iter().any(|example| example.models.contains(&result.model)));
    }

    let unknown_passes = args.unknown == UnknownArg::Warn;
    let RunArgs { unknown, require_ops, warnings, limits, results, .. } = args;
    let trial = TrialArgs::of_recorded(unknown, require_ops, warnings, limits, results, Vec::new());
    report_series(&whole, any.as_ref(), &examples, trial, console)?;
    let exit = whole.tally.conclude(unknown_passes, false, &mut |warning| console.warn(warning));
    if summary.was_interrupted {
        console.warn("the run was interrupted");
    }
    conclusion::warn(&problems, console);
    Ok(exit)
}
