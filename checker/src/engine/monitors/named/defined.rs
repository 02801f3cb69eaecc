//! The operations of a sweep, as the definition of their type runs them.

use super::Timeline;
use super::call::Calls;
use super::locks::{self, Crowded};
use super::sweep::World;
use super::versions::Lost;
use crate::history::{Datum, History};
use crate::spec::named::Table;
use crate::spec::{Named, SequentialSpec, SpecKind};

/// Configurations that a sweep may make for each operation. If it needs more, the complete search is likely to be faster.
pub(super) const EFFORT: u64 = 40;

/// An object that behaves as its definition says.
pub(super) struct Defined<'a> {
    pub kind: SpecKind,
    pub spec: &'a Named,
    pub calls: &'a Calls<'a>,
    pub lost: Lost,
    /// The rank of the first call of unknown outcome. From there on, any operation may depend on such a call.
    pub certain_until: u32,
    /// For a lock.
    pub crowded: Option<Crowded>,
    pub history: &'a History,
    pub line: &'a Timeline,
}

impl Defined<'_> {
    /// The state that the answer of an operation shows, if it shows all of it.
    pub(super) fn shown_by(&self, item: u32) -> Option<Table> {
        self.calls.with(self.spec, item, |call| self.spec.shown(&call.op, call.result.as_ref()?))?
    }

    /// Whether an operation leaves every state as it is. A quiet one may still settle what the state has left open.
    pub(super) fn observes(&self, item: u32) -> bool {
        self.calls.with(self.spec, item, |call| self.spec.observes(&call.op, call.result.as_ref()))
            == Some(true)
    }

    fn is_early(&self, item: u32) -> bool {
        self.line.ret[item as usize] < self.certain_until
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
            Some(_) => Some(self.history.client(self.line.op[item as usize]).index() as u64),
            None => call.part,
        });
        part?.filter(|_| self.is_early(item))
    }

    fn lost(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        self.lost.at(state)
    }
}
