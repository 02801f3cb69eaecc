//! Places the operations of values that are ranked from the top down: a value can be found only while no higher one is inside.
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

use super::super::priority_queue::Gaps;
use super::conflict::Conflict;
use super::lifetimes::Lifetimes;
use crate::sort;

/// The place in a cell of the operations that found nothing. There are fewer values than this.
const MIDDLE: u32 = u32::MAX / 2;

/// A legal order, or an operation that has no free cell.
pub(super) fn place(all: &Lifetimes<'_>, top_down: &[u32]) -> Result<Vec<u32>, Conflict> {
    let end = all.line.end;
    // The second has cell `c` at `end - c`, so it finds the previous free cell.
    let (mut free, mut mirrored) = (Gaps::new(end), Gaps::new(end));
    // (cell, place in the cell, item)
    let mut placed = Vec::with_capacity(all.line.op.len());

    for (rank, &value) in (0..).zip(top_down) {
        let (covered, insert) = (all.covered(value), all.of(value).insert);
        let latest = (covered.start - 1).min(covered.end);
        let entered = (end - mirrored.next(end - latest)).max(all.line.call[insert as usize]);
        placed.push((entered, u32::MAX - rank, insert));

        for item in all.finders(value) {
            let window = all.window(value, item);
            let cell = free.next(window.start.max(entered));
            if cell >= window.end {
                return Err(Conflict::covered(all, item, Some(value), &top_down[..rank as usize]));
            }
            placed.push((cell, if cell == entered { u32::MAX - rank } else { rank }, item));
        }

        free.cover(covered.start, covered.end);
        mirrored.cover(end + 1 - covered.end, end + 1 - covered.start);
    }
    placed.extend(empty_cells(all, &mut free)?.into_iter().map(|(cell, item)| (cell, MIDDLE, item)));

    // The sort is stable, which keeps the operations of one value in their order.
    sort::by_key(&mut placed, |(cell, place, _)| (cell, place));
    Ok(placed.into_iter().map(|(.., item)| item).collect())
}

/// Each operation that found nothing, after its first cell that no value covers. The cells ascend.
pub(super) fn empty_cells(all: &Lifetimes<'_>, free: &mut Gaps) -> Result<Vec<(u32, u32)>, Conflict> {
    let with_cell = |&item: &u32| match free.next(all.line.call[item as usize]) {
        cell if cell < all.line.ret[item as usize] => Ok((cell, item)),
        _ => Err(Conflict::covered(all, item, None, &Vec::from_iter(all.numbers()))),
    };
    all.empty.iter().map(with_cell).collect()
}
