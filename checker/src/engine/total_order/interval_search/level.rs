//! One return: expands configurations until the operation that returns is placed in all of them.
//!
//! The configurations form one queue. Each is expanded once, and its successors are appended unless an earlier configuration
//! dominates them. Threads share a batch of the queue in three phases: (1) slices are expanded; (2) the successors are compared
//! with each other and with the existing configurations, separately for each [shard](super::antichain::shard); (3) the remaining
//! successors are appended in queue order, which is little work. So nothing is locked, and the order does not depend on the
//! number of threads.

use super::antichain::routing::Routing;
use super::antichain::{Antichain, is_shared, slices};
use super::config::{Config, Entry};
use super::context::Context;
use super::in_flight::InFlight;
use super::mask::Mask;
use super::postponing::Observers;
use super::returning::{Return, Standing};
use super::trail::{Step, Trail, What};
use super::usage::UsageTable;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::limits::Stop;
use crate::sync;

/// How many configurations are expanded between two checks of the limits.
const BATCH: usize = 1 << 10;

/// Where a configuration stands, and its trail.
#[derive(Clone, Copy, Debug)]
struct Place {
    row: u32,
    trail: u32,
}

/// Where a successor comes from.
#[derive(Clone, Copy)]
struct Origin {
    /// The parent's trail.
    parent: u32,
    what: What,
    /// Whether the parent might let the operation return, and can do afterwards whatever it can do now.
    may_return: bool,
}

/// The results of one thread for a slice of the queue.
struct Slice<M> {
    configs: Vec<Config<M>>,
    origins: Vec<Origin>,
    sorted: Routing,
    done: Result<(), Stop>,
}

/// Reusable buffers for the results of the threads.
pub(crate) struct Slices<M>(Vec<Slice<M>>);

impl<M: Mask> Slices<M> {
    /// Creates empty buffers.
    pub(crate) fn new() -> Self {
        Self(Vec::new())
    }

    /// About how many bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        let room: usize = self.0.iter().map(|slice| slice.configs.capacity()).sum();
        let heap =
            self.0.iter().find_map(|slice| slice.configs.first()).map_or(0, |one| one.placement.heap());
        room * (size_of::<Config<M>>() + heap + size_of::<Origin>() + size_of::<(u32, u8)>())
    }
}

/// See the module.
pub(crate) struct Level<M> {
    ret: Return,
    observers: Observers,
    pool: Antichain<M>,
    /// The queue: configurations that have not placed the operation; those before `next` are expanded.
    queue: Vec<Place>,
    next: usize,
    /// Configurations that may let it return.
    out: Vec<Place>,
}

impl<M: Mask> Level<M> {
    /// Starts from a frontier. None of its configurations dominates another: they differ in what has not returned.
    pub(crate) fn new(ret: Return, observers: Observers, frontier: Vec<Entry<M>>, loose: &M) -> Self {
        let (configs, trails): (Vec<_>, Vec<_>) =
            frontier.into_iter().map(|one| (one.config, one.trail)).unzip();
        let pool = Antichain::new(configs, loose.clone());
        let mut level = Self { ret, observers, pool, queue: Vec::new(), next: 0, out: Vec::new() };
        for (row, trail) in (0..).zip(trails) {
            let standing = ret.standing(&level.pool.get(row).placement);
            level.append(Place { row, trail }, false, standing);
        }
        level
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        self.pool.save(out);
        out.size(self.next);
        for places in [&self.queue, &self.out] {
            out.all(places, |out, place| {
                out.put(place.row);
                out.put(place.trail);
            });
        }
    }

    /// Loads a saved level of a problem of this width; for the other arguments see [`new`](Self::new).
    pub(crate) fn load(
        ret: Return,
        observers: Observers,
        loose: &M,
        width: usize,
        from: &mut Reader<'_>,
    ) -> Option<Self> {
        let pool = Antichain::load(width, loose.clone(), from)?;
        let next = from.get()?;
        let mut places = || from.all(|from| Some(Place { row: from.get()?, trail: from.get()? }));
        Some(Self { ret, observers, pool, queue: places()?, next, out: places()? })
    }

    /// True once every configuration has been expanded.
    pub(crate) fn is_done(&self) -> bool {
        self.next == self.queue.len()
    }

    /// True if no configuration could place the operation.
    pub(crate) fn is_stuck(&self) -> bool {
        self.out.is_empty()
    }

    /// The trail of a configuration that placed as many operations in flight as any: the first in the sequence.
    pub(crate) fn longest(&self) -> u32 {
        let count = |place: &Place| self.pool.get(place.row).placement.may_return.count();
        let mut best = self.queue[0];
        for place in &self.queue {
            if count(place) > count(&best) {
                best = *place;
            }
        }
        best.trail
    }

    /// The configurations that may let the operation return, without the dominated ones. At a last chance the dominated ones
    /// stay, because the configuration that dominates them may have come from one of them, and so may not be here.
    pub(crate) fn into_frontier(self) -> Vec<Entry<M>> {
        let alive = |place: &&Place| self.ret.last_chance || !self.pool.is_dead(place.row);
        let entry = |place: &Place| {
            let mut config = self.pool.get(place.row).clone();
            config.hold = config.hold.behind(self.ret.event);
            Entry { config, trail: place.trail }
        };
        self.out.iter().filter(alive).map(entry).collect()
    }

    /// About how many bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        let lists = (self.queue.capacity() + self.out.capacity()) * size_of::<Place>();
        // The next frontier is copied while the tables are still there.
        let frontier = self.out.len() * size_of::<Entry<M>>();
        lists + frontier + self.pool.bytes()
    }

    /// Expands the next batch, and returns the number of new configurations.
    pub(crate) fn advance(
        &mut self,
        cx: Context<'_>,
        flight: &InFlight<M>,
        usage: &UsageTable,
        trail: &mut Trail,
        room: &mut Slices<M>,
    ) -> Result<u64, Stop> {
        let before = self.queue.len() + self.out.len();
        let end = self.queue.len().min(self.next + BATCH);
        // A dominated configuration need not be expanded.
        let alive = |place: &&Place| !self.pool.is_dead(place.row);
        let batch: Vec<Place> = self.queue[self.next..end].iter().filter(alive).copied().collect();
        cx.report_expanded(batch.len());
        if is_shared(batch.len(), cx.pace) {
            self.advance_together(&batch, cx, flight, usage, trail, room)?;
        } else {
            let mut successors = Vec::new();
            for (index, place) in batch.iter().enumerate() {
                if index % 256 == 255 {
                    cx.meter.check()?;
                }
                self.expand(&[*place], cx, flight, usage, |config, origin| {
                    successors.push((config, origin));
                })?;
                for (config, origin) in successors.drain(..) {
                    let (state, standing) = (config.state, self.ret.standing(&config.placement));
                    if let Some(row) = self.pool.insert(config, usage) {
                        self.follow(row, origin, state, standing, trail);
                    }
                }
            }
        }
        self.next = end;
        Ok((self.queue.len() + self.out.len() - before) as u64)
    }

    /// Expands a batch; the threads share the work.
    fn advance_together(
        &mut self,
        batch: &[Place],
        cx: Context<'_>,
        flight: &InFlight<M>,
        usage: &UsageTable,
        trail: &mut Trail,
        Slices(room): &mut Slices<M>,
    ) -> Result<(), Stop> {
        let batch = slices(batch);
        let empty =
            || Slice { configs: Vec::new(), origins: Vec::new(), sorted: Routing::default(), done: Ok(()) };
        room.resize_with(room.len().max(batch.len()), empty);
        let found = &mut room[..batch.len()];
        sync::each(found, |index, Slice { configs, origins, sorted, done }| {
            configs.clear();
            origins.clear();
            *done = cx.meter.check().and_then(|()| {
                self.expand(batch[index], cx, flight, usage, |config, origin| {
                    configs.push(config);
                    origins.push(origin);
                })
            });
            sorted.sort(configs, &flight.loose);
        });
        found.iter_mut().try_for_each(|slice| std::mem::replace(&mut slice.done, Ok(())))?;
        let sorted: Vec<_> = found.iter().map(|slice| (&slice.configs[..], &slice.sorted)).collect();
        let first = self.pool.insert_all(&sorted, usage);
        let successors = found.iter().flat_map(|slice| slice.configs.iter().zip(&slice.origins));
        for (number, (config, &origin)) in (first..).zip(successors) {
            if let Some(row) = self.pool.keep(config, number) {
                self.follow(row, origin, config.state, self.ret.standing(&config.placement), trail);
            }
        }
        Ok(())
    }

    /// Calls `found` with the successors of some configurations.
    #[inline]
    fn expand(
        &self,
        places: &[Place],
        cx: Context<'_>,
        flight: &InFlight<M>,
        usage: &UsageTable,
        mut found: impl FnMut(Config<M>, Origin),
    ) -> Result<(), Stop> {
        for place in places {
            let config = self.pool.get(place.row);
            let may_return =
                config.placement.may_return.has(self.ret.slot) && config.hold.is_free(self.ret.event);
            self.ret.successors(cx, flight, usage, &self.observers, config, |config, what| {
                found(config, Origin { parent: place.trail, what, may_return });
            })?;
        }
        Ok(())
    }

    /// Appends a successor.
    #[inline]
    fn follow(&mut self, row: u32, origin: Origin, state: u32, standing: Standing, trail: &mut Trail) {
        let Origin { parent, what, may_return } = origin;
        let trail = trail.push(parent, Step { event: self.ret.event, what, state });
        self.append(Place { row, trail }, may_return, standing);
    }

    /// Appends a configuration. `was_served` means that its parent might let the operation return and can do this step
    /// afterwards.
    #[inline]
    fn append(&mut self, place: Place, was_served: bool, now: Standing) {
        if now.may_return && !(was_served && now.may_place) {
            self.out.push(place);
        }
        if !now.may_return || now.may_place {
            self.queue.push(place);
        }
    }
}
