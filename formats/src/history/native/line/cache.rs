//! The fast path: a record whose [template](crate::templates) is known gets the treatment of an earlier one.

use super::super::row::{Cell, Field, Row};
use super::plain::{Appended, Step};
use super::template::{Interval, Template};
use super::{Draft, LineRules, Scratch};
use crate::format::Format;
use crate::input::{Input, Taken};
use crate::json::Token;
use crate::json::object::members;
use crate::record::{RawRecord, Syntax};
use crate::templates::{
    Key, MOST_DATA, PATIENCE, Purpose, Recognised, SELDOM, Templates, count_reuse, is_off, time,
};
use crate::usage::hold_known_lines;
use tribunal_history::history::OpId;

/// A short input is read sooner than its templates are learned. Tests learn from the start.
const SHORT: u32 = if cfg!(test) { 1 } else { 16 };

/// What a reader has learned about the templates of its records.
#[derive(Debug)]
pub(super) struct Cache {
    templates: Templates<Entry>,
    /// What the header said when they were learned.
    rules: LineRules,
    key: Key<'static>,
    syntax: Syntax,
    /// The records that have taken the general path, and the attempts since something was learned.
    records: u32,
    in_vain: u32,
    /// It has been full, so a new template is no progress.
    has_overflowed: bool,
}

#[derive(Default, Debug)]
struct Entry {
    sightings: u32,
    template: Option<Box<Template>>,
}

/// A record whose template is known.
#[derive(Clone, Copy)]
pub(super) struct Instance<'a> {
    pub(super) line: u64,
    pub(super) offset: u64,
    pub(super) text: &'a [u8],
    /// `None` for a line that was not scanned.
    pub(super) cells: Option<&'a [Cell<'a>]>,
    pub(super) syntax: Syntax,
}

/// An event of a followed history that the fast path has taken.
pub(in crate::history::native) struct TakenEvent {
    pub bytes: usize,
    pub op: OpId,
    pub is_call: bool,
    pub index: Option<i64>,
}

impl Draft<'_> {
    /// Processes the next lines of an input as long as their layouts are known.
    #[inline]
    pub(in crate::history::native) fn take_known_lines(
        &mut self,
        input: &mut Input<'_>,
        scratch: &mut Scratch,
    ) {
        let line = input.place().line;
        let taken = match &mut self.records {
            _ if self.error.is_some() => return,
            Some(held) => hold_known_lines(held, input, self.source.options),
            None => self.apply_to_lines(input.bytes(), line, input.offset(), scratch),
        };
        input.pass_lines(taken.bytes, taken.lines);
    }

    /// The first line of `bytes` has this number and offset.
    fn apply_to_lines(&mut self, bytes: &[u8], line: u64, offset: u64, scratch: &mut Scratch) -> Taken {
        let Some(cache) = self.lend_cache(scratch) else { return Taken::default() };
        let mut data = [Token::Absent; MOST_DATA];

        let mut taken = Taken::default();
        while let Some(found) = cache.templates.find_line(&bytes[taken.bytes..], &mut data)
            && let Some(template) = &found.entry.template
            && self.error.is_none()
        {
            let start = taken.bytes + found.bytes.start;
            let end = taken.bytes + found.bytes.end;
            let instance = || Instance {
                line: line + taken.lines,
                offset: offset + start as u64,
                text: &bytes[start..end],
                cells: None,
                syntax: cache.syntax,
            };
            if self.apply(template, &mut data[..found.count], line + taken.lines, instance, scratch).is_none()
            {
                break;
            }
            taken = Taken { bytes: end, lines: taken.lines + 1 };
        }

        scratch.cache = Some(cache);
        taken
    }

    /// Processes a record that was scanned, if its template is known.
    #[inline]
    pub(super) fn take_known(&mut self, record: &RawRecord<'_>, scratch: &mut Scratch) -> Option<()> {
        let mut cache = self.lend_cache(scratch)?;
        let RawRecord { line, offset, text, cells, syntax } = *record;
        let instance = || Instance { line, offset, text: text.as_bytes(), cells: Some(cells), syntax };

        let mut data = [Token::Absent; MOST_DATA];
        let row = if syntax == Syntax::Columns { cache.templates.find_row(cells, &mut data) } else { None };
        if let Some(Recognised { entry: Entry { template: Some(template), .. }, count, .. }) = row {
            let taken = self.apply(template, &mut data[..count], line, instance, scratch);
            scratch.cache = Some(cache);
            return taken;
        }

        let mut key = std::mem::take(&mut cache.key).recycle();
        let template = cache.templates.find(record, &mut key).and_then(|entry| entry.template.as_ref());
        let taken =
            template.and_then(|template| self.apply(template, &mut key.data, line, instance, scratch));
        cache.key = key.recycle();
        scratch.cache = Some(cache);

        // Only its layout may be new.
        if taken.is_some() && syntax != Syntax::Other {
            self.learn_record(record, scratch);
        }
        taken
    }

    /// Processes the first line of a followed history, if it is a plain event that leaves nothing to the ledger. `is_due` gets its
    /// index.
    #[inline]
    pub(in crate::history::native) fn follow_known_line(
        &mut self,
        bytes: &[u8],
        line: u64,
        is_due: impl FnOnce(Option<i64>) -> bool,
        scratch: &mut Scratch,
    ) -> Option<TakenEvent> {
        let is_ready = self.has_events() && self.backwards.is_none() && self.records.is_none();
        let cache = self.lend_cache(scratch)?;
        let mut data = [Token::Absent; MOST_DATA];

        let follow = || {
            let found = cache.templates.find_line(bytes, &mut data).filter(|_| is_ready)?;
            let template = found.entry.template.as_ref()?;
            let plain = template.plain.as_ref()?;
            let is_for_ledger =
                plain.rest.as_ref().is_some_and(|rest| !rest.unused.is_empty() || rest.refusal.is_some());
            let has_failed = template.model.failure().is_some() || template.model.error().is_some();
            let index = plain.index(&data);
            if is_for_ledger || has_failed || template.may_have_cause(&data) || !is_due(index) {
                return None;
            }

            let op = self.follow_plain(plain, &data, line)?;
            self.account_for_plain(plain, &template.model, &data, Appended { op, line });
            Some(TakenEvent { bytes: found.bytes.end, op, is_call: plain.step == Step::Call, index })
        };
        let taken = follow();
        scratch.cache = Some(cache);
        taken
    }

    /// Takes the cache out of the scratch, so that the general path can use the rest of that.
    #[inline]
    fn lend_cache(&self, scratch: &mut Scratch) -> Option<Box<Cache>> {
        if self.has_checked_cache && self.error.is_none() { scratch.cache.take() } else { None }
    }

    /// Returns `None`, and changes nothing, if the record must take the general path.
    #[inline(always)]
    pub(super) fn apply<'a>(
        &mut self,
        template: &Template,
        data: &mut [Token<'_>],
        line: u64,
        instance: impl FnOnce() -> Instance<'a>,
        scratch: &mut Scratch,
    ) -> Option<()> {
        self.found_places |= template.places;
        if template.may_have_cause(data) {
            return None;
        }
        if let Some(interval) = template.interval {
            self.convert_interval(interval, data)?;
        }

        if let Some(plain) = &template.plain
            && let Some(op) = self.append_plain(plain, data, line)
        {
            if plain.rest.is_some() {
                self.account_for_plain(plain, &template.model, data, Appended { op, line });
            }
        } else {
            self.apply_in_full(template, data, &instance(), scratch)?;
        }
        count_reuse();
        Some(())
    }

    /// Puts the start and the end in the places of the start and the duration.
    fn convert_interval(&mut self, interval: Interval, data: &mut [Token<'_>]) -> Option<()> {
        let duration = match interval.duration {
            Some(place) => Some(time(data[place])?),
            None => None,
        };
        let (start, end) =
            self.resolutions.interval(time(data[interval.start])?, duration, self.interval_units?)?;

        data[interval.start] = Token::Int(start);
        if let Some((place, end)) = interval.duration.zip(end) {
            data[place] = Token::Int(end);
        }
        Some(())
    }

    /// Gives the standard form of a record to the general path, which is thus spared only the mapping.
    #[inline(never)]
    fn apply_in_full(
        &mut self,
        template: &Template,
        data: &[Token<'_>],
        instance: &Instance<'_>,
        scratch: &mut Scratch,
    ) -> Option<()> {
        let Template { model, shapes, cells, .. } = template;
        // An error needs the positions of the cells, which can be found again only in JSON.
        let has_positions = instance.cells.is_some() || instance.syntax == Syntax::JsonLine;
        if !self.has_records() || !(has_positions || model.is_left_out()) {
            return None;
        }
        if model.is_left_out() || self.awaits_dropped_answers() {
            let process =
                model.fields().zip(shapes).find(|((member, ..), _)| *member == Some(Field::Process));
            if self.skips(model, &|| process.and_then(|(_, shape)| shape.datum(data))) {
                return Some(());
            }
        }

        let mut json = std::mem::take(&mut scratch.json);
        json.clear();
        for shape in shapes.iter().filter(|shape| shape.token(data).is_none()) {
            shape.write(data, &mut json)?;
            json.push('\n');
        }

        let mut texts = json.lines();
        let fields = model.fields().zip(shapes).zip(cells).map(|(((member, name, ..), shape), &cell)| {
            let value =
                shape.token(data).unwrap_or_else(|| crate::usage::token(texts.next().unwrap_or_default()));
            (member, Cell { name, value, at: instance.position(cell) })
        });
        let text = std::str::from_utf8(instance.text).ok()?.trim_end_matches(['\r', '\n']);
        let place = RawRecord::new(instance.line, instance.offset, text, &[]);
        let mut row = Row::of_record(self.source.name, &place, fields, &mut scratch.found);
        row.counts_members = instance.cells.is_none();

        self.take_row_of(model, &row, scratch);
        scratch.json = json;
        Some(())
    }

    /// Learns from a line of JSON that has taken the general path.
    #[inline]
    pub(super) fn learn_line(&mut self, row: &Row<'_>, scratch: &mut Scratch) {
        if self.wants_to_learn(scratch)
            && let Ok(cells) = members(row.text)
        {
            self.learn(&row.record(&cells), scratch);
        }
    }

    /// Learns from any other record that has.
    #[inline]
    pub(in crate::history::native) fn learn_record(&mut self, record: &RawRecord<'_>, scratch: &mut Scratch) {
        if self.wants_to_learn(scratch) {
            self.learn(record, scratch);
        }
    }

    fn wants_to_learn(&mut self, scratch: &mut Scratch) -> bool {
        if self.error.is_some() || self.records.is_some() || is_off() {
            return false;
        }

        let cache = scratch.cache.get_or_insert_with(|| Box::new(Cache::new(self)));
        if !std::mem::replace(&mut self.has_checked_cache, true) && cache.rules != self.line_rules() {
            **cache = Cache::new(self);
        }
        cache.records = cache.records.wrapping_add(1);
        cache.records > SHORT && (cache.in_vain < PATIENCE || cache.records.is_multiple_of(SELDOM))
    }

    #[cold]
    fn learn(&self, record: &RawRecord<'_>, scratch: &mut Scratch) {
        let Some(cache) = &mut scratch.cache else { return };
        if cache.templates.is_full() {
            cache.templates.clear();
            cache.has_overflowed = true;
        }
        cache.in_vain = cache.in_vain.saturating_add(1);
        let Some(entered) = cache.templates.enter(record, self.source.options) else { return };
        let entry = cache.templates.entry(&entered);

        // A word that varies without end makes templates that never come again.
        entry.sightings = entry.sightings.saturating_add(1);
        if entry.sightings == 1 {
            cache.in_vain -= u32::from(!cache.has_overflowed);
            return;
        }

        // An attempt may fail because of the data of one record.
        if entry.template.is_none() && entry.sightings.is_power_of_two() {
            entry.template =
                Template::learn(self, record, &entered.leaves, &mut scratch.found.called).map(Box::new);
            cache.in_vain = if entry.template.is_some() { 0 } else { cache.in_vain };
        }

        let is_read_at_once = |template: &Template| {
            matches!(record.syntax, Syntax::JsonLine | Syntax::Columns)
                || template.plain.is_some()
                || template.model.is_left_out()
        };
        if entry.template.as_deref().is_some_and(is_read_at_once)
            && cache.templates.add_layout(record, &entered)
        {
            cache.syntax = record.syntax;
            cache.in_vain = 0;
        }
    }
}

impl Cache {
    fn new(draft: &Draft<'_>) -> Self {
        Self {
            templates: Templates::new(Purpose::Mapping { is_table: draft.source.format == Format::Table }),
            rules: draft.line_rules(),
            key: Key::default(),
            syntax: Syntax::Other,
            records: 0,
            in_vain: 0,
            has_overflowed: false,
        }
    }
}

impl Instance<'_> {
    /// What a [`Row`] takes for the position of the cell at a place.
    fn position(&self, cell: Option<usize>) -> usize {
        let Some(cells) = self.cells else { return cell.unwrap_or(usize::MAX) };
        let mut present = cells.iter().filter(|cell| !matches!(cell.value, Token::Absent));
        cell.and_then(|place| present.nth(place)).map_or(0, |cell| cell.at)
    }
}
