//! Reading a data type's operations out of a history.

use super::SpecKind;
use crate::advice::{Message, Setting, say};
use crate::history::mention::after_line;
use crate::history::{Datum, Function, History, KeyId, LockId, OpId, Outcome, Value};
use std::cell::OnceCell;
use std::sync::Arc;
use thiserror::Error;

/// What an operation works on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Object {
    /// A key.
    Key(KeyId),
    /// A lock, for the mutex and semaphore types.
    Lock(LockId),
    /// Every key at once, for types whose operations may touch several.
    Whole,
}

impl Object {
    /// The initial value that the history gives the object: the key's own, or the header's for everything.
    #[must_use]
    pub fn initial(self, history: &History) -> Value {
        match self {
            Self::Key(key) => history.initial(key),
            Self::Lock(_) | Self::Whole => history.default_initial(),
        }
    }
}

/// A history that does not fit a specification.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("{}{}", at(self.line()), self.message())]
pub enum SpecError {
    /// A function that the data type does not have.
    UnknownFunction {
        /// The operation.
        op: OpId,
        /// Its line, or 0.
        line: u64,
        /// What it does.
        function: Function,
        /// The data type.
        spec: SpecKind,
        /// The functions that the type has.
        known: String,
    },
    /// An argument or a result of the wrong shape.
    BadValue {
        /// The operation.
        op: OpId,
        /// Its line, or 0.
        line: u64,
        /// What it does.
        function: Function,
        /// The recorded value.
        found: String,
        /// What a value must be.
        expected: &'static str,
    },
    /// An initial value of the wrong shape.
    BadInitial {
        /// The data type.
        spec: SpecKind,
        /// The recorded value.
        found: String,
        /// What it must be.
        expected: &'static str,
    },
    /// The functions of the history belong to different data types.
    Ambiguous {
        /// The functions that occur.
        functions: String,
    },
    /// The functions belong to different data types, but would belong to one if one of them had another name.
    Misnamed {
        /// The functions that occur.
        functions: String,
        /// The one that does not fit.
        found: Function,
        /// The data type that it belongs to.
        of: SpecKind,
        /// The data type that the others belong to.
        spec: SpecKind,
        /// The equivalent function in that data type.
        instead: Function,
    },
    /// Calls wait for each other, and nothing says when they were made.
    NoTimes {
        /// The data type.
        spec: SpecKind,
    },
    /// The calls are of a type that nothing defines.
    Undefined,
    /// Reads find maps, and nothing is ever written.
    Unwritten {
        /// The first such read.
        op: OpId,
        /// Its line, or 0.
        line: u64,
    },
    /// The header names a type that is none of the built-in ones.
    UnknownSpec {
        /// The name in the header.
        name: String,
        /// The names of the built-in types.
        known: String,
    },
}

impl SpecError {
    /// The line of its operation, or 0.
    pub fn line(&self) -> u64 {
        match *self {
            Self::UnknownFunction { line, .. }
            | Self::BadValue { line, .. }
            | Self::Unwritten { line, .. } => line,
            _ => 0,
        }
    }

    /// What it says after its line.
    pub fn message(&self) -> Message {
        let name_it = say("name the type with ") + Setting::SPEC;

        match self {
            Self::UnknownFunction { op, function, spec, known, .. } => Message::new(format!(
                "{} is `{function}`, which {} does not have (it has {known})",
                after_line(*op, self.line()),
                spec.with_article()
            ))
            .help(say("name another type with ") + Setting::SPEC),
            Self::BadValue { op, function, found, expected, .. } => {
                let operation = after_line(*op, self.line());
                Message::new(format!("{operation} (`{function}`): found {found}, expected {expected}"))
            }
            Self::BadInitial { spec, found, expected } => {
                let spec = spec.with_article();
                Message::new(format!("the initial value is {found}, but {spec} starts with {expected}"))
                    .help(say("set \"initial\" in the header or ") + Setting::INITIAL)
            }
            Self::Ambiguous { functions } => {
                let has_all = |kind: &&SpecKind| {
                    let has = |name| {
                        kind.definition().is_some_and(|of| of.calls().any(|call| call.is_called(name)))
                    };
                    functions.split(", ").all(has)
                };
                let naming = match SpecKind::NAMED.iter().find(has_all) {
                    Some(&kind) => {
                        say(format!("if it is {}, pass ", kind.with_article())) + Setting::spec(kind)
                    }
                    None => say("name it with ") + Setting::SPEC,
                };
                Message::new(format!("the functions of the history ({functions}) belong to no one data type"))
                    .help(naming)
                    .or(say("say what they do: ") + Setting::SPEC_DRAFT)
            }
            Self::Misnamed { functions, found, of, spec, instead } => Message::new(format!(
                "the functions of the history ({functions}) belong to no one data type: `{found}` is one of \
                 a {of}"
            ))
            .help(format!("if it is a {spec}, record it as `{instead}`"))
            .or(name_it),
            Self::NoTimes { spec } => Message::new(format!(
                "the calls of {} wait for each other: record their \"start\" and \"end\"",
                spec.with_article()
            )),
            Self::Undefined => Message::new("the calls of this history are of a type of its own")
                .help(say("give the definition, ") + Setting::SPEC_FILE),
            Self::Unwritten { op, .. } => Message::new(format!(
                "{} reads a map, but nothing in the history writes, so its data type is unclear",
                after_line(*op, self.line())
            ))
            .help(name_it)
            .or("record what changes it (balances that are read together are a txn: \
                 [[\"r\",ACCOUNT,BALANCE],…])"),
            Self::UnknownSpec { name, known } => {
                Message::new(format!("the header names the data type `{name}`, which is not one of {known}"))
                    .help("correct it")
                    .or(name_it)
            }
        }
    }
}

fn at(line: u64) -> String {
    if line == 0 { String::new() } else { format!("line {line}: ") }
}

/// A history being decoded, with the facts found so far about the whole of it. Use one for all objects of a history, or one for
/// each thread.
#[derive(Clone, Debug)]
pub struct Decoder<'a> {
    history: &'a History,
    /// Whether its append-lists are strings, where their initial values do not say; see [`super::AppendList`].
    pub(super) strings: OnceCell<bool>,
}

/// An element of a recorded list: elements are equal iff their JSON values are.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Element {
    /// A value that also occurs by itself in the history, so an operation may have added it.
    Value(Value),
    /// A value that occurs only inside lists, by its interned form.
    Extra(Arc<[u8]>),
}

impl Element {
    /// The element of that value.
    #[must_use]
    pub fn new(history: &History, datum: &Datum) -> Self {
        history.values().find(datum).map_or_else(
            || {
                let mut bytes = Vec::new();
                datum.encode(&mut bytes);
                Self::Extra(bytes.into())
            },
            Self::Value,
        )
    }
}

impl<'a> Decoder<'a> {
    /// Starts to decode.
    #[must_use]
    pub fn new(history: &'a History) -> Self {
        Self { history, strings: OnceCell::new() }
    }

    /// Starts to decode a part of a stream, after an earlier part has shown whether its append-lists are strings.
    pub fn knowing(history: &'a History, strings: Option<bool>) -> Self {
        Self { history, strings: strings.map_or_else(OnceCell::new, OnceCell::from) }
    }

    /// Whether append-lists are strings, if that was asked.
    pub fn strings(&self) -> Option<bool> {
        self.strings.get().copied()
    }

    /// The history.
    #[must_use]
    pub fn history(&self) -> &'a History {
        self.history
    }

    /// The elements of the list that was recorded as `value`; `null` is an empty list.
    ///
    /// # Errors
    /// If the value is neither a list nor null.
    pub fn elements(&self, op: OpId, value: Value) -> Result<Vec<Element>, SpecError> {
        match self.history.values().get(value) {
            Some(Datum::Null) => Ok(Vec::new()),
            Some(Datum::List(items)) => {
                Ok(items.iter().map(|item| Element::new(self.history, item)).collect())
            }
            _ => Err(self.bad_value(op, value, "a list, or null for an empty one")),
        }
    }

    /// The first micro-operation's value, `None` where it was not recorded or the operation is `info`: what an `info`
    /// operation answered is unknown.
    #[must_use]
    pub fn result(&self, op: OpId) -> Option<Value> {
        let value = self.history.micro(op).value;
        (value.is_known() && self.history.outcome(op) == Outcome::Ok).then_some(value)
    }

    /// The first micro-operation's value as an argument.
    ///
    /// # Errors
    /// If it was not recorded.
    pub fn argument(&self, op: OpId) -> Result<Value, SpecError> {
        let value = self.history.micro(op).value;
        if value.is_known() { Ok(value) } else { Err(self.bad_value(op, value, "a value: the argument")) }
    }

    /// The recorded yes or no of an operation that is known to have taken effect.
    #[must_use]
    pub fn answer(&self, op: OpId) -> Option<bool> {
        (self.history.outcome(op) == Outcome::Ok).then(|| self.history.answer(op)).flatten()
    }

    /// The value that an operation puts into a queue, stack or priority queue.
    ///
    /// # Errors
    /// If it was not recorded, or is null. A removal that returns null means that the container was empty.
    pub fn item(&self, op: OpId) -> Result<Value, SpecError> {
        match self.argument(op)? {
            Value::NULL => {
                Err(self.bad_value(op, Value::NULL, "a value other than null, which stands for \"empty\""))
            }
            value => Ok(value),
        }
    }

    /// What an operation took out of a queue, stack or priority queue: `None` = unknown, `Some(None)` = it was empty.
    #[must_use]
    pub fn taken(&self, op: OpId) -> Option<Option<Value>> {
        self.result(op).map(|value| (value != Value::NULL).then_some(value))
    }

    /// Succeeds if an acquire or release may have happened.
    ///
    /// # Errors
    /// If it was answered "no". An attempt that took no effect has failed, and must be recorded as failed.
    pub fn not_refused(&self, op: OpId) -> Result<(), SpecError> {
        match self.answer(op) {
            Some(false) => {
                Err(self.bad_value(op, Value::FALSE, "no \"ok\":false; record it as \"outcome\":\"fail\""))
            }
            _ => Ok(()),
        }
    }

    /// The error for a function that the type does not have.
    #[must_use]
    pub fn unknown_function(&self, op: OpId, spec: SpecKind, known: &[Function]) -> SpecError {
        SpecError::UnknownFunction {
            op,
            line: self.history.line(op),
            function: self.history.function(op),
            spec,
            known: known.iter().map(|function| function.name()).collect::<Vec<_>>().join(", "),
        }
    }

    /// The error for an argument or result of the wrong shape.
    #[must_use]
    pub fn bad_value(&self, op: OpId, value: Value, expected: &'static str) -> SpecError {
        SpecError::BadValue {
            op,
            line: self.history.line(op),
            function: self.history.function(op),
            found: if value.is_known() { self.history.values().display(value) } else { "no value".into() },
            expected,
        }
    }
}

/// The error for an initial value of the wrong shape.
pub(super) fn bad_initial(
    history: &History,
    spec: SpecKind,
    value: Value,
    expected: &'static str,
) -> SpecError {
    SpecError::BadInitial { spec, found: history.values().display(value), expected }
}

/// The values that a queue or stack holds at first: a list, or null for none.
///
/// Values of the list that no operation names cannot be told apart, because a result names its value. So all of them are
/// [`Value::ABSENT`].
pub(super) fn initial_items(
    history: &History,
    object: Object,
    spec: SpecKind,
) -> Result<Vec<Value>, SpecError> {
    let value = object.initial(history);
    let expected = "null (nothing) or a list of values other than null";
    items_of(history, value).ok_or_else(|| bad_initial(history, spec, value, expected))
}

/// Like `initial_items`, for a given value. `None` if it does not stand for such values.
pub(super) fn items_of(history: &History, value: Value) -> Option<Vec<Value>> {
    match history.values().get(value) {
        Some(Datum::Null) => Some(Vec::new()),
        Some(Datum::List(items)) if !items.contains(&Datum::Null) => {
            Some(items.iter().map(|item| history.values().find(item).unwrap_or(Value::ABSENT)).collect())
        }
        _ => None,
    }
}
