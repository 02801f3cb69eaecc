//! A profile for people: the lattice with a mark at each model, and a summary.

use super::human::{facts, notes, paragraph, picture, told};
use super::lattice::{Lines, draw};
use super::levels::draw_levels;
use super::look::{Look, Role, plain_width};
use super::record::Record;
use super::{Answer, NOTHING, Outcome, VACUOUS};
use crate::text::clean;
use std::collections::BTreeMap;
use std::time::Duration;
use tribunal_explain::{Explanation, Lattice};
use tribunal_history::history::History;
use tribunal_history::model::{Guarantees, Model};

/// The profile of one history; without its picture if it is to be `quiet`.
pub(crate) fn human(outcomes: &[Outcome], history: &History, look: &Look, quiet: bool) -> String {
    if outcomes.is_empty() {
        return String::new();
    }
    let mut text = heading(outcomes, look);
    if quiet {
        return text + &summary(outcomes, history, look);
    }
    let mark = |model: Model| mark_of(outcomes, model, look);
    let levels = outcomes.iter().any(|outcome| matches!(outcome.model, Model::Isolation(_)));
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
        let (mark, role) = self::mark(outcome, look);
        text.push_str(&format!("    {}\n", look.paint(role, &format!("{mark} {}", outcome.model))));
    }
    text.push('\n');
    text.push_str(&legend(outcomes, look));
    text.push_str(&summary(outcomes, history, look));
    text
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
    outcome.map_or((' ', Role::Plain), |outcome| mark(outcome, look))
}

fn mark(outcome: &Outcome, look: &Look) -> (char, Role) {
    match &outcome.answer {
        Answer::Consistent(_) if outcome.vacuous => (look.pick('○', '-'), Role::Doubt),
        Answer::Consistent(_) => (look.pick('✓', 'o'), Role::Good),
        Answer::Violated(_) => (look.pick('✗', 'x'), Role::Bad),
        Answer::Unknown { .. } => ('?', Role::Doubt),
        Answer::Inapplicable { .. } => (look.pick('·', '.'), Role::Faint),
        Answer::Error { .. } => ('!', Role::Bad),
    }
}

/// What the marks in use mean.
fn legend(outcomes: &[Outcome], look: &Look) -> String {
    let meaning = |outcome: &Outcome| match outcome.answer {
        Answer::Consistent(_) if outcome.vacuous => (1, "vacuous"),
        Answer::Consistent(_) => (0, "holds"),
        Answer::Violated(_) => (2, "violated"),
        Answer::Unknown { .. } => (3, "unknown"),
        Answer::Inapplicable { .. } => (4, "does not apply"),
        Answer::Error { .. } => (5, "error"),
    };
    let (mut meanings, mut width) = (BTreeMap::new(), 0);
    for outcome in outcomes {
        let ((mark, role), meaning) = (mark(outcome, look), meaning(outcome));
        let plain = format!("{mark} {}", meaning.1);
        if meanings.insert(meaning, look.paint(role, &plain)).is_none() {
            width += plain_width(&plain) + 3;
        }
    }
    let gap = if width < look.width { "   " } else { "\n  " };
    format!("  {}\n\n", meanings.into_values().collect::<Vec<_>>().join(gap))
}

/// The explanations of the weakest violated models, each once, with the names of the models that share it.
fn weakest_violations(outcomes: &[Outcome]) -> Vec<(String, &Explanation)> {
    let mut violations: Vec<(String, &Explanation)> = Vec::new();
    for outcome in outcomes.iter().filter(|outcome| outcome.standing.is_some_and(|standing| standing.weakest))
    {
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

/// The strongest models that hold, the weakest that break and why, how stale reads are, and the models that are unknown or do not
/// apply.
pub(crate) fn remarks(outcomes: &[Outcome]) -> Vec<Remark> {
    let mut remarks: Vec<Remark> = Vec::new();
    let mut say = |remark: String, depth: usize, role: Role| remarks.push((depth, role, remark));
    let those = |wanted: &dyn Fn(&Outcome) -> bool| -> Vec<String> {
        outcomes.iter().filter(|outcome| wanted(outcome)).map(|outcome| outcome.model.to_string()).collect()
    };
    let standing = |outcome: &Outcome| outcome.standing.unwrap_or_default();
    let strongest = those(&|outcome| standing(outcome).strongest);
    let weakest = those(&|outcome| standing(outcome).weakest);
    if !strongest.is_empty() {
        say(format!("strongest that hold: {}", strongest.join(", ")), 0, Role::Good);
    }
    if !weakest.is_empty() {
        say(format!("weakest that are violated: {}", weakest.join(", ")), 0, Role::Bad);
    }
    for (models, explanation) in weakest_violations(outcomes) {
        // The headline of a session guarantee may begin with its name already.
        let (prefix, headline) = (format!("{models}: "), explanation.headline());
        say(format!("{prefix}{}.", headline.strip_prefix(&prefix).unwrap_or(&headline)), 1, Role::Plain);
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
        say(format!("how stale reads are: {}", bounds.join(", ")), 0, Role::Plain);
    }
    for outcome in outcomes {
        if let Answer::Unknown { reason, progress } = &outcome.answer {
            let progress = if progress.is_empty() { String::new() } else { format!("; {progress}") };
            say(format!("{}: {}{progress}", outcome.model, told(reason)), 0, Role::Doubt);
        }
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
