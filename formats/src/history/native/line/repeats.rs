//! Records that are held back as [repeats](crate::usage) of a model: how they get in, and how they become operations.

use super::super::template::Template;
use super::cache::{Instance, Taken};
use super::{Draft, Scratch};
use crate::usage::{Batch, Record, Sample, Usage};
use memchr::memchr;
use std::ops::Range;
use tribunal_base::threads::map_numbers;

/// The bytes that a thread classifies at a time.
const LEAST_BLOCK: usize = 1 << 14;
const MOST_BLOCK: usize = 1 << 19;

/// After so many repeats in a row, threads share the next lines. Each takes so many bytes for each of those repeats.
const LONG_STREAK: u64 = 1 << 8;
const BYTES_PER_LINE: u64 = 64;

/// The repeats at the start of a block.
struct Classified {
    repeats: Batch,
    taken: Taken,
}

impl Draft<'_> {
    /// Like [`take_known_lines`](Self::take_known_lines), for lines that are held back.
    ///
    /// Threads share the lines in blocks. What they do beyond a line that is no repeat is lost, so the blocks grow with the streak.
    pub(super) fn hold_known_lines(&mut self, bytes: &[u8], line: u64, offset: u64) -> Taken {
        let mut taken = Taken::default();
        let Some(usage) = self.records.as_deref_mut().filter(|_| self.error.is_none()) else {
            return taken;
        };

        let mut threads = None;
        while taken.bytes < bytes.len() {
            let streak = (line + taken.lines).saturating_sub(usage.last_whole_line());
            let count =
                if streak < LONG_STREAK { 1 } else { *threads.get_or_insert_with(|| self.source.options.parsers()) };
            let share = (bytes.len() - taken.bytes).div_ceil(count).min(streak.saturating_mul(BYTES_PER_LINE) as usize);
            let blocks = blocks(bytes, taken.bytes, count, share.clamp(LEAST_BLOCK, MOST_BLOCK));
            let classify = |number: usize| Classified::of(usage, bytes, blocks[number].clone(), offset);

            for (block, batch) in blocks.iter().zip(map_numbers(blocks.len(), classify)) {
                if usage.add_batch(batch.repeats, line + taken.lines).is_none() {
                    return taken;
                }
                taken = Taken { bytes: taken.bytes + batch.taken.bytes, lines: taken.lines + batch.taken.lines };
                if taken.bytes < block.end {
                    return taken;
                }
            }
        }
        taken
    }

    /// Appends whole records in their standard form and their repeats. `None` if one of them is wrong.
    pub(super) fn take_sample(&mut self, rows: &[Record], sample: &Sample) -> Option<()> {
        let mut templates = Vec::from_iter(rows.iter().map(|_| None));
        let mut scratch = Scratch::default();
        let mut data = Vec::new();

        for (at, entry) in sample.entries().iter().enumerate() {
            let model = &rows[entry.row()];
            if entry.is_repeat() {
                sample.data(at, &mut data);
                let template = templates[entry.row()].get_or_insert_with(|| {
                    Template::of_model(self, model.clone(), sample.shapes(entry.row()).to_vec(), &data)
                });
                // The text is not its own, so its errors must not be shown.
                let instance =
                    Instance { line: entry.line, offset: entry.offset, text: model.text.as_bytes(), cells: Some(&[]) };
                self.apply(template, &mut data, &instance, &mut scratch)?;
            } else {
                self.take_record(model, &mut scratch);
            }

            if self.is_wrong() {
                return None;
            }
        }
        Some(())
    }
}

impl Classified {
    /// `offset` is that of the first of all `bytes`.
    fn of(usage: &Usage, bytes: &[u8], block: Range<usize>, offset: u64) -> Self {
        let mut batch = Self { repeats: Batch::default(), taken: Taken::default() };
        let mut key = Default::default();

        let mut at = block.start;
        while at < block.end
            && let Some((length, model)) = usage.model_of_line(&bytes[at..], &mut key)
            && batch.repeats.push(batch.taken.lines, offset + at as u64, model, &key.data).is_some()
        {
            at += length;
            batch.taken = Taken { bytes: at - block.start, lines: batch.taken.lines + 1 };
        }
        batch
    }
}

/// At most so many blocks of whole lines from a place on, each of about this length.
fn blocks(bytes: &[u8], mut start: usize, count: usize, length: usize) -> Vec<Range<usize>> {
    let mut blocks = Vec::new();
    while start < bytes.len() && blocks.len() < count {
        let least = bytes.len().min(start + length);
        let end = memchr(b'\n', &bytes[least..]).map_or(bytes.len(), |rest| least + rest + 1);
        blocks.push(start..end);
        start = end;
    }
    blocks
}
