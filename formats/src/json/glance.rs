//! Reads a value of JSON at a known place in a line, eight bytes at a time. The tokens are those of the [`Scanner`], but the caller must
//! check what follows them.

use super::{Scanner, Token};
use crate::glance::Glance;
use memchr::memchr2;

impl<'a> Glance<'a> {
    /// The next value, unless it is a list or an object.
    #[inline(always)]
    pub(crate) fn json_scalar(&mut self) -> Option<Token<'a>> {
        let start = self.at;
        let token = match *self.bytes.get(start)? {
            b'"' => self.ascii_string().map(Token::Text),
            b'0'..=b'9' => self.positive_number(),
            b'[' | b'{' | ..=b' ' => return None,
            _ => self.json_keyword(),
        };
        token.or_else(|| {
            let (token, length) = scan(&self.bytes[start..])?;
            self.at = start + length;
            Some(token)
        })
    }

    /// The next value, if it is a list or an object that ends on its line.
    #[inline]
    pub(crate) fn json_collection(&mut self) -> Option<Token<'a>> {
        if !matches!(self.bytes.get(self.at)?, b'[' | b'{') {
            return None;
        }
        let (token, length) = scan(&self.bytes[self.at..])?;
        self.at += length;
        Some(token)
    }

    #[inline(always)]
    fn positive_number(&mut self) -> Option<Token<'a>> {
        let start = self.at;
        let whole = self.clock()?;
        let Some([b'.', rest @ ..]) = self.bytes.get(self.at..) else { return Some(Token::Int(whole)) };

        let digits = rest.iter().position(|byte| !byte.is_ascii_digit()).filter(|&digits| digits > 0)?;
        if matches!(rest[digits], b'e' | b'E') {
            return None;
        }
        self.at += 1 + digits;
        std::str::from_utf8(&self.bytes[start..self.at]).ok().map(Token::Raw)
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
    fn ascii_string(&mut self) -> Option<&'a str> {
        const ONES: u64 = u64::MAX / 0xff;
        const HIGH: u64 = ONES << 7;
        let zeros = |word: u64| word.wrapping_sub(ONES) & !word;

        self.at += 1;
        let start = self.at;
        loop {
            let word = self.word()?;
            let quotes = zeros(word ^ (ONES * u64::from(b'"')));
            let escapes = zeros(word ^ (ONES * u64::from(b'\\')));
            let controls = word.wrapping_sub(ONES * 0x20) & !word;
            // Marks above the first one may be wrong.
            let marks = (quotes | escapes | controls | word) & HIGH;
            if marks == 0 {
                self.at += 8;
                continue;
            }

            self.at += marks.trailing_zeros() as usize / 8;
            if self.bytes[self.at] != b'"' {
                return None;
            }
            let text = &self.bytes[start..self.at];
            self.at += 1;
            // SAFETY: the loop stops at the first byte that has its high bit set, and the text ends before that.
            return Some(unsafe { std::str::from_utf8_unchecked(text) });
        }
    }
}

/// Any value that ends on its line, and its length.
#[inline(never)]
fn scan(bytes: &[u8]) -> Option<(Token<'_>, usize)> {
    let line = std::str::from_utf8(&bytes[..memchr2(b'\n', b'\r', bytes)?]).ok()?;
    let mut scanner = Scanner::new(line);
    let token = scanner.token().ok()?;
    Some((token, scanner.at()))
}
