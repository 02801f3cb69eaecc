//! Witnesses of fifo and causal in which each process reorders a stretch of one common order.
//!
//! If the common order extends program order (causal: and reads-from), so does every view whose stretch keeps those edges that lie
//! within it. A read returns the last write to its key in the stretch, or else the last one before the stretch.
//!
//! # Complexity
//! O(m log m) for a witness of m entries.

use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::orders::{ABSENT, processes};
use crate::certificate::verify::reads_from::Sources;
use crate::certificate::verify::registers::write_of;
use crate::evidence::{ReadsFrom, View};
use crate::history::{KeyId, OpId, Outcome};
use crate::model::Model;
use rustc_hash::FxHashMap;

pub(super) fn check(
    case: &Case<'_>,
    order: &[OpId],
    views: &[View],
    reads_from: &ReadsFrom,
) -> Result<(), Fault> {
    let history = case.history;
    let places = case.orders.places(order)?;
    let happened = order.iter().copied().filter(|&op| history.outcome(op) == Outcome::Info).collect();
    let sources = Sources::new(case, reads_from, happened)?;
    if let Some(op) = history.ops().find(|&op| sources.takes_part(case, op) != (places[op.index()] != ABSENT))
    {
        return refuted(format!("the timeline is wrong about whether operation {op} took effect"));
    }

    let mut writes: FxHashMap<KeyId, Vec<OpId>> = FxHashMap::default();
    for &op in order {
        let Some((key, _)) = write_of(history, op) else { continue };
        if sources.of(op).is_some() {
            return refuted(format!("windows do not show that the cas {op} succeeds in every view"));
        }
        writes.entry(key).or_default().push(op);
    }

    let timeline = Timeline { case, previous: previous(case, &places), places, sources, writes };
    timeline.stretch(order)?;

    let mut is_explained = vec![false; history.len()];
    for view in views {
        timeline.replay(view, &mut is_explained)?;
    }
    match reads_from.iter().find(|(read, _)| !is_explained[read.index()]) {
        Some((read, _)) => refuted(format!("operation {read} is not in the window of its process")),
        None => one_for_each_process(views),
    }
}

fn one_for_each_process(views: &[View]) -> Result<(), Fault> {
    let mut seen = rustc_hash::FxHashSet::default();
    if views.iter().all(|view| view.key.is_none() && view.process.is_some_and(|process| seen.insert(process)))
    {
        return Ok(());
    }
    refuted("a window is of the wrong process or key, or is there twice")
}

/// For each operation, the last `ok` operation of its process before it that is on the timeline.
fn previous(case: &Case<'_>, places: &[u32]) -> Vec<Option<OpId>> {
    let mut previous = vec![None; places.len()];
    for process in processes(case.history) {
        let mut last = None;
        for &op in case.history.program_order(process) {
            previous[op.index()] = last;
            if places[op.index()] != ABSENT && case.history.outcome(op) == Outcome::Ok {
                last = Some(op);
            }
        }
    }
    previous
}

struct Timeline<'a> {
    case: &'a Case<'a>,
    places: Vec<u32>,
    previous: Vec<Option<OpId>>,
    sources: Sources,
    /// The writes to each key, in order.
    writes: FxHashMap<KeyId, Vec<OpId>>,
}

impl Timeline<'_> {
    /// Checks that the operations are a stretch of the timeline, each after its predecessors. Returns where the stretch begins.
    fn stretch(&self, order: &[OpId]) -> Result<u32, Fault> {
        self.case.orders.known(order)?;
        let start = order.iter().map(|op| self.places[op.index()]).min().unwrap_or(0);
        let mut is_passed = vec![false; order.len()];

        for &op in order {
            let source = self.sources.write(op).filter(|_| self.case.model == Model::Causal);
            for earlier in self.previous[op.index()].into_iter().chain(source) {
                let offset = self.places[earlier.index()].checked_sub(start);
                if offset.is_some_and(|offset| is_passed.get(offset as usize) != Some(&true)) {
                    return refuted(format!(
                        "operation {earlier} must come before {op}, but does not in a view"
                    ));
                }
            }

            let place = self.places[op.index()];
            match is_passed.get_mut((place - start) as usize) {
                Some(is_passed @ false) if place != ABSENT => *is_passed = true,
                _ => return refuted("a window is not a stretch of the timeline"),
            }
        }
        Ok(start)
    }

    /// Checks a window, and marks the reads of its process.
    fn replay(&self, view: &View, is_explained: &mut [bool]) -> Result<(), Fault> {
        let history = self.case.history;
        let start = self.stretch(&view.order)?;
        let last_before = |key: KeyId| {
            let writes = self.writes.get(&key)?;
            writes[..writes.partition_point(|write| self.places[write.index()] < start)].last().copied()
        };

        let mut latest: FxHashMap<KeyId, OpId> = FxHashMap::default();
        for &op in &view.order {
            let key = history.micro(op).key().expect("a register has a key");
            match self.sources.of(op) {
                None => drop(latest.insert(key, op)),
                Some(_) if view.process != Some(history.process(op)) => {}
                Some(source) if source == latest.get(&key).copied().or_else(|| last_before(key)) => {
                    is_explained[op.index()] = true;
                }
                Some(_) => {
                    return refuted(format!("operation {op} does not read the latest value in a view"));
                }
            }
        }
        Ok(())
    }
}
