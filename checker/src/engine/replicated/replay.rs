//! Looks for a witness by replaying a history of counters or sets with one [replica] for each process.
//!
//! The events run in their likely order. Before a read, its replica receives updates that have run, the oldest first and each with its
//! past, until it has the recorded result. If none do, the read is postponed, or an earlier read makes another choice. A replay that
//! ends is an execution that the model allows. One that fails proves nothing.

mod replica;
mod world;

use super::sums::Sums;
use crate::evidence::{UpdateOrder, Visibility};
use crate::limits::{Charged, Meter, Stop};
use crate::model::{Guarantees, Model};
use crate::problem::replicated::{ops, pairs};
use crate::sort;
use crate::spec::SpecKind;
use crate::spec::replicated::{Events, guarantees};
use replica::{Mark, Replica, scramble};
use world::World;

/// The work of a replay, and more for each event. A check that is only one of many gets less.
const WORK: (u64, u64) = (1 << 25, 1 << 9);
const BRIEF_WORK: (u64, u64) = (1 << 21, 1 << 7);

/// A replay never goes back by more events than this.
const HORIZON: usize = 1 << 11;

/// It gives up after so many failures without progress.
const FAILURES: usize = 1 << 11;

/// A read is postponed by at most twice so many events at a time.
const POSTPONED: usize = 1 << 7;

/// The meter hears of work in portions of this size.
const PORTION: usize = 1 << 14;

/// A witness, or else the read at which the replay got stuck.
///
/// # Errors
/// The limit that was reached.
pub(super) fn witness(events: &Events, model: Model, meter: &Meter) -> Result<Result<Visibility, u32>, Stop> {
    // A stronger model leaves fewer choices, and with monotonic reads a replica need not start again for each read.
    let models = match model {
        Model::Session(set) => {
            let stronger = [Guarantees::ALL, Guarantees::MONOTONIC_READS, Guarantees::MONOTONIC_WRITES, set];
            stronger.map(|more| Model::Session(set | more)).to_vec()
        }
        Model::CausalWeak if events.spec == SpecKind::Set => vec![Model::CausalConvergent, Model::Causal],
        Model::Fifo => vec![Model::Fifo, Model::Causal],
        _ => vec![model],
    };

    let mut stuck = 0;
    for (tried, &model) in models.iter().enumerate() {
        let sums = Sums::new(events, guarantees(model));
        if models[..tried].contains(&model) || sums.out_of_bounds(events, guarantees(model)).is_some() {
            continue;
        }

        let (fixed, each) = if meter.purpose().is_brief { BRIEF_WORK } else { WORK };
        let own = &meter.with_work(fixed + each * events.all.len() as u64);
        let mut replay = Replay::new(World::new(events, model, sums));
        match replay.run(own) {
            Ok(true) => return Ok(Ok(replay.witness())),
            Ok(false) | Err(Stop::Budget | Stop::Memory) => stuck = stuck.max(replay.stuck),
            Err(stop) => return Err(stop),
        }
    }
    Ok(Err(stuck))
}

struct Replay<'a> {
    world: World<'a>,
    order: Vec<u32>,
    /// For each event of the order that has run: the state of its replica before it.
    trail: Vec<Mark>,
    /// So many events are never taken back.
    settled: usize,
    /// By process, while it may still read.
    replicas: Vec<Option<Replica>>,
    /// By process that has ended: the pairs of updates of an element that it applied in a row.
    applied: Vec<Vec<(u32, u32)>>,
    /// By read: 0, or what makes it skip some updates.
    seeds: Vec<u64>,
    /// The latest read that has failed.
    stuck: u32,
}

impl<'a> Replay<'a> {
    fn new(world: World<'a>) -> Self {
        let events = world.events;
        Self {
            world,
            order: interleaved(events),
            trail: Vec::new(),
            settled: 0,
            replicas: events.processes().map(|_| None).collect(),
            applied: vec![Vec::new(); events.of_process.rows()],
            seeds: vec![0; events.all.len()],
            stuck: 0,
        }
    }

    /// Whether all events have run.
    fn run(&mut self, meter: &Meter) -> Result<bool, Stop> {
        let mut memory = Charged::new(meter);
        let (mut failures, mut random) = (0, 0);

        while let Some(&event) = self.order.get(self.trail.len()) {
            if self.world.work > PORTION {
                meter.spend(std::mem::take(&mut self.world.work))?;
                memory.now(
                    self.world.bytes() + self.replicas.iter().flatten().map(Replica::bytes).sum::<usize>(),
                )?;
            }
            if self.step(event) {
                self.settle(self.trail.len().saturating_sub(HORIZON));
                continue;
            }

            failures = if event > self.stuck { 1 } else { failures + 1 };
            self.stuck = self.stuck.max(event);
            if failures > FAILURES.min(4 * self.order.len()) {
                return Ok(false);
            }
            random = scramble(random + 1);
            self.repair(event, failures, random);
        }
        Ok(true)
    }

    /// Runs an event, if it can.
    fn step(&mut self, event: u32) -> bool {
        let (world, mut mark) = (&mut self.world, Mark::default());
        let process = world.events[event].process;

        if !world.events[event].is_update() {
            let replica = self.replicas[process as usize].get_or_insert_with(|| Replica::new(world, process));
            let seed = self.seeds[event as usize];
            mark = replica.mark();
            if !replica.read(world, event, seed) && (seed == 0 || !replica.read(world, event, 0)) {
                return false;
            }
        }
        world.run(event, self.trail.len());
        self.trail.push(mark);
        true
    }

    /// Makes the first events final, and frees the replicas of the processes that end among them.
    fn settle(&mut self, count: usize) {
        let events = self.world.events;
        while self.settled < count {
            let event = self.order[self.settled];
            let process = events[event].process;
            if events.of_process.of(process).last() == Some(&event)
                && let Some(replica) = self.replicas[process as usize].take()
                && self.world.has_views()
            {
                self.applied[process as usize] = replica.applied();
            }
            self.settled += 1;
        }
    }

    /// Changes something so that a read may succeed. The more failures there were, the further it reaches.
    fn repair(&mut self, read: u32, failures: usize, random: u64) {
        let (events, now) = (self.world.events, self.trail.len());
        let is_own = |event: u32| events[event].process == events[read].process;

        // Most repairs stay near, however many have failed.
        let distance = (failures >> (scramble(random) % 8)).max(1);
        if failures.is_power_of_two() {
            let end = self.order.len().min(now + 2 * failures.min(POSTPONED));
            sort::by_key(&mut self.order[now..end], |event| u32::from(is_own(event)));
            self.world.work += end - now;
            return;
        }

        // Mostly the process itself has received the wrong updates. Otherwise an update that it needs has the wrong past.
        let blames_others = failures.is_multiple_of(3) && self.world.model != Model::Fifo;
        let reach = if blames_others { 4 + distance } else { 2 + distance / 8 };
        let has_chosen = |&place: &usize| {
            let event = self.order[place];
            self.world.has_received(event) && is_own(event) != blames_others
        };
        let Some(place) =
            (self.settled..now).rev().filter(has_chosen).take(1 + random as usize % reach).last()
        else {
            return;
        };

        self.seeds[self.order[place] as usize] = random;
        for (&event, mark) in self.order[place..now].iter().zip(self.trail.drain(place..)).rev() {
            self.world.take_back(event);
            if let (false, Some(replica)) =
                (events[event].is_update(), &mut self.replicas[events[event].process as usize])
            {
                replica.take_back(&self.world, event, mark);
            }
        }
    }

    fn witness(mut self) -> Visibility {
        self.settle(self.order.len());
        let World { events, model, .. } = self.world;
        let seen = |reads: &mut dyn Iterator<Item = u32>| {
            pairs(events, reads.flat_map(|read| self.world.edges_to(read)))
        };

        let view = |process: u32| UpdateOrder {
            reads: ops(events, events.reads_of(process)),
            before: pairs(events, self.applied[process as usize].iter().copied()),
            seen: seen(&mut events.reads_of(process).filter(|_| model == Model::Fifo)),
        };
        let mut orders: Vec<UpdateOrder> = if self.world.has_views() {
            events.processes().map(view).collect()
        } else {
            let before = pairs(events, self.world.arbitration());
            vec![UpdateOrder { reads: ops(events, events.reads()), before, seen: Vec::new() }]
        };

        orders.retain(|order| !order.reads.is_empty());
        Visibility { model, seen: seen(&mut events.reads().filter(|_| model != Model::Fifo)), orders }
    }
}

/// The events in their likely order. If they were recorded process by process, all processes advance at the same rate.
fn interleaved(events: &Events) -> Vec<u32> {
    if events.all.chunk_by(|a, b| a.process == b.process).count() > events.of_process.rows() {
        return events.numbers().collect();
    }

    sort::sorted(events.numbers(), |event| {
        let own = events.of_process.of(events[event].process);
        ((own.partition_point(|&earlier| earlier < event) as u64) << 32) / own.len() as u64
    })
}
