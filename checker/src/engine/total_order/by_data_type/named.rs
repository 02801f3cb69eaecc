//! Checks for data types whose calls are identified by name.
//!
//! Each type gets a [`sweep`] over the states of its definition. Two kinds get more, because the whole history shows more than
//! one state. The [`versions`] show when a write of unknown outcome may take effect. The values that leave a [`queue`] show the
//! order in which they went in.

mod call;
mod config;
mod queue;
mod sweep;
mod versions;

use super::{NONE, Timeline, stuck};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, History, OpId};
use crate::limits::{Meter, ask_for_answer};
use crate::spec::named::Table;
use crate::spec::{Decoder, Named, RecordedSpec, SequentialSpec, SpecKind, object_of};
use call::Calls;
use rustc_hash::FxHashMap;
use sweep::{MUST, Sweep, Swept, World};
use versions::Lost;

/// Configurations that a sweep may make for each operation. If it needs more, the complete search is likely to be faster.
const EFFORT: u64 = 40;
/// Operations that lie more than this many events before a dead end are far from it.
const FAR: u32 = 128;

/// Checks one object; `None` if a search is needed. `after` has the operations that follow, in program order, others whose times
/// they touch.
pub(super) fn decide(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    after: &FxHashMap<OpId, OpId>,
    meter: &Meter,
) -> Option<Answer> {
    let history = decoder.history();
    let spec = Named::of_kind(kind, history, object_of(history, kind, *line.op.first()?)?).ok()?;
    let calls = Calls::new(kind, &spec, line, decoder);
    let item: FxHashMap<OpId, u32> =
        line.op.iter().copied().zip(0..).take_while(|_| !after.is_empty()).collect();
    let sweep = || {
        let mut sweep = Sweep::new(line, meter);
        for (later, op) in line.op.iter().enumerate() {
            let earlier = after.get(op).and_then(|earlier| item.get(earlier));
            sweep.wishes[later].extend(earlier.map(|&earlier| (earlier, MUST)));
        }
        sweep
    };
    let answer = |swept: Swept| match swept {
        _ if calls.is_misfit.get() => None,
        Swept::Order(order) => Some(Answer::Order(line.ops(&order))),
        Swept::Stuck(last, conflict) => Some(stuck(line, last, &conflict)),
        Swept::Open => None,
    };
    let repaired = || {
        let mut all = Vec::with_capacity(line.op.len());
        all.extend(calls.iter());
        (!calls.is_misfit.get()).then(|| answer(queue::decide(kind, &spec, &all, sweep())))?
    };
    if matches!(kind, SpecKind::Deque | SpecKind::WorkQueue | SpecKind::MessageGroup)
        && let answer @ Some(_) = ask_for_answer("direct-deque", repaired)
    {
        return answer;
    }
    let lost = if line.ret.contains(&NONE) { Lost::new(kind, &spec, calls.iter()) } else { Lost::default() };
    let world =
        Defined { spec: &spec, calls: &calls, lost, has_leaves: kind == SpecKind::Barrier, history, line };
    answer(world.decide(sweep()))
}

/// An object that behaves as its definition says.
struct Defined<'a, 'h> {
    spec: &'a Named,
    calls: &'a Calls<'a, 'h>,
    lost: Lost,
    has_leaves: bool,
    history: &'a History,
    line: &'a Timeline,
}

impl Defined<'_, '_> {
    fn decide(&self, mut sweep: Sweep<'_>) -> Swept {
        let Timeline { call, ret, .. } = self.line;
        let certain: Vec<u32> =
            (0..).zip(ret).filter(|(_, ret)| **ret != NONE).map(|(item, _)| item).collect();
        let rank = match sweep.dive(self, self.spec.initial(), &certain) {
            Ok(order) => return Swept::Order(order),
            Err(rank) => rank,
        };
        // Counts and scans tie all parts together, which makes a sweep slow. They change nothing, so a history that is violated
        // without the earlier ones is also violated with them.
        if rank > FAR && certain.iter().take(FAR as usize).any(|&item| self.part(item).is_some()) {
            let counts = |&item: &u32| {
                call[item as usize] < rank + FAR
                    && (ret[item as usize] > rank - FAR || !self.is_quiet(item) || self.part(item).is_some())
            };
            let fewer: Vec<u32> = certain.iter().copied().filter(counts).collect();
            // An operation that returns after the last call may need one that was left out.
            if let Swept::Stuck(last, conflict) = sweep.run(self, self.spec.initial(), &fewer, EFFORT)
                && ret[last as usize] < rank + FAR
            {
                return Swept::Stuck(last, conflict);
            }
        }
        sweep.run(self, self.spec.initial(), &certain, EFFORT)
    }
}

impl World for Defined<'_, '_> {
    type State = Table;

    fn step(&self, state: &Table, item: u32, next: &mut dyn FnMut(Table)) {
        if let Some(call) = self.calls.get(item) {
            self.spec.run(state, &call.op, call.result.as_ref(), &mut |_: &Datum, after| next(after));
        }
    }

    fn is_quiet(&self, item: u32) -> bool {
        self.history.changed_nothing(self.line.op[item as usize])
    }

    fn is_harmless(&self, item: u32) -> bool {
        // A process that leaves a barrier uses up only what it was given itself.
        self.has_leaves && self.calls.get(item).is_some_and(|call| call.name == "leave")
    }

    fn part(&self, item: u32) -> Option<u64> {
        self.calls.get(item)?.part.filter(|_| self.lost.is_empty())
    }

    fn lost(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        self.lost.at(state)
    }
}
