//! What the page opens a history with: its answer, one reason, and what to do.

use super::{Section, class, place, shortened};
use crate::Exit;
use crate::case::{Case, Lead, Status};
use crate::case_status::{CaseStatus, Stake};
use crate::headline::Headline;
use crate::repeat::RepeatCommand;
use maud::{Html, html};

impl Section {
    /// The result that decides its exit code, if that is not 0.
    pub(super) fn failure(&self) -> Option<(&Case, &Headline)> {
        Lead::failure(&self.cases)
    }

    /// Whether the article opens with the message of its failure. A diagram has the sentence of a violation.
    pub(super) fn is_reason_shown(&self) -> bool {
        let is_drawn = self.profile.is_none() && !self.details.is_empty();
        self.failure().is_some_and(|(case, _)| case.verdict != CaseStatus::Violated || !is_drawn)
    }

    /// The command that gives this section again.
    pub(super) fn command(&self) -> Option<RepeatCommand> {
        Lead::among(&self.cases)?;
        match self.cases.iter().all(|case| case.stake == Stake::Required) {
            true => RepeatCommand::check(&Vec::from_iter(&self.cases)),
            false => RepeatCommand::profile(&self.cases),
        }
    }
}

/// Why a history fails, and what to do.
pub(super) fn reason(section: &Section) -> Html {
    html! {
        @if let Some((case, headline)) = section.failure().filter(|_| section.is_reason_shown()) {
            @let (reason, quoted) = case.message.split_once('\n').unwrap_or((&case.message, ""));
            p .sentence { (place(case)) (shortened(reason, 600)) "." }
            @if !quoted.is_empty() { pre .recorded .mono { (shortened_lines(quoted)) } }
            @if let Some(remedy) = &headline.remedy { p { "What to do: " (remedy) "." } }
        }
    }
}

/// The class of a history's badge. A profile that fails nothing is neither good nor bad.
pub(super) fn colour(section: &Section) -> &'static str {
    let has_gist = Lead::among(&section.cases).is_some_and(|(_, lead)| lead.gist.is_some());
    match section.failure() {
        Some((_, headline)) if headline.exit == Exit::Violated => "bad",
        Some(_) => "doubt",
        None if has_gist || section.profile.is_some() => "none",
        None => class(gravest(section)),
    }
}

/// The verdict that counts most.
pub(super) fn gravest(section: &Section) -> Option<&Case> {
    if let Some((case, _)) = Lead::among(&section.cases) {
        return Some(case);
    }
    [Status::Failed, Status::Errored, Status::Skipped, Status::Passed, Status::Aside]
        .into_iter()
        .find_map(|status| section.cases.iter().find(|case| case.status == status))
}

/// `violated: linearizable, sequential`: the verdict that counts most, and its models. Of a profile that
/// fails nothing, the models that hold.
pub(super) fn gist(section: &Section) -> String {
    let summary =
        Lead::among(&section.cases).map_or(section.profile.as_ref(), |(_, lead)| lead.gist.as_ref());
    if let Some(summary) = summary {
        return shortened(summary, 120);
    }
    let Some(first) = gravest(section) else { return String::new() };

    let is_of_profile = Lead::among(&section.cases).is_some()
        && first.stake != Stake::Required
        && first.verdict != CaseStatus::Unknown;
    if is_of_profile || first.model.is_empty() {
        return first.verdict.to_string();
    }
    with_its_models(section, first)
}

/// The gist, and after it the other verdicts of a check.
pub(super) fn all_verdicts(section: &Section) -> String {
    let mut parts = vec![gist(section)];
    if section.cases.iter().all(|case| case.stake == Stake::Required && !case.model.is_empty()) {
        for part in section.cases.iter().map(|case| with_its_models(section, case)) {
            if !parts.contains(&part) {
                parts.push(part);
            }
        }
    }
    parts.join("; ")
}

/// The verdict of a case, and the models that have it.
fn with_its_models(section: &Section, case: &Case) -> String {
    let is_required = case.stake == Stake::Required;
    let is_alike =
        |other: &&Case| other.verdict == case.verdict && (other.stake == Stake::Required) == is_required;
    let models = Vec::from_iter(section.cases.iter().filter(is_alike).map(|case| &*case.model));

    let more = if models.len() > 4 { format!(" and {} more", models.len() - 4) } else { String::new() };
    format!("{}: {}{more}", case.answer(), models[..models.len().min(4)].join(", "))
}

/// The first lines of a quotation.
fn shortened_lines(text: &str) -> String {
    Vec::from_iter(text.lines().take(40).map(|line| shortened(line, 600))).join("\n")
}
