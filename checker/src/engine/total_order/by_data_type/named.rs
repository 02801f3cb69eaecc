//! Checks for data types whose calls are identified by name.
//!
//! Each type gets a [`sweep`] over the states of its definition. Some get more, because the whole history shows more than one
//! state. The [`versions`] show when a write of unknown outcome may take effect. The values that leave a [`queue`] show the order
//! in which they went in. The calls of [`locks`] seldom leave a choice, and the rounds of a [`barrier`] never do.

mod barrier;
mod call;
mod config;
mod locks;
mod queue;
mod sweep;
mod versions;

use super::{NONE, Timeline, stuck};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, History, OpId};
use crate::limits::{Meter, ask_for_answer};
use crate::spec::named::Table;
use crate::spec::named::value::number;
use crate::spec::{Decoder, Named, RecordedSpec, SequentialSpec, SpecKind, object_of};
use call::Calls;
use locks::Crowded;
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
    let mut spec = Named::of_kind(kind, history, object_of(history, kind, *line.op.first()?)?).ok()?;
    let calls = Calls::new(history, line);
    let item: FxHashMap<OpId, u32> =
        line.op.iter().copied().zip(0..).take_while(|_| !after.is_empty()).collect();
    let wishes = || {
        let wish = |op| after.get(op).and_then(|earlier| item.get(earlier)).map(|&earlier| (earlier, MUST));
        line.op.iter().take(item.len()).map(|op| Vec::from_iter(wish(op))).collect()
    };
    let answer = |swept: Swept| match swept {
        _ if calls.is_misfit.get() => None,
        Swept::Order(order) => Some(Answer::Order(line.ops(&order))),
        Swept::Stuck(last, conflict) => Some(stuck(line, last, &conflict)),
        Swept::Open => None,
    };
    let found = match kind {
        SpecKind::Deque | SpecKind::WorkQueue | SpecKind::MessageGroup => {
            ask_for_answer("direct-deque", || {
                answer(queue::decide(kind, &spec, &calls, Sweep::new(line, meter, wishes())))
            })
        }
        SpecKind::Barrier => ask_for_answer("direct-barrier", || {
            answer(barrier::decide(history, line, after, number(&spec.given)?.try_into().ok()?))
        }),
        _ => None,
    };
    if found.is_some() {
        return found;
    }
    let (mut lost, first_lost) = (Lost::default(), line.ret.iter().position(|&ret| ret == NONE));
    if first_lost.is_some() || kind == SpecKind::TaggedRegister {
        (lost, spec.known) = Lost::new(kind, &spec, line, calls.telling(&spec));
    }
    let crowded = (kind == SpecKind::RwLock).then(|| Crowded::new(history, line));
    let certain_until = first_lost.map_or(NONE, |item| line.call[item]);
    let world = Defined { kind, spec: &spec, calls: &calls, lost, certain_until, crowded, history, line };
    answer(world.decide(Sweep::new(line, meter, wishes())))
}

/// An object that behaves as its definition says.
struct Defined<'a> {
    kind: SpecKind,
    spec: &'a Named,
    calls: &'a Calls<'a>,
    lost: Lost,
    /// The rank of the first call of unknown outcome. From there on, any operation may depend on such a call.
    certain_until: u32,
    /// For a lock.
    crowded: Option<Crowded>,
    history: &'a History,
    line: &'a Timeline,
}

impl Defined<'_> {
    fn is_early(&self, item: u32) -> bool {
        self.line.ret[item as usize] < self.certain_until
    }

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

impl World for Defined<'_> {
    type State = Table;

    fn step(&self, state: &Table, item: u32, next: &mut dyn FnMut(Table)) {
        self.calls.with(self.spec, item, |call| {
            self.spec.run(state, &call.op, call.result.as_ref(), &mut |_: &Datum, after| next(after));
        });
    }

    fn is_quiet(&self, item: u32) -> bool {
        self.history.changed_nothing(self.line.op[item as usize])
    }

    fn is_harmless(&self, item: u32) -> bool {
        let is_called =
            |test: fn(&str) -> bool| self.calls.with(self.spec, item, |call| test(call.name)) == Some(true);
        match &self.crowded {
            Some(crowded) => self.is_early(item) && is_called(locks::releases) && !crowded.has(item),
            // A process that leaves a barrier uses up only what it was given itself.
            None => self.kind == SpecKind::Barrier && is_called(|name| name == "leave"),
        }
    }

    fn part(&self, item: u32) -> Option<u64> {
        let part = self.calls.with(self.spec, item, |call| match self.crowded {
            Some(_) if call.is_quiet || locks::releases(call.name) => None,
            Some(_) => Some(self.history.process(self.line.op[item as usize]).index() as u64),
            None => call.part,
        });
        part?.filter(|_| self.is_early(item))
    }

    fn lost(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        self.lost.at(state)
    }
}
