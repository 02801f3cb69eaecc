//! The holds of locks in a diagram.

use super::Bar;
use crate::notation::object;
use std::collections::BTreeSet;
use tribunal_explain::{self as explain, Explanation};
use tribunal_history::history::{History, OpId, Outcome, ProcessId};

/// A span from the left end of one bar to the right end of another.
pub(crate) struct Hold {
    pub(crate) row: usize,
    /// Its line above the row, from the top. Holds that overlap have different ones.
    pub(crate) level: usize,
    pub(crate) first: usize,
    pub(crate) last: usize,
    /// Whether the first bar is the acquire. If not, the hold began earlier.
    pub(crate) has_acquire: bool,
    /// Whether the last bar is the release. If not, the hold goes on.
    pub(crate) has_release: bool,
    /// `holds L`.
    pub(crate) label: String,
}

/// The holds of which at least one end is shown. A lock that is checked as a data type has its holders in the lane instead.
pub(super) fn of(history: &History, explanation: &Explanation, bars: &[Bar]) -> Vec<Hold> {
    if !explanation.about.is_some_and(|(model, _)| model.is_synchronised()) {
        return Vec::new();
    }
    let processes: BTreeSet<ProcessId> = bars.iter().map(|bar| history.process(bar.op)).collect();
    let took_effect = |op: OpId| history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false);

    let all = processes.into_iter().flat_map(|process| explain::holds(history, process, &took_effect));

    let is_timed = explanation.is_drawn_in_time(history);
    let mut spans: Vec<Hold> = Vec::new();
    for mut span in all.filter_map(|hold| span(history, &hold, bars, is_timed)) {
        let start = bars[span.first].start;
        let overlaps =
            |other: &&Hold| other.row == span.row && bars[other.last].end.is_none_or(|end| start <= end);
        span.level = spans.iter().filter(overlaps).map(|other| other.level + 1).max().unwrap_or(0);
        spans.push(span);
    }
    spans
}

fn span(history: &History, hold: &explain::Hold<'_>, bars: &[Bar], is_timed: bool) -> Option<Hold> {
    let bar_of = |op: OpId| bars.iter().position(|bar| bar.op == op);
    let (acquire, release) = (bar_of(hold.acquire), hold.release.and_then(bar_of));
    let row = bars[acquire.or(release)?].row;

    // An end that is not shown lies beyond every bar that is known to be inside the hold.
    let end = |bar: &Bar| bar.end.unwrap_or(i64::MAX);
    let is_own = |bar: &Bar| hold.operations.contains(&bar.op);
    let begins_inside = |bar: &Bar| is_own(bar) || is_timed && history.end(hold.acquire) < bar.start;
    let ends_inside = |bar: &Bar| match hold.release {
        None => true,
        Some(release) if is_timed => end(bar) <= history.start(release),
        Some(_) => is_own(bar),
    };

    let first = (0..bars.len()).filter(|&at| begins_inside(&bars[at])).min_by_key(|&at| bars[at].start);
    let last = (0..bars.len()).filter(|&at| Some(at) == acquire || ends_inside(&bars[at]));
    let last = last.max_by_key(|&at| end(&bars[at]));

    Some(Hold {
        row,
        level: 0,
        first: acquire.or(first)?,
        last: release.or(last)?,
        has_acquire: acquire.is_some(),
        has_release: release.is_some(),
        label: label(history, hold.acquire),
    })
}

fn label(history: &History, acquire: OpId) -> String {
    let verb = if history.outcome(acquire) == Outcome::Ok { "holds" } else { "may hold" };
    let lock = object(history, acquire).unwrap_or_else(|| "the lock".into());
    let mode = if history.shared(acquire) { " (shared)" } else { "" };
    format!("{verb} {lock}{mode}")
}
