//! Classes of operations, in place of classes of records.
//!
//! The meaning of an event depends on the other event of its operation. So the class of an operation consists of the classes of both,
//! and of the data that they have in common. Both are kept whole, or both repeat the events of one operation. The attempts of a
//! [retried](super::retried) request are always kept whole.

use super::{EXAMPLES, Entry, Hole, Model, Repeats};
use crate::clock::Typed;
use crate::format::ReadOptions;
use crate::json::Token;
use crate::names::Member;
use crate::templates::{self, Role};
use crate::usage::{Record, apply};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_history::history::{Datum, Outcome};

/// The places of an invocation and its response among all records. A whole operation has only the first.
#[derive(Clone, Copy)]
pub(super) struct Operation {
    pub(super) call: u32,
    pub(super) answer: Option<u32>,
}

/// Where the records of one model have a field.
#[derive(Clone, Copy)]
pub(super) struct Place<'r> {
    of_model: Token<'r>,
    hole: Option<usize>,
}

/// What the mapping makes of a whole record, and so of its repeats.
pub(super) struct Outline<'r> {
    pub(super) row: &'r Record,
    /// `None` unless it is an event of a client.
    event: Option<Option<Outcome>>,
    pub(super) process: Option<Place<'r>>,
    pub(super) time: Option<Place<'r>>,
}

#[derive(PartialEq, Eq, Hash)]
struct Class {
    call: u32,
    answer: Option<u32>,
    /// For each key or value of the response: a digit for the hole of the invocation that has the same.
    echoes: u128,
    /// The response is older than its invocation.
    is_backwards: bool,
}

impl Repeats {
    /// The whole records and the repeats by classes of operations, unless those are the classes of the records. They serve a sample,
    /// and cannot be restored. `None` if the operations cannot be found without all records.
    pub(in crate::language::usage) fn by_operations(
        &self,
        rows: &[Record],
        options: &ReadOptions,
    ) -> Option<Option<(Vec<Record>, Self)>> {
        let mut mapped = rows.to_vec();
        mapped.iter_mut().for_each(|row| apply::whole(row, &options.mapping));
        let has_events = mapped.iter().any(|row| row.event().is_some());
        if !has_events && !options.joins_retries() {
            return Some(None);
        }
        // The ids of events then say which belong together.
        if has_events && options.mapping.overlap {
            return None;
        }

        let outlines = mapped.iter().enumerate().map(|(place, row)| self.outline(place, row));
        let outlines = outlines.collect::<Option<Vec<_>>>()?;
        let operations = if has_events { self.pairs(&outlines)? } else { self.whole_operations(&mapped)? };
        let needed = match options.joins_retries() {
            true => self.retried(&operations, rows, &outlines, &options.mapping)?,
            false => vec![false; operations.len()],
        };

        let others = operations.iter().zip(needed).filter(|(_, is_needed)| !is_needed);
        let models = self.models_of(others.map(|(operation, _)| *operation), &outlines, has_events)?;
        Some(Some(self.regrouped(rows, &models)))
    }

    /// `None` if a field consists of several pieces of data.
    fn outline<'r>(&self, place: usize, row: &'r Record) -> Option<Outline<'r>> {
        let find = |member| match row.field(member) {
            Some(field) => self.place(place, &field.name, &field.value).map(Some),
            None => Some(None),
        };
        Some(Outline {
            row,
            event: row.event().filter(|_| row.is_of_client()),
            process: find(Member::Process)?,
            time: find(if row.event().is_some() { Member::Time } else { Member::Start })?,
        })
    }

    /// Where the records of the model at this place have the field with this name and value. `None` for a collection.
    pub(super) fn place<'r>(&self, model: usize, name: &str, value: &'r Datum) -> Option<Place<'r>> {
        let hole = self.models[model].holes.iter().position(|hole| *hole.said.name == *name);
        let of_model = match value {
            Datum::List(_) | Datum::Map(_) => return None,
            // Only times are expected to have fractions, and those are not compared for equality.
            value => Token::of_scalar(value).unwrap_or_default(),
        };
        Some(Place { of_model, hole })
    }

    /// What any record has at a place. It is absent for a whole record that has a float there.
    #[inline]
    pub(super) fn at<'r>(&'r self, entry: &Entry, place: Place<'r>) -> Token<'r> {
        match place.hole {
            Some(hole) if entry.is_repeat() => self.token(entry, hole),
            _ => place.of_model,
        }
    }

    /// The process of any record. `None` unless it is an integer or a string.
    #[inline]
    pub(super) fn process<'r>(&'r self, entry: &Entry, outlines: &[Outline<'r>]) -> Option<Token<'r>> {
        Some(self.at(entry, outlines[entry.row()].process?))
            .filter(|name| matches!(name, Token::Int(_) | Token::Text(_)))
    }

    /// The start of any whole operation, or the time of any event.
    #[inline]
    pub(super) fn instant(&self, entry: &Entry, outlines: &[Outline<'_>]) -> Option<(i64, u32)> {
        let Outline { row, time, .. } = &outlines[entry.row()];
        let typed = match self.at(entry, (*time)?) {
            Token::Absent => Typed::of(row.get(Member::Time).or(row.get(Member::Start))?),
            token => templates::time(token),
        };
        typed.map(Typed::rank)
    }

    fn whole_operations(&self, mapped: &[Record]) -> Option<Vec<Operation>> {
        let places = 0..u32::try_from(self.entries.len()).ok()?;
        let is_operation = Vec::from_iter(mapped.iter().map(|row| row.is_operation() && !row.is_dropped()));
        let operations = places.filter(|&place| is_operation[self.entries[place as usize].row()]);
        Some(operations.map(|call| Operation { call, answer: None }).collect())
    }

    /// `None` unless the events of each client alternate, and an invocation comes first.
    fn pairs(&self, outlines: &[Outline<'_>]) -> Option<Vec<Operation>> {
        if outlines.iter().find_map(|outline| outline.event)?.is_some() {
            return None;
        }

        let mut operations = Vec::new();
        let mut open = FxHashMap::default();
        for (place, entry) in (0..).zip(&self.entries) {
            let Some(outcome) = outlines[entry.row()].event else { continue };
            let process = self.process(entry, outlines)?;

            if outcome.is_some() {
                let Operation { answer, .. } = &mut operations[open.remove(&process)?];
                *answer = Some(place);
            } else if open.insert(process, operations.len()).is_none() {
                operations.push(Operation { call: place, answer: None });
            } else {
                return None;
            }
        }
        Some(operations)
    }

    /// For each record the place of its model among all records, or its own. Only these operations may be repeats.
    fn models_of(
        &self,
        operations: impl Iterator<Item = Operation>,
        outlines: &[Outline<'_>],
        has_events: bool,
    ) -> Option<Vec<u32>> {
        let mut models = Vec::from_iter(0..u32::try_from(self.entries.len()).ok()?);
        let mut classes: FxHashMap<Class, (usize, Operation)> = FxHashMap::default();

        // A record that is no operation and is dropped needs no other.
        let mut dropped = FxHashMap::default();
        for (place, entry) in (0..).zip(&self.entries).filter(|(_, entry)| entry.is_repeat()) {
            let outline = &outlines[entry.row()];
            if outline.row.is_dropped() && outline.row.event().is_none() {
                models[place as usize] = *dropped.entry(entry.row).or_insert(place);
            }
        }

        for operation in operations.filter(|operation| !has_events || operation.answer.is_some()) {
            let Some(class) = self.class(operation, outlines) else { continue };
            let (examples, model) = classes.entry(class).or_insert((0, operation));
            if *examples < EXAMPLES {
                *examples += 1;
                *model = operation;
            }

            models[operation.call as usize] = model.call;
            if let Some((answer, of_model)) = operation.answer.zip(model.answer) {
                models[answer as usize] = of_model;
            }
        }
        Some(models)
    }

    /// `None` if one of its records is whole.
    #[inline]
    fn class(&self, operation: Operation, outlines: &[Outline<'_>]) -> Option<Class> {
        let call = Some(&self.entries[operation.call as usize]).filter(|call| call.is_repeat())?;
        let Some(answer) = operation.answer else {
            return Some(Class { call: call.row, answer: None, echoes: 0, is_backwards: false });
        };
        let answer = Some(&self.entries[answer as usize]).filter(|answer| answer.is_repeat())?;

        let compared = |entry: &Entry| {
            let holes = self.models[entry.row()].holes.iter().enumerate();
            let is_compared = |role| matches!(role, Role::Value(_) | Role::Name(Member::Key | Member::Lock));
            holes.filter(move |(_, hole)| is_compared(hole.role)).map(|(number, _)| number)
        };
        let mut echoes: u128 = 0;
        for hole in compared(answer) {
            let same = compared(call).filter(|&own| self.token(call, own) == self.token(answer, hole));
            let digit = same.map(|own| 1_u32.checked_shl(own as u32)).sum::<Option<u32>>()?;
            echoes = echoes.checked_mul(1 << u32::BITS)? | u128::from(digit);
        }

        let times = self.instant(answer, outlines).zip(self.instant(call, outlines));
        let is_backwards = times.is_some_and(|(answered, called)| answered < called);
        Some(Class { call: call.row, answer: Some(answer.row), echoes, is_backwards })
    }

    /// The same records with other models.
    fn regrouped(&self, rows: &[Record], models: &[u32]) -> (Vec<Record>, Self) {
        let mut regrouped = Self {
            entries: self.entries.clone(),
            models: Vec::new(),
            data: Arc::clone(&self.data),
            is_paired: true,
        };
        let mut whole = Vec::new();

        for (place, (entry, &model)) in self.entries.iter().zip(models).enumerate() {
            if model as usize != place {
                let row = regrouped.entries[model as usize].row;
                regrouped.entries[place].row = row;
                regrouped.models[row as usize].repeats += 1;
                continue;
            }

            let row = &rows[entry.row()];
            let row = if entry.is_repeat() { self.fill(row, entry) } else { row.clone() };
            let holes = self.models[entry.row()].holes.iter().map(|hole: &Hole| hole.in_record(&row));
            regrouped.models.push(Model { holes: holes.collect(), repeats: 0 });
            regrouped.entries[place] = Entry { row: whole.len() as u32, data: Entry::WHOLE, ..*entry };
            whole.push(row);
        }
        (whole, regrouped)
    }
}
