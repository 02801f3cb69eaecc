//! What each object held, as data for the timeline of all clients.

use super::rows::Axis;
use crate::notation::clip;
use serde_json::json;
use std::collections::HashSet;
use tribunal_explain::{State, States};
use tribunal_history::history::{History, OpId};

/// `[[name,[[operation,text,from,length],…]],…]`, for the operations that the page has.
pub(super) fn json(
    history: &History,
    axis: &Axis,
    objects: &[States],
    taken: &[(usize, OpId)],
) -> serde_json::Value {
    let taken: HashSet<OpId> = taken.iter().map(|row| row.1).collect();
    let lane = |lane: &States| {
        let held = lane.held.iter().filter(|held| taken.contains(&held.0)).map(|(op, states, (from, to))| {
            let text = clip(&states.iter().map(State::to_string).collect::<Vec<_>>().join(" or "), 80);
            let (from, to) = (axis.at(history, *from), axis.at(history, *to));
            json!([op.0, text, from, to - from])
        });
        json!([lane.name, held.collect::<Vec<_>>()])
    };
    objects.iter().map(lane).collect()
}
