//! EDN values straight onto a tape.

use super::lex::{decimal, ends_atom, run};
use super::{Atom, Lexer, closing};
use crate::scan::{DEPTH, Kind, Stop, Tape, Token, index};

/// The nesting depth of a value that a step of a transaction reads: the event, the steps, the step. A list of integers at this
/// depth is not parsed here.
const STEP: usize = 3;

/// The length in bytes of a list's content, if it is plain integers with one blank between them, none so long that it fills a
/// word of eight bytes. Otherwise returns `None`, and the list is read like any other.
///
/// Eight bytes are looked at together; the highest bit of each is its mark.
#[inline]
fn ints(bytes: &[u8]) -> Option<usize> {
    const ONES: u64 = u64::MAX / 0xff;
    const MARKS: u64 = ONES << 7;
    // For ASCII bytes, nothing is carried from one byte to the next.
    let is = |word: u64, byte: u8| !((word ^ (ONES * u64::from(byte))) + ONES * 0x7f) & MARKS;
    let (mut at, mut blank_before) = (0, 1_u64 << 7);
    loop {
        let word = u64::from_le_bytes(*bytes.get(at..)?.first_chunk()?);
        if word & MARKS != 0 {
            return None;
        }
        let (blanks, zeros, end) = (is(word, b' '), is(word, b'0'), is(word, b']'));
        let digits = (word + ONES * 0x50) & !(word + ONES * 0x46) & MARKS;
        let after_blank = blanks << 8 | blank_before;
        // The bytes after the list do not matter.
        let first_end = end.isolate_lowest_one();
        let inside = if end == 0 { MARKS } else { MARKS & (first_end - 1) };
        if (blanks | digits) & inside != inside || after_blank & (blanks | zeros) & inside != 0 {
            return None;
        }
        if end != 0 {
            // The list must not be empty or end with a blank.
            return (after_blank & first_end == 0).then_some(at + inside.count_ones() as usize);
        }
        // So no number is longer than fourteen digits.
        if blanks == 0 {
            return None;
        }
        blank_before = blanks >> 56;
        at += 8;
    }
}

impl Lexer<'_> {
    /// Reads a short keyword, `nil` or a short number onto the tape. Nearly all values of events are of this kind. For any other
    /// value the position does not change.
    #[inline(always)]
    pub(crate) fn short(&mut self, tape: &mut Tape) -> bool {
        let Some(&after) = self.bytes.get(self.at + 1..).and_then(<[u8]>::first_chunk) else { return false };
        let (first, after) = (self.bytes[self.at], u64::from_le_bytes(after));
        let byte = |at: usize| (after >> (8 * at)) as u8;
        let (length, token) = match first {
            b':' => match run(after, b'a', b'z') {
                0 | 8 => return false,
                letters => (letters, Token::Text(index(self.at + 1), index(self.at + 1 + letters))),
            },
            b'0'..=b'9' => match run(after, b'0', b'9') {
                1.. if first == b'0' => return false,
                8 => return false,
                digits => (digits, Token::Int(decimal(after << 8 | u64::from(first), digits + 1))),
            },
            b'n' if [byte(0), byte(1)] == *b"il" => (2, Token::Nil),
            _ => return false,
        };
        let ends = ends_atom(byte(length));
        if ends {
            tape.push(token);
            self.at += 1 + length;
        }
        ends
    }

    /// Reads the next form onto the tape; `depth` collections are open around it. Maps, and atoms that no token holds,
    /// go through the full reader.
    ///
    /// # Errors
    /// As [`Lexer::datum`].
    #[inline]
    pub(crate) fn flat(&mut self, tape: &mut Tape, depth: usize) -> Result<(), Stop> {
        match self.form()? {
            b':' => {
                let (start, end) = self.keyword()?;
                if start == end || self.bytes[start] == b':' {
                    return Err(Stop::Bad(start - 1, "a keyword such as :read"));
                }
                tape.push_text(start, end);
                Ok(())
            }
            b'0'..=b'9' => match self.digits() {
                Some(int) => {
                    tape.push(Token::Int(int));
                    Ok(())
                }
                None => self.rare(tape),
            },
            b'[' | b'(' => self.collection(Kind::List, tape, depth),
            b'#' => self.dispatch(tape, depth),
            b'"' => {
                let (start, end, escaped) = self.string()?;
                if escaped {
                    tape.push_other(tribunal_history::history::Datum::text(&self.unescape(start, end)?));
                } else {
                    tape.push_text(start, end);
                }
                Ok(())
            }
            b'{' => self.datum(depth).map(|map| tape.push_other(map)),
            b')' | b']' | b'}' => Err(Stop::Bad(self.at, "a value")),
            _ => self.rare(tape),
        }
    }

    /// Any other atom.
    fn rare(&mut self, tape: &mut Tape) -> Result<(), Stop> {
        let start = self.at;
        match self.atom()? {
            Atom::Nil => tape.push(Token::Nil),
            Atom::Bool(bool) => tape.push(Token::Bool(bool)),
            Atom::Int(int) => tape.push(Token::Int(int)),
            Atom::Name(start, end) => tape.push_text(start, end),
            Atom::Other(datum) => tape.push_spelled(datum, self.numeral(start)),
        }
        Ok(())
    }

    fn collection(&mut self, kind: Kind, tape: &mut Tape, depth: usize) -> Result<(), Stop> {
        if depth == DEPTH {
            return Err(Stop::Deep(self.at));
        }
        let close = closing(self.ahead(0)?);
        self.at += 1;
        if depth >= STEP
            && (kind, close) == (Kind::List, b']')
            && let Some(length) = ints(&self.bytes[self.at..])
        {
            tape.push(Token::Ints(index(self.at), index(self.at + length)));
            self.at += length + 1;
            return Ok(());
        }
        let node = tape.next();
        tape.push(Token::List(kind, node));
        while self.form()? != close {
            if !self.short(tape) {
                self.flat(tape, depth + 1)?;
            }
        }
        self.at += 1;
        tape.close(node);
        Ok(())
    }

    /// Skips the next value if Clojure prints it but JSON has no such value, and returns its position: `##Inf`, `#object[…]`,
    /// `#'var`. Its text is used as its value.
    pub(crate) fn opaque(&mut self) -> Result<Option<(usize, usize)>, Stop> {
        let start = self.at;
        match self.ahead(1)? {
            b'#' => {}
            b'\'' => {
                self.at = self.atom_end(start + 2)?;
                return Ok(Some((start, self.at)));
            }
            b'o' if self.clone().tag()? == b"object" => {}
            _ => return Ok(None),
        }
        self.pass(0)?;
        Ok(Some((start, self.at)))
    }

    /// A set, a map with a namespace, or a tagged value. A tag only matters if it marks a pair as a key
    /// and its value.
    fn dispatch(&mut self, tape: &mut Tape, depth: usize) -> Result<(), Stop> {
        if self.ahead(1)? == b'{' {
            self.at += 1;
            return self.collection(Kind::Set, tape, depth);
        }
        if depth == DEPTH {
            return Err(Stop::Deep(self.at));
        }
        if let Some((start, end)) = self.opaque()? {
            tape.push_text(start, end);
            return Ok(());
        }
        let tag = self.tag()?;
        if let Some(namespace) = self.namespace(tag)? {
            self.map(Some(namespace), depth).map(|map| tape.push_other(map))
        } else if is_tuple(tag) && matches!(self.form()?, b'[' | b'(') {
            self.collection(Kind::Tuple, tape, depth + 1)
        } else {
            self.flat(tape, depth + 1)
        }
    }
}

/// `jepsen.independent/tuple`, and the classes that it prints as.
fn is_tuple(tag: &[u8]) -> bool {
    tag == b"jepsen.independent/tuple" || tag == b"jepsen.independent.Tuple" || tag.ends_with(b"MapEntry")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn lists_of_integers_in_a_step() {
        for (list, length) in [
            ("1]", Some(1)),
            ("1 23 456]", Some(8)),
            ("1 23 4567] 8 []", Some(9)),
            ("12345 67 8 9 1234 56 7]", Some(22)),
            ("1234567]", Some(7)),
            ("]", None),
            ("1 ]", None),
            (" 1]", None),
            ("1  2]", None),
            ("1 02]", None),
            ("1 0]", None),
            ("1,2]", None),
            ("1 -2]", None),
            ("1 2 :a]", None),
            ("1 é]", None),
            ("12345678]", None),
            ("1 2", None),
        ] {
            assert_eq!(ints(format!("{list}          ").as_bytes()), length, "{list}");
        }
    }

    proptest! {
        #[test]
        fn lists_in_steps_are_what_others_are(list in "[0-9 ]{0,30}|[0-9 ,:a-]{0,12}") {
            let text = |list: &str| format!("[[:r 3 [{list}]]]          ");
            let read = |depth: usize| {
                let (text, mut tape) = (text(&list), Tape::default());
                let mut lexer = Lexer::new(text.as_bytes(), true);
                let node = tape.next();
                lexer.flat(&mut tape, depth).map(|()| (tape.datum(text.as_bytes(), node), lexer.at))
            };
            let text = text(&list);
            let whole = Lexer::new(text.as_bytes(), true).datum(1);
            match (read(1), whole) {
                (Ok((flat, _)), Ok(datum)) => prop_assert_eq!(flat, datum),
                (Err(flat), Err(datum)) => prop_assert_eq!(flat, datum),
                (flat, datum) => prop_assert!(false, "{:?} {:?}", flat, datum),
            }
        }

        #[test]
        fn what_is_short_is_read_as_everything_is(text in "(:[a-z]{0,9}|[0-9]{1,9}|nil?|[a-z:]{1,3})[\\] ,}a1:]{1,3}") {
            // The reader needs more bytes than a short value has.
            let text = format!("{text}         ");
            let (mut lexer, mut tape) = (Lexer::new(text.as_bytes(), true), Tape::default());
            if lexer.short(&mut tape) {
                let (mut whole, mut expected) = (Lexer::new(text.as_bytes(), true), Tape::default());
                prop_assert_eq!(whole.flat(&mut expected, 0), Ok(()));
                prop_assert_eq!(format!("{tape:?}"), format!("{expected:?}"));
                prop_assert_eq!(lexer.at, whole.at);
            } else {
                prop_assert_eq!((lexer.at, tape.next()), (0, Tape::default().next()));
            }
        }
    }
}
