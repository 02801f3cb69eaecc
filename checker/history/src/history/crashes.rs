//! Crashes: which processes they end, and what happens to an operation in flight.
//!
//! The model decides how long such an operation may still take effect. The result is stored with the operation, as the last
//! instant at which it can have taken effect. So a check of a part of the history does not need to see the crash.
//!
//! ```text
//! P  ├── W(1) ───╳              ├── R ──┤
//!                │← never ended →
//!                ╰ strict-linearizable: took effect by now, or never
//! ```

use super::{Event, EventKind, History, NEVER, OpId, Outcome, ProcessId, ReplicaId};
use crate::sort;

/// The target of a crash.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Crash {
    /// Every process.
    Everything,
    /// One process.
    Process(ProcessId),
    /// One replica: the operations that name it.
    Replica(ReplicaId),
}

impl EventKind {
    /// The target of the crash, or `None` for a remark.
    #[must_use]
    pub fn crash(&self) -> Option<Crash> {
        match self {
            Self::Crash => Some(Crash::Everything),
            Self::ProcessCrash(process) => Some(Crash::Process(*process)),
            Self::ReplicaCrash(replica) => Some(Crash::Replica(*replica)),
            Self::Annotation(_) => None,
        }
    }
}

#[doc(hidden)]
impl History {
    /// The crashes in input order, each with its target and time.
    pub fn crashes(&self) -> impl Iterator<Item = (Crash, Option<i64>)> + Clone + '_ {
        self.events.iter().filter_map(|Event { kind, time, .. }| Some((kind.crash()?, *time)))
    }

    /// Whether a crash ends an operation, if that is in flight.
    #[must_use]
    pub fn is_hit(&self, crash: Crash, op: OpId) -> bool {
        match crash {
            Crash::Everything => true,
            Crash::Process(process) => self.client(op) == process,
            Crash::Replica(replica) => self.replica(op) == Some(replica),
        }
    }

    /// The same history with a crash of the whole system at each of these times. Operations in flight at a crash have no answer.
    ///
    /// # Complexity
    /// O(n) for each crash, and that of [`subset`](Self::subset).
    #[must_use]
    pub fn crashed_at(&self, times: &[i64]) -> Self {
        let under_way = |op: OpId| times.iter().any(|&time| self.start(op) < time && time < self.end(op));
        let all: Vec<OpId> = self.ops().collect();
        let is_cut = |op: &OpId| self.outcome(*op) == Outcome::Ok && under_way(*op);
        let cut: Vec<OpId> = all.iter().copied().filter(is_cut).collect();
        let mut history = self.subset(&all, &cut);
        for &time in times {
            let before = all.iter().filter(|&&op| self.start(op) < time).count();
            let position = u32::try_from(before).expect("a history has fewer than 2^32 operations");
            history.events.push(Event { kind: EventKind::Crash, position, time: Some(time) });
        }
        sort::by(&mut history.events, |a, b| a.position.cmp(&b.position));
        history
    }

    /// The same history in which these operations never returned. Each took effect by its instant, if one is given, or never.
    pub fn cut_off(&self, ended: impl IntoIterator<Item = (OpId, Option<i64>)>) -> Self {
        let mut history = self.clone();
        for (op, latest) in ended {
            history.set_outcome(op, Outcome::Info);
            // A history without times has no such column.
            if let Some(end) = history.columns.end.get_mut(op.index()) {
                *end = NEVER;
            }
            match latest {
                Some(latest) => drop(history.details.latest.insert(op, latest)),
                None => drop(history.details.latest.remove(&op)),
            }
        }
        history
    }

    /// The same history, with an assumption for some operations that have a latest instant: whether they took effect. `None`
    /// means that any time is allowed.
    pub fn supposing(&self, known: impl IntoIterator<Item = (OpId, Option<bool>)>) -> Self {
        let mut history = self.clone();
        for (op, happened) in known {
            match happened {
                Some(true) => {
                    history.set_outcome(op, Outcome::Ok);
                    history.columns.end[op.index()] = history.last_instant(op);
                }
                Some(false) => {
                    history.set_outcome(op, Outcome::Fail);
                    history.details.latest.remove(&op);
                }
                None => drop(history.details.latest.remove(&op)),
            }
        }
        history
    }

    pub(super) fn set_outcome(&mut self, op: OpId, outcome: Outcome) {
        self.apart = false;
        let flags = &mut self.columns.flags[op.index()];
        *flags = *flags & !3 | outcome as u8;
    }

    /// Whether some operations were ended by a crash, and have a latest instant.
    #[inline]
    pub fn has_latest(&self) -> bool {
        !self.details.latest.is_empty()
    }

    /// The last instant at which an operation that a crash ended can have taken effect; `None` for any other one.
    #[inline]
    pub fn latest(&self, op: OpId) -> Option<i64> {
        if self.details.latest.is_empty() { None } else { self.details.latest.get(&op).copied() }
    }

    /// Whether an operation either took effect by some instant, or not at all.
    #[inline]
    pub fn is_doubtful(&self, op: OpId) -> bool {
        self.has_latest() && self.outcome(op) == Outcome::Info && self.details.latest.contains_key(&op)
    }

    /// The last instant at which an operation can have taken effect: its end, or the limit that a crash set.
    #[inline]
    pub fn last_instant(&self, op: OpId) -> i64 {
        self.latest(op).unwrap_or_else(|| self.end(op))
    }
}
