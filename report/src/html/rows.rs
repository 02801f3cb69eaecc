//! The operations around a violation, as data for the page's table and timeline.
//!
//! The operations are sorted by start, and the ones nearest to an important operation are taken. If none is important, the first
//! ones are taken.

use crate::notation::{clip, label, process};
use maud::{Html, html};
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashMap};
use tribunal_base::sort::Sort;
use tribunal_explain::Name;
use tribunal_history::history::{History, NEVER, OpId, Outcome};

/// Characters of a value.
const LONGEST: usize = 48;

/// The table, which the page's script fills.
pub(super) fn table(history: &History, rows: usize, matter: &[OpId], packed: &str) -> Html {
    let all = history.len();
    let what = match matter {
        [] => "The first operations",
        _ => "Operations around the violation",
    };
    html! {
        section .operations aria-label=(what) {
            h3 { (what) }
            div .bar {
                label { "Search " input type="search" placeholder="process, operation, value, id" autocomplete="off" spellcheck="false"; }
                span .found role="status" aria-live="polite" {}
            }
            p .faint {
                @if rows < all { (grouped(rows as i128)) " of " (grouped(all as i128)) " operations are in this page" }
                @else { "All " (grouped(all as i128)) " operations" }
                ", by start."
            }
            div .window tabindex="0" role="region" aria-label={ (what) ", scrolls; j and k move" } {
                table aria-label=(what) {
                    thead {
                        tr {
                            th .number scope="col" { "Id" } th .number scope="col" { "Line" } th scope="col" { "Process" }
                            th scope="col" { "Operation" } th .number scope="col" { "Start" } th .number scope="col" { "End" }
                            th scope="col" { "Outcome" }
                        }
                    }
                    tbody {}
                }
            }
            noscript { p { "The table of operations needs JavaScript; verdicts and pictures do not." } }
            script type="text/plain" .data { (packed) }
        }
    }
}

/// Times on the page count from the first start, because numbers in JavaScript have only 53 bits.
pub(super) struct Axis {
    /// The instant of the first start.
    pub(super) first: i64,
    pub(super) span: i64,
}

impl Axis {
    pub(super) fn of(history: &History) -> Self {
        let first = history.ops().map(|op| history.start(op)).min().unwrap_or(0);
        let open = Self { first, span: i64::MAX };
        let ends = history.ops().map(|op| open.place(history, op)).map(|(start, end)| end.unwrap_or(start));
        Self { first, span: ends.fold(1, i64::max) }
    }

    pub(super) fn at(&self, history: &History, instant: i64) -> i64 {
        history.shown(instant).saturating_sub(history.shown(self.first)).clamp(0, self.span)
    }

    /// The start and end of an operation; its place in the input if there are no times.
    pub(super) fn place(&self, history: &History, op: OpId) -> (i64, Option<i64>) {
        if !history.is_timed() {
            return (op.0.into(), Some(i64::from(op.0) + 1));
        }
        let (start, end) = (self.at(history, history.start(op)), history.end(op));
        (start, (end != NEVER).then(|| self.at(history, end).max(start)))
    }
}

/// The names of processes, and `[[place,id,line,process,operation,start,length,outcome,matters,lane,recorded],…]`.
pub(super) fn json(
    history: &History,
    axis: &Axis,
    taken: &[(usize, OpId)],
    (matter, called): (&[OpId], &[&Name]),
    lane_of: &[usize],
    lines: &BTreeMap<u64, String>,
) -> (Value, Value) {
    let (mut names, mut known, mut taken) = (Vec::new(), HashMap::new(), taken.to_vec());
    taken.sort_by_rank();
    let has_several_objects = history.key_count() + history.lock_count() > 1;
    let row = |(place, op): (usize, OpId)| {
        let (own, line) = (history.process(op), history.line(op));
        let index = *known.entry(own).or_insert_with(|| {
            names.push(clip(&process(history, own), LONGEST));
            names.len() - 1
        });
        let (start, end) = axis.place(history, op);
        let outcome = match history.outcome(op) {
            Outcome::Ok => 0,
            Outcome::Fail => 1,
            Outcome::Info => 2,
        };
        // The operations of a violation are called as in its picture.
        let name = called
            .iter()
            .find(|name| name.op == op)
            .map(|name| name.long_label.as_ref().unwrap_or(&name.label));
        let text = name.cloned().unwrap_or_else(|| label(history, op, LONGEST, has_several_objects));
        let (text, length) = (clip(&text, 2 * LONGEST), end.map(|end| end - start));
        let (matters, lane) = (u8::from(matter.contains(&op)), lane_of[own.index()]);
        let shown = if history.files().is_some() { json!(history.place(op)) } else { json!(line) };
        json!([place, op.0, shown, index, text, start, length, outcome, matters, lane, lines.get(&line)])
    };
    let rows = taken.into_iter().map(row).collect();
    (names.into(), rows)
}

/// A number with thousands separators.
pub(super) fn grouped(number: i128) -> String {
    let digits = number.unsigned_abs().to_string();
    let mut text = String::new();
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    if number < 0 { format!("-{text}") } else { text }
}
