//! Estimates the source of a read that has several possible sources.
//!
//! The operations are visited roughly in the order in which they happened. Each process has a clock of what it knows. For causal
//! models that is its causal past. For models with a view for each process, it is the writes that its view must hold. An open
//! read takes the source that teaches its process least, preferably a write that the process knows and does not know to be
//! overwritten. If all processes agree on one order of the writes, that is assumed to be the order of the visits.
//!
//! The same sweep, without assumptions, finds reads with one possible source: all other writes come after the read, or are
//! overwritten by a write that the reader knows.
//!
//! Complexity: O(n k) for the clocks of n operations and k chains, and O(k²) for each open read.

use super::clocks::{Clocks, Knows};
use super::nogoods::Nogoods;
use super::order::met;
use crate::engine::reads_from::saturation::HappensBefore;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, Runs, UNKNOWN};
use rustc_hash::FxHashMap;

/// Which order of writes the processes agree on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Agree {
    /// On none.
    Not,
    /// Each has one of its own.
    Each,
    /// On one.
    All,
}

/// The cost of a source (lower is better): its kind, how much it teaches, and its age.
type Cost = (u8, u64, u32);

/// What sweeps have in common.
pub(super) struct Sweep<'a> {
    pub(super) registers: &'a Registers,
    pub(super) runs: &'a Runs,
    /// What the processes know for certain, and what they probably know.
    pub(super) certain: Knows,
    pub(super) likely: Knows,
    /// What probably happens before each operation.
    pub(super) before: Option<HappensBefore>,
    pub(super) agree: Agree,
    /// The nodes in the order of their visits, and the place of each.
    pub(super) order: Vec<u32>,
    place: Vec<u32>,
    /// For each class of writers its chains, each with its part of the class.
    groups: Vec<Vec<(usize, usize, usize)>>,
    /// The keys with open reads.
    open: Vec<bool>,
}

/// The input for a new round of assumptions.
#[derive(Clone, Copy)]
pub(super) struct Assumed<'a> {
    pub(super) nogoods: &'a Nogoods,
    /// The place of each open read.
    pub(super) places: &'a FxHashMap<u32, usize>,
    /// The previous assumptions. They are kept where there is no doubt.
    pub(super) last: Option<&'a [u32]>,
}

/// What a sweep found: the source of each node, [`UNKNOWN`] where none was assumed; or a read that has none.
pub(super) type Found = Result<Vec<u32>, u32>;

impl<'a> Sweep<'a> {
    /// Puts the operations in order, by the input as far as causes come before effects.
    pub(super) fn new(
        registers: &'a Registers,
        runs: &'a Runs,
        certain: Knows,
        likely: Knows,
        agree: Agree,
    ) -> Self {
        let classes = registers.sources.open.iter().map(|open| open.1 as usize + 1).max().unwrap_or(0);
        let order = met(registers, certain == Knows::Causes);
        let mut place = vec![0; registers.len()];
        for (at, &node) in (0..).zip(&order) {
            place[node as usize] = at;
        }
        let groups = (0..classes).map(|class| {
            let writers = registers.sources.class(class as u32);
            let writers = &writers[..writers.partition_point(|&writer| writer < UNKNOWN)];
            let mut start = 0;
            let of_chain = |group: &[u32]| {
                start += group.len();
                (registers.chains.of(group[0]), start - group.len(), start)
            };
            writers
                .chunk_by(|&a, &b| registers.chains.of(a) == registers.chains.of(b))
                .map(of_chain)
                .collect()
        });
        let groups = groups.collect();
        let mut open = vec![false; registers.keys];
        for &(read, _) in &registers.sources.open {
            open[registers.key(read) as usize] = true;
        }
        Self { registers, runs, certain, likely, before: None, agree, order, place, groups, open }
    }

    /// With `nogoods`, assumes a source for each open read that has none in `known`. Without, finds the reads that have only one
    /// source.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn run(
        &self,
        known: &[u32],
        nogoods: Option<Assumed<'_>>,
        meter: &Meter,
    ) -> Result<Found, Stop> {
        let width = self.registers.chains.len();
        let bytes = width * width * size_of::<u32>();
        meter.charge(bytes)?;
        let knows = if nogoods.is_some() { self.likely } else { self.certain };
        let before = self.before.as_ref().filter(|_| nogoods.is_some());
        let mut state = State {
            sweep: self,
            clocks: Clocks::new(self.registers, knows, before),
            nearest: knows == Knows::Told,
            saw: FxHashMap::default(),
            hints: vec![0; self.runs.len()],
            sources: known.to_vec(),
        };
        let mut charged = 0;
        let mut outcome = Ok(None);
        for (at, &node) in self.order.iter().enumerate() {
            if at.is_multiple_of(1 << 10) {
                let grown = state.clocks.bytes() - charged;
                charged += grown;
                let taken = meter.charge(grown);
                if let Err(stop) = meter.check().and(taken) {
                    outcome = Err(stop);
                    break;
                }
            }
            if !state.meet(node, nogoods) {
                outcome = Ok(Some(node));
                break;
            }
        }
        meter.refund(bytes + charged);
        Ok(match outcome? {
            Some(read) => Err(read),
            None => Ok(state.sources),
        })
    }
}

/// A sweep that is under way.
struct State<'a, 'b> {
    sweep: &'b Sweep<'a>,
    clocks: Clocks<'b>,
    /// Whether the latest write is the best source, because no write teaches anything.
    nearest: bool,
    /// By chain and key: the write that the chain's last operation on the key was about, and the row of what the chain knew then.
    saw: FxHashMap<(usize, u32), (u32, u32)>,
    hints: Vec<u32>,
    sources: Vec<u32>,
}

impl State<'_, '_> {
    /// Visits a node. Returns false if it is a read without a source.
    fn meet(&mut self, node: u32, nogoods: Option<Assumed<'_>>) -> bool {
        let registers = self.sweep.registers;
        let (chain, key) = (registers.chains.of(node), registers.key(node));
        match registers.kind(node) {
            Kind::Sync => return true,
            Kind::Write | Kind::Cas => {
                self.clocks.write(node);
                self.look(chain, key, node);
                return true;
            }
            Kind::Read => self.clocks.reach(node),
        }
        if self.sources[node as usize] == UNKNOWN {
            self.clocks.hear(node);
            self.sources[node as usize] = match nogoods {
                Some(Assumed { nogoods, places, last }) => {
                    let allows = |source| nogoods.allows(places[&node], source);
                    let last = last.map(|last| last[node as usize]);
                    last.filter(|&last| allows(last)).unwrap_or_else(|| self.pick(node, allows))
                }
                None => match self.only(node) {
                    Ok(source) => source,
                    Err(()) => return false,
                },
            };
        }
        let source = self.sources[node as usize];
        if source < UNKNOWN {
            self.clocks.learn(chain, source);
        }
        if source != UNKNOWN {
            self.look(chain, key, source);
        }
        true
    }

    /// Records that a chain's view of a key has reached a write.
    fn look(&mut self, chain: usize, key: u32, write: u32) {
        if self.sweep.agree == Agree::Each && self.sweep.open[key as usize] {
            let row = self.clocks.row(chain);
            self.saw.insert((chain, key), (write, row));
        }
    }

    /// The last write of a run below a bound.
    fn last_below(&mut self, run: usize, bound: u32) -> Option<u32> {
        self.sweep.runs.last_below_from(run, &mut self.hints[run], bound)
    }

    /// Whether a write that the chain knows is overwritten there, as far as the chain knows.
    fn is_overwritten(&mut self, chain: usize, write: u32) -> bool {
        let (registers, runs) = (self.sweep.registers, self.sweep.runs);
        let home = registers.chains.of(write);
        runs.of_key(registers.key(write)).any(|run| {
            let other = runs.chain(run);
            let last = self.last_below(run, self.clocks.end(chain, other));
            last.is_some_and(|last| {
                let knew = || self.clocks.lesson(last).is_some_and(|row| row[home] > write);
                if other == home { last > write } else { knew() }
            })
        })
    }

    /// Whether the chain knows of any write to a key.
    fn knows_any(&self, chain: usize, key: u32) -> bool {
        let runs = self.sweep.runs;
        runs.of_key(key).any(|run| runs.first(run) < self.clocks.end(chain, runs.chain(run)))
    }

    /// The only source that a read can have, [`UNKNOWN`] if there are several.
    fn only(&mut self, read: u32) -> Result<u32, ()> {
        let sweep = self.sweep;
        let registers = sweep.registers;
        let (chain, key) = (registers.chains.of(read), registers.key(read));
        let Some(class) = registers.sources.class_of(read) else { return Ok(NONE) };
        let writers = registers.sources.class(class);
        let (mut count, mut found) = (0, UNKNOWN);
        if writers.last() == Some(&INITIAL) && !self.knows_any(chain, key) {
            (count, found) = (1, INITIAL);
        }
        for &(other, start, end) in &sweep.groups[class as usize] {
            let group = &writers[start..end];
            let known = group.partition_point(|&write| write < self.clocks.end(chain, other));
            if other != chain && known < group.len() {
                count += group.len() - known;
                found = group[known];
            }
            if count < 2 && known > 0 && !self.is_overwritten(chain, group[known - 1]) {
                count += 1;
                found = group[known - 1];
            }
            if count > 1 {
                return Ok(UNKNOWN);
            }
        }
        if count == 1 { Ok(found) } else { Err(()) }
    }

    /// The best of the sources that a read is allowed.
    fn pick(&mut self, read: u32, allows: impl Fn(u32) -> bool) -> u32 {
        let sweep = self.sweep;
        let registers = sweep.registers;
        let (chain, key) = (registers.chains.of(read), registers.key(read));
        let Some(class) = registers.sources.class_of(read) else { return NONE };
        let writers = registers.sources.class(class);
        let reading = Reading {
            chain,
            now: sweep.place[read as usize],
            saw: self.saw.get(&(chain, key)).copied(),
            newest: if sweep.agree == Agree::All { self.newest(chain, key) } else { None },
        };
        let mut best = Best(None);
        if writers.last() == Some(&INITIAL) && allows(INITIAL) {
            best.offer((if self.knows_any(chain, key) { 9 } else { 0 }, 0, 0), INITIAL);
        }
        for &(other, start, end) in &sweep.groups[class as usize] {
            let group = &writers[start..end];
            let (known, news) =
                group.split_at(group.partition_point(|&write| write < self.clocks.end(chain, other)));
            if let Some(&write) = known.iter().rev().find(|&&write| allows(write)) {
                let (way, lesson) = self.known(reading, other, write);
                best.offer((way, lesson, reading.ago(sweep, write)), write);
            }
            if other == chain {
                // It comes after the read.
                if let Some(&write) = news.iter().find(|&&write| allows(write)) {
                    best.offer((9, 0, reading.ago(sweep, write)), write);
                }
            } else {
                self.offer_news(reading, news, &allows, &mut best);
            }
        }
        best.0.map_or(NONE, |best| best.1)
    }

    /// For a known write of another chain: which kind of source it would be for the reader, and how much it teaches.
    fn known(&mut self, reading: Reading, other: usize, write: u32) -> (u8, u64) {
        let Reading { chain, saw, newest, .. } = reading;
        let place = self.sweep.place[write as usize];
        match (self.sweep.agree, saw) {
            _ if self.is_overwritten(chain, write) => (8, 0),
            (Agree::All, _) if newest != Some(place) => (3, reading.age(place)),
            (Agree::All | Agree::Not, _) => (0, 0),
            (Agree::Each, Some((last, _))) if last == write => (0, 0),
            (Agree::Each, Some((_, row))) if other == chain || self.clocks.knew(row, other, write) => (7, 0),
            (Agree::Each, _) => (1, 0),
        }
    }

    /// Offers writes of another chain that the reader does not know yet.
    fn offer_news(
        &mut self,
        reading: Reading,
        mut news: &[u32],
        allows: &impl Fn(u32) -> bool,
        best: &mut Best,
    ) {
        let sweep = self.sweep;
        let place = |write: &u32| sweep.place[*write as usize];
        if sweep.agree == Agree::All {
            let older = news.partition_point(|write| Some(place(write)) < reading.newest);
            if let Some(&write) = news[..older].iter().rev().find(|&&write| allows(write)) {
                best.offer((3, reading.age(place(&write)), reading.ago(sweep, write)), write);
            }
            news = &news[older..];
        }
        let past = news.partition_point(|write| place(write) < reading.now);
        let mut first = news.iter().find(|&&write| allows(write));
        if self.nearest {
            first = news[..past].iter().rev().find(|&&write| allows(write)).or(first);
        }
        if let Some(&write) = first {
            let way = if place(&write) < reading.now { 2 } else { 4 };
            best.offer((way, self.clocks.news(reading.chain, write), reading.ago(sweep, write)), write);
        }
    }

    /// The place of the last write to a key that a chain knows.
    fn newest(&mut self, chain: usize, key: u32) -> Option<u32> {
        let sweep = self.sweep;
        let mut newest = None;
        for run in sweep.runs.of_key(key) {
            let last = self.last_below(run, self.clocks.end(chain, sweep.runs.chain(run)));
            newest = newest.max(last.map(|last| sweep.place[last as usize]));
        }
        newest
    }
}

/// A read that needs a source.
#[derive(Clone, Copy)]
struct Reading {
    chain: usize,
    /// Its place among the nodes.
    now: u32,
    /// What its chain saw last of the key, as in [`State::saw`].
    saw: Option<(u32, u32)>,
    /// The place of the last write to the key that its chain knows, if all agree on one order.
    newest: Option<u32>,
}

impl Reading {
    /// The age of a write. A future write counts as older than any past one.
    fn ago(self, sweep: &Sweep<'_>, write: u32) -> u32 {
        let then = sweep.place[write as usize];
        if then < self.now { self.now - then } else { u32::MAX / 2 + (then - self.now) }
    }

    /// How far a place is from that of the newest write.
    fn age(self, place: u32) -> u64 {
        u64::from(self.newest.unwrap_or(0).abs_diff(place))
    }
}

/// The best source so far.
struct Best(Option<(Cost, u32)>);

impl Best {
    fn offer(&mut self, cost: Cost, source: u32) {
        if self.0.is_none_or(|best| (cost, source) < best) {
            self.0 = Some((cost, source));
        }
    }
}
