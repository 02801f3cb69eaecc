//! Appends a plain call or answer.

use super::append::{Micros, intern};
use super::{NULL, Plain, Step};
use crate::history::native::line::Draft;
use crate::json::Token;
use tribunal_history::history::{OpId, Operation, Outcome, ProcessId, Response, Value};

impl Draft<'_> {
    #[inline(always)]
    pub(super) fn append_event(&mut self, plain: &Plain, data: &[Token<'_>], line: u64) -> Option<OpId> {
        let time = self.plain_time(plain.start, data)?;
        let op = self.pair_plain(plain, data, line)?;
        self.mark_plain(time, plain.index(data));
        Some(op)
    }

    /// Like [`append_plain`](Self::append_plain), for a history that is checked as it comes.
    #[inline]
    pub(in crate::history::native::line) fn follow_plain(
        &mut self,
        plain: &Plain,
        data: &[Token<'_>],
        line: u64,
    ) -> Option<OpId> {
        self.plain_time(plain.start, data)?;
        let op = self.pair_plain(plain, data, line)?;
        self.watch_plain(plain, data, op, line);
        Some(op)
    }

    #[inline(always)]
    fn pair_plain(&mut self, plain: &Plain, data: &[Token<'_>], line: u64) -> Option<OpId> {
        let name = self.intern_name(&plain.process, data)?;
        if self.awaits_dropped_answer(name) {
            return None;
        }

        let process = self.builder().process(name);
        match plain.step {
            Step::Whole => None,
            Step::Call => self.call_plain(plain, process, data, line),
            Step::Answer => self.answer_plain(plain, process, data, line),
        }
    }

    #[inline(always)]
    fn call_plain(
        &mut self,
        plain: &Plain,
        process: ProcessId,
        data: &[Token<'_>],
        line: u64,
    ) -> Option<OpId> {
        let time = self.position();
        // A process that still waits for an answer cannot call.
        if self.builder().in_flight(process).is_some() {
            return None;
        }

        let Micros { mut all, count } = self.plain_micros(plain, data)?;
        if plain.function.returns_value() {
            all[0].value = Value::ABSENT;
        }
        let call =
            Operation { start: Some(time), line, ..Operation::new(process, plain.function, &all[..count]) };
        self.builder().invoke(&call).ok()
    }

    #[inline(always)]
    fn answer_plain(
        &mut self,
        plain: &Plain,
        process: ProcessId,
        data: &[Token<'_>],
        line: u64,
    ) -> Option<OpId> {
        let time = self.position();
        let builder = self.builder();
        let call = builder.in_flight(process).filter(|&call| builder.function(call) == plain.function)?;
        if plain.key != NULL {
            let name = self.intern_name(&plain.key, data)?;
            let builder = self.builder();
            if builder.micro(call, 0).key().is_none_or(|key| builder.key_name(key) != name) {
                return None;
            }
        }

        let builder = self.builder();
        let mut result = None;
        if plain.outcome == Outcome::Ok {
            let value = intern(plain.value.as_ref(), data, builder)?;
            if plain.function.returns_value() {
                result = Some(value);
            } else {
                // The answer repeats the arguments of the call.
                let new = intern(plain.new.as_ref(), data, builder)?;
                if builder.micro(call, 0).value != value
                    || (new.is_known() && builder.micro(call, 1).value != new)
                {
                    return None;
                }
            }
        }

        let response = Response {
            process,
            function: Some(plain.function),
            outcome: plain.outcome,
            answer: None,
            values: &[result],
            time,
            line,
        };
        builder.respond(&response).ok()
    }
}

impl Plain {
    /// The position of an event among all events, if it names one.
    #[inline(always)]
    pub(in crate::history::native::line) fn index(&self, data: &[Token<'_>]) -> Option<i64> {
        if let Token::Int(index) = data[self.index?] { Some(index) } else { None }
    }
}
