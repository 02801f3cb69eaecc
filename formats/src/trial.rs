//! Reads a history again in another way: with a role for an unused field, without a guess, or as another data type.
//!
//! The input may be gone by then, as a pipe or a data frame is. So the history is written in the native format, each line gets the
//! values of the fields in question, and the same reader takes these lines with the mapping that is on trial.

mod warnings;

pub use warnings::with_tried_hints;

use crate::format::{Format, ReadOptions};
use crate::mapping::{Hint, Mapping};
use crate::names::{Member, Verb};
use crate::roles::{Alternative, Column, Doubts, Part, Reading, Tried};
use crate::{json, native, read};
use rustc_hash::FxHashSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, OpId, Value};
use tribunal_history::spec::SpecKind;

type Fields = Vec<(Box<str>, Datum)>;

impl Reading {
    /// The history under this reading. `None` if it cannot be read so.
    #[must_use]
    pub fn of(&self, history: &History) -> Option<History> {
        // The times of statements are not in their transactions.
        let records = history.doubts::<Doubts>().and_then(|doubts| doubts.records.get());
        if let Some(records) = records.filter(|_| self.tried == Tried::ForTimes) {
            return records.with(&self.mapping);
        }

        if let Some(part) = self.part {
            return reread(history, &Mapping::default(), &|op, fields| {
                change_steps(fields, part, &|step| self.columns[0].of_step(op, step).cloned());
            });
        }

        let mapping = self.standard.as_ref().unwrap_or(&self.mapping);
        reread(history, mapping, &|op, fields| {
            if !mapping.paths(Member::Result).is_empty() && may_have_lost_arguments(history, op) {
                return fields.retain(|field| *field.0 != *Member::Result.name());
            }
            if mapping.spec.is_some() {
                name_the_call(fields);
            }
            let value = |column: &Arc<Column>| {
                column
                    .cells
                    .binary_search_by_key(&op, |cell| cell.0)
                    .ok()
                    .map(|at| (column.name.clone(), column.cells[at].1.clone()))
            };
            fields.extend(self.columns.iter().filter_map(value));
        })
    }

    /// Whether it names a data type of its own.
    #[must_use]
    pub fn has_spec(&self) -> bool {
        self.mapping.spec.is_some()
    }
}

impl Alternative {
    /// The history under this reading. `None` if it cannot be read so.
    #[must_use]
    pub fn of(&self, history: &History) -> Option<History> {
        if self.changes.is_empty() {
            let other = history.doubts::<Doubts>()?.records.get()?.with(&self.hint.mapping)?;

            // Some formats infer the initial value after the records are read.
            let initial =
                history.values().get(history.default_initial()).filter(|initial| *initial != Datum::Null);
            return Some(initial.iter().fold(other, History::with_initial));
        }

        reread(history, &Mapping::default(), &|op, fields| {
            let Ok(at) = self.changes.binary_search_by_key(&op, |change| change.op) else { return };
            let change = self.changes[at];

            let is_result = |name: &str| name == "value" && history.function(op).returns_value();
            fields.retain(|(name, _)| !matches!(&**name, "outcome" | "ok" | "result") && !is_result(name));
            fields.push(("outcome".into(), Datum::text(change.outcome.name())));
            if let Some(function) = fields.iter_mut().find(|field| change.is_delete && *field.0 == *"f") {
                function.1 = Datum::text(Verb::Delete.name());
            }
        })
    }
}

/// Whether an operation is a query without its optional arguments. Where no result was seen, these were dropped or taken for it, so
/// no result of it can be tried.
fn may_have_lost_arguments(history: &History, op: OpId) -> bool {
    let definition = history.declared_spec().and_then(SpecKind::named).and_then(SpecKind::definition);
    let Some(([name, _, Value::NULL, ..], definition)) = history.call_values(op).zip(definition) else {
        return false;
    };
    definition
        .call(&history.values().plain(name))
        .is_some_and(|call| call.looks() && !call.parameters.is_empty())
}

/// Puts the values of a field of statements into the steps of their transaction.
fn change_steps(fields: &mut Fields, part: Part, of_step: &dyn Fn(usize) -> Option<Datum>) {
    let Some((_, Datum::List(steps))) = fields.iter_mut().find(|field| *field.0 == *"value") else { return };
    for (at, step) in steps.iter_mut().enumerate() {
        let (Datum::List(step), Some(mut value)) = (step, of_step(at)) else { continue };
        match part {
            Part::Key => step[1] = Datum::List(vec![value, step[1].clone()]),
            Part::Value => {
                // The history has a decrement as an increment by -1.
                if step.get(2) == Some(&Datum::Int(-1)) {
                    negate(&mut value);
                }
                step.truncate(2);
                step.push(value);
            }
        }
    }
}

/// A data type with versions has calls for what a register stores as a write of null, and as a cas from null.
fn name_the_call(fields: &mut Fields) {
    let get = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| &field.1);
    let (function, value) = match (get("f"), get("value")) {
        (Some(Datum::Text(f)), Some(Datum::Null)) if **f == *"write" => ("delete", None),
        (Some(Datum::Text(f)), Some(Datum::List(two)))
            if **f == *"cas" && two.first() == Some(&Datum::Null) =>
        {
            ("create", two.last().cloned())
        }
        _ => return,
    };
    fields.retain(|field| !matches!(&*field.0, "f" | "value"));
    fields.push(("f".into(), Datum::text(function)));
    fields.extend(value.map(|value| ("value".into(), value)));
}

/// Reads the lines of a history by a mapping, after `change` has seen the fields of each operation.
fn reread(history: &History, mapping: &Mapping, change: &dyn Fn(OpId, &mut Fields)) -> Option<History> {
    let mut written = Vec::new();
    native::write(history, &mut written).ok()?;

    let (mut text, mut ops) =
        (String::with_capacity(written.len()), native::native_order(history).into_iter());
    for line in std::str::from_utf8(&written).ok()?.lines() {
        if line.starts_with("{\"process\":") {
            let Datum::Map(mut fields) = json::datum(line).ok()? else { return None };
            change(ops.next()?, &mut fields);
            text.push_str(&Datum::map(fields).to_string());
        } else {
            text.push_str(line);
        }
        text.push('\n');
    }

    let options = ReadOptions::new().format(Format::Native).threads(1).mapping(mapping.clone());
    read::read_bytes(text.as_bytes(), "", &options).ok()?.pop()?.history.ok()
}

/// A data type that the functions of a history may belong to just as well as to the one that was inferred.
#[derive(Debug)]
#[non_exhaustive]
pub struct Sibling {
    /// The data type.
    pub spec: SpecKind,
    /// What it is, and how to ask for it.
    pub advice: String,
    /// The names that it has for the standard functions, if they differ.
    functions: &'static [(&'static str, &'static str)],
    /// Its order is the reverse of the data type's.
    is_reversed: bool,
}

impl Sibling {
    fn new(spec: SpecKind, functions: &'static [(&'static str, &'static str)]) -> Self {
        Self {
            spec,
            advice: format!("{} (--spec {})", spec.with_article(), spec.name()),
            functions,
            is_reversed: false,
        }
    }

    /// The same, where only a mapping can say that the recorded functions are its.
    fn mapped(self, recorded: &[(&str, &str)]) -> Self {
        let own = |standard: &str| self.functions.iter().find(|name| name.0 == standard).map(|name| name.1);
        let functions = recorded
            .iter()
            .filter_map(|&(name, standard)| Some((name.into(), own(standard)?.into())))
            .collect();
        let mapping = Mapping { spec: Some(self.spec.name().into()), functions, ..Mapping::default() };
        let entries = Hint::offer("", [Hint::new("it is one", mapping)]).replace('\n', " and ");
        Self { advice: format!("{} ({entries})", self.spec.with_article()), ..self }
    }

    fn reversed(functions: &'static [(&'static str, &'static str)]) -> Self {
        let advice =
            "a priority queue that gives the smallest first (negate the values for --spec priority-queue)"
                .into();
        Self { advice, is_reversed: true, ..Self::new(SpecKind::PriorityQueue, functions) }
    }

    /// Whether the history must be read again for it.
    #[must_use]
    pub fn rereads(&self) -> bool {
        !self.functions.is_empty() || self.is_reversed
    }

    /// The history as one of this data type. `None` if it cannot be read so.
    #[must_use]
    pub fn of(&self, history: &History) -> Option<History> {
        if !self.rereads() {
            return Some(history.clone());
        }
        let functions = self.functions.iter().map(|&(standard, own)| (standard.into(), own.into())).collect();
        let mapping = Mapping { spec: Some(self.spec.name().into()), functions, ..Mapping::default() };
        reread(history, &mapping, &|_, fields| {
            for (_, value) in fields.iter_mut().filter(|field| self.is_reversed && *field.0 == *"value") {
                negate(value);
            }
        })
    }
}

/// Negates a number, or the priority of a pair.
fn negate(value: &mut Datum) {
    match value {
        Datum::Int(int) => *int = int.saturating_neg(),
        Datum::Float(float) => *float = -*float,
        Datum::List(pair) => pair.first_mut().into_iter().for_each(negate),
        _ => {}
    }
}

/// The other data types that have the recorded functions of a history whose type was inferred as `spec`, the most demanding first.
#[must_use]
pub fn siblings(history: &History, spec: SpecKind) -> Vec<Sibling> {
    use SpecKind::{AtLeastOnce, Bag, Map, Mutex, PriorityQueue, Queue, ReentrantMutex, Stack};
    let inferred = history.doubts::<Doubts>().map(|doubts| &doubts.functions);
    let recorded: Vec<(&str, &str)> =
        inferred.into_iter().flatten().map(|(name, standard)| (&**name, &**standard)).collect();
    let mut siblings = Vec::new();
    match spec {
        Queue => {
            // Names such as `put` and `take` say nothing about order.
            let is_open = |&(name, standard): &(&str, &str)| {
                standard == "enqueue" && Verb::called(name) != Some(Verb::Is(Function::Enqueue))
                    || standard == "dequeue" && Verb::called(name) != Some(Verb::Is(Function::Dequeue))
            };
            if recorded.iter().any(is_open) {
                let by_priority = &[("enqueue", "insert"), ("dequeue", "poll")];
                siblings.extend([Sibling::new(PriorityQueue, by_priority), Sibling::reversed(by_priority)]);
                siblings.push(Sibling::new(Stack, &[("enqueue", "push"), ("dequeue", "pop")]));
            }
            siblings.extend([Sibling::new(Bag, &[]), Sibling::new(AtLeastOnce, &[])]);
            if recorded.iter().any(|name| Verb::overwrites(name.0)) && history.find_key(Value::NULL).is_none()
            {
                siblings.push(
                    Sibling::new(Map, &[("enqueue", "set"), ("dequeue", "get-and-delete")]).mapped(&recorded),
                );
            }
        }
        Stack => {
            let (names, by_priority) =
                (&[("push", "push"), ("pop", "pop")], &[("push", "insert"), ("pop", "poll")]);
            siblings.push(Sibling::new(Queue, &[("push", "enqueue"), ("pop", "dequeue")]).mapped(names));
            siblings.extend([
                Sibling::new(PriorityQueue, by_priority).mapped(names),
                Sibling::reversed(by_priority),
            ]);
        }
        PriorityQueue => {
            let names = &[("insert", "insert"), ("poll", "poll")];
            siblings.push(Sibling::reversed(&[]));
            siblings.push(Sibling::new(Queue, &[("insert", "enqueue"), ("poll", "dequeue")]).mapped(names));
        }
        SpecKind::Register if reads_several_writes(history) => {
            siblings.push(Sibling::new(SpecKind::MvRegister, &[]));
        }
        Mutex => siblings.push(Sibling::new(ReentrantMutex, &[])),
        _ => {}
    }
    siblings
}

/// Whether no list was written, and all reads return lists, some of several written values.
fn reads_several_writes(history: &History) -> bool {
    let values = history.values();
    let of = |function| {
        let ops = history.ops().filter(move |&op| history.function(op) == function);
        ops.map(|op| history.micro(op).value).filter(|&value| value.is_known() && value != Value::NULL)
    };
    if !of(Function::Read).all(|value| values.is_list(value))
        || of(Function::Write).any(|value| values.is_list(value))
    {
        return false;
    }

    let written: FxHashSet<Value> = of(Function::Write).collect();
    let is_written = |item: &Datum| values.find(item).is_some_and(|item| written.contains(&item));
    of(Function::Read).any(|read| matches!(values.get(read), Some(Datum::List(items)) if items.len() > 1 && items.iter().all(is_written)))
}
