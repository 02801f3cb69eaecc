//! What the later operations on a value say about a choice.

use super::flight::{Access, CountsFlight};
use super::state::CountsState;
use crate::bits::has;

/// The advice looks at this many events of a value beyond the return of the removal.
const BEYOND: usize = 8;

/// Whether a waiting removal should take a copy now, although another removal of that value returns earlier.
#[derive(Clone, Copy)]
pub(super) enum Advice {
    /// The others need all but so many of the copies that are called in time.
    Take(u32),
    Hold,
}

/// `None` if no other removal of the value returns earlier. Then nothing is lost by taking the copy.
pub(super) fn advise(
    flight: &CountsFlight<'_>,
    state: &CountsState,
    taker: Access,
    now: u32,
) -> Option<Advice> {
    let of_value = &flight.values[taker.value];
    let stock = state.stocks[taker.value];
    let waiting = state.head.waiting;
    // An insertion that returns now has left the flight.
    let returning = of_value.last_change().filter(|last| last.access.inserts && last.access.ret == now);
    let returning = returning.is_some_and(|last| has(waiting, last.access.slot));
    let mut supply =
        (stock.inside + (waiting & of_value.inserting).count_ones() + u32::from(returning)) as i32;

    let mut margin = None;
    let mut shortage = 0;
    let mut beyond = 0;
    for change in of_value.ahead() {
        let Access { inserts, call, ret, slot, .. } = change.access;
        if inserts {
            supply += i32::from(change.rank == call);
        } else if change.rank == ret && (call > now || has(waiting, slot)) {
            supply -= 1;
            shortage = shortage.max(-supply);
            if ret < taker.ret {
                margin = Some(supply.min(margin.unwrap_or(supply)));
            }
        }
        beyond += usize::from(change.rank >= taker.ret);
        if beyond > BEYOND || beyond > 0 && margin.is_none() {
            break;
        }
    }

    // Pending insertions must make up for a shortage in any case, and may as well do so early.
    let unused = of_value.pending[stock.pending as usize..].iter().take(shortage as usize);
    let credit = unused.take_while(|&&item| flight.line.call[item as usize] < taker.ret).count();
    let margin = margin? + credit as i32;
    Some(if margin > 0 { Advice::Take(margin as u32) } else { Advice::Hold })
}

/// Whether enough copies of a value are left for all its removals if one more is lost.
pub(super) fn can_lose(flight: &CountsFlight<'_>, state: &CountsState, value: usize) -> bool {
    flight.values[value].last_change().is_some_and(|last| (state.stocks[value].lost as i32) < last.can_lose)
}

/// Whether a copy of the greatest value is inside until some removal that it covers has returned, unless it
/// is lost.
pub(super) fn is_top_doomed(flight: &CountsFlight<'_>, state: &CountsState) -> bool {
    let of_value = &flight.values[state.head.top];
    let stock = state.stocks[state.head.top];
    let gone = stock.lost as i32 - stock.pending as i32;
    if state.head.top == 0 || of_value.last_change().is_none_or(|last| last.surplus <= gone) {
        return false;
    }

    flight.first(state.head.covered & flight.removing).is_some_and(|removal| {
        let mut until_then = of_value.ahead().iter().take_while(|change| change.rank < removal.ret);
        until_then.all(|change| change.surplus > gone)
    })
}
