//! A scanned event: which fields it has, and where they are.

use crate::edn::Lexer;
use crate::error::{ErrorKind, FormatError, found};
use crate::format::Format;
use crate::input::Position;
use crate::json::Scanner;
use crate::names::{Called, Means};
use crate::scan::{Node, Tape};
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use std::ops::Range;
use tribunal_history::advice::Phrase;
use tribunal_history::history::Datum;

pub(crate) use crate::names::Member as Name;

/// The value of a field.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct Field {
    /// The value.
    pub(crate) node: Node,
    /// Where it begins in the form.
    pub(crate) at: usize,
}

/// A bit for each name, in words that exist on machines of any width.
type Names = [u32; Name::ALL.len().div_ceil(32)];

/// A scanned form; it is filled again and again.
#[derive(Clone, Debug)]
pub(crate) struct Form {
    /// The values.
    pub(crate) tape: Tape,
    fields: [Field; Name::ALL.len()],
    /// Which fields it has: a bit for each.
    has: Names,
    /// Which fields were given under another name.
    lent: Names,
    /// From the first unknown field to the end of the last.
    extra: Option<(usize, usize)>,
    /// The unknown fields: the row of each name in `called`, and where its value begins.
    left: Vec<(u32, usize)>,
    /// The rows of the names under which fields were given.
    lent_names: Vec<(Name, u32)>,
    /// The meanings found for names that are not tribunal's own.
    pub(crate) called: Called,
    /// The form is known to have no line break.
    pub(crate) on_one_line: bool,
}

impl Default for Form {
    fn default() -> Self {
        Self {
            tape: Tape::default(),
            fields: [Field::default(); Name::ALL.len()],
            has: Names::default(),
            lent: Names::default(),
            extra: None,
            left: Vec::new(),
            lent_names: Vec::new(),
            called: Called::default(),
            on_one_line: false,
        }
    }
}

impl Form {
    /// Clears everything except the meanings of names.
    #[inline]
    pub(crate) fn clear(&mut self) {
        self.tape.clear();
        self.has = Names::default();
        self.lent = Names::default();
        self.extra = None;
        self.left.clear();
        self.lent_names.clear();
        self.on_one_line = false;
    }

    /// The field of that name.
    #[inline]
    pub(crate) fn field(&self, name: Name) -> Option<Field> {
        self.has.view_bits::<Lsb0>()[name as usize].then(|| self.fields[name as usize])
    }

    /// The fields that it has, with their values.
    #[inline]
    pub(crate) fn fields(&self) -> impl Iterator<Item = (Name, Node)> {
        // The iterator of a bit slice would cost as much as the rest of the row.
        let [low, high] = self.has.map(u64::from);
        let mut left = high << u32::BITS | low;
        std::iter::from_fn(move || {
            let at = (left != 0).then(|| left.trailing_zeros() as usize)?;
            left &= left - 1;
            Some((Name::ALL[at], self.fields[at].node))
        })
    }

    /// Records the value of a field, which begins at `at`; false if it has one already.
    #[inline]
    pub(crate) fn set(&mut self, name: Name, node: Node, at: usize) -> bool {
        self.fields[name as usize] = Field { node, at };
        !self.has.view_bits_mut::<Lsb0>().replace(name as usize, true)
    }

    /// The field for a name. This is tribunal's own name, or another name for a field that is still free. Returns `None` for
    /// unknown names.
    #[inline]
    pub(crate) fn named(&mut self, name: &[u8]) -> Option<Name> {
        let name = std::str::from_utf8(name).ok()?;
        if let Some(name) = Name::from_name(name) {
            // A field's own name has priority, wherever it appears.
            if self.lent.view_bits::<Lsb0>()[name as usize] {
                self.has.view_bits_mut::<Lsb0>().set(name as usize, false);
                let at = self.fields[name as usize].at;
                let displaced = self.lent_names.extract_if(.., |lent| lent.0 == name);
                self.left.extend(displaced.map(|(_, row)| (row, at)));
            }
            return Some(name).filter(|name| name.is_of_event());
        }
        self.called(name)
    }

    #[cold]
    fn called(&mut self, name: &str) -> Option<Name> {
        match self.called.look_up(name) {
            (Means::Member(field), row) if field.is_of_event() && self.field(field).is_none() => {
                self.lent.view_bits_mut::<Lsb0>().set(field as usize, true);
                self.lent_names.push((field, row));
                Some(field)
            }
            _ => None,
        }
    }

    /// What a field was called.
    pub(crate) fn name(&self, field: Name) -> &str {
        self.lent_names
            .iter()
            .find(|lent| lent.0 == field)
            .map_or(field.name(), |lent| self.called.name(lent.1))
    }

    /// Whether fields were given under other names. What these mean depends on the other fields of the event.
    pub(crate) fn has_lent(&self) -> bool {
        self.lent != Names::default()
    }

    /// Records an unknown field, which begins at `start`, and returns the row of its name.
    pub(crate) fn set_extra(&mut self, name: &[u8], start: usize, value: Range<usize>) -> u32 {
        let row = self.called.look_up(&String::from_utf8_lossy(name)).1;
        self.set_unknown(row, start, value);
        row
    }

    /// Like `set_extra`, for a name that was looked up before.
    #[inline]
    pub(crate) fn set_unknown(&mut self, row: u32, start: usize, value: Range<usize>) {
        self.left.push((row, value.start));
        self.extra = Some((self.extra.map_or(start, |(first, _)| first), value.end));
    }
}

/// An event of a history.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Event<'a> {
    /// The bytes of the form: UTF-8.
    pub(crate) bytes: &'a [u8],
    /// The scanned fields.
    pub(crate) form: &'a Form,
    /// The position of the first byte.
    pub(crate) place: Position,
    /// The offset of the first byte in the input.
    pub(crate) offset: u64,
}

impl<'a> Event<'a> {
    /// The field of that name.
    #[inline]
    pub(crate) fn field(&self, name: Name) -> Option<Field> {
        self.form.field(name)
    }

    /// The value of the field of that name.
    #[inline]
    pub(crate) fn node(&self, name: Name) -> Option<Node> {
        self.form.field(name).map(|field| field.node)
    }

    /// The values.
    #[inline]
    pub(crate) fn tape(&self) -> &'a Tape {
        &self.form.tape
    }

    /// The text of a field; `None` if it is not a text.
    #[inline]
    pub(crate) fn text(&self, field: Field) -> Option<&'a [u8]> {
        self.form.tape.text(self.bytes, field.node)
    }

    /// The offset and length of the unknown fields in the input.
    pub(crate) fn extra(&self) -> Option<(u64, u32)> {
        let (start, end) = self.form.extra?;
        Some((self.offset + start as u64, u32::try_from(end - start).ok()?))
    }

    /// The names of its unknown fields, each with the position of its value.
    pub(crate) fn unknown_fields(&self) -> impl Iterator<Item = (&'a str, usize)> + use<'a> {
        let form = self.form;
        form.left.iter().map(|&(name, at)| (form.called.name(name), at))
    }

    /// The value that begins at a position. The scanner has passed over it before.
    pub(crate) fn value_at(&self, at: usize, format: Format) -> Datum {
        let bytes = &self.bytes[at..];
        let value = match format {
            Format::JepsenJson => {
                let token = std::str::from_utf8(bytes).ok().and_then(|text| Scanner::new(text).token().ok());
                token.and_then(|token| token.datum().ok())
            }
            _ => Lexer::new(bytes, true).datum(1).ok(),
        };
        value.unwrap_or(Datum::Null)
    }

    /// An error at a byte of the form.
    #[cold]
    pub(crate) fn error(&self, file: &str, at: usize, expected: impl Into<Phrase>) -> FormatError {
        let before = &self.bytes[..at];
        let (line, column) = match memchr::memrchr(b'\n', before) {
            Some(last) => {
                (self.place.line + memchr::memchr_iter(b'\n', before).count() as u64, (at - last) as u64)
            }
            None => (self.place.line, self.place.column + at as u64),
        };
        FormatError::new(file, line, column, &found(&self.bytes[at..]), expected).kind(ErrorKind::Content)
    }
}

/// An event that outlives its input's buffer.
#[derive(Debug)]
pub(crate) struct Held {
    bytes: Box<[u8]>,
    form: Form,
    place: Position,
    offset: u64,
}

impl Held {
    pub(crate) fn new(event: &Event<'_>) -> Self {
        let Event { bytes, form, place, offset } = *event;
        Self { bytes: bytes.into(), form: form.clone(), place, offset }
    }

    pub(crate) fn event(&self) -> Event<'_> {
        Event { bytes: &self.bytes, form: &self.form, place: self.place, offset: self.offset }
    }
}
