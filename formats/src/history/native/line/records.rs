//! Lines that become records, because a mapping is applied to them or their words are interpreted together: see
//! [`usage`](crate::usage).

use super::super::row::{Cell, Field, Row};
use super::{Draft, Scratch};
use crate::assumption::Assumption;
use crate::error::FormatError;
use crate::header::Header;
use crate::json::Token;
use crate::mapping::Mapping;
use crate::record::RawRecord;
use crate::recording::{Mode, Source};
use crate::templates::forget_reuse;
use crate::usage::{self, Alone, Context, Findings, Interpretation, Record, Usage};
use std::fmt::Write;
use tribunal_history::history::{Datum, History, OpId};

impl Draft<'_> {
    /// Whether the next line becomes a record. A header before all others does not.
    #[inline]
    pub(in crate::history::native) fn makes_record(&self, is_header: bool) -> bool {
        self.records.as_ref().or(self.alone.as_ref()).is_some_and(|usage| !is_header || !usage.is_empty())
    }

    /// Holds a record back until the last one is read, or else applies the mapping to it at once.
    pub(super) fn take_as_record(&mut self, raw: &RawRecord<'_>, scratch: &mut Scratch) {
        let options = self.source.options;
        let alone = match (&mut self.records, &mut self.alone) {
            (Some(held), _) => held.hold(raw, options).map(|()| None),
            (None, Some(usage)) => usage.record(raw, &options.mapping).map(Some),
            (None, None) => Ok(None),
        };

        let taken = match alone {
            Ok(Some(record)) => self.take_alone(record, scratch),
            Ok(None) => Ok(()),
            Err(fault) => Err(fault.error(self.source.name, raw.line, 0, raw.text)),
        };
        if let Err(error) = taken {
            self.reject(error);
        }
    }

    /// Processes a record that the mapping explains by itself.
    fn take_alone(&mut self, record: Record, scratch: &mut Scratch) -> Result<(), FormatError> {
        self.found_places |= usage::found_places(&record, &self.source.options.mapping);
        let mut notes = Vec::new();
        let standard = Alone { source: &self.source, spec: self.spec() }.standardize(record, &mut notes)?;
        self.notes_on_mapping.extend(notes);

        for mut record in standard {
            if self.error.is_none() && !self.skips(&record, &|| record.process().cloned()) {
                self.convert_times(&mut record)?;
                self.take_record(&record, scratch);
            }
        }
        Ok(())
    }

    /// Says what the mapping has not found, and what it has dropped, if it was applied to each record by itself.
    pub(super) fn note_mapping(&mut self) {
        // Only all records can show that none has the list.
        if self.is_mapped() && self.source.options.mapping.each.is_some() && !self.has_items {
            self.source.ask_for_all_records();
        }
        if !self.is_mapped() || (self.builder.is_empty() && self.dropped.count == 0) {
            return;
        }
        self.notes.extend(usage::unmatched(self.found_places, &self.source.options.mapping));
        self.notes.extend(usage::note_on_dropped(self.dropped.count));
        self.notes.extend(std::mem::take(&mut self.notes_on_mapping));
    }

    /// Whether its lines become records before they become operations.
    #[inline]
    pub(in crate::history::native) fn has_records(&self) -> bool {
        self.is_mapped() || matches!(self.source.mode, Mode::Together)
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

        let interpretation =
            self.interpret_sample(&records, &initial).or_else(|| self.interpret_all(*records, &initial));
        interpretation.map_or((Vec::new(), None), |interpretation| {
            (interpretation.findings.initial_of, Some(interpretation.meanings.mapping().clone()))
        })
    }

    /// Calls a function with what is known about the history beside its records.
    fn with_context<T>(&self, initial: &[Datum], interpret: impl FnOnce(Context<'_>) -> T) -> T {
        let read_alone = &|rows: &[Record], spec: Option<&str>| self.read_alone(rows, spec);
        interpret(Context {
            source: &self.source,
            name: &self.name,
            header: self.header.as_ref(),
            initial,
            read_alone,
        })
    }

    /// Processes the records by what a sample of them shows. Changes nothing and returns `None` if all are needed, as they are for
    /// the text and the hints of an error.
    fn interpret_sample(&mut self, records: &Usage, initial: &[Datum]) -> Option<Interpretation> {
        let (mut interpretation, sample) =
            self.with_context(initial, |context| records.interpret_sample(context))?;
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
        trial.take_findings(&mut interpretation.findings, interpretation.meanings.assumptions());
        trial.take_sample(&interpretation.rows, &sample)?;

        *self = Some(trial).filter(|trial| !trial.has_stamps_out_of_order())?;
        Some(interpretation)
    }

    fn interpret_all(&mut self, records: Usage, initial: &[Datum]) -> Option<Interpretation> {
        forget_reuse();
        let interpretation = self.with_context(initial, |context| records.interpret(context));
        let mut interpretation = interpretation.map_err(|error| self.reject(error)).ok()?;
        if self.source.options.surveys_names() {
            return Some(interpretation);
        }
        self.take_findings(&mut interpretation.findings, interpretation.meanings.assumptions());

        let mut scratch = Scratch::default();
        let mut rows = std::mem::take(&mut interpretation.rows).into_iter();
        while let Some(row) = rows.next() {
            self.take_record(&row, &mut scratch);
            if let Some(error) = self.error.take() {
                self.error = Some(usage::offer(error, &row, rows.as_slice()));
                break;
            }
        }
        self.error =
            self.error.take().map(|error| usage::nearer(error, interpretation.findings.near.as_ref()));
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

        let mut scratch = Scratch::default();
        for row in rows {
            draft.take_record(row, &mut scratch);
            draft.error.take().map_or(Ok(()), Err)?;
        }
        draft.into_recording().history
    }

    /// Takes over what inference has found out about the history as a whole.
    fn take_findings(&mut self, findings: &mut Findings, assumptions: &[Assumption]) {
        self.notes.extend(findings.notes.drain(..));
        self.notes.extend(findings.advice.drain(..));
        self.converted = findings.converted;
        self.retries = std::mem::take(&mut findings.retries);
        self.lacks_clients = findings.lacks_clients;
        self.sorted_by = findings.sorted_by;
        if let Some(times) = findings.made_up_times {
            self.builder.set_made_up_times(times);
        }
        self.warnings.append(&mut findings.warnings);
        self.ledger.assumptions = assumptions.to_vec();
        self.ledger.has_statements = findings.has_statements;

        if let Some(kind) = findings.kind.take() {
            self.header.get_or_insert_default().spec = Some(kind);
        }
        for (key, value) in findings.installed.drain(..) {
            let value = self.builder.datum(&value);
            self.header.get_or_insert_default().initial_of.push((key.into(), value));
        }
    }

    /// Processes a record in its standard form.
    pub(super) fn take_record(&mut self, record: &Record, scratch: &mut Scratch) {
        let mut json = std::mem::take(&mut scratch.json);
        json.clear();
        for (member, _, value, at) in record.fields().filter(|field| Token::of_scalar(field.2).is_none()) {
            // A float has fewer digits than a clock.
            let is_time = matches!(member, Some(Field::Start | Field::End | Field::Time | Field::Until));
            match record.spelling(value, at).filter(|_| is_time) {
                Some(spelling) => _ = writeln!(json, "{spelling}"),
                None => _ = writeln!(json, "{value}"),
            }
        }

        let mut texts = json.split('\n');
        let cells = record.fields().map(|(member, name, value, at)| {
            let value =
                Token::of_scalar(value).unwrap_or_else(|| usage::token(texts.next().unwrap_or_default()));
            (member, Cell { name, value, at })
        });
        let place = RawRecord::new(record.line, record.offset, &record.text, &[]);
        let row = Row::of_record(self.source.name, &place, cells, &mut scratch.found);
        self.take_row_of(record, &row, scratch);
        scratch.json = json;
    }

    /// Processes the row of a record, or of another with the same template.
    pub(super) fn take_row_of(&mut self, record: &Record, row: &Row<'_>, scratch: &mut Scratch) {
        scratch.found.recorded.extend(record.recorded());
        let operations = self.builder.len();
        self.take_standard(row, scratch);

        if self.error.is_none() {
            let whole = (self.builder.len() > operations).then(|| OpId::from_index(operations));
            self.note_findings(record, whole.or(self.last.map(|last| last.0)), row.line);
        }
    }

    /// Takes over what the mapping and inference have found out about the record that gave this operation.
    pub(in crate::history::native) fn note_findings(&mut self, record: &Record, op: Option<OpId>, line: u64) {
        let kept = op.filter(|_| self.followed.is_none());
        if let Some(failure) = record.failure() {
            self.ledger.failure(failure.clone(), kept);
        }
        if let Some(error) = record.error() {
            self.account_for_error(error.clone(), kept, line);
            // A stream cannot try the other readings of an error.
            if let Some(name) = error.in_place_of_outcome().filter(|_| self.followed.is_some()) {
                self.ledger.novelty.get_or_insert_with(|| (name.into(), line));
                self.source.ask_for_all_records();
            }
        }

        if record.is_instant() && !self.notes_on_mapping.contains(usage::INSTANTS) {
            self.notes_on_mapping.insert(usage::INSTANTS.into());
        }
        self.ledger.has_moved_results |= record.had_result;
        self.ignores_results |= record.is_ignored_read();
        self.implied_nulls += usize::from(record.is_implied_null());
        if let Some((op, state)) = op.zip(record.state_after()) {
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
