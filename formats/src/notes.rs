//! The notes and warnings that a reader collects about one history.

use std::ops::{Deref, DerefMut};
use tribunal_history::advice::Notice;

/// A list of notices that takes a plain sentence as a note.
#[derive(Clone, Default, Debug)]
pub(crate) struct Notes(pub(crate) Vec<Notice>);

impl Notes {
    pub(crate) fn push(&mut self, note: impl Into<Notice>) {
        self.0.push(note.into());
    }
}

impl<T: Into<Notice>> Extend<T> for Notes {
    fn extend<I: IntoIterator<Item = T>>(&mut self, notes: I) {
        self.0.extend(notes.into_iter().map(Into::into));
    }
}

impl<T: Into<Notice>> FromIterator<T> for Notes {
    fn from_iter<I: IntoIterator<Item = T>>(notes: I) -> Self {
        Self(notes.into_iter().map(Into::into).collect())
    }
}

impl Deref for Notes {
    type Target = Vec<Notice>;

    fn deref(&self) -> &Vec<Notice> {
        &self.0
    }
}

impl DerefMut for Notes {
    fn deref_mut(&mut self) -> &mut Vec<Notice> {
        &mut self.0
    }
}
