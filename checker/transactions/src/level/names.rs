//! The names of the levels.

use super::{Isolation, Level, Strength};
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

/// Every level by its name, stronger before weaker.
const NAMES: &[(Isolation, Strength, &str)] = &[
    (Isolation::Serializable, Strength::RealTime, "strict-serializable"),
    (Isolation::RepeatableRead, Strength::RealTime, "strong-repeatable-read"),
    (Isolation::Snapshot, Strength::RealTime, "strong-snapshot-isolation"),
    (Isolation::GeneralizedSnapshot, Strength::RealTime, "generalized-snapshot-isolation"),
    (Isolation::PrefixConsistency, Strength::RealTime, "strong-prefix-consistency"),
    (Isolation::ParallelSnapshot, Strength::RealTime, "strong-parallel-snapshot-isolation"),
    (Isolation::TransactionalCausal, Strength::RealTime, "strong-transactional-causal"),
    (Isolation::ReadAtomic, Strength::RealTime, "strong-read-atomic"),
    (Isolation::MonotonicAtomicView, Strength::RealTime, "strong-monotonic-atomic-view"),
    (Isolation::CursorStability, Strength::RealTime, "strong-cursor-stability"),
    (Isolation::ReadCommitted, Strength::RealTime, "strong-read-committed"),
    (Isolation::ReadUncommitted, Strength::RealTime, "strong-read-uncommitted"),
    (Isolation::Serializable, Strength::Session, "strong-session-serializable"),
    (Isolation::RepeatableRead, Strength::Session, "strong-session-repeatable-read"),
    (Isolation::Snapshot, Strength::Session, "strong-session-snapshot-isolation"),
    (Isolation::PrefixConsistency, Strength::Session, "strong-session-prefix-consistency"),
    (Isolation::ParallelSnapshot, Strength::Session, "strong-session-parallel-snapshot-isolation"),
    (Isolation::TransactionalCausal, Strength::Session, "transactional-causal"),
    (Isolation::ReadAtomic, Strength::Session, "strong-session-read-atomic"),
    (Isolation::MonotonicAtomicView, Strength::Session, "strong-session-monotonic-atomic-view"),
    (Isolation::CursorStability, Strength::Session, "strong-session-cursor-stability"),
    (Isolation::ReadCommitted, Strength::Session, "strong-session-read-committed"),
    (Isolation::ReadUncommitted, Strength::Session, "strong-session-read-uncommitted"),
    (Isolation::Serializable, Strength::Free, "serializable"),
    (Isolation::RepeatableRead, Strength::Free, "repeatable-read"),
    (Isolation::Snapshot, Strength::Free, "snapshot-isolation"),
    (Isolation::PrefixConsistency, Strength::Free, "prefix-consistency"),
    (Isolation::ParallelSnapshot, Strength::Free, "parallel-snapshot-isolation"),
    (Isolation::ReadAtomic, Strength::Free, "read-atomic"),
    (Isolation::MonotonicAtomicView, Strength::Free, "monotonic-atomic-view"),
    (Isolation::CursorStability, Strength::Free, "cursor-stability"),
    (Isolation::ReadCommitted, Strength::Free, "read-committed"),
    (Isolation::ReadUncommitted, Strength::Free, "read-uncommitted"),
];

/// Short names from papers, from users and from Adya. Upper and lower case both work, unless a consistency model of single
/// operations has the same name (RC: release consistency, PC: processor consistency). Such a name works in capitals only.
const SHORT: &[(&str, &str)] = &[
    ("ru", "read-uncommitted"),
    ("pl-1", "read-uncommitted"),
    ("RC", "read-committed"),
    ("pl-2", "read-committed"),
    ("pl-cs", "cursor-stability"),
    ("mav", "monotonic-atomic-view"),
    ("ra", "read-atomic"),
    ("tcc", "transactional-causal"),
    ("psi", "parallel-snapshot-isolation"),
    ("pl-2+", "parallel-snapshot-isolation"),
    ("PC", "prefix-consistency"),
    ("prefix", "prefix-consistency"),
    ("causal-cerone", "transactional-causal"),
    ("si", "snapshot-isolation"),
    ("pl-si", "snapshot-isolation"),
    ("gsi", "generalized-snapshot-isolation"),
    ("rr", "repeatable-read"),
    ("pl-2.99", "repeatable-read"),
    ("ser", "serializable"),
    ("pl-3", "serializable"),
    ("sser", "strict-serializable"),
    ("strong-serializable", "strict-serializable"),
    ("strong-session-transactional-causal", "transactional-causal"),
    ("consistent-view", "parallel-snapshot-isolation"),
    ("pl-ss", "strict-serializable"),
    ("strong-session-pl-1", "strong-session-read-uncommitted"),
    ("strong-session-pl-2", "strong-session-read-committed"),
    ("strong-pl-1", "strong-read-uncommitted"),
    ("strong-pl-2", "strong-read-committed"),
];

const ALL: [Level; NAMES.len()] = {
    let mut all = [Level::new(Isolation::Serializable, Strength::Free); NAMES.len()];
    let mut at = 0;
    while at < all.len() {
        all[at] = Level::new(NAMES[at].0, NAMES[at].1);
        at += 1;
    }
    all
};

/// How a level was named. It is the same level under any name, so all spellings are equal.
#[derive(Clone, Copy, Debug)]
pub(super) struct Spelling {
    is_ambiguous: bool,
}

impl Spelling {
    pub(super) const PLAIN: Self = Self { is_ambiguous: false };
}

impl PartialEq for Spelling {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Spelling {}

impl PartialOrd for Spelling {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Spelling {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl Hash for Spelling {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Level {
    /// Every level, stronger before weaker.
    pub const ALL: &'static [Self] = &ALL;

    /// Its name on command lines and in results.
    ///
    /// # Panics
    /// Never: every level has a name.
    #[must_use]
    pub fn name(self) -> &'static str {
        let place = ALL.iter().position(|&level| level == self).expect("every level has a name");
        NAMES[place].2
    }

    /// Other names, and the level that each one means.
    pub fn synonyms() -> impl Iterator<Item = (&'static str, Self)> {
        SHORT.iter().filter_map(|&(short, name)| Some((short, Self::from_name(name)?)))
    }

    /// The level of that name: the full one, or a short one.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        if let Some(place) = NAMES.iter().position(|&(_, _, full)| full == name) {
            return Some(ALL[place]);
        }
        let lower = name.to_ascii_lowercase();
        let (short, full) = SHORT.iter().find(|(short, _)| *short == name || *short == lower)?;
        let place = NAMES.iter().position(|(_, _, other)| other == full)?;
        Some(Self { spelling: Spelling { is_ambiguous: *short != lower }, ..ALL[place] })
    }

    /// The name that it was asked for by, if a model of single operations has that name too.
    #[must_use]
    pub fn ambiguous_name(self) -> Option<&'static str> {
        if !self.spelling.is_ambiguous {
            return None;
        }
        let in_capitals = |short: &str| short.contains(char::is_uppercase);
        SHORT
            .iter()
            .find(|&&(short, full)| full == self.name() && in_capitals(short))
            .map(|&(short, _)| short)
    }
}
