//! Reads that ended before their writes began. A model without real time allows that, but no single clock records it.

use tribunal_checker::anomalies::early_reads;
use tribunal_checker::history::History;
use tribunal_explain::notation::words;
use tribunal_report::{Note, WarningKind, count};

/// The warning for a history of registers, if some read ended before every write that it can have seen began.
pub(crate) fn warning(history: &History) -> Option<Note> {
    let early = early_reads(history);
    let &first = early.first()?;
    let place = history.place(first).unwrap_or_else(|| format!("operation {first}"));
    let message = format!(
        "{} ended before the write of the value began, so the clocks disagree or the value is from an earlier run; \
         the first is {} ({place})",
        count(early.len(), "read"),
        words(history, first)
    );
    Some(Note::warn(WarningKind::SkewedClocks, message))
}
