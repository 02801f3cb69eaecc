//! Where each row goes.

use super::events::{Carried, EventsBy};
use super::sizes::Packing;
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};
use tribunal_arrow::grid::{Grid, GridHistory};
use tribunal_formats::columns::outline::{Outline, RowKind};
use tribunal_formats::{FormatError, ReadOptions};

/// One shuffle of a table. Histories go by their ids.
#[derive(Serialize, Deserialize)]
pub(super) struct Plan {
    /// The parts of the histories that are not split.
    pub whole: Packing,
    pub splits: FxHashMap<u64, KeySplit>,
    /// If there are any, all other histories are done.
    pub only: FxHashSet<u64>,
}

/// The split of one history.
#[derive(Serialize, Deserialize)]
pub(super) struct KeySplit {
    pub objects: Packing,
    pub events: Option<EventsBy>,
    /// By chunk.
    pub carried: Vec<Carried>,
    pub first_slice: usize,
    /// Where each of its slices but the first begins.
    pub borders: Vec<i64>,
}

impl Plan {
    pub(super) fn parts(&self) -> usize {
        self.splits.values().map(|split| split.objects.end).fold(self.whole.end, usize::max)
    }

    /// For each part, the numbers of its rows in one chunk. Those of one history ascend.
    pub(super) fn route(
        &self,
        grid: &Grid<'_>,
        chunk: usize,
        options: &ReadOptions,
    ) -> Result<Vec<Vec<u64>>, FormatError> {
        let mut parts = vec![Vec::new(); self.parts()];
        for history in grid.histories()? {
            if let Some(split) = self.splits.get(&history.id) {
                split.route(grid, &history, chunk, options, &mut parts)?;
            } else if self.only.is_empty() || self.only.contains(&history.id) {
                parts[self.whole.part(history.id)].extend(history.rows.iter().map(|&row| grid.number(row)));
            }
        }
        Ok(parts)
    }
}

impl KeySplit {
    fn route(
        &self,
        grid: &Grid<'_>,
        history: &GridHistory,
        chunk: usize,
        options: &ReadOptions,
        parts: &mut [Vec<u64>],
    ) -> Result<(), FormatError> {
        let outline = Outline::new(grid.members(), options);
        let are_paired = self.events.is_some_and(|order| order != EventsBy::Sorting);
        let mut open = self.carried[chunk].clone();

        grid.visit(&history.rows, &outline.columns(), |row, cells| {
            let mut object = outline.object(cells);
            match are_paired.then(|| outline.kind(cells)) {
                Some(RowKind::Invocation) => _ = open.insert(outline.process(cells), object),
                Some(RowKind::Response) => object = open.remove(&outline.process(cells)).unwrap_or(object),
                _ => {}
            }
            parts[self.objects.part(object)].push(grid.number(row));
        })
    }
}
