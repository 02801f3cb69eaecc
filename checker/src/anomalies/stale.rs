//! Stale reads: a newer write had ended before they began. O(n), and O(n log n) with a clock error.

use super::Marks;
use super::accesses::{Accesses, Role};
use super::ranking::Ranking;
use crate::history::{NEVER, OpId};
use tribunal_base::sort::Sort;
use tribunal_history::anomalies::AnomalyKind::Stale;

pub(super) fn mark(accesses: &Accesses<'_>, ranking: &Ranking, marks: &mut Marks) {
    let history = accesses.history;
    let end = |write| if accesses.role(write) == Role::Write { history.end(OpId(write)) } else { NEVER };
    let earliest = ranking.suffix_minima(NEVER, end);
    let own = (history.clock_error() > 0).then(|| OwnWrites::of(accesses, ranking, end));

    for &read in &accesses.reads {
        let Some(rank) = ranking.first_newer(read) else { continue };
        let op = accesses.op(read);

        let since = match (earliest[rank as usize], &own) {
            (end, _) if end.saturating_add(history.clock_error()) < history.start(op) => end,
            (end, Some(own)) if end < history.start(op) => own.earliest_end(history.process(op).0, rank),
            _ => continue,
        };
        if since < history.start(op) {
            mark_since(marks, read, since);
        }
    }

    // So far, these reads were compared only with the range of their own process.
    for scattered in &ranking.scattered {
        let since = scattered.newer.iter().map(|range| earliest[range.start as usize]).min().unwrap_or(NEVER);
        for &read in &scattered.reads {
            if since.saturating_add(history.clock_error()) < history.start(accesses.op(read)) {
                mark_since(marks, read, since);
            }
        }
    }
}

/// A read has missed a write that ended at this time.
#[inline]
fn mark_since(marks: &mut Marks, read: u32, since: i64) {
    if !marks.has(read, Stale) || since < marks.missed_since[read as usize] {
        marks.missed_since[read as usize] = since;
        marks.set_if(read, Stale, true);
    }
}

/// The writes of each process. The clock error does not apply between them and its reads.
struct OwnWrites<'a> {
    ranking: &'a Ranking,
    /// Ascending: a process, a rank, and the earliest end of that process's writes from there to the end of the group.
    writes: Vec<(u32, u32, i64)>,
}

impl<'a> OwnWrites<'a> {
    fn of(accesses: &Accesses<'_>, ranking: &'a Ranking, end: impl Fn(u32) -> i64) -> Self {
        let entry =
            |&write: &u32| Some((accesses.history.process(OpId(write)).0, ranking.rank(write)?, end(write)));
        let mut writes = Vec::from_iter(accesses.writes.iter().filter_map(entry));
        writes.sort_by_rank_of(|&(process, rank, _)| (process, rank));

        for group in writes.chunk_by_mut(|a, b| a.0 == b.0 && ranking.group(a.1) == ranking.group(b.1)) {
            let mut earliest = NEVER;
            for (_, _, end) in group.iter_mut().rev() {
                earliest = earliest.min(*end);
                *end = earliest;
            }
        }
        Self { ranking, writes }
    }

    fn earliest_end(&self, process: u32, from: u32) -> i64 {
        let first = self.writes.partition_point(|&(writer, rank, _)| (writer, rank) < (process, from));
        match self.writes.get(first) {
            Some(&(writer, rank, end))
                if writer == process && self.ranking.group(rank) == self.ranking.group(from) =>
            {
                end
            }
            _ => NEVER,
        }
    }
}
