//! A guess of what the pops of unknown outcome took.
//!
//! A value that nobody is known to have taken must be out when a value behind it is found, or when the deque is found empty. Calls of
//! unknown outcome mostly take effect soon or never, so the last such pop at that end before that time gets the value. If the guess
//! leads to a conflict, a value in it must leave earlier.

use super::super::super::sightings::{Sighting, passed_by};
use super::super::{NONE, Timeline};
use super::moves::Moves;
use crate::sort;

/// A pop of unknown outcome, the value that it may have taken, and the rank of a return before which it did.
pub(super) struct Guess {
    pub pop: u32,
    pub value: u32,
    pub deadline: u32,
}

/// How a value must leave unseen.
#[derive(Clone, Copy)]
struct Exit {
    /// [`NONE`] if it may stay.
    deadline: u32,
    /// Its pop is called before this rank.
    called_by: u32,
    at_back: bool,
}

/// The exit of each value. Empty if no pop has an unknown outcome.
pub(super) struct Exits(Vec<Exit>);

impl Exits {
    pub(super) fn new(all: &Moves, line: &Timeline) -> Self {
        if all.lost_pops.is_empty() {
            return Self(Vec::new());
        }

        let [front, back] = [false, true].map(|at_back| deadlines(all, line, at_back));
        let exit = |value: usize| {
            let deadline = if all.taken_by[value] == NONE { front[value].min(back[value]) } else { NONE };
            Exit { deadline, called_by: deadline, at_back: back[value] < front[value] }
        };
        Self((0..all.put_by.len()).map(exit).collect())
    }

    pub(super) fn guesses(&self, all: &Moves, line: &Timeline) -> Vec<Guess> {
        let leaving = (0..).zip(&self.0).filter(|(_, exit)| exit.deadline != NONE);
        let (mut pops, mut unused) = (all.lost_pops.iter().peekable(), [Vec::new(), Vec::new()]);

        let guess = |(value, &Exit { deadline, called_by, at_back }): (u32, &Exit)| {
            while let Some(&pop) = pops.next_if(|&&pop| line.call[pop as usize] < called_by) {
                unused[usize::from(all.moves[pop as usize].at_back)].push(pop);
            }
            let pop = unused[usize::from(at_back)].pop().or_else(|| unused[usize::from(!at_back)].pop())?;
            Some(Guess { pop, value, deadline })
        };
        sort::sorted(leaving, |(_, exit)| exit.called_by).into_iter().filter_map(guess).collect()
    }

    /// Lets a value leave earlier that was in the way of the call `stuck`. Returns false if the conflict has none.
    pub(super) fn revise(
        &mut self,
        all: &Moves,
        line: &Timeline,
        guesses: &[Guess],
        stuck: u32,
        conflict: &[u32],
    ) -> bool {
        let is_unseen =
            |&value: &u32| (value as usize) < self.0.len() && all.taken_by[value as usize] == NONE;
        let Some(value) = conflict.iter().map(|&item| all.moves[item as usize].puts).rfind(is_unseen) else {
            return false;
        };

        let own = guesses.iter().find(|guess| guess.value == value);
        let blocked_until = guesses
            .iter()
            .find(|guess| guess.pop == stuck)
            .map_or(line.ret[stuck as usize], |guess| guess.deadline);
        let called_by = own.map_or(NONE, |own| line.call[own.pop as usize]).min(blocked_until);

        let exit = &mut self.0[value as usize];
        let is_earlier = called_by < exit.called_by;
        *exit = Exit {
            deadline: exit.deadline.min(blocked_until),
            called_by,
            at_back: all.moves[stuck as usize].at_back,
        };
        is_earlier
    }
}

/// For each value, the first return of a call at one end that shows it to be out.
fn deadlines(all: &Moves, line: &Timeline, at_back: bool) -> Vec<u32> {
    let interval =
        |item: u32| if item == NONE { (0, 0) } else { (line.call[item as usize], line.ret[item as usize]) };
    // The least and the greatest distance from this end. Initial values lie between those that were pushed at the two ends.
    let depths = |put: u32| {
        let (call, ret) = (i64::from(interval(put).0), i64::from(interval(put).1));
        let is_near = put != NONE && all.moves[put as usize].at_back == at_back;
        if is_near { (-ret, -call) } else { (call, ret) }
    };

    let mut sightings = Vec::new();
    for (item, of) in (0..).zip(&all.moves).filter(|(_, of)| of.shows && of.at_back == at_back) {
        let (call, ret) = interval(item);
        sightings.push(match all.values(of).first().map(|&value| all.put_by[value as usize]) {
            Some(put) => Sighting { depth: depths(put).0, window: call.max(interval(put).0)..ret },
            None => Sighting { depth: i64::MAX, window: call..ret },
        });
    }

    let values: Vec<_> = all.put_by.iter().map(|&put| (depths(put).1, interval(put).1)).collect();
    passed_by(&sightings, &values, line)
}
