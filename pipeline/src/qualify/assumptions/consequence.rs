//! What the user gets once the other readings of an assumption have been tried.

use super::inquiry::{Finding, Trial, Tried};
use crate::qualify::Question;
use tribunal_checker::advice::{Message, Phrase, at_line, say};
use tribunal_checker::history::History;
use tribunal_checker::spec::SpecKind;
use tribunal_formats::{Alternative, Assumption, AssumptionKind};
use tribunal_report::{Note, WarningKind};

/// A note for the result, or the error that replaces it.
type Consequence = Result<Option<Note>, Question>;

/// The result that was questioned.
pub(super) struct Claim<'a> {
    pub(super) history: &'a History,
    /// Its model or its bound.
    pub(super) name: Phrase,
    pub(super) finding: Finding,
    pub(super) is_bound: bool,
    pub(super) is_strict: bool,
}

impl Claim<'_> {
    pub(super) fn consequence(&self, tried: &Tried<'_>) -> Consequence {
        let (assumption, differing) = (tried.assumption, tried.with(Trial::differs));
        let Assumption { subject, line, .. } = assumption;

        if let Some(other) = self.misread_results(tried)
            && differing.is_empty()
        {
            let cause = format!(
                "the violation depends on what {subject} means: if {}, the history is violated too, but by \
                 other results",
                other.meaning()
            );
            return Err(Question {
                message: Message::new(cause).with(assumption.entries([other])),
                line: *line,
            });
        }

        let message = match assumption.kind {
            AssumptionKind::DataType => return self.of_type(tried),
            AssumptionKind::AbsentResult => return self.of_absent_results(tried),
            _ if differing.is_empty() => return Ok(self.unchecked(tried).or_else(|| explanation(tried))),
            AssumptionKind::UnusedRefusal => {
                let warning = assumption.warning(self.history).cloned();
                warning.unwrap_or_else(|| Message::new(subject)).after("a field means: ")
            }
            // Only a role that fits closely is tried on a pass, so that is an error too.
            AssumptionKind::UnusedField if !self.is_bound => {
                let is_violated = !tried.with(|trial| trial == Trial::Differs(Finding::Violated)).is_empty();
                let with = word(if is_violated { Finding::Violated } else { Finding::Holds });
                let without = word(self.finding);
                Message::new(format!(
                    "{subject} means: the history is {with} with it, and {without} otherwise"
                ))
                .with(assumption.entries(differing))
            }
            _ if self.finding == Finding::Violated => {
                let failure = if self.is_bound { "the bound is exceeded" } else { "the history is violated" };
                Message::new(format!("{subject} means: {failure} if {}", assumption.meaning()))
                    .with(assumption.entries([differing[0]]))
            }
            _ => {
                let is_alone = tried.with(|trial| trial == Trial::DiffersWithOthers).is_empty();
                let rest = if is_alone { "" } else { ", and another assumption is wrong too" };
                let what =
                    self.name.clone() + format!(" is {} if {}{rest}", self.failure(), differing[0].meaning());
                return Ok(Some(warning(assumption, "depends", what, differing)));
            }
        };
        Err(Question { message: message.after("the verdict depends on what "), line: *line })
    }

    /// The reading of a field that has the results of all reads. Without it, a report would blame sound
    /// reads.
    fn misread_results<'t>(&self, tried: &Tried<'t>) -> Option<&'t Alternative> {
        let is_violation = self.finding == Finding::Violated && !self.is_bound;
        tried
            .with(|trial| trial == Trial::Same)
            .into_iter()
            .find(|other| is_violation && other.replaces_results())
    }

    fn failure(&self) -> &'static str {
        if self.is_bound { "exceeded" } else { "violated" }
    }

    /// The warning about readings that have no result.
    fn unchecked(&self, tried: &Tried<'_>) -> Option<Note> {
        // Of the roles of an unused field, only those that are tried on a pass fit closely.
        let is_plausible = self.finding == Finding::Holds
            || !matches!(tried.assumption.kind, AssumptionKind::UnusedField | AssumptionKind::UnusedRefusal);
        let open = tried.with(|trial| match trial {
            Trial::NotReached => true,
            Trial::Undecided => is_plausible,
            Trial::Unreadable => is_plausible && self.finding != Finding::Violated,
            _ => false,
        });
        let what = format!(
            "it was assumed that {}, and the other reading has no verdict",
            tried.assumption.meaning()
        );
        if open.is_empty() { None } else { Some(warning(tried.assumption, "may depend", say(what), open)) }
    }

    /// An error, unless the file has the standard names and the options are not strict.
    fn of_absent_results(&self, tried: &Tried<'_>) -> Consequence {
        let Some(&(other, trial)) = tried.trials.iter().find(|&&(_, trial)| trial != Trial::Same) else {
            return Ok(None);
        };
        let Assumption { subject, line, .. } = tried.assumption;
        let is = if trial.differs() { "is" } else { "may be" };
        let cause = say(format!("the verdict depends on {subject}, from "))
            + at_line(*line)
            + " on: "
            + self.name.clone()
            + format!(" {is} {} if that means that nothing was there", self.failure());
        let message = Message::new(cause).with(tried.assumption.entries([other]));

        if !self.is_bound && (self.is_strict || trial.differs() && !other.is_against_default()) {
            return Err(Question { message, line: *line });
        }
        Ok(Some(Note::warn(WarningKind::Assumption, message)))
    }

    /// The note that names the data types which hold. For a map or an mv-register it is an error, because the functions may then
    /// mean something else altogether.
    fn of_type(&self, tried: &Tried<'_>) -> Consequence {
        let ask = |other: Phrase| {
            let opening = say("the verdict depends on the data type: the history is violated as ");
            let cause = opening + tried.assumption.meaning().clone() + ", " + other;
            Err(Question { message: Message::new(cause), line: 0 })
        };

        // No register returns several values, so its violation says nothing, even where the model does not apply to them.
        if let [(other, Trial::Undecided)] = tried.trials[..]
            && other.data_type() == Some(SpecKind::MvRegister)
        {
            let like = say("but its reads return several written values, like those of ");
            let unsupported =
                format!(", for which {} has no verdict; only eventual supports such siblings", self.name);
            return ask(like + other.meaning().clone() + unsupported);
        }

        let holding = tried.with(Trial::differs);
        let [first, rest @ ..] = &holding[..] else { return Ok(None) };
        if matches!(first.data_type(), Some(SpecKind::Map | SpecKind::MvRegister)) {
            return ask(say("and consistent as ") + first.meaning().clone());
        }

        // That type holds wherever another one does.
        let rest = rest.iter().filter(|other| other.data_type() != Some(SpecKind::AtLeastOnce));
        let mut note = say(format!("{}; the history is consistent as ", tried.assumption.subject))
            + first.meaning().clone();
        for other in rest {
            note = note + ", or as " + other.meaning().clone();
        }
        Ok(Some(Note::guessed_type(Message::new(note))))
    }
}

fn explanation(tried: &Tried<'_>) -> Option<Note> {
    let entries = tried.explanation()?.entries();
    let assumed = format!(", and assumes that {}", tried.assumption.meaning());
    let cause = say("the violation depends on ") + what_it_means(tried.assumption) + assumed;
    Some(Note::info(Message::new(cause).with(entries)))
}

fn warning(assumption: &Assumption, depends: &str, what: Phrase, others: Vec<&Alternative>) -> Note {
    let cause = say(format!("the result {depends} on ")) + what_it_means(assumption) + ": " + what;
    let message = Message::new(cause).with(assumption.entries_from_taken(others));
    Note::warn(WarningKind::Assumption, message)
}

fn what_it_means(Assumption { subject, line, .. }: &Assumption) -> Phrase {
    let question = say(format!("what {subject} means"));
    if *line > 0 { question.aside(at_line(*line)) } else { question }
}

fn word(finding: Finding) -> &'static str {
    match finding {
        Finding::Holds => "consistent",
        Finding::Vacuous => "without a result to check",
        Finding::Violated => "violated",
    }
}
