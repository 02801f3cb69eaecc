//! The fast paths for records that repeat an earlier one with other data: into the [`Usage`](crate::usage::Usage), and out of it.

use crate::history::native::layouts::{Members, Plain};
use crate::history::native::line::{Draft, Scratch, scalar};
use crate::history::native::row::{Cell, Field};
use crate::json::object;
use crate::usage::{Origin, Record, Repeats, Sample, Usage};
use memchr::{memchr, memchr2};
use std::ops::Range;
use tribunal_base::threads::map_numbers;
use tribunal_history::history::Datum;

/// The bytes that a thread classifies at a time.
const LEAST_BLOCK: usize = 1 << 14;
const MOST_BLOCK: usize = 1 << 19;

/// After so many repeats in a row, threads share the next lines. Each takes so many bytes for each of those repeats.
const LONG_STREAK: u64 = 1 << 8;
const BYTES_PER_LINE: u64 = 64;

/// A plain operation that lacks its data.
struct Template<'a> {
    plain: Plain<'a>,
    data: Vec<(Field, Origin)>,
    /// The unused fields, with the values of the model.
    unused: Vec<(&'a str, &'a Datum, Option<Origin>)>,
}

impl Draft<'_> {
    /// Holds back a record if it repeats another.
    #[inline]
    pub(in crate::history::native) fn hold_repeat(
        &mut self,
        place: (u64, u64),
        text: &str,
        cells: &[Cell<'_>],
    ) -> Option<()> {
        #[cfg(test)]
        if super::tests::LONG_WAY.get() {
            return None;
        }
        self.held()?.add_repeat(place, text, cells)
    }

    /// Like [`plain`](Self::plain), for lines that are held back. A repeat is valid, because its model has taken the general path.
    ///
    /// Threads share the lines in blocks. What they do beyond a line that is no repeat is lost, so the blocks grow with the streak.
    pub(super) fn hold_repeats(&mut self, bytes: &[u8], (first, offset): (u64, u64)) -> (usize, u64) {
        let (options, mut threads) = (self.source.options, None);
        let Some(usage) = self.held() else { return (0, 0) };
        let (mut at, mut lines) = (0, 0);

        while at < bytes.len() {
            let streak = (first + lines).saturating_sub(usage.last_whole_line());
            let count =
                if streak < LONG_STREAK { 1 } else { *threads.get_or_insert_with(|| options.parsers()) };
            let share =
                (bytes.len() - at).div_ceil(count).min(streak.saturating_mul(BYTES_PER_LINE) as usize);
            let blocks = blocks(bytes, at, count, share.clamp(LEAST_BLOCK, MOST_BLOCK));
            let classify = |number: usize| {
                let Range { start, end } = blocks[number];
                classified(usage, &bytes[start..end], offset + start as u64)
            };

            for (block, (repeats, length, own_lines)) in
                blocks.iter().zip(map_numbers(blocks.len(), classify))
            {
                if usage.add_batch(repeats, first + lines).is_none() {
                    return (at, lines);
                }
                (at, lines) = (at + length, lines + own_lines);
                if at < block.end {
                    return (at, lines);
                }
            }
        }
        (at, lines)
    }

    /// Appends whole records in their standard form and their repeats, up to the first error.
    pub(in crate::history::native) fn take_sample(&mut self, rows: &[Record], sample: &Sample) {
        let template = |(at, row)| Template::of(row, sample.origins(at));
        let templates: Vec<_> = rows.iter().enumerate().map(template).collect();
        let mut copies = vec![None; rows.len()];
        let (mut scratch, mut json) = (Scratch::default(), String::new());

        for (at, entry) in sample.entries().iter().enumerate() {
            let row = entry.row();
            if !entry.is_repeat() {
                self.take_record(&rows[row], &mut scratch, &mut json);
            } else if templates[row].as_ref().and_then(|own| self.push_repeat(own, sample, at)).is_none() {
                let copy = copies[row].get_or_insert_with(|| rows[row].clone());
                sample.fill(at, copy);
                self.take_record(copy, &mut scratch, &mut json);
            }

            if self.is_wrong() {
                return;
            }
        }
    }

    /// Returns `None` if the repeat must take the general path.
    #[inline]
    fn push_repeat(&mut self, template: &Template<'_>, sample: &Sample, at: usize) -> Option<()> {
        let mut plain = self.takes_plain().then_some(template.plain)?;
        for &(field, origin) in &template.data {
            plain.set_cell(field, sample.token(at, origin))?;
        }

        let line = sample.entries()[at].line;
        let op = self.push(&plain, line)?;
        for &(name, of_model, origin) in &template.unused {
            self.left_field(plain.record(op, line), name, &|| sample.value(at, name, of_model, origin));
        }
        Some(())
    }
}

impl<'a> Template<'a> {
    /// `None` if the record has no repeats, or needs the general path.
    fn of(model: &'a Record, origins: &[Option<Origin>]) -> Option<Self> {
        if origins.is_empty()
            || model.failure().is_some()
            || model.error().is_some()
            || model.is_implied_null()
        {
            return None;
        }

        let mut template = Self { plain: Plain::EMPTY, data: Vec::new(), unused: Vec::new() };
        for ((field, name, value, _), &origin) in model.fields().zip(origins) {
            match (field, origin) {
                // An update has no place for a result such as `{}`.
                (Some(Field::Result), None) if matches!(value, Datum::Map(_)) && model.is_plain_update() => {
                    template.unused.push((name, value, origin));
                }
                (None, _) => template.unused.push((name, value, origin)),
                (Some(field), Some(origin)) => template.data.push((field, origin)),
                (Some(field), None) => template.plain.set_cell(field, scalar(value)?)?,
            }
        }
        template.plain.name = model.recorded()?;
        Some(template)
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

/// The repeats at the start of some bytes, and how many bytes and lines they have. Their lines count from 0.
fn classified(usage: &Usage, bytes: &[u8], offset: u64) -> (Repeats, usize, u64) {
    let (mut batch, mut cells) = (usage.batch(), Vec::new());
    let (mut at, mut line) = (0, 0);
    while let Some((text, length)) = first_line(&bytes[at..])
        && object::scan(text, &mut cells).is_ok()
        && batch.add((line, offset + at as u64), text, &cells).is_some()
    {
        cells.clear();
        (at, line) = (at + length, line + 1);
    }
    (batch.repeats, at, line)
}

/// The text of the first line, and its length including the line end.
#[inline]
fn first_line(bytes: &[u8]) -> Option<(&str, usize)> {
    let (text, rest) = bytes.split_at(memchr2(b'\n', b'\r', bytes)?);
    let end = match rest {
        [b'\n', ..] => 1,
        [b'\r', b'\n', ..] => 2,
        _ => return None,
    };
    Some((std::str::from_utf8(text).ok()?, text.len() + end))
}
