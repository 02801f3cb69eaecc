//! What a [`Check`](crate::Check) returns.

mod result;

pub use result::{Explanation, ModelResult, Note, Verdict};
pub use tribunal_report::{
    Anomalies, AnomalyKind, Problem, ProblemKind, Reads, StalenessDistribution, Uncounted, WarningKind,
};

use crate::announce::warn;
use serde::ser::{Error, Serialize, Serializer};
use serde_json::value::RawValue;
use std::fmt;
use tribunal_checker::advice::Audience;
use tribunal_pipeline::{HistoryReport, carried_by_default};
use tribunal_report::{Carried, Joiner, Look, ProfileView, Record, Renderer, ReportFormat, Tally};

/// The results of a [`Check`](crate::Check).
///
/// It displays as the output of `tribunal check`, with methods in place of flags. `serde_json` serialises it
/// as the output of `--format json`. For that it holds the histories.
#[derive(Clone)]
#[must_use = "a report may be a failure: look at `exit_code`, or call `assert_ok`"]
pub struct Report {
    histories: Vec<HistoryReport>,
    tally: Tally,
    /// Violations are shown step by step.
    walks: bool,
}

impl Report {
    pub(crate) fn new(histories: Vec<HistoryReport>, walks: bool) -> Self {
        let mut tally = Tally::default();
        histories.iter().for_each(|history| tally.add(&history.tally));
        Self { histories, tally, walks }
    }

    /// One result for each history and model, in the order of the input.
    pub fn results(&self) -> impl Iterator<Item = ModelResult<'_>> {
        self.histories.iter().flat_map(|report| {
            report.results.iter().map(|result| ModelResult { result, history: report.history.as_ref() })
        })
    }

    /// For a [profile](crate::Check::profile): the name of each history whose reads were counted, with how many are stale or go
    /// against a session guarantee.
    pub fn anomalies(&self) -> impl Iterator<Item = (&str, &Anomalies)> {
        self.results().filter_map(|result| Some((result.name(), result.result.anomalies.as_deref()?)))
    }

    /// The program's exit code, which is the first of these that applies. A [`Problem`] counts as its [kind](ProblemKind) says.
    ///
    /// | code | meaning |
    /// | --- | --- |
    /// | 1 | a history violates a model |
    /// | 2 | an input cannot be read or checked |
    /// | 3 | a verdict is unknown |
    /// | 4 | a pass is [in doubt](WarningKind::is_doubt), or its advice is [denied](crate::Check::deny_warnings) |
    /// | 0 | none of these |
    #[must_use]
    pub fn exit_code(&self) -> u8 {
        self.tally.exit(false) as u8
    }

    /// Asserts that the exit code is 0, and prints the warnings that are not [allowed](crate::Check::allow) to standard error.
    ///
    /// A history that proves nothing fails too, so a property test would shrink each failure to one. There, assert that
    /// [`exit_code`](Self::exit_code) is 0 or 4.
    ///
    /// # Panics
    /// If it is not 0, with the text of the report.
    #[track_caller]
    pub fn assert_ok(&self) {
        assert!(self.exit_code() == 0, "{self}");

        for ModelResult { result, .. } in self.results() {
            let record = Record::of(&result.addressed_to(Audience::Library));
            for warning in record.warnings.iter().filter(|warning| !warning.allowed) {
                warn(warning);
            }
        }
    }

    fn render(&self, format: ReportFormat) -> String {
        let renderer = Renderer {
            format,
            look: Look::detect(false),
            unknown_passes: false,
            quiet: false,
            walks: self.walks,
            profiles: if self.walks { ProfileView::All } else { ProfileView::Brief },
        };
        let mut joiner = Joiner::new(renderer);

        let pieces = self.histories.iter().flat_map(|report| match format {
            ReportFormat::Human => report.addressed_to(Audience::Library).render(&renderer, Carried::Small),
            _ => report.render(&renderer, carried_by_default(report.operations())),
        });
        let text: String = pieces.map(|piece| joiner.piece(piece)).collect();
        text + &joiner.conclude(&self.tally)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(ReportFormat::Human))
    }
}

impl fmt::Debug for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.results()).finish()
    }
}

impl Serialize for Report {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let lines = self.render(ReportFormat::Jsonl);
        let results: Result<Vec<&RawValue>, _> = lines.lines().map(serde_json::from_str).collect();
        results.map_err(S::Error::custom)?.serialize(serializer)
    }
}
