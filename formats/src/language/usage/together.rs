//! Interprets the records of a history together.

use super::interpretation::{Context, Interpretation};
use super::repeats::Repeats;
use super::sample::{self, Sample};
use super::steps::Steps;
use super::survey::{self, Census};
use super::{Record, Usage, offer, reshape, variants};
use crate::error::{Cause, FormatError};
use crate::format::Format;
use std::sync::Arc;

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
