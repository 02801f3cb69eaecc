//! Excerpts of longer histories. A value that no operation here wrote was there before, or came from calls that are not shown.

use crate::history::{Datum, Function, History, KeyId, MicroOp, Value};
use rustc_hash::FxHashSet;

impl History {
    /// The same history as an excerpt of a longer one. A read of a value that no operation here wrote may have returned anything.
    /// For a list, one such element is enough.
    ///
    /// # Complexity
    /// O(n) for n micro-operations, and the elements of the lists that were read.
    #[must_use]
    pub fn as_excerpt(mut self) -> Self {
        let takes = |function| {
            matches!(function, Function::Read | Function::Dequeue | Function::Pop | Function::Poll)
        };
        let put = |micro: MicroOp| Some((micro.key()?, micro.value)).filter(|_| !takes(micro.function));
        let puts: FxHashSet<(KeyId, Value)> =
            self.ops().flat_map(|op| self.micros(op)).filter_map(put).collect();
        let is_known = |key: KeyId, value: Value| {
            let is_there = |value: Value| puts.contains(&(key, value));
            value == Value::NULL
                || value == self.initial(key)
                || is_there(value)
                || match self.values().get(value) {
                    Some(Datum::List(items)) => {
                        items.iter().all(|item| self.values().find(item).is_some_and(is_there))
                    }
                    // The rows of a scan were written under their own keys.
                    Some(Datum::Map(rows)) if self.values().is_map(self.key_name(key)) => {
                        rows.iter().all(|(name, row)| {
                            let key = self
                                .values()
                                .find(&Datum::Text(name.clone()))
                                .and_then(|name| self.find_key(name));
                            key.zip(self.values().find(row)).is_some_and(|put| puts.contains(&put))
                        })
                    }
                    _ => false,
                }
        };
        let is_strange = |micro: &MicroOp| {
            takes(micro.function)
                && micro.value.is_known()
                && micro.key().is_some_and(|key| !is_known(key, micro.value))
        };
        let mut strange = Vec::new();
        for op in self.ops() {
            let first = self.columns.first_micro(op);
            let found = self.micros(op).enumerate().filter(|(_, micro)| is_strange(micro));
            strange.extend(found.map(|(place, _)| first + place));
        }
        if !strange.is_empty() {
            let history = &mut *self;
            for place in strange {
                history.columns.micro_value[place] = Value::ABSENT;
            }
        }
        self
    }
}
