//! The hints of warnings are tried where a history leaves the reader, on a few operations.

use super::rebuilt;
use crate::assumption::{ALL_LINES, Assumption, Assumptions, Example, Method, is_unused};
use crate::error::ErrorKind;
use crate::language::hints::Complaint;
use crate::mapping::{Hint, Mapping, Warning, see_inspect};
use crate::recording::{Parsed, Recording};
use tribunal_history::advice::Message;
use tribunal_history::history::{History, OpId};

/// A hint is tried on this many operations first. They may lack what it needs, so it then gets all of them.
const SAMPLE: usize = 256;

impl From<Parsed> for Recording {
    fn from(mut parsed: Parsed) -> Self {
        if let Err(error) = &mut parsed.history
            && parsed.format.has_records()
            && matches!(
                error.kind,
                ErrorKind::Content | ErrorKind::Call | ErrorKind::Unexplained | ErrorKind::History(_)
            )
            // A table in memory passes here once for each of its readings.
            && !error.advice.remedies.contains(&see_inspect())
        {
            error.advice.remedies.push(see_inspect());
        }
        parsed.inspected()
    }
}

impl Parsed {
    /// The recording for `inspect`, whose errors need not point to it.
    pub(crate) fn inspected(self) -> Recording {
        let Self { name, format, history, mut notes, warnings, .. } = self;
        for warning in &warnings {
            notes.push(
                warning.note(|hint| history.as_ref().is_ok_and(|history| helps(hint, warning, history))),
            );
        }
        Recording { name, format, history, notes: notes.0 }
    }
}

impl Assumption {
    /// What the reader has warned about it.
    pub fn warning(&self, history: &History) -> Option<&Message> {
        self.warning.as_ref().map(|warning| warning.message(|hint| helps(hint, warning, history)))
    }
}

fn helps(hint: &Hint, warning: &Warning, history: &History) -> bool {
    let Some(assumptions) = Assumptions::of(history) else { return true };
    let first: Vec<OpId> = history.ops().take(SAMPLE).collect();

    if let Some(other) = assumptions.alternatives().find(|other| other.hint.mapping == hint.mapping)
        && let Method::Role(role) = &other.method
    {
        let sample = rebuilt::with_role(&history.subset(&first, &[]), role);
        return sample.is_some_and(|sample| sample.history.is_ok()) || other.read(history, None).is_some();
    }

    let examples = assumptions.examples_of(&warning.hints);
    match assumptions.records.get() {
        Some(records) if examples.is_empty() => {
            let sample = 0..=first.first().map_or(0, |&op| history.line(op)) + SAMPLE as u64;
            [sample, ALL_LINES]
                .iter()
                .any(|lines| Complaint::Warning.is_settled(hint, &records.read(lines, &hint.mapping)))
        }
        _ => examples.iter().all(|example| explains(hint, example, history)),
    }
}

fn explains(hint: &Hint, example: &Example, history: &History) -> bool {
    let operation = history.subset(&[example.op], &[]);
    let before = rebuilt::with_example(&operation, example, &Mapping::default())
        .and_then(|before| before.history.ok());

    // If the operation alone does not show the fault, it says nothing against a hint.
    let Some(before) = before.filter(|before| is_unused(before, &example.name)) else { return true };
    let complaint = Complaint::Unused { name: &example.name, history: &before };
    rebuilt::with_example(&operation, example, &hint.mapping)
        .is_some_and(|after| complaint.is_settled(hint, &after))
}
