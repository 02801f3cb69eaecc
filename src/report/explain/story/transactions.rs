//! Anomalies of transactions in which no read missed a write: which transaction is shown as the wrong one, on which key, and why.

use crate::report::explain::Explanation;
use tribunal_checker::history::{History, KeyId, OpId};
use tribunal_checker::isolation::{Anomaly, Proof, Violation};

/// Fills in what the explanation lacks.
pub(in crate::report::explain) fn add(
    history: &History,
    violation: &Violation,
    mut told: Explanation,
) -> Explanation {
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
    told.instead = told.instead.or(instead);
    told
}
