//! Holds a pass of an isolation level to the facts that its transactions leave out: versions, and what a cas expected if it
//! failed or timed out.
//!
//! A [core model](CoreCheck) that the level implies may refute the pass. The pass stands if a core model holds that implies the
//! level, or if the level also holds with the [`Details`] as further steps. Otherwise it gets a warning, which makes it
//! inconclusive.

use super::Search;
use super::strategy::{self, BUDGETS, Question};
use crate::engine::judgement::{CheckError, Judgement};
use crate::evidence::Witness;
use crate::history::{Function, History};
use crate::isolation::{Bridge, CoreCheck, Details, Level};
use crate::limits::{Allowance, Meter, Purpose};
use crate::problem::contains::Lattice;
use crate::problem::versions;
use crate::verdict::Decision;
use std::sync::atomic::AtomicUsize;
use tribunal_history::advice::{Message, Notice};
use tribunal_transactions::engine::{IsolationDecision, Trial};

/// The steps of the search that confirms a pass: about a second.
const STEPS: u64 = 1 << 26;

/// The [`Allowance`] of a stronger model, beside one look for each operation.
const LOOKS: i64 = 1 << 13;

/// Decides a core model on the same history.
pub(crate) type CheckCore<'a> = &'a dyn Fn(CoreCheck, Purpose) -> Result<Judgement, CheckError>;

/// The result of a level with all that was recorded. `found` is the result of its transactions.
pub(crate) fn judge(
    history: &History,
    level: Level,
    mut found: Judgement,
    check_core: CheckCore<'_>,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let Decision::Consistent(Witness::Transactions(witness)) = &found.verdict else { return Ok(found) };
    if !Details::are_recorded(history) {
        return Ok(found);
    }

    let cores = CoreCheck::all(history, found.spec);
    let lattice = Lattice::of(history);
    let proves = |core: &CoreCheck| {
        core.level.implies(level) && (!history.has_any_version() || lattice.takes_versions(core.model))
    };
    let implied = cores.iter().copied().find(|core| core.refutes(history, level));
    if let Some(core) = implied {
        let of_core = check_core(core, Purpose { wants_witness: false, ..meter.purpose() })?;
        match of_core.verdict {
            Decision::Consistent(_) if proves(&core) => return Ok(found),
            Decision::Consistent(_) => {}
            verdict => return Ok(Judgement::new(found.model, found.spec, verdict, of_core.method)),
        }
    }
    if level.of_items() == CoreCheck::STRICT
        && history.has(Function::Txn)
        && let Some(Err(clash)) = versions::settled(history)
    {
        return Ok(Judgement::new(found.model, found.spec, Decision::Violated(clash), "versions"));
    }

    let bridge = Bridge::traced(history)?;
    let details = Details::new(history, &bridge, level, witness);
    let names = details.names();
    let holds = |&core: &CoreCheck| {
        let check = || check_core(core, Purpose::VERDICT.briefly());
        let of_core = Allowance::new(LOOKS + history.len() as i64).during(check);
        of_core.is_ok_and(|of_core| matches!(of_core.verdict, Decision::Consistent(_)))
    };
    let is_confirmed = names.is_empty()
        || cores.iter().filter(|core| proves(core)).any(holds)
        || details.bridge().is_some_and(|bridge| satisfies(history, &bridge, level, meter));

    if !is_confirmed {
        let names = names.join(" and ");
        let doubt = format!(
            "the reads and writes satisfy {level}, but no order was found that also explains {names}"
        );
        found.notes.push(Notice::Warning(Message::new(doubt)));
    }
    Ok(found)
}

/// Whether a bounded search shows that transactions satisfy a level.
fn satisfies(history: &History, bridge: &Bridge, level: Level, meter: &Meter) -> bool {
    let Ok(trial) = Trial::new(&bridge.transactions) else { return false };
    let question = Question {
        history,
        bridge,
        trial: &trial.for_purpose(Purpose::VERDICT),
        level,
        last_turn: Some(STEPS),
        budgets: &BUDGETS,
        memory: &Search { running: None, meter, held: AtomicUsize::new(0) },
        meter,
    };
    matches!(strategy::decide(&question), IsolationDecision::Consistent(_))
}
