//! Search breadth first, from return to return.
//!
//! # Problem
//! Does a legal order of the operations exist in which each takes effect between its call and its return?
//!
//! # Algorithm
//! Just-in-time linearization (Lowe 2017): events are consumed in the order of time. A call makes an operation available. At the
//! return of an operation, every configuration that has not placed it yet is expanded, one placed operation at a time, until it
//! is placed. Configurations that have placed it go on to the next event. Observers (operations that never change the state) are
//! placed as soon as they are legal. Among operations with equal function, argument and result, the one that returns first goes
//! first. An operation that overwrites the state is *served* once another such operation is placed, or where it would change
//! nothing. It may then return, and may still be placed where another operation notices it ([`placement`](super::placement)). A
//! configuration is dropped if, compared with another one in the same state, it serves no more, has placed no fewer, and has used
//! no fewer operations without return. Among equally good orders, only the one that postpones most is tried
//! ([`postponing`](super::postponing)).
//!
//! ```text
//! R(1)       ├──┤               returns first: W(1) is placed for it, and then it is
//! W(1)  ├────────────┤          returns next: it has been placed
//! W(2)     ├────────────┤       is placed no earlier than at its own return
//! ```
//!
//! # Why it is correct
//! *Sound*: a configuration's trail, replayed, is a view: it respects the intervals, since an operation is placed after
//! its call and before its return. *Complete*: any view can be changed, step by step, into one that the search finds:
//! postpone each operation until the next return that needs one, or its own (calls only add choices), move observers to
//! the front of where they are legal, swap equal operations into the order of their returns, move overwriting
//! operations that are not noticed to the place directly before the next one, leave out what dominance shows to be
//! superfluous. *Terminates*: an expansion places one more of finitely many operations, or one that is not counted,
//! which comes to one of finitely many states.
//!
//! # Complexity
//! O(n · c) steps where c is the number of configurations between two events: at most (states · 3^k) for k operations in
//! flight. Memory: the configurations of one event, and the trails that lead to them.
//!
//! # Parallel
//! Large sets of configurations are expanded by all threads and deduplicated in shards ([`Level`]); the order of
//! configurations, and so the trail that wins, is the same for any number of threads.
//!
//! # References
//! Wing & Gong, JPDC 1993; Lowe, Concurrency and Computation 2017; Horn & Kroening, FORTE 2015.

use super::antichain::Antichain;
use super::config::{Config, Entry};
use super::context::Context;
use super::in_flight::{InFlight, Role};
use super::level::{Level, Slices};
use super::mask::Mask;
use super::placement::Placement;
use super::postponing::{Hold, Observers};
use super::returning::Return;
use super::trail::{START, Step, Trail};
use super::usage::{UNUSED, UsageTable};
use crate::engine::total_order::Pace;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::limits::Stop;
use crate::problem::number;
use crate::sync;
use std::sync::atomic::{AtomicBool, Ordering};

/// The result of one run of a search.
#[derive(Debug)]
pub(crate) enum Progress {
    /// A view: the operations that changed the state, in order.
    Found(Vec<Step>),
    /// There is none: `item` cannot be placed by its return at `event`.
    Stuck {
        /// The operation.
        item: u32,
        /// Its return.
        event: u32,
        /// The steps of a configuration that placed as much as any.
        longest: Vec<Step>,
    },
    /// The budget was used up; the search can go on.
    Paused,
}

/// The search; see the module.
pub(crate) struct Breadth<'a, M: Mask> {
    cx: Context<'a>,
    flight: InFlight<M>,
    usage: UsageTable,
    trail: Trail,
    frontier: Vec<Entry<M>>,
    level: Option<Level<M>>,
    room: Slices<M>,
    /// The event to come.
    event: usize,
    /// Configurations made so far.
    made: u64,
    /// Whether all steps of a turn are made.
    is_turn_over: bool,
    charged: usize,
}

impl<'a, M: Mask> Breadth<'a, M> {
    /// A search from the start; `pool` says where each class is counted ([`refinement`](super::refinement)).
    pub(crate) fn new(cx: Context<'a>, pool: Vec<u32>) -> Self {
        let placement = Placement::empty(cx.problem.width);
        let config = Config { state: cx.machine.initial(), used: UNUSED, placement, hold: Hold::default() };
        Self {
            cx,
            flight: InFlight::new(cx.problem, pool),
            usage: UsageTable::new(),
            trail: Trail::default(),
            frontier: vec![Entry { config, trail: START }],
            level: None,
            room: Slices::new(),
            event: 0,
            made: 0,
            is_turn_over: false,
            charged: 0,
        }
    }

    /// How far it has come: events consumed, configurations made.
    pub(crate) fn progress(&self) -> (usize, u64) {
        (self.event, self.made)
    }

    /// Frees the tables. The search cannot go on after that.
    pub(crate) fn give_up(&mut self) {
        self.level = None;
        self.frontier = Vec::new();
        self.room = Slices::new();
        self.trail = Trail::default();
        self.cx.meter.refund(std::mem::take(&mut self.charged));
    }

    /// A new turn begins.
    pub(crate) fn begin(&mut self) {
        self.is_turn_over = false;
    }

    /// Whether the turn's budget of configurations is used up.
    pub(crate) fn is_turn_over(&self) -> bool {
        self.is_turn_over
    }

    /// Goes on until an answer is found, about `pause` configurations were made in all, `answered` says that the other
    /// search has one, or it is time to rest.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn run(&mut self, pause: u64, answered: &AtomicBool) -> Result<Progress, Stop> {
        while self.event < self.cx.problem.events.len() {
            if self.event.is_multiple_of(64) {
                self.cx.meter.check()?;
                if answered.load(Ordering::Relaxed) || self.cx.is_to_rest() {
                    return Ok(Progress::Paused);
                }
            }
            let (item, is_return) = self.cx.problem.event(self.event);
            if !is_return {
                self.call(item)?;
            } else if let Some(end) = self.ret(item, pause, answered)? {
                return Ok(end);
            }
            self.event += 1;
        }
        Ok(Progress::Found(self.trail.steps(self.frontier[0].trail)))
    }

    fn call(&mut self, item: u32) -> Result<(), Stop> {
        let Self { cx, flight, frontier, .. } = self;
        let role = cx.role(item);
        flight.call(cx.problem, item, role);
        if role != Role::Plain {
            let flight = &*flight;
            each(cx.pace, frontier, |Entry { config, .. }| {
                cx.welcome(flight, item, config.state, &mut config.placement).map(drop)
            })?;
        }
        Ok(())
    }

    /// Consumes a return; `Some` ends the run.
    fn ret(&mut self, item: u32, pause: u64, answered: &AtomicBool) -> Result<Option<Progress>, Stop> {
        let slot = self.cx.problem.slot[item as usize];
        let last_chance = self.flight.overwriting.has(slot);
        if self.level.is_none() {
            let is_done = |Entry { config: Config { placement, .. }, .. }: &Entry<M>| {
                placement.used_up.has(slot) || !last_chance && placement.may_return.has(slot)
            };
            if !self.frontier.iter().all(is_done) {
                let mut frontier = std::mem::take(&mut self.frontier);
                let event = number(self.event);
                each(self.cx.pace, &mut frontier, |entry| {
                    entry.config.hold = entry.config.hold.at(event);
                    Ok(())
                })?;
                let ret = Return { slot, last_chance, event };
                let observers = Observers::new(self.cx, &self.flight);
                self.level = Some(Level::new(ret, observers, frontier, &self.flight.loose));
            }
        }
        if let Some(mut level) = self.level.take() {
            loop {
                if level.is_done() {
                    break;
                }
                self.cx.meter.check()?;
                let Self { cx, flight, usage, trail, room, .. } = self;
                self.made += level.advance(*cx, flight, usage, trail, room)?;
                self.account(level.bytes())?;
                self.is_turn_over = self.made >= pause && !level.is_done();
                if self.is_turn_over
                    || answered.load(Ordering::Relaxed) && !level.is_done()
                    || self.cx.is_to_rest()
                {
                    self.level = Some(level);
                    return Ok(Some(Progress::Paused));
                }
            }
            if level.is_stuck() {
                let longest = self.trail.steps(level.longest());
                // A repeated call returns the same result.
                self.level = Some(level);
                return Ok(Some(Progress::Stuck { item, event: number(self.event), longest }));
            }
            self.frontier = level.into_frontier();
        }
        let seen = [AtomicBool::new(false), AtomicBool::new(false)];
        each(self.cx.pace, &mut self.frontier, |Entry { config: Config { placement, .. }, .. }| {
            let seen = &seen[usize::from(placement.used_up.has(slot))];
            if !seen.load(Ordering::Relaxed) {
                seen.store(true, Ordering::Relaxed);
            }
            placement.forget(slot);
            Ok(())
        })?;
        self.flight.ret(self.cx.problem, item);
        if seen.into_iter().all(AtomicBool::into_inner) {
            // The reason why one configuration was better than another may be gone.
            let frontier = std::mem::take(&mut self.frontier);
            self.frontier = Antichain::distinct(frontier, &self.flight.loose, &self.usage, self.cx.pace);
        }
        if self.trail.is_overgrown() {
            self.trail.collect(self.frontier.iter_mut().map(|entry| &mut entry.trail));
            self.account(0)?;
        }
        Ok(None)
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        out.size(self.event);
        out.put(self.made);
        out.put(self.is_turn_over);
        self.usage.save(out);
        self.trail.save(out);
        out.all(&self.frontier, |out, entry| {
            entry.config.save(out);
            out.put(entry.trail);
        });
        out.put(self.level.is_some());
        self.level.iter().for_each(|level| level.save(out));
    }

    /// Loads a saved search; see [`new`](Self::new).
    pub(crate) fn load(cx: Context<'a>, pool: Vec<u32>, from: &mut Reader<'_>) -> Option<Self> {
        let (problem, mut breadth) = (cx.problem, Self::new(cx, pool));
        breadth.event = from.get()?;
        breadth.made = from.get()?;
        breadth.is_turn_over = from.flag()?;
        breadth.usage = UsageTable::load(from)?;
        breadth.trail = Trail::load(from)?;
        breadth.frontier =
            from.all(|from| Some(Entry { config: Config::load(problem.width, from)?, trail: from.get()? }))?;
        let Self { flight, event, .. } = &mut breadth;
        flight.go_to(problem, *event, |item| cx.role(item))?;
        if from.flag()? {
            let (item, _) = problem.event(*event);
            let (slot, event) = (problem.slot[item as usize], number(*event));
            let ret = Return { slot, last_chance: flight.overwriting.has(slot), event };
            let observers = Observers::new(cx, flight);
            breadth.level = Some(Level::load(ret, observers, &flight.loose, problem.width, from)?);
        }
        Some(breadth)
    }

    /// Reports the current size of the tables to the meter.
    fn account(&mut self, level: usize) -> Result<(), Stop> {
        // It is copied where dominated configurations are left out.
        let frontier = 2 * self.frontier.capacity() * size_of::<Entry<M>>();
        let now = level + frontier + self.room.bytes() + self.trail.bytes() + self.usage.bytes();
        self.cx.meter.recharge(&mut self.charged, now)
    }
}

/// Does the work on each configuration of a frontier.
fn each<M: Mask>(
    pace: &Pace,
    frontier: &mut [Entry<M>],
    work: impl Fn(&mut Entry<M>) -> Result<(), Stop> + Send + Sync,
) -> Result<(), Stop> {
    if frontier.len() < pace.shared_frontier || sync::threads() == 1 {
        return frontier.iter_mut().try_for_each(work);
    }
    let mut slices: Vec<_> =
        frontier.chunks_mut(pace.shared_frontier / 4).map(|slice| (slice, Ok(()))).collect();
    sync::each(&mut slices, |_, (slice, done)| *done = slice.iter_mut().try_for_each(&work));
    slices.into_iter().try_for_each(|(_, done)| done)
}

impl<M: Mask> Drop for Breadth<'_, M> {
    fn drop(&mut self) {
        self.cx.meter.refund(self.charged);
    }
}
