//! Keys that no operation changes.
//!
//! The operations on such a key do not tell whether it is a register, a counter, a set or a list, so the rest of the history
//! must. It matters because these types have several ways to write one state: `null` and 0 for a counter, the elements of a set
//! in any order, and `null`, `[]` and `""` for empty contents.

use crate::history::{Datum, Function, History, Value};
use crate::spec::SpecKind;
use rustc_hash::FxHashSet;
use std::borrow::Cow;

/// The data types beside registers that a history declares or uses.
#[derive(Clone, Copy, Default)]
pub(super) struct Types {
    pub counters: bool,
    pub sets: bool,
    pub lists: bool,
}

impl Types {
    /// These, and the one that the header names.
    pub(super) fn with_declared(self, history: &History) -> Self {
        let is = |spec: SpecKind| history.declared_spec() == Some(spec.name());
        Self {
            counters: self.counters || is(SpecKind::Counter),
            sets: self.sets || is(SpecKind::Set),
            lists: self.lists || is(SpecKind::AppendList),
        }
    }

    /// Whether a value is the initial state of a key, in one of the types.
    pub(super) fn is_initial(self, history: &History, initial: Value, read: Value) -> bool {
        let is_empty = |value: Value| match history.values().get(value) {
            Some(Datum::Null) => true,
            Some(Datum::List(items)) => items.is_empty(),
            Some(Datum::Text(text)) => self.lists && text.is_empty(),
            _ => false,
        };

        self.counters && initial == Value::NULL && read.as_small_int() == Some(0)
            || (self.sets || self.lists) && is_empty(initial) && is_empty(read)
            || self.sets && have_same_elements(history, initial, read)
    }
}

fn have_same_elements(history: &History, initial: Value, read: Value) -> bool {
    let (Some(Datum::List(initial)), Some(Datum::List(read))) =
        (history.values().get(initial), history.values().get(read))
    else {
        return false;
    };
    initial.len() == read.len() && initial.iter().collect::<FxHashSet<_>>() == read.iter().collect()
}

/// The history with the data type that it is checked as in its header, if only reads are left to tell that type.
pub fn declaring(history: &History, spec: SpecKind) -> Cow<'_, History> {
    let is_hidden = matches!(spec, SpecKind::Counter | SpecKind::Set)
        && history.declared_spec() != Some(spec.name())
        && history.ops().all(|op| history.function(op) == Function::Read || history.function(op).is_sync());
    if is_hidden { Cow::Owned(history.clone().with_spec(spec.name())) } else { Cow::Borrowed(history) }
}
