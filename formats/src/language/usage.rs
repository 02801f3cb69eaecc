//! Records of any format, and the steps that give them their standard form.
//!
//! A reader first takes each line by itself, with the entries of the mapping that need [no other record](alone). It
//! [gives that up](crate::recording::Source::ask_for_all_records) at a function, field or result that no table has, or at an error. Then, and where an
//! entry looks at several records, the scanner's records come here:
//!
//! ```text
//! records ─► the user's mapping ─► inference ⇄ assumptions ─► standard steps ─► the reader ─► the ledger
//! ```
//!
//! | step | files |
//! | --- | --- |
//! | decide whether the whole history could reveal more than its lines did | [`triggers`] |
//! | run all steps in their order | [`together`], [`steps`], [`interpretation`] |
//! | keep only the data of similar records, and let a few stand for all | [`repeats`], [`sample`] |
//! | apply a [`Mapping`] | [`apply`], [`reshape`], [`keys`], [`retries`] |
//! | refuse a declared field that cannot be interpreted | [`declared`] |
//! | infer the rest of the mapping | [`inference`] |
//! | decide the clock, and convert the times | [`times`] |
//! | standard steps, which follow the mapping and the conventions of the format | [`variants`], [`frames`], [`clients`], [`order`], [`overlap`], [`vectors`], [`appends`], [`calls`], [`responses`], [`start`], [`workloads`], [`zeros`], [`errors`], [`swaps`], [`entries`], [`results`], [`statements`] |
//!
//! A data type whose calls are identified by name has a vocabulary of its own, and [`named`] reads its operations by that.

mod alone;
mod appends;
mod apply;
mod calls;
mod clients;
mod declared;
mod entries;
mod errors;
mod failures;
mod field;
mod frames;
mod inference;
mod interpretation;
mod keys;
mod layouts;
mod mapper;
mod named;
mod nameless;
mod order;
mod overlap;
mod packed;
mod probe;
mod record;
mod repeats;
mod reshape;
mod responses;
mod results;
mod retries;
mod sample;
mod start;
mod statements;
mod steps;
mod survey;
mod swaps;
mod times;
mod together;
mod triggers;
mod variants;
mod vectors;
mod workloads;
mod zeros;

pub(crate) use alone::Alone;
pub(crate) use apply::{found_places, unmatched};
pub(crate) use declared::describes_operation;
pub(crate) use frames::may_be_altered;
pub(crate) use inference::answers::old_values::is_null_a_result;
pub(crate) use inference::functions::{is_known as is_function, likely_meaning};
pub(crate) use inference::missing::offer;
pub(crate) use interpretation::{Context, Findings, Interpretation};
pub(crate) use mapper::FieldMapper;
pub(crate) use named::nearer;
pub(crate) use nameless::Nameless;
pub(crate) use packed::Packed;
pub(crate) use probe::Probe;
pub(crate) use record::Record;
pub(crate) use reshape::{INSTANTS, note_on_dropped};
pub(crate) use retries::Retries;
pub(crate) use sample::Sample;
pub(crate) use start::begin;

pub(crate) use inference::two_lines::come_in_twos;
pub(crate) use times::{
    Converted, Resolutions, convert_alone, has_coarse_ends, has_distant_ends, has_several_units,
};
pub(crate) use triggers::{could_tell_more, has_odd_results, omits_flags, returns_words};

use crate::format::ReadOptions;
use crate::json::{Fault, Scanner, Token};
use crate::mapping::{Hint, Mapping};
use crate::names::Member;
use crate::record::RawRecord;
use crate::templates::{Key, Templates};
use field::Field;
use layouts::Layouts;
use repeats::Class;
use repeats::Repeats;
pub(crate) use repeats::{Entry, hold_known_lines};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_history::history::Datum;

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
    /// `None` while there are only a few records.
    classes: Option<Templates<Class>>,
    key: Key<'static>,
    /// The lines that were scanned since a layout was learned.
    unrecognised: u32,
    last_scanned_line: u64,
}

impl Usage {
    /// No records yet, of a history that is read with these options.
    pub(crate) fn new(options: &ReadOptions) -> Self {
        let mut usage = Self::default();
        usage.layouts.is_exact = options.mapping.is_complete;
        usage
    }

    /// A copy of a record that the mapping and inference can change.
    pub(crate) fn record(&mut self, raw: &RawRecord<'_>, mapping: &Mapping) -> Result<Record, Fault> {
        self.layouts.record(raw, mapping)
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
        inference::two_lines::hint(&self.mapped(mapping), mapping)
    }

    /// The lines at which [another run](restart) begins.
    pub(crate) fn restarts(self, mapping: &Mapping) -> Vec<u64> {
        inference::restart::lines(&self.mapped(mapping))
    }

    /// The records as a mapping leaves them, without inference.
    fn mapped(self, mapping: &Mapping) -> Vec<Record> {
        let mut rows = self.repeats.restore(self.rows, &..);
        rows.iter_mut().for_each(|row| apply::whole(row, mapping));
        rows.retain(|row| !row.is_dropped() && row.is_of_client());
        rows
    }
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
