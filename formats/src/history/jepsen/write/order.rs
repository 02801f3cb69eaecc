//! The order of a history's calls and responses in a list of events.
//!
//! In a list every event has an instant of its own. Operations that only touch (one ends when another starts) are concurrent, so
//! at equal times calls come before responses. A process that starts its next operation at the very instant at which its last one
//! ended must respond first. So its events come between the calls and the responses of the others. If two processes both do this
//! at one instant, no order exists: each one's new operation would have to be called before the other's old one returned.

use tribunal_base::sort::Sort;
use tribunal_history::history::{Function, History, OpId, Outcome, ProcessId, mention};

/// One line of the list, other than an annotation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Mark {
    /// The operation is called.
    Call(OpId),
    /// Its response.
    Response(OpId),
}

/// A call or response. The list is sorted by these keys, so the most significant field comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    time: i64,
    phase: Phase,
    /// The events of a process keep their order.
    rank: usize,
    op: OpId,
    is_response: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Phase {
    Call,
    Meeting,
    Response,
}

/// The list for a timed history, or the reason why there is none.
pub(super) fn marks(history: &History) -> Result<Vec<(i64, Mark)>, String> {
    let mut keys = Vec::with_capacity(2 * history.len());
    let mut meetings: Vec<(i64, ProcessId)> = Vec::new();
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let first = keys.len();
        one_process(history, process, &mut keys)?;
        meet(&mut keys[first..], |time| meetings.push((time, process)));
    }
    meetings.sort_by_rank();
    meetings.dedup();
    if let Some(pair) = meetings.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        let time = pair[0].0;
        return Err(format!("at {time} two processes each end an operation and start their next"));
    }
    keys.sort_unstable();
    if let Some((a, b)) = tie(history, &keys) {
        return Err(format!(
            "{} and {} start at the same instant, and a list would say which came first",
            mention::operation(Some(history), a),
            mention::operation(Some(history), b)
        ));
    }
    let mark = |key: &Key| if key.is_response { Mark::Response(key.op) } else { Mark::Call(key.op) };
    Ok(keys.iter().map(|key| (key.time, mark(key))).collect())
}

/// Finds two operations that start at one instant, although it matters which is first, because `strict` asks for that.
fn tie(history: &History, keys: &[Key]) -> Option<(OpId, OpId)> {
    let reads = |function| matches!(function, Function::Read | Function::Contains);
    let mut touched = Vec::new();
    for instant in keys.chunk_by(|a, b| a.time == b.time).filter(|instant| instant.len() > 1) {
        touched.clear();
        for op in instant.iter().filter(|key| !key.is_response).map(|key| key.op) {
            touched.extend(
                history.micros(op).map(|micro| (micro.key(), micro.lock(), reads(micro.function), op)),
            );
        }
        // On each object, the operations that change it come first.
        touched.sort_by_rank();
        for object in touched.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)) {
            let (_, _, reads, first) = object[0];
            let other = object.iter().find(|other| history.process(other.3) != history.process(first));
            if let Some(&(.., other)) = other.filter(|_| !reads) {
                return Some((first.min(other), first.max(other)));
            }
        }
    }
    None
}

/// The events of a process, in program order. A call that is never answered gets a response where its process goes on.
fn one_process(history: &History, process: ProcessId, keys: &mut Vec<Key>) -> Result<(), String> {
    let order = history.program_order(process);
    for (i, &op) in order.iter().enumerate() {
        let (start, end) = (history.start(op), history.end(op));
        let next = order.get(i + 1).map(|&next| history.start(next));
        keys.push(Key { time: start, phase: Phase::Call, rank: keys.len(), op, is_response: false });
        let (time, phase) = match (history.outcome(op), next) {
            (Outcome::Info, None) => continue,
            // This response only says that the process continues, so it can come right after the call.
            (Outcome::Info, Some(_)) => (start, Phase::Call),
            (_, Some(next)) if end > next => {
                let operation = mention::operation(Some(history), op);
                return Err(format!("{operation} overlaps the next one of its process"));
            }
            _ => (end, Phase::Response),
        };
        keys.push(Key { time, phase, rank: keys.len(), op, is_response: true });
    }
    Ok(())
}

/// Finds the instants at which a process ends one operation and starts the next; `keys` are in program order.
fn meet(keys: &mut [Key], mut found: impl FnMut(i64)) {
    for instant in keys.chunk_by_mut(|a, b| a.time == b.time) {
        if instant.windows(2).any(|pair| pair[0].is_response && !pair[1].is_response) {
            found(instant[0].time);
            instant.iter_mut().for_each(|key| key.phase = Phase::Meeting);
        }
    }
}
