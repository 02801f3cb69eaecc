//! How many steps each model of a profile gets, and in which order.
//!
//! A model that is hard for this history waits for the next round, which allows more steps. By then its
//! verdict often follows from another one. The last round has no bound. A model that has a budget stays open
//! instead.

use super::{Entry, JudgeBeside, LONG, ProfileVerdict, implied, is_name_of, judge, same};
use crate::engine::check::applies;
use crate::engine::judgement::{CheckError, Judgement, Options};
use crate::history::History;
use crate::limits::{Allowance, Stop};
use crate::model::Model;
use crate::problem::contains::Lattice;
use crate::sort;
use crate::verdict::Decision;

/// Without a budget: the looks of a model in the first round, beside one for every few operations. The second
/// round has a multiple.
const LOOKS: usize = 1 << 13;
const OPERATIONS_PER_LOOK: usize = 4;
const GROWTH: i64 = 16;

/// A budget is counted in shares. A share has some looks and some steps, and more of both for a longer
/// history.
const SHARE_LOOKS: usize = 1 << 8;
const OPERATIONS_PER_SHARE_LOOK: usize = 16;
const SHARE_STEPS: usize = 1 << 14;
const SHARE_STEPS_PER_OPERATION: usize = 2;

/// The shares of a model in the second round. Each model that has stayed open halves them, so that many hard
/// ones end soon.
const MOST_SHARES: usize = 10;
const LEAST_SHARES: usize = 2;
/// The shares of a model in the first round of a long history. The second round has twice as many.
const SHARES_IF_LONG: usize = 4;

/// Shares grow with the history, but a search has a fixed cost too. So up to this many operations, a
/// preferred model has these shares in the second round. Its steps are cheap there.
const SMALL: usize = 200;
const SHARES_IF_SMALL: usize = 256;

/// Which models of a profile may stay open.
#[derive(Clone, Copy, Debug)]
pub struct ProfileBudget<'a> {
    /// These are searched to the end.
    pub unbounded: &'a [Model],
    /// These come before the other hard ones, in this order, and so get more steps. On a small history they
    /// get far more.
    pub preferred: &'a [Model],
}

impl ProfileBudget<'_> {
    /// The place of a model in a round. Those with the same rank keep their order.
    fn rank(self, model: Model, round: Round) -> usize {
        match round {
            Round::First => 0,
            Round::Second => self.preferred.iter().position(|&other| other == model).unwrap_or(usize::MAX),
            Round::Last => usize::from(!self.unbounded.contains(&model)),
        }
    }

    /// Whether a model has a budget while these other `hard` ones are open. It has none if it may settle one
    /// that must be decided, because its search may be the easier one.
    fn bounds(self, model: Model, hard: &[Model], lattice: &Lattice) -> bool {
        let may_settle = |&other: &Model| {
            self.unbounded.contains(&other)
                && (lattice.implies(model, other) || lattice.implies(other, model))
        };
        !self.unbounded.contains(&model) && !hard.iter().any(may_settle)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Round {
    First,
    Second,
    Last,
}

/// An entry for each of the models, which are first tried in this order.
pub(super) fn entries(
    history: &History,
    mut open: Vec<Model>,
    (options, lattice): (&Options, &Lattice),
    budget: Option<ProfileBudget<'_>>,
    judge_beside: &mut JudgeBeside<'_>,
) -> Result<Vec<Entry>, CheckError> {
    let known = |model, entries: &[Entry]| {
        same(history, model, entries, lattice)
            .or_else(|| implied(model, entries, lattice).filter(|_| applies(history, model, options).is_ok()))
    };
    let mut entries: Vec<Entry> = Vec::new();
    let mut left_open = 0;

    for round in [Round::First, Round::Second, Round::Last] {
        let mut models = std::mem::take(&mut open);
        if let Some(budget) = budget {
            sort::by_key(&mut models, |model| budget.rank(model, round));
        }

        for (at, &model) in models.iter().enumerate() {
            if open.contains(&model) || entries.iter().any(|entry| entry.model == model) {
                continue;
            }
            if let Some(entry) = known(model, &entries) {
                entries.push(entry);
                continue;
            }
            if open.iter().any(|&level| is_name_of(history, model, level, lattice)) {
                open.push(model);
                continue;
            }

            let waiting = if round == Round::First { &[] } else { &models[at + 1..] };
            let hard = [&open[..], waiting].concat();
            let may_stay_open = budget.is_some_and(|budget| budget.bounds(model, &hard, lattice));
            let is_preferred = budget.is_some_and(|budget| budget.preferred.contains(&model));
            let allowance = match may_stay_open {
                true => allowance_of_budget(round, history.len(), left_open, is_preferred),
                false if models.len() == 1 => Allowance::new(i64::MAX),
                false => allowance_without_budget(round, history.len()),
            };
            let entry = allowance.during(|| judge(model, &mut |model| judge_beside(model, &hard)))?;

            // A violation that was found at the end of an allowance may have a larger counterexample than
            // usual.
            if !allowance.is_exceeded() || entry.answer == ProfileVerdict::Holds {
                entries.push(entry);
            } else if may_stay_open && round != Round::First {
                left_open += 1;
                entries.push(blame_the_budget(entry));
            } else {
                open.push(model);
            }
        }
    }

    // A model may have reached a limit before another one settled it.
    for place in 0..entries.len() {
        if matches!(entries[place].answer, ProfileVerdict::Unknown(_))
            && let Some(entry) = implied(entries[place].model, &entries, lattice)
        {
            entries[place] = entry;
        }
    }
    Ok(entries)
}

fn allowance_without_budget(round: Round, operations: usize) -> Allowance {
    let looks = (LOOKS + operations / OPERATIONS_PER_LOOK) as i64;
    Allowance::new(match round {
        Round::First => looks,
        Round::Second => GROWTH * looks,
        Round::Last => i64::MAX,
    })
}

/// The allowance of a model that may stay open, after so many others have.
///
/// Whether it does must not depend on the number of threads, so it gets only one. A long history needs them
/// all in the first round. They may change which models reach the second, so there each model has the same
/// shares.
fn allowance_of_budget(round: Round, operations: usize, left_open: usize, is_preferred: bool) -> Allowance {
    let looks = SHARE_LOOKS + operations / OPERATIONS_PER_SHARE_LOOK;
    let steps = SHARE_STEPS + operations * SHARE_STEPS_PER_OPERATION;
    let of_shares = |shares: usize| Allowance::with_steps((shares * looks) as i64, (shares * steps) as i64);

    match (round, operations >= LONG) {
        (Round::First, true) => of_shares(SHARES_IF_LONG),
        (_, true) => of_shares(2 * SHARES_IF_LONG).alone(),
        (Round::First, false) => of_shares(1).alone(),
        (_, false) if is_preferred && operations <= SMALL => of_shares(SHARES_IF_SMALL).alone(),
        (_, false) => of_shares(MOST_SHARES.unbounded_shr(left_open as u32).max(LEAST_SHARES)).alone(),
    }
}

/// A meter reports the end of an allowance as an interruption. This corrects the reason.
fn blame_the_budget(mut entry: Entry) -> Entry {
    if let Some(Judgement { verdict: Decision::Unknown(unknown), .. }) = &mut entry.judgement
        && unknown.reason == Stop::Interrupted
    {
        unknown.reason = Stop::Budget;
        entry.answer = ProfileVerdict::Unknown(unknown.clone());
    }
    entry
}
