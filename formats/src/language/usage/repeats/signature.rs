//! The signature of a record is its text, with the [`Sort`] of each piece of data in the place of that data.
//!
//! A value is data if no step of inference and no rule of the user's can tell it from another of its sort, except by comparing records.
//! Every other value stays in the signature. The fields inside an object are treated like those beside it.

use super::EXAMPLES;
use super::roles::{FieldRoles, OUTERMOST, Role};
use crate::clock::Typed;
use crate::json::{Cell, Scanner, Token, python};
use crate::mapping::Mapping;
use crate::names::{self, Member};
use crate::survey::token_may_be_word;
use crate::words::answers::{mentions_error, status, tells};
use rustc_hash::FxHashMap;
use tribunal_history::history::Datum;

/// At most this many lists of names are kept, and this many bytes of signatures. Records that need more stay whole.
const LAYOUTS: usize = 64;
const BYTES: usize = 4 << 20;

/// Bytes that UTF-8 does not have. One goes before a sort, the other around a value that is no data.
const DATA: u8 = 0xff;
const LITERAL: u8 = 0xfe;

/// The classes of the records so far.
#[derive(Default, Debug)]
pub(in crate::language::usage) struct Classes {
    layouts: Vec<Vec<FieldRoles>>,
    /// The number of examples with each signature, and the place of the last.
    examples: FxHashMap<Box<[u8]>, (usize, usize)>,
    bytes: usize,
    pub(in crate::language::usage) signer: Signer,
}

/// The signature of the last record, and where its data is.
#[derive(Clone, Default, Debug)]
pub(in crate::language::usage) struct Signer {
    /// A survey lists the words of every field, so none of them is data.
    pub(in crate::language::usage) is_surveyed: bool,
    signature: Vec<u8>,
    slots: Vec<Slot>,
    /// The cell that is being added, and how much of the text is in the signature.
    cell: usize,
    copied: usize,
}

/// A piece of data: its place among the cells, and in the text.
#[derive(Clone, Copy, Debug)]
pub(in crate::language::usage) struct Slot {
    pub(in crate::language::usage) role: Role,
    pub(super) kind: Kind,
    pub(super) cell: usize,
    /// The number of its field within the cell.
    pub(super) inner: usize,
    pub(super) start: usize,
    pub(super) end: usize,
    /// Its value, if that is an integer.
    pub(super) int: i64,
}

impl Slot {
    /// Its value in the text of its record.
    pub(super) fn token<'t>(&self, text: &'t str) -> Token<'t> {
        match self.kind {
            Kind::Int => Token::Int(self.int),
            Kind::Text => Token::Text(&text[self.start..self.end]),
            Kind::Raw => Token::Raw(&text[self.start..self.end]),
        }
    }
}

/// The variant of its [`Token`].
#[derive(Clone, Copy, Debug)]
pub(super) enum Kind {
    Int,
    Text,
    Raw,
}

/// All that inference may ask about one piece of data, beside its [`Kind`].
#[derive(Clone, Copy)]
enum Sort {
    Integer,
    /// An integer that could be an HTTP status.
    Status,
    Fraction,
    Date,
    String,
    /// The sorts of its items come before it.
    Pair,
}

impl Classes {
    /// The model of a record, if its class has all its examples.
    #[inline]
    pub(super) fn model(&self, signer: &mut Signer, text: &str, cells: &[Cell<'_>]) -> Option<usize> {
        let layout = self.layout(cells)?;
        signer.sign(layout, &self.layouts[layout], text, cells)?;
        let &(count, last) = self.examples.get(&signer.signature[..])?;
        (count == EXAMPLES).then_some(last)
    }

    /// Counts a record as an example, and returns how many its class has now. `None` if it needs no more, or there is no room.
    pub(super) fn count(
        &mut self,
        text: &str,
        cells: &[Cell<'_>],
        mapping: &Mapping,
        row: usize,
    ) -> Option<usize> {
        (self.bytes < BYTES).then_some(())?;
        let layout = self.layout(cells).or_else(|| self.learn(cells, mapping))?;
        for (field, cell) in self.layouts[layout].iter_mut().zip(cells) {
            field.learn(cell.value, mapping);
        }
        self.signer.sign(layout, &self.layouts[layout], text, cells)?;
        self.bytes += self.signer.signature.len();

        let examples = self.examples.entry(self.signer.signature[..].into()).or_default();
        (examples.0 < EXAMPLES).then_some(())?;
        *examples = (examples.0 + 1, row);
        Some(examples.0)
    }

    /// Lets the class of the last record have no model, so that all its records stay whole.
    pub(super) fn forget_model(&mut self) {
        self.examples.insert(self.signer.signature[..].into(), (usize::MAX, 0));
    }

    /// Where the data of the last record is.
    #[inline]
    pub(super) fn slots(&self) -> &[Slot] {
        &self.signer.slots
    }

    /// The path of the field that the last record has in a slot.
    pub(super) fn path(&self, slot: &Slot) -> &str {
        self.layouts[usize::from(self.signer.signature[0])][slot.cell].path_of(slot.inner)
    }

    #[inline]
    fn layout(&self, cells: &[Cell<'_>]) -> Option<usize> {
        self.layouts.iter().position(|layout| {
            layout.len() == cells.len()
                && layout.iter().zip(cells).all(|(field, cell)| field.name() == cell.name)
        })
    }

    fn learn(&mut self, cells: &[Cell<'_>], mapping: &Mapping) -> Option<usize> {
        // Holes are found by their names.
        let mut names = rustc_hash::FxHashSet::default();
        (self.layouts.len() < LAYOUTS && cells.iter().all(|cell| names.insert(cell.name))).then_some(())?;

        self.layouts.push(cells.iter().map(|cell| FieldRoles::new(cell.name, mapping)).collect());
        Some(self.layouts.len() - 1)
    }
}

impl Signer {
    /// Where the data of the last record is.
    pub(super) fn slots(&self) -> &[Slot] {
        &self.slots
    }

    /// Finds the signature and the slots of a record. `None` if its cells do not follow its text.
    #[inline]
    fn sign(&mut self, layout: usize, roles: &[FieldRoles], text: &str, cells: &[Cell<'_>]) -> Option<()> {
        self.signature.clear();
        self.signature.push(layout as u8);
        self.slots.clear();
        self.copied = 0;

        for (cell, (own, roles)) in cells.iter().zip(roles).enumerate() {
            (own.at >= self.copied && !matches!(own.value, Token::Absent)).then_some(())?;
            self.cell = cell;
            self.add(own, roles, OUTERMOST, text)?;
        }

        self.signature.extend_from_slice(&text.as_bytes()[self.copied..]);
        Some(())
    }

    /// Adds the value of the field that has this number among the `roles` of its cell.
    #[inline]
    fn add(&mut self, own: &Cell<'_>, roles: &FieldRoles, inner: usize, text: &str) -> Option<()> {
        if let Token::Raw(raw) = own.value
            && raw.starts_with('{')
            && roles.is_entered(inner)
            && let Some((_, start, _)) = spelling(own, text.as_bytes())
        {
            return self.add_object(start, roles, inner, text);
        }

        let own = &if roles.is_name(inner) { Cell { value: own.value.as_name(), ..*own } } else { *own };
        let role = roles.role(inner);
        let sort = role.sort(own.value).or_else(|| role.pair(own.value, &mut self.signature));
        if let Some(sort) = sort
            && !(self.is_surveyed && token_may_be_word(own.value))
            && let Some((kind, start, end)) = spelling(own, text.as_bytes())
        {
            self.signature.extend_from_slice(&text.as_bytes()[self.copied..start]);
            self.signature.extend_from_slice(&[DATA, kind as u8, sort as u8]);
            let int = if let Token::Int(int) = own.value { int } else { 0 };
            self.slots.push(Slot { role, kind, cell: self.cell, inner, start, end, int });
            self.copied = end;
        } else {
            push_literal(own.value, &mut self.signature);
        }
        Some(())
    }

    /// Adds the fields of the valid object that begins there. Its names stay in the signature as text.
    fn add_object(&mut self, start: usize, roles: &FieldRoles, object: usize, text: &str) -> Option<()> {
        let mut scanner = Scanner::new(&text[start..]);
        scanner.take(b'{');
        while !scanner.take(b'}') {
            let name = scanner.name().ok()?;
            scanner.peek();
            let own = Cell { name, at: start + scanner.at(), value: scanner.token_inline().ok()? };
            match roles.find(object, name) {
                Some(inner) => self.add(&own, roles, inner, text)?,
                None => push_literal(own.value, &mut self.signature),
            }
            scanner.take(b',');
        }
        Some(())
    }
}

impl Role {
    /// `None` if the value is no data.
    #[inline]
    fn sort(self, value: Token<'_>) -> Option<Sort> {
        match (self, value) {
            (Self::Word, _) | (Self::Value(_), Token::Int(0 | 1)) => None,
            (Self::Time, _) => match time(value)? {
                Typed::Whole(whole) => (0..i64::MAX).contains(&whole).then_some(Sort::Integer),
                Typed::Fraction(..) => Some(Sort::Fraction),
                Typed::Date(_) | Typed::Local(_) => Some(Sort::Date),
            },
            (Self::Value(Member::Result), Token::Int(code)) if status(code).is_some() => Some(Sort::Status),
            (_, Token::Int(_)) => Some(Sort::Integer),
            (_, Token::Text(text)) => self.sort_of_string(text),
            (_, Token::Raw(raw)) => {
                raw.parse().is_ok_and(|float: f64| float.fract().abs() > 0.0).then_some(Sort::Fraction)
            }
            _ => None,
        }
    }

    #[inline]
    fn sort_of_string(self, text: &str) -> Option<Sort> {
        let is_data = match self {
            _ if python::is_bracketed(text) => false,
            Self::Name(_) => text != "nemesis",
            Self::Value(_) if text.parse::<i64>().is_ok() => return Some(Sort::Integer),
            Self::Value(_) if has_digit(text) => tells(text).is_none() && text.parse::<f64>().is_err(),
            Self::Value(_) => !is_listed(text),
            // Without a digit it may be a function, an outcome or a type of event.
            _ => has_digit(text) && !mentions_error(text),
        };
        is_data.then_some(Sort::String)
    }

    /// Adds the items of a list of two scalars to the signature, as a cas has them.
    fn pair(self, value: Token<'_>, signature: &mut Vec<u8>) -> Option<Sort> {
        let mut items = value.array().filter(|_| self == Self::Value(Member::Value))?;
        let pair = [items.element().ok()??, items.element().ok()??];
        items.element().ok()?.is_none().then_some(())?;

        for item in pair {
            match self.sort(item) {
                Some(sort) => signature.extend([DATA, u8::from(matches!(item, Token::Text(_))), sort as u8]),
                None => push_literal(item, signature),
            }
        }
        Some(Sort::Pair)
    }
}

/// Whether a value may say how an operation went. As an argument or a result, such a value is never data.
pub(in crate::language::usage) fn is_word(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(_) | Datum::Int(0 | 1) => true,
        Datum::Text(text) => !has_digit(text) && is_listed(text),
        _ => false,
    }
}

/// What [`Typed::of`] makes of a value.
#[inline]
pub(super) fn time(value: Token<'_>) -> Option<Typed> {
    // A float keeps this many digits and a point, so it need not be printed.
    const EXACT: usize = 16;
    let is_decimal = |raw: &str| raw.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'));

    match value {
        Token::Int(int) => Some(Typed::Whole(int)),
        Token::Text(text) => Typed::parse(text),
        Token::Raw(raw) if raw.len() <= EXACT && is_decimal(raw) => Typed::parse(raw),
        Token::Raw(raw) if is_decimal(raw) => Typed::of(&value.datum().ok()?),
        _ => None,
    }
}

fn is_listed(text: &str) -> bool {
    text.is_empty() || tells(text).is_some() || names::outcome(text).is_some()
}

fn has_digit(text: &str) -> bool {
    text.bytes().any(|byte| byte.is_ascii_digit())
}

/// Where a value stands in its record, without quotes. `None` if it is spelled in an unusual way.
#[inline]
fn spelling(cell: &Cell<'_>, text: &[u8]) -> Option<(Kind, usize, usize)> {
    let start = cell.at + text.get(cell.at..)?.iter().position(|byte| !matches!(byte, b'"' | b' '))?;
    let rest = &text[start..];

    let (kind, length) = match cell.value {
        Token::Int(int) => {
            let sign = usize::from(int < 0);
            let length = sign + 1 + int.unsigned_abs().checked_ilog10().unwrap_or(0) as usize;
            rest.get(sign..length)?.iter().all(u8::is_ascii_digit).then_some((Kind::Int, length))?
        }
        Token::Text(own) if rest.starts_with(own.as_bytes()) => (Kind::Text, own.len()),
        Token::Raw(own) if rest.starts_with(own.as_bytes()) => (Kind::Raw, own.len()),
        _ => return None,
    };
    Some((kind, start, start + length))
}

#[inline]
fn push_literal(value: Token<'_>, signature: &mut Vec<u8>) {
    let (variant, bytes): (u8, &[u8]) = match value {
        Token::Absent | Token::Null => (b'n', &[]),
        Token::Bool(bool) => (b'b', &[u8::from(bool)]),
        Token::Int(int) => (b'i', &int.to_le_bytes()),
        Token::Text(text) => (b't', text.as_bytes()),
        Token::Raw(raw) => (b'r', raw.as_bytes()),
    };
    signature.extend_from_slice(&[LITERAL, variant]);
    signature.extend_from_slice(bytes);
    signature.push(LITERAL);
}
