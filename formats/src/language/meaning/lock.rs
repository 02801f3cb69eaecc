//! Locks: which one, how many permits of it, in which mode, and with which fence.

use super::{Fault, Words};
use crate::event::Name;
use crate::names;
use crate::names::Verb;
use crate::scan::{Node, Token};
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{Datum, Function, HistoryBuilder, Value};
use tribunal_history::spec::SpecKind;

impl Words<'_> {
    /// The name of the lock.
    pub(super) fn lock(&self, builder: &mut HistoryBuilder) -> Result<Value, Fault> {
        let (event, function) = (self.event, self.verb.function());
        let named = event.node(Name::Lock).or_else(|| event.node(Name::Key));
        if let Some(name) = self.parts.key.or(named) {
            return Ok(self.name(name, builder));
        }
        let Some(value) = self.parts.value else { return Ok(Value::NULL) };
        match event.tape().token(value) {
            Token::Nil => Ok(Value::NULL),
            _ if event.tape().text(event.bytes, value).is_some() => Ok(self.intern(value, builder)),
            Token::Int(_) if self.spec == Some("semaphore") => Ok(Value::NULL),
            Token::Int(_) if self.spec == Some("mutex") => Ok(self.intern(value, builder)),
            Token::Int(_) => {
                let as_name = say("put it into \"lock\", or say ") + Setting::spec(SpecKind::Mutex);
                let as_permits = say("\"permits\", or ") + Setting::spec(SpecKind::Semaphore);
                let help = say("a number may be a lock's name").aside(as_name)
                    + say(", a number of permits").aside(as_permits)
                    + " or a fence (\"fence\")";
                let expected = format!("the name of the lock, or no value with {function}");
                Err(Fault::new(Name::Value, expected).help(help))
            }
            _ => Err(Fault::new(Name::Value, format!("no value with {function}"))
                .help("a lock's name stands in \"lock\"")),
        }
    }

    pub(super) fn is_shared(&self) -> Result<bool, Fault> {
        let Some(mode) = self.event.field(Name::Mode) else { return Ok(false) };
        match self.event.text(mode) {
            Some(b"shared") if self.verb != Verb::Is(Function::Sync) => Ok(true),
            Some(b"exclusive") if self.verb != Verb::Is(Function::Sync) => Ok(false),
            _ => Err(Fault::new(Name::Mode, "\"shared\" or \"exclusive\", on an acquire or a release")),
        }
    }

    /// The fencing token that an acquire returned: any value under that name, or an integer as its result.
    pub(super) fn fence(&self, builder: &mut HistoryBuilder) -> Option<Value> {
        let event = self.event;
        let tape = event.tape();
        let is_acquire = self.verb.function() == Function::Acquire;
        let is_integer = |node: &Node| matches!(tape.token(*node), Token::Int(_));

        let named = event.node(Name::Fence).filter(|&node| tape.token(node) != Token::Nil);
        let fence = named.filter(|_| is_acquire).or(named.or(event.node(Name::Result)).filter(is_integer));
        if let Some(fence) = fence {
            return Some(self.name(fence, builder));
        }
        let Datum::Map(fields) = tape.datum(event.bytes, event.node(Name::Result).or(self.parts.value)?)
        else {
            return None;
        };
        let inner = names::field(&fields, "fence").filter(|&fence| *fence != Datum::Null)?;
        (is_acquire || matches!(inner, Datum::Int(_))).then(|| builder.datum(inner))
    }

    /// How many permits an acquire or release is about, if it says so.
    pub(super) fn permits(&self) -> Result<Option<i64>, Fault> {
        let tape = self.event.tape();
        let is_name = |value: Node| tape.text(self.event.bytes, value).is_some();
        let value = self.parts.value.filter(|&value| self.spec == Some("semaphore") && !is_name(value));
        match self.event.node(Name::Permits).or(value).map(|permits| tape.token(permits)) {
            Some(Token::Int(permits)) if permits > 0 => Ok(Some(permits).filter(|&permits| permits != 1)),
            None | Some(Token::Nil | Token::Text(..)) => Ok(None),
            Some(_) => Err(Fault::new(Name::Permits, "a number of permits, 1 or more")),
        }
    }
}
