//! The fields that records have had so far, at any depth. Each has a number, and a description of what is data in it.

use super::roles::{Collections, Description, Purpose};
use crate::format::ReadOptions;
use crate::json::{Scanner, Token};
use crate::record::RawRecord;
use std::sync::Arc;

/// The number of the record itself, whose inner fields are its cells.
pub(super) const RECORD: u8 = 0;

/// A number fits a byte. Nested fields leave room for later cells.
const MOST: usize = u8::MAX as usize;
const MOST_NESTED: usize = 192;

/// A record with a collection that must be entered inside this many others has no template.
const DEEPEST: usize = 5;

/// The names of the items of a list. A record with a longer list that must be entered has no template.
const INDICES: [&str; 8] = ["0", "1", "2", "3", "4", "5", "6", "7"];

#[derive(Debug)]
pub(super) struct Field {
    name: Box<str>,
    is_item: bool,
    pub(super) path: Arc<str>,
    pub(super) description: Description,
    inner: Vec<u8>,
}

#[derive(Debug)]
pub(super) struct Fields {
    purpose: Purpose,
    all: Vec<Field>,
}

/// A member of an object, or an item of a list.
#[derive(Clone, Copy)]
pub(super) struct Inner<'a> {
    pub(super) name: &'a str,
    pub(super) is_item: bool,
    pub(super) token: Token<'a>,
    /// The position of its value in the text of the collection.
    pub(super) at: usize,
}

impl Fields {
    pub(super) fn new(purpose: Purpose) -> Self {
        let record = Field {
            name: "".into(),
            is_item: false,
            path: "".into(),
            description: Description::word(purpose),
            inner: Vec::new(),
        };
        Self { purpose, all: vec![record] }
    }

    #[inline(always)]
    pub(super) fn get(&self, number: u8) -> &Field {
        &self.all[usize::from(number)]
    }

    /// The number of a field inside another. The search begins at the place `next`, which it moves on, because fields usually come in
    /// one order.
    #[inline]
    pub(super) fn find(&self, outer: u8, inner: &Inner<'_>, next: &mut usize) -> Option<u8> {
        let numbers = &self.get(outer).inner;
        let has_name = |&place: &usize| {
            let field = self.get(numbers[place]);
            field.is_item == inner.is_item && *field.name == *inner.name
        };
        let place = (*next..numbers.len()).chain(0..*next).find(has_name)?;
        *next = place + 1;
        Some(numbers[place])
    }

    /// Adds the new fields of a record, as far as there is room.
    pub(super) fn learn(&mut self, record: &RawRecord<'_>, options: &ReadOptions) {
        for cell in record.cells {
            let inner = Inner { name: cell.name, is_item: false, token: cell.value, at: cell.at };
            self.learn_field(RECORD, &inner, options);
        }
    }

    /// The scanners limit the depth of a value.
    fn learn_field(&mut self, outer: u8, inner: &Inner<'_>, options: &ReadOptions) {
        let Some(number) = self.find(outer, inner, &mut 0).or_else(|| self.add(outer, inner, options)) else {
            return;
        };
        if let Some(collection) = self.get(number).entered(inner.token) {
            for nested in inner_values(collection).map_while(|nested| nested) {
                self.learn_field(number, &nested, options);
            }
        }
    }

    fn add(&mut self, outer: u8, inner: &Inner<'_>, options: &ReadOptions) -> Option<u8> {
        let is_nested = outer != RECORD;
        let has_no_path = is_nested && inner.name.contains(['.', '\\']);
        let is_too_deep = self.get(outer).path.matches('.').count() >= DEEPEST;
        let most = if is_nested { MOST_NESTED } else { MOST };
        if has_no_path || is_too_deep || self.all.len() >= most {
            return None;
        }

        let number = self.all.len() as u8;
        let parent = Some(self.get(outer)).filter(|_| is_nested);
        let path =
            parent.map_or_else(|| inner.name.into(), |parent| format!("{}.{}", parent.path, inner.name));
        let description =
            Description::new(number, &path, parent.map(|parent| &parent.description), self.purpose, options);

        self.all[usize::from(outer)].inner.push(number);
        self.all.push(Field {
            name: inner.name.into(),
            is_item: inner.is_item,
            path: path.into(),
            description,
            inner: Vec::new(),
        });
        Some(number)
    }
}

impl Field {
    /// The text of a value, if it is a collection whose inner values are fields of their own.
    #[inline]
    pub(super) fn entered<'a>(&self, token: Token<'a>) -> Option<&'a str> {
        let Token::Raw(raw) = token else { return None };
        let Collections { enters_objects, enters_lists, enters_pairs, .. } = self.description.collections;
        let is_entered = match raw.as_bytes().first()? {
            b'{' => enters_objects,
            b'[' => enters_lists || (enters_pairs && is_pair(raw)),
            _ => false,
        };
        (is_entered && !is_empty(raw)).then_some(raw)
    }
}

pub(super) fn is_empty(collection: &str) -> bool {
    collection[1..].trim_ascii_start().starts_with([']', '}'])
}

/// Whether a list has two items that are no collections, or a key and such a pair.
fn is_pair(list: &str) -> bool {
    let mut scanner = Scanner::inside(list);
    let has_scalar =
        |scanner: &mut Scanner<'_>| !matches!(scanner.peek(), Some(b'[' | b'{')) && scanner.token().is_ok();
    if !has_scalar(&mut scanner) || !scanner.take(b',') {
        return false;
    }
    if scanner.take(b'[') {
        return has_scalar(&mut scanner)
            && scanner.take(b',')
            && has_scalar(&mut scanner)
            && scanner.take(b']')
            && scanner.take(b']');
    }
    has_scalar(&mut scanner) && scanner.take(b']')
}

/// The members or the items of a valid collection. `None` stands for an item that has no name.
pub(super) fn inner_values(collection: &str) -> impl Iterator<Item = Option<Inner<'_>>> {
    let is_item = collection.starts_with('[');
    let mut scanner = Scanner::inside(collection);
    let mut indices = INDICES.into_iter();

    std::iter::from_fn(move || {
        if matches!(scanner.peek()?, b']' | b'}') {
            return None;
        }
        let mut next = || {
            let name = if is_item { indices.next()? } else { scanner.name().ok()? };
            scanner.peek();
            let at = scanner.at();
            let token = scanner.token_inline().ok()?;
            scanner.take(b',');
            Some(Inner { name, is_item, token, at })
        };
        Some(next())
    })
}
