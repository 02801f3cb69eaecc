//! Saves the state of a search, so that another run can resume it.

use super::{Choices, Memo, Move, Search, Taken};
use crate::engine::total_order::saving::{Reader, Saving, Writer};
use crate::limits::Stop;

impl Search<'_> {
    pub(super) fn save(&self, memo: &Memo, choices: &Choices, moves: &[Move], out: &mut Writer) {
        self.frontier.save(out);
        memo.save(out);
        out.all(choices, |out, &(steps, from)| {
            out.size(steps);
            out.size(from);
        });
        out.all(moves, |out, &Move { item, class, state }| {
            [item, class, state].into_iter().for_each(|number| out.put(number));
        });
        out.all(&self.taken, |out, &Taken { item, class, state, cell }| {
            [item, class, state, cell].into_iter().for_each(|number| out.put(number));
        });
        for list in [&self.readers, &self.writers, &self.holds, &self.longest] {
            out.all(list, |out, &number| out.put(number));
        }
    }

    /// Resumes from the state that an earlier run saved. If that state cannot be read, continues from the current one.
    ///
    /// # Errors
    /// [`Stop::Budget`] if the earlier run ended that way, or the limit that the tables reach.
    pub(super) fn recall(
        &mut self,
        memo: &mut Memo,
        choices: &mut Choices,
        moves: &mut Vec<Move>,
        (saving, state): (&Saving<'_>, &[u8]),
    ) -> Result<(), Stop> {
        match saving.open(state) {
            Some((true, _)) => return Err(Stop::Budget),
            Some((false, mut from)) => {
                if let Some((loaded, chosen, left)) = self.load(&mut from) {
                    memo.refund(self.meter);
                    (*memo, *choices, *moves) = (loaded, chosen, left);
                }
            }
            None => {}
        }
        Ok(())
    }

    /// Everything is read before anything is changed.
    fn load(&mut self, from: &mut Reader<'_>) -> Option<(Memo, Choices, Vec<Move>)> {
        let object = |item: u32| -> Option<usize> {
            let action = self.component.items.get(item as usize)?.action;
            Some(self.actions[action as usize].0 as usize)
        };
        let frontier = self.frontier.load(from)?;
        let memo = Memo::load(&frontier, from, self.meter)?;
        let choices = from.all(|from| Some((from.get()?, from.get()?)))?;
        let moves = from.all(|from| {
            let item = from.get()?;
            Some(Move { item, class: from.get()?, state: from.state_of(object(item)?)? })
        })?;
        let taken = from.all(|from| {
            let item = from.get()?;
            Some(Taken { item, class: from.get()?, state: from.state_of(object(item)?)?, cell: from.get()? })
        })?;
        let mut list = || from.all(Reader::get);
        let (readers, writers, holds, longest) = (list()?, list()?, list()?, list()?);
        (self.readers, self.writers, self.holds, self.longest) = (readers, writers, holds, longest);
        (self.frontier, self.taken) = (frontier, taken);
        Some((memo, choices, moves))
    }
}
