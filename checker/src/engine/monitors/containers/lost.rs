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

use super::super::{NONE, stuck};
use super::lifetimes::{Lifetimes, ValueId};
use super::{Found, deadline, find_order};
use crate::limits::Meter;
use crate::sort;

/// The most guesses. Each checks the whole history.
const GUESSES: usize = 64;

/// A legal order or a violation; `None` if no guess leads to either.
pub(super) fn decide(all: &Lifetimes<'_>, meter: &Meter) -> Option<Found> {
    let mut relaxed = all.clone();
    for value in all.staying() {
        relaxed[value].removed_by(all.lost[0], all.line);
    }
    if let Err(conflict) = find_order(&relaxed) {
        return Some(Found::Violation(conflict.answer(all)));
    }

    let mut deadlines = deadline::of_values(all);
    let mut guess = match assign(all, &deadlines) {
        Ok(guess) => guess,
        Err(value) => {
            let last = all.line.ret.iter().position(|&ret| ret == deadlines[value.index()])? as u32;
            return Some(Found::Violation(stuck(all.line, last, &[all[value].insert, last])));
        }
    };

    for _ in 0..GUESSES {
        meter.spend(all.line.op.len()).ok()?;
        let conflict = match find_order(&guess) {
            Ok(order) => return Some(Found::Order(order)),
            Err(conflict) => conflict,
        };

        // An earlier removal helps only a value whose own operations allow it to leave earlier.
        let blocked_until = all.line.ret[conflict.last(all) as usize];
        let earlier = |value: ValueId| guess.covered(value).end.min(blocked_until);
        let may_leave = |&value: &ValueId| all[value].remove == NONE && all[value].last_call < earlier(value);
        let is_in_the_way = |&value: &ValueId| !all.finders(value).any(|item| item == conflict.last(all));
        let value = conflict.values.iter().copied().filter(may_leave).max_by_key(is_in_the_way)?;

        deadlines[value.index()] = earlier(value);
        guess = assign(all, &deadlines).ok()?;
    }
    None
}

/// Gives a removal to each value that has a deadline and needs one. The error is a value for which none is called in time.
fn assign<'a>(all: &Lifetimes<'a>, deadlines: &[u32]) -> Result<Lifetimes<'a>, ValueId> {
    let deadline = |value: ValueId| deadlines[value.index()];
    let leaving = all.staying().filter(|&value| deadline(value) != NONE);

    let mut guess = all.clone();
    for (at, value) in sort::sorted(leaving, deadline).into_iter().enumerate() {
        let is_in_time = |&&remove: &&u32| all.line.call[remove as usize] < deadline(value);
        guess[value].removed_by(*all.lost.get(at).filter(is_in_time).ok_or(value)?, all.line);
    }
    Ok(guess)
}
