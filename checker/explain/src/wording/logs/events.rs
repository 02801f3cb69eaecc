//! What a diagram by replica shows, from left to right.
//!
//! Logs have no times, so the order is a logical one. It keeps the order of each replica. As far as that allows, it also keeps the
//! order of each client, and puts a write before its arrival at a replica.

use crate::explanation::Event;
use crate::find::logs::Breach;
use crate::notation::versions::written;
use crate::replicas::{Logs, home, is_implicit};
use tribunal_checker::history::{History, OpId, ReplicaId};

/// The `shown` operations, and the arrivals of their writes that matter.
pub(super) fn of(history: &History, logs: &Logs<'_>, breach: &Breach, shown: &[OpId]) -> Vec<Event> {
    let sources =
        breach.reads(logs).into_iter().filter_map(|(read, write)| Some((write, history.replica(read)?)));
    let mut arrivals: Vec<(OpId, ReplicaId)> =
        sources.chain(shown.iter().map(|&op| (op, breach.replica))).collect();
    arrivals.sort_unstable();
    arrivals.dedup();

    // Each event has its rank in the input: the operations before it, and then its place in the log.
    let operation =
        |&op: &OpId| ((op.0, usize::MAX), Event { op, replica: home(history, op), arrival: None });
    let mut events: Vec<((u32, usize), Event)> = shown.iter().map(operation).collect();

    for (op, replica) in arrivals {
        let Some(place) = logs.place(replica, op) else { continue };
        let position = logs.of(replica)[place].position;

        // One bar is enough for a write that its own replica applied at once.
        let is_at_once = position == op.0 + 1 || is_implicit(history, history.process(op));
        match events.iter_mut().find(|(_, own)| is_at_once && own.op == op && own.replica == Some(replica)) {
            Some((rank, _)) => *rank = (position, place),
            None => {
                let arrival = Some(format!("apply {}", written(history, op)));
                events.push(((position, place), Event { op, replica: Some(replica), arrival }));
            }
        }
    }

    events.sort_by_key(|event| event.0);
    causes_first(history, events.into_iter().map(|event| event.1).collect())
}

/// Moves events behind their causes, but never past another event of their replica.
fn causes_first(history: &History, mut left: Vec<Event>) -> Vec<Event> {
    let rank = |op: OpId| history.program_rank(op);
    let causes = |a: &Event, b: &Event| match (&a.arrival, &b.arrival) {
        (None, None) => history.process(a.op) == history.process(b.op) && rank(a.op) < rank(b.op),
        (None, Some(_)) => a.op == b.op,
        (Some(_), _) => false,
    };

    let mut sorted = Vec::new();
    while !left.is_empty() {
        let is_ready = |&at: &usize| {
            let event = &left[at];
            let is_first =
                event.replica.is_none() || left[..at].iter().all(|other| other.replica != event.replica);
            is_first && !left.iter().any(|other| causes(other, event))
        };
        let next = (0..left.len()).find(is_ready).unwrap_or(0);
        sorted.push(left.remove(next));
    }
    sorted
}
