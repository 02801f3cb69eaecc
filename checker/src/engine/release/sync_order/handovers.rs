//! Happens-before from an order of the synchronisation operations, as a timeline.
//!
//! The cause of a taking operation is the last giving one on its lock. If a giving operation does not follow the one before it, as
//! among shared holds, an extra step joins the two.

use crate::engine::scope::Scope;
use crate::problem::reads_from::{COMMON, Kind, NONE, Registers, Timeline, role, synchronised_order};

/// What has been handed over on one lock.
#[derive(Clone, Copy)]
struct Handed {
    /// The step that follows all giving operations so far.
    place: u32,
    /// The last operation that has taken that step.
    taken_by: u32,
}

/// The timeline in which the synchronisation operations that take part have the order of `syncs`. The other operations follow `likely`.
pub(super) fn timeline(scope: Scope<'_>, registers: &Registers, likely: &[u32], syncs: &[u32]) -> Timeline {
    let mut linking = Linking {
        scope,
        registers,
        previous: synchronised_order(scope.history, scope.model, registers),
        places: vec![NONE; registers.len()],
        links: Vec::with_capacity(registers.len()),
        handed: vec![Handed { place: NONE, taken_by: NONE }; scope.history.lock_count() + 1],
        stack: Vec::new(),
    };

    // A call that is not in the order did not happen or was refused, and is passed like any other step.
    let mut is_listed = vec![false; registers.len()];
    syncs.iter().for_each(|&sync| is_listed[sync as usize] = true);

    let mut syncs = syncs.iter();
    for &node in likely {
        while is_listed[node as usize]
            && linking.places[node as usize] == NONE
            && let Some(&sync) = syncs.next()
        {
            linking.synchronise(sync);
        }
        linking.reach(node);
    }
    Timeline::linked(registers, linking.places, &linking.links)
}

struct Linking<'a> {
    scope: Scope<'a>,
    registers: &'a Registers,
    previous: Vec<u32>,
    places: Vec<u32>,
    links: Vec<(u32, u32, u32)>,
    /// By lock, and last for what all syncs share.
    handed: Vec<Handed>,
    stack: Vec<u32>,
}

impl Linking<'_> {
    /// Places a node and its predecessors in program order, unless they are placed.
    #[inline]
    fn reach(&mut self, mut node: u32) {
        while node != NONE && self.places[node as usize] == NONE {
            self.stack.push(node);
            node = self.previous[node as usize];
        }

        let mut previous = self.places.get(node as usize).copied().unwrap_or(NONE);
        while let Some(node) = self.stack.pop() {
            self.links.push((node, previous, NONE));
            previous = self.links.len() as u32 - 1;
            self.places[node as usize] = previous;
        }
    }

    fn synchronise(&mut self, sync: u32) {
        let Self { scope, registers, .. } = *self;
        debug_assert_eq!(registers.kind(sync), Kind::Sync);
        self.reach(sync);

        let function = scope.history.function(registers.op(sync));
        let Some(role) = role(scope.model, function, registers.key(sync)) else { return };
        let lock = if role.place == COMMON { self.handed.len() - 1 } else { role.place as usize };
        let (handed, mut place) = (&mut self.handed[lock], self.places[sync as usize]);

        if role.takes {
            self.links[place as usize].2 = handed.place;
            // Nothing in its process follows an acquire that timed out.
            if role.gives || !registers.is_unanswered(sync) {
                handed.taken_by = sync;
            }
        }
        if role.gives {
            let taken_by = handed.taken_by;
            let follows = taken_by == sync || taken_by != NONE && registers.chains.ordered(taken_by, sync);
            if handed.place != NONE && !follows {
                self.links.push((sync, place, handed.place));
                place = self.links.len() as u32 - 1;
            }
            *handed = Handed { place, taken_by: NONE };
        }
    }
}
