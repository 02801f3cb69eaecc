//! Streams with a tail: what an operation did, and what it should have done.

use crate::notation::{LONGEST, count, embed};
use tribunal_versions::stream::{Action, Append, Fault, Stream, StreamOutcome, Violation};

fn tail(stream: &Stream, op: usize) -> Option<i64> {
    if let StreamOutcome::Done(tail) = stream.operation(op).outcome { Some(tail) } else { None }
}

pub(super) fn instead(stream: &Stream, found: &Violation) -> Option<String> {
    let (shown, place) = (&found.operations, found.place);
    let action = shown.first().map(|&op| stream.operation(op).action);
    match (found.fault, action) {
        (Fault::RealTime, _) => shown.get(1).and_then(|&op| tail(stream, op)).map(|tail| match action {
            Some(Action::Append(_)) => format!("the tail should be above {tail}"),
            _ => format!("the tail should be {tail} or more"),
        }),
        (Fault::Expected { .. } | Fault::Fence { .. }, _) => Some("should fail".into()),
        (Fault::Overlap, _) => Some(format!("place {place} was given twice")),
        (Fault::Inside, _) => Some("should be seen whole".into()),
        (Fault::Record, _) => Some(format!("should get the record that was appended at {place}")),
        (Fault::Digest, _) => Some("should get the records that were appended".into()),
        (Fault::Nobody { .. }, _) => Some(format!("nobody appended record {place}")),
        (Fault::Tail, Some(Action::Read(from, records))) => {
            Some(format!("the tail should be {}", i128::from(from) + records.len() as i128))
        }
        (Fault::Tail, Some(Action::Append(append))) => {
            Some(format!("the tail should be {} or more", append.records.len()))
        }
        _ => None,
    }
}

pub(super) fn words(stream: &Stream, op: usize) -> (String, String) {
    let (label, did) = match stream.operation(op).action {
        Action::Append(Append { records, expects, fence, sets }) => {
            let mut did = format!("appended {}", count(records.len(), "record"));
            did.extend(expects.map(|tail| format!(" if the tail is {tail}")));
            did.extend(fence.map(|token| format!(" with token {}", stream.token(token))));
            did.extend(sets.map(|token| format!(" and set the token to {}", stream.token(token))));
            let label = sets.map(|token| format!("set {}", stream.token(token)));
            if let Some(label) = label.or(fence.map(|token| format!("append with {}", stream.token(token)))) {
                return (embed(&label, LONGEST), answered(did, tail(stream, op)));
            }
            ("append", did)
        }
        Action::Read(from, records) => {
            ("read", format!("read {} from place {from}", count(records.len(), "record")))
        }
        Action::Digest(_) => ("read", "read all records".into()),
        Action::Tail => ("tail", "asked for the tail".into()),
    };
    let tail = tail(stream, op);
    (tail.map_or_else(|| label.into(), |tail| format!("{label}, tail {tail}")), answered(did, tail))
}

fn answered(did: String, tail: Option<i64>) -> String {
    did + &tail.map_or_else(String::new, |tail| format!("; the answer was tail {tail}"))
}
