//! Models that check each key by itself: separates the hard keys from the others.
//!
//! A key is hard if a value was written more than once and read, or, for slow, if it has a cas. The other keys are checked
//! together, by [saturation](super::saturation). Then each hard key is checked alone.
//!
//! Correct: cache and slow are about the operations on one key at a time. So are monotonic reads and read-your-writes, because
//! they force only an order of the writes to one key. The orders of different keys can be concatenated.

use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::Witness;
use crate::limits::Stop;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{Kind, Parts, Registers};
use crate::sort;
use crate::sync;

/// Whether a model checks each key by itself.
pub(crate) fn is_local(model: Model) -> bool {
    match model {
        Model::Cache | Model::Slow => true,
        Model::Session(set) => (Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES).contains(set),
        _ => false,
    }
}

/// A function that checks registers without splitting them.
type Alone<'a> = &'a (dyn Fn(&Registers) -> Result<Finding, Stop> + Sync);

/// Checks registers against a model that checks each key by itself.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(scope: Scope<'_>, registers: &Registers, alone: Alone<'_>) -> Result<Finding, Stop> {
    let mut hard = vec![false; registers.keys];
    for node in registers.nodes() {
        let cas = registers.kind(node) == Kind::Cas && scope.model != Model::Cache;
        let open = registers.sources.class_of(node).is_some();
        hard[registers.key(node) as usize] |= cas || open;
    }
    let is_hard = |node: &u32| hard[registers.key(*node) as usize];
    let (mut apart, easy): (Vec<u32>, Vec<u32>) = registers.nodes().partition(is_hard);
    if apart.is_empty() {
        return alone(registers);
    }
    sort::by_key(&mut apart, |node| registers.key(node));
    let sources: Vec<u32> = registers.nodes().map(|node| registers.source(node)).collect();
    let mut parts = Parts::new(registers, &sources);
    let mut finding = alone(&parts.take(&easy))?;
    if finding.evidence.is_err() {
        return Ok(finding);
    }
    let keys = apart.chunk_by(|&a, &b| registers.key(a) == registers.key(b));
    let keys: Vec<Registers> = keys.map(|nodes| parts.take(nodes)).collect();
    let judged: Vec<Finding> = sync::try_map(keys.len(), |key| alone(&keys[key]))?;
    for of_key in judged {
        finding.method = of_key.method;
        finding.suspected = of_key.suspected;
        match (&mut finding.evidence, of_key.evidence) {
            (Ok(all), Ok(more)) => add(all, more),
            (evidence, refutation) => {
                *evidence = refutation;
                break;
            }
        }
    }
    Ok(finding)
}

/// Appends the witness of another key to a witness.
fn add(all: &mut Witness, more: Witness) {
    match (&mut *all, more) {
        (Witness::Views(all), Witness::Views(more)) => all.extend(more),
        (
            Witness::Arbitrated { reads_from: all, arbitration: first },
            Witness::Arbitrated { reads_from: more, arbitration: then },
        ) => {
            all.extend(more);
            first.extend(then);
        }
        _ => *all = Witness::Omitted,
    }
}
