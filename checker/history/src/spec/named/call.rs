//! A call of a data type: what it takes and sees, and how it says what it may answer.
//!
//! A call lists each answer that it may give, with the resulting state. So one function decides whether a recorded answer is
//! legal, what a call of unknown outcome may have done, and what a wrong call should have answered.

use super::returns::Returns;
use super::table::Table;
use super::value::{member, number, same};
use crate::history::Datum;
use rustc_hash::FxHashMap;
use std::ops::Range;

/// What a call may do to the state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Effect {
    /// Nothing.
    Looks,
    /// Nothing if it answers no, nothing or 0.
    Tries,
    /// Anything.
    Changes,
    /// It waits for other calls. It stands for the calls `arrive` and `leave`, which take effect at two moments.
    Waits,
}

/// One function of a data type.
#[derive(Debug)]
pub struct Call {
    /// The name that tribunal writes.
    pub name: &'static str,
    /// Other names that people give it, separated by spaces, in lower case and without `_` and `-`.
    pub also: &'static str,
    /// Its arguments. `value` holds a single argument directly, and several as a list.
    pub parameters: &'static [Parameter],
    /// The kind of its answer.
    pub returns: Returns,
    /// What it does and answers.
    pub meaning: &'static str,
    /// In a type whose keys are one object: it names no key.
    pub is_on_all: bool,
    /// It may say in `until` when its effect ends.
    pub expires: bool,
    /// Pairs of words. The first means this call, and no other, if a history also has one of the words in the second.
    pub(super) beside: &'static [(&'static str, &'static str)],
    pub(super) effect: Effect,
    pub(super) step: fn(&mut Step<'_>),
}

impl Call {
    pub(super) const fn new(
        name: &'static str,
        effect: Effect,
        returns: Returns,
        step: fn(&mut Step<'_>),
    ) -> Self {
        Self {
            name,
            also: "",
            parameters: &[],
            returns,
            meaning: "",
            is_on_all: false,
            expires: false,
            beside: &[],
            effect,
            step,
        }
    }

    pub(super) const fn with(self, parameters: &'static [Parameter]) -> Self {
        Self { parameters, ..self }
    }

    pub(super) const fn means(self, meaning: &'static str) -> Self {
        Self { meaning, ..self }
    }

    pub(super) const fn also(self, also: &'static str) -> Self {
        Self { also, ..self }
    }

    pub(super) const fn on_all(self) -> Self {
        Self { is_on_all: true, ..self }
    }

    pub(super) const fn expiring(self) -> Self {
        Self { expires: true, ..self }
    }

    /// Whether this word is one of its names. The word is in lower case, without `_` and `-`.
    #[must_use]
    pub fn is_called(&self, word: &str) -> bool {
        self.name.bytes().filter(|&byte| byte != b'-').eq(word.bytes())
            || self.also.split_whitespace().any(|also| also == word)
    }

    /// Whether it never changes anything.
    #[must_use]
    pub fn looks(&self) -> bool {
        self.effect == Effect::Looks
    }

    /// Whether it waits for other calls. It then stands for the calls `arrive` and `leave`.
    #[must_use]
    pub fn waits(&self) -> bool {
        self.effect == Effect::Waits
    }

    /// The argument of this name in a `value`; null if there is none.
    #[inline]
    #[must_use]
    pub fn argument<'a>(&self, name: &str, value: &'a Datum) -> &'a Datum {
        let place = self.parameters.iter().position(|parameter| parameter.name == name);
        place.and_then(|place| self.values(value).get(place)).unwrap_or(&Datum::Null)
    }

    /// Whether it can be called with this `value`.
    #[must_use]
    pub fn takes(&self, argument: &Datum) -> bool {
        let is_formed = match (self.parameters.len(), argument) {
            (_, Datum::Null) | (1, _) => true,
            (count @ 2.., Datum::List(items)) => items.len() <= count,
            _ => false,
        };
        is_formed && self.arguments(argument).all(|(parameter, value)| parameter.takes(value))
    }

    /// Each parameter with what `value` gives it.
    pub(super) fn arguments<'a>(
        &self,
        argument: &'a Datum,
    ) -> impl Iterator<Item = (&'static Parameter, &'a Datum)> + use<'a> {
        self.parameters.iter().zip(self.values(argument).iter().chain(std::iter::repeat(&Datum::Null)))
    }

    /// The arguments in a `value`, in the order of the parameters.
    #[inline]
    fn values<'a>(&self, argument: &'a Datum) -> &'a [Datum] {
        match argument {
            Datum::List(items) if self.parameters.len() > 1 => items,
            one => std::slice::from_ref(one),
        }
    }

    pub(super) fn changes_nothing(&self, result: &Datum) -> bool {
        let is_no = match (self.returns, result) {
            (Returns::Value, result) => *result == Datum::Null,
            (Returns::Conditional, Datum::Map(_)) => member(result, "found").is_some(),
            (_, Datum::List(items)) => items.is_empty(),
            (_, result) => matches!(result, Datum::Bool(false) | Datum::Int(0)),
        };
        self.looks() || self.effect == Effect::Tries && is_no
    }
}

/// An argument of a call.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// Its name. A member of a line that has this name gives it.
    pub name: &'static str,
    /// Other names of such a member, in the form of the other names of a [`Call`].
    pub also: &'static str,
    /// What it must be.
    pub what: &'static str,
    /// It may be left out.
    pub is_optional: bool,
    /// The only texts that it may be; empty if there is no such list.
    pub among: &'static [&'static str],
    fits: fn(&Datum) -> bool,
}

impl Parameter {
    /// The value that a call stores.
    pub(super) const VALUE: Self =
        Self::new("value", "new newvalue item element member data body messagebody");

    pub(super) const fn new(name: &'static str, also: &'static str) -> Self {
        Self {
            name,
            also,
            what: "not null",
            is_optional: false,
            among: &[],
            fits: |value| *value != Datum::Null,
        }
    }

    pub(super) const fn must_be(self, what: &'static str, fits: fn(&Datum) -> bool) -> Self {
        Self { what, fits, ..self }
    }

    pub(super) const fn or_null(self) -> Self {
        self.must_be("anything", |_| true)
    }

    pub(super) const fn count(self) -> Self {
        self.must_be("a number from 0 on", |value| matches!(value, Datum::Int(0..)))
    }

    pub(super) const fn among(self, what: &'static str, among: &'static [&'static str]) -> Self {
        Self { among, ..self.must_be(what, |_| false) }
    }

    pub(super) const fn optional(self) -> Self {
        Self { is_optional: true, ..self }
    }

    /// Whether it may be this value. Null stands for one that is left out.
    #[must_use]
    pub fn takes(&self, value: &Datum) -> bool {
        self.is_optional && *value == Datum::Null
            || (self.fits)(value)
            || matches!(value, Datum::Text(text) if self.among.contains(&&**text))
    }
}

/// A call with its arguments.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Invocation {
    /// Its place among the calls of its type.
    pub row: usize,
    /// The caller, or null if the type does not need it.
    pub(crate) process: Datum,
    /// Null where each key is an object of its own.
    pub(crate) key: Datum,
    pub argument: Datum,
    /// The time from which its effect may end.
    pub(crate) until: Option<i64>,
    /// It has returned by this time.
    pub(crate) end: i64,
}

/// A call in a state.
pub(super) struct Step<'a> {
    pub(super) state: &'a Table,
    /// The initial value that the history gives the object.
    pub(super) given: &'a Datum,
    /// What the whole history shows. It may be empty.
    pub(super) known: &'a FxHashMap<Datum, Datum>,
    pub(super) call: &'a Call,
    pub(super) op: &'a Invocation,
    /// The recorded answer, if it is known.
    pub(super) result: Option<&'a Datum>,
    pub(super) found: &'a mut dyn FnMut(&Datum, Table),
}

impl<'a> Step<'a> {
    /// The argument of this name; null if there is none.
    #[inline]
    pub(super) fn argument(&self, name: &str) -> &'a Datum {
        self.call.argument(name, &self.op.argument)
    }

    /// The argument `limit`; without one there is no limit.
    pub(super) fn limit(&self) -> usize {
        number(self.argument("limit")).and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX)
    }

    /// The call may give this answer, and leaves that state then.
    pub(super) fn may(&mut self, answer: &Datum, after: impl FnOnce(&Table) -> Table) {
        if self.result.is_none_or(|result| same(result, answer)) {
            (self.found)(answer, after(self.state));
        }
    }

    /// The call may give this answer, and changes nothing then.
    pub(super) fn finds(&mut self, answer: &Datum) {
        self.may(answer, Table::clone);
    }

    /// The call answers whether it can be done, and is done if so.
    pub(super) fn only_if(&mut self, can: bool, after: impl FnOnce(&Table) -> Table) {
        self.may(&Datum::Bool(can), |state| if can { after(state) } else { state.clone() });
    }

    /// The call may answer with the list of the values at these places.
    pub(super) fn lists(&mut self, places: Range<usize>, after: impl FnOnce(&Table) -> Table) {
        if !matches!(self.result, Some(Datum::List(told)) if told.len() != places.len()) {
            self.may(&Datum::List(self.state.range(places).map(|(_, value)| value.clone()).collect()), after);
        }
    }
}
