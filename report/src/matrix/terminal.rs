//! The matrix in a terminal. If it is too wide, the names lose their common folder, and then it is split into several tables.

use super::{Cell, Column, Matrix, rate};
use crate::human::paragraph;
use crate::look::{Look, Role, plain_width};
use crate::mark::Mark;
use crate::notation::count;
use crate::text::{clean, clip};
use std::collections::BTreeSet;
use tribunal_history::anomalies::AnomalyKind;

/// The margin, and the space between columns.
const GAP: &str = "  ";

/// A longer common prefix of the names is shown only once.
const PREFIX: usize = 12;

/// The table of verdicts, and that of rates. They stand below the `title`.
pub(crate) fn comparison(matrix: &Matrix, title: &str, look: &Look) -> String {
    let (verdicts, rates, staleness) = (matrix.verdicts(look), matrix.rates(), matrix.staleness());
    let measures_width = width(&rates) + width(&staleness);

    let mut prefix = matrix.common_prefix();
    if prefix.len() <= PREFIX && width(&verdicts).max(measures_width) <= room(&names(matrix, "", look), look)
    {
        prefix = "";
    }
    let names = names(matrix, prefix, look);

    let mut text = format!("{title}\n");
    if !prefix.is_empty() {
        text += &paragraph(&format!("in {}", clean(prefix)), GAP, look, Role::Faint);
    }
    text += "\n";
    text += &tables(&names, &verdicts, Align::Centre, look);
    text += &legend(matrix.marks(), look);

    if !rates.is_empty() {
        // A single column makes no table of its own.
        if measures_width <= room(&names, look) || staleness.len() == 1 {
            text += &tables(&names, &Vec::from_iter(rates.into_iter().chain(staleness)), Align::Right, look);
        } else {
            text += &tables(&names, &rates, Align::Right, look);
            text += &tables(&names, &staleness, Align::Right, look);
        }
        text += &(paragraph(&matrix.caption(), GAP, look, Role::Faint) + "\n");
    }

    for (row, (name, _)) in matrix.rows.iter().zip(&names.cells) {
        let line = |(remark, role)| paragraph(&format!("{name}: {}", clean(remark)), GAP, look, role);
        text.extend(row.remarks().map(line));
    }
    text.trim_end().to_owned() + "\n"
}

fn names(matrix: &Matrix, prefix: &str, look: &Look) -> Column {
    matrix.column("history", |row| (clip(&row.history[prefix.len()..], look.width / 2), Role::Name))
}

/// The counts of a single history that are not zero.
pub(crate) fn counts(matrix: &Matrix, look: &Look) -> String {
    let Some(anomalies) = &matrix.rows[0].anomalies else { return String::new() };
    let reads = count(anomalies.counted, "counted read");
    let mut text = String::new();

    let found = AnomalyKind::ALL.into_iter().filter_map(|kind| {
        let number = anomalies.count(kind).filter(|&number| number > 0)?;
        Some(format!("{} {}", kind.name(), rate(number, anomalies.counted, true).0))
    });
    let found = Vec::from_iter(found);
    if !found.is_empty() {
        text += &paragraph(&format!("anomalies in {reads}:"), GAP, look, Role::Plain);
        let items = found.into_iter().map(|item| (item, Role::Plain));
        let narrower = Look { width: look.width.saturating_sub(GAP.len()), ..*look };
        text.extend(flow(items, &narrower).trim_end().lines().map(|line| format!("{GAP}{line}\n")));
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
    text
}

/// What some marks mean.
pub(crate) fn legend(marks: BTreeSet<Mark>, look: &Look) -> String {
    flow(marks.into_iter().map(|mark| (mark.key(look), mark.role())), look)
}

/// A paragraph of items, none of which is broken.
pub(crate) fn flow(items: impl Iterator<Item = Cell>, look: &Look) -> String {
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

/// The width of a column, without the gap before it.
fn column_width(column: &Column) -> usize {
    column.cells.iter().map(|(text, _)| plain_width(text)).fold(plain_width(&clean(&column.head)), usize::max)
}

fn width(columns: &[Column]) -> usize {
    columns.iter().map(|column| GAP.len() + column_width(column)).sum()
}

/// The width that is left beside the names.
fn room(names: &Column, look: &Look) -> usize {
    look.width.saturating_sub(GAP.len() + column_width(names))
}

/// The columns in tables that fit, each of which begins with the names.
fn tables(names: &Column, columns: &[Column], align: Align, look: &Look) -> String {
    if columns.is_empty() {
        return String::new();
    }

    // Filling the first table would often leave a single column for the second.
    if columns.len() > 1 && width(columns) > room(names, look) {
        let (left, right) = columns.split_at(columns.len().div_ceil(2));
        return tables(names, left, align, look) + &tables(names, right, align, look);
    }

    let mut lines = padded(names, Align::Left, look);
    for column in columns {
        for (line, cell) in lines.iter_mut().zip(padded(column, align, look)) {
            *line += &cell;
        }
    }
    Vec::from_iter(lines.iter().map(|line| line.trim_end())).join("\n") + "\n\n"
}

/// The lines of a column, with the gap before it.
fn padded(column: &Column, align: Align, look: &Look) -> Vec<String> {
    let head = (clean(&column.head).into_owned(), Role::Faint);
    let width = column_width(column);

    let line = |(text, role): &Cell| {
        let room = width - plain_width(text);
        let before = match align {
            Align::Left => 0,
            Align::Centre => room / 2,
            Align::Right => room,
        };
        [GAP, &" ".repeat(before), &look.paint(*role, text), &" ".repeat(room - before)].concat()
    };
    std::iter::once(&head).chain(&column.cells).map(line).collect()
}
