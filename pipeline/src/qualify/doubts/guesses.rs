//! A violation that depends on a choice of the reader is a question, not an accusation.

use super::{Checked, Finding, Question};
use crate::caught;
use tribunal_checker::engine::Options;
use tribunal_formats::{Alternative, Guess};
use tribunal_report::Note;

impl Checked<'_> {
    /// For a violation: checks the readings that were not chosen. Returns a warning if one of them has no verdict.
    ///
    /// # Errors
    /// If one of them is consistent.
    pub(super) fn guesses(&self) -> Result<Option<Note>, Question> {
        let mut warning = None;
        for guess in Guess::all(self.history) {
            let (subject, meaning, line) = (guess.subject, guess.meaning(), guess.line);
            let tried = guess.others.iter().map(|other| (self.under(other), other));

            match tried.min_by_key(|tried| tried.0) {
                Some((Trial::Passes | Trial::AsksMore, other)) => {
                    let entries = guess.entries(other);
                    let message = format!(
                        "the verdict depends on what {subject} means: the history is violated if {meaning}; {entries}"
                    );
                    return Err(Question { message, line });
                }
                Some((Trial::Undecided, _)) => {
                    warning = Some(Note::Unused(format!(
                        "for {subject} (line {line}), it was assumed that {meaning}; the other reading has no verdict"
                    )));
                }
                Some((Trial::Fails, _)) | None => {}
            }
        }
        Ok(warning)
    }

    fn under(&self, other: &Alternative) -> Trial {
        let Ok(Some(history)) = caught(|| other.of(self.history).map(|history| self.read.adapt(history)))
        else {
            return Trial::Fails;
        };
        let options = Options { spec: self.read.spec(), ..self.options.clone() };
        let next = Checked { history: &history, options, read: self.read, model: self.model };

        match self.finding(&|| Some(history.clone()), self.read.spec()) {
            None => Trial::Undecided,
            Some(finding) if next.confirm(finding).is_err() => Trial::AsksMore,
            // Two guesses may be wrong at once. This ends, because each reading settles one.
            Some(Finding::Violated) if next.guesses().is_err() => Trial::AsksMore,
            Some(Finding::Violated) => Trial::Fails,
            Some(Finding::Consistent | Finding::Vacuous) => Trial::Passes,
        }
    }
}

/// What a user gets who chooses a reading, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Trial {
    Passes,
    AsksMore,
    Undecided,
    /// It is violated too, or the records cannot be read so.
    Fails,
}
