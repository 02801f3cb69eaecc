//! The cells that no value covers: a bit set, and a disjoint-set forest in which each empty word leads to the next word.

use std::ops::Range;
use tribunal_base::union_find::UnionFind;

const WORD: u32 = u64::BITS;

/// Each operation takes amortised O(log n).
pub(super) struct FreeCells {
    words: Vec<u64>,
    /// The roots are the words with a free cell.
    skips: UnionFind,
}

impl FreeCells {
    /// The cells `0..=last`, all free. The last one must stay free.
    pub(super) fn new(last: u32) -> Self {
        let words = last / WORD + 1;
        Self { words: vec![u64::MAX; words as usize], skips: UnionFind::new(words) }
    }

    /// The first free cell from this one on.
    #[inline]
    pub(super) fn next(&mut self, cell: u32) -> u32 {
        let rest = self.words[(cell / WORD) as usize] >> (cell % WORD);
        if rest != 0 {
            return cell + rest.trailing_zeros();
        }

        let word = self.skips.root(cell / WORD + 1);
        word * WORD + self.words[word as usize].trailing_zeros()
    }

    #[inline]
    pub(super) fn cover(&mut self, cells: Range<u32>) {
        if cells.is_empty() {
            return;
        }

        let mut cell = self.next(cells.start);
        while cell < cells.end {
            let word = cell / WORD;
            let mask = u64::MAX >> WORD.saturating_sub(cells.end - cell) << (cell % WORD);
            self.words[word as usize] &= !mask;

            if self.words[word as usize] == 0 {
                self.skips.link(word, word + 1);
            }
            cell = self.next(cell);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_next_cell_is_in_no_range(ranges in prop::collection::vec((0..256_u32, 0..256_u32), 0..6)) {
            let mut free = FreeCells::new(255);
            for &(start, end) in &ranges {
                free.cover(start..end);
            }

            let mut expected = 255;
            for cell in (0..256).rev() {
                if !ranges.iter().any(|&(start, end)| (start..end).contains(&cell)) {
                    expected = cell;
                }
                prop_assert_eq!(free.next(cell), expected);
            }
        }
    }
}
