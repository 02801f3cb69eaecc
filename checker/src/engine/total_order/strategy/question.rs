//! What the rows of a table are asked, and how much work each may take.

use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::compiled::Compiled;
use crate::engine::total_order::part::{Ask, Part};
use crate::history::History;
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::{Decoder, SpecError, SpecKind};

/// Steps of a search for callers that have another question to ask.
pub(in crate::engine::total_order) const FEW: u64 = 20_000;
/// A step of a complete search takes about as long as so much work of the incomplete ones.
pub(super) const WORK: u64 = 256;

/// Asks the whole table again, about a smaller part.
pub(super) type Decide = fn(&mut Question<'_, '_>) -> Result<Decided, CheckError>;
/// Whether a history is violated, if few steps tell, and how many it took.
pub(super) type Violates = fn(&History, SpecKind, Model, &Meter) -> (Option<bool>, u64);

/// A part, what is asked about it, and what the rows share.
pub(super) struct Question<'a, 'h> {
    pub part: &'a Part<'a>,
    pub decoder: &'a mut Decoder<'h>,
    pub ask: Ask,
    pub decide: Decide,
    pub violates: Violates,
    pub is_in_doubt: bool,
    /// Some operation must come after another one whose time it touches.
    pub has_ties: bool,
    /// The part is a window of a longer one.
    pub is_window: bool,
    /// About so many steps of searches were taken.
    pub steps: u64,
    compiled: Option<Compiled>,
}

/// The answer for a part, and how it was found.
pub(in crate::engine::total_order) struct Decided {
    pub answer: Answer,
    pub method: &'static str,
    /// About so many steps of searches were taken.
    pub steps: u64,
}

/// How much work a row may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Budget {
    /// It needs none: it is log-linear, and does not search.
    Direct,
    /// It needs none: it passes over the part once.
    OnePass,
    /// As many steps as the caller allows.
    Asked,
    /// An eighth of that, because each of its steps draws many consequences.
    Eighth,
    /// A few steps for each operation. When they are used up, the next row is asked.
    ShortTurn,
    /// So much work without progress as the caller's steps would take.
    Patience,
    /// As many steps as the caller allows. No row comes after it, so it cannot be left out.
    Last,
}

impl<'a, 'h> Question<'a, 'h> {
    pub(super) fn new(
        part: &'a Part<'a>,
        decoder: &'a mut Decoder<'h>,
        ask: Ask,
        (decide, violates): (Decide, Violates),
    ) -> Self {
        let has_ties = !part.after.is_empty() && part.ops.iter().any(|op| part.after.contains_key(op));
        let is_in_doubt = part.is_in_doubt();
        Self {
            part,
            decoder,
            ask,
            decide,
            violates,
            is_in_doubt,
            has_ties,
            is_window: false,
            steps: 0,
            compiled: None,
        }
    }

    /// A budget in steps.
    pub(super) fn steps_for(&self, budget: Budget) -> u64 {
        let asked = match self.ask {
            Ask::Verdict => u64::MAX,
            Ask::Within(steps) => steps,
            Ask::Existence | Ask::View => FEW,
        };
        let length = self.part.ops.len() as u64;
        match budget {
            Budget::Eighth if asked < u64::MAX => asked / 8,
            Budget::ShortTurn if self.part.model == Model::Sequential => length + (1 << 10),
            Budget::ShortTurn => 8 * length + (1 << 14),
            Budget::Patience => asked.saturating_mul(WORK),
            _ => asked,
        }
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
