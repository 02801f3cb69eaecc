//! Whether `7` and `"7"` are one value, for the built-in data types whose calls are identified by name.
//!
//! These types take them for one, because clients of Redis return only strings. That is right if a history
//! shows that its store changes the spelling. Otherwise each such string gets quotes of its own, which no
//! number equals.

use super::risk::Risk;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::format::ReadOptions;
use crate::mapping::{Hint, Mapping};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, EventKind, Function, History, KeyId, OpId, Outcome, Value};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::value::number;
use tribunal_history::spec::named::{Call, Definition, Returns};

/// A store that keeps the spelling does not return only strings this many times by chance.
const MANY: usize = 24;

/// The places of the argument and the result among the steps of a call.
const ARGUMENT: usize = 2;
const RESULT: usize = 3;

/// The calls whose value names one that is there already.
const REFERRING: [&str; 4] = ["ack", "nack", "requeue", "delete"];

/// The calls that make numbers of strings, or strings of numbers.
const COMPUTING: [&str; 4] = ["increment", "decrement", "append", "hincrby"];

const SUBJECT: &str = "a number in a string";

/// The field of the annotation by which a recorder says that it has made strings of bytes.
const IN_BYTES: &str = "results_in_bytes";

fn hint(are_same: bool) -> Hint {
    let case = if are_same { "it is that number" } else { "it is the value as recorded" };
    Hint::new(case, Mapping { quoted_numbers: Some(are_same), ..Mapping::default() })
}

fn about(line: u64, are_same: bool) -> Assumption {
    Assumption::about(AssumptionKind::Layout, SUBJECT, line, hint(are_same))
}

/// For the basic data types: the assumption that the strings which reads return are numbers.
pub(crate) fn assumption(line: u64, has_header: bool) -> Assumption {
    let assumption = about(line, true);
    if has_header { assumption.or(hint(false), Risk::MayHide) } else { assumption }
}

/// Bytes have no type, so a store that returns them has not turned a number into a string.
pub(crate) fn trust_bytes(assumptions: &mut [Assumption], history: &History) {
    let says_bytes =
        |kind: &EventKind| matches!(kind, EventKind::Annotation(text) if text.contains(IN_BYTES));
    for assumption in assumptions.iter_mut().filter(|assumption| assumption.subject == SUBJECT) {
        if history.events().iter().any(|event| says_bytes(&event.kind)) {
            assumption.others.clear();
        }
    }
}

/// The history in which numbers and strings differ if they should, and the assumption that this rests on.
pub(crate) fn settle(
    history: History,
    options: &ReadOptions,
    has_header: bool,
) -> (History, Option<Assumption>) {
    let Some(census) = Census::of(&history, &options.initial) else { return (history, None) };
    let Some(line) = census.first_line_of_both() else { return (history, None) };

    match options.mapping.quoted_numbers {
        Some(true) => (history, None),
        Some(false) => (apart(history), None),
        None if census.shows_conversion() => {
            let risk = if has_header || census.stores_both() { Some(Risk::MayHide) } else { None };
            let doubt = risk.map(|risk| about(line, true).or_by(Method::NumeralsApart, hint(false), risk));
            (history, doubt)
        }
        None => {
            let note = "numbers and the strings that spell them are different values here, so these strings \
                        are shown in quotes; with quoted_numbers = true in [read] they are the same";
            (apart(history), Some(about(line, false).noted(note)))
        }
    }
}

/// The history in which no string that is stored or returned spells a number.
pub(crate) fn apart(mut history: History) -> History {
    let calls = calls_of(&history);
    for op in history.ops() {
        let Some(([_, _, argument, result], call)) = call_of(&history, &calls, op) else { continue };
        for (step, value) in [(ARGUMENT, argument), (RESULT, result)] {
            let Some(mut datum) = history.values().get(value) else { continue };
            let mut is_changed = false;
            visit(call, step, &mut datum, &mut |_, value| is_changed |= quote(value));
            if is_changed {
                history = history.with_step(op, step, &datum);
            }
        }
    }
    history
}

/// Strings that have quotes already get more, so that different values stay different.
fn quote(value: &mut Datum) -> bool {
    let is_numeral = matches!(value, Datum::Text(text) if is_numeral(text.trim_matches('"').as_bytes()));
    if let Datum::Text(text) = value
        && is_numeral
    {
        *text = format!("\"{text}\"").into();
    }
    is_numeral
}

fn is_numeral(text: &[u8]) -> bool {
    let digits = text.strip_prefix(b"-").unwrap_or(text);
    !digits.is_empty() && digits.iter().all(u8::is_ascii_digit)
}

/// Only what is neither a string nor a collection is copied.
fn is_integer(history: &History, value: Value) -> bool {
    let values = history.values();
    let is_other = values.with_text(value, |_| ()).is_some() || values.is_list(value) || values.is_map(value);
    !is_other && matches!(values.get(value), Some(Datum::Int(_)))
}

/// The calls of the history's data type, by their names. The order of a set or a heap would change with quotes.
fn calls_of(history: &History) -> FxHashMap<Value, &'static Call> {
    let kind = history
        .declared_spec()
        .and_then(SpecKind::named)
        .filter(|kind| ![SpecKind::OrderedSet, SpecKind::Heap].contains(kind));
    let calls = kind.and_then(SpecKind::definition).into_iter().flat_map(Definition::calls);
    calls.filter_map(|call| Some((history.values().find(&Datum::text(call.name))?, call))).collect()
}

fn call_of(
    history: &History,
    calls: &FxHashMap<Value, &'static Call>,
    op: OpId,
) -> Option<([Value; 4], &'static Call)> {
    let values = history.call_values(op)?;
    Some((values, calls.get(&values[0])?))
}

/// What a call does with a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Stores,
    Expects,
    Returns,
}

/// Visits the values of the store in the argument or the result of a call, without keys, versions and counts.
fn visit(call: &Call, step: usize, datum: &mut Datum, each: &mut dyn FnMut(Role, &mut Datum)) {
    if step == RESULT {
        match (call.returns, datum) {
            (Returns::Value | Returns::List, result) => leaves(Role::Returns, result, each),
            (Returns::Versioned, Datum::List(pair)) => {
                pair.iter_mut().take(1).for_each(|value| leaves(Role::Returns, value, each));
            }
            (Returns::Entries, Datum::Map(entries)) => {
                entries.iter_mut().for_each(|(_, value)| leaves(Role::Returns, value, each));
            }
            (Returns::Entries, Datum::List(entries)) => {
                for entry in entries {
                    let Datum::List(pair) = entry else { continue };
                    pair.iter_mut().skip(1).for_each(|value| leaves(Role::Returns, value, each));
                }
            }
            _ => {}
        }
        return;
    }

    let arguments = match datum {
        Datum::List(arguments) if call.parameters.len() > 1 => &mut arguments[..],
        argument => std::slice::from_mut(argument),
    };
    for (parameter, argument) in call.parameters.iter().zip(arguments) {
        match parameter.name {
            "value" if !REFERRING.contains(&call.name) => leaves(Role::Stores, argument, each),
            "value" | "old" => leaves(Role::Expects, argument, each),
            _ => {}
        }
    }
}

/// The data types compare objects exactly. The parsers limit the depth of a list.
fn leaves(role: Role, value: &mut Datum, each: &mut dyn FnMut(Role, &mut Datum)) {
    match value {
        Datum::List(items) => items.iter_mut().for_each(|item| leaves(role, item, each)),
        value => each(role, value),
    }
}

/// The numbers that a history has in one spelling.
#[derive(Default)]
struct Spelled {
    /// Each with the first line that has it.
    all: FxHashMap<i64, u64>,
    stored: FxHashSet<i64>,
    /// Those that the store returned, or accepted as what it held.
    found: FxHashSet<i64>,
    results: usize,
}

#[derive(Default)]
struct Census {
    integers: Spelled,
    strings: Spelled,
}

impl Census {
    /// `None` if the history has nothing to tell apart, or if that is not possible.
    fn of(history: &History, initial: &[Datum]) -> Option<Self> {
        if !history.has(Function::Call) {
            return None;
        }
        let calls = calls_of(history);
        let computes =
            |op| call_of(history, &calls, op).is_some_and(|(_, call)| COMPUTING.contains(&call.name));
        let is_string = |value| history.values().with_text(value, is_numeral) == Some(true);
        if calls.is_empty() || !may_have(history, &calls, is_string) || history.ops().any(computes) {
            return None;
        }

        let mut census = Self::default();
        let in_header = (0..history.key_count())
            .filter_map(|key| history.values().get(history.initial(KeyId::from_index(key))));
        for mut value in in_header.chain(initial.iter().cloned()) {
            // Some initial values are given only after the history is read, so they cannot get quotes.
            if value.to_string().split('"').skip(1).step_by(2).any(|text| is_numeral(text.as_bytes())) {
                return None;
            }
            leaves(Role::Stores, &mut value, &mut |role, value| census.add(role, value, false, 0));
        }

        if census.integers.all.is_empty() && !may_have(history, &calls, |value| is_integer(history, value)) {
            return None;
        }

        for op in history.ops().filter(|&op| history.outcome(op) != Outcome::Fail) {
            let Some(([_, _, argument, result], call)) = call_of(history, &calls, op) else { continue };
            let is_done = history.outcome(op) == Outcome::Ok && result != Value::FALSE;
            for (step, value) in [(ARGUMENT, argument), (RESULT, result)] {
                let Some(mut datum) = history.values().get(value) else { continue };
                visit(call, step, &mut datum, &mut |role, value| {
                    census.add(role, value, is_done, history.line(op));
                });
            }
        }
        Some(census)
    }

    fn add(&mut self, role: Role, value: &Datum, is_done: bool, line: u64) {
        let Some(number) = number(value) else { return };
        let spelled = if matches!(value, Datum::Text(_)) { &mut self.strings } else { &mut self.integers };

        spelled.all.entry(number).or_insert(line);
        match role {
            Role::Stores => _ = spelled.stored.insert(number),
            _ if is_done => _ = spelled.found.insert(number),
            _ => {}
        }
        spelled.results += usize::from(role == Role::Returns);
    }

    /// The first line with a string whose number the history has too.
    fn first_line_of_both(&self) -> Option<u64> {
        let both = self.strings.all.iter().filter(|(number, _)| self.integers.all.contains_key(number));
        both.map(|(_, &line)| line).min()
    }

    fn stores_both(&self) -> bool {
        !self.integers.stored.is_disjoint(&self.strings.stored)
    }

    /// Whether the store seems to return numbers in another spelling than it was given.
    fn shows_conversion(&self) -> bool {
        let is_converted = |own: &Spelled, other: &Spelled| {
            own.found.iter().any(|number| !own.stored.contains(number) && other.stored.contains(number))
        };
        let is_shown =
            is_converted(&self.strings, &self.integers) || is_converted(&self.integers, &self.strings);
        if self.stores_both() {
            self.integers.results == 0 && (is_shown || self.strings.results >= MANY)
        } else {
            is_shown
        }
    }
}

/// Whether some argument or result passes a test, or may have a value inside that does. Most histories are
/// decided here, without a copy of any value.
fn may_have(
    history: &History,
    calls: &FxHashMap<Value, &'static Call>,
    test: impl Fn(Value) -> bool,
) -> bool {
    let values = history.values();
    let has_entries = calls.values().any(|call| call.returns == Returns::Entries);
    let may_pass = |item: &Option<Value>| item.is_none_or(|item| test(item) || values.is_list(item));

    let mut elements = Vec::new();
    let mut data = history
        .ops()
        .filter_map(|op| history.call_values(op))
        .flat_map(|[.., argument, result]| [argument, result]);
    data.any(|value| {
        test(value)
            || has_entries && values.is_map(value)
            || values.elements(value, &mut elements) && elements.iter().any(may_pass)
    })
}
