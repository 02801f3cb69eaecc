//! The result for a terminal. The answer comes first: the verdict, the conditions, what clients get, and what it survives.

use std::fmt::Write;

use tribunal_quorum::Check;
use tribunal_quorum::caveats::{Caveats, Figure};

use super::clients::Clients;
use super::{QuorumResult, drawing, words};
use crate::look::{Look, Role, plain_width, wrap};
use crate::text::clean;

mod extra;
mod tuning;

/// The whole text. Without `all`, it has one history, and only the measures that were asked for or that warn of something.
pub fn render(result: &QuorumResult, all: bool, look: &Look) -> String {
    let verdict = look.paint(crate::human::opening::role(result.exit()), &words::answer(result));
    let mut text = format!("{verdict}: {}\n", words::subject(result));
    for line in words::ages(result).into_iter().chain(words::advice(result)) {
        paragraph(&mut text, &line, 2, look);
    }
    steps(&mut text, words::steps(result), look);

    text.push('\n');
    for check in &result.judgement.checks {
        check_lines(&mut text, result, check, look);
    }
    if !all {
        tuning::unsafe_neighbours(&mut text, result, look);
    }
    caveats(&mut text, &result.caveats, look);

    text.push('\n');
    if result.is_register() {
        guarantees(&mut text, result, look);
    }
    survival(&mut text, result, look);
    requirements(&mut text, result, look);
    if let Some(product) = &result.product {
        extra::statements(&mut text, product, look);
    }

    histories(&mut text, &result.clients, all, look);
    measures(&mut text, result, all, look);
    crate::plain(&text)
}

/// What follows the answer and its histories.
pub(crate) fn measures(text: &mut String, result: &QuorumResult, all: bool, look: &Look) {
    let mut costs = String::new();
    if all {
        tuning::domination(&mut costs, result);
    }
    extra::influence(&mut costs, result, look);
    if all || result.asks_for_load {
        tuning::load(&mut costs, result, look);
    }
    if !costs.is_empty() {
        let _ = write!(text, "\n{costs}");
    }

    if let Some(stale) = result.staleness.as_ref().filter(|_| all || result.asks_for_staleness) {
        match result.caveats.why_unknown(Figure::Staleness) {
            Some(reason) => paragraph(text, &format!("  staleness not known: {reason}"), 4, look),
            None => extra::staleness(text, stale),
        }
    }
    tuning::listings(text, result, look);

    if all {
        if let Some(product) = result.product.as_ref().filter(|product| !product.pairs.is_empty()) {
            extra::pairs(text, &product.pairs, look);
        }
        tuning::what_ifs(text, result, look);
    }
}

/// The mark for a check that holds, fails, or is unknown.
fn mark(holds: Option<bool>, look: &Look) -> String {
    match holds {
        Some(true) => look.paint(Role::Good, look.pick("✓", "+")),
        Some(false) => look.paint(Role::Bad, look.pick("✗", "x")),
        None => look.paint(Role::Doubt, "?"),
    }
}

/// A paragraph whose lines after the first are indented by `hang`.
fn paragraph(text: &mut String, line: &str, hang: usize, look: &Look) {
    let line = clean(line);
    if plain_width(&line) <= look.width {
        let _ = writeln!(text, "{line}");
        return;
    }

    let indent = line.len() - line.trim_start().len();
    let hang = hang.min(look.width / 3);
    let lines = wrap(line.trim_start(), look.width.saturating_sub(hang.max(indent)).max(20));
    for (number, part) in lines.iter().enumerate() {
        let _ = writeln!(text, "{}{part}", " ".repeat(if number == 0 { indent } else { hang }));
    }
}

fn steps(text: &mut String, steps: &[String], look: &Look) {
    if !steps.is_empty() {
        paragraph(text, words::STEPS, 2, look);
    }
    for (number, step) in (1..).zip(steps) {
        paragraph(text, &format!("  {number}. {step}"), 5, look);
    }
}

fn check_lines(text: &mut String, result: &QuorumResult, check: &Check, look: &Look) {
    // The mark may have colour codes, which must not count in the width of a line.
    let mut head = String::new();
    paragraph(&mut head, &format!("  {}: {}", check.id, words::rule(check, look.pick("—", "--"))), 4, look);
    let _ = write!(text, "{} {}", mark(check.exact.ok(), look), &head[2..]);

    for remark in words::remarks(result, check) {
        paragraph(text, &format!("    {remark}"), 4, look);
    }

    if let Some(witness) = &check.witness {
        let system = result.checked_system().renamed(|name| clean(name).into_owned());
        for line in drawing::witness(&system, witness, look.width.saturating_sub(4), look) {
            let _ = writeln!(text, "{}", format!("    {line}").trim_end());
        }
    }
}

fn caveats(text: &mut String, caveats: &Caveats, look: &Look) {
    for warning in &caveats.warnings {
        text.push_str(&crate::human::paragraph(&format!("warning: {warning}"), "  ", look, Role::Doubt));
    }

    if !caveats.assumptions.is_empty() {
        text.push_str("\nthis report assumes that:\n");
    }
    for assumption in &caveats.assumptions {
        paragraph(text, &format!("  - {assumption}"), 4, look);
    }
}

const WRITE_BACK: &str = "  (reads store what they return)";

fn guarantees(text: &mut String, result: &QuorumResult, look: &Look) {
    let clients = &result.clients;
    paragraph(text, &format!("what clients get, {}:", words::assumption(result)), 2, look);

    for (label, write_back) in [("  with plain reads", false), ("  with write-back ", true)] {
        text.push_str(label);

        let mut used = label.len();
        for (model, holds) in clients.models(write_back) {
            let width = "  + ".len() + model.name().len();
            if used + width > look.width {
                let _ = write!(text, "\n{}", " ".repeat(label.len()));
                used = label.len();
            }

            let _ = write!(text, "  {} {model}", mark(holds, look));
            used += width;
        }
        if write_back && used + WRITE_BACK.len() <= look.width {
            text.push_str(WRITE_BACK);
        }
        text.push('\n');
    }

    if let Some(reason) = clients.doubt() {
        paragraph(text, &format!("  not known: {reason}"), 4, look);
    }
}

fn survival(text: &mut String, result: &QuorumResult, look: &Look) {
    let down = words::down(result).map(|down| format!(", {down}")).unwrap_or_default();
    paragraph(text, &format!("what {} survives{down}:", words::survivor(result)), 2, look);

    for (mut side, lines) in words::survival(result) {
        for line in lines {
            paragraph(text, &format!("  {:7} {line}", std::mem::take(&mut side)), 10, look);
        }
    }
}

fn requirements(text: &mut String, result: &QuorumResult, look: &Look) {
    if result.requirements.is_empty() {
        return;
    }

    text.push_str("\nrequired:\n");
    for requirement in &result.requirements {
        let _ =
            writeln!(text, "  {} {}", mark(requirement.met, look), clean(&words::requirement(requirement)));
    }
}

fn histories(text: &mut String, clients: &Clients, all: bool, look: &Look) {
    let skipped = if all { 0 } else { clients.counterexamples.len().saturating_sub(1) };

    for counterexample in &clients.counterexamples[skipped..] {
        text.push('\n');
        paragraph(text, &format!("{}:", counterexample.title()), 2, look);

        let picture = crate::human::picture(&counterexample.history, &counterexample.explanation, look);
        let _ = writeln!(text, "{}", picture.trim_matches('\n'));
    }
}
