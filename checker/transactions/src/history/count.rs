//! Counts of rows: reads of which only a sum was recorded.

use super::History;
use std::ops::Range;

/// Reads of a transaction whose results were not recorded, except for how many of them returned one value.
#[derive(Clone, Debug)]
pub struct Count {
    /// The transaction.
    pub reader: u32,
    /// The positions of the reads. They are of registers that the transaction has not written before.
    pub positions: Range<u32>,
    /// The value that is counted.
    pub value: u64,
    /// How many of the reads returned it.
    pub wanted: i64,
}

impl History {
    /// The same history, in which the reads of the counts return initial values. So they say nothing about any writer.
    pub(crate) fn without_results(&self, counts: &[Count]) -> Self {
        let mut history = self.clone();
        for count in counts {
            let first = self.range(count.reader).start;
            for at in count.positions.clone().map(|position| first + position as usize) {
                history.ops[at].value = self.initial(self.ops[at].key);
            }
        }
        history
    }
}
