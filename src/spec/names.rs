//! Typed values as values of a history.

use crate::Datum;
use rustc_hash::{FxHashMap, FxHashSet};
use std::fmt::Debug;
use std::hash::Hash;

/// Gives equal values equal names, and different values different ones, whatever their `Debug` forms are.
pub(super) struct Names<'a, T> {
    names: FxHashMap<&'a T, Datum>,
    taken: FxHashSet<String>,
}

impl<'a, T: Eq + Hash + Debug> Names<'a, T> {
    pub(super) fn new() -> Self {
        Self { names: FxHashMap::default(), taken: FxHashSet::default() }
    }

    pub(super) fn of(&mut self, value: &'a T) -> Datum {
        let name = || {
            let mut text = format!("{value:?}");
            let number = self.taken.len();
            while !self.taken.insert(text.clone()) {
                text = format!("{text}#{number}");
            }

            match text.parse::<i64>() {
                Ok(integer) if integer.to_string() == text => Datum::Int(integer),
                _ => Datum::text(&text),
            }
        };
        self.names.entry(value).or_insert_with(name).clone()
    }

    /// Nothing is null.
    pub(super) fn of_option(&mut self, value: Option<&'a T>) -> Datum {
        value.map_or(Datum::Null, |value| self.of(value))
    }
}

impl<'a, T: Ord + Hash + Debug> Names<'a, T> {
    /// Names for these values that have their order. Values that are not plain integers get their ranks as a prefix.
    pub(super) fn ordered(values: impl Iterator<Item = &'a T>) -> Self {
        let mut values: Vec<&T> = values.collect();
        values.sort_unstable();
        values.dedup();

        let mut names = Self::new();
        let plain: Vec<Datum> = values.iter().map(|value| names.of(value)).collect();
        if !plain.is_sorted() || !plain.iter().all(|name| matches!(name, Datum::Int(_))) {
            let ranked = (0..).zip(plain).map(|(rank, name)| Datum::List(vec![Datum::Int(rank), name]));
            names.names = values.into_iter().zip(ranked).collect();
        }
        names
    }
}
