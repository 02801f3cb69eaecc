//! Results for GitHub: workflow commands, which become annotations at the files of histories.
//!
//! A violation, an error and an unknown verdict are `::error`. A result that passes without proof, or with a warning, is a `::warning`.
//! GitHub keeps ten of each for a step, so the worst come at the end, and the others come before them as plain lines. Text is escaped
//! for GitHub (`%`, line ends; `:` and `,` in properties), so no text in a history can begin a command.

use super::case::{Case, NO_PASS, Status};
use super::notation::count;
use crate::text::{clean, clean_lines};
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
}

impl Annotations {
    /// Adds a case. Returns the text that goes to the log at once.
    pub(crate) fn add(&mut self, case: &Case) -> String {
        self.seen += 1;
        self.passed += usize::from(matches!(case.status, Status::Passed | Status::Aside));

        let (kind, gravity) = match (case.status, &*case.verdict) {
            (Status::Passed, _) if !case.warnings.is_empty() => ("warning", 1),
            (Status::Passed | Status::Aside, _) => return String::new(),
            (Status::Failed, _) => ("error", 0),
            (Status::Errored, "unknown") => ("error", 2),
            (Status::Errored, _) => ("error", 1),
            (Status::Skipped, _) => ("warning", 0),
        };
        let kept = if kind == "error" { &mut self.errors } else { &mut self.warnings };
        let line = format!("{kind}: {}: {}\n", title(case), message(case));
        kept.push(Annotation {
            rank: (gravity, self.seen),
            command: annotation(case, kind),
            line: plain(&line),
        });
        if kept.len() <= KEPT {
            return String::new();
        }
        kept.sort_by_rank_of(|annotation| annotation.rank);
        self.left += 1;
        kept.pop().map_or_else(String::new, |least| least.line)
    }

    /// The annotations, and the last line. `conclusion` explains an exit code that no verdict does.
    pub(crate) fn finish(mut self, conclusion: Option<&str>) -> String {
        let mut text = String::new();
        for kept in [&mut self.errors, &mut self.warnings] {
            kept.sort_by_rank_of(|annotation| annotation.rank);
            text.extend(kept.iter().map(|annotation| annotation.command.as_str()));
        }
        if self.left > 0 {
            let (all, left) = (self.errors.len() + self.warnings.len() + self.left, self.left);
            let more = format!(
                "{} did not pass, or had a warning; GitHub shows the worst. The log of this step has the other {left}, above its last lines.",
                count(all, "verdict")
            );
            let _ = writeln!(text, "::notice title=tribunal::{}", data(&more));
        }
        if let Some(conclusion) = conclusion.filter(|_| self.errors.len() < KEPT) {
            let _ = writeln!(text, "::error title=tribunal%3A no pass::{}", data(conclusion));
        }
        let _ = writeln!(text, "tribunal: {} of {} verdicts are good", self.passed, self.seen);
        text
    }
}

/// `a.jsonl: linearizable: violated`.
fn title(case: &Case) -> String {
    match case.model.as_str() {
        "" => format!("{}: {}", case.history, case.verdict),
        model => format!("{}: {model}: {}", case.history, case.verdict),
    }
}

/// What is wrong, in one line. Where the verdict is good, the warnings say that.
fn message(case: &Case) -> String {
    let mut parts = Vec::new();
    if case.status == Status::Passed || case.verdict == NO_PASS {
        parts.extend(case.warnings.iter().map(|warning| clean(&warning.to_string()).into_owned()));
    }
    if !case.message.is_empty() {
        parts.push(case.message.clone());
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
    let problems = case.notes.iter().filter(|note| note.starts_with(NO_PASS));
    let mut ending = String::from_iter(problems.map(|problem| format!("\n  {problem}")));
    let spec = case.facts.iter().find(|(name, _)| *name == "spec");
    ending.extend(spec.map(|(_, spec)| format!("\n  checked as a {spec}")));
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
