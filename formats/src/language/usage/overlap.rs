//! Pairs the events of clients that have several calls in flight, and gives each such call a lane: a process of its own.
//!
//! A response belongs to the open call with its `id`, or without one to the call with its function, key and argument.

use super::Record;
use super::apply::key_name;
use super::zeros::reads;
use crate::error::{ErrorKind, ReadError};
use crate::names::{self, Member};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, lane_name};

#[derive(Default)]
struct Client {
    /// The calls in flight by their ids, each with its lane.
    open: FxHashMap<Option<Datum>, Vec<(usize, usize)>>,
    free: BTreeSet<usize>,
    lanes: usize,
}

/// # Errors
/// If a response fits several calls, or none.
pub(super) fn assign_lanes(rows: &mut [Record], file: &str) -> Result<(), ReadError> {
    let mut clients: FxHashMap<Datum, Client> = FxHashMap::default();
    let calls = rows.iter().filter(|row| row.event() == Some(None));
    let ids: FxHashSet<&Datum> = calls.filter_map(id).collect();
    let has_ids = rows.iter().filter_map(id).all(|id| ids.contains(id));

    for at in 0..rows.len() {
        let row = &rows[at];
        let (Some(event), Some(process)) = (row.event(), row.get(Member::Process)) else { continue };
        let client = clients.entry(process.clone()).or_default();
        let id = id(row).filter(|_| has_ids).cloned();

        let lane = if event.is_none() {
            let lane = client.free.pop_first().unwrap_or(client.lanes);
            client.lanes = client.lanes.max(lane + 1);
            client.open.entry(id).or_default().push((at, lane));
            lane
        } else if client.free.len() < client.lanes {
            let open = client.open.entry(id).or_default();
            let (_, lane) = open.swap_remove(answered(row, open, rows).ok_or_else(|| unclear(row, file))?);
            client.free.insert(lane);
            lane
        } else {
            continue;
        };

        if lane > 0 {
            let name = Datum::text(&lane_name(&key_name(process), lane));
            rows[at].set(Member::Process, name);
        }
    }
    Ok(())
}

fn id(row: &Record) -> Option<&Datum> {
    let of_request = || row.open_fields().find(|said| names::plain(&said.name) == "requestid");
    row.field(Member::Id).or_else(of_request).map(|said| &said.value)
}

/// The place of the only open call that a response fits.
fn answered(response: &Record, open: &[(usize, usize)], rows: &[Record]) -> Option<usize> {
    let fits = |call: &Record| {
        let repeats = |member| response.some(member).is_none_or(|said| call.get(member) == Some(said));
        [Member::F, Member::Key, Member::Lock].into_iter().all(repeats)
            && (reads(call) || repeats(Member::Value))
    };
    let mut fitting = (0..open.len()).filter(|&at| open.len() == 1 || fits(&rows[open[at].0]));
    fitting.next().filter(|_| fitting.next().is_none())
}

fn unclear(response: &Record, file: &str) -> ReadError {
    let expected = "an \"id\" on both events, which says which of its client's calls in flight it belongs to";
    ReadError::new(file, response.line, 0, "a response", expected).kind(ErrorKind::Unexplained)
}
