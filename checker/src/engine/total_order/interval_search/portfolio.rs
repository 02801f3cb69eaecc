//! Depth first and breadth first in turns, with growing budgets counted in steps: the result does not depend on the clock.
//!
//! Depth first quickly finds the order of a long consistent history that needs little backtracking. Breadth first is far better
//! if choices repeat, if many operations have no return, and for refutations. It is not known in advance which one is right.
//! Together they cost at most a constant factor more than the better of the two. Depth first gets smaller turns while it only
//! comes back to where it was before, because then it is nearly always lost.

mod race;

use super::breadth::Progress;
use super::context::Context;
use super::depth::Depth;
use super::mask::Mask;
use super::refinement::Refinement;
use super::trail::{Step, fits};
use super::{recent, replay};
use crate::history::OpId;
use crate::limits::Stop;
use race::{End, Race};
use std::marker::PhantomData;
use std::sync::atomic::AtomicBool;

/// The result of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Searched {
    /// A view.
    Found(Vec<OpId>),
    /// There is none.
    Stuck {
        /// The operation that cannot be placed.
        op: OpId,
        /// The event of its return.
        event: u32,
        /// As many operations as any order placed before.
        longest: Vec<OpId>,
        /// Whether a [`EarlyRefutation`] proved right.
        early: bool,
    },
}

/// Takes the event of a return that the search cannot get past so far, and a step budget. Returns whether a few operations before
/// that event show that there is no view.
pub(crate) type EarlyRefutation<'a> = &'a dyn Fn(u32, u64) -> bool;

/// No operation is suspected.
pub(crate) const NO_EARLY_REFUTATION: EarlyRefutation<'static> = &|_, _| false;

/// Searches a view of the problem.
///
/// # Errors
/// The limit that was reached, and how far the search had come.
pub(crate) fn search(cx: Context<'_>, early: EarlyRefutation<'_>) -> Result<Searched, (Stop, String)> {
    search_within(cx, early, u64::MAX)
}

/// Searches a view within an approximate step budget.
///
/// # Errors
/// As [`search`]; [`Stop::Budget`] after the last turn that begins within the budget.
pub(crate) fn search_within(
    cx: Context<'_>,
    early: EarlyRefutation<'_>,
    budget: u64,
) -> Result<Searched, (Stop, String)> {
    if !fits(cx.problem) {
        return Err((Stop::Memory, "more than 2^31 operations of one key".into()));
    }
    with_mask(cx.problem.width).search(cx, early, budget)
}

/// Whether a view exists (`None` if about `budget` configurations did not decide it), and how many steps that took.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn exists(cx: Context<'_>, budget: u64) -> Result<(Option<bool>, u64), Stop> {
    with_mask(cx.problem.width).exists(cx, budget)
}

/// A view, if about `budget` configurations are enough to find one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn quick(cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
    with_mask(cx.problem.width).find(cx, budget)
}

/// A view in which no operation of unknown outcome takes effect late, if [`recent`] finds one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn without_late_effects(cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
    with_mask(cx.problem.width).recent(cx, budget)
}

/// The first return that cannot be served, found breadth first within a budget of configurations; `None` if that does not decide
/// it.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn first_stuck(cx: Context<'_>, budget: u64) -> Result<Option<Searched>, Stop> {
    with_mask(cx.problem.width).first_stuck(cx, budget)
}

/// The searches, compiled for masks of one width.
trait Searches {
    fn search(
        &self,
        cx: Context<'_>,
        early: EarlyRefutation<'_>,
        budget: u64,
    ) -> Result<Searched, (Stop, String)>;
    fn exists(&self, cx: Context<'_>, budget: u64) -> Result<(Option<bool>, u64), Stop>;
    fn find(&self, cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop>;
    fn recent(&self, cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop>;
    fn first_stuck(&self, cx: Context<'_>, budget: u64) -> Result<Option<Searched>, Stop>;
}

/// The searches with the narrowest masks that have this many slots.
fn with_mask(slots: usize) -> &'static dyn Searches {
    match slots {
        0..=64 => &Width::<[u64; 1]>(PhantomData),
        65..=128 => &Width::<[u64; 2]>(PhantomData),
        129..=256 => &Width::<[u64; 4]>(PhantomData),
        _ => &Width::<Box<[u64]>>(PhantomData),
    }
}

struct Width<M>(PhantomData<M>);

impl<M: Mask> Searches for Width<M> {
    fn search(
        &self,
        cx: Context<'_>,
        early: EarlyRefutation<'_>,
        budget: u64,
    ) -> Result<Searched, (Stop, String)> {
        run::<M>(cx, early, budget)
    }

    fn exists(&self, cx: Context<'_>, budget: u64) -> Result<(Option<bool>, u64), Stop> {
        let (progress, steps) = within::<M>(cx, budget)?;
        let found = match progress {
            Progress::Found(_) => Some(true),
            Progress::Stuck { .. } => Some(false),
            Progress::Paused => None,
        };
        Ok((found, steps))
    }

    fn find(&self, cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
        match within::<M>(cx, budget)?.0 {
            Progress::Found(steps) => replay::view::<M>(cx, &steps, usize::MAX).map(Some),
            _ => Ok(None),
        }
    }

    fn recent(&self, cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
        recent::find::<M>(cx, budget)
    }

    fn first_stuck(&self, cx: Context<'_>, budget: u64) -> Result<Option<Searched>, Stop> {
        match Refinement::<M>::new(cx).run(budget, &AtomicBool::new(false))? {
            Progress::Stuck { item, event, longest } => {
                stuck::<M>(cx, item, event, &longest, false).map(Some)
            }
            Progress::Found(_) | Progress::Paused => Ok(None),
        }
    }
}

fn stuck<M: Mask>(
    cx: Context<'_>,
    item: u32,
    event: u32,
    longest: &[Step],
    early: bool,
) -> Result<Searched, Stop> {
    let longest = replay::view::<M>(cx, longest, event as usize)?;
    Ok(Searched::Stuck { op: cx.problem.op[item as usize], event, longest, early })
}

/// The result of a few configurations, and how many steps that took. Runs depth first, then breadth first.
fn within<M: Mask>(cx: Context<'_>, budget: u64) -> Result<(Progress, u64), Stop> {
    let quick = cx.problem.events.len() as u64;
    let first = Depth::<M>::new(cx).run(quick)?;
    if !matches!(first, Progress::Paused) {
        return Ok((first, quick));
    }
    let mut breadth = Refinement::<M>::new(cx);
    let second = breadth.run(budget, &AtomicBool::new(false))?;
    Ok((second, quick + breadth.progress().1))
}

fn run<M: Mask>(
    cx: Context<'_>,
    early: EarlyRefutation<'_>,
    budget: u64,
) -> Result<Searched, (Stop, String)> {
    let mut race = Race::<M>::new(cx);
    let result = race.run(early, budget);
    let (event, made) = race.progress();
    drop(race);
    let said = |stop| {
        let all = cx.problem.events.len();
        (stop, format!("{event} of {all} calls and returns consumed, {made} configurations"))
    };
    let (progress, early) = match result.map_err(said)? {
        End::Told { progress, early } => (progress, early),
        End::Recalled(answer) => return Ok(answer),
    };
    let answer = match progress {
        Progress::Found(steps) => Searched::Found(replay::view::<M>(cx, &steps, usize::MAX).map_err(said)?),
        Progress::Stuck { item, event, longest } => {
            stuck::<M>(cx, item, event, &longest, early).map_err(said)?
        }
        Progress::Paused => return Err(said(Stop::Interrupted)),
    };
    race::leave(cx, Some(&answer));
    Ok(answer)
}
