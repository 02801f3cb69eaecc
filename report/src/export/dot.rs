//! The operations of a violation and the orders between them, as a graph for Graphviz.
//!
//! Each process is a column, with its operations from top to bottom. Orders that the model forces are arrows with their reasons.
//! Arrows in a cycle are red.

use crate::explain::Explanation;
use crate::look::wrap;
use crate::notation::{process, short};
use crate::text::clean_lines;
use std::fmt::Write;
use tribunal_base::sort::Sort;
use tribunal_history::evidence::{Edge, Why};
use tribunal_history::history::{History, OpId, ProcessId};

/// The longest line of the title.
const TITLE: usize = 90;

/// The longest value in a label.
const LONGEST: usize = 32;

/// The graph, in the DOT language.
pub fn dot(history: &History, explanation: &Explanation, title: &str) -> String {
    let mut text = String::from("digraph violation {\n");
    let summary = wrap(&format!("{}.", explanation.headline()), TITLE);
    // Writing to a string does not fail.
    let _ = writeln!(text, "  label={};", quoted(&format!("{title}\n{}", summary.join("\n"))));
    text.push_str("  labelloc=t;\n  fontname=\"Helvetica\";\n  fontsize=12;\n  nodesep=0.5;\n  node [shape=box, fontname=\"Helvetica\"];\n  edge [fontname=\"Helvetica\", fontsize=10];\n");
    if !explanation.cycle.is_empty() {
        return text + &cycle(history, explanation, &explanation.cycle, "") + "}\n";
    }
    if !explanation.cases.is_empty() {
        for (number, case) in (1..).zip(&explanation.cases) {
            let edges = cycle(history, explanation, &case.cycle, &format!(" in case {number}"));
            let _ = writeln!(
                text,
                "  subgraph cluster_case_{number} {{\n  label={};\n{edges}  }}",
                quoted(&case.condition)
            );
        }
        return text + "}\n";
    }

    let mut processes: Vec<ProcessId> =
        explanation.operations.iter().map(|&op| history.process(op)).collect();
    processes.sort_by_rank();
    processes.dedup();
    for (number, &id) in processes.iter().enumerate() {
        let own: Vec<OpId> = (history.program_order(id).iter().copied())
            .filter(|op| explanation.operations.contains(op))
            .collect();
        let _ =
            writeln!(text, "  subgraph cluster_{number} {{\n    label={};", quoted(&process(history, id)));
        text.push_str("    color=gray;\n");
        for &op in &own {
            let guilty = if explanation.guilty.contains(&op) { ", color=red, penwidth=2" } else { "" };
            let _ = writeln!(text, "    op{op} [label={}{guilty}];", quoted(&short(history, op, LONGEST)));
        }
        for pair in own.windows(2) {
            let told = |edge: &Edge| (edge.from, edge.to) == (pair[0], pair[1]);
            if !explanation.orders.iter().any(told) {
                let _ = writeln!(text, "    op{} -> op{} [style=dotted, color=gray];", pair[0], pair[1]);
            }
        }
        text.push_str("  }\n");
    }
    let shown = |op: OpId| explanation.operations.contains(&op);
    for edge in explanation.orders.iter().filter(|edge| shown(edge.from) && shown(edge.to)) {
        let style = match edge.why {
            Why::Derived { .. } => "color=red, fontcolor=red, penwidth=2",
            Why::ReadsFrom | Why::Sync => "color=blue, fontcolor=blue",
            _ => "color=black",
        };
        // Orders back up a column would turn it upside down.
        let constraint = if matches!(edge.why, Why::Derived { .. }) { ", constraint=false" } else { "" };
        let _ = writeln!(
            text,
            "  op{} -> op{} [label={}, {style}{constraint}];",
            edge.from,
            edge.to,
            quoted(&reason(history, edge))
        );
    }
    text.push_str("}\n");
    text
}

/// The transactions of a cycle, and its edges with their reasons. `case` keeps its nodes apart from those of other cycles.
fn cycle(
    history: &History,
    explanation: &Explanation,
    edges: &[tribunal_explain::Dependency],
    case: &str,
) -> String {
    let mut text = String::new();
    let id = |name: &str| quoted(&format!("{name}{case}"));
    for edge in edges {
        let name = explanation.names.iter().find(|name| name.label == edge.from);
        let did = name.map_or_else(|| edge.from.clone(), |name| explanation.did(history, name.op));
        let node = wrap(&did, TITLE / 2).join("\n");
        let label = format!("{}\n{}", edge.label(), wrap(&edge.reason, TITLE / 2).join("\n"));

        let _ = writeln!(text, "  {} [label={}];", id(&edge.from), quoted(&node));
        let _ = writeln!(
            text,
            "  {} -> {} [label={}, color=red, penwidth=2];",
            id(&edge.from),
            id(&edge.to),
            quoted(&label)
        );
    }
    text
}

fn reason(history: &History, edge: &Edge) -> String {
    match &edge.why {
        Why::ProgramOrder => "program order".into(),
        Why::RealTime => "real time".into(),
        Why::ReadsFrom => "read".into(),
        Why::Sync => "synchronisation".into(),
        Why::Derived { rule, because } => {
            let because: Vec<String> = because.iter().map(|&op| short(history, op, LONGEST)).collect();
            match because.is_empty() {
                true => rule.to_string(),
                false => format!("{rule}: {}", because.join(", ")),
            }
        }
    }
}

/// A string of the DOT language: only the quote, the backslash and entities mean something in it; line ends are `\n`.
fn quoted(text: &str) -> String {
    let mut out = String::from("\"");
    for c in clean_lines(text).chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '&' => out.push_str("&amp;"),
            c => out.push(c),
        }
    }
    out.push('"');
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_are_quoted() {
        assert_eq!(quoted("a\"b\\c\nd"), r#""a\"b\\c\nd""#);
    }
}
