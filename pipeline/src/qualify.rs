//! The third stage: a verdict that rests on an assumption says so, and so does a pass that proves nothing.

pub(crate) mod ambiguous_reads;
#[cfg(feature = "formats")]
pub(crate) mod assumptions;
pub mod coverage;
pub(crate) mod early_reads;
pub(crate) mod guards;
pub(crate) mod lost_order;
pub(crate) mod races;
pub(crate) mod reads;
pub(crate) mod skipped;
pub(crate) mod stream;
pub mod substance;
pub(crate) mod tested;
pub(crate) mod written_values;

use crate::pipeline::{Case, Pipeline};
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::{CheckResult, CheckStatus, Note, Remark};

/// A history with fewer operations is an example, whose author sees what it tests.
pub(crate) const FEWEST: usize = 6;

/// The error that replaces a verdict.
#[derive(Debug)]
struct Question {
    message: Message,
    line: u64,
}

impl Pipeline {
    pub(crate) fn qualify(&self, result: &mut CheckResult, case: Case<'_>) {
        substance::without_pretence(result, case.history);

        if let Err(question) = self.confirm(result, case) {
            result.status = question;
            result.vacuous = false;
        }
    }

    /// Checks whether a verdict depends on an assumption.
    ///
    /// # Errors
    /// The error that replaces the verdict.
    pub(crate) fn confirm(&self, result: &mut CheckResult, case: Case<'_>) -> Result<(), CheckStatus> {
        #[cfg(feature = "formats")]
        self.question_verdict(result, case)?;

        match overdraft(result) {
            Some(question) if self.reader.infers_type(case.history) => Err(question.into()),
            _ => Ok(()),
        }
    }
}

impl From<Question> for CheckStatus {
    fn from(Question { message, line }: Question) -> Self {
        Self::Error { message, line, column: 0 }
    }
}

/// The question about a pass in which a bank was taken for a set of counters, and an account was overdrawn.
fn overdraft(result: &CheckResult) -> Option<Question> {
    if !matches!(result.status, CheckStatus::Consistent(_)) || matches!(result.model, Model::Isolation(_)) {
        return None;
    }
    let balances = result.notes.iter().find_map(|note| match note {
        Note::Observed(Remark::Overdraft(balances)) => Some(balances),
        _ => None,
    })?;

    let as_bank = Setting::spec(SpecKind::Bank) + " with its balances in " + Setting::INITIAL;
    let as_transactions = Setting::model(Model::STRICT_SERIALIZABLE);
    let cause = format!("the verdict depends on the data type: balances below zero were read ({balances})");
    let message = Message::new(cause)
        .help(say("if the bank forbids that, use ") + as_bank)
        .help(say("if it allows that, ") + as_transactions);
    Some(Question { message, line: 0 })
}
