//! Guesses the sources of a long history, by solving one window of it after the other.
//!
//! A window has a *context* whose sources are fixed, and a stretch whose reads choose among the recent writes of their values. The
//! next window chooses again for the end of that stretch. If a window has no solution, it reaches further back and its reads get
//! more candidates.
//!
//! ```text
//! ──── context ────┼──── kept ────┼── chosen again ──┤
//! ```
//!
//! A window ignores what lies before it, so the caller must check the sources. Nothing follows if no sources are found.

use super::encoding::{Encoding, Problem};
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{INITIAL, LockNeeds, Moments, NONE, Parts, Registers, UNKNOWN};
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The operations in the three parts of a window.
const CONTEXT: u32 = 384;
const KEPT: u32 = 512;
const CHOSEN_AGAIN: u32 = 192;

/// At first a read is taken to lag behind by at most so many operations, and to be recorded at most so many too early.
const LAG: u32 = 448;
const LEAD: u32 = 16;

/// The work for a window at first, and how far everything may be scaled up.
const WORK: u64 = 1 << 24;
const LARGEST_SCALE: u32 = 8;

/// Finds sources for which `check` returns a result.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn guess<T>(
    scope: Scope<'_>,
    registers: &Registers,
    meter: &Meter,
    check: &dyn Fn(&Registers) -> Result<Option<T>, Stop>,
) -> Result<Option<T>, Stop> {
    let mut windows = Windows::new(scope, registers, meter);
    for context in [1, 2, 4] {
        if !windows.sweep(context * CONTEXT)? {
            break;
        }
        if let Some(guessed) = windows.guessed()
            && let found @ Some(_) = check(&guessed)?
        {
            return Ok(found);
        }
    }
    Ok(None)
}

struct Windows<'a> {
    scope: Scope<'a>,
    registers: &'a Registers,
    /// The nodes in their likely order, and the place of each.
    likely: Vec<u32>,
    places: Vec<u32>,
    /// The places of the writers of each class, and of the writes to each key.
    writers: Csr,
    writes: Csr,
    /// The source of each node so far. [`NONE`] for a cas that did not happen.
    sources: Vec<u32>,
    lock_needs: LockNeeds<'a>,
    meter: &'a Meter,
}

impl<'a> Windows<'a> {
    fn new(scope: Scope<'a>, registers: &'a Registers, meter: &'a Meter) -> Self {
        let likely = Moments::new(scope.history, registers).order();
        let mut places = vec![0; likely.len()];
        (0..).zip(&likely).for_each(|(place, &node)| places[node as usize] = place);

        let classes = registers.sources.open.iter().map(|open| open.1 + 1).max().unwrap_or(0);
        let of_class = |class: u32| {
            registers
                .sources
                .class(class)
                .iter()
                .filter_map(|&writer| places.get(writer as usize))
                .map(move |&place| (class, place))
        };
        let mut writers = Csr::new(classes as usize, (0..classes).flat_map(of_class));
        (0..classes).for_each(|class| writers.of_mut(class).sort_by_rank());

        let writes = (0..).zip(&likely).filter(|&(_, &node)| registers.kind(node).writes());
        let writes = Csr::new(registers.keys, writes.map(|(place, &node)| (registers.key(node), place)));
        Self {
            scope,
            registers,
            likely,
            places,
            writers,
            writes,
            sources: registers.sources.all().to_vec(),
            lock_needs: LockNeeds::new(scope.history, registers),
            meter,
        }
    }

    /// The registers with the sources so far, without the optional writes that nothing read.
    fn guessed(&self) -> Option<Registers> {
        let registers = self.registers;
        let certain = registers.nodes().filter(|&node| !registers.is_optional(node));
        let guessed = registers.with_sources(self.sources.clone());
        let nodes = guessed.with_their_sources(certain.collect());

        let is_complete =
            nodes.iter().all(|&node| guessed.kind(node).reads() == (guessed.source(node) != NONE));
        is_complete.then(|| Parts::new(&guessed, &self.sources).take(&nodes))
    }

    /// Whether every window has a solution.
    fn sweep(&mut self, context: u32) -> Result<bool, Stop> {
        let unknown = vec![NONE; self.registers.len()];
        let mut parts = Parts::new(self.registers, &unknown);
        let length = self.likely.len() as u32;
        let budget = self.meter.work_left();

        for start in (0..length).step_by(KEPT as usize) {
            let mut scale = 1;
            loop {
                let open =
                    start.saturating_sub((scale - 1) * KEPT / 2)..length.min(start + KEPT + CHOSEN_AGAIN);
                let own = &self.meter.with_work((WORK * u64::from(scale)).min(self.meter.work_left()));
                let solved = self.solve(&mut parts, open.start.saturating_sub(context), open, scale, own);
                self.meter.spend(own.worked() as usize)?;

                // At this pace the budget will not last, so the other searches need not wait until it is used up.
                let share = (budget / u64::from(length)).saturating_mul(u64::from(start + KEPT + length / 8));
                if budget - self.meter.work_left() > share {
                    self.meter.spend(self.meter.work_left() as usize)?;
                    return Err(Stop::Budget);
                }
                match solved {
                    Ok(true) => break,
                    Ok(false) | Err(Stop::Budget) if scale < LARGEST_SCALE => scale *= 2,
                    Ok(false) | Err(Stop::Budget | Stop::Memory) => return Ok(false),
                    Err(stop) => return Err(stop),
                }
            }
        }
        Ok(true)
    }

    /// The recent writes of a read's value, and those that come just after it.
    fn candidates(&self, read: u32, scale: u32) -> Vec<u32> {
        let Some(class) = self.registers.sources.class_of(read) else {
            return Vec::from_iter(Some(self.registers.source(read)).filter(|&source| source != NONE));
        };
        let (place, writers) = (self.places[read as usize], self.writers.of(class));
        let (past, future) = writers.split_at(writers.partition_point(|&writer| writer < place));

        // A write is recent if it, or the write that replaced it, is.
        let horizon = place.saturating_sub(scale * LAG);
        let writes = self.writes.of(self.registers.key(read));
        let oldest =
            writes.partition_point(|&write| write < horizon).checked_sub(scale as usize).map(|at| writes[at]);
        let recent =
            past.iter().rev().enumerate().take_while(|&(age, &write)| age == 0 || Some(write) >= oldest);
        let mut candidates: Vec<u32> = recent.map(|(_, &write)| self.likely[write as usize]).collect();

        if (oldest.is_none() || past.is_empty())
            && self.registers.sources.class(class).last() == Some(&INITIAL)
        {
            candidates.push(INITIAL);
        }

        let soon = future
            .iter()
            .filter(|&&write| write != place)
            .take_while(|&&write| write <= place + LEAD * scale * scale);
        candidates.extend(soon.map(|&write| self.likely[write as usize]));
        candidates
    }

    /// Chooses sources for the reads at the `open` places. The context begins at `first`.
    fn solve(
        &mut self,
        parts: &mut Parts<'_>,
        first: u32,
        open: Range<u32>,
        scale: u32,
        meter: &Meter,
    ) -> Result<bool, Stop> {
        let Self { scope, registers, .. } = *self;
        let candidates = |node: u32| match self.places[node as usize] {
            place if !registers.kind(node).reads() || place < first || place >= open.end => None,
            place if open.contains(&place) || self.sources[node as usize] == NONE => {
                Some(self.candidates(node, scale))
            }
            _ => Some(vec![self.sources[node as usize]]),
        };

        let inside = &self.likely[first as usize..open.end as usize];
        let mut nodes = inside.to_vec();
        for &node in inside {
            nodes.extend(candidates(node).into_iter().flatten().filter(|&source| source < UNKNOWN));
        }
        nodes.extend(self.lock_needs.of(inside.iter().copied()));
        nodes.sort_by_rank();
        nodes.dedup();

        let number = |node: u32| nodes.binary_search(&node).map_or(node, |number| number as u32);
        let problem = Problem {
            scope,
            registers: &parts.take(&nodes),
            likely: &crate::sort::sorted(0..nodes.len() as u32, |number| {
                self.places[nodes[number as usize] as usize]
            }),
            candidates: &|read| Some(candidates(nodes[read as usize])?.into_iter().map(number).collect()),
        };

        let mut chosen = Vec::new();
        for viewers in problem.independent_viewers() {
            let mut encoding = Encoding::new(problem, &viewers, false, meter)?;
            if !encoding.solve(&[])? {
                return Ok(false);
            }
            chosen.extend(encoding.sources());
        }

        open.for_each(|place| self.sources[self.likely[place as usize] as usize] = NONE);
        for (read, source) in chosen {
            self.sources[nodes[read as usize] as usize] =
                nodes.get(source as usize).copied().unwrap_or(source);
        }
        Ok(true)
    }
}
