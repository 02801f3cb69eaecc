//! Footprints of the types whose state is a map: a call touches the part that it names, or else the parts in its range.

use super::{Invocation, Named, Table};
use crate::history::Datum;
use crate::spec::{CellMachine, Footprints, SequentialSpec};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// The most pairs of a call without a part and a part. They bound the time and the memory that the footprints take.
const PAIRS: usize = 1 << 23;

/// `None` for other types, and if the footprints would be too large.
pub(super) fn machine<'a>(
    spec: &'a Named,
    actions: &'a [(Invocation, Option<Datum>)],
) -> Option<Box<dyn CellMachine + 'a>> {
    let covers = spec.definition.covers?;

    // Only a call that names a part can add it, so no other part ever has a value. A call that names null counts as naming none.
    let named = actions.iter().filter_map(|(op, _)| spec.part_of(op)).map(Cow::into_owned);
    let initial = spec.initial.iter().map(|(part, _)| part.clone());
    let parts: BTreeSet<Datum> = named.chain(initial).chain([Datum::Null]).collect();
    let ranges = actions.iter().filter(|(op, _)| spec.part_of(op).is_none()).count();
    if ranges.saturating_mul(parts.len()) > PAIRS {
        return None;
    }

    let mut footprints = Footprints::default();
    for (op, ret) in actions {
        let writes = !spec.observes(op, ret.as_ref());
        match spec.part_of(op) {
            Some(part) => footprints.push([(part.into_owned(), writes)]),
            None => {
                let covered = parts.iter().filter(|part| covers(spec.definition.row(op.row), op, part));
                footprints.push(covered.map(|part| (part.clone(), writes)));
            }
        }
    }

    Some(footprints.machine(
        |part| spec.initial.get(part).cloned(),
        move |action, held, next| {
            let present = held.iter().filter_map(|(part, value, _)| Some((part.clone(), value.clone()?)));
            let (state, mut count): (Table, usize) = (present.collect(), 0);

            let (op, ret) = &actions[action];
            spec.run(&state, op, ret.as_ref(), &mut |_, after| {
                next.extend(held.iter().map(|(part, ..)| after.get(part).cloned()));
                count += 1;
            });
            Ok(count)
        },
    ))
}
