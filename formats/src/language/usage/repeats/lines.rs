//! Holds back the lines that repeat a model, without scanning them.
//!
//! Threads share the lines in blocks. What they do beyond a line that is no repeat is lost, so the blocks grow with the streak.

use super::Batch;
use crate::format::ReadOptions;
use crate::input::{Input, Taken};
use crate::json::Token;
use crate::templates::MOST_DATA;
use crate::usage::Usage;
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

/// Holds the next lines of an input as long as their layouts are known. The caller skips them.
pub(crate) fn hold_known_lines(usage: &mut Usage, input: &Input<'_>, options: &ReadOptions) -> Taken {
    let bytes = input.bytes();
    let line = input.place().line;
    let offset = input.offset();
    let mut taken = Taken::default();
    let mut threads = None;
    while taken.bytes < bytes.len() {
        let streak = (line + taken.lines).saturating_sub(usage.last_scanned_line);
        let count = if streak < LONG_STREAK { 1 } else { *threads.get_or_insert_with(|| options.parsers()) };
        let share =
            (bytes.len() - taken.bytes).div_ceil(count).min(streak.saturating_mul(BYTES_PER_LINE) as usize);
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

impl Classified {
    /// `offset` is that of the first of all `bytes`.
    fn of(usage: &Usage, bytes: &[u8], block: Range<usize>, offset: u64) -> Self {
        let mut batch = Self { repeats: Batch::default(), taken: Taken::default() };
        let Some(classes) = &usage.classes else { return batch };
        let mut data = [Token::Absent; MOST_DATA];

        let mut at = block.start;
        while at < block.end
            && let Some(found) = classes.find_line(&bytes[at..], &mut data)
            && let Some(model) = found.entry.model
        {
            let start = offset + (at + found.bytes.start) as u64;
            if batch.repeats.push(batch.taken.lines, start, model, &data[..found.count]).is_none() {
                break;
            }
            at += found.bytes.end;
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
