//! Measures how the times of events differ from the order in which they are listed.

use crate::history::ProcessId;
use crate::history::orders::{Disagreement, Offsets};

/// A few calls that overlap by their times may come from a recorder that reads the clock a moment early.
const FEWEST_OVERLAPS: usize = 3;

/// An operation, by the places of its events in the list.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) process: ProcessId,
    pub(super) call: usize,
    pub(super) answer: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Other,
    Call,
    Answer,
}

/// `times` are those of all events in the listed order. `timeouts` are the places of calls and of their
/// unknown outcomes.
///
/// # Complexity
/// O(n).
pub(super) fn measure(
    times: &[i64],
    spans: impl Iterator<Item = Span> + Clone,
    timeouts: impl Iterator<Item = (usize, usize)>,
    tolerance: i64,
) -> Disagreement {
    let mut roles = vec![Role::Other; times.len()];
    let mut is_serial = true;
    let mut operations = 0;
    for Span { call, answer, .. } in spans.clone() {
        roles[call] = Role::Call;
        if let Some(answer) = answer {
            roles[answer] = Role::Answer;
            is_serial &= answer == call + 1;
            operations += 1;
        }
    }

    let mut found = Disagreement { tolerance, ..Disagreement::default() };
    let mut latest_before = Vec::with_capacity(times.len());
    let [mut latest, mut latest_call, mut latest_answer] = [i64::MIN; 3];
    let mut overlaps = 0;
    for (&time, &role) in times.iter().zip(&roles) {
        latest_before.push(latest);
        found.step = found.step.max(latest.saturating_sub(time));
        latest = latest.max(time);
        match role {
            Role::Call => {
                found.removes_order |= time <= latest_answer;
                overlaps += usize::from(time < latest_answer);
                latest_call = latest_call.max(time);
            }
            Role::Answer => {
                found.adds_order |= time < latest_call;
                latest_answer = latest_answer.max(time);
            }
            Role::Other => {}
        }
    }

    let answered = spans.clone().filter_map(|span| Some((span.call, span.answer?)));
    let lateness = |(call, answer): (usize, usize)| latest_before[call].saturating_sub(times[answer]);
    found.lateness = answered.chain(timeouts).map(lateness).fold(0, i64::max);
    found.is_in_pairs = is_serial && overlaps >= FEWEST_OVERLAPS.max(operations / 8);
    if found.lateness > 0 {
        compare_clients(times, spans, &mut found);
    }
    found
}

fn compare_clients(times: &[i64], spans: impl Iterator<Item = Span>, found: &mut Disagreement) {
    let mut owners = vec![None; times.len()];
    for span in spans {
        for place in span.answer.into_iter().chain([span.call]) {
            owners[place] = Some(span.process);
        }
    }

    let mut offsets = Offsets::default();
    for (process, time) in owners.iter().zip(times).filter_map(|(&owner, &time)| Some((owner?, time))) {
        offsets.add(process, time);
    }
    offsets.explain(found);
}
