//! Reasons about where a value came from: for registers, listings of keys, and takes from containers.

use super::Scene;
use crate::claim::At;
use crate::verifier::facts::are_distinct;
use tribunal_history::history::{Datum, Function, KeyId, MicroOp, OpId, Value};
use tribunal_history::spec::{SpecKind, places};

impl Scene<'_> {
    fn has_registers(&self) -> bool {
        matches!(self.spec, SpecKind::Register | SpecKind::MultiRegister)
    }

    /// The key and the value of a step, if an operation must have got that value from another one or from the start.
    fn found_by(&self, op: OpId, step: usize) -> Option<(KeyId, Value)> {
        let micro = At { operation: op, step }.get(self.history)?;
        let is_first = self.history.micros(op).take(step).all(|earlier| earlier.key() != micro.key());
        let finds = match micro.function {
            Function::Read => self.has_registers() && !self.is(op, Function::Keys),
            Function::Dequeue | Function::Pop | Function::Poll => micro.value != Value::NULL,
            _ => false,
        };

        let is_certain = self.happened(op) && !self.was_refused(op) && micro.value.is_known();
        (finds && is_first && is_certain).then_some((micro.key()?, micro.value))
    }

    /// The value that an operation may have left in a key, or put into it.
    fn supplied(&self, op: OpId, key: KeyId) -> Option<Value> {
        let puts = |micro: &MicroOp| {
            micro.key() == Some(key)
                && matches!(
                    micro.function,
                    Function::Write | Function::Enqueue | Function::Push | Function::Insert
                )
        };
        self.history.micros(op).filter(puts).last().filter(|_| !self.was_refused(op)).map(|micro| micro.value)
    }

    fn sources(&self, (key, value): (KeyId, Value)) -> Vec<OpId> {
        self.others.iter().copied().filter(|&op| self.supplied(op, key) == Some(value)).collect()
    }

    /// How often the value is there at the start.
    fn at_first(&self, (key, value): (KeyId, Value)) -> usize {
        let initial = self.history.initial(key);
        if self.has_registers() {
            return usize::from(initial == value);
        }

        let (initial, value) = (self.history.values().get(initial), self.history.values().get(value));
        let count = |items: &[Datum]| items.iter().filter(|&item| Some(item) == value.as_ref()).count();
        match &initial {
            Some(Datum::List(items)) => count(items),
            Some(other) if self.spec == SpecKind::BoundedQueue => {
                places(other).map_or(0, |(_, items)| count(items))
            }
            _ => 0,
        }
    }

    pub(super) fn is_unwritten(&self, step: usize) -> Option<bool> {
        let cell = self.found_by(self.op, step)?;
        Some(self.at_first(cell) == 0 && !self.writes_at_all(cell, |_| true))
    }

    /// Whether an operation that meets a condition has the value in any of its writes, be it replaced later or its own.
    fn writes_at_all(&self, (key, value): (KeyId, Value), counts: impl Fn(OpId) -> bool) -> bool {
        let writes = |micro: MicroOp| {
            !micro.function.returns_value() && (micro.key(), micro.value) == (Some(key), value)
        };
        let mut ops = self.others.iter().copied().chain([self.op]);
        ops.any(|op| counts(op) && !self.was_refused(op) && self.history.micros(op).any(writes))
    }

    pub(super) fn is_early(&self, step: usize, source: OpId) -> Option<bool> {
        let cell = self.found_by(self.op, step)?;
        let is_begun = self.writes_at_all(cell, |op| op != self.op && self.is_possible(op));
        Some(self.at_first(cell) == 0 && self.sources(cell).contains(&source) && !is_begun)
    }

    pub(super) fn is_taken_too_often(&self, others: &[OpId], sources: &[OpId], times: usize) -> Option<bool> {
        let cell = self.found_by(self.op, 0)?;
        let consumes = |op: OpId| {
            let is_gone = match self.history.function(op) {
                Function::Cas => self.supplied(op, cell.0).is_some_and(|new| new != cell.1),
                Function::Read | Function::Txn => false,
                // A value comes back when its lease ends.
                _ => self.history.until(op).is_none() && self.spec != SpecKind::AtLeastOnce,
            };
            is_gone && self.found_by(op, 0) == Some(cell)
        };

        let all_consume = consumes(self.op) && others.iter().all(|&op| consumes(op)) && are_distinct(others);
        let is_supply = self.sources(cell) == sources && times == sources.len() + self.at_first(cell);
        Some(all_consume && is_supply && others.len() >= times && times > 0)
    }

    pub(super) fn is_replaced(
        &self,
        step: usize,
        source: Option<OpId>,
        write: OpId,
        seen_by: Option<OpId>,
    ) -> Option<bool> {
        let cell @ (key, value) = self.found_by(self.op, step).filter(|_| self.has_registers())?;

        // A write took effect before this operation if it came earlier, or if an earlier read found what only it wrote.
        let seen = |read: OpId| {
            let step = self.history.micros(read).position(|micro| micro.key() == Some(key))?;
            let cell =
                self.found_by(read, step).filter(|&cell| self.is_sure(read) && self.at_first(cell) == 0)?;
            Some(cell.1)
        };
        let mut writers = rustc_hash::FxHashMap::<Value, Option<OpId>>::default();
        for &op in &self.others {
            if let Some(new) = self.supplied(op, key).filter(|&new| new != value) {
                writers.entry(new).and_modify(|only| *only = None).or_insert(Some(op));
            }
        }
        let shown_by = |read: OpId| *writers.get(&seen(read)?)?;
        let is_earlier =
            |op: OpId| self.is_sure(op) && self.supplied(op, key).is_some_and(|new| new != value);
        let replacing: Vec<OpId> = self
            .others
            .iter()
            .flat_map(|&op| [Some(op).filter(|&op| is_earlier(op)), shown_by(op)])
            .flatten()
            .collect();

        let sources = self.sources(cell);
        let is_gone =
            |&source: &OpId| !self.is_possible(source) || replacing.iter().any(|&by| self.before(source, by));
        // Any write is newer than the initial value, so it does not matter which one a read saw.
        let may_show = |read: OpId| {
            seen(read).is_some_and(|new| self.supplied(write, key) == Some(new))
                && read != write
                && !self.before(read, write)
        };
        let is_shown = |read: OpId| shown_by(read) == Some(write) || source.is_none() && may_show(read);
        let is_named_right = seen_by.map_or_else(|| is_earlier(write), is_shown)
            && source.map_or(self.at_first(cell) > 0, |source| {
                sources.contains(&source) && self.before(source, write)
            });
        Some(is_named_right && sources.iter().all(is_gone))
    }

    pub(super) fn is_reverted(
        &self,
        step: usize,
        [source, write]: [OpId; 2],
        [old, new, seen]: [OpId; 3],
    ) -> Option<bool> {
        let (key, value) = self.found_by(self.op, step).filter(|_| self.has_registers())?;
        let shows = |op: OpId, write: OpId| op == write || self.possible_sources(op, key) == [Some(write)];
        let is_write_shown = shows(new, write) && shows(seen, write)
            || new == seen && self.possible_sources(seen, key).contains(&Some(write));

        let sources = self.possible_sources(self.op, key);
        let is_newer = sources.contains(&Some(source))
            && shows(old, source)
            && (self.before(old, new) || [old, new] == [write; 2])
            && sources.iter().flatten().all(|&other| other == source || self.before(other, new));
        Some(is_write_shown && is_newer && self.is_sure(seen) && self.supplied(write, key)? != value)
    }

    /// The writes of the value that an operation read from a key, unless they came later or had been overwritten. `None` stands for
    /// the initial value.
    fn possible_sources(&self, read: OpId, key: KeyId) -> Vec<Option<OpId>> {
        let step = self.history.micros(read).position(|micro| micro.key() == Some(key));
        let Some(cell) = step.and_then(|step| self.found_by(read, step)) else { return Vec::new() };

        let all = self.others.iter().copied().chain([self.op]);
        let writes = all.filter(|&op| op != read && self.supplied(op, key).is_some());
        let earlier = Vec::from_iter(writes.clone().filter(|&op| self.happened(op) && self.before(op, read)));

        let sources = writes.filter(|&op| {
            self.supplied(op, key) == Some(cell.1)
                && !self.before(read, op)
                && !earlier.iter().rev().any(|&other| self.before(op, other))
        });
        sources.map(Some).chain((self.at_first(cell) > 0 && earlier.is_empty()).then_some(None)).collect()
    }

    pub(super) fn is_torn(&self, earlier: usize, step: usize) -> Option<bool> {
        let steps: Vec<MicroOp> = self.history.micros(self.op).collect();
        let (first, read) = (*steps.get(earlier)?, *steps.get(step)?);
        let is_rewritten = |micro: &MicroOp| micro.key() == read.key() && micro.function != Function::Read;

        let is_pair = self.is(self.op, Function::Txn)
            && matches!((first.function, read.function), (Function::Read | Function::Write, Function::Read))
            && first.key() == read.key()
            && !steps.get(earlier + 1..step)?.iter().any(is_rewritten);
        Some(is_pair && first.value.is_known() && read.value.is_known() && first.value != read.value)
    }

    /// The key of a step of a listing, if the listing says that it is there, or that it is not.
    fn listed(&self, step: usize, is_there: bool) -> Option<KeyId> {
        let micro = At { operation: self.op, step }.get(self.history)?;
        let says = micro.value == if is_there { Value::TRUE } else { Value::FALSE };
        micro.key().filter(|_| says && self.is(self.op, Function::Keys))
    }

    pub(super) fn is_listed_unwritten(&self, step: usize) -> Option<bool> {
        let key = self.listed(step, true)?;
        let fills =
            |&op: &OpId| self.is_possible(op) && self.supplied(op, key).is_some_and(|new| new != Value::NULL);
        Some(self.history.initial(key) == Value::NULL && !self.others.iter().any(fills))
    }

    pub(super) fn is_unlisted(&self, step: usize, write: OpId) -> Option<bool> {
        let key = self.listed(step, false)?;
        let deletes = |&op: &OpId| {
            self.supplied(op, key) == Some(Value::NULL) && self.is_possible(op) && !self.before(op, write)
        };
        Some(
            self.is_sure(write)
                && self.supplied(write, key)? != Value::NULL
                && !self.others.iter().any(deletes),
        )
    }
}
