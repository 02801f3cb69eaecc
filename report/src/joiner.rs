//! From results to one output: each history is rendered on the thread that checked it, and the pieces are joined in
//! their order.

mod abridged;

use super::case::Case;
use super::github::Annotations;
use super::headline::{Headline, JobFailure, add_answers, order};
#[cfg(feature = "check")]
use super::html::{Page, PagePriority, Section};
use super::human::opening::Openings;
use super::matrix::{Matrix, Row, csv, terminal};
use super::piece::{Piece, Renderer};
use super::profile::{AtHand, ProfileStyle, ProfileView};
use super::record::{Carried, Named, Record, VerdictKind};
#[cfg(feature = "verdict")]
use super::{CaseStatus, Look, junit};
use super::{
    CheckResult, Exit, ReportFormat, Role, Tally, Totals, WarningKind, github, human, json, markdown, profile,
};
use abridged::Abridger;
use tribunal_explain::Overview;
use tribunal_history::history::History;

pub use abridged::EXPLAINED;

impl Renderer {
    /// The results of one history, one for each model, with their certificates as `certificates` says.
    /// `history` is absent where it could not be read, and `tally` is its part of the exit code.
    #[cfg_attr(
        all(feature = "verdict", not(feature = "check")),
        expect(clippy::only_used_in_recursion, reason = "only the page has an overview")
    )]
    #[cfg_attr(not(feature = "verdict"), expect(unused_variables, reason = "only the page has an overview"))]
    pub fn render(
        &self,
        results: &[CheckResult],
        history: Option<&History>,
        tally: &Tally,
        overview: &Overview,
        certificates: Carried,
    ) -> Vec<Piece> {
        let has_row = self.has_row(results.iter().any(|result| result.is_optional));

        let needs_records = has_row || self.format.is_for_people();
        let records = if needs_records { Record::all(results, history) } else { Vec::new() };
        let headlines = Headline::all(&records, tally, self.unknown_passes);
        let row = has_row.then(|| Row::of(&records, self.unknown_passes));
        let case = |result: &CheckResult| Case::of_outcome(result, history, self.format, self.unknown_passes);

        let pieces = match self.format {
            ReportFormat::Csv => Vec::new(),
            ReportFormat::Human => {
                let at_hand = history.map(|history| AtHand { results, history });
                vec![self.profile(&records, &headlines, row.as_ref(), at_hand).unwrap_or_else(|| {
                    let shown = self.shown(&records, &headlines);
                    let told = Vec::from_iter(shown.map(|at| (&results[at], &records[at], &headlines[at])));
                    Piece::Told(human::results(&told, history, &self.look, self.walks), gravest(&records))
                })]
            }
            ReportFormat::Json | ReportFormat::Jsonl => {
                let records = self.answered(results, history, tally).into_iter().zip(results);
                let objects =
                    records.map(|(record, result)| json::object(record, result, history, certificates));
                objects.map(Piece::Text).collect()
            }
            ReportFormat::Junit | ReportFormat::Github => {
                results.iter().map(case).map(Box::new).map(Piece::Case).collect()
            }
            ReportFormat::Markdown => {
                let cases = Case::for_people(results.iter().map(case).collect(), &records, &headlines);
                cases.into_iter().map(Box::new).map(Piece::Case).collect()
            }
            #[cfg(not(feature = "verdict"))]
            ReportFormat::Whole => unreachable!("only the program asks for this format"),
            #[cfg(feature = "verdict")]
            ReportFormat::Whole => {
                // The program that shows the text can display all characters, whatever the locale of this process.
                let look = Look { color: false, unicode: true, ..self.look };
                let people = Self { format: ReportFormat::Human, look, ..*self };
                let of_python = Vec::from_iter(
                    results.iter().map(|one| one.addressed_to(tribunal_history::advice::Audience::Python)),
                );
                let told = people.render(&of_python, history, tally, overview, certificates).into_iter().map(
                    |piece| match piece {
                        Piece::Text(text) | Piece::Told(text, _) => text,
                        _ => String::new(),
                    },
                );
                let records = self.answered(results, history, tally);
                vec![Piece::Text(json::whole::line(told.collect(), records, results, history, certificates))]
            }
            #[cfg(feature = "check")]
            ReportFormat::Html => {
                let cases = self.cases_of_page(&records, &headlines);
                let leading = super::leading::LeadingModels::of(&records);
                let unfolded = profile::explained(&records, &headlines, &leading).map(|at| results[at].model);
                vec![Piece::Section(Box::new(Section::of(cases, results, unfolded, history, overview)))]
            }
        };
        row.map(Box::new).map(Piece::Row).into_iter().chain(pieces).collect()
    }

    /// The pieces for a page that only counts a history, if it `is_unlisted`.
    #[cfg(feature = "check")]
    pub fn render_unlisted(
        &self,
        results: &[CheckResult],
        history: Option<&History>,
        tally: &Tally,
        is_unlisted: impl FnOnce(PagePriority) -> bool,
    ) -> Option<Vec<Piece>> {
        let records = Record::all(results, history);
        let priority = PagePriority::of(
            &self.cases_of_page(&records, &Headline::all(&records, tally, self.unknown_passes)),
        );
        if !is_unlisted(priority) {
            return None;
        }

        let mut pieces = vec![Piece::Unlisted(priority)];
        if self.has_row(results.iter().any(|result| result.is_optional)) {
            pieces.insert(0, Piece::Row(Box::new(Row::of(&records, self.unknown_passes))));
        }
        Some(pieces)
    }

    #[cfg(feature = "check")]
    fn cases_of_page(&self, records: &[Record], headlines: &[Headline]) -> Vec<Case> {
        let cases = records.iter().map(|record| Case::of(record, self.unknown_passes)).collect();
        Case::for_people(cases, records, headlines)
    }

    /// The results of one history that another run found: each with the JSON object that it was read from.
    pub fn render_records(&self, results: &[(Record, String)]) -> Vec<Piece> {
        // JSON is passed on as it was read.
        let is_json = matches!(self.format, ReportFormat::Json | ReportFormat::Jsonl | ReportFormat::Whole);
        let records = Vec::from_iter(results.iter().filter(|_| !is_json).map(|(record, _)| record.clone()));
        let headlines = Headline::all(&records, &Tally::default(), self.unknown_passes);
        let is_profile = records.iter().any(|record| record.is_optional);
        let row = self.has_row(is_profile).then(|| Row::of(&records, self.unknown_passes));

        let cases = || Vec::from_iter(records.iter().map(|record| Case::of(record, self.unknown_passes)));
        let cases_for_people = || Case::for_people(cases(), &records, &headlines);
        let pieces = |cases: Vec<Case>| cases.into_iter().map(Box::new).map(Piece::Case).collect();

        let pieces = match self.format {
            ReportFormat::Csv => Vec::new(),
            ReportFormat::Human => {
                vec![self.profile(&records, &headlines, row.as_ref(), None).unwrap_or_else(|| {
                    let told = self.shown(&records, &headlines).map(|at| (&records[at], &headlines[at]));
                    let mut openings = Openings::new(&self.look);
                    let text = human::records(&Vec::from_iter(told), &mut openings, &self.look);
                    Piece::Told(text, gravest(&records))
                })]
            }
            ReportFormat::Json | ReportFormat::Jsonl | ReportFormat::Whole => {
                results.iter().map(|(_, json)| Piece::Text(json.clone())).collect()
            }
            ReportFormat::Junit | ReportFormat::Github => pieces(cases()),
            ReportFormat::Markdown => pieces(cases_for_people()),
            #[cfg(feature = "check")]
            ReportFormat::Html => vec![Piece::Section(Box::new(Section::of_cases(cases_for_people())))],
        };
        row.map(Box::new).map(Piece::Row).into_iter().chain(pieces).collect()
    }

    /// The text of a profile for a terminal. `None` for other results, and for a profile that has an error in
    /// place of its verdicts.
    fn profile(
        &self,
        records: &[Record],
        headlines: &[Headline],
        row: Option<&Row>,
        at_hand: Option<AtHand<'_>>,
    ) -> Option<Piece> {
        let Self { look, quiet, walks, profiles: view, .. } = *self;
        if records.iter().any(|record| record.relevance.is_some()) {
            let style = ProfileStyle { look: &look, view, quiet, walks };
            Some(Piece::Text(profile::human(records, headlines, row, at_hand, style)))
        } else if profile::is_stopped(records) {
            Some(Piece::Told(profile::stopped(records, headlines, &look), gravest(records)))
        } else {
            None
        }
    }

    /// The results of one history, each with what it means for the job.
    fn answered(&self, results: &[CheckResult], history: Option<&History>, tally: &Tally) -> Vec<Record> {
        let mut records = Record::all(results, history);
        add_answers(&mut records, tally, self.unknown_passes);
        records
    }

    /// Whether a history gets a row in the matrix.
    fn has_row(&self, is_profile: bool) -> bool {
        let is_for_people =
            matches!(self.format, ReportFormat::Human | ReportFormat::Markdown) || self.shows_overview();
        self.format == ReportFormat::Csv || is_profile && is_for_people
    }

    /// The places of the results that a terminal shows, with the one that decides the exit code first.
    fn shown(&self, records: &[Record], headlines: &[Headline]) -> impl Iterator<Item = usize> + use<> {
        let mut places = order(records, headlines);
        places.retain(|&at| !self.quiet || needs_attention(&records[at]));
        places.into_iter()
    }

    /// A result as a JSON object, whatever the format: the content of a certificate's file.
    pub fn object(result: &CheckResult, history: Option<&History>) -> String {
        json::object(Record::of(result), result, history, Carried::All)
    }
}

impl Record {
    /// The results of one history, with the words that a report could not find without it.
    pub fn all(results: &[CheckResult], history: Option<&History>) -> Vec<Self> {
        let records = results.iter().map(|result| Self {
            labelling_text: history.and_then(|history| human::labels(result, history)),
            ..Self::of(result)
        });
        records.collect()
    }
}

/// Whether a result is reported in spite of `--quiet`. With few successes, a pass is worth little more than a
/// vacuous one.
fn needs_attention(record: &Record) -> bool {
    record.verdict() != (VerdictKind::Consistent, false)
        || !record.problems.is_empty()
        || record.open_warnings().any(|warning| warning.name == WarningKind::FewSuccesses)
}

/// The worst verdict of a history, with the history's name, if the verdict is serious.
fn gravest(records: &[Record]) -> Option<(VerdictKind, String)> {
    let news = records.iter().filter(|record| record.known.is_none());
    let worst = news.max_by_key(|record| record.verdict.gravity())?;
    if worst.verdict.gravity() <= VerdictKind::Consistent.gravity() {
        return None;
    }
    Some((worst.verdict, worst.history.clone()))
}

/// Joins rendered results to one output.
#[derive(Debug)]
pub struct Joiner {
    renderer: Renderer,
    first: bool,
    /// For a format that begins with totals: the cases, which are written at the end.
    cases: Vec<Case>,
    #[cfg(feature = "check")]
    page: Page,
    annotations: Annotations,
    /// The warnings that belong to no result.
    job_warnings: Vec<String>,
    named: Named,
    abridger: Abridger,
    matrix: Matrix,
    /// The text of profiles, which must wait for the matrix above it.
    held: String,
}

impl Joiner {
    /// Before the first result.
    pub fn new(renderer: Renderer) -> Self {
        Self {
            renderer,
            first: true,
            cases: Vec::new(),
            #[cfg(feature = "check")]
            page: Page::default(),
            annotations: Annotations::default(),
            job_warnings: Vec::new(),
            named: Named::default(),
            abridger: Abridger::default(),
            matrix: Matrix::default(),
            held: String::new(),
        }
    }

    /// A result with the separator from the previous one. May be empty.
    pub fn piece(&mut self, piece: Piece) -> String {
        match piece {
            Piece::Text(text) => {
                let first = std::mem::replace(&mut self.first, false);
                match self.renderer.format {
                    ReportFormat::Jsonl | ReportFormat::Whole => json::inert(text) + "\n",
                    ReportFormat::Json if first => format!("[{}", json::inert(text)),
                    ReportFormat::Json => format!(",\n {}", json::inert(text)),
                    _ => self.text(&text),
                }
            }
            Piece::Told(text, grave) => {
                if let Some((kind, name)) = grave {
                    self.named.add(kind, name);
                }
                self.text(&text)
            }
            Piece::Abridgeable(forms) => {
                self.abridger.choose(forms).into_iter().map(|piece| self.piece(piece)).collect()
            }
            Piece::Row(row) => {
                self.matrix.rows.push(*row);
                String::new()
            }
            #[cfg(feature = "check")]
            Piece::Section(section) => {
                self.page.add(*section);
                String::new()
            }
            #[cfg(feature = "check")]
            Piece::Unlisted(priority) => {
                self.page.add_unlisted(priority);
                String::new()
            }
            Piece::Further(..) => String::new(),
            Piece::Case(case) if self.renderer.format == ReportFormat::Github => self.annotations.add(&case),
            Piece::Case(case) => {
                self.cases.push(*case);
                String::new()
            }
        }
    }

    /// Adds warnings about the whole job. GitHub, Markdown and HTML show them, because their readers do not see
    /// standard error.
    pub fn add_job_warnings(&mut self, warnings: &[String]) {
        self.job_warnings.extend_from_slice(warnings);
    }

    fn text(&mut self, text: &str) -> String {
        self.held += &github::plain(text);
        if self.matrix.rows.is_empty() { self.take_held() } else { String::new() }
    }

    /// The rest of a text for people that ends without totals.
    pub fn take_held(&mut self) -> String {
        std::mem::take(&mut self.held)
    }

    /// The text after the last result, where each result that fails says so itself.
    pub fn end(&mut self, totals: &Totals) -> String {
        self.end_with(totals, None)
    }

    /// The text after the last result of a check. Unless the exit code is 0, the report fails too and says why.
    pub fn conclude(&mut self, tally: &Tally) -> String {
        self.job_warnings.extend(tally.tolerance_warning(self.renderer.unknown_passes));
        let failure = JobFailure::of(tally, self.renderer.unknown_passes);
        let mut text = self.end_with(&tally.totals, failure);

        // Results are printed as they come, so the answer of a whole job can only follow them.
        let is_all_vacuous = tally.totals.histories != 1 && !tally.any_operation;
        if let Some(job @ JobFailure { exit: Exit::Empty, reason: Some(reason), .. }) = failure
            && self.renderer.format == ReportFormat::Human
            && (tally.has_job_problem || is_all_vacuous && !self.matrix.compares())
        {
            text += &format!("{}: {reason}\n", self.renderer.look.paint(Role::Doubt, job.answer().word()));
        }
        text
    }

    fn end_with(&mut self, totals: &Totals, failure: Option<JobFailure>) -> String {
        let conclusion = failure.and_then(JobFailure::conclusion);
        let conclusion = conclusion.as_deref();

        match self.renderer.format {
            ReportFormat::Json if self.first => "[]\n".into(),
            ReportFormat::Json => "]\n".into(),
            ReportFormat::Jsonl | ReportFormat::Whole => String::new(),
            ReportFormat::Human => self.end_for_terminal(totals, failure),
            ReportFormat::Csv => github::plain(&csv::document(&self.matrix)),
            #[cfg(not(feature = "verdict"))]
            ReportFormat::Junit => unreachable!("only the program asks for this format"),
            #[cfg(feature = "verdict")]
            ReportFormat::Junit => {
                let is_explained = self.cases.iter().any(|case| case.verdict == CaseStatus::NoPass);
                self.cases.extend(conclusion.filter(|_| !is_explained).map(Case::of_run));
                junit::document(&self.cases)
            }
            ReportFormat::Markdown => {
                markdown::document(&self.cases, &self.matrix, failure, &self.job_warnings)
            }
            #[cfg(feature = "check")]
            ReportFormat::Html => {
                std::mem::take(&mut self.page).finish(totals, &self.matrix, failure, &self.job_warnings)
            }
            ReportFormat::Github => {
                std::mem::take(&mut self.annotations).finish(conclusion, &self.job_warnings)
            }
        }
    }

    fn end_for_terminal(&mut self, totals: &Totals, failure: Option<JobFailure>) -> String {
        let Renderer { look, quiet, walks, profiles, .. } = self.renderer;
        let mut held = self.take_held() + &self.abridger.hint(&look);

        let has_profiles = self.matrix.rows.iter().any(Row::is_read);
        if has_profiles && profiles == ProfileView::BriefWithHint && !quiet && !walks {
            held += &human::paragraph(profile::HINT, "", &look, Role::Faint);
        }

        if self.matrix.compares() {
            let title = self.matrix.title();
            let answer = failure.map(|failure| format!("{} ({title})", failure.answer().in_terminal()));
            let matrix = github::plain(&terminal::comparison(&self.matrix, &answer.unwrap_or(title), &look));
            return if quiet { matrix } else { format!("{matrix}\n{held}") };
        }
        // The headline of a single profile has summed it up.
        if quiet && self.named.kind.is_none() || !self.matrix.rows.is_empty() {
            return held;
        }
        held + &github::plain(&human::totals(totals, &self.named, &look))
    }
}
