//! Whether an operation that a core leaves out may have changed the state that the core's operations see. The rules for all data
//! types come first, then those of the specific type.

mod containers;
mod ends;
mod lists;
mod locks;

use crate::certificate::verify::Case;
use crate::certificate::verify::fault::Fault;
use crate::history::{Function, OpId, Outcome};
use crate::spec::{AnyOp, AnySpec, Decoder, Object, SpecError, SpecKind, kept, object_of};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::hash_map::Entry;

pub(super) use containers::lost_removals;

/// Operations that a core leaves out, and the core.
pub(super) struct LeftOut<'a> {
    pub(super) case: &'a Case<'a>,
    /// The core's operations.
    pub(super) members: &'a FxHashSet<OpId>,
    /// The members whose results do not count.
    pub(super) pending: &'a [OpId],
    /// The operations left out that may have come before operations of the core.
    pub(super) candidates: Vec<OpId>,
}

impl LeftOut<'_> {
    /// The first operation that may have changed the state that the core's operations see.
    pub(super) fn first_that_matters(mut self) -> Result<Option<OpId>, Fault> {
        self.candidates = self.changing()?;
        Ok(match self.case.spec {
            SpecKind::AppendList => lists::first_that_shows(&self),
            SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::Semaphore => {
                locks::first_that_matters(&self)
            }
            SpecKind::Deque | SpecKind::OrderedSet => ends::first_that_matters(&self),
            SpecKind::Custom => self.first_on_a_cell_of_the_core(),
            _ => containers::first_that_matters(&self),
        })
    }

    /// An operation sees only the cells of its footprint. One without a footprint meets every other.
    fn first_on_a_cell_of_the_core(&self) -> Option<OpId> {
        let history = self.case.history;
        let Some(members) =
            self.members.iter().map(|&op| Some((op, history.footprint(op)?))).collect::<Option<Vec<_>>>()
        else {
            return containers::first_that_matters(self);
        };

        self.candidates.iter().copied().find(|&candidate| {
            let written = history.footprint(candidate);
            members.iter().any(|(member, cells)| {
                let comes_first = self.is_certain(*member) && self.case.one_view_order(*member, candidate);
                !comes_first
                    && written.as_ref().is_none_or(|written| cells.iter().any(|cell| written.contains(cell)))
            })
        })
    }

    /// The operations that may have changed an object of the core at any time.
    pub(super) fn changing(&self) -> Result<Vec<OpId>, Fault> {
        let (case, candidates) = (self.case, &self.candidates);
        let members: Vec<OpId> = self.members.iter().copied().collect();
        Changing { case, members: &members, candidates }.find()
    }

    /// The operation took effect, and its result counts.
    fn is_certain(&self, op: OpId) -> bool {
        self.case.history.outcome(op) == Outcome::Ok && !self.pending.contains(&op)
    }
}

/// Finds the `candidates` that may have changed the state of an object of the members. They do more than observe, and work on a
/// part of the object that a member works on (elements of a set do not depend on each other).
struct Changing<'a> {
    case: &'a Case<'a>,
    members: &'a [OpId],
    candidates: &'a [OpId],
}

/// The part of the object that an operation works on; `None` = all of it.
type Part = Option<u64>;

impl Changing<'_> {
    fn find(&self) -> Result<Vec<OpId>, Fault> {
        let mut decoder = Decoder::new(self.case.history);
        let mut objects: FxHashMap<Object, (AnySpec, Vec<Part>)> = FxHashMap::default();
        for &member in self.members {
            if let Some((object, op)) = self.decode(&mut decoder, member)? {
                let (spec, parts) = match objects.entry(object) {
                    Entry::Occupied(entry) => entry.into_mut(),
                    Entry::Vacant(entry) => {
                        entry.insert((self.case.spec.object(self.case.history, object)?, Vec::new()))
                    }
                };
                parts.push(spec.part(&op));
            }
        }
        let mut found = Vec::new();
        for &candidate in self.candidates {
            let Some((object, op)) = self.decode(&mut decoder, candidate)? else { continue };
            let Some((spec, parts)) = objects.get(&object) else { continue };
            let part = spec.part(&op);
            let meets = |other: &Part| part.is_none() || other.is_none() || *other == part;
            // A call that changes nothing may narrow down what the state is. Without it more is allowed.
            let history = self.case.history;
            let looks = history.function(candidate) == Function::Call && history.changed_nothing(candidate);
            if !looks && !spec.observes(&op) && parts.iter().any(meets) {
                found.push(candidate);
            }
        }
        Ok(found)
    }

    /// The object, operation and result, if the data type checks this operation.
    fn decode(&self, decoder: &mut Decoder<'_>, op: OpId) -> Result<Option<(Object, AnyOp)>, SpecError> {
        let (history, kind) = (self.case.history, self.case.spec);
        let Some(object) = object_of(history, kind, op).filter(|_| kept(history, kind, op)) else {
            return Ok(None);
        };
        Ok(Some((object, kind.operation(decoder, op)?)))
    }
}
