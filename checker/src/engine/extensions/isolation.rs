//! Checks a history against an isolation level.

mod banks;
mod counts;
pub(crate) mod details;
mod run;
mod strategy;

use crate::engine::judgement::{CheckError, Judgement};
use crate::evidence::{Refutation, Witness};
use crate::history::{History, Mixer, Outcome};
use crate::isolation::{
    Bridge, Level, Prepared, Proof, Refuted, Witnessed, counts_fit, has_counts, is_count,
};
use crate::limits::{Meter, Running, SavedSearches, Stop, search_by};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::{Decision, Unknown};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use strategy::{BUDGETS, Budgets, Question};
use tribunal_transactions::engine::{IsolationDecision as Found, Memory, Stop as Ended};

/// Checks a history against a level.
pub(crate) fn judge(
    history: &History,
    model: Model,
    level: Level,
    spec: SpecKind,
    saved: Option<&Arc<SavedSearches>>,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    judge_within(history, model, level, spec, saved, meter, &BUDGETS)
}

fn judge_within(
    history: &History,
    model: Model,
    level: Level,
    spec: SpecKind,
    saved: Option<&Arc<SavedSearches>>,
    meter: &Meter,
    budgets: &Budgets,
) -> Result<Judgement, CheckError> {
    let has_timeout = meter.left().is_some();
    let by_rows = |work| {
        let has_answer = |found: &Result<(Bridge, Found), _>| !matches!(found, Ok((_, Found::Unknown(_))));
        search_by("search-of-transactions", has_answer, || counts::judge(history, level, meter, work))
    };
    let is_counted = has_counts(history);
    if is_counted && (!counts_fit(history, level) || Prepared::of(history).is_err()) {
        let (bridge, found) = by_rows((!has_timeout).then_some(budgets.guesses))?;
        return Ok(judgement(history, model, spec, &bridge, found, meter));
    }
    let ready = Prepared::of(history)?;
    let bridge = &ready.bridge;
    let running = saved.map(|searches| (Running::begin(searches, name(history, model, spec)), &**searches));
    let memory = &Search { running, meter, held: AtomicUsize::new(0) };
    let trial = &ready.trial().for_purpose(meter.purpose());
    // A timeout from the user is respected. Without one, guessing the parts of sums could take years.
    let last_turn = (bridge.transactions.has_counters() && !has_timeout).then_some(budgets.guesses);
    let found =
        strategy::decide(&Question { history, bridge, trial, level, last_turn, budgets, memory, meter });
    // A counter does not tell which count is wrong.
    let is_vague = matches!(&found, Found::Violated(one) if matches!(one.proof, Proof::Core { .. }) || one.key.is_some_and(|key| is_count(history, key)));
    if is_counted
        && is_vague
        && let Ok((bridge, found @ Found::Violated(_))) = by_rows(Some(budgets.guesses / 16))
    {
        return Ok(judgement(history, model, spec, &bridge, found, meter));
    }
    Ok(judgement(history, model, spec, bridge, found, meter))
}

/// The judgement of what was found, in the ids of the history.
fn judgement(
    history: &History,
    model: Model,
    spec: SpecKind,
    bridge: &Bridge,
    found: Found,
    meter: &Meter,
) -> Judgement {
    let verdict = match found {
        Found::Consistent(witness) => {
            Decision::Consistent(Witness::Transactions(Witnessed::new(&bridge.ops, witness)))
        }
        Found::Violated(violation) => {
            Decision::Violated(Refutation::Transactions(Refuted::new(&bridge.ops, &violation)))
        }
        Found::Unknown(ended) => {
            let reason = match ended {
                Ended::Work | Ended::Sums | Ended::Beginning => Stop::Budget,
                Ended::Interrupted if meter.is_full() => Stop::Memory,
                Ended::Interrupted => meter.check().err().unwrap_or(Stop::Interrupted),
            };
            let progress = match ended {
                Ended::Work if bridge.transactions.has_counters() => {
                    "many transactions may have made the sums that were read; with a timeout the search \
                     goes on until then"
                        .into()
                }
                Ended::Work if has_counts(history) => {
                    "many rows may have made the counts; with a timeout the search goes on until then".into()
                }
                Ended::Sums | Ended::Beginning => ended.to_string(),
                _ => format!("{} transactions", bridge.ops.len()),
            };
            Decision::Unknown(Unknown { reason, progress })
        }
    };
    let method = if bridge.transactions.is_empty() { "nothing to judge" } else { "order of transactions" };
    let mut judgement = Judgement::new(model, spec, verdict, method).with_remarks(bridge.overdraft.clone());
    judgement.vacuous =
        !history.ops().any(|op| history.outcome(op) == Outcome::Ok && !history.function(op).is_sync());
    judgement
}

/// A search for an order of transactions. Its work is counted, and what it learns may be kept.
struct Search<'a> {
    running: Option<(Running, &'a SavedSearches)>,
    meter: &'a Meter,
    held: AtomicUsize,
}

impl Memory for Search<'_> {
    fn before(&self) -> Option<Vec<u32>> {
        let (running, searches) = self.running.as_ref()?;
        let state = running.before(searches)?;
        let (words, rest) = state.as_chunks();
        rest.is_empty().then(|| words.iter().copied().map(u32::from_le_bytes).collect())
    }

    fn is_asked(&self) -> bool {
        self.running.as_ref().is_some_and(|(running, searches)| running.is_asked(searches))
    }

    fn keep(&self, learnt: Vec<u32>) {
        if let Some((running, searches)) = &self.running {
            running.save(searches, || learnt.into_iter().flat_map(u32::to_le_bytes).collect());
        }
    }

    fn is_kept(&self) -> bool {
        self.running.is_some()
    }

    fn hold(&self, bytes: usize) -> bool {
        self.held.fetch_add(bytes, Ordering::Relaxed);
        self.meter.charge(bytes).is_ok()
    }
}

impl Drop for Search<'_> {
    fn drop(&mut self) {
        self.meter.refund(self.held.load(Ordering::Relaxed));
    }
}

/// A number that identifies the search. It is the same in every run, and almost never shared with another search.
fn name(history: &History, model: Model, spec: SpecKind) -> u128 {
    let mut name = Mixer::new();
    name.add_bytes(&history.fingerprint().to_le_bytes());
    name.add_bytes(format!("isolation {spec:?} {model:?}").as_bytes());
    name.sum()
}

#[cfg(test)]
mod tests;
