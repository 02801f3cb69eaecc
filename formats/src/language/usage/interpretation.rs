//! What the steps for all records of a history are given, and what they make of it.

use super::Record;
use super::inference::meanings::Meanings;
use super::retries::Retries;
use super::times::Converted;
use crate::error::FormatError;
use crate::header::Header;
use crate::mapping::Warning;
use crate::order::events::SortedBy;
use crate::recording::Source;
use tribunal_history::advice::Message;
use tribunal_history::history::{Datum, History, MadeUpTimes};

/// Makes a history of some standard records, as a data type.
pub(crate) type ReadAlone<'a> = &'a dyn Fn(&[Record], Option<&str>) -> Result<History, FormatError>;

/// What is known about a history beside its records.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub(crate) source: &'a Source<'a>,
    /// Its name inside the source.
    pub(crate) name: &'a str,
    pub(crate) header: Option<&'a Header>,
    /// The values that its keys begin with, as far as the header and the options say.
    pub(crate) initial: &'a [Datum],
    /// A survey reads its examples with this.
    pub(crate) read_alone: ReadAlone<'a>,
}

/// The records of a history in their standard form.
pub(crate) struct Interpretation {
    pub(crate) rows: Vec<Record>,
    /// The records that the mapping drops.
    pub(super) dropped: Vec<Record>,
    /// The user's mapping, and what was inferred.
    pub(crate) meanings: Meanings,
    pub(crate) findings: Findings,
}

/// What the steps have found out about a history as a whole.
#[derive(Default)]
pub(crate) struct Findings {
    pub(crate) notes: Vec<String>,
    /// The notes that name an option or a line.
    pub(crate) advice: Vec<Message>,
    pub(crate) warnings: Vec<Warning>,
    /// The initial values of keys, if the history is part of a longer one.
    pub(crate) initial_of: Vec<(Datum, Datum)>,
    /// The initial values that the test itself installed, by the names of their keys.
    pub(crate) installed: Vec<(Box<str>, Datum)>,
    /// The name of its data type, if the calls of that type are identified by name.
    pub(crate) kind: Option<String>,
    /// If such a type has most of the history's functions, the first function that it lacks.
    pub(crate) near: Option<FormatError>,
    /// How its times were written, if they were converted.
    pub(crate) converted: Option<Converted>,
    /// Its transactions were made of statements.
    pub(crate) has_statements: bool,
    pub(crate) retries: Retries,
    /// Its processes are made up.
    pub(crate) lacks_clients: bool,
    pub(crate) sorted_by: Option<SortedBy>,
    /// Which of its times were not recorded.
    pub(crate) made_up_times: Option<MadeUpTimes>,
}
