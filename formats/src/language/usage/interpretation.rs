//! Interprets the records of a history together, and says what has come of that.

use super::inference::meanings::Meanings;
use super::inference::sample::{self, Sample};
use super::repeats::Repeats;
use super::retries::Retries;
use super::steps::Steps;
use super::survey::{self, Census, ReadAlone};
use super::times::Converted;
use super::{Record, Usage, offer, reshape, variants};
use crate::error::{Cause, FormatError};
use crate::format::Format;
use crate::header::Header;
use crate::mapping::Warning;
use crate::order::events::SortedBy;
use crate::recording::Source;
use std::sync::Arc;
use tribunal_history::advice::Message;
use tribunal_history::history::{Datum, MadeUpTimes};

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

impl Usage {
    /// Gives all records their standard form.
    ///
    /// # Errors
    /// If something is unknown and could change a verdict.
    pub(crate) fn interpret(mut self, context: Context<'_>) -> Result<Interpretation, FormatError> {
        let source = context.source;
        let mut rows = self.repeats.restore(self.rows, &..);
        if let Some(path) = &source.options.mapping.each {
            rows = reshape::nested(rows, path, &mut self.layouts, source)?;
        }
        if source.format != Format::Porcupine && !source.options.takes_any_call() {
            variants::flatten(&mut rows, &source.options.mapping, &mut self.layouts);
        }

        let census = context.census(&mut rows);
        let mut steps = Steps::new(rows, Arc::<Repeats>::default(), context);
        let error = steps.run().err();
        let interpretation = steps.finish();
        context.report(census, &interpretation, error.as_ref());

        let Some(error) = error else { return Ok(interpretation) };
        let rows = &interpretation.rows;
        let is_lacking = matches!(error.advice.cause, Some(Cause::Lacks(_) | Cause::UnknownFunction));
        Err(match rows.iter().position(|row| is_lacking && row.line == error.line) {
            Some(at) => offer(error, &rows[at], &rows[at + 1..]),
            None => error,
        })
    }

    /// Like [`interpret`](Self::interpret), for the whole records alone. `None` if they are no [`sample`] of all, or have an error.
    pub(crate) fn interpret_sample(&self, context: Context<'_>) -> Option<(Interpretation, Sample)> {
        let (mut rows, repeats) = sample::draw(self, context.source)?;
        let census = context.census(&mut rows);

        let mut steps = Steps::new(rows, repeats, context);
        steps.run().ok()?;
        let sample = steps.sample()?;
        let interpretation = steps.finish();
        context.report(census, &interpretation, None);
        Some((interpretation, sample))
    }
}

impl Context<'_> {
    /// Counts the fields of the scanned records, if there is a survey.
    fn census(&self, rows: &mut [Record]) -> Option<Census> {
        self.source.options.survey.is_some().then(|| Census::of(rows))
    }

    /// Tells the survey how the records were understood.
    fn report(&self, census: Option<Census>, interpretation: &Interpretation, error: Option<&FormatError>) {
        if let Some((survey, census)) = self.source.options.survey.as_ref().zip(census) {
            let found = survey::found(&census, interpretation, self.source, error, self.read_alone);
            survey.add(self.source.name_of(self.name), found);
        }
    }
}
