//! Reads the lines of a followed history again, as a file.

use super::read_behind;
use crate::error::{Cause, FormatError};
use crate::format::ReadOptions;
use crate::lines::Lines;
use crate::native::Transcript;
use crate::recording::Recording;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// What some lines hold if they are read as a file.
#[derive(Debug)]
pub struct Reread {
    /// Usually one. A mapping may split a history by data type.
    pub recordings: Result<Vec<Recording>, FormatError>,
    /// The lines are invocations and responses.
    pub has_events: bool,
    /// They end inside a list or a record.
    pub is_unfinished: bool,
    /// Their text, for explanations.
    pub lines: Arc<Lines>,
}

impl Transcript {
    /// Reads the first `count` lines.
    #[must_use]
    pub fn read(&self, count: usize, name: &str, options: &ReadOptions) -> Reread {
        let (before, text) = self.text(count);

        let met_events = Arc::new(AtomicBool::new(false));
        let options = ReadOptions { met_events: Some(Arc::clone(&met_events)), ..options.clone() };
        let read = read_behind(before, &text, name, &options);
        let error = read
            .as_ref()
            .map_or_else(Some, |all| all.iter().find_map(|parsed| parsed.history.as_ref().err()));
        let is_unfinished = error.is_some_and(|error| error.is(Cause::Unfinished));

        let recordings = read.map(|all| all.into_iter().map(Into::into).collect());
        let lines = Arc::new(Lines::behind(before, text));
        Reread { recordings, has_events: met_events.load(Ordering::Relaxed), is_unfinished, lines }
    }
}
