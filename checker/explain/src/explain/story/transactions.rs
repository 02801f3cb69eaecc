//! Anomalies of transactions in which no read missed a write: which transaction is shown as the wrong one, on which key, and why.

use crate::explain::lane::with_lane;
use crate::explain::{Explanation, Lane, spans};
use crate::notation::found;
use crate::state::Correction;
use crate::state::State;
use tribunal_checker::history::{Function, History, KeyId, OpId};
use tribunal_checker::isolation::{Anomaly, Proof, Violation, counts_by_answers};

/// Fills in what the explanation lacks.
pub(in crate::explain) fn add(
    history: &History,
    violation: &Violation,
    mut told: Explanation,
) -> Explanation {
    if violation.anomaly == Anomaly::WrongCount {
        return of_count(history, violation, told);
    }
    if let Some(Correction::Total(total)) = told.instead {
        return with_lane(
            history,
            told,
            Lane::of_states("total".into(), vec![(i64::MIN, State::Number(total))]),
        );
    }
    let name = |op: u32| told.names.iter().find(|name| name.op == OpId(op)).map(|name| name.label.clone());
    let (mut key, mut instead) = (violation.key, None);
    match &violation.proof {
        Proof::Read { with, .. } => {
            instead = match violation.anomaly {
                Anomaly::AbortedRead => with
                    .first()
                    .and_then(|&writer| name(writer))
                    .map(|writer| format!("should not see what {writer} wrote")),
                Anomaly::FutureRead => Some("should not see its own later write".into()),
                Anomaly::Internal => Some("should agree with its own earlier step".into()),
                Anomaly::NonRepeatableRead => Some("should read the same value again".into()),
                _ => None,
            };
        }
        Proof::Cycle(steps) if told.guilty.is_empty() => {
            let shown = steps.iter().filter(|step| told.operations.contains(&OpId(step.to)));
            if let Some(step) =
                shown.max_by_key(|step| (step.key.is_some(), history.start(OpId(step.to)), step.to))
            {
                instead = name(step.from).map(|other| format!("cannot come both before and after {other}"));
                (key, told.guilty) = (step.key, vec![OpId(step.to)]);
            }
        }
        _ => {}
    }
    told.key = key.map(KeyId).filter(|key| key.index() < history.key_count());
    told.instead = told.instead.or(instead.map(Correction::Rule));
    told
}

/// The lane has the number of rows after each answered commit.
fn of_count(history: &History, violation: &Violation, mut told: Explanation) -> Explanation {
    let Proof::Read { reader, position, .. } = &violation.proof else { return told };
    let (wrong, spans) = (OpId(*reader), spans(history, &told.operations));
    let Some(count) = history.micros(wrong).nth(*position as usize) else { return told };
    let sums = count.key().map_or_else(Vec::new, |key| counts_by_answers(history, key));
    let end = |op: OpId| if history.is_timed() { Some(history.end(op)) } else { spans.get(&op)?.1 };
    let until = spans.values().map(|span| span.1.unwrap_or(span.0)).max();
    let held =
        sums.iter().map(|&(op, sum)| Some((op.map_or(Some(i64::MIN), end)?, State::Number(sum.into()))));
    // Without times, only the shown operations have a place.
    let mut held = held
        .collect::<Option<Vec<_>>>()
        .filter(|held| held.is_sorted_by_key(|one| one.0))
        .unwrap_or_default();
    held.retain(|one| Some(one.0) <= until);
    let has_written =
        history.micros(wrong).take(*position as usize).any(|step| step.function == Function::Write);
    let found = found(history, count.value);
    let before = held.iter().rfind(|one| one.0 < history.start(wrong));
    told.instead = Some(
        match before.filter(|one| one.1.to_string() != found && !has_written && violation.level.needs_times())
        {
            Some((_, sum)) => Correction::Expected(vec![sum.clone()]),
            None => format!("cannot count {found} here").into(),
        },
    );
    with_lane(history, told, Lane::of_states("rows committed".into(), held))
}
