//! The hints about unused fields are tried on a few operations, so that a warning costs no second reading.

use super::{name_the_call, reread};
use crate::mapping::{Hint, Mapping, is_within};
use crate::names::Member;
use crate::recording::Recording;
use crate::roles::{Doubts, Example, Reading, is_unused};
use tribunal_history::history::{History, OpId};

/// A role is tried on this many operations first.
const SAMPLE: usize = 256;

impl Recording {
    /// Its notes [with tried hints](with_tried_hints), for a command that checks nothing.
    #[doc(hidden)]
    pub fn tried_notes(&self) -> impl Iterator<Item = String> {
        self.notes.iter().map(|note| match &self.history {
            Ok(history) => with_tried_hints(history, note),
            Err(_) => Hint::sift(note, |_| false),
        })
    }
}

/// A message of the reader about a history, without the hints that would repeat it or cause an error.
#[must_use]
pub fn with_tried_hints(history: &History, message: &str) -> String {
    let Some(((_, hints), doubts)) = Hint::offered(message).zip(history.doubts::<Doubts>()) else {
        return message.into();
    };
    let examples = doubts.examples_of(&hints);
    let first = history.ops().next().map_or(0, |op| history.line(op));

    Hint::sift(message, |hint| {
        let mut roles = doubts.fields.iter().flat_map(|doubt| &doubt.readings);
        match (roles.find(|role| role.mapping.inline() == hint.mapping.inline()), doubts.records.get()) {
            (Some(role), _) => is_readable(history, role),
            (None, Some(records)) if examples.is_empty() => records.settles(hint, first),
            _ => !examples.iter().any(|example| is_futile(history, example, &hint.mapping)),
        }
    })
}

fn is_readable(history: &History, role: &Reading) -> bool {
    let first: Vec<OpId> = history.ops().take(SAMPLE).collect();
    role.of(&history.subset(&first, &[])).or_else(|| role.of(history)).is_some()
}

/// Whether a hint causes an error, or leaves a field as unexplained as it was.
fn is_futile(history: &History, example: &Example, hint: &Mapping) -> bool {
    let operation = history.subset(&[example.op], &[]);
    let read = |mapping: &Mapping| {
        reread(&operation, mapping, &|_, fields| {
            if mapping.spec.is_some() {
                name_the_call(fields);
            }
            fields.push((example.name.clone(), example.value.clone()));
        })
    };
    let has_field = |history: &History| is_unused(history, &example.name);
    let suspicions =
        |history: &History| history.doubts::<Doubts>().map_or(0, |doubts| doubts.suspicions.len());

    // If the operation alone does not show the fault, it says nothing against a hint.
    let Some(before) = read(&Mapping::default()).filter(has_field) else { return false };

    // The rules name the recorded function of this operation, which has its standard name by now.
    let mut hint = hint.clone();
    for rule in &mut hint.rules {
        rule.when.retain(|(path, _)| **path != *Member::F.name());
    }

    // A hint about a part of an object leaves its other parts unused.
    let is_partial = hint.all_paths().any(|path| *path != *example.name && is_within(path, &example.name));
    read(&hint)
        .is_none_or(|after| !is_partial && has_field(&after) && suspicions(&after) >= suspicions(&before))
}
