//! Splits a record into its template and its data.

use super::fields::{Field, Fields, Inner, RECORD, inner_values};
use super::roles::Role;
use super::sorts::Sort;
use crate::json::Token;
use crate::record::{RawRecord, recycle};
use std::sync::Arc;

/// No field has this number. It stands before a fact about the last piece of data.
const FACT: u8 = u8::MAX;

/// UTF-8 does not have this byte.
const END_OF_WORD: u8 = 0xfe;

/// A record with longer words is not worth a template.
const LONGEST: usize = 1 << 10;

/// The template of a record as bytes, and its data.
#[derive(Default, Debug)]
pub(crate) struct Key<'a> {
    bytes: Vec<u8>,
    pub(crate) data: Vec<Token<'a>>,
    /// The pieces of data that a mapping may compare with each other.
    compared: Vec<Compared>,
    /// The collections that were entered.
    entered: Vec<u8>,
}

#[derive(Clone, Copy, Debug)]
struct Compared {
    group: u8,
    place: u8,
}

/// A value of a record that is not entered.
#[derive(Clone, Debug)]
pub(crate) struct Leaf<'a> {
    pub(super) field: u8,
    pub(crate) path: Arc<str>,
    pub(crate) role: Role,
    /// The place of its cell among those that have a value, and whether it lies inside that.
    pub(crate) cell: usize,
    pub(crate) is_nested: bool,
    pub(crate) token: Token<'a>,
    /// Its position, if its cell stands in the text of the record as JSON.
    pub(crate) at: usize,
    /// `None` unless it is data.
    pub(crate) sort: Option<Sort>,
    /// The place of the earlier piece of data that it equals in all records of the template.
    pub(crate) same_as: Option<usize>,
    /// The texts that rules look for in it, and find.
    pub(crate) parts: Vec<Box<str>>,
}

/// Where a leaf was found.
#[derive(Clone, Copy)]
struct Position {
    field: u8,
    cell: usize,
    is_nested: bool,
    at: usize,
}

/// What a value has added to a key.
#[derive(Clone, Copy, Default)]
pub(super) struct Added {
    sort: Option<Sort>,
    same_as: Option<u8>,
}

impl<'a> Key<'a> {
    /// An empty key with the memory of this one.
    #[inline]
    pub(crate) fn recycle<'b>(self) -> Key<'b> {
        Key { bytes: self.bytes, data: recycle(self.data), compared: self.compared, entered: self.entered }
    }

    #[inline]
    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    #[inline]
    pub(super) fn clear(&mut self) {
        self.bytes.clear();
        self.data.clear();
        self.compared.clear();
    }

    /// Becomes the key of a record. `None` if a field is not known yet.
    #[inline]
    pub(super) fn read(&mut self, record: &RawRecord<'a>, fields: &Fields) -> Option<()> {
        self.walk(record, fields, &mut |_, _, _| {})
    }

    /// Like [`read`](Self::read), and returns the leaves.
    pub(super) fn read_leaves(&mut self, record: &RawRecord<'a>, fields: &Fields) -> Option<Vec<Leaf<'a>>> {
        let mut leaves = Vec::new();
        self.walk(record, fields, &mut |position, token, added| {
            let Field { path, description, .. } = fields.get(position.field);
            let is_found = |part: &&Box<str>| matches!(token, Token::Text(text) if text.contains(&***part));
            leaves.push(Leaf {
                field: position.field,
                path: Arc::clone(path),
                role: description.role,
                cell: position.cell,
                is_nested: position.is_nested,
                token: description.spelled(token),
                at: position.at,
                sort: added.sort,
                same_as: added.same_as.map(usize::from),
                parts: description.parts.iter().filter(is_found).cloned().collect(),
            });
        })?;
        (self.bytes.len() <= LONGEST).then_some(leaves)
    }

    #[inline]
    fn walk(
        &mut self,
        record: &RawRecord<'a>,
        fields: &Fields,
        visit: &mut impl FnMut(Position, Token<'a>, Added),
    ) -> Option<()> {
        self.clear();
        self.entered.clear();

        let mut next = 0;
        let cells = record.cells.iter().filter(|cell| !matches!(cell.value, Token::Absent));
        for (place, cell) in cells.enumerate() {
            let inner = Inner { name: cell.name, is_item: false, token: cell.value, at: cell.at };
            let field = fields.find(RECORD, &inner, &mut next)?;
            let position = Position { field, cell: place, is_nested: false, at: cell.at };

            match fields.get(field).entered(cell.value) {
                Some(collection) => self.enter(position, collection, fields, visit)?,
                None => visit(position, cell.value, self.add(field, fields.get(field), cell.value)),
            }
        }
        Some(())
    }

    /// The scanners limit the depth of a value.
    fn enter(
        &mut self,
        outer: Position,
        collection: &'a str,
        fields: &Fields,
        visit: &mut impl FnMut(Position, Token<'a>, Added),
    ) -> Option<()> {
        // A key has only the leaves, so two collections of one name would look like a single one.
        if self.entered.contains(&outer.field) {
            return None;
        }
        self.entered.push(outer.field);

        let mut next = 0;
        for inner in inner_values(collection) {
            let inner = inner?;
            let field = fields.find(outer.field, &inner, &mut next)?;
            let position = Position { field, cell: outer.cell, is_nested: true, at: outer.at + inner.at };

            match fields.get(field).entered(inner.token) {
                Some(nested) => self.enter(position, nested, fields, visit)?,
                None => visit(position, inner.token, self.add(field, fields.get(field), inner.token)),
            }
        }
        Some(())
    }

    /// Adds a leaf.
    #[inline(always)]
    pub(super) fn add(&mut self, number: u8, field: &Field, token: Token<'a>) -> Added {
        let description = &field.description;
        if description.role == Role::Ignored {
            self.bytes.push(number);
            return Added::default();
        }

        let token = description.spelled(token);
        let Some(sort) = description.sort(token) else {
            self.add_word(number, token);
            return Added::default();
        };
        self.bytes.extend_from_slice(&[number, sort as u8]);
        self.data.push(token);

        if let Token::Text(text) = token {
            for part in &description.parts {
                self.bytes.extend_from_slice(&[FACT, u8::from(text.contains(&**part))]);
            }
        }
        let same_as = description.group.and_then(|group| self.compare(group, token));
        Added { sort: Some(sort), same_as }
    }

    #[inline(always)]
    fn add_word(&mut self, number: u8, token: Token<'_>) {
        match token {
            Token::Absent | Token::Null => self.bytes.extend_from_slice(&[number, b'n']),
            Token::Bool(bool) => self.bytes.extend_from_slice(&[number, if bool { b'y' } else { b'f' }]),
            Token::Int(int) => {
                self.bytes.extend_from_slice(&[number, b'i']);
                self.bytes.extend_from_slice(&int.to_le_bytes());
            }
            Token::Text(text) | Token::Raw(text) => {
                let variant = if matches!(token, Token::Text(_)) { b't' } else { b'r' };
                self.bytes.extend_from_slice(&[number, variant]);
                self.bytes.extend_from_slice(text.as_bytes());
                self.bytes.push(END_OF_WORD);
            }
        }
    }

    /// Notes whether the last piece of data equals one of another group, as a result may equal its argument.
    #[inline]
    fn compare(&mut self, group: u8, token: Token<'_>) -> Option<u8> {
        let is_same = |earlier: &&Compared| {
            earlier.group != group && have_one_value(self.data[usize::from(earlier.place)], token)
        };
        let same_as = self.compared.iter().find(is_same).map(|earlier| earlier.place);
        if let Some(place) = same_as {
            self.bytes.extend_from_slice(&[FACT, FACT, place]);
        }

        self.compared.push(Compared { group, place: (self.data.len() - 1) as u8 });
        same_as
    }
}

fn have_one_value(one: Token<'_>, other: Token<'_>) -> bool {
    match (one, other) {
        _ if one == other => true,
        _ if one.is_collection() != other.is_collection() => false,
        // These may spell one value in several ways.
        (Token::Raw(_), _) | (_, Token::Raw(_)) => one.datum() == other.datum(),
        _ => false,
    }
}
