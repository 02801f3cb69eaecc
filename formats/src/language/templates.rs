//! The cache of templates, which lets a reader decide once for all records that look alike.
//!
//! A value is *data* if the reader treats all values of its sort in the same way, and otherwise it is a *word*. The *template* of a
//! record is the list of its fields with their words, and with only the sort of each piece of data:
//!
//! ```text
//! record     {"who":3,       "cmd":"PUT", "item":"k9", "data":17,      "code":200}
//! template     who: integer   cmd: "PUT"   item: text   data: integer   code: 200
//! data               3                           "k9"         17
//! ```
//!
//! [`fields`] says what is data in each field, and [`key`] finds the template and the data of a record in any syntax. For lines and
//! data frames, [`layouts`] finds both much faster. A reader stores in the cache what the general path made of a template, and a
//! [`Shape`] puts the data of a later record into that.

mod fields;
mod key;
mod layouts;
mod roles;
mod shape;
mod sorts;
mod spellings;
mod switch;

pub(crate) use key::{Key, Leaf};
pub(crate) use layouts::MOST_DATA;
pub(crate) use roles::{Purpose, Role};
pub(crate) use shape::Shape;
pub(crate) use sorts::{Sort, is_word, time};
pub(crate) use switch::{count_reuse, forget_reuse, is_off};

use crate::format::ReadOptions;
use crate::json::{Cell, Token};
use crate::record::RawRecord;
use fields::Fields;
use layouts::Layouts;
use rustc_hash::FxHashMap;
use std::ops::Range;

/// The most templates in a cache. A log has more only if a word varies without end, as the text of an error may.
const MOST: usize = 1 << 13;

/// After so many attempts in a row have added nothing to the cache, only one record in [`SELDOM`] is looked at.
pub(crate) const PATIENCE: u32 = 32;
pub(crate) const SELDOM: u32 = 61;

/// What a reader knows about each template.
#[derive(Debug)]
pub(crate) struct Templates<T> {
    fields: Fields,
    layouts: Layouts,
    /// The number of each template, by its key.
    numbers: FxHashMap<Box<[u8]>, u32>,
    entries: Vec<T>,
}

/// A record that was recognised by its layout.
pub(crate) struct Recognised<'t, T> {
    pub(crate) entry: &'t T,
    /// How many pieces of data it has.
    pub(crate) count: usize,
    /// The bytes of its line, without any indentation, and with the line end.
    pub(crate) bytes: Range<usize>,
}

/// A record with the number of its template.
pub(crate) struct Entered<'a> {
    pub(crate) number: u32,
    pub(crate) leaves: Vec<Leaf<'a>>,
}

impl<T: Default> Templates<T> {
    pub(crate) fn new(purpose: Purpose) -> Self {
        Self {
            fields: Fields::new(purpose),
            layouts: Layouts::default(),
            numbers: FxHashMap::default(),
            entries: Vec::new(),
        }
    }

    /// Looks up the line at the start of `bytes`, and finds its data.
    #[inline(always)]
    pub(crate) fn find_line<'a>(
        &self,
        bytes: &'a [u8],
        data: &mut [Token<'a>; MOST_DATA],
    ) -> Option<Recognised<'_, T>> {
        let found = self.layouts.read(bytes, &self.fields, data)?;
        Some(Recognised {
            entry: &self.entries[found.template as usize],
            count: found.count,
            bytes: found.bytes,
        })
    }

    /// The same for the row of a data frame.
    #[inline]
    pub(crate) fn find_row<'a>(
        &self,
        cells: &[Cell<'a>],
        data: &mut [Token<'a>; MOST_DATA],
    ) -> Option<Recognised<'_, T>> {
        let found = self.layouts.read_cells(cells, &self.fields, data)?;
        Some(Recognised {
            entry: &self.entries[found.template as usize],
            count: found.count,
            bytes: found.bytes,
        })
    }

    /// Looks up any record. `key` gets its data.
    #[inline]
    pub(crate) fn find<'a>(&self, record: &RawRecord<'a>, key: &mut Key<'a>) -> Option<&T> {
        key.read(record, &self.fields)?;
        Some(&self.entries[*self.numbers.get(key.bytes())? as usize])
    }

    /// Finds the template of a record, or adds it. `None` if there is no room for its fields or its template.
    pub(crate) fn enter<'a>(&mut self, record: &RawRecord<'a>, options: &ReadOptions) -> Option<Entered<'a>> {
        self.fields.learn(record, options);
        let mut key = Key::default();
        let leaves = key.read_leaves(record, &self.fields)?;

        let number = match self.numbers.get(key.bytes()) {
            Some(&number) => number,
            None if self.is_full() => return None,
            None => {
                self.numbers.insert(key.bytes().into(), self.entries.len() as u32);
                self.entries.push(T::default());
                self.entries.len() as u32 - 1
            }
        };
        Some(Entered { number, leaves })
    }

    pub(crate) fn entry(&mut self, entered: &Entered<'_>) -> &mut T {
        &mut self.entries[entered.number as usize]
    }

    /// Lets later records with the layout of this one be recognised. Returns whether that is new.
    pub(crate) fn add_layout(&mut self, record: &RawRecord<'_>, entered: &Entered<'_>) -> bool {
        self.layouts.add(record, &entered.leaves, &self.fields, entered.number)
    }

    pub(crate) fn is_full(&self) -> bool {
        self.entries.len() >= MOST
    }

    /// Forgets all templates and layouts.
    pub(crate) fn clear(&mut self) {
        self.layouts = Layouts::default();
        self.numbers.clear();
        self.entries.clear();
    }
}

#[cfg(test)]
mod tests;
