//! One row of the picture: characters and labels, each with its colour.

use super::layout::Bar;
use crate::look::{Look, Role, plain_width};
use crate::scene::Hold;

/// A row of columns.
pub(super) struct Row {
    cells: Vec<(Cell, Role)>,
    /// The columns in front of this are drawn on.
    used: usize,
    guilty: bool,
}

/// What stands in a column.
#[derive(Clone)]
enum Cell {
    Char(char),
    /// A label that begins here. It is written as a whole, because only then does it have its measured width.
    Label(String),
    /// The rest of a label.
    Covered,
}

/// The characters of a bar: left end, line, right end, line and end of a bar that never returned.
type Strokes = [char; 5];

impl Row {
    /// An empty row.
    pub(super) fn new(width: usize) -> Self {
        Self { cells: vec![(Cell::Char(' '), Role::Plain); width], used: 0, guilty: false }
    }

    /// Whether a bar can start at `column`.
    pub(super) fn is_free_from(&self, column: usize) -> bool {
        column >= self.used
    }

    /// Draws a bar from column `from` to column `to`, its label in the middle.
    pub(super) fn draw(&mut self, bar: &Bar, from: usize, to: usize, guilty: bool, look: &Look) {
        let strokes: Strokes = match (look.unicode, guilty) {
            (true, false) => ['├', '─', '┤', '╌', '▸'],
            (true, true) => ['┣', '━', '┫', '╍', '▶'],
            (false, false) => ['|', '-', '|', '-', '>'],
            (false, true) => ['|', '=', '|', '=', '>'],
        };
        let role = if guilty { Role::Guilty } else { Role::Plain };
        let [left, line, right, open_line, open_right] = strokes;
        let open = bar.end.is_none();
        self.cells[from..=to].fill((Cell::Char(if open { open_line } else { line }), role));
        self.cells[from].0 = Cell::Char(left);
        self.cells[to].0 = Cell::Char(if open { open_right } else { right });
        let label_width = plain_width(&bar.label);
        let spare = (to - from - 1).saturating_sub(label_width);
        // The label of an endless bar stands near its beginning.
        let column = from + 1 + if open { spare.min(1) } else { spare / 2 };
        if open && column > from + 1 {
            self.cells[from + 1].0 = Cell::Char(line);
        }
        for covered in &mut self.cells[column..column + label_width] {
            covered.0 = Cell::Covered;
        }
        self.cells[column].0 = Cell::Label(bar.label.clone());
        self.used = to + 1;
        self.guilty |= guilty;
    }

    /// Draws the hold of a lock from column `from` to column `to`, behind the arrows that cross it.
    pub(super) fn hold(&mut self, hold: &Hold, from: usize, to: usize, look: &Look) {
        let label = look.spell(&format!(" {} ", hold.label));
        let last = to.saturating_sub(plain_width(&label));

        // The label stands near the middle, or else beside the span.
        let mut columns: Vec<usize> = (from + 1..=last).collect();
        columns.sort_by_key(|column| column.abs_diff(usize::midpoint(from + 1, last)));
        columns.push(to + 1);
        columns.extend(from.checked_sub(plain_width(&label)));
        self.write(columns, ' ', &label, Role::Faint);

        let [left, line, right, open] = look.pick(['╔', '═', '╗', '…'], ['[', '=', ']', '~']);
        self.put(from, if hold.has_acquire { left } else { open }, Role::Faint, |_| None);
        self.put(to, if hold.has_release { right } else { open }, Role::Faint, |_| None);
        for column in from..to {
            self.put(column, line, Role::Faint, |_| None);
        }
    }

    /// Writes a text at the first of these columns at which it covers only the character `over`. Returns whether there is one.
    pub(super) fn write(
        &mut self,
        columns: impl IntoIterator<Item = usize>,
        over: char,
        text: &str,
        role: Role,
    ) -> bool {
        let width = plain_width(text);
        let is_free = |&column: &usize| {
            let cells = self.cells.get(column..column + width);
            width > 0
                && cells.is_some_and(|cells| {
                    cells.iter().all(|cell| matches!(cell.0, Cell::Char(c) if c == over))
                })
        };
        let Some(column) = columns.into_iter().find(is_free) else { return false };

        self.cells[column..column + width].fill((Cell::Covered, role));
        self.cells[column].0 = Cell::Label(text.to_owned());
        self.used = self.used.max(column + width);
        true
    }

    /// Draws one character where nothing is drawn yet; `meet` says what becomes of another character there, if anything.
    pub(super) fn put(&mut self, column: usize, c: char, role: Role, meet: impl Fn(char) -> Option<char>) {
        let Some((cell, old_role)) = self.cells.get_mut(column) else { return };
        let drawn = match *cell {
            Cell::Char(' ') => Some(c),
            Cell::Char(old) => meet(old),
            Cell::Label(_) | Cell::Covered => None,
        };
        if let Some(drawn) = drawn {
            *cell = Cell::Char(drawn);
            *old_role = role;
            self.used = self.used.max(column + 1);
        }
    }

    /// The row as text, without trailing spaces. A hint follows if the row has a wrong bar and `available` columns are enough.
    pub(super) fn text(&self, look: &Look, hint: &str, available: usize) -> String {
        let mut text = String::new();
        for run in self.cells[..self.used].chunk_by(|a, b| a.1 == b.1) {
            let mut plain = String::new();
            for (cell, _) in run {
                match cell {
                    Cell::Char(c) => plain.push(*c),
                    Cell::Label(label) => plain.push_str(label),
                    Cell::Covered => {}
                }
            }
            text.push_str(&look.paint(run[0].1, &plain));
        }
        if self.guilty && self.used + plain_width(hint) <= available {
            text.push_str(&look.paint(Role::Guilty, hint));
        }
        text
    }
}
