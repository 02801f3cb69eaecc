//! Records of any format, and the steps that give them their standard form.
//!
//! A reader first takes each line by itself, which is enough for standard files. It [gives that up](Source::ask_for_all_records) at a function, field or
//! result that no table has, or at an error. Then, and where the user's mapping asks for it, the scanner's records come here:
//!
//! ```text
//! records ─► the user's mapping ─► inference ⇄ assumptions ─► standard steps ─► the reader ─► the ledger
//! ```
//!
//! | step | files |
//! | --- | --- |
//! | keep only the data of similar records, and infer from a few of each class | [`repeats`], [`sample`] |
//! | apply a [`Mapping`] | [`apply`], [`reshape`], [`keys`], [`retries`] |
//! | infer one through [`meanings`]; their word lists are frozen | [`members`], [`flags`], [`missing`], [`values`], [`functions`], [`answers`], [`balances`] |
//! | find what an error should say about the layout of the whole file | [`two_lines`], [`restart`] |
//! | decide the clock, and convert the times | [`times`] |
//! | standard steps, which follow the mapping and the conventions of the format | [`variants`], [`frames`], [`clients`], [`order`], [`overlap`], [`vectors`], [`appends`], [`calls`], [`responses`], [`start`], [`workloads`], [`zeros`], [`errors`], [`swaps`], [`entries`], [`results`], [`statements`] |
//!
//! Each part of the inferred mapping is applied before the next is inferred, in the order in which a whole mapping is applied. So that
//! mapping, read back, gives the same records. A data type whose calls are identified by name has a vocabulary of its own, and [`named`]
//! reads its operations by that.

mod answers;
mod appends;
mod apply;
mod balances;
mod calls;
mod candidates;
mod clients;
mod declared;
mod entries;
mod errors;
mod failures;
mod field;
mod flags;
mod frames;
mod functions;
mod keys;
mod mapper;
mod meanings;
mod members;
mod missing;
mod named;
mod nameless;
mod order;
mod overlap;
mod packed;
mod record;
mod repeats;
mod reshape;
mod responses;
mod restart;
mod results;
mod retries;
mod sample;
mod start;
mod statements;
mod steps;
mod survey;
mod swaps;
mod times;
mod triggers;
mod two_lines;
mod values;
mod variants;
mod vectors;
mod workloads;
mod written;
mod zeros;

pub(crate) use answers::old_values::is_null_a_result;
pub(crate) use declared::{Declaration, OUTCOMES, describes_operation};
pub(crate) use frames::may_be_altered;
pub(crate) use functions::{is_known as is_function, likely_meaning};
pub(crate) use mapper::FieldMapper;
pub(crate) use missing::offer;
pub(crate) use named::nearer;
pub(crate) use nameless::Nameless;
pub(crate) use packed::Packed;
pub(crate) use record::{Record, Standard};
pub(crate) use retries::Retries;
pub(crate) use sample::{Origin, Sample};
pub(crate) use start::begin;
pub(crate) use steps::Interpretation;

pub(crate) use times::{
    Converted, Resolutions, convert_alone, has_coarse_ends, has_distant_ends, has_several_units,
};
pub(crate) use triggers::{could_tell_more, has_odd_results, omits_flags, returns_words};
pub(crate) use two_lines::come_in_twos;

use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::header::Header;
use crate::json::{Cell, Fault, Scanner, Token};
use crate::mapping::{Hint, Mapping};
use crate::names::Member;
use crate::recording::Source;
use field::{Field, Layouts};
use repeats::Classes;
pub(crate) use repeats::Repeats;
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;

/// Inference asks whether something occurs up to this many times, so as many records of each class are kept whole.
const EXAMPLES: usize = 3;

/// A call and its answer, by their positions in the history. For an operation on one line, both are that line.
#[derive(Clone, Copy, Debug)]
struct Op {
    call: usize,
    answer: Option<usize>,
}

/// The records of a history, before they are interpreted.
#[derive(Default, Debug)]
pub(crate) struct Usage {
    /// Those that are kept whole.
    rows: Vec<Record>,
    layouts: Layouts,
    repeats: Arc<Repeats>,
    classes: Classes,
}

impl Usage {
    /// No records yet, of a history that is read with these options.
    pub(crate) fn new(options: &ReadOptions) -> Self {
        let mut usage = Self::default();
        usage.layouts.is_exact = options.mapping.is_complete;
        usage.classes.signer.is_surveyed = options.survey.is_some();

        usage
    }

    /// The record that a scanner has split into these cells.
    pub(crate) fn record(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        cells: &[Cell<'_>],
        mapping: &Mapping,
    ) -> Result<Record, Fault> {
        let cells = cells.iter().filter(|cell| !matches!(cell.value, Token::Absent));
        let mut said = self.layouts.members(cells.clone().map(|cell| cell.name));
        for (said, cell) in said.iter_mut().zip(cells) {
            said.at = cell.at;
            said.value = cell.datum(mapping)?;
        }
        Ok(Record::new(line, offset, text, said))
    }

    /// Adds the members of a line: names, values and positions.
    pub(crate) fn add_fields(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        members: Vec<(String, Datum, usize)>,
    ) {
        let mut said = self.layouts.members(members.iter().map(|member| &*member.0));
        for (said, (_, value, at)) in said.iter_mut().zip(members) {
            (said.value, said.at) = (value, at);
        }
        self.add(Record::new(line, offset, text, said));
    }

    /// Adds an event of the nemesis, which has only its text.
    pub(crate) fn add_remark(&mut self, text: &str) {
        let mut row = Record::new(0, 0, text, Vec::new());
        clients::annotate(&mut row);
        self.add(row);
    }

    /// Whether nothing has come yet.
    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Whether its lines are calls and answers.
    pub(crate) fn has_events(&self) -> bool {
        self.rows.iter().any(|row| row.get(Member::Type).is_some())
    }

    /// The entries that make events of the records, if each call has [two lines](two_lines).
    pub(crate) fn two_lines(self, mapping: &Mapping) -> Option<Hint> {
        two_lines::hint(&self.mapped(mapping), mapping)
    }

    /// The lines at which [another run](restart) begins.
    pub(crate) fn restarts(self, mapping: &Mapping) -> Vec<u64> {
        restart::lines(&self.mapped(mapping))
    }

    /// The records as a mapping leaves them, without inference.
    fn mapped(self, mapping: &Mapping) -> Vec<Record> {
        let mut rows = self.repeats.restore(self.rows, &..);
        rows.iter_mut().for_each(|row| apply::whole(row, mapping));
        rows.retain(|row| !row.is_dropped() && row.is_of_client());
        rows
    }

    /// Gives the records their standard form. `header` is tribunal's header, if the history has one, and `history` its name.
    /// `initial` are the values that its keys begin with. A survey reads its examples with `read_alone`.
    ///
    /// # Errors
    /// If something is unknown and could change a verdict.
    pub(crate) fn interpret(
        mut self,
        source: &Source<'_>,
        (header, initial): (Option<&Header>, Vec<Datum>),
        history: &str,
        read_alone: survey::ReadAlone<'_>,
    ) -> Result<Interpretation, FormatError> {
        self.rows = self.repeats.restore(self.rows, &..);
        if let Some(path) = &source.options.mapping.each {
            self.rows = reshape::nested(self.rows, path, &mut self.layouts, source)?;
        }
        if source.format != Format::Porcupine && !source.options.takes_any_call() {
            variants::flatten(&mut self.rows, &source.options.mapping, &mut self.layouts);
        }

        let census =
            source.options.survey.as_ref().map(|survey| (survey, survey::Census::of(&mut self.rows)));
        let mut interpretation = Interpretation::new(self.rows, Arc::default(), source, header, initial);
        let error = interpretation.standardize(source, header).err();
        if let Some((survey, census)) = census {
            survey.add(
                source.name_of(history),
                survey::found(&census, &interpretation, source, error.as_ref(), read_alone),
            );
        }

        let Some(error) = error else { return Ok(interpretation) };
        let is_lacking = matches!(error.advice.cause, Some(Cause::Lacks(_) | Cause::UnknownFunction));
        Err(match interpretation.rows.iter().position(|row| is_lacking && row.line == error.line) {
            Some(at) => offer(error, &interpretation.rows[at], &interpretation.rows[at + 1..]),
            None => error,
        })
    }

    /// Like [`interpret`](Self::interpret), for the whole records alone. `None` if they are no [`sample`] of all, or have an error.
    pub(crate) fn interpret_sample(
        &self,
        source: &Source<'_>,
        (header, initial): (Option<&Header>, Vec<Datum>),
        history: &str,
        read_alone: survey::ReadAlone<'_>,
    ) -> Option<(Interpretation, Sample)> {
        let (mut rows, repeats) = sample::draw(self, source)?;
        let census = source.options.survey.as_ref().map(|survey| (survey, survey::Census::of(&mut rows)));
        let mut interpretation = Interpretation::new(rows, repeats, source, header, initial);

        interpretation.standardize(source, header).ok()?;
        let sample = interpretation.sample()?;
        if let Some((survey, census)) = census {
            let found = survey::found(&census, &interpretation, source, None, read_alone);
            survey.add(source.name_of(history), found);
        }

        Some((interpretation, sample))
    }
}

/// Applies the user's mapping to a record that is read by itself. `spec` is the data type that the options or the header name.
///
/// # Errors
/// If the record needs others to be understood, or values are to be pairs and its value is none.
pub(crate) fn map_alone(
    row: &mut Record,
    source: &Source<'_>,
    spec: Option<&str>,
) -> Result<(), FormatError> {
    let mapping = &source.options.mapping;
    if mapping.needs_all_records() {
        let expected = "no each, txn, request, zeros or spec in a rule, because these need all records";
        let error =
            FormatError::new(source.name, row.line, 0, "a mapping that joins or splits records", expected);
        return Err(error
            .kind(ErrorKind::Content)
            .help("`tribunal check` takes it when the history is whole"));
    }
    let mut recorded = apply::Recorded::of(row, mapping);
    apply::names(row, mapping, &mut recorded);
    if entries::idle_paths(std::slice::from_ref(row), std::slice::from_ref(&recorded), mapping).is_some() {
        source.ask_for_all_records();
    }
    keys::split_for_rules(row, source, |row| apply::rules(row, mapping, recorded))?;
    results::endless(row);
    if row.is_dropped() {
        return Ok(());
    }
    if reshape::instant(row) {
        let error = FormatError::new(
            source.name,
            row.line,
            0,
            "an operation with one time",
            "an invocation or a response",
        );
        return Err(error
            .kind(ErrorKind::Content)
            .help("`tribunal check` takes it when the history is whole"));
    }
    failures::mark(row, source, false);
    errors::mark(row, source);
    // With inference, only the whole history shows whether an error says more.
    if mapping.is_complete && source.options.asked().is_none() && errors::has_only_error(row, mapping) {
        errors::forget_outcome(row);
    }
    if entries::may_be_idle(row, source, spec)
        || swaps::is_doubtful(row)
        || errors::has_open_status(row, mapping)
    {
        source.ask_for_all_records();
    }
    let rows = std::slice::from_mut(row);
    if rows[0].event().is_none() && source.options.asked().is_none() && !source.options.takes_any_call() {
        entries::for_plain_type(rows, &[Op { call: 0, answer: Some(0) }], source.name, &mut Vec::new())?;
    }
    results::outcomes(rows);
    if mapping.quoted_numbers == Some(true) {
        results::unquote(rows);
    }

    let row = &mut rows[0];
    let is_plain =
        spec.is_none_or(|spec| spec != SpecKind::Custom.name()) && source.options.asked().is_none();
    let is_standard =
        row.called.is_some() || row.verb().is_none_or(|verb| Some(verb.name()) == row.function());
    if is_plain && !(results::settle_alone(row, spec) && (is_standard || !mapping.is_complete)) {
        let expected = "a record that the mapping explains by itself";
        let error =
            FormatError::new(source.name, row.line, 0, &crate::error::found(row.text.as_bytes()), expected);
        return Err(error
            .kind(ErrorKind::Content)
            .help("`tribunal check` takes it when the history is whole"));
    }
    Ok(())
}

/// The operations: each answer belongs to the last call of its process, or else of its id.
fn pairs(rows: &[Record]) -> Vec<Op> {
    let (mut ops, mut open) = (Vec::new(), FxHashMap::default());
    for (at, row) in rows.iter().enumerate().filter(|(_, row)| row.is_operation()) {
        let caller = || row.get(Member::Process).or_else(|| overlap::id(row));
        match row.event() {
            None if row.get(Member::Type).is_some() => {}
            None => ops.push(Op { call: at, answer: Some(at) }),
            Some(None) => {
                open.insert(caller(), ops.len());
                ops.push(Op { call: at, answer: None });
            }
            Some(Some(_)) => {
                if let Some(op) = open.remove(&caller()) {
                    ops[op].answer = Some(at);
                }
            }
        }
    }
    ops
}

/// A token of JSON that is known to be valid.
pub(crate) fn token(json: &str) -> Token<'_> {
    Scanner::new(json).token().unwrap_or_default()
}

/// The number that a string spells.
fn spelled_number(value: &Datum) -> Option<Datum> {
    let Datum::Text(text) = value else { return None };
    let is_float = || text.parse::<f64>().is_ok_and(f64::is_finite);
    let float = || {
        crate::json::datum(text)
            .ok()
            .filter(|number| matches!(number, Datum::Float(_)) && number.to_string() == **text)
    };
    text.parse().ok().map(Datum::Int).or_else(|| is_float().then(float)?)
}

#[cfg(test)]
mod tests;
