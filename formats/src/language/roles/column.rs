//! The values of one unused field, and whether they can say anything that the operations do not.

use crate::clock::Typed;
use crate::mapping::{Effect, Mapping, Rule, Test};
use crate::names::Member;
use rustc_hash::FxHashMap;
use std::cell::OnceCell;
use std::fmt::Write;
use std::hash::Hash;
use tribunal_base::sort::Sort;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Returns;

/// The values of one field, by operation.
#[derive(Clone, Default, Debug)]
pub(crate) struct Column {
    pub(crate) name: Box<str>,
    /// After [`close`](Self::close): in the order of the operations, one for each at most.
    pub(crate) cells: Vec<(OpId, Datum)>,
    /// What the writes that have it are called in the recording.
    pub(crate) writes: Vec<Box<str>>,
    /// The same for the operations that return a value.
    pub(crate) reads: Vec<Box<str>>,
    /// The same for all updates, and for the deletes among them.
    pub(crate) updates: Vec<Box<str>>,
    pub(crate) deletes: Vec<Box<str>>,
    /// Some operation that has it was recorded with a value.
    pub(crate) is_beside_value: bool,
    /// Some record that has it says that its operation succeeded.
    pub(crate) is_beside_success: bool,
    /// One of these is a `put-if-absent` that does not say whether it wrote, so its outcome is unknown.
    pub(crate) is_beside_open_insert: bool,
}

/// How little a column says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Idleness {
    /// It is always zero or null, or the same in all records. It has no role.
    Constant,
    /// It follows from used fields, or all records have it, as they have a row number or a measurement. Only a role makes it matter.
    Common,
    /// Some operations have it for a reason that is not known.
    Telling,
}

/// A history, and what several roles need to know about it.
pub(crate) struct Context<'a> {
    pub(crate) history: &'a History,
    /// The mapping that it was read by.
    pub(crate) mapping: &'a Mapping,
    /// The values that the options give its keys at first.
    pub(super) initial: &'a [Datum],
    /// Its transactions were made of statements, so a field may have a value for each step.
    pub(crate) has_statements: bool,
    /// Nothing says that the field which was taken for the process names the client. It may name a thread of
    /// a pool.
    pub(crate) guesses_client: bool,
    is_map: bool,
    by_start: OnceCell<Vec<OpId>>,
}

impl<'a> Context<'a> {
    pub(crate) fn new(history: &'a History, mapping: &'a Mapping, initial: &'a [Datum]) -> Self {
        let is_map = history.declared_spec() == Some(SpecKind::Map.name());
        Self {
            history,
            mapping,
            initial,
            has_statements: false,
            guesses_client: false,
            is_map,
            by_start: OnceCell::new(),
        }
    }

    /// The operations of a log only stand for its records, and a user's data type declares its own fields.
    pub(crate) fn has_roles(&self) -> bool {
        let is_custom = |spec| SpecKind::from_name(spec).is_none_or(|kind| kind == SpecKind::Custom);
        !self.history.is_picture() && !self.history.declared_spec().is_some_and(is_custom)
    }

    /// The operations in the order of their starts, or else of their records.
    pub(super) fn by_start(&self) -> impl Iterator<Item = OpId> + Clone {
        let sorted = || {
            let mut ops: Vec<OpId> = self.history.ops().collect();
            if self.history.is_timed() {
                ops.sort_by_rank_of(|&op| self.history.start(op));
            }
            ops
        };
        self.by_start.get_or_init(sorted).iter().copied()
    }

    /// Whether an operation only looks at its object.
    pub(crate) fn is_read(&self, op: OpId) -> bool {
        match self.history.function(op) {
            Function::Call => self.history.shared(op),
            Function::Txn => self.history.micros(op).all(|micro| micro.function == Function::Read),
            function => function.returns_value() || function == Function::Contains,
        }
    }

    /// Whether an operation is taken to have changed its object.
    pub(crate) fn is_update(&self, op: OpId) -> bool {
        self.is_ok(op) && !self.is_read(op) && self.history.answer(op) != Some(false)
    }

    /// The function of an operation. The plain calls of a map count as those of a register or a counter.
    pub(super) fn kind(&self, op: OpId) -> Function {
        let name = self.history.call_values(op).filter(|_| self.is_map).map(|[name, ..]| name);
        let plain = |name: &[u8]| match name {
            b"get" => Function::Read,
            b"set" => Function::Write,
            b"increment" | b"decrement" => Function::Inc,
            _ => Function::Call,
        };
        name.and_then(|name| self.history.values().with_text(name, plain))
            .unwrap_or(self.history.function(op))
    }

    /// Whether the result of an operation is a value of the store, or nothing.
    pub(super) fn returns_value(&self, op: OpId) -> bool {
        let history = self.history;
        let definition = history.declared_spec().and_then(SpecKind::named).and_then(SpecKind::definition);
        let call =
            history.call_values(op).and_then(|[name, ..]| definition?.call(&history.values().plain(name)));
        history.function(op).returns_value() || call.is_some_and(|call| call.returns == Returns::Value)
    }

    /// What identifies the function of an operation.
    pub(super) fn function(&self, op: OpId) -> (u8, Value) {
        let function = self.history.function(op);
        (function as u8, if function == Function::Call { self.history.micro(op).value } else { Value::NULL })
    }

    /// The name of the key or the lock of an operation.
    pub(crate) fn object(&self, op: OpId) -> Option<Value> {
        if let Some([_, key, ..]) = self.history.call_values(op) {
            return Some(key);
        }
        let first = self.history.micros(op).next()?;
        first
            .key()
            .map(|key| self.history.key_name(key))
            .or_else(|| Some(self.history.lock_name(first.lock()?)))
    }

    /// What an operation wrote or read; the new value of a cas.
    pub(crate) fn value(&self, op: OpId) -> Value {
        match self.history.call_values(op) {
            Some([_, _, argument, ..]) if self.kind(op) == Function::Write => argument,
            _ => self.history.micros(op).last().map_or(Value::ABSENT, |micro| micro.value),
        }
    }

    /// The object of an operation with its value.
    pub(super) fn cell(&self, op: OpId) -> (Option<Value>, Value) {
        (self.object(op), self.value(op))
    }

    /// Whether an operation may have stored its value.
    pub(super) fn stores(&self, op: OpId) -> bool {
        use Function::{Cas, Enqueue, Insert, Push, Put, Write};
        matches!(self.kind(op), Write | Put | Cas | Enqueue | Push | Insert)
            && self.history.outcome(op) != Outcome::Fail
    }

    /// Whether an operation asked for something, succeeded, and has no answer.
    pub(super) fn lacks_result(&self, op: OpId) -> bool {
        self.is_ok(op)
            && !self.history.is_picture()
            && match self.history.function(op) {
                Function::Contains => self.history.answer(op).is_none(),
                function => function.returns_value() && !self.value(op).is_known(),
            }
    }

    pub(crate) fn is_ok(&self, op: OpId) -> bool {
        self.history.outcome(op) == Outcome::Ok
    }
}

/// Whether a value is what programs write where they have nothing to say.
pub(crate) fn is_blank(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(false) | Datum::Int(0) => true,
        Datum::Float(float) => *float == 0.0,
        Datum::Text(text) => text.is_empty(),
        Datum::List(items) => items.is_empty(),
        Datum::Map(fields) => fields.iter().all(|field| is_blank(&field.1)),
        _ => false,
    }
}

/// The time that a value spells, as whole units and billionths.
pub(super) fn time(value: &Datum) -> Option<(i64, u32)> {
    Typed::of(value).map(Typed::rank)
}

/// This many nulls or noes in a row, and never another value, are no answers.
pub(crate) const ALWAYS: usize = 3;

/// At most this many fields of an object are columns of their own.
const INNER: usize = 8;

/// At most this many paths inside a field are looked at, and this many items of each list.
const LEAVES: usize = 64;
const ITEMS: usize = 4;

/// Visits the scalars and the empty containers in a value, each with its path. The parsers limit the depth.
fn visit_leaves(path: &mut String, value: &Datum, visit: &mut dyn FnMut(&str, &Datum)) {
    let mut descend = |name: &dyn std::fmt::Display, inner: &Datum| {
        let length = path.len();
        _ = write!(path, ".{name}");
        visit_leaves(path, inner, visit);
        path.truncate(length);
    };
    match value {
        Datum::Map(fields) if !fields.is_empty() => {
            fields.iter().for_each(|(name, inner)| descend(name, inner));
        }
        Datum::List(items) if !items.is_empty() => {
            items.iter().take(ITEMS).enumerate().for_each(|(at, item)| descend(&at, item));
        }
        _ => visit(path, value),
    }
}

impl Column {
    pub(crate) fn new(name: &str) -> Self {
        Self { name: name.into(), ..Self::default() }
    }

    /// Adds the value of a record. That of a response replaces that of its invocation, unless it is blank.
    #[inline]
    pub(crate) fn push(&mut self, op: OpId, value: Datum) {
        match self.cells.get_mut(op.index()) {
            Some(cell) if cell.0 == op && is_blank(&value) => {}
            Some(cell) if cell.0 == op => cell.1 = value,
            _ => self.cells.push((op, value)),
        }
    }

    /// Appends the column of a later part of the history, whose operations begin at `first`.
    pub(crate) fn absorb(&mut self, other: Self, first: u32) {
        self.cells.extend(other.cells.into_iter().map(|(op, value)| (OpId(op.0 + first), value)));
        self.is_beside_value |= other.is_beside_value;
        self.is_beside_success |= other.is_beside_success;
        self.is_beside_open_insert |= other.is_beside_open_insert;
        for (own, others) in [
            (&mut self.writes, other.writes),
            (&mut self.reads, other.reads),
            (&mut self.updates, other.updates),
            (&mut self.deletes, other.deletes),
        ] {
            own.extend(others);
            own.sort();
            own.dedup();
        }
    }

    /// Leaves one value for each operation: that of its response, unless that is blank.
    pub(crate) fn close(&mut self) {
        if !self.cells.is_sorted_by_key(|cell| cell.0) {
            self.cells.sort_by_key(|cell| cell.0);
        }
        self.cells.dedup_by(|later, kept| {
            if later.0 == kept.0 && !is_blank(&later.1) {
                std::mem::swap(later, kept);
            }
            later.0 == kept.0
        });
    }

    /// The fields of its objects, each as a column whose name is a path.
    pub(crate) fn inner(&self) -> Vec<Self> {
        let mut inner: Vec<(&str, Self)> = Vec::new();
        for (op, value) in &self.cells {
            let Datum::Map(fields) = value else { continue };
            for (name, value) in fields {
                let at = inner.iter().position(|known| *known.0 == **name).unwrap_or(inner.len());
                if at == inner.len() && at < INNER {
                    let (writes, reads) = (self.writes.clone(), self.reads.clone());
                    let empty = Self::new(&format!("{}.{name}", self.name));
                    inner
                        .push((name, Self { writes, reads, is_beside_value: self.is_beside_value, ..empty }));
                }
                inner.get_mut(at).into_iter().for_each(|(_, column)| column.cells.push((*op, value.clone())));
            }
        }
        inner.into_iter().map(|(_, column)| column).collect()
    }

    /// The values inside it at any depth, each as a column whose name is a path. A transaction of statements
    /// may have several cells in one.
    pub(crate) fn leaves(&self, context: &Context<'_>) -> Vec<Self> {
        let mut leaves: Vec<Self> = Vec::new();
        let mut path = self.name.to_string();
        for (op, value) in &self.cells {
            let mut add = |path: &str, value: &Datum| {
                let at = leaves.iter().position(|leaf| *leaf.name == *path).unwrap_or(leaves.len());
                if at == leaves.len() && at < LEAVES {
                    let (updates, deletes) = (self.updates.clone(), self.deletes.clone());
                    leaves.push(Self { updates, deletes, ..Self::new(path) });
                }
                if let Some(leaf) = leaves.get_mut(at) {
                    leaf.cells.push((*op, value.clone()));
                }
            };
            match value {
                Datum::List(steps) if context.has_statements => {
                    steps.iter().for_each(|step| visit_leaves(&mut path, step, &mut add));
                }
                _ => visit_leaves(&mut path, value, &mut add),
            }
        }
        leaves
    }

    /// The rule for the records with these functions whose field passes a test.
    pub(crate) fn rule(&self, functions: &[Box<str>], test: Test, then: Effect) -> Rule {
        let mut when = vec![(self.name.clone(), test)];
        // The function of a transaction of statements is in no record.
        if !functions.is_empty() {
            let functions = Test::OneOf(functions.iter().map(|name| Datum::text(name)).collect());
            when.insert(0, (Member::F.name().into(), functions));
        }
        Rule { when, then }
    }

    /// The value of an operation, unless it is null.
    pub(crate) fn get(&self, op: OpId) -> Option<&Datum> {
        self.cell(op).filter(|value| **value != Datum::Null)
    }

    /// The same, even if it is null.
    pub(crate) fn cell(&self, op: OpId) -> Option<&Datum> {
        let dense = self.cells.get(op.index()).filter(|cell| cell.0 == op);
        let cell =
            dense.or_else(|| Some(&self.cells[self.cells.binary_search_by_key(&op, |cell| cell.0).ok()?]));
        cell.map(|cell| &cell.1)
    }

    /// The value of one step of a transaction that was made of statements. A value that is no list is that of all steps.
    pub(crate) fn of_step(&self, op: OpId, step: usize) -> Option<&Datum> {
        match self.get(op)? {
            Datum::List(values) => values.get(step).filter(|value| **value != Datum::Null),
            value => Some(value),
        }
    }

    /// The cells that are not null.
    pub(crate) fn values(&self) -> impl Iterator<Item = (OpId, &Datum)> + Clone {
        self.cells.iter().filter(|cell| cell.1 != Datum::Null).map(|cell| (cell.0, &cell.1))
    }

    /// The cells that are not blank.
    pub(crate) fn set(&self) -> impl Iterator<Item = (OpId, &Datum)> + Clone {
        self.values().filter(|cell| !is_blank(cell.1))
    }

    /// Whether operations that agree in `by` agree in this field, and at least `repeats` of them show that.
    pub(super) fn follows_from<K: Hash + Eq>(
        &self,
        history: &History,
        repeats: usize,
        by: impl Fn(OpId) -> K,
    ) -> bool {
        let mut seen = FxHashMap::default();
        let (mut ops, mut with_value) = (history.ops(), 0);
        let agrees = ops.all(|op| {
            let value = self.get(op);
            with_value += usize::from(value.is_some());
            value.is_none() && history.outcome(op) != Outcome::Ok
                || *seen.entry(by(op)).or_insert(value) == value
        });
        agrees && with_value >= seen.values().flatten().count() + repeats
    }

    /// Whether any read has the field.
    pub(crate) fn is_on_reads(&self, context: &Context<'_>) -> bool {
        self.cells.iter().any(|cell| context.is_read(cell.0))
    }

    pub(crate) fn idleness(&self, context: &Context<'_>) -> Idleness {
        let history = context.history;
        if self.set().next().is_none() {
            // A null may be the previous value, and a no may be a refusal.
            let may_answer =
                self.cells.iter().any(|cell| matches!(cell.1, Datum::Null | Datum::Bool(_) | Datum::Map(_)));
            let is_telling = may_answer && !self.is_on_reads(context) && self.cells.len() < ALWAYS
                || self.cells.iter().all(|cell| context.lacks_result(cell.0));
            return if is_telling { Idleness::Telling } else { Idleness::Constant };
        }

        let succeeded = history.ops().filter(|&op| context.is_ok(op)).count();
        let is_everywhere =
            succeeded > 1 && self.values().filter(|cell| context.is_ok(cell.0)).count() * 10 >= succeeded * 9;
        if self.cells.len() == history.len()
            && history.len() > 1
            && self.cells.iter().all(|cell| cell.1 == self.cells[0].1)
        {
            return Idleness::Constant;
        }

        // The statements of one transaction differ in it, by more than a number or a time.
        let is_of_statements = |(op, value): (OpId, &Datum)| {
            history.function(op) == Function::Txn
                && matches!(value, Datum::List(items) if items.iter().any(|item| time(item).is_none()))
        };
        let is_on_both = || {
            [true, false].into_iter().all(|reads| {
                self.set().any(|cell| context.is_read(cell.0) == reads)
                    || history.ops().all(|op| context.is_read(op) != reads)
            })
        };
        let repeats_value =
            |(op, value): (OpId, &Datum)| history.values().find(value) == Some(context.value(op));
        let is_length = |(op, value): (OpId, &Datum)| {
            let length = history.values().with_text(context.value(op), <[u8]>::len);
            matches!(value, Datum::Int(int) if length.is_some() && usize::try_from(*int).ok() == length)
        };
        let is_common = is_everywhere && is_on_both() && !self.set().any(is_of_statements)
            || !self.is_beside_success && self.set().all(|cell| !context.is_ok(cell.0))
            || self.cells.len() > 1 && (self.values().all(repeats_value) || self.set().all(is_length))
            || self.follows_from(history, 1, |op| context.function(op));
        if is_common { Idleness::Common } else { Idleness::Telling }
    }
}
