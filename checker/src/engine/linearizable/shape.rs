//! What the tables know about a part, whether it comes from a recorded history or from typed calls, and the budgets that follow.

use super::Budgets;
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::work;
use crate::history::{OpId, Outcome};
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::problem::levels;
use crate::spec::named::Definition;
use crate::spec::{SpecKind, object_of};

/// The facts that premises and budgets depend on.
#[derive(Clone, Copy)]
pub(crate) struct Shape<'a> {
    pub budgets: &'a Budgets,
    pub kind: SpecKind,
    pub model: Model,
    pub ask: Ask,
    /// The number of operations.
    pub length: usize,
    pub has_unknown_outcomes: bool,
    /// A user's spec may have them, and so do the built-in types whose state is a map.
    pub has_footprints: bool,
    pub is_in_doubt: bool,
    /// Some operation must come after another one whose time it touches.
    pub has_ties: bool,
    /// Some part of the history has such ties.
    pub history_has_ties: bool,
    /// It has several objects. That does not imply ties: a reduction may have dropped those that joined them.
    pub is_joined: bool,
    /// Most operations start and end in the tick in which the previous one of their process ended.
    pub is_coarse: bool,
    /// Values come back to the front of a queue.
    pub redelivers: bool,
    /// The part is a window of a longer one.
    pub is_window: bool,
    /// The part is an [easier](crate::engine::easier) one of a longer one.
    pub is_easier: bool,
    /// Every operation takes effect between its call and its return, whatever level it asked for.
    pub is_atomic: bool,
}

/// Which of the [`Budgets`] a row gets.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Share {
    /// It needs none: it is log-linear, and does not search.
    Direct,
    /// It needs none: it passes over the part once.
    OnePass,
    /// What the factored search gets at first.
    Brief,
    /// What it gets after a short turn of the complete search.
    Lengthy,
    /// As many steps as the caller allows.
    Asked,
    /// A few steps for each operation. When they are used up, the next row is asked.
    Short,
    /// What the plain search gets.
    Floor,
    /// As many steps as the caller allows. No row comes after it, so it cannot be left out.
    Last,
}

impl<'a> Shape<'a> {
    /// A part that has none of the special features.
    pub(crate) fn plain(kind: SpecKind, model: Model, ask: Ask, length: usize, budgets: &'a Budgets) -> Self {
        Self {
            kind,
            model,
            ask,
            length,
            budgets,
            has_unknown_outcomes: false,
            has_footprints: false,
            is_in_doubt: false,
            has_ties: false,
            history_has_ties: false,
            is_joined: false,
            is_coarse: false,
            redelivers: false,
            is_window: false,
            is_easier: false,
            is_atomic: false,
        }
    }

    pub(super) fn of(part: &Part<'_>, ask: Ask, budgets: &'a Budgets) -> Self {
        let Part { history, kind, model, ops, after, .. } = *part;
        let has_ties = !after.is_empty() && ops.iter().any(|op| after.contains_key(op));
        let may_have_footprints =
            kind == SpecKind::Custom || kind.definition().is_some_and(Definition::has_footprints);
        let object = |op: &OpId| object_of(history, kind, *op);
        let is_within_tick = |&&op: &&OpId| history.start(op) == history.end(op) && after.contains_key(&op);

        Self {
            has_unknown_outcomes: ops.iter().any(|&op| history.outcome(op) == Outcome::Info),
            has_footprints: may_have_footprints
                && history.custom_type().is_none_or(|spec| spec.has_footprints()),
            is_in_doubt: part.is_in_doubt(),
            has_ties,
            history_has_ties: !after.is_empty(),
            is_joined: ops.iter().any(|op| object(op) != object(&ops[0])),
            is_coarse: has_ties && 2 * ops.iter().filter(is_within_tick).count() > ops.len(),
            is_atomic: matches!(model, Model::Linearizable | Model::Strict) && !levels::count(history, model),
            redelivers: kind == SpecKind::Queue && end_by_themselves(history),
            ..Self::plain(kind, model, ask, ops.len(), budgets)
        }
    }

    /// A share in steps.
    pub(super) fn steps_for(&self, share: Share) -> u64 {
        let asked = self.ask.steps(self.budgets.quick);
        match share {
            Share::Short => self.budgets.short_search.steps(self.length),
            Share::Brief => asked.min(work::steps(self.budgets.brief_factored)),
            Share::Lengthy => asked.min(work::steps(self.budgets.lengthy_factored)),
            Share::Floor => work::steps(self.budgets.plain_search),
            Share::Direct | Share::OnePass | Share::Asked | Share::Last => asked,
        }
    }
}
