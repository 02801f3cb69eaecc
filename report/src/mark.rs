//! A verdict as a profile shows it to people, and the order in which they want to see the models.

use crate::look::{Look, Role};
use crate::record::Record;
use crate::relevance::CORE;
use crate::result::{CheckResult, VerdictKind};
use serde::{Deserialize, Serialize};
use tribunal_history::advice::{Phrase, Setting, say};
use tribunal_history::model::Model;
use tribunal_history::verdict::LeastBound;

/// What a report says in place of the explanation of an [`Mark::Incidental`] violation.
pub(crate) fn incidental() -> Phrase {
    let remark = say("strict does not hold, as in any store whose operations take time; ");
    remark + Setting::require("strict") + " shows why"
}

/// A model of a profile that ran out of its budget.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenModel {
    model: Model,
    least_bound: Option<LeastBound>,
}

impl OpenModel {
    pub(crate) fn of(record: &Record) -> Option<Self> {
        if !record.is_left_open {
            return None;
        }
        Some(Self { model: record.model.parse().ok()?, least_bound: record.least_bound })
    }

    fn with_bounds(self) -> String {
        match self.least_bound {
            Some(bounds) if !bounds.is_trivial() => format!("{} ({bounds})", self.model),
            _ => self.model.to_string(),
        }
    }
}

/// Names the open models of a profile with what is known of them, and says how to search on.
pub(crate) fn left_open(models: impl Iterator<Item = OpenModel>) -> Option<String> {
    let mut open = Vec::from_iter(models);
    open.sort_by_key(|open| !CORE.contains(&open.model));

    let names = Vec::from_iter(open.iter().map(|open| open.with_bounds())).join(", ");
    let first = open.first()?.model;
    Some(format!("open after a short search: {names}; to search on, add --require {first} or --timeout 1m"))
}

/// A verdict, in the order of a legend.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Debug)]
pub(crate) enum Mark {
    Holds,
    HardlyTested,
    Vacuous,
    /// A guarantee about writes holds alone, but is violated together with monotonic reads.
    ViolatedPair,
    Violated,
    Unknown,
    /// `k-atomic` and `delta-atomic` without a bound hold however stale the reads are.
    Measured,
    /// `strict` is violated, but nothing that it implies, and nobody has asked for it.
    Incidental,
    Inapplicable,
    Error,
}

/// What a mark depends on. A fresh result and a stored one both have it.
struct Facts {
    verdict: VerdictKind,
    /// The model, if nobody has asked for it.
    unasked: Option<Model>,
    is_vacuous: bool,
    is_hardly_tested: bool,
    has_violated_pair: bool,
    /// It is among the weakest violations, and the user does not expect it.
    is_news: bool,
}

impl Mark {
    pub(crate) fn of(record: &Record) -> Self {
        Self::of_facts(&Facts {
            verdict: record.verdict,
            unasked: record.model.parse().ok().filter(|_| record.is_optional),
            is_vacuous: record.vacuous,
            is_hardly_tested: record.hardly_tested,
            has_violated_pair: record.violated_pair,
            is_news: record.weakest && record.known.is_none(),
        })
    }

    fn of_facts(facts: &Facts) -> Self {
        let is_unbounded = matches!(facts.unasked, Some(Model::KAtomic(None) | Model::DeltaAtomic(None)));

        match facts.verdict {
            VerdictKind::Consistent if facts.has_violated_pair => Self::ViolatedPair,
            VerdictKind::Consistent if facts.is_vacuous => Self::Vacuous,
            VerdictKind::Consistent if is_unbounded => Self::Measured,
            VerdictKind::Consistent if facts.is_hardly_tested => Self::HardlyTested,
            VerdictKind::Consistent => Self::Holds,
            VerdictKind::Violated if facts.unasked == Some(Model::Strict) && facts.is_news => {
                Self::Incidental
            }
            VerdictKind::Violated => Self::Violated,
            VerdictKind::Unknown => Self::Unknown,
            VerdictKind::Inapplicable => Self::Inapplicable,
            VerdictKind::Error => Self::Error,
        }
    }

    pub(crate) fn sign(self, look: &Look) -> char {
        match self {
            Self::Holds => look.pick('✓', 'o'),
            Self::HardlyTested => look.pick('△', '^'),
            Self::Vacuous => look.pick('○', '-'),
            Self::ViolatedPair => look.pick('◐', '%'),
            Self::Violated => look.pick('✗', 'x'),
            Self::Unknown => '?',
            Self::Measured => '=',
            Self::Incidental => '~',
            Self::Inapplicable => look.pick('·', '.'),
            Self::Error => '!',
        }
    }

    pub(crate) fn role(self) -> Role {
        match self {
            Self::Holds => Role::Good,
            Self::Violated | Self::Error => Role::Bad,
            Self::HardlyTested | Self::Vacuous | Self::ViolatedPair | Self::Unknown => Role::Doubt,
            Self::Measured | Self::Incidental | Self::Inapplicable => Role::Faint,
        }
    }

    pub(crate) fn meaning(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::HardlyTested => "holds, but hardly tested",
            Self::Vacuous => "vacuous",
            Self::ViolatedPair => "violated with monotonic-reads",
            Self::Violated => "violated",
            Self::Unknown => "unknown",
            Self::Measured => "measured",
            Self::Incidental => "not expected to hold",
            Self::Inapplicable => "does not apply",
            Self::Error => "error",
        }
    }

    /// Its entry in a legend.
    pub(crate) fn key(self, look: &Look) -> String {
        format!("{} {}", self.sign(look), self.meaning())
    }
}

impl CheckResult {
    pub(crate) fn mark(&self) -> Mark {
        // As in its record, a history without operations has passed nothing.
        if self.status.kind() == VerdictKind::Consistent && self.size.operations == 0 {
            return Mark::Inapplicable;
        }

        Mark::of_facts(&Facts {
            verdict: self.status.kind(),
            unasked: self.is_optional.then_some(self.model),
            is_vacuous: self.vacuous,
            is_hardly_tested: self.hardly_tested,
            has_violated_pair: self.violated_pair,
            is_news: self.standing.is_some_and(|standing| standing.weakest) && self.known.is_none(),
        })
    }

    /// Whether it is a violation that says nothing about the store, so that reports for people do not explain it.
    pub fn is_incidental(&self) -> bool {
        self.mark() == Mark::Incidental
    }
}

/// The place of a model that nobody has asked for: the least comes first.
///
/// Most histories have no locks, and `eventual` fails whenever a run ends without a pause.
pub(crate) fn precedence(model: Model, is_frontier: bool) -> u8 {
    match model {
        Model::Eventual => 4,
        _ if !is_frontier => 3,
        _ if model.is_synchronised() => 2,
        Model::Strict | Model::Session(_) => 0,
        _ => u8::from(!CORE.contains(&model)),
    }
}
