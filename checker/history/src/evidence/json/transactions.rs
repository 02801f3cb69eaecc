//! Evidence about isolation levels to JSON.

use crate::history::Datum;
use crate::isolation::{Because, Proof, ReadFrom, Refuted, Step, Witnessed};
use std::fmt::Write;

pub(super) fn write_witness(witness: &Witnessed) -> String {
    let mut text = String::from("{\"commit_order\":[");
    for (at, op) in witness.0.commit_order.iter().enumerate() {
        _ = write!(text, "{}{op}", if at == 0 { "" } else { "," });
    }
    text.push_str("],\"reads_from\":[");
    for (at, ReadFrom { reader, position, source }) in witness.0.reads_from.iter().enumerate() {
        let source = source.map_or_else(|| "null".into(), |source| source.to_string());
        _ = write!(text, "{}[{reader},{position},{source}]", if at == 0 { "" } else { "," });
    }
    text.push_str("]}");
    text
}

/// Keys are written as numbers, because the writer of refutations does not know their names.
pub(super) fn write_refutation(refuted: &Refuted) -> String {
    let violation = &*refuted.0;
    let kind = match violation.proof {
        Proof::Read { .. } => "read",
        Proof::Cycle(_) => "cycle",
        Proof::Core { .. } => "core",
    };
    let mut text = format!(
        "{{\"kind\":\"{kind}\",\"anomaly\":{},\"level\":\"{}\"",
        Datum::text(violation.anomaly.name()),
        violation.level
    );
    if let Some(key) = violation.key {
        _ = write!(text, ",\"key\":{key}");
    }
    match &violation.proof {
        Proof::Read { reader, position, with } => {
            _ = write!(text, ",\"read\":{reader},\"position\":{position},\"with\":{with:?}");
        }
        Proof::Cycle(steps) => {
            text.push_str(",\"edges\":");
            self::steps(&mut text, steps);
        }
        Proof::Core { transactions, exhausted } => {
            _ = write!(text, ",\"operations\":{transactions:?}");
            if *exhausted {
                text.push_str(",\"exhausted\":true");
            }
        }
    }
    text.push('}');
    text
}

fn steps(text: &mut String, steps: &[Step]) {
    text.push('[');
    for (at, step) in steps.iter().enumerate() {
        let comma = if at == 0 { "" } else { "," };
        _ = write!(
            text,
            "{comma}{{\"from\":{},\"to\":{},\"why\":\"{}\"",
            step.from,
            step.to,
            step.why.name()
        );
        if let Some(key) = step.key {
            _ = write!(text, ",\"key\":{key}");
        }
        match &step.because {
            None => {}
            Some(Because::Overwritten { reader, position, way }) => {
                _ = write!(
                    text,
                    ",\"because\":{{\"rule\":\"overwritten\",\"read\":{reader},\"position\":{position},\"way\":"
                );
                // The nesting is shallow, both in the engine's output and in a text that serde reads.
                self::steps(text, way);
                text.push('}');
            }
            Some(Because::Way(way)) => {
                text.push_str(",\"because\":{\"rule\":\"way\",\"way\":");
                self::steps(text, way);
                text.push('}');
            }
            Some(plain) => {
                let rule =
                    PLAIN.iter().find(|(_, because)| because == plain).map_or("first", |(name, _)| *name);
                _ = write!(text, ",\"because\":{{\"rule\":\"{rule}\"}}");
            }
        }
        text.push('}');
    }
    text.push(']');
}

/// The names of the rules that have no arguments.
pub static PLAIN: [(&str, Because); 4] = [
    ("first", Because::First),
    ("list", Because::List),
    ("update", Because::Update),
    ("recorded", Because::Recorded),
];
