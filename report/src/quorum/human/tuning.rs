//! The sections for tuning a configuration: load, strategy, minimal quorums and neighbours.

use std::fmt::Write;

use tribunal_quorum::caveats::{Figure, Side};
use tribunal_quorum::{Choice, QuorumSystem, Strategy, Verdict};

use super::super::drawing::padded;
use super::super::{Listing, QuorumResult};
use super::paragraph;
use crate::look::{Look, Role, plain_width};
use crate::text::clean;

/// The most sets of a strategy that are shown.
const SHOWN: usize = 8;

pub(super) fn domination(text: &mut String, result: &QuorumResult) {
    match result.measures.nondominated {
        // The user cannot choose the quorums of a product.
        _ if result.product.is_some() => {}
        // Advice on smaller quorums presumes that the present ones are safe.
        _ if result.judgement.verdict != Verdict::Safe => {}
        Ok(true) => {
            text.push_str("  quorums nondominated: it is not safe to make one smaller, or to add one\n");
        }
        Ok(false) => {
            text.push_str("  quorums dominated: it is safe to make some smaller, or to add more\n");
        }
        Err(_) => {}
    }
}

pub(super) fn load(text: &mut String, result: &QuorumResult, look: &Look) {
    if let Some(reason) = result.unknown_load {
        paragraph(text, &format!("  load not known: {reason}"), 4, look);
    }

    match &result.measures.strategy {
        Some(Ok(strategy)) => strategy_lines(text, result, strategy, look),
        Some(Err(why)) => {
            let _ = writeln!(text, "  load not known: {}", clean(&why.to_string()));
        }
        None => {}
    }
}

fn strategy_lines(text: &mut String, result: &QuorumResult, strategy: &Strategy, look: &Look) {
    let fractions = match strategy.loads.as_slice() {
        [(fraction, _)] => format!("read fraction {fraction}"),
        _ => "the given read fractions".to_owned(),
    };
    let proof = match &strategy.bounds {
        Some(bounds) => match bounds.exact() {
            Some(exact) if exact.to_string().len() <= 24 => format!(" = {exact}, proved least"),
            _ if bounds.certified() => ", proved least".to_owned(),
            _ => ", not proved least".to_owned(),
        },
        None => String::new(),
    };
    let _ = writeln!(text, "  load    {:.6}{proof} (at {fractions})", strategy.load);
    if let [_, _, ..] = strategy.loads.as_slice() {
        for (fraction, load) in &strategy.loads {
            let _ = writeln!(text, "          {load:.6} at read fraction {fraction}");
        }
        let _ = writeln!(
            text,
            "          capacity {:.4} expected, {:.4} at the busiest",
            strategy.expected_capacity, strategy.peak_capacity
        );
    } else {
        let _ = writeln!(text, "          capacity {:.4}", strategy.peak_capacity);
    }
    let _ = write!(text, "          {:.4} replicas contacted", strategy.network);
    match strategy.latency_ms {
        Some(latency) => {
            let _ = writeln!(text, ", {latency:.4} ms");
        }
        None => text.push('\n'),
    }
    for (name, choices) in [("read", &strategy.reads), ("write", &strategy.writes)] {
        choice_lines(text, &result.system, name, choices, look);
    }
}

fn choice_lines(text: &mut String, system: &QuorumSystem, name: &str, choices: &[Choice], look: &Look) {
    for choice in choices.iter().take(SHOWN) {
        let members = system.names(&choice.members).join(" ");
        paragraph(
            text,
            &format!("          {name:5} {:>8.4}%  {members}", 100.0 * choice.probability),
            27,
            look,
        );
    }
    if choices.len() > SHOWN {
        let dots = look.pick("…", "...");
        let _ =
            writeln!(text, "          {name:5} {dots} {} more (all of them in JSON)", choices.len() - SHOWN);
    }
}

pub(super) fn listings(text: &mut String, result: &QuorumResult, look: &Look) {
    for (side, listing) in Side::BOTH.into_iter().zip(&result.listings) {
        let name = side.name();
        match (listing, result.caveats.why_unknown(Figure::Quorums(side))) {
            (None, _) => {}
            (Some(_), Some(reason)) => {
                let _ = writeln!(text, "\nminimal {name} quorums not known: {reason}");
            }
            (Some(Err(stopped)), None) => {
                let _ = writeln!(text, "\nminimal {name} quorums not known: {stopped}");
            }
            (Some(Ok(Listing { quorums, all })), None) => {
                let more = if *all { "" } else { " (the first of more)" };
                let _ = writeln!(text, "\nminimal {name} quorums{more}:");
                for quorum in quorums {
                    paragraph(text, &format!("  {}", result.system.names(quorum).join(" ")), 4, look);
                }
            }
        }
    }
}

/// The neighbours of a safe configuration that are not safe.
pub(super) fn unsafe_neighbours(text: &mut String, result: &QuorumResult, look: &Look) {
    let rows = result.what_ifs.iter().filter(|row| row.verdict == Verdict::Unsafe);
    let changes = Vec::from_iter(rows.map(|row| row.change.as_str()));

    if result.judgement.verdict == Verdict::Safe && !changes.is_empty() {
        paragraph(text, &format!("  unsafe after any one of: {}", changes.join(", ")), 4, look);
    }
}

pub(super) fn what_ifs(text: &mut String, result: &QuorumResult, look: &Look) {
    if result.what_ifs.is_empty() {
        return;
    }
    let width = result.what_ifs.iter().map(|row| plain_width(&clean(&row.change))).max().unwrap_or(0);
    let _ = writeln!(text, "\none misconfiguration away:\n  {:width$}  verdict    reads  writes survive", "");
    for row in &result.what_ifs {
        let shown =
            |resilience: Option<usize>| resilience.map_or_else(|| "blocked".to_owned(), |f| f.to_string());
        let changed = if row.verdict == Verdict::Unsafe && result.judgement.verdict == Verdict::Safe {
            format!("  {}", look.paint(Role::Bad, "<- no longer safe"))
        } else {
            String::new()
        };
        let _ = writeln!(
            text,
            "  {}  {:9}  {:5}  {}{changed}",
            padded(&clean(&row.change), width),
            row.verdict.to_string(),
            shown(row.read_resilience),
            shown(row.write_resilience),
        );
    }
}
