//! A profile for people: the core models, the counts of anomalies, the lattice with a mark at each model, and a summary.

use super::human::{facts, notes, paragraph, picture, told};
use super::lattice::{Lines, draw};
use super::levels::draw_levels;
use super::look::{Look, Role, plain_width};
use super::mark::{INCIDENTAL, Mark, OpenModel, left_open, precedence};
use super::matrix::{Matrix, Row, terminal};
use super::record::Record;
use super::{Answer, Kind, NOTHING, Outcome, VACUOUS};
use crate::text::clean;
use std::time::Duration;
use tribunal_explain::{Explanation, Lattice};
use tribunal_history::history::History;
use tribunal_history::model::{Guarantees, Model};

/// The profile of one history; without its picture if it is to be `quiet`. `row` is its row, if the caller has built that.
pub(crate) fn human(
    outcomes: &[Outcome],
    row: Option<&Row>,
    history: &History,
    look: &Look,
    quiet: bool,
) -> String {
    if outcomes.is_empty() {
        return String::new();
    }
    let levels = outcomes.iter().any(|outcome| matches!(outcome.model, Model::Isolation(_)));
    let matrix = row.map_or_else(|| matrix(outcomes), |row| Matrix { rows: vec![row.clone()] });

    let mut text = heading(outcomes, look);
    if !levels && !history.is_protocol() {
        text += &terminal::verdicts(&matrix, look);
    }
    text += &terminal::counts(&matrix, look);
    if quiet {
        return text + &summary(outcomes, history, look);
    }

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
    text.push_str(&summary(outcomes, history, look));
    text
}

/// The matrix of this history alone.
pub(crate) fn matrix(outcomes: &[Outcome]) -> Matrix {
    Matrix { rows: vec![Row::of(&Vec::from_iter(outcomes.iter().map(Record::of)), false)] }
}

/// The history's name, its size, and the time that all models took.
fn heading(outcomes: &[Outcome], look: &Look) -> String {
    let all = Outcome {
        history: outcomes[0].history.clone(),
        machines: outcomes[0].machines.clone(),
        method: None,
        anomalies: None,
        justification: None,
        examples: Vec::new(),
        notes: Vec::new(),
        allowed: Vec::new(),
        missing: Vec::new(),
        explanation: None,
        answer: Answer::Unknown { reason: "", progress: String::new() },
        elapsed: outcomes.iter().map(|outcome| outcome.elapsed).sum::<Duration>(),
        problems: Vec::new(),
        known: None,
        #[cfg(feature = "verdict")]
        lines: None,
        options: Vec::new(),
        ..outcomes[0]
    };
    let history = clean(&all.history);
    let (name, facts) = (look.paint(Role::Name, &history), facts(&Record::of(&all)));
    if plain_width(&format!("{history}: profile {facts}")) > look.width {
        return format!("{name}: profile\n{}\n", paragraph(&facts, "  ", look, Role::Faint));
    }
    format!("{name}: profile {}\n\n", look.paint(Role::Faint, &facts))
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

/// The first of the weakest violations, as `check` shows it.
pub(crate) fn counterexample(outcomes: &[Outcome], history: &History, look: &Look) -> String {
    let Some((models, explanation)) = weakest_violations(outcomes).into_iter().next() else {
        return String::new();
    };
    format!("{models}: {}\n{}", look.paint(Role::Bad, "VIOLATED"), picture(history, explanation, look))
}

/// A sentence about a profile, with its depth and what it is.
pub(crate) type Remark = (usize, Role, String);

fn summary(outcomes: &[Outcome], history: &History, look: &Look) -> String {
    let mut text: String = remarks(outcomes)
        .iter()
        .map(|(depth, role, remark)| paragraph(remark, &"  ".repeat(1 + depth), look, *role))
        .collect();
    text.push_str(&notes(outcomes.iter(), Some(history), look));
    text.push('\n');
    text
}

/// Whether the history has anomalies of the kind that has the name of this model.
fn is_counted(model: Model, outcomes: &[Outcome]) -> bool {
    let anomalies = outcomes.iter().filter_map(|outcome| outcome.anomalies.as_deref());
    anomalies.flat_map(|all| &all.counts).any(|(kind, &count)| count > 0 && kind.name() == model.name())
}

/// The strongest models that hold, the weakest that break and why, how stale reads are, and the models that are unknown or do not
/// apply.
pub(crate) fn remarks(outcomes: &[Outcome]) -> Vec<Remark> {
    let mut remarks: Vec<Remark> = Vec::new();
    let mut say = |remark: String, depth: usize, role: Role| remarks.push((depth, role, remark));
    let those = |wanted: &dyn Fn(&Outcome) -> bool| -> Vec<String> {
        outcomes.iter().filter(|outcome| wanted(outcome)).map(|outcome| outcome.model.to_string()).collect()
    };
    let names = |mark| frontier(outcomes, mark).map(|outcome| outcome.model.to_string());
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

    let allowed =
        those(&|outcome| outcome.answer.kind() == Kind::Consistent && is_counted(outcome.model, outcomes));
    if !allowed.is_empty() {
        say(
            format!("consistent, although reads are counted against it: {}", allowed.join(", ")),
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
    if !vacuous.is_empty() {
        let all = !outcomes.iter().any(Outcome::is_telling);
        let (models, role) =
            if all { ("all models".into(), Role::Doubt) } else { (vacuous.join(", "), Role::Faint) };
        say(format!("{VACUOUS}: {models}"), 0, role);
    }
    let telling = outcomes.iter().filter(|outcome| outcome.is_telling());
    let bounds: Vec<String> = telling.filter_map(|outcome| Record::of(outcome).bound()).collect();
    if !bounds.is_empty() {
        say(format!("least bounds of k-atomic and delta-atomic: {}", bounds.join(", ")), 0, Role::Plain);
    }
    let open = outcomes.iter().filter(|outcome| outcome.is_left_open).map(Record::of);
    if let Some(remark) = left_open(open.filter_map(|record| OpenModel::of(&record))) {
        say(remark, 0, Role::Doubt);
    }
    for outcome in outcomes.iter().filter(|outcome| !outcome.is_left_open) {
        if let Answer::Unknown { reason, progress } = &outcome.answer {
            let progress = if progress.is_empty() { String::new() } else { format!("; {progress}") };
            say(format!("{}: {}{progress}", outcome.model, told(reason)), 0, Role::Doubt);
        }
    }
    if outcomes.iter().any(Outcome::is_incidental) {
        say(INCIDENTAL.into(), 0, Role::Faint);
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
