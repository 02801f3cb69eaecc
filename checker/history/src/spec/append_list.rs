//! Append-list: a string or a list, read whole, appended to, or replaced.
//!
//! # Semantics
//! `append` adds its value after the content, `put` replaces the content, and `read` (or `get`) returns all of it. This covers
//! the key-value maps of porcupine's and MIT 6.824's histories, where values are strings. It also covers the lists of Elle's
//! `append`, with each append as its own operation. An append to a string adds characters, so the pieces cannot be told apart
//! afterwards. An append to a list adds one element, which may be any value.
//!
//! # String or list
//! An object is a string if its initial value is a string, and a list if that is a list. If it is `null`, the first value that a
//! `put` or `read` of the history records decides for all such objects. Without such a value they are lists, and the choice does
//! not matter. In both cases they start empty. A `null` that is read or put is the empty content.
//!
//! # Unknown results
//! A read whose value was not recorded is legal everywhere.

mod machine;
mod sequence;

pub(super) use sequence::Content;
pub use sequence::{Piece, Sequence};

use super::decode::bad_initial;
use super::{
    Decoder, Element, Machine, Object, RecordedSpec, Row, SequentialSpec, SpecError, SpecKind, functions,
};
use crate::history::{Datum, Function, History, OpId, Outcome, Value};
use crate::limits::{Meter, Stop};
use machine::AppendListMachine;

/// Its functions.
pub(super) const ROWS: &[Row] = &[
    Row::new(Function::Append, "a text, or an element", "", "puts it behind the content"),
    Row::new(Function::Put, "a text, or a list", "", "replaces the content"),
    Row::new(Function::Read, "", "the whole content", "looks"),
];
pub(super) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(super) const EXAMPLE: &str = r#"{"process":1,"f":"append","key":"x","value":1,"start":10,"end":15}
{"process":2,"f":"append","key":"x","value":2,"start":20,"end":30}
{"process":3,"f":"read","key":"x","value":[1,2],"start":25,"end":35}
"#;

/// A string or list that starts with given content.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AppendList {
    /// What a read before everything else returns.
    pub initial: Sequence,
}

/// A function of a string or list.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum AppendListOp {
    /// Read all of it.
    Read,
    /// Append this. Illegal if the piece and the content have different types.
    Append(Piece),
    /// Replace it by this.
    Put(Sequence),
}

/// A result of a string's or list's function.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum AppendListRet {
    /// An append or put has happened.
    Done,
    /// A read has seen this.
    Content(Sequence),
}

impl SequentialSpec for AppendList {
    type State = Sequence;
    type Op = AppendListOp;
    type Ret = AppendListRet;

    fn initial(&self) -> Sequence {
        self.initial.clone()
    }

    fn step(
        &self,
        state: &Sequence,
        op: &AppendListOp,
        ret: Option<&AppendListRet>,
        next: &mut Vec<Sequence>,
    ) {
        let legal = match (op, ret) {
            (_, None) => true,
            (AppendListOp::Read, Some(AppendListRet::Content(seen))) => seen == state,
            (AppendListOp::Read, Some(_)) => false,
            (_, Some(ret)) => *ret == AppendListRet::Done,
        };
        if legal {
            next.extend(match op {
                AppendListOp::Read => Some(state.clone()),
                AppendListOp::Append(piece) => state.with(piece),
                AppendListOp::Put(content) => Some(content.clone()),
            });
        }
    }

    fn observes(&self, op: &AppendListOp, _: Option<&AppendListRet>) -> bool {
        *op == AppendListOp::Read
    }

    fn state_bytes(&self, state: &Sequence) -> usize {
        size_of::<Sequence>() + state.heap_bytes()
    }
}

impl RecordedSpec for AppendList {
    const KIND: SpecKind = SpecKind::AppendList;
    const FUNCTIONS: &'static [Function] = FUNCTIONS;

    fn of_object(history: &History, object: Object) -> Result<Self, SpecError> {
        let value = object.initial(history);
        let initial = [true, false].into_iter().find_map(|string| Sequence::of(history, value, string));
        let expected = "a string, a list, or null (empty)";
        Ok(Self { initial: initial.ok_or_else(|| bad_initial(history, Self::KIND, value, expected))? })
    }

    fn decode(
        decoder: &mut Decoder<'_>,
        op: OpId,
    ) -> Result<(AppendListOp, Option<AppendListRet>), SpecError> {
        let history = decoder.history();
        if !Self::FUNCTIONS.contains(&history.function(op)) {
            return Err(decoder.unknown_function(op, Self::KIND, Self::FUNCTIONS));
        }
        let string = is_string(decoder, op);
        let content = |value| {
            let expected = if string { "a string (or null: empty)" } else { "a list (or null: empty)" };
            Sequence::of(history, value, string).ok_or_else(|| decoder.bad_value(op, value, expected))
        };
        match history.function(op) {
            Function::Read => {
                let seen = decoder.result(op).map(content).transpose()?;
                Ok((AppendListOp::Read, seen.map(AppendListRet::Content)))
            }
            Function::Put => {
                Ok((AppendListOp::Put(content(decoder.argument(op)?)?), Some(AppendListRet::Done)))
            }
            _ => {
                let value = decoder.argument(op)?;
                let piece = match history.values().get(value) {
                    _ if !string => Piece::Element(Element::Value(value)),
                    Some(Datum::Text(text)) => Piece::Text(text.into()),
                    _ => return Err(decoder.bad_value(op, value, "a string: it is appended to one")),
                };
                Ok((AppendListOp::Append(piece), Some(AppendListRet::Done)))
            }
        }
    }

    /// Appended content stays at the front. A read of something else can never be legal again, unless a put follows.
    fn is_lost<'a>(
        &self,
        state: &Sequence,
        left: &mut dyn Iterator<Item = (&'a AppendListOp, Option<&'a AppendListRet>)>,
    ) -> bool {
        let mut is_lost = false;
        for (op, ret) in left {
            match (op, ret) {
                (AppendListOp::Put(_), _) => return false,
                (AppendListOp::Read, Some(AppendListRet::Content(seen))) => is_lost |= !state.begins(seen),
                _ => {}
            }
        }
        is_lost
    }

    fn machine<'a>(
        &'a self,
        actions: &'a [(Self::Op, Option<Self::Ret>)],
        meter: &'a Meter,
    ) -> Result<Box<dyn Machine + 'a>, Stop> {
        Ok(Box::new(AppendListMachine::new(self, actions, meter)?))
    }
}

/// Whether the object of an operation is a string.
pub(super) fn is_string(decoder: &Decoder<'_>, op: OpId) -> bool {
    let history = decoder.history();
    let initial = history.micro(op).key().map_or(Value::NULL, |key| history.initial(key));
    is_text(history, initial).unwrap_or_else(|| {
        *decoder.strings.get_or_init(|| {
            let recorded = |op: &OpId| {
                matches!(history.function(*op), Function::Put | Function::Read)
                    && history.outcome(*op) != Outcome::Fail
            };
            let decides = |op| is_text(history, history.micro(op).value);
            history.ops().filter(recorded).find_map(decides).unwrap_or(false)
        })
    })
}

/// Whether the operations recorded so far show if the append-lists of a history are strings.
pub fn content_is_known(history: &History) -> bool {
    let recorded = |op: &OpId| {
        matches!(history.function(*op), Function::Put | Function::Read)
            && history.outcome(*op) != Outcome::Fail
    };
    is_text(history, history.default_initial()).is_some()
        || history.ops().filter(recorded).any(|op| is_text(history, history.micro(op).value).is_some())
}

/// True for a text, false for a list.
fn is_text(history: &History, value: Value) -> Option<bool> {
    match history.values().get(value)? {
        Datum::Text(_) => Some(true),
        Datum::List(_) => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
