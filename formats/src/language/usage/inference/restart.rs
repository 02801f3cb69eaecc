//! Finds the line at which a file begins another run, because its times start again.
//!
//! The runs of such a file look like clients with several calls in flight. But those never list a call after
//! a later one has begun and ended, whether they log at the start or at the end.

use crate::clock::Typed;
use crate::names::Member;
use crate::usage::Record;
use crate::words::fields::{Word, word};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::Datum;

/// With fewer records for each restart, the lines are in no order at all.
const FEWEST: usize = 3;

/// When a record begins and ends. An event is an instant.
#[derive(Clone, Copy)]
struct Span {
    start: f64,
    end: f64,
}

/// The records since the last restart.
#[derive(Default)]
struct Run<'r> {
    /// The first and the last start.
    starts: Option<Span>,
    /// The latest start and the latest end of each client.
    latest: FxHashMap<Option<&'r Datum>, Span>,
}

/// The lines at which the times start again. Empty unless that explains all steps back within a client.
pub(in crate::language::usage) fn lines(rows: &[Record]) -> Vec<u64> {
    let mut restarts = Vec::new();
    let mut run = Run::default();
    let mut previous: Option<Span> = None;
    // The first client of a run may be new, and so not show the restart.
    let mut last_step_back = 0;

    for (at, row) in rows.iter().enumerate() {
        let Some(span) = span(row) else { continue };
        let follows_later = previous.replace(span).is_some_and(|previous| span.end < previous.start);
        if follows_later {
            last_step_back = at;
        }

        let client = row.get(Member::Process);
        let own = run.latest.get(&client);
        if own.is_some_and(|own| span.end < own.start || follows_later && span.start < own.end) {
            if run.starts.is_some_and(|all| span.start > all.start.midpoint(all.end)) {
                return Vec::new();
            }
            let is_new = last_step_back > restarts.last().copied().unwrap_or(0);
            restarts.push(if is_new { last_step_back } else { at });
            run = Run::default();
        }
        run.add(client, span);
    }

    match restarts.first() {
        Some(&first) if FEWEST * restarts.len() <= rows.len() && repeats_calls(rows, first) => {
            restarts.into_iter().map(|at| rows[at].line).collect()
        }
        _ => Vec::new(),
    }
}

impl<'r> Run<'r> {
    fn add(&mut self, client: Option<&'r Datum>, span: Span) {
        let all = self.starts.get_or_insert(Span { start: span.start, end: span.start });
        *all = Span { start: all.start.min(span.start), end: all.end.max(span.start) };

        let own = self.latest.entry(client).or_insert(span);
        *own = Span { start: own.start.max(span.start), end: own.end.max(span.end) };
    }
}

/// Whether the records from `first` on have a function and a key of an earlier one. Otherwise the file may be
/// one run that is sorted by these.
fn repeats_calls(rows: &[Record], first: usize) -> bool {
    let (earlier, later) = rows.split_at(first);
    let known = FxHashSet::from_iter(earlier.iter().filter_map(function_and_key));
    later.iter().filter_map(function_and_key).any(|call| known.contains(&call))
}

/// `None` for a response, which need not have them.
fn function_and_key(row: &Record) -> Option<[Option<&Datum>; 2]> {
    if matches!(row.event(), Some(Some(_))) { None } else { Some([row.get(Member::F), row.get(Member::Key)]) }
}

fn span(row: &Record) -> Option<Span> {
    let end = time(row, Member::End);
    let instant =
        [Member::Start, Member::Time, Member::Index].into_iter().find_map(|member| time(row, member));
    let start = instant.or(end)?;
    Some(Span { start, end: end.map_or(start, |end| end.max(start)) })
}

/// Rounding keeps the order of times, or makes them equal, so it never shows a step back.
fn time(row: &Record, member: Member) -> Option<f64> {
    let by_name = || {
        let mut open = row.open_fields();
        open.find(|field| matches!(word(&field.name), Some(Word::Clock(meant, _)) if meant == member))
    };
    let (whole, billionths) = Typed::of(&row.field(member).or_else(by_name)?.value)?.rank();
    Some(whole as f64 + f64::from(billionths) / 1e9)
}
