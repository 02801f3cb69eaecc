//! Splits a string into the pieces that were appended to it.

use super::Action;
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use std::sync::Arc;
use tribunal_base::limits;

/// The strings that were appended to one key, each with the number of its element.
#[derive(Default)]
pub(super) struct Pieces {
    numbers: FxHashMap<Arc<str>, u32>,
    lengths: BTreeSet<usize>,
}

/// In how many ways a prefix splits, and the last piece of one of them.
#[derive(Clone, Copy, Default)]
struct Splits {
    ways: u8,
    start: usize,
    element: u32,
}

impl Pieces {
    pub(super) fn insert(&mut self, piece: Arc<str>, element: u32) {
        self.lengths.insert(piece.len());
        self.numbers.insert(piece, element);
    }

    /// The read of a string. `None` if it splits in several ways.
    pub(super) fn split(&self, text: &str) -> Option<Action> {
        let mut prefixes = vec![Splits::default(); text.len() + 1];
        prefixes[0].ways = 1;

        for start in 0..text.len() {
            limits::ask_at(start);
            let ways = prefixes[start].ways;
            for end in self.lengths.iter().take_while(|_| ways > 0).map(|length| start + length) {
                if let Some(&element) = text.get(start..end).and_then(|piece| self.numbers.get(piece)) {
                    prefixes[end] = Splits { ways: prefixes[end].ways.saturating_add(ways), start, element };
                }
            }
        }

        match prefixes[text.len()].ways {
            0 => return Some(Action::Unexplained),
            1 => {}
            _ => return None,
        }

        let (mut elements, mut end) = (Vec::new(), text.len());
        while end > 0 {
            elements.push(prefixes[end].element);
            end = prefixes[end].start;
        }
        elements.reverse();
        Some(Action::Elements(elements.into()))
    }
}
