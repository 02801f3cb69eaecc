//! Which search gets which steps, in which order, and with how much work.

use super::beam::{self, World};
use super::cells::Cells;
use super::containers::{Containers, Takes};
use super::lists::Lists;
use super::local::{Conflicts, Layout};
use super::meaning::Meaning;
use super::registers::Registers;
use super::steps::{self, Effort, Step};
use super::sums;
use crate::limits::Meter;
use crate::sort;
use crate::sync;
use std::sync::atomic::{AtomicUsize, Ordering};
use tribunal_transactions::level::Strength;

/// A local search that ends with few conflicts restarts with other random numbers, up to this many attempts in all.
const ATTEMPTS: u64 = 4;
/// The rounds: which share of the patience each guess gets, and how few conflicts are worth another attempt.
const BRIEF: (u64, usize) = (32, 4);
const AT_LENGTH: (u64, usize) = (1, 16);
/// The number of ways to [guess](Task::guess) when steps happened.
const GUESSES: usize = 4;

/// Steps that need an order.
pub(super) struct Task {
    pub steps: Vec<Step>,
    /// The input line of each step.
    pub lines: Vec<u32>,
    pub meaning: Meaning,
}

impl Task {
    /// The steps with one guess of when they happened. An order that is allowed for them is allowed for the strength.
    fn guess(&self, which: usize, strength: Strength) -> Option<Vec<Step>> {
        let steps = &self.steps;
        let is_timed = steps.iter().any(|step| step.end != i64::MAX);
        let mut guess = match which {
            0 => return (is_timed || strength == Strength::RealTime).then(|| steps.clone()),
            1 => is_timed.then(|| steps::with_stale_reads(steps))?,
            2 => steps::by_lines(steps, &self.lines)?,
            _ => steps::by_shares(steps),
        };
        if strength == Strength::Free {
            // Only the two steps of one transaction stay in their order.
            for (step, line) in guess.iter_mut().zip(&self.lines) {
                step.after = step.after.filter(|&before| self.lines[before as usize] == *line);
            }
        }
        Some(guess)
    }

    /// How long a search may go on without progress. A violated history pays this before a complete search is asked, so short ones get little.
    fn most_patience(&self) -> u64 {
        let steps = self.steps.len() as u64;
        match &self.meaning {
            // No complete search gets far with many sums.
            Meaning::Cells(cells) if cells.has_sums() => steps.saturating_pow(3).clamp(1 << 14, 1 << 30),
            _ => (16 * steps * steps).clamp(1 << 14, 1 << 24) + 256 * steps,
        }
    }
}

/// An order for one of the tasks that keeps what the strength asks for, and the index of that task. A search needs a guess of when steps
/// happened, so each guess is tried briefly, and the best two at length.
pub(super) fn find_for_any(
    tasks: &[Task],
    strength: Strength,
    patience: u64,
    meter: &Meter,
) -> Option<(usize, Vec<u32>)> {
    let race = |attempts: &[usize], (share, nearly): (u64, usize)| {
        let winner = AtomicUsize::new(usize::MAX);
        // The first attempt in the list that finds an order wins, however many threads there are. Later attempts give up.
        sync::try_map(attempts.len(), |own| {
            let (index, which) = (attempts[own] % tasks.len(), attempts[own] / tasks.len());
            let task = &tasks[index];
            let Some(steps) = task.guess(which, strength) else { return Ok(usize::MAX) };
            let (patience, is_needed) =
                (patience.min(task.most_patience()) / share, || winner.load(Ordering::Relaxed) > own);
            match find(&steps, &task.meaning, (patience, nearly), (meter, &is_needed)) {
                Err(distance) => Ok(distance),
                Ok(order) => {
                    winner.fetch_min(own, Ordering::Relaxed);
                    Err((index, order))
                }
            }
        })
    };
    let mut attempts: Vec<usize> =
        (0..tasks.len() * if strength == Strength::RealTime { 1 } else { GUESSES }).collect();
    if attempts.len() > 1 {
        let distances = match race(&attempts, BRIEF) {
            Ok(distances) => distances,
            Err(found) => return Some(found),
        };
        attempts.retain(|&attempt| distances[attempt] != usize::MAX);
        sort::by_key(&mut attempts, |attempt| distances[attempt]);
        attempts.truncate(2);
    }
    race(&attempts, AT_LENGTH).err()
}

/// An order for steps that are due where they nearly fit.
pub(super) fn find_near(steps: &[Step], meaning: &Meaning, patience: u64, meter: &Meter) -> Option<Vec<u32>> {
    let (_, nearly) = BRIEF;
    find(steps, meaning, (patience, nearly), (meter, &|| true)).ok()
}

/// An order that respects the times and predecessors of the steps. The error is how near the search came to one.
fn find(
    steps: &[Step],
    meaning: &Meaning,
    (patience, nearly): (u64, usize),
    (meter, is_needed): (&Meter, &dyn Fn() -> bool),
) -> Result<Vec<u32>, usize> {
    let mut nearest = usize::MAX - 1;
    for attempt in 0..ATTEMPTS {
        let effort = &mut Effort::new(patience / 2, meter);
        effort.is_needed = is_needed;
        let (order, is_random) = match meaning {
            Meaning::Lists(lists) if !lists.as_queues => (beam::search(steps, lists, effort), false),
            Meaning::Cells(cells) if cells.has_sums() => (search_sums(steps, cells, effort), false),
            _ => (search_locally(steps, meaning, patience + attempt, effort), true),
        };
        let is_legal = |order: &Vec<u32>| !matches!(meaning, Meaning::Cells(cells) if !cells.replays(order));
        if let Some(order) = order.filter(|order| steps::is_allowed(steps, order) && is_legal(order)) {
            return Ok(order);
        }
        nearest = nearest.min(effort.best.0);
        if !is_random || nearest > nearly {
            break;
        }
    }
    Err(nearest)
}

/// An order of steps that add to cells. The search of gaps misses some orders that the beam search finds at once, so that gets a short turn too.
pub(super) fn search_sums(steps: &[Step], cells: &Cells, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
    if !sums::applies(steps, cells) {
        return beam::search(steps, cells, effort);
    }
    sums::search(steps, cells, effort).or_else(|| beam::search(steps, cells, &mut effort.share(BRIEF.0)))
}

fn search_locally(steps: &[Step], meaning: &Meaning, seed: u64, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
    let mut layout = Layout::new(steps, seed)?;
    let conflicts: &mut dyn Conflicts = match meaning {
        Meaning::Lists(lists) => return search_queues(steps, lists, seed, effort),
        Meaning::Cells(cells) => &mut Registers::new(cells, &mut layout)?,
        Meaning::Containers { does, takes } => &mut Containers::new(does, *takes, &mut layout, effort)?,
    };
    layout.search(conflicts, effort)
}

fn search_queues(steps: &[Step], lists: &Lists, seed: u64, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
    let (more_steps, does) = lists.queues(steps);
    let mut order =
        search_locally(&more_steps, &Meaning::Containers { does, takes: Takes::Oldest }, seed, effort)?;
    order.retain(|&step| (step as usize) < steps.len());
    Some(order)
}
