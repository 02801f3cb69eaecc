//! The end of a history, and histories that are put together from parts.

use super::again::Original;
use super::{Draft, Style, versions};
use crate::absent::AbsentCount;
use crate::assumption::{ALL_LINES, Replay};
use crate::error::{ErrorKind, FormatError};
use crate::format::NilRead;
use crate::input::Line;
use crate::language::{combined_clients, hints, inserts};
use crate::mapping::{Mapping, Warning};
use crate::recording::{Mode, OrderNeeds, Parsed};
use tribunal_history::advice::{Message, Setting};

use crate::{absent, numerals, order, usage};
use std::sync::atomic::Ordering;
use tribunal_history::history::{Clock, Function, History, HistoryBuilder, OpId, Outcome, Value};
use tribunal_history::spec::SpecKind;

impl Draft<'_> {
    /// The history, or its first error.
    pub(in crate::history::native) fn finish(self) -> Parsed {
        let source = self.source;
        let promises_versions = self.promises_versions();
        let original = Original::of(&self);
        let mut recording = self.into_recording();

        // Hints and examples are read from a few records, which need not have a version, so this is asked only here.
        if promises_versions {
            recording.history = (recording.history)
                .and_then(|history| versions::confirm_recorded(&history, &source).map(|()| history));
        }
        if let Err(error) = &mut recording.history {
            hints::offer_overlap(error, source.options);
            if let Some(original) = original {
                original.advise(error);
                combined_clients::offer(error, &source.options.mapping, &|entries| {
                    original.read(&ALL_LINES, entries)
                });
            }
        } else if let Some(original) = original {
            recording.history = recording.history.map(|history| original.question_lines(history));
            original.attach(&recording);
        }
        recording
    }

    pub(super) fn into_recording(mut self) -> Parsed {
        let is_interpreted = self.records.is_some();
        let has_header = self.header.is_some();
        let (begins_with, mapping) = self.interpret();
        let begins_late = !begins_with.is_empty();
        let mapping = mapping.as_ref().unwrap_or(&self.source.options.mapping);
        let is_named = is_interpreted && self.definition().is_some();
        self.release();
        self.ask_for_sorted_records();
        self.note_mapping();
        self.note_idle_options();
        self.question_inserts(mapping, is_interpreted);
        if let Some(met_events) = &self.source.options.met_events {
            met_events.store(self.has_events(), Ordering::Relaxed);
        }
        if let Err(error) =
            self.ledger.close(&self.source, self.header.is_some()).and_then(|()| self.has_room())
        {
            self.reject(error);
        }
        let history = match self.error.take() {
            Some(error) if self.header.as_ref().is_some_and(|header| header.is_of_rust_test) => Err(error.help(
                "a Rust test saved this: `tribunal show FILE` draws it, and TRIBUNAL_REPLAY=FILE makes the test check it again",
            )),
            Some(error) => Err(error),
            None => {
                self.begin_with(begins_with);
                if let Some(header) = &self.header {
                    header.apply(&mut self.builder);
                }
                self.rank_versions_and_fences().and_then(|()| self.build(mapping))
            }
        };
        if matches!(self.source.mode, Mode::First(_))
            && history.as_ref().is_ok_and(|history| self.needs_all_records(history, mapping))
        {
            self.source.ask_for_all_records();
        }
        // The kind keeps this error from being replaced by that of the first reading, which knew no such function.
        let history = history.map_err(|error| if is_named { error.of_call() } else { error });
        self.notes.extend(order::fences(self.fences));

        // An excerpt removes results, which must not count as absent from the recording.
        let history = history.map(|history| {
            let history = self.with_absent_results(history, mapping);
            let (history, of_numerals) = numerals::settle(history, self.source.options, has_header);
            self.ledger.assumptions.extend(of_numerals);
            if self.is_excerpt(&history, begins_late) { history.as_excerpt() } else { history }
        });

        // Whoever writes a header or a Jepsen test knows what the standard words mean.
        self.ledger.may_misuse_words = !(has_header || self.source.is_jepsen() && self.has_events());
        self.ledger.lacks_header = !has_header;
        self.ledger.implied_nulls = self.implied_nulls;
        self.ledger.has_standard_names = self.has_standard_names(mapping);
        self.ledger.writes_say_ok =
            [Function::Write, Function::Put].iter().any(|write| self.confirmed.contains_key(write));

        let parsed = Parsed {
            notes: self.notes,
            warnings: self.warnings,
            needs: self.is_order_open.then_some(OrderNeeds::Records),
            ..self.source.recording(&self.name, history)
        };
        self.ledger.conclude(parsed, &self.source, mapping)
    }

    /// A history has no end for an operation of unknown outcome, so only the records can say more about it.
    fn question_inserts(&mut self, mapping: &Mapping, has_records: bool) {
        let Some(line) = self.unanswered_insert else { return };
        self.source.ask_for_all_records();

        let assumption = inserts::assumption(line, mapping);
        if has_records {
            self.ledger.assumptions.push(assumption);
        } else {
            self.warnings.push(inserts::warning(&assumption));
        }
    }

    /// Whether the names, the flags or the words of its records may mean more than each line has shown.
    fn needs_all_records(&self, history: &History, mapping: &Mapping) -> bool {
        let has_header = self.header.is_some();
        self.may_mix_units(history, mapping)
            || usage::returns_words(history, has_header)
            || !has_header && usage::omits_flags(history, &self.confirmed)
    }

    /// Puts the events in order, and makes the history.
    fn build(&mut self, mapping: &Mapping) -> Result<History, FormatError> {
        let mut builder = std::mem::take(&mut self.builder);
        let mut clock = self.converted.map_or(self.unit.clock(), |converted| converted.clock);
        let mut unit = self.stated_unit(mapping);
        // As with every field of the header, a mapping has the last word.
        if let Some(ticks) =
            self.header.as_ref().and_then(|header| header.ticks).filter(|_| mapping.units.start.is_none())
        {
            if clock != Clock::Integers || unit.is_some_and(|unit| ticks != (clock, unit)) {
                let expected =
                    "integer times without another unit, because the header has `ticks_per_second`";
                return Err(FormatError::new(self.source.name, 0, 0, "other times", expected));
            }
            clock = ticks.0;
            unit = Some(ticks.1);
        }
        builder.set_clock(clock);
        builder.set_time_unit(unit);
        let widened_by = self.resolutions.widen(&mut builder, mapping.overlap);
        builder.set_widened_by(widened_by.or_else(|| self.converted?.widened_by));

        if let Some((note, assumption)) = order::drains(&mut builder, self.source.options) {
            self.notes.push(note);
            self.ledger.assumptions.push(assumption);
        }
        if self.retries.overlap {
            builder.allow_overlap();
        }

        let mut history = if self.has_events() {
            self.build_events(builder)?
        } else {
            self.complete(builder).inspect(|history| self.review_operations(history))?
        };
        if !self.retries.lines.is_empty() {
            history = history.with_retries(std::mem::take(&mut self.retries.lines));
        }
        Ok(if self.lacks_clients { history.without_clients() } else { history })
    }

    /// Makes the history of operations that have their final instants.
    pub(super) fn complete(&self, mut builder: HistoryBuilder) -> Result<History, FormatError> {
        for &(append, state) in &self.appended {
            builder
                .push_read_beside(append, state)
                .map_err(|error| FormatError::history(self.source.name, 0, error))?;
        }
        self.source.finish(builder)
    }

    /// `begins_late` means that its first values are from before its first line.
    fn is_excerpt(&self, history: &History, begins_late: bool) -> bool {
        self.header.as_ref().is_some_and(|header| header.is_excerpt)
            || begins_late && history.ops().all(|op| history.function(op) == Function::Read)
    }

    /// Gives [absent results](crate::absent) the meaning that the mapping names, or notes that they have two.
    fn with_absent_results(&mut self, history: History, mapping: &Mapping) -> History {
        if mapping.absent_is_none == Some(true) {
            return absent::as_nothing(history, &self.source.options.initial);
        }
        if !self.settles_absent_results(mapping) {
            let assumption =
                absent::assumption(&history, self.has_standard_names(mapping), self.implied_nulls);
            self.ledger.assumptions.extend(assumption);
        }
        history
    }

    /// The absent results of a followed history, if they have two meanings.
    pub(in crate::history::native) fn absent_count(&self) -> Option<AbsentCount> {
        let mapping = &self.source.options.mapping;
        let is_open = self.absent.nulls <= self.implied_nulls && !self.settles_absent_results(mapping);
        (is_open && self.absent.reads > 0)
            .then(|| AbsentCount { has_standard_names: self.has_standard_names(mapping), ..self.absent })
    }

    fn settles_absent_results(&self, mapping: &Mapping) -> bool {
        mapping.absent_is_none.is_some()
            || self.header.as_ref().is_some_and(|header| header.is_recorded)
            || self.source.options.nil_read == Some(NilRead::Any)
            || self.ignores_results
    }

    fn has_standard_names(&self, mapping: &Mapping) -> bool {
        !self.has_own_names && mapping.fields.is_empty()
    }

    /// Names the options that were given, and that mean nothing for this history.
    fn note_idle_options(&mut self) {
        let options = self.source.options;
        if options.nil_read == Some(NilRead::Any) && self.is_custom() {
            let text = Message::new(Setting::NIL_READ_ANY + " does not apply to this data type");
            self.warnings.push(Warning::remark(text.help("leave out the results that were not recorded")));
        }
    }

    /// A queue without room that accepts a value hands it from one operation to another, which no data type does.
    fn has_room(&self) -> Result<(), FormatError> {
        let capacity = self.header.as_ref().and_then(|header| header.initial?.as_small_int());
        let is_bounded =
            [SpecKind::BoundedQueue, SpecKind::Deque].iter().any(|kind| self.declared() == Some(kind.name()));
        let builder = &self.builder;
        let is_accepted = |op: OpId| {
            let has_argument = || builder.micro(op, 2).value != Value::NULL && !builder.is_shared(op);
            (builder.function(op) == Function::Enqueue
                || builder.function(op) == Function::Call && has_argument())
                && builder.outcome(op) == Outcome::Ok
                && builder.answer(op) != Some(false)
        };
        if !is_bounded || capacity != Some(0) || !(0..builder.len()).map(OpId::from_index).any(is_accepted) {
            return Ok(());
        }
        let error = FormatError::new(
            self.source.name,
            0,
            0,
            "a queue of capacity 0 that accepts values",
            "a capacity of 1 or more",
        );
        Err(error.kind(ErrorKind::Call).help("an unbuffered channel hands values over, which no data type checks; without \"capacity\", their order is checked"))
    }

    /// Appends operations that were read elsewhere, as if their lines had been read here after that many other lines. Returns
    /// their memory for reuse. Returns `None` and appends nothing if one of those lines would have to be rejected.
    pub(in crate::history::native) fn absorb(
        &mut self,
        mut piece: Self,
        lines: u64,
    ) -> Option<HistoryBuilder> {
        if self.error.is_some() {
            return Some(HistoryBuilder::new());
        }
        let fits = piece.style.is_none_or(|style| self.style.is_none_or(|ours| ours == style));
        // The type decides what a line means, so a piece counts only if it was read as the same type.
        let fits = fits && self.line_rules() == piece.line_rules() && piece.records.is_none();
        if !fits
            || piece.dropped.has_events
            || !self.ids.is_disjoint(&piece.ids)
            || !self.same_unit(&mut piece)
        {
            return None;
        }
        let operations = self.builder.len();
        if !self.builder.take_over(&mut piece.builder, lines) {
            return None;
        }
        self.ids.absorb(piece.ids, lines);
        self.pending.absorb(piece.pending, operations, lines);
        self.ledger.absorb(&self.source, piece.ledger, lines, operations);
        self.style = self.style.or(piece.style);
        self.begun |= piece.begun;
        self.dropped.count += piece.dropped.count;
        self.has_items |= piece.has_items;
        self.notes_on_mapping.append(&mut piece.notes_on_mapping);
        self.found_places |= piece.found_places;
        self.has_own_names |= piece.has_own_names;
        self.ignores_results |= piece.ignores_results;
        self.unanswered_insert = self.unanswered_insert.or(piece.unanswered_insert.map(|line| line + lines));
        self.implied_nulls += piece.implied_nulls;
        for (function, count) in piece.confirmed {
            *self.confirmed.entry(function).or_default() += count;
        }
        Some(piece.builder)
    }

    /// Ignores the torn last line of a history of calls and answers. Returns false if the history has another style. A call whose
    /// answer is torn has an unknown outcome, and a torn call has had no visible effect yet. But a torn operation line may have
    /// had effects that others saw. `has_events` means that the caller knows that the history has events.
    pub(in crate::history::native) fn set_aside(&mut self, line: &Line<'_>) -> bool {
        let has_events = self.style == Some(Style::Events)
            || self.records.as_ref().is_some_and(|records| records.has_events());
        if !has_events || self.error.is_some() {
            return false;
        }
        self.notes.push(format!(
            "line {}, the last, is torn: its writer was cut off; it was set aside",
            line.number
        ));
        true
    }
}
