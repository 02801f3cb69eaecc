//! What a line is (header, operation, call, answer, crash, annotation, log), and the history that it becomes part of.

mod account;
mod again;
mod backwards;
mod beside;
mod cache;
mod details;
mod dropped;
mod event;
mod finish;
mod impossible;
mod items;
mod names;
mod order;
mod plain;
mod records;
mod repeats;
mod template;
mod time;
mod versions;

pub(super) use cache::TakenEvent;
pub(super) use event::no_event;
pub(super) use time::typed;

use super::custom;
use super::ids::Ids;
use super::operation::{Phase, outcome, parts};
use super::row::{Field, Found, Row};
use crate::absent::AbsentCount;
use crate::clock::Unit;
use crate::error::{Cause, FormatError};
use crate::event::Form;
use crate::format::{Format, NilRead};
use crate::header::Header;
use crate::json::object::members;
use crate::ledger::Ledger;
use crate::mapping::{Hint, REQUEST, Warning};
use crate::notes::Notes;
use crate::order::Clock;
use crate::order::events::{Backwards, SortedBy};
use crate::record::RawRecord;
use crate::recording::{Mode, Source};
use crate::usage::{Converted, Resolutions, Retries, Usage};
use cache::Cache;
use dropped::Dropped;
use names::Names;
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use tribunal_history::advice::{Notice, at_line, say};
use tribunal_history::history::orders::Doubt;
use tribunal_history::history::{
    Function, HistoryBuilder, HistoryError, Micro, OpId, Operation, Outcome, Value,
};
use tribunal_history::spec::named::Definition;

/// Buffers that lines share, and what the reader has learned from them.
#[derive(Default, Debug)]
pub(super) struct Scratch {
    cache: Option<Box<Cache>>,
    /// The members of the line that an operation does not store.
    pub(super) found: Found,
    micros: Vec<Micro>,
    values: Vec<Option<Value>>,
    form: Form,
    /// The values of a record that are no scalars, one on each line.
    json: String,
}

/// The part of a header that the pieces of a history need.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct LineRules {
    spec: Option<String>,
    versions: bool,
}

impl Scratch {
    pub(super) fn new(source: &Source<'_>) -> Self {
        let mut scratch = Self::default();
        scratch.found.called.infer = source.infers_early().then_some(crate::words::clock);
        scratch
    }
}

/// How a history is written: its lines are operations, or calls and answers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Style {
    Operations,
    Events,
}

/// A history being read.
#[derive(Debug)]
pub(super) struct Draft<'s> {
    pub(super) source: Source<'s>,
    name: String,
    builder: HistoryBuilder,
    header: Option<Header>,
    style: Option<Style>,
    /// Calls, answers and crashes so far: the time of the next in a history of events.
    position: i64,
    /// The unit of its times.
    unit: Unit,
    /// Set if events are checked as they come. Their position is then their time, and this clock checks that this is right.
    followed: Option<Clock>,
    /// In a followed history: its absent results, and whether it has had a time that cannot be read by itself.
    absent: AbsentCount,
    has_odd_time: bool,
    /// The events, if the first of them is an answer, and whether they have been sorted since.
    backwards: Option<Backwards<backwards::Held>>,
    /// All lines, if their words are interpreted together.
    records: Option<Box<Usage>>,
    /// Makes the records, if the mapping is applied to each line by itself.
    alone: Option<Box<Usage>>,
    /// Which records it has dropped, and which of its places they have had, one bit each.
    dropped: Dropped,
    found_places: u64,
    /// Some record has had the list that `each` names.
    has_items: bool,
    notes_on_mapping: BTreeSet<String>,
    /// The names that consist of several pieces of data, by these pieces.
    names: Names,
    /// The templates in the cache are known to follow the header of this history.
    has_checked_cache: bool,
    /// The units of the start and the duration in a line that is read by itself.
    interval_units: Option<(Option<i64>, i64)>,
    resolutions: Resolutions,
    is_sorted: bool,
    /// How its records were put in order before they came here.
    sorted_by: Option<SortedBy>,
    /// Only all its records together can show their order.
    is_order_open: bool,
    /// A field has another name than the standard one.
    has_own_names: bool,
    /// The nanoseconds in the unit that the first operation has in the name of its time.
    time_unit: Option<i64>,
    /// How the times were written, if they have become integers before they came here.
    converted: Option<Converted>,
    /// A rule has said that the results of some reads mean nothing.
    ignores_results: bool,
    /// The first line on which a successful put-if-absent does not say whether it wrote.
    unanswered_insert: Option<u64>,
    /// How many reads of null were made of other operations.
    implied_nulls: usize,
    /// How many updates of each function say yes, where the history does not store that.
    confirmed: FxHashMap<Function, usize>,
    /// What appends left in their keys, by their results.
    appended: Vec<(OpId, Value)>,
    /// Answers to an acquire that say more than that it was taken.
    fences: u64,
    pending: versions::Pending,
    ids: Ids,
    retries: Retries,
    /// Its processes were made up.
    lacks_clients: bool,
    begun: bool,
    error: Option<FormatError>,
    notes: Notes,
    warnings: Vec<Warning>,
    ledger: Ledger,
    /// The operation of the last line, if it was a call or an answer, and whether it was an answer.
    last: Option<(OpId, bool)>,
}

impl<'s> Draft<'s> {
    /// A history of that name, without a line.
    pub(super) fn new(source: Source<'s>, name: &str) -> Self {
        Self::within(source, name, HistoryBuilder::new())
    }

    /// Like `new`, but reuses the memory of an empty builder.
    pub(super) fn within(source: Source<'s>, name: &str, mut builder: HistoryBuilder) -> Self {
        builder.set_name(name);
        let is_together = matches!(source.mode, Mode::Together);
        let usage = || Box::new(Usage::new(source.options));
        Self {
            source,
            name: name.into(),
            builder,
            header: None,
            style: None,
            position: 0,
            unit: Unit::default(),
            followed: None,
            absent: AbsentCount::default(),
            has_odd_time: false,
            backwards: None,
            records: is_together.then(usage),
            alone: (!is_together && source.options.rewrites()).then(usage),
            dropped: Dropped::default(),
            found_places: 0,
            has_items: false,
            notes_on_mapping: BTreeSet::new(),
            names: Names::default(),
            has_checked_cache: false,
            interval_units: source
                .options
                .mapping
                .units_of_interval()
                .filter(|_| matches!(source.mode, Mode::First(_))),
            resolutions: Resolutions::default(),
            is_sorted: false,
            sorted_by: None,
            is_order_open: false,
            has_own_names: source.format == Format::Porcupine,
            time_unit: None,
            converted: None,
            implied_nulls: 0,
            confirmed: FxHashMap::default(),
            ignores_results: false,
            unanswered_insert: None,
            appended: Vec::new(),
            fences: 0,
            pending: versions::Pending::default(),
            ids: Ids::default(),
            retries: Retries::default(),
            lacks_clients: false,
            begun: !name.is_empty(),
            error: None,
            notes: Notes::default(),
            warnings: Vec::new(),
            ledger: Ledger::default(),
            last: None,
        }
    }

    /// Like `new`, for the events of Jepsen's formats, whose scanners hold back what needs a mapping or another order.
    pub(super) fn of_events(source: Source<'s>) -> Self {
        Self {
            style: Some(Style::Events),
            records: None,
            alone: None,
            is_sorted: true,
            ..Self::new(source, "")
        }
    }

    /// Like `new`, for a history that is checked while it is recorded.
    pub(super) fn followed(source: Source<'s>, name: &str) -> Self {
        let mut clock = Clock::default();
        if source.options.order.is_some() {
            clock.switch_off();
        }
        Self { followed: Some(clock), ..Self::new(source, name) }
    }

    /// Whether the times of later events may contradict the order in which they come.
    pub(super) fn is_timed(&self) -> bool {
        self.followed.as_ref().is_some_and(Clock::is_on)
    }

    /// The line whose time contradicts the order in which events came.
    pub(super) fn disorder(&self) -> Option<u64> {
        self.followed.as_ref()?.contradicts(self.stated_unit(&self.source.options.mapping))
    }

    /// How much the times of a followed history put the order of its lines in question.
    pub(super) fn doubt_about_order(&self, is_of_jepsen: bool) -> Option<Doubt> {
        self.followed.as_ref()?.doubt(self.stated_unit(&self.source.options.mapping), is_of_jepsen)
    }

    /// The history so far.
    #[inline]
    pub(super) fn builder(&mut self) -> &mut HistoryBuilder {
        &mut self.builder
    }

    /// The fields that were left over so far.
    pub(super) fn ledger(&mut self) -> &mut Ledger {
        &mut self.ledger
    }

    /// Adds a remark for the reader of the verdict.
    pub(super) fn note(&mut self, note: impl Into<Notice>) {
        self.notes.push(note);
    }

    /// Takes the notes for the reader of the verdict.
    pub(super) fn take_notes(&mut self) -> Notes {
        self.notes
            .extend(std::mem::take(&mut self.ledger).warnings().iter().map(|warning| warning.note(|_| true)));
        std::mem::take(&mut self.notes)
    }

    /// What the header said, and the history so far.
    pub(super) fn header_mut(&mut self) -> (Option<&Header>, &mut HistoryBuilder) {
        (self.header.as_ref(), &mut self.builder)
    }

    /// The operation of the last line, if that was a call or an answer, and whether it was an answer. If the line was rejected,
    /// its error.
    pub(super) fn last(&mut self) -> Result<Option<(OpId, bool)>, FormatError> {
        match self.error.take() {
            Some(error) => Err(error),
            None => Ok(self.last.take()),
        }
    }

    /// True once it has a name or a line.
    pub(super) fn is_begun(&self) -> bool {
        self.begun
    }

    /// True once a line was rejected.
    #[inline]
    pub(super) fn is_wrong(&self) -> bool {
        self.error.is_some()
    }

    /// The error of the line that was rejected, if one was.
    pub(super) fn error_mut(&mut self) -> Option<&mut FormatError> {
        self.error.as_mut()
    }

    /// Rejects the history. Only the first error is kept.
    #[cold]
    pub(super) fn reject(&mut self, error: FormatError) {
        self.begun = true;
        if self.error.is_none() {
            self.error = Some(error);
            // The checker of a followed history may still have to check the lines before this one.
            if self.followed.is_none() {
                self.builder = HistoryBuilder::new();
            }
        }
    }

    /// Changes the position of the error.
    #[cold]
    pub(super) fn relocate(&mut self, change: impl FnOnce(&mut FormatError)) {
        if let Some(error) = &mut self.error {
            change(error);
        }
    }

    /// Processes one more line of JSON.
    #[inline]
    pub(super) fn take_line(&mut self, row: &Row<'_>, scratch: &mut Scratch) {
        if self.error.is_some() {
            return;
        }
        self.begun = true;
        if !self.makes_record(row.has(Field::Tribunal)) {
            self.take_standard(row, scratch);
        } else {
            let cells = match members(row.text) {
                Ok(cells) => cells,
                Err(fault) => return self.reject(fault.error(self.source.name, row.line, 0, row.text)),
            };
            let record = row.record(&cells);
            if self.takes_items() {
                return self.take_items(&record, scratch);
            }
            self.take_as_record(&record, scratch);
        }
        if !row.has(Field::Tribunal) {
            self.learn_line(row, scratch);
        }
    }

    /// Processes one more record of another syntax.
    #[inline]
    pub(super) fn take(&mut self, record: &RawRecord<'_>, scratch: &mut Scratch) {
        if self.takes_items() { self.take_items(record, scratch) } else { self.take_one(record, scratch) }
    }

    /// Processes a record that is no list of others.
    #[inline]
    fn take_one(&mut self, record: &RawRecord<'_>, scratch: &mut Scratch) {
        if self.error.is_some() || self.take_known(record, scratch).is_some() {
            return;
        }

        self.begun = true;
        let is_header = record.cells.iter().any(|cell| cell.name == Field::Tribunal.name());
        if self.makes_record(is_header) {
            self.take_as_record(record, scratch);
        } else {
            let row = Row::of(self.source.name, record, &mut scratch.found);
            self.take_standard(&row, scratch);
        }
        if !is_header {
            self.learn_record(record, scratch);
        }
    }

    /// Processes a line whose members need no mapping.
    #[inline]
    pub(super) fn take_standard(&mut self, row: &Row<'_>, scratch: &mut Scratch) {
        let taken = if row.has(Field::Type) {
            self.event(row, scratch)
        } else if row.has(Field::F) {
            self.operation(row, scratch)
        } else {
            self.other(row, &scratch.found)
        };
        if let Err(error) = taken {
            self.reject(error);
        }
    }

    #[inline]
    fn operation(&mut self, row: &Row<'_>, scratch: &mut Scratch) -> Result<(), FormatError> {
        if self.followed.is_some() {
            return Err(no_event(row));
        }
        self.style(row, Style::Operations)?;
        let spec = spec(&self.source, self.header.as_ref());
        let Scratch { micros, form, .. } = scratch;
        let parts = parts(row, Phase::Whole, self.source.options, spec, &mut self.builder, micros, form)?;
        if self.nil_read() == Some(NilRead::Any) && parts.spelled.function != Function::Cas {
            let nil_reads = scratch
                .micros
                .iter_mut()
                .filter(|micro| micro.function == Function::Read && micro.value == Value::NULL);
            nil_reads.for_each(|micro| micro.value = Value::ABSENT);
        }
        let (start, end) = self.interval(row)?;
        let mut outcome = outcome(row)?;
        // Only its answer would have said whether it wrote.
        let may_have_written =
            parts.spelled.delete && parts.spelled.function == Function::Cas && parts.answer.is_none();
        if may_have_written && outcome == Outcome::Ok {
            outcome = Outcome::Info;
            self.unanswered_insert.get_or_insert(row.line);
        }
        let operation = Operation {
            process: parts.process,
            function: parts.spelled.function,
            micros: parts.spelled.own(&scratch.micros),
            outcome,
            answer: parts.answer,
            shared: parts.spelled.shared,
            start,
            end: end.filter(|_| !may_have_written),
            line: row.line,
        };
        let op = self.builder.push(&operation).map_err(|error| refused(row, error))?;
        parts.spelled.record(op, &scratch.micros, &mut self.builder);
        self.note_impossible(row, op, &scratch.found);
        // Each of several files may count its operations from the start.
        if row.has(Field::Id)
            && !self.source.options.is_joined
            && let Some(earlier) = self.ids.note(row.get(Field::Id), row.line)
        {
            let expected = say("an id of its own").aside(at_line(earlier) + " has it");
            let retry = Hint::field(
                "it is a retry that the store applies once",
                REQUEST,
                row.name(Field::Id, &scratch.found),
            );
            return Err(row
                .wrong(Field::Id, expected)
                .help("an operation is recorded once, on one line")
                .hints([retry])
                .cause(Cause::RepeatedId));
        }
        self.details(row, op, scratch)
    }

    /// Whether the next whole operation may take the fast path. The first one never does.
    #[inline]
    pub(super) fn takes_operations(&self) -> bool {
        self.style == Some(Style::Operations)
    }

    /// The same for an event. If they are checked as they come, or the newest comes first, more must be done for each.
    #[inline]
    pub(super) fn takes_events(&self) -> bool {
        self.has_events() && self.followed.is_none() && self.backwards.is_none()
    }

    pub(super) fn note_own_names(&mut self, has_own_names: bool) {
        self.has_own_names |= has_own_names;
    }

    /// Whether its lines are calls and answers.
    #[inline]
    pub(super) fn has_events(&self) -> bool {
        self.style == Some(Style::Events)
    }

    /// The time of the next call or answer, which is its position.
    #[inline]
    pub(super) fn position(&self) -> i64 {
        self.position
    }

    /// Gives a call or an answer its position, and records its time and index.
    #[inline]
    pub(super) fn mark_plain(&mut self, time: Option<i64>, index: Option<i64>) {
        self.position += 1;
        self.builder.mark_event(time, index);
    }

    /// The meaning of a read that returned null.
    pub(super) fn nil_read(&self) -> Option<NilRead> {
        self.source.options.nil_read
    }

    /// Whether it is made of several files.
    pub(super) fn is_joined(&self) -> bool {
        self.source.options.is_joined
    }

    /// The ids of its operations.
    pub(super) fn ids(&mut self) -> &mut Ids {
        &mut self.ids
    }

    /// The data type that the options or its header name.
    pub(super) fn spec(&self) -> Option<&str> {
        spec(&self.source, self.header.as_ref())
    }

    /// Whether its calls are identified by name.
    #[inline]
    pub(super) fn is_custom(&self) -> bool {
        custom::is_custom(self.source.options, spec(&self.source, self.header.as_ref()))
    }

    /// The data type that its header names.
    pub(super) fn declared(&self) -> Option<&str> {
        self.header.as_ref()?.spec.as_deref()
    }

    /// What its header says about the meaning of a line.
    pub(super) fn line_rules(&self) -> LineRules {
        let versions = self.header.as_ref().is_some_and(|header| header.versions);
        LineRules { spec: self.declared().map(Into::into), versions }
    }

    /// The same draft as a piece of a history with these rules.
    pub(super) fn with_rules(self, LineRules { spec, versions }: LineRules) -> Self {
        let has_rules = spec.is_some() || versions;
        Self { header: Some(Header { spec, versions, ..Header::default() }).filter(|_| has_rules), ..self }
    }

    /// Its data type, if its calls are identified by name and are declared.
    pub(super) fn definition(&self) -> Option<&'static Definition> {
        self.source.options.definition(spec(&self.source, self.header.as_ref()))
    }

    /// Header, crash, annotation or log.
    fn other(&mut self, row: &Row<'_>, found: &Found) -> Result<(), FormatError> {
        if row.has(Field::Event) {
            self.beside(row, found)
        } else if row.has(Field::Log) {
            self.log(row)
        } else if row.has(Field::Tribunal) {
            self.has_checked_cache = false;
            self.header(row, found)
        } else {
            let expected = "an operation (\"process\", \"f\"), a header (\"tribunal\"), an event or a log";
            Err(row.missing(Field::F, expected))
        }
    }

    /// Makes sure that a history has operation lines or event lines, not both.
    #[inline]
    fn style(&mut self, row: &Row<'_>, style: Style) -> Result<(), FormatError> {
        if self.style.is_none() && style == Style::Events {
            // From here on, positions are times.
            self.builder.put_events_first();
        }
        if *self.style.get_or_insert(style) == style {
            return Ok(());
        }
        Err(match style {
            Style::Operations => {
                row.wrong(Field::F, "an invocation or a response (\"type\"), as on the lines before")
            }
            Style::Events => row.wrong(Field::Type, "an operation on one line, as on the lines before"),
        }
        .help("a history has operation lines or event lines, never both"))
    }
}

/// The data type that the options, or the header, name.
#[inline]
fn spec<'a>(source: &Source<'a>, header: Option<&'a Header>) -> Option<&'a str> {
    source.options.spec.as_deref().or_else(|| header?.spec.as_deref())
}

#[cold]
fn refused(row: &Row<'_>, error: HistoryError) -> FormatError {
    FormatError::history(row.file, row.line, error)
}
