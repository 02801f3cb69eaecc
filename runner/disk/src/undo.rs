//! How to return one file to its last sync.
//!
//! The durable content is the first `length` bytes of the file, with the saved blocks in the place of the present ones. A block is
//! saved before its first change. So an append costs no memory, and an overwrite costs its blocks once, until the next sync.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

pub(crate) const BLOCK: u64 = 4096;

#[derive(Debug)]
pub(crate) struct Undo {
    /// The file is never shorter.
    length: u64,
    /// By their offsets. The last may reach beyond `length`.
    blocks: BTreeMap<u64, Vec<u8>>,
}

impl Undo {
    /// For a file that is durable as it is.
    pub(crate) fn new(file: &File) -> io::Result<Self> {
        Ok(Self { length: file.metadata()?.len(), blocks: BTreeMap::new() })
    }

    /// Saves what a change of these bytes would destroy.
    pub(crate) fn save(&mut self, file: &File, offset: u64, size: u64) -> io::Result<()> {
        let end = offset.saturating_add(size).min(self.length);
        if offset >= end {
            return Ok(());
        }

        for start in (offset - offset % BLOCK..end).step_by(BLOCK as usize) {
            if let Entry::Vacant(entry) = self.blocks.entry(start) {
                let mut block = vec![0; BLOCK.min(self.length - start) as usize];
                file.read_exact_at(&mut block, start)?;
                entry.insert(block);
            }
        }
        Ok(())
    }

    /// Writes to the file and to its durable content.
    pub(crate) fn write_through(&mut self, file: &File, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        // Unsynced data between the durable end and these bytes becomes a hole.
        let hole = self.length..offset.min(file.metadata()?.len());
        let last = self.length - self.length % BLOCK;
        if !hole.is_empty() {
            self.save(file, last, BLOCK)?;
        }

        let written = file.write_at(bytes, offset)?;
        let end = offset + written as u64;
        if end > self.length {
            if let Some(block) = self.blocks.get_mut(&last) {
                block.truncate((self.length - last) as usize);
                block.resize(BLOCK as usize, 0);
            }
            for start in (self.length.next_multiple_of(BLOCK)..hole.end).step_by(BLOCK as usize) {
                self.blocks.insert(start, vec![0; BLOCK as usize]);
            }
            self.length = end;
        }

        for (&start, block) in self.blocks.range_mut(offset - offset % BLOCK..end) {
            let (from, to) = (start.max(offset), end.min(start + BLOCK));
            let within = |origin: u64| (from - origin) as usize..(to - origin) as usize;
            block[within(start)].copy_from_slice(&bytes[within(offset)]);
        }
        Ok(written)
    }

    /// Takes note that the file now has this length. What was cut off is gone for good.
    pub(crate) fn truncate(&mut self, length: u64) {
        self.length = self.length.min(length);
        self.blocks.split_off(&self.length);
    }

    pub(crate) fn apply(&self, file: &File) -> io::Result<()> {
        // On a full disk, this frees space first.
        file.set_len(self.length)?;
        self.blocks.iter().try_for_each(|(&start, block)| {
            file.write_all_at(&block[..(self.length - start).min(block.len() as u64) as usize], start)
        })
    }

    #[cfg(test)]
    pub(crate) fn saved_bytes(&self) -> usize {
        self.blocks.values().map(Vec::len).sum()
    }
}
