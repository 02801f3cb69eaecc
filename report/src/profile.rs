//! A profile for people: its headline, the leading models, its anomalies, and on request the lattice.

mod brief;

use super::headline::{Headline, failure, lead};
use super::human::opening::{Openings, known, profile_line, role, why};
use super::human::{notes, paragraph, picture, told};
use super::lattice::{Lines, draw};
use super::leading::{LeadingModels, is_counted};
use super::levels::draw_levels;
use super::look::{Look, Role};
use super::mark::{Mark, OpenModel, incidental, left_open, precedence};
use super::matrix::{Matrix, Row, terminal};
use super::record::Record;
use super::{Anomalies, CheckResult, CheckStatus, Exit, NOTHING, VerdictKind};
use tribunal_explain::{Explanation, Lattice};
use tribunal_history::history::History;
use tribunal_history::model::{Guarantees, Model};

/// How much of a profile a terminal shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProfileView {
    /// The leading models, the anomalies that occur, and one explanation.
    Brief,
    /// The same, and at the end of the report the options that show more.
    BriefWithHint,
    /// Every model, in the lattice.
    All,
}

/// How a profile is shown.
#[derive(Clone, Copy)]
pub(crate) struct ProfileStyle<'a> {
    pub(crate) look: &'a Look,
    pub(crate) view: ProfileView,
    /// Without the lattice.
    pub(crate) quiet: bool,
    /// With the diagram of a violation.
    pub(crate) walks: bool,
}

/// What ends a brief report on profiles.
pub(crate) const HINT: &str = "--all shows every model, and --explain draws a violation";

/// What a fresh profile has beside its records. Only the lattice and the diagrams need it.
#[derive(Clone, Copy)]
pub(crate) struct AtHand<'a> {
    /// One for each record.
    pub(crate) results: &'a [CheckResult],
    pub(crate) history: &'a History,
}

impl AtHand<'_> {
    /// Why the model at this place is violated, with a diagram.
    fn drawn(self, at: usize, look: &Look) -> String {
        let result = &self.results[at];
        let Some(explanation) = &result.explanation else { return String::new() };
        let why = paragraph(&format!("why not {}:", result.model), "  ", look, Role::Plain);
        why + &picture(self.history, explanation, look)
    }
}

/// The profile of one history, with a headline for each of its records.
///
/// `row` is its row, if the caller has built that.
pub(crate) fn human(
    records: &[Record],
    headlines: &[Headline],
    row: Option<&Row>,
    at_hand: Option<AtHand<'_>>,
    ProfileStyle { look, view, quiet, walks }: ProfileStyle<'_>,
) -> String {
    let shows_all = view == ProfileView::All && at_hand.is_some();
    let drawing = if walks { at_hand } else { None };
    let leading = LeadingModels::of(records);
    let mut openings = Openings::new(look);
    let mut text = opening(records, headlines, &leading, &mut openings, look) + "\n";

    // The violation of a required model is the reason for the headline, so it comes first.
    let is_violated = headlines[lead(records, headlines)].is_violation();
    let violation = if shows_all { None } else { explained(records, headlines, &leading) };
    if is_violated && let Some(at) = violation {
        text += &explanation(records, at, drawing, look);
        text = text.trim_end().to_owned() + "\n\n";
    }

    let has_lattice = shows_all && !quiet;
    text += &brief::verdicts(&leading, !has_lattice, look);
    let row = row.cloned().unwrap_or_else(|| Row::of(records, false));
    text += &terminal::counts(&Matrix { rows: vec![row] }, look);

    if shows_all && let Some(AtHand { results, history }) = at_hand {
        text = text.trim_end().to_owned() + "\n\n";
        text.extend(has_lattice.then(|| lattice(results, history, look)));
        text += &summary(results, records, look);
        if walks && let Some(at) = first_explained(results) {
            text += &explanation(records, at, drawing, look);
        }
    } else {
        text += &brief::remarks(records, &leading, look);
        if !is_violated && let Some(at) = violation {
            text += &explanation(records, at, drawing, look);
        }
        text += &brief::notes(records, &leading, look);
    }

    text.extend(records.iter().map(|record| known(record, look)));
    let failing = headlines.iter().filter(|headline| headline.exit != Exit::Empty);
    let others = headlines.iter().zip(records).filter(|(_, record)| !record.problems.is_empty());
    text.extend(failing.chain(others.map(|other| other.0)).map(|headline| openings.rest(headline)));
    text.trim_end().to_owned() + "\n\n"
}

/// The place of the violation that a profile explains by default.
pub(crate) fn explained(
    records: &[Record],
    headlines: &[Headline],
    leading: &LeadingModels,
) -> Option<usize> {
    let first = lead(records, headlines);
    if headlines[first].is_violation() {
        return Some(first);
    }
    brief::weakest_violation(records, leading)
}

/// Why the model at this place is violated: in a sentence, or with a diagram if there is a `drawing`.
fn explanation(records: &[Record], at: usize, drawing: Option<AtHand<'_>>, look: &Look) -> String {
    drawing.map_or_else(|| brief::explanation(&records[at], look), |at_hand| at_hand.drawn(at, look))
}

/// The place of the first weakest violation that has an explanation.
fn first_explained(results: &[CheckResult]) -> Option<usize> {
    let weakest = frontier(results, Mark::Violated).find(|result| result.explanation.is_some())?;
    results.iter().position(|result| result.model == weakest.model)
}

/// `a.jsonl: profile: fifo holds; causal does not`. If the profile fails, it says that instead, and why.
pub(crate) fn opening(
    records: &[Record],
    headlines: &[Headline],
    leading: &LeadingModels,
    openings: &mut Openings<'_>,
    look: &Look,
) -> String {
    let first = lead(records, headlines);
    let record = &records[first];
    let headline = &headlines[first];

    let elapsed_ms = records.iter().map(|record| record.elapsed_ms).sum();
    let whole = Record { elapsed_ms, reads: None, spec: records[0].spec.clone(), ..record.clone() };
    let subject = match record.is_optional && headline.overrules || headline.exit == Exit::Good {
        true => "profile".to_owned(),
        false => format!("profile: {}", record.model),
    };
    if headline.exit == Exit::Good {
        return profile_line(&whole, &subject, (&leading.gist(), Role::Plain), look);
    }

    let word = failure(headline.exit, headline.is_violation()).in_terminal();
    let answer = profile_line(&whole, &subject, (&word, role(headline.exit)), look);
    if headline.overrules {
        return answer + &openings.reason(record, headline);
    }
    if headline.is_violation() {
        return answer;
    }
    let reason = record.error_with_line().unwrap_or_else(|| why(record));
    answer + &paragraph(&reason, "  ", look, Role::Plain) + &openings.rest(headline)
}

/// Whether a limit has ended a profile before any verdict, so that all its results say the same.
pub(crate) fn is_stopped(records: &[Record]) -> bool {
    records.iter().any(|record| record.is_optional)
        && records.iter().all(|record| record.verdict == VerdictKind::Unknown)
}

/// The report of such a profile.
pub(crate) fn stopped(records: &[Record], headlines: &[Headline], look: &Look) -> String {
    let mut openings = Openings::new(look);
    let first = lead(records, headlines);
    let whole = Record { model: "profile".into(), ..records[first].clone() };

    let mut text = openings.of_result(&whole, &headlines[first]);
    text.extend(headlines.iter().map(|headline| openings.rest(headline)));
    text + &notes(records.iter(), look)
}

/// Every model with its mark, and the legend.
fn lattice(results: &[CheckResult], history: &History, look: &Look) -> String {
    let levels = results.iter().any(|result| matches!(result.model, Model::Isolation(_)));
    let mut text = String::new();

    let mark = |model: Model| mark_of(results, model, look);
    let picture = if history.is_protocol() {
        Vec::new()
    } else if levels {
        draw_levels(look, &mark)
    } else {
        draw(lines(results, history), look, &mark)
    };
    for line in picture {
        text.push_str(&line);
        text.push('\n');
    }
    let others = results.iter().filter(|result| {
        !Model::NAMED.contains(&result.model) && !matches!(result.model, Model::Isolation(_))
    });
    for result in others {
        let (mark, role) = mark(result.model);
        text.push_str(&format!("    {}\n", look.paint(role, &format!("{mark} {}", result.model))));
    }
    text.push('\n');
    text.push_str(&terminal::legend(results.iter().map(CheckResult::mark).collect(), look));
    text
}

/// Which lines of the picture hold for the history.
fn lines(results: &[CheckResult], history: &History) -> Lines {
    let lattice = Lattice::of(history);
    let registers = results.iter().any(|result| {
        !result.model.is_one_view()
            && !matches!(result.status, CheckStatus::Inapplicable { reason: "not registers", .. })
    });
    Lines {
        sessions: lattice.implies(Model::CausalConvergent, Model::Session(Guarantees::ALL)),
        cache: lattice.implies(Model::Cache, Model::Session(Guarantees::MONOTONIC_READS)),
        one_view: !registers,
    }
}

fn mark_of(results: &[CheckResult], model: Model, look: &Look) -> (char, Role) {
    let result = results.iter().find(|result| result.model == model);
    result.map(CheckResult::mark).map_or((' ', Role::Plain), |mark| (mark.sign(look), mark.role()))
}

/// The results with a mark, in the order in which people want to see them.
pub(crate) fn marked(results: &[CheckResult], mark: Mark) -> Vec<&CheckResult> {
    let mut marked = Vec::from_iter(results.iter().filter(|result| result.mark() == mark));
    marked.sort_by_key(|result| (result.is_optional, precedence(result.model, is_frontier(result))));
    marked
}

/// The strongest models that hold, or the weakest that are violated.
fn frontier(results: &[CheckResult], mark: Mark) -> impl Iterator<Item = &CheckResult> {
    marked(results, mark).into_iter().filter(|result| is_frontier(result))
}

fn is_frontier(result: &CheckResult) -> bool {
    result.standing.is_some_and(|standing| standing.strongest || standing.weakest)
}

/// The explanations of the weakest violated models, each once, with the names of the models that share it.
fn weakest_violations(results: &[CheckResult]) -> Vec<(String, &Explanation)> {
    let mut violations: Vec<(String, &Explanation)> = Vec::new();
    for result in frontier(results, Mark::Violated) {
        let Some(explanation) = &result.explanation else { continue };
        match violations.iter_mut().find(|(_, earlier)| earlier.summary == explanation.summary) {
            Some((models, _)) => *models += &format!(", {}", result.model),
            None => violations.push((result.model.to_string(), explanation)),
        }
    }
    violations
}

/// A sentence about a profile, with its depth and what it is.
pub(crate) type Remark = (usize, Role, String);

fn summary(results: &[CheckResult], records: &[Record], look: &Look) -> String {
    let mut text: String = remarks(results)
        .iter()
        .map(|(depth, role, remark)| paragraph(remark, &"  ".repeat(1 + depth), look, *role))
        .collect();
    text.push_str(&notes(records.iter(), look));
    text.push('\n');
    text
}

/// The remark on those of the results that ran out of their budget.
fn open_models(results: &[CheckResult]) -> Option<String> {
    let open = results.iter().filter(|result| result.is_left_open).map(Record::of);
    left_open(open.filter_map(|record| OpenModel::of(&record)))
}

fn counts(results: &[CheckResult]) -> impl Iterator<Item = &Anomalies> {
    results.iter().filter_map(|result| result.anomalies.as_deref())
}

/// The strongest models that hold, the weakest that break and why, how stale reads are, and the models that are unknown or do not
/// apply.
pub(crate) fn remarks(results: &[CheckResult]) -> Vec<Remark> {
    let mut remarks: Vec<Remark> = Vec::new();
    let mut say = |remark: String, depth: usize, role: Role| remarks.push((depth, role, remark));
    let those = |wanted: &dyn Fn(&CheckResult) -> bool| -> Vec<String> {
        results.iter().filter(|result| wanted(result)).map(|result| result.model.to_string()).collect()
    };
    // A model that allows the reads which are counted against it gets a remark of its own.
    let is_lenient = |result: &CheckResult| {
        result.status.kind() == VerdictKind::Consistent && is_counted(result.model, counts(results))
    };
    let names = |mark| {
        let named = frontier(results, mark).filter(|result| !is_lenient(result));
        named.map(|result| result.model.to_string())
    };
    let strongest = Vec::from_iter(names(Mark::Holds).chain(names(Mark::HardlyTested)));
    let weakest = Vec::from_iter(names(Mark::Violated));
    if !strongest.is_empty() {
        let role = if names(Mark::Holds).next().is_some() { Role::Good } else { Role::Doubt };
        say(format!("strongest that hold: {}", strongest.join(", ")), 0, role);
    }
    if !weakest.is_empty() {
        say(format!("weakest that are violated: {}", weakest.join(", ")), 0, Role::Bad);
    }

    let mut previous: &[_] = &[];
    for (models, explanation) in weakest_violations(results) {
        let is_repeated = explanation.complete && !previous.is_empty() && explanation.operations == previous;
        let remark = if [&explanation.guarantee, &explanation.anomaly]
            .into_iter()
            .flatten()
            .any(|name| *name == models)
        {
            // The headline begins with that name already.
            format!("{}.", explanation.headline())
        } else if is_repeated && explanation.anomaly.is_none() {
            format!("{models}: violated by the same operations.")
        } else {
            format!("{models}: {}.", explanation.headline())
        };
        say(remark, 1, Role::Plain);
        previous = &explanation.operations;
    }

    let allowed = those(&is_lenient);
    if !allowed.is_empty() {
        say(
            format!("not violated, because they allow the counted reads: {}", allowed.join(", ")),
            0,
            Role::Doubt,
        );
    }
    let hardly_tested = those(&|result| result.hardly_tested);
    if !hardly_tested.is_empty() {
        let models = if marked(results, Mark::Holds).is_empty() {
            "all models that hold".into()
        } else {
            hardly_tested.join(", ")
        };
        say(format!("hardly tested: {models}"), 0, Role::Doubt);
    }
    let vacuous = those(&|result| result.vacuous);
    // If all are, the headline says so.
    if !vacuous.is_empty() && results.iter().any(CheckResult::is_telling) {
        say(
            format!("vacuous, because no result could have been wrong: {}", vacuous.join(", ")),
            0,
            Role::Faint,
        );
    }
    let telling = results.iter().filter(|result| result.is_telling());
    let bounds: Vec<String> = telling.filter_map(|result| Record::of(result).bound()).collect();
    if !bounds.is_empty() {
        say(format!("least bounds of k-atomic and delta-atomic: {}", bounds.join(", ")), 0, Role::Plain);
    }
    if let Some(remark) = open_models(results) {
        say(remark, 0, Role::Doubt);
    }
    for result in results.iter().filter(|result| !result.is_left_open) {
        if let CheckStatus::Unknown { reason, progress } = &result.status {
            let progress = if progress.is_empty() { String::new() } else { format!("; {progress}") };
            say(format!("{}: {}{progress}", result.model, told(reason)), 0, Role::Doubt);
        }
    }
    if let Some(strict) = results.iter().find(|result| result.is_incidental()) {
        say(incidental().text(strict.audience), 0, Role::Faint);
    }
    let mut reasons: Vec<&str> = Vec::new();
    for result in results {
        if let CheckStatus::Inapplicable { reason, .. } = &result.status
            && !reasons.contains(reason)
        {
            reasons.push(reason);
        }
    }
    for reason in reasons {
        let models = those(
            &|result| matches!(result.status, CheckStatus::Inapplicable { reason: other, .. } if other == reason),
        );
        let why = match reason {
            "no times" => "the history has no times",
            "no instants" => "clients see intervals, not instants",
            "not registers" => "the history is not one of registers",
            "several writers" => "several processes write a key",
            "cas" => "the history has a cas",
            NOTHING => "the history has no operations",
            "transactions" => "the history is one of transactions",
            "no cursors" => "no read is marked as one through a cursor",
            "no replica" => "a read does not say at which replica it ran",
            other => other,
        };
        let apply = if models.len() == 1 { "does" } else { "do" };
        let models = if models.len() > 8 { "the other models".to_owned() } else { models.join(", ") };
        say(format!("{models} {apply} not apply: {why}"), 0, Role::Faint);
    }
    remarks
}
