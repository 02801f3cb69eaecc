//! Finds the template of a line without scanning it, by comparing it with earlier lines.
//!
//! A program writes all its lines alike: names, words and blanks repeat byte by byte, and only the data differ. So the text between the
//! data of a line is kept, and the next line is compared with it, sixteen bytes at a time. Layouts that begin alike share the nodes of a
//! tree, so no value is read twice. Each path ends at a template:
//!
//! ```text
//! {"process": integer ,"f":"write","value": integer ,"start": integer ,"end": integer }
//!                     ├ ,"f":"read","value":null,"start": integer ,"end": integer }
//!                     └ ,"f":"read","value": integer ,"start": integer ,"end": integer }
//! ```
//!
//! The rows of a data frame have no text. There, each node stands for a cell.

mod path;

use super::PATIENCE;
use super::fields::Fields;
use super::key::{Class, Leaf};
use crate::glance::Glance;
use crate::json::{Cell, Token};
use crate::record::{RawRecord, Syntax};
use crate::scan::Known;
use std::ops::Range;
use tribunal_history::history::Datum;

/// A record with more data has no layout.
pub(crate) const MOST_DATA: usize = 32;

/// Records that would need more nodes, or more alternatives to one node, are scanned.
const MOST_NODES: usize = 1 << 16;
const MOST_ALTERNATIVES: usize = 48;

/// The number of no node.
const NONE: u32 = u32::MAX;

#[derive(Default, Debug)]
pub(super) struct Layouts {
    syntax: Syntax,
    /// The first is the root.
    nodes: Vec<Node>,
    /// How many layouts have found no room.
    refused: u32,
}

#[derive(Clone, Debug)]
struct Node {
    text: Known,
    then: Step,
    /// The place among the data that its value gets.
    place: u8,
    /// The node to go on with if a record fits this one, and the one to try if it does not.
    next: u32,
    other: u32,
}

/// What follows a known text. No value fits two steps, so the search never goes back.
#[derive(Clone, PartialEq, Debug)]
enum Step {
    MoreText,
    /// An integer of at least this size, or a string that is no word. Nothing more need be asked about these.
    Integer(i64),
    Text,
    /// Any other piece of data.
    Data(Box<Expected>),
    /// Any value.
    Skip,
    /// A cell of a data frame: without a value, or with this word.
    Absent,
    Word(Box<Datum>),
    /// The end of a record, with the number of its template.
    End(u32),
}

#[derive(Clone, PartialEq, Debug)]
struct Expected {
    field: u8,
    class: Class,
    /// The places of the earlier data that it is compared with, one bit each.
    compared: u32,
}

/// A record that was recognised.
pub(super) struct Match {
    pub(super) template: u32,
    /// How many pieces of data it has.
    pub(super) count: usize,
    /// The bytes of a line, from its first that is no blank to its line end.
    pub(super) bytes: Range<usize>,
}

impl Layouts {
    /// Reads the line at the start of `bytes`.
    #[inline(always)]
    pub(super) fn read<'a>(
        &self,
        bytes: &'a [u8],
        fields: &Fields,
        data: &mut [Token<'a>; MOST_DATA],
    ) -> Option<Match> {
        // The maps in a list are indented.
        let start =
            if self.syntax == Syntax::EdnLine { bytes.iter().position(|&byte| byte != b' ')? } else { 0 };
        let mut at = start;
        let mut number = 0;

        loop {
            let node = self.nodes.get(number as usize)?;
            number = node.other;
            if !node.text.stands(bytes, at) {
                continue;
            }

            let mut glance = Glance { bytes, at: at + node.text.len() };
            let place = usize::from(node.place) % MOST_DATA;
            match &node.then {
                &Step::Integer(least) => match glance.integer() {
                    Some(int) if (least..i64::MAX).contains(&int) => data[place] = Token::Int(int),
                    _ => continue,
                },
                Step::Text => match glance.usual_text(self.syntax) {
                    Some(text) if is_usual(text) => data[place] = Token::Text(text),
                    _ => continue,
                },
                Step::MoreText => {}
                &Step::End(template) => {
                    let end = match bytes[glance.at..] {
                        [b'\n', ..] => glance.at + 1,
                        [b'\r', b'\n', ..] => glance.at + 2,
                        _ => continue,
                    };
                    return Some(Match { template, count: node.place.into(), bytes: start..end });
                }
                step => match self.read_any(step, glance, fields, data, place) {
                    Some(end) => glance.at = end,
                    None => continue,
                },
            }
            at = glance.at;
            number = node.next;
        }
    }

    /// Takes a step that is not worth a place in the loop, and returns where its value ends.
    #[inline(never)]
    fn read_any<'a>(
        &self,
        step: &Step,
        mut glance: Glance<'a>,
        fields: &Fields,
        data: &mut [Token<'a>; MOST_DATA],
        place: usize,
    ) -> Option<usize> {
        let start = glance;
        let token = glance.token(self.syntax)?;
        if let Step::Data(expected) = step {
            let token = expected.accept(token, fields, data)?;
            if expected.shortcut(token, fields, || start.is_usual(self.syntax)).is_some() {
                return None;
            }
            data[place] = token;
        }
        Some(glance.at)
    }

    /// Reads the row of a data frame.
    #[inline]
    pub(super) fn read_cells<'a>(
        &self,
        cells: &[Cell<'a>],
        fields: &Fields,
        data: &mut [Token<'a>; MOST_DATA],
    ) -> Option<Match> {
        if self.syntax != Syntax::Columns {
            return None;
        }
        let mut column = 0;
        let mut number = 0;
        loop {
            let node = self.nodes.get(number as usize)?;
            let mut token = cells.get(column).map(|cell| cell.value);
            let fits = match (&node.then, token) {
                (&Step::Integer(least), Some(Token::Int(int))) => (least..i64::MAX).contains(&int),
                (Step::Text, Some(Token::Text(text))) => is_usual(text) && starts_as_word(text),
                (Step::Word(word), Some(token)) => Token::of_scalar(word) == Some(token),
                (Step::Absent, Some(Token::Absent)) => true,
                (_, Some(Token::Absent)) => false,
                (Step::Skip, Some(_)) => true,
                (Step::Data(expected), Some(found)) => {
                    token = expected.accept(found, fields, data);
                    token.is_some_and(|token| {
                        expected.shortcut(token, fields, || is_usual_cell(token)).is_none()
                    })
                }
                (&Step::End(template), None) => {
                    return Some(Match { template, count: node.place.into(), bytes: 0..0 });
                }
                _ => false,
            };

            number = if fits { node.next } else { node.other };
            if let Some(token) = token.filter(|_| fits) {
                // A later piece of data replaces any other value.
                data[usize::from(node.place) % MOST_DATA] = token;
                column += 1;
            }
        }
    }

    /// Adds the layout of a valid record, if its syntax has layouts. Returns whether anything has changed.
    pub(super) fn add(
        &mut self,
        record: &RawRecord<'_>,
        leaves: &[Leaf<'_>],
        fields: &Fields,
        template: u32,
    ) -> bool {
        let Some(path) = path::nodes(record, leaves, fields, template) else { return false };
        if !self.nodes.is_empty() && self.syntax != record.syntax {
            return false;
        }
        self.syntax = record.syntax;

        let before = self.nodes.len();
        if self.add_path(path).is_none() {
            // Words of the first lines may hold the room that all later lines need. Where words vary without end, the attempts to
            // start afresh become rare.
            self.refused = self.refused.saturating_add(1);
            if self.refused >= PATIENCE && self.refused.is_power_of_two() {
                self.nodes.clear();
            }
        }
        self.nodes.len() != before
    }

    /// `None` if there is no room.
    fn add_path(&mut self, path: Vec<Node>) -> Option<()> {
        if self.nodes.len() + path.len() > MOST_NODES {
            return None;
        }

        let mut first = if self.nodes.is_empty() { NONE } else { 0 };
        let mut parent = None;
        for node in path {
            let alternatives = self.alternatives(first);
            let is_same = |&&number: &&usize| {
                self.nodes[number].text == node.text && self.nodes[number].then == node.then
            };
            let number = match alternatives.iter().find(is_same) {
                Some(&number) => number,
                None if alternatives.len() == MOST_ALTERNATIVES => return None,
                None => self.insert(parent, &alternatives, node),
            };
            parent = Some(number);
            first = self.nodes[number].next;
        }
        Some(())
    }

    /// A node, and those that are tried after it.
    fn alternatives(&self, first: u32) -> Vec<usize> {
        let exists = |number: u32| (number != NONE).then_some(number as usize);
        std::iter::successors(exists(first), |&number| exists(self.nodes[number].other)).collect()
    }

    /// Adds a node to the alternatives after a parent, and returns its number.
    fn insert(&mut self, parent: Option<usize>, alternatives: &[usize], node: Node) -> usize {
        let added = self.nodes.len();
        self.nodes.push(node);

        // Mere text may end inside a word, and so fit the first bytes of some data. It must come after all steps that read a value.
        let is_text = |number: usize| self.nodes[number].then == Step::MoreText;
        match (alternatives.iter().find(|&&number| is_text(number) && !is_text(added)), alternatives.last()) {
            (Some(&text), _) => {
                self.nodes[added].other = added as u32;
                self.nodes.swap(text, added);
                return text;
            }
            (None, Some(&last)) => self.nodes[last].other = added as u32,
            (None, None) => {
                if let Some(parent) = parent {
                    self.nodes[parent].next = added as u32;
                }
            }
        }
        added
    }
}

impl Expected {
    /// The piece of data in a value, if it is of the expected class.
    #[inline]
    fn accept<'a>(&self, token: Token<'a>, fields: &Fields, data: &[Token<'_>]) -> Option<Token<'a>> {
        let field = fields.get(self.field);
        let token = field.description.spelled(token);
        let is_expected = field.entered(token).is_none()
            && Class::of(token, field, self.compared, data) == Some(self.class);
        is_expected.then_some(token)
    }

    /// The faster step that takes this piece of data. `is_usual` says whether it is spelled as such a step reads it.
    #[inline]
    fn shortcut(&self, token: Token<'_>, fields: &Fields, is_usual: impl FnOnce() -> bool) -> Option<Step> {
        let description = &fields.get(self.field).description;
        let step = match token {
            Token::Int(int) => description
                .least_plain_integer
                .filter(|&least| (least..i64::MAX).contains(&int))
                .map(Step::Integer),
            Token::Text(_) => description.has_plain_texts.then_some(Step::Text),
            _ => None,
        };
        step.filter(|_| self.compared == 0 && is_usual())
    }
}

/// Whether a string is data in a field [with plain texts](super::roles::Description::has_plain_texts).
#[inline(always)]
fn is_usual(text: &str) -> bool {
    !text.is_empty() && text != "nemesis"
}

/// Whether a string is none of Python's collections.
#[inline(always)]
fn starts_as_word(text: &str) -> bool {
    !matches!(text.as_bytes(), [b'[' | b'{' | b'(', ..])
}

fn is_usual_cell(token: Token<'_>) -> bool {
    !matches!(token, Token::Text(text) if !starts_as_word(text))
}

impl Glance<'_> {
    /// Whether [`Step::Integer`] or [`Step::Text`] can read the next value.
    fn is_usual(self, syntax: Syntax) -> bool {
        { self }.integer().is_some() || { self }.usual_text(syntax).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::ReadOptions;
    use crate::json::object::members;
    use crate::templates::{Purpose, Templates};

    /// Learns the layout of a line with this value, and returns whether that line is recognised afterwards.
    fn learns(templates: &mut Templates<()>, value: usize) -> bool {
        let text = format!(r#"{{"value":{value},"start":1000,"end":2000,"process":1,"f":"write"}}"#);
        let cells = members(&text).unwrap();
        let record = RawRecord::new(1, 0, &text, &cells).written_as(Syntax::JsonLine);
        let entered = templates.enter(&record, &ReadOptions::new()).unwrap();
        templates.add_layout(&record, &entered);

        let lines = format!("{text}\n{text}\n");
        templates.find_line(lines.as_bytes(), &mut [Token::Absent; MOST_DATA]).is_some()
    }

    #[test]
    fn the_words_of_early_lines_make_room() {
        // To a survey, a value that could be a status is a word.
        let mut templates = Templates::new(Purpose::Survey);
        assert!((200..200 + MOST_ALTERNATIVES).all(|value| learns(&mut templates, value)));
        assert!(!learns(&mut templates, 5000));
        assert!((0..PATIENCE).any(|_| learns(&mut templates, 5000)));
    }
}
