//! The fast path for plain lines (operations, calls and answers): they are read quickly and appended at once.
//!
//! A program writes all its lines alike: names, quotes and blanks repeat byte by byte, and only the values differ. So the text
//! between the values of a line is kept as a [layout](super::layouts), and the next line is compared with it, sixteen bytes at a
//! time. Its values are numbers and texts, read eight bytes at a time. The reader does not search for the end of the line first,
//! and builds no row of members.
//!
//! ```text
//!     {"process":  0  ,"f":  "write"  ,"key":  "x"  ,"value":  1  ,"start":  10  ,"end":  25  }
//!     known        ↑  known  ↑        known    ↑    known      ↑  known      ↑   known    ↑   known
//! ```
//!
//! A line that could be wrong or needs a closer look is not plain. It takes the general path, which gives the same result for
//! plain lines.

mod call;
mod cells;
mod event;
mod extras;
mod repeats;

use super::layouts::{Plain, Simple, Step};
use super::line::{Draft, Scratch};
use super::mapped::{Mapped, MappedLine};
use tribunal_history::history::{Datum, Function, OpId, Operation, Outcome, Value};

impl Draft<'_> {
    /// Processes the plain lines at the start of `bytes`, the first of which has the number `first` and this offset. Returns the number of bytes
    /// and lines.
    #[inline]
    pub(super) fn plain(
        &mut self,
        bytes: &[u8],
        (first, offset): (u64, u64),
        scratch: &mut Scratch,
    ) -> (usize, u64) {
        #[cfg(test)]
        if tests::LONG_WAY.get() {
            return (0, 0);
        }
        if self.held().is_some() {
            return self.hold_repeats(bytes, (first, offset));
        }
        let Scratch { layouts, mapped, .. } = scratch;
        if self.is_mapped() {
            return if self.takes_plain() { self.plain_mapped(bytes, first, mapped) } else { (0, 0) };
        }
        if let Some(definition) = self.takes_plain_calls() {
            return self.plain_calls(definition, bytes, first, layouts);
        }
        let (mut at, mut line) = (0, first);
        if self.takes_plain() {
            while let Some((length, plain)) = layouts.read::<Plain<'_>>(&bytes[at..]) {
                let pushed = match layouts.extras().len() {
                    0 => self.push(&plain, line),
                    _ => self.push_with_extras(&plain, &bytes[at..], line, layouts),
                };
                if pushed.is_none() {
                    break;
                }
                at += length;
                line += 1;
            }
        }
        (at, line - first)
    }

    /// Appends an operation, a call or an answer. Returns `None` if it must take the general path.
    #[inline(always)]
    fn push(&mut self, plain: &Plain<'_>, line: u64) -> Option<OpId> {
        match plain.step {
            _ if self.has_events() == (plain.step == Step::Whole) => None,
            Step::Whole if plain.result.is_some() => self.push_with_result(plain, line),
            Step::Whole => self.push_plain(plain, line),
            _ => self.push_event(plain, line),
        }
    }

    /// Appends a read whose value is in the field for results, or an update that has null there.
    fn push_with_result(&mut self, plain: &Plain<'_>, line: u64) -> Option<OpId> {
        use Function::{Dequeue, Enqueue, Pop, Push, Put, Read, Write};

        let result = plain.result.filter(|_| plain.outcome == Outcome::Ok)?;
        match (plain.function, plain.value, result) {
            (Read | Dequeue | Pop, Simple::Small(Value::ABSENT | Value::NULL), value) => {
                self.ledger().has_results = true;
                self.push_plain(&Plain { value, ..*plain }, line)
            }
            (Write | Put | Enqueue | Push, _, Simple::Small(Value::NULL)) => {
                self.ledger().has_null_results = true;
                self.push_plain(plain, line)
            }
            _ => None,
        }
    }

    /// Whether the process has a name, and any times are in the unit of the history.
    #[inline]
    fn is_placed(&self, plain: &Plain<'_>) -> bool {
        let is_named = match plain.process {
            Simple::Small(value) => value.as_small_int().is_some(),
            Simple::Text(_) => true,
        };
        is_named && (plain.unit == self.unit() || plain.unit.factor(self.unit()) == Some(1))
    }

    /// Appends an operation. Returns `None` if it must take the general path.
    #[inline]
    pub(super) fn push_plain(&mut self, plain: &Plain<'_>, line: u64) -> Option<OpId> {
        let function = match plain.function {
            Function::Put if self.puts_write() => Function::Write,
            function => function,
        };
        if !plain.fits(function) || !self.is_placed(plain) || plain.version.is_some() && !self.has_versions()
        {
            return None;
        }
        let answer = match (function, plain.answer) {
            (Function::Cas, answer) | (_, answer @ None) => answer,
            // The queue may be a bounded one.
            (Function::Enqueue, _) | (_, Some(false)) => return None,
            (_, Some(true)) => None,
        };

        let builder = self.builder();
        let name = plain.process.intern(builder);
        let process = builder.process(name);
        let (micros, count) = plain.micros(function, builder);
        let operation = Operation {
            process,
            function,
            micros: &micros[..count],
            outcome: plain.outcome,
            answer,
            shared: false,
            start: plain.start,
            end: plain.end,
            line,
        };
        let op = builder.push(&operation).ok()?;
        if let Some(version) = plain.version {
            builder.set_version(op, version);
        }
        if plain.answer != answer {
            self.count_yes(op);
        }
        Some(op)
    }

    /// Like [`plain`](Self::plain), for mapped lines.
    fn plain_mapped(&mut self, bytes: &[u8], first: u64, mapped: &mut Mapped) -> (usize, u64) {
        let (mut at, mut line) = (0, first);
        while !self.is_wrong()
            && let Some(MappedLine { length, plain, names, values }) = mapped.read(&bytes[at..])
            && let Some(op) = self.push(&plain, line)
        {
            for (name, place) in names.iter().zip(values) {
                let value = || extras::token(&bytes[at..][place.clone()]).datum().unwrap_or(Datum::Null);
                self.left_field(plain.record(op, line), name, &value);
            }
            at += length;
            line += 1;
        }
        (at, line - first)
    }
}

#[cfg(test)]
mod tests;
