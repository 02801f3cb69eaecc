//! Starts the [local search](super::local) of registers from an order that is nearly legal.
//!
//! A fast procedure often applies to all of a history but a few things: reads with several possible sources, mismatched cas, or program
//! order within a tick of the clock. It orders the history without them. Here they are put back, and the search fixes the conflicts
//! that they cause. So the cost is O(n log n), and some moves for each conflict.

use super::cells::{Access, Cells};
use super::meaning::Meaning;
use super::steps::{Role, Step, is_allowed};
use super::{Operations, attempts};
use crate::history::OpId;
use crate::model::Model;
use crate::problem::parts::merge;
use crate::problem::{NONE, interval, number};
use rustc_hash::FxHashMap;
use std::ops::Range;

impl Operations<'_> {
    /// A legal order in real time, from a view of each key that may ignore `after`.
    pub(crate) fn order_near_views(
        self,
        model: Model,
        after: &FxHashMap<OpId, OpId>,
        views: &[Vec<OpId>],
        patience: u64,
    ) -> Option<Vec<OpId>> {
        let (ops, recorded, meaning) = self.in_time(model, after)?;
        let step_of: FxHashMap<OpId, u32> = ops.iter().copied().zip(0..).collect();

        let mut previous_on_key = vec![NONE; ops.len()];
        for pair in views.iter().flat_map(|view| view.windows(2)) {
            previous_on_key[step_of[&pair[1]] as usize] = step_of[&pair[0]];
        }
        let merged = merge(views, |op| interval(self.history, model, op).0);
        let merged: Vec<u32> = merged.iter().map(|op| step_of[op]).collect();

        let mut steps = on_finer_clock(&recorded, &merged);
        for (due, step) in (0..).zip(predecessors_first(&recorded, &previous_on_key, &merged)) {
            steps[step as usize].happen_at(due);
        }

        let order = attempts::find_near(&steps, &meaning, patience, self.meter)?;
        self.replayed(&ops, &order).filter(|_| is_allowed(&recorded, &order))
    }

    /// A legal order that keeps the order of each process, from such an order of all certain writes and some reads.
    pub(crate) fn order_near(self, partial: &[OpId], patience: u64) -> Option<Vec<OpId>> {
        let (ops, steps) = self.by_process();
        let meaning = self.meaning(&ops)?;
        let Meaning::Cells(cells) = &meaning else { return None };

        let step_of: FxHashMap<OpId, u32> = ops.iter().copied().zip(0..).collect();
        let partial: Vec<u32> = partial.iter().map(|op| step_of[op]).collect();
        let steps = with_early_reads(steps, cells, &partial);

        self.replayed(&ops, &attempts::find_near(&steps, &meaning, patience, self.meter)?)
    }
}

impl Step {
    fn happen_at(&mut self, due: i64) {
        self.due = due;
        if self.role == Role::Optional {
            self.role = Role::Changes;
        }
    }
}

/// The steps on a clock that ticks once for each step of an order in real time. It keeps every precedence of the recorded clock.
fn on_finer_clock(steps: &[Step], order: &[u32]) -> Vec<Step> {
    let (mut moments, mut now) = (Vec::with_capacity(order.len()), i64::MIN);
    for &step in order {
        now = now.max(steps[step as usize].start);
        moments.push(now);
    }

    let refined = steps.iter().map(|step| {
        let start = number(moments.partition_point(|&moment| moment < step.start)).into();
        let end = i64::from(number(moments.partition_point(|&moment| moment <= step.end))) - 1;
        Step { start, end: end.max(start), due: start, ..*step }
    });
    refined.collect()
}

/// The same order with each step after its predecessors in its process and on its key, except where these form a cycle.
fn predecessors_first(steps: &[Step], previous_on_key: &[u32], order: &[u32]) -> Vec<u32> {
    let mut is_met = vec![false; steps.len()];
    let mut is_new = |step: u32| step != NONE && !std::mem::replace(&mut is_met[step as usize], true);
    let (mut sorted, mut stack) = (Vec::with_capacity(order.len()), Vec::new());

    for &goal in order {
        if is_new(goal) {
            stack.push(goal);
        }
        while let Some(&step) = stack.last() {
            let predecessors = [previous_on_key[step as usize], steps[step as usize].after.unwrap_or(NONE)];
            match predecessors.into_iter().find(|&predecessor| is_new(predecessor)) {
                Some(predecessor) => stack.push(predecessor),
                None => sorted.extend(stack.pop()),
            }
        }
    }
    sorted
}

/// The steps without times. Writes are due in the given order, at even times. Each read is due at the first odd time at which it is
/// legal, because that leaves most room for the next ones of its process.
fn with_early_reads(mut steps: Vec<Step>, cells: &Cells, order: &[u32]) -> Vec<Step> {
    let end = 2 * i64::from(number(order.len()));
    for step in &mut steps {
        *step = step.untimed(end);
    }
    for (place, &step) in (0..).zip(order) {
        steps[step as usize].happen_at(2 * place);
    }
    let lifetimes = Lifetimes::new(&steps, cells, order);

    // A step that the order lacks is due no later than the next one of its process.
    for step in (0..steps.len()).rev() {
        if let Step { after: Some(previous), due, .. } = steps[step] {
            steps[previous as usize].due = due.min(steps[previous as usize].due);
        }
    }

    for step in 0..steps.len() {
        let Step { role, after, due, .. } = steps[step];
        let earliest = after.map_or(-1, |previous| steps[previous as usize].due | 1);
        steps[step].due = match (role, cells.of(number(step))) {
            (Role::Changes, _) => due,
            (Role::Observes, &[(cell, access)]) => lifetimes.best_time(cell, access, earliest..due),
            _ => earliest,
        };
    }
    steps
}

/// For each cell and value, the ascending ranges of times at which the cell holds the value.
struct Lifetimes(FxHashMap<(u32, u64), Vec<Range<i64>>>);

impl Lifetimes {
    fn new(steps: &[Step], cells: &Cells, order: &[u32]) -> Self {
        let mut ranges: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let mut held: Vec<(u64, i64)> = cells.initial.iter().map(|value| (value.unwrap_or(0), -1)).collect();

        for &step in order {
            if let Some(&(cell, Access::Write(new))) = cells.of(step).last()
                && let (old, since) = held[cell as usize]
                && old != new
            {
                let now = steps[step as usize].due + 1;
                ranges.entry((cell, old)).or_default().push(since..now);
                held[cell as usize] = (new, now);
            }
        }

        for (cell, (value, since)) in (0..).zip(held) {
            ranges.entry((cell, value)).or_default().push(since..i64::MAX);
        }
        Self(ranges)
    }

    /// The first of some times at which a read is legal, or else the one that is nearest to such a time.
    fn best_time(&self, cell: u32, access: Access, times: Range<i64>) -> i64 {
        let (Access::Read(value) | Access::Differs(value)) = access else { return times.start };
        let ranges = self.0.get(&(cell, value)).map_or(&[][..], Vec::as_slice);
        let (past, rest) = ranges.split_at(ranges.partition_point(|range| range.end <= times.start));

        // The read is illegal from the one time until the other.
        let (from, until) = match (access, rest.first()) {
            (Access::Read(_), Some(next)) => (past.last().map_or(i64::MIN, |last| last.end), next.start),
            (Access::Differs(_), Some(held)) if held.contains(&times.start) => (held.start, held.end),
            _ => return times.start,
        };

        if until.saturating_sub(times.end) < times.start.saturating_sub(from) {
            until.min(times.end - 1).max(times.start)
        } else {
            times.start
        }
    }
}
