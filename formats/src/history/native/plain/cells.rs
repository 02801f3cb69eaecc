//! Plain operations that a scanner has split into cells: the rows of a table, or the objects of an array.

use crate::history::native::layouts::{Members, Plain, Simple, meaning};
use crate::history::native::line::{Draft, typed};
use crate::history::native::row::{Cell, Field};
use crate::json::{Token, python};
use crate::names::{self, Called};
use tribunal_history::history::{Datum, OpId, Value};

impl Draft<'_> {
    /// Appends an operation. Returns `None` if it must take the general path.
    #[inline]
    pub(in crate::history::native) fn push_row(
        &mut self,
        cells: &[Cell<'_>],
        line: u64,
        called: &mut Called,
    ) -> Option<OpId> {
        #[cfg(test)]
        if super::tests::LONG_WAY.get() {
            return None;
        }
        if !self.takes_plain() || self.is_mapped() || cells.len() > u64::BITS as usize {
            return None;
        }

        // A bit for each standard field, and one for each cell.
        let (mut seen, mut unused) = (0_u64, 0_u64);
        let mut plain = Plain::EMPTY;
        for (at, cell) in cells.iter().enumerate() {
            match meaning(cell.name, called) {
                None => unused |= u64::from(cell.value != Token::Absent) << at,
                Some(field) if seen >> field as u32 & 1 == 1 => return None,
                Some(field) => {
                    seen |= 1 << field as u32;
                    plain.set_cell(field, cell.value)?;
                }
            }
        }

        let op = self.push(&plain, line)?;
        if unused != 0 && plain.says_no() {
            let is_standard = cells.iter().any(|cell| cell.name == Field::Outcome.name());
            let left = cells.iter().enumerate().filter(|(at, _)| unused >> at & 1 == 1);
            let left = left.filter_map(|(_, cell)| Some((cell.name, cell.value.datum().ok()?)));
            self.failed(op, line, plain.name, (plain.status, is_standard), left);
        }
        while unused != 0 {
            let Cell { name, value, .. } = cells[unused.trailing_zeros() as usize];
            self.left_field(plain.record(op, line), name, &|| value.datum().unwrap_or(Datum::Null));
            unused &= unused - 1;
        }
        Some(op)
    }
}

impl<'a> Plain<'a> {
    #[inline]
    pub(super) fn set_cell(&mut self, field: Field, token: Token<'a>) -> Option<()> {
        match (field, token) {
            (Field::Process, _) => self.process = simple(token)?,
            (Field::F, Token::Text(name)) => (self.name, self.function) = (name, names::function(name)?),
            (Field::Key, _) => self.key = simple(token)?,
            (Field::Value, _) => self.value = simple(token)?,
            (Field::Result, _) => self.result = Some(simple(token)?),
            (Field::Start, _) => self.start = Some(self.in_unit(typed(token)?)?),
            (Field::End, _) => self.end = Some(self.in_unit(typed(token)?)?),
            (Field::Outcome, Token::Text(word)) => self.set_outcome(word)?,
            (Field::Ok, Token::Bool(yes)) => self.answer = Some(yes),
            _ => return None,
        }
        Some(())
    }
}

#[inline]
fn simple(token: Token<'_>) -> Option<Simple<'_>> {
    match token {
        Token::Null => Some(Simple::Small(Value::NULL)),
        Token::Int(int) => Value::small_int(int).map(Simple::Small),
        Token::Text(text) if !python::is_bracketed(text) => Some(Simple::Text(text)),
        _ => None,
    }
}
