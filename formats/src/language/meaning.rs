//! The meaning of functions and of the shapes of their values. Every format uses this module.
//!
//! | value | meaning |
//! | --- | --- |
//! | `[["r",K,V],["w",K,V],…]` | a transaction, [almost whatever](takes_steps) the function is called |
//! | of a read, dequeue, pop or poll | the result; also under `result` |
//! | of a cas | `[old,new]`, `{"old":…,"new":…}`, Jepsen's `[key old new]`; or `old` and `new` beside `value` |
//! | of an acquire or release | the name of the lock, if that is a text; a semaphore's number of permits |
//! | of an acquire's answer | its fence, a number that grows; also under `fence` |
//! | of an increment's answer | the sum, if some answer of the history differs from its amount; also under `result` |
//! | of an echo's answer | what came back, by itself or as `echo` of a whole response; also under `result` |
//! | of a drain | a list: what was taken, each value as a dequeue of its own, and a last one that found nothing |
//! | of a listing of keys | the keys that hold something, a list |
//! | of a put-if-absent | the value: a cas from nothing |
//! | of a delete | none: the key holds nothing |
//! | of anything else | the argument |
//!
//! Anything that would change a verdict and is not understood is refused here, never dropped. For example, a number with an
//! acquire may be the name of a lock or a number of permits, and an inserted pair belongs to another test than that of a priority
//! queue.
//!
//! Formats with a fast path handle plain operations themselves (a known function with a scalar value). Everything else comes
//! here.

mod answer;
mod lock;
mod steps;

pub(crate) use answer::{Beside, record_drained};

use crate::event::{Event, Name};
use crate::names::{self, Verb};
use crate::scan::{Kind, Node, Tape, Token};
use steps::{StepKind, step_kind};
use tribunal_history::advice::Phrase;
use tribunal_history::history::{Datum, Function, HistoryBuilder, KeyId, Micro, Value};

/// An operation as written in the input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Words<'a> {
    /// Its members.
    pub(crate) event: &'a Event<'a>,
    /// The function that it names.
    pub(crate) verb: Verb,
    /// Its value, taken apart.
    pub(crate) parts: Parts,
    /// The data type, where it is known.
    pub(crate) spec: Option<&'a str>,
}

/// A value, and the key that it may contain.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Parts {
    /// The key of a `[key value]`.
    pub(crate) key: Option<Node>,
    /// The value without it.
    pub(crate) value: Option<Node>,
    /// The old and the new value of a `[key old new]`.
    pub(crate) swap: Option<[Node; 2]>,
    /// The value is a list without its first item, which is the key: `[key element element …]`.
    pub(crate) rest: bool,
}

/// What is known about an operation, other than its micro-operations.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Spelled {
    /// Its function.
    pub(crate) function: Function,
    /// It takes a lock in shared mode.
    pub(crate) shared: bool,
    /// It leaves its key without a value or, for a cas, expects a key without a value.
    pub(crate) delete: bool,
    /// What it returned beside its argument, if that is known already.
    pub(crate) returned: Value,
    /// It takes everything out. The values that it took follow its one micro-operation.
    pub(crate) drains: bool,
}

impl Spelled {
    /// A function without anything special.
    #[inline]
    pub(crate) fn plain(function: Function) -> Self {
        Self { function, shared: false, delete: false, returned: Value::ABSENT, drains: false }
    }
}

/// What is wrong with an operation, and with which of its members.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Fault {
    pub(crate) member: Name,
    pub(crate) expected: String,
    pub(crate) help: Option<Phrase>,
}

impl Fault {
    fn new(member: Name, expected: impl Into<String>) -> Self {
        Self { member, expected: expected.into(), help: None }
    }

    fn help(mut self, help: impl Into<Phrase>) -> Self {
        self.help = Some(help.into());
        self
    }
}

/// True if a value is a list of micro-operations, as far as its first item shows.
pub(crate) fn is_steps(tape: &Tape, bytes: &[u8], value: Node) -> bool {
    tape.items(value).next().is_some_and(|step| is_one_step(tape, bytes, step))
}

fn is_one_step(tape: &Tape, bytes: &[u8], step: Node) -> bool {
    let mut parts = tape.items(step);
    let name = parts.next().and_then(|name| tape.text(bytes, name));
    name.is_some_and(|name| step_kind(name).is_some()) && (1..=2).contains(&parts.count())
}

/// Whether a list that begins with a micro-operation makes a transaction of this function. Jepsen calls those
/// `read` or `write` too. But an operation with a key of its own, or on a container, stores that list.
pub(crate) fn takes_steps(function: Function, has_key: bool, are_all_steps: impl FnOnce() -> bool) -> bool {
    match function {
        Function::Txn => true,
        Function::Enqueue | Function::Dequeue | Function::Push | Function::Pop | Function::Poll => false,
        Function::Cas => !has_key && are_all_steps(),
        _ => !has_key,
    }
}

/// Whether a name is that of a micro-operation.
pub(crate) fn is_step(name: &str) -> bool {
    step_kind(name.as_bytes()).is_some()
}

/// Whether it is that of one that names a key, and not a condition.
pub(crate) fn is_step_on_key(name: &str) -> bool {
    step_kind(name.as_bytes()).is_some_and(|kind| !matches!(kind, StepKind::Scan | StepKind::Count))
}

/// Whether it is that of one that changes nothing.
pub(crate) fn is_reading_step(name: &str) -> bool {
    step_kind(name.as_bytes()).is_some_and(StepKind::only_reads)
}

impl Words<'_> {
    /// Expands the operation into `micros`. `is_call` means that its results are not known yet, whatever the line says.
    pub(crate) fn spell(
        &self,
        is_call: bool,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
    ) -> Result<Spelled, Fault> {
        self.spell_on(None, is_call, builder, micros)
    }

    /// As [`spell`](Self::spell). For a response, `called` is the function and the key of its invocation.
    fn spell_on(
        &self,
        called: Option<(Function, Option<KeyId>)>,
        is_call: bool,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
    ) -> Result<Spelled, Fault> {
        micros.clear();
        let (event, function) = (self.event, self.verb.function());
        let mut spelled = Spelled { delete: self.verb == Verb::Delete, ..Spelled::plain(function) };
        let value = self.value(function, is_call)?;
        // Such an insert is a transaction too, but its events have no steps.
        if let Some(value) = value.filter(|&value| self.is_exclusive(value)) {
            spelled.function = Function::Txn;
            self.exclusive(value, is_call, builder, micros)?;
            return Ok(spelled);
        }
        if called.map_or_else(|| self.is_transaction(value), |(function, _)| function == Function::Txn) {
            spelled.function = Function::Txn;
            self.steps(value, is_call, builder, micros)?;
            return Ok(spelled);
        }
        if function.is_sync() {
            let lock = self.lock(builder)?;
            let lock = builder.lock(lock);
            micros.push(Micro::sync(function, lock));
            if let Some(permits) = self.permits()? {
                let permits = builder.int(permits);
                micros.push(Micro::sync_with(function, lock, permits));
            }
            spelled.shared = self.is_shared()?;
            if !is_call {
                spelled.returned = self.fence(builder).unwrap_or(Value::ABSENT);
            }
            return Ok(spelled);
        }
        for member in [Name::Lock, Name::Mode] {
            if event.field(member).is_some() {
                return Err(Fault::new(member, format!("no lock with {function}")));
            }
        }
        let key = self.key(called.and_then(|(_, key)| key), builder);
        match (function, value) {
            _ if self.verb == Verb::Drain => {
                spelled.drains = true;
                let is_open = is_call || value.is_none();
                micros.push(Micro::new(function, key, if is_open { Value::ABSENT } else { Value::NULL }));
                if !is_call {
                    let drained = self.drained(value)?;
                    let taken = |node| Micro::new(function, key, self.intern(node, builder));
                    micros.extend(drained.into_iter().map(taken));
                }
            }
            (Function::Cas, Some(value)) if self.verb == Verb::PutIfAbsent => {
                micros.push(Micro::new(Function::Read, key, Value::NULL));
                let value = self.intern(value, builder);
                micros.push(Micro::new(Function::Write, key, value));
                spelled.delete = true;
            }
            (Function::Cas, _) => {
                let [old, new] = self.swap(value)?.map(|node| self.intern(node, builder));
                micros.push(Micro::new(Function::Read, key, old));
                micros.push(Micro::new(Function::Write, key, new));
                return Ok(spelled);
            }
            _ if spelled.delete => micros.push(Micro::new(function, key, Value::NULL)),
            _ if function.returns_value() => {
                let value =
                    value.filter(|_| !is_call).map_or(Value::ABSENT, |value| self.intern(value, builder));
                micros.push(Micro::new(function, key, value));
            }
            (Function::Inc, value) => {
                let amount = self.amount(value, builder)?;
                micros.push(Micro::new(function, key, amount));
                let is_sum = |result: &Node| {
                    !is_call && !matches!(event.tape().token(*result), Token::Bool(_) | Token::Nil)
                };
                if let Some(result) = self.event.node(Name::Result).filter(is_sum) {
                    spelled.returned = self.sum(result, amount, builder)?;
                }
            }
            (Function::Echo, Some(value)) => {
                let sent = self.intern(value, builder);
                micros.push(Micro::new(function, key, sent));
                if let Some(result) = self.event.node(Name::Result).filter(|_| !is_call) {
                    spelled.returned = self.echoed(result, sent, builder);
                }
            }
            (Function::Transfer, Some(value)) => {
                let mut transfer = event.tape().datum(event.bytes, value);
                if let Datum::Map(fields) = &mut transfer {
                    fields
                        .iter_mut()
                        .filter(|field| field.0.contains('/'))
                        .for_each(|field| field.0 = names::local(&field.0).into());
                    transfer = Datum::map(std::mem::take(fields));
                }
                micros.push(Micro::new(function, key, builder.datum(&transfer)));
            }
            (_, Some(value)) => {
                let value = self.intern(value, builder);
                micros.push(Micro::new(function, key, value));
            }
            (_, None) => return Err(Fault::new(Name::Value, format!("the value of the {function}"))),
        }
        Ok(spelled)
    }

    fn is_transaction(&self, value: Option<Node>) -> bool {
        let (function, tape, bytes) = (self.verb.function(), self.event.tape(), self.event.bytes);
        let Some(steps) = value.filter(|&value| is_steps(tape, bytes, value)) else {
            return function == Function::Txn;
        };
        let has_key = self.event.node(Name::Key).is_some_and(|key| tape.token(key) != Token::Nil);
        takes_steps(function, has_key, || tape.items(steps).all(|step| is_one_step(tape, bytes, step)))
    }

    /// The relevant value. For an operation that returns a value, this is its recorded result.
    fn value(&self, function: Function, is_call: bool) -> Result<Option<Node>, Fault> {
        let (event, value) = (self.event, self.parts.value);
        let Some(result) = event.node(Name::Result).filter(|_| !is_call) else { return Ok(value) };
        let is_nothing = |node: Node| event.tape().token(node) == Token::Nil;
        let datum = |node: Node| event.tape().datum(event.bytes, node);
        match function {
            _ if function.returns_value() => match value.filter(|&value| !is_nothing(value)) {
                Some(value) if datum(value) != datum(result) => Err(Fault::new(
                    Name::Result,
                    format!("one result of the {function}, but its value and its result differ"),
                )),
                _ => Ok(Some(result)),
            },
            Function::Txn if matches!(event.tape().token(result), Token::List(..)) => {
                // The result replaces the request, so a write that it leaves out or changes would be lost.
                let count = |steps| event.tape().items(steps).count();
                match value.filter(|&value| is_steps(event.tape(), event.bytes, value)) {
                    Some(request)
                        if count(result) < count(request) || self.changes_write(request, result) =>
                    {
                        Err(Fault::new(
                            Name::Result,
                            "all steps of the txn, including its writes as they were requested",
                        ))
                    }
                    _ => Ok(Some(result)),
                }
            }
            _ => Ok(value),
        }
    }

    /// Whether it inserts `[key [id nil]]` or `[key [nil id]]`, perhaps without the key. This is an insert into one of two
    /// tables, and only one of the inserts may succeed.
    fn is_exclusive(&self, value: Node) -> bool {
        if self.verb != Verb::Is(Function::Insert) || self.spec == Some("priority-queue") {
            return false;
        }

        let tape = self.event.tape();
        let pair = |node: Node| {
            let mut items = tape.items(node);
            let is_list = matches!(tape.token(node), Token::List(..));
            match (items.next(), items.next(), items.next()) {
                (Some(first), Some(second), None) if is_list => Some([first, second]),
                _ => None,
            }
        };
        let tables = match self.parts.key {
            Some(_) => pair(value),
            None => pair(value).and_then(|[_, tables]| pair(tables)),
        };
        tables.is_some_and(|tables| tables.iter().filter(|&&id| tape.token(id) == Token::Nil).count() == 1)
    }

    /// The key that the operation works on.
    fn key(&self, called: Option<KeyId>, builder: &mut HistoryBuilder) -> KeyId {
        match (self.parts.key.or_else(|| self.event.node(Name::Key)), called) {
            (None, Some(called)) => called,
            (node, _) => {
                let name = node.map_or(Value::NULL, |node| self.name(node, builder));
                builder.key(name)
            }
        }
    }

    /// The old and the new value of a cas.
    fn swap(&self, value: Option<Node>) -> Result<[Node; 2], Fault> {
        let (event, tape) = (self.event, self.event.tape());
        if let Some(swap) = self.parts.swap {
            return Ok(swap);
        }
        if let Some(old) = event.node(Name::Old)
            && let Some(new) = event.node(Name::New).or(value)
        {
            return Ok([old, new]);
        }
        value
            .and_then(|value| tape.pair(value))
            .ok_or_else(|| Fault::new(Name::Value, "the old and the new value of the cas, [old new]"))
    }

    /// What an increment adds.
    fn amount(&self, value: Option<Node>, builder: &mut HistoryBuilder) -> Result<Value, Fault> {
        let less = self.verb == Verb::Decrement;
        match value.map(|value| (value, self.event.tape().token(value))) {
            None | Some((_, Token::Nil)) => Ok(builder.int(if less { -1 } else { 1 })),
            Some((_, Token::Int(amount))) if less && amount != i64::MIN => Ok(builder.int(-amount)),
            Some(_) if less => Err(Fault::new(Name::Value, "the amount to take away, an integer")),
            Some((value, _)) => Ok(self.intern(value, builder)),
        }
    }

    /// A key or a lock.
    fn name(&self, node: Node, builder: &mut HistoryBuilder) -> Value {
        self.event.tape().intern_name(self.event.bytes, node, builder)
    }

    fn intern(&self, node: Node, builder: &mut HistoryBuilder) -> Value {
        if self.parts.rest && self.parts.value == Some(node) {
            let tape = self.event.tape();
            let elements = tape.items(node).skip(1).map(|item| tape.datum(self.event.bytes, item));
            return builder.datum(&Datum::List(elements.collect()));
        }
        self.event.tape().intern(self.event.bytes, node, builder)
    }
}

/// Whether a value is a list of three: `[key old new]`.
pub(crate) fn triple(tape: &Tape, node: Node) -> Option<[Node; 3]> {
    let Token::List(Kind::List | Kind::Tuple, _) = tape.token(node) else { return None };
    let mut items = tape.items(node);
    match (items.next(), items.next(), items.next(), items.next()) {
        (Some(key), Some(old), Some(new), None) => Some([key, old, new]),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
