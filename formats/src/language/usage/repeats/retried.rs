//! Finds the operations that the joining of [retries](crate::usage::retries) looks at, so that all others can stay repeats.
//!
//! It looks at the operations of a client that share an id, and counts those between them. To notice a client that has changed its
//! name, it also looks at the first and the last operation of each.

use super::Repeats;
use super::operations::{Operation, Outline, Place};
use crate::json::Token;
use crate::mapping::{Mapping, REQUEST};
use crate::usage::{Record, apply};
use rustc_hash::{FxBuildHasher, FxHashMap};
use std::hash::BuildHasher;

#[derive(Default)]
struct Client {
    /// The places of its operations among all operations.
    operations: Vec<u32>,
    last_start: Option<(i64, u32)>,
    /// The turn at which each id first came, by its hash. A collision only keeps more operations whole.
    first_turns: FxHashMap<u64, u32>,
    /// The first and the last turn of each span that must be kept whole. They are in order, and do not overlap.
    spans: Vec<(u32, u32)>,
}

impl Repeats {
    /// For each operation, whether it must be kept whole. `None` unless those of each client stand in the order of their starts.
    pub(super) fn retried(
        &self,
        operations: &[Operation],
        rows: &[Record],
        outlines: &[Outline<'_>],
        mapping: &Mapping,
    ) -> Option<Vec<bool>> {
        let ids = (0..rows.len()).map(|model| self.place_of_id(model, &rows[model], mapping));
        let ids = ids.collect::<Option<Vec<_>>>()?;
        let id = |place: u32| {
            let entry = &self.entries[place as usize];
            Some(self.at(entry, ids[entry.row()]?)).filter(|id| !matches!(id, Token::Null | Token::Text("")))
        };

        let mut clients: FxHashMap<Token<'_>, Client> = FxHashMap::default();
        for (place, operation) in (0..).zip(operations) {
            let call = &self.entries[operation.call as usize];
            let client = clients.entry(self.process(call, outlines)?).or_default();

            let start = self.instant(call, outlines).filter(|_| operation.answer.is_none());
            if std::mem::replace(&mut client.last_start, start) > start {
                return None;
            }
            match id(operation.call).or_else(|| id(operation.answer?)) {
                // Floats may spell one id in several ways.
                Some(Token::Absent | Token::Raw(_)) => return None,
                id => client.add(place, id),
            }
        }

        let mut needed = vec![false; operations.len()];
        for Client { operations, spans, .. } in clients.values() {
            let between = spans.iter().flat_map(|&(first, last)| &operations[first as usize..=last as usize]);
            for &place in between.chain(operations.first()).chain(operations.last()) {
                needed[place as usize] = true;
            }
        }
        Some(needed)
    }

    /// Where the records of a model have their id, if they have one. `None` if that is a collection.
    fn place_of_id<'r>(&self, model: usize, row: &'r Record, mapping: &Mapping) -> Option<Option<Place<'r>>> {
        let mut paths =
            mapping.fields.iter().filter(|place| *place.role == *REQUEST).flat_map(|place| &place.paths);
        let found = paths.find_map(|path| {
            let (at, rest) = apply::locate(row, path)?;
            Some((path, apply::inside(&row.fields[at].value, rest)?))
        });
        found.map_or(Some(None), |(path, value)| self.place(model, path, value).map(Some))
    }
}

impl Client {
    fn add(&mut self, place: u32, id: Option<Token<'_>>) {
        let turn = self.operations.len() as u32;
        self.operations.push(place);

        let Some(id) = id else { return };
        let mut first = *self.first_turns.entry(FxBuildHasher.hash_one(id)).or_insert(turn);
        if first < turn {
            while let Some((earlier, _)) = self.spans.pop_if(|(_, last)| *last >= first) {
                first = first.min(earlier);
            }
            self.spans.push((first, turn));
        }
    }
}
