//! Sequential consistency of registers whose reads name their writes, at a cost that does not grow with the number of processes.
//!
//! # Algorithm
//! Operations are placed in the order of a [timeline](Timeline). An operation *waits* for its predecessor in program order and
//! for its source. A write also waits for the readers of the value that it replaces. Whatever is waited for is placed first.
//!
//! A deadlock shows that some writes were placed too early. The pairs "w is before w'" that it depends on become a *nogood*. The
//! order is undone back to the last of these writes, which from then on waits for one of its partners while the other pairs hold.
//!
//! ```text
//! placed   W(x)1
//! P        W(x)2 ── R(x)1     the write waits for the read, and the read for the write: W(x)1 is not before W(x)2
//! ```
//!
//! A wrong choice may show only at a distant reader. Placing that reader first would drag thousands of operations out of their order.
//! So a write is assumed to move ahead by at most some *slack*, and one that is further away waits, too. A nogood that rests on this
//! holds only for a small slack. If such a nogood has no pairs, the slack grows. It shrinks again as the order advances.
//!
//! Where hundreds of writes are concurrent, it takes long to prove a slack too small. So if the budget ends, a second try gets half as
//! much work again, and no bound on the slack.
//!
//! # Why it is correct
//! A write is placed only when the old value has no readers left, so every read returns its source. In a deadlock, each operation
//! needs another one of them first in every order in which the pairs hold, so no legal order has all these pairs. A nogood without
//! pairs that holds for every slack is therefore a violation.
//!
//! # Complexity
//! Linear where the timeline is nearly right. It gives up after a budget of steps.

mod open;

use crate::engine::leads;
use crate::engine::total_order::answer::Answer;
use crate::history::{History, OpId};
use crate::limits::{Charged, Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Moments, NONE, Registers, Timeline};
use open::OpenReads;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The slack is halved whenever the order has advanced by so many steps, so that one late write does not slow down all the rest.
const STRETCH: u32 = 1 << 11;

/// Among so few steps no reader is distant, so the slack needs no bound.
const FEW: u32 = 64;

/// A legal order, or operations that have none. If some reads are [open], it returns no conflict, and its order must be
/// replayed.
///
/// # Errors
/// The limit that was reached, or [`Stop::Budget`].
pub(crate) fn decide(
    history: &History,
    registers: &Registers,
    meter: &Meter,
) -> Result<Answer<Vec<OpId>>, Stop> {
    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Timeline::BYTES)?;
    let timeline = &Timeline::causal(registers, &Moments::new(history, registers).order());

    let open = (!registers.sources.open.is_empty()).then(|| OpenReads::new(history, registers, timeline));

    let second_try = &meter.with_work(meter.work_left() / 2);
    let mut schedule = Schedule::new(timeline, open.as_ref(), if timeline.len() <= FEW { FEW } else { 0 });
    let mut is_complete = schedule.run(meter);
    let mut furthest = schedule.furthest;
    if is_complete == Err(Stop::Budget) || is_complete == Ok(false) && open.is_some() {
        schedule = Schedule::new(timeline, open.as_ref(), timeline.len());
        is_complete = schedule.run(second_try);
        furthest = furthest.max(schedule.furthest);
    }
    if is_complete != Ok(true) && furthest < timeline.len() {
        leads::stuck_at(history, Model::Sequential, registers.op(timeline.step(furthest).node));
    }
    if is_complete? {
        return Ok(Answer::Order(timeline.ops(registers, &schedule.order)));
    }
    if open.is_some() {
        return Err(Stop::Budget);
    }

    // Only its readers show that a write of unknown outcome happened.
    let (mut places, mut seen) = (Vec::from_iter(schedule.culprits()), FxHashSet::default());
    while let Some(place) = places.pop() {
        if seen.insert(place) && registers.is_unanswered(timeline.step(place).node) {
            places.extend(timeline.readers(place));
        }
    }

    let nodes = seen.into_iter().map(|place| timeline.step(place).node).collect();
    Ok(Answer::Conflict(registers.ops(&registers.with_their_sources(nodes))))
}

/// Why a step cannot be placed now.
#[derive(Clone, Copy)]
enum Wait {
    Previous(u32),
    Source(u32),
    /// For this reader of its key's value.
    Reader(u32),
    /// For a value that it accepts.
    Value,
    /// For one of its partners in this nogood.
    Nogood(u32),
    /// For the goal, which it would overtake by more than the slack.
    Goal,
}

/// Pairs of writes that are not all in this order, and what that follows from.
struct Nogood {
    pairs: Vec<(u32, u32)>,
    /// It holds while the slack is less than this. [`NONE`] means always.
    below: u32,
    steps: Vec<u32>,
    nogoods: Vec<u32>,
}

#[derive(Clone, Copy)]
struct Slot {
    /// Its index in the order, or [`NONE`].
    position: u32,
    /// The version that it replaced.
    replaced: u32,
    /// The last write in its causal past, which may be itself. Reads may lag by any amount, so their own places do not count.
    last_write: u32,
    is_pulled: bool,
    has_nogoods: bool,
}

/// The value of a key.
#[derive(Clone, Copy)]
struct Current {
    version: u32,
    /// Its readers before this one are placed.
    reader: u32,
}

struct Schedule<'a> {
    timeline: &'a Timeline,
    open: Option<&'a OpenReads>,
    order: Vec<u32>,
    slots: Vec<Slot>,
    current: Vec<Current>,
    /// All steps before this one are placed.
    goal: u32,
    /// The greatest goal so far.
    furthest: u32,
    slack: u32,
    least_slack: u32,
    nogoods: Vec<Nogood>,
    /// For each write, the nogoods in which it is the first of a pair.
    nogoods_of: FxHashMap<u32, Vec<u32>>,
    nogood_bytes: usize,
    work: usize,
}

impl<'a> Schedule<'a> {
    fn new(timeline: &'a Timeline, open: Option<&'a OpenReads>, least_slack: u32) -> Self {
        let current = |version| Current { version, reader: timeline.first_reader(version) };

        let mut slots: Vec<Slot> = Vec::with_capacity(timeline.steps.len());
        for (place, step) in (0..).zip(&timeline.steps) {
            let inherited = |from: u32| slots.get(from as usize).map_or(0, |slot| slot.last_write);
            let last_write =
                if step.kind.writes() { place } else { inherited(step.previous).max(inherited(step.cause)) };
            slots.push(Slot {
                position: NONE,
                replaced: NONE,
                last_write,
                is_pulled: false,
                has_nogoods: false,
            });
        }

        Self {
            timeline,
            open,
            order: Vec::with_capacity(timeline.steps.len()),
            slots,
            current: timeline.initial_versions().map(current).collect(),
            goal: 0,
            furthest: 0,
            slack: least_slack,
            least_slack,
            nogoods: Vec::new(),
            nogoods_of: FxHashMap::default(),
            nogood_bytes: 0,
            work: 0,
        }
    }

    /// Whether all steps can be placed. If not, the last nogood has no pairs.
    fn run(&mut self, meter: &Meter) -> Result<bool, Stop> {
        let mut memory = Charged::new(meter);
        let mut pulled = Vec::new();
        let mut end_of_stretch = STRETCH;

        while self.goal < self.timeline.len() {
            if self.work > 1 << 12 {
                meter.spend(std::mem::take(&mut self.work))?;
                memory.now(self.nogood_bytes)?;
            }

            let place = pulled.last().copied().unwrap_or(self.goal);
            if !self.is_missing(place) || pulled.is_empty() && self.is_optional(place) {
                self.goal += 1;
                self.furthest = self.furthest.max(self.goal);
                if self.goal == end_of_stretch {
                    self.slack = self.least_slack.max(self.slack / 2);
                    end_of_stretch = end_of_stretch.saturating_add(STRETCH);
                }
                continue;
            }
            let Some(wait) = self.wait(place) else {
                self.place(place);
                pulled.pop();
                continue;
            };

            self.slots[place as usize].is_pulled = true;
            if let Some(next) = self.awaited(place, wait).find(|&next| !self.slots[next as usize].is_pulled) {
                pulled.push(next);
                continue;
            }

            for place in pulled.drain(..).chain([self.goal]) {
                self.slots[place as usize].is_pulled = false;
            }
            // An optional write need not happen, so its own deadlock shows nothing.
            match self.way_out(if self.open.is_some() { self.goal } else { place }) {
                Ok(ready) => self.place(ready),
                Err(nogood) if !nogood.pairs.is_empty() => self.learn(nogood),
                Err(Nogood { below, .. }) if below != NONE => {
                    self.slack = below.saturating_add(below / 4).min(self.timeline.len());
                }
                Err(nogood) => {
                    self.nogoods.push(nogood);
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    #[inline]
    fn position(&self, place: u32) -> u32 {
        self.slots[place as usize].position
    }

    /// Whether this is a step, and it is not placed.
    #[inline]
    fn is_missing(&self, place: u32) -> bool {
        self.slots.get(place as usize).is_some_and(|slot| slot.position == NONE)
    }

    /// The slack that a step needs to be placed now.
    #[inline]
    fn lead(&self, place: u32) -> u32 {
        self.slots[place as usize].last_write.saturating_sub(self.goal)
    }

    #[inline]
    fn wait(&mut self, place: u32) -> Option<Wait> {
        let step = self.timeline.step(place);
        self.work += 1;
        if self.lead(place) > self.slack {
            return Some(Wait::Goal);
        }
        if self.is_missing(step.previous) {
            return Some(Wait::Previous(step.previous));
        }
        if self.is_missing(step.cause) {
            return Some(Wait::Source(step.cause));
        }
        if !self.accepts(place, self.current[step.key as usize].version) {
            self.work += open::WORK;
            return Some(Wait::Value);
        }
        if !step.kind.writes() {
            return None;
        }

        if self.slots[place as usize].has_nogoods {
            let would_hold = |&(first, second): &(u32, u32)| {
                if first == place {
                    self.is_missing(second)
                } else {
                    self.position(first) < self.position(second)
                }
            };
            let nogoods = &self.nogoods_of[&place];
            let forbids = |nogood: &Nogood| self.slack < nogood.below && nogood.pairs.iter().all(would_hold);
            let found = nogoods.iter().find(|&&nogood| forbids(&self.nogoods[nogood as usize]));
            self.work += nogoods.len();
            if let Some(&nogood) = found {
                return Some(Wait::Nogood(nogood));
            }
        }

        let key = step.key as usize;
        let first =
            self.timeline.readers_from(self.current[key].reader).find(|&read| self.is_missing(read))?;
        self.current[key].reader = first;
        self.timeline
            .readers_from(first)
            .find(|&read| read != place && self.is_missing(read) && !self.is_optional(read))
            .map(Wait::Reader)
    }

    /// The steps of which one must be placed before a waiting step.
    fn awaited(&self, place: u32, wait: Wait) -> impl Iterator<Item = u32> {
        let (step, pairs) = match wait {
            Wait::Previous(step) | Wait::Source(step) | Wait::Reader(step) => (Some(step), &[][..]),
            Wait::Value => (None, &[][..]),
            Wait::Goal => (Some(self.goal), &[][..]),
            Wait::Nogood(nogood) => (None, &self.nogoods[nogood as usize].pairs[..]),
        };
        let writes = if matches!(wait, Wait::Value) { self.candidates(place) } else { Vec::new() };
        step.into_iter()
            .chain(writes)
            .chain(pairs.iter().filter(move |pair| pair.0 == place).map(|pair| pair.1))
    }

    #[inline]
    fn place(&mut self, place: u32) {
        let (step, slot) = (self.timeline.step(place), &mut self.slots[place as usize]);
        slot.position = self.order.len() as u32;
        slot.is_pulled = false;
        self.order.push(place);

        if step.kind.writes() {
            let written = Current { version: place, reader: self.timeline.first_reader(place) };
            slot.replaced = std::mem::replace(&mut self.current[step.key as usize], written).version;
        }
    }

    /// Follows all waits from a step. Returns one that does not wait, or the nogood of the deadlock.
    fn way_out(&mut self, start: u32) -> Result<u32, Nogood> {
        let mut nogood = Nogood { pairs: Vec::new(), below: NONE, steps: Vec::new(), nogoods: Vec::new() };
        let mut seen = FxHashSet::from_iter([start]);
        let mut stack = vec![start];

        while let Some(place) = stack.pop() {
            let Some(wait) = self.wait(place) else { return Ok(place) };
            stack.extend(self.awaited(place, wait).filter(|&next| seen.insert(next)));

            match wait {
                Wait::Previous(_) => {}
                Wait::Goal => nogood.below = nogood.below.min(self.lead(place)),
                Wait::Value => self.blame_replacement(place, &mut nogood.pairs),
                Wait::Source(_) => nogood.steps.push(place),
                Wait::Reader(read) => {
                    let version = self.timeline.step(read).source;
                    nogood.steps.extend([place, read]);
                    nogood.pairs.extend((version < self.timeline.len()).then_some((version, place)));
                }
                Wait::Nogood(earlier) => {
                    nogood.nogoods.push(earlier);
                    nogood.below = nogood.below.min(self.nogoods[earlier as usize].below);
                    nogood
                        .pairs
                        .extend(self.nogoods[earlier as usize].pairs.iter().filter(|pair| pair.0 != place));
                }
            }
        }

        nogood.pairs.sort_by_rank();
        nogood.pairs.dedup();
        self.work += 4 * nogood.pairs.len();
        Err(nogood)
    }

    /// Keeps a nogood, and undoes the order until one of its pairs is open.
    fn learn(&mut self, nogood: Nogood) {
        let mut last = 0;
        for pairs in nogood.pairs.chunk_by(|a, b| a.0 == b.0) {
            let write = pairs[0].0;
            last = last.max(self.position(write));
            self.slots[write as usize].has_nogoods = true;
            self.nogoods_of.entry(write).or_default().push(self.nogoods.len() as u32);
        }
        self.nogood_bytes += 2 * size_of::<Nogood>() + 16 * (nogood.pairs.len() + nogood.steps.len());
        self.nogoods.push(nogood);

        for place in self.order.drain(last as usize..).rev() {
            let (step, slot) = (self.timeline.step(place), &mut self.slots[place as usize]);
            let version = if step.kind.writes() { slot.replaced } else { step.source };
            slot.position = NONE;
            if version != NONE {
                self.current[step.key as usize] =
                    Current { version, reader: self.timeline.first_reader(version) };
            }
            self.goal = self.goal.min(place);
        }
    }

    /// The steps from which the last nogood follows.
    fn culprits(&self) -> impl Iterator<Item = u32> {
        let mut used = FxHashSet::from_iter([self.nogoods.len() as u32 - 1]);
        let nogoods =
            (0..self.nogoods.len() as u32).zip(&self.nogoods).rev().filter(move |(number, nogood)| {
                let is_used = used.contains(number);
                used.extend(nogood.nogoods.iter().filter(|_| is_used));
                is_used
            });
        nogoods.flat_map(|(_, nogood)| nogood.steps.iter().copied())
    }
}
