//! Lines that become records, because a mapping is applied to them or their words are interpreted together: see
//! [`usage`](crate::usage).

use super::super::row::{Cell, Row};
use super::{Draft, Scratch};
use crate::error::FormatError;
use crate::header::Header;
use crate::json::Token;
use crate::json::object::members;
use crate::mapping::Mapping;
use crate::recording::{Mode, Source};
use crate::usage::{self, Interpretation, Record, Usage};
use std::fmt::Write;
use tribunal_history::history::{Datum, History, OpId};

impl Draft<'_> {
    /// Whether the next line becomes a record. A header before all others does not.
    #[inline]
    pub(in crate::history::native) fn makes_record(&self, is_header: bool) -> bool {
        self.records.as_ref().or(self.alone.as_ref()).is_some_and(|usage| !is_header || !usage.is_empty())
    }

    /// The records that are held back, unless a line was rejected.
    #[inline]
    pub(in crate::history::native) fn held(&mut self) -> Option<&mut Usage> {
        self.records.as_deref_mut().filter(|_| self.error.is_none())
    }

    /// Makes a record of a line of JSON.
    pub(super) fn tell(&mut self, row: &Row<'_>, scratch: &mut Scratch) {
        match members(row.text) {
            Ok(cells) => self.tell_cells((row.line, row.offset), row.text, &cells, scratch),
            Err(fault) => self.reject(fault.error(self.source.name, row.line, 0, row.text)),
        }
    }

    /// Makes a record of a row. It is held back until the last one is read, or else processed at once.
    pub(in crate::history::native) fn tell_cells(
        &mut self,
        (line, offset): (u64, u64),
        text: &str,
        cells: &[Cell<'_>],
        scratch: &mut Scratch,
    ) {
        self.begun = true;
        if self.hold_repeat((line, offset), text, cells).is_some() {
            return;
        }

        let Some(usage) = self.records.as_mut().or(self.alone.as_mut()) else { return };
        match (usage.record(line, offset, text, cells, &self.source.options.mapping), &mut self.records) {
            (Err(fault), _) => self.reject(fault.error(self.source.name, line, 0, text)),
            (Ok(record), Some(records)) => records.add_example(record, cells, &self.source.options.mapping),
            (Ok(mut record), None) => match usage::map_alone(
                &mut record,
                &self.source,
                super::spec(&self.source, self.header.as_ref()),
            ) {
                Ok(()) if record.is_dropped() => {}
                Ok(()) => self.take_mapped(&mut record, scratch),
                Err(error) => self.reject(error),
            },
        }
    }

    /// Processes a record that the mapping explains by itself, and lets the fast path learn from it.
    fn take_mapped(&mut self, record: &mut Record, scratch: &mut Scratch) {
        if let Err(error) = self.convert_times(record) {
            return self.reject(error);
        }

        let (options, warnings) = (self.source.options, self.ledger.count());
        self.take_record(record, scratch, &mut String::new());

        let is_simple = options.keyed != Some(true) && options.mapping.quoted_numbers != Some(true);
        let is_simple = is_simple && !options.mapping.moves_fields() && self.converted.is_none();
        let is_simple = is_simple && !options.mapping.combines_fields();
        if is_simple && self.error.is_none() && self.followed.is_none() {
            scratch.mapped.learn(record, &options.mapping, self.ledger.count() != warnings);
        }
    }

    /// Whether a mapping is applied to each line by itself.
    #[inline]
    pub(in crate::history::native) fn is_mapped(&self) -> bool {
        self.alone.is_some()
    }

    /// Takes over the records that the scanner of another format has made.
    pub(in crate::history::native) fn adopt(&mut self, records: Box<Usage>) {
        (self.records, self.alone) = (Some(records), None);
    }

    /// Processes the held records in their standard form. Returns the initial values of keys, if they can be inferred, and the whole mapping.
    pub(super) fn interpret(&mut self) -> (Vec<(Datum, Datum)>, Option<Mapping>) {
        let Some(records) = self.records.take().filter(|_| self.error.is_none()) else {
            return (Vec::new(), None);
        };
        let in_header = self
            .header
            .iter()
            .flat_map(|header| header.initial_of.iter().map(|key| key.1).chain(header.initial));
        let initial = in_header
            .filter_map(|value| self.builder.values().get(value))
            .chain(self.source.options.initial.iter().cloned());
        let initial: Vec<Datum> = initial.collect();

        let interpretation = self
            .interpret_sample(&records, initial.clone())
            .or_else(|| self.interpret_all(*records, initial));
        interpretation.map_or((Vec::new(), None), |interpretation| {
            (interpretation.initial_of, Some(interpretation.meanings.mapping().clone()))
        })
    }

    /// Processes the records by what a sample of them shows. Changes nothing and returns `None` if all are needed, as they are for
    /// the text and the hints of an error.
    fn interpret_sample(&mut self, records: &Usage, initial: Vec<Datum>) -> Option<Interpretation> {
        let read_alone = |rows: &[Record], spec: Option<&str>| self.read_alone(rows, spec);
        let (mut interpretation, sample) = records.interpret_sample(
            &self.source,
            (self.header.as_ref(), initial),
            &self.name,
            &read_alone,
        )?;
        if self.source.options.surveys_names() {
            return Some(interpretation);
        }

        // Only a header has been processed so far.
        let mut trial = Self {
            builder: self.builder.clone(),
            header: self.header.clone(),
            notes: self.notes.clone(),
            ledger: self.ledger.clone(),
            records: None,
            begun: true,
            ..Self::new(self.source, &self.name)
        };
        trial.take_findings(&mut interpretation);
        trial.take_sample(&interpretation.rows, &sample);

        *self = Some(trial).filter(|trial| !trial.is_wrong() && !trial.has_stamps_out_of_order())?;
        Some(interpretation)
    }

    fn interpret_all(&mut self, records: Usage, initial: Vec<Datum>) -> Option<Interpretation> {
        let interpretation =
            records.interpret(&self.source, (self.header.as_ref(), initial), &self.name, &|rows, spec| {
                self.read_alone(rows, spec)
            });
        let mut interpretation = interpretation.map_err(|error| self.reject(error)).ok()?;
        if self.source.options.surveys_names() {
            return Some(interpretation);
        }
        self.take_findings(&mut interpretation);

        let (mut scratch, mut json) = (Scratch::default(), String::new());
        let mut rows = std::mem::take(&mut interpretation.rows).into_iter();
        while let Some(row) = rows.next() {
            self.take_record(&row, &mut scratch, &mut json);
            if let Some(error) = self.error.take() {
                self.error = Some(usage::offer(error, &row, rows.as_slice()));
                break;
            }
        }
        self.error = self.error.take().map(|error| usage::nearer(error, interpretation.near.as_ref()));
        Some(interpretation)
    }

    /// The history of a few standard records, as a data type.
    fn read_alone(&self, rows: &[Record], spec: Option<&str>) -> Result<History, FormatError> {
        let source = Source { mode: Mode::Alone, ..self.source };
        let mut draft =
            Self { alone: None, is_sorted: true, ..Self::within(source, "", self.builder.clone()) };
        draft.header = self.header.clone().map(|header| Header { orders: Vec::new(), ..header });
        if let Some(spec) = spec {
            draft.header.get_or_insert_default().spec = Some(spec.into());
        }

        let (mut scratch, mut json) = (Scratch::default(), String::new());
        for row in rows {
            draft.take_record(row, &mut scratch, &mut json);
            draft.error.take().map_or(Ok(()), Err)?;
        }
        draft.into_recording().history
    }

    /// Takes over what inference has found out about the history as a whole.
    fn take_findings(&mut self, interpretation: &mut Interpretation) {
        self.notes.extend(interpretation.notes.drain(..));
        self.notes.extend(interpretation.advice.drain(..));
        self.converted = interpretation.converted;
        self.retries = std::mem::take(&mut interpretation.retries);
        self.lacks_clients = interpretation.lacks_clients;
        self.sorted_by = interpretation.sorted_by;
        interpretation.made_up_times.into_iter().for_each(|times| self.builder.set_made_up_times(times));
        self.warnings.append(&mut interpretation.warnings);
        self.ledger.assumptions = interpretation.meanings.assumptions().to_vec();
        self.ledger.has_statements = interpretation.has_statements;

        if let Some(kind) = interpretation.kind.take() {
            self.header.get_or_insert_default().spec = Some(kind);
        }
        for (key, value) in interpretation.installed.drain(..) {
            let value = self.builder.datum(&value);
            self.header.get_or_insert_default().initial_of.push((key.into(), value));
        }
    }

    /// `json` is a buffer for the values that are no scalars, one on each line.
    pub(in crate::history::native) fn take_record(
        &mut self,
        record: &Record,
        scratch: &mut Scratch,
        json: &mut String,
    ) {
        json.clear();
        for (_, _, value, _) in record.fields().filter(|field| scalar(field.2).is_none()) {
            _ = writeln!(json, "{value}");
        }
        let mut texts = json.split('\n');
        let cells = record.fields().map(|(member, name, value, at)| {
            let value = scalar(value).unwrap_or_else(|| usage::token(texts.next().unwrap_or_default()));
            (member, Cell { name, value, at })
        });
        let row = Row::of_record(self.source.name, record, cells, &mut scratch.found);
        scratch.found.recorded.extend(record.recorded());
        let operations = self.builder.len();
        self.take_standard(&row, scratch);

        if self.error.is_none() {
            let whole = (self.builder.len() > operations).then(|| OpId::from_index(operations));
            let op = whole.or(self.last.map(|last| last.0)).filter(|_| self.followed.is_none());
            if let Some(failure) = record.failure() {
                self.ledger.failure(failure.clone(), op);
            }
            if let Some(error) = record.error() {
                self.account_for_error(error.clone(), op, record.line);
                // A stream cannot try the other readings of an error.
                if let Some(name) = error.in_place_of_outcome().filter(|_| self.followed.is_some()) {
                    self.ledger.novelty.get_or_insert_with(|| (name.into(), record.line));
                    self.source.ask_for_all_records();
                }
            }
        }

        self.ledger.has_moved_results |= record.had_result;
        self.ignores_results |= record.is_ignored_read();
        self.implied_nulls += usize::from(record.is_implied_null());
        if let Some(state) = record.state_after().filter(|_| self.error.is_none()) {
            let op = self.last.map_or(OpId::from_index(self.builder.len() - 1), |last| last.0);
            self.appended.push((op, self.builder.datum(state)));
        }
    }

    /// Sets the initial values of the keys, unless the header does.
    pub(super) fn begin_with(&mut self, held: Vec<(Datum, Datum)>) {
        if self
            .header
            .as_ref()
            .is_some_and(|header| header.initial.is_some() || !header.initial_of.is_empty())
        {
            return;
        }
        usage::begin(&mut self.builder, held);
    }
}

pub(in crate::history::native) fn scalar(value: &Datum) -> Option<Token<'_>> {
    match value {
        Datum::Null => Some(Token::Null),
        Datum::Bool(bool) => Some(Token::Bool(*bool)),
        Datum::Int(int) => Some(Token::Int(*int)),
        Datum::Text(text) => Some(Token::Text(text)),
        _ => None,
    }
}
