//! A machine that records a path to each of its states: the first step that led there.
//!
//! A state is reached before any step leads on from it. So the first steps, in their order, lead to all states again. If each
//! action leads to a fixed state, whatever the state before, all states have their numbers from the beginning, and nothing has to
//! be recorded.

use super::{Reader, Writer};
use crate::limits::{Meter, Stop};
use crate::spec::{Machine, NextStates, Token};
use crate::sync::Mutex;
use rustc_hash::FxHashMap;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// See the module.
pub(crate) struct Traced<'a> {
    machine: Box<dyn Machine + 'a>,
    known: Numbers,
    ways: Mutex<Vec<Way>>,
    /// Whether the states have their numbers from the beginning.
    is_fixed: bool,
    meter: &'a Meter,
}

/// How a state was first reached: by an action from another state.
#[derive(Clone, Copy)]
struct Way {
    state: u32,
    from: u32,
    action: u32,
    place: u32,
}

impl<'a> Traced<'a> {
    /// A machine that has not been asked for a step yet; for each action whether it never changes the state.
    pub(crate) fn new(machine: Box<dyn Machine + 'a>, observer: &[bool], meter: &'a Meter) -> Self {
        let known = Numbers::default();
        known.insert(machine.initial());
        let is_fixed =
            (0..).zip(observer).all(|(action, observes)| *observes || machine.target(action).is_some());
        Self { machine, known, ways: Mutex::new(Vec::new()), is_fixed, meter }
    }

    /// The machine for a search.
    pub(crate) fn machine(&self) -> &dyn Machine {
        if self.is_fixed { &*self.machine } else { self }
    }

    #[cold]
    fn remember(&self, way: Way) -> Result<(), Stop> {
        let mut ways = self.ways.lock();
        if !self.known.has(way.state) {
            self.meter.charge(2 * size_of::<Way>())?;
            ways.push(way);
            // Only now may a path continue from this state.
            self.known.insert(way.state);
        }
        Ok(())
    }

    /// Writes the paths to all states.
    pub(crate) fn save(&self, out: &mut Writer) {
        out.put(self.is_fixed);
        if self.is_fixed {
            return;
        }
        out.put(self.initial());
        out.all(&self.ways.lock(), |out, &Way { state, from, action, place }| {
            [state, from, action, place].into_iter().for_each(|number| out.put(number));
        });
    }

    /// Replays the paths. After this, `from` knows the current number of each state.
    pub(crate) fn load(&self, from: &mut Reader<'_>) -> Option<()> {
        if from.flag()? {
            from.know(None);
            return self.is_fixed.then_some(());
        }
        let mut states = FxHashMap::from_iter([(from.get()?, self.initial())]);
        let way = |from: &mut Reader<'_>| {
            Some(Way { state: from.get()?, from: from.get()?, action: from.get()?, place: from.get()? })
        };
        for way in from.all(way)? {
            let after = self.step(*states.get(&way.from)?, way.action).ok()?;
            states.insert(way.state, *after.as_slice().get(way.place as usize)?);
        }
        from.know(Some(states));
        Some(())
    }
}

impl Machine for Traced<'_> {
    fn initial(&self) -> u32 {
        self.machine.initial()
    }

    #[inline]
    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let next = self.machine.step(state, action)?;
        for (place, &after) in (0..).zip(next.as_slice()) {
            if !self.known.has(after) {
                self.remember(Way { state: after, from: state, action, place })?;
            }
        }
        Ok(next)
    }

    fn idles(&self, action: u32, before: u32, after: u32) -> bool {
        self.machine.idles(action, before, after)
    }

    fn looks(&self, action: u32) -> bool {
        self.machine.looks(action)
    }

    fn is_dead_end(&self, state: u32) -> bool {
        self.machine.is_dead_end(state)
    }

    fn target(&self, action: u32) -> Option<u32> {
        self.machine.target(action)
    }

    fn needs(&self, action: u32) -> Option<u32> {
        self.machine.needs(action)
    }

    fn swaps(&self, action: u32) -> Option<(u32, u32)> {
        self.machine.swaps(action)
    }

    fn overwrites(&self, action: u32) -> bool {
        self.machine.overwrites(action)
    }

    fn tokens(&self, action: u32, found: &mut dyn FnMut(Token)) {
        self.machine.tokens(action, found);
    }

    fn initial_tokens(&self, found: &mut dyn FnMut(u32)) {
        self.machine.initial_tokens(found);
    }

    fn replaced(&self, state: u32, action: u32, found: &mut dyn FnMut(u32)) {
        self.machine.replaced(state, action, found);
    }
}

/// Blocks of a growing set, each twice as large as the one before.
const BLOCKS: usize = 17;
/// The first block has two to the power of this many words.
const FIRST: u32 = 10;

/// A set of numbers to which threads add without a lock.
#[derive(Default)]
struct Numbers([OnceLock<Box<[AtomicU64]>>; BLOCKS]);

impl Numbers {
    /// The block, the word in it, the bit in that.
    #[inline]
    fn place(number: u32) -> (usize, usize, u64) {
        let word = (number >> 6) + (1 << FIRST);
        let block = word.ilog2();
        ((block - FIRST) as usize, (word - (1 << block)) as usize, 1 << (number & 63))
    }

    #[inline]
    fn has(&self, number: u32) -> bool {
        let (block, word, bit) = Self::place(number);
        self.0[block].get().is_some_and(|words| words[word].load(Ordering::Acquire) & bit != 0)
    }

    fn insert(&self, number: u32) {
        let (block, word, bit) = Self::place(number);
        let words = self.0[block]
            .get_or_init(|| (0..1_usize << (block as u32 + FIRST)).map(|_| AtomicU64::new(0)).collect());
        words[word].fetch_or(bit, Ordering::Release);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_has_what_was_put_in() {
        let set = Numbers::default();
        let numbers = [0, 1, 63, 64, 65_535, 65_536, 65_537, 1 << 20, u32::MAX >> 4];
        for (index, &number) in numbers.iter().enumerate() {
            assert!(!set.has(number));
            set.insert(number);
            assert!(numbers.iter().enumerate().all(|(other, &number)| set.has(number) == (other <= index)));
        }
        assert!(Numbers::place(u32::MAX).0 < BLOCKS);
    }
}
