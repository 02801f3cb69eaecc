//! Arrows between operations: forced orders that the picture does not show by itself.
//!
//! Each arrow has a line of its own, its *lane*, in a gap between the two rows: it leaves its operation
//! straight down or up, runs along the lane, and enters the other operation from there. An arrow back along one row lies in
//! the gap below. What a bar covers is left as it is.

use super::canvas::Row;
use crate::look::{Look, Role, plain_width};

/// An arrow from one place of the picture to another: rows by number, columns.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Arrow<'a> {
    pub(super) from: (usize, usize),
    pub(super) to: (usize, usize),
    /// The gap in which it runs across: gap `g` is below row `g`.
    pub(super) gap: usize,
    pub(super) role: Role,
    /// It stands in the lane or beside it, if there is room.
    pub(super) label: &'a str,
}

impl Arrow<'_> {
    /// The left and the right end of its lane.
    fn columns(&self) -> (usize, usize) {
        (self.from.1.min(self.to.1), self.from.1.max(self.to.1))
    }

    /// Whether its lane crosses the column in which another arrow ends.
    fn crosses_head(&self, other: &Self) -> bool {
        let (left, right) = self.columns();
        self != other && (left..=right).contains(&other.to.1)
    }
}

/// Whether a line from a `row` to its lane in a `gap` passes the lower edge of the row `other`.
pub(super) fn passes(row: usize, gap: usize, other: usize) -> bool {
    (row..=gap).contains(&other) || (gap + 1..row).contains(&other)
}

/// The characters of an arrow: line across, line down, crossing, heads down and up.
type Strokes = [char; 5];

/// The rows, with lines for the arrows between them. Also returns the row of each line, if the line is a row.
/// Directly above each row, `headroom` lines stay free of lanes.
pub(super) fn weave(
    rows: Vec<Row>,
    headroom: &[usize],
    arrows: &[Arrow<'_>],
    width: usize,
    look: &Look,
) -> Vec<(Row, Option<usize>)> {
    let mut lines: Vec<(Row, Option<usize>)> = Vec::new();
    let mut lanes = vec![0; arrows.len()];
    let mut line_of = Vec::new();
    for (number, row) in rows.into_iter().enumerate() {
        lines.extend((0..headroom[number]).map(|_| (Row::new(width), None)));
        line_of.push(lines.len());
        lines.push((row, Some(number)));

        // Arrows that point up are directly below the row that they point to.
        let mut in_gap: Vec<usize> = (0..arrows.len()).filter(|&at| arrows[at].gap == number).collect();
        in_gap.sort_by_key(|&at| arrows[at].to.0 != number);

        // Heads get a line of their own where the gap has none, and where they would seem to branch off another arrow.
        let is_crowded = |nearest: Option<&usize>, row: usize| {
            let mut entering =
                arrows.iter().filter(|arrow| arrow.to.0 == row && (arrow.gap < row) == (number < row));
            entering.any(|arrow| nearest.is_none_or(|&nearest| arrows[nearest].crosses_head(arrow)))
        };
        if is_crowded(in_gap.first(), number) {
            lines.push((Row::new(width), None));
        }
        for &at in &in_gap {
            lanes[at] = lines.len();
            lines.push((Row::new(width), None));
        }
        if is_crowded(in_gap.last(), number + 1) && headroom[number + 1] == 0 {
            lines.push((Row::new(width), None));
        }
    }

    for (arrow, &lane) in arrows.iter().zip(&lanes) {
        draw(&mut lines, arrow, lane, [line_of[arrow.from.0], line_of[arrow.to.0]], look);
    }

    for (arrow, &lane) in arrows.iter().zip(&lanes).filter(|(arrow, _)| !arrow.label.is_empty()) {
        label(&mut lines[lane].0, arrow, look);
    }
    lines
}

fn label(lane: &mut Row, arrow: &Arrow<'_>, look: &Look) {
    let text = look.spell(&format!(" {} ", arrow.label));
    let ((left, right), width) = (arrow.columns(), plain_width(&text));

    if !lane.write(left + 3..right.saturating_sub(width), look.pick('─', '-'), &text, arrow.role) {
        lane.write([Some(right + 1), left.checked_sub(width)].into_iter().flatten(), ' ', &text, arrow.role);
    }
}

fn draw(
    lines: &mut [(Row, Option<usize>)],
    arrow: &Arrow<'_>,
    lane: usize,
    [source, target]: [usize; 2],
    look: &Look,
) {
    let [across, down, crossing, head_down, head_up]: Strokes =
        look.pick(['─', '│', '┼', '▼', '▲'], ['-', '|', '+', 'v', '^']);
    let (begin, end) = (arrow.from.1, arrow.to.1);
    let mut put = |line: usize, column: usize, c: char| {
        // Two lines that meet; heads stay.
        let is_line = |c: char| "─│╰╯╭╮┼-|+".contains(c);
        let is_row = lines[line].1.is_some();
        lines[line].0.put(column, c, arrow.role, |old| {
            match is_row || old == c || !is_line(c) || !is_line(old) {
                true => None,
                false => Some(crossing),
            }
        });
    };
    let between = |a: usize, b: usize| a.min(b) + 1..a.max(b);
    for line in between(source, lane) {
        put(line, begin, down);
    }
    if begin != end {
        let corners = look.pick(['╰', '╯', '╭', '╮'], ['+'; 4]);
        let from_above = source < lane;
        let corner = match (from_above, begin < end) {
            (true, true) => corners[0],
            (true, false) => corners[1],
            (false, true) => corners[2],
            (false, false) => corners[3],
        };
        put(lane, begin, corner);
        for column in between(begin, end) {
            put(lane, column, across);
        }
    }
    let points_down = lane < target;
    let adjacent = if points_down { target - 1 } else { target + 1 };
    if adjacent != lane {
        if begin != end {
            let corners = look.pick(['╮', '╭', '╯', '╰'], ['+'; 4]);
            let corner = match (points_down, begin < end) {
                (true, true) => corners[0],
                (true, false) => corners[1],
                (false, true) => corners[2],
                (false, false) => corners[3],
            };
            put(lane, end, corner);
        }
        for line in between(lane, adjacent) {
            put(line, end, down);
        }
    }
    put(adjacent, end, if points_down { head_down } else { head_up });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn woven(arrows: &[Arrow<'_>], rows: usize) -> Vec<String> {
        let look = Look { color: false, unicode: true, width: 80 };
        let headroom = vec![0; rows];
        let rows = (0..rows).map(|_| Row::new(12)).collect();
        weave(rows, &headroom, arrows, 12, &look).iter().map(|(row, _)| row.text(&look, "", 80)).collect()
    }

    fn arrow(from: (usize, usize), to: (usize, usize)) -> Arrow<'static> {
        let gap = if from.0 < to.0 { to.0 - 1 } else { to.0 };
        Arrow { from, to, gap, role: Role::Plain, label: "" }
    }

    #[test]
    fn down_up_and_back() {
        assert_eq!(woven(&[arrow((0, 1), (1, 5))], 2), ["", " ╰───▼", ""]);
        assert_eq!(woven(&[arrow((1, 5), (0, 1))], 2), ["", " ▲───╮", ""]);
        assert_eq!(woven(&[arrow((0, 8), (0, 2))], 1), ["", "  ▲─────╯"]);
        assert_eq!(woven(&[arrow((0, 3), (2, 3))], 3), ["", "   │", "   ▼", ""]);
    }

    #[test]
    fn arrows_cross() {
        let lines = woven(&[arrow((0, 1), (1, 5)), arrow((0, 3), (1, 7))], 2);
        assert_eq!(lines, ["", " ╰─┼─╮", "   ╰─┼─╮", "     ▼ ▼", ""]);
    }
}
