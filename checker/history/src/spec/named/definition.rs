//! What the file of a data type says.

use super::call::{Call, Invocation, Step};
use super::table::Table;
use super::value::plain;
use crate::history::Datum;
use std::borrow::Cow;

/// The call that a word stands for, given which other words a history has.
type Dialect = fn(&str, &dyn Fn(&str) -> bool) -> Option<&'static str>;

/// A data type with named calls.
#[derive(Debug)]
pub struct Definition {
    /// What it is, in one line.
    pub description: &'static str,
    /// Notes for the user in addition to its calls, as lines.
    pub notes: &'static str,
    /// What an initial value must be.
    pub starts_with: &'static str,
    /// Histories of it, right and wrong. The tests run them.
    pub examples: &'static [Example],
    /// All keys together are one object. Otherwise each key is an object of its own.
    pub is_whole: bool,
    /// The meaning of words that differ from language to language, such as `pop`.
    pub dialect: Dialect,
    /// A history needs one of these words to be detected as this type without its name. `None` if it needs none.
    pub shown_by: Option<&'static [&'static str]>,
    /// Why an answer is wrong, as a clause such as `the lock was free`. Without one, reports name the right answers.
    pub explain: fn(&Misfit<'_>) -> Option<String>,
    /// A user defines it, in the file that `description` names. The definition then says how calls are read, not what they do.
    pub is_own: bool,
    /// Its calls, in groups that types may share.
    pub(super) calls: &'static [&'static [Call]],
    /// The state that an initial value stands for; `None` if it stands for none.
    pub(super) initial: fn(&Datum) -> Option<Table>,
    /// A state, for people: each thing in it.
    pub(crate) picture: fn(&Table) -> Vec<String>,
    /// It matters which process calls.
    pub asks_process: bool,
    /// The part of the object that a call works on, such as a field; null for all of it. Calls on different parts must commute.
    pub(super) part: for<'a> fn(&Call, &'a Invocation) -> Cow<'a, Datum>,
    /// For a state that is a map from parts to their values: whether a call that names no part may touch this one.
    pub(super) covers: Option<fn(&Call, &Invocation, &Datum) -> bool>,
    /// Runs a call. An object that may change by itself runs it in each state that it may have gone to.
    pub(super) around: fn(&mut Step<'_>),
    /// Whether a call that changes nothing may still, with this answer, decide something that the state had left open.
    pub(super) learns: fn(&Datum) -> bool,
    /// Whether the answer of a call that looks is the whole state, written as an initial value. An object that begins with that
    /// value must allow all that the real one allows from there on.
    pub(super) shows_all: fn(&Call, &Datum) -> bool,
}

impl Definition {
    /// The defaults for a type.
    pub(super) const USUAL: Self = Self {
        description: "",
        notes: "",
        starts_with: "nothing",
        examples: &[],
        is_whole: false,
        dialect: |_, _| None,
        shown_by: None,
        explain: |_| None,
        is_own: false,
        calls: &[],
        initial: |given| (*given == Datum::Null).then(Table::default),
        picture: |state| state.iter().map(|(_, value)| plain(value)).collect(),
        asks_process: false,
        part: |_, op| Cow::Borrowed(&op.key),
        covers: None,
        around: |step| (step.call.step)(step),
        learns: |_| false,
        shows_all: |_, _| false,
    };

    /// Its calls. If a word stands for several, readers take the first that fits the arguments and answers.
    pub fn calls(&self) -> impl Iterator<Item = &'static Call> + use<> {
        self.calls.iter().copied().flatten()
    }

    /// The call of exactly this name.
    #[must_use]
    pub fn call(&self, name: &str) -> Option<&'static Call> {
        self.calls().find(|call| call.name == name)
    }

    /// The one call that a word stands for, if the other words of the history decide that. `has` returns whether the history has
    /// a word.
    #[must_use]
    pub fn meant(&self, word: &str, has: &dyn Fn(&str) -> bool) -> Option<&'static str> {
        let fits = |(own, others): &(&str, &str)| *own == word && others.split_whitespace().any(has);
        (self.dialect)(word, has)
            .or_else(|| Some(self.calls().find(|call| call.beside.iter().any(fits))?.name))
    }

    /// Whether its calls have footprints.
    pub fn has_footprints(&self) -> bool {
        self.covers.is_some()
    }

    /// Whether one of its calls waits for others.
    #[must_use]
    pub fn waits(&self) -> bool {
        self.calls().any(Call::waits)
    }

    #[inline]
    pub fn row(&self, mut row: usize) -> &'static Call {
        for group in self.calls {
            match group.get(row) {
                Some(call) => return call,
                None => row -= group.len(),
            }
        }
        unreachable!("an invocation names a call of its type")
    }
}

/// What a report knows of a wrong answer.
#[derive(Clone, Copy, Debug)]
pub struct Misfit<'a> {
    /// What the call answered.
    pub result: Option<&'a Datum>,
    /// The picture of the state that it met.
    pub held: &'a str,
    /// What it could have answered there, for people; empty if it had no answer.
    pub answers: &'a str,
}

/// A history, and whether it is linearizable.
#[derive(Debug)]
pub struct Example {
    /// What it shows.
    pub says: &'static str,
    /// Whether it is linearizable.
    pub is_right: bool,
    /// Its lines, in the native format.
    pub history: &'static str,
}

impl Example {
    pub(super) const fn right(says: &'static str, history: &'static str) -> Self {
        Self { says, is_right: true, history: history.trim_ascii() }
    }

    pub(super) const fn wrong(says: &'static str, history: &'static str) -> Self {
        Self { is_right: false, ..Self::right(says, history) }
    }
}
