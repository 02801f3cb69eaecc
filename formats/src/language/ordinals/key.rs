//! Turns a value into bytes that sort as it does, so that a comparison parses nothing.
//!
//! No key is a prefix of another key of its form, so that of a list is those of its elements in a row.

use super::decimal::Decimal;
use crate::clock::Typed;
use crate::json::{Elements, Token};
use std::fmt::Write;
use tribunal_history::history::Datum;

/// A form is a sequence of these, one for each value and bracket.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Form {
    Number,
    Date,
    /// Of Redis: milliseconds and a sequence number.
    StreamId,
    /// PostgreSQL's log sequence number: two halves in hexadecimal.
    Lsn,
    /// Any other string in a list, such as the node that breaks the ties of a hybrid clock.
    Name,
    ListStart,
    ListEnd,
}

/// Whether values of two forms can be compared. A list may end before another, and is then the lesser one.
pub(super) fn are_comparable(one: &[Form], other: &[Form]) -> bool {
    let difference = one.iter().zip(other).find(|(one, other)| one != other);
    difference.is_none_or(|(&one, &other)| one == Form::ListEnd || other == Form::ListEnd)
}

/// The keys, the forms and the JSON of values, one after the other.
#[derive(Default, Debug)]
pub(super) struct Encoder {
    pub(super) keys: Vec<u8>,
    pub(super) forms: Vec<Form>,
    pub(super) json: String,
}

impl Encoder {
    /// Appends a value, and returns whether it looks like a placeholder: the zero of its form, less, or an unsigned -1. `None` if
    /// it has no order.
    pub(super) fn value(&mut self, value: Token<'_>) -> Option<bool> {
        let start = self.forms.len();
        let is_placeholder = self.element(value)?;
        // By itself, a name is more likely an ETag or a hash, whose order means nothing.
        (self.forms[start] != Form::Name).then_some(is_placeholder)
    }

    fn element(&mut self, value: Token<'_>) -> Option<bool> {
        if let Some(elements) = value.array() {
            return self.list(elements);
        }
        if let Some(text) = value.text().ok()? {
            return Some(self.string(&text));
        }

        let start = self.json.len();
        match value {
            Token::Int(integer) => write!(self.json, "{integer}").ok()?,
            Token::Raw(number) => self.json.push_str(number),
            _ => return None,
        }
        self.forms.push(Form::Number);
        number(&self.json[start..], &mut self.keys)
    }

    /// The scanner has limited the depth of the list.
    fn list(&mut self, mut elements: Elements<'_>) -> Option<bool> {
        self.forms.push(Form::ListStart);
        let mut separator = '[';
        let mut is_placeholder = true;
        while let Some(element) = elements.element().ok()? {
            self.json.push(std::mem::replace(&mut separator, ','));
            self.keys.push(1);
            is_placeholder &= self.element(element)?;
        }
        self.forms.push(Form::ListEnd);
        self.json.push(']');
        self.keys.push(0);
        let is_empty = separator == '[';
        (!is_empty).then_some(is_placeholder)
    }

    fn string(&mut self, text: &str) -> bool {
        let (form, is_placeholder) = if let Some(is_placeholder) = number(text, &mut self.keys) {
            (Form::Number, is_placeholder)
        } else if let Some(position) = halves(text, '-', 10) {
            self.keys.extend(position.to_be_bytes());
            (Form::StreamId, position == 0)
        } else if let Some(position) = halves(text, '/', 16) {
            self.keys.extend(position.to_be_bytes());
            (Form::Lsn, position == 0)
        } else if let Some(nanoseconds) = date(text) {
            self.keys.extend((nanoseconds ^ i64::MIN).to_be_bytes());
            (Form::Date, nanoseconds <= 0)
        } else {
            // UTF-8 has no byte 255, and 0 ends the key.
            self.keys.extend(text.bytes().map(|byte| byte + 1).chain([0]));
            // A client knows its own name also where it got no version.
            (Form::Name, true)
        };
        self.forms.push(form);
        // Most strings need no escape, and so no copy.
        if text.bytes().all(|byte| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\\')) {
            self.json.extend(["\"", text, "\""]);
        } else {
            self.json.push_str(&Datum::text(text).to_string());
        }
        is_placeholder
    }
}

/// Appends the key of a number, and returns whether it looks like a placeholder.
fn number(text: &str, key: &mut Vec<u8>) -> Option<bool> {
    let number = Decimal::parse(text)?;
    number.write_key(key);
    Some(!number.is_positive() || text.parse() == Ok(u64::MAX))
}

/// Two numbers around a separator, as one.
fn halves(text: &str, separator: char, radix: u32) -> Option<u128> {
    let (high, low) = text.split_once(separator)?;
    let half = |digits: &str| u64::from_str_radix(digits, radix).ok().map(u128::from);
    Some(half(high)? << u64::BITS | half(low)?)
}

/// Nanoseconds since 1970.
fn date(text: &str) -> Option<i64> {
    // Times have further notations, in which a name could pass for one.
    if text.as_bytes().get(4) != Some(&b'-') {
        return None;
    }
    if let Typed::Date(nanoseconds) = Typed::parse(text)? { Some(nanoseconds) } else { None }
}
