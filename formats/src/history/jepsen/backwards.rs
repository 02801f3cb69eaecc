//! Lists that do not begin with a call.

use super::mapper::{Keys, Kind, Mapper, clock};
use crate::clock::{JEPSEN_NONE, Typed};
use crate::error::FormatError;
use crate::event::{Event, Field, Held, Name};
use crate::order::events::{Backwards, Place};

impl Mapper<'_> {
    /// Holds an event back if the first client event was an answer, because its call then comes later in the input.
    #[cold]
    pub(super) fn hold(&mut self, event: &Event<'_>) -> Result<bool, FormatError> {
        let is_first = !matches!(&self.keys, Keys::Undecided(held) if !held.is_empty());
        if self.backwards.is_none() && (self.is_sorted || !is_first) {
            return Ok(false);
        }

        let datum = |field: Field| event.tape().datum(event.bytes, field.node);
        let time = event.field(Name::Time).and_then(|time| Typed::of(&datum(time)));
        let place = Place {
            client: self
                .client(event)?
                .map(|client| (client.process.map(datum), client.kind == Kind::Invoke)),
            index: clock(event, Name::Index),
            time: time.filter(|&time| time != Typed::Whole(JEPSEN_NONE)).map(Typed::rank),
        };
        if self.backwards.is_none() && !place.begins_backwards() {
            return Ok(false);
        }
        self.backwards.get_or_insert_with(Backwards::new).push(place, Held::new(event));
        Ok(true)
    }

    /// Appends the events that were held back.
    pub(super) fn release(&mut self) -> Result<(), FormatError> {
        let Some(backwards) = self.backwards.take() else { return Ok(()) };
        self.is_sorted = true;
        let (events, sorted) = backwards.sorted();
        sorted.into_iter().for_each(|by| self.reader.note_sorted(by));
        events.iter().try_for_each(|held| self.event(&held.event()))
    }
}
