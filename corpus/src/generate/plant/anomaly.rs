//! Anomalies of transactions, on registers that nobody else uses.
//!
//! Some transactions get extra steps, regardless of their sessions and times. Under the level that the anomaly refutes, no commit
//! order explains these steps alone. So it does not matter what else the transactions do.

use super::super::Violation;
use super::super::draft::{Access, NIL};
use super::Site;
use tribunal_checker::history::Function;

/// A step: the number of its key, whether it writes, and the value; 0 is the initial one.
type Step = (u32, bool, i64);

const READ: bool = false;
const WRITE: bool = true;

/// The extra steps of each transaction that takes part.
fn steps(violation: Violation) -> &'static [&'static [Step]] {
    match violation {
        Violation::IntermediateRead => &[&[(0, WRITE, 1), (0, WRITE, 2)], &[(0, READ, 1)]],
        Violation::CircularInformation => &[&[(0, WRITE, 1), (1, READ, 1)], &[(1, WRITE, 1), (0, READ, 1)]],
        Violation::Vanishes => &[
            &[(0, WRITE, 1), (1, WRITE, 1)],
            &[(0, READ, 1), (0, WRITE, 2), (1, WRITE, 2)],
            &[(0, READ, 2), (1, READ, 1)],
        ],
        Violation::FracturedRead => &[&[(0, WRITE, 1), (1, WRITE, 1)], &[(0, READ, 0), (1, READ, 1)]],
        Violation::Causality => {
            &[&[(0, WRITE, 1)], &[(0, READ, 1), (1, WRITE, 1)], &[(1, READ, 1), (0, READ, 0)]]
        }
        Violation::ReplacedTwice => &[&[(0, READ, 0), (0, WRITE, 1)], &[(0, READ, 0), (0, WRITE, 2)]],
        Violation::LongFork => &[
            &[(0, WRITE, 1)],
            &[(1, WRITE, 1)],
            &[(0, READ, 1), (1, READ, 0)],
            &[(0, READ, 0), (1, READ, 1)],
        ],
        Violation::WriteSkew => &[&[(0, READ, 0), (1, WRITE, 1)], &[(1, READ, 0), (0, WRITE, 1)]],
        _ => &[],
    }
}

pub(super) fn plant(site: &mut Site<'_>, violation: Violation) -> Option<Vec<usize>> {
    let parts = steps(violation);
    let candidates = site.candidates().filter(|&op| site.row(op).is(Function::Txn));
    let planted: Vec<usize> = candidates.take(parts.len()).collect();
    if planted.len() < parts.len() {
        return None;
    }
    let first = u32::try_from(site.options.keys).ok()?;
    for (&op, steps) in planted.iter().zip(parts) {
        let range = site.draft.accesses_of(site.row(op));
        let mut accesses = site.draft.accesses[range].to_vec();
        accesses.extend(steps.iter().map(|&(key, writes, value)| Access {
            function: if writes { Function::Write } else { Function::Read },
            key: first + key,
            value: if value == 0 { NIL } else { value },
        }));
        let row = &mut site.draft.rows[op];
        row.a = i64::try_from(site.draft.accesses.len()).ok()?;
        row.b = i64::try_from(accesses.len()).ok()?;
        site.draft.accesses.extend(accesses);
    }
    Some(planted)
}
