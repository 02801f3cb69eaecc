//! Values that are read eight bytes at a time: small numbers, short words, and texts without escapes.

use crate::clock::{Typed, rfc_3339};
use crate::glance::Glance;
use crate::json::Scanner;
use tribunal_history::history::{HistoryBuilder, Value};

/// A value as written.
#[derive(Clone, Copy, Debug)]
pub(in crate::history::native) enum Simple<'a> {
    Small(Value),
    Text(&'a str),
}

impl Simple<'_> {
    #[inline]
    pub(in crate::history::native) fn intern(self, builder: &mut HistoryBuilder) -> Value {
        match self {
            Self::Small(value) => value,
            Self::Text(text) => builder.text(text),
        }
    }
}

/// The next number, text or keyword, if it is plain. The layout checks what follows it.
#[inline(always)]
pub(in crate::history::native) fn simple<'a>(glance: &mut Glance<'a>) -> Option<Simple<'a>> {
    let first = *glance.bytes.get(glance.at)?;
    if first == b'"' {
        return text(glance).map(Simple::Text);
    }
    if first.is_ascii_digit() {
        return Value::small_int(glance.clock()?).map(Simple::Small);
    }
    if first == b'-' {
        glance.at += 1;
        let number = glance.clock().filter(|&number| number > 0)?;
        return Value::small_int(-number).map(Simple::Small);
    }
    let word = glance.word()?.to_le_bytes();
    let (value, length) = match &word {
        [b'n', b'u', b'l', b'l', ..] => (Value::NULL, 4),
        [b't', b'r', b'u', b'e', ..] => (Value::TRUE, 4),
        [b'f', b'a', b'l', b's', b'e', ..] => (Value::FALSE, 5),
        _ => return None,
    };
    glance.at += length;
    Some(Simple::Small(value))
}

/// An ASCII text without escapes, whose opening quote comes next.
#[inline(always)]
pub(super) fn text<'a>(glance: &mut Glance<'a>) -> Option<&'a str> {
    let bytes = ascii(glance)?;
    // SAFETY: `ascii` stops at the first byte that has its high bit set, and returns only bytes before it.
    Some(unsafe { std::str::from_utf8_unchecked(bytes) })
}

/// The bytes of such a text.
#[inline(always)]
fn ascii<'a>(glance: &mut Glance<'a>) -> Option<&'a [u8]> {
    const ONES: u64 = u64::MAX / 0xff;
    const HIGH: u64 = ONES << 7;
    let zeros = |word: u64| word.wrapping_sub(ONES) & !word;
    glance.at += 1;
    let start = glance.at;
    loop {
        let word = glance.word()?;
        let quotes = zeros(word ^ (ONES * u64::from(b'"')));
        let escapes = zeros(word ^ (ONES * u64::from(b'\\')));
        let controls = word.wrapping_sub(ONES * 0x20) & !word;
        // Marks above the first one may be wrong.
        let marks = (quotes | escapes | controls | word) & HIGH;
        if marks == 0 {
            glance.at += 8;
            continue;
        }
        glance.at += marks.trailing_zeros() as usize / 8;
        if glance.bytes[glance.at] != b'"' {
            return None;
        }
        glance.at += 1;
        return Some(&glance.bytes[start..glance.at - 1]);
    }
}

/// The next time, if it is in quotes or has a fraction.
pub(super) fn typed(glance: &mut Glance<'_>) -> Option<Typed> {
    if glance.bytes.get(glance.at) == Some(&b'"') {
        let text = ascii(glance)?;
        return rfc_3339(text).map(Typed::Date).or_else(|| Typed::parse(std::str::from_utf8(text).ok()?));
    }

    let whole = glance.clock()?;
    let billionths = fraction(glance)?;
    Some(if billionths == 0 { Typed::Whole(whole) } else { Typed::Fraction(whole, billionths) })
}

/// The point that comes next and its digits, in billionths.
fn fraction(glance: &mut Glance<'_>) -> Option<u32> {
    let rest = glance.bytes.get(glance.at..)?.strip_prefix(b".")?;
    let digits = &rest[..rest.iter().position(|byte| !byte.is_ascii_digit()).filter(|&count| count > 0)?];
    glance.at += 1 + digits.len();
    Some((0..9).fold(0, |sum, at| 10 * sum + digits.get(at).map_or(0, |digit| u32::from(digit - b'0'))))
}

/// Passes over any value that ends on its line.
#[inline]
pub(in crate::history::native) fn skip(glance: &mut Glance<'_>) -> Option<()> {
    let (start, bytes) = (glance.at, glance.bytes);
    let is_passed = match bytes.get(start)? {
        b'"' => ascii(glance).is_some(),
        b'0'..=b'9' => glance.clock().inspect(|_| _ = fraction(glance)).is_some(),
        _ => simple(glance).is_some(),
    };
    if is_passed && matches!(bytes.get(glance.at), Some(b',' | b'}')) {
        return Some(());
    }
    let rest = &bytes[start..];
    let mut scanner = Scanner::new(std::str::from_utf8(&rest[..memchr::memchr2(b'\n', b'\r', rest)?]).ok()?);
    scanner.token().ok()?;
    glance.at = start + scanner.at();
    Some(())
}
