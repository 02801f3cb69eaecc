//! The page of a quorum configuration: the verdict, the quorums that miss each other, and the histories.

use super::cause::cause;
use super::headline::warning_badge;
use super::{cleaned, clip, framed, section};
use crate::Exit;
use crate::case::LOOK;
use crate::quorum::clients::Counterexample;
use crate::quorum::sizes::{CAPTION, COLUMNS, SafeSizes};
use crate::quorum::{QuorumResult, drawing, human, words};
use maud::{Html, html};
use tribunal_quorum::{Check, QuorumSystem, ReplicaSet, Witness, WitnessQuorum};

/// The whole page.
pub fn quorum_page(result: &QuorumResult) -> String {
    let QuorumResult { system, judgement, clients, caveats, .. } = result;
    let subject = words::subject(result);
    let answer = words::answer(result);

    let mut measures = String::new();
    human::measures(&mut measures, result, true, &LOOK);

    let article = html! {
        article .quorum aria-label=(subject) {
            h1 { (subject) " " span class={ "word " (colour(result.exit())) } { (answer) } (warning_badge(caveats.warnings.len())) }
            @for line in words::ages(result).into_iter().chain(words::advice(result)) { p .lead { (line) } }
            @if !words::steps(result).is_empty() {
                p .lead { (words::STEPS) }
                ol { @for step in words::steps(result) { li { (step) } } }
            }
            @for warning in &caveats.warnings { p { span .chip .doubt { "warning" } " " (warning) } }
            @for requirement in &result.requirements {
                p { (chip(requirement.met, "required")) " " (words::requirement(requirement)) }
            }

            @for check in &judgement.checks { (condition(result, check)) }
            @if !caveats.assumptions.is_empty() {
                section {
                    h3 { "This report assumes that" }
                    ul .remarks { @for assumption in &caveats.assumptions { li { (assumption) } } }
                }
            }
            @if result.is_register() { (guarantees(result)) }
            (survival(result))
            @if let Some(product) = &result.product {
                ul .remarks { @for statement in &product.statements { li { (statement) } } }
            }

            @for counterexample in &clients.counterexamples { (history(system, counterexample)) }
            @if !measures.is_empty() {
                details open[result.asks_for_load || result.asks_for_staleness] {
                    summary { h3 { "Further measures" } }
                    pre .scroll .mono tabindex="0" { (measures.trim_matches('\n')) }
                }
            }
        }
    };

    page(&format!("{subject}: {answer}"), article)
}

/// The page of the safe sizes.
pub fn sizes_page(sizes: &SafeSizes) -> String {
    let subject = sizes.subject();
    let article = html! {
        article .quorum aria-label=(subject) {
            h1 { (subject) " " span class={ "word " (colour(sizes.exit())) } { (sizes.verdict()) } }
            @for remark in sizes.remarks() { p .lead { (remark) } }
            @if !sizes.pairs.is_empty() {
                table aria-label="Minimal safe pairs" {
                    thead { tr { @for head in COLUMNS { th .number scope="col" { (head) } } } }
                    tbody { @for pair in &sizes.pairs { tr { @for cell in pair.cells() { td .number { (cell) } } } } }
                }
                p .faint { (CAPTION) }
            }
        }
    };
    page(&format!("{subject}: {}", sizes.verdict()), article)
}

fn page(title: &str, article: Html) -> String {
    let footer = html! { p { "tribunal " (env!("CARGO_PKG_VERSION")) "." } };
    framed(title, "a quorum configuration", &Html::from_already_escaped(cleaned(article)), &footer)
}

fn colour(exit: Exit) -> &'static str {
    style((exit != Exit::Unknown).then_some(exit == Exit::Good)).0
}

/// The class, the sign and the word for something that holds, fails or is not known.
fn style(holds: Option<bool>) -> (&'static str, &'static str, &'static str) {
    match holds {
        Some(true) => ("good", "✓", "holds"),
        Some(false) => ("bad", "✗", "fails"),
        None => ("doubt", "?", "not known"),
    }
}

fn chip(holds: Option<bool>, text: &str) -> Html {
    let (class, sign, word) = style(holds);
    html! { span class={ "chip " (class) } { span role="img" aria-label=(word) { (sign) } " " (text) } }
}

fn condition(result: &QuorumResult, check: &Check) -> Html {
    html! {
        section aria-label=(check.id) {
            (chip(check.exact.ok(), &check.id)) " " (words::rule(check, "—"))
            @for remark in words::remarks(result, check) { p .faint { (remark) } }
            @if let Some(witness) = &check.witness { (disjoint(result.checked_system(), witness)) }
        }
    }
}

fn disjoint(system: &QuorumSystem, witness: &Witness) -> Html {
    html! {
        (members(system, &witness.quorums))
        @if witness.quorums.len() > 1 { p .faint { (drawing::common(system, witness)) } }
    }
}

/// A column for each replica, and a row for each quorum.
fn members(system: &QuorumSystem, quorums: &[WitnessQuorum]) -> Html {
    html! {
        div .scroll tabindex="0" {
            table .members aria-label="Replicas of each quorum" {
                thead { tr { td {} @for replica in system.replicas() { th scope="col" { (clip(&replica.name)) } } } }
                tbody {
                    @for quorum in quorums {
                        tr {
                            th scope="row" { (quorum.role) }
                            @for replica in 0..system.replicas().len() {
                                @if quorum.members.contains(replica) { td .member { "●" } } @else { td { "·" } }
                            }
                            @if quorum.stand_ins > 0 { td { (drawing::stand_ins(quorum.stand_ins)) } }
                        }
                    }
                }
            }
        }
    }
}

fn guarantees(result: &QuorumResult) -> Html {
    let clients = &result.clients;
    html! {
        section {
            h3 { "What clients get" } ", " (words::assumption(result))
            table aria-label="Guarantees" {
                @for (reads, write_back) in [("with plain reads", false), ("with write-back", true)] {
                    tr {
                        th scope="row" { (reads) }
                        td { @for (model, holds) in clients.models(write_back) { (chip(holds, model.name())) " " } }
                    }
                }
            }
            @if let Some(reason) = clients.doubt() { p { "Not known: " (reason) "." } }
            p .faint { "With write-back, a read stores its result at a write quorum before it returns." }
        }
    }
}

fn survival(result: &QuorumResult) -> Html {
    html! {
        section {
            h3 { "What " (words::survivor(result)) " survives" }
            @if let Some(down) = words::down(result) { ", " (down) }
            table aria-label="Failures that it survives" {
                @for (side, lines) in words::survival(result) {
                    tr { th scope="row" { (side) } td { @for line in lines { div { (line) } } } }
                }
            }
        }
    }
}

fn history(system: &QuorumSystem, counterexample: &Counterexample) -> Html {
    let Counterexample { replicas, history, explanation, .. } = counterexample;
    let row = |role: &str, set: &ReplicaSet| WitnessQuorum {
        role: role.into(),
        members: set.clone(),
        stand_ins: 0,
    };

    let mut rows = vec![row("write 1", &replicas.stored)];
    rows.extend(replicas.earlier_read.iter().map(|quorum| row("read 1", quorum)));
    rows.push(row("read nothing", &replicas.read));
    if !replicas.is_after_write() {
        rows.push(row("write 1, later", &replicas.late));
    }

    html! {
        section .violation aria-label="A violation" {
            h3 .lead { (counterexample.title()) }
            (section::violation(&cause(explanation, history), history))
            (members(system, &rows))
        }
    }
}
