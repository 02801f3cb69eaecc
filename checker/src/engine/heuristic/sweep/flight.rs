//! The operations of a register that are in flight, and the ways in which one that returns can take effect.

use crate::bits::{Slots, Small, has, members, with, without};
use crate::problem::{NONE, Problem, number};
use rustc_hash::FxHashSet;

/// What an operation does. Values are numbers.
#[derive(Clone, Copy)]
pub(super) enum Does {
    Read(u32),
    /// It finds any other value.
    Differs(u32),
    Write(u32),
    Swap(u32, u32),
}

impl Does {
    fn stores(self, value: u32) -> bool {
        matches!(self, Self::Write(new) | Self::Swap(_, new) if new == value)
    }

    /// What the register holds after it, if it is legal.
    pub(super) fn after(self, holds: u32) -> Option<u32> {
        match self {
            Self::Read(value) => (holds == value).then_some(holds),
            Self::Differs(value) => (holds != value).then_some(holds),
            Self::Write(value) => Some(value),
            Self::Swap(old, new) => (holds == old).then_some(new),
        }
    }
}

const SLOTS: usize = Slots::BITS as usize;

/// The two moments at which an operation can take effect.
const NOW: usize = 0;
const HIDDEN: usize = 1;

/// At most this many compare-and-sets in a row are placed to enable another operation.
const CHAIN: usize = 3;

/// From this width on, a beam also tries unlikely ways. The second constant roughly limits their number for each configuration.
const WIDE: usize = 32;
const WAYS: usize = 64;

/// What it is worth to keep a source of a value that was missed: twice as much as any other write of unknown
/// outcome.
const MISSED: i32 = 12;

/// At most this many forgotten sources of a value get a slot again.
const RECALLED: usize = 4;

/// What is known after some events.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Config {
    cost: i32,
    /// Called and not placed.
    waiting: Slots,
    /// What the register holds now, and directly before the last write.
    holds: [u32; 2],
    /// The slots that were waiting at the last write.
    early: Slots,
    /// The last entry of the trail, and the slots with their moments that are not in it yet.
    last: u32,
    count: u8,
    fresh: [u8; 2 * CHAIN + 2],
}

impl Config {
    pub(super) const FIRST: Self = Self {
        cost: 0,
        waiting: 0,
        holds: [0; 2],
        early: 0,
        last: NONE,
        count: 0,
        fresh: [0; 2 * CHAIN + 2],
    };

    fn available(&self, moment: usize) -> Slots {
        if moment == NOW { self.waiting } else { self.waiting & self.early }
    }
}

/// `item << 1 | moment`, and the entry before it.
pub(super) type Entry = (u32, u32);

/// See the module. Operations of unknown outcome take turns in the slots that the others leave, so only the latest of them are remembered.
pub(super) struct Flight<'a> {
    problem: &'a Problem,
    does: &'a [Does],
    items: [u32; SLOTS],
    /// The operations of unknown outcome that have been called.
    optional: Vec<u32>,
    certain: Slots,
    reads: Slots,
    differs: Slots,
    writes: Slots,
    swaps: Slots,
    /// For each value, the slots that compare the register with it, and the slots that store it.
    compares: Vec<Slots>,
    leaves: Vec<Slots>,
    /// The operations ahead at which the beam has ended before. Each is the value that it needs, and its
    /// return.
    missed: Vec<(u32, u32)>,
}

impl<'a> Flight<'a> {
    /// `None` if too many operations are in flight at once.
    pub(super) fn new(problem: &'a Problem, does: &'a [Does], values: usize) -> Option<Self> {
        (problem.width < SLOTS).then(|| Self {
            problem,
            does,
            items: [NONE; SLOTS],
            optional: Vec::new(),
            certain: Slots::below(problem.width),
            reads: 0,
            differs: 0,
            writes: 0,
            swaps: 0,
            compares: vec![0; values],
            leaves: vec![0; values],
            missed: Vec::new(),
        })
    }

    /// Gives a slot to an item, or to [`NONE`].
    fn assign(&mut self, slot: usize, item: u32) {
        let bit = Slots::only(slot);
        for item in [std::mem::replace(&mut self.items[slot], item), item] {
            let (kind, compared, left) = match self.does.get(item as usize) {
                Some(&Does::Read(value)) => (&mut self.reads, value, NONE),
                Some(&Does::Differs(value)) => (&mut self.differs, value, NONE),
                Some(&Does::Write(value)) => (&mut self.writes, NONE, value),
                Some(&Does::Swap(old, new)) => (&mut self.swaps, old, new),
                None => continue,
            };
            *kind ^= bit;
            if let Some(slots) = self.compares.get_mut(compared as usize) {
                *slots ^= bit;
            }
            if let Some(slots) = self.leaves.get_mut(left as usize) {
                *slots ^= bit;
            }
        }
    }

    fn next_optional_slot(&self) -> usize {
        self.problem.width + self.optional.len() % (SLOTS - self.problem.width)
    }

    pub(super) fn call(&mut self, item: u32, beam: &mut [Config]) {
        let mut slot = self.problem.slot[item as usize] as usize;
        if self.problem.deadline[item as usize] == NONE {
            slot = self.next_optional_slot();
            self.optional.push(item);
        }
        self.assign(slot, item);
        for config in beam {
            config.waiting = with(config.waiting, slot) & !self.served_by(config.holds[NOW]);
            config.early = without(config.early, slot);
        }
    }

    /// Takes the last event back.
    pub(super) fn undo(&mut self, item: u32, is_return: bool) {
        if self.problem.deadline[item as usize] != NONE {
            return self
                .assign(self.problem.slot[item as usize] as usize, if is_return { item } else { NONE });
        }
        self.optional.pop();
        let before = self.optional.len().checked_sub(SLOTS - self.problem.width);
        self.assign(self.next_optional_slot(), before.map_or(NONE, |before| self.optional[before]));
    }

    /// An item returns. The beam becomes the best configurations in which it has taken effect.
    pub(super) fn finish(
        &mut self,
        item: u32,
        beam: &mut Vec<Config>,
        next: &mut Vec<Config>,
        width: usize,
        trail: &mut Vec<Entry>,
    ) {
        let slot = self.problem.slot[item as usize] as usize;
        if beam.iter().any(|config| has(config.waiting, slot)) {
            next.clear();
            // The best come first, so the worst are left out if there are too many ways.
            for config in beam.drain(..) {
                if next.len() > WAYS * width {
                    break;
                }
                self.branch(config, slot, width >= WIDE, next);
            }
            let wanted = self.sources_of_missed(item);
            for config in next.iter_mut() {
                let count = |slots: Slots| {
                    if slots == 0 { 0 } else { (config.waiting & slots).count_ones().cast_signed() }
                };
                config.early &= config.waiting;
                config.cost = 2 * count(self.reads) + 3 * count(self.swaps & self.certain)
                    - 2 * count(self.writes)
                    - 6 * count((self.writes | self.swaps) & !self.certain)
                    - MISSED * count(wanted);
            }
            next.sort_unstable();
            for config in next.iter_mut() {
                if beam.len() == width {
                    break;
                }
                if beam.iter().rev().take(32).any(|better| self.covers(better, config)) {
                    continue;
                }
                for &fresh in &config.fresh[..usize::from(std::mem::take(&mut config.count))] {
                    trail
                        .push((self.items[usize::from(fresh >> 1)] << 1 | u32::from(fresh & 1), config.last));
                    config.last = number(trail.len() - 1);
                }
                beam.push(*config);
            }
        }
        self.assign(slot, NONE);
    }

    /// Notes that no configuration could serve an item. Until its return, those that keep a source of its
    /// value are preferred.
    pub(super) fn miss(&mut self, item: u32) {
        if let Does::Read(value) | Does::Swap(value, _) = self.does[item as usize] {
            let missed = (value, self.problem.deadline[item as usize]);
            if !self.missed.contains(&missed) {
                self.missed.push(missed);
            }
        }
    }

    /// Operations of unknown outcome that could serve an item, but have lost their slots. A configuration has
    /// not used them.
    pub(super) fn forgotten_sources(&self, item: u32, config: &Config, trail: &[Entry]) -> Vec<u32> {
        let (Does::Read(value) | Does::Swap(value, _)) = self.does[item as usize] else { return Vec::new() };
        let used: FxHashSet<u32> = self.writes(config, trail).into_iter().collect();
        let is_forgotten = |source: &u32| !used.contains(source) && !self.items.contains(source);
        let sources_of = |value: u32| {
            let stores = move |source: &u32| self.does[*source as usize].stores(value);
            self.optional.iter().copied().filter(stores).filter(is_forgotten).take(RECALLED)
        };

        let mut sources: Vec<u32> = sources_of(value).collect();
        // A compare-and-set needs a source, too.
        for at in 0..sources.len() {
            if let Does::Swap(old, _) = self.does[sources[at] as usize] {
                sources.extend(sources_of(old).take(1));
            }
        }
        sources.sort_unstable();
        sources.dedup();
        sources
    }

    /// The slots that store a value which was missed at or after the return of an item.
    fn sources_of_missed(&mut self, returning: u32) -> Slots {
        let now = self.problem.deadline[returning as usize];
        self.missed.retain(|&(_, until)| until >= now);
        self.missed.iter().fold(0, |slots, &(value, _)| slots | self.leaves[value as usize])
    }

    /// Whether a configuration can do nearly all that another can, so that the other's place in the beam is better used for a
    /// third.
    fn covers(&self, better: &Config, worse: &Config) -> bool {
        let duties = self.reads | self.differs | self.swaps & self.certain;
        better.holds[NOW] == worse.holds[NOW]
            && (self.swaps == 0 || better.holds[HIDDEN] == worse.holds[HIDDEN])
            && better.waiting & !worse.waiting & (duties | self.certain & !better.early) == 0
            && worse.waiting & !better.waiting & (self.writes | self.swaps) == 0
            && worse.early & better.waiting & !better.early == 0
    }

    /// Adds the ways to go on from a configuration in which the slot has taken effect.
    fn branch(&self, config: Config, slot: usize, is_wide: bool, out: &mut Vec<Config>) {
        if !has(config.waiting, slot) {
            return out.push(config);
        }
        for moment in [NOW, HIDDEN] {
            if has(config.available(moment), slot) {
                self.serve(config, slot, moment, (CHAIN, is_wide), out);
            }
            if self.swaps == 0 {
                continue;
            }
            // This may be the last chance for a compare-and-set that fits. A narrow beam tries only the most urgent one.
            let fits = self.swaps & self.compares[config.holds[moment] as usize] & config.available(moment);
            let mut fitting = fits & self.certain | if is_wide { self.needed(fits, &config) } else { 0 };
            while usize::from(config.count) < CHAIN
                && (is_wide || moment == HIDDEN)
                && let Some(swap) = self.soonest(fitting)
            {
                let mut swapped = config;
                self.place(&mut swapped, swap, moment);
                self.branch(swapped, slot, is_wide, out);
                fitting &= if is_wide { !self.leaves[swapped.holds[moment] as usize] } else { 0 };
            }
        }
    }

    /// Adds the ways to let a slot take effect at a moment, after at most `chain` compare-and-sets and a write.
    fn serve(
        &self,
        mut config: Config,
        slot: usize,
        moment: usize,
        (chain, is_wide): (usize, bool),
        out: &mut Vec<Config>,
    ) {
        let does = self.does[self.items[slot] as usize];
        if does.after(config.holds[moment]).is_some() {
            if is_wide && matches!(does, Does::Swap(..)) {
                self.serve_after_equal_write(config, slot, moment, out);
            }
            self.place(&mut config, slot, moment);
            return out.push(config);
        }
        config.waiting = without(config.waiting, slot);
        let sources = match does {
            Does::Differs(value) => !self.leaves[value as usize],
            Does::Read(value) | Does::Swap(value, _) | Does::Write(value) => self.leaves[value as usize],
        };
        let mut sources =
            sources & config.available(moment) & (self.writes | if chain > 0 { self.swaps } else { 0 });
        let from = out.len();
        // Any write of unknown outcome may be why a compare-and-set failed. Only a later read tells which one.
        let takes_any = is_wide && matches!(does, Does::Differs(_));
        // Of operations with the same effect, the one that returns first is tried.
        while let Some(source) = self.soonest(sources) {
            if !has(self.certain, source) && out.len() > from + 1 && !takes_any {
                break;
            }
            self.serve(config, source, moment, (chain.saturating_sub(1), is_wide), out);
            sources &= !match self.does[self.items[source] as usize] {
                Does::Swap(old, new) => self.compares[old as usize] & self.leaves[new as usize],
                Does::Write(value) | Does::Read(value) | Does::Differs(value) => {
                    self.writes & self.leaves[value as usize]
                }
            };
        }
        out[from..].iter_mut().for_each(|config| self.place(config, slot, moment));
    }

    /// Those of some compare-and-sets whose value a waiting operation needs.
    #[cold]
    fn needed(&self, swaps: Slots, config: &Config) -> Slots {
        let is_needed = |&swap: &usize| {
            matches!(self.does[self.items[swap] as usize], Does::Swap(_, new)
                if self.compares[new as usize] & config.waiting & self.certain != 0)
        };
        members(swaps).filter(is_needed).fold(0, with)
    }

    /// Adds the way in which a write of the present value goes before a compare-and-set. There may be no later write to hide it.
    #[cold]
    fn serve_after_equal_write(&self, mut config: Config, swap: usize, moment: usize, out: &mut Vec<Config>) {
        let equal = self.writes & self.certain & self.leaves[config.holds[moment] as usize];
        if let Some(write) = self.soonest(equal & config.available(moment)) {
            self.place(&mut config, write, moment);
            self.place(&mut config, swap, moment);
            out.push(config);
        }
    }

    /// Lets a slot take effect, which must be legal, and with it the reads that fit then.
    fn place(&self, config: &mut Config, slot: usize, moment: usize) {
        config.waiting = without(config.waiting, slot);
        let does = self.does[self.items[slot] as usize];
        let (Does::Write(value) | Does::Swap(_, value)) = does else { return };
        if moment == NOW && matches!(does, Does::Write(_)) {
            (config.holds[HIDDEN], config.early) = (config.holds[NOW], config.waiting);
        }
        config.holds[moment] = value;
        config.waiting &= !(self.served_by(value) & config.available(moment));
        config.fresh[usize::from(config.count)] = (slot << 1 | moment) as u8;
        config.count += 1;
    }

    fn served_by(&self, value: u32) -> Slots {
        let compares = self.compares[value as usize];
        self.reads & compares | self.differs & !compares
    }

    /// The slot whose item returns first, or was called first.
    fn soonest(&self, mut slots: Slots) -> Option<usize> {
        if slots & self.certain != 0 {
            slots &= self.certain;
        }
        members(slots)
            .min_by_key(|&slot| (self.problem.deadline[self.items[slot] as usize], self.items[slot]))
    }

    /// The items that changed the register on the way to a configuration, in their order.
    pub(super) fn writes(&self, config: &Config, trail: &[Entry]) -> Vec<u32> {
        let (mut order, mut hidden, mut at) = (Vec::new(), Vec::new(), config.last);
        while let Some(&(entry, before)) = trail.get(at as usize) {
            let item = entry >> 1;
            if entry as usize & 1 == HIDDEN {
                hidden.push(item);
            } else {
                order.push(item);
                if matches!(self.does[item as usize], Does::Write(_)) {
                    order.append(&mut hidden);
                }
            }
            at = before;
        }
        order.reverse();
        order
    }
}
