//! The fields of an event beside its function and its value: it takes those that mean something, and passes the others to the
//! [ledger](crate::ledger).

use super::event::{Event, Name};
use super::mapper::{Client, Kind, Mapper, clock};
use crate::edn::Lexer;
use crate::error::FormatError;
use crate::format::Format;
use crate::json::Scanner;
use crate::ledger::{OPTIONAL, Record, Seen, is_taken};
use crate::names::{self, Verb};
use crate::scan::Token;
use crate::{stamps, usage};
use tribunal_checker::history::{Datum, Function, OpId, Outcome};
use tribunal_checker::spec::{Answer, SpecKind, answers};

impl Mapper<'_> {
    /// Accounts for all fields of an event.
    pub(super) fn account(&mut self, event: &Event<'_>, client: Client, op: OpId) -> Result<(), FormatError> {
        let (function, is_call) = (self.builder.function(op), client.kind == Kind::Invoke);
        let verb = if function == Function::Txn { Verb::Is(function) } else { client.verb };
        for name in OPTIONAL {
            let Some(node) = event.node(name) else { continue };
            let seen = match event.tape().token(node) {
                Token::Nil => Seen::Null,
                Token::Bool(_) => Seen::Bool,
                Token::Int(_) => Seen::Int,
                Token::List(..) => Seen::List,
                _ => Seen::Other,
            };
            if !is_taken(verb, Some(is_call), name, seen, |name| event.field(name).is_some()) {
                self.unused(event, op, name, is_call)?;
            }
            self.ledger.has_results |= name == Name::Result && function.returns_value();
        }

        let is_bounded = || self.source.options.spec.as_deref() == Some(SpecKind::BoundedQueue.name());
        if event.field(Name::Ok).is_some() && !answers(function).contains(&Answer::Done) && !is_bounded() {
            self.source.doubt();
        }
        if event.field(Name::Ok).is_some() && is_call {
            self.unused(event, op, Name::Ok, is_call)?;
        }
        if event.field(Name::Level).is_some() {
            self.level(event, op, is_call)?;
        }
        if event.field(Name::Until).is_some() {
            self.lease(event, op, is_call)?;
        }
        if stamps::MEMBERS.iter().any(|&name| event.field(name).is_some()) {
            let value = |name| Some(event.tape().datum(event.bytes, event.node(name)?));
            for name in stamps::of_event(&mut self.builder, op, &value).collect::<Vec<_>>() {
                self.source.doubt();
                self.unused(event, op, name, is_call)?;
            }
        }

        for &(name, at) in &event.form.left {
            let format = self.source.format;
            self.left_over(event, op, event.form.called.name(name), is_call, &|| {
                value(&event.bytes[at..], format)
            })?;
        }
        Ok(())
    }

    /// Records which consistency an operation requested.
    fn level(&mut self, event: &Event<'_>, op: OpId, is_call: bool) -> Result<(), FormatError> {
        let text = event.field(Name::Level).and_then(|field| std::str::from_utf8(event.text(field)?).ok());
        let Some((text, level)) = text.and_then(|text| Some((text, names::level(text)?))) else {
            return self.unused(event, op, Name::Level, is_call);
        };
        if let Some(level) = level.filter(|_| self.builder.function(op) != Function::Call) {
            self.builder.set_level(op, level);
            if self.builder.function(op) == Function::Txn {
                self.ledger.level(event.form.name(Name::Level), &Datum::text(text), event.place.line);
            }
        }
        Ok(())
    }

    /// Records when the effect of an operation may expire.
    fn lease(&mut self, event: &Event<'_>, op: OpId, is_call: bool) -> Result<(), FormatError> {
        let is_leased =
            matches!(self.builder.function(op), Function::Acquire | Function::Dequeue | Function::Write);
        match clock(event, Name::Until).filter(|_| is_leased) {
            Some(until) => self.builder.set_until(op, until),
            None => self.unused(event, op, Name::Until, is_call)?,
        }
        Ok(())
    }

    /// Accounts for one of tribunal's fields that means nothing in this event.
    #[cold]
    pub(super) fn unused(
        &mut self,
        event: &Event<'_>,
        op: OpId,
        name: Name,
        is_call: bool,
    ) -> Result<(), FormatError> {
        let value = || event.node(name).map_or(Datum::Null, |node| event.tape().datum(event.bytes, node));
        self.left_over(event, op, event.form.name(name), is_call, &value)
    }

    fn left_over(
        &mut self,
        event: &Event<'_>,
        op: OpId,
        name: &str,
        is_call: bool,
        value: &dyn Fn() -> Datum,
    ) -> Result<(), FormatError> {
        let function = event.field(Name::F).and_then(|field| std::str::from_utf8(event.text(field)?).ok());
        let function = function.unwrap_or(self.builder.function(op).name());
        let has_until = event.field(Name::Until).is_some();
        let succeeded = !is_call && self.builder.outcome(op) == Outcome::Ok;
        let record = Record { op, function, line: event.place.line, is_call, succeeded, has_until };
        self.ledger.left_over(self.source, &mut self.builder, record, name, value)
    }
}

/// The value that these bytes begin with. The scanner has passed over it before.
fn value(bytes: &[u8], format: Format) -> Datum {
    let in_json = || usage::datum(Scanner::new(std::str::from_utf8(bytes).ok()?).token().ok()?).ok();
    let value = if format == Format::JepsenJson { in_json() } else { Lexer::new(bytes, true).datum(1).ok() };
    value.unwrap_or(Datum::Null)
}
