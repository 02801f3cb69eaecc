//! The name that an initial value has in the history of typed calls.
//!
//! That history names each value after its `Debug` form. A datum means the typed value that prints as it
//! does. If no call has such a value, the datum may be one that was never used, or a misspelling of one that
//! was, and then a refused cas would pass. So it is accepted only if all values are literals of its own kind.

use super::recording::CallRecording;
use crate::history::Datum;
use crate::spec::{
    BuiltInCall, Literal, RegisterCalls, RegisterName, SequentialSpec, SpecKind, TransactionStep,
};

impl CallRecording<'_> {
    /// The initial value for the history of these calls. It is unchanged if they have no translation.
    ///
    /// # Errors
    /// Why the datum stands for no value of the calls' type.
    pub fn name_initial(&self, initial: &Datum) -> Result<Datum, String> {
        let calls = self.with_results();
        if let Some((kind, calls)) = self.spec.built_in(&calls) {
            return of_built_in(initial, kind, &calls);
        }
        match self.spec.registers(&calls) {
            Some(registers) => of_registers(initial, &registers),
            None => Ok(initial.clone()),
        }
    }
}

/// A value of the calls.
struct NamedValue {
    /// As in the history.
    name: Datum,
    /// Its `Debug` form, with a suffix if another value prints the same.
    printed: String,
    /// That of its `Debug` form. A form that is no literal has none.
    kind: Option<Literal>,
}

impl NamedValue {
    fn prints_as(&self, spelling: &str) -> bool {
        let is_number = |suffix: &str| suffix.parse::<usize>().is_ok();
        let Some(rest) = self.printed.strip_prefix(spelling) else { return false };
        rest.is_empty() || rest.strip_prefix('#').is_some_and(is_number)
    }
}

/// All values of the calls.
struct TypedValues(Vec<NamedValue>);

fn of_built_in(initial: &Datum, kind: SpecKind, calls: &[BuiltInCall]) -> Result<Datum, String> {
    let names = calls.iter().flat_map(|call| call.value.iter().chain([&call.old]));
    let mut values = Vec::new();
    for name in names.filter(|&name| *name != Datum::Null) {
        // A priority queue puts a rank before each name, and a value that no call has would lack one.
        let (printed, is_ranked) = match name {
            Datum::List(ranked) => (ranked.last().unwrap_or(name), true),
            name => (name, false),
        };
        let printed = as_text(printed);
        let kind = if is_ranked { None } else { Literal::of(&printed) };
        values.push(NamedValue { name: name.clone(), printed, kind });
    }
    let typed = TypedValues(values);

    let name = |datum: &Datum| typed.name(datum, &str::to_owned, &unused_name);
    match (kind, initial) {
        (SpecKind::Counter, _) => Ok(initial.clone()),
        (SpecKind::Register, _) | (_, Datum::Null) => name(initial),
        (_, Datum::List(elements)) => elements.iter().map(name).collect::<Result<_, _>>().map(Datum::List),
        _ => Ok(initial.clone()),
    }
}

fn unused_name(printed: &str) -> Datum {
    printed.parse().map_or_else(|_| Datum::text(printed), Datum::Int)
}

fn of_registers(initial: &Datum, registers: &RegisterCalls) -> Result<Datum, String> {
    let mut values = Vec::new();
    for (number, name) in registers.values.iter().enumerate() {
        // The history has null for the spec's own initial value.
        let in_history = if number == 0 { Datum::Null } else { as_datum(name) };
        let kind = registers.value_kinds.get(number).copied().flatten();
        values.push(NamedValue { name: in_history, printed: name.to_string(), kind });
    }
    let typed = TypedValues(values);

    let shortened = |printed: &str| RegisterName::of(printed).to_string();
    let unused = |printed: &str| as_datum(&RegisterName::of(printed));
    let name = |datum: &Datum| typed.name(datum, &shortened, &unused);

    let mut steps = registers.transactions.iter().flatten();
    let has_lists =
        steps.any(|step| matches!(step, TransactionStep::Append { .. } | TransactionStep::ReadList { .. }));
    match initial {
        Datum::List(elements) if has_lists => {
            elements.iter().map(name).collect::<Result<_, _>>().map(Datum::List)
        }
        _ => name(initial),
    }
}

impl TypedValues {
    /// `shortened` turns a `Debug` form into that of [`NamedValue::printed`], and `unused` into a new name.
    fn name(
        &self,
        datum: &Datum,
        shortened: &dyn Fn(&str) -> String,
        unused: &dyn Fn(&str) -> Datum,
    ) -> Result<Datum, String> {
        if *datum == Datum::Null {
            return Ok(Datum::Null);
        }

        let printed = debug_form(datum);
        let kind = Literal::of(&printed);
        let mut spellings = vec![(shortened(&printed), kind)];
        // A string may also spell the form itself, such as the variant of an enum.
        if let Datum::Text(text) = datum
            && !self.are_all(Literal::String)
        {
            spellings.push((text.to_string(), Literal::of(text)));
            spellings.extend(text.parse::<char>().map(|character| (format!("{character:?}"), None)));
        }

        for (spelling, kind) in spellings {
            // A value with a rank has no kind.
            let is_meant = |value: &&NamedValue| {
                value.prints_as(&spelling) && (value.kind == kind || matches!(value.name, Datum::List(_)))
            };
            let mut meant = self.0.iter().filter(is_meant);
            let Some(found) = meant.next() else { continue };
            if meant.any(|other| other.name != found.name) {
                return Err(format!(
                    "`Check::initial` cannot choose among the values that print as {spelling}"
                ));
            }
            return Ok(found.name.clone());
        }

        match self.stored().next_back() {
            Some(example) if !kind.is_some_and(|kind| self.are_all(kind)) => Err(format!(
                "`Check::initial` has {datum}, which is no value of these calls: they print like {}; give \
                 the `Debug` form of one of them as a string, or record a first call that stores the \
                 initial value",
                example.printed
            )),
            _ => Ok(unused(&printed)),
        }
    }

    /// The values other than the spec's own initial one.
    fn stored(&self) -> impl DoubleEndedIterator<Item = &NamedValue> {
        self.0.iter().filter(|value| value.name != Datum::Null)
    }

    fn are_all(&self, kind: Literal) -> bool {
        self.stored().all(|value| value.kind == Some(kind))
    }
}

/// How Rust prints the plainest value that a datum can stand for.
fn debug_form(datum: &Datum) -> String {
    match datum {
        Datum::Text(text) => format!("{text:?}"),
        Datum::Float(float) => format!("{float:?}"),
        Datum::List(elements) => format!("[{}]", Vec::from_iter(elements.iter().map(debug_form)).join(", ")),
        other => other.to_string(),
    }
}

fn as_text(name: &Datum) -> String {
    match name {
        Datum::Text(text) => text.to_string(),
        other => other.to_string(),
    }
}

fn as_datum(name: &RegisterName) -> Datum {
    match name {
        RegisterName::Int(int) => Datum::Int(*int),
        RegisterName::Text(text) => Datum::text(text),
    }
}
