//! The signature of a record is its text, with the [`Sort`] of each piece of data in the place of that data.
//!
//! A value is data if no step of inference and no rule of the user's can tell it from another of its sort, except by comparing records.
//! Every other value stays in the signature.

use super::EXAMPLES;
use crate::clock::Typed;
use crate::json::{Cell, Token, python};
use crate::mapping::{DURATION, Mapping, is_within};
use crate::names::{self, Member};
use crate::survey::token_may_be_word;
use crate::words::answers::{may_be_error, mentions_error, status, tells};
use crate::words::fields::{Word, word};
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
    /// A survey lists the words of every field, so none of them is data.
    pub(in crate::language::usage) is_surveyed: bool,
    layouts: Vec<Vec<(Box<str>, Role)>>,
    /// The number of examples with each signature, and the place of the last.
    examples: FxHashMap<Box<[u8]>, (usize, usize)>,
    bytes: usize,
    /// The signature of the last record, and where its data is.
    signature: Vec<u8>,
    pub(super) slots: Vec<Slot>,
}

/// What a field may hold, by its name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::language::usage) enum Role {
    /// A process, a key or another identifier.
    Name(Member),
    /// An argument or a result.
    Value(Member),
    /// An instant or a duration.
    Time,
    Unused,
    /// Each of its values may have a meaning.
    Word,
}

/// A piece of data: its place among the cells, and in the text.
#[derive(Clone, Copy, Debug)]
pub(in crate::language::usage) struct Slot {
    pub(in crate::language::usage) role: Role,
    pub(super) kind: Kind,
    pub(super) cell: usize,
    pub(super) start: usize,
    pub(super) end: usize,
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
    pub(super) fn model(&mut self, text: &str, cells: &[Cell<'_>]) -> Option<usize> {
        self.sign(self.layout(cells)?, text, cells)?;
        let &(count, last) = self.examples.get(&self.signature[..])?;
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
        self.sign(layout, text, cells)?;
        self.bytes += self.signature.len();

        let examples = self.examples.entry(self.signature[..].into()).or_default();
        (examples.0 < EXAMPLES).then_some(())?;
        *examples = (examples.0 + 1, row);
        Some(examples.0)
    }

    #[inline]
    fn layout(&self, cells: &[Cell<'_>]) -> Option<usize> {
        self.layouts.iter().position(|layout| {
            layout.len() == cells.len()
                && layout.iter().zip(cells).all(|(field, cell)| *field.0 == *cell.name)
        })
    }

    fn learn(&mut self, cells: &[Cell<'_>], mapping: &Mapping) -> Option<usize> {
        // Holes are found by their names.
        let mut names = rustc_hash::FxHashSet::default();
        (self.layouts.len() < LAYOUTS && cells.iter().all(|cell| names.insert(cell.name))).then_some(())?;

        self.layouts
            .push(cells.iter().map(|cell| (cell.name.into(), Role::of(cell.name, mapping))).collect());
        Some(self.layouts.len() - 1)
    }

    /// Finds the signature and the slots of a record. `None` if its cells do not follow its text.
    #[inline]
    fn sign(&mut self, layout: usize, text: &str, cells: &[Cell<'_>]) -> Option<()> {
        let Self { signature, slots, .. } = self;
        let (text, mut copied) = (text.as_bytes(), 0);
        signature.clear();
        signature.push(layout as u8);
        slots.clear();

        for (cell, (own, &(_, role))) in cells.iter().zip(&self.layouts[layout]).enumerate() {
            (own.at >= copied && !matches!(own.value, Token::Absent)).then_some(())?;
            let sort = role.sort(own.value).or_else(|| role.pair(own.value, signature));

            if let Some(sort) = sort
                && !(self.is_surveyed && token_may_be_word(own.value))
                && let Some((kind, start, end)) = spelling(own, text)
            {
                signature.extend_from_slice(&text[copied..start]);
                signature.extend_from_slice(&[DATA, kind as u8, sort as u8]);
                slots.push(Slot { role, kind, cell, start, end });
                copied = end;
            } else {
                push_literal(own.value, signature);
            }
        }

        signature.extend_from_slice(&text[copied..]);
        Some(())
    }
}

impl Role {
    fn of(name: &str, mapping: &Mapping) -> Self {
        use Member::{
            End, Hint, Id, Index, Key, Lock, New, Old, Process, Replica, Result, Start, StartTs, Time, Value,
        };

        let member = mapping.member_of(name);
        let is_duration = mapping.durations().any(|path| path == name);
        let standard = member.map(Member::name).or(is_duration.then_some(DURATION));
        let paths: Vec<&str> = mapping.all_paths().filter(|path| is_within(path, name)).collect();
        let is_used_whole = paths.is_empty() || paths == [name];

        if !is_used_whole || standard.into_iter().chain([name]).any(|name| mapping.tests(name)) {
            return Self::Word;
        }
        match (member, word(name)) {
            (Some(member @ (Process | Key | Lock | Id | Index | Replica | Hint)), _) => Self::Name(member),
            (Some(member @ (Value | Result | Old | New)), _) => Self::Value(member),
            (Some(Start | End | Time), _) | (None | Some(StartTs), Some(Word::Clock(..) | Word::Lasts)) => {
                Self::Time
            }
            (None, _) if is_duration => Self::Time,
            (None, None) if !may_be_error(name, &Datum::Int(0)) => Self::Unused,
            _ => Self::Word,
        }
    }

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
