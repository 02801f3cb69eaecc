//! Finds the clients if some or all lines do not name one.

use super::Told;
use crate::names::{Member, Verb};
use std::collections::BTreeMap;
use tribunal_checker::history::{Datum, Outcome};

/// Finds the clients of operations that name none, and turns events without a client into marks.
pub(super) fn settle(rows: &mut [Told], may_be_nameless: bool, notes: &mut Vec<String>) {
    marks(rows);
    if !may_be_nameless {
        return;
    }
    let operations =
        || rows.iter().filter(|row| row.get(Member::F).is_some() && row.get(Member::Type).is_none());
    let mut by_client: BTreeMap<Option<&Datum>, Vec<(&Datum, &Datum)>> = BTreeMap::new();
    for row in operations() {
        let (Some(start), Some(end)) = (row.some(Member::Start), row.some(Member::End)) else { return };
        by_client.entry(row.some(Member::Process)).or_default().push((start, end));
    }
    // A harness that never sets the client writes the same number on all lines.
    let Some((client, times)) = by_client.first_key_value().filter(|_| by_client.len() == 1) else { return };
    let mut times = times.clone();
    times.sort_unstable();
    if client.is_some() && times.windows(2).all(|two| two[0].1 <= two[1].0) {
        return;
    }
    let operations = rows.iter_mut().filter(|row| row.get(Member::F).is_some());
    for (number, row) in (0..).zip(operations) {
        row.set(Member::Process, Datum::Int(number));
    }
    notes.push("no line says which client called: each operation is one of its own".into());
}

/// An event without a client, such as a phase of a test, is a remark.
fn marks(rows: &mut [Told]) {
    for row in rows.iter_mut().filter(|row| row.get(Member::Process).is_none()) {
        let is_mark = row.event() == Some(Some(Outcome::Info))
            && row.function().is_none_or(|name| Verb::called(name).is_none());
        if is_mark {
            let text = row.text.clone();
            row.said.retain(|said| matches!(said.member, Some(Member::Time | Member::Index)));
            row.set(Member::Event, Datum::text("annotation"));
            row.set(Member::Text, Datum::text(&text));
        }
    }
}
