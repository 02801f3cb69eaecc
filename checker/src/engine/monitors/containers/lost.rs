//! Guesses which values the removals of unknown outcome took.
//!
//! # Algorithm
//! A value that no known removal took has a *deadline* if an operation found something behind it. The value with the first deadline
//! gets the removal that was called first, and so on. If that leads to a conflict, a value in it gets an earlier deadline.
//!
//! # Why it is correct
//! An order for a guess is an order of the history. Only two things refute it. One is a conflict that remains even if every such value
//! may leave as soon as the first of these removals is called. The other is too few removals for the first deadlines, which hold in
//! every legal order. In all other cases a search must decide.

use super::super::assumed::deadline::{Sighting, passed_by};
use super::super::{NONE, stuck};
use super::conflict::Conflict;
use super::lifetimes::{Discipline, Lifetimes};
use crate::engine::total_order::answer::Answer;
use crate::limits::Meter;
use crate::sort;

/// The most guesses. Each checks the whole history.
const GUESSES: usize = 64;

/// A legal order or a violation; `None` if no guess leads to either.
pub(super) fn decide(
    all: &Lifetimes<'_>,
    find_order: fn(&Lifetimes<'_>) -> Result<Vec<u32>, Conflict>,
    meter: &Meter,
) -> Option<Result<Vec<u32>, Answer>> {
    let is_left = |&value: &u32| all.of(value).remove == NONE;
    let mut relaxed = all.clone();
    all.numbers().filter(is_left).for_each(|value| relaxed.assume(value, all.lost[0]));
    if let Err(conflict) = find_order(&relaxed) {
        return Some(Err(conflict.answer(all)));
    }

    let mut deadlines = deadlines(all);
    let mut guess = match assign(all, &deadlines) {
        Ok(guess) => guess,
        Err(value) => {
            let last = all.line.ret.iter().position(|&ret| ret == deadlines[value as usize])? as u32;
            return Some(Err(stuck(all.line, last, &[all.of(value).insert, last])));
        }
    };

    for _ in 0..GUESSES {
        meter.spend(all.line.op.len()).ok()?;
        let conflict = match find_order(&guess) {
            Ok(order) => return Some(Ok(order)),
            Err(conflict) => conflict,
        };

        // An earlier removal helps only a value whose own operations allow it to leave earlier.
        let blocked_until = all.line.ret[conflict.last(all) as usize];
        let earlier = |value: u32| guess.covered(value).end.min(blocked_until);
        let may_leave = |&value: &u32| is_left(&value) && all.of(value).last_call < earlier(value);
        let is_in_the_way = |&value: &u32| !all.finders(value).any(|item| item == conflict.last(all));
        let value = conflict.values.iter().copied().filter(may_leave).max_by_key(is_in_the_way)?;

        deadlines[value as usize] = earlier(value);
        guess = assign(all, &deadlines).ok()?;
    }
    None
}

/// For each value the rank of a return before which it must have left, or [`NONE`].
fn deadlines(all: &Lifetimes<'_>) -> Vec<u32> {
    // The least and the greatest distance of a value from the end that is read.
    let depths = |value: u32| {
        let window = all.window(value, all.of(value).insert);
        match all.discipline {
            Discipline::Stack => (-i64::from(window.end), -i64::from(window.start)),
            Discipline::Queue => (window.start.into(), window.end.into()),
            Discipline::Priority => (value.into(), value.into()),
        }
    };

    let interval = |item: u32| all.line.call[item as usize]..all.line.ret[item as usize];
    let mut sightings: Vec<_> =
        all.empty.iter().map(|&item| Sighting { depth: i64::MAX, window: interval(item) }).collect();
    for value in all.numbers() {
        let depth = depths(value).0;
        sightings.extend(all.finders(value).map(|item| Sighting { depth, window: all.window(value, item) }));
    }

    let values: Vec<_> = all.numbers().map(|value| (depths(value).1, all.of(value).first_return)).collect();
    passed_by(sightings, &values, all.line)
}

/// Gives a removal to each value that has a deadline and needs one. The error is a value for which none is called in time.
fn assign<'a>(all: &Lifetimes<'a>, deadlines: &[u32]) -> Result<Lifetimes<'a>, u32> {
    let deadline = |value: u32| deadlines[value as usize];
    let leaving = all.numbers().filter(|&value| all.of(value).remove == NONE && deadline(value) != NONE);

    let mut guess = all.clone();
    for (at, value) in sort::sorted(leaving, deadline).into_iter().enumerate() {
        let is_in_time = |&&remove: &&u32| all.line.call[remove as usize] < deadline(value);
        guess.assume(value, *all.lost.get(at).filter(is_in_time).ok_or(value)?);
    }
    Ok(guess)
}
