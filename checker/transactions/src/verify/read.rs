//! Violations that one read shows.

use super::facts::Facts;
use super::{Fault, refuted};
use crate::anomaly::Anomaly;
use crate::certificate::Violation;
use crate::history::{Action, History, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};

pub(super) fn check(
    history: &History,
    violation: &Violation,
    reader: u32,
    position: u32,
    with: &[u32],
) -> Result<(), Fault> {
    let (ops, at) = (history.ops(reader), position as usize);
    let Some(&op) = ops.get(at).filter(|op| !op.writes()) else {
        return refuted(format!("operation {position} of transaction {reader} is no read"));
    };
    if history.outcome(reader) != TransactionOutcome::Committed || violation.key != Some(op.key) {
        return refuted("the reader did not commit, or read another key");
    }
    let writes = |t: u32, value: u64| {
        history
            .ops(t)
            .iter()
            .any(|other| other.key == op.key && other.writes() && other.value() == Some(value))
    };
    let others = || history.transactions().filter(|&t| t != reader);
    let live = |t: &u32| history.outcome(*t) != TransactionOutcome::Aborted;
    let appended = |range: &[crate::history::Op]| -> Vec<u64> {
        range.iter().filter(|o| o.key == op.key && o.writes()).filter_map(|o| o.value()).collect()
    };
    let (own, later) = (appended(&ops[..at]), appended(&ops[at..]));
    let list = history.list(op);
    let is_list = op.action == Action::ReadList;
    let value = op.value().unwrap_or(0);
    let facts = Facts::new(history);
    let explained = value == history.initial(op.key)
        || facts.of(op.key, value).iter().any(|&t| t != reader && facts.left(t, op.key) == Some(value));
    let holds = match violation.anomaly {
        Anomaly::Internal if is_list => !list.ends_with(&own),
        Anomaly::Internal => own.last().is_some_and(|&last| last != value),
        Anomaly::Duplicate => (1..list.len()).any(|i| list[..i].contains(&list[i])),
        Anomaly::ThinAir if is_list => {
            list.iter().any(|&element| !history.transactions().any(|t| writes(t, element)))
        }
        Anomaly::ThinAir => value != history.initial(op.key) && !others().any(|t| writes(t, value)),
        Anomaly::FutureRead if is_list => {
            let before = &list[..list.len() - own.len().min(list.len())];
            before.iter().any(|element| later.contains(element) && !others().any(|t| writes(t, *element)))
        }
        Anomaly::FutureRead => {
            own.is_empty()
                && value != history.initial(op.key)
                && later.contains(&value)
                && !others().any(|t| writes(t, value))
        }
        Anomaly::AbortedRead if is_list => list.iter().any(|&element| {
            with.iter().any(|&t| !live(&t) && writes(t, element))
                && !history.transactions().filter(live).any(|t| writes(t, element))
        }),
        Anomaly::AbortedRead => {
            !explained && own.is_empty() && with.iter().any(|&t| !live(&t) && writes(t, value))
        }
        Anomaly::IntermediateRead if is_list => intermediate(history, reader, op.key, list),
        Anomaly::IntermediateRead => !explained && own.is_empty() && with.iter().any(|&t| writes(t, value)),
        Anomaly::IncompatibleOrder => {
            with.iter().filter(|&&t| history.outcome(t) == TransactionOutcome::Committed).any(|&t| {
                history.ops(t).iter().filter(|o| o.key == op.key && o.action == Action::ReadList).any(
                    |&other| {
                        let other = history.list(other);
                        let common = other.len().min(list.len());
                        other[..common] != list[..common]
                    },
                )
            })
        }
        Anomaly::NonRepeatableRead => {
            let mine = facts.source(reader, op.key, at);
            let again = |&(_, source): &(usize, _)| Some(source) != mine;
            // Two different values have two different sources, even if these are not known.
            let from_others = |at: usize| {
                let is_read = matches!(ops[at].action, Action::Read | Action::ReadByCursor);
                is_read && !ops[..at].iter().any(|other| other.key == op.key && other.writes())
            };
            let differs = |other: usize| {
                ops[other].key == op.key && from_others(other) && ops[other].value() != op.value()
            };
            let of_two = from_others(at) && (0..ops.len()).any(differs);
            stable(violation.level)
                && mine.is_some()
                && facts.sources(reader, op.key).any(|source| again(&source))
                || of_two && violation.level.implies(Level::new(Isolation::ReadAtomic, Strength::Free))
        }
        Anomaly::LostUpdate => {
            let mine = facts.source(reader, op.key, at);
            // Cursor stability applies only to reads through cursors.
            let counts = |t: u32, at: usize| {
                violation.level.isolation() != Isolation::CursorStability
                    || history.ops(t)[at].action == Action::ReadByCursor
            };
            let same =
                |t: u32| facts.sources(t, op.key).any(|(at, source)| Some(source) == mine && counts(t, at));
            let updates =
                |t: u32| facts.writes(t, op.key) && history.outcome(t) == TransactionOutcome::Committed;
            unique(violation.level)
                && mine.is_some()
                && counts(reader, at)
                && updates(reader)
                && with.iter().any(|&t| t != reader && updates(t) && same(t))
        }
        Anomaly::WrongTotal => {
            let anywhere = |isolation| violation.level.implies(Level::new(isolation, Strength::Free));
            (anywhere(Isolation::ParallelSnapshot) || anywhere(Isolation::PrefixConsistency))
                && wrong_total(history, reader, with)
        }
        _ => false,
    };
    if holds {
        Ok(())
    } else {
        refuted(format!("operation {position} of transaction {reader} is no {}", violation.anomaly))
    }
}

/// Whether a level requires that two reads of a key in one transaction agree. Cursor stability does so for cursor reads that a
/// write follows.
fn stable(level: Level) -> bool {
    level.implies(Level::new(Isolation::ReadAtomic, Strength::Free))
        || level.isolation() == Isolation::CursorStability
}

/// Whether a level forbids lost updates.
fn unique(level: Level) -> bool {
    level.implies(Level::new(Isolation::CursorStability, Strength::Free))
}

/// Whether a list ends, or continues with another transaction's element, in the middle of one transaction's appends.
fn intermediate(history: &History, reader: u32, key: u32, list: &[u64]) -> bool {
    history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).any(|t| {
        let appends = history.ops(t).iter().filter(|op| op.key == key && op.action == Action::Append);
        let all: Vec<u64> = appends.filter_map(|op| op.value()).collect();
        let places: Vec<Option<usize>> =
            all.iter().map(|element| list.iter().position(|other| other == element)).collect();
        let together = places.windows(2).all(|pair| pair[0].zip(pair[1]).is_some_and(|(a, b)| a + 1 == b));
        let some = places.iter().any(Option::is_some);
        some && t != reader && (!together || places.contains(&None))
    })
}

/// Whether a transaction read counters whose total no other transaction changes, and found a total that differs from the initial
/// one. If the initial total was not recorded, it is compared with that of another reader.
fn wrong_total(history: &History, reader: u32, with: &[u32]) -> bool {
    let read = |reader: u32| {
        let mut read = std::collections::BTreeMap::new();
        for op in history.ops(reader).iter().filter(|op| history.is_counter(op.key)) {
            let value = op.value().unwrap_or(0).wrapping_sub(history.initial(op.key));
            read.entry(op.key).or_insert(if op.writes() { None } else { Some(value) });
        }
        read
    };
    let total = |reader| read(reader).into_values().try_fold(0_u64, |sum, v| Some(sum.wrapping_add(v?)));
    let keys = read(reader);
    let guessed = history.is_guessed() || keys.keys().any(|&key| history.is_free(key));
    let differs = match with {
        [other] => {
            read(*other).keys().eq(keys.keys())
                && history.outcome(*other) == TransactionOutcome::Committed
                && total(*other).is_some_and(|other| total(reader).is_some_and(|own| own != other))
        }
        _ => !guessed && total(reader).is_some_and(|total| total != 0),
    };
    let keeps = |t: u32| {
        let adds = history.ops(t).iter().filter(|op| op.action == Action::Add && keys.contains_key(&op.key));
        adds.fold(0_u64, |sum, op| sum.wrapping_add(op.value().unwrap_or(0))) == 0
    };
    differs
        && history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).all(keeps)
}
