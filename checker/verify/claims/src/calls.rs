//! The claim about typed calls, whose meaning only their spec knows, and its check by a replay.

mod search;

pub use search::has_order;

use crate::verifier::{Checked, Fault, require};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::Outcome;
use tribunal_history::spec::SequentialSpec;

/// A spec that is not deterministic is followed through at most this many states at once.
const STATES: usize = 4_096;

/// A recorded call.
pub struct Recorded<'a, S: SequentialSpec> {
    pub process: u64,
    pub op: &'a S::Op,
    /// `None` unless it returned with a known result.
    pub ret: Option<&'a S::Ret>,
    pub outcome: Outcome,
    pub start: i64,
    pub end: i64,
}

/// A legal order of calls, after which one more does not fit. The numbers are indices of calls, and the states are the part of the
/// object that the misfit works on.
#[derive(Clone, Debug)]
pub struct CallOrder<State> {
    pub misfit: usize,
    pub steps: Vec<usize>,
    /// The last steps that changed the state, each with the state that it left.
    pub changes: Vec<(usize, State)>,
    pub has_earlier_changes: bool,
    /// The state after all steps.
    pub last: State,
    /// The steps have every change of the misfit's part that must come before it.
    pub is_whole: bool,
}

impl<State: Clone + Eq + std::hash::Hash> CallOrder<State> {
    /// Checks the claim. With `in_real_time`, a call that returned comes before all that began later.
    ///
    /// # Errors
    /// If it is false, or the object has too many possible states.
    pub fn check<S: SequentialSpec<State = State>>(
        &self,
        spec: &S,
        calls: &[Recorded<'_, S>],
        in_real_time: bool,
    ) -> Result<(), Fault> {
        let mut placed = FxHashSet::default();
        let are_calls = self.steps.iter().chain([&self.misfit]).all(|&call| {
            placed.insert(call) && calls.get(call).is_some_and(|call| call.outcome != Outcome::Fail)
        });
        require(are_calls, "a step is no call that may have happened, or occurs twice")?;
        self.keeps_the_order(calls, in_real_time)?;

        let misfit = &calls[self.misfit];
        let is_due = |call: &Recorded<'_, S>| {
            let is_earlier = call.end < misfit.start && (in_real_time || call.process == misfit.process);
            let shares_part =
                spec.partition(call.op).zip(spec.partition(misfit.op)).is_none_or(|(a, b)| a == b);
            call.outcome == Outcome::Ok && is_earlier && shares_part && !spec.observes(call.op, call.ret)
        };
        let has_all =
            || calls.iter().enumerate().all(|(index, call)| placed.contains(&index) || !is_due(call));
        require(!self.is_whole || has_all(), "the order lacks a call")?;

        self.replay(spec, calls)
    }

    fn keeps_the_order<S: SequentialSpec>(&self, calls: &[Recorded<'_, S>], in_real_time: bool) -> Checked {
        let (mut latest, mut of_process) = (i64::MIN, FxHashMap::default());
        for call in self.steps.iter().map(|&call| &calls[call]) {
            let own = of_process.entry(call.process).or_insert(i64::MIN);
            let begun = if in_real_time { latest } else { *own };
            require(
                call.outcome != Outcome::Ok || begun <= call.end,
                "a call comes after one that began when it had returned",
            )?;
            (latest, *own) = (latest.max(call.start), call.start.max(*own));
        }
        Ok(())
    }

    fn replay<S: SequentialSpec<State = State>>(&self, spec: &S, calls: &[Recorded<'_, S>]) -> Checked {
        let misfit = &calls[self.misfit];
        let focus = |state: &State| spec.focus(state, misfit.op).unwrap_or_else(|| state.clone());
        let mut states = vec![spec.initial()];
        let mut changes = self.changes.iter().peekable();
        let mut claimed = (!self.has_earlier_changes).then(|| focus(&states[0]));

        for &step in &self.steps {
            let mut next = Vec::new();
            states.iter().for_each(|state| spec.step(state, calls[step].op, calls[step].ret, &mut next));
            if let Some((_, left)) = changes.next_if(|change| change.0 == step) {
                claimed = Some(left.clone());
            }

            next.retain(|state| claimed.as_ref().is_none_or(|claimed| focus(state) == *claimed));
            if next.len() > 1 {
                let mut seen = FxHashSet::default();
                next.retain(|state| seen.insert(state.clone()));
            }
            require(!next.is_empty(), "a step is not legal, or leaves another state")?;
            if next.len() > STATES {
                return Err(Fault::Unverified("the object has too many possible states".into()));
            }
            states = next;
        }

        let refuses = |state: &State| {
            let mut next = Vec::new();
            spec.step(state, misfit.op, misfit.ret, &mut next);
            next.is_empty() && focus(state) == self.last
        };
        require(changes.next().is_none(), "a change is no step of the order")?;
        require(states.iter().any(refuses), "the call fits, or meets another state")
    }
}
