//! Calls and responses of clients: which micro-operations they have, and what a response may say.

use super::event::{Event, Field, Name};
use super::keys::{Evidence, evidence};
use super::mapper::{Keys, Mapper};
use crate::error::FormatError;
use crate::meaning::{Beside, Fault, Parts, Words, record_drained, triple};
use crate::names::Verb;
use crate::scan::Token;
use tribunal_checker::history::{Function, OpId, Operation, Outcome, ProcessId, Response, Value};

impl Mapper<'_> {
    /// Appends a call.
    pub(super) fn call(
        &mut self,
        event: &Event<'_>,
        verb: Verb,
        process: ProcessId,
        time: i64,
    ) -> Result<OpId, FormatError> {
        if verb == Verb::Is(Function::Call) {
            return self.custom_call(event, process, time);
        }
        let parts = self.call_parts(event, verb.shape())?;
        let words = Words { event, verb, parts, spec: self.source.options.spec.as_deref() };
        let spelled = words
            .spell(true, &mut self.builder, &mut self.micros)
            .map_err(|fault| self.fault(event, fault))?;
        let call = Operation {
            shared: spelled.shared,
            start: Some(time),
            line: event.place.line,
            ..Operation::new(process, spelled.function, &self.micros)
        };
        let op = self.builder.invoke(&call).map_err(|error| self.refused(event, error))?;
        spelled.record(op, &self.micros, &mut self.builder);
        Ok(op)
    }

    /// Appends a response.
    pub(super) fn response(
        &mut self,
        event: &Event<'_>,
        verb: Verb,
        process: ProcessId,
        mut outcome: Outcome,
        time: i64,
    ) -> Result<OpId, FormatError> {
        if verb == Verb::Is(Function::Call) {
            return self.custom_response(event, process, outcome, time);
        }
        // A failed operation may still report what it found: `:fail :dequeue :error :exhausted`.
        if outcome == Outcome::Fail && verb.function().returns_value() && event.extra().is_some() {
            self.source.doubt();
        }
        let mut answer = self.answer(event)?;
        self.values.clear();
        let called = self.builder.in_flight(process);
        let mut function = verb.function();
        if let Some(call) = called.filter(|&call| self.builder.function(call) == Function::Txn) {
            // Micro-operations are a transaction, whatever the name of the call.
            function = self.builder.function(call);
        }
        let mut beside = Beside::Nothing;
        if outcome == Outcome::Ok {
            if let Some(call) = called.filter(|&call| self.builder.function(call) == function) {
                beside = self.results(event, verb, call)?;
            }
        } else if self.rules.failed_cas_is_mismatch && function == Function::Cas && outcome == Outcome::Fail {
            let value = event.field(Name::Value);
            if value.is_some_and(|value| event.tape().pair(value.node).is_some()) {
                (outcome, answer) = (Outcome::Ok, Some(false));
            }
        }
        let response = Response {
            process,
            function: Some(function),
            outcome,
            answer,
            values: &self.values,
            time,
            line: event.place.line,
        };
        let op = self.builder.respond(&response).map_err(|error| self.refused(event, error))?;
        beside.record(op, &mut self.builder);
        if beside == Beside::Unexplained {
            self.source.doubt();
            self.unused(event, op, Name::Value, false)?;
        }
        Ok(op)
    }

    /// Splits the value of a call, and checks it against the decision about keys.
    fn call_parts(&self, event: &Event<'_>, function: Function) -> Result<Parts, FormatError> {
        let field = event.field(Name::Value);
        let value = field.map(|field| field.node);
        match self.keys {
            Keys::Keyed => self.keyed_parts(event, function, field),
            Keys::Plain { forced: false }
                if evidence(event.tape(), event.bytes, function, value) == Evidence::Keyed
                    && event.field(Name::Key).is_none() =>
            {
                Err(self.wrong(event, field, "a value without a key, as in the calls before it").help(MIXED))
            }
            _ => Ok(Parts { value, ..Parts::default() }),
        }
    }

    fn keyed_parts(
        &self,
        event: &Event<'_>,
        function: Function,
        field: Option<Field>,
    ) -> Result<Parts, FormatError> {
        if let Some([key, value]) = field.and_then(|field| event.tape().pair(field.node)) {
            return Ok(Parts { key: Some(key), value: Some(value), ..Parts::default() });
        }
        let first = |field: Field| {
            let mut items = event.tape().items(field.node);
            Some([items.next()?, items.next()?, items.next()?])
        };
        let items = match function {
            Function::Read => field.and_then(first),
            _ => field.and_then(|field| triple(event.tape(), field.node)),
        };
        match items {
            Some([key, old, new]) if function == Function::Cas => {
                Ok(Parts { key: Some(key), swap: Some([old, new]), ..Parts::default() })
            }
            // The content of a set may follow its key.
            Some([key, ..]) if function == Function::Read => {
                Ok(Parts { key: Some(key), value: field.map(|field| field.node), swap: None, rest: true })
            }
            _ => Err(self
                .wrong(event, field, "a :value that is [key value], as in the calls before it")
                .help(MIXED)),
        }
    }

    /// Reads the results of the call `op` into `self.values`, and checks that the response matches the call.
    fn results(&mut self, event: &Event<'_>, verb: Verb, call: OpId) -> Result<Beside, FormatError> {
        let (field, function) = (event.field(Name::Value), self.builder.function(call));
        let said = field.map(|field| event.tape().token(field.node));
        let parts = match self.keys {
            // An answer may leave out everything except the result of a read.
            Keys::Keyed if said.is_some_and(|token| token != Token::Nil) => {
                self.keyed_parts(event, function, field)?
            }
            Keys::Keyed if said.is_some() && function.returns_value() => {
                self.keyed_parts(event, function, field)?
            }
            _ => Parts { value: field.map(|field| field.node), ..Parts::default() },
        };
        let words = Words { event, verb, parts, spec: self.source.options.spec.as_deref() };
        let beside = words
            .answer(call, &mut self.builder, &mut self.micros, &mut self.values)
            .map_err(|fault| self.fault(event, fault))?;
        self.fences += u64::from(beside == Beside::Unjudged);
        record_drained(call, verb, &mut self.values, &mut self.builder);
        for i in 0..self.values.len() {
            if self.builder.micro(call, i).function != Function::Read {
                continue;
            }
            // In the answer of a transaction `[:r k]` means `[:r k nil]`, because nil may be left out.
            let left_out =
                function == Function::Txn && said.is_some() && self.values[i] == Some(Value::ABSENT);
            if left_out || self.values[i] == Some(Value::NULL) {
                self.values[i] = Some(self.nil_read());
            }
        }
        Ok(beside)
    }

    /// An error about a member of an event.
    #[cold]
    fn fault(&self, event: &Event<'_>, fault: Fault) -> FormatError {
        let error = self.wrong(event, event.field(fault.member), fault.expected);
        match fault.help {
            Some(help) => error.help(help),
            None => error,
        }
    }

    /// The recorded yes or no.
    fn answer(&self, event: &Event<'_>) -> Result<Option<bool>, FormatError> {
        match event.field(Name::Ok) {
            None => Ok(None),
            Some(field) => match event.tape().token(field.node) {
                Token::Bool(answer) => Ok(Some(answer)),
                _ => Err(self.error(event, field.at, "an :ok that is true or false")),
            },
        }
    }
}

const MIXED: &str = "a history has keys in the values of all its operations, or of none";
