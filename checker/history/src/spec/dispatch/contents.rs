//! What an object holds, for people.

use crate::history::{Datum, History, ProcessId, Value};
use crate::spec::append_list::Sequence;
use crate::spec::{AnyState, Element, Priority, SpecKind};
use std::fmt;

/// Items beyond this number are only counted.
const SHOWN: usize = 12;

/// What an object holds. The item that a container returns next comes first.
///
/// # Examples
/// ```
/// use tribunal_checker::spec::Contents;
///
/// assert_eq!(Contents::of(["m1", "m2"].map(String::from)).to_string(), "m1 m2");
/// assert_eq!(Contents::default().to_string(), "nothing");
/// ```
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Contents {
    /// Each thing in it.
    pub items: Vec<String>,
    /// How many more there are.
    pub more: usize,
}

impl Contents {
    /// These things.
    pub fn of(items: impl IntoIterator<Item = String>) -> Self {
        // Otherwise an empty text would be invisible.
        let seen = |item: String| if item.is_empty() { "\"\"".into() } else { item };
        let mut items = items.into_iter().map(seen);
        Self { items: items.by_ref().take(SHOWN).collect(), more: items.count() }
    }
}

/// What an object holds, by the shape of its data type.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Snapshot {
    /// The value of a register; null if it has none.
    Value(Datum),
    /// The sum of a counter.
    Sum(i128),
    /// The names of the processes that hold a lock.
    Holders(Vec<Datum>),
    /// Anything else, as its data type lists it.
    Items {
        /// The list.
        contents: Contents,
        /// Whether nothing is left out of it.
        is_whole: bool,
    },
}

impl fmt::Display for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.items.is_empty() {
            return f.write_str("nothing");
        }
        f.write_str(&self.items.join(" "))?;
        if self.more > 0 { write!(f, " … ({} more)", self.more) } else { Ok(()) }
    }
}

impl AnyState {
    /// What may be taken or read next, where that is one value.
    pub fn next_values(&self, history: &History) -> Vec<Value> {
        match self {
            Self::Register(value) => vec![*value],
            Self::Queue(values) => values.front().copied().into_iter().collect(),
            Self::Stack(values) => values.last().copied().into_iter().collect(),
            Self::PriorityQueue(values) => {
                values.last().and_then(|value| history.values().find(&value.datum())).into_iter().collect()
            }
            Self::Cells(table) => table.iter().take(SHOWN).map(|cell| cell.0).collect(),
            _ => Vec::new(),
        }
    }

    /// What the object holds, for code that goes on to reason about it.
    pub fn snapshot(&self, kind: SpecKind, history: &History) -> Snapshot {
        let datum = |value: Value| history.values().get(value).unwrap_or(Datum::Null);
        match (self, kind) {
            (Self::Register(value), _) => Snapshot::Value(datum(*value)),
            (Self::Counter(sum), _) => Snapshot::Sum(*sum),
            (Self::Cells(table), SpecKind::Mutex | SpecKind::ReentrantMutex) => {
                Snapshot::Holders(holders(table).map(|holder| datum(history.process_name(holder))).collect())
            }
            _ => {
                let contents = self.contents(kind, history);
                let is_cut = matches!(self, Self::AppendList(list) if list.as_text().is_none() && list.elements().len() > SHOWN);
                Snapshot::Items { is_whole: contents.more == 0 && !is_cut, contents }
            }
        }
    }

    /// What the object holds.
    pub fn contents(&self, kind: SpecKind, history: &History) -> Contents {
        let plain = |value: &Value| history.values().plain(*value).into_owned();
        match self {
            Self::Register(value) if !value.is_known() || *value == Value::NULL => Contents::default(),
            Self::Register(value) => Contents::of([plain(value)]),
            Self::Counter(sum) => Contents::of([sum.to_string()]),
            Self::AppendList(sequence) => of_sequence(sequence, history),
            Self::Set(elements) => Contents::of(elements.iter().map(|element| of_element(element, history))),
            Self::Queue(values) => Contents::of(values.iter().map(plain)),
            Self::Stack(values) => Contents::of(values.iter().rev().map(plain)),
            Self::PriorityQueue(values) => Contents::of(values.iter().rev().map(Priority::to_string)),
            Self::MultiRegister(cells) => Contents::of(cells.iter().map(|(key, value)| {
                format!("{}={}", history.values().plain(history.key_name(*key)), plain(value))
            })),
            Self::Custom(datum) => {
                let picture = history.custom_type().and_then(|of| of.picture(datum));
                Contents::of([picture.unwrap_or_else(|| datum.to_string())])
            }
            Self::Named(table) => {
                Contents::of(kind.definition().into_iter().flat_map(|of| (of.picture)(table)))
            }
            Self::Cells(table) => of_cells(table, kind, history),
        }
    }
}

fn of_sequence(sequence: &Sequence, history: &History) -> Contents {
    match sequence.as_text() {
        Some(text) => Contents::of([text.to_string()]),
        None => {
            // Of a long list the end matters.
            let elements = sequence.elements();
            let cut = if elements.len() > SHOWN { elements.len() - SHOWN / 3 } else { 0 };
            let last = elements.iter().skip(cut).map(|element| of_element(element, history));
            Contents::of((cut > 0).then(|| "…".into()).into_iter().chain(last))
        }
    }
}

fn of_element(element: &Element, history: &History) -> String {
    match element {
        Element::Value(value) => history.values().plain(*value).into_owned(),
        Element::Extra(bytes) => match Datum::decode(&mut &**bytes) {
            Datum::Text(text) => text.into(),
            datum => datum.to_string(),
        },
    }
}

/// The processes in the cells of a lock.
fn holders(table: &[(Value, Value)]) -> impl Iterator<Item = ProcessId> {
    table.iter().filter_map(|cell| u32::try_from(cell.0.as_small_int()?).ok()).map(ProcessId)
}

/// The file of each type explains what its cells mean.
fn of_cells(table: &[(Value, Value)], kind: SpecKind, history: &History) -> Contents {
    let plain = |value: Value| history.values().plain(value).into_owned();
    let number = |value: Value| value.as_small_int();
    match kind {
        SpecKind::Mutex | SpecKind::ReentrantMutex => {
            Contents::of(holders(table).map(|holder| plain(history.process_name(holder))))
        }
        SpecKind::Semaphore => {
            let free = table.first().and_then(|cell| number(cell.1)).unwrap_or(0);
            Contents::of([format!("{free} free")])
        }
        SpecKind::BoundedQueue => {
            let places = table.iter().filter(|cell| number(cell.0).is_some());
            Contents::of(places.map(|cell| plain(cell.1)))
        }
        SpecKind::Bank => {
            let names = match history.values().get(history.default_initial()) {
                Some(Datum::Map(pairs)) => pairs.into_iter().map(|(name, _)| name).collect(),
                _ => Vec::new(),
            };
            Contents::of(table.iter().zip(names).map(|(cell, name)| format!("{name}={}", plain(cell.1))))
        }
        // Only values that still wait for their first delivery.
        SpecKind::AtLeastOnce => {
            Contents::of(table.iter().filter(|cell| number(cell.1) == Some(1)).map(|cell| plain(cell.0)))
        }
        SpecKind::GrowingIds => Contents::of(table.iter().map(|cell| plain(cell.1))),
        SpecKind::Bag | SpecKind::PriorityBag => {
            Contents::of(table.iter().map(|cell| match number(cell.1) {
                Some(2..) => format!("{}×{}", plain(cell.0), plain(cell.1)),
                _ => plain(cell.0),
            }))
        }
        _ => Contents::of(table.iter().map(|cell| plain(cell.0))),
    }
}
