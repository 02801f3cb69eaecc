//! Violations of echoes.

use super::{NOBODYS, Site};
use tribunal_checker::history::Function;

/// An echo that returns a value that nobody sent.
pub(super) fn wrong(site: &mut Site<'_>) -> Option<Vec<usize>> {
    let op = site.candidates().find(|&op| site.row(op).is(Function::Echo))?;
    site.draft.rows[op].b = NOBODYS;
    Some(vec![op])
}
