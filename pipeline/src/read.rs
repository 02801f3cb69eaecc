//! The first stage: what the user says about histories, beyond what their files do.

mod data_type;

pub use data_type::{DataType, Listed};

use crate::bank;
use crate::clock_error::ClockError;
use std::collections::BTreeMap;
use std::time::Duration;
use tribunal_checker::history::{Datum, History, Value};
use tribunal_checker::spec::{SpecKind, infer};
#[cfg(feature = "formats")]
use tribunal_formats::{ReadOptions, parse_value};

/// Parsing gets at least this long, so that even the shortest timeout gives a result for each history of a small file.
pub const LEAST_TIME: Duration = Duration::from_millis(500);

/// How histories are read.
#[derive(Clone, Default, Debug)]
pub struct Reader {
    /// The format, the mapping, and the other options that only parsers need.
    #[cfg(feature = "formats")]
    pub parsing: ReadOptions,
    pub spec: Option<DataType>,
    pub types: Vec<Listed>,
    /// The initial value of every key.
    pub initial: Option<Datum>,
    /// A map with the initial values of single keys.
    pub initial_of: Option<Datum>,
    /// The lock that guards each key, by their names.
    pub guards: BTreeMap<String, String>,
    pub clock_error: Option<ClockError>,
    pub is_excerpt: bool,
    /// A queue guarantees no order.
    pub is_unordered: bool,
    pub is_strict: bool,
}

impl Reader {
    /// The options for the parsers.
    #[cfg(feature = "formats")]
    pub fn options(&self) -> ReadOptions {
        let mut options = self.parsing.clone();
        self.spec.iter().for_each(|of| of.ask_for(&mut options));
        options.spec = self.asked().map(|spec| spec.name().to_owned()).or(options.spec);
        options.types.extend(self.listed().filter_map(|(name, of)| Some((name.to_owned(), of.declared()?))));

        let of_keys = if let Some(Datum::Map(pairs)) = &self.initial_of { &pairs[..] } else { &[] };
        let initial = self.initial.iter().chain(of_keys.iter().map(|pair| &pair.1)).cloned().collect();
        options.initial_values(initial).strict(self.is_strict)
    }

    /// Whether neither the options nor the history name its data type.
    pub(crate) fn infers_type(&self, history: &History) -> bool {
        self.spec().is_none() && history.declared_spec().is_none()
    }

    /// The definitions of `--types`, each once, by name. Of files with the same name, the later ones go by their paths.
    fn listed(&self) -> impl Iterator<Item = (&str, &DataType)> {
        self.types.iter().enumerate().filter_map(|(at, own)| {
            let earlier = &self.types[..at];
            let name = if earlier.iter().any(|other| other.stem == own.stem) { &own.path } else { &own.stem };
            earlier.iter().all(|other| other.path != own.path).then_some((&**name, &own.of))
        })
    }

    /// The data type that histories are checked as. A bank says so itself, because isolation levels take it as transactions.
    pub fn spec(&self) -> Option<SpecKind> {
        self.asked().filter(|&spec| spec != SpecKind::Bank)
    }

    /// The data type that was asked for.
    fn asked(&self) -> Option<SpecKind> {
        match (self.spec.as_ref().map(DataType::kind), self.is_unordered) {
            (Some(SpecKind::Queue), true) => Some(SpecKind::Bag),
            (Some(SpecKind::PriorityQueue), true) => Some(SpecKind::PriorityBag),
            (spec, _) => spec,
        }
    }

    /// Applies the remaining options to a history that was read.
    pub fn adapt(&self, history: History) -> History {
        let history = match &self.initial {
            Some(initial) => {
                let initial = as_recorded(initial, &history);
                history.with_initial(&initial)
            }
            None => history,
        };
        let history = match &self.initial_of {
            // A bank is one object, and its accounts are no keys.
            Some(balances) if bank::is_one(&history) && history.default_initial() == Value::NULL => {
                history.with_initial(balances)
            }
            #[cfg(feature = "formats")]
            Some(Datum::Map(pairs)) => {
                // The key is this text, or else the value that the text spells.
                let of = |(name, value): &(Box<str>, Datum)| {
                    let spelled = parse_value(name).map(|key| (key, value.clone()));
                    [Some((Datum::Text(name.clone()), value.clone())), spelled]
                };
                history.with_initial_of(pairs.iter().flat_map(of).flatten())
            }
            _ => history,
        };
        let history = history.with_guards(&self.guards);
        let history = match self.clock_error {
            Some(error) => error.apply(history),
            None => history,
        };
        let history = if self.is_excerpt { history.as_excerpt() } else { history };
        let listed = self.listed().find(|own| history.declared_spec() == Some(own.0));
        match self.spec.as_ref().or(listed.map(|own| own.1)) {
            Some(of) => of.give(history),
            // The unordered variant of the type can be chosen only once the type is known.
            None if self.is_unordered => match infer(&history) {
                // A bag lacks the calls of the other two. That error is better than a verdict about order.
                Ok(SpecKind::Queue | SpecKind::Deque | SpecKind::WorkQueue) => {
                    history.with_spec(SpecKind::Bag.name())
                }
                Ok(SpecKind::PriorityQueue) if has_pairs(&history) => {
                    history.with_spec(SpecKind::PriorityBag.name())
                }
                _ => history,
            },
            None => history,
        }
    }
}

/// Whether the elements of a queue are pairs of a priority and a value.
fn has_pairs(history: &History) -> bool {
    let values = history.ops().flat_map(|op| history.micros(op)).map(|micro| micro.value);
    values.into_iter().any(|value| matches!(history.values().get(value), Some(Datum::List(_))))
}

/// A value as the reader has stored it: `0.0` is 0 where the floats of a data frame became integers.
fn as_recorded(value: &Datum, history: &History) -> Datum {
    match *value {
        Datum::Float(float)
            if float.fract() == 0.0 && float.abs() < 9e15 && history.values().find(value).is_none() =>
        {
            Datum::Int(float as i64)
        }
        _ => value.clone(),
    }
}
