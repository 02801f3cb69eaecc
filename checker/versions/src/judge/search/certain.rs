//! Conflicts that no assumption can resolve.
//!
//! The search may assume many different makers for the unclaimed revisions, but it cannot change known facts:
//!
//! ```text
//! x   put@5 ──── put@8 ──── read@9: of 5      whatever else happened: 8 changed it
//! x   put@5 ─────────────── read@7: gone      certain if 6 and 7 are known to have changed something else
//! a*  12 keys@5 ── new a1@6 ── 12 keys@7      one of both is wrong
//! ```
//! The work per call is bounded, because a search may call this often.

use super::super::plan::steps;
use super::{NONE, Search};
use crate::history::{Answer, Condition, Done, Key, Operation, Outcome, Range, Request, Revision, Step};
use crate::violation::Mismatch;

/// The number of most recent revisions that are examined.
const FAR: usize = 4096;

impl Search<'_, '_> {
    /// Whether certain facts contradict an answer, whichever operations made the unclaimed revisions.
    pub(super) fn is_certain(&self, revision: Revision, op: u32, mismatch: &Mismatch) -> bool {
        // The maker of a revision saw the previous revision.
        let at = if self.makers[revision as usize] == NONE { revision - 1 } else { revision };
        match *mismatch {
            Mismatch::Entry { told, held } => match held.filter(|held| held.modified == told.modified) {
                Some(held) => {
                    let version = !self.plan.tells_versions || held.version == told.version;
                    version && self.put(told.key, told.modified) == Some(true)
                }
                None => told.modified > revision || self.cannot_be(told.key, told.modified, at),
            },
            Mismatch::LeftOut { held: Some(held) } => {
                self.put(held.key, held.modified) == Some(true) && !self.plan.is_loose(held.modified, at)
            }
            Mismatch::Condition { key, holds: false, .. } => {
                let Request::Txn { conditions, .. } = self.operation(op).request else { return false };
                conditions.iter().any(|condition| match *condition {
                    Condition::Modified(its, modified @ 1..) if its == key => {
                        self.cannot_be(key, modified, at)
                    }
                    _ => false,
                })
            }
            Mismatch::Count { range, told, .. } => self.is_miscounted(range, told, at),
            _ => false,
        }
    }

    /// Whether a revision put a key, if its maker is known.
    fn put(&self, key: Key, revision: Revision) -> Option<bool> {
        if !(2..=self.plan.last).contains(&revision) {
            return Some(false);
        }
        let mut leased = false;
        let maker = self.operation(self.plan.maker(revision)?);
        let puts = steps(&maker).any(|step| match *step {
            Step::Put { key: its, lease, .. } => {
                leased |= its == key && lease != 0;
                its == key
            }
            _ => false,
        });
        (!leased).then_some(puts)
    }

    /// Whether `modified` cannot be the revision that had changed a key last at revision `at`.
    fn cannot_be(&self, key: Key, modified: Revision, at: Revision) -> bool {
        self.put(key, modified) == Some(false)
            || (modified + 1..=at).rev().take(FAR).any(|revision| {
                let maker = self.plan.maker(revision).map(|maker| self.operation(maker));
                maker.is_some_and(|maker| changes(&maker).any(|(its, _)| its == key))
            })
    }

    /// Whether an earlier listing of a range contradicts this count, and all changes since then are known.
    fn is_miscounted(&self, range: Range, told: i64, at: Revision) -> bool {
        let counted = |&op: &u32| match self.operation(op) {
            Operation {
                request: Request::Range(query, 0), outcome: Outcome::Answered(_, answer), ..
            } if query.range == range => {
                if let Answer::Range(_, count) = answer {
                    Some(count)
                } else {
                    None
                }
            }
            _ => None,
        };
        let mut more = 0;
        for revision in (1..=at).rev().take(FAR) {
            let before = self.plan.told(revision).iter().filter(|_| revision < at).find_map(counted);
            if let Some(before) = before {
                return before.checked_add(more) != Some(told);
            }
            let Some(maker) = self.plan.maker(revision).map(|maker| self.operation(maker)) else {
                return false;
            };
            // With several steps, or a step on a lease, the effect of each step is unknown.
            let mut writes = steps(&maker).filter(|step| !matches!(step, Step::Range(_)));
            match (writes.next(), writes.next(), changes(&maker).next()) {
                (Some(_), None, Some((key, Some(own)))) if range.has(key) => more += own,
                (Some(_), None, Some((_, Some(_)))) => {}
                _ => return false,
            }
        }
        false
    }
}

/// The keys that an operation certainly changed, each with the change in the number of keys, if that is known.
fn changes<'h>(operation: &Operation<'h>) -> impl Iterator<Item = (Key, Option<i64>)> + use<'h> {
    let conditions = match (operation.request, operation.outcome) {
        (Request::Txn { conditions, .. }, Outcome::Answered(_, Answer::Txn(false, ..))) => conditions,
        _ => &[],
    };
    let results: &[Done] = match operation.outcome {
        Outcome::Answered(_, Answer::Txn(_, results, _)) => results,
        _ => &[],
    };
    steps(operation).enumerate().filter_map(move |(place, step)| match *step {
        Step::Put { key, lease: 0, .. } => {
            let more = conditions.iter().find_map(|condition| match *condition {
                Condition::Modified(its, modified) if its == key => Some(i64::from(modified == 0)),
                _ => None,
            });
            Some((key, more))
        }
        Step::Delete(key) => {
            let deleted = results.get(place)?.deleted;
            (deleted > 0).then_some((key, Some(-1)))
        }
        _ => None,
    })
}
