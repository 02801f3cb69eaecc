//! A line of operations, when its items happened, and what they do.

use super::Wrong;
use super::item::{Item, Operation as Written, What};
use crate::error::FormatError;
use crate::recording::Source;
use tribunal_history::history::{
    Datum, Function, HistoryBuilder, Micro, OpId, Operation, Outcome, ProcessId, Value,
};

/// A line of operations.
#[derive(Debug)]
pub(super) struct Row {
    pub(super) label: Option<Datum>,
    pub(super) items: Vec<Item>,
    /// The 1-based number, and the text for errors.
    pub(super) line: u64,
    pub(super) text: String,
}

/// The times of a figure's items.
#[derive(Clone, Copy, Debug)]
pub(super) struct Clock {
    pub(super) untimed: bool,
}

impl Row {
    /// True if it shows what a replica has applied.
    pub(super) fn has_applied(&self) -> bool {
        self.items.iter().any(|item| matches!(item.what, What::Applied(_)))
    }

    /// Whether it is the line of a replica, if the figure has any.
    pub(super) fn may_be_replica(&self) -> bool {
        matches!(&self.label, Some(Datum::Text(label)) if label.starts_with('L')) || self.has_applied()
    }

    pub(super) fn operations(&self) -> impl Iterator<Item = &Written> {
        self.items.iter().flat_map(Item::operations)
    }

    pub(super) fn operations_mut(&mut self) -> impl Iterator<Item = &mut Written> {
        self.items.iter_mut().flat_map(Item::operations_mut)
    }

    /// The error of something on the line.
    pub(super) fn wrong(&self, source: &Source<'_>, item: &Item, expected: impl Into<String>) -> FormatError {
        Wrong::new(item.at, expected).error(source.name, self.line, &self.text)
    }
}

impl Clock {
    /// Start and end of an item: its interval, else its instant.
    pub(super) fn times(
        self,
        row: &Row,
        item: &Item,
        source: &Source<'_>,
    ) -> Result<(Option<i64>, Option<i64>), FormatError> {
        match item.interval {
            Some(_) if self.untimed => Err(row.wrong(source, item, "no interval in an untimed history")),
            Some((_, None)) if !item.unknown => {
                Err(row.wrong(source, item, "an end of the interval: only operations with a `?` go without"))
            }
            Some((start, end)) => Ok((Some(start), end)),
            None if self.untimed => Ok((None, None)),
            None => Ok((Some(item.column), Some(item.column))),
        }
    }
}

/// Pushes an operation.
pub(super) fn operation(
    process: ProcessId,
    written: &Written,
    row: &Row,
    item: &Item,
    clock: Clock,
    builder: &mut HistoryBuilder,
    source: &Source<'_>,
) -> Result<OpId, FormatError> {
    let (start, end) = clock.times(row, item, source)?;
    if written.value.is_none() && !written.may_lack_value() {
        return Err(row.wrong(source, item, format!("a value after the {}, `W(x)a`", written.function)));
    }
    let micros = micro_operations(written, builder);
    let operation = Operation {
        outcome: if item.unknown { Outcome::Info } else { Outcome::Ok },
        answer: written.answer,
        shared: written.shared,
        start,
        end,
        line: row.line,
        ..Operation::new(process, written.function, &micros)
    };
    let op = builder.push(&operation).map_err(|error| FormatError::history(source.name, row.line, error))?;
    if let Some(returned) = &written.returned {
        let returned = builder.datum(returned);
        builder.set_returned(op, returned);
    }
    Ok(op)
}

pub(super) fn micro_operations(written: &Written, builder: &mut HistoryBuilder) -> Vec<Micro> {
    let object = builder.datum(&written.object);
    if written.function.is_sync() {
        return vec![Micro::sync(written.function, builder.lock(object))];
    }
    let key = builder.key(object);
    let mut value = written.value.as_ref().map_or(Value::ABSENT, |value| builder.datum(value));
    if let (Function::Cas, Some(new)) = (written.function, &written.new) {
        let new = builder.datum(new);
        return vec![Micro::new(Function::Read, key, value), Micro::new(Function::Write, key, new)];
    }
    if written.function == Function::Inc && !value.is_known() {
        value = builder.int(1);
    }
    vec![Micro::new(written.function, key, value)]
}
