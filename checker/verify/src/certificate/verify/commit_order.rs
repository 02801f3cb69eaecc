//! What a witness of an isolation level must agree with beside its reads, taken from the recorded operations.
//!
//! The witness has no place for a failed compare-and-set, so these conditions are necessary, and not sufficient.

use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::isolation::{Isolation, Level, Strength, Witnessed};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_transactions::verify::Fault;

/// Checks the sums, versions and failed compare-and-sets against a witness that explains the reads.
pub(super) fn check_details(history: &History, level: Level, witness: &Witnessed) -> Result<(), Fault> {
    let order = witness.commit_order();
    if level.isolation() != Isolation::ReadUncommitted {
        check_sums(history, &order)?;
    }
    if level.of_items() == Level::new(Isolation::Serializable, Strength::RealTime) {
        check_versions_differ(history, &order)?;
    }
    check_refusals(history)
}

/// An increment updates the latest version. So two sums of a counter differ by the amounts that were committed between them.
fn check_sums(history: &History, order: &[OpId]) -> Result<(), Fault> {
    let mut sums: FxHashMap<Option<KeyId>, Option<i64>> = FxHashMap::default();
    for &op in order {
        for step in history.micros(op).filter(|step| step.function == Function::Inc) {
            let sum = sums.entry(step.key()).or_default();
            let computed =
                sum.zip(step.value.as_small_int()).and_then(|(sum, amount)| sum.checked_add(amount));
            let returned = history.returned(op).as_small_int();
            if computed.zip(returned).is_some_and(|(computed, returned)| computed != returned) {
                return Err(Fault::Refuted(format!(
                    "the commit order does not give the sum of operation {op}"
                )));
            }
            *sum = returned.or(computed);
        }
    }
    Ok(())
}

/// No two successful updates of a key made one version.
fn check_versions_differ(history: &History, order: &[OpId]) -> Result<(), Fault> {
    let mut makers = FxHashMap::default();
    for &op in order.iter().filter(|&&op| history.outcome(op) == Outcome::Ok) {
        let Some(version) = history.version(op) else { continue };
        for step in history.micros(op) {
            if matches!(step.function, Function::Write | Function::Append | Function::Inc)
                && let Some(other) = makers.insert((step.key(), version), op).filter(|&other| other != op)
            {
                let version = history.version_text(version);
                return Err(Fault::Refuted(format!(
                    "operations {other} and {op} both made version {version}"
                )));
            }
        }
    }
    Ok(())
}

/// A failed compare-and-set found another value than it expected, so the key must have had one. The engine only doubts
/// such a pass, and the witness claims nothing about it, so it is unverified.
fn check_refusals(history: &History) -> Result<(), Fault> {
    let refusals = Vec::from_iter(history.ops().filter(|&op| history.effect(op).mismatched));
    // A map in the header may give each key another initial value.
    if refusals.is_empty() || history.values().is_map(history.default_initial()) {
        return Ok(());
    }
    let mut values: FxHashMap<KeyId, FxHashSet<Value>> = FxHashMap::default();
    for step in history.ops().filter(|&op| !history.changed_nothing(op)).flat_map(|op| history.micros(op)) {
        if let Some(key) = step.key().filter(|_| step.function != Function::Read) {
            values.entry(key).or_default().insert(step.value);
        }
    }

    for refusal in refusals {
        let compared = history.micro(refusal);
        let Some(key) = compared.key() else { continue };
        let mut held = values.get(&key).into_iter().flatten().copied().chain([history.initial(key)]);
        if held.all(|value| value == compared.value) {
            return Err(Fault::Unverified(format!(
                "operation {refusal} could only have seen the value that it expected"
            )));
        }
    }
    Ok(())
}
