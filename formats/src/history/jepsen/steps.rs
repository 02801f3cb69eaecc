//! Plain transactions: their keys are numbers, and their values are numbers or lists of numbers.
//!
//! As with [other plain events](super::plain), anything unusual takes the general path, which gives the same result for plain
//! transactions.

use super::mapper::{Keys, Kind, Mapper, outcome};
use super::plain::Plain;
use crate::error::FormatError;
use crate::glance::Glance;
use memchr::memchr;
use tribunal_history::history::{Function, HistoryBuilder, Micro, OpId, Operation, Response, Value};

/// A step of a plain transaction.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Access {
    function: Function,
    key: Value,
    value: Said,
}

/// The value of a step.
#[derive(Clone, PartialEq, Eq, Debug)]
enum Said {
    /// A number, or nil.
    One(Value),
    /// The position in the event of what seems to be a list of integers.
    List(u32, u32),
}

impl Glance<'_> {
    /// Consumes the next byte and returns it.
    #[inline]
    fn next(&mut self) -> Option<u8> {
        let byte = self.bytes.get(self.at).copied();
        self.at += 1;
        byte
    }

    /// Consumes a number and the byte after it, and returns both.
    #[inline]
    fn number_and_next(&mut self) -> Option<(Value, u8)> {
        let (word, from) = (self.word()?, self.at);
        let number = self.number()?;
        // If the byte fits into the word, it is already loaded.
        let next = match self.at - from {
            8 => self.next()?,
            length => {
                self.at += 1;
                (word >> (8 * length)) as u8
            }
        };
        Some((number, next))
    }

    /// The steps of a transaction: `[[:append 3 1] [:r 4 [1 2]]]`.
    #[inline]
    pub(super) fn steps(&mut self, steps: &mut Vec<Access>) -> Option<()> {
        const APPEND: u64 = u64::from_le_bytes(*b"[:append");
        const READ: u32 = u32::from_le_bytes(*b"[:r ");
        const WRITE: u32 = u32::from_le_bytes(*b"[:w ");
        const NIL: u32 = u32::from_le_bytes(*b"nil]");
        steps.clear();
        self.next().filter(|&next| next == b'[')?;
        loop {
            let word = self.word()?;
            let function = match word as u32 {
                READ => Function::Read,
                WRITE => Function::Write,
                _ if word == APPEND && self.bytes.get(self.at + 8) == Some(&b' ') => Function::Append,
                _ => return None,
            };
            self.at += if function == Function::Append { 9 } else { 4 };
            let (key, b' ') = self.number_and_next()? else { return None };
            let word = self.word()?;
            let value = if word as u8 == b'[' {
                // Code that knows the previous read of this key does not have to look at each byte of the list.
                let start = self.at + 1;
                let end = start + memchr(b']', self.bytes.get(start..)?)?;
                self.at = end + 1;
                self.next().filter(|&next| next == b']')?;
                Said::List(u32::try_from(start).ok()?, u32::try_from(end).ok()?)
            } else if word as u32 == NIL {
                self.at += 4;
                Said::One(Value::NULL)
            } else {
                let (value, b']') = self.number_and_next()? else { return None };
                Said::One(value)
            };
            steps.push(Access { function, key, value });
            match self.next()? {
                b' ' => {}
                b']' => return Some(()),
                _ => return None,
            }
        }
    }
}

impl Mapper<'_> {
    /// Appends a plain transaction that is on this line and begins with these bytes. Returns false if it must take the general
    /// path.
    ///
    /// # Errors
    /// If it does not fit the ones before it.
    pub(super) fn plain_txn(
        &mut self,
        event: &Plain,
        (steps, bytes): (&[Access], &[u8]),
        line: u64,
    ) -> Result<bool, FormatError> {
        let is_plain = event.function == Function::Txn && matches!(self.keys, Keys::Plain { .. });
        if !is_plain || self.may_run_backwards(event.kind) || self.source.options.takes_any_call() {
            return Ok(false);
        }
        let (file, nil_read) = (self.source.name, self.nil_read());
        let (builder, time) = self.reader.open();
        let process = builder.process(event.process);
        let refused = |error| FormatError::history(file, line, error);
        match (event.kind, builder.in_flight(process)) {
            (Kind::Invoke, None) => {
                self.micros.clear();
                for step in steps {
                    let value = match &step.value {
                        _ if step.function == Function::Read => Value::ABSENT,
                        &Said::One(value) if value != Value::NULL => value,
                        _ => return Ok(false),
                    };
                    self.micros.push(Micro::new(step.function, builder.key(step.key), value));
                }
                let call = Operation {
                    start: Some(time),
                    line,
                    ..Operation::new(process, Function::Txn, &self.micros)
                };
                builder.invoke(&call).map_err(refused)?;
            }
            (Kind::Ok | Kind::Fail | Kind::Info, Some(op)) if builder.function(op) == Function::Txn => {
                self.values.clear();
                if event.kind == Kind::Ok
                    && plain_results(op, (steps, bytes), nil_read, builder, &mut self.values).is_none()
                {
                    return Ok(false);
                }
                let response = Response {
                    process,
                    function: Some(Function::Txn),
                    outcome: outcome(event.kind),
                    answer: None,
                    values: &self.values,
                    time,
                    line,
                };
                builder.respond(&response).map_err(refused)?;
            }
            _ => return Ok(false),
        }
        self.reader.mark(event.time, event.index);
        Ok(true)
    }
}

/// Puts the values that the steps of a response read into `values`. `None` if the steps differ from those of the invocation, or if they
/// read something other than integers.
fn plain_results(
    op: OpId,
    (steps, bytes): (&[Access], &[u8]),
    nil_read: Value,
    builder: &mut HistoryBuilder,
    values: &mut Vec<Option<Value>>,
) -> Option<()> {
    (builder.micro_count(op) == steps.len()).then_some(())?;
    for (at, step) in steps.iter().enumerate() {
        let called = builder.micro(op, at);
        let key = called
            .key()
            .filter(|&key| builder.key_name(key) == step.key && called.function == step.function)?;
        values.push(match step.value {
            _ if step.function != Function::Read => {
                (step.value == Said::One(called.value)).then_some(None)?
            }
            Said::One(Value::NULL) => Some(nil_read),
            Said::One(value) => Some(value),
            Said::List(start, end) => Some(builder.ints_of(key, &bytes[start as usize..end as usize])?),
        });
    }
    Some(())
}
