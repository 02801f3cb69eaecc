//! Solves in epochs of growing length, so that a checkpoint can resume the search.
//!
//! The SAT solver cannot save its state. So each epoch has a new one, which begins with a [`Journal`] of what earlier epochs have
//! learnt. A run that resumes from a journal takes exactly the steps of the run that wrote it.

use super::encoding::{Encoding, Problem};
use super::formula::Journal;
use crate::evidence::Witness;
use crate::history::Mixer;
use crate::limits::{Meter, Running, Stop};
use crate::problem::reads_from::LockCalls;

/// A witness, or `None` if the model is violated.
///
/// # Errors
/// The limit that was reached.
pub(super) fn solve(problem: Problem<'_>, viewers: &[usize], meter: &Meter) -> Result<Option<Witness>, Stop> {
    // A search with a budget is short, and must spend the same in every run.
    let saved = meter
        .saved()
        .filter(|_| meter.work_left() > u64::MAX / 2)
        .map(|saved| (saved, name(problem, viewers)));
    let state = saved.and_then(|(saved, name)| read(&Running::begin(saved, name).before(saved)?));
    let (mut done, mut journal) = state.unwrap_or_default();
    meter.spend(done as usize)?;

    loop {
        let epoch = &meter.with_work((problem.scope.first_epoch + done / 2).min(meter.work_left()));
        let solved = Encoding::new(problem, viewers, false, epoch).and_then(|mut encoding| {
            encoding.formula.resume(&journal);
            let solved = encoding.solve(&[]);
            if solved == Err(Stop::Budget) {
                journal = encoding.formula.journal();
            }
            Ok(solved?.then(|| encoding.witness()))
        });

        let spent = meter.spend(epoch.worked() as usize);
        if solved != Err(Stop::Budget) {
            return solved;
        }

        done += epoch.worked();
        if let Some((saved, name)) = saved {
            Running::begin(saved, name).save(saved, || write(done, &journal));
        }
        spent?;
    }
}

/// The same in every run, and almost certainly different for any other search.
fn name(Problem { scope, registers, .. }: Problem<'_>, viewers: &[usize]) -> u128 {
    let mut name = Mixer::new();
    name.add_bytes(&scope.history.fingerprint().to_le_bytes());
    name.add_bytes(format!("solver {:?} {viewers:?}", scope.model).as_bytes());
    // What releases up to 0.1.4 have learnt about such locks is false.
    if LockCalls::new(scope.history, registers).has_features {
        name.add_bytes(b"rules of mutex");
    }
    for node in registers.nodes() {
        name.add(u64::from(registers.op(node).0) << 32 | u64::from(registers.source(node)));
    }
    name.sum()
}

fn write(done: u64, journal: &Journal) -> Vec<u8> {
    let head = [(done >> 32) as u32, done as u32, journal.variables.len() as u32];
    let numbers = head.iter().chain(journal.variables.as_flattened()).chain(&journal.clauses);
    numbers.flat_map(|number| number.to_le_bytes()).collect()
}

fn read(bytes: &[u8]) -> Option<(u64, Journal)> {
    let numbers: Vec<u32> = bytes.as_chunks().0.iter().copied().map(u32::from_le_bytes).collect();
    let (&[high, low, count], rest) = numbers.split_first_chunk()?;
    let (variables, clauses) = rest.split_at_checked(2 * count as usize)?;

    let journal = Journal { variables: variables.as_chunks().0.to_vec(), clauses: clauses.to_vec() };
    Some((u64::from(high) << 32 | u64::from(low), journal))
}
