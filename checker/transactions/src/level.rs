//! The isolation levels as data: their names, what each implies, and what it requires.

mod names;

use names::Spelling;
use std::fmt;

/// What a level requires of a transaction's view of the others, regardless of sessions and times.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Isolation {
    /// Committed transactions have one order. Reads may return any value that was written (Adya's PL-1).
    ReadUncommitted,
    /// Reads return committed, final versions, and reads-from has no cycle (Adya's PL-2).
    ReadCommitted,
    /// Read committed, and a value read through a cursor is not overwritten by others before its reader writes it (PL-CS).
    CursorStability,
    /// Once a transaction has read from another one, its later reads see all that this one wrote (Bailis et al. 2014).
    MonotonicAtomicView,
    /// A transaction sees all or nothing of each other one (Bailis et al. 2014).
    ReadAtomic,
    /// Read atomic, and seeing a transaction implies seeing all that it saw: causal consistency with transactions.
    TransactionalCausal,
    /// Transactional causal without lost updates (Sovran et al. 2011; Adya's PL-2+).
    ParallelSnapshot,
    /// Every transaction sees a prefix of one commit order (Burckhardt et al. 2015).
    PrefixConsistency,
    /// Prefix consistency without lost updates (Berenson et al. 1995, as Cerone & Gotsman 2016 state it).
    Snapshot,
    /// Snapshot isolation whose commits respect real time, while snapshots may be old (Elnikety et al. 2005).
    GeneralizedSnapshot,
    /// Serializable, except for the rows that predicates did not return (Adya's PL-2.99).
    RepeatableRead,
    /// One transaction after the other (Papadimitriou 1979; Adya's PL-3).
    Serializable,
}

/// The additional orders that a level respects.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Strength {
    /// None: sessions and times do not matter.
    Free,
    /// The order of each session's transactions.
    Session,
    /// Sessions and real time: a transaction that ended before another one began comes first.
    RealTime,
}

/// An isolation level.
///
/// # Examples
/// ```
/// use tribunal_transactions::level::Level;
///
/// let level = Level::from_name("strong-session-snapshot-isolation").unwrap();
/// assert!(level.implies(Level::from_name("SI").unwrap()));
/// assert!(!level.implies(Level::from_name("serializable").unwrap()));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Level {
    isolation: Isolation,
    strength: Strength,
    spelling: Spelling,
}

/// At equal strength, the weaker levels that each one implies directly.
const BELOW: &[(Isolation, &[Isolation])] = {
    use Isolation::{
        CursorStability, MonotonicAtomicView, ParallelSnapshot, PrefixConsistency, ReadAtomic, ReadCommitted,
        ReadUncommitted, RepeatableRead, Serializable, Snapshot, TransactionalCausal,
    };
    &[
        (Serializable, &[Snapshot, RepeatableRead]),
        (RepeatableRead, &[CursorStability]),
        (Snapshot, &[PrefixConsistency, ParallelSnapshot]),
        (ParallelSnapshot, &[ReadAtomic, TransactionalCausal, CursorStability]),
        (PrefixConsistency, &[ReadAtomic, TransactionalCausal]),
        (TransactionalCausal, &[ReadAtomic]),
        (ReadAtomic, &[MonotonicAtomicView]),
        (MonotonicAtomicView, &[ReadCommitted]),
        (CursorStability, &[ReadCommitted]),
        (ReadCommitted, &[ReadUncommitted]),
    ]
};

impl Level {
    /// The level with this isolation and strength. Causality always includes sessions, and generalized snapshot isolation is
    /// about real time. So these two take the nearest strength that they support.
    #[must_use]
    pub const fn new(isolation: Isolation, strength: Strength) -> Self {
        let strength = match (isolation, strength) {
            (Isolation::TransactionalCausal, Strength::Free) => Strength::Session,
            (Isolation::GeneralizedSnapshot, _) => Strength::RealTime,
            _ => strength,
        };
        Self { isolation, strength, spelling: Spelling::PLAIN }
    }

    /// What it requires of each transaction's view.
    #[must_use]
    pub const fn isolation(self) -> Isolation {
        self.isolation
    }

    /// The additional orders that it respects.
    #[must_use]
    pub const fn strength(self) -> Strength {
        self.strength
    }

    /// The equivalent level for histories without predicate reads. There, repeatable read equals serializable.
    #[must_use]
    pub const fn of_items(self) -> Self {
        match self.isolation {
            Isolation::RepeatableRead => Self::new(Isolation::Serializable, self.strength),
            _ => self,
        }
    }

    /// Whether it needs times. Histories without times cannot be checked against such a level.
    #[must_use]
    pub const fn needs_times(self) -> bool {
        matches!(self.strength, Strength::RealTime)
    }

    /// The levels that it implies in one step.
    pub fn below(self) -> impl Iterator<Item = Self> {
        let Self { isolation, strength, .. } = self;
        let weaker = BELOW.iter().find(|(of, _)| *of == isolation).map_or(&[][..], |(_, weaker)| *weaker);
        // There is no causality without sessions, so it appears only in the other two columns.
        let in_column =
            move |weaker: &Isolation| strength != Strength::Free || *weaker != Isolation::TransactionalCausal;
        let same = weaker.iter().copied().filter(in_column).map(move |weaker| Self::new(weaker, strength));
        let less = match strength {
            _ if isolation == Isolation::GeneralizedSnapshot => None,
            Strength::RealTime => Some(Self::new(isolation, Strength::Session)),
            Strength::Session if isolation != Isolation::TransactionalCausal => {
                Some(Self::new(isolation, Strength::Free))
            }
            _ => None,
        };
        let generalized = Self::new(Isolation::GeneralizedSnapshot, Strength::RealTime);
        let special = match (isolation, strength) {
            (Isolation::Snapshot, Strength::RealTime) => [Some(generalized), None],
            (Isolation::GeneralizedSnapshot, _) => [
                Some(Self::new(Isolation::Snapshot, Strength::Free)),
                Some(Self::new(Isolation::MonotonicAtomicView, Strength::RealTime)),
            ],
            _ => [None, None],
        };
        same.chain(less).chain(special.into_iter().flatten())
    }

    /// Whether every history that satisfies it satisfies the other one, too; each level implies itself.
    #[must_use]
    pub fn implies(self, weaker: Self) -> bool {
        let mut found = vec![self];
        let mut at = 0;
        while let Some(&level) = found.get(at) {
            if level == weaker {
                return true;
            }
            at += 1;
            for next in level.below() {
                if !found.contains(&next) {
                    found.push(next);
                }
            }
        }
        false
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_levels_have_one_top_and_one_bottom() {
        let named = |name| Level::from_name(name).unwrap_or_else(|| panic!("{name}"));
        for &level in Level::ALL {
            assert_eq!(Level::from_name(level.name()), Some(level));
            assert!(named("strict-serializable").implies(level), "{level}");
            assert!(level.implies(named("read-uncommitted")), "{level}");
            assert!(level.below().all(|weaker| !weaker.implies(level)), "{level}");
        }
        for (stronger, weaker, holds) in [
            ("strong-prefix-consistency", "transactional-causal", true),
            ("strong-parallel-snapshot-isolation", "strong-transactional-causal", true),
            ("prefix-consistency", "transactional-causal", false),
            ("serializable", "strong-session-read-atomic", false),
            ("generalized-snapshot-isolation", "strong-monotonic-atomic-view", true),
            ("generalized-snapshot-isolation", "strong-session-snapshot-isolation", false),
            ("snapshot-isolation", "cursor-stability", true),
            ("prefix-consistency", "cursor-stability", false),
        ] {
            assert_eq!(named(stronger).implies(named(weaker)), holds, "{stronger} → {weaker}");
        }
    }
}
