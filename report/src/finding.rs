//! What a bug report shows of a violation, beside its sentence.

use super::human::{evidence, operations, paragraph};
use super::look::{Look, Role};
use super::{Explanation, draw_proof};
use serde::{Deserialize, Serialize};
use tribunal_history::history::History;

/// The parts of a bug report, as plain text.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
pub(crate) struct BugReport {
    /// The name of the anomaly.
    pub(crate) anomaly: Option<String>,
    /// The cycle, or else the diagram; the operations; further sentences.
    pub(crate) evidence: String,
    /// Further violations.
    pub(crate) examples: String,
}

impl BugReport {
    pub(crate) fn of(history: &History, explanation: &Explanation, examples: &[String], look: &Look) -> Self {
        let evidence =
            cycle_text(history, explanation, look).unwrap_or_else(|| evidence(history, explanation, look));
        Self { anomaly: explanation.anomaly.clone(), evidence, examples: examples.concat() }
    }
}

/// The cycle of a violation, if it has one. Its edges say all that matters about the order, so the diagram is
/// left out.
pub(crate) fn cycle_text(history: &History, explanation: &Explanation, look: &Look) -> Option<String> {
    let proof = draw_proof(explanation, look);
    if proof.is_empty() {
        return None;
    }
    let more = paragraph(&super::nemesis::more(history, explanation), "  ", look, Role::Plain);
    Some(format!("{}\n\n{}\n{more}", proof.join("\n"), operations(history, explanation, look)))
}
