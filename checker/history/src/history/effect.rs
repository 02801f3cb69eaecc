//! What an operation did to a register, as far as its record shows.

use super::{Function, History, OpId, Outcome, Value};

/// The value that an operation found in a register, and the value that it left there.
///
/// | operation | outcome | answer | `found` | `left` | |
/// | --- | --- | --- | --- | --- | --- |
/// | read | `ok` | `v` | `v` | | |
/// | read | `ok` | not recorded | | | tells nothing |
/// | read | `info` | | | | tells nothing |
/// | write of `v` | `ok` | | | `v` | |
/// | write of `v` | `info` | | | `v` | if it happened |
/// | cas from `a` to `b` | `ok` | true, or not recorded | `a` | `b` | |
/// | cas from `a` to `b` | `ok` | false | | | [`mismatched`](Self::mismatched): found anything but `a` |
/// | cas from `a` to `b` | `info` | any | `a` | `b` | if it happened |
/// | any | `fail` | | | | did not happen |
///
/// Operations on other data types have no such effect.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Effect {
    /// The value that it found and reports.
    pub found: Option<Value>,
    /// The value that it left.
    pub left: Option<Value>,
    /// It is a cas that is known to have found a value other than the expected one.
    pub mismatched: bool,
    /// It is known to have happened.
    pub certain: bool,
}

#[doc(hidden)]
impl History {
    /// Whether an operation is known to have changed nothing: it only reads, or it answered that there was nothing to do.
    pub fn changed_nothing(&self, op: OpId) -> bool {
        let answered = self.outcome(op) == Outcome::Ok;
        match self.function(op) {
            Function::Read | Function::Contains | Function::Keys | Function::Echo | Function::Sync => true,
            Function::Cas
            | Function::Add
            | Function::Remove
            | Function::Acquire
            | Function::Release
            | Function::Enqueue => answered && self.answer(op) == Some(false),
            Function::Dequeue | Function::Pop | Function::Poll => {
                answered && self.micro(op).value == Value::NULL
            }
            Function::Txn => self.micros(op).all(|micro| micro.function == Function::Read),
            Function::Call => self.was_refused(op) || self.is_custom_read(op),
            _ => false,
        }
    }

    /// What an operation did to a register.
    #[inline]
    #[must_use]
    pub fn effect(&self, op: OpId) -> Effect {
        let (function, outcome) = (self.function(op), self.outcome(op));
        let certain = outcome == Outcome::Ok;
        let nothing = Effect { certain, ..Effect::default() };
        match function {
            _ if outcome == Outcome::Fail => nothing,
            Function::Read if certain => {
                Effect { found: Some(self.micro(op).value).filter(|value| value.is_known()), ..nothing }
            }
            Function::Write => Effect { left: Some(self.micro(op).value), ..nothing },
            Function::Cas if certain && self.answer(op) == Some(false) => {
                Effect { mismatched: true, ..nothing }
            }
            Function::Cas => {
                let mut values = self.micros(op).map(|micro| micro.value);
                Effect { found: values.next(), left: values.next(), ..nothing }
            }
            _ => nothing,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn effects_are_those_of_the_table() {
        let history = history("P: R(x)1 W(x)2 C(x)1>2 C(x)1!2\nQ: R(x)1?\nR: W(x)2?\nS: C(x)1>2?");
        let value = |int| Value::small_int(int);
        let effects: Vec<_> = history
            .ops()
            .map(|op| history.effect(op))
            .map(|effect| (effect.found, effect.left, effect.mismatched, effect.certain))
            .collect();
        assert_eq!(
            effects,
            [
                (value(1), None, false, true),
                (None, value(2), false, true),
                (value(1), value(2), false, true),
                (None, None, true, true),
                (None, None, false, false),
                (None, value(2), false, false),
                (value(1), value(2), false, false),
            ]
        );
    }
}
