//! What a plain line says of a call that its data type declares.

use super::simple::{Simple, simple, text};
use super::{Field, Members, Plain};
use crate::glance::Glance;
use crate::json::{self, Scanner};
use tribunal_history::history::{Datum, HistoryBuilder, Value};

/// A named call on one line.
#[derive(Debug)]
pub(in crate::history::native) struct PlainCall<'a> {
    /// Its process, key, times and outcome.
    pub plain: Plain<'a>,
    pub name: &'a str,
    pub value: Option<Any<'a>>,
    pub result: Option<Any<'a>>,
}

/// An argument or a result.
#[derive(Debug)]
pub(in crate::history::native) enum Any<'a> {
    Simple(Simple<'a>),
    Nested(Datum),
}

impl<'a> Members<'a> for PlainCall<'a> {
    const IS_CALL: bool = true;

    const EMPTY: Self = Self { plain: Plain::EMPTY, name: "", value: None, result: None };

    #[inline]
    fn set(&mut self, field: Field, glance: &mut Glance<'a>) -> Option<()> {
        match field {
            Field::F if glance.bytes.get(glance.at) == Some(&b'"') => self.name = text(glance)?,
            Field::Value => self.value = Some(Any::read(glance)?),
            Field::Result => self.result = Some(Any::read(glance)?),
            _ => self.plain.set(field, glance)?,
        }
        Some(())
    }
}

impl<'a> Any<'a> {
    #[inline]
    fn read(glance: &mut Glance<'a>) -> Option<Self> {
        match glance.bytes.get(glance.at)? {
            b'[' | b'{' => short_list(glance).or_else(|| nested(glance)).map(Self::Nested),
            _ => simple(glance).map(Self::Simple),
        }
    }

    /// Its handle, or [`Value::ABSENT`] if the line does not have it.
    #[inline]
    pub(in crate::history::native) fn intern(any: Option<&Self>, builder: &mut HistoryBuilder) -> Value {
        match any {
            None => Value::ABSENT,
            Some(Self::Simple(simple)) => simple.intern(builder),
            Some(Self::Nested(datum)) => builder.datum(datum),
        }
    }
}

/// A list of integers and texts, such as a value with its version. If there is none, nothing is passed.
fn short_list(glance: &mut Glance<'_>) -> Option<Datum> {
    let (bytes, mut items) = (glance.bytes, Vec::new());
    let mut ahead = Glance { bytes, at: glance.at + 1 };
    (bytes[glance.at] == b'[').then_some(())?;
    loop {
        items.push(match simple(&mut ahead)? {
            Simple::Small(value) => Datum::Int(value.as_small_int()?),
            Simple::Text(text) => Datum::text(text),
        });
        ahead.at += match bytes.get(ahead.at..)? {
            [b',', b' ', ..] => 2,
            [b',', ..] => 1,
            [b']', ..] => break,
            _ => return None,
        };
    }
    glance.at = ahead.at + 1;
    Some(Datum::List(items))
}

/// Any list or object that ends on its line.
fn nested(glance: &mut Glance<'_>) -> Option<Datum> {
    let rest = &glance.bytes[glance.at..];
    let line = std::str::from_utf8(&rest[..memchr::memchr2(b'\n', b'\r', rest)?]).ok()?;
    let mut scanner = Scanner::new(line);
    scanner.token().ok()?;
    glance.at += scanner.at();
    json::datum(&line[..scanner.at()]).ok()
}
