//! Violations of banks.

use super::Site;
use tribunal_checker::history::Function;

/// A read whose total is too high by one.
pub(super) fn wrong_total(site: &mut Site<'_>) -> Option<Vec<usize>> {
    let read = site.candidates().find(|&op| site.row(op).is(Function::Read))?;
    let first = site.draft.accesses_of(site.row(read)).start;
    site.draft.accesses[first].value += 1;
    Some(vec![read])
}
