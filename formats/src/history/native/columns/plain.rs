//! Plain rows of tables.

use super::{Cell, is_word};
use crate::clock::Unit;
use crate::history::native::layouts::{Members, Plain, Simple};
use crate::history::native::line::Draft;
use crate::history::native::row::Field;
use tribunal_history::history::{Function, Outcome, Value};

/// The members that a plain row may have, in this order.
pub(super) const FIELDS: [Field; 7] =
    [Field::Process, Field::F, Field::Key, Field::Value, Field::Start, Field::End, Field::Outcome];

impl<'a> Simple<'a> {
    /// `None` if a cell needs the general path.
    #[inline]
    fn of(cell: Cell<'a>) -> Option<Self> {
        match cell {
            Cell::Int(int) => Value::small_int(int).map(Self::Small),
            Cell::Text(text) if is_word(text) => Some(Self::Text(text)),
            _ => None,
        }
    }
}

impl Draft<'_> {
    /// Appends an operation with one cell for each of the [`FIELDS`]. Returns false if it must take the general path.
    #[inline]
    pub(super) fn push_cells(&mut self, cells: [Cell<'_>; 7], row: u64) -> bool {
        let is_plain = self.takes_plain() && !self.is_mapped() && !self.has_events();
        is_plain && Plain::of(cells).is_some_and(|plain| self.push_plain(&plain, row).is_some())
    }
}

impl<'a> Plain<'a> {
    #[inline]
    fn of([process, f, key, value, start, end, outcome]: [Cell<'a>; 7]) -> Option<Self> {
        let time = |cell| match cell {
            Cell::Missing => Some(None),
            Cell::Int(time) if (0..i64::MAX).contains(&time) => Some(Some(time)),
            _ => None,
        };
        let Cell::Text(f) = f else { return None };
        Some(Self {
            unit: if start == Cell::Missing { Unit::Unknown } else { Unit::Written },
            process: Simple::of(process)?,
            function: Function::from_name(f)?,
            key: if key == Cell::Missing { Simple::Small(Value::NULL) } else { Simple::of(key)? },
            value: Simple::of(value)?,

            start: time(start)?,
            end: time(end)?,
            outcome: match outcome {
                Cell::Missing | Cell::Text("ok") => Outcome::Ok,
                Cell::Text("fail") => Outcome::Fail,
                Cell::Text("info") => Outcome::Info,
                _ => return None,
            },
            ..Self::EMPTY
        })
    }
}
