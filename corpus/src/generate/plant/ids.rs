//! Violations of identifiers.

use super::{REACH, Site};
use tribunal_checker::history::Function;

/// One object gives out the same identifier twice.
pub(super) fn duplicate(site: &mut Site<'_>) -> Option<Vec<usize>> {
    let (first, second) = pair(site, |_, _| true)?;
    site.draft.rows[second].a = site.row(first).a;
    Some(vec![first, second])
}

/// The second identifier was requested after the first was given out, but is smaller.
pub(super) fn backward(site: &mut Site<'_>) -> Option<Vec<usize>> {
    let (first, second) = pair(site, |first, second| site.before(first, second))?;
    let rows = &mut site.draft.rows;
    (rows[first].a, rows[second].a) = (rows[second].a, rows[first].a);
    Some(vec![first, second])
}

/// Two operations on one object, the second called after the first.
fn pair(site: &Site<'_>, wanted: impl Fn(usize, usize) -> bool) -> Option<(usize, usize)> {
    site.candidates().filter(|&op| site.row(op).is(Function::Generate)).find_map(|second| {
        let first = (second.saturating_sub(REACH)..second).rev().find(|&first| {
            site.row(first).is(Function::Generate)
                && site.row(first).object == site.row(second).object
                && wanted(first, second)
        })?;
        Some((first, second))
    })
}
