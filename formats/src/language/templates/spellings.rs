//! Reads a value at a known place in a line, eight bytes at a time. The token is the one that the scanner of the syntax would give,
//! provided that a delimiter follows. Any unusual spelling is left to that scanner.

use crate::glance::Glance;
use crate::json::{Scanner, Token, typed};
use crate::record::Syntax;
use memchr::memchr2;

impl<'a> Glance<'a> {
    /// An integer without a sign.
    #[inline(always)]
    pub(super) fn integer(&mut self) -> Option<i64> {
        let int = self.clock()?;
        // In a table, digits may also begin a date or an id.
        matches!(self.bytes.get(self.at)?, b',' | b'}' | b' ' | b']' | b';' | b'|' | b'\t' | b'\r' | b'\n')
            .then_some(int)
    }

    /// A string in its most common spelling.
    #[inline(always)]
    pub(super) fn usual_text(&mut self, syntax: Syntax) -> Option<&'a str> {
        match (syntax, *self.bytes.get(self.at)?) {
            (Syntax::Row { separator }, b'a'..=b'e' | b'g'..=b'm' | b'o'..=b's' | b'u'..=b'z') => {
                self.ascii_until(separator).filter(|text| !text.ends_with(' '))
            }
            (Syntax::Row { .. }, _) => None,
            (_, b'"') => self.quoted(),
            _ => None,
        }
    }

    /// Any value.
    pub(super) fn token(&mut self, syntax: Syntax) -> Option<Token<'a>> {
        let start = *self;
        match (syntax, *self.bytes.get(self.at)?) {
            (Syntax::Row { separator }, first) => {
                let text = if first == b'"' { self.quoted()? } else { self.ascii_until(separator)? };
                // The scanner looks closer at what a spreadsheet may have rounded.
                let token = typed(text);
                let may_be_rounded = matches!(token, Token::Text(text) if is_float(text));
                (!may_be_rounded).then_some(token)
            }
            (_, ..=b' ') => None,
            (Syntax::EdnLine, b':') => self.edn_keyword(),
            (Syntax::EdnLine, b'n') if self.bytes[self.at..].starts_with(b"nil") => {
                self.at += 3;
                Some(Token::Null)
            }
            (_, first) => {
                let usual = match first {
                    b'"' => self.quoted().map(Token::Text),
                    b'0'..=b'9' => self.decimal(syntax),
                    _ => self
                        .json_keyword()
                        .filter(|&token| token != Token::Null || syntax == Syntax::JsonLine),
                };
                if usual.is_some() || syntax != Syntax::JsonLine {
                    return usual;
                }
                *self = start;
                self.any_json()
            }
        }
    }

    fn decimal(&mut self, syntax: Syntax) -> Option<Token<'a>> {
        let start = self.at;
        let whole = self.clock()?;
        let rest = match &self.bytes[self.at..] {
            [b'.', rest @ ..] if syntax == Syntax::JsonLine => rest,
            [b'.' | b'e' | b'E', ..] => return None,
            _ => return Some(Token::Int(whole)),
        };

        let digits = rest.iter().position(|byte| !byte.is_ascii_digit()).filter(|&digits| digits > 0)?;
        if matches!(rest[digits], b'e' | b'E') {
            return None;
        }
        self.at += 1 + digits;
        std::str::from_utf8(&self.bytes[start..self.at]).ok().map(Token::Raw)
    }

    /// A keyword of EDN.
    fn edn_keyword(&mut self) -> Option<Token<'a>> {
        let rest = self.bytes[self.at..]
            .strip_prefix(b":")
            .filter(|rest| rest.first().is_some_and(u8::is_ascii_lowercase))?;
        let length =
            rest.iter().position(|byte| !byte.is_ascii_alphanumeric() && !matches!(byte, b'-' | b'_'))?;
        self.at += 1 + length;
        std::str::from_utf8(&rest[..length]).ok().map(Token::Text)
    }

    #[inline(always)]
    fn json_keyword(&mut self) -> Option<Token<'a>> {
        let (token, length) = match &self.word()?.to_le_bytes() {
            [b'n', b'u', b'l', b'l', ..] => (Token::Null, 4),
            [b't', b'r', b'u', b'e', ..] => (Token::Bool(true), 4),
            [b'f', b'a', b'l', b's', b'e', ..] => (Token::Bool(false), 5),
            _ => return None,
        };
        self.at += length;
        Some(token)
    }

    /// A string of ASCII without escapes, whose opening quote comes next.
    #[inline(always)]
    fn quoted(&mut self) -> Option<&'a str> {
        self.at += 1;
        let text = self.ascii_until(b'"').filter(|_| self.bytes[self.at] == b'"')?;
        self.at += 1;
        Some(text)
    }

    /// The text up to the next delimiter, quote, backslash, control character, or byte beyond ASCII.
    #[inline(always)]
    fn ascii_until(&mut self, delimiter: u8) -> Option<&'a str> {
        const ONES: u64 = u64::MAX / 0xff;
        const HIGH: u64 = ONES << 7;
        let zeros = |word: u64| word.wrapping_sub(ONES) & !word;

        let start = self.at;
        loop {
            let word = self.word()?;
            let has = |byte: u8| zeros(word ^ (ONES * u64::from(byte)));
            let controls = word.wrapping_sub(ONES * 0x20) & !word;
            // Marks above the first one may be wrong.
            let marks = (has(delimiter) | has(b'"') | has(b'\\') | controls | word) & HIGH;
            if marks != 0 {
                self.at += marks.trailing_zeros() as usize / 8;
                // SAFETY: the loop stops at the first byte that has its high bit set, and the text ends before that.
                return Some(unsafe { std::str::from_utf8_unchecked(&self.bytes[start..self.at]) });
            }
            self.at += 8;
        }
    }

    /// Any value of JSON that ends on its line.
    fn any_json(&mut self) -> Option<Token<'a>> {
        let rest = &self.bytes[self.at..];
        let mut scanner = Scanner::new(std::str::from_utf8(&rest[..memchr2(b'\n', b'\r', rest)?]).ok()?);
        let token = scanner.token().ok()?;
        self.at += scanner.at();
        Some(token)
    }
}

fn is_float(text: &str) -> bool {
    matches!(text.as_bytes(), [b'0'..=b'9' | b'+' | b'-' | b'.', .., b'0'..=b'9'])
        && text.parse::<f64>().is_ok()
}
