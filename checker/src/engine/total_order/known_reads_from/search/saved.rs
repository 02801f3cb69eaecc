//! Saves the state of a search, so that another run can resume it.
//!
//! The orders derived from the choices are not saved. The choices are made again, in their order, and give the same result.

use super::{Choice, Search};
use crate::engine::total_order::saving::{Reader, Saving, Writer};
use crate::limits::{Meter, Stop};
use rustc_hash::FxHashSet;

/// A choice as it was saved.
struct Chosen {
    chain: u32,
    taken: usize,
    refutations: usize,
}

impl Search<'_> {
    pub(super) fn save(&self, out: &mut Writer) {
        out.put(self.effort);
        out.size(self.placed);
        out.all(&self.longest, |out, &item| out.put(item));
        out.put(self.stuck.map_or(0, |item| u64::from(item) + 1));
        out.all(&self.refuted, |out, &refuted| out.put(refuted));
        out.all(&self.refutations, |out, &(chain, before)| {
            out.put(chain);
            out.put(before);
        });
        out.all(&self.choices, |out, choice| {
            out.put(choice.chain);
            out.size(choice.taken);
            out.size(choice.refutations);
        });
        out.size(self.dead.len());
        self.dead.iter().flat_map(|front| &**front).for_each(|&count| out.put(count));
    }

    /// Resumes from the state that an earlier run saved. If that state cannot be read, continues from the current one.
    ///
    /// # Errors
    /// [`Stop::Budget`] if the earlier run ended that way.
    pub(super) fn recall(&mut self, saving: &Saving<'_>, state: &[u8]) -> Result<(), Stop> {
        let Some((is_used_up, mut from)) = saving.open(state) else { return Ok(()) };
        if is_used_up {
            return Err(Stop::Budget);
        }
        if self.load(&mut from).is_none() {
            self.restart();
        }
        Ok(())
    }

    /// Takes all choices back.
    fn restart(&mut self) {
        while let Some(choice) = self.choices.pop() {
            // The list may belong to another moment.
            let refutations = choice.refutations.min(self.refutations.len());
            self.undo(Choice { refutations, ..choice });
        }
        self.refutations.clear();
        self.refuted.fill(false);
    }

    fn load(&mut self, from: &mut Reader<'_>) -> Option<()> {
        let (effort, placed) = (from.get()?, from.get()?);
        let longest = from.all(Reader::get)?;
        let stuck: u64 = from.get()?;
        let refuted = from.all(Reader::flag)?;
        let refutations = from.all(|from| Some((from.get()?, from.flag()?)))?;
        let chosen = from
            .all(|from| Some(Chosen { chain: from.get()?, taken: from.get()?, refutations: from.get()? }))?;
        let (fronts, width): (usize, _) = (from.get()?, self.order.width);
        let mut dead = FxHashSet::default();
        for _ in 0..fronts {
            dead.insert((0..width).map(|_| from.get()).collect::<Option<Box<[u32]>>>()?);
        }
        self.restart();
        for Chosen { chain, taken, refutations } in chosen {
            self.settle(&Meter::unlimited()).ok()?;
            let item = self.next(chain as usize).filter(|_| self.taken.len() == taken)?;
            let choice = Choice { chain, order: self.order.mark(), taken, refutations };
            if self.prefer(item).is_err() {
                self.order.undo(choice.order);
                return None;
            }
            self.choices.push(choice);
            self.take(item);
        }
        (self.effort, self.placed, self.longest, self.dead) = (effort, placed, longest, dead);
        self.stuck = stuck.checked_sub(1).and_then(|item| item.try_into().ok());
        (self.refuted, self.refutations) = (refuted, refutations);
        Some(())
    }
}
