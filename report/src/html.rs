//! Results as one page: a single file that needs no network. Its size is bounded, however large the histories are.
//!
//! Each history is rendered where it was checked ([`Section`]). A [`Page`] keeps the sections that fit, violated ones first, and
//! says what it left out. All text of histories is escaped by maud, or goes as base64 into a script element that holds only data.
//! The page forbids all requests.

mod anomalies;
mod arrows;
mod cause;
mod chart;
mod clients;
mod cycle;
mod faults;
mod figure;
mod headline;
mod job;
mod lattice;
mod levels;
mod matrix;
pub mod network;
mod overview;
mod palette;
mod place;
#[cfg(feature = "quorum")]
mod quorum;
mod rows;
mod section;
mod single;
mod states;
mod svg;
mod timeline;

#[cfg(feature = "quorum")]
pub use quorum::{quorum_page, sizes_page};
pub use single::page;
pub use svg::svg;

use super::case::{Case, Status};
use super::case_status::{CaseFact, CaseNote, CaseStatus, Stake};
use super::headline::{JOB, JobFailure};
use super::human;
use super::markdown::fitting;
use super::matrix::{Matrix, Row};
use super::notation::{count, grouped};
use super::{CheckResult, Totals, Warning};
use crate::text::clean_lines;
use headline::{all_verdicts, colour, gist, gravest, reason, warning_badge, warning_lines};
use job::Counts;
use maud::{DOCTYPE, Html, Output, ToHtml, html};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tribunal_base::sort::Sort;
use tribunal_base::threads::join_for;
use tribunal_explain::Overview;
use tribunal_history::history::History;
use tribunal_history::model::Model;

const STYLE: &str = concat!(include_str!("html/picture.css"), include_str!("html/page.css"));
const SCRIPT: &str = concat!(include_str!("html/clients.js"), include_str!("html/page.js"));

/// Borrowed text that is HTML already, and is therefore not escaped.
struct Markup<'a>(&'a str);

impl ToHtml for Markup<'_> {
    fn append_html_to(&self, output: &mut Output) {
        output.push_already_escaped(self.0);
    }
}

/// Bytes of a page. Timelines get the room that the pictures leave.
const PAGE: usize = 1_950_000;

/// Bytes of sections that a page holds.
const BYTES: usize = 1_100_000;

/// Histories that the index lists, and the bytes of its rows.
pub const LISTED: usize = 500;
const INDEX: usize = 600_000;

/// Characters of a history's name that are shown.
const NAME: usize = 160;

/// Which histories a page lists if there are too many: the least first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Debug)]
pub struct PagePriority {
    /// The worst is 0.
    rank: u8,
    lacks_warnings: bool,
}

impl PagePriority {
    pub(crate) fn of(cases: &[Case]) -> Self {
        let rank = |case: &Case| match case.status {
            _ if case.stake == Stake::Optional && !case.fails_run() => 3,
            Status::Failed => 0,
            Status::Errored => 1,
            Status::Skipped => 2,
            Status::Passed | Status::Aside => 3,
        };
        Self {
            rank: cases.iter().map(rank).min().unwrap_or(3),
            lacks_warnings: cases.iter().all(|case| case.warnings.is_empty()),
        }
    }
}

/// What the page says of one history.
#[derive(Serialize, Deserialize, Debug)]
pub struct Section {
    name: String,
    cases: Vec<Case>,
    /// Present for a profile. The checkpoints of earlier releases have its summary here, and no lead.
    profile: Option<String>,
    /// Rendered pictures and tables; empty where there is no history to draw.
    details: String,
    /// The timeline of all clients and the table of operations.
    #[serde(default)]
    clients: String,
    /// Its place among the histories.
    order: usize,
}

impl Section {
    /// The section for a history of this run. `history` is absent if it could not be read. A profile opens with
    /// the violation of the `unfolded` model.
    pub(crate) fn of(
        cases: Vec<Case>,
        results: &[CheckResult],
        unfolded: Option<Model>,
        history: Option<&History>,
        overview: &Overview,
    ) -> Self {
        let stand = cases.iter().filter_map(|case| case.lead.as_ref()).all(|lead| !lead.headline.overrules);
        let violations = section::violations(results, unfolded);
        let details = || {
            history.map_or(String::new(), |history| {
                section::details(results, &violations, history, &overview.inapplicable, stand).into_string()
            })
        };
        let profile = results.iter().any(|result| result.standing.is_some()).then(String::new);
        // The violations of a profile lie all over the history, so its timeline marks only the one that is unfolded.
        let marked = if profile.is_some() { 1 } else { usize::MAX };
        let explanations = Vec::from_iter(violations.iter().take(marked).map(|one| one.1));
        let clients = || {
            history.filter(|history| !history.is_protocol()).map_or(String::new(), |history| {
                clients::draw(&explanations, results[0].lines.as_deref(), history, overview).into_string()
            })
        };
        let (clients, details) = join_for(history.map_or(0, History::len), clients, details);
        Self { details, profile, clients, ..Self::of_cases(cases) }
    }

    /// The section for results without their history, so pictures are text. There must be a case.
    pub(crate) fn of_cases(cases: Vec<Case>) -> Self {
        let pictures =
            cases.iter().map(|case| case.details.trim_matches('\n')).filter(|text| !text.is_empty());
        let details =
            html! { @for picture in pictures { pre .scroll .mono tabindex="0" { (picture) } } }.into_string();
        Self {
            name: cases[0].history.clone(),
            cases,
            profile: None,
            details,
            clients: String::new(),
            order: 0,
        }
    }

    /// Its claim to a place on the page.
    pub fn priority(&self) -> PagePriority {
        PagePriority::of(&self.cases)
    }

    /// The warnings about its results. A violation needs none.
    fn doubts(&self) -> impl Iterator<Item = &Warning> {
        let cases = self.cases.iter();
        let doubted = cases.filter(|case| self.profile.is_some() || case.verdict != CaseStatus::Violated);
        doubted.flat_map(|case| &case.warnings)
    }

    /// Their sentences, each once.
    fn warnings(&self) -> BTreeSet<String> {
        self.doubts().map(ToString::to_string).collect()
    }

    /// The notes of its results, without the warnings that stand above them.
    fn notes(&self) -> Vec<&CaseNote> {
        let mut notes = Vec::from_iter(self.cases.iter().flat_map(|case| &case.notes));
        notes.retain(|note| match note {
            CaseNote::Warning(warning) => !self.doubts().any(|doubt| doubt == warning),
            CaseNote::NoPass(_) | CaseNote::Other(_) => true,
        });
        notes.dedup();
        notes
    }
}

/// The page, as histories come.
#[derive(Default, Debug)]
pub(crate) struct Page {
    sections: Vec<Section>,
    seen: usize,
    counts: Counts,
}

impl Page {
    /// Adds the next history.
    pub(crate) fn add(&mut self, mut section: Section) {
        if section.details.len() > BYTES * 3 / 4 {
            section.details = section::CLIENTS.into();
        }
        section.clients = clean_lines(&section.clients).into_owned();

        section.order = self.seen;
        self.seen += 1;
        self.counts.add(&section);
        self.sections.push(section);
        // Now and then, so that memory is bounded too.
        if self.seen.is_multiple_of(32) {
            self.settle();
        }
    }

    /// Counts a history that is known to get no place.
    pub(crate) fn add_unlisted(&mut self, priority: PagePriority) {
        self.seen += 1;
        self.counts.add_history(priority);
    }

    /// Drops the sections that do not fit. Keeps the worst, and among those the earliest.
    fn settle(&mut self) {
        self.sections.sort_by_rank_of(|section| {
            let PagePriority { rank, lacks_warnings } = section.priority();
            (rank, lacks_warnings, section.order)
        });
        self.sections.truncate(LISTED);
        let mut timelines = 0;
        let mut used = 0;
        for section in self.sections.iter_mut().skip(1) {
            timelines += section.clients.len();
            if timelines > PAGE {
                section.clients = String::new();
            }
            used += section.details.len();
            if used > BYTES {
                section.details = String::new();
            }
        }
    }

    /// The histories that are shown in detail, by their places in the index: as many as fit.
    fn articles(&self, several: bool, job_warnings: &[String]) -> Vec<Option<String>> {
        // Above several histories, the heading has them.
        let job_warnings = if several { &[] } else { job_warnings };
        let mut used = 0;
        let article = |section: &Section| {
            let worth = !several || !section.details.is_empty() || section.priority().rank < 3;
            let text = worth.then(|| cleaned(article(section, several, job_warnings)))?;
            used += text.len();
            (used <= BYTES).then_some(text)
        };
        self.sections.iter().map(article).collect()
    }

    /// The document.
    pub(crate) fn finish(
        mut self,
        totals: &Totals,
        profiles: &Matrix,
        failure: Option<JobFailure>,
        job_warnings: &[String],
    ) -> String {
        self.settle();
        // A job may fail for a reason that its only history does not show, such as a late interruption.
        let own = self.sections.first().and_then(Section::failure).map(|(_, headline)| headline.exit);
        let is_unexplained = failure.is_some_and(|job| job.reason.is_some() && own != Some(job.exit));
        let several = self.seen > 1 || is_unexplained;

        let (subject, colour) = self.counts.answer(totals, profiles, failure);
        let heading = Html::from_already_escaped(cleaned(html! {
            h1 { span class={ "word whole " (colour) } { (subject) } (self.counts.warning_badge()) (warning_badge(job_warnings.len())) }
            @if let Some(conclusion) = failure.and_then(JobFailure::conclusion) { p .sentence { (conclusion) "." } }
            (warning_lines(job_warnings))
        }));

        let mut articles = self.articles(several, job_warnings);
        let index = if profiles.compares() {
            Some(self.comparison(&heading, profiles, &articles))
        } else {
            (several || articles.iter().all(Option::is_none)).then(|| self.index(&heading, &articles))
        };
        let index = index.map(Html::into_string);
        let used = articles.iter().flatten().chain(&index).map(String::len).sum::<usize>();
        let mut room = PAGE.saturating_sub(used + STYLE.len() + SCRIPT.len());
        for (article, Section { clients, .. }) in articles.iter_mut().zip(&self.sections) {
            let Some(article) = article else { continue };
            let fits = (1..=room).contains(&clients.len());
            let clients = if fits {
                clients
            } else if several {
                "<p class=\"faint\">For a timeline of all clients, check this history alone.</p>"
            } else {
                ""
            };
            room = room.saturating_sub(clients.len());
            *article = article.replacen(section::CLIENTS, clients, 1);
        }
        let title = match self.sections.first() {
            Some(section) if !several => format!("{}: {}", clip(&section.name), gist(section)),
            _ => subject,
        };
        let title = shortened(&title, 400);
        document(
            &title,
            &html! {
                @if let Some(index) = &index { (Markup(index)) }
                @for article in articles.iter().flatten() { (Markup(article)) }
            },
        )
    }

    /// The histories that have an article.
    fn detailed<'a>(&'a self, articles: &'a [Option<String>]) -> impl Iterator<Item = &'a Section> {
        let shown = self.sections.iter().zip(articles).filter(|(_, article)| article.is_some());
        shown.map(|(section, _)| section).filter(|section| section.name != JOB)
    }

    /// What opens a page of several profiles.
    fn comparison(&self, heading: &Html, profiles: &Matrix, articles: &[Option<String>]) -> Html {
        let detailed = || self.detailed(articles);
        let all = self.counts.histories;
        let article = |row: &Row| Some(detailed().find(|section| section.name == row.history)?.order);

        html! {
            section .comparison aria-label="All histories" {
                (heading)
                (matrix::comparison(&profiles.at_most(LISTED), all, article))
                div .charts { (anomalies::staleness(profiles)) }
                @if detailed().count() < all {
                    p .faint { "The page has details of " (count(detailed().count(), "history")) ". For another one, profile it alone." }
                }
            }
        }
    }

    fn index(&self, heading: &Html, articles: &[Option<String>]) -> Html {
        let (detailed, all) = (self.detailed(articles).count(), self.counts.histories);
        let rows =
            self.sections.iter().zip(articles).map(|(section, article)| row(section, article.is_some()));
        let rows = fitting(rows.map(cleaned), INDEX);
        let left = self.seen - rows.len();
        html! {
            section .index aria-label="All histories" {
                (heading)
                p .faint {
                    "Worst first. "
                    @if detailed < all { (count(detailed, "history")) " of " (grouped(all)) " in detail" }
                    @else { "All in detail" }
                    @if left > 0 { "; " (count(left, "history")) " not listed, none of them worse than these" }
                    ". A page holds at most " (LISTED) " histories, and as many details as fit in two megabytes."
                }
                div .scroll {
                    table aria-label="Histories, worst first" {
                        thead { tr { th scope="col" { "History" } th scope="col" { "Verdicts" } th scope="col" { "Why" } } }
                        tbody { (Html::from_already_escaped(rows.concat())) }
                    }
                }
            }
        }
    }
}

/// A history in the index.
fn row(section: &Section, has_article: bool) -> Html {
    html! {
        tr {
            th scope="row" {
                @if has_article { a href={ "#h" (section.order) } { (clip(&section.name)) } }
                @else { (clip(&section.name)) }
            }
            td { span class={ "word small " (colour(section)) } { (all_verdicts(section)) } }
            td {
                (beginning(gravest(section).map_or("", |case| &case.message), 240))
                @if let Some(warning) = section.warnings().first() { div .warning { (beginning(warning, 240)) } }
            }
        }
    }
}

/// HTML with its control characters escaped. Only then is its size known.
fn cleaned(markup: Html) -> String {
    clean_lines(&markup.into_string()).into_owned()
}

/// A whole document about histories.
fn document(title: &str, main: &Html) -> String {
    framed(title, "consistency of recorded histories", main, &section::footer())
}

/// The whole document around its main part.
fn framed(title: &str, topic: &str, main: &Html, footer: &Html) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                meta http-equiv="Content-Security-Policy"
                    content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";
                title { (title) " · tribunal" }
                style { (Html::from_already_escaped_const(STYLE)) }
            }
            body {
                a .skip href="#main" { "Skip to the verdicts" }
                (arrows::markers())
                header .top { span .brand { "tribunal" } span { (topic) } }
                main #main { (main) }
                footer { (footer) }
                script { (Html::from_already_escaped_const(SCRIPT)) }
            }
        }
    };
    page.into_string()
}

/// One history.
fn article(section: &Section, several: bool, job_warnings: &[String]) -> Html {
    let name = clip(&section.name);
    let warnings = Vec::from_iter(section.warnings().into_iter().chain(job_warnings.iter().cloned()));
    let verdict = html! { span class={ "word " (colour(section)) } { (gist(section)) } (warning_badge(warnings.len())) };
    let warnings = warning_lines(&warnings);

    // The size of a history that could not be read is unknown, not 0.
    let is_read = |case: &&Case| case.verdict != CaseStatus::Error || case.operations() != Some(0);
    // Nothing stands between a headline and its reason, which may be the sentence of a diagram.
    let is_drawn_first = section.failure().is_some() && !section.is_reason_shown();
    html! {
        article id={ "h" (section.order) } aria-label=(name) {
            header .history {
                @if several { h2 { (name) " " (verdict) } } @else { h1 { (name) " " (verdict) } }
                @if let Some(case) = section.cases.iter().filter(is_read).max_by_key(|case| case.facts.len()) {
                    p .facts {
                        @for fact in &case.facts { " " span { b { (value(fact)) } " " (unit(fact)) } }
                    }
                }
            }
            (reason(section))
            @if !is_drawn_first { (warnings) }
            // A profile's picture says in one look what its table says in twenty rows.
            @if section.profile.is_some() {
                (Markup(&section.details))
                details { summary { h3 { "The verdict of every model" } } (verdicts(section)) }
            } @else {
                (Markup(&section.details))
                @if is_drawn_first { (warnings) }
                (verdicts(section))
            }
            @if ["", section::CLIENTS].contains(&&*section.details) && section.priority().rank == 0 {
                p .faint { "The operations are not shown here: only the results were at hand, or the page was full." }
            }
            @if let Some(command) = section.command() {
                p { (command.introduction) }
                pre .recorded .mono .command { (shortened(&command.line, 4_000)) }
            }
        }
    }
}

/// A row for each model.
fn verdicts(section: &Section) -> Html {
    // The reason for the headline stands right below it.
    let said = section.failure().map(|(case, _)| &case.message).filter(|_| section.is_reason_shown());
    html! {
        div .scroll {
            table .verdicts aria-label="Verdicts" {
                thead { tr { th scope="col" { "Model" } th scope="col" { "Verdict" } th scope="col" { "Why" } th scope="col" { "Time" } } }
                tbody {
                    @for case in &section.cases {
                        tr {
                            th scope="row" { @if case.model.is_empty() { "certificate" } @else { (case.model) } }
                            td { (chip_word(case)) }
                            td { @if Some(&case.message) != said { (place(case)) (beginning(&case.message, 600)) } @if let Some(bound) = &case.bound { (bound) } }
                            td .number { (human::time(case.seconds * 1e3)) }
                        }
                    }
                }
            }
        }
        @for note in section.notes().iter().take(20) {
            p .note { "Note: " (shortened(&note.to_string(), 600)) }
        }
    }
}

fn value(fact: &CaseFact) -> String {
    match *fact {
        CaseFact::Operations(number) | CaseFact::Processes(number) | CaseFact::Keys(number) => {
            grouped(number)
        }
        CaseFact::Spec(_) => fact.value(),
        // Reports for programs show the same text, so it has plain numbers.
        CaseFact::Other(_, ref text) => {
            let words = text.split(' ').map(|word| word.parse().map_or_else(|_| word.to_owned(), grouped));
            Vec::from_iter(words).join(" ")
        }
    }
}

/// `keys`, or `key` if there is one.
fn unit(fact: &CaseFact) -> &str {
    match fact {
        CaseFact::Operations(1) => "operation",
        CaseFact::Processes(1) => "process",
        CaseFact::Keys(1) => "key",
        CaseFact::Spec(_) => "",
        _ => fact.name(),
    }
}

fn place(case: &Case) -> String {
    match (case.line, case.column) {
        (Some(line), Some(column)) => format!("line {line}, column {column}: "),
        (Some(line), None) => format!("line {line}: "),
        _ => String::new(),
    }
}

/// The class of a status, for its colour.
fn class(case: Option<&Case>) -> &'static str {
    match case.filter(|case| case.verdict != CaseStatus::Measured).map(|case| case.status) {
        Some(Status::Passed) => "good",
        Some(Status::Failed) => "bad",
        Some(Status::Errored) => "doubt",
        Some(Status::Skipped | Status::Aside) | None => "none",
    }
}

/// A status also has a sign, for readers who cannot see its colour.
fn sign(case: &Case) -> &'static str {
    match case.status {
        Status::Passed if case.verdict == CaseStatus::Measured => "=",
        Status::Passed => "✓",
        Status::Failed => "✗",
        Status::Errored => "?",
        Status::Skipped | Status::Aside => "–",
    }
}

fn chip_word(case: &Case) -> Html {
    html! { span class={ "chip " (class(Some(case))) } { span aria-hidden="true" { (sign(case)) " " } (case.verdict) } }
}

fn clip(name: &str) -> String {
    shortened(name, NAME)
}

/// The first clauses of a long message. Its remedies mislead if their middle is cut out.
fn beginning(message: &str, longest: usize) -> String {
    let Some((end, _)) = message.char_indices().nth(longest) else { return message.into() };
    let kept = &message[..end];
    format!("{} …", kept.rsplit_once("; ").map_or(kept, |(clauses, _)| clauses))
}

fn shortened(text: &str, longest: usize) -> String {
    super::notation::clip(text, longest)
}
