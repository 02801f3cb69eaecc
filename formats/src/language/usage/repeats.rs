//! Records that repeat an earlier one with other data. Only that data is kept, and the record can be restored from it.
//!
//! ```text
//! model    {"client":3,"method":"PUT","key":"k9","value":17,"status":200}
//! holes              ─                       ──          ──
//! repeat             5                       k12         18
//! ```
//!
//! Every record is classified by its [`signature`]. The first few of each class are kept whole, and the last of those is the model of
//! all later ones. So a record with a new field, word or type is always kept whole, wherever it stands.

mod events;
mod roles;
mod signature;

pub(super) use roles::Role;
pub(super) use signature::{Classes, is_word};

use super::EXAMPLES;
use super::apply::{inside, inside_mut};
use super::field::Name;
use super::{Field, Record, Usage};
use crate::clock::Typed;
use crate::json::{Cell, Token};
use crate::mapping::Mapping;
use crate::names::Member;
use roles::OUTERMOST;
use rustc_hash::FxHashSet;
use signature::{Kind, Signer, Slot};
use std::borrow::Cow;
use std::fmt::Write;
use std::ops::RangeBounds;
use std::sync::Arc;
use tribunal_history::history::Datum;

/// A history of this many records is not worth classifying.
const SHORT: usize = 32;

/// A string is stored as its offset, followed by this many bits for its length.
const LENGTH_BITS: u32 = 24;

/// The order of all records, and the data of those that are not kept whole.
#[derive(Clone, Default, Debug)]
pub(crate) struct Repeats {
    pub(super) entries: Vec<Entry>,
    /// One for each whole record.
    pub(super) models: Vec<Model>,
    /// For each hole of each repeat: an integer, or a place in `strings`.
    data: Vec<i64>,
    strings: String,
    /// The models were chosen for [`events`].
    pub(super) is_paired: bool,
}

/// A record, whole or repeated.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) line: u64,
    pub(super) offset: u64,
    row: u32,
    /// Where its data begins, or [`Entry::WHOLE`].
    data: u32,
}

/// How a whole record is repeated.
#[derive(Clone, Default, Debug)]
pub(super) struct Model {
    pub(super) holes: Vec<Hole>,
    pub(super) repeats: u64,
}

/// A field in which repeats differ from their model.
#[derive(Clone, Debug)]
pub(super) struct Hole {
    pub(super) slot: Slot,
    /// The field of the model, as it was scanned. A nested one has its path as its name.
    pub(super) said: Field,
}

impl Hole {
    /// The hole that a record has in a slot. `None` if an object has that name twice.
    fn new(row: &Record, slot: Slot, path: &str) -> Option<Self> {
        let outer = &row.fields[slot.cell];
        if slot.inner == OUTERMOST {
            return Some(Self { slot, said: outer.clone() });
        }

        let value = inside(&outer.value, path.get(outer.name.len() + 1..))?;
        let is_own = slot.token(&row.text).datum().is_ok_and(|own| own == *value);
        is_own.then(|| Self { slot, said: Field::named(path, value.clone(), outer.at) })
    }

    /// The same hole in a repeat that was restored.
    fn in_record(&self, row: &Record) -> Self {
        let outer = &row.fields[self.slot.cell];
        let value = inside(&outer.value, self.path_within(&outer.name));
        let said = Field { value: value.cloned().unwrap_or(Datum::Null), at: outer.at, ..self.said.clone() };
        Self { slot: self.slot, said }
    }

    pub(super) fn is_nested(&self) -> bool {
        self.slot.inner != OUTERMOST
    }

    /// Its path within a field of this name, if it is inside that field.
    pub(super) fn path_within(&self, name: &str) -> Option<&str> {
        self.said.name.strip_prefix(name)?.strip_prefix('.')
    }

    /// Puts the data of a repeat into the value of a field that is this hole, or has it inside.
    pub(super) fn fill(&self, name: &str, value: &mut Datum, token: Token<'_>) {
        if let Some(value) = inside_mut(value, self.path_within(name)) {
            *value = token.datum().unwrap_or(Datum::Null);
        }
    }
}

impl Entry {
    const WHOLE: u32 = u32::MAX;

    /// Its place among the whole records, or that of its model.
    pub(crate) fn row(&self) -> usize {
        self.row as usize
    }

    pub(crate) fn is_repeat(&self) -> bool {
        self.data != Self::WHOLE
    }
}

impl Usage {
    /// Adds a whole record.
    pub(super) fn add(&mut self, record: Record) {
        let repeats = Arc::make_mut(&mut self.repeats);
        let (line, offset, row) = (record.line, record.offset, self.rows.len() as u32);

        repeats.entries.push(Entry { line, offset, row, data: Entry::WHOLE });
        repeats.models.push(Model::default());
        self.rows.push(record);
    }

    /// Adds the record of these cells as an example of its class.
    pub(crate) fn add_example(&mut self, record: Record, cells: &[Cell<'_>], mapping: &Mapping) {
        let row = self.rows.len();
        let is_model =
            row >= SHORT && self.classes.count(&record.text, cells, mapping, row) == Some(EXAMPLES);
        self.add(record);

        if is_model {
            match self.holes_of(row) {
                Some(holes) => Arc::make_mut(&mut self.repeats).models[row].holes = holes,
                None => self.classes.forget_model(),
            }
        }
    }

    /// Those of the record that was classified last. `None` unless each has a name of its own.
    fn holes_of(&self, row: usize) -> Option<Vec<Hole>> {
        let hole = |slot: &Slot| Hole::new(&self.rows[row], *slot, self.classes.path(slot));
        let holes = self.classes.slots().iter().map(hole).collect::<Option<Vec<_>>>()?;

        let names = FxHashSet::from_iter(holes.iter().map(|hole| &*hole.said.name));
        (names.len() == holes.len()).then_some(())?;
        Some(holes)
    }

    /// Adds the record of these cells if its class has a model.
    #[inline]
    pub(crate) fn add_repeat(
        &mut self,
        (line, offset): (u64, u64),
        text: &str,
        cells: &[Cell<'_>],
    ) -> Option<()> {
        let mut signer = std::mem::take(&mut self.classes.signer);
        let repeats = Arc::make_mut(&mut self.repeats);
        let row = repeats.push((line, offset), (&self.classes, &mut signer), text, cells);
        self.classes.signer = signer;
        repeats.models[row?].repeats += 1;
        Some(())
    }

    /// The line of the last record that is kept whole.
    pub(crate) fn last_whole_line(&self) -> u64 {
        self.rows.last().map_or(0, |row| row.line)
    }

    /// An empty batch, in which another thread can collect repeats.
    pub(crate) fn batch(&self) -> Batch<'_> {
        Batch { classes: &self.classes, signer: self.classes.signer.clone(), repeats: Repeats::default() }
    }

    /// Adds the repeats of a batch, whose lines count from `line`. `None` if there is no room for them.
    pub(crate) fn add_batch(&mut self, mut batch: Repeats, line: u64) -> Option<()> {
        let repeats = Arc::make_mut(&mut self.repeats);
        u32::try_from(repeats.data.len() + batch.data.len() + 1).ok()?;
        let (data, strings) = (repeats.data.len() as u32, (repeats.strings.len() as i64) << LENGTH_BITS);

        for entry in &mut batch.entries {
            let model = &mut repeats.models[entry.row()];
            model.repeats += 1;
            let own = batch.data[entry.data as usize..].iter_mut().zip(&model.holes);
            own.filter(|(_, hole)| !matches!(hole.slot.kind, Kind::Int))
                .for_each(|(stored, _)| *stored += strings);
            (entry.line, entry.data) = (entry.line + line, entry.data + data);
        }
        repeats.entries.append(&mut batch.entries);
        repeats.data.append(&mut batch.data);
        repeats.strings.push_str(&batch.strings);
        Some(())
    }
}

/// Repeats of known models that are not added yet.
pub(crate) struct Batch<'a> {
    classes: &'a Classes,
    signer: Signer,
    pub(crate) repeats: Repeats,
}

impl Batch<'_> {
    /// Like [`Usage::add_repeat`].
    #[inline]
    pub(crate) fn add(&mut self, place: (u64, u64), text: &str, cells: &[Cell<'_>]) -> Option<()> {
        self.repeats.push(place, (self.classes, &mut self.signer), text, cells).map(drop)
    }
}

impl Repeats {
    /// Adds a record if its class has a model, and returns the row of that.
    #[inline]
    fn push(
        &mut self,
        (line, offset): (u64, u64),
        (classes, signer): (&Classes, &mut Signer),
        text: &str,
        cells: &[Cell<'_>],
    ) -> Option<usize> {
        let row = classes.model(signer, text, cells).filter(|_| text.len() < 1 << LENGTH_BITS)?;
        let data = u32::try_from(self.data.len()).ok().filter(|&data| data != Entry::WHOLE)?;

        self.entries.push(Entry { line, offset, row: row as u32, data });
        for &Slot { kind, start, end, int, .. } in signer.slots() {
            if let Kind::Int = kind {
                self.data.push(int);
            } else {
                self.data.push((self.strings.len() as i64) << LENGTH_BITS | (end - start) as i64);
                self.strings.push_str(&text[start..end]);
            }
        }
        Some(row)
    }

    /// How many records are not kept whole.
    pub(super) fn count(&self) -> usize {
        self.entries.len() - self.models.len()
    }

    /// What a repeat has in a hole of its model.
    #[inline]
    pub(super) fn token(&self, repeat: &Entry, hole: usize) -> Token<'_> {
        let stored = self.data[repeat.data as usize + hole];
        let string = || {
            let (start, length) = (stored >> LENGTH_BITS, stored & ((1 << LENGTH_BITS) - 1));
            &self.strings[start as usize..(start + length) as usize]
        };

        match self.models[repeat.row()].holes[hole].slot.kind {
            Kind::Int => Token::Int(stored),
            Kind::Text => Token::Text(string()),
            Kind::Raw => Token::Raw(string()),
        }
    }

    /// The same, as a time.
    #[inline]
    pub(super) fn time(&self, repeat: &Entry, hole: usize) -> Option<Typed> {
        signature::time(self.token(repeat, hole))
    }

    /// The value of a standard field in any record. `rows` are the whole ones.
    #[inline]
    pub(super) fn get<'r>(
        &self,
        rows: &'r [Record],
        entry: &Entry,
        member: Member,
    ) -> Option<Cow<'r, Datum>> {
        let said = rows[entry.row()].field(member)?;
        match self.hole(entry.row(), &said.name).filter(|_| entry.is_repeat()) {
            Some(hole) => self.token(entry, hole).datum().ok().map(Cow::Owned),
            None => Some(Cow::Borrowed(&said.value)),
        }
    }

    /// The value that any record passes or returns, also if an object has it among other arguments.
    pub(super) fn argument<'r>(&self, rows: &'r [Record], entry: &Entry) -> Option<Cow<'r, Datum>> {
        let said = rows[entry.row()].field(Member::Value)?;
        let Datum::Map(fields) = &said.value else { return self.get(rows, entry, Member::Value) };
        let (name, value) = fields.iter().find(|field| Member::called(&field.0) == Some(Member::Value))?;

        let mut holes = self.models[entry.row()].holes.iter();
        match holes.position(|hole| hole.path_within(&said.name) == Some(name)) {
            Some(hole) if entry.is_repeat() => self.token(entry, hole).datum().ok().map(Cow::Owned),
            _ => Some(Cow::Borrowed(value)),
        }
    }

    /// The hole that a whole record has for the field of this name.
    pub(super) fn hole(&self, row: usize, name: &Name) -> Option<usize> {
        self.models[row].holes.iter().position(|hole| hole.said.name == *name)
    }

    /// All records on these lines, as they were scanned. `rows` are the whole ones.
    pub(super) fn restore(&self, mut rows: Vec<Record>, lines: &impl RangeBounds<u64>) -> Vec<Record> {
        if self.count() == 0 {
            rows.retain(|row| lines.contains(&row.line));
            return rows;
        }

        let restored = |entry: &Entry| match &mut rows[entry.row()] {
            model if entry.is_repeat() => self.fill(model, entry),
            model if self.models[entry.row()].repeats > 0 => model.clone(),
            row => std::mem::replace(row, Record::new(0, 0, "", Vec::new())),
        };
        self.entries.iter().filter(|entry| lines.contains(&entry.line)).map(restored).collect()
    }

    fn fill(&self, model: &Record, repeat: &Entry) -> Record {
        let (mut text, mut copied) = (String::with_capacity(2 * model.text.len()), 0);
        let mut holes = self.models[repeat.row()].holes.iter().enumerate().peekable();

        // A result is often added later.
        let mut fields = Vec::with_capacity(model.fields.len() + 1);
        fields.extend_from_slice(&model.fields);

        for (cell, said) in fields.iter_mut().enumerate() {
            said.at = said.at + text.len() - copied;
            while let Some((number, hole)) = holes.next_if(|hole| hole.1.slot.cell == cell) {
                let token = self.token(repeat, number);
                hole.fill(&said.name, &mut said.value, token);

                text.push_str(&model.text[copied..hole.slot.start]);
                match token {
                    Token::Text(string) | Token::Raw(string) => text.push_str(string),
                    Token::Int(int) => _ = write!(text, "{int}"),
                    _ => {}
                }
                copied = hole.slot.end;
            }
        }

        text.push_str(&model.text[copied..]);
        Record::new(repeat.line, repeat.offset, &text, fields)
    }
}
