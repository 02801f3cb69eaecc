//! Calls and answers, each on a line of its own: `{"type":"invoke",…}`, later `{"type":"ok",…}`.

use super::super::custom;
use super::super::operation::{Phase, answer, pair, parts, verb, words};
use super::super::parts::{Parts, process};
use super::super::row::{Field, Row};
use super::plain::{Plain, Step};
use super::time::typed;
use super::{Draft, Scratch, Style, refused, spec};
use crate::clock::JEPSEN_NONE;
use crate::error::{Cause, FormatError};
use crate::format::NilRead;
use crate::json::Token;
use crate::mapping::{Hint, Mapping};
use crate::meaning::{Beside, record_drained};
use crate::names::{self, Verb};
use crate::roles::is_blank;
use crate::{absent, ledger};
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{
    EventKind, Function, Micro, OpId, Operation, Outcome, ProcessId, Response, Value,
};

impl Draft<'_> {
    /// A call, an answer, or something that the nemesis did.
    pub(super) fn event(&mut self, row: &Row<'_>, scratch: &mut Scratch) -> Result<(), FormatError> {
        if self.hold(row)? {
            return Ok(());
        }
        let outcome = match row.get(Field::Type) {
            Token::Text("invoke") => None,
            Token::Text("ok") => Some(Outcome::Ok),
            Token::Text("fail") => Some(Outcome::Fail),
            Token::Text("info") => Some(Outcome::Info),
            other => called(other).ok_or_else(|| self.unknown_type(row, scratch))?,
        };
        self.style(row, Style::Events)?;
        let time = self.position;
        let beside = row.get(Field::Process) == Token::Text("nemesis");
        self.mark(row, beside)?;
        if beside {
            // It may be a client with that name.
            if outcome == Some(Outcome::Ok) {
                self.source.ask_for_all_records();
            }
            self.watch(row, None);
            self.builder.push_event(EventKind::Annotation(row.text.trim_ascii().into()), Some(time));
            return Ok(());
        }
        for field in [Field::Start, Field::End, Field::Outcome] {
            if row.has(field) {
                let expected =
                    "no times or outcome on an invocation or a response: its place in the file is its time";
                return Err(row.wrong(field, expected).cause(Cause::WholeEvent));
            }
        }
        if self.followed.is_some() && self.definition().is_some() {
            let error =
                row.wrong(Field::F, "no calls of this data type in a history that is checked as it comes");
            return Err(error.help("`tribunal check` takes them when the history is whole"));
        }
        let op = match outcome {
            None => self.call(row, time, scratch)?,
            Some(outcome) => self.answer(row, outcome, time, scratch)?,
        };
        self.last = Some((op, outcome.is_some()));
        if self.followed.is_some() {
            if outcome == Some(Outcome::Ok) {
                self.absent.add(&mut self.builder, op, row.line);
            }

            let process = process(row, &mut self.builder)?;
            // An unknown outcome may be reported at any time.
            self.watch(row, Some((process, outcome.is_none())).filter(|_| outcome != Some(Outcome::Info)));
            if let Some(clock) = self.followed.as_mut().filter(|_| !row.has(Field::Time)) {
                clock.switch_off();
            }
        }
        self.details(row, op, scratch)
    }

    #[cold]
    fn unknown_type(&mut self, row: &Row<'_>, scratch: &Scratch) -> FormatError {
        let is_busy =
            process(row, &mut self.builder).is_ok_and(|process| self.builder.in_flight(process).is_some());
        let error = row.wrong(Field::Type, "\"invoke\", \"ok\", \"fail\" or \"info\"");
        let label = Hint::ignore("each line is a whole operation", [row.name(Field::Type, &scratch.found)]);
        error
            .hints(ledger::event_rules(&row.datum(Field::Type), is_busy))
            .hints([label])
            .cause(Cause::UnknownType)
    }

    /// An event of a client that a scanner of Jepsen's formats has parsed. Returns its operation.
    pub(in crate::history::native) fn scanned(
        &mut self,
        row: &Row<'_>,
        scratch: &mut Scratch,
    ) -> Result<Option<OpId>, FormatError> {
        self.event(row, scratch)?;
        Ok(self.last.map(|(op, _)| op))
    }

    /// Something that is no event of a client, at the current position.
    pub(in crate::history::native) fn annotate(&mut self, text: &str, time: Option<i64>, index: Option<i64>) {
        self.builder.mark_beside(time, index);
        self.builder.push_event(EventKind::Annotation(text.into()), Some(self.position));
        self.position += 1;
    }

    fn call(&mut self, row: &Row<'_>, time: i64, scratch: &mut Scratch) -> Result<OpId, FormatError> {
        let spec = spec(&self.source, self.header.as_ref());
        let Scratch { micros, form, .. } = scratch;
        let Parts { process, spelled, answer } =
            parts(row, Phase::Call, self.source.options, spec, &mut self.builder, micros, form)?;
        if spelled.function.returns_value() && is_keyed(row.get(Field::Value)) {
            let expected = format!("no value with the call of a {}", spelled.function);
            return Err(row.wrong(Field::Value, expected).help(
                say("where values are [key,value] pairs of independent keys, say ") + Setting::keyed(true),
            ));
        }
        let operation = Operation {
            answer,
            shared: spelled.shared,
            start: Some(time),
            line: row.line,
            ..Operation::new(process, spelled.function, &scratch.micros)
        };
        if spelled.drains && self.followed.is_some() {
            let error = row.wrong(Field::F, "no drain in a history that is checked as it comes");
            return Err(error.help("record each value that it takes out as a dequeue of its own"));
        }
        if self.source.options.mapping.abandoned && self.builder.in_flight(process).is_some() {
            let timeout = Response {
                process,
                function: None,
                outcome: Outcome::Info,
                answer: None,
                values: &[],
                time,
                line: row.line,
            };
            self.builder.respond(&timeout).map_err(|error| refused(row, error))?;
        }

        let op = self.builder.invoke(&operation).map_err(|error| refused(row, error))?;
        spelled.record(op, &scratch.micros, &mut self.builder);
        Ok(op)
    }

    fn answer(
        &mut self,
        row: &Row<'_>,
        outcome: Outcome,
        time: i64,
        scratch: &mut Scratch,
    ) -> Result<OpId, FormatError> {
        if self.is_custom() {
            return self.custom_answer(row, outcome, time);
        }
        let (process, mut verb) = (process(row, &mut self.builder)?, verb(row)?);
        let mut function = verb.function();
        let called = self.builder.in_flight(process);
        if called.is_some_and(|call| self.builder.function(call) == Function::Txn) {
            // Micro-operations are a transaction, whatever the name of the call.
            function = Function::Txn;
        }
        if let Some(call) = called.filter(|_| function != Function::Txn) {
            self.is_on_the_object_of(row, call)?;
        }
        // The call has decided what these names mean.
        let meant = called.map(|call| self.builder.function(call));
        if let (Function::Put, Some(Function::Write)) | (Function::Add, Some(Function::Inc)) =
            (function, meant)
        {
            function = meant.unwrap_or(function);
            verb = Verb::Is(function);
        }
        scratch.values.clear();
        let mut beside = Beside::Nothing;
        if outcome == Outcome::Ok
            && let Some(call) = called
            && self.builder.function(call) == function
        {
            beside = self.results(row, verb, call, scratch)?;
            if self.fills_absent_results() && (function.returns_value() || function == Function::Txn) {
                absent::fill_response(
                    &mut self.builder,
                    call,
                    &mut scratch.values,
                    &self.source.options.initial,
                );
            }
            record_drained(call, verb, &mut scratch.values, &mut self.builder);
        }
        let implied =
            (function == Function::Contains && outcome == Outcome::Ok && self.fills_absent_results())
                .then_some(false);
        let response = Response {
            process,
            function: Some(function),
            outcome,
            answer: answer(row, function, spec(&self.source, self.header.as_ref()))?.or(implied),
            values: &scratch.values,
            time,
            line: row.line,
        };
        let answered = self.builder.respond(&response);
        let op = answered.map_err(|error| match self.followed.is_some() && self.position == 1 {
            true => refused(row, error).help("events that stand the newest first are put in order by check"),
            false => refused(row, error),
        })?;
        beside.record(op, &mut self.builder);
        self.last = Some((op, true));
        if beside == Beside::Unjudged && function == Function::Acquire {
            // Only all records can tell whether an acquire without such a token was refused.
            if is_blank(&row.datum(Field::Value)) {
                self.source.ask_for_all_records();
            } else {
                self.count_yes(op);
            }
        }
        if beside == Beside::Unexplained {
            self.source.ask_for_all_records();
            self.unused(row, op, Field::Value, &scratch.found)?;
        }
        Ok(op)
    }

    /// Makes sure that an answer names the key, or the lock with its mode and permits, of its call, or none.
    fn is_on_the_object_of(&mut self, row: &Row<'_>, call: OpId) -> Result<(), FormatError> {
        let own = self.builder.micro(call, 0);
        let mode = if self.builder.is_shared(call) { "shared" } else { "exclusive" };
        let is_repeated =
            [Token::Absent, Token::Null, Token::Text(""), Token::Text(mode)].contains(&row.get(Field::Mode));
        if !is_repeated && (own.lock().is_some() || row.get(Field::Mode) == Token::Text("shared")) {
            return Err(row
                .wrong(Field::Mode, "the mode of its call")
                .help("an answer repeats it, or leaves it out"));
        }
        if let (Token::Int(permits), Some(_)) = (row.get(Field::Permits), own.lock()) {
            let asked = (self.builder.micro_count(call) > 1).then(|| self.builder.micro(call, 1).value);
            if asked != (permits != 1).then(|| self.builder.int(permits)) {
                return Err(row
                    .wrong(Field::Permits, "the permits of its call")
                    .help("an answer repeats them, or leaves them out"));
            }
        }
        for field in [Field::Key, Field::Lock] {
            if matches!(row.get(field), Token::Absent | Token::Null) {
                continue;
            }
            let name = row.value(field, &mut self.builder)?;
            let is_same = match (own.key(), own.lock()) {
                (Some(key), _) => field == Field::Lock || key == self.builder.key(name),
                (_, lock) => lock == Some(self.builder.lock(name)),
            };
            if !is_same {
                let expected = format!("the {} of its call", field.name());
                let zeros = Mapping { zeros: Some(true), ..Mapping::default() };
                let error = row.wrong(field, expected).help("an answer repeats it, or leaves it out");
                return Err(error.hints([Hint::new("a zero or an empty string leaves it out", zeros)]));
            }
        }
        Ok(())
    }

    /// Answers a call of any name.
    fn custom_answer(&mut self, row: &Row<'_>, outcome: Outcome, time: i64) -> Result<OpId, FormatError> {
        let process = process(row, &mut self.builder)?;
        if row.has(Field::F) {
            let name = custom::name(row, &mut self.builder)?;
            let called = self.builder.in_flight(process);
            if called.is_some_and(|call| self.builder.micro(call, 0).value != name) {
                return Err(row.wrong(Field::F, "the function that this process called"));
            }
        }
        let (result, answer) = match self.definition() {
            Some(of) if outcome == Outcome::Ok => {
                let call = custom::named_call(of, row)?;
                if row.has(Field::Value) && !custom::value_is_result(call, row) || row.has(Field::Key) {
                    self.source.ask_for_all_records();
                }
                custom::named_answer(call, row, &mut self.builder)?
            }
            _ => (custom::result(row, &mut self.builder)?, None),
        };
        let values = [None, None, None, Some(result)];
        let response =
            Response { process, function: None, outcome, answer, values: &values, time, line: row.line };
        self.builder.respond(&response).map_err(|error| refused(row, error))
    }

    /// Reads the results of a call, and makes sure that the answer repeats its arguments, or leaves them out.
    fn results(
        &mut self,
        row: &Row<'_>,
        verb: Verb,
        call: OpId,
        scratch: &mut Scratch,
    ) -> Result<Beside, FormatError> {
        let function = self.builder.function(call);
        let value = row.get(Field::Value);
        let is_plain = !matches!(value, Token::Raw(_)) && !row.has(Field::Result) && !row.has(Field::Lock);
        let is_plain = is_plain && verb == Verb::Is(function) && row.scanned.is_none();
        let repeats = match verb {
            _ if row.scanned.is_some() => false,
            Verb::Is(Function::Cas) => pair(row, &mut self.builder)?
                .is_some_and(|pair| pair == [0, 1].map(|i| self.builder.micro(call, i).value)),
            Verb::Is(function) if is_plain && !function.returns_value() && !function.is_sync() => {
                row.value(Field::Value, &mut self.builder)? == self.builder.micro(call, 0).value
            }
            _ => false,
        };
        if repeats {
            let amount = || Beside::Amount(self.builder.micro(call, 0).value);
            return Ok(if function == Function::Inc { amount() } else { Beside::Nothing });
        }
        let mut beside = Beside::Nothing;
        if is_plain && function.returns_value() {
            let value = row.value(Field::Value, &mut self.builder)?;
            scratch.values.push(Some(value));
        } else if !(is_plain && matches!(value, Token::Absent | Token::Null)) || row.has(Field::Fence) {
            let Scratch { micros, values, form, .. } = scratch;
            let spec = self.source.options.spec.as_deref();
            let builder = &mut self.builder;
            beside = words(row, verb, spec, form, |words| words.answer(call, builder, micros, values))?;
            self.fences += u64::from(beside == Beside::Unjudged);
        }
        if function == Function::Txn && self.source.is_jepsen() && row.has(Field::Value) {
            // Jepsen leaves out the nil of `[:r k nil]`.
            let left_out = scratch.values.iter_mut().filter(|value| **value == Some(Value::ABSENT));
            left_out.for_each(|value| *value = Some(Value::NULL));
        }
        if self.source.options.nil_read == Some(NilRead::Any) {
            let own = self.builder.micro_count(call);
            for (i, value) in scratch.values.iter_mut().enumerate().take(own) {
                let Micro { function, .. } = self.builder.micro(call, i);
                if function == Function::Read && *value == Some(Value::NULL) {
                    *value = Some(Value::ABSENT);
                }
            }
        }
        Ok(beside)
    }

    /// Whether a response without a result says that nothing was there. A whole history gets this reading at its end.
    fn fills_absent_results(&self) -> bool {
        self.followed.is_some() && self.source.options.mapping.absent_is_none == Some(true)
    }

    /// Notes the first time of a followed history that `check` would refuse, or read only together with all others.
    fn note_odd_time(&mut self, row: &Row<'_>) {
        let time = row.get(Field::Time);
        if self.has_odd_time || matches!(time, Token::Absent | Token::Null) {
            return;
        }

        if typed(time).and_then(|time| self.unit.take(time)).is_none() {
            self.has_odd_time = true;
            self.ledger.novelty.get_or_insert_with(|| (Field::Time.name().into(), row.line));
        }
    }

    /// Compares the time of an event with earlier times, if events are checked as they come.
    fn watch(&mut self, row: &Row<'_>, client: Option<(ProcessId, bool)>) {
        if let Some(clock) = &mut self.followed {
            if row.has(Field::Index) {
                clock.note_index();
            }
            clock.event(typed(row.get(Field::Time)), client, row.line);
        }
    }

    /// Does for a plain event of a followed history what [`event`](Self::event) does for any other.
    #[inline]
    pub(super) fn watch_plain(&mut self, plain: &Plain, data: &[Token<'_>], op: OpId, line: u64) {
        self.position += 1;
        let is_call = plain.step == Step::Call;
        if !is_call && plain.outcome == Outcome::Ok {
            self.absent.add(&mut self.builder, op, line);
        }

        let Some(clock) = &mut self.followed else { return };
        if plain.index.is_some() {
            clock.note_index();
        }
        let Some(time) = plain.start else { return clock.switch_off() };
        let is_in_time = is_call || plain.outcome != Outcome::Info;
        let client = (self.builder.process_of(op), is_call);
        clock.event(typed(data[time]), is_in_time.then_some(client), line);
    }

    /// Records an event's time and index, and gives it its position. `beside` means that it is not a client event.
    pub(super) fn mark(&mut self, row: &Row<'_>, beside: bool) -> Result<(), FormatError> {
        self.position += 1;
        if self.followed.is_some() {
            self.note_odd_time(row);
            return Ok(());
        }
        let time = match row.get(Field::Time) {
            // Jepsen's own times are integers.
            Token::Int(JEPSEN_NONE) if row.scanned.is_some() => None,
            Token::Int(time) if row.scanned.is_some() => Some(time),
            // The unit of any other time depends on the whole column.
            token if row.scanned.is_some() => {
                if typed(token).is_some() {
                    self.leave_order_open();
                }
                None
            }
            _ => self.time(row, Field::Time)?,
        };
        let index = match row.get(Field::Index) {
            Token::Int(index) => Some(index),
            _ => None,
        };
        match beside {
            true => self.builder.mark_beside(time, index),
            false => self.builder.mark_event(time, index),
        }
        Ok(())
    }
}

/// Whether the value of a call without arguments is a `[key,null]`, as Jepsen's independent keys are printed.
fn is_keyed(value: Token<'_>) -> bool {
    let Token::Raw(_) = value else { return false };
    let mut elements = value.array();
    let mut next = || elements.as_mut().and_then(|elements| elements.element().ok().flatten());
    matches!((next(), next(), next()), (Some(_), Some(Token::Null), None))
}

#[cold]
fn called(kind: Token<'_>) -> Option<Option<Outcome>> {
    names::event_type(&kind.text().ok()??)
}

/// The error for a line that is no event, in a history that is checked as it comes.
#[cold]
pub(in crate::history::native) fn no_event(row: &Row<'_>) -> FormatError {
    let expected = "an invocation or a response: \"invoke\", \"ok\", \"fail\" or \"info\"";
    row.missing(Field::Type, expected).help(
        "only events come in the order of time; for a file of operations use check, because convert makes no events of them",
    )
}
