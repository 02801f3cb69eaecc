//! Which procedures check a history of registers, and why in this order. This covers the models that ask for several orders, or
//! for less than one.
//!
//! # By model
//! - *eventual* is one [scan](crate::engine::related::eventual); *regular* and *safe* are decided [write by
//!   write](crate::engine::related::staleness).
//! - The *client-centric guarantees* are read off the replicas' [logs](crate::engine::client_centric::logs), if there are any.
//!
//! # All others
//! No order of any kind explains a value that nobody wrote. If there is no such value, the [table](super::table) selects the
//! procedure.
//!
//! Procedures name the operations from which a violation follows. This module reduces them to a [small
//! core](minimise::registers), once.

use super::{saturation, table};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::{OneStep, Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::minimise;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::Registers;
use rustc_hash::FxHashSet;

/// Checks a history of registers against a model that is not one view of everything.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(scope: Scope<'_>, meter: &Meter) -> Result<Finding, Stop> {
    if scope.model == Model::Eventual {
        return with_core(scope, crate::engine::related::eventual::decide(scope), meter);
    }
    if scope.model.is_one_writer() {
        return Ok(crate::engine::related::staleness::decide_one_writer(scope));
    }
    if let Model::Session(set) = scope.model
        && !scope.history.logs().is_empty()
    {
        return Ok(crate::engine::client_centric::logs::decide(scope, set));
    }
    let registers = scope.registers(meter)?;
    let mut finding = match registers.sources.thin_air.first() {
        Some(&read) => Finding::one_step(OneStep::ThinAir, registers.op(read), Vec::new(), "values"),
        None => table::decide(scope, &registers, meter)?,
    };
    finding = certain(scope, &registers, finding);
    finding = with_core(scope, finding, meter)?;
    if let Ok(Witness::Synchronised { sync_order, .. }) = &finding.evidence
        && scope.evidence
        && finding.labelling.is_none()
    {
        finding.labelling = saturation::labelled(scope, &registers, sync_order, meter)?;
    }
    // What clients observe never violates it. Only a cas, or a value that nobody wrote, can.
    finding.vacuous |= scope.model == Model::Session(Guarantees::MONOTONIC_WRITES)
        && registers.cas == 0
        && finding.evidence.is_ok();
    finding.notes.extend(registers.notes());
    Ok(finding)
}

/// A cas of unknown outcome does not show a violation by itself. The operations that read from it are needed to show that it
/// happened.
fn certain(scope: Scope<'_>, registers: &Registers, finding: Finding) -> Finding {
    let Err(Refutation::OneStep { read, with, .. }) = &finding.evidence else { return finding };
    if scope.history.outcome(*read) == Outcome::Ok {
        return finding;
    }
    let mut met = vec![*read];
    met.extend(with);
    let mut node = registers.nodes().find(|&node| registers.op(node) == *read);
    while let Some(cas) = node.filter(|&node| scope.history.outcome(registers.op(node)) == Outcome::Info) {
        node = registers.nodes().find(|&other| registers.source(other) == cas);
        match node.map(|reader| registers.op(reader)) {
            Some(reader) if !met.contains(&reader) => met.push(reader),
            _ => break,
        }
    }
    Finding::suspects(met, finding.method)
}

/// Makes a small core of the operations from which a violation follows, where evidence matters.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn with_core(scope: Scope<'_>, finding: Finding, meter: &Meter) -> Result<Finding, Stop> {
    let Err(Refutation::Core { operations, .. }) = &finding.evidence else { return Ok(finding) };
    if !finding.suspected || !scope.evidence {
        return Ok(finding);
    }
    let kept: Vec<OpId> = scope.history.ops().filter(|&op| scope.keeps(op)).collect();
    let meter = &meter.with_work(meter.worked() + crate::engine::solver::SHRINKING);
    let violates = |part: &FxHashSet<OpId>| {
        // A check passes over all operations of its history, so a small part is copied.
        let holds = if scope.model != Model::Eventual && scope.history.len() > 64 * part.len() {
            let history = &scope.history.subset(&Vec::from_iter(part.iter().copied()), &[]);
            verdict(Scope { history, keep: Some(&history.ops().collect()), ..scope }, meter)
        } else {
            verdict(Scope { keep: Some(part), ..scope }, meter)
        };
        if holds == Err(Stop::Budget) { Ok(false) } else { Ok(!holds?) }
    };
    let refutation = minimise::registers::core(scope.history, scope.model, &kept, operations, &violates)?;
    Ok(Finding { evidence: Err(refutation), suspected: false, ..finding })
}

/// Returns only whether the model holds.
pub(crate) fn verdict(scope: Scope<'_>, meter: &Meter) -> Result<bool, Stop> {
    Ok(decide(Scope { evidence: false, ..scope }, meter)?.evidence.is_ok())
}
