//! Program order among the events of sets, lists and counters, as far as a model makes updates visible along it.
//!
//! A read sees an update iff a path leads from the update to the read. Each step of it is an edge of this graph, or leads from an
//! update to a read that saw it.

use super::reads_from::NONE;
use crate::history::OpId;
use crate::model::Guarantees;
use crate::spec::replicated::Events;

/// The predecessors of each node, of which there are at most two.
///
/// The first nodes are the events. Unless all four guarantees hold, each event has a second node, which stands for it and all earlier
/// events of its kind and its process.
pub(crate) struct Program(Vec<[u32; 2]>);

impl Program {
    pub(crate) fn new(events: &Events, set: Guarantees) -> Self {
        let (count, is_whole) = (events.all.len(), set == Guarantees::ALL);
        let mut before = vec![[NONE; 2]; if is_whole { count } else { 2 * count }];
        let up_to = |event: u32| if event == NONE { NONE } else { event + count as u32 };

        // By process: its last read and its last update, or only its last event.
        let mut last = vec![[NONE; 2]; events.of_process.rows()];
        for (event, of) in events.numbers().zip(&events.all) {
            let (last, kind) = (&mut last[of.process as usize], usize::from(!is_whole && of.is_update()));

            if is_whole {
                before[event as usize] = *last;
            } else {
                let counts = |earlier: u32| earlier != NONE && events.is_guaranteed(set, earlier, event);
                before[event as usize] =
                    last.map(|earlier| if counts(earlier) { up_to(earlier) } else { NONE });
                before[up_to(event) as usize] = [event, up_to(last[kind])];
            }
            if of.is_certain {
                last[kind] = event;
            }
        }
        Self(before)
    }

    pub(crate) fn nodes(&self) -> usize {
        self.0.len()
    }

    #[inline]
    pub(crate) fn before(&self, node: u32) -> impl Iterator<Item = u32> + use<> {
        self.0[node as usize].into_iter().filter(|&earlier| earlier != NONE)
    }
}

/// The operations of events.
pub(crate) fn ops(events: &Events, of: impl IntoIterator<Item = u32>) -> Vec<OpId> {
    of.into_iter().map(|event| events[event].op).collect()
}

/// The operations of pairs of events.
pub(crate) fn pairs(events: &Events, of: impl IntoIterator<Item = (u32, u32)>) -> Vec<(OpId, OpId)> {
    of.into_iter().map(|(from, to)| (events[from].op, events[to].op)).collect()
}
