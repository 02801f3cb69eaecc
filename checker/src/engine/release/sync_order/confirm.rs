//! The orders of this module pair each acquire with the next release of its process. But a call that timed out may have come later
//! or never, and a hold may have lapsed. So unless the calls are plain, the solver must confirm a violation, on a small part.

use super::Saturation;
use crate::engine::reads_from::Found;
use crate::engine::solver;
use crate::history::Function;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Kind, LockNeeds, Parts};
use crate::spec::lock_rules::LockReply;

/// The work of the solver on operations that are only suspected of a violation.
const BRIEFLY: u64 = 1 << 26;

/// The most operations that are added to the suspects.
const MOST_BETWEEN: usize = 256;

impl Saturation<'_> {
    /// A violation of some nodes, or else of those and the nodes between them.
    pub(super) fn confirm(&self, suspects: &[u32], meter: &Meter) -> Found {
        if let found @ Some(_) = self.solve(suspects, meter)? {
            return Ok(found);
        }

        let moments = || suspects.iter().map(|&node| self.moments.of(node));
        let (Some(first), Some(last)) = (moments().min(), moments().max()) else { return Ok(None) };
        // A refused acquire would need all acquires that timed out.
        let is_refusal = |node: u32| {
            self.registers.kind(node) == Kind::Sync && {
                let call = self.syncs.calls.of(node);
                call.function == Function::Acquire && call.reply == LockReply::Refused
            }
        };
        let is_between = |&node: &u32| (first..=last).contains(&self.moments.of(node)) && !is_refusal(node);

        let between = Vec::from_iter(self.likely.iter().copied().filter(is_between));
        if between.len() > MOST_BETWEEN {
            Ok(None)
        } else {
            self.solve(&[suspects, &between].concat(), meter)
        }
    }

    /// The same, if the solver finds it soon.
    pub(super) fn confirm_briefly(&self, suspects: &[u32]) -> Found {
        match self.confirm(suspects, &self.meter.with_work(BRIEFLY)) {
            Err(Stop::Budget | Stop::Memory) => Ok(None),
            found => found,
        }
    }

    /// The solver gets the nodes, their sources, and all that their holds need.
    fn solve(&self, nodes: &[u32], meter: &Meter) -> Found {
        let Self { scope, registers, .. } = *self;
        let locks = LockNeeds::new(scope.history, registers).of(nodes.iter().copied());
        let nodes = registers.with_their_sources([nodes, &locks].concat());

        let part = Parts::new(registers, registers.sources.all()).take(&nodes);
        Ok(Some(solver::decide(scope, &part, meter)?).filter(|finding| finding.evidence.is_err()))
    }
}
