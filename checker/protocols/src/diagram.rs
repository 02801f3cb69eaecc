//! A figure with its cuts, and with remarks on events that cross a cut or wait for a decision.

use crate::checkpoints::recovery_line;
use crate::figure::{Figure, Mark};
use crate::log::{Action, Log, NONE};
use std::collections::BTreeSet;
use std::ops::Deref;

/// The most snapshots that are drawn.
const SNAPSHOTS: usize = 8;

/// What reports draw of a log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Diagram {
    figure: Figure,
    /// For each mark, whether its process saves its state.
    pub checkpoints: Vec<bool>,
    /// The snapshot of the violation; without one, the recovery line and the first snapshots.
    pub cuts: Vec<Cut>,
}

/// A line across the lanes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cut {
    /// `snapshot 1`, or `recovery line`.
    pub name: String,
    /// For each lane, how many of the figure's marks are above the line there. The last of them may be its checkpoint.
    pub rows: Vec<usize>,
}

impl Diagram {
    /// Like [`Figure::of`].
    #[must_use]
    pub fn of(log: &Log, violation: &[u32]) -> Self {
        let (mut figure, shown, lanes) = Figure::with_numbers(log, violation);
        let cuts = cuts(log, &shown, &lanes, violation.first().copied());

        let cut = cuts.first().filter(|_| !violation.is_empty());
        let is_above = |(at, mark): (usize, &Mark)| cut.is_some_and(|cut| at < cut.rows[mark.lane]);
        let above: Vec<bool> = figure.marks.iter().enumerate().map(is_above).collect();

        for ((mark, waits), &is_above) in figure.marks.iter_mut().zip(waiting(log, &shown)).zip(&above) {
            let remark = match (mark.from.iter().any(|&from| above[from] != is_above), is_above) {
                (true, true) => ", an orphan",
                (true, false) => ", which was in transit",
                _ if waits => ", and never decided",
                _ => "",
            };
            mark.sentence += remark;
        }
        Self { figure, checkpoints: shown.iter().map(|&event| log.is_checkpoint(event)).collect(), cuts }
    }

    /// The diagram of a violation with this figure. Only a log with votes or checkpoints has more to show, and needs the `events`.
    #[must_use]
    pub fn of_violation(log: &Log, figure: &Figure, events: &[u32]) -> Self {
        if !log.is_schedule() && (log.has_commits() || log.checkpoints().next().is_some()) {
            return Self::of(log, events);
        }
        Self { figure: figure.clone(), checkpoints: vec![false; figure.marks.len()], cuts: Vec::new() }
    }
}

impl Deref for Diagram {
    type Target = Figure;

    fn deref(&self) -> &Figure {
        &self.figure
    }
}

/// The snapshot of a violation's checkpoint. Without a violation, the recovery line and the snapshots that are shown.
fn cuts(log: &Log, shown: &[u32], lanes: &[u32], wrong: Option<u32>) -> Vec<Cut> {
    let is_member = |&event: &u32| log.is_checkpoint(event) && log[event].subject != NONE;
    // The row of an event, or else of the last one before it in its process that is shown.
    let row = |process: u32, event: u32| {
        let earlier = || shown.iter().rposition(|&one| log[one].process == process && one < event);
        shown.iter().position(|&one| one == event).or_else(earlier).map_or(0, |at| at + 1)
    };

    let snapshot = |member: u32| {
        let own = |process| {
            log.checkpoints()
                .find(|&one| (log[one].process, log[one].subject) == (process, log[member].subject))
        };
        let rows = lanes.iter().map(|&process| own(process).map_or(0, |event| row(process, event)));
        Cut { name: format!("snapshot {}", log.what(member)), rows: rows.collect() }
    };
    if let Some(wrong) = wrong {
        return Some(wrong).filter(is_member).map(snapshot).into_iter().collect();
    }

    let recovery = log.checkpoints().next().and_then(|_| recovery_line(log)).map(|line| {
        let rows = lanes.iter().map(|&process| match line.get(process as usize) {
            None | Some(&NONE) => shown.len(),
            Some(&event) if log[event].process == process && log.is_checkpoint(event) => row(process, event),
            Some(_) => 0,
        });
        Cut { name: "recovery line".into(), rows: rows.collect() }
    });
    let mut seen = BTreeSet::new();
    let firsts = shown.iter().copied().filter(is_member).filter(|&event| seen.insert(log[event].subject));
    recovery.into_iter().chain(firsts.take(SNAPSHOTS).map(snapshot)).collect()
}

/// For each event, whether it is a yes whose process never decides.
fn waiting(log: &Log, shown: &[u32]) -> Vec<bool> {
    let part = |event: u32| (log[event].process, log[event].subject);
    let mut open: BTreeSet<_> =
        shown.iter().filter(|&&one| log[one].action == Action::VoteYes).map(|&one| part(one)).collect();
    for decision in log.with(Action::DecideCommit).chain(log.with(Action::DecideAbort)) {
        open.remove(&part(decision));
    }
    shown.iter().map(|&event| log[event].action == Action::VoteYes && open.contains(&part(event))).collect()
}
