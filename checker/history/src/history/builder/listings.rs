//! Listings of keys. A listing says of every key whether it holds something, so it can be expanded only when the history is
//! complete.
//!
//! A listing is recorded as the list of the keys that were there. In the history it has one micro-operation per key, as if it had
//! asked whether each key [contains](Function::Contains) something.

use super::HistoryBuilder;
use crate::history::error::HistoryError;
use crate::history::{Datum, Function, OpId, Outcome, Value};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// The maximum number of micro-operations to create.
const MOST: usize = 1 << 28;

impl HistoryBuilder {
    /// Expands the listings that are not expanded yet.
    pub(super) fn settle_listings(&mut self) -> Result<(), HistoryError> {
        if !Function::Keys.is_in(&self.columns.function) {
            return Ok(());
        }
        let open: Vec<OpId> = (0..self.len()).map(OpId::from_index).filter(|&op| self.is_open(op)).collect();
        let mut listed: Vec<Option<FxHashSet<u32>>> = Vec::with_capacity(open.len());
        for &op in &open {
            let names = match self.names.values.get(self.micro(op, 0).value) {
                Some(Datum::List(names)) => Some(names),
                _ => None,
            };
            let keys = names.map(|names| {
                let key = |name| {
                    let name = self.names.values.datum(name);
                    self.names.keys.intern(name)
                };
                names.iter().map(key).collect()
            });
            listed.push(keys);
        }
        // The keys that an operation uses or saw, or whose initial value is known.
        let mut used: FxHashSet<u32> = listed.iter().flatten().flatten().copied().collect();
        let columns = &self.columns;
        // A failed operation must not add a key that every listing would have to show. An empty key does no harm, and stored
        // histories have it.
        let are_keys_full = self.header.initial.is_known() && self.header.initial != Value::NULL;
        let counts = (0..self.len()).map(OpId::from_index).flat_map(|op| {
            std::iter::repeat_n(!are_keys_full || self.outcome(op) != Outcome::Fail, self.micro_count(op))
        });
        let micros = columns.micro_function.iter().zip(&columns.micro_object).zip(counts);
        let micros = micros.filter_map(|(micro, counts)| counts.then_some(micro));
        used.extend(micros.filter(|(f, _)| **f != Function::Keys && !f.is_sync()).map(|(_, &key)| key));
        used.extend(self.header.initial_of.keys().map(|key| key.0));
        let mut used: Vec<u32> = used.into_iter().collect();
        used.sort_by_rank();
        if used.len().saturating_mul(open.len()) > MOST {
            return Err(HistoryError::TooLong {
                line: open.first().map_or(0, |&op| self.details.lines.get(op)),
            });
        }
        self.spell_listings(&open, &listed, &used);
        Ok(())
    }

    /// Whether a listing is still as recorded: a list, or nothing.
    fn is_open(&self, op: OpId) -> bool {
        let is_list =
            |value: Value| !value.is_known() || matches!(self.names.values.get(value), Some(Datum::List(_)));
        self.function(op) == Function::Keys
            && self.micro_count(op) == 1
            && self.micro(op, 0).function == Function::Keys
            && is_list(self.micro(op, 0).value)
    }

    fn spell_listings(&mut self, open: &[OpId], listed: &[Option<FxHashSet<u32>>], used: &[u32]) {
        let counts: Vec<usize> = (0..self.len()).map(|op| self.micro_count(OpId::from_index(op))).collect();
        let columns = &mut self.columns;
        let functions = std::mem::take(&mut columns.micro_function);
        let objects = std::mem::take(&mut columns.micro_object);
        let values = std::mem::take(&mut columns.micro_value);
        columns.first.clear();
        let (mut at, mut open) = (0, open.iter().zip(listed).peekable());
        for (op, count) in counts.into_iter().enumerate() {
            columns.first.push(u32::try_from(columns.micro_value.len()).unwrap_or(u32::MAX));
            match open.next_if(|(listing, _)| listing.index() == op) {
                Some((_, listed)) => {
                    for &key in used {
                        let there = listed.as_ref().map(|listed| listed.contains(&key));
                        columns.micro_function.push(Function::Contains);
                        columns.micro_object.push(key);
                        columns.micro_value.push(match there {
                            None => Value::ABSENT,
                            Some(true) => Value::TRUE,
                            Some(false) => Value::FALSE,
                        });
                    }
                    // A listing needs an object, even if there is no key.
                    if used.is_empty() {
                        columns.micro_function.push(Function::Contains);
                        columns.micro_object.push(objects[at]);
                        columns.micro_value.push(if listed.is_some() { Value::FALSE } else { Value::ABSENT });
                    }
                }
                None => {
                    columns.micro_function.extend_from_slice(&functions[at..at + count]);
                    columns.micro_object.extend_from_slice(&objects[at..at + count]);
                    columns.micro_value.extend_from_slice(&values[at..at + count]);
                }
            }
            at += count;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Micro, Operation};

    #[test]
    fn a_listing_says_something_of_every_key() {
        let mut builder = HistoryBuilder::new();
        let (process, x, one) = (builder.process_int(0), builder.key_text("x"), builder.int(1));
        let anonymous = builder.anonymous_key();
        let names = builder.datum(&Datum::List(vec![Datum::text("y")]));
        for (function, key, value) in [
            (Function::Keys, anonymous, names),
            (Function::Write, x, one),
            (Function::Keys, anonymous, Value::ABSENT),
        ] {
            builder.push(&Operation::new(process, function, &[Micro::new(function, key, value)])).unwrap();
        }
        let history = builder.finish().unwrap();
        let said = |op: u32| {
            let name = |micro: crate::history::MicroOp| {
                history.values().plain(history.key_name(micro.key().unwrap()))
            };
            history.micros(OpId(op)).map(|micro| (name(micro).into_owned(), micro.value)).collect::<Vec<_>>()
        };
        assert_eq!(said(0), [("x".to_owned(), Value::FALSE), ("y".to_owned(), Value::TRUE)]);
        assert_eq!(said(1), [("x".to_owned(), one)]);
        assert_eq!(said(2), [("x".to_owned(), Value::ABSENT), ("y".to_owned(), Value::ABSENT)]);
    }
}
