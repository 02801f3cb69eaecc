//! The definitions: which levels forbid a cycle of edges, and what the anomaly is called.
//!
//! The cycles are those of Adya (1999), with Cerone and Gotsman's (2016) for snapshot isolation.
//! `docs/advanced/transactions.md` lists them.

use crate::claim::transactions::{
    Access, Anomaly as Claimed, Dependency, Edge, Evidence, ReadFault, VersionOrder,
};
use crate::numbered::Transactions;
use std::collections::BTreeSet;
use tribunal_history::history::History;
use tribunal_history::isolation::{Anomaly, Isolation, Level, Strength};
use tribunal_transactions::history::{Action, TransactionOutcome};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Wr,
    Ww,
    Rw,
    /// Session order or real time.
    Base,
}

fn kind(edge: &Edge) -> Kind {
    match edge.why {
        Dependency::Wr { .. } => Kind::Wr,
        Dependency::Ww { .. } => Kind::Ww,
        Dependency::Rw { .. } => Kind::Rw,
        Dependency::Session | Dependency::RealTime => Kind::Base,
    }
}

/// Whether a level forbids an anomaly, given that its steps and edges were observed. False for what only a search shows.
pub fn forbids(numbered: &Transactions, level: Level, anomaly: &Claimed) -> bool {
    let implied = implied(level);
    let cycles = anomaly.evidence.cycles();

    match anomaly.evidence {
        Evidence::Read { read, fault } => {
            implied.iter().any(|level| forbids_read(numbered, level.isolation(), read, fault))
        }
        // Only a level that forbids aborted reads lets a read show a commit.
        _ if !anomaly.commits.is_empty() && level.isolation() == Isolation::ReadUncommitted => false,
        _ => {
            let is_forbidden =
                |cycle: &&[Edge]| implied.iter().any(|&level| forbids_cycle(numbered, level, cycle));
            !cycles.is_empty() && cycles.iter().all(is_forbidden)
        }
    }
}

/// The level, and all that are weaker.
fn implied(level: Level) -> BTreeSet<Level> {
    let (mut found, mut open) = (BTreeSet::from([level]), vec![level]);
    while let Some(level) = open.pop() {
        open.extend(level.below().filter(|&weaker| found.insert(weaker)));
    }
    found
}

fn action(numbered: &Transactions, access: Access) -> Option<Action> {
    numbered.resolve(access).map(|(.., op)| op.action)
}

fn key(numbered: &Transactions, access: Access) -> Option<u32> {
    numbered.resolve(access).map(|(.., op)| op.key)
}

fn forbids_read(numbered: &Transactions, isolation: Isolation, read: Access, fault: ReadFault) -> bool {
    let by_cursor = |read: Access| action(numbered, read) == Some(Action::ReadByCursor);
    let is_of_rows =
        [read].into_iter().chain(fault.other()).all(|step| action(numbered, step) != Some(Action::Miss));

    match (fault, isolation) {
        (
            ReadFault::LostUpdate { other } | ReadFault::NonRepeatable { other },
            Isolation::CursorStability,
        ) => by_cursor(read) && by_cursor(other),
        (ReadFault::WrongTotal { .. }, Isolation::PrefixConsistency) => true,
        (_, Isolation::RepeatableRead) => is_of_rows,
        _ => of_read(fault).refutes() == isolation,
    }
}

/// Whether the definition of this very level forbids a cycle.
fn forbids_cycle(numbered: &Transactions, level: Level, cycle: &[Edge]) -> bool {
    let counts = |edge: &Edge| counts_for(numbered, level, edge);
    let kinds: Vec<Kind> = cycle.iter().map(kind).collect();
    if !cycle.iter().all(counts) {
        return false;
    }

    let rw = kinds.iter().filter(|&&kind| kind == Kind::Rw).count();
    let previous = || kinds.iter().cycle().skip(kinds.len() - 1);
    let rw_only_after = |allowed: &[Kind]| {
        kinds.iter().zip(previous()).all(|(&kind, before)| kind != Kind::Rw || allowed.contains(before))
    };

    match level.isolation() {
        Isolation::ReadUncommitted => true,
        Isolation::ReadCommitted => {
            (0..cycle.len()).all(|at| kinds[at] != Kind::Rw || orders_versions(numbered, cycle, at))
        }
        Isolation::CursorStability => cycle.iter().all(|edge| match edge.why {
            Dependency::Rw { read, .. } => {
                action(numbered, read) == Some(Action::ReadByCursor) && is_rewritten(numbered, read)
            }
            _ => true,
        }),
        Isolation::MonotonicAtomicView => match [&cycle[0].why, &cycle[cycle.len() - 1].why] {
            [Dependency::Wr { read: first, .. }, Dependency::Rw { read: second, .. }]
            | [Dependency::Rw { read: second, .. }, Dependency::Wr { read: first, .. }] => {
                cycle.len() == 2 && first < second
            }
            _ => false,
        },
        Isolation::ReadAtomic => rw == 1 && cycle.len() == 2 && !kinds.contains(&Kind::Ww),
        Isolation::TransactionalCausal => rw == 1 && !kinds.contains(&Kind::Ww),
        Isolation::ParallelSnapshot => rw <= 1,
        Isolation::PrefixConsistency => rw_only_after(&[Kind::Wr, Kind::Base]),
        Isolation::Snapshot => rw_only_after(&[Kind::Wr, Kind::Ww, Kind::Base]),
        Isolation::GeneralizedSnapshot => rw_only_after(&[Kind::Wr, Kind::Ww]),
        Isolation::RepeatableRead | Isolation::Serializable => true,
    }
}

/// Whether an edge orders its transactions under a level.
fn counts_for(numbered: &Transactions, level: Level, edge: &Edge) -> bool {
    let isolation = level.isolation();
    let has_order = match edge.why.order() {
        Some(VersionOrder::Path(path)) => path.iter().all(|edge| counts_for(numbered, level, edge)),
        _ => true,
    };

    has_order
        && match edge.why {
            Dependency::Session => level.strength() >= Strength::Session,
            Dependency::RealTime => level.needs_times(),
            // Repeatable read ignores the rows that a scan did not return.
            Dependency::Wr { read, .. } | Dependency::Rw { read, .. } => match isolation {
                Isolation::RepeatableRead => action(numbered, read) != Some(Action::Miss),
                isolation => isolation != Isolation::ReadUncommitted,
            },
            // An uncommitted list may lack any element, unless all reads agree.
            Dependency::Ww { later, order: VersionOrder::List(read), .. } => {
                isolation != Isolation::ReadUncommitted
                    || numbered.shows(read, later)
                    || all_agree(numbered, read)
            }
            Dependency::Ww { .. } => true,
        }
}

/// Whether each list that a committed transaction read of this key is a prefix of the longest.
fn all_agree(numbered: &Transactions, read: Access) -> bool {
    let (history, Some(key)) = (&numbered.history, key(numbered, read)) else { return false };
    let committed =
        numbered.touching(key).iter().filter(|&&t| history.outcome(t) == TransactionOutcome::Committed);
    let lists =
        committed.flat_map(|&t| history.ops(t)).filter(|op| op.key == key).map(|&op| history.list(op));

    let longest = lists.clone().max_by_key(|list| list.len()).unwrap_or_default();
    lists.into_iter().all(|list| longest.starts_with(list))
}

/// Whether the transaction of a read writes that key.
fn is_rewritten(numbered: &Transactions, read: Access) -> bool {
    numbered.resolve(read).is_some_and(|(t, _, read)| {
        numbered.history.ops(t).iter().any(|op| op.key == read.key && op.writes())
    })
}

/// Whether an `rw` edge also orders two versions: its list lacks one append, and has the reader's own, or that of the edge before.
fn orders_versions(numbered: &Transactions, cycle: &[Edge], at: usize) -> bool {
    let Dependency::Rw { read, order: VersionOrder::List(_), .. } = cycle[at].why else { return false };
    let previous = &cycle[(at + cycle.len() - 1) % cycle.len()].why;
    let is_committed = numbered
        .resolve(read)
        .is_some_and(|(t, ..)| numbered.history.outcome(t) == TransactionOutcome::Committed);

    is_committed
        && (numbered.shows(read, read)
            || matches!(*previous, Dependency::Wr { read: same, .. } if same == read))
}

pub(super) fn of_read(fault: ReadFault) -> Anomaly {
    match fault {
        ReadFault::ThinAir => Anomaly::ThinAir,
        ReadFault::Internal { .. } => Anomaly::Internal,
        ReadFault::Future { .. } => Anomaly::FutureRead,
        ReadFault::Duplicate => Anomaly::Duplicate,
        ReadFault::Aborted { .. } => Anomaly::AbortedRead,
        ReadFault::Intermediate { .. } => Anomaly::IntermediateRead,
        ReadFault::IncompatibleOrder { .. } => Anomaly::IncompatibleOrder,
        ReadFault::NonRepeatable { .. } => Anomaly::NonRepeatableRead,
        ReadFault::LostUpdate { .. } => Anomaly::LostUpdate,
        ReadFault::WrongTotal { .. } => Anomaly::WrongTotal,
    }
}

/// The name of a read that lacks something which was there at first, and which nobody removed.
pub const MISSING_ROW: &str = "missing row";

/// The name of evidence that refutes `level`, if one fits.
pub fn name_by_definition(
    recorded: &History,
    numbered: &Transactions,
    level: Level,
    evidence: &Evidence,
) -> Option<&'static str> {
    match *evidence {
        Evidence::Read { read, fault: ReadFault::ThinAir } if numbered.found_nothing(recorded, read) => {
            Some(MISSING_ROW)
        }
        _ => of_evidence(numbered, level, evidence).map(Anomaly::name),
    }
}

/// The anomaly as a certificate knows it. Cases get the mildest of their names, which holds in each.
pub(super) fn of_evidence(numbered: &Transactions, level: Level, evidence: &Evidence) -> Option<Anomaly> {
    match evidence {
        Evidence::Read { fault, .. } => Some(of_read(*fault)),
        Evidence::Count { .. } => Some(Anomaly::WrongCount),
        Evidence::Cycle(cycle) => of_cycle(numbered, level, cycle),
        Evidence::Cases { .. } => {
            let cycles = evidence.cycles();
            // A cycle without a name has no `rw` edge, so it is not the mildest.
            let mildest = cycles.iter().filter_map(|cycle| of_cycle(numbered, level, cycle)).max()?;

            // If neither write can have seen the other, the second replaces a version that it missed.
            let misses_the_first = |cycle: &&[Edge]| {
                cycle.iter().any(|edge| matches!(edge.why, Dependency::Ww { order: VersionOrder::Assumed, later, .. } if action(numbered, later) == Some(Action::Write)))
            };
            let is_lost =
                mildest == Anomaly::ReadSkew && cycles.len() == 2 && cycles.iter().all(misses_the_first);
            Some(if is_lost { Anomaly::LostUpdate } else { mildest })
        }
        Evidence::Search(_) => of_level(level),
    }
}

fn of_cycle(numbered: &Transactions, level: Level, cycle: &[Edge]) -> Option<Anomaly> {
    let kinds: Vec<Kind> = cycle.iter().map(kind).collect();
    let count = |wanted: Kind| kinds.iter().filter(|&&kind| kind == wanted).count();
    let has_adjacent =
        kinds.iter().zip(kinds.iter().cycle().skip(1)).any(|pair| pair == (&Kind::Rw, &Kind::Rw));
    let keys: Vec<Option<u32>> = cycle.iter().map(|edge| key(numbered, edge.why.write()?)).collect();
    let is_on_one_key = keys.iter().all(|key| key.is_some() && *key == keys[0]);
    let is_phantom = |edge: &Edge| matches!(edge.why, Dependency::Rw { read, .. } if action(numbered, read) == Some(Action::Miss));
    let is_between_versions = |edge: &Edge| {
        matches!(
            edge.why.order(),
            Some(VersionOrder::List(_) | VersionOrder::Recorded | VersionOrder::Assumed)
        )
    };

    Some(match count(Kind::Rw) {
        0 if count(Kind::Wr) > 0 => Anomaly::CircularInformation,
        0 if cycle.iter().all(is_between_versions) => Anomaly::DirtyWrite,
        0 => return None,

        1 if is_on_one_key && count(Kind::Wr) == 0 => Anomaly::LostUpdate,
        1 if cycle.len() == 2 && count(Kind::Ww) == 0 => {
            match cycle.iter().map(|edge| &edge.why).find(|why| why.order().is_none())? {
                Dependency::Session => Anomaly::OwnWriteMissed,
                Dependency::RealTime => Anomaly::StaleRead,
                _ if level.isolation() == Isolation::MonotonicAtomicView => Anomaly::Vanishes,
                _ if is_on_one_key => Anomaly::NonRepeatableRead,
                _ => Anomaly::FracturedRead,
            }
        }
        1 if count(Kind::Ww) == 0 && level.isolation() <= Isolation::TransactionalCausal => {
            Anomaly::Causality
        }
        1 => Anomaly::ReadSkew,

        _ if has_adjacent && cycle.iter().any(is_phantom) => Anomaly::Phantom,
        _ if has_adjacent => Anomaly::WriteSkew,
        2 if cycle.len() == 4 && count(Kind::Wr) == 2 => Anomaly::LongFork,
        _ => Anomaly::NonAdjacent,
    })
}

/// The kind of cycle that every order of versions has, at best, where a level is refuted.
fn of_level(level: Level) -> Option<Anomaly> {
    Some(match (level.isolation(), level.strength()) {
        (Isolation::ReadCommitted, _) => Anomaly::CircularInformation,
        (Isolation::MonotonicAtomicView, _) => Anomaly::Vanishes,
        (Isolation::ReadAtomic, Strength::Free) => Anomaly::FracturedRead,
        (Isolation::ReadAtomic, Strength::Session) => Anomaly::OwnWriteMissed,
        (Isolation::ReadAtomic, Strength::RealTime) => Anomaly::StaleRead,
        (Isolation::TransactionalCausal, _) => Anomaly::Causality,
        (Isolation::CursorStability, _) => Anomaly::LostUpdate,
        (Isolation::ParallelSnapshot, _) => Anomaly::ReadSkew,
        (Isolation::PrefixConsistency | Isolation::Snapshot | Isolation::GeneralizedSnapshot, _) => {
            Anomaly::NonAdjacent
        }
        (Isolation::RepeatableRead | Isolation::Serializable, _) => Anomaly::WriteSkew,
        _ => return None,
    })
}
