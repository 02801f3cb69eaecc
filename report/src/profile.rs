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
use super::{Anomalies, Answer, Exit, Kind, NOTHING, Outcome};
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
    pub(crate) outcomes: &'a [Outcome],
    pub(crate) history: &'a History,
}

impl AtHand<'_> {
    /// Why the model at this place is violated, with a diagram.
    fn drawn(self, at: usize, look: &Look) -> String {
        let outcome = &self.outcomes[at];
        let Some(explanation) = &outcome.explanation else { return String::new() };
        let why = paragraph(&format!("why not {}:", outcome.model), "  ", look, Role::Plain);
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
    let first = lead(records, headlines);
    let is_violated = headlines[first].is_violation();
    if is_violated && !shows_all {
        text += &explanation(records, first, drawing, look);
        text = text.trim_end().to_owned() + "\n\n";
    }

    let has_lattice = shows_all && !quiet;
    text += &brief::verdicts(&leading, !has_lattice, look);
    let row = row.cloned().unwrap_or_else(|| Row::of(records, false));
    text += &terminal::counts(&Matrix { rows: vec![row] }, look);

    if shows_all && let Some(AtHand { outcomes, history }) = at_hand {
        text = text.trim_end().to_owned() + "\n\n";
        text.extend(has_lattice.then(|| lattice(outcomes, history, look)));
        text += &summary(outcomes, records, look);
        if walks && let Some(at) = first_explained(outcomes) {
            text += &explanation(records, at, drawing, look);
        }
    } else {
        text += &brief::remarks(records, &leading, look);
        if !is_violated && let Some(at) = brief::weakest_violation(records, &leading) {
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

/// Why the model at this place is violated: in a sentence, or with a diagram if there is a `drawing`.
fn explanation(records: &[Record], at: usize, drawing: Option<AtHand<'_>>, look: &Look) -> String {
    drawing.map_or_else(|| brief::explanation(&records[at], look), |at_hand| at_hand.drawn(at, look))
}

/// The place of the first weakest violation that has an explanation.
fn first_explained(outcomes: &[Outcome]) -> Option<usize> {
    let weakest = frontier(outcomes, Mark::Violated).find(|outcome| outcome.explanation.is_some())?;
    outcomes.iter().position(|outcome| outcome.model == weakest.model)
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
        && records.iter().all(|record| record.verdict == Kind::Unknown)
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
fn lattice(outcomes: &[Outcome], history: &History, look: &Look) -> String {
    let levels = outcomes.iter().any(|outcome| matches!(outcome.model, Model::Isolation(_)));
    let mut text = String::new();

    let mark = |model: Model| mark_of(outcomes, model, look);
    let picture = if history.is_protocol() {
        Vec::new()
    } else if levels {
        draw_levels(look, &mark)
    } else {
        draw(lines(outcomes, history), look, &mark)
    };
    for line in picture {
        text.push_str(&line);
        text.push('\n');
    }
    let others = outcomes.iter().filter(|outcome| {
        !Model::NAMED.contains(&outcome.model) && !matches!(outcome.model, Model::Isolation(_))
    });
    for outcome in others {
        let (mark, role) = mark(outcome.model);
        text.push_str(&format!("    {}\n", look.paint(role, &format!("{mark} {}", outcome.model))));
    }
    text.push('\n');
    text.push_str(&terminal::legend(outcomes.iter().map(Outcome::mark).collect(), look));
    text
}

/// Which lines of the picture hold for the history.
fn lines(outcomes: &[Outcome], history: &History) -> Lines {
    let lattice = Lattice::of(history);
    let registers = outcomes.iter().any(|outcome| {
        !outcome.model.is_one_view()
            && !matches!(outcome.answer, Answer::Inapplicable { reason: "not registers", .. })
    });
    Lines {
        sessions: lattice.implies(Model::CausalConvergent, Model::Session(Guarantees::ALL)),
        cache: lattice.implies(Model::Cache, Model::Session(Guarantees::MONOTONIC_READS)),
        one_view: !registers,
    }
}

fn mark_of(outcomes: &[Outcome], model: Model, look: &Look) -> (char, Role) {
    let outcome = outcomes.iter().find(|outcome| outcome.model == model);
    outcome.map(Outcome::mark).map_or((' ', Role::Plain), |mark| (mark.sign(look), mark.role()))
}

/// The results with a mark, in the order in which people want to see them.
pub(crate) fn marked(outcomes: &[Outcome], mark: Mark) -> Vec<&Outcome> {
    let mut marked = Vec::from_iter(outcomes.iter().filter(|outcome| outcome.mark() == mark));
    marked.sort_by_key(|outcome| (outcome.is_optional, precedence(outcome.model, is_frontier(outcome))));
    marked
}

/// The strongest models that hold, or the weakest that are violated.
fn frontier(outcomes: &[Outcome], mark: Mark) -> impl Iterator<Item = &Outcome> {
    marked(outcomes, mark).into_iter().filter(|outcome| is_frontier(outcome))
}

fn is_frontier(outcome: &Outcome) -> bool {
    outcome.standing.is_some_and(|standing| standing.strongest || standing.weakest)
}

/// The explanations of the weakest violated models, each once, with the names of the models that share it.
fn weakest_violations(outcomes: &[Outcome]) -> Vec<(String, &Explanation)> {
    let mut violations: Vec<(String, &Explanation)> = Vec::new();
    for outcome in frontier(outcomes, Mark::Violated) {
        let Some(explanation) = &outcome.explanation else { continue };
        match violations.iter_mut().find(|(_, earlier)| earlier.summary == explanation.summary) {
            Some((models, _)) => *models += &format!(", {}", outcome.model),
            None => violations.push((outcome.model.to_string(), explanation)),
        }
    }
    violations
}

/// A sentence about a profile, with its depth and what it is.
pub(crate) type Remark = (usize, Role, String);

fn summary(outcomes: &[Outcome], records: &[Record], look: &Look) -> String {
    let mut text: String = remarks(outcomes)
        .iter()
        .map(|(depth, role, remark)| paragraph(remark, &"  ".repeat(1 + depth), look, *role))
        .collect();
    text.push_str(&notes(records.iter(), look));
    text.push('\n');
    text
}

/// The remark on those of the results that ran out of their budget.
fn open_models(outcomes: &[Outcome]) -> Option<String> {
    let open = outcomes.iter().filter(|outcome| outcome.is_left_open).map(Record::of);
    left_open(open.filter_map(|record| OpenModel::of(&record)))
}

fn counts(outcomes: &[Outcome]) -> impl Iterator<Item = &Anomalies> {
    outcomes.iter().filter_map(|outcome| outcome.anomalies.as_deref())
}

/// The strongest models that hold, the weakest that break and why, how stale reads are, and the models that are unknown or do not
/// apply.
pub(crate) fn remarks(outcomes: &[Outcome]) -> Vec<Remark> {
    let mut remarks: Vec<Remark> = Vec::new();
    let mut say = |remark: String, depth: usize, role: Role| remarks.push((depth, role, remark));
    let those = |wanted: &dyn Fn(&Outcome) -> bool| -> Vec<String> {
        outcomes.iter().filter(|outcome| wanted(outcome)).map(|outcome| outcome.model.to_string()).collect()
    };
    // A model that allows the reads which are counted against it gets a remark of its own.
    let is_lenient = |outcome: &Outcome| {
        outcome.answer.kind() == Kind::Consistent && is_counted(outcome.model, counts(outcomes))
    };
    let names = |mark| {
        let named = frontier(outcomes, mark).filter(|outcome| !is_lenient(outcome));
        named.map(|outcome| outcome.model.to_string())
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
    for (models, explanation) in weakest_violations(outcomes) {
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
    let hardly_tested = those(&|outcome| outcome.hardly_tested);
    if !hardly_tested.is_empty() {
        let models = if marked(outcomes, Mark::Holds).is_empty() {
            "all models that hold".into()
        } else {
            hardly_tested.join(", ")
        };
        say(format!("hardly tested: {models}"), 0, Role::Doubt);
    }
    let vacuous = those(&|outcome| outcome.vacuous);
    // If all are, the headline says so.
    if !vacuous.is_empty() && outcomes.iter().any(Outcome::is_telling) {
        say(
            format!("vacuous, because no result could have been wrong: {}", vacuous.join(", ")),
            0,
            Role::Faint,
        );
    }
    let telling = outcomes.iter().filter(|outcome| outcome.is_telling());
    let bounds: Vec<String> = telling.filter_map(|outcome| Record::of(outcome).bound()).collect();
    if !bounds.is_empty() {
        say(format!("least bounds of k-atomic and delta-atomic: {}", bounds.join(", ")), 0, Role::Plain);
    }
    if let Some(remark) = open_models(outcomes) {
        say(remark, 0, Role::Doubt);
    }
    for outcome in outcomes.iter().filter(|outcome| !outcome.is_left_open) {
        if let Answer::Unknown { reason, progress } = &outcome.answer {
            let progress = if progress.is_empty() { String::new() } else { format!("; {progress}") };
            say(format!("{}: {}{progress}", outcome.model, told(reason)), 0, Role::Doubt);
        }
    }
    if let Some(strict) = outcomes.iter().find(|outcome| outcome.is_incidental()) {
        say(incidental().text(strict.audience), 0, Role::Faint);
    }
    let mut reasons: Vec<&str> = Vec::new();
    for outcome in outcomes {
        if let Answer::Inapplicable { reason, .. } = &outcome.answer
            && !reasons.contains(reason)
        {
            reasons.push(reason);
        }
    }
    for reason in reasons {
        let models = those(
            &|outcome| matches!(outcome.answer, Answer::Inapplicable { reason: other, .. } if other == reason),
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
