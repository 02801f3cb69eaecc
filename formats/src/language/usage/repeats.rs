//! Records that repeat an earlier one with other data. Only that data is kept, and the record can be restored from it.
//!
//! ```text
//! model    {"client":3,"method":"PUT","key":"k9","value":17,"status":200}
//! holes              ─                       ──          ──
//! repeat             5                       k12         18
//! ```
//!
//! The records of one [template](crate::templates) are a class. The first few of each class are kept whole, and the last of those is
//! the model of all later ones. So a record with a new field, word or type is always kept whole, wherever it stands.

mod lines;
mod operations;
mod retried;

pub(crate) use lines::hold_known_lines;

use super::EXAMPLES;
use super::apply::{inside, inside_mut};
use super::field::Name;
use super::{Field, Record, Usage};
use crate::clock::Typed;
use crate::format::ReadOptions;
use crate::json::{Fault, Token};
use crate::names::Member;
use crate::record::{RawRecord, Syntax};
use crate::templates::{self, Leaf, PATIENCE, Purpose, Role, SELDOM, Templates};
use rustc_hash::FxHashSet;
use std::borrow::Cow;
use std::fmt::Write;
use std::ops::{Range, RangeBounds};
use std::sync::Arc;
use tribunal_history::history::Datum;

/// A history of this many records is not worth classifying.
const SHORT: usize = 32;

/// A string is stored as its offset, followed by this many bits for its length.
const LENGTH_BITS: u32 = 24;

/// What is known about the records of one template.
#[derive(Default, Debug)]
pub(super) struct Class {
    examples: usize,
    /// The place of its model among the whole records.
    model: Option<usize>,
}

/// The order of all records, and the data of those that are not kept whole.
#[derive(Clone, Default, Debug)]
pub(crate) struct Repeats {
    pub(super) entries: Vec<Entry>,
    /// One for each whole record.
    pub(super) models: Vec<Model>,
    /// Copies with other models share it.
    data: Arc<Data>,
    /// The models were chosen for [`operations`].
    pub(super) is_paired: bool,
}

/// The data of repeats.
#[derive(Clone, Default, Debug)]
struct Data {
    /// For each hole of each repeat: an integer, or a place in `strings`.
    cells: Vec<i64>,
    strings: String,
}

/// Repeats that are not added yet. Their lines count from 0.
#[derive(Default)]
struct Batch {
    entries: Vec<Entry>,
    data: Data,
}

/// A record, whole or repeated.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) line: u64,
    pub(crate) offset: u64,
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
    pub(super) role: Role,
    kind: Kind,
    /// The place of its cell, and whether it lies inside that.
    cell: usize,
    pub(super) is_nested: bool,
    /// Where it stands in the text of the model, without quotes.
    span: Range<usize>,
    /// The field of the model, as it was scanned. A nested one has its path as its name.
    pub(super) said: Field,
}

/// The variant of its [`Token`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    Int,
    Text,
    Raw,
}

impl Hole {
    /// The hole that a record has in a leaf, which stands in its text after `from`. `None` if an object has that name twice.
    fn new(row: &Record, leaf: &Leaf<'_>, from: usize) -> Option<Self> {
        let outer = &row.fields[leaf.cell];
        let said = if leaf.is_nested {
            let value = inside(&outer.value, leaf.path.get(outer.name.len() + 1..))?;
            Field::named(&leaf.path, value.clone(), outer.at)
        } else {
            outer.clone()
        };
        if leaf.token.datum().ok()? != said.value {
            return None;
        }

        let (kind, spelling) = match leaf.token {
            Token::Int(int) => (Kind::Int, Cow::Owned(int.to_string())),
            Token::Text(text) => (Kind::Text, text.into()),
            Token::Raw(raw) => (Kind::Raw, raw.into()),
            _ => return None,
        };
        let span =
            if row.text.is_empty() { 0..0 } else { find(&row.text, &spelling, leaf.at, from.max(outer.at))? };
        Some(Self { role: leaf.role, kind, cell: leaf.cell, is_nested: leaf.is_nested, span, said })
    }

    /// The same hole in a repeat that was restored.
    fn in_record(&self, row: &Record) -> Self {
        let outer = &row.fields[self.cell];
        let value = inside(&outer.value, self.path_within(&outer.name));
        let said = Field { value: value.cloned().unwrap_or(Datum::Null), at: outer.at, ..self.said.clone() };
        Self { said, span: self.span.clone(), ..*self }
    }

    /// Its path within a field of this name, if it is inside that field.
    pub(super) fn path_within(&self, name: &str) -> Option<&str> {
        self.said.name.strip_prefix(name)?.strip_prefix('.')
    }
}

/// Where a value stands in a text: at the position that JSON would give it, or else at the first whole word after `from`.
fn find(text: &str, value: &str, at: usize, from: usize) -> Option<Range<usize>> {
    let is_inside_word = |beside: Option<char>| beside.is_some_and(char::is_alphanumeric);
    let is_there = |&start: &usize| {
        let rest = text.get(start..).and_then(|rest| rest.strip_prefix(value)).filter(|_| start >= from);
        rest.is_some_and(|rest| {
            !is_inside_word(rest.chars().next()) && !is_inside_word(text[..start].chars().next_back())
        })
    };
    let start = [at, at + 1].into_iter().chain(from..text.len()).find(is_there)?;
    Some(start..start + value.len())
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
    /// Holds a record back, as a repeat if its class has a model.
    #[inline]
    pub(crate) fn hold(&mut self, raw: &RawRecord<'_>, options: &ReadOptions) -> Result<(), Fault> {
        // A line comes here only if its layout is new, or if it can have none.
        self.last_scanned_line = raw.line;
        self.unrecognised += u32::from(raw.syntax != Syntax::Other && raw.syntax != Syntax::Columns);
        let may_add_layout = self.unrecognised > 0
            && (self.unrecognised < PATIENCE || self.unrecognised.is_multiple_of(SELDOM));
        if !may_add_layout && self.hold_repeat(raw).is_some() {
            return Ok(());
        }
        if self.rows.len() < SHORT || templates::is_off() {
            return self.hold_whole(raw, options);
        }

        let purpose = if options.survey.is_some() { Purpose::Survey } else { Purpose::Inference };
        let classes = self.classes.get_or_insert_with(|| Templates::new(purpose));
        let Some(entered) = classes.enter(raw, options) else { return self.hold_whole(raw, options) };
        let class = classes.entry(&entered);
        class.examples += 1;

        let mut whole = None;
        if class.examples == EXAMPLES {
            let record = self.layouts.record(raw, &options.mapping)?;
            let holes = holes(&record, &entered.leaves);
            class.model = holes.is_some().then_some(self.rows.len());
            whole = Some((record, holes.unwrap_or_default()));
        }
        if class.model.is_some() && classes.add_layout(raw, &entered) {
            self.unrecognised = 0;
        }

        match whole {
            Some((record, holes)) => self.add_model(record, holes),
            None if self.hold_repeat(raw).is_some() => {}
            None => self.hold_whole(raw, options)?,
        }
        Ok(())
    }

    fn hold_whole(&mut self, raw: &RawRecord<'_>, options: &ReadOptions) -> Result<(), Fault> {
        let record = self.layouts.record(raw, &options.mapping)?;
        self.add(record);
        Ok(())
    }

    /// Adds a whole record.
    pub(super) fn add(&mut self, record: Record) {
        self.add_model(record, Vec::new());
    }

    fn add_model(&mut self, record: Record, holes: Vec<Hole>) {
        let repeats = Arc::make_mut(&mut self.repeats);
        let row = self.rows.len() as u32;

        repeats.entries.push(Entry { line: record.line, offset: record.offset, row, data: Entry::WHOLE });
        repeats.models.push(Model { holes, repeats: 0 });
        self.rows.push(record);
    }

    #[inline]
    fn hold_repeat(&mut self, raw: &RawRecord<'_>) -> Option<()> {
        let mut key = std::mem::take(&mut self.key).recycle();
        let class = self.classes.as_ref().and_then(|classes| classes.find(raw, &mut key));

        let held = class.and_then(|class| class.model).and_then(|model| {
            let repeats = Arc::make_mut(&mut self.repeats);
            let data = Arc::make_mut(&mut repeats.data).push(&key.data)?;
            repeats.entries.push(Entry { line: raw.line, offset: raw.offset, row: model as u32, data });
            repeats.models[model].repeats += 1;
            Some(())
        });
        self.key = key.recycle();
        held
    }

    /// Adds the repeats of a batch, whose lines count from `line`. `None` if there is no room for them.
    fn add_batch(&mut self, mut batch: Batch, line: u64) -> Option<()> {
        let repeats = Arc::make_mut(&mut self.repeats);
        let data = Arc::make_mut(&mut repeats.data);
        u32::try_from(data.cells.len() + batch.data.cells.len() + 1).ok()?;
        let first_cell = data.cells.len() as u32;
        let first_string = (data.strings.len() as i64) << LENGTH_BITS;

        for entry in &mut batch.entries {
            let model = &mut repeats.models[entry.row()];
            model.repeats += 1;
            for (stored, hole) in batch.data.cells[entry.data as usize..].iter_mut().zip(&model.holes) {
                *stored += if hole.kind == Kind::Int { 0 } else { first_string };
            }
            entry.line += line;
            entry.data += first_cell;
        }
        repeats.entries.append(&mut batch.entries);
        data.cells.append(&mut batch.data.cells);
        data.strings.push_str(&batch.data.strings);
        Some(())
    }
}

/// The holes of a record. `None` unless each has a name of its own, and they stand in the order of the text.
fn holes(row: &Record, leaves: &[Leaf<'_>]) -> Option<Vec<Hole>> {
    let mut holes: Vec<Hole> = Vec::new();
    for leaf in leaves.iter().filter(|leaf| leaf.class.is_some()) {
        holes.push(Hole::new(row, leaf, holes.last().map_or(0, |last| last.span.end))?);
    }

    let names = FxHashSet::from_iter(holes.iter().map(|hole| &*hole.said.name));
    let is_in_order = row.text.is_empty() || row.fields.is_sorted_by_key(|field| field.at);
    (names.len() == holes.len() && is_in_order).then_some(holes)
}

impl Batch {
    /// Adds a repeat of the model at this place. `None` if there is no room for it.
    #[inline]
    fn push(&mut self, line: u64, offset: u64, model: usize, data: &[Token<'_>]) -> Option<()> {
        let data = self.data.push(data)?;
        self.entries.push(Entry { line, offset, row: model as u32, data });
        Some(())
    }
}

impl Data {
    /// Adds the data of a repeat, and returns where it begins.
    #[inline]
    fn push(&mut self, data: &[Token<'_>]) -> Option<u32> {
        let first = u32::try_from(self.cells.len()).ok().filter(|&first| first != Entry::WHOLE)?;
        for token in data {
            match *token {
                Token::Int(int) => self.cells.push(int),
                Token::Text(text) | Token::Raw(text) if text.len() < 1 << LENGTH_BITS => {
                    self.cells.push((self.strings.len() as i64) << LENGTH_BITS | text.len() as i64);
                    self.strings.push_str(text);
                }
                _ => return None,
            }
        }
        Some(first)
    }
}

impl Repeats {
    /// How many records are not kept whole.
    pub(super) fn count(&self) -> usize {
        self.entries.len() - self.models.len()
    }

    /// What a repeat has in a hole of its model.
    #[inline]
    pub(super) fn token(&self, repeat: &Entry, hole: usize) -> Token<'_> {
        let stored = self.data.cells[repeat.data as usize + hole];
        let string = || {
            let start = (stored >> LENGTH_BITS) as usize;
            let length = (stored & ((1 << LENGTH_BITS) - 1)) as usize;
            &self.data.strings[start..start + length]
        };

        match self.models[repeat.row()].holes[hole].kind {
            Kind::Int => Token::Int(stored),
            Kind::Text => Token::Text(string()),
            Kind::Raw => Token::Raw(string()),
        }
    }

    /// The same, as a time.
    #[inline]
    pub(super) fn time(&self, repeat: &Entry, hole: usize) -> Option<Typed> {
        templates::time(self.token(repeat, hole))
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

    /// Leaves out the whole records that are not `kept`, and their repeats. Returns which of all records are left.
    pub(super) fn retain(&mut self, kept: &[bool]) -> Vec<bool> {
        let mut count = 0;
        let mut new_places = Vec::with_capacity(kept.len());
        for &is_kept in kept {
            new_places.push(count);
            count += u32::from(is_kept);
        }

        let left = self.entries.iter().map(|entry| kept[entry.row()]).collect();
        self.entries.retain_mut(|entry| {
            let row = entry.row();
            entry.row = new_places[row];
            kept[row]
        });
        let mut kept = kept.iter();
        self.models.retain(|_| kept.next() == Some(&true));
        left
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
        let mut text = String::with_capacity(2 * model.text.len());
        let mut copied = 0;
        let mut holes = self.models[repeat.row()].holes.iter().enumerate().peekable();

        // A result is often added later.
        let mut fields = Vec::with_capacity(model.fields.len() + 1);
        fields.extend_from_slice(&model.fields);

        for (cell, said) in fields.iter_mut().enumerate() {
            said.at = (said.at + text.len()).saturating_sub(copied);
            while let Some((number, hole)) = holes.next_if(|hole| hole.1.cell == cell) {
                let token = self.token(repeat, number);
                if let Some(value) = inside_mut(&mut said.value, hole.path_within(&said.name)) {
                    *value = token.datum().unwrap_or(Datum::Null);
                }
                if model.text.is_empty() {
                    continue;
                }

                text.push_str(&model.text[copied..hole.span.start]);
                match token {
                    Token::Text(string) | Token::Raw(string) => text.push_str(string),
                    Token::Int(int) => _ = write!(text, "{int}"),
                    _ => {}
                }
                copied = hole.span.end;
            }
        }

        text.push_str(&model.text[copied..]);
        Record::new(repeat.line, repeat.offset, &text, fields)
    }
}
