//! The history of a run that was killed.
//!
//! The runner writes a call when it ends, so such a history lacks the calls that were in flight. Others may have seen their effects,
//! which would look like a violation. Only the history up to the start of the first missing call is complete, so a violation counts
//! only if that part shows it.

use crate::conclusion::{number, setting, was_killed};
use tribunal_checker::engine::{CheckError, Judgement};
use tribunal_checker::history::{History, MARKS_END, NEVER, OpId, Outcome, ProcessId};
use tribunal_checker::limits::Stop;
use tribunal_checker::verdict::{Decision, Unknown};

/// The runner abandons a call at its timeout, or soon after. This many timeouts leave room for that.
const TIMEOUTS: f64 = 2.0;

/// A time before which no missing call began.
///
/// A missing call began after the last recorded one of its client, and had not timed out when the run was killed. A process ends with
/// an unknown outcome, and its client goes on under a new name.
fn complete_until(history: &History) -> i64 {
    let last_calls = (0..history.process_count())
        .filter_map(|process| history.program_order(ProcessId::from_index(process)).last());
    let mut ends = Vec::from_iter(last_calls.map(|&op| history.end(op)).filter(|&end| end != NEVER));
    ends.sort_unstable_by(|a, b| b.cmp(a));

    let clients = number(history, "clients").map_or(ends.len(), |clients| clients as usize);
    let by_clients = clients.checked_sub(1).and_then(|last| ends.get(last)).copied();
    let by_timeout = number(history, "op_timeout")
        .zip(history.recorded_times().max())
        .map(|(timeout, last)| last.saturating_sub((TIMEOUTS * timeout * 1e9) as i64));
    by_clients.max(by_timeout).unwrap_or(i64::MIN)
}

/// Replaces a violation that missing calls may explain. `check` decides a part of the history.
pub(crate) fn without_false_violation(
    history: &History,
    found: Judgement,
    check: &dyn Fn(&History) -> Result<Judgement, CheckError>,
) -> Judgement {
    let Decision::Violated(refutation) = &found.verdict else { return found };
    // Without the promise of an end, the history may be the counterexample of a finished run.
    let is_killed = setting(history, MARKS_END).is_some() && was_killed(history);
    // No missing call can explain an impossible response.
    if !is_killed || !history.is_timed() || history.first_impossible().is_some() {
        return found;
    }

    let until = complete_until(history);
    let named = refutation.named();
    if !named.is_empty() && !named.iter().any(|&op| has_late_result(history, op, until)) {
        return found;
    }

    let verdict = early_decision(history, until, check).unwrap_or_else(|| {
        let progress = "its missing calls may explain the violation at its end".into();
        Decision::Unknown(Unknown { reason: Stop::Killed, progress })
    });
    Judgement::new(found.model, found.spec, verdict, found.method)
}

fn has_late_result(history: &History, op: OpId, until: i64) -> bool {
    history.outcome(op) != Outcome::Info && history.end(op) > until
}

/// The decision on the history as it was at a time, unless that part is consistent or cannot be checked.
fn early_decision(
    history: &History,
    until: i64,
    check: &dyn Fn(&History) -> Result<Judgement, CheckError>,
) -> Option<Decision> {
    // The calls that stand for those of a store or a log cannot be checked by themselves.
    if history.is_picture() {
        return None;
    }

    let begun = Vec::from_iter(history.ops().filter(|&op| history.start(op) <= until));
    let is_open = |&op: &OpId| has_late_result(history, op, until) && history.outcome(op) == Outcome::Ok;
    let open = Vec::from_iter(begun.iter().copied().filter(is_open));
    match check(&history.stamped_subset(&begun, &open)).ok()?.verdict {
        Decision::Violated(early) => Some(Decision::Violated(early.renamed(&|op| begun[op.index()]))),
        unknown @ Decision::Unknown(_) => Some(unknown),
        Decision::Consistent(_) => None,
    }
}
