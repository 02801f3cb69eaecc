//! The raw lines of a followed history, so that the reader of files can say what they mean together.

use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::lines::Lines;
use crate::read::read_behind;
use crate::recording::Recording;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_base::sort::Sort;

/// Lines in the order of their turns.
#[derive(Default, Debug)]
pub struct Transcript {
    text: Vec<u8>,
    /// The number of each line in the input, and its place in `text`.
    lines: Vec<(u64, Range<usize>)>,
}

/// What some lines hold if they are read as a file.
#[derive(Debug)]
#[non_exhaustive]
pub struct Reread {
    /// Usually one. A mapping may split a history by data type.
    pub recordings: Result<Vec<Recording>, FormatError>,
    /// The lines are invocations and responses.
    pub has_events: bool,
    /// Their text, for explanations.
    pub lines: Arc<Lines>,
}

impl Transcript {
    /// The number of lines.
    #[must_use]
    pub fn count(&self) -> usize {
        self.lines.len()
    }

    /// Their size in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        self.text.len()
    }

    /// Whether they have only white space.
    #[must_use]
    pub fn is_blank(&self) -> bool {
        self.text.trim_ascii().is_empty()
    }

    /// The line number of the last of the first `count` lines.
    #[must_use]
    pub fn line_number(&self, count: usize) -> u64 {
        self.lines[..count].last().map_or(0, |line| line.0)
    }

    /// Reads the first `count` lines, each at its place in the input. Those whose turn came later are blank.
    #[must_use]
    pub fn read(&self, count: usize, name: &str, options: &ReadOptions) -> Reread {
        let mut lines = Vec::from_iter(&self.lines[..count]);
        lines.sort_by_rank_of(|line| line.0);
        let before = lines.first().map_or(0, |line| line.0 - 1);

        let mut text = Vec::with_capacity(self.text.len());
        let mut last = before;
        for (number, place) in lines {
            text.extend((last + 1..*number).map(|_| b'\n'));
            text.extend_from_slice(&self.text[place.clone()]);
            last = *number;
        }

        let met_events = Arc::new(AtomicBool::new(false));
        let options = ReadOptions { met_events: Some(Arc::clone(&met_events)), ..options.clone() };
        let recordings = read_behind(before, &text, name, &options);
        let lines = Arc::new(Lines::behind(before, text));
        Reread { recordings, has_events: met_events.load(Ordering::Relaxed), lines }
    }

    pub(super) fn push(&mut self, bytes: &[u8], whole: bool, number: u64) {
        let from = self.text.len();
        self.text.extend_from_slice(bytes);
        self.text.extend(whole.then_some(b'\n'));
        self.lines.push((number, from..self.text.len()));
    }

    pub(super) fn pop(&mut self) {
        if let Some((_, place)) = self.lines.pop() {
            self.text.truncate(place.start);
        }
    }
}
