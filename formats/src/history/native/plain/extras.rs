//! Plain lines with fields that their operations do not store.

use crate::history::native::layouts::{Layouts, Plain, Purpose, Simple, Step};
use crate::history::native::line::Draft;
use crate::json::{Scanner, Token};
use crate::ledger::Site;
use std::ops::Range;
use tribunal_history::history::{Datum, OpId, Outcome, Value};

impl Draft<'_> {
    /// Appends the line at the start of `bytes`, which `layouts` has just read. Returns `None` if it must take the general path, or
    /// has made the history an error.
    pub(super) fn push_with_extras(
        &mut self,
        plain: &Plain<'_>,
        bytes: &[u8],
        line: u64,
        layouts: &Layouts,
    ) -> Option<OpId> {
        let has_own_id = plain.step == Step::Whole && !self.is_joined();
        let are_plain = layouts.extras().all(|(extra, value)| match extra.purpose {
            Purpose::Unused => true,
            Purpose::Id => !has_own_id || !self.ids().contains(token(&bytes[value])),
            Purpose::Severity => bytes[value].eq_ignore_ascii_case(b"\"info\""),
        });
        let op = are_plain.then(|| self.push(plain, line))??;

        if plain.says_no() {
            let is_standard = layouts.extras().any(|(extra, _)| extra.is_beside_outcome);
            let unused = layouts
                .extras()
                .filter_map(|(extra, value)| Some((&*extra.name, token(&bytes[value]).datum().ok()?)));
            self.failed(op, line, plain.name, (plain.status, is_standard), unused);
        }

        let record = plain.record(op, line);
        for (extra, Range { start, end }) in layouts.extras() {
            let value = || token(&bytes[start..end]);
            match extra.purpose {
                Purpose::Unused => {
                    self.left_field(record, &extra.name, &|| value().datum().unwrap_or(Datum::Null));
                }
                Purpose::Id if has_own_id => _ = self.ids().note(value(), line),
                Purpose::Id | Purpose::Severity => {}
            }
        }
        (!self.is_wrong()).then_some(op)
    }
}

impl<'a> Plain<'a> {
    /// What the ledger needs to know about it.
    pub(super) fn record(&self, op: OpId, line: u64) -> Site<'a> {
        let has_value =
            self.new.is_some() || !matches!(self.value, Simple::Small(Value::ABSENT | Value::NULL));
        Site {
            op,
            function: self.name,
            line,
            is_call: self.step == Step::Call,
            succeeded: self.outcome == Outcome::Ok,
            has_until: false,
            has_value: has_value && self.step != Step::Answer,
            is_followed: false,
        }
    }
}

/// A value that was passed over before.
#[inline]
pub(super) fn token(bytes: &[u8]) -> Token<'_> {
    Token::of_digits(bytes).unwrap_or_else(|| {
        Scanner::new(std::str::from_utf8(bytes).unwrap_or_default()).token_inline().unwrap_or_default()
    })
}
