//! The matrix in a terminal. Columns that do not fit continue in a further table.

use super::{Cell, Column, Matrix, Row};
use crate::human::paragraph;
use crate::look::{Look, Role, plain_width};
use crate::mark::Mark;
use crate::notation::count;
use crate::text::{clean, clip};
use std::collections::BTreeSet;

/// The margin, and the space between columns.
const GAP: &str = "  ";

/// A longer common prefix of the names is shown only once.
const PREFIX: usize = 12;

/// The table of verdicts, and that of rates.
pub(crate) fn comparison(matrix: &Matrix, look: &Look) -> String {
    let prefix = Some(matrix.common_prefix()).filter(|prefix| prefix.len() > PREFIX).unwrap_or_default();
    let name = |row: &Row| clip(&row.history[prefix.len()..], look.width / 2);
    let names = matrix.column("history", |row| (name(row), Role::Name));

    let mut text = format!("{}\n", matrix.title());
    if !prefix.is_empty() {
        text += &paragraph(&format!("in {}", clean(prefix)), GAP, look, Role::Faint);
    }
    text += "\n";
    text += &tables(&names, &matrix.verdicts(look), Align::Centre, look);
    text += &legend(matrix.marks(), look);

    let rates = Vec::from_iter(matrix.rates().into_iter().chain(matrix.staleness()));
    if !rates.is_empty() {
        text += &tables(&names, &rates, Align::Right, look);
        text += &(paragraph(&matrix.caption(), GAP, look, Role::Faint) + "\n");
    }

    for row in &matrix.rows {
        let line = |(remark, role)| paragraph(&format!("{}: {}", name(row), clean(remark)), GAP, look, role);
        text.extend(row.remarks().map(line));
    }
    text.trim_end().to_owned() + "\n"
}

/// The leading verdicts of a single history, in a line.
pub(crate) fn verdicts(matrix: &Matrix, look: &Look) -> String {
    let item = |Column { head, cells }| (format!("{} {head}", cells[0].0), cells[0].1);
    flow(matrix.verdicts(look).into_iter().map(item), look)
}

/// The counts of a single history, with a line for each kind.
pub(crate) fn counts(matrix: &Matrix, look: &Look) -> String {
    let Some(anomalies) = &matrix.rows[0].anomalies else { return String::new() };
    let reads = count(anomalies.counted, "counted read");
    let mut text = String::new();

    if anomalies.counts.values().any(|&count| count > 0) {
        text += &paragraph(&format!("anomalies in {reads}:"), GAP, look, Role::Plain);
        let kinds = &matrix.rates()[1..];
        let width = kinds.iter().map(|kind| kind.head.len()).max().unwrap_or(0);
        for Column { head, cells } in kinds {
            text += &format!("{GAP}{GAP}{head:width$}{GAP}{}\n", look.paint(cells[0].1, &cells[0].0));
        }
    } else if !anomalies.counts.is_empty() {
        text +=
            &paragraph(&format!("of {reads}, none missed a write known to be newer"), GAP, look, Role::Plain);
    }

    let percentile = |Column { head, cells }| format!("{head} = {}", cells[0].0);
    let staleness = Vec::from_iter(matrix.staleness().into_iter().map(percentile)).join(", ");
    if !staleness.is_empty() {
        let unit = if anomalies.time_unit.is_none() { " (in the unit of the times)" } else { "" };
        text += &paragraph(&format!("staleness: {staleness}{unit}"), GAP, look, Role::Plain);
    }

    text.extend(matrix.rows[0].gaps().iter().map(|gap| paragraph(gap, GAP, look, Role::Doubt)));
    text + "\n"
}

/// What some marks mean.
pub(crate) fn legend(marks: BTreeSet<Mark>, look: &Look) -> String {
    flow(marks.into_iter().map(|mark| (mark.key(look), mark.role())), look)
}

/// A paragraph of items, none of which is broken.
fn flow(items: impl Iterator<Item = Cell>, look: &Look) -> String {
    let (mut text, mut used) = (String::new(), 0);
    for (item, role) in items {
        let width = GAP.len() + plain_width(&item);
        if used > 0 && used + width >= look.width {
            text.push('\n');
            used = 0;
        } else if used > 0 {
            text.push(' ');
            used += 1;
        }
        text.extend([GAP, &look.paint(role, &item)]);
        used += width;
    }
    if text.is_empty() { text } else { text + "\n\n" }
}

#[derive(Clone, Copy)]
enum Align {
    Left,
    Centre,
    Right,
}

/// The columns in as few tables as fit, each of which begins with the names.
fn tables(names: &Column, columns: &[Column], align: Align, look: &Look) -> String {
    let (margin, names) = padded(names, Align::Left, look);
    let mut tables: Vec<Vec<String>> = Vec::new();
    let mut used = look.width;

    for column in columns {
        let (width, cells) = padded(column, align, look);
        if used + width > look.width {
            tables.push(names.clone());
            used = margin;
        }
        used += width;
        tables.last_mut().into_iter().flatten().zip(cells).for_each(|(line, cell)| *line += &cell);
    }

    let table = |lines: &Vec<String>| Vec::from_iter(lines.iter().map(|line| line.trim_end())).join("\n");
    tables.iter().map(|lines| table(lines) + "\n\n").collect()
}

/// The width of a column with the gap before it, and its lines.
fn padded(column: &Column, align: Align, look: &Look) -> (usize, Vec<String>) {
    let head = (clean(&column.head).into_owned(), Role::Faint);
    let cells = || std::iter::once(&head).chain(&column.cells);
    let width = cells().map(|cell| plain_width(&cell.0)).max().unwrap_or(0);

    let line = |(text, role): &Cell| {
        let room = width - plain_width(text);
        let before = match align {
            Align::Left => 0,
            Align::Centre => room / 2,
            Align::Right => room,
        };
        [GAP, &" ".repeat(before), &look.paint(*role, text), &" ".repeat(room - before)].concat()
    };
    (GAP.len() + width, cells().map(line).collect())
}
