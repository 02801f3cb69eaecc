//! The raw lines of a followed history, so that the reader of files can say what they mean together.

use std::ops::Range;
use tribunal_base::sort::Sort;

/// Lines in the order of their turns.
#[derive(Default, Debug)]
pub struct Transcript {
    text: Vec<u8>,
    /// The number of each line in the input, and its place in `text`.
    lines: Vec<(u64, Range<usize>)>,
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

    /// The number of lines before the first, and the text of the first `count` lines, each at its place in the input. Those whose turn
    /// came later are blank.
    pub(crate) fn text(&self, count: usize) -> (u64, Vec<u8>) {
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
        (before, text)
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
