//! When the next line may take a [fast path](super::super::plain).

use super::{Draft, Style};
use crate::format::NilRead;
use tribunal_history::spec::named::Definition;

impl Draft<'_> {
    /// Whether the next operation may take the fast path.
    #[inline]
    pub(in crate::history::native) fn takes_plain(&self) -> bool {
        if self.records.is_some() {
            return false;
        }
        let fits = match self.style {
            Some(Style::Operations) => self.nil_read() != Some(NilRead::Any),
            // If events are checked as they come, or the newest comes first, each takes the general path.
            Some(Style::Events) => self.followed.is_none() && self.backwards.is_none(),
            None => false,
        };
        // A call of a user-defined data type may have any name.
        fits && self.error.is_none() && !self.is_custom()
    }

    /// The built-in type of named calls, if the next of them may take the fast path.
    #[inline]
    pub(in crate::history::native) fn takes_plain_calls(&self) -> Option<&'static Definition> {
        let fits = self.records.is_none()
            && self.alone.is_none()
            && self.error.is_none()
            && self.style == Some(Style::Operations);
        fits.then(|| self.definition())?.filter(|definition| !definition.is_own)
    }
}
