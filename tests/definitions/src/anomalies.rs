//! The reads of registers that returned an old value, as `docs/anomalies.md` defines them.

use crate::record::{History, Op};
use serde_json::Value;
use std::collections::BTreeSet;

/// The kinds of anomalies.
pub const KINDS: [&str; 6] =
    ["stale", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads", "causal"];

/// What is wrong with a read that counts.
#[derive(Debug)]
pub struct Read {
    /// The position of its line.
    pub line: i64,
    /// The kinds that it is of.
    pub kinds: Vec<&'static str>,
    /// If it is stale: by how much.
    pub staleness: Option<i64>,
}

/// Writes, by their positions among the operations.
type Writes = BTreeSet<usize>;

/// Each successful read, or `None` for one whose value does not name one write. The lines of a process are in program order.
#[must_use]
pub fn reads(history: &History) -> Vec<Option<Read>> {
    let ops = &history.ops;
    let all = || 0..ops.len();
    let sources = Vec::from_iter(all().map(|read| source(history, read)));

    let earlier =
        |op: usize| (0..op).filter(move |&at| ops[at].process == ops[op].process && ops[at].is_answered());
    let made: Vec<Writes> =
        all().map(|op| earlier(op).filter(|&at| written(&ops[at]).is_some()).collect()).collect();
    let seen: Vec<Writes> = all().map(|op| earlier(op).filter_map(|at| sources[at]?).collect()).collect();
    // A cas reads before it writes.
    let seen_by_write = |write: usize| seen[write].iter().copied().chain(sources[write].flatten());

    let past = |read: usize| {
        let (mut past, mut open) = (Writes::new(), Vec::from_iter(&made[read] | &seen[read]));
        while let Some(write) = open.pop() {
            if past.insert(write) {
                open.extend(made[write].iter().copied().chain(seen_by_write(write)));
            }
        }
        past
    };
    let readers: Vec<Vec<usize>> =
        all().map(|u| all().filter(|&read| sources[read] == Some(Some(u))).collect()).collect();
    let is_older = |u: usize, v: usize| match (ops[u].version, ops[v].version) {
        (Some(first), Some(second)) => first < second,
        _ if ops[u].is_answered() => made[v].contains(&u) || precedes(history, &ops[u], &ops[v]),
        _ => readers[u].iter().any(|&read| {
            ops[read].process == ops[v].process && read <= v || precedes(history, &ops[read], &ops[v])
        }),
    };

    let measure = |read: usize| {
        let source = sources[read]?;
        let writes = all().filter(|&v| ops[v].key == ops[read].key && written(&ops[v]).is_some());
        let newer: Writes = writes.filter(|&v| source.is_none_or(|u| u != v && is_older(u, v))).collect();

        let due: [Writes; 6] = [
            newer.iter().copied().filter(|&v| precedes(history, &ops[v], &ops[read])).collect(),
            made[read].clone(),
            seen[read].clone(),
            seen[read].iter().flat_map(|&write| &made[write]).copied().collect(),
            seen[read].iter().flat_map(|&write| seen_by_write(write)).collect(),
            past(read),
        ];
        let kinds = KINDS.into_iter().zip(&due).filter(|(_, due)| !due.is_disjoint(&newer));
        let staleness = due[0].iter().map(|&v| ops[read].start - ops[v].end).max();
        Some(Read { line: ops[read].line, kinds: kinds.map(|kind| kind.0).collect(), staleness })
    };
    all().filter(|&op| is_read(&ops[op])).map(measure).collect()
}

/// Real time. One process has one clock.
fn precedes(history: &History, first: &Op, second: &Op) -> bool {
    let end = if first.process == second.process { first.end } else { history.machines.latest(first.end) };
    history.is_timed && first.is_answered() && end < second.start
}

fn is_read(op: &Op) -> bool {
    op.is_answered() && (op.f == "read" || op.f == "cas" && op.ok != Some(false))
}

fn written(op: &Op) -> Option<&Value> {
    match op.f.as_str() {
        "write" => op.value.as_ref(),
        "delete" => Some(&Value::Null),
        "cas" if !op.is_answered() || op.ok != Some(false) => op.value.as_ref()?.get(1),
        _ => None,
    }
}

/// The one write that the value of a read names. The inner `None` is the initial value.
fn source(history: &History, read: usize) -> Option<Option<usize>> {
    let op = &history.ops[read];
    let value = op.value.as_ref().filter(|_| is_read(op))?;
    let value = if op.f == "cas" { &value[0] } else { value };

    let writes_it =
        |&at: &usize| at != read && history.ops[at].key == op.key && written(&history.ops[at]) == Some(value);
    let mut writers = Vec::from_iter((0..history.ops.len()).filter(writes_it).map(Some));
    writers.extend((*value == history.initial(&op.key)).then_some(None));
    writers.retain(|&source| crate::registers::version_allows(history, read, source));
    (writers.len() == 1).then(|| writers[0])
}
