//! Textbook notation: one line a process, columns are time.
//!
//! ```text
//! # a comment; "expect:" lines give verdicts
//! expect: causal yes, sequential no
//! P1: W(x)a                     W(x)c
//! P2:        R(x)a   W(x)b
//! P3:        R(x)a                     R(x)c   R(x)b
//! ```
//!
//! `line` knows the kinds of lines, and `cursor` parses the `item`s on them. `figure` makes a history from a figure's lines. It reads them as
//! a whole, because other lines decide what a column (`waiting`), a value (`values`) or a version (`lineage`, `replica`) means.

mod cursor;
mod figure;
mod item;
mod line;
mod lineage;
mod names;
mod replica;
mod row;
mod tokens;
mod values;
mod waiting;
mod writer;

pub(crate) use writer::{support, write};

use crate::error::{ErrorKind, FormatError, found};
use crate::input::Input;
use crate::recording::{Sink, Source};
use figure::Figure;
use item::What;
use line::Line;
use rustc_hash::FxHashMap;
use std::ops::ControlFlow;
use tribunal_history::advice::Remedy;
use tribunal_history::history::{Datum, History};

/// A verdict that an `expect:` line predicts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Expectation {
    /// The model's name, as written.
    pub model: String,
    /// Whether the history is consistent with it.
    pub holds: bool,
}

/// The verdicts that the `expect:` lines of a history predict.
#[must_use]
pub fn expectations(history: &History) -> &[Expectation] {
    history.doubts::<Vec<Expectation>>().map_or(&[], Vec::as_slice)
}

/// Whether a history was read from this notation.
pub fn is_figure(history: &History) -> bool {
    history.doubts::<Vec<Expectation>>().is_some()
}

/// A name of a process, key or lock: an integer where it is written as one, `()` is anonymous, anything else a text.
fn name(text: &str) -> Datum {
    let digits = text.strip_prefix('-').unwrap_or(text);
    let canonical = !digits.is_empty()
        && digits.bytes().all(|byte| byte.is_ascii_digit())
        && (digits == "0" || !digits.starts_with('0'))
        && text != "-0";
    match text {
        "" => Datum::Null,
        _ if canonical => Datum::integer(text),
        _ => Datum::text(text),
    }
}

/// The verdicts that the `expect:` lines of a text predict, in their order. Lines that cannot be read are ignored here. Reading
/// the history reports them.
///
/// # Examples
/// ```
/// let expected = tribunal_formats::notation::read_expectations("expect: causal yes, sequential no\nP1: W(x)a\n");
/// assert_eq!(expected[1].model, "sequential");
/// assert!(!expected[1].holds);
/// ```
#[must_use]
pub fn read_expectations(text: &str) -> Vec<Expectation> {
    let mut expectations = Vec::new();
    for line in text.lines() {
        if let Ok(Line::Expect(list)) = line::parse(&tokens::narrowed(line)) {
            expectations.extend(list);
        }
    }
    expectations
}

/// Whether lines are of this notation: one has an operation, or all are headers and comments.
pub(crate) fn are_lines<'a>(lines: impl Iterator<Item = &'a str>) -> bool {
    let (mut headers, mut others) = (false, false);
    for text in lines.map(tokens::narrowed) {
        match line::parse(&text) {
            Ok(Line::Blank) => {}
            Ok(Line::Operations(_, items)) => {
                if items.iter().any(|item| !matches!(item.what, What::Crash)) {
                    return true;
                }
                headers = true;
            }
            Ok(_) => headers = true,
            // `P1: W(x a` has a typo.
            Err(_) => {
                let name = text.split_once(':').and_then(|(_, items)| items.split_once('('));
                if name.is_some_and(|(name, _)| {
                    names::NAMES.iter().any(|(_, known, _)| *known == tokens::numbered(name.trim()).0)
                }) {
                    return true;
                }
                others = true;
            }
        }
    }
    headers && !others
}

/// Reads all histories of the input.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut names: FxHashMap<String, u64> = FxHashMap::default();
    let mut figure = Figure::new("");
    while let Some(line) = input.next_line()? {
        let text = match line.text(source.name) {
            Ok(text) => text,
            Err(error) => {
                figure.reject(error);
                continue;
            }
        };
        let text = &*tokens::narrowed(text);
        match line::parse(text) {
            Ok(Line::History(name)) => {
                let mut next = Figure::new(&name);
                if let Some(earlier) = names.get(&name) {
                    next.reject(duplicate(source, line.number, &name, *earlier));
                }
                names.entry(name).or_insert(line.number);
                let done = std::mem::replace(&mut figure, next);
                if done.is_begun() && sink(done.finish(source)) == ControlFlow::Break(()) {
                    return Ok(());
                }
            }
            Ok(parsed) => figure.take(parsed, text, line.number, source),
            Err(wrong) => figure.reject(wrong.error(source.name, line.number, text)),
        }
    }
    _ = sink(figure.finish(source));
    Ok(())
}

fn duplicate(source: &Source<'_>, line: u64, name: &str, earlier: u64) -> FormatError {
    let expected = format!("a name that no other history has (line {earlier} has it)");
    FormatError::new(source.name, line, 1, &format!("history `{name}`"), expected)
        .kind(ErrorKind::DuplicateName)
}

/// What is wrong with a line, and at which byte.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Wrong {
    at: usize,
    expected: String,
    help: Option<&'static str>,
}

impl Wrong {
    fn new(at: usize, expected: impl Into<String>) -> Self {
        Self { at, expected: expected.into(), help: None }
    }

    fn help(mut self, help: &'static str) -> Self {
        self.help = Some(help);
        self
    }

    /// The error of a line that reads `text`.
    fn error(self, file: &str, line: u64, text: &str) -> FormatError {
        let rest = text.get(self.at..).unwrap_or("");
        let error = FormatError::new(file, line, self.at as u64 + 1, &found(rest.as_bytes()), self.expected);
        error.remedied(self.help.map(Remedy::new))
    }
}

#[cfg(test)]
mod tests;
