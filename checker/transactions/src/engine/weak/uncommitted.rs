//! Read uncommitted: the elements of each list that was read follow the commit order, and unseen appends come after them.

use super::super::attempt::{Attempt, AttemptResult};
use super::super::cycles;
use crate::graph::{Edge, Graph, Marks, Why};
use crate::history::{Action, TransactionOutcome as Fate};
use crate::sources::NONE;
use rustc_hash::{FxHashMap, FxHashSet};

pub(in super::super) fn judge(attempt: &Attempt<'_>, base: &[Edge], marks: &mut Marks) -> AttemptResult {
    let (history, sources) = (attempt.scene.history, attempt.scene.sources);
    let mut edges = base.to_vec();
    attempt.recorded(&mut edges);
    // For each element: the transaction that appended it, and the position of that operation in the transaction.
    let mut writers: FxHashMap<(u32, u64), (u32, u32)> = FxHashMap::default();
    let lists = sources.is_list.contains(&true);
    for transaction in history.transactions().filter(|&t| lists && history.outcome(t) == Fate::Committed) {
        for (at, op) in (0..).zip(history.ops(transaction)).filter(|(_, op)| op.action == Action::Append) {
            writers.insert((op.key, op.value), (transaction, at));
        }
    }
    let mut order = |key: u32, list: &[u64]| {
        let mut last = (NONE, 0);
        for &element in list {
            let Some(&(writer, at)) = writers.get(&(key, element)) else { continue };
            let again = last.0 == writer && last.1 > at;
            if last.0 != NONE && (last.0 != writer || again) {
                let version = sources.version_by(key, writer).unwrap_or(0);
                edges.push(Edge::new(last.0, writer, Why::Version(version)));
            }
            last = (writer, at);
        }
        last.0
    };
    let lasts: Vec<u32> = (0..history.keys()).map(|key| order(key, history.longest(key))).collect();
    let mut apart = FxHashSet::default();
    for op in history.all_ops() {
        if op.action == Action::ReadList && crate::history::History::prefix(*op).is_none() {
            order(op.key, history.list(*op));
            apart.insert(op.key);
        }
    }
    let committed = |&t: &u32| history.outcome(t) == Fate::Committed;
    for (key, last) in (0..).zip(lasts).filter(|(key, last)| *last != NONE && !apart.contains(key)) {
        let writer = |&element: &u64| Some(writers.get(&(key, element))?.0);
        let seen: FxHashSet<u32> = history.longest(key).iter().filter_map(writer).collect();
        let unseen = sources.versions_of(key).skip(1).map(|version| (version, sources.writer(version)));
        for (version, writer) in unseen.filter(|(_, writer)| committed(writer) && !seen.contains(writer)) {
            edges.push(Edge::new(last, writer, Why::Version(version)));
        }
    }
    let graph = Graph::new(attempt.scene.nodes(), &edges);
    let order = graph.order();
    if order.len() < graph.len() {
        return AttemptResult::Cycles(cycles::short(&graph, marks, |_| 0));
    }
    let commits = |&node: &u32| attempt.scene.transaction(node).is_some_and(|t| committed(&t));
    AttemptResult::Holds(order.into_iter().filter(commits).collect())
}
