//! Checks for data types whose calls are identified by name.
//!
//! Each type gets a [`sweep`] over the states of its definition, and a look at the [`dead_end`] if it finds no order.
//! Some get more, because the whole history shows more than one state. The [`versions`] show when a write of unknown outcome may
//! take effect. The values that leave a [`queue`] show the order in which they went in. The calls of [`locks`] seldom leave a
//! choice, and the rounds of a [`barrier`] never do.

mod barrier;
mod call;
mod config;
mod dead_end;
mod defined;
mod locks;
mod queue;
mod sweep;
mod versions;

use super::{NONE, Timeline, stuck};
use crate::engine::total_order::answer::Answer;
use crate::history::OpId;
use crate::limits::{Meter, ask_for_answer};
use crate::spec::named::value::number;
use crate::spec::{Decoder, Named, RecordedSpec, SequentialSpec, SpecKind, object_of};
pub(super) use call::Calls;
use defined::Defined;
use locks::Crowded;
use rustc_hash::FxHashMap;
use sweep::{MUST, Sweep, Swept};
use versions::Lost;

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
    let wishes = || {
        let item: FxHashMap<OpId, u32> =
            line.op.iter().copied().zip(0..).take_while(|_| !after.is_empty()).collect();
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
                answer(queue::decide(kind, &spec, &calls, Sweep::new(line, meter, wishes()), queue::STRETCH))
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
    answer(by_definition(&world, Sweep::new(line, meter, wishes())))
}

/// Looks for an order, then for a violation near the place where that ends, and only then follows all orders from the start.
fn by_definition(world: &Defined<'_>, mut sweep: Sweep<'_>) -> Swept {
    let Defined { line, spec, .. } = *world;
    let certain: Vec<u32> =
        (0..).zip(&line.ret).filter(|(_, ret)| **ret != NONE).map(|(item, _)| item).collect();
    match sweep.dive(world, spec.initial(), &certain) {
        Ok(order) => {
            debug_assert!(
                certain.iter().step_by(1 + certain.len() / 4).all(|&item| {
                    dead_end::refute(world, &mut sweep, &certain, line.ret[item as usize]).is_none()
                }),
                "a history that has an order is refuted nowhere"
            );
            Swept::Order(order)
        }
        Err(rank) => (rank > dead_end::FAR)
            .then(|| dead_end::refute(world, &mut sweep, &certain, rank))
            .flatten()
            .unwrap_or_else(|| sweep.run(world, spec.initial(), &certain, defined::EFFORT)),
    }
}
