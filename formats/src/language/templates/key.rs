//! Splits a record into its template and its data.

use super::fields::{Field, Fields, Inner, RECORD, inner_values};
use super::roles::Role;
use super::sorts::Sort;
use crate::json::Token;
use crate::record::{RawRecord, recycle};
use std::sync::Arc;

/// A record with longer words is not worth a template.
const LONGEST: usize = 1 << 10;

/// The template of a record as bytes, and its data.
#[derive(Default, Debug)]
pub(crate) struct Key<'a> {
    bytes: Vec<u8>,
    pub(crate) data: Vec<Token<'a>>,
    /// The places of the data that a mapping may compare with others, each with its group.
    compared: Vec<(usize, u8)>,
    /// The collections that were entered.
    entered: Vec<u8>,
}

/// All that a template says about a piece of data.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Class {
    pub(crate) sort: Sort,
    /// Which of the parts that rules look for it has, one bit each.
    parts: u8,
    /// The place of an earlier piece of data that it equals, as a result may equal its argument.
    pub(crate) same_as: Option<u8>,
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
    /// The position of its cell, and its own if that cell stands in the text of the record as JSON.
    pub(super) cell_at: usize,
    pub(crate) at: usize,
    /// `None` unless it is data.
    pub(crate) class: Option<Class>,
    /// The places of the earlier data that it was compared with, one bit each.
    pub(super) compared: u32,
    /// The texts that rules look for in it, and find.
    pub(crate) parts: Vec<Box<str>>,
}

/// Where a leaf was found.
#[derive(Clone, Copy)]
struct Position {
    field: u8,
    cell: usize,
    is_nested: bool,
    cell_at: usize,
    at: usize,
}

/// What a value has added to a key.
#[derive(Clone, Copy, Default)]
struct Added {
    class: Option<Class>,
    compared: u32,
}

impl Class {
    /// `None` for a word. `compared` has a bit for each piece of the earlier `data` that it may equal.
    #[inline(always)]
    pub(super) fn of(token: Token<'_>, field: &Field, compared: u32, data: &[Token<'_>]) -> Option<Self> {
        let description = &field.description;
        let mut class = Self { sort: description.sort(token)?, parts: 0, same_as: None };
        if let Token::Text(text) = token {
            for part in &description.parts {
                class.parts = class.parts << 1 | u8::from(text.contains(&**part));
            }
        }
        if compared != 0 {
            let is_same =
                |&place: &u8| compared >> place & 1 == 1 && have_one_value(data[usize::from(place)], token);
            class.same_as = (0..=compared.ilog2() as u8).find(is_same);
        }
        Some(class)
    }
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
            let is_found = |part: &str| matches!(token, Token::Text(text) if text.contains(part));
            leaves.push(Leaf {
                field: position.field,
                path: Arc::clone(path),
                role: description.role,
                cell: position.cell,
                is_nested: position.is_nested,
                token: description.spelled(token),
                cell_at: position.cell_at,
                at: position.at,
                class: added.class,
                compared: added.compared,
                parts: description.parts.iter().filter(|part| is_found(part)).cloned().collect(),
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
        self.bytes.clear();
        self.data.clear();
        self.compared.clear();
        self.entered.clear();

        let mut next = 0;
        for (place, cell) in record.present().enumerate() {
            let inner = Inner { name: cell.name, is_item: false, token: cell.value, at: cell.at };
            let field = fields.find(RECORD, &inner, &mut next)?;
            let position = Position { field, cell: place, is_nested: false, cell_at: cell.at, at: cell.at };

            match fields.get(field).entered(cell.value) {
                Some(collection) => self.enter(position, collection, fields, visit)?,
                None => visit(position, cell.value, self.add(field, fields.get(field), cell.value)?),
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
            let position = Position { field, is_nested: true, at: outer.at + inner.at, ..outer };

            match fields.get(field).entered(inner.token) {
                Some(nested) => self.enter(position, nested, fields, visit)?,
                None => visit(position, inner.token, self.add(field, fields.get(field), inner.token)?),
            }
        }
        Some(())
    }

    /// Adds a leaf. `None` if it would have to be compared with too much data.
    #[inline(always)]
    fn add(&mut self, number: u8, field: &Field, token: Token<'a>) -> Option<Added> {
        let description = &field.description;
        self.bytes.push(number);
        if description.role == Role::Ignored {
            return Some(Added::default());
        }

        let mut compared = 0;
        for &(place, _) in
            self.compared.iter().filter(|(_, group)| description.group.is_some_and(|own| own != *group))
        {
            compared |= 1_u32.checked_shl(place as u32)?;
        }
        let token = description.spelled(token);
        let Some(class) = Class::of(token, field, compared, &self.data) else {
            token.encode(&mut self.bytes);
            return Some(Added::default());
        };

        self.bytes.push(class.sort as u8);
        if compared != 0 || !description.parts.is_empty() {
            self.bytes.extend([class.parts, class.same_as.unwrap_or(u8::MAX)]);
        }
        if let Some(group) = description.group {
            self.compared.push((self.data.len(), group));
        }
        self.data.push(token);
        Some(Added { class: Some(class), compared })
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
