//! Accounts for the lines of a text log that no pattern matches.
//!
//! Most are other messages, and get a note. But a pattern that is too narrow drops operations, such as the
//! reads that found nothing. So there is a warning for text that fits the fixed text of a pattern, or that
//! names a function and a key of the log, and for a match that takes only a part of a key or a value.

use super::Body;
use crate::error::{ErrorKind, FormatError, found};
use crate::json::{Cell, Token};
use crate::language::count;
use crate::language::error_texts::is_separator;
use crate::mapping::{Fit, Pattern};
use crate::names::{Member, Verb};
use crate::quote::one_line;
use crate::recording::Source;
use rustc_hash::FxHashSet;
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
    /// With each text, whether its words can show that it is an operation.
    waiting: Vec<(NumberedLine, bool)>,
    waiting_bytes: usize,
    /// How many lines look like operations, and the first of them.
    suspects: u64,
    first_suspect: Option<NumberedLine>,
    last_suspect: Option<u64>,
    /// The first line on which a match begins or ends inside a key or a value, with the name of that group.
    first_cut: Option<(NumberedLine, String)>,
    /// The first line that names a function, whatever else it has.
    first_call: Option<NumberedLine>,
    /// The standard field of each named group, for all patterns in their order.
    members: Vec<Option<Member>>,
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
        let mapping = &source.options.mapping;
        let groups = mapping.patterns.iter().flat_map(|pattern| pattern.regex().capture_names().flatten());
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
            last_suspect: None,
            first_cut: None,
            first_call: None,
            members: groups.map(|name| mapping.member_of(name)).collect(),
            functions: FieldValues::default(),
            keys: FieldValues::default(),
            processes: FieldValues::default(),
        }
    }

    /// Learns the words of operations from a line that has matched.
    pub(super) fn note_row(&mut self, cells: &[Cell<'_>]) {
        self.rows += 1;
        for (cell, member) in cells.iter().zip(&self.members) {
            match member {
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
        self.wait(number, text, true);
    }

    /// Adds the text before or after the fields of a row, where threads that share a log may have left
    /// another record. A logger's own words are there too, so they alone show nothing.
    pub(super) fn add_part(&mut self, number: u64, text: &str) {
        let inner = text.trim();
        let patterns = &self.source.options.mapping.patterns;
        let mut skeletons = patterns.iter().filter_map(Pattern::skeleton);
        if !inner.is_empty() && skeletons.any(|skeleton| skeleton.is_match(text)) {
            self.wait(number, text, patterns.iter().any(|pattern| pattern.regex().is_match(inner)));
        }
    }

    /// Notes that a match begins or ends inside a word, with this group.
    pub(super) fn add_cut(&mut self, number: u64, line: &str, group: &str) {
        if self.first_cut.is_none() && self.member_of(group).is_some_and(is_data) {
            self.first_cut = Some((NumberedLine::new(number, line), group.into()));
        }
    }

    fn wait(&mut self, number: u64, text: &str, do_words_count: bool) {
        self.waiting.push((NumberedLine::new(number, text), do_words_count));
        self.waiting_bytes += text.len();
        if self.waiting_bytes > WAITING {
            self.find_suspects();
        }
    }

    /// Says what was skipped. `idle` is a pattern that has matched no line.
    ///
    /// # Errors
    /// If all lines were skipped, or an idle pattern seems to be meant for some of them.
    pub(super) fn report(mut self, idle: Option<&Pattern>, rows: &mut impl Body) -> Result<(), FormatError> {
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
        if let Some((line, group)) = &self.first_cut {
            rows.warn(format!(
                "the group `{group}` of `pattern` takes only a part of a word on line {}: {}; extend the \
                 pattern to the whole word",
                line.number,
                line.shown(),
            ));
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
    ) -> Result<(), FormatError> {
        let fault = format!("the pattern {} matches no line", found(pattern.text().as_bytes()));
        if let Some(line) = self.first_call.as_ref().or(self.source.options.is_strict.then_some(first)) {
            return Err(self.refusal(line, &fault));
        }
        rows.remark(format!("{fault}; `tribunal inspect` shows the lines that were skipped"));
        Ok(())
    }

    fn refusal(&self, line: &NumberedLine, fault: &str) -> FormatError {
        let error = FormatError::new(self.source.name, line.number, 0, "", "a line that `pattern` matches");
        FormatError { found: line.shown(), ..error }.kind(ErrorKind::Mapping).help(fault)
    }

    fn member_of(&self, group: &str) -> Option<Member> {
        self.source.options.mapping.member_of(group)
    }

    fn find_suspects(&mut self) {
        for (line, do_words_count) in std::mem::take(&mut self.waiting) {
            let names_function = line.words().any(|word| self.is_function(word));
            let is_call = do_words_count && names_function;
            if is_call {
                self.first_call.get_or_insert_with(|| line.clone());
            }

            // In a log without keys, a process takes their place.
            let objects = if self.keys.is_empty() { &self.processes } else { &self.keys };
            let is_suspect = is_call && line.words().any(|word| objects.contains(word))
                || self.fits_a_pattern(&line.text, names_function);
            if is_suspect && self.last_suspect != Some(line.number) {
                self.suspects += 1;
                self.last_suspect = Some(line.number);
                self.first_suspect.get_or_insert(line);
            }
        }
        self.waiting_bytes = 0;
    }

    fn is_function(&self, word: &str) -> bool {
        self.functions.contains(word) || Verb::called(word).is_some()
    }

    fn fits_a_pattern(&self, text: &str, names_function: bool) -> bool {
        let mut skeletons = self.source.options.mapping.patterns.iter().filter_map(Pattern::skeleton);
        skeletons.any(|skeleton| {
            // Every sentence fits a skeleton of blanks, and it takes long to find out how.
            let is_worthwhile = names_function || skeleton.has_fixed_text();
            is_worthwhile && skeleton.fits(text).any(|fit| self.is_operation(&fit))
        })
    }

    /// Fixed text may be no more than blanks, or the prefix that a logger gives to every message. So the less
    /// the word in place of the function says, the better the rest must fit.
    fn is_operation(&self, fit: &Fit<'_, '_>) -> bool {
        let field = |wanted: Member| {
            let found = fit.fields.iter().find(|(name, _)| self.member_of(name) == Some(wanted));
            found.map(|(_, text)| text.as_str().trim())
        };
        let is_function = |name: &str| self.member_of(name) == Some(Member::F);
        let deviations = fit.deviations.iter().filter(|name| !name.is_some_and(is_function)).count();

        // A logger's prefix ends before the function, the key and the value.
        let is_own = |name: &str| is_function(name) || self.member_of(name).is_some_and(is_data);
        let own_fields = fit.fields.iter().filter(|(name, _)| is_own(name));
        let start = own_fields.map(|(_, text)| text.start()).min().unwrap_or(0);
        let own_fixed = fit.fixed.iter().filter(|&&fixed| fixed >= start).count();

        let is_in_rows = match field(Member::F) {
            Some(function) => self.functions.contains(function),
            // A response may name only its client.
            None => field(Member::Process).is_some_and(|process| self.processes.contains(process)),
        };
        let is_mostly_right = is_in_rows && deviations < fit.agreements + fit.fixed.len();
        let is_standard = field(Member::F).and_then(Verb::called).is_some() && deviations <= 1 + own_fixed;
        let has_own_text = own_fixed > 0 && fit.agreements > 0 && deviations <= fit.fixed.len();
        is_mostly_right || is_standard || has_own_text
    }
}

/// Whether a field holds a key or a value of the store.
fn is_data(member: Member) -> bool {
    member.holds_values() || matches!(member, Member::Key | Member::Lock)
}

impl NumberedLine {
    fn new(number: u64, text: &str) -> Self {
        Self { number, text: text.into() }
    }

    fn words(&self) -> impl Iterator<Item = &str> {
        self.text.split(is_separator).map(|word| word.trim_matches([':', '.', '{', '}']))
    }

    /// Long enough to show what follows the time and the level of a logger.
    fn shown(&self) -> String {
        const SHOWN: usize = 160;
        format!("`{}`", one_line(self.text.trim(), SHOWN))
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
