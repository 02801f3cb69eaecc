//! What a header says about the whole history, applied when its operations are known.

use crate::json;
use tribunal_history::history::{Clock, Datum, Function, HistoryBuilder, KeyId, OpId, Value};

/// Fields of the header whose names are free for the lines of operations.
pub(crate) const TICKS_PER_SECOND: &str = "ticks_per_second";
pub(crate) const OVERLAP: &str = "overlap";

/// The header of a native or notation history.
#[derive(Clone, Default, Debug)]
pub(crate) struct Header {
    /// The file has it. Otherwise it was inferred.
    pub(crate) is_recorded: bool,
    pub(crate) spec: Option<String>,
    pub(crate) initial: Option<Value>,
    /// Initial values of keys of their own, by the keys' names.
    pub(crate) initial_of: Vec<(String, Value)>,
    /// Guards: keys by name, and their locks.
    pub(crate) guards: Vec<(String, Value)>,
    /// The versions of operations are reported by the system itself.
    pub(crate) versions: bool,
    /// How integer times count, and the nanoseconds in their unit.
    pub(crate) ticks: Option<(Clock, i64)>,
    /// A client may have several calls in flight.
    pub(crate) has_overlap: bool,
    /// The history is part of a longer one. A value that no operation here wrote existed before.
    pub(crate) is_excerpt: bool,
    /// A Rust test saved the history, so its data type may be one that only the test knows.
    pub(crate) is_of_rust_test: bool,
    /// The library wrote the lines in the words of the data type, so nothing needs to be inferred.
    pub(crate) is_typed: bool,
    /// `tribunal run` wrote the history, in standard words only.
    pub(crate) is_of_run: bool,
    /// The store's own version order for some keys, as the operations that wrote the versions.
    pub(crate) orders: Vec<(String, Vec<OpId>)>,
}

impl Header {
    /// Applies the header to the builder. Keys that no operation touches are left out.
    pub(crate) fn apply(&self, builder: &mut HistoryBuilder) {
        if let Some(spec) = &self.spec {
            builder.set_spec(spec);
        }
        if self.has_overlap {
            builder.allow_overlap();
        }
        if let Some(initial) = self.initial {
            builder.set_initial(initial);
            add_rows(builder, initial);
        }
        let names_no_key = self.initial_of.first().is_some_and(|(name, _)| named(builder, name).is_none());
        if names_no_key && self.initial.is_none() && builder.has(Function::Transfer) {
            // A bank is one object, and its accounts are no keys.
            let balance =
                |(name, value): &(String, Value)| Some((name.as_str().into(), builder.values().get(*value)?));
            let balances = Datum::map(self.initial_of.iter().filter_map(balance).collect());
            let balances = builder.datum(&balances);
            builder.set_initial(balances);
        }
        for (name, value) in &self.initial_of {
            let mut key = named(builder, name);
            // A listing or a scan of all rows names keys that no operation touches. The keys in calls of a user-defined type are
            // not keys yet.
            if key.is_none()
                && [Function::Keys, Function::Txn, Function::Call]
                    .iter()
                    .any(|&function| builder.has(function))
            {
                key = Some(new_key(builder, name));
            }
            if let Some(key) = key {
                builder.set_initial_of(key, *value);
            }
        }
        for (name, order) in &self.orders {
            if let Some(key) = named(builder, name) {
                builder.set_version_order(key, order.clone());
            }
        }
        for (name, lock) in &self.guards {
            if let Some(key) = named(builder, name) {
                let lock = builder.lock(*lock);
                builder.set_guard(key, lock);
            }
        }
    }
}

/// A scan or a count also sees the rows of an initial object that no step names.
fn add_rows(builder: &mut HistoryBuilder, initial: Value) {
    let is_look = |key: usize| {
        matches!(builder.values().get(builder.key_name(KeyId::from_index(key))),
            Some(Datum::Map(look)) if matches!(&look[..], [(how, _)] if ["scan", "count"].contains(&&**how)))
    };
    if let Some(Datum::Map(rows)) = builder.values().get(initial).filter(|_| builder.has(Function::Txn))
        && (0..builder.key_count()).any(is_look)
    {
        rows.iter().for_each(|(name, _)| _ = named(builder, name).unwrap_or_else(|| new_key(builder, name)));
    }
}

/// A key that no operation names. `["t",1]` is a row of a table.
fn new_key(builder: &mut HistoryBuilder, name: &str) -> KeyId {
    let row =
        json::datum(name).ok().filter(|row| matches!(row, Datum::List(_)) && builder.has(Function::Txn));
    let name = builder.datum(&row.unwrap_or_else(|| Datum::text(name)));
    builder.key(name)
}

/// The key of that name. A header can only write texts: the key is the text, or else the JSON value (a number, say)
/// that the text spells.
fn named(builder: &HistoryBuilder, name: &str) -> Option<KeyId> {
    let find = |datum: &Datum| builder.values().find(datum).and_then(|value| builder.find_key(value));
    find(&Datum::text(name)).or_else(|| find(&json::datum(name).ok()?))
}
