//! Which step an anomaly of transactions is blamed on.

use crate::missed::blamed_step;
use std::collections::HashSet;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{History, OpId};
use tribunal_claims::{Access, Anomaly, At, Dependency, Edge, Evidence, Transactions, VersionOrder};
use tribunal_transactions::history::TransactionOutcome;

/// The steps that may be to blame, the likeliest first.
pub(crate) fn candidates(history: &History, numbered: &Transactions, anomaly: &Anomaly) -> Vec<At> {
    let lost = LostAppend::of(history, numbered, &anomaly.evidence).map(|lost| lost.read.at());
    let usual = blamed_step(history, &anomaly.evidence);

    let mut reads = numbered.reads(anomaly);
    reads.sort_by_rank_of(|at| (history.start(at.operation), at.operation, at.step as u64));
    reads.reverse();

    // A write is blamed only if the evidence has no read.
    let usual = usual.filter(|at| reads.is_empty() || reads.contains(at));
    lost.into_iter().chain(usual).chain(reads).collect()
}

/// The step of the `blamed` transaction.
pub(crate) fn step(
    history: &History,
    numbered: &Transactions,
    anomaly: &Anomaly,
    blamed: OpId,
) -> Option<At> {
    candidates(history, numbered, anomaly).into_iter().find(|at| at.operation == blamed)
}

/// A committed append that no read shows, and a list that went on without it.
#[derive(Clone, Copy)]
pub(crate) struct LostAppend {
    pub(crate) append: Access,
    pub(crate) read: Access,
}

impl LostAppend {
    /// The lost append that a cycle rests on.
    pub(crate) fn of(history: &History, numbered: &Transactions, evidence: &Evidence) -> Option<Self> {
        let Evidence::Cycle(edges) = evidence else { return None };
        let pairs: HashSet<(OpId, OpId)> = edges.iter().map(|edge| (edge.from, edge.to)).collect();
        let precedes = |a: OpId, b: OpId| match history.is_timed() {
            true => history.end(a) < history.start(b),
            // The rest of the cycle is all that is known about the order.
            false => pairs.contains(&(a, b)),
        };

        let of_edge = |edge: &Edge| {
            let &VersionOrder::List(read) = edge.why.order()? else { return None };
            let append = edge.why.write()?;

            // A list that was read before the commit, or that only ends early, may still get the element.
            let is_overtaken =
                last_appender(numbered, read).is_some_and(|last| precedes(append.operation, last));
            let is_skipped = matches!(edge.why, Dependency::Ww { .. })
                && [edge.from, read.operation].iter().any(|&later| precedes(append.operation, later));

            let is_overdue = (is_overtaken || is_skipped) && !numbered.shows(read, append);
            (is_overdue && !is_ever_read(numbered, append)?).then_some(Self { append, read })
        };
        edges.iter().find_map(of_edge)
    }
}

/// The other transaction that appended the last element of a list.
fn last_appender(numbered: &Transactions, read: Access) -> Option<OpId> {
    let history = &numbered.history;
    let (reader, _, read) = numbered.resolve(read)?;
    let &last = history.list(read).last()?;

    let appends = |&&t: &&u32| {
        history.ops(t).iter().any(|step| step.key == read.key && step.writes() && step.value() == Some(last))
    };
    numbered.touching(read.key).iter().find(appends).filter(|&&t| t != reader).map(|&t| numbered.operation(t))
}

fn is_ever_read(numbered: &Transactions, append: Access) -> Option<bool> {
    let history = &numbered.history;
    let (writer, _, append) = numbered.resolve(append)?;
    let element = append.value()?;

    let others = numbered
        .touching(append.key)
        .iter()
        .filter(|&&t| t != writer && history.outcome(t) == TransactionOutcome::Committed);
    let mut steps = others.flat_map(|&t| history.ops(t));
    Some(steps.any(|&step| step.key == append.key && history.list(step).contains(&element)))
}
