//! How a result opens in a terminal: its headline with the size of the history, one reason, and what to do.

use super::help::error_lines;
use super::{effort, paragraph, size, time, told};
use crate::headline::Headline;
use crate::look::{Look, Role, plain_width};
use crate::record::{Record, VerdictKind};
use crate::text::clean;
use crate::{CaseStatus, Exit, Note, VACUOUS};
use std::collections::BTreeSet;

/// The openings of one history's results. It remembers what they have said, so that none says it again.
pub(crate) struct Openings<'a> {
    look: &'a Look,
    said: Vec<String>,
}

impl<'a> Openings<'a> {
    pub(crate) fn new(look: &'a Look) -> Self {
        Self { look, said: Vec::new() }
    }

    /// `a.jsonl: linearizable: consistent (7 operations, 3 processes, 1 key; 0.4 ms)`, and what is overruled.
    pub(crate) fn of_result(&mut self, record: &Record, headline: &Headline) -> String {
        let look = self.look;
        let Some(answer) = headline.answer() else { return verdict(record, headline, look) };

        let opening = line(record, (&answer.in_terminal(), role(headline.exit)), "", look);
        opening + &self.reason(record, headline) + &about_violation(record, look)
    }

    /// Why the headline overrules the verdict, what to do, and what the verdict still tells.
    pub(crate) fn reason(&mut self, record: &Record, headline: &Headline) -> String {
        let reason = headline.reason().map(|reason| self.quoted("", reason)).unwrap_or_default();
        let verdict = overruled(record, headline).map(|verdict| self.once("note: ", &verdict, Role::Faint));
        reason + &self.remedy(headline) + &verdict.unwrap_or_default()
    }

    /// What to do, and whatever else counts against a result.
    pub(crate) fn rest(&mut self, headline: &Headline) -> String {
        let remedy = self.remedy(headline);
        remedy + &String::from_iter(headline.reasons.iter().map(|reason| self.quoted("also: ", reason)))
    }

    fn remedy(&mut self, headline: &Headline) -> String {
        headline.remedy.as_ref().map(|remedy| self.once("help: ", remedy, Role::Plain)).unwrap_or_default()
    }

    fn once(&mut self, label: &str, text: &str, role: Role) -> String {
        if !self.is_new(text) {
            return String::new();
        }
        paragraph(&format!("{label}{text}"), "  ", self.look, role)
    }

    fn quoted(&mut self, label: &str, reason: &str) -> String {
        if !self.is_new(reason) {
            return String::new();
        }
        let (cause, quoted) = reason.split_once('\n').unwrap_or((reason, ""));
        let mut text = paragraph(&format!("{label}{cause}"), "  ", self.look, Role::Plain);

        // The bar keeps a server's output from passing for a line of the report.
        text.extend(quoted.lines().map(|line| paragraph(line, "  | ", self.look, Role::Faint)));
        text
    }

    fn is_new(&mut self, text: &str) -> bool {
        let is_new = !self.said.iter().any(|said| said == text);
        self.said.extend(is_new.then(|| text.to_owned()));
        is_new
    }
}

pub(crate) fn role(exit: Exit) -> Role {
    match exit {
        Exit::Good => Role::Good,
        Exit::Violated | Exit::BadInput => Role::Bad,
        Exit::Unknown | Exit::Empty => Role::Doubt,
    }
}

/// What an overruled verdict adds to the reason, so that nobody takes a failure for a violation of the model.
fn overruled(record: &Record, headline: &Headline) -> Option<String> {
    let model = &record.model;
    match record.verdict {
        _ if !headline.overrules || record.is_optional => None,
        VerdictKind::Consistent if headline.exit != Exit::Empty && !record.vacuous => {
            let bound = record.bound().map(|bound| format!(" ({bound})")).unwrap_or_default();
            Some(format!("{model} itself is not violated{bound}"))
        }
        VerdictKind::Unknown => Some(format!("{model} itself is UNKNOWN: {}", why(record))),
        VerdictKind::Error => Some(format!("error: {}", record.error_with_line()?)),
        VerdictKind::Consistent | VerdictKind::Violated | VerdictKind::Inapplicable => None,
    }
}

/// The headline of a result whose verdict is the answer.
fn verdict(record: &Record, headline: &Headline, look: &Look) -> String {
    let opening = |word: &str, role, rest: &str| line(record, (word, role), rest, look);
    let name = || look.paint(Role::Name, &clean(&record.history));

    match record.verdict {
        VerdictKind::Consistent if record.vacuous => opening(VACUOUS, Role::Doubt, ""),
        VerdictKind::Consistent => {
            let bound = record.bound().map(|bound| format!(", {bound}")).unwrap_or_default();
            opening(&format!("consistent{bound}"), Role::Good, "")
        }
        VerdictKind::Violated => {
            let expected = if record.known.is_some() { " as expected" } else { "" };
            opening("VIOLATED", Role::Bad, expected) + &about_violation(record, look)
        }
        VerdictKind::Unknown => {
            let tolerated = if headline.exit == Exit::Good { " (tolerated)" } else { "" };
            opening("UNKNOWN", Role::Doubt, &format!(": {}{tolerated}", why(record)))
        }
        VerdictKind::Inapplicable if record.has_nothing_to_check() => {
            let why = record.summary.as_deref().unwrap_or("no result was recorded");
            opening(CaseStatus::Empty.word(), Role::Doubt, &format!(": {why}"))
        }
        VerdictKind::Inapplicable => {
            format!("{}: {}: does not apply: {}\n", name(), record.model, why(record))
        }
        VerdictKind::Error => {
            let fault = record.error.as_ref();
            let place = match fault.map_or((None, None), |fault| (fault.line, fault.column)) {
                (None, _) => String::new(),
                (Some(line), None) => format!(":{line}"),
                (Some(line), Some(column)) => format!(":{line}:{column}"),
            };
            let message = fault.map_or("no reason was given".into(), |fault| error_lines(&fault.message));
            format!("{}{place}: {}: {message}\n", name(), look.paint(Role::Bad, "error"))
        }
    }
}

/// `HISTORY: MODEL: WORD` and the `rest`, with the facts of the record after it or below it.
fn line(record: &Record, (word, role): (&str, Role), rest: &str, look: &Look) -> String {
    let head = head(record, &record.model, (word, role), look) + rest;
    let plain_head = [&record.history, ": ", &record.model, ": ", word, rest, " "].concat();

    if plain_width(&plain_head) + width_of_facts(record) <= look.width {
        return format!("{head} {}\n", look.paint(Role::Faint, &facts(record)));
    }
    format!("{head}\n{}", facts_below(record, look))
}

/// The headline of a profile. It sums up many results, so it has its line to itself, without a duration.
pub(crate) fn profile_line(record: &Record, subject: &str, answer: (&str, Role), look: &Look) -> String {
    format!("{}\n{}", head(record, subject, answer, look), facts_below(record, look))
}

fn head(record: &Record, subject: &str, (word, role): (&str, Role), look: &Look) -> String {
    let name = look.paint(Role::Name, &clean(&record.history));
    format!("{name}: {subject}: {}", look.paint(role, word))
}

fn facts(record: &Record) -> String {
    format!("({}; {})", size(record), effort(record))
}

/// With room for any usual time, so that lines break alike in each run.
fn width_of_facts(record: &Record) -> usize {
    plain_width(&facts(record)) + "10.0 ms".len().saturating_sub(time(record.elapsed_ms).len())
}

fn facts_below(record: &Record, look: &Look) -> String {
    let lines = |text: &str| paragraph(text, "  ", look, Role::Faint);
    if "  ".len() + width_of_facts(record) <= look.width {
        return lines(&facts(record));
    }
    lines(&format!("({};", size(record))) + &lines(&format!("{})", effort(record)))
}

/// `a.jsonl: causal: VIOLATED`, with the names of its warnings in place of all that explains it.
pub(crate) fn name_violation(record: &Record, look: &Look) -> String {
    let name = look.paint(Role::Name, &clean(&record.history));
    let word = look.paint(Role::Bad, "VIOLATED");
    let expected = if record.known.is_some() { " as expected" } else { "" };
    let mut text = format!("{name}: {}: {word}{expected}", record.model);

    let warnings = BTreeSet::from_iter(record.open_warnings().map(|warning| warning.name.name()));
    if !warnings.is_empty() {
        let names = Vec::from_iter(warnings).join(", ");
        text += &look.paint(Role::Doubt, &format!(" (warning: {names})"));
    }
    text + "\n" + &about_violation(record, look)
}

/// Why there is no verdict.
pub(crate) fn why(record: &Record) -> String {
    let reason = told(record.reason.as_deref().unwrap_or("no reason was given"));
    record.summary.as_ref().map_or_else(|| reason.to_owned(), |summary| format!("{reason}; {summary}"))
}

/// That a violation is known, or rests on a guess.
fn about_violation(record: &Record, look: &Look) -> String {
    if record.verdict != VerdictKind::Violated {
        return String::new();
    }
    let guesses = record.notes.iter().filter(|note| matches!(note, Note::GuessedType(_)));
    let guesses = guesses.map(|note| paragraph(&clean(&note.to_string()), "  ", look, Role::Doubt));
    known(record, look) + &String::from_iter(guesses)
}

/// The line about a violation that the user expects, if it is one.
pub(crate) fn known(record: &Record, look: &Look) -> String {
    let Some(reason) = &record.known else { return String::new() };
    paragraph(&clean(&format!("known violation of {}: {reason}", record.model)), "  ", look, Role::Doubt)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_quotes_its_further_lines_and_is_said_once() {
        let look = Look { color: false, unicode: true, width: 80 };
        let mut openings = Openings::new(&look);
        let reason = "it crashed:\na: consistent\r\nb";

        assert_eq!(openings.quoted("", reason), "  it crashed:\n  | a: consistent\n  | b\n");
        assert_eq!(openings.quoted("also: ", reason), "");
    }
}
