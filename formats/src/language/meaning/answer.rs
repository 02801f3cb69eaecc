//! Reads an answer and checks it against its call.

use super::{Fault, Spelled, Words};
use crate::event::Name;
use crate::names::{self, Verb};
use crate::scan::{Node, Token};
use tribunal_history::history::{Datum, Function, HistoryBuilder, Micro, OpId, Value};

/// Records the values that a drain took. They follow the one result of its call.
#[inline]
pub(crate) fn record_drained(
    op: OpId,
    verb: Verb,
    values: &mut Vec<Option<Value>>,
    builder: &mut HistoryBuilder,
) {
    if verb == Verb::Drain && !values.is_empty() {
        builder.set_drained(op, values.drain(1..).flatten().collect());
    }
}

/// What an answer says beside the results of its call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Beside {
    /// Nothing.
    Nothing,
    /// This: a sum, a fence.
    Returned(Value),
    /// The amount of the increment again, or the sum.
    Amount(Value),
    /// The sum.
    Sum(Value),
    /// Something that no data type checks.
    Unjudged,
    /// A value that may be a result.
    Unexplained,
}

impl Beside {
    /// Records it in the history.
    pub(crate) fn record(self, op: OpId, builder: &mut HistoryBuilder) {
        match self {
            Self::Returned(value) => builder.set_returned(op, value),
            Self::Amount(answer) => builder.set_amount_answered(op, answer),
            Self::Sum(sum) => builder.set_sum(op, sum),
            Self::Nothing | Self::Unjudged | Self::Unexplained => {}
        }
    }
}

impl Spelled {
    /// The micro-operations of the operation itself.
    #[inline]
    pub(crate) fn own(self, micros: &[Micro]) -> &[Micro] {
        if self.drains { &micros[..1] } else { micros }
    }

    /// Records in the history what an operation says in addition to its own micro-operations.
    #[inline]
    pub(crate) fn record(self, op: OpId, micros: &[Micro], builder: &mut HistoryBuilder) {
        if self.drains {
            builder.set_drained(op, micros.iter().skip(1).map(|micro| micro.value).collect());
        }
        if self.delete {
            builder.set_delete(op);
        }
        if self.returned.is_known() {
            builder.set_returned(op, self.returned);
        }
    }
}

impl Words<'_> {
    /// Checks an `ok` answer against its call, and reads the results into `values`. An entry is `None` if the call's value stays.
    /// The values that a drain took follow the one result of its call.
    ///
    /// An answer repeats the arguments of its call, or leaves them out.
    pub(crate) fn answer(
        &self,
        call: OpId,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
        values: &mut Vec<Option<Value>>,
    ) -> Result<Beside, Fault> {
        values.clear();
        let (tape, function) = (self.event.tape(), builder.function(call));
        let is_nothing = |node: Option<Node>| node.is_none_or(|node| tape.token(node) == Token::Nil);
        let result = self.event.node(Name::Result);
        let returns = function.returns_value();
        if self.verb == Verb::Drain {
            let drained = self.drained(result.or(self.parts.value))?;
            values.push(Some(Value::NULL));
            values.extend(drained.into_iter().map(|value| Some(self.intern(value, builder))));
            return Ok(Beside::Nothing);
        }
        if function == Function::Acquire
            && let Some(fence) = self.fence(builder)
        {
            return Ok(Beside::Returned(fence));
        }
        if function == Function::Inc
            && let Some(answer) =
                result.or(self.parts.value).filter(|&answer| tape.token(answer) != Token::Nil)
        {
            return self.counted(answer, result.is_some(), call, builder);
        }
        if function == Function::Echo {
            let answer = result.or(self.parts.value.filter(|&answer| tape.token(answer) != Token::Nil));
            let sent = builder.micro(call, 0).value;
            return Ok(
                answer.map_or(Beside::Nothing, |answer| Beside::Returned(self.echoed(answer, sent, builder)))
            );
        }
        if self.parts.value.is_none() && self.parts.swap.is_none() && result.is_none() {
            if returns {
                values.push(Some(Value::ABSENT));
            }
            return Ok(Beside::Nothing);
        }
        let has_steps = function == Function::Txn
            && result.is_some_and(|steps| matches!(tape.token(steps), Token::List(..)));
        let nothing = is_nothing(self.parts.value) && self.parts.swap.is_none() && !has_steps;
        let is_bit = |value| matches!(tape.token(value), Token::Bool(_));
        if function.is_sync() && self.parts.value.is_some_and(is_bit) {
            return Ok(Beside::Unexplained);
        }
        if function.is_sync() {
            let called = builder.micro(call, 0);
            let lock = match self.parts.key {
                Some(key) => Some(self.name(key, builder)),
                None if nothing => None,
                None => Some(self.intern(self.parts.value.unwrap_or_default(), builder)),
            };
            let same = lock.is_none_or(|lock| {
                builder.find_lock(lock).is_some_and(|lock| Micro::sync(function, lock) == called)
            });
            return match same {
                true => Ok(Beside::Nothing),
                false if self.parts.key.is_none() => Ok(Beside::Unjudged),
                false => Err(self.differs(function, builder, call)),
            };
        }
        if nothing
            && !returns
            && (self.parts.key.is_none() || function == Function::Cas || function == Function::Txn)
        {
            return Ok(Beside::Nothing);
        }
        if matches!(self.verb, Verb::Delete | Verb::PutIfAbsent) {
            let said = self.parts.value.map(|value| self.intern(value, builder));
            let is_repeated = nothing || said == builder.micros(call).last().map(|micro| micro.value);
            return Ok(if is_repeated { Beside::Nothing } else { Beside::Unexplained });
        }
        let count = builder.micro_count(call);
        let key = (count > 0).then(|| builder.micro(call, 0).key()).flatten();
        self.spell_on(Some((function, key)), false, builder, micros)?;
        if micros.len() != count {
            return Err(self.differs(function, builder, call));
        }
        for (i, &said) in micros.iter().enumerate() {
            let mut called = builder.micro(call, i);
            let is_result = said.function.returns_value() && function != Function::Cas;
            if is_result || nothing {
                called.value = said.value;
            }
            if called != said {
                let other_key = called.key() != said.key() && self.event.field(Name::Key).is_some();
                let fault = if other_key {
                    let expected = format!("the key of the {function} that was called");
                    Fault::new(Name::Key, expected)
                        .help("an answer repeats the key of its call, or leaves it out")
                } else {
                    self.differs(function, builder, call)
                };
                return Err(fault);
            }
            values.push(is_result.then_some(said.value));
        }
        Ok(Beside::Nothing)
    }

    /// The answer of an increment: the sum, if that is certain.
    fn counted(
        &self,
        answer: Node,
        is_result: bool,
        call: OpId,
        builder: &mut HistoryBuilder,
    ) -> Result<Beside, Fault> {
        if matches!(self.event.tape().token(answer), Token::Bool(_)) {
            return Ok(if is_result { Beside::Nothing } else { Beside::Unexplained });
        }
        let amount = builder.micro(call, 0).value;
        let answered = self.sum(answer, amount, builder)?;
        // An answer to a decrement repeats the amount without its sign.
        let repeats = self.verb != Verb::FetchAdd && !is_result && {
            let less = self.verb == Verb::Decrement;
            let amount =
                if less { amount.as_small_int().map(i64::wrapping_neg) } else { amount.as_small_int() };
            answered.as_small_int().is_some() && answered.as_small_int() == amount
        };
        Ok(match repeats {
            true => Beside::Amount(answered),
            false if is_result => Beside::Returned(answered),
            false => Beside::Sum(answered),
        })
    }

    #[cold]
    fn differs(&self, function: Function, builder: &HistoryBuilder, call: OpId) -> Fault {
        let key = if self.parts.key.is_some() { ", and the key" } else { "" };
        let called =
            (0..builder.micro_count(call)).map(|i| builder.values().display(builder.micro(call, i).value));
        let called = called.collect::<Vec<_>>().join(", ");
        let expected = format!("the arguments of the {function} that was called{key} (`{called}`)");
        Fault::new(Name::Value, expected)
            .help("an answer repeats the arguments of its call, or leaves them out")
    }

    /// The reply to an echo. Maelstrom records the whole body of the response: `{:type "echo_ok", :echo "hello"}`.
    pub(super) fn echoed(&self, answer: Node, sent: Value, builder: &mut HistoryBuilder) -> Value {
        let came_back = self.intern(answer, builder);
        let Datum::Map(members) = self.event.tape().datum(self.event.bytes, answer) else { return came_back };
        let member = |name: &str| names::field(&members, name);
        let is_response = came_back != sent && member("type") == Some(&Datum::text("echo_ok"));
        if is_response { builder.datum(member("echo").unwrap_or(&Datum::Null)) } else { came_back }
    }

    /// What a drain took.
    pub(super) fn drained(&self, value: Option<Node>) -> Result<Vec<Node>, Fault> {
        let tape = self.event.tape();
        match value.map(|value| (value, tape.token(value))) {
            None | Some((_, Token::Nil)) => Ok(Vec::new()),
            Some((value, Token::List(..))) => Ok(tape.items(value).collect()),
            Some(_) => Err(Fault::new(Name::Value, "what the drain took out, a list")),
        }
    }

    /// The sum that an increment left, from what it answered.
    pub(super) fn sum(
        &self,
        answer: Node,
        amount: Value,
        builder: &mut HistoryBuilder,
    ) -> Result<Value, Fault> {
        let answer = self.intern(answer, builder);
        if self.verb != Verb::FetchAdd || !answer.is_known() {
            return Ok(answer);
        }
        let sum = || answer.as_small_int()?.checked_add(amount.as_small_int()?);
        sum()
            .map(|sum| builder.int(sum))
            .ok_or_else(|| Fault::new(Name::Value, "the sum before it, an integer"))
    }
}
