//! The headline of a page of several histories: the answer of the job, and counts that add up.

use super::headline::colour;
use super::{PagePriority, Section};
use crate::case_status::CaseStatus;
use crate::headline::{JOB, JobFailure};
use crate::look::Role;
use crate::matrix::Matrix;
use crate::notation::{count, grouped};
use crate::{Exit, Totals};
use maud::{Html, html};
use std::collections::BTreeMap;

/// What a page has seen, including the histories that it does not list.
#[derive(Default, Debug)]
pub(super) struct Counts {
    pub(super) histories: usize,
    with_warnings: usize,
    /// `certify` has no totals. The number of its results by their rank, word and colour.
    certificates: BTreeMap<(u8, String, &'static str), usize>,
}

impl Counts {
    pub(super) fn add(&mut self, section: &Section) {
        if section.name == JOB {
            return;
        }
        self.add_history(section.priority());

        if let [case] = &section.cases[..]
            && case.lead.is_none()
        {
            let word = if case.verdict == CaseStatus::Error { "in error" } else { case.verdict.word() };
            let kind = (section.priority().rank, word.into(), colour(section));
            *self.certificates.entry(kind).or_default() += 1;
        }
    }

    pub(super) fn add_history(&mut self, priority: PagePriority) {
        self.histories += 1;
        self.with_warnings += usize::from(!priority.lacks_warnings);
    }

    /// `violated (3 histories: 1 violated, 2 consistent)`, and the class of its colour.
    pub(super) fn answer(
        &self,
        totals: &Totals,
        profiles: &Matrix,
        failure: Option<JobFailure>,
    ) -> (String, &'static str) {
        let (subject, colour) = if profiles.compares() {
            (profiles.title(), "none")
        } else if totals.histories == 0
            && let Some((_, _, colour)) = self.certificates.keys().next()
        {
            let parts = self.certificates.iter().map(|((_, word, _), &number)| (number, word.as_str()));
            (format!("{}: {}", count(self.histories, "certificate"), listed(parts)), *colour)
        } else {
            of_totals(totals)
        };

        let colour = match failure {
            Some(failure) if failure.exit == Exit::Violated => "bad",
            Some(_) => "doubt",
            None => colour,
        };
        (JobFailure::title(failure, &subject), colour)
    }

    pub(super) fn warning_badge(&self) -> Html {
        html! { @if self.with_warnings > 0 { " " span .word .doubt { (grouped(self.with_warnings)) " with warnings" } } }
    }
}

/// The counts, worst first, and their colour in a job that passes.
fn of_totals(totals: &Totals) -> (String, &'static str) {
    let mut kinds = totals.kinds();
    kinds.sort_by_key(|kind| (kind.2 != Role::Bad, kind.2 == Role::Good));
    let Some(&(_, _, worst)) = kinds.first() else {
        return (format!("{}: nothing checked", totals.subject()), "none");
    };

    let parts = listed(kinds.iter().map(|&(number, word, _)| (number, word)));
    (format!("{}: {parts}", totals.subject()), if worst == Role::Good { "good" } else { "doubt" })
}

fn listed<'a>(parts: impl Iterator<Item = (usize, &'a str)>) -> String {
    Vec::from_iter(parts.map(|(number, word)| format!("{} {word}", grouped(number)))).join(", ")
}
