//! The operations of a window as a history of their own, for the batch engine.

use super::recent::{Access, Recent, Role};
use crate::engine::dispatch::{Route, route};
use crate::engine::reads_from::Question;
use crate::engine::scope::Scope;
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Moments, Registers, Timeline};
use crate::spec::SpecKind;
use std::cell::OnceCell;

pub(super) struct Part {
    pub(super) model: Model,
    history: History,
    pub(super) registers: Registers,
    timeline: OnceCell<Timeline>,
    /// By operation of the history: its index in the window.
    indices: Vec<u32>,
}

impl Part {
    /// The operations that count after this many events, and do not wait. The value of a write is its index.
    ///
    /// A read of the past returns the initial value. Unless a read `is_checked`, it reads a key that nobody writes. It cannot be
    /// left out, because under writes-follow-reads any read passes on what its process sees.
    pub(super) fn new(
        model: Model,
        recent: &Recent,
        events: u64,
        is_checked: impl Fn(&Access) -> bool,
        meter: &Meter,
    ) -> Result<Self, Stop> {
        let waits = recent.waiting(events);
        let counts = |&index: &u32| recent[index].counts_after(events) && !waits[index as usize];
        let indices: Vec<u32> = (0..recent.len() as u32).filter(counts).collect();

        let mut builder = HistoryBuilder::new();
        builder.reserve(indices.len());
        let unwritten = builder.anonymous_key();

        for &index in &indices {
            let access = &recent[index];
            let name = builder.int(access.key.into());
            let key = builder.key(name);
            let micros = [match access.role {
                Role::Write => Micro::new(Function::Write, key, builder.int(index.into())),
                _ if !is_checked(access) => Micro::new(Function::Read, unwritten, Value::NULL),
                Role::Read(write) => Micro::new(Function::Read, key, builder.int(write.into())),
                _ => Micro::new(Function::Read, key, Value::NULL),
            }];

            let outcome = access.outcome_after(events);
            let operation = Operation {
                outcome,
                start: Some(access.invoked.cast_signed()),
                end: (outcome == Outcome::Ok).then_some(access.returned.cast_signed()),
                ..Operation::new(builder.process_int(access.process.into()), micros[0].function, &micros)
            };
            builder.push(&operation).expect("a part of a history is one");
        }

        let history = builder.finish().expect("a part of a history is one");
        let registers = Scope::new(&history, model).registers(meter)?;
        Ok(Self { model, history, registers, timeline: OnceCell::new(), indices })
    }

    /// The indices of operations from which a violation follows, if there is one.
    pub(super) fn suspects(&self, meter: &Meter) -> Result<Option<Vec<u32>>, Stop> {
        let Route::Registers(table) = route(self.model, SpecKind::Register) else {
            unreachable!("{} has no window", self.model)
        };

        let scope = Scope { witness: false, ..Scope::new(&self.history, self.model) };
        let finding = Question { table, scope, registers: &self.registers, meter }.decide(table.rows)?;
        let named = finding.evidence.err().map(|refutation| refutation.named());
        Ok(named.map(|ops| ops.iter().map(|op| self.indices[op.index()]).collect()))
    }

    /// It lacks the writes of unknown outcome that nobody has read.
    pub(super) fn timeline(&self) -> &Timeline {
        let Self { history, registers, timeline, .. } = self;
        timeline.get_or_init(|| Timeline::causal(registers, &Moments::new(history, registers).order()))
    }

    /// For each place of the timeline, the index of its operation in the window.
    pub(super) fn indices(&self) -> Vec<u32> {
        self.timeline().steps.iter().map(|step| self.indices[self.registers.op(step.node).index()]).collect()
    }
}
