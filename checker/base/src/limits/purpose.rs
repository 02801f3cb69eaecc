//! What the result of a check is used for, and so how much work it is worth.

/// What a caller needs of a check. A verdict never depends on it, but a brief check ends as `unknown` sooner.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Purpose {
    /// The check only explains a verdict. There are many such checks, and none is essential, so each gets little work.
    pub is_brief: bool,
    /// Somebody reads the refutation. Otherwise it is not minimised, which often costs more than the verdict.
    pub wants_small_evidence: bool,
    /// Somebody reads the evidence of a pass. Otherwise it may be omitted.
    pub wants_witness: bool,
}

impl Purpose {
    /// A verdict with all its evidence.
    pub const FULL: Self = Self { is_brief: false, wants_small_evidence: true, wants_witness: true };

    /// A verdict, with evidence only for a violation.
    pub const ANSWER: Self = Self { wants_witness: false, ..Self::FULL };

    /// A verdict whose evidence nobody reads.
    pub const VERDICT: Self = Self { is_brief: false, wants_small_evidence: false, wants_witness: false };

    /// The same with little work.
    #[must_use]
    pub const fn briefly(self) -> Self {
        Self { is_brief: true, ..self }
    }
}
