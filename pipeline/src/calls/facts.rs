//! The type and the counts that a report gives for typed calls. Those of their history may differ, because it
//! only stands in for them.

use std::collections::HashSet;
use tribunal_checker::engine::CallRecording;
use tribunal_checker::history::{Function, History, Outcome as Effect};
use tribunal_checker::spec::{BuiltInType, SequentialSpec};
use tribunal_report::{CheckResult, Reads};

pub(super) fn correct(results: &mut [CheckResult], recording: &CallRecording<'_>, history: &History) {
    let is_outline = history.has(Function::Call);
    let keys =
        if is_outline { HashSet::<u64>::from_iter(recording.parts()).len() } else { history.key_count() };
    let reads = if is_outline { declared_reads(recording) } else { None };

    for result in results {
        result.type_name = recording.built_in_type.and_then(BuiltInType::own_name);
        result.size.keys = keys;
        if result.reads.is_some() {
            result.reads = reads.or(result.reads);
        }
    }
}

/// The calls that the spec declares as reads, if they are the only ones with a result. Updates that all
/// return the same, such as `None`, have none.
fn declared_reads(recording: &CallRecording<'_>) -> Option<Reads> {
    let mut reads = Reads::default();
    let mut of_updates = None;
    for call in &recording.calls {
        if recording.spec.observes(&call.op, None) {
            reads.total += 1;
            reads.checked += usize::from(call.outcome == Effect::Ok && call.ret.is_some());
        } else if let Some(result) = call.ret
            && *of_updates.get_or_insert(result) != result
        {
            return None;
        }
    }
    if reads.total > 0 { Some(reads) } else { None }
}
