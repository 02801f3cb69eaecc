//! Which value of a flag says that an update was refused. In a field such as `err` it is not the no.

use super::column::{Column, Context};
use crate::mapping::last_part;
use crate::words::is_error;
use rustc_hash::FxHashSet;
use tribunal_history::history::{Datum, OpId};

/// The other value of a flag and the updates that have it, if the history contradicts that `no` is a refusal.
pub(crate) fn opposite<'c>(
    flag: &'c Column,
    no: &Datum,
    context: &Context<'_>,
) -> Option<(&'c Datum, Vec<OpId>)> {
    let succeeded = flag.values().filter(|&(op, _)| context.is_ok(op));
    let updates = succeeded.clone().filter(|&(op, _)| !context.is_read(op));
    let yes = updates.clone().map(|(_, value)| value).find(|value| *value != no)?;
    let [with_no, with_yes] = [no, yes]
        .map(|wanted| Vec::from_iter(updates.clone().filter(|cell| cell.1 == wanted).map(|cell| cell.0)));

    let reads = context.history.ops().filter(|&op| context.is_read(op));
    let seen = FxHashSet::from_iter(reads.map(|op| context.cell(op)));
    let [seen_with_no, seen_with_yes] =
        [&with_no, &with_yes].map(|ops| ops.iter().filter(|&&op| seen.contains(&context.cell(op))).count());

    // One refused update that is seen may be the bug, unless reads with a result say no as well.
    let mut of_reads = succeeded.filter(|&(op, _)| context.is_read(op) && !context.lacks_result(op));
    let is_beside_results = of_reads.any(|(_, value)| value == no);
    let is_seen_more = seen_with_no * with_yes.len() > 2 * seen_with_yes * with_no.len();
    let is_usual = seen_with_no > 1 && with_no.len() > with_yes.len();

    let is_contradicted = is_error(last_part(&flag.name))
        || is_seen_more && (is_beside_results || seen_with_no > 1)
        || is_usual && is_beside_results;
    if is_contradicted { Some((yes, with_yes)) } else { None }
}
