//! Which values are still to be read, and by which operations.

use super::{NONE, Search};

impl Search<'_> {
    /// Counts the readers and writers of each cell, and finds what the keys hold at the start.
    pub(super) fn count(&mut self) {
        let Some(values) = &self.component.values else { return };
        for &item in self.component.chains.iter().flatten() {
            if let Some(readers) = self.readers.get_mut(values.reads[item as usize] as usize) {
                *readers += 1;
            }
        }
        for &item in self.component.optional.iter().flat_map(|class| &class.items) {
            if let Some(wished) = self.wished.get_mut(values.reads[item as usize] as usize) {
                *wished = true;
            }
        }
        for &write in &values.writes {
            if write != NONE {
                self.writers[write as usize] += 1;
            }
        }
        for key in 0..self.holds.len() {
            self.holds[key] = values.start_of(key as u32).unwrap_or(NONE);
        }
    }

    /// Whether the item would replace the last copy of a value that is still to be read.
    pub(super) fn covers_last(&self, item: u32) -> bool {
        let Some(values) = &self.component.values else { return false };
        let (read, write) = (values.reads[item as usize], values.writes[item as usize]);
        if write == NONE {
            return false;
        }
        let held = self.holds[values.key_of[write as usize] as usize];
        let reads_it = u32::from(read == held && !self.component.is_optional(item));
        held != write && self.writers[held as usize] == 0 && self.readers[held as usize] > reads_it
    }

    /// Whether some operation still to come reads the cell, or may.
    pub(super) fn is_needed(&self, cell: u32) -> bool {
        self.readers[cell as usize] > 0 || self.wished[cell as usize]
    }

    /// Whether the item is a cas whose old value is not there. A cas that must have happened must have succeeded.
    pub(super) fn misses(&self, item: u32) -> bool {
        let Some(values) = &self.component.values else { return false };
        let read = values.reads[item as usize];
        read != NONE && self.holds[values.key_of[read as usize] as usize] != read
    }
}
