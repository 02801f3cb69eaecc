//! Which results are worth a check of another reading.

use tribunal_history::model::Model;

/// What an assumption can do to a verdict if another reading is the right one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Risk {
    MayHide,
    MayAccuse,
    Both,
    /// It may accuse, but the record says so. The violation stands, and names the other reading.
    Explains,
    /// It may accuse, and it may hide a violation of an isolation level.
    AccusesOrHidesIsolation,
    /// Both, but only for an isolation level.
    IsolationOnly,
    /// It may hide a violation, and has a data type that only the models with one order take.
    HidesInOneView,
    /// It stands in for such a reading under the other models.
    HidesInOtherModels,
    /// It leaves the history without the times that a model needs.
    LosesTimes,
}

impl Risk {
    /// Almost any wrong role of a field violates the model, so only a close fit questions a pass.
    pub(crate) fn of_role(fits_closely: bool) -> Self {
        if fits_closely { Self::Both } else { Self::MayAccuse }
    }

    /// Whether a pass of most models is checked under the reading.
    pub(crate) fn questions_pass(self) -> bool {
        matches!(self, Self::MayHide | Self::Both)
    }

    /// A bound has no model.
    pub(crate) fn concerns(self, is_violation: bool, model: Option<Model>) -> bool {
        let is_isolation = matches!(model, Some(Model::Isolation(_)));
        let is_one_view = model.is_some_and(Model::is_one_view);
        match self {
            Self::MayHide => !is_violation,
            Self::MayAccuse | Self::Explains => is_violation,
            Self::Both => true,
            Self::AccusesOrHidesIsolation => is_violation || is_isolation,
            Self::IsolationOnly => is_isolation,
            Self::HidesInOneView => !is_violation && is_one_view,
            Self::HidesInOtherModels => !is_violation && !is_one_view,
            Self::LosesTimes => false,
        }
    }
}
