//! The texts of Plume, PolySI and IsoVista: `r(key,value,session,transaction)` and `w(…)`, one a line. The writes of
//! transaction -1 were aborted.

use super::{Sheet, numbers};
use crate::error::FormatError;
use crate::input::Input;
use crate::recording::{Sink, Source};
use tribunal_base::sort::Sort;
use tribunal_history::history::Outcome;

/// Whether the first line is in this format.
pub(crate) fn is_plume(line: &str) -> bool {
    access(line).is_some()
}

fn access(line: &str) -> Option<(bool, [i64; 4])> {
    let (letter, rest) = line.trim().split_once('(')?;
    matches!(letter, "r" | "w").then_some((letter == "w", numbers(rest.strip_suffix(')')?)?))
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read, or a line is not in this format.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut rows: Vec<(i64, i64, u64, bool, i64, i64)> = Vec::new();
    while let Some(line) = input.next_line()? {
        let text = String::from_utf8_lossy(line.bytes);
        if text.trim().is_empty() {
            continue;
        }
        let Some((writes, [key, value, session, transaction])) = access(&text) else {
            let expected = "r(key,value,session,transaction) or w(key,value,session,transaction)";
            return Err(FormatError::new(source.name, line.number, 1, text.trim(), expected));
        };
        rows.push((session, transaction, line.number, writes, key, value));
    }
    // The lines of a transaction need not be adjacent. The lines of each session are in session order.
    let mut first = std::collections::HashMap::new();
    for row in &rows {
        first.entry((row.0, row.1)).or_insert(row.2);
    }
    rows.sort_by_rank_of(|row| (first[&(row.0, row.1)], row.2));
    let mut sheet = Sheet::default();
    for (at, &(session, transaction, line, writes, key, value)) in rows.iter().enumerate() {
        sheet.access(writes, key, value);
        let same = rows.get(at + 1).is_some_and(|next| (next.0, next.1) == (session, transaction));
        if !same || transaction == -1 {
            let outcome = if transaction == -1 { Outcome::Fail } else { Outcome::Ok };
            sheet.end(session, outcome, line);
        }
    }
    sheet.finish(source, sink)
}
