//! No output replaces a file that tribunal did not write.
//!
//! Files of earlier releases have no common mark, and a mark in their metadata would not survive a copy. So a file is recognised
//! by how it begins, and never by its name. A new output format needs a pattern here; the old patterns must stay.

use regex_lite::Regex;
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;
use std::sync::OnceLock;

/// What a file is written for. Reports can be made again, so any output may replace one. Users write histories and mappings in
/// the same formats as we do, so only their like may replace those.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(
    not(all(feature = "run", not(target_family = "wasm"))),
    expect(dead_code, reason = "the build lacks some commands")
)]
pub(crate) enum Purpose {
    Report,
    /// A history that was generated, converted or shrunk.
    History,
    /// The history of a run.
    Recording,
    Mapping,
    /// One of several files, whose names the command has chosen or has checked before.
    Companion,
    /// The new version of a file that the command has read.
    Update,
}

/// How much of a file is read.
const HEAD: u64 = 64 << 10;

static REPORTS: Beginnings = Beginnings::of(&[
    // JSON: results, certificates, no results, the results for Python, a quorum system.
    r#"\[?\{"history":".*?"(verdict|verification)":".*?"tribunal":1[,}]"#,
    r"\[\]\n$",
    r#"\{"text":".*?"results":\[\{"result":\{"history":"#,
    r#"\{("tribunal":1,"verdict":"|"checks":\[\{.*?"holds":)"#,
    // HTML, JUnit, Markdown and GitHub.
    r"<!DOCTYPE html><html [^\x00]*? · tribunal</title>",
    r#"<\?xml [^>]*>\s*<testsuites name="tribunal""#,
    r"## tribunal: \d+ of ",
    r"## .*\n\n(.*\n)*?- History: `",
    r"tribunal: \d+ of \d+ verdicts are good\n",
    r"(::(error|warning) .*?title=.*?%3A|(error|warning): .*?:) (violated|unknown|error|inapplicable|vacuous|consistent|refuted|unverified|no pass|known violation)",
    // Text: a verdict, a profile, a verification.
    r".+?: [a-z][\w+-]*: (consistent(, .*)?|VIOLATED)( |\n +)\(",
    r".+?: [a-z][\w+-]*: (UNKNOWN|does not apply|nothing to (check|judge)): ",
    r".+?: profile( |\n +)\(",
    r".+?: [a-z][\w+-]*: (verified\n|REFUTED: |UNVERIFIED: )",
    // An error. Compilers and servers log theirs in a similar form, but with a column or a time of day.
    r"(\w:)?[^:\n]+(:\d+)?(: [a-z][\w+-]*)*: error: ",
    r".+?: error: found .*expected ",
    r".+?\.(jsonl?|edn|csv|hist|log|txt)\b.*?: error: ",
    // The texts of `show`, `inspect`, `corpus` and `quorum`.
    r".+?: [\d,]+ operations?(, not checked\n|; its test found |\n$)",
    r".+\n  format {6}[\w-]+\n",
    r"([\w-]+\n(  .*\n)+)*\d+ histories, \d+ verdicts: ",
    r"(safe|unsafe|undecided): .*\n(to make it safe: .*\n)?\n",
    // Exports and manual pages.
    r"digraph violation \{\n",
    r#"<svg class="(timeline|protocol)" xmlns="#,
    r#"\{"displayTimeUnit":"ns","traceEvents":\[\n.*"process_name""#,
    r"(\..*\n)*\.TH TRIBUNAL",
]);

static RECORDINGS: Beginnings = Beginnings::of(&[r#"(\{"history":".*"\}\n)?\{"tribunal":1,.*?"run":\{"#]);

static HISTORIES: Beginnings = Beginnings::of(&[
    r#"(\{"history":".*"\}\n)?\{"tribunal":1[,}]"#,
    r"(\[\]\n)*\[(\{.*:nemesis.*\}\n )*\{:type :invoke, :f :.*, :process .*, :index \d+\}\n \{",
    // The notation: a counterexample, a history with operations, and one without.
    r"# .*\n# operations .* of it\nexpect: ",
    concat!(
        r"(history: .*\n)?(spec: .*\n)?(initial: .*\n)?(guards: .*\n)?(untimed\n)?(# .*\n|crash@.*\n)*",
        r#"([^:\n]+|".*?"):( +(crash@|\{\}|\{?[A-Z]\w*\(.*?\))(".*?"|\S)*)+(\n|.*$)"#,
    ),
    r"(history: .*\n)?(spec: [\w-]+\n)?(initial: .*\n)?$",
]);

static MAPPINGS: Beginnings = Beginnings::of(&[r"# How tribunal reads "]);

static SCRIPTS: Beginnings = Beginnings::of(&[r"(-- .*\n){2,}-- model: "]);

/// Makes sure that nothing of the user's is lost if `path` is replaced. Empty files, pipes and devices hold nothing.
///
/// # Errors
/// If it is another's file, or cannot be read.
pub(crate) fn may_replace(path: &Path, purpose: Purpose) -> io::Result<()> {
    let replaceable: &[&Beginnings] = match purpose {
        Purpose::Report => &[&REPORTS],
        Purpose::History => &[&HISTORIES, &REPORTS],
        Purpose::Recording => &[&RECORDINGS, &REPORTS],
        Purpose::Mapping => &[&MAPPINGS, &REPORTS],
        Purpose::Companion => &[&REPORTS, &RECORDINGS, &SCRIPTS],
        Purpose::Update => return Ok(()),
    };
    if !path.metadata().is_ok_and(|found| found.is_file() && found.len() > 0) {
        return Ok(());
    }

    let head = head(path)?;
    if replaceable.iter().any(|beginnings| beginnings.include(&head)) {
        return Ok(());
    }
    Err(io::Error::new(
        ErrorKind::AlreadyExists,
        "it is not an earlier output of this command, and would be overwritten: name another file, or remove it",
    ))
}

/// The beginning of a file, without colours and with Unix line ends.
fn head(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take(HEAD).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes).replace("\r\n", "\n");

    let mut parts = text.split("\u{1b}[");
    let first = parts.next();
    Ok(first
        .into_iter()
        .chain(parts.map(|part| part.split_once('m').map_or(part, |(_, rest)| rest)))
        .collect())
}

/// The ways in which files of one kind begin.
struct Beginnings {
    patterns: &'static [&'static str],
    compiled: OnceLock<Vec<Regex>>,
}

impl Beginnings {
    const fn of(patterns: &'static [&'static str]) -> Self {
        Self { patterns, compiled: OnceLock::new() }
    }

    fn include(&self, head: &str) -> bool {
        let compile = |pattern| Regex::new(&format!("^{pattern}")).expect("the patterns are valid");
        let compiled = self.compiled.get_or_init(|| self.patterns.iter().map(compile).collect());
        compiled.iter().any(|pattern| pattern.is_match(head))
    }
}
