//! Violations that are cycles: every step must be certain, and the level must forbid their sequence.

use super::facts::Facts;
use super::{Fault, refuted};
use crate::certificate::{Because, Step, Why};
use crate::history::{Action, History, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};

pub(super) fn check(history: &History, level: Level, steps: &[Step]) -> Result<(), Fault> {
    let facts = Facts::new(history);
    let case = Case { history, level, facts };
    let closed = steps.iter().zip(steps.iter().cycle().skip(1)).all(|(step, next)| step.to == next.from);
    if steps.is_empty() || !closed {
        return refuted("the steps do not lead back to where they began");
    }
    for step in steps {
        if !case.holds(step) {
            return refuted(format!(
                "{} does not hold from transaction {} to {}",
                step.why.name(),
                step.from,
                step.to
            ));
        }
    }
    if case.forbids(steps) { Ok(()) } else { refuted(format!("{level} allows such a cycle")) }
}

/// One of the two moments of a transaction: its reads belong to the first, and its writes to the second.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Half {
    Snapshot,
    Commit,
}

impl Half {
    /// The halves that each kind of order connects, for levels that have one total order. If a transaction is one moment, any
    /// step may follow any other.
    fn of(isolation: Isolation) -> Option<fn(Why) -> (Self, Self)> {
        use Half::{Commit, Snapshot};
        match isolation {
            Isolation::Serializable | Isolation::RepeatableRead | Isolation::CursorStability => {
                Some(|_| (Commit, Snapshot))
            }
            Isolation::Snapshot => {
                Some(|why| if why == Why::Replaces { (Snapshot, Commit) } else { (Commit, Snapshot) })
            }
            Isolation::GeneralizedSnapshot => Some(|why| match why {
                Why::Replaces => (Snapshot, Commit),
                Why::RealTime | Why::Session => (Commit, Commit),
                _ => (Commit, Snapshot),
            }),
            Isolation::PrefixConsistency => Some(|why| match why {
                Why::Replaces => (Snapshot, Commit),
                Why::Version => (Commit, Commit),
                _ => (Commit, Snapshot),
            }),
            _ => None,
        }
    }
}

struct Case<'a> {
    history: &'a History,
    level: Level,
    facts: Facts<'a>,
}

impl Case<'_> {
    /// Whether the level forbids a cycle of these steps.
    fn forbids(&self, steps: &[Step]) -> bool {
        let after = |allowed: &dyn Fn(Why) -> bool| {
            let before = steps.iter().cycle().skip(steps.len() - 1);
            steps.iter().zip(before).all(|(step, before)| step.why != Why::Replaces || allowed(before.why))
        };
        let replaced = steps.iter().filter(|step| step.why == Why::Replaces).count();
        let versions = steps.iter().any(|step| step.why == Why::Version);
        match self.level.isolation() {
            Isolation::Serializable | Isolation::RepeatableRead => true,
            Isolation::Snapshot => after(&|why| why != Why::Replaces),
            Isolation::GeneralizedSnapshot => after(&|why| matches!(why, Why::Reads | Why::Version)),
            Isolation::PrefixConsistency => after(&|why| !matches!(why, Why::Replaces | Why::Version)),
            Isolation::ParallelSnapshot => replaced <= 1,
            // The writer that replaced the initial version was seen, through one step or through a path.
            Isolation::TransactionalCausal => replaced == 0 || replaced == 1 && !versions,
            Isolation::ReadAtomic => replaced == 0 || replaced == 1 && !versions && steps.len() == 2,
            Isolation::MonotonicAtomicView => {
                replaced == 0 || replaced == 1 && steps.len() == 2 && self.earlier(steps)
            }
            // A value that a cursor holds is not replaced before the cursor's transaction writes it.
            Isolation::CursorStability => steps
                .iter()
                .filter(|step| step.why == Why::Replaces)
                .all(|step| step.key.is_some_and(|key| self.updated(key, step.from).is_some())),
            _ => replaced == 0,
        }
    }

    /// Whether a reader saw a transaction, and then read an older version.
    fn earlier(&self, steps: &[Step]) -> bool {
        let (mut seen, mut missed) = (None, None);
        for step in steps {
            let (reader, writer) =
                if step.why == Why::Reads { (step.to, step.from) } else { (step.from, step.to) };
            let Some(key) = step.key else { return false };
            for (at, source) in self.facts.sources(reader, key) {
                match step.why {
                    Why::Reads if source == Some(writer) => seen = seen.or(Some(at)),
                    Why::Replaces if source != Some(writer) => missed = Some(at),
                    _ => {}
                }
            }
        }
        seen.zip(missed).is_some_and(|(seen, missed)| seen < missed)
    }

    fn holds(&self, step: &Step) -> bool {
        let (history, &Step { from, to, .. }) = (self.history, step);
        let committed = |t| history.outcome(t) == TransactionOutcome::Committed;
        match (step.why, step.key) {
            (Why::Session, _) => {
                let same = history.session(from) == history.session(to);
                self.level.strength() >= Strength::Session && same && from < to && committed(from)
            }
            (Why::RealTime, _) => {
                let before = history.is_timed() && history.end(from) < history.start(to);
                self.level.needs_times() && before && committed(from)
            }
            (Why::Reads, Some(key)) => self.facts.sources(to, key).any(|(_, source)| source == Some(from)),
            (Why::Version, Some(key)) => {
                from != to
                    && self.facts.writes(to, key)
                    && self.after(key, Some(from), to, step.because.as_ref())
            }
            (Why::Replaces, Some(key)) => {
                let later = |source| self.after(key, source, to, step.because.as_ref());
                let replaced = |source: Option<u32>| source != Some(to) && later(source);
                // Under cursor stability, only a value that a cursor held is protected from being replaced.
                from != to
                    && match self.level.isolation() {
                        Isolation::CursorStability => self.updated(key, from).is_some_and(replaced),
                        _ => self.facts.sources(from, key).any(|(_, source)| replaced(source)),
                    }
            }
            _ => false,
        }
    }

    /// Whether the version of `later` certainly comes after that of `earlier`, which may be the initial one.
    fn after(&self, key: u32, earlier: Option<u32>, later: u32, because: Option<&Because>) -> bool {
        if !self.facts.writes(later, key) {
            return false;
        }
        let Some(earlier) = earlier else { return true };
        if earlier == later || !self.facts.writes(earlier, key) {
            return false;
        }
        match because {
            Some(Because::Recorded) => self.history.recorded().iter().any(|(of, order)| {
                let place = |t| order.iter().position(|&other| other == t);
                *of == key && place(earlier).is_some_and(|a| place(later).is_some_and(|b| a < b))
            }),
            Some(Because::List) => self.listed(key, earlier, later),
            Some(Because::Update) => self.updates() && self.updated(key, later) == Some(Some(earlier)),
            Some(Because::First) => self.updates() && self.first(key, earlier, later),
            Some(Because::Overwritten { reader, position, way }) => {
                let returned = self.facts.source(*reader, key, *position as usize) == Some(Some(later));
                let counts = self.level.isolation() != Isolation::CursorStability
                    || self.updated(key, *reader) == Some(Some(later));
                returned && counts && self.saw(earlier, *reader, *position, way)
            }
            // One of the two comes first, and the later one does not.
            Some(Because::Way(way)) => {
                let from = if self.level.isolation() == Isolation::PrefixConsistency {
                    Half::Commit
                } else {
                    Half::Snapshot
                };
                self.leads(earlier, later, way, from, Half::Commit)
            }
            None => false,
        }
    }

    /// Whether the level forbids lost updates. If so, a transaction that reads a version and writes the key installs the next
    /// one.
    fn updates(&self) -> bool {
        self.level.implies(Level::new(Isolation::CursorStability, Strength::Free))
    }

    /// The version that a transaction read and replaced.
    fn updated(&self, key: u32, transaction: u32) -> Option<Option<u32>> {
        let through = |at: usize| {
            self.level.isolation() != Isolation::CursorStability
                || self.history.ops(transaction)[at].action == Action::ReadByCursor
        };
        let mut sources = self.facts.sources(transaction, key);
        sources.find(|&(at, _)| through(at) && self.facts.writes(transaction, key)).map(|(_, source)| source)
    }

    /// Whether `earlier` follows the initial version by updates alone, and `later` is not one of those updates.
    fn first(&self, key: u32, earlier: u32, later: u32) -> bool {
        let mut at = earlier;
        for _ in 0..self.history.len() {
            if self.listed(key, at, later) {
                return true;
            }
            match self.updated(key, at) {
                Some(None) => return true,
                Some(Some(before)) if before != later => at = before,
                _ => return false,
            }
        }
        false
    }

    /// Whether a list shows both in this order, or shows only the earlier one.
    fn listed(&self, key: u32, earlier: u32, later: u32) -> bool {
        let appended = |t: u32| {
            let ops = self.history.ops(t).iter();
            ops.filter(|op| op.key == key && op.action == Action::Append).filter_map(|op| op.value()).next()
        };
        let (Some(a), Some(b)) = (appended(earlier), appended(later)) else { return false };
        self.history.transactions().filter(|&t| self.history.outcome(t) == TransactionOutcome::Committed).any(
            |t| {
                self.history.ops(t).iter().filter(|op| op.key == key && op.action == Action::ReadList).any(
                    |&op| {
                        let list = self.history.list(op);
                        let place = |element| list.iter().position(|&other| other == element);
                        place(a).is_some_and(|a| place(b).is_none_or(|b| a < b))
                    },
                )
            },
        )
    }

    /// Whether steps lead from one transaction to another one, under a level that has one order of all snapshots and commits.
    fn leads(&self, from: u32, to: u32, way: &[Step], start: Half, end: Half) -> bool {
        let linked = way.windows(2).all(|pair| pair[0].to == pair[1].from)
            && way.first().is_some_and(|step| step.from == from)
            && way.last().is_some_and(|step| step.to == to);
        let Some(halves) = Half::of(self.level.isolation()) else { return false };
        // A snapshot comes before its commit, not the other way round.
        let mut at = start;
        let mut follows = |step: &Step| {
            let (begin, end) = halves(step.why);
            let right = at <= begin;
            at = end;
            right
        };
        linked && way.iter().all(|step| follows(step) && self.holds(step)) && at <= end
    }

    /// Whether a path shows that a reader saw a transaction, as the level defines it.
    fn saw(&self, seen: u32, reader: u32, position: u32, way: &[Step]) -> bool {
        let linked = way.windows(2).all(|pair| pair[0].to == pair[1].from)
            && way.first().is_some_and(|step| step.from == seen)
            && way.last().is_some_and(|step| step.to == reader);
        if Half::of(self.level.isolation()).is_some() {
            return self.leads(seen, reader, way, Half::Commit, Half::Snapshot);
        }
        // Without lost updates, the writer of the next version has seen the previous one.
        let updates = self.level.isolation() == Isolation::ParallelSnapshot;
        let plain = |step: &Step| match step.why {
            Why::Reads | Why::Session | Why::RealTime => true,
            Why::Version => updates,
            Why::Replaces => false,
        };
        let right = match self.level.isolation() {
            Isolation::MonotonicAtomicView => {
                way.len() == 1
                    && way[0].key.is_some_and(|key| {
                        self.facts
                            .sources(reader, key)
                            .any(|(at, source)| source == Some(seen) && at < position as usize)
                    })
            }
            Isolation::ReadAtomic => way.len() == 1,
            Isolation::ReadUncommitted | Isolation::ReadCommitted | Isolation::CursorStability => false,
            _ => true,
        };
        linked && right && way.iter().all(|step| plain(step) && self.holds(step))
    }
}
