//! Turns the steps of a search into a view: the placed operations in order, including the ones that were not noticed.

use super::context::Context;
use super::in_flight::InFlight;
use super::mask::{Mask, difference};
use super::placement::Placement;
use super::trail::{Step, What};
use crate::history::OpId;
use crate::limits::Stop;
use crate::problem::NONE;
use rustc_hash::FxHashSet;

/// The operations in the order in which a search with these steps placed them. Replays the history up to the last event needed
/// (`until`, exclusive) and serves loose operations as the search did. Stops where a step needs an operation without a return and
/// none is left.
pub(crate) fn view<M: Mask>(cx: Context<'_>, steps: &[Step], until: usize) -> Result<Vec<OpId>, Stop> {
    Ok(replay::<M>(cx, steps, until, false)?.view)
}

/// The states for which the steps need more operations without a return than exist.
pub(crate) fn short<M: Mask>(cx: Context<'_>, steps: &[Step]) -> Result<Vec<u32>, Stop> {
    if cx.problem.classes.is_empty() {
        return Ok(Vec::new());
    }
    Ok(replay::<M>(cx, steps, usize::MAX, true)?.short)
}

struct Replay<'a, M> {
    cx: Context<'a>,
    flight: InFlight<M>,
    placement: Placement<M>,
    state: u32,
    /// Items that one step places, and no other.
    noticed: FxHashSet<u32>,
    /// How many of each class have been placed.
    used: Vec<usize>,
    view: Vec<OpId>,
    short: Vec<u32>,
}

/// Goes on after a shortage only if `all` is set.
fn replay<'a, M: Mask>(
    cx: Context<'a>,
    steps: &[Step],
    until: usize,
    all: bool,
) -> Result<Replay<'a, M>, Stop> {
    let problem = cx.problem;
    let item_of = |step: &Step| if let What::Item(item) = step.what { Some(item) } else { None };
    let mut replay = Replay {
        cx,
        flight: InFlight::new(problem, problem.pools()),
        placement: Placement::empty(problem.width),
        state: cx.machine.initial(),
        noticed: steps.iter().filter_map(item_of).collect(),
        used: vec![0; problem.classes.len()],
        view: Vec::with_capacity(problem.op.len()),
        short: Vec::new(),
    };
    let mut steps = steps.iter().peekable();
    for event in 0..problem.events.len() {
        if event.is_multiple_of(1024) {
            cx.meter.check()?;
        }
        while let Some(step) = steps.next_if(|step| step.event as usize == event) {
            replay.step(step)?;
            if !replay.short.is_empty() && !all {
                break;
            }
        }
        if event >= until || !replay.short.is_empty() && !all {
            break;
        }
        let (item, is_return) = problem.event(event);
        if is_return {
            replay.flight.ret(problem, item);
            replay.placement.forget(problem.slot[item as usize]);
            continue;
        }
        replay.flight.call(problem, item, cx.role(item));
        if cx.welcome(&replay.flight, item, replay.state, &mut replay.placement)? {
            replay.push(item);
        }
    }
    Ok(replay)
}

impl<M: Mask> Replay<'_, M> {
    fn step(&mut self, step: &Step) -> Result<(), Stop> {
        let problem = self.cx.problem;
        let before = self.view.len();
        if self.cx.overwrites(step.what) {
            let may_return = self.placement.may_return.clone();
            let mut hidden = Vec::new();
            difference(&self.flight.overwriting, &may_return, |slot| {
                self.placement.may_return.insert(slot);
                hidden.push(self.flight.item[slot as usize]);
                Ok(())
            })?;
            hidden.into_iter().for_each(|item| self.push(item));
        }
        match step.what {
            What::Item(item) => {
                self.placement.place(problem.slot[item as usize]);
                if !self.cx.machine.idles(problem.action[item as usize], self.state, step.state) {
                    self.view.push(problem.op[item as usize]);
                }
            }
            What::Class(class) => self.take(class, step.state, self.view.len() > before),
        }
        self.state = step.state;
        let Self { cx, flight, placement, state, noticed, view, .. } = self;
        cx.absorb(flight, *state, placement, |item| {
            if !noticed.contains(&item) {
                view.push(problem.op[item as usize]);
            }
        })
    }

    /// An item that is served takes effect here, unless it is noticed elsewhere.
    fn push(&mut self, item: u32) {
        if !self.noticed.contains(&item) {
            self.view.push(self.cx.problem.op[item as usize]);
        }
    }

    /// Places an operation without a return that acts like one of the class. Chooses the weakest, because one that overwrites can
    /// stand in for every other that leads to the same state, but not the other way round. It must overwrite if something is
    /// `hidden` behind it.
    fn take(&mut self, class: u32, after: u32, hidden: bool) {
        let Self { cx, flight, used, .. } = self;
        let problem = cx.problem;
        let target = cx.machine.target(problem.classes[class as usize].action);
        let is_free = |class: u32| problem.classes[class as usize].after == NONE;
        let does = |other: &u32| {
            let of = &problem.classes[*other as usize];
            let next = || cx.machine.step(self.state, of.action);
            // An operation that program order ties is counted separately. It replaces no other, and no other replaces it.
            *other == class
                || target.is_some()
                    && is_free(class)
                    && is_free(*other)
                    && cx.machine.target(of.action) == target
                    && next().is_ok_and(|next| next.as_slice() == [after])
        };
        let overwrites = |other: &u32| cx.overwrites(What::Class(*other));
        let left = |other: &&u32| used[**other as usize] < flight.called[**other as usize] as usize;
        let fitting = flight.classes.iter().filter(left).filter(|other| does(other));
        let best = fitting.filter(|other| !hidden || overwrites(other)).min_by_key(|other| overwrites(other));
        match best {
            Some(&other) => {
                let item = problem.classes[other as usize].items[used[other as usize]];
                used[other as usize] += 1;
                self.view.push(problem.op[item as usize]);
            }
            None => self.short.push(after),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::{Options, check};
    use crate::evidence::Certificate;
    use crate::model::Model;
    use crate::spec::SpecKind;
    use crate::testing::history;
    use crate::verdict::Decision;
    use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

    /// Two writes of unknown outcome, and program order ties one of them. Both are needed, and must not be confused.
    #[test]
    fn what_is_tied_is_placed_for_itself() {
        let history = history("P: W(x)2@0-9?\nQ: R(x)NIL@0-3 W(x)2@3-9?\nR: C(x)2>3@0-3\nS: R(x)2@4-4");
        let found = check(&history, Model::Linearizable, &Options::default()).unwrap();
        let Decision::Consistent(witness) = found.verdict else { panic!("{:?}", found.verdict) };
        let certificate = Certificate::Witness(witness);
        let options = VerifyOptions::default();
        let verified = verify(&history, Model::Linearizable, SpecKind::Register, &certificate, &options);
        assert_eq!(verified.unwrap(), Verification::Verified);
    }
}
