//! Which results are worth a check of another reading.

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
    /// It leaves the history without the times that a model needs.
    LosesTimes,
}

impl Risk {
    /// Almost any wrong role of a field violates the model, so only a close fit questions a pass.
    pub(crate) fn of_role(fits_closely: bool) -> Self {
        if fits_closely { Self::Both } else { Self::MayAccuse }
    }

    pub(crate) fn concerns(self, is_violation: bool, is_isolation: bool) -> bool {
        match self {
            Self::MayHide => !is_violation,
            Self::MayAccuse | Self::Explains => is_violation,
            Self::Both => true,
            Self::AccusesOrHidesIsolation => is_violation || is_isolation,
            Self::IsolationOnly => is_isolation,
            Self::LosesTimes => false,
        }
    }
}
