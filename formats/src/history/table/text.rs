//! Text logs. Each line that a pattern of the mapping matches is a row, and its named groups are the cells.
//!
//! ```text
//! pattern   client (?<process>\d+): (?<f>\w+) (?<key>\S+) = (?<value>\S+)
//! line      12:00:07 INFO client 3: put k1 = 17
//! row                            3  put k1   17
//! ```
//!
//! A row has blanks for what no group has captured. So its cells keep their columns, and rows that differ
//! only in their data still [repeat](crate::usage) each other. Matching takes time linear in the line.

use super::skipped::Skipped;
use super::{Body, Numbers};
use crate::error::FormatError;
use crate::input::{Input, LineEnd};
use crate::json::{Cell, Token, typed};
use crate::mapping::Pattern;
use crate::record::{RawRecord, Syntax, recycle};
use crate::recording::Source;
use regex::{CaptureLocations, bytes};
use std::borrow::Cow;
use std::ops::Range;

const BLANKS: &str = "                                                                ";

/// A pattern, and what it has found.
struct LineMatcher<'m> {
    pattern: &'m Pattern,
    groups: Vec<Group<'m>>,
    locations: CaptureLocations,
    ascii_locations: Option<bytes::CaptureLocations>,
    /// Where the last match is.
    whole: Range<usize>,
    has_matched: bool,
}

/// A named group of a pattern.
struct Group<'m> {
    number: usize,
    name: &'m str,
    /// Where it is in the last match, if it took part in that.
    place: Option<Range<usize>>,
}

impl<'m> Group<'m> {
    /// Its cell in the line of the last match. Without a line, the cell has no value.
    #[inline]
    fn cell(&self, line: Option<&'m str>) -> Cell<'m> {
        match line.zip(self.place.clone()) {
            Some((line, place)) => Cell { name: self.name, at: place.start, value: typed(&line[place]) },
            None => Cell { name: self.name, at: 0, value: Token::Absent },
        }
    }
}

/// Passes on the rows of a text log.
///
/// # Errors
/// If no line matches, or a line that matches is malformed.
pub(super) fn scan(
    input: &mut Input<'_>,
    source: &Source<'_>,
    rows: &mut impl Body,
) -> Result<(), FormatError> {
    let mut matchers = Vec::from_iter(source.options.mapping.patterns.iter().map(LineMatcher::new));
    let mut skipped = Skipped::new(source);
    let mut numbers = Numbers::default();
    let mut row = String::new();
    let mut spare_cells: Vec<Cell<'static>> = Vec::new();

    while let Some(line) = input.next_line()? {
        // Only a line that matches must be UTF-8, because other programs may write to the same log.
        let exact = line.text(source.name);
        let text = &*match &exact {
            Ok(text) => Cow::Borrowed(*text),
            Err(error) if line.end == LineEnd::TooLong => return Err(error.clone()),
            Err(_) => String::from_utf8_lossy(line.bytes),
        };
        if text.trim().is_empty() {
            continue;
        }

        let Some(found) = matchers.iter_mut().position(|matcher| matcher.search(text)) else {
            skipped.add(line.number, text);
            continue;
        };
        let matcher = &matchers[found];
        let mut cells = recycle(spare_cells);
        // Each group of each pattern is a column.
        let earlier = matchers[..found].iter().flat_map(|matcher| &matcher.groups);
        cells.extend(earlier.map(|group| group.cell(None)));
        matcher.add_cells(exact?, &mut cells);
        let record = RawRecord::new(line.number, line.offset, text, &cells).written_as(Syntax::Columns);
        numbers.add(&record, source)?;
        skipped.note_row(&cells);

        matcher.report_rest(line.number, text, &mut skipped);

        matcher.write_row(text, &mut row);
        if !rows.row(&RawRecord { text: &row, ..record }) {
            return Ok(());
        }
        spare_cells = recycle(cells);
    }

    let idle = matchers.iter().find(|matcher| !matcher.has_matched).map(|matcher| matcher.pattern);
    skipped.report(idle, rows)
}

impl<'m> LineMatcher<'m> {
    fn new(pattern: &'m Pattern) -> Self {
        let names = pattern.regex().capture_names().enumerate();
        Self {
            pattern,
            groups: names
                .filter_map(|(number, name)| Some(Group { number, name: name?, place: None }))
                .collect(),
            locations: pattern.regex().capture_locations(),
            ascii_locations: pattern.for_ascii().map(bytes::Regex::capture_locations),
            whole: 0..0,
            has_matched: false,
        }
    }

    /// Whether the pattern finds some field in a line.
    fn search(&mut self, line: &str) -> bool {
        let ascii = self.pattern.for_ascii().zip(self.ascii_locations.as_mut()).filter(|_| line.is_ascii());
        let (whole, location): (_, &dyn Fn(usize) -> Option<(usize, usize)>) = match ascii {
            Some((regex, locations)) => {
                (regex.captures_read(locations, line.as_bytes()).map(|all| all.range()), &|group| {
                    locations.get(group)
                })
            }
            None => {
                let whole =
                    self.pattern.regex().captures_read(&mut self.locations, line).map(|all| all.range());
                (whole, &|group| self.locations.get(group))
            }
        };
        let Some(whole) = whole else { return false };

        self.whole = whole;
        for group in &mut self.groups {
            group.place = location(group.number).map(|(start, end)| start..end);
        }
        let is_match = self.captures().any(|(_, place)| !line[place].trim().is_empty());
        self.has_matched |= is_match;
        is_match
    }

    fn captures(&self) -> impl Iterator<Item = (&'m str, Range<usize>)> {
        self.groups.iter().filter_map(|group| Some((group.name, group.place.clone()?)))
    }

    fn add_cells<'l>(&self, line: &'l str, cells: &mut Vec<Cell<'l>>)
    where
        'm: 'l,
    {
        cells.extend(self.groups.iter().map(|group| group.cell(Some(line))));
    }

    /// Passes on what is before the first field of the last match, and after its last one.
    fn report_rest(&self, number: u64, line: &str, skipped: &mut Skipped<'_>) {
        let Range { start, end } = self.whole;

        if let Some((group, place)) = self.captures().min_by_key(|(_, place)| place.start) {
            let before = &line[..place.start];
            skipped.add_part(number, before);
            if place.start == start && continues_word(line[place].chars().next(), before.chars().rev()) {
                skipped.add_cut(number, line, group);
            }
        }
        if let Some((group, place)) = self.captures().max_by_key(|(_, place)| place.end) {
            let after = &line[place.end..];
            skipped.add_part(number, after);
            if place.end == end && continues_word(line[place].chars().next_back(), after.chars()) {
                skipped.add_cut(number, line, group);
            }
        }
    }

    fn write_row(&self, line: &str, row: &mut String) {
        row.clear();
        for (_, place) in self.captures() {
            // A group may lie inside another, or before it if both are repeated.
            if place.start < row.len() {
                return line.clone_into(row);
            }
            while row.len() < place.start {
                row.push_str(&BLANKS[..BLANKS.len().min(place.start - row.len())]);
            }
            row.push_str(&line[place]);
        }
    }
}

/// Whether the characters beside the `edge` of a group belong to its word, as in `user-1` or `2.5`.
fn continues_word(edge: Option<char>, mut beside: impl Iterator<Item = char>) -> bool {
    let next = match beside.next() {
        Some('-' | '_' | '.' | '/' | ':') => beside.next(),
        next => next,
    };
    edge.is_some_and(char::is_alphanumeric) && next.is_some_and(char::is_alphanumeric)
}
