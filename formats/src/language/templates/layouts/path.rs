//! Turns a record into the nodes that recognise it.

use super::{Expected, MOST_DATA, NONE, Node, Step, is_usual_cell};
use crate::glance::Glance;
use crate::json::Token;
use crate::record::{RawRecord, Syntax};
use crate::scan::Known;
use crate::templates::fields::Fields;
use crate::templates::{Leaf, Role};

struct Path<'a> {
    fields: &'a Fields,
    nodes: Vec<Node>,
    /// The pieces of data so far.
    count: u8,
}

/// `None` if a value of the record is spelled in a way that only its scanner knows.
pub(super) fn nodes(
    record: &RawRecord<'_>,
    leaves: &[Leaf<'_>],
    fields: &Fields,
    template: u32,
) -> Option<Vec<Node>> {
    if leaves.iter().filter(|leaf| leaf.class.is_some()).count() >= MOST_DATA
        || record.text.contains(['\n', '\r'])
    {
        return None;
    }

    let mut path = Path { fields, nodes: Vec::new(), count: 0 };
    let rest = match record.syntax {
        Syntax::Other => return None,
        Syntax::Columns => path.add_cells(record, leaves).map(|()| "")?,
        Syntax::JsonLine | Syntax::EdnLine | Syntax::Row { .. } => path.add_line(record, leaves)?,
    };
    path.add(rest, Step::End(template));
    Some(path.nodes)
}

impl Path<'_> {
    /// Returns the text after the last piece of data.
    fn add_line<'t>(&mut self, record: &RawRecord<'t>, leaves: &[Leaf<'_>]) -> Option<&'t str> {
        let RawRecord { text, syntax, .. } = *record;
        // Reading looks ahead of each value.
        let line = format!("{text}\n{:32}", "");
        let mut glance = Glance { bytes: line.as_bytes(), at: 0 };
        let mut known_from = 0;

        // A column without a name has no cell. It comes first if it is the index of a data frame.
        if matches!(syntax, Syntax::Row { separator } if leaves.first()?.at > 0 && line.as_bytes()[0] != separator)
        {
            glance.token(syntax)?;
            self.add("", Step::Skip);
            known_from = glance.at;
        }

        for leaf in leaves {
            glance.at = position(text, syntax, leaf, glance.at)?;
            let start = glance;
            let is_word = leaf.class.is_none() && leaf.role != Role::Ignored;
            if is_word && !(syntax == Syntax::EdnLine && leaf.is_nested) {
                continue;
            }
            let token = self.fields.get(leaf.field).description.spelled(glance.token(syntax)?);
            if token != leaf.token {
                return None;
            }
            if !is_word {
                self.add_value(text.get(known_from..start.at)?, leaf, start.is_usual(syntax));
                known_from = glance.at;
            }
        }
        text.get(known_from..)
    }

    fn add_cells(&mut self, record: &RawRecord<'_>, leaves: &[Leaf<'_>]) -> Option<()> {
        let mut leaves = leaves.iter();
        for cell in record.cells {
            if cell.value == Token::Absent {
                self.add("", Step::Absent);
                continue;
            }

            let leaf = leaves.next().filter(|leaf| !leaf.is_nested)?;
            if leaf.class.is_some() || leaf.role == Role::Ignored {
                self.add_value("", leaf, is_usual_cell(leaf.token));
            } else {
                let word =
                    cell.value.datum().ok().filter(|word| Token::of_scalar(word) == Some(cell.value))?;
                self.add("", Step::Word(Box::new(word)));
            }
        }
        Some(())
    }

    /// Adds a leaf that is data, or is ignored.
    fn add_value(&mut self, before: &str, leaf: &Leaf<'_>, is_usual: bool) {
        let Some(class) = leaf.class else { return self.add(before, Step::Skip) };
        let expected = Expected { field: leaf.field, class, compared: leaf.compared };
        let step = expected.shortcut(leaf.token, self.fields, || is_usual);
        self.add(before, step.unwrap_or_else(|| Step::Data(Box::new(expected))));
        self.count += 1;
    }

    fn add(&mut self, before: &str, then: Step) {
        let node = |text, then| Node { text, then, place: self.count, next: NONE, other: NONE };
        let mut pieces = Vec::from_iter(Known::pieces(before));
        let last = pieces.pop().unwrap_or_default();
        let added = pieces.into_iter().map(|text| node(text, Step::MoreText)).chain([node(last, then)]);
        self.nodes.extend(added);
    }
}

/// Where a leaf stands in its line, if that is not before `from`.
fn position(text: &str, syntax: Syntax, leaf: &Leaf<'_>, from: usize) -> Option<usize> {
    match syntax {
        _ if !leaf.is_nested || syntax == Syntax::JsonLine => {
            Some(leaf.at).filter(|&at| at >= from && at < text.len())
        }
        // The cell of a collection has it as JSON. Only a vector has its items in the same order.
        Syntax::EdnLine => {
            let from = from.max(leaf.cell_at);
            Some(from + text.get(from..)?.find(|c| !matches!(c, '[' | ']' | ' ' | ','))?)
        }
        _ => None,
    }
}
