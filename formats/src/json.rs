//! A scanner for JSON inside one line: no tree, no copies, exact positions of errors.
//!
//! [`Scanner::token`] returns scalars at once. It skips anything nested (or escaped) and returns it as [`Token::Raw`], which the
//! caller can scan again. Nesting is limited to [`DEPTH`], and a scanner never recurses deeper.

mod cell;
pub(crate) mod object;
pub(crate) mod python;
mod scanner;

pub(crate) use cell::{Cell, typed};
pub(crate) use scanner::{Fault, Scanner};

use std::borrow::Cow;
use tribunal_history::history::{Datum, HistoryBuilder, Value};

/// The deepest nesting that is read.
pub(crate) const DEPTH: u32 = 128;

/// A JSON value, as far as one scan understands it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum Token<'a> {
    /// There is none.
    #[default]
    Absent,
    Null,
    Bool(bool),
    /// An integer of at most 64 bits.
    Int(i64),
    /// A string without escapes.
    Text(&'a str),
    /// Anything else, as written. It is valid JSON (or `NaN` and similar), but an escape or a number may still be out of range.
    Raw(&'a str),
}

impl<'a> Token<'a> {
    /// The value in a cell of a table. It is JSON if the text is a JSON value (`3`, `true`, `[1,2]`, `"3"`), and otherwise the
    /// text itself. It is absent if there is no text.
    pub(crate) fn of_cell(text: &'a str) -> Self {
        let text = text.trim();
        if text.is_empty() {
            return Self::Absent;
        }
        let mut scanner = Scanner::new(text);
        match scanner.token() {
            Ok(Self::Raw(raw)) if cell::is_hexadecimal(raw) => Self::Text(text),
            Ok(token) if scanner.finish().is_ok() => token,
            _ => Self::Text(text),
        }
    }

    /// The token of a value, unless it needs JSON.
    #[inline]
    pub(crate) fn of_scalar(value: &'a Datum) -> Option<Self> {
        match value {
            Datum::Null => Some(Self::Null),
            Datum::Bool(bool) => Some(Self::Bool(*bool)),
            Datum::Int(int) => Some(Self::Int(*int)),
            Datum::Text(text) => Some(Self::Text(text)),
            _ => None,
        }
    }

    /// Appends bytes that no other token begins with. The first is a letter.
    #[inline]
    pub(crate) fn encode(self, bytes: &mut Vec<u8>) {
        /// UTF-8 does not have this byte.
        const END: u8 = 0xfe;

        match self {
            Self::Absent | Self::Null => bytes.push(b'n'),
            Self::Bool(bool) => bytes.push(if bool { b'y' } else { b'f' }),
            Self::Int(int) => {
                bytes.push(b'i');
                bytes.extend(int.to_le_bytes());
            }
            Self::Text(text) | Self::Raw(text) => {
                bytes.push(if matches!(self, Self::Text(_)) { b't' } else { b'r' });
                bytes.extend_from_slice(text.as_bytes());
                bytes.push(END);
            }
        }
    }

    /// Whether it is a list or an object.
    #[inline]
    pub(crate) fn is_collection(self) -> bool {
        matches!(self, Self::Raw(raw) if raw.starts_with(['[', '{']))
    }

    /// The integer that these digits spell, if they are few enough to fit for certain.
    #[inline]
    pub(crate) fn of_digits(text: &[u8]) -> Option<Self> {
        if matches!(text, [] | [b'0', _, ..]) || text.len() > 18 {
            return None;
        }
        let add = |sum: i64, digit: &u8| digit.is_ascii_digit().then(|| 10 * sum + i64::from(digit - b'0'));
        text.iter().try_fold(0, add).map(Self::Int)
    }

    /// The handle of the value; absent stays absent.
    ///
    /// # Errors
    /// If a number or an escape is out of range; the fault's position counts from the token's start.
    #[inline]
    pub(crate) fn value(self, builder: &mut HistoryBuilder) -> Result<Value, Fault> {
        Ok(match self {
            Self::Absent => Value::ABSENT,
            Self::Null => Value::NULL,
            Self::Bool(false) => Value::FALSE,
            Self::Bool(true) => Value::TRUE,
            Self::Int(int) => builder.int(int),
            Self::Text(text) => builder.text(text),
            Self::Raw(raw) => builder.datum(&datum(raw)?),
        })
    }

    /// The value; absent is null.
    pub(crate) fn datum(self) -> Result<Datum, Fault> {
        Ok(match self {
            Self::Absent | Self::Null => Datum::Null,
            Self::Bool(bool) => Datum::Bool(bool),
            Self::Int(int) => Datum::Int(int),
            Self::Text(text) => Datum::text(text),
            Self::Raw(raw) => datum(raw)?,
        })
    }

    /// The same as a name, which keeps its spelling.
    pub(crate) fn as_name(self) -> Self {
        match self {
            Self::Raw(raw) if is_unusual_float(raw) => Self::Text(raw),
            token => token,
        }
    }

    /// Like [`datum`](Self::datum), for a name or a collection of them.
    pub(crate) fn spelled(self) -> Result<Datum, Fault> {
        match self {
            Self::Raw(raw) => {
                Scanner::new(raw).token()?;
                parse(&mut Scanner::new(raw), true)
            }
            token => token.datum(),
        }
    }

    /// The string, if it is one.
    pub(crate) fn text(self) -> Result<Option<Cow<'a, str>>, Fault> {
        match self {
            Self::Text(text) => Ok(Some(text.into())),
            Self::Raw(raw) if raw.starts_with('"') => unescape(raw).map(|text| Some(text.into())),
            _ => Ok(None),
        }
    }

    /// The array, ready for its first element, if it is one.
    pub(crate) fn array(self) -> Option<Elements<'a>> {
        match self {
            Self::Raw(raw) if raw.starts_with('[') => {
                Some(Elements { scanner: Scanner::inside(raw), close: b']' })
            }
            _ => None,
        }
    }

    /// The object, ready for its first member, if it is one.
    pub(crate) fn object(self) -> Option<Elements<'a>> {
        match self {
            Self::Raw(raw) if raw.starts_with('{') => {
                Some(Elements { scanner: Scanner::inside(raw), close: b'}' })
            }
            _ => None,
        }
    }
}

/// The elements of an array, or the members of an object, that was skipped before.
#[derive(Clone, Debug)]
pub(crate) struct Elements<'a> {
    scanner: Scanner<'a>,
    close: u8,
}

impl<'a> Elements<'a> {
    fn is_done(&mut self) -> bool {
        self.scanner.take(self.close) || self.scanner.peek().is_none()
    }

    /// The next element.
    pub(crate) fn element(&mut self) -> Result<Option<Token<'a>>, Fault> {
        if self.is_done() {
            return Ok(None);
        }
        let token = self.scanner.token()?;
        self.scanner.take(b',');
        Ok(Some(token))
    }

    /// The next member: its name, unescaped, and its value.
    pub(crate) fn member(&mut self) -> Result<Option<(Cow<'a, str>, Token<'a>)>, Fault> {
        if self.is_done() {
            return Ok(None);
        }
        let name = member_name(self.scanner.name()?)?;
        let token = self.scanner.token()?;
        self.scanner.take(b',');
        Ok(Some((name, token)))
    }
}

/// The value that a text spells.
pub(crate) fn datum(raw: &str) -> Result<Datum, Fault> {
    // The scanner limits the nesting, so recursion is safe after it.
    Scanner::new(raw).token()?;
    parse(&mut Scanner::new(raw), false)
}

/// Whether a text is a float in any but its plain spelling, such as `1.10` or `1e3`, or with more digits than a float keeps.
/// No two plain spellings are the same float.
pub(crate) fn is_unusual_float(text: &str) -> bool {
    /// A float keeps this many digits and a point.
    const EXACT: usize = 16;

    let digits = text.strip_prefix('-').unwrap_or(text);
    if !digits.starts_with(|first: char| first.is_ascii_digit()) || !digits.contains(['.', 'e', 'E']) {
        return false;
    }
    let has_spare_zero = digits.ends_with('0') && !digits.ends_with(".0");
    has_spare_zero || digits.len() > EXACT || digits.contains(['e', 'E'])
}

/// The next value, which a scanner has already skipped once.
fn parse(scanner: &mut Scanner<'_>, keeps_spelling: bool) -> Result<Datum, Fault> {
    let (open, at) = (scanner.peek(), scanner.at());
    match open {
        Some(b'[') => {
            let mut items = Vec::new();
            scanner.take(b'[');
            while !scanner.take(b']') {
                items.push(parse(scanner, keeps_spelling)?);
                scanner.take(b',');
            }
            Ok(Datum::List(items))
        }
        Some(b'{') => {
            let mut pairs = Vec::new();
            scanner.take(b'{');
            while !scanner.take(b'}') {
                let name = member_name(scanner.name()?)?;
                pairs.push((name.into(), parse(scanner, keeps_spelling)?));
                scanner.take(b',');
            }
            Ok(Datum::map(pairs))
        }
        _ => {
            let token = scanner.token()?;
            scalar(if keeps_spelling { token.as_name() } else { token })
                .map_err(|fault| Fault { at, ..fault })
        }
    }
}

fn scalar(token: Token<'_>) -> Result<Datum, Fault> {
    let out_of_range = Fault::new(0, "a number within the range of 64-bit floats");
    Ok(match token {
        Token::Absent | Token::Null => Datum::Null,
        Token::Bool(bool) => Datum::Bool(bool),
        Token::Int(int) => Datum::Int(int),
        Token::Text(text) => Datum::text(text),
        Token::Raw(raw) if raw.starts_with('"') => Datum::Text(unescape(raw)?.into()),
        // JSON has no such numbers, but Python writes them. Each becomes its text, as in EDN.
        Token::Raw(raw @ ("NaN" | "Infinity" | "-Infinity")) => Datum::text(raw),
        Token::Raw(raw) if raw.contains(['.', 'e', 'E']) => {
            Datum::Float(raw.parse().ok().filter(|float: &f64| float.is_finite()).ok_or(out_of_range)?)
        }
        Token::Raw(raw) => Datum::integer(raw),
    })
}

/// A member's name without its escapes.
fn member_name(name: &str) -> Result<Cow<'_, str>, Fault> {
    Ok(if name.contains('\\') { unescape(&format!("\"{name}\""))?.into() } else { name.into() })
}

/// The text of a string with escapes, given with its quotes.
fn unescape(raw: &str) -> Result<String, Fault> {
    let expected = "a string whose \\u escapes are characters (half a surrogate pair is none)";
    serde_json::from_str(raw).map_err(|_| Fault::new(0, expected))
}

#[cfg(test)]
mod tests;
