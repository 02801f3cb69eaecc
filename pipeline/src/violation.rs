//! A violation, as `verify` and `explain` take it.

use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// A refutation, with the check that found it.
pub struct Violation<'a> {
    /// The history as the engine got it.
    pub history: &'a History,
    pub model: Model,
    pub spec: SpecKind,
    pub settle: i64,
    pub refutation: &'a Refutation,
}
