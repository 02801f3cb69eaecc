//! Chooses the cheapest source for each read, in the likely order of the operations.
//!
//! A source costs more the longer ago it was replaced, and much more if its reader knows that it was overwritten. Conflicts add to
//! these costs. All this is only an estimate, on which no verdict rests.

use super::knowledge::Knowledge;
use crate::model::Model;
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use rustc_hash::FxHashMap;
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// What makes a source dear.
#[derive(Clone, Copy)]
struct Prices {
    /// For each write since it was replaced.
    staleness: u64,
    /// For each write that its reader learns from it.
    news: u64,
    /// If it comes after the read.
    future: u64,
    /// If its reader knows a later write to the key, which would have to be ordered before it.
    reordered: u64,
    overwritten: u64,
}

/// Most reads of real stores are fresh.
const FRESH: Prices = Prices { staleness: 8, news: 0, future: 500, reordered: 160, overwritten: 3200 };

/// If the recorded order is far off, a process that knows little has the most choices left.
const CAUTIOUS: Prices = Prices { staleness: 2, news: 8, ..FRESH };

/// The order of the writes is right, however stale the reads are.
const ORDERLY: Prices = Prices { staleness: 2, news: 0, future: 2400, reordered: 1600, overwritten: 8000 };

/// Where the repairs get stuck with some prices, they begin again with the next ones.
const PRICES: [Prices; 3] = [FRESH, CAUTIOUS, ORDERLY];

/// The price for each write that a future or reordered source has to overtake.
const OVERTAKEN: u64 = 32;

/// The price for leaving the source of the last pass. A conflict adds it once more for each earlier conflict of its reads.
const CHANGE: u64 = 80;

/// No more writes than this are looked at, for the candidates of a read or the past of a future write.
const MOST: usize = 32;

/// What a write brings with it into a view.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Brings {
    Nothing,
    /// The earlier writes of its process.
    Program,
    /// Those, and the earlier writes to its key.
    Key,
    /// Its causal past.
    Causes,
}

/// Who has an order of the concurrent writes to a key.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Orders {
    Nobody,
    EachProcess,
    AllTogether,
}

#[derive(Clone, Copy)]
struct Choice {
    source: u32,
    /// How much more the next source costs, if there is one.
    margin: Option<u64>,
    conflicts: u32,
}

pub(super) struct Estimate<'a> {
    registers: &'a Registers,
    brings: Brings,
    orders: Orders,
    /// The nodes in their likely order.
    likely: Vec<u32>,
    /// The writers of each class, and the writes to each key, in that order.
    writers: Csr,
    writes: Csr,

    // All these are by node.
    places: Vec<u32>,
    /// How many writes come before it.
    numbers: Vec<u32>,
    /// The last operation of its process on its key.
    previous_on_key: Vec<u32>,
    /// The number of the next write to its key. The initial values come after the nodes.
    replaced_at: Vec<u32>,
    choices: Vec<Choice>,
    /// What its process knows after it.
    knows: Vec<Knowledge>,
    /// What its process passes on with a write, unless that is all it knows.
    tells: Vec<Knowledge>,

    /// By read and source.
    penalties: FxHashMap<(u32, u32), u64>,
    /// The writes to a key that the present reader knows, and does not know to be overwritten. The latest comes first.
    latest: Vec<u32>,
    restarts: usize,
}

impl<'a> Estimate<'a> {
    /// The bytes for each operation.
    pub(super) const BYTES: usize = 2 * size_of::<Knowledge>() + 56;

    pub(super) fn new(model: Model, registers: &'a Registers, likely: Vec<u32>) -> Self {
        let (brings, orders) = match model {
            Model::Causal => (Brings::Causes, Orders::EachProcess),
            Model::CausalWeak => (Brings::Causes, Orders::Nobody),
            Model::CausalConvergent | Model::Session(_) => (Brings::Causes, Orders::AllTogether),
            Model::Fifo | Model::Slow => (Brings::Program, Orders::EachProcess),
            Model::Processor | Model::Cache => (Brings::Key, Orders::AllTogether),
            _ => (Brings::Nothing, Orders::AllTogether),
        };

        let length = registers.len();
        let (mut places, mut numbers, mut count) = (vec![0; length], vec![0; length], 0);
        for (place, &node) in (0..).zip(&likely) {
            (places[node as usize], numbers[node as usize]) = (place, count);
            count += u32::from(registers.kind(node).writes());
        }

        let classes = registers.sources.open.iter().map(|open| open.1 + 1).max().unwrap_or(0);
        let of_class = |class: u32| registers.sources.class(class).iter().map(move |&writer| (class, writer));
        let mut writers = Csr::new(classes as usize, (0..classes).flat_map(of_class));
        for class in 0..classes {
            writers
                .of_mut(class)
                .sort_by_rank_of(|&writer| places.get(writer as usize).map_or(0, |place| place + 1));
        }

        let writes = likely.iter().filter(|&&node| registers.kind(node).writes());
        let mut replaced_at = vec![NONE; length + registers.keys];
        for &write in writes.clone().rev() {
            let first = &mut replaced_at[length + registers.key(write) as usize];
            replaced_at[write as usize] = std::mem::replace(first, numbers[write as usize]);
        }

        let key = |node: u32| (registers.kind(node) != Kind::Sync).then(|| registers.key(node));
        let choice = |&source: &u32| Choice { source, margin: None, conflicts: 0 };
        Self {
            registers,
            brings,
            orders,
            writers,
            writes: Csr::new(registers.keys, writes.map(|&node| (registers.key(node), node))),
            likely,
            places,
            numbers,
            replaced_at,
            previous_on_key: registers.program_order_within(registers.keys, key),
            choices: registers.sources.all().iter().map(choice).collect(),
            knows: vec![Knowledge::after(0); length],
            tells: vec![Knowledge::after(0); if brings == Brings::Causes { 0 } else { length }],
            penalties: FxHashMap::default(),
            latest: Vec::new(),
            restarts: 0,
        }
    }

    pub(super) fn nodes(&self, places: Range<u32>) -> impl Iterator<Item = u32> {
        places.map(|place| self.likely[place as usize])
    }

    pub(super) fn place(&self, node: u32) -> u32 {
        self.places[node as usize]
    }

    pub(super) fn source(&self, node: u32) -> u32 {
        self.choices[node as usize].source
    }

    fn number(&self, node: u32) -> u32 {
        self.numbers[node as usize]
    }

    fn told_by(&self, node: u32) -> &Knowledge {
        self.tells.get(node as usize).unwrap_or(&self.knows[node as usize])
    }

    /// Makes the sources in a conflict dearer. Returns the place of the first read that will take another one, if any has a choice.
    pub(super) fn blame(&mut self, conflict: &[u32], places: Range<u32>) -> Option<u32> {
        let inside = conflict.iter().filter(|&&node| places.contains(&self.place(node)));
        let reads: Vec<(u32, u64)> =
            inside.filter_map(|&node| Some((node, self.choices[node as usize].margin?))).collect();

        let to_change = |&(read, margin): &(u32, u64)| {
            margin + CHANGE * u64::from(1 + self.choices[read as usize].conflicts)
        };
        let penalty = reads.iter().map(to_change).min()?;

        for &(read, margin) in &reads {
            let choice = &mut self.choices[read as usize];
            choice.margin = Some(margin.saturating_sub(penalty));
            choice.conflicts += 1;
            *self.penalties.entry((read, choice.source)).or_default() += penalty;
        }
        reads.iter().filter(|&&(_, margin)| margin < penalty).map(|&(read, _)| self.place(read)).min()
    }

    /// Forgets the choices and conflicts at some places, and takes other prices.
    pub(super) fn restart(&mut self, places: Range<u32>) {
        self.restarts += 1;
        self.penalties.retain(|&(read, _), _| !places.contains(&self.places[read as usize]));

        for node in places.map(|place| self.likely[place as usize]) {
            self.choices[node as usize] =
                Choice { source: self.registers.source(node), margin: None, conflicts: 0 };
        }
    }

    /// Chooses the sources of the reads at some places. Those before them are chosen.
    pub(super) fn choose(&mut self, places: Range<u32>) {
        let registers = self.registers;
        for place in places {
            let node = self.likely[place as usize];
            let mut knows = Knowledge::after(self.number(node));
            let mut tells = knows;

            let previous = registers.previous(node);
            if previous != NONE {
                knows.join(&self.knows[previous as usize]);
                tells.join(self.told_by(previous));
            }

            if registers.source(node) == UNKNOWN {
                self.find_latest(node, &knows);
                self.choices[node as usize] = self.cheapest(node, &knows);
            }
            if self.source(node) < UNKNOWN {
                knows.join(&self.lesson(self.source(node), node));
            }

            if registers.kind(node).writes() {
                if self.brings == Brings::Key
                    && let Some(&replaced) = self.earlier_writes(node).last()
                {
                    tells.join(self.told_by(replaced));
                }
                tells.insert(self.number(node));
                knows.join(&tells);
            }

            self.knows[node as usize] = knows;
            if let Some(told) = self.tells.get_mut(node as usize) {
                *told = tells;
            }
        }
    }

    fn earlier_writes(&self, node: u32) -> &[u32] {
        let writes = self.writes.of(self.registers.key(node));
        &writes[..writes.partition_point(|&write| self.place(write) < self.place(node))]
    }

    /// What a read learns from a write. If the write is still to come, so are some reads of its process, and those are left out.
    fn lesson(&self, write: u32, read: u32) -> Knowledge {
        let mut lesson = Knowledge::after(self.number(read));
        let earlier = |&node: &u32| Some(self.registers.previous(node)).filter(|&previous| previous != NONE);

        for node in std::iter::successors(Some(write), earlier).take(MOST) {
            if self.place(node) < self.place(read) {
                lesson.join(self.told_by(node));
                break;
            }
            if self.registers.kind(node).writes() {
                lesson.insert(self.number(node));
            }
        }
        lesson
    }

    fn find_latest(&mut self, read: u32, knows: &Knowledge) {
        let mut latest = std::mem::take(&mut self.latest);
        latest.clear();

        for &write in self.earlier_writes(read).iter().rev() {
            let number = self.number(write);
            let is_old = self.number(read) - number > Knowledge::HORIZON;
            if is_old && !latest.is_empty() {
                break;
            }
            if knows.has(number)
                && !(is_old && self.registers.is_unanswered(write))
                && !latest.iter().any(|&later| self.told_by(later).has(number))
            {
                latest.push(write);
            }
        }
        self.latest = latest;
    }

    /// The candidates are the recent writes of the value, and a few on either side. Each conflict adds some.
    fn cheapest(&self, read: u32, knows: &Knowledge) -> Choice {
        let class = self.registers.sources.class_of(read).expect("the read is open");
        let (writers, choice) = (self.writers.of(class), self.choices[read as usize]);
        let before = |number: u32| {
            writers.partition_point(|&writer| writer == INITIAL || self.number(writer) < number)
        };

        let (present, extra) = (before(self.number(read)), 2 + choice.conflicts as usize / 2);
        let recent =
            before(self.number(read).saturating_sub(Knowledge::HORIZON)).max(present.saturating_sub(MOST));
        let candidates = &writers[recent.saturating_sub(extra)..writers.len().min(present + extra)];

        let (mut best, mut least, mut second) = (NONE, u64::MAX, u64::MAX);
        for &source in candidates.iter().rev().filter(|&&source| source != read) {
            let penalty = (choice.conflicts > 0).then(|| self.penalties.get(&(read, source))).flatten();
            let change = if source == choice.source { 0 } else { CHANGE };
            let cost = self.cost(read, source, knows) + penalty.unwrap_or(&0) + change;

            second = second.min(cost.max(least));
            if cost < least {
                (best, least) = (source, cost);
            }
        }
        Choice { source: best, margin: (second < u64::MAX).then(|| second - least), ..choice }
    }

    fn cost(&self, read: u32, source: u32, knows: &Knowledge) -> u64 {
        let prices = PRICES[self.restarts % PRICES.len()];
        let now = self.number(read);
        let staleness = prices.staleness * u64::from(now.saturating_sub(self.replaced_at(read, source)));
        if source == INITIAL {
            return staleness + if self.latest.is_empty() { 0 } else { prices.overwritten };
        }

        let then = self.number(source);
        let news = || match prices.news {
            0 => 0,
            price => price * u64::from(knows.news(&self.lesson(source, read))),
        };

        if self.place(source) > self.place(read) {
            let is_own = self.registers.chains.ordered(read, source);
            let price = if is_own { 8 * prices.overwritten } else { prices.future };
            return price + OVERTAKEN * u64::from(then - now) + news();
        }
        if self.brings == Brings::Nothing {
            return staleness;
        }
        if knows.has(then) && self.is_overwritten(read, source) {
            return prices.overwritten + staleness;
        }

        let newest = self.latest.first().map_or(0, |&newest| self.number(newest));
        let is_reordered = self.orders == Orders::AllTogether && newest > then;
        staleness
            + news()
            + if is_reordered { prices.reordered + OVERTAKEN * u64::from(newest - then) } else { 0 }
    }

    /// The number of the first write to a read's key after a source, or [`NONE`].
    fn replaced_at(&self, read: u32, source: u32) -> u32 {
        let initial = self.likely.len() + self.registers.key(read) as usize;
        self.replaced_at[if source == INITIAL { initial } else { source as usize }]
    }

    /// Whether a reader knows a write to be overwritten, or has gone past it in its own order.
    fn is_overwritten(&self, read: u32, write: u32) -> bool {
        let number = self.number(write);
        let previous = self.previous_on_key[read as usize];
        let has_passed = || {
            let seen = if self.registers.kind(previous).writes() { previous } else { self.source(previous) };
            seen != write && self.knows[previous as usize].has(number)
        };

        self.latest.iter().any(|&later| later != write && self.told_by(later).has(number))
            || self.orders != Orders::Nobody && previous != NONE && has_passed()
    }
}
