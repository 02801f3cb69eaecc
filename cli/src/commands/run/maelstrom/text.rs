//! What a person reads of a test: its figures, its verdicts, and where its files are.

use super::verdict::{TestResult, status_word};
use crate::console::Console;
use crate::report::{CheckResult, Exit, Joiner, Look, ReportFormat, Role, count, plain};
use crate::text::clean;
use indicatif::HumanCount;
use std::collections::BTreeMap;
use std::io::{self, Write};
use tribunal_maelstrom::{Ending, QUANTILES, RequirementStatus, Traffic, Workload};

/// The page of a test, in its folder.
pub(super) const PAGE: &str = "report.html";

/// The number of different errors that are shown.
const ERRORS: usize = 3;

pub(super) fn print(verdict: &TestResult<'_>, console: &mut Console<'_>) -> io::Result<()> {
    let TestResult { summary, requirements, store, .. } = verdict;
    let look = Look::detect(console.stdout.is_terminal());

    let mut text = String::new();
    for (name, value) in figures(verdict) {
        text += &format!("{name:18}{}\n", clean(&value));
    }
    text.push('\n');

    let renderer = TestResult::renderer(ReportFormat::Human, look);
    let mut joiner = Joiner::new(renderer);
    text.extend(verdict.render(renderer).into_iter().map(|piece| joiner.piece(piece)));
    for requirement in requirements {
        let word = status_word(requirement.status);
        let word = match requirement.status {
            RequirementStatus::Met => look.paint(Role::Good, word),
            RequirementStatus::Missed => look.paint(Role::Bad, &word.to_uppercase()),
            RequirementStatus::Unknown => look.paint(Role::Doubt, &word.to_uppercase()),
        };
        text += &format!("{}: {word}: {}\n", requirement.name, clean(&requirement.text));
    }
    let printed = console.stdout.write_all(plain(&text).as_bytes()).and_then(|()| console.stdout.flush());

    warnings(verdict).iter().for_each(|warning| console.warn(warning));
    if let Some(error) = &summary.error {
        console.complain(error);
    }
    printed?;

    let role = match verdict.exit() {
        Exit::Good => Role::Good,
        Exit::Violated | Exit::BadInput => Role::Bad,
        Exit::Unknown | Exit::Empty => Role::Doubt,
    };
    let page = store.path().join(PAGE);
    writeln!(
        console.stdout,
        "\n{}: see {}",
        look.paint(role, verdict.word()),
        clean(&page.to_string_lossy())
    )?;
    console.stdout.flush()
}

/// What went wrong without deciding the verdict.
pub(super) fn warnings(verdict: &TestResult<'_>) -> Vec<String> {
    let summary = &verdict.summary;
    let mistakes = summary.mistakes.iter().filter(|mistake| !mistake.is_grave);
    let mut warnings: Vec<String> = mistakes
        .map(|mistake| format!("{} ({})", mistake.text, count(mistake.times as usize, "case")))
        .collect();

    warnings.extend(summary.warnings.iter().cloned());
    warnings.extend(summary.was_interrupted.then(|| "the test was interrupted, so it is no pass".into()));
    warnings.extend(
        (verdict.exit() == Exit::Empty && !verdict.results.iter().any(CheckResult::is_telling))
            .then(|| "nothing was checked: no operation has a result to check".into()),
    );
    warnings
}

/// The name and the value of each figure.
pub(super) fn figures(verdict: &TestResult<'_>) -> Vec<(&'static str, String)> {
    let TestResult { settings, summary, .. } = verdict;
    let mut figures = vec![(
        settings.workload.name(),
        format!(
            "{}, {}, {} s, {}, seed {}",
            count(settings.nodes.len(), "node"),
            count(settings.clients, "client"),
            settings.duration.as_secs_f64(),
            count(summary.partitions.len(), "partition"),
            settings.seed
        ),
    )];

    let Traffic { all, servers, lost } = summary.traffic;
    let (Some(of_all), Some(of_servers)) = (summary.per_operation(all), summary.per_operation(servers))
    else {
        return figures;
    };

    let [ok, fail, info] =
        [Ending::Ok, Ending::Fail, Ending::Info].map(|ending| HumanCount(summary.count(ending) as u64));
    let each = |(name, (ok, invoked)): (&str, (usize, usize))| {
        format!("{name} {} of {}", HumanCount(ok as u64), HumanCount(invoked as u64))
    };
    let functions: Vec<String> = summary.functions().into_iter().map(each).collect();
    // Rounded down, so that only all is 100 %.
    let percent = (summary.availability() * 1e4).floor() / 1e2;
    figures.push(("operations", format!("{ok} ok, {fail} fail, {info} info")));
    figures.push(("availability", format!("{percent} %: {}", functions.join(", "))));
    figures.extend(
        summary
            .errors
            .iter()
            .take(ERRORS)
            .map(|(error, times)| ("error", format!("{} x {error}", HumanCount(*times)))),
    );

    figures
        .push(("messages", format!("{}, of which partitions dropped {}", HumanCount(all), HumanCount(lost))));
    figures.push(("messages per op", format!("{of_servers:.2} between servers, {of_all:.2} in all")));
    if let [Some(least), Some(median), Some(p95), Some(p99), Some(most)] =
        QUANTILES.map(|at| summary.stable_latency(at))
    {
        figures.push((
            "stable latencies",
            format!("min {least}, median {median}, p95 {p95}, p99 {p99}, max {most} ms"),
        ));
    }
    figures.extend(lacking(verdict).map(|text| ("in the end", text)));
    figures
}

/// `n2 lacks 38 messages; n0, n1 lack 4 messages`.
fn lacking(TestResult { settings, summary, .. }: &TestResult<'_>) -> Option<String> {
    let mut nodes: BTreeMap<usize, Vec<&str>> = BTreeMap::new();
    for &(node, elements) in &summary.lacking {
        nodes.entry(elements).or_default().push(&settings.nodes[node]);
    }

    let noun = if settings.workload == Workload::Broadcast { "message" } else { "element" };
    let clauses = nodes.iter().rev().map(|(&elements, nodes)| {
        format!(
            "{} {} {}",
            nodes.join(", "),
            if nodes.len() == 1 { "lacks" } else { "lack" },
            count(elements, noun)
        )
    });
    clauses.reduce(|all, next| format!("{all}; {next}"))
}
