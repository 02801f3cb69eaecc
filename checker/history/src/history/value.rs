//! Values as 64-bit handles: equality of handles is equality of JSON values.

mod lists;
mod pool;
mod text;

use super::datum::Datum;
use super::ids::KeyId;
use hashbrown::HashTable;
use lists::{BEGINNING, Beginning, Lists, Reading, integer};
use rustc_hash::FxHasher;
use std::hash::{Hash, Hasher};

/// A handle of a JSON value: two values of one history are equal iff their handles are.
///
/// Integers of up to 62 bits, `null`, `true`, `false` and texts of up to seven bytes are stored in the handle itself;
/// everything else is a row of the history's [`Values`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Value(u64);

tribunal_base::key_of_field!(Value(u64));

/// `null`, the value of a key that nobody wrote.
impl Default for Value {
    fn default() -> Self {
        Self::NULL
    }
}

const TAG_SHIFT: u32 = 62;
const TAG_SPECIAL: u64 = 1 << TAG_SHIFT;
const TAG_INTERNED: u64 = 2 << TAG_SHIFT;
const TAG_TEXT: u64 = 3 << TAG_SHIFT;
const PAYLOAD: u64 = TAG_SPECIAL - 1;
const TEXT_LENGTH_SHIFT: u32 = 56;

impl Value {
    /// JSON `null`.
    pub const NULL: Self = Self(TAG_SPECIAL);

    /// JSON `false`.
    pub const FALSE: Self = Self(TAG_SPECIAL | 1);

    /// JSON `true`.
    pub const TRUE: Self = Self(TAG_SPECIAL | 2);

    /// No value was recorded: an unknown result. Not a JSON value.
    pub const ABSENT: Self = Self(TAG_SPECIAL | 3);

    /// False only for [`Value::ABSENT`].
    #[inline]
    #[must_use]
    pub fn is_known(self) -> bool {
        self != Self::ABSENT
    }
}

#[doc(hidden)]
impl Value {
    /// The empty text.
    pub(crate) const BLANK: Self = Self(TAG_TEXT);

    /// A value that is not a JSON value, one for each number. It differs from every recorded value.
    pub const fn nameless(number: u32) -> Self {
        Self(TAG_SPECIAL | (4 + number as u64))
    }

    /// The integer, where it fits 62 bits.
    #[inline]
    #[must_use]
    pub fn small_int(int: i64) -> Option<Self> {
        (int << 2 >> 2 == int).then_some(Self(int.cast_unsigned() & PAYLOAD))
    }

    /// The text, where it has at most seven bytes.
    #[inline]
    #[must_use]
    pub fn short_text(text: &str) -> Option<Self> {
        let bytes = text.as_bytes();
        if bytes.len() > 7 {
            return None;
        }
        // A copy of unknown length would be a call, and reading its bytes as one word would stall.
        let word = bytes.iter().rev().fold(0, |word, &byte| word << 8 | u64::from(byte));
        Some(Self(TAG_TEXT | (bytes.len() as u64) << TEXT_LENGTH_SHIFT | word))
    }

    /// The integer that the handle holds, if it holds one.
    #[inline]
    #[must_use]
    pub fn as_small_int(self) -> Option<i64> {
        (self.0 >> TAG_SHIFT == 0).then_some(self.0.cast_signed() << 2 >> 2)
    }

    /// The handle as a number: consecutive integers have consecutive ones.
    #[inline]
    pub fn bits(self) -> u64 {
        self.0
    }

    /// The handle whose [bits](Self::bits) these are, unless it is [nameless](Self::nameless).
    #[must_use]
    pub fn from_bits(bits: u64) -> Option<Self> {
        (!(Self::ABSENT.0..TAG_INTERNED).contains(&bits)).then_some(Self(bits))
    }

    /// The handle after its row has moved to `rows[row]`.
    #[inline]
    pub(super) fn moved(self, rows: &[u32]) -> Self {
        self.interned().map_or(self, |row| row_value(rows[row]))
    }

    #[inline]
    pub fn interned(self) -> Option<usize> {
        (self.0 >> TAG_SHIFT == 2).then_some((self.0 & PAYLOAD) as usize)
    }
}

/// The values of a history that do not fit a handle, with one row per distinct value.
///
/// A row takes about 25 bytes besides the value's own bytes. Lists with a common prefix share the bytes of that prefix. They are
/// common when a list is appended to and read again and again.
#[derive(Clone, Default, Debug)]
pub struct Values {
    /// The encoded values, one after the other.
    bytes: Vec<u8>,
    /// Row `i` ends at `ends[i]`.
    ends: Vec<u64>,
    table: HashTable<u32>,
    scratch: Vec<u8>,
    /// Long lists, shared by all rows that are prefixes of them. Indexed by their first elements.
    lists: Lists,
}

impl Values {
    /// The handle of an integer.
    #[inline]
    pub fn int(&mut self, int: i64) -> Value {
        Value::small_int(int).unwrap_or_else(|| self.intern(&Datum::Int(int)))
    }

    /// The handle of a text.
    #[inline]
    pub fn text(&mut self, text: &str) -> Value {
        Value::short_text(text).unwrap_or_else(|| self.intern_with(|out| Datum::encode_text(text, out)))
    }

    /// The handle of any value.
    pub fn datum(&mut self, datum: &Datum) -> Value {
        in_handle(datum).unwrap_or_else(|| self.intern(datum))
    }

    /// The handle of a value that may not be there yet; `None` if no row holds it.
    #[must_use]
    pub fn find(&self, datum: &Datum) -> Option<Value> {
        in_handle(datum).or_else(|| {
            let mut bytes = Vec::new();
            datum.encode(&mut bytes);
            self.table.find(hash(&bytes), |&row| self.is(row, &bytes)).copied().map(row_value)
        })
    }

    /// The handle of a list of integers.
    pub(crate) fn ints(&mut self, ints: impl ExactSizeIterator<Item = i64>) -> Value {
        let mut scratch = std::mem::take(&mut self.scratch);
        scratch.clear();
        scratch.push(b'l');
        scratch.extend_from_slice(&u32::try_from(ints.len()).expect("a list in memory").to_le_bytes());
        for int in ints {
            Datum::Int(int).encode(&mut scratch);
        }
        let row = self.intern_bytes(&scratch);
        self.scratch = scratch;
        row_value(row)
    }

    /// The handle of a list of integers that was read from a key, written in decimal and separated by one space. `None` for any
    /// other text.
    pub(crate) fn ints_of(&mut self, key: KeyId, text: &[u8]) -> Option<Value> {
        if text.is_empty() {
            return Some(self.ints(std::iter::empty()));
        }
        let of = match self.lists.of_key(key, text) {
            Reading::Known(row) => return Some(row_value(row)),
            Reading::New(of) => of,
            Reading::Strange => return None,
            Reading::Other => {
                let mut ints = Vec::new();
                for element in text.split(|&byte| byte == b' ') {
                    ints.push(integer(element).filter(|&(_, length)| length == element.len())?.0);
                }
                return Some(self.ints(ints.into_iter()));
            }
        };
        let hash_of = hash(self.lists.encoded(of));
        let is_same = |&row: &u32| match Beginning::read(self.row(row as usize)) {
            None => self.list(row as usize) == Some((of.count, self.lists.items(of))),
            Some(other) => other.count == of.count && self.lists.items(other) == self.lists.items(of),
        };
        let row = match self.table.find(hash_of, is_same) {
            Some(&row) => row,
            None => {
                of.write(hash_of, &mut self.bytes);
                self.push_row(hash_of)
            }
        };
        self.lists.set_row(key, of, row);
        Some(row_value(row))
    }

    /// Collects the handles of a list's elements in order, with `None` for an element that has no handle. False if it is not a
    /// list.
    pub fn elements(&self, list: Value, elements: &mut Vec<Option<Value>>) -> bool {
        elements.clear();
        let Some((count, mut items)) = list.interned().and_then(|row| self.list(row)) else { return false };
        for _ in 0..count {
            elements.push(match items {
                [b'i', rest @ ..] => {
                    let int = i64::from_le_bytes(rest[..8].try_into().unwrap_or_default());
                    items = &rest[8..];
                    Value::small_int(int).or_else(|| self.find(&Datum::Int(int)))
                }
                _ => self.find(&Datum::decode(&mut items)),
            });
        }
        true
    }

    /// The long list that a value is a prefix of, and the length of the prefix. `None` for short lists and other values.
    pub(crate) fn beginning(&self, value: Value) -> Option<(u32, u32)> {
        Beginning::read(self.row(value.interned()?)).map(|of| (of.list, of.count))
    }

    /// The value of a handle; [`Value::ABSENT`] gives `None`.
    ///
    /// # Panics
    /// If the handle comes from another table.
    #[inline]
    #[must_use]
    pub fn get(&self, value: Value) -> Option<Datum> {
        match value {
            Value::NULL => Some(Datum::Null),
            Value::FALSE => Some(Datum::Bool(false)),
            Value::TRUE => Some(Datum::Bool(true)),
            Value::ABSENT => None,
            _ => Some(value.as_small_int().map_or_else(|| self.decode(value), Datum::Int)),
        }
    }

    /// A text, or the value of a row.
    fn decode(&self, value: Value) -> Datum {
        let Some(row) = value.interned() else { return Datum::Text(short_text(value.0).into()) };
        match (self.beginning(value), self.list(row)) {
            (Some(_), Some((count, mut items))) => {
                Datum::List((0..count).map(|_| Datum::decode(&mut items)).collect())
            }
            _ => Datum::decode(&mut self.row(row)),
        }
    }

    /// Whether a value is this text.
    pub(crate) fn is_text_of(&self, value: Value, text: &str) -> bool {
        let is_it = |row| matches!(self.row(row), [b's', _, _, _, _, own @ ..] if own == text.as_bytes());
        value.interned().map_or_else(|| Value::short_text(text) == Some(value), is_it)
    }

    /// Looks at the bytes of a string without copying them. `None` for any other value.
    #[inline]
    pub fn with_text<T>(&self, value: Value, look: impl FnOnce(&[u8]) -> T) -> Option<T> {
        match value.interned().map(|row| self.row(row)) {
            Some([b's', _, _, _, _, text @ ..]) => Some(look(text)),
            None if value.0 & !PAYLOAD == TAG_TEXT => {
                let length = ((value.0 & PAYLOAD) >> TEXT_LENGTH_SHIFT) as usize;
                Some(look(&value.0.to_le_bytes()[..length]))
            }
            _ => None,
        }
    }

    /// True for a map whose values are all integers.
    #[must_use]
    pub fn is_map_of_integers(&self, value: Value) -> bool {
        let Some([b'm', _, _, _, _, pairs @ ..]) = value.interned().map(|row| self.row(row)) else {
            return false;
        };
        let mut pairs = pairs;
        while let [b's', a, b, c, d, rest @ ..] = pairs {
            match rest.get(u32::from_le_bytes([*a, *b, *c, *d]) as usize..) {
                Some([b'i', _, _, _, _, _, _, _, _, rest @ ..]) => pairs = rest,
                _ => return false,
            }
        }
        true
    }

    /// True for a list.
    #[inline]
    pub fn is_list(&self, value: Value) -> bool {
        value.interned().is_some_and(|row| matches!(self.row(row), [b'l' | BEGINNING, ..]))
    }

    /// True for a map.
    #[must_use]
    pub fn is_map(&self, value: Value) -> bool {
        value.interned().is_some_and(|row| self.row(row).first() == Some(&b'm'))
    }

    /// The number of rows.
    #[must_use]
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    /// True if no value needed a row.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    /// Takes over the rows of another table. Returns the new row for each row of `other`.
    pub(super) fn absorb(&mut self, other: &Self) -> Vec<u32> {
        let mut whole = Vec::new();
        let mut take = |row| match (Beginning::read(other.row(row)), other.list(row)) {
            (Some(_), Some((count, items))) => {
                whole.clear();
                whole.push(b'l');
                whole.extend_from_slice(&count.to_le_bytes());
                whole.extend_from_slice(items);
                self.intern_bytes(&whole)
            }
            _ => self.intern_bytes(other.row(row)),
        };
        (0..other.len()).map(&mut take).collect()
    }

    #[inline]
    pub(super) fn row(&self, row: usize) -> &[u8] {
        let start = if row == 0 { 0 } else { self.ends[row - 1] };
        &self.bytes[start as usize..self.ends[row] as usize]
    }

    fn intern(&mut self, datum: &Datum) -> Value {
        self.intern_with(|out| datum.encode(out))
    }

    #[inline(never)]
    fn intern_with(&mut self, encode: impl FnOnce(&mut Vec<u8>)) -> Value {
        let mut scratch = std::mem::take(&mut self.scratch);
        scratch.clear();
        encode(&mut scratch);
        let row = self.intern_bytes(&scratch);
        self.scratch = scratch;
        row_value(row)
    }

    /// A list's length and its encoded elements.
    fn list(&self, row: usize) -> Option<(u32, &[u8])> {
        match self.row(row) {
            [b'l', a, b, c, d, items @ ..] => Some((u32::from_le_bytes([*a, *b, *c, *d]), items)),
            row => {
                let of = Beginning::read(row)?;
                Some((of.count, self.lists.items(of)))
            }
        }
    }

    /// Whether a row holds this encoded value.
    fn is(&self, row: u32, encoded: &[u8]) -> bool {
        let stored = self.row(row as usize);
        match Beginning::read(stored) {
            None => stored == encoded,
            Some(of) => {
                encoded.len() == of.bytes as usize + 5
                    && encoded[0] == b'l'
                    && encoded[1..5] == of.count.to_le_bytes()
                    && encoded[5..] == *self.lists.items(of)
            }
        }
    }

    fn intern_bytes(&mut self, encoded: &[u8]) -> u32 {
        let hash_of = hash(encoded);
        if let Some(&row) = self.table.find(hash_of, |&row| self.is(row, encoded)) {
            return row;
        }
        match self.lists.begin(encoded) {
            Some(of) => of.write(hash_of, &mut self.bytes),
            None => self.bytes.extend_from_slice(encoded),
        }
        self.push_row(hash_of)
    }

    /// Completes the next row, whose bytes are already stored.
    fn push_row(&mut self, hash_of: u64) -> u32 {
        let row = u32::try_from(self.ends.len()).expect("fewer than 2^32 distinct values");
        self.ends.push(self.bytes.len() as u64);
        let Self { bytes, ends, table, .. } = self;
        table.insert_unique(hash_of, row, |&row| {
            let row = row as usize;
            let start = if row == 0 { 0 } else { ends[row - 1] };
            let stored = &bytes[start as usize..ends[row] as usize];
            Beginning::read(stored).map_or_else(|| hash(stored), |of| of.hash)
        });
        row
    }
}

fn row_value(row: u32) -> Value {
    Value(TAG_INTERNED | u64::from(row))
}

fn in_handle(datum: &Datum) -> Option<Value> {
    match datum {
        Datum::Null => Some(Value::NULL),
        Datum::Bool(false) => Some(Value::FALSE),
        Datum::Bool(true) => Some(Value::TRUE),
        Datum::Int(int) => Value::small_int(*int),
        Datum::Text(text) => Value::short_text(text),
        _ => None,
    }
}

fn short_text(word: u64) -> String {
    let length = ((word & PAYLOAD) >> TEXT_LENGTH_SHIFT) as usize;
    String::from_utf8_lossy(&word.to_le_bytes()[..length]).into_owned()
}

#[inline]
fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = FxHasher::default();
    bytes.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests;
