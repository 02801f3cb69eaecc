//! Data types whose calls go by name.
//!
//! Each of them gets a [`sweep`] over the states of its definition. Two kinds get more, because the whole history tells what one state
//! cannot: [`versions`] tell when a write of unknown outcome may take effect, and what comes out of a [`queue`] tells how it went in.

mod call;
mod config;
mod queue;
mod sweep;
mod versions;

use super::{NONE, Timeline, stuck};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, OpId};
use crate::limits::{self, Meter, ask_for_answer};
use crate::spec::named::Table;
use crate::spec::{Decoder, Named, RecordedSpec, SequentialSpec, SpecKind, object_of};
use call::Call;
use rustc_hash::{FxBuildHasher, FxHashMap};
use std::hash::BuildHasher;
use sweep::{MUST, Sweep, Swept, World};
use versions::Lost;

/// Configurations that a sweep may make for each operation. Where it needs more, a search depth first is likely to be faster.
const EFFORT: u64 = 40;

/// Decides one object; `None` = a search must. `after` has the operations that program order puts behind others which they touch.
pub(super) fn decide(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    after: &FxHashMap<OpId, OpId>,
    meter: &Meter,
) -> Option<Answer> {
    let history = decoder.history();
    let spec = Named::of_kind(kind, history, object_of(history, kind, *line.op.first()?)?).ok()?;
    let mut calls = Vec::with_capacity(line.op.len());
    for (&id, &ret) in line.op.iter().zip(&line.ret) {
        limits::ask_at(calls.len());
        let (op, result) = Named::decode_as(kind, decoder, id).ok()?;
        let (name, part) =
            (spec.definition.row(op.row).name, spec.part_of(&op).map(|part| FxBuildHasher.hash_one(part)));
        calls.push(Call {
            name,
            part,
            op,
            result,
            is_quiet: history.changed_nothing(id),
            is_lost: ret == NONE,
        });
    }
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
    let decision = |swept: Swept| match swept {
        Swept::Order(order) => Some(Answer::Order(line.ops(&order))),
        Swept::Stuck(last, conflict) => Some(stuck(line, last, &conflict)),
        Swept::Open => None,
    };
    if matches!(kind, SpecKind::Deque | SpecKind::WorkQueue | SpecKind::MessageGroup)
        && let Some(decided) =
            ask_for_answer("direct-deque", || decision(queue::decide(kind, &spec, &calls, sweep())))
    {
        return Some(decided);
    }
    let world = Defined { spec: &spec, calls: &calls, lost: Lost::new(kind, &spec, &calls) };
    let certain: Vec<u32> =
        (0..).zip(&calls).filter(|(_, call)| !call.is_lost).map(|(item, _)| item).collect();
    decision(sweep().run(&world, spec.initial(), &certain, EFFORT))
}

/// An object as its definition has it.
struct Defined<'a> {
    spec: &'a Named,
    calls: &'a [Call],
    lost: Lost,
}

impl World for Defined<'_> {
    type State = Table;

    fn step(&self, state: &Table, item: u32, next: &mut dyn FnMut(Table)) {
        let call = &self.calls[item as usize];
        self.spec.run(state, &call.op, call.result.as_ref(), &mut |_: &Datum, after| next(after));
    }

    fn is_quiet(&self, item: u32) -> bool {
        self.calls[item as usize].is_quiet
    }

    fn is_harmless(&self, item: u32) -> bool {
        // Who leaves a barrier uses up only what was given to itself.
        self.calls[item as usize].name == "leave"
    }

    fn part(&self, item: u32) -> Option<u64> {
        self.calls[item as usize].part.filter(|_| self.lost.is_empty())
    }

    fn lost(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        self.lost.at(state)
    }
}
