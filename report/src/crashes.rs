//! Crashes in pictures: a line through the rows of the processes that it ends.

#[cfg(feature = "check")]
use super::notation::{embed, process};
use tribunal_base::sort::Sort;
use tribunal_history::history::{Crash, History, NEVER, OpId, Outcome, ProcessId};

/// A crash in words: who crashed.
#[cfg(feature = "check")]
pub(crate) fn crash_text(history: &History, kind: &tribunal_history::history::EventKind) -> String {
    match kind.crash() {
        Some(Crash::Process(id)) => format!("crash of {}", process(history, id)),
        Some(Crash::Replica(replica)) => {
            format!("crash of {}", embed(&history.values().plain(history.replica_name(replica)), 24))
        }
        _ => "crash".into(),
    }
}

/// A crash between operations that are drawn.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Line {
    pub(crate) time: i64,
    /// The processes whose rows it crosses.
    pub(crate) ends: Vec<ProcessId>,
}

/// The crashes that came while these operations were under way, or between them.
pub(crate) fn among(history: &History, ops: &[OpId]) -> Vec<Line> {
    let start = ops.iter().map(|&op| history.start(op)).min();
    let ends = |&op: &OpId| if history.end(op) == NEVER { history.start(op) } else { history.end(op) };
    let (Some(from), Some(to), true) = (start, ops.iter().map(ends).max(), history.is_timed()) else {
        return Vec::new();
    };
    let is_open = ops.iter().any(|&op| history.outcome(op) == Outcome::Info);
    let mut lines: Vec<Line> = Vec::new();
    for (crash, time) in history.crashes() {
        let Some(time) = time.filter(|&time| time >= from && (time <= to || is_open)) else { continue };
        let under_way = |op: &OpId| history.start(*op) < time && time < history.end(*op);
        let hits = |op: &&OpId| match crash {
            Crash::Replica(_) => under_way(op) && history.is_hit(crash, **op),
            _ => history.is_hit(crash, **op),
        };
        let mut ends: Vec<ProcessId> = ops.iter().filter(hits).map(|&op| history.process(op)).collect();
        ends.sort_by_rank();
        ends.dedup();
        if !ends.is_empty() {
            lines.push(Line { time, ends });
        }
    }
    lines.sort_by_rank_of(|line| line.time);
    // One line stands for crashes at the same time. Of many crashes after all operations, only the first is shown.
    let behind = lines.partition_point(|line| line.time <= to);
    lines.truncate(behind + 1);
    lines
}

/// The position of an instant among ascending positions with known times: between its neighbours, or up to `last`.
pub(crate) fn place(ticks: &[(f64, Option<i64>)], time: i64, last: f64) -> f64 {
    let known = || ticks.iter().filter_map(|&(place, at)| Some((place, at?)));
    let before = known().rfind(|&(_, at)| at <= time);
    let after = known().find(|&(_, at)| at >= time).map_or(last, |tick| tick.0);
    match before {
        Some((place, at)) if at == time => place,
        Some((place, _)) => f64::midpoint(place, after),
        None => after,
    }
}
