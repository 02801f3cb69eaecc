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
//! [`fields`] says what is data in each field, and [`key`] finds the template and the data of a record in any syntax. For lines of JSON,
//! [`layouts`] finds both without scanning names. A reader stores in the cache what the general path made of a template, and a
//! [`Shape`] puts the data of a later record into that.

mod fields;
mod key;
mod layouts;
mod roles;
mod shape;
mod sorts;
mod switch;

pub(crate) use fields::Purpose;
pub(crate) use key::{Key, Leaf};
pub(crate) use roles::Role;
pub(crate) use shape::Shape;
pub(crate) use sorts::{Sort, is_word, time};
pub(crate) use switch::{count_reuse, forget_reuse, is_off};

use crate::format::ReadOptions;
use crate::record::RawRecord;
use fields::Fields;
use layouts::Layouts;
use rustc_hash::FxHashMap;

/// The most templates in a cache. A log has more only if a word varies without end, as the text of an error may.
const MOST: usize = 1 << 13;

/// What a reader knows about each template.
#[derive(Debug)]
pub(crate) struct Templates<T> {
    fields: Fields,
    layouts: Layouts,
    known: FxHashMap<Box<[u8]>, T>,
}

impl<T> Templates<T> {
    pub(crate) fn new(purpose: Purpose) -> Self {
        Self { fields: Fields::new(purpose), layouts: Layouts::default(), known: FxHashMap::default() }
    }

    /// Looks up the line of JSON at the start of `bytes`, and returns its length with the line end. `key` gets its data.
    #[inline(always)]
    pub(crate) fn find_line<'a>(&self, bytes: &'a [u8], key: &mut Key<'a>) -> Option<(usize, &T)> {
        let length = self.layouts.read(bytes, &self.fields, key)?;
        Some((length, self.known.get(key.bytes())?))
    }

    /// Looks up a record. `key` gets its data.
    #[inline]
    pub(crate) fn find<'a>(&self, record: &RawRecord<'a>, key: &mut Key<'a>) -> Option<&T> {
        key.read(record, &self.fields)?;
        self.known.get(key.bytes())
    }

    /// The entry of a record, which may be new, and its leaves. `None` if there is no room for its fields or its template.
    pub(crate) fn enter<'a>(
        &mut self,
        record: &RawRecord<'a>,
        options: &ReadOptions,
    ) -> Option<(&mut T, Vec<Leaf<'a>>)>
    where
        T: Default,
    {
        self.fields.learn(record, options);
        let mut key = Key::default();
        let leaves = key.read_leaves(record, &self.fields)?;
        if self.is_full() && !self.known.contains_key(key.bytes()) {
            return None;
        }
        Some((self.known.entry(key.bytes().into()).or_default(), leaves))
    }

    /// Lets [`find_line`](Self::find_line) read lines like this one.
    pub(crate) fn add_layout(&mut self, line: &str, leaves: &[Leaf<'_>]) {
        self.layouts.add(line, leaves);
    }

    pub(crate) fn is_full(&self) -> bool {
        self.known.len() >= MOST
    }

    /// Forgets all templates and layouts.
    pub(crate) fn clear(&mut self) {
        self.layouts = Layouts::default();
        self.known.clear();
    }
}

#[cfg(test)]
mod tests;
