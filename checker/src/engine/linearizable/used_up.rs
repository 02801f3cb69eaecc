//! Refutes a register by counting: it changed to a value more often than that value was stored.
//!
//! # Problem
//! A write that timed out may take effect at any later time, but only once. To show that hundreds of them are
//! too few, a search would have to try every way to spend them.
//!
//! # Algorithm
//! An operation that finds a value *needs* a store of it, if an operation that left or found another value
//! has ended before it began. Needs that lie one after the other are matched with stores from left to right.
//! Each takes the store that ends first, among those that overlap it.
//!
//! ```text
//! W(1)?  ├┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄      the only store
//! W(2)      ├──┤
//! R(1)            ├──┤                        the first need ends
//! W(3)                  ├──┤
//! R(1)                        ├──┤            the second one has no store left
//! ```
//!
//! # Why it is correct
//! In every view, a store of the value lies between the two operations of a need. If one need is over before
//! the next begins, these are different stores. The refutation lists such needs, and all stores that overlap
//! one of them, which are fewer. Nothing follows if every need gets a store.
//!
//! # Complexity
//! O(n log n).

use crate::engine::total_order::part::Part;
use crate::evidence::{OneStep, Refutation};
use crate::history::{Function, OpId, Value};
use crate::problem::interval;
use crate::sort;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// An operation that found, left or stored a value. One that timed out never ends.
#[derive(Clone, Copy)]
struct Access {
    op: OpId,
    value: Value,
    start: i64,
    end: i64,
}

/// The register changed to a value between two operations.
#[derive(Clone, Copy)]
struct Need {
    other: Access,
    finder: Access,
}

impl Need {
    /// A need that no store overlaps is a stale read. If it begins with a write, it needs nothing else.
    fn core(self) -> Refutation {
        Refutation::Core {
            operations: sort::sorted([self.other.op, self.finder.op], |op| op),
            pending: Vec::new(),
            stuck: Some(self.finder.op),
            longest: Vec::new(),
            exhausted: false,
        }
    }
}

/// The refutation of one register, if any value is stored too rarely.
pub(super) fn refute(part: &Part<'_>) -> Option<Refutation> {
    let Accesses { stores, mut shown, finders } = Accesses::of(part);
    let shortage = first_shortage(needs(&shown, &finders), &stores)?;

    // A counterexample must explain each of its reads, so it is much smaller if writes show the other values.
    shown.retain(|access| part.history.function(access.op) == Function::Write);
    Some(match first_shortage(needs(&shown, &finders), &stores) {
        Some(by_writes) if by_writes.stores.is_empty() => by_writes.needs[0].core(),
        by_writes => by_writes.unwrap_or(shortage).refutation(),
    })
}

fn first_shortage(mut needs: Vec<Need>, stores: &[Access]) -> Option<Shortage> {
    sort::by_key(&mut needs, |need| need.finder.end);
    sort::by_key(&mut needs, |need| need.finder.value.bits());

    let of_values = needs.chunk_by(|one, next| one.finder.value == next.finder.value);
    let shortages = of_values.filter_map(|needs| {
        let value = needs[0].finder.value.bits();
        let first = stores.partition_point(|store| store.value.bits() < value);
        let last = stores.partition_point(|store| store.value.bits() <= value);
        Shortage::of_value(needs, &stores[first..last])
    });
    shortages.min_by_key(Shortage::end)
}

#[derive(Default)]
struct Accesses {
    /// What may have stored a value, by value and then by start.
    stores: Vec<Access>,
    /// The value that the register held after each completed operation, by end.
    shown: Vec<Access>,
    /// What certainly found a value, by start.
    finders: Vec<Access>,
}

impl Accesses {
    fn of(&Part { history, model, ops, .. }: &Part<'_>) -> Self {
        let mut all = Self::default();
        for &op in ops {
            let effect = history.effect(op);
            let (start, end) = interval(history, model, op);
            let access = |value| Access { op, value, start, end: end.unwrap_or(i64::MAX) };

            all.stores.extend(effect.left.map(access));
            if effect.certain {
                all.shown.extend(effect.left.or(effect.found).map(access));
            }
            // A cas that stores the value which it found would be among its own stores.
            if effect.certain && effect.found != effect.left {
                all.finders.extend(effect.found.map(access));
            }
        }

        sort::by_key(&mut all.stores, |store| store.start);
        sort::by_key(&mut all.stores, |store| store.value.bits());
        sort::by_key(&mut all.shown, |access| access.end);
        sort::by_key(&mut all.finders, |access| access.start);
        all
    }
}

/// The shortest need of each finder. `shown` is sorted by end, and `finders` by start.
fn needs(shown: &[Access], finders: &[Access]) -> Vec<Need> {
    let mut shown = shown.iter().peekable();
    let mut needs = Vec::with_capacity(finders.len());

    // Of the operations that have ended, the one that began last, and the last one with another value.
    let mut latest: Option<Access> = None;
    let mut second: Option<Access> = None;

    for &finder in finders {
        while let Some(&ended) = shown.next_if(|access| access.end < finder.start) {
            let is_new_value = latest.is_none_or(|latest| latest.value != ended.value);
            if latest.is_none_or(|latest| latest.start < ended.start) {
                if is_new_value {
                    second = latest;
                }
                latest = Some(ended);
            } else if is_new_value && second.is_none_or(|second| second.start < ended.start) {
                second = Some(ended);
            }
        }

        let other = latest.filter(|latest| latest.value != finder.value).or(second);
        needs.extend(other.map(|other| Need { other, finder }));
    }
    needs
}

/// Needs of one value, in their order, and the stores that overlap them. There is one store too few.
struct Shortage {
    needs: Vec<Need>,
    stores: Vec<OpId>,
}

impl Shortage {
    /// The needs are sorted by their ends, and the stores by their starts.
    fn of_value(needs: &[Need], stores: &[Access]) -> Option<Self> {
        // A need that a completed store serves may overlap one that takes a timeout, and crowd it out.
        Self::among(&beyond_completed(needs, stores), stores).or_else(|| Self::among(needs, stores))
    }

    fn among(needs: &[Need], stores: &[Access]) -> Option<Self> {
        let mut served: Vec<(Need, Access)> = Vec::new();
        let mut free = BinaryHeap::new();
        let mut begun = stores.iter().zip(0_usize..).peekable();

        for &need in needs {
            if served.last().is_some_and(|(last, _)| need.other.start <= last.finder.end) {
                continue;
            }
            while let Some((store, number)) = begun.next_if(|(store, _)| store.start <= need.finder.end) {
                free.push(Reverse((store.end, number)));
            }

            let mut by_end = std::iter::from_fn(|| free.pop());
            match by_end.find(|&Reverse((end, _))| end >= need.other.start) {
                Some(Reverse((_, number))) => served.push((need, stores[number])),
                None => return Some(Self::behind(need, &served)),
            }
        }
        None
    }

    /// A need without a store, the needs that took the stores which it overlaps, and so on.
    fn behind(unserved: Need, served: &[(Need, Access)]) -> Self {
        let mut needs = vec![unserved];
        let mut stores = Vec::new();
        let mut since = unserved.other.start;

        for &(need, store) in served.iter().rev() {
            if store.end >= since {
                needs.push(need);
                stores.push(store.op);
                since = need.other.start;
            }
        }

        needs.reverse();
        stores.reverse();
        Self { needs, stores }
    }

    fn end(&self) -> Option<i64> {
        self.needs.last().map(|need| need.finder.end)
    }

    fn refutation(self) -> Refutation {
        let mut with: Vec<OpId> =
            self.needs.iter().flat_map(|need| [need.other.op, need.finder.op]).collect();
        let read = with.pop().expect("a shortage has a need");
        with.extend(self.stores);
        Refutation::OneStep { kind: OneStep::UsedUp, read, with }
    }
}

/// The needs that no store with an end overlaps.
fn beyond_completed(needs: &[Need], stores: &[Access]) -> Vec<Need> {
    let mut completed = stores.iter().filter(|store| store.end < i64::MAX).peekable();
    let mut latest_end = None;
    let mut beyond = Vec::new();

    for &need in needs {
        while let Some(store) = completed.next_if(|store| store.start <= need.finder.end) {
            latest_end = latest_end.max(Some(store.end));
        }
        if latest_end < Some(need.other.start) {
            beyond.push(need);
        }
    }
    beyond
}

#[cfg(test)]
mod tests;
