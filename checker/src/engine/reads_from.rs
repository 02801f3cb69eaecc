//! What the weaker models of registers share. They ask for several orders, and all begin with who read from whom.
//!
//! No order of any kind explains a value that nobody wrote. If there is no such value, the model's [`Table`] selects the procedure.
//! That names the operations from which a violation follows, and this module reduces them to a [small core](minimise::registers).

pub(crate) mod assume;
pub(crate) mod by_key;
mod easier;
mod exact_views;
pub(crate) mod known_reads;
mod latest_version;
pub(crate) mod rows;
pub(crate) mod saturation;
mod stronger;
mod table;

use super::finding::Finding;
use super::scope::Scope;
use crate::evidence::{OneStep, Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Meter, Stop, search_by};
use crate::minimise;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{Kind, NONE, Registers, UNKNOWN};
use rustc_hash::FxHashSet;

pub(crate) use table::{Found, Premise, Question, Row, Table};

/// Checks a history of registers by the table of its model.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(table: &Table, scope: Scope<'_>, meter: &Meter) -> Result<Finding, Stop> {
    with_core(table, scope, find(table, scope, meter)?, meter)
}

/// The same, but a violation may only name the operations from which it follows.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn find(table: &Table, scope: Scope<'_>, meter: &Meter) -> Result<Finding, Stop> {
    if let Some(finding) = (table.scan)(scope) {
        return Ok(finding);
    }

    let registers = &scope.registers(meter)?;
    let finding = match registers.sources.thin_air.first() {
        Some(&read) => Finding::one_step(OneStep::ThinAir, registers.op(read), Vec::new()).by("values"),
        None => Question { table, scope, registers, meter }.decide(table.rows)?,
    };
    let mut finding = certain(scope, registers, finding);

    if let Ok(Witness::Synchronised { sync_order, .. }) = &finding.evidence
        && scope.evidence
        && finding.labelling.is_none()
    {
        finding.labelling = (table.label)(scope, registers, sync_order, meter)?;
    }

    finding.vacuous |= is_vacuous_without_cas(scope.model)
        && registers.cas + registers.set_aside == 0
        && registers.versions.is_empty()
        && finding.evidence.is_ok();
    Ok(finding)
}

/// What clients observe never violates such a model. Only a cas, or a value that nobody wrote, can.
pub(crate) fn is_vacuous_without_cas(model: Model) -> bool {
    model == Model::Session(Guarantees::MONOTONIC_WRITES)
}

/// Runs the [scan](Table::scan) of a table under its name.
pub(crate) fn scanned(name: &'static str, scan: impl FnOnce() -> Finding) -> Finding {
    search_by(name, |_| true, scan).by(name)
}

/// A cas of unknown outcome does not show a violation by itself. The operations that read from it are needed to show that it
/// happened.
fn certain(scope: Scope<'_>, registers: &Registers, finding: Finding) -> Finding {
    let named = match &finding.evidence {
        Err(step @ Refutation::OneStep { read, .. }) if scope.history.outcome(*read) != Outcome::Ok => {
            step.named()
        }
        Err(core) if finding.suspected && scope.evidence && registers.cas > 0 => core.named(),
        _ => return finding,
    };

    let mut readers = vec![NONE; registers.len()];
    for node in registers.nodes().rev().filter(|&node| registers.source(node) < UNKNOWN) {
        readers[registers.source(node) as usize] = node;
    }

    let mut doubtful = registers.nodes_of(named.clone());
    let mut suspects = named;
    while let Some(node) = doubtful.pop() {
        let reader = std::mem::replace(&mut readers[node as usize], NONE);
        if reader != NONE && registers.kind(node) == Kind::Cas && registers.is_unanswered(node) {
            suspects.push(registers.op(reader));
            doubtful.push(reader);
        }
    }
    let Finding { evidence, suspected, .. } = Finding::suspects(suspects);
    Finding { evidence, suspected, ..finding }
}

/// Makes a small core of the operations from which a violation follows, where evidence matters.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn with_core(
    table: &Table,
    scope: Scope<'_>,
    finding: Finding,
    meter: &Meter,
) -> Result<Finding, Stop> {
    let Err(Refutation::Core { operations, .. }) = &finding.evidence else { return Ok(finding) };
    // Values alone would close a part of a history with versions far too widely. Its caller makes the core.
    if !finding.suspected || !scope.evidence || scope.history.are_versions_supposed() {
        return Ok(finding);
    }
    let kept: Vec<OpId> = scope.history.ops().filter(|&op| scope.keeps(op)).collect();
    let meter = &meter.with_work(meter.worked() + crate::engine::solver::SHRINKING);
    let violates = |part: &FxHashSet<OpId>| {
        // A check passes over all operations of its history, so a small part is copied.
        let holds = if scope.model != Model::Eventual && scope.history.len() > 64 * part.len() {
            let history = &scope.history.subset(&Vec::from_iter(part.iter().copied()), &[]);
            verdict(table, Scope { history, keep: Some(&history.ops().collect()), ..scope }, meter)
        } else {
            verdict(table, Scope { keep: Some(part), ..scope }, meter)
        };
        if holds == Err(Stop::Budget) { Ok(false) } else { Ok(!holds?) }
    };
    let refutation =
        minimise::registers::core(scope.history, scope.model, &kept, operations, &violates, meter.purpose())?;
    Ok(Finding { evidence: Err(refutation), suspected: false, ..finding })
}

/// Returns only whether the model holds.
pub(crate) fn verdict(table: &Table, scope: Scope<'_>, meter: &Meter) -> Result<bool, Stop> {
    Ok(decide(table, Scope { evidence: false, ..scope }, meter)?.evidence.is_ok())
}
