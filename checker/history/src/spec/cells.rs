//! Data types whose state is a short table: named cells.
//!
//! Most types under test need no more than that. A bag stores the count of each value, a lock its holders, and a map its keys.
//! Each type is a file with the table of its functions, the meaning of its cells, and one step ([`Rules`]). They share one Rust
//! type, [`Cells`], so the searches, the enumerator and the verifier are compiled once for all of them.

pub(super) mod at_least_once;
pub(super) mod bag;
pub(super) mod bank;
pub(super) mod bounded_queue;
pub(super) mod echo;
pub(super) mod growing_ids;
pub(super) mod ids;
pub(super) mod lock;
pub(super) mod lww_register;
pub(super) mod mv_register;
pub(super) mod permits;
pub(super) mod priority_bag;
pub(super) mod reentrant_lock;

use super::decode::bad_initial;
use super::{Decoder, Object, RecordedSpec, SequentialSpec, SpecError, SpecKind};
use crate::history::{Datum, Function, History, MicroOp, OpId, ProcessId, Value};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_base::sort::Sort;

/// What an object remembers: names and what they hold, in the order of the names. Each state has one form.
pub(crate) type Table = Box<[(Value, Value)]>;

/// An operation with its arguments.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CellsOp {
    /// What it does.
    pub function: Function,
    /// Its process, if that matters. Otherwise the first process.
    pub process: ProcessId,
    /// It takes a lock in shared mode.
    pub shared: bool,
    /// Its argument.
    pub value: Value,
    /// Its second argument: until when a lease lasts.
    pub until: Value,
    /// Its third argument: how much.
    pub more: Value,
}

/// A result.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CellsRet {
    /// Its yes or no.
    pub yes: Option<bool>,
    /// What it returned; [`Value::ABSENT`] if nothing was recorded.
    pub value: Value,
    /// The cells that it showed.
    pub all: Option<Table>,
}

/// An operation and its result, as they are decoded.
type Decoded = Result<(CellsOp, Option<CellsRet>), SpecError>;

/// The definition of a data type of cells.
pub(super) struct Rules {
    pub(super) kind: SpecKind,
    /// The table that an initial value stands for; `None` if it stands for none.
    pub(super) initial: fn(&History, Value) -> Option<Table>,
    /// What an initial value must be.
    pub(super) starts_with: &'static str,
    /// Reads an operation out of a history.
    pub(super) decode: fn(&Decoder<'_>, OpId) -> Decoded,
    /// As [`SequentialSpec::step`].
    pub(super) step: fn(&Cells, &Table, &CellsOp, Option<&CellsRet>, &mut Vec<Table>),
    /// As [`RecordedSpec::part`].
    pub(super) part: fn(&CellsOp, Option<&CellsRet>) -> Option<u64>,
    /// As [`SequentialSpec::observes`].
    pub(super) observes: fn(&CellsOp, Option<&CellsRet>) -> bool,
    /// What values are ordered by, where that matters.
    pub(super) order: Option<fn(Datum) -> Datum>,
}

/// An object of a data type of cells.
#[derive(Clone)]
pub struct Cells {
    rules: &'static Rules,
    pub(super) initial: Table,
    /// The place of each value in the order that matters.
    places: Arc<FxHashMap<Value, u32>>,
}

impl std::fmt::Debug for Cells {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Cells").field("kind", &self.rules.kind).field("initial", &self.initial).finish()
    }
}

impl CellsOp {
    pub(super) fn new(function: Function, value: Value) -> Self {
        Self {
            function,
            process: ProcessId(0),
            shared: false,
            value,
            until: Value::ABSENT,
            more: Value::ABSENT,
        }
    }
}

impl CellsRet {
    /// The operation happened, and has no other result.
    pub(super) const DONE: Self = Self { yes: None, value: Value::ABSENT, all: None };

    pub fn of(value: Value) -> Self {
        Self { value, ..Self::DONE }
    }
}

/// The rules of a data type.
fn rules(kind: SpecKind) -> &'static Rules {
    match kind {
        SpecKind::Mutex => &lock::RULES,
        SpecKind::ReentrantMutex => &reentrant_lock::RULES,
        SpecKind::Semaphore => &permits::RULES,
        SpecKind::AtLeastOnce => &at_least_once::RULES,
        SpecKind::PriorityBag => &priority_bag::RULES,
        SpecKind::Ids => &ids::RULES,
        SpecKind::GrowingIds => &growing_ids::RULES,
        SpecKind::Bank => &bank::RULES,
        SpecKind::Echo => &echo::RULES,
        SpecKind::BoundedQueue => &bounded_queue::RULES,
        SpecKind::MvRegister => &mv_register::RULES,
        _ => &bag::RULES,
    }
}

impl Cells {
    /// The place of a value in the order that matters.
    pub(super) fn place(&self, value: Value) -> Option<u32> {
        self.places.get(&value).copied()
    }
}

impl SequentialSpec for Cells {
    type State = Table;
    type Op = CellsOp;
    type Ret = CellsRet;

    fn initial(&self) -> Table {
        self.initial.clone()
    }

    fn step(&self, state: &Table, op: &CellsOp, ret: Option<&CellsRet>, next: &mut Vec<Table>) {
        (self.rules.step)(self, state, op, ret, next);
    }

    fn observes(&self, op: &CellsOp, ret: Option<&CellsRet>) -> bool {
        (self.rules.observes)(op, ret)
    }

    fn state_bytes(&self, state: &Table) -> usize {
        size_of::<Table>() + size_of_val(&**state)
    }
}

impl RecordedSpec for Cells {
    /// One of the types that it implements. [`of_kind`](RecordedSpec::of_kind) makes the others.
    const KIND: SpecKind = SpecKind::Bag;
    const FUNCTIONS: &'static [Function] = bag::FUNCTIONS;

    fn of_object(history: &History, object: Object) -> Result<Self, SpecError> {
        Self::of_kind(Self::KIND, history, object)
    }

    fn of_kind(kind: SpecKind, history: &History, object: Object) -> Result<Self, SpecError> {
        let (rules, value) = (rules(kind), object.initial(history));
        let initial = (rules.initial)(history, value)
            .ok_or_else(|| bad_initial(history, kind, value, rules.starts_with))?;
        let places = rules.order.map(|by| places(history, object, by)).unwrap_or_default();
        Ok(Self { rules, initial, places: Arc::new(places) })
    }

    fn decode(decoder: &mut Decoder<'_>, op: OpId) -> Decoded {
        Self::decode_as(Self::KIND, decoder, op)
    }

    fn decode_as(kind: SpecKind, decoder: &mut Decoder<'_>, op: OpId) -> Decoded {
        if !kind.functions().contains(&decoder.history().function(op)) {
            return Err(decoder.unknown_function(op, kind, kind.functions()));
        }
        (rules(kind).decode)(decoder, op)
    }

    fn part(&self, op: &CellsOp, ret: Option<&CellsRet>) -> Option<u64> {
        (self.rules.part)(op, ret)
    }
}

/// The ranks of an object's values, smallest first. Values that are equal in the order share a rank.
fn places(history: &History, object: Object, by: fn(Datum) -> Datum) -> FxHashMap<Value, u32> {
    let of_object = |micro: &MicroOp| micro.key().map(Object::Key) == Some(object);
    let first = history.ops().filter_map(|op| history.micros(op).next().filter(of_object));
    let mut values: Vec<Value> = first.map(|micro| micro.value).filter(|value| value.is_known()).collect();
    // The last identifier that a header names may not be one that was given out.
    values.extend(Some(object.initial(history)).filter(|initial| initial.as_small_int().is_some()));
    values.sort_by_rank();
    values.dedup();
    let mut sorted: Vec<(Datum, Value)> =
        values.into_iter().filter_map(|value| Some((by(history.values().get(value)?), value))).collect();
    sorted.sort();
    let (mut place, mut places) = (0, FxHashMap::default());
    for (at, (datum, value)) in sorted.iter().enumerate() {
        place += u32::from(at > 0 && sorted[at - 1].0 != *datum);
        places.insert(*value, place);
    }
    places
}

/// What a cell holds.
pub(super) fn get(table: &Table, name: Value) -> Option<Value> {
    table.binary_search_by_key(&name, |cell| cell.0).ok().map(|at| table[at].1)
}

/// The number that a cell holds, 0 if there is none.
pub(super) fn count(table: &Table, name: Value) -> i64 {
    get(table, name).and_then(Value::as_small_int).unwrap_or(0)
}

/// The table with another content of a cell; `None`: without the cell.
pub(super) fn with(table: &Table, name: Value, value: Option<Value>) -> Table {
    let (before, behind) = match table.binary_search_by_key(&name, |cell| cell.0) {
        Ok(at) => (&table[..at], &table[at + 1..]),
        Err(at) => (&table[..at], &table[at..]),
    };
    let mut changed = Vec::with_capacity(before.len() + behind.len() + 1);
    changed.extend_from_slice(before);
    changed.extend(value.map(|value| (name, value)));
    changed.extend_from_slice(behind);
    changed.into()
}

/// The table with another number in a cell; 0: without the cell.
pub(super) fn with_count(table: &Table, name: Value, number: i64) -> Table {
    with(table, name, (number != 0).then(|| int(number)))
}

/// A small number as a value.
pub(super) fn int(number: i64) -> Value {
    Value::small_int(number).unwrap_or(Value::ABSENT)
}

/// The independent part of an object that a single value forms.
pub(super) fn part_of(value: Value) -> Option<u64> {
    value.is_known().then(|| value.bits())
}

#[cfg(test)]
mod tests;
