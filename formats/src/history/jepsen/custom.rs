//! Events of a data type that the user defines: the call's value is its argument, the answer's value its result.

use super::event::{Event, Name};
use super::mapper::{Keys, Mapper};
use crate::error::FormatError;
use tribunal_checker::history::{
    Function, OpId, Operation, Outcome, ProcessId, Response, Value, custom_call,
};

impl Mapper<'_> {
    /// Whether the calls of the history are of such a type.
    pub(super) fn is_custom(&self) -> bool {
        self.source.options.takes_any_call()
    }

    /// Appends a call of any name.
    pub(super) fn custom_call(
        &mut self,
        event: &Event<'_>,
        process: ProcessId,
        time: i64,
    ) -> Result<OpId, FormatError> {
        let name = self.custom_value(event, Name::F);
        let (mut key, mut argument) = (self.custom_value(event, Name::Key), Value::NULL);
        if let Some(field) = event.field(Name::Value) {
            let pair = event.tape().pair(field.node).filter(|_| matches!(self.keys, Keys::Keyed));
            let mut intern = |node| event.tape().intern(event.bytes, node, &mut self.builder);
            match pair {
                Some([of, value]) => (key, argument) = (intern(of), intern(value)),
                None => argument = intern(field.node),
            }
        }
        let micros = custom_call(self.builder.key(Value::NULL), [name, key, argument, Value::ABSENT]);
        let call = Operation {
            start: Some(time),
            line: event.place.line,
            ..Operation::new(process, Function::Call, &micros)
        };
        self.builder.invoke(&call).map_err(|error| self.refused(event, error))
    }

    /// Answers the call that the process has in flight.
    pub(super) fn custom_response(
        &mut self,
        event: &Event<'_>,
        process: ProcessId,
        outcome: Outcome,
        time: i64,
    ) -> Result<OpId, FormatError> {
        let name = self.custom_value(event, Name::F);
        if let Some(call) = self.builder.in_flight(process)
            && self.builder.micro(call, 0).value != name
        {
            return Err(self.wrong(event, event.field(Name::F), "the function that this process called"));
        }
        let member = if event.field(Name::Result).is_some() { Name::Result } else { Name::Value };
        let result = event.field(member).map(|field| {
            let pair = event.tape().pair(field.node).filter(|_| matches!(self.keys, Keys::Keyed));
            let node = pair.map_or(field.node, |[_, value]| value);
            event.tape().intern(event.bytes, node, &mut self.builder)
        });
        let values = [None, None, None, Some(result.unwrap_or(Value::ABSENT))];
        let response = Response {
            process,
            function: None,
            outcome,
            answer: None,
            values: &values,
            time,
            line: event.place.line,
        };
        self.builder.respond(&response).map_err(|error| self.refused(event, error))
    }

    /// The value of a member; null where it is not there.
    fn custom_value(&mut self, event: &Event<'_>, member: Name) -> Value {
        let node = event.node(member);
        node.map_or(Value::NULL, |node| event.tape().intern(event.bytes, node, &mut self.builder))
    }
}
