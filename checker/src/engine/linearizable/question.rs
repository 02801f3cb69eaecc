//! What the rows of a table are asked about a part of a recorded history.

use super::shape::Shape;
use crate::engine::judgement::CheckError;
use crate::engine::linearizable::compiled::Compiled;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::history::History;
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::{Decoder, SpecError, SpecKind};

/// Asks the whole table again, about a smaller part.
pub(super) type Decide = fn(&mut Question<'_, '_>) -> Result<Decided, CheckError>;
/// Whether a history is violated, if few steps tell, and how many it took.
pub(super) type Violates = fn(&History, SpecKind, Model, &Meter) -> (Option<bool>, u64);

/// A part, what is asked about it, and what the rows share.
pub(super) struct Question<'a, 'h> {
    pub part: &'a Part<'a>,
    pub decoder: &'a mut Decoder<'h>,
    pub shape: Shape,
    pub decide: Decide,
    pub violates: Violates,
    /// About so many steps of searches were taken.
    pub steps: u64,
    compiled: Option<Compiled>,
}

/// The answer for a part, and how it was found.
pub(crate) struct Decided {
    pub answer: Answer,
    pub method: &'static str,
    /// About so many steps of searches were taken.
    pub steps: u64,
}

impl<'a, 'h> Question<'a, 'h> {
    pub(super) fn new(
        part: &'a Part<'a>,
        decoder: &'a mut Decoder<'h>,
        ask: Ask,
        (decide, violates): (Decide, Violates),
    ) -> Self {
        Self { part, decoder, shape: Shape::of(part, ask), decide, violates, steps: 0, compiled: None }
    }

    /// The part as the complete search takes it.
    ///
    /// # Errors
    /// If an operation does not fit the data type.
    pub(super) fn compiled(&mut self) -> Result<&Compiled, SpecError> {
        let compiled = self.compiled.take().map_or_else(|| Compiled::new(self.part, self.decoder), Ok)?;
        Ok(self.compiled.insert(compiled))
    }
}
