//! A violation, as `verify` and `explain` take it.

use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// A refutation, with the check that found it.
#[derive(Clone, Copy)]
pub struct Violation<'a> {
    /// The history as the engine got it.
    pub history: &'a History,
    pub model: Model,
    pub spec: SpecKind,
    pub settle: i64,
    pub refutation: &'a Refutation,
}

impl Violation<'_> {
    /// The same with the model that the refutation is about. For an isolation level, that may be a core model that it implies.
    pub(crate) fn as_refuted(self) -> Self {
        let core = self.refutation.core_check(self.history, self.model, self.spec);
        core.map_or(self, |core| Self { model: core.model, spec: core.spec, ..self })
    }
}
