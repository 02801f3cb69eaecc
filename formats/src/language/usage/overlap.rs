//! Pairs the events of clients that have several calls in flight, and gives each such call a lane: a process of its own.
//!
//! A response belongs to the open call with its `id`, or without one to the call with its function, key and argument.

use super::apply::key_name;
use super::zeros::reads;
use super::{Op, Record};
use crate::error::{ErrorKind, FormatError};
use crate::names::{self, Member};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, lane_name};

#[derive(Default)]
struct Client {
    free: BTreeSet<usize>,
    lanes: usize,
}

/// The operations of a list of events.
///
/// # Errors
/// If a response fits several calls, or none.
pub(super) fn pairs(rows: &[Record], file: &str) -> Result<Vec<Op>, FormatError> {
    let has_ids = share_ids(rows);

    // For each client, the places of its calls in flight by their ids.
    let mut clients: FxHashMap<Option<&Datum>, FxHashMap<Option<&Datum>, Vec<usize>>> = FxHashMap::default();
    let mut ops = Vec::new();
    for (at, row) in rows.iter().enumerate() {
        let process = row.get(Member::Process);
        let Some(event) = row.event().filter(|_| process.is_some() || has_ids) else { continue };
        let (client, id) = (clients.entry(process).or_default(), id(row).filter(|_| has_ids));

        if event.is_none() {
            client.entry(id).or_default().push(at);
        } else if !client.is_empty() {
            let open = client.entry(id).or_default();
            let call = open.remove(answered(row, open, rows).ok_or_else(|| unclear(row, file))?);
            ops.push(Op { call, answer: Some(at) });
            if open.is_empty() {
                client.remove(&id);
            }
        }
    }

    let unanswered = clients.into_values().flat_map(|client| client.into_values().flatten());
    ops.extend(unanswered.map(|call| Op { call, answer: None }));
    Ok(ops)
}

/// Moves both events of each operation to the first free lane of its client. An `abandoned` call keeps no lane busy.
pub(super) fn assign_lanes(rows: &mut [Record], ops: &[Op], abandoned: bool) {
    let mut events = vec![None; rows.len()];
    for &op in ops {
        op.answer.into_iter().chain([op.call]).for_each(|at| events[at] = Some(op));
    }

    let mut clients: FxHashMap<Datum, Client> = FxHashMap::default();
    let mut lanes = vec![0; rows.len()];
    for (at, row) in rows.iter_mut().enumerate() {
        let (Some(op), Some(process)) = (events[at], row.get(Member::Process)) else { continue };
        let client = clients.entry(process.clone()).or_default();

        if at == op.call {
            lanes[at] = client.free.pop_first().unwrap_or(client.lanes);
            client.lanes = client.lanes.max(lanes[at] + 1);
        }
        let lane = lanes[op.call];
        if op.answer.map_or(abandoned, |answer| answer == at) {
            client.free.insert(lane);
        }

        if lane > 0 {
            row.set(Member::Process, Datum::text(&lane_name(&key_name(process), lane)));
        }
    }
}

/// Whether responses have the ids of invocations. Some logs number their lines instead.
pub(super) fn share_ids(rows: &[Record]) -> bool {
    let ids: FxHashSet<&Datum> = rows.iter().filter(|row| row.event() == Some(None)).filter_map(id).collect();
    let mut responses =
        rows.iter().filter(|row| matches!(row.event(), Some(Some(_)))).filter_map(id).peekable();
    responses.peek().is_some() && responses.all(|id| ids.contains(id))
}

/// What both events of an operation have in common.
pub(super) fn id(row: &Record) -> Option<&Datum> {
    let of_request = || row.open_fields().find(|field| names::is_request_id(&field.name));
    row.field(Member::Id).or_else(of_request).map(|field| &field.value).or_else(|| row.request())
}

/// The place of the only open call that a response fits. Any attempt of one request is as good as another.
fn answered(response: &Record, open: &[usize], rows: &[Record]) -> Option<usize> {
    let fits = |call: &Record| {
        let repeats = |member| response.some(member).is_none_or(|value| call.get(member) == Some(value));
        (repeats(Member::F) || call.called.is_some() && call.recorded() == response.recorded())
            && repeats(Member::Key)
            && repeats(Member::Lock)
            && (reads(call) || repeats(Member::Value))
    };

    let mut fitting = (0..open.len()).filter(|&at| open.len() == 1 || fits(&rows[open[at]]));
    let first = fitting.next()?;
    let own = rows[open[first]].request();
    fitting.all(|other| own.is_some() && rows[open[other]].request() == own).then_some(first)
}

fn unclear(response: &Record, file: &str) -> FormatError {
    let expected = "an \"id\" on both events, which says which of its client's calls in flight it belongs to";
    FormatError::new(file, response.line, 0, "a response", expected).kind(ErrorKind::Unexplained)
}
