//! Results for GitHub: workflow commands, which become annotations at the files of histories.
//!
//! A violation, an error and an unknown verdict are `::error`. A result that passes without proof, or with a warning, is a `::warning`.
//! GitHub keeps ten of each for a step, so the worst come at the end, and the others come before them as
//! plain lines. The warnings of the job come first among the ten, and a notice has a warning of each kind
//! that only the log would show. Text is escaped for GitHub (`%`, line ends; `:` and `,` in properties), so
//! no text in a history can begin a command.

use super::case::{Case, Status};
use super::notation::count;
use crate::case_status::{CaseNote, CaseStatus};
use crate::text::{clean, clean_lines};
use crate::warning::{Warning, WarningKind};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use tribunal_base::sort::Sort;

/// How many annotations of a kind GitHub keeps for a step.
const KEPT: usize = 10;

/// The runner cuts the message of an annotation after this many units of UTF-16.
const LONGEST: usize = 4096;

/// The annotations of a run, as they come.
#[derive(Default, Debug)]
pub(crate) struct Annotations {
    errors: Vec<Annotation>,
    warnings: Vec<Annotation>,
    /// The number of cases that did not become annotations.
    left: usize,
    /// The first of their warnings of each kind, with its history.
    left_warnings: BTreeMap<WarningKind, String>,
    /// The last history, and its warnings so far.
    history: String,
    shown: Vec<Warning>,
    seen: usize,
    passed: usize,
}

#[derive(Debug)]
struct Annotation {
    /// The worst first, and among those the earliest.
    rank: (u8, usize),
    command: String,
    /// The line that goes to the log instead.
    line: String,
    history: String,
    warnings: Vec<Warning>,
}

impl Annotations {
    /// Adds a case. Returns the text that goes to the log at once.
    pub(crate) fn add(&mut self, case: &Case) -> String {
        self.seen += 1;
        self.passed += usize::from(matches!(case.status, Status::Passed | Status::Aside));

        let has_new_warning = self.record_warnings(case);
        let gravity = match case.status {
            Status::Passed | Status::Aside if has_new_warning => 1,
            Status::Passed | Status::Aside => return String::new(),
            Status::Failed | Status::Skipped => 0,
            Status::Errored if case.verdict == CaseStatus::Unknown => 2,
            Status::Errored => 1,
        };
        let (kind, kept) =
            if case.fails() { ("error", &mut self.errors) } else { ("warning", &mut self.warnings) };
        let line = format!("{kind}: {}: {}\n", clean(&title(case)), clean_lines(&message(case)));
        kept.push(Annotation {
            rank: (gravity, self.seen),
            command: annotation(case, kind),
            line: plain(&line),
            history: case.history.clone(),
            warnings: case.warnings.clone(),
        });
        let surplus = split_off_least(kept, KEPT);
        self.leave_to_log(surplus)
    }

    /// Returns whether a case has a warning that the other models of its history have not had.
    fn record_warnings(&mut self, case: &Case) -> bool {
        if self.history != case.history {
            self.history.clone_from(&case.history);
            self.shown.clear();
        }
        let new = Vec::from_iter(case.warnings.iter().filter(|warning| !self.shown.contains(warning)));
        self.shown.extend(new.iter().copied().cloned());
        !new.is_empty()
    }

    /// Returns the lines that stand for annotations which do not fit.
    fn leave_to_log(&mut self, annotations: Vec<Annotation>) -> String {
        self.left += annotations.len();
        for Annotation { history, warnings, .. } in &annotations {
            for warning in warnings {
                self.left_warnings.entry(warning.name).or_insert_with(|| format!("{history}: {warning}"));
            }
        }
        annotations.into_iter().map(|annotation| annotation.line).collect()
    }

    /// The annotations, and the last line. `conclusion` explains an exit code that no verdict does.
    pub(crate) fn finish(mut self, conclusion: Option<&str>, job_warnings: &[String]) -> String {
        let of_job = packed(job_warnings);
        let surplus = split_off_least(&mut self.warnings, KEPT - of_job.len());
        let mut text = self.leave_to_log(surplus);

        self.errors.sort_by_rank_of(|annotation| annotation.rank);
        text.extend(self.errors.iter().map(|annotation| annotation.command.as_str()));
        for message in of_job {
            let _ = writeln!(text, "::warning title=tribunal::{}", data(&message));
        }
        text.extend(self.warnings.iter().map(|annotation| annotation.command.as_str()));

        if self.left > 0 {
            let (all, left) = (self.errors.len() + self.warnings.len() + self.left, self.left);
            let more = format!(
                "{} did not pass, or had a warning; GitHub shows the worst. The log of this step has the other {left}, above its last lines.",
                count(all, "verdict")
            );
            let _ = writeln!(text, "::notice title=tribunal::{}", data(&more));
        }
        for message in packed(self.left_warnings.values()) {
            let _ = writeln!(text, "::notice title=tribunal%3A further warnings::{}", data(&message));
        }
        if let Some(conclusion) = conclusion.filter(|_| self.errors.len() < KEPT) {
            let _ = writeln!(text, "::error title=tribunal%3A no pass::{}", data(&clean_lines(conclusion)));
        }
        let _ = writeln!(text, "tribunal: {} of {} verdicts are good", self.passed, self.seen);
        text
    }
}

/// Sorts annotations, and takes out all but the worst `count`.
fn split_off_least(annotations: &mut Vec<Annotation>, count: usize) -> Vec<Annotation> {
    annotations.sort_by_rank_of(|annotation| annotation.rank);
    annotations.split_off(count.min(annotations.len()))
}

/// Messages with a warning on each line, for at most half of the annotations. The log has all warnings.
fn packed<'a>(warnings: impl IntoIterator<Item = &'a String>) -> Vec<String> {
    let mut messages: Vec<String> = Vec::new();
    for warning in warnings {
        // A text has no more units of UTF-16 than bytes.
        let line = shortened(&clean(warning), LONGEST);
        match messages.last_mut() {
            Some(last) if last.len() + line.len() < LONGEST => *last += &format!("\n{line}"),
            _ => messages.push(line),
        }
    }

    if messages.len() > KEPT / 2 {
        let rest = messages.split_off(KEPT / 2 - 1).join("\n");
        messages.push(shortened(&rest, LONGEST));
    }
    messages
}

/// `a.jsonl: linearizable: violated`.
fn title(case: &Case) -> String {
    match case.model.as_str() {
        "" => format!("{}: {}", case.history, case.verdict),
        model => format!("{}: {model}: {}", case.history, case.verdict),
    }
}

/// The warnings of a case, except the one that its message repeats.
fn warnings(case: &Case) -> Vec<String> {
    let others = case.warnings.iter().filter(|warning| warning.message != case.message);
    others.map(|warning| clean(&warning.to_string()).into_owned()).collect()
}

/// What is wrong, in one line. Where the verdict is good, the warnings say that.
fn message(case: &Case) -> String {
    let mut parts = warnings(case);
    if !case.message.is_empty() {
        let is_good = case.status == Status::Passed || case.verdict == CaseStatus::NoPass;
        parts.insert(if is_good { parts.len() } else { 0 }, case.message.clone());
    }
    parts.join("; ")
}

/// The command of a case, with its line end.
fn annotation(case: &Case, kind: &str) -> String {
    let mut text = format!("::{kind} ");
    if let Some(file) = file(case.file.as_ref().or(case.joined.first()).unwrap_or(&case.history)) {
        let _ = write!(text, "file={},", property(file));
        for (name, number) in [("line", case.line), ("col", case.column)] {
            if let Some(number) = number {
                let _ = write!(text, "{name}={number},");
            }
        }
    }
    let body = if case.details.is_empty() { message(case) } else { case.details.trim_matches('\n').into() };
    let problems = case.notes.iter().filter(|note| matches!(note, CaseNote::NoPass(_)));
    let mut ending = String::from_iter(problems.map(|problem| format!("\n  {problem}")));
    if !case.details.is_empty() {
        ending.extend(warnings(case).iter().map(|warning| format!("\n  warning: {warning}")));
    }
    ending.extend(case.spec().map(|spec| format!("\n  checked as a {spec}")));
    let message = fitted(&clean_lines(&body), &clean_lines(&ending));
    let _ = writeln!(text, "title={}::{}", property(&title(case)), data(&message));
    text
}

/// A message that GitHub shows whole. The ending says why the job fails, so the body is shortened first.
fn fitted(body: &str, ending: &str) -> String {
    let length = |text: &str| text.encode_utf16().count();
    let ending = shortened(ending, LONGEST - length(body).min(LONGEST / 4));
    shortened(body, LONGEST - length(&ending)) + &ending
}

/// At most so many units of UTF-16.
fn shortened(text: &str, most: usize) -> String {
    const MARK: &str = "\n  … (cut; the format `human` has all of it)";
    if text.encode_utf16().count() <= most {
        return text.into();
    }

    let mut length = MARK.encode_utf16().count();
    let kept = text.chars().take_while(|next| {
        length += next.len_utf16();
        length <= most
    });
    String::from_iter(kept) + MARK
}

/// Text for a log that GitHub reads: a line that begins with `::`, or has `##[` in it, would be a command.
pub fn plain(text: &str) -> String {
    const JOINER: char = '\u{2060}';
    let line = |line: &str| {
        let line = line.replace("##[", &format!("##{JOINER}["));
        let start = line.len() - line.trim_start().len();
        if line[start..].starts_with("::") {
            format!("{}{JOINER}{}", &line[..start], &line[start..])
        } else {
            line
        }
    };
    if text.contains("::") || text.contains("##[") {
        text.split_inclusive(['\n', '\r']).map(line).collect()
    } else {
        text.to_owned()
    }
}

/// The file of `PATH` or `PATH#NAME`; none for standard input.
pub(crate) fn file(history: &str) -> Option<&str> {
    let ends = history.match_indices('#').map(|(at, _)| at);
    let found = std::iter::once(history.len())
        .chain(ends.rev())
        .map(|end| &history[..end])
        .find(|path| Path::new(path).is_file());
    let path = found.unwrap_or_else(|| history.split('#').next().unwrap_or(history));
    let path = path.strip_prefix("./").unwrap_or(path);
    (path != "-" && !path.is_empty()).then_some(path)
}

fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

fn property(text: &str) -> String {
    data(&clean_lines(text)).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_leave_its_command() {
        assert_eq!(data("100%\r\n::error::x"), "100%25%0D%0A::error::x");
        assert_eq!(property("a:b,c%"), "a%3Ab%2Cc%25");
    }

    #[test]
    fn a_long_message_keeps_its_beginning_and_its_problems() {
        for (body, ending) in [(10, 10), (2040, 1), (5000, 10), (10, 5000), (5000, 5000)] {
            let body = format!("stale {}", "𝄞".repeat(body));
            let ending = format!("\n  no pass: {}", "é".repeat(ending));
            let message = fitted(&body, &ending);

            assert!(message.encode_utf16().count() <= 4096);
            assert!(message.starts_with("stale 𝄞") && message.contains("no pass: é"), "{message}");
            let whole = body + &ending;
            assert_eq!(message == whole, whole.encode_utf16().count() <= 4096);
        }
    }

    #[test]
    fn plain_lines_are_no_commands() {
        let told = plain("a::b\n  ::error::x\n##[error]y\n");
        assert_eq!(told, "a::b\n  \u{2060}::error::x\n##\u{2060}[error]y\n");
    }

    #[test]
    fn files_are_told_from_histories() {
        assert_eq!(file("missing/a.jsonl#one"), Some("missing/a.jsonl"));
        assert_eq!(file("./Cargo.toml#x#y"), Some("Cargo.toml"));
        assert_eq!(file("-"), None);
        assert_eq!(file("-#one"), None);
    }
}
