//! Reasons about the locks of weak, release and entry consistency. Holds that overlap have a proof by paths instead.

use super::Scene;
use crate::claim::reason::Because;
use tribunal_history::history::{Function, OpId};
use tribunal_verify::locks::LockRules;

impl Scene<'_> {
    pub(super) fn breaks_rule_of_locks(&self, because: &Because) -> Option<bool> {
        let (history, op) = (self.history, self.op);
        let rules = LockRules::new(history);

        Some(match *because {
            Because::NobodyHeld => {
                self.is(op, Function::Acquire)
                    && self.was_refused(op)
                    && rules.possible_holders(op).is_empty()
            }
            Because::StillHeld { acquire } => {
                let is_open =
                    || rules.end_of(acquire).is_some_and(|end| end.is_none_or(|end| rules.precedes(op, end)));
                self.is(op, Function::Release)
                    && self.was_refused(op)
                    && self.is_granted(acquire, Function::Acquire)
                    && self.verifier.in_program_order(acquire, op)
                    && !rules.may_lapse_before(acquire, op)
                    && is_open()
            }
            Because::Fence { other } => {
                let (own, earlier) = (self.fence(op)?, self.fence(other)?);
                let may_share = history.shared(op) && history.shared(other);

                // If its own hold was still open when the other acquire had returned, that one came first.
                let outlasts = || {
                    let is_open = |end: Option<OpId>| end.is_none_or(|end| rules.precedes(other, end));
                    rules.lasts(op, other) && rules.end_of(op).is_some_and(is_open)
                };
                (rules.precedes(other, op) || !may_share && outlasts())
                    && (own < earlier || own == earlier && !history.shared(op))
            }
            _ => false,
        })
    }
}
