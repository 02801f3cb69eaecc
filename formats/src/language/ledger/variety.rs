//! A bounded summary of an unused field in a stream, which tells whether a value is of a sort that the field has had before.

use std::mem::{Discriminant, discriminant};
use tribunal_history::history::{Datum, Function};

/// A field with this many values is a measurement or an id, so one more value is nothing new.
const MANY: usize = 32;

#[derive(Clone, Default, Debug)]
pub(super) struct Variety {
    types: Vec<(Function, Discriminant<Datum>)>,
    values: Vec<Datum>,
}

impl Variety {
    /// Adds a value on an operation with this function, and returns whether it is of a new sort.
    pub(super) fn insert(&mut self, function: Function, value: &Datum) -> bool {
        let typed = (function, discriminant(value));
        let is_new_type = !self.types.contains(&typed);
        if is_new_type {
            self.types.push(typed);
        }

        let is_new_value = self.values.len() < MANY && !self.values.contains(value);
        if is_new_value {
            self.values.push(value.clone());
        }
        is_new_type || is_new_value
    }
}
