//! The exit code, as a function of results.

use crate::{ProblemKind, Record, Totals, VerdictKind};
use serde::{Deserialize, Serialize};

/// Why a check that a signal has stopped is no pass.
pub const INTERRUPTED: &str = "the check was interrupted";

/// How the program ends, by number. Of two failures, the lesser number decides.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Debug)]
pub enum Exit {
    /// Nothing to complain about.
    Good = 0,
    /// A verdict is `violated`; a certificate is refuted.
    Violated = 1,
    /// Input that could not be read, or a usage error.
    BadInput = 2,
    /// A verdict is `unknown`; a certificate could not be verified.
    Unknown = 3,
    /// A pass is in doubt, proves too little, or has advice that an option denies.
    Empty = 4,
}

impl Exit {
    pub(crate) fn of(problem: ProblemKind) -> Self {
        match problem {
            ProblemKind::UnexpectedPass | ProblemKind::RunFailed | ProblemKind::AboveBound => Self::Violated,
            ProblemKind::RunError
            | ProblemKind::Inapplicable
            | ProblemKind::UnmetExpectation
            | ProblemKind::Unmeasured => Self::BadInput,
            ProblemKind::RunIncomplete => Self::Unknown,
            ProblemKind::RunInconclusive
            | ProblemKind::TooFewOperations
            | ProblemKind::Vacuous
            | ProblemKind::DeniedWarning
            | ProblemKind::ViolatedPair => Self::Empty,
        }
    }
}

/// What a run has seen. Checkpoints store it.
#[derive(Clone, Copy, Default, Serialize, Deserialize, Debug)]
pub struct Tally {
    pub totals: Totals,
    /// A required property fails: a violation in `check`, or a violation of a required model in `profile`.
    pub fails: bool,
    /// A required model does not apply.
    unfit: bool,
    /// Some history has tested all that it had to.
    pub any_operation: bool,
    /// A history had fewer operations than required.
    too_few: bool,
    /// The run has histories, but none belongs to this shard.
    pub elsewhere: bool,
    /// The work was stopped from outside. Whatever was left may be violated, so no option lets that pass.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub interrupted: bool,
    /// The gravest problem of a result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    problem: Option<ProblemKind>,
    /// The unknown verdicts that the user tolerates for their histories.
    #[serde(default)]
    tolerated: usize,
    /// The unknown verdicts of profiles that only ran out of their budget.
    #[serde(skip)]
    left_open: usize,
    /// A problem of the whole job, which belongs to none of its histories.
    #[serde(skip)]
    pub(crate) has_job_problem: bool,
}

impl Tally {
    /// The tally of one history. In a profile, only the `required` models must hold.
    pub fn of(records: &[Record], required: Option<&[String]>) -> Self {
        let mut tally = Self { totals: Totals::of(records.iter().map(Record::verdict)), ..Self::default() };

        let mut lacks_test = false;
        for record in records {
            let is_required = required.is_none_or(|required| required.contains(&record.model));
            if is_required || required == Some(&[]) {
                tally.any_operation |= record.is_telling() || record.is_accepted_as_vacuous();
                lacks_test |= record.lacks_test();
            }
            tally.interrupted |= record.is_interrupted();
            if record.is_left_open {
                tally.left_open += 1;
            } else {
                tally.tolerated += usize::from(record.tolerated && record.verdict == VerdictKind::Unknown);
            }

            if record.verdict == VerdictKind::Violated && record.known.is_some() {
                tally.totals.violated -= 1;
                tally.totals.known += 1;
            } else {
                tally.fails |= is_required && record.verdict == VerdictKind::Violated;
            }
            for problem in &record.problems {
                tally.unfit |= problem.kind == ProblemKind::Inapplicable;
                tally.too_few |= problem.kind == ProblemKind::TooFewOperations;
                tally.problem = gravest([tally.problem, Some(problem.kind)]);
            }
            tally.totals.overrule(record);
        }
        let is_excused = required == Some(&[]) && records.iter().any(Record::shows_that_run_could_fail);
        tally.any_operation &= !lacks_test || is_excused;
        tally
    }

    /// Adds a problem of the whole job.
    pub fn add_problem(&mut self, kind: ProblemKind) {
        self.has_job_problem = true;
        self.problem = gravest([self.problem, Some(kind)]);
    }

    /// Takes in what another part of the run has seen.
    pub fn add(&mut self, other: &Self) {
        self.totals.add(&other.totals);
        self.fails |= other.fails;
        self.unfit |= other.unfit;
        self.any_operation |= other.any_operation;
        self.too_few |= other.too_few;
        self.elsewhere |= other.elsewhere;
        self.interrupted |= other.interrupted;
        self.tolerated += other.tolerated;
        self.left_open += other.left_open;
        self.problem = gravest([self.problem, other.problem]);
    }

    /// The exit code. With `unknown_passes`, an unknown verdict is no failure.
    pub fn exit(&self, unknown_passes: bool) -> Exit {
        self.failure(unknown_passes).map_or(Exit::Good, |(exit, _)| exit)
    }

    /// Whether its only fault is that nothing could have been wrong.
    pub fn is_idle(&self) -> bool {
        self.exit(false) == Exit::Empty && self.problem.is_none()
    }

    /// The exit code, if only the verdicts counted.
    pub(crate) fn exit_of_verdicts(&self, unknown_passes: bool) -> Exit {
        let verdicts = Self { problem: None, unfit: false, too_few: false, any_operation: true, ..*self };
        verdicts.exit(unknown_passes)
    }

    /// Why the exit code is not 0, if no verdict says that.
    pub fn reason(&self, unknown_passes: bool) -> Option<&'static str> {
        self.failure(unknown_passes)?.1
    }

    /// The unknown verdicts that somebody has asked for.
    fn undecided(&self) -> usize {
        self.totals.unknown.saturating_sub(self.left_open)
    }

    fn failure(&self, unknown_passes: bool) -> Option<(Exit, Option<&'static str>)> {
        // The checkpoints of earlier releases have only the two flags.
        let problem = gravest([
            self.problem,
            self.unfit.then_some(ProblemKind::Inapplicable),
            self.too_few.then_some(ProblemKind::TooFewOperations),
        ]);
        let is_empty = !self.any_operation && !self.elsewhere;

        let failures = [
            self.fails.then_some((Exit::Violated, None)),
            (self.totals.errors > 0).then_some((Exit::BadInput, None)),
            (self.undecided() > self.tolerated && !unknown_passes).then_some((Exit::Unknown, None)),
            self.interrupted.then_some((Exit::Unknown, Some(INTERRUPTED))),
            problem.map(|problem| (Exit::of(problem), Some(problem.summary()))),
            is_empty.then_some((Exit::Empty, Some("nothing was checked: no result could have been wrong"))),
        ];
        failures.into_iter().flatten().min_by_key(|&(exit, _)| exit)
    }

    /// The warning that unknown verdicts do not fail the job.
    pub(crate) fn tolerance_warning(&self, unknown_passes: bool) -> Option<String> {
        let (passed, setting) = match unknown_passes {
            true => (self.undecided(), "--unknown warn"),
            false => (self.tolerated, "a [[history]] entry"),
        };
        if passed == 0 || self.interrupted {
            return None;
        }
        let verdicts = match passed {
            1 => "1 verdict is".to_owned(),
            many => format!("{many} verdicts are"),
        };
        Some(format!("{verdicts} unknown, and {setting} lets that pass"))
    }

    /// Returns the exit code, and warns about problems that the code hides or shows only as a number.
    ///
    /// If the user `sees_headlines`, those have given the reason for the code already.
    pub fn conclude(&self, unknown_passes: bool, sees_headlines: bool, warn: &mut dyn FnMut(&str)) -> Exit {
        if let Some(warning) = self.tolerance_warning(unknown_passes) {
            warn(&warning);
        }
        // A run warns about its own problems, in more detail.
        let is_said = sees_headlines && !self.interrupted;
        if !is_said && !self.problem.is_some_and(ProblemKind::is_of_run) {
            self.reason(unknown_passes).into_iter().for_each(warn);
        }
        self.exit(unknown_passes)
    }
}

impl Totals {
    /// A consistent or empty history with a problem is no pass, so it is counted as its headline says.
    fn overrule(&mut self, record: &Record) {
        let of_problems = record.problems.iter().map(|problem| Exit::of(problem.kind));
        let is_untested = record.lacks_test() && !record.vacuous && !record.is_optional;
        let Some(exit) = of_problems.min().or(is_untested.then_some(Exit::Empty)) else { return };
        match record.verdict() {
            (VerdictKind::Consistent, true) => self.vacuous -= 1,
            (VerdictKind::Consistent, false) => self.consistent -= 1,
            (VerdictKind::Inapplicable, _) if record.has_nothing_to_check() => self.inapplicable -= 1,
            _ => return,
        }

        if exit == Exit::Empty {
            self.inconclusive += 1;
        } else {
            self.failed += 1;
        }
    }
}

fn gravest(problems: impl IntoIterator<Item = Option<ProblemKind>>) -> Option<ProblemKind> {
    problems.into_iter().flatten().min_by_key(|&problem| Exit::of(problem))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_gravest_finding_decides() {
        let mut tally = Tally::default();
        assert_eq!(tally.exit(false), Exit::Empty);
        tally.any_operation = true;
        tally.totals.consistent = 1;
        assert_eq!(tally.exit(false), Exit::Good);
        tally.too_few = true;
        assert_eq!(tally.exit(false), Exit::Empty);
        tally.totals.unknown = 1;
        assert_eq!(tally.exit(false), Exit::Unknown);
        assert_eq!(tally.exit(true), Exit::Empty);
        tally.too_few = false;
        assert_eq!(tally.exit(true), Exit::Good);
        tally.totals.errors = 1;
        assert_eq!(tally.exit(true), Exit::BadInput);
        tally.totals.errors = 0;
        tally.unfit = true;
        assert_eq!(tally.exit(true), Exit::BadInput);
        tally.totals.violated = 1;
        assert_eq!(tally.exit(true), Exit::BadInput, "a profile may find violations");
        tally.fails = true;
        assert_eq!(tally.exit(false), Exit::Violated);
        assert_eq!(Tally { elsewhere: true, ..Tally::default() }.exit(false), Exit::Good);
    }
}
