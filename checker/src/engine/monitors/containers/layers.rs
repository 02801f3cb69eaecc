//! Places the operations of values that are ranked from the top down: a value can be found only while no higher one is inside.
//! The values of one *layer* have the same rank, and are not in each other's way.
//!
//! # Algorithm
//! A cell is *free* for a value if no higher value covers it. The insertion takes the last free cell before the value must be
//! inside, or its own first cell if that is later. Each peek and the removal take their first free cell from there on.
//!
//! Within a cell, the values that were inserted earlier act first, from the top down. Then come the operations that found nothing,
//! and then the values that are inserted here, from the bottom up.
//!
//! # Why it is correct
//! Each cell strictly between the insertion and the removal of a value is covered by it or by a higher value. So in a cell that is
//! free for `v`, each higher value is absent, or is removed there before `v` acts, or is inserted there after `v` has acted. The
//! ranking of a stack also leaves a free cell for each insertion, so the value that was pushed last is always the highest.
//!
//! # Complexity
//! O(n log n) for the [free cells](FreeCells). The operations are sorted by counting.

use super::conflict::Conflict;
use super::free_cells::FreeCells;
use super::lifetimes::{Lifetimes, ValueId};
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// A cell, and an item that takes effect in it.
pub(super) type Placed = (u32, u32);

/// The cells of all operations on values.
pub(super) struct Placement {
    last_cell: u32,
    /// The operations on values that were inserted in an earlier cell.
    early: Vec<Placed>,
    /// The other operations, in reverse.
    late: Vec<Placed>,
}

impl Placement {
    /// The legal order, given the cells of the operations that found nothing.
    pub(super) fn around(&self, empty: &[Placed]) -> Vec<u32> {
        let placed = self.early.iter().chain(empty).chain(self.late.iter().rev());
        Csr::new(self.last_cell as usize + 1, placed.copied()).into_items()
    }
}

/// Places the operations of all layers. The error is an operation that has no free cell.
pub(super) fn place<'a>(
    all: &Lifetimes<'_>,
    top_down: impl Iterator<Item = &'a [ValueId]> + Clone,
) -> Result<Placement, Conflict> {
    let end = all.line.end;
    let mut free = FreeCells::new(end);
    // It has cell `c` at `end - c`, so it finds the previous free cell.
    let mut mirrored = FreeCells::new(end);
    let mut early = Vec::with_capacity(all.values.len());
    let mut late = Vec::with_capacity(all.line.op.len());

    for (rank, layer) in top_down.clone().enumerate() {
        for &value in layer {
            let covered = all.covered(value);
            let latest = (covered.start - 1).min(covered.end);
            let entered = (end - mirrored.next(end - latest)).max(all[value].insert_call);
            let first = late.len();
            late.push((entered, all[value].insert));

            for item in all.finders(value) {
                let window = all.window(value, item);
                let cell = free.next(window.start.max(entered));
                if cell >= window.end {
                    let higher = top_down.take(rank).flatten().copied();
                    return Err(Conflict::covered(all, item, Some(value), higher));
                }

                let placed = if cell == entered { &mut late } else { &mut early };
                placed.push((cell, item));
            }

            debug_assert!(entered < covered.start, "a value is inside before its first return");
            late[first..].reverse();
        }

        for covered in layer.iter().map(|&value| all.covered(value)) {
            mirrored.cover(end + 1 - covered.end..end + 1 - covered.start);
            free.cover(covered);
        }
    }
    Ok(Placement { last_cell: end, early, late })
}

/// Places each operation that found nothing in its first cell that no value covers. The cells ascend.
pub(super) fn empty_cells(all: &Lifetimes<'_>) -> Result<Vec<Placed>, Conflict> {
    let mut free = FreeCells::new(all.line.end);
    for value in all.ids() {
        free.cover(all.covered(value));
    }

    let mut placed = Vec::with_capacity(all.empty.len());
    for &item in all.empty {
        let window = all.line.cells(item);
        let cell = free.next(window.start);
        if cell >= window.end {
            return Err(Conflict::covered(all, item, None, all.ids()));
        }
        placed.push((cell, item));
    }

    placed.sort_by_rank();
    Ok(placed)
}
