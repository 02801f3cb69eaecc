//! What the pipeline returns. The exit code and every format are functions of it.

use tribunal_checker::advice::Audience;
use tribunal_checker::history::History;
use tribunal_explain::Overview;
use tribunal_explain::make::{Findings, overview};
use tribunal_report::{Carried, CheckResult, CheckStatus, Piece, Renderer, Tally};

/// Up to this many operations, results include their certificates by default.
pub const INLINE: usize = 1_000;

/// Which certificates the results of a history include, unless the user says so.
pub fn carried_by_default(operations: usize) -> Carried {
    if operations <= INLINE { Carried::All } else { Carried::Small }
}

/// The report of one history.
#[derive(Clone, Debug)]
pub struct HistoryReport {
    /// `None` if it could not be read, or is no longer at hand.
    pub history: Option<History>,
    /// One for each model.
    pub results: Vec<CheckResult>,
    /// The sum of these over all histories gives the exit code.
    pub tally: Tally,
}

impl HistoryReport {
    pub fn operations(&self) -> usize {
        self.history.as_ref().map_or(0, History::len)
    }

    /// The same with its messages in the terms of this audience.
    #[must_use]
    pub fn addressed_to(&self, audience: Audience) -> Self {
        let results = self.results.iter().map(|result| result.addressed_to(audience)).collect();
        Self { history: self.history.clone(), results, tally: self.tally }
    }

    /// The results in one format, for its [`Joiner`](tribunal_report::Joiner).
    pub fn render(&self, renderer: &Renderer, carried: Carried) -> Vec<Piece> {
        let overview = match &self.history {
            Some(history) if renderer.shows_overview() => overview(history, &findings(&self.results)),
            _ => Overview::default(),
        };
        renderer.render(&self.results, self.history.as_ref(), &self.tally, &overview, carried)
    }
}

/// What the overview of a history needs to know about its results.
fn findings(results: &[CheckResult]) -> Findings<'_> {
    let is_violated = |result: &CheckResult| matches!(result.status, CheckStatus::Violated(_));
    let is_decided =
        |result: &CheckResult| is_violated(result) || matches!(result.status, CheckStatus::Consistent(_));
    let shown = || results.iter().filter(|result| !result.is_incidental());

    Findings {
        spec: results.iter().find_map(|result| result.spec),
        explanations: shown().filter_map(|result| result.explanation.as_ref()).collect(),
        is_violated: shown().any(is_violated),
        is_decided_in_time: results.iter().any(|result| result.model.is_in_real_time() && is_decided(result)),
    }
}
