//! Whether the results of an update are the values that it found.
//!
//! A store may hold 0, `false` or `"OK"`, so no result shows that by itself. It is decided once for each
//! recorded function, from its name and all its results:
//!
//! | the results | are |
//! | --- | --- |
//! | include a stored value that is no flag | old values |
//! | of `get-and-set` or `putIfAbsent`, also if all are null or repeat the argument | old values |
//! | of `del` or `setnx`, or include a flag that nobody stored | flags |
//! | are few stored flags, or the store holds only flags | either, so the other reading is checked |
//! | of a cas, and are all stored flags or null | either, too |

use super::super::functions::{gives_back, plain};
use super::{may, means, ok, yes_or_no};
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb};
use crate::words::answers::{Tells, tells};
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::named::{Definition, Returns};
use tribunal_history::spec::{Answer, SpecKind};

/// Old values of a store that also holds others do not all look like flags this many times by chance.
const FEW: u64 = 8;

/// The values that a history passes to its store, or that its keys begin with, and how often.
pub(crate) struct Stored<'r>(FxHashMap<&'r Datum, usize>);

impl<'r> FromIterator<&'r Datum> for Stored<'r> {
    fn from_iter<I: IntoIterator<Item = &'r Datum>>(values: I) -> Self {
        let mut counts = FxHashMap::default();
        for value in values.into_iter().filter(|value| **value != Datum::Null) {
            *counts.entry(value).or_default() += 1;
        }
        Self(counts)
    }
}

impl Stored<'_> {
    pub(crate) fn contains(&self, value: &Datum) -> bool {
        self.0.contains_key(value)
    }

    /// Whether an update may have found its own argument, because that was stored another time.
    pub(crate) fn repeats(&self, value: &Datum) -> bool {
        self.0.get(value).is_some_and(|&count| count > 1)
    }

    /// Whether each of these few results was stored as often as it was returned.
    fn suffices_for(&self, results: &[Returned<'_>]) -> bool {
        let count = |value: &Datum| results.iter().filter(|result| result.value == value).count();
        results
            .iter()
            .all(|result| self.0.get(result.value).is_some_and(|&stored| stored >= count(result.value)))
    }

    pub(crate) fn has_objects(&self) -> bool {
        !self.all(|value| !matches!(value, Datum::Map(_)))
    }

    fn all(&self, test: impl Fn(&Datum) -> bool) -> bool {
        self.0.keys().all(|value| test(value))
    }
}

/// What the name of a function says about its results.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Promise {
    OldValue,
    Flag,
    /// Some interfaces return the old value under this name.
    Either,
    Nothing,
}

impl Promise {
    /// That of a recorded name. `tribunal specs map` lists what each returns.
    pub(crate) fn of(name: &str, verb: Verb) -> Self {
        let word = plain(name);
        if verb == Verb::Is(Function::Cas) {
            return if word.contains("exchange") || word.contains("xchg") {
                Self::Either
            } else {
                Self::Nothing
            };
        }
        if gives_back(name) || word == "putifabsent" {
            return Self::OldValue;
        }

        let calls = SpecKind::Map.definition().into_iter().flat_map(Definition::calls);
        let returns: Vec<Returns> =
            calls.filter(|call| call.is_called(&word)).map(|call| call.returns).collect();
        if returns.contains(&Returns::Value) {
            Self::Either
        } else if returns == [Returns::YesOrNo] && name != verb.name() {
            Self::Flag
        } else {
            Self::Nothing
        }
    }
}

/// Whether a function may return the value that it found.
pub(crate) fn may_return(verb: Verb) -> bool {
    may(verb, Answer::Before) || may(verb, Answer::Found)
}

/// Whether the name of a field says that it holds old values.
pub(crate) fn is_their_field(name: &str) -> bool {
    let word = plain(name);
    word.starts_with("prev") || word == "before"
}

/// Whether null is a result of a function with this recorded name, and not the lack of one.
pub(crate) fn is_null_a_result(name: &str, verb: Verb) -> bool {
    let is_in_table =
        || SpecKind::Map.definition().is_some_and(|map| map.calls().any(|call| call.is_called(&plain(name))));
    let may_be_old = || match Promise::of(name, verb) {
        Promise::OldValue => true,
        Promise::Either => verb == Verb::Delete,
        Promise::Flag | Promise::Nothing => false,
    };
    may_return(verb) && name != verb.function().name() && is_in_table() && may_be_old()
}

/// The result of a successful operation.
#[derive(Clone, Copy)]
pub(crate) struct Returned<'r> {
    pub(crate) value: &'r Datum,
    /// It equals the argument.
    pub(crate) is_echo: bool,
    /// How many operations it stands for.
    pub(crate) weight: u64,
}

/// The results of one recorded function.
pub(crate) struct Results<'r> {
    pub(crate) verb: Verb,
    pub(crate) promise: Promise,
    pub(crate) all: Vec<Returned<'r>>,
    /// They are in the field in which a response may repeat its argument.
    pub(crate) are_in_value: bool,
    /// Some operation says in another field that it was refused.
    pub(crate) has_refusals: bool,
    /// The recorder writes null for the writes, which return nothing.
    pub(crate) is_beside_void: bool,
}

/// The reading that is taken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Choice {
    pub(crate) are_old: bool,
    /// Set if the opposite fits too.
    pub(super) doubt: Option<Risk>,
}

impl Choice {
    const OLD: Self = Self { are_old: true, doubt: None };
    const NOT_OLD: Self = Self { are_old: false, doubt: None };

    fn doubted(self, risk: Risk) -> Self {
        Self { doubt: Some(risk), ..self }
    }

    /// The same, where only a violation puts it in question.
    pub(super) fn trusted(self) -> Self {
        Self { doubt: self.doubt.map(|_| Risk::MayAccuse), ..self }
    }

    fn doubted_if(self, fits: bool, risk: Risk) -> Self {
        if fits { self.doubted(risk) } else { self }
    }
}

/// What a result looks like.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Look {
    /// Null, or a word for it that nobody stored.
    Nothing,
    Flag(bool),
    /// Another word that nobody stored, such as `timeout`.
    Word,
    Value,
}

fn flag(value: &Datum) -> Option<bool> {
    // Stores hold states such as `held` more often than updates return them as a no.
    yes_or_no(value).filter(|&yes| yes || !matches!(value, Datum::Text(_)))
}

fn look(value: &Datum, stored: &Stored<'_>) -> Look {
    let told = match value {
        Datum::Null => return Look::Nothing,
        Datum::Text(text) if !stored.contains(value) => tells(text),
        _ => None,
    };
    match (told, flag(value)) {
        (_, Some(yes)) => Look::Flag(yes),
        (Some(Tells::Nothing), _) => Look::Nothing,
        (Some(Tells::No), _) => Look::Flag(false),
        (Some(_), _) => Look::Word,
        (None, _) => Look::Value,
    }
}

/// The results of a function, by their looks.
struct Sorted<'r> {
    values: Vec<Returned<'r>>,
    flags: Vec<Returned<'r>>,
    has_null: bool,
    has_no: bool,
}

impl<'r> Results<'r> {
    pub(crate) fn choose(&self, stored: &Stored<'_>) -> Choice {
        if self.repeat_arguments() {
            return Choice::NOT_OLD;
        }
        if self.are_in_value && self.all.iter().all(|result| result.is_echo) {
            return self.of_echoes(stored);
        }

        let sorted = self.sorted(stored);
        if !sorted.values.is_empty() {
            self.of_values(&sorted, stored)
        } else if sorted.flags.is_empty() {
            self.of_nulls(&sorted)
        } else if self.promise == Promise::OldValue && self.verb != Verb::PutIfAbsent {
            of_promised_flags(&sorted, stored)
        } else {
            self.of_flags(&sorted, stored)
        }
    }

    /// Whether most responses repeat the argument of their write. One that has another value is then an
    /// error.
    pub(crate) fn repeat_arguments(&self) -> bool {
        let echoes = self.all.iter().filter(|result| result.is_echo).count();
        self.are_in_value
            && self.is_write()
            && self.promise != Promise::OldValue
            && 2 * echoes >= self.all.len()
            && self.all.iter().all(|result| *result.value != Datum::Null)
    }

    /// Whether a put-if-absent has returned only null, and so rarely that it may always have been refused.
    /// Redis' `SET NX` says no that way.
    pub(crate) fn may_be_refusals(&self) -> bool {
        self.verb == Verb::PutIfAbsent
            && !self.are_in_value
            && count(&self.all) < crate::usage::EXAMPLES as u64
            && self.all.iter().all(|result| *result.value == Datum::Null)
    }

    fn is_write(&self) -> bool {
        matches!(self.verb, Verb::Is(Function::Write | Function::Put))
    }

    fn sorted(&self, stored: &Stored<'_>) -> Sorted<'r> {
        let mut sorted = Sorted { values: Vec::new(), flags: Vec::new(), has_null: false, has_no: false };
        for &result in &self.all {
            match look(result.value, stored) {
                Look::Nothing => sorted.has_null = true,
                Look::Flag(yes) => {
                    sorted.flags.push(result);
                    sorted.has_no |= !yes;
                }
                Look::Value => sorted.values.push(result),
                Look::Word => {}
            }
        }
        sorted
    }

    /// All responses repeat their argument, as those of functions without a result do.
    fn of_echoes(&self, stored: &Stored<'_>) -> Choice {
        let may_be_found = self.all.iter().all(|result| stored.repeats(result.value));
        // To repeat the argument of a put-if-absent is Jepsen's way to say that it has written.
        let may_hide = self.is_write() && are_few(&self.all);
        match (self.promise, may_hide, may_be_found) {
            (Promise::OldValue, true, true) => Choice::NOT_OLD.doubted(Risk::Both),
            (Promise::OldValue, true, false) => Choice::NOT_OLD.doubted(Risk::MayHide),
            (Promise::OldValue, false, true) => Choice::NOT_OLD.doubted(Risk::MayAccuse),
            _ => Choice::NOT_OLD,
        }
    }

    /// Some results are neither flags nor words. They may also be ids, counts or the argument.
    fn of_values(&self, sorted: &Sorted<'_>, stored: &Stored<'_>) -> Choice {
        let results = || sorted.values.iter().chain(&sorted.flags);
        let is_stored = |result: &Returned<'_>| stored.contains(result.value);

        // The flags of a cas stand beside the values that it found.
        let is_evidence = |result: &Returned<'_>| {
            !result.is_echo && (self.is_write() || !matches!(result.value, Datum::Bool(_)))
        };
        if results().any(|result| is_evidence(result) && is_stored(result)) {
            return Choice::OLD;
        }

        // Such a result counts even if it fits no write, because that is when it shows a violation.
        let stores_objects = stored.has_objects();
        let may_be_stored = |result: &Returned<'_>| match result.value {
            // A word is more likely a status.
            Datum::Text(text) => text.bytes().any(|byte| byte.is_ascii_digit()),
            Datum::Map(_) => stores_objects,
            _ => true,
        };
        let has_data = sorted.values.iter().any(may_be_stored);
        let are_old = match self.verb {
            _ if self.promise == Promise::OldValue => has_data || sorted.has_null || results().any(is_stored),
            Verb::Is(Function::Cas) => has_data && !self.are_in_value,
            _ => has_data && !self.is_write(),
        };
        if are_old {
            return Choice::OLD;
        }

        // A lock finds nothing, or the one value that everybody writes.
        let is_found_again = |result: &Returned<'_>| result.is_echo && stored.repeats(result.value);
        if sorted.has_null && results().all(is_found_again) {
            Choice::OLD.doubted(Risk::MayAccuse)
        } else {
            Choice::NOT_OLD
        }
    }

    /// Null is what a function returns that has no result, and one that never finds anything.
    fn of_nulls(&self, sorted: &Sorted<'_>) -> Choice {
        match self.promise {
            _ if !sorted.has_null => Choice::NOT_OLD,
            Promise::OldValue if self.verb == Verb::PutIfAbsent && self.has_refusals => Choice::NOT_OLD,
            Promise::OldValue => Choice::OLD.doubted(Risk::Explains),
            _ if self.are_in_value || self.has_refusals => Choice::NOT_OLD,
            _ if self.verb == Verb::Is(Function::Cas) => Choice::NOT_OLD.doubted(Risk::MayAccuse),
            Promise::Either if self.verb == Verb::Delete && !self.is_beside_void => {
                Choice::NOT_OLD.doubted(Risk::MayHide)
            }
            _ => Choice::NOT_OLD,
        }
    }

    fn of_flags(&self, sorted: &Sorted<'_>, stored: &Stored<'_>) -> Choice {
        let flags = &sorted.flags;
        let is_cas = self.verb == Verb::Is(Function::Cas);
        let has_booleans = flags.iter().any(|result| matches!(result.value, Datum::Bool(_)));
        if self.promise == Promise::Flag {
            return Choice::NOT_OLD;
        }
        if !flags.iter().all(|result| stored.contains(result.value)) {
            // Java's `putIfAbsent` may have found a 1 that the key began with.
            let are_ones = flags.iter().all(|result| *result.value == Datum::Int(1));
            let fits = self.promise == Promise::OldValue && are_ones && are_few(flags);
            let choice = if fits && count(flags) < crate::usage::EXAMPLES as u64 {
                Choice::OLD
            } else {
                Choice::NOT_OLD
            };
            return choice.doubted_if(fits, Risk::Both);
        }

        let stores_flags = stored.all(|value| flag(value).is_some());
        if !stores_flags && !are_few(flags) {
            // A cas that fails leaves the value as it is, so it may find the same few values for long.
            return Choice::NOT_OLD.doubted_if(is_cas, Risk::MayAccuse);
        }
        if is_cas && has_booleans && self.promise != Promise::Either {
            // Many old values do not pass for flags by chance.
            return Choice::NOT_OLD.doubted(if are_few(flags) { Risk::Both } else { Risk::MayAccuse });
        }
        // A function that says yes or no has no use for a third result.
        if sorted.has_null {
            return Choice::OLD.doubted(Risk::MayAccuse);
        }

        let are_echoes = flags.iter().all(|result| result.is_echo);
        if self.is_write() && (are_echoes || !stores_flags && self.promise != Promise::Either) {
            return Choice::NOT_OLD;
        }
        // A write or a delete takes away what it has found.
        if !stores_flags && !may(self.verb, Answer::Found) && !stored.suffices_for(flags) {
            return Choice::NOT_OLD;
        }

        let are_noes = flags.iter().all(|result| flag(result.value) == Some(false));
        // Any other function soon finds nothing, but a cas may spin on 0 and 1 for ever.
        let is_likely = match self.verb {
            _ if has_booleans || are_echoes => false,
            _ if is_cas => true,
            Verb::PutIfAbsent => are_few(flags),
            // As counts, these would say that no delete has ever found anything.
            Verb::Delete if are_noes => are_few(flags),
            _ => are_few(flags) && stores_flags && (sorted.has_no || !self.is_write()),
        };
        match (is_likely, are_few(flags)) {
            (true, true) => Choice::OLD.doubted(Risk::Both),
            // A long run does not fit old values by chance.
            (true, false) => Choice::OLD.doubted(Risk::MayAccuse),
            (false, _) => Choice::NOT_OLD.doubted(Risk::Both),
        }
    }

    /// The assumption that a choice is, if the opposite fits too. `functions` selects the records, and
    /// `field` has their results.
    pub(crate) fn doubt(
        &self,
        choice: Choice,
        (name, functions): (&str, &Test),
        field: &str,
        line: u64,
    ) -> Option<Assumption> {
        let risk = choice.doubt?;
        let rule = |test, then| Rule {
            when: vec![(Member::F.name().into(), functions.clone()), (field.into(), test)],
            then,
        };
        let old = Hint::rule("it is the previous value", rule(Test::Present(true), means(Meaning::Previous)));

        let are_flags = self.all.iter().any(|result| flag(result.value).is_some());
        let other = if are_flags {
            let rules = self.answers().map(|(values, then)| rule(Test::OneOf(values), then));
            Hint::new("it says whether the update was done", Mapping::of_rules(rules))
        } else {
            Hint::rule("it does not matter", rule(Test::Present(true), means(Meaning::Ignored)))
        };

        let (taken, other) = if choice.are_old { (old, other) } else { (other, old) };
        let subject = format!("{} of `{}`", quoted(field), crate::error::shorten(name));
        Some(
            Assumption::about(AssumptionKind::PreviousValue, subject, line, taken)
                .or(other, risk)
                .by_default(),
        )
    }

    /// The results that say yes, and those that say no, if they are flags.
    fn answers(&self) -> impl Iterator<Item = (BTreeSet<Datum>, Effect)> {
        let says = |value: &Datum| if *value == Datum::Null { Some(false) } else { flag(value) };
        [true, false].into_iter().filter_map(move |yes| {
            let values = self.all.iter().map(|result| result.value).filter(|value| says(value) == Some(yes));
            let values: BTreeSet<Datum> = values.cloned().collect();
            if values.is_empty() { None } else { Some((values, ok(yes))) }
        })
    }
}

/// The name says that they are old values. Only flags that could not be the first of them speak against it.
fn of_promised_flags(sorted: &Sorted<'_>, stored: &Stored<'_>) -> Choice {
    let flags = &sorted.flags;
    let is_status =
        |result: &Returned<'_>| matches!(result.value, Datum::Text(_)) && !stored.contains(result.value);
    if flags.iter().all(is_status) {
        return Choice::NOT_OLD;
    }

    let is_any_stored = flags.iter().any(|result| stored.contains(result.value));
    let is_always_true = flags.iter().all(|result| *result.value == Datum::Bool(true));
    if sorted.has_null || is_any_stored && !is_always_true {
        Choice::OLD
    } else {
        Choice::NOT_OLD.doubted_if(is_any_stored || are_few(flags), Risk::Both)
    }
}

fn are_few(results: &[Returned<'_>]) -> bool {
    count(results) < FEW
}

fn count(results: &[Returned<'_>]) -> u64 {
    results.iter().map(|result| result.weight).sum()
}
