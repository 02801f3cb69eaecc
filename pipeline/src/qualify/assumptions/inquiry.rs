//! The loop over the other readings of a history. It checks neither models nor bounds: the caller's judge does.

use crate::caught;
use crate::read::Reader;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, infer};
use tribunal_formats::{Alternative, Assumption, AssumptionKind};

/// The other readings of one result have about this many operations together, within these limits on their number.
const OPERATIONS: usize = 1 << 16;
const LEAST_READINGS: usize = 12;
const MOST_READINGS: usize = 128;

/// What a check came to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Finding {
    Holds,
    /// It holds, but no result could have been wrong.
    Vacuous,
    Violated,
}

/// What became of another reading.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Trial {
    Same,
    Differs(Finding),
    /// The result differs if other assumptions are wrong too.
    DiffersWithOthers,
    /// The records cannot be read so.
    Unreadable,
    Undecided,
    /// The budget was used up before it.
    NotReached,
}

impl Trial {
    pub(super) fn differs(self) -> bool {
        matches!(self, Self::Differs(_) | Self::DiffersWithOthers)
    }
}

/// An assumption, and those of its other readings that concern the result.
pub(super) struct Tried<'a> {
    pub(super) assumption: &'a Assumption,
    pub(super) trials: Vec<(&'a Alternative, Trial)>,
}

impl<'a> Tried<'a> {
    pub(super) fn with(&self, is_wanted: impl Fn(Trial) -> bool) -> Vec<&'a Alternative> {
        let trials = self.trials.iter().filter(|&&(other, trial)| is_wanted(trial) && !other.only_explains());
        trials.map(|&(other, _)| other).collect()
    }

    /// A reading that removes the violation, although the records speak against it.
    pub(super) fn explanation(&self) -> Option<&'a Alternative> {
        self.trials
            .iter()
            .find(|(other, trial)| trial.differs() && other.only_explains())
            .map(|trial| trial.0)
    }

    /// Whether the result depends on it. Another data type is only advice, because a weaker one nearly always holds.
    fn matters(&self) -> bool {
        self.assumption.kind != AssumptionKind::DataType
            && self.trials.iter().any(|(other, trial)| trial.differs() && !other.only_explains())
    }
}

/// The result of a history as a data type, if it has one within the limits.
pub(super) type Judge<'a> = &'a dyn Fn(&History, Option<SpecKind>) -> Option<Finding>;

/// A result that is in question.
pub(super) struct Inquiry<'a> {
    pub(super) reader: &'a Reader,
    pub(super) finding: Finding,
    /// A bound has none.
    pub(super) model: Option<Model>,
    pub(super) judge: Judge<'a>,
}

/// A history, as the data type that it was checked as.
#[derive(Clone, Copy)]
pub(super) struct Checked<'a> {
    pub(super) history: &'a History,
    pub(super) spec: Option<SpecKind>,
}

impl Inquiry<'_> {
    /// Tries the assumptions of the reader, and some `more` of the check itself.
    pub(super) fn run<'a>(&self, checked: Checked<'a>, more: &'a [Assumption]) -> Vec<Tried<'a>> {
        let mut budget = (OPERATIONS / checked.history.len().max(1)).clamp(LEAST_READINGS, MOST_READINGS);
        self.try_all(checked, more, &[], &mut budget)
    }

    /// `settled` are the readings whose combinations with this history are tried elsewhere.
    fn try_all<'a>(
        &self,
        checked: Checked<'a>,
        more: &'a [Assumption],
        settled: &[&Alternative],
        budget: &mut usize,
    ) -> Vec<Tried<'a>> {
        let mut all = Vec::new();
        for assumption in Assumption::all(checked.history).iter().chain(more) {
            let mut trials = Vec::new();
            for other in self.open_readings(assumption, settled) {
                // A history has only a few readings of the remaining kinds, and each is tried by itself in any case.
                let cost = other.infers_again()
                    || matches!(assumption.kind, AssumptionKind::UnusedField | AssumptionKind::UnusedResult)
                    || !settled.is_empty();
                let rest = budget.checked_sub(cost.into());
                *budget = rest.unwrap_or(0);
                trials.push((
                    other,
                    rest.map_or(Trial::NotReached, |_| self.try_one(checked, assumption.kind, other)),
                ));
            }
            all.push(Tried { assumption, trials });

            // One question is all that replaces a violation.
            if self.finding == Finding::Violated && all.last().is_some_and(Tried::matters) {
                return all;
            }
        }

        if !all.iter().any(Tried::matters) {
            self.try_combinations(checked, &mut all, settled, budget);
        }
        all
    }

    /// Two assumptions may be wrong at once. So the history of each reading with the same result is questioned in turn.
    fn try_combinations(
        &self,
        checked: Checked<'_>,
        all: &mut [Tried<'_>],
        settled: &[&Alternative],
        budget: &mut usize,
    ) {
        let mut settled = settled.to_vec();
        for (other, trial) in all.iter_mut().flat_map(|tried| &mut tried.trials) {
            if !other.infers_again() && !other.keeps_operations() || other.only_explains() {
                continue;
            }
            settled.push(other);

            let has_open = |assumption| !self.open_readings(assumption, &settled).is_empty();
            if *trial != Trial::Same
                || other.keeps_operations() && !Assumption::all(checked.history).iter().any(has_open)
            {
                continue;
            }
            let Some(history) = self.read(checked, other) else { continue };

            let spec = other.spec(self.reader.spec(), checked.spec).or_else(|| infer(&history).ok());
            let next = self.try_all(Checked { history: &history, spec }, &[], &settled, budget);
            if next.iter().any(Tried::matters) {
                *trial = Trial::DiffersWithOthers;
                return;
            }
            if next.iter().flat_map(|tried| &tried.trials).any(|&(_, trial)| trial == Trial::NotReached) {
                *trial = Trial::NotReached;
            }
        }
    }

    /// The other readings that concern the result, and are not `settled`.
    fn open_readings<'a>(
        &self,
        assumption: &'a Assumption,
        settled: &[&Alternative],
    ) -> Vec<&'a Alternative> {
        // Even a role that fits loosely may give a vacuous pass some results to check.
        let lacks_results =
            self.finding == Finding::Vacuous && assumption.kind == AssumptionKind::UnusedField;
        let is_violation = self.finding == Finding::Violated || lacks_results;

        let others = assumption.others.iter().filter(|other| other.concerns(is_violation, self.model));
        let wants_explanations = self.finding == Finding::Violated && settled.is_empty();
        let others = others.filter(|other| wants_explanations || !other.only_explains());
        others.filter(|other| !settled.iter().any(|known| known.is_like(other))).collect()
    }

    fn try_one(&self, checked: Checked<'_>, kind: AssumptionKind, other: &Alternative) -> Trial {
        let Some(history) = self.read(checked, other) else { return Trial::Unreadable };
        let spec = other.spec(self.reader.spec(), checked.spec);
        let found = if history.is_empty() {
            Ok(Some(Finding::Vacuous))
        } else {
            caught(|| match other.runs(&history) {
                Some(runs) => self.judge_runs(&runs, spec),
                None => (self.judge)(&history, spec),
            })
        };
        let Ok(Some(found)) = found else { return Trial::Undecided };

        let differs = match kind {
            // A role or a type that leaves nothing to check explains nothing.
            AssumptionKind::UnusedField | AssumptionKind::DataType => {
                found != self.finding && found != Finding::Vacuous
            }
            _ => (found == Finding::Violated) != (self.finding == Finding::Violated),
        };
        if differs {
            return Trial::Differs(found);
        }

        // If the entries have missed their records, the same result proves nothing.
        let mut offered = Assumption::all(&history).iter().flat_map(|assumption| &assumption.others);
        if other.infers_again() && offered.any(|again| again.is_like(other)) {
            Trial::Undecided
        } else {
            Trial::Same
        }
    }

    /// Runs are violated if one of them is.
    fn judge_runs(&self, runs: &[History], spec: Option<SpecKind>) -> Option<Finding> {
        let mut found = Some(Finding::Holds);
        for run in runs {
            match (self.judge)(run, spec) {
                Some(Finding::Violated) => return Some(Finding::Violated),
                Some(_) => {}
                None => found = None,
            }
        }
        found
    }

    fn read(&self, checked: Checked<'_>, other: &Alternative) -> Option<History> {
        caught(|| other.read(checked.history, checked.spec).map(|history| self.reader.adapt(history))).ok()?
    }
}
