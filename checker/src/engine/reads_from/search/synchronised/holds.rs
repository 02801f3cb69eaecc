//! Holds of locks: which exclude one another, and what that says about the order of synchronisation operations.

use super::Synchronised;
use crate::engine::reads_from::search::branching::Choice;
use crate::engine::reads_from::search::trailed::Trailed;
use crate::history::{Function, ProcessId};

/// A hold of a lock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hold {
    acquire: usize,
    /// `None`: to the end.
    release: Option<usize>,
    lock: usize,
    process: ProcessId,
    exclusive: bool,
}

impl Synchronised<'_> {
    /// Whether two holds must not overlap.
    fn exclude(a: &Hold, b: &Hold) -> bool {
        a.lock == b.lock && (a.exclusive || b.exclusive || a.process == b.process)
    }

    /// Whether the total order so far shows that `first` cannot be over before `second` begins.
    fn cannot_precede(&self, store: &Trailed, first: &Hold, second: &Hold) -> bool {
        first
            .release
            .is_none_or(|release| release == second.acquire || self.total.has(store, second.acquire, release))
    }

    /// A pair of a late release and another operation on its lock that the total order leaves open.
    pub(super) fn open_late(&self, store: &Trailed) -> Option<(usize, usize)> {
        let pairs = self.late.iter().flat_map(|&late| self.syncs.iter().map(move |&other| (late, other)));
        let open = |&(a, b): &(usize, usize)| {
            a != b
                && self.part.key[a] == self.part.key[b]
                && !self.total.has(store, a, b)
                && !self.total.has(store, b, a)
        };
        pairs.into_iter().find(open)
    }

    /// The holds: from each acquire to the process's first release of the lock after it.
    fn holds(&self, store: &Trailed) -> Vec<Hold> {
        let part = &self.part;
        let process = |at: usize| part.registers.chains.process(part.chain(at));
        let hold = |&acquire: &usize| {
            let ends = |&at: &usize| {
                self.function(at) == Function::Release
                    && part.key[at] == part.key[acquire]
                    && process(at) == process(acquire)
                    && self.total.has(store, acquire, at)
            };
            let mut releases = self.syncs.iter().copied().filter(ends);
            let first = releases.next();
            let release = first.map(|first| {
                releases.fold(
                    first,
                    |first, other| if self.total.has(store, other, first) { other } else { first },
                )
            });
            let exclusive = !self.scope.history.shared(part.op(acquire));
            Hold { acquire, release, lock: part.key[acquire], process: process(acquire), exclusive }
        };
        self.syncs.iter().filter(|&&at| self.function(at) == Function::Acquire).map(hold).collect()
    }

    pub(super) fn exclusion(&self, store: &mut Trailed) -> bool {
        if self.open_late(store).is_some() {
            return true;
        }
        let holds = self.holds(store);
        for (at, a) in holds.iter().enumerate() {
            for b in holds[at + 1..].iter().filter(|b| Self::exclude(a, b)) {
                let fine = match (self.cannot_precede(store, a, b), self.cannot_precede(store, b, a)) {
                    (true, true) => false,
                    (true, false) => {
                        b.release.is_none_or(|release| self.total.add(store, release, a.acquire))
                    }
                    (false, true) => {
                        a.release.is_none_or(|release| self.total.add(store, release, b.acquire))
                    }
                    (false, false) => true,
                };
                if !fine {
                    return false;
                }
            }
        }
        true
    }

    /// Who held a lock first, where the total order leaves it open.
    pub(super) fn open_holds(&self, store: &Trailed) -> Option<Vec<Choice>> {
        let holds = self.holds(store);
        for (at, a) in holds.iter().enumerate() {
            for b in holds[at + 1..].iter().filter(|b| Self::exclude(a, b)) {
                let over =
                    |first: &Hold, second: &Hold| first.release.map(|release| (release, second.acquire));
                let (ab, ba) = (over(a, b), over(b, a));
                let decided =
                    |pair: Option<(usize, usize)>| pair.is_some_and(|(x, y)| self.total.has(store, x, y));
                if !decided(ab) && !decided(ba) {
                    let before = |(from, to)| Choice::Before { order: 0, from, to };
                    return Some(ab.into_iter().chain(ba).map(before).collect());
                }
            }
        }
        None
    }
}
