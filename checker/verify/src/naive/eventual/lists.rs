//! **eventual** for lists.
//!
//! A read shows the initial list, and then each element at most as often as appends of it had begun. A final read has each element
//! at least as often as it was certainly appended. Any two final reads agree on the order of the elements that they have equally
//! often.

use super::Observed;
use crate::evidence::OneStep;
use crate::history::{Function, History, OpId, Outcome, ProcessId};
use crate::spec::replicated::{Action, Event, Events};
use std::collections::{BTreeMap, BTreeSet};

/// Checks a history against the rules.
pub(super) fn observe(history: &History, events: &Events, settle: i64) -> Observed {
    let mut observed = Observed::default();
    let last = last_reads(history);
    // By key: what its final reads have shown.
    let mut shown: BTreeMap<u32, BTreeMap<&[u32], Vec<OpId>>> = BTreeMap::new();

    for read in events.reads().map(|read| &events[read]) {
        let mut require =
            |holds: bool, rule: OneStep| observed.broken.extend((!holds).then_some((rule, read.op)));
        let found = counts(read.found().iter().copied());

        require(read.action != Action::Unexplained, OneStep::ThinAir);
        for (&element, &copies) in &found {
            let starts = events.of_element.of(element).iter().map(|&append| history.start(events[append].op));
            let begun = starts.filter(|&start| start <= history.end(read.op)).count();
            require(copies <= begun, if begun == 0 { OneStep::ThinAir } else { OneStep::Repeated });
        }

        let certain = events
            .of_key
            .of(read.key)
            .iter()
            .map(|&append| &events[append])
            .filter(|append| append.is_certain);
        let is_settled = |append: &Event| {
            i128::from(history.end(append.op)) + i128::from(settle) < history.start(read.op).into()
        };
        if read.action != Action::Unexplained && last.contains(&read.op) && certain.clone().all(is_settled) {
            let appended = counts(certain.filter_map(|append| Some(append.change()?.0)));
            require(
                appended.iter().all(|(element, copies)| found.get(element) >= Some(copies)),
                OneStep::Lost,
            );

            observed.finals.insert(read.op);
            shown.entry(read.key).or_default().entry(read.found()).or_default().push(read.op);
        }
    }

    for lists in shown.values() {
        for (list, reads) in lists {
            if lists.keys().any(|other| common(list, other) != common(other, list)) {
                observed.broken.extend(reads.iter().map(|&read| (OneStep::Diverged, read)));
            }
        }
    }
    observed
}

/// The last read of each key by each process at each replica, even if its result was not recorded.
fn last_reads(history: &History) -> BTreeSet<OpId> {
    let processes = (0..history.process_count()).map(ProcessId::from_index);
    let mut last = BTreeMap::new();
    for &op in processes.flat_map(|process| history.program_order(process)) {
        if history.function(op) == Function::Read && history.outcome(op) == Outcome::Ok {
            last.insert((history.process(op), history.replica(op), history.micro(op).key()), op);
        }
    }
    last.into_values().collect()
}

fn counts(elements: impl Iterator<Item = u32>) -> BTreeMap<u32, usize> {
    let mut counts = BTreeMap::new();
    elements.for_each(|element| *counts.entry(element).or_default() += 1);
    counts
}

/// The elements of a list that another one has equally often.
fn common(list: &[u32], other: &[u32]) -> Vec<u32> {
    let [here, there] = [list, other].map(|list| counts(list.iter().copied()));
    list.iter().copied().filter(|element| here.get(element) == there.get(element)).collect()
}
