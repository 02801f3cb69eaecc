//! From a violation to a small core: operations that violate the model by themselves.
//!
//! # Problem
//! A history has no view. Which few of its operations show that?
//!
//! # Algorithm
//! First take a prefix of the history, up to the response that could not be explained. Operations in flight lose their results.
//! Then [`delta`] debugging leaves out operations, and a search with a budget decides each attempt. [`removal`] says which
//! operations must be left out together to stay sound.
//!
//! # Why it is correct
//! A consistent history stays consistent if we leave out operations that change nothing, or that no remaining operation could
//! have read. So if the rest is violated, the history is violated. The certificate's verifier uses the same argument, and checks
//! it with its own code.
//!
//! # Complexity
//! Each attempt is a search on the remaining operations. A core of m operations takes O(m log n) attempts. All budgets are
//! counted in steps, so the core does not depend on the clock.

mod removal;
mod sources;

use super::delta::{self, Attempt};
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::{Function, History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::leases::is_given;
use crate::problem::prefixes::Prefix;
use crate::sort;
use crate::spec::{SpecKind, kept};
use removal::{Removal, needs_blocks};
use rustc_hash::FxHashSet;
use std::cmp::Reverse;
use tribunal_base::sort::Sort;

/// How many operations and steps of searches all attempts together may take.
const EFFORT: u64 = 1_000_000;
/// So many counters of vector clocks take as long as one step.
const COUNTERS: u64 = 32;
/// With fewer operations than this, checking all is as quick as checking only the last ones.
const LONG: usize = 1_000;
/// The effort allowed for showing that the last few operations are violated by themselves.
const RECENT: u64 = EFFORT / 8;
/// The last operations go back this many writes. That effort is not enough for many more.
const WRITES: usize = 1 << 13;

/// Consistent parts of at most this many operations are remembered. A comparison with all of them is then cheaper than a check.
const REMEMBERED: usize = 64;

/// Whether a history is violated, and the steps that it took to say so.
pub(crate) type Oracle<'a> = &'a (dyn Fn(&History, &Meter) -> (Option<bool>, u64) + 'a);

/// A violated part: what is known when its search ends.
pub(crate) struct Violation<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub model: Model,
    /// The part.
    pub ops: &'a [OpId],
    /// Ever longer prefixes of the part, with the operations whose results they cut off. The first is normally enough.
    pub prefixes: Vec<Prefix>,
    pub stuck: Option<OpId>,
    pub longest: Vec<OpId>,
    /// Whether some operations violate the model by themselves (`None` = not decided within its budget), and the steps
    /// that it took.
    pub violates: Oracle<'a>,
    pub meter: &'a Meter,
}

/// The refutation of a violated part, as small as the budget allows.
pub(crate) fn refute(violation: Violation<'_>) -> Refutation {
    // A core in real time guides the procedures of other models, so only the many checks of an explanation go without it.
    let purpose = violation.meter.purpose();
    let may_skip =
        violation.model == Model::Sequential || violation.model == Model::Linearizable && purpose.is_brief;
    if may_skip && !purpose.wants_small_evidence {
        return told(violation, None);
    }

    // A value that a lease gives back may repair any violation. Then nothing may be left out.
    if violation.ops.iter().any(|&op| is_given(violation.history, op)) {
        let whole = (violation.ops.to_vec(), Vec::new());
        return told(violation, Some(whole));
    }
    // If a crash may roll the store back, taken values may return. Then blocks are of no use.
    if needs_blocks(violation.history, violation.kind, violation.ops)
        && violation.model != Model::BufferedDurableLinearizable
    {
        let core = in_blocks(&violation);
        return told(violation, core);
    }
    let is_long = violation.ops.len() > LONG;
    let core = is_long.then(|| recent(&violation, RECENT)).flatten().or_else(|| {
        let mut effort = EFFORT;
        let mut shrinking = Shrinking { violation: &violation, effort: &mut effort };
        let whole = (violation.ops.to_vec(), Vec::new());
        let mut prefixes = violation.prefixes.iter().chain([&whole]);
        let (ops, pending) = prefixes.find(|(ops, pending)| shrinking.still_violates(ops, pending))?;
        let (ops, removal) = told_by(&violation, ops, pending);
        let last = shrinking.last_ones(&removal, (&ops, &ops), pending).unwrap_or(ops);
        Some(shrinking.shrink(&removal, last, pending))
    });
    told(violation, core)
}

/// The core of a container: as few blocks as possible, chosen from the blocks around the stuck operation or from all blocks. No
/// result is cut off, because then no block could be left out.
fn in_blocks(violation: &Violation<'_>) -> Option<Prefix> {
    let Violation { history, kind, model, ops, stuck, .. } = *violation;
    let removal = Removal::new(history, kind, model, ops, &[]);
    let until = stuck.map_or(i64::MAX, |stuck| history.end(stuck));
    let early: Vec<OpId> = ops.iter().copied().filter(|&op| history.start(op) <= until).collect();
    let mut effort = EFFORT;
    let mut shrinking = Shrinking { violation, effort: &mut effort };
    let part = shrinking.last_ones(&removal, (&early, ops), &[]);
    let part = part.or_else(|| shrinking.still_violates(ops, &[]).then(|| ops.to_vec()))?;
    Some(shrinking.shrink(&removal, part, &[]))
}

/// The refutation of a part that has not been checked yet, if a few operations before the stuck one are violated by themselves,
/// and at most `effort` steps show it.
pub(crate) fn refute_suffix(violation: Violation<'_>, effort: u64) -> Option<Refutation> {
    let core = recent(&violation, effort.min(RECENT))?;
    Some(told(violation, Some(core)))
}

/// A core of the last few operations, if at most `effort` steps find a violation in them. Then the others need no check.
fn recent(violation: &Violation<'_>, mut effort: u64) -> Option<Prefix> {
    // For other types, only prefixes may be checked by themselves.
    if violation.kind != SpecKind::Register {
        return None;
    }
    let (ops, pending) = violation.prefixes.first()?;
    let (ops, horizon) = sources::recent(violation.history, violation.model, ops, WRITES);
    let (ops, removal) = told_by(violation, &ops, pending);
    let removal = removal.since(horizon);
    let last = Shrinking { violation, effort: &mut effort }.last_ones(&removal, (&ops, &ops), pending)?;
    effort = EFFORT;
    Some(Shrinking { violation, effort: &mut effort }.shrink(&removal, last, pending))
}

/// The operations that give information, and the rules for a part of them.
fn told_by<'a>(violation: &Violation<'a>, ops: &[OpId], pending: &[OpId]) -> (Vec<OpId>, Removal<'a>) {
    let Violation { history, kind, model, .. } = *violation;
    let silent: FxHashSet<OpId> =
        pending.iter().copied().filter(|&op| is_silent(history, kind, op)).collect();
    let ops: Vec<OpId> = ops.iter().copied().filter(|op| !silent.contains(op)).collect();
    let removal = Removal::new(history, kind, model, &ops, pending);
    (ops, removal)
}

fn told(violation: Violation<'_>, core: Option<Prefix>) -> Refutation {
    let proved = core.is_some();
    let (mut operations, mut pending) = core.unwrap_or_else(|| (violation.ops.to_vec(), Vec::new()));
    let exhausted = !proved || operations.len() > ENUMERABLE;
    if !exhausted
        && let Some(whole) = with_all_sources(violation.history, violation.kind, violation.ops, &operations)
    {
        operations = whole;
    }
    operations.sort_by_rank();
    pending.sort_by_rank();
    let core =
        Refutation::Core { operations, pending, stuck: violation.stuck, longest: Vec::new(), exhausted };
    with_longest(core, violation.longest)
}

/// A core with the longest order that a search reached, if that order is not too long to report.
pub(crate) fn with_longest(mut core: Refutation, order: Vec<OpId>) -> Refutation {
    if let Refutation::Core { longest, .. } = &mut core
        && order.len() <= 1000
    {
        *longest = order;
    }
    core
}

/// The core of a register with every write of the values that it reads (for a mismatched cas, every write), if it is still small.
/// Such a core is easier to believe.
///
/// It is also violated, because adding operations back to a core does not repair it.
pub(crate) fn with_all_sources(
    history: &History,
    kind: SpecKind,
    ops: &[OpId],
    core: &[OpId],
) -> Option<Vec<OpId>> {
    if kind != SpecKind::Register {
        return None;
    }
    let mut whole = core.to_vec();
    loop {
        let cells: FxHashSet<_> = whole.iter().filter_map(|&op| sources::read(history, op)).collect();
        let before = whole.len();
        let exact: FxHashSet<_> = whole
            .iter()
            .filter(|&&op| sources::mismatched(history, op))
            .filter_map(|&op| history.micro(op).key())
            .collect();
        let lacking = |op: &&OpId| {
            let wanted = |cell: sources::Cell| cells.contains(&cell) || exact.contains(&cell.0);
            sources::write(history, **op).is_some_and(wanted) && !whole.contains(op)
        };
        let more: Vec<OpId> = ops.iter().filter(lacking).take(ENUMERABLE + 1).copied().collect();
        whole.extend(more);
        if whole.len() > ENUMERABLE {
            return None;
        }
        if whole.len() == before {
            return Some(whole);
        }
    }
}

struct Shrinking<'a, 'b> {
    violation: &'a Violation<'b>,
    effort: &'a mut u64,
}

impl Shrinking<'_, '_> {
    /// Whether the operations violate the model by themselves. Also false if that is not decided in time.
    fn still_violates(&mut self, operations: &[OpId], pending: &[OpId]) -> bool {
        self.ask(operations, pending) == Some(true)
    }

    /// Like `still_violates`, but `None` if it is not decided.
    fn ask(&mut self, operations: &[OpId], pending: &[OpId]) -> Option<bool> {
        if *self.effort < operations.len() as u64 || self.violation.meter.check().is_err() {
            *self.effort = 0;
            return None;
        }
        let part = self.violation.history.subset(operations, pending);
        let (violated, steps) = (self.violation.violates)(&part, self.violation.meter);
        *self.effort = self.effort.saturating_sub(operations.len() as u64 + steps);

        // In a long cycle every operation is needed, and every attempt has a counter for each of them and each process.
        if self.violation.model == Model::Sequential && violated != Some(true) {
            let counters = part.len() as u64 * part.process_count() as u64;
            *self.effort = self.effort.saturating_sub(counters / COUNTERS);
        }
        violated
    }

    /// Leaves out what can be left out of `rest`, which violates the model.
    fn shrink(&mut self, removal: &Removal<'_>, rest: Vec<OpId>, pending: &[OpId]) -> Prefix {
        let mut consistent: Vec<Vec<OpId>> = Vec::new();
        let rest = delta::smallest(rest, &mut |rest, range| {
            // Even if nothing can be left out, the attempt costs a pass over the rest.
            *self.effort = self.effort.saturating_sub(rest.len() as u64 / 4);
            let left = removal.without(rest, &rest[range], self.effort);

            // A sound part of a consistent one is consistent.
            if let Some(left) =
                left.filter(|left| !consistent.iter().any(|known| is_subsequence(left, known)))
            {
                match self.ask(&left, &cut(pending, &left)) {
                    Some(true) => return Attempt::Violated(left),
                    Some(false) if left.len() <= REMEMBERED => consistent.push(left),
                    _ => {}
                }
            }
            if *self.effort == 0 { Attempt::Over } else { Attempt::Needed }
        });
        let pending = cut(pending, &rest);
        (rest, pending)
    }

    /// Most violations show in the last few operations and the writes that they read. So this tries more and more of them. It
    /// first adds only writes to the stuck operation, because writes need no others. `last` holds the candidate operations.
    fn last_ones(
        &mut self,
        removal: &Removal<'_>,
        (last, operations): (&[OpId], &[OpId]),
        pending: &[OpId],
    ) -> Option<Vec<OpId>> {
        let history = self.violation.history;
        let mut by_time = last.to_vec();
        by_time.sort_by_rank();
        sort::by_key(&mut by_time, |op| Reverse(history.end(op)));
        by_time.retain(|&op| history.end(op) != crate::history::NEVER);
        let stuck = self.violation.stuck.filter(|op| operations.contains(op));
        let writes: Vec<OpId> =
            by_time.iter().copied().filter(|&op| history.function(op) == Function::Write).collect();
        for seeds in [&writes, &by_time] {
            let mut window = 8;
            while window < operations.len().min(4 * seeds.len()) {
                let last = seeds.iter().take(window).copied().filter(|op| Some(*op) != stuck);
                if let Some(part) = removal.closed(operations, stuck.into_iter().chain(last), self.effort)
                    && part.len() < operations.len() / 2
                    && self.still_violates(&part, &cut(pending, &part))
                {
                    return Some(part);
                }
                window *= 4;
            }
        }
        None
    }
}

fn is_subsequence(part: &[OpId], whole: &[OpId]) -> bool {
    let mut rest = whole.iter();
    part.iter().all(|op| rest.any(|other| other == op))
}

/// The pending operations that remain.
fn cut(pending: &[OpId], left: &[OpId]) -> Vec<OpId> {
    if pending.is_empty() {
        return Vec::new();
    }
    let left: FxHashSet<OpId> = left.iter().copied().collect();
    pending.iter().copied().filter(|op| left.contains(op)).collect()
}

/// Whether an operation gives no information once its result is cut off.
fn is_silent(history: &History, kind: SpecKind, op: OpId) -> bool {
    let part = history.subset(&[op], &[op]);
    !kept(&part, kind, OpId(0))
}
