//! A compact copy of records as they were scanned, from which they are read again with another mapping.
//!
//! The input may be a pipe, and inference changes the records in place. A clone would double the memory of a reading.

use super::field::{Field, Name};
use super::repeats::Repeats;
use super::{Record, Usage};
use crate::names::Member;
use rustc_hash::FxHashMap;
use std::fmt::Write;
use std::ops::RangeBounds;
use std::sync::Arc;
use tribunal_history::history::Datum;

#[derive(Default, Debug)]
pub(crate) struct Packed {
    heads: Vec<Head>,
    cells: Vec<Cell>,
    /// The text of each record, followed by those of its values.
    text: String,
    /// The fields that records have, without their values.
    layouts: Vec<Vec<(Name, Option<Member>)>>,
    is_exact: bool,
    repeats: Arc<Repeats>,
}

#[derive(Debug)]
struct Head {
    line: u64,
    offset: u64,
    layout: usize,
    length: usize,
}

/// The position of a value in its record, and the value or the length of its text.
#[derive(Debug)]
enum Cell {
    Int(u32, i64),
    Text(u32, usize),
    Json(u32, usize),
}

impl Usage {
    pub(crate) fn packed(&self) -> Packed {
        let mut packed = Packed {
            is_exact: self.layouts.is_exact,
            repeats: Arc::clone(&self.repeats),
            ..Packed::default()
        };
        let mut known = FxHashMap::default();

        for row in &self.rows {
            let layout = packed.layout_of(row, &mut known);
            packed.heads.push(Head { line: row.line, offset: row.offset, layout, length: row.text.len() });
            packed.text.push_str(&row.text);
            for said in &row.fields {
                packed.push(said);
            }
        }
        packed
    }
}

impl Packed {
    pub(crate) fn first_line(&self) -> u64 {
        self.heads.first().map_or(0, |head| head.line)
    }

    /// The records on these lines.
    pub(crate) fn records(&self, lines: &impl RangeBounds<u64>) -> Usage {
        let mut usage = Usage::default();
        usage.layouts.is_exact = self.is_exact;

        let (mut cells, mut rest) = (self.cells.iter(), &*self.text);
        let mut take = |length| {
            let text;
            (text, rest) = rest.split_at(length);
            text
        };
        for head in &self.heads {
            let text = take(head.length);
            let said = self.layouts[head.layout].iter().zip(&mut cells).map(|((name, member), cell)| {
                let (at, value) = match *cell {
                    Cell::Int(at, int) => (at, Datum::Int(int)),
                    Cell::Text(at, length) => (at, Datum::text(take(length))),
                    Cell::Json(at, length) => (at, crate::json::datum(take(length)).unwrap_or(Datum::Null)),
                };
                Field { name: name.clone(), member: *member, ..Field::new(Member::Value, value, at as usize) }
            });

            let said = said.collect();
            if lines.contains(&head.line) || self.repeats.count() > 0 {
                usage.rows.push(Record::new(head.line, head.offset, text, said));
            }
        }

        if self.repeats.entries.iter().all(|entry| lines.contains(&entry.line)) {
            usage.repeats = Arc::clone(&self.repeats);
        } else {
            usage.rows = self.repeats.restore(usage.rows, lines);
        }
        usage
    }

    fn layout_of(
        &mut self,
        row: &Record,
        known: &mut FxHashMap<Vec<(Name, Option<Member>)>, usize>,
    ) -> usize {
        // Most histories have only a few, which are found without a hash.
        const FEW: usize = 8;

        let fits = |layout: &Vec<(Name, Option<Member>)>| {
            layout.len() == row.fields.len()
                && layout
                    .iter()
                    .zip(&row.fields)
                    .all(|(own, said)| own.1 == said.member && own.0 == said.name)
        };
        self.layouts.iter().take(FEW).position(fits).unwrap_or_else(|| {
            let layout = row.fields.iter().map(|said| (said.name.clone(), said.member)).collect();
            *known.entry(layout).or_insert_with_key(|layout| {
                self.layouts.push(layout.clone());
                self.layouts.len() - 1
            })
        })
    }

    fn push(&mut self, said: &Field) {
        let (at, before) = (u32::try_from(said.at).unwrap_or(0), self.text.len());
        self.cells.push(match &said.value {
            Datum::Int(int) => Cell::Int(at, *int),
            Datum::Text(text) => {
                self.text.push_str(text);
                Cell::Text(at, text.len())
            }
            other => {
                _ = write!(self.text, "{other}");
                Cell::Json(at, self.text.len() - before)
            }
        });
    }
}
