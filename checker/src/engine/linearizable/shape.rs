//! What the tables know about a part, whether it comes from a recorded history or from typed calls, and the budgets that follow.

use crate::engine::linearizable::factored;
use crate::engine::total_order::part::{Ask, Part};
use crate::history::{OpId, Outcome};
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::spec::{SpecKind, object_of};

/// Steps of a search for callers that have another question to ask.
pub(crate) const FEW: u64 = 20_000;
/// A step of a complete search takes about as long as so much work of the incomplete ones.
pub(super) const WORK: u64 = 256;

/// The facts that premises and budgets depend on.
#[derive(Clone, Copy)]
pub(crate) struct Shape {
    pub kind: SpecKind,
    pub model: Model,
    pub ask: Ask,
    /// The number of operations.
    pub length: usize,
    /// Those of the whole history.
    pub history_length: usize,
    pub has_unknown_outcomes: bool,
    /// False only for a user's spec that has none.
    pub has_footprints: bool,
    pub is_in_doubt: bool,
    /// Some operation must come after another one whose time it touches.
    pub has_ties: bool,
    /// Some part of the history has such ties.
    pub history_has_ties: bool,
    /// Ties join several objects.
    pub is_joined: bool,
    /// Most operations start and end in the tick in which the previous one of their process ended.
    pub is_coarse: bool,
    /// Values come back to the front of a queue.
    pub redelivers: bool,
    /// The part is a window of a longer one.
    pub is_window: bool,
}

/// How much work a row may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Budget {
    /// It needs none: it is log-linear, and does not search.
    Direct,
    /// It needs none: it passes over the part once.
    OnePass,
    /// What the factored search gets at first.
    Brief,
    /// As many steps as the caller allows.
    Asked,
    /// An eighth of that, because each of its steps draws many consequences.
    Eighth,
    /// Four times the caller's steps, which take as long as a [patient](Self::Patience) search without progress.
    Fourfold,
    /// A few steps for each operation. When they are used up, the next row is asked.
    ShortTurn,
    /// So much work without progress as the caller's steps would take.
    Patience,
    /// As many steps as the caller allows. No row comes after it, so it cannot be left out.
    Last,
}

impl Shape {
    /// A part that has none of the special features.
    pub(crate) fn plain(kind: SpecKind, model: Model, ask: Ask, length: usize) -> Self {
        Self {
            kind,
            model,
            ask,
            length,
            history_length: length,
            has_unknown_outcomes: false,
            has_footprints: false,
            is_in_doubt: false,
            has_ties: false,
            history_has_ties: false,
            is_joined: false,
            is_coarse: false,
            redelivers: false,
            is_window: false,
        }
    }

    pub(super) fn of(part: &Part<'_>, ask: Ask) -> Self {
        let Part { history, kind, model, ops, after, .. } = *part;
        let has_ties = !after.is_empty() && ops.iter().any(|op| after.contains_key(op));
        let object = |op: &OpId| object_of(history, kind, *op);
        let is_within_tick = |&&op: &&OpId| history.start(op) == history.end(op) && after.contains_key(&op);

        Self {
            has_unknown_outcomes: ops.iter().any(|&op| history.outcome(op) == Outcome::Info),
            has_footprints: history.custom_type().is_none_or(|spec| spec.has_footprints()),
            history_length: history.len(),
            is_in_doubt: part.is_in_doubt(),
            has_ties,
            history_has_ties: !after.is_empty(),
            is_joined: has_ties && ops.iter().any(|op| object(op) != object(&ops[0])),
            is_coarse: has_ties && 2 * ops.iter().filter(is_within_tick).count() > ops.len(),
            redelivers: kind == SpecKind::Queue && end_by_themselves(history),
            ..Self::plain(kind, model, ask, ops.len())
        }
    }

    /// A budget in steps.
    pub(super) fn steps_for(&self, budget: Budget) -> u64 {
        let asked = match self.ask {
            Ask::Verdict => u64::MAX,
            Ask::Within(steps) => steps,
            Ask::Existence | Ask::View => FEW,
        };
        let length = self.length as u64;
        match budget {
            Budget::Eighth if asked < u64::MAX => asked / 8,
            Budget::ShortTurn if self.model == Model::Sequential => length + (1 << 10),
            Budget::ShortTurn => 8 * length + (1 << 14),
            Budget::Fourfold => asked.saturating_mul(4),
            Budget::Brief => asked.min(factored::BRIEF),
            Budget::Patience => asked.saturating_mul(WORK),
            _ => asked,
        }
    }
}
