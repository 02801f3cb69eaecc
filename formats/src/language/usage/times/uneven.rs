//! Finds a start and an end in one unit, of which one has far fewer digits than the other.
//!
//! A client may note its start in microseconds, and leave the end to a logger that prints milliseconds.

use super::columns::{Column, is_placeholder};
use super::widening::{Resolution, common_unit};
use crate::names::Member;
use rustc_hash::FxHashSet;
use tribunal_history::history::History;

/// The finer column must have this many different last digits among its first times, as a real clock has.
/// Made-up times, such as 1,001 to 2,000 and 2,001 to 3,000, are exact.
const DIFFERENT: usize = 16;
const FIRST: usize = 1 << 10;

/// The coarser of the two columns.
#[derive(Clone, Copy)]
pub(super) struct CoarseColumn {
    pub(super) member: Member,
    pub(super) resolution: Resolution,
}

/// Whether a history needs widening for that reason. Coarse starts invent no order, so they do not count.
pub(crate) fn has_coarse_ends(history: &History) -> bool {
    let ops = || history.ops().take_while(|_| history.is_timed());
    let starts = ops().map(|op| history.start(op));
    let ends = ops().map(|op| history.end(op)).filter(|&end| !is_placeholder(end));
    unit_beside(ends, starts).is_some()
}

/// `common` is the unit of the columns that have none.
pub(super) fn coarse_column(instants: &[Column], common: i64) -> Option<CoarseColumn> {
    let times = |member| {
        let columns = instants.iter().filter(move |column| column.member == Some(member));
        columns.flat_map(move |column| {
            let cells = column.cells.iter().filter(|cell| !is_placeholder(cell.1.rank().0));
            cells.filter_map(move |cell| cell.1.scaled(column.unit.unwrap_or(common)))
        })
    };
    [(Member::End, Member::Start), (Member::Start, Member::End)].into_iter().find_map(|(member, other)| {
        unit_beside(times(member), times(other)).map(|resolution| CoarseColumn { member, resolution })
    })
}

/// The unit of which all `coarse` times are multiples, if the `fine` ones are not.
fn unit_beside(
    coarse: impl Iterator<Item = i64> + Clone,
    fine: impl Iterator<Item = i64>,
) -> Option<Resolution> {
    let fine = Vec::from_iter(fine.take(FIRST));
    let is_finer = |unit: &Resolution| {
        FxHashSet::from_iter(fine.iter().map(|time| time % unit.ticks())).len() >= DIFFERENT
    };

    // Nearly every history shows in its first times that it has no such column.
    common_unit(coarse.clone().take(FIRST)).filter(is_finer)?;
    common_unit(coarse).filter(is_finer)
}
