//! A violation that depends on a field that nobody has explained is a question, not an accusation.

use super::{Case, Judge};
use crate::cli::args::clocked;
use crate::cli::caught;
use crate::report::{Answer, Outcome};
use tribunal_checker::engine;
use tribunal_checker::history::OpId;
use tribunal_checker::verdict::Verdict;
use tribunal_formats::{Suspect, suspects};

impl Judge {
    /// The error that replaces a violation if an unused field may explain it: as an expiry, or because the history is consistent without
    /// the operations that it may call refused.
    pub(super) fn question_about(&self, outcome: &Outcome, case: Case<'_>) -> Option<Answer> {
        if !matches!(outcome.answer, Answer::Violated(_)) {
            return None;
        }
        let mut suspects = suspects(case.history, case.notes);
        if let [first, _, ..] = &suspects[..] {
            let mut all = first.clone();
            all.operations = suspects.iter().flat_map(|suspect| &suspect.operations).copied().collect();
            suspects.push(all);
        }

        let explains = |suspect: &&Suspect<'_>| {
            suspect.is_expiry || self.holds_without(&suspect.operations, outcome, case)
        };
        let Suspect { warning, operations, .. } = suspects.iter().find(explains)?;
        let message = format!("the verdict depends on what a field means: {warning}");
        Some(Answer::Error { message, line: case.history.line(operations[0]), column: 0 })
    }

    fn holds_without(&self, refused: &[OpId], outcome: &Outcome, case: Case<'_>) -> bool {
        let mut is_kept = vec![true; case.history.len()];
        refused.iter().for_each(|op| is_kept[op.index()] = false);
        let kept: Vec<OpId> = case.history.ops().filter(|op| is_kept[op.index()]).collect();

        let (options, _handle) = self.begin(case);
        let judged = caught(|| {
            let rest = case.history.subset(&kept, &[]);
            engine::answer(&clocked(&rest, outcome.model, self.settle), outcome.model, &options)
        });
        matches!(judged, Ok(Ok(judgement)) if matches!(judgement.verdict, Verdict::Consistent(_)))
    }
}
