//! Lists that do not begin with a call.

use super::mapper::{Keys, Kind, Mapper, clock};
use crate::error::ReadError;
use crate::event::{Event, Held, Name};
use crate::order::Backwards;

impl Mapper<'_> {
    /// Holds an event back if the first client event was an answer, because its call then comes later in the input.
    #[cold]
    pub(super) fn hold(&mut self, event: &Event<'_>) -> Result<bool, ReadError> {
        let place = (clock(event, Name::Index), clock(event, Name::Time).map(|time| (time, 0)));
        if let Some(backwards) = &mut self.backwards {
            backwards.push(place, Held::new(event));
            return Ok(true);
        }
        let is_first = !matches!(&self.keys, Keys::Undecided(held) if !held.is_empty());
        if self.is_sorted || !is_first || place == (None, None) {
            return Ok(false);
        }
        let is_answer = self.client(event)?.is_some_and(|client| client.kind != Kind::Invoke);
        if is_answer {
            self.backwards = Some(Backwards::new(place, Held::new(event)));
        }
        Ok(is_answer)
    }

    /// Appends the events that were held back.
    pub(super) fn release(&mut self) -> Result<(), ReadError> {
        let Some(backwards) = self.backwards.take() else { return Ok(()) };
        self.is_sorted = true;
        let (events, note) = backwards.sorted();
        self.notes.extend(note);
        events.iter().try_for_each(|held| self.event(&held.event()))
    }
}
