//! What the page opens a history with: its answer, one reason, and what to do.

use super::{Section, class, place, shortened};
use crate::Exit;
use crate::case::{Case, Lead, Status};
use crate::case_status::{CaseStatus, Stake};
use crate::headline::Headline;
use crate::notation::count;
use crate::repeat::RepeatCommand;
use maud::{Html, html};

/// The warnings that are shown below one headline.
const WARNINGS: usize = 20;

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
            p .sentence .long[reason.len() > 200] { (place(case)) (shortened(reason, 4_000)) "." }
            @if !quoted.is_empty() { pre .recorded .mono { (shortened_lines(quoted)) } }
            @if let Some(remedy) = &headline.remedy { p { "What to do: " (remedy) "." } }
        }
    }
}

/// The badge beside an answer that has warnings.
pub(super) fn warning_badge(warnings: usize) -> Html {
    html! { @if warnings > 0 { " " span .word .doubt { (count(warnings, "warning")) } } }
}

pub(super) fn warning_lines(warnings: &[String]) -> Html {
    html! {
        @for warning in warnings.iter().take(WARNINGS) { p .warning { "Warning: " (shortened(warning, 2_000)) } }
        @if warnings.len() > WARNINGS { p .faint { (count(warnings.len() - WARNINGS, "further warning")) " not shown." } }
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
    // `error: linearizable` would blame the model for a line that cannot be read.
    if is_of_profile || first.model.is_empty() || first.verdict == CaseStatus::Error {
        return first.verdict.to_string();
    }
    with_its_models(section, first)
}

/// The verdicts of a check, with the gravest first. Of other results, the gist.
pub(super) fn all_verdicts(section: &Section) -> String {
    if !section.cases.iter().all(|case| case.stake == Stake::Required && !case.model.is_empty()) {
        return gist(section);
    }
    let mut parts = Vec::new();
    for part in gravest(section).into_iter().chain(&section.cases).map(|case| with_its_models(section, case))
    {
        if !parts.contains(&part) {
            parts.push(part);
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
