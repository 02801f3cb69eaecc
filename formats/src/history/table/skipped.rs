//! Accounts for the lines of a text log that no pattern matches.
//!
//! Most are other messages, and get a note. But a pattern that is too narrow drops operations, such as the
//! reads that found nothing. So a line that names a function and a key of the log gets a warning.

use super::Body;
use crate::error::{ErrorKind, ReadError, found};
use crate::format_error::one_line;
use crate::json::{Cell, Token};
use crate::language::count;
use crate::language::error_texts::is_separator;
use crate::mapping::Pattern;
use crate::names::{Member, Verb};
use crate::recording::Source;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;

/// `inspect` shows this many kinds of lines.
const EXAMPLES: usize = 5;

/// A line may come before the rows that have its words. Up to this many bytes of lines wait for those.
const WAITING: usize = 4 << 20;

/// At most this many values of each field are kept.
const VALUES: usize = 1 << 16;

pub(super) struct Skipped<'s> {
    source: &'s Source<'s>,
    rows: u64,
    lines: u64,
    /// The first line of each kind, and the letters by which kinds differ.
    examples: Vec<NumberedLine>,
    kinds: BTreeSet<String>,
    waiting: Vec<NumberedLine>,
    waiting_bytes: usize,
    /// How many lines look like operations, and the first of them.
    suspects: u64,
    first_suspect: Option<NumberedLine>,
    /// The first line that names a function, whatever else it has.
    first_call: Option<NumberedLine>,
    /// The standard field of each group.
    members: FxHashMap<Box<str>, Option<Member>>,
    functions: FieldValues,
    keys: FieldValues,
    processes: FieldValues,
}

#[derive(Clone)]
struct NumberedLine {
    number: u64,
    text: String,
}

/// The values that the rows have in one field.
#[derive(Default)]
struct FieldValues {
    strings: FxHashSet<Box<str>>,
    integers: FxHashSet<i64>,
}

impl<'s> Skipped<'s> {
    pub(super) fn new(source: &'s Source<'s>) -> Self {
        Self {
            source,
            rows: 0,
            lines: 0,
            examples: Vec::new(),
            kinds: BTreeSet::new(),
            waiting: Vec::new(),
            waiting_bytes: 0,
            suspects: 0,
            first_suspect: None,
            first_call: None,
            members: FxHashMap::default(),
            functions: FieldValues::default(),
            keys: FieldValues::default(),
            processes: FieldValues::default(),
        }
    }

    /// Learns the words of operations from a line that has matched.
    pub(super) fn note_row(&mut self, cells: &[Cell<'_>]) {
        self.rows += 1;
        for cell in cells {
            match self.member_of(cell.name) {
                Some(Member::F) => self.functions.add(cell.value),
                Some(Member::Key | Member::Lock) => self.keys.add(cell.value),
                Some(Member::Process) => self.processes.add(cell.value),
                _ => {}
            }
        }
    }

    pub(super) fn add(&mut self, number: u64, text: &str) {
        self.lines += 1;
        if self.examples.len() < EXAMPLES && self.kinds.insert(text.replace(|c: char| !c.is_alphabetic(), ""))
        {
            self.examples.push(NumberedLine::new(number, text));
        }
        self.add_part(number, text);
    }

    /// Adds text that may hold an operation, without counting its line as skipped.
    pub(super) fn add_part(&mut self, number: u64, text: &str) {
        self.waiting.push(NumberedLine::new(number, text));
        self.waiting_bytes += text.len();
        if self.waiting_bytes > WAITING {
            self.find_suspects();
        }
    }

    /// Says what was skipped. `idle` is a pattern that has matched no line.
    ///
    /// # Errors
    /// If all lines were skipped, or an idle pattern seems to be meant for some of them.
    pub(super) fn report(mut self, idle: Option<&Pattern>, rows: &mut impl Body) -> Result<(), ReadError> {
        self.find_suspects();
        if let Some(first) = self.examples.first() {
            if self.rows == 0 {
                // A folder may hold other files beside the logs.
                let error = self.refusal(first, "it matches no line of this file");
                return Err(error.kind(ErrorKind::UnknownFormat));
            }
            idle.into_iter().try_for_each(|pattern| self.report_idle(pattern, first, rows))?;

            let lines = count(self.lines, "line");
            rows.remark(format!("skipped {lines} that no pattern matches, from line {} on", first.number));
        }

        if self.source.options.survey.is_some() {
            for line in &self.examples {
                rows.remark(format!("skipped line {}: {}", line.number, line.shown()));
            }
        }
        if let Some(line) = &self.first_suspect {
            rows.warn(format!(
                "the text that `pattern` skips looks like an operation on {}, such as line {}: {}; extend the \
                 pattern, and drop what is no operation with a rule",
                count(self.suspects, "line"),
                line.number,
                line.shown(),
            ));
        }
        Ok(())
    }

    /// One mapping serves many runs, and not every run has a timeout. So this may be no mistake.
    fn report_idle(
        &self,
        pattern: &Pattern,
        first: &NumberedLine,
        rows: &mut impl Body,
    ) -> Result<(), ReadError> {
        let fault = format!("the pattern {} matches no line", found(pattern.text().as_bytes()));
        if let Some(line) = self.first_call.as_ref().or(self.source.options.is_strict.then_some(first)) {
            return Err(self.refusal(line, &fault));
        }
        rows.warn(format!("{fault}; `tribunal inspect` shows the lines that were skipped"));
        Ok(())
    }

    fn refusal(&self, line: &NumberedLine, fault: &str) -> ReadError {
        let error = ReadError::new(self.source.name, line.number, 0, "", "a line that `pattern` matches");
        ReadError { found: line.shown(), ..error }.kind(ErrorKind::Mapping).help(fault)
    }

    fn member_of(&mut self, name: &str) -> Option<Member> {
        self.members.get(name).copied().unwrap_or_else(|| {
            let member = self.source.options.mapping.member_of(name);
            self.members.insert(name.into(), member);
            member
        })
    }

    fn find_suspects(&mut self) {
        // In a log without keys, a process takes their place.
        let objects = if self.keys.is_empty() { &self.processes } else { &self.keys };

        for line in self.waiting.drain(..) {
            if !line.words().any(|word| self.functions.contains(word) || Verb::called(word).is_some()) {
                continue;
            }
            self.first_call.get_or_insert_with(|| line.clone());
            if line.words().any(|word| objects.contains(word)) {
                self.suspects += 1;
                self.first_suspect.get_or_insert(line);
            }
        }
        self.waiting_bytes = 0;
    }
}

impl NumberedLine {
    fn new(number: u64, text: &str) -> Self {
        Self { number, text: text.trim().into() }
    }

    fn words(&self) -> impl Iterator<Item = &str> {
        self.text.split(is_separator).map(|word| word.trim_matches([':', '.', '{', '}']))
    }

    /// Long enough to show what follows the time and the level of a logger.
    fn shown(&self) -> String {
        const SHOWN: usize = 160;
        format!("`{}`", one_line(&self.text, SHOWN))
    }
}

impl FieldValues {
    fn add(&mut self, value: Token<'_>) {
        match value {
            _ if self.strings.len() + self.integers.len() >= VALUES => {}
            Token::Int(int) => _ = self.integers.insert(int),
            Token::Text(text) if !self.strings.contains(text) => _ = self.strings.insert(text.into()),
            _ => {}
        }
    }

    fn contains(&self, word: &str) -> bool {
        self.strings.contains(word) || word.parse().is_ok_and(|int| self.integers.contains(&int))
    }

    fn is_empty(&self) -> bool {
        self.strings.is_empty() && self.integers.is_empty()
    }
}
