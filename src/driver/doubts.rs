//! The warnings of a whole test. One run is too short to prove much, so a lack counts only if all runs have it.

use tribunal_report::{CheckResult, Note, WarningKind};

#[derive(Default)]
pub(super) struct Doubts {
    /// Some run could have failed.
    pub(super) is_tested: bool,
    /// Some run had a result that depends on the state.
    pub(super) has_results: bool,
    /// Why the last run could not have failed.
    untested: Option<Note>,
    of_spec: Option<Note>,
    /// The first doubt of any other kind.
    other: Option<Note>,
}

impl Doubts {
    /// Takes in the result of a run that has passed.
    pub(super) fn add(&mut self, result: &CheckResult) {
        let find = |kind| result.notes.iter().find(|note| note.warning_kind() == Some(kind)).cloned();
        let vacuous = || Note::warn(WarningKind::Vacuous, "no result of any run could have been wrong");

        match find(WarningKind::Untested) {
            Some(untested) => self.untested = Some(untested),
            None if result.vacuous => _ = self.untested.get_or_insert_with(vacuous),
            None => self.is_tested = true,
        }
        self.has_results |= !result.vacuous;
        self.of_spec = self.of_spec.take().or_else(|| find(WarningKind::SpecDeclaration));

        let is_other = |kind: WarningKind| {
            kind.is_doubt() && !kind.is_lack_of_test() && kind != WarningKind::SpecDeclaration
        };
        if self.other.is_none() {
            self.other = result.notes.iter().find(|note| note.warning_kind().is_some_and(is_other)).cloned();
        }
    }

    /// Takes in a declaration that refuses a run which the step accepts.
    pub(super) fn add_contradiction(&mut self, message: String) {
        self.is_tested = true;
        self.of_spec = Some(Note::warn(WarningKind::SpecDeclaration, message));
    }

    /// Looks for a doubt about the spec, unless there is one already.
    pub(super) fn ask_about_spec(&mut self, find: impl FnOnce() -> Option<String>) {
        if self.of_spec.is_none() {
            self.of_spec = find().map(|message| Note::warn(WarningKind::SpecDeclaration, message));
        }
    }

    pub(super) fn warnings(self) -> impl Iterator<Item = Note> {
        self.untested.filter(|_| !self.is_tested).into_iter().chain(self.of_spec).chain(self.other)
    }
}
