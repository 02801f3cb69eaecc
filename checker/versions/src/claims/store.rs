//! Violations of a store with revisions. `None` means that something which the claim needs is missing, or not certain.

mod past;
mod watches;

use crate::refute::facts::{deletes, effects, has_no_maker, listings, makes, place, viewed, writes};
use crate::{
    Answer, Condition, Entry, Fault, History as Store, Key, Mismatch, Operation, Outcome, Request, Violation,
};
use past::Past;
use std::collections::BTreeSet;

/// Whether a violation of a store is true.
#[must_use]
pub fn holds(store: &Store, violation: &Violation) -> Option<bool> {
    if by_look_ups(store, violation, &BTreeSet::new())? {
        return Some(true);
    }

    // Whoever saw a put with a lease is wrong too if the lease did not exist, so that refutes nothing.
    let is_refuted = by_look_ups(store, violation, &past::leased_keys(store)) == Some(false);

    // Without its answer, an operation may have taken a branch that only the search knows.
    let is_answered = |&op: &usize| matches!(store.operation(op).outcome, Outcome::Answered(..));
    (is_refuted && violation.operations.iter().all(is_answered)).then_some(false)
}

fn by_look_ups(store: &Store, violation: &Violation, doubted: &BTreeSet<Key>) -> Option<bool> {
    let Violation { fault, revision, key, ref operations, watch, .. } = *violation;
    let all = || (0..store.len()).map(|op| store.operation(op));
    let named = |at: usize| Some(store.operation(*operations.get(at)?));
    let is_there = |one: &Operation<'_>| place(one) == Some(revision);

    if let Some(watch) = watch {
        return watches::holds(store, violation, watch, doubted);
    }
    Some(match fault {
        Fault::NoRevision => {
            let one = named(0)?;
            matches!(one.outcome, Outcome::Answered(None, Answer::Range(..) | Answer::Txn(..) | Answer::Done))
                && !matches!(one.request, Request::Compact(_) | Request::Defragment)
        }
        Fault::Ahead { reachable } => {
            let one = named(0)?;
            vouched(&one) == Some(revision) && is_ahead(store, revision, reachable)
        }
        Fault::Newer { asked } => {
            let one = named(0)?;
            let is_listed = matches!(one.outcome, Outcome::Answered(_, Answer::Range(..)));
            is_there(&one) && is_listed && viewed(&one) == Some(asked) && asked > revision
        }
        Fault::TwoMakers => {
            [named(0)?, named(1)?].iter().all(|one| is_there(one) && makes(one))
                && operations[0] != operations[1]
        }
        Fault::NoMaker => {
            // Otherwise it may take a search to show that no operation of unknown outcome fits.
            let is_open = all().any(|one| writes(&one) && !makes(&one));
            Some(has_no_maker(store, revision)).filter(|&is_shown| is_shown || !is_open)?
                && named(0).map_or(Some(true), |one| (!writes(&one)).then(|| is_there(&one)))?
                && key.is_none_or(|key| past::is_seen_to_change(store, key, revision))
        }
        Fault::RealTime => {
            let (early, late) = (named(0)?, named(1)?);
            is_there(&early)
                && early.end < late.call
                && (place(&late)? < revision || !makes(&early) && is_needed_for(&late, revision)?)
        }
        Fault::Answer(Mismatch::Shape) => {
            let one = named(0)?;
            place(&one).is_some_and(|place| place == revision || place.checked_sub(1) == Some(revision))
                && is_misshapen(&one)?
        }
        Fault::Answer(mismatch) => {
            let one = named(0)?;
            let past = Past::of(store, Some(operations[0]), doubted);
            // The states between the steps of a write are not looked up.
            if writes(&one) && viewed(&one) != Some(revision) {
                return None;
            }
            viewed(&one) == Some(revision)
                && differs(&one, mismatch, &past, revision)?
                && match (operations.get(1), key) {
                    (Some(&maker), Some(key)) => past.left(maker, key, revision)?,
                    (maker, _) => maker.is_none(),
                }
        }
        _ => return None,
    })
}

/// A conjunction of facts that may be open. Only a fact that is certainly false refutes it.
fn all_hold(facts: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let mut all = Some(true);
    for fact in facts {
        match fact {
            Some(true) => {}
            Some(false) => return Some(false),
            None => all = None,
        }
    }
    all
}

/// The revision that exists according to an outcome: the one that was compacted, or else the one answered.
fn vouched(one: &Operation<'_>) -> Option<i64> {
    match (one.request, one.outcome) {
        (Request::Compact(revision), Outcome::Answered(_, Answer::Done)) => Some(revision),
        (_, Outcome::Answered(revision, _) | Outcome::Stored(revision)) => revision,
        (_, Outcome::Unknown) => None,
    }
}

/// Whether an operation made a revision, or comes before its maker.
fn is_needed_for(one: &Operation<'_>, revision: i64) -> Option<bool> {
    let own = place(one)?;
    if own != revision || makes(one) {
        return Some(own <= revision);
    }

    // Whether a put with a lease changed anything, only the search knows.
    if effects(one).next().is_some() { None } else { Some(false) }
}

/// Whether all writes together reach no more than `reachable`, and the revision is beyond it.
fn is_ahead(store: &Store, revision: i64, reachable: i64) -> bool {
    let writers = (0..store.len()).filter(|&op| writes(&store.operation(op))).count();
    usize::try_from(reachable).is_ok_and(|reachable| reachable > writers) && revision > reachable
}

/// Whether a transaction's answer has a result too many or too few, or says that conditions failed where it had none.
fn is_misshapen(one: &Operation<'_>) -> Option<bool> {
    let (Request::Txn { conditions, then, otherwise }, Outcome::Answered(_, Answer::Txn(failed, results, _))) =
        (one.request, one.outcome)
    else {
        return None;
    };
    let steps = if failed { otherwise } else { then };
    Some(failed && conditions.is_empty() || results.len() != steps.len())
}

/// Whether an answer differs in this way from the store at a revision.
fn differs(one: &Operation<'_>, mismatch: Mismatch, past: &Past<'_>, revision: i64) -> Option<bool> {
    let listings = listings(one);
    let state = |key: Key| past.state(key, revision);
    let is_held = |key: Key, claimed: Option<Entry>| {
        Some(match (state(key)?, claimed) {
            (Some(held), Some(claimed)) => {
                let is_same_write = (held.value, held.modified) == (claimed.value, claimed.modified);

                // After a write of unknown outcome, only the search knows how many versions a key has had.
                if is_same_write && held.version == 0 && claimed.version != 0 {
                    return None;
                }
                is_same_write && [0, held.version].contains(&claimed.version)
            }
            (held, claimed) => held == claimed,
        })
    };

    Some(match mismatch {
        Mismatch::Entry { told, held } => {
            let (query, ..) = listings.iter().find(|(_, entries, _)| entries.contains(&told))?;
            let is_other = |held: Entry| match held.value == told.value {
                true => held.modified != told.modified || ![0, told.version].contains(&held.version),
                false => !query.keys_only,
            };
            is_held(told.key, held)? && held.is_none_or(is_other)
        }
        Mismatch::LeftOut { held } => {
            let key = held?.key;
            let is_left_out = listings.iter().any(|(query, entries, _)| {
                let is_full = query.limit > 0 && entries.len() as i64 >= query.limit;
                query.range.has(key)
                    && entries.iter().all(|entry| entry.key != key)
                    && (!is_full || entries.iter().any(|entry| entry.key > key))
            });
            is_left_out && is_held(key, held)?
        }
        Mismatch::Order { key } => listings.iter().any(|(query, entries, _)| {
            let is_unordered =
                |two: &[Entry]| two[0].key >= two[1].key && two.iter().any(|one| one.key == key);
            entries.iter().any(|entry| entry.key == key && !query.range.has(key))
                || entries.windows(2).any(is_unordered)
        }),
        Mismatch::Count { range, told, held } => {
            let there =
                past.keys().filter(|&key| range.has(key)).map(|key| Some(i64::from(state(key)?.is_some())));
            let is_told = listings.iter().any(|listing| (listing.0.range, listing.2) == (range, told));
            is_told && told != held && there.sum::<Option<i64>>()? == held
        }
        Mismatch::Condition { key, modified, holds } => {
            let (Request::Txn { conditions, .. }, Outcome::Answered(_, Answer::Txn(failed, ..))) =
                (one.request, one.outcome)
            else {
                return None;
            };
            let is_met = |&condition: &Condition| match condition {
                Condition::Modified(key, asked) => Some(state(key)?.map_or(0, |held| held.modified) == asked),
                Condition::Version(key, asked) => match state(key)? {
                    Some(held) => (held.version > 0).then_some(held.version == asked),
                    None => Some(asked == 0),
                },
            };
            let is_on_key =
                |&&(Condition::Modified(of, _) | Condition::Version(of, _)): &&Condition| of == key;
            let mut own = conditions.iter().filter(is_on_key);

            failed == holds
                && state(key)?.map_or(0, |held| held.modified) == modified
                && match holds {
                    true => own.next().is_some() && all_hold(conditions.iter().map(is_met))?,
                    false => !all_hold(own.map(is_met))?,
                }
        }
        Mismatch::Deleted { key, told } => {
            deletes(one).contains(&(key, told))
                && (told > 1 || told >= 0 && state(key)?.is_some() == (told == 0))
        }
        Mismatch::Shape => return None,
    })
}
