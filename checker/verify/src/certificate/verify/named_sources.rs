//! Evidence about registers whose [versions](crate::versions) name the sources of reads.
//!
//! A witness is first checked as if there were no versions. Then its sources and its orders of writes must agree with them.
//!
//! A core must have every write with a version that the versions of its plain reads allow. Each other source that is left out gets
//! a *stand-in*: a write of that value with unknown outcome, no version, and a process of its own. In a witness of the whole
//! history, a stand-in can take the place of that source. So if the core is violated with its stand-ins, so is the whole.

use super::Case;
use super::fault::{Fault, refuted};
use super::registers::{mismatched, read_of, write_of};
use crate::evidence::{ReadsFrom, View, Witness};
use crate::history::{Function, KeyId, OpId, Outcome, ProcessId, Value};
use crate::model::Model;
use crate::model::versions::order_writes;
use crate::versions::{SourceRule, check_sources, of_read};
use rustc_hash::{FxHashMap, FxHashSet};

/// Checks that a valid witness also agrees with the versions.
pub(super) fn check_witness(case: &Case<'_>, witness: &Witness) -> Result<(), Fault> {
    let history = case.history;
    let of_views = |views: &'_ [View]| views.iter().map(|view| view.order.clone()).collect::<Vec<_>>();
    let (orders, reads_from): (Vec<Vec<OpId>>, Option<&ReadsFrom>) = match witness {
        Witness::View(order) => (vec![order.clone()], None),
        Witness::Views(views) => (of_views(views), None),
        Witness::Causal { views, reads_from } => (of_views(views), Some(reads_from)),
        Witness::Windows { order, reads_from, .. } => (vec![order.clone()], Some(reads_from)),
        Witness::ReadsFrom(reads_from) => (Vec::new(), Some(reads_from)),
        Witness::Arbitrated { reads_from, arbitration } => (vec![arbitration.clone()], Some(reads_from)),
        Witness::Synchronised { reads_from, arbitration, .. } => (arbitration.clone(), Some(reads_from)),
        _ => return refuted("it says nothing about the versions"),
    };
    let replayed = || orders.iter().flat_map(|order| replay(case, order)).collect();
    let reads_from: ReadsFrom = reads_from.cloned().unwrap_or_else(replayed);

    let named = orders.iter().flatten().copied().chain(reads_from.iter().filter_map(|pair| pair.1));
    let named: FxHashSet<OpId> = named.filter(|&op| history.outcome(op) == Outcome::Info).collect();
    let has_happened = |op: &OpId| history.outcome(*op) == Outcome::Ok || named.contains(op);
    let happened: Vec<OpId> =
        history.ops().filter(|op| write_of(history, *op).is_some() && has_happened(op)).collect();
    let versions = check_sources(history, &happened, &reads_from).or_else(refuted)?;
    if !order_writes(case.model) {
        return Ok(());
    }

    // A key that nobody reads needs no view, but its writes still need an order.
    let ordered: FxHashSet<OpId> = orders.iter().flatten().copied().collect();
    let processes = (0..history.process_count()).map(ProcessId::from_index);
    let unordered = processes.map(|process| {
        let own = history.program_order(process).iter().copied();
        own.filter(|op| history.outcome(*op) == Outcome::Ok && !ordered.contains(op)).collect::<Vec<OpId>>()
    });
    for order in orders.iter().cloned().chain(unordered) {
        let mut last: FxHashMap<Option<KeyId>, (i64, OpId)> = FxHashMap::default();
        for (op, &version) in order.iter().filter_map(|op| Some((*op, versions.get(op)?))) {
            let before = last.insert(history.micro(op).key(), (version, op));
            if let Some((_, earlier)) = before.filter(|before| before.0 > version) {
                return refuted(format!(
                    "it puts operation {earlier} before {op}, which has a lower version"
                ));
            }
        }
    }
    Ok(())
}

/// What each read of a view returns.
fn replay(case: &Case<'_>, view: &[OpId]) -> ReadsFrom {
    let mut last: FxHashMap<KeyId, OpId> = FxHashMap::default();
    let mut found = Vec::new();
    for &op in view {
        found.extend(read_of(case.history, op).map(|(key, _)| (op, last.get(&key).copied())));
        last.extend(write_of(case.history, op).map(|(key, _)| (key, op)));
    }
    found
}

/// The stand-ins of a core.
///
/// # Errors
/// If it leaves out a write that a stand-in cannot replace.
pub(super) fn stand_ins(
    case: &Case<'_>,
    rule: &SourceRule<'_>,
    core: &[OpId],
) -> Result<Vec<(KeyId, Value)>, Fault> {
    let history = case.history;
    let (mut stand_ins, mut slots, mut taken) = (Vec::new(), FxHashSet::default(), FxHashSet::default());
    for &read in core.iter().filter(|&&op| history.outcome(op) != Outcome::Fail) {
        let is_refusal = mismatched(history, read);
        if history.effect(read).found.is_none() && !is_refusal {
            continue;
        }
        let compared = history.micro(read);
        let may_be_source = |&write: &OpId| {
            let fits =
                write_of(history, write).is_some_and(|(_, value)| (value == compared.value) != is_refusal);
            fits && !core.contains(&write) && (is_refusal || rule.allows(read, Some(write)))
        };
        let mut outside =
            compared.key().into_iter().flat_map(|key| case.writes_to(key)).filter(may_be_source);

        let source = match of_read(history, read) {
            None => outside.next(),
            Some(version) => {
                let outside: Vec<OpId> = outside.collect();
                if let Some(write) = outside.iter().find(|&&write| history.version(write).is_some()) {
                    return refuted(format!(
                        "the core leaves out operation {write}, which could explain the rest"
                    ));
                }
                // One write makes one version.
                let is_new = slots.insert((compared.key(), compared.value, version));
                outside.into_iter().find(|&write| is_new && taken.insert(write))
            }
        };
        stand_ins.extend(source.and_then(|write| write_of(history, write)));
    }
    Ok(stand_ins)
}

/// No write can have the value and the version that an operation found.
pub(super) fn wrong_version(case: &Case<'_>, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    let history = case.history;
    let (Some((key, value)), Outcome::Ok) = (read_of(history, read), history.outcome(read)) else {
        return refuted(format!("operation {read} is not a read of a register with a known result"));
    };
    let shows = |op: OpId| {
        let effect = history.effect(op);
        effect.left.or(effect.found).filter(|_| effect.certain && history.micro(op).key() == Some(key))
    };

    let is_wrong = match (SourceRule::new(history, case.model), with) {
        (Some(rule), [] | [_]) => {
            let is_latest = |&write: &OpId| shows(write).is_some() && rule.allows(read, Some(write));
            let is_initial = value == history.initial(key) && rule.allows(read, None);
            let has_source =
                case.writers(key, value).any(|write| write != read && rule.allows(read, Some(write)));
            !is_initial
                && !has_source
                && with.iter().all(is_latest)
                && with.is_empty() == rule.allows(read, None)
        }
        // In real time, a version has one value.
        (None, &[other]) if case.model == Model::Linearizable => {
            let version = history.recorded_version(read).filter(|_| history.function(read) == Function::Read);
            version.is_some()
                && version == history.recorded_version(other)
                && shows(other).is_some_and(|held| held != value)
        }
        _ => false,
    };
    if is_wrong {
        Ok(())
    } else {
        refuted(format!("the version of operation {read} does not contradict its value"))
    }
}
