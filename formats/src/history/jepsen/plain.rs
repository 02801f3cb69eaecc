//! The fast path for plain events: they are read quickly and appended at once.
//!
//! Nearly every event of a register, queue or set has the layout of the event before it. It only says which process did what,
//! with one or two small numbers. Such an event needs no tape: its bytes become numbers, and the numbers become an operation. An
//! event that could be wrong or needs a closer look is not plain. It takes the general path ([`Mapper::event`]), which gives the
//! same result for plain events.

use super::extras::Extras;
use super::mapper::{Keys, Kind, Mapper, outcome};
use crate::edn::{decimal, run};
use crate::error::FormatError;
use crate::glance::Glance;
use tribunal_history::history::{Function, Micro, Operation, Response, Value};

/// What a plain event says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Plain {
    pub(super) process: Value,
    pub(super) kind: Kind,
    pub(super) function: Function,
    pub(super) value: Simple,
    pub(super) time: Option<i64>,
    pub(super) index: Option<i64>,
    /// Its unknown fields.
    pub(super) extras: Extras,
}

/// The value of a plain event: small numbers, nil, or the steps of a transaction, which are stored separately.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Simple {
    One(Value),
    Pair(Value, Value),
    Steps,
}

impl<'a> Glance<'a> {
    /// A number of at most eight digits.
    #[inline]
    pub(super) fn number(&mut self) -> Option<Value> {
        let word = self.word()?;
        let length = run(word, b'0', b'9');
        if length == 0 || (length > 1 && word & 0xff == u64::from(b'0')) {
            return None;
        }
        self.at += length;
        Value::small_int(decimal(word, length))
    }

    /// Such a number, or nil.
    #[inline]
    pub(super) fn one(&mut self) -> Option<Value> {
        const NIL: u64 = u64::from_le_bytes(*b"nil\0\0\0\0\0");
        if self.word()? & 0xff_ffff != NIL {
            return self.number();
        }
        self.at += 3;
        Some(Value::NULL)
    }

    /// The value of an event.
    #[inline]
    pub(super) fn value(&mut self) -> Option<Simple> {
        if self.bytes.get(self.at) != Some(&b'[') {
            return self.one().map(Simple::One);
        }
        self.at += 1;
        let first = self.one()?;
        let blank = self.bytes.get(self.at) == Some(&b' ');
        self.at += 1;
        let second = self.one()?;
        let closed = self.bytes.get(self.at) == Some(&b']');
        self.at += 1;
        (blank && closed).then_some(Simple::Pair(first, second))
    }

    /// A keyword of at most eight small letters.
    #[inline]
    pub(super) fn keyword(&mut self) -> Option<&'a [u8]> {
        let colon = self.bytes.get(self.at) == Some(&b':');
        self.at += 1;
        let length = run(self.word()?, b'a', b'z');
        let name = self.bytes.get(self.at..self.at + length)?;
        self.at += length;
        (colon && length > 0).then_some(name)
    }

    /// The keyword that says what kind of event it is.
    #[inline]
    pub(super) fn kind(&mut self) -> Option<Kind> {
        const OK: u64 = u64::from_le_bytes(*b":ok\0\0\0\0\0");
        const INVOKE: u64 = u64::from_le_bytes(*b":invoke\0");
        let word = self.word()?;
        // The bytes after the keyword are shifted out or masked. The layout checks that the keyword ends there.
        let (kind, length) = match (word & 0xff_ffff == OK, word << 8 == INVOKE << 8) {
            (true, _) => (Kind::Ok, 3),
            (_, true) => (Kind::Invoke, 7),
            _ => return Kind::of(self.keyword()?),
        };
        self.at += length;
        Some(kind)
    }

    /// Skips the keyword of a transaction, if it comes next.
    #[inline]
    pub(super) fn is_txn(&mut self) -> bool {
        let is_next = self.bytes.get(self.at..).is_some_and(|rest| rest.starts_with(b":txn"));
        self.at += 4 * usize::from(is_next);
        is_next
    }
}

impl Mapper<'_> {
    /// Whether the answers come before the calls, or this event may be the first to show it.
    #[inline]
    pub(super) fn may_run_backwards(&mut self, kind: Kind) -> bool {
        self.told.is_some()
            || self.backwards.is_some()
            || kind != Kind::Invoke && !self.reader.has_operations()
    }

    /// Appends a plain event from this line. Returns false if it must take the general path.
    ///
    /// # Errors
    /// If it does not fit the ones before it.
    #[inline]
    pub(super) fn plain(&mut self, event: &Plain, line: u64) -> Result<bool, FormatError> {
        let Plain { function, kind, .. } = *event;
        let (key, value) = match (&self.keys, event.value) {
            (Keys::Plain { .. }, value) => (Value::NULL, value),
            (Keys::Keyed, Simple::Pair(key, value)) => (key, Simple::One(value)),
            _ => return Ok(false),
        };
        let rare = match function {
            Function::Cas => self.rules.failed_cas_is_mismatch,
            // For a counter this is another function.
            Function::Add => self.adds_amounts,
            Function::Txn => true,
            _ => function.is_sync(),
        };
        let is_custom =
            matches!(self.keys, Keys::Plain { forced: true }) && self.source.options.takes_any_call();
        if rare || is_custom || self.may_run_backwards(kind) {
            return Ok(false);
        }
        let (file, nil_read) = (self.source.name, self.nil_read());
        let (builder, time) = self.reader.open();
        let process = builder.process(event.process);
        // A response names no new key.
        let key = match kind {
            Kind::Invoke => Some(builder.key(key)),
            _ => builder.find_key(key),
        };
        let Some(key) = key else { return Ok(false) };
        let one = |value| ([Micro::new(function, key, value); 2], 1);
        let (micros, count) = match value {
            Simple::Pair(old, new) if function == Function::Cas => {
                ([Micro::new(Function::Read, key, old), Micro::new(Function::Write, key, new)], 2)
            }
            Simple::One(_) if function.returns_value() => one(Value::ABSENT),
            Simple::One(value) if value != Value::NULL && function != Function::Cas => one(value),
            _ => return Ok(false),
        };
        let micros = &micros[..count];
        let refused = |error| FormatError::history(file, line, error);
        if kind == Kind::Invoke {
            let call = Operation { start: Some(time), line, ..Operation::new(process, function, micros) };
            builder.invoke(&call).map_err(refused)?;
            self.reader.mark(event.time, event.index);
            return Ok(true);
        }
        let Some(op) = builder.in_flight(process) else { return Ok(false) };
        let mut result = None;
        if kind == Kind::Ok {
            let same = |index: usize| builder.micro(op, index) == micros[index];
            if builder.micro_count(op) != count || !same(0) || count > 1 && !same(1) {
                return Ok(false);
            }
            result = match value {
                Simple::One(Value::NULL) if function == Function::Read => Some(nil_read),
                Simple::One(value) if function.returns_value() => Some(value),
                _ => None,
            };
        }
        let response = Response {
            process,
            function: Some(function),
            outcome: outcome(kind),
            answer: None,
            values: &[result],
            time,
            line,
        };
        builder.respond(&response).map_err(refused)?;
        if function == Function::Inc && kind == Kind::Ok {
            builder.set_amount_repeated(op);
        }
        self.reader.mark(event.time, event.index);
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_read_up_to_their_end() {
        fn rest(text: &str, read: fn(&mut Glance<'_>) -> bool) -> Option<String> {
            let text = format!("{text}          ");
            let mut glance = Glance { bytes: text.as_bytes(), at: 0 };
            read(&mut glance).then(|| text[glance.at..].trim_end().into())
        }
        for (text, number, value, keyword, digits) in [
            ("7,", Some(","), Some(","), None, Some(",")),
            ("007", None, None, None, None),
            ("123456789", Some("9"), Some("9"), None, Some("")),
            ("nil:", None, Some(":"), None, None),
            ("[nil 22]x", None, Some("x"), None, None),
            ("[1,2]", None, None, None, None),
            (":contains 1", None, None, Some(" 1"), None),
            (":", None, None, None, None),
            ("xok", None, None, None, None),
            ("1766206800123456789}", Some("00123456789}"), Some("00123456789}"), None, Some("}")),
            ("99999999999999999999", Some("999999999999"), Some("999999999999"), None, None),
        ] {
            let found = [
                rest(text, |glance| glance.number().is_some()),
                rest(text, |glance| glance.value().is_some()),
                rest(text, |glance| glance.keyword().is_some()),
                rest(text, |glance| glance.clock().is_some()),
            ];
            assert_eq!(found.each_ref().map(Option::as_deref), [number, value, keyword, digits], "{text}");
        }
    }
}
