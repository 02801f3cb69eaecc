//! Draws operations in the terminal. Time runs to the right and is to scale. Each process is a row, and each interval is a bar.
//!
//! ```text
//! P0  ├─write 1─┤   ├─write 2─┤
//! P1                              ┣━read 1━━┫  ◀ should be 2
//!     0         9   14        25  29        41
//! ```
//!
//! Forced orders that neither the rows nor time show are arrows between the rows.
//!
//! An operation that never returned runs off the right edge. A crash is a line through the rows that it ends. If even short
//! labels do not fit, operations are labelled by number and listed below. In a history without times, a row shows only the order
//! of its process.

mod arrows;
mod canvas;
pub(crate) mod figure;
mod layout;

use super::crashes;
use super::explain::{Explanation, Lane, label, spans};
use super::look::{Look, Role, plain_width, wrap};
use super::notation::{Ruler, clip, process, short};
use arrows::{Arrow, weave};
use canvas::Row;
use layout::{Bar, Layout, lay_out};
use tribunal_base::sort::Sort;
use tribunal_explain::State;
use tribunal_history::evidence::{Edge, Why};
use tribunal_history::history::{Clock, History, OpId, ProcessId};

/// What stands in front of every line.
const INDENT: &str = "    ";

/// How labels are written, from roomy to tight.
#[derive(Clone, Copy)]
enum Labels {
    /// In words. Tight ones have shorter values, and no space to spare.
    Words { is_tight: bool },
    /// Values of at most `longest` characters, and `around` columns of bar around the label.
    Notation { longest: usize, around: usize },
    /// The operation's number; what it does is listed below.
    Numbers,
}

/// The most columns that a hint gets.
const HINT: usize = 32;

/// More arrows than that confuse.
const ARROWS: usize = 6;

/// The lines of the picture.
pub fn draw(history: &History, explanation: &Explanation, look: &Look) -> Vec<String> {
    let shown = &explanation.operations[..];
    let mut processes: Vec<ProcessId> = shown.iter().map(|&op| history.process(op)).collect();
    processes.sort_by_rank();
    processes.dedup();
    let names: Vec<String> = processes.iter().map(|&id| process(history, id)).collect();
    let lane = explanation.lane.as_ref();
    let all_names = names.iter().map(String::as_str).chain(lane.map(|lane| lane.name.as_str()));
    let name_width = all_names.map(plain_width).max().unwrap_or(0);
    let available = look.width.saturating_sub(INDENT.len() + name_width + 2);
    // If there is plenty of room, some is left for the hint after the wrong operation.
    let hint = plain_width(&hint(explanation, look)).min(HINT);
    let room = if available >= 60 { available - hint } else { available };
    let spans = spans(history, shown);
    // Rather than labels without words, the hint gets a line of its own.
    let (words, medium) = (Labels::Words { is_tight: false }, Labels::Notation { longest: 12, around: 2 });
    for (labels, room) in [
        (words, room),
        (words, available),
        (Labels::Words { is_tight: true }, available),
        (medium, room),
        (medium, available),
        (Labels::Notation { longest: 6, around: 0 }, available),
        (Labels::Numbers, room),
    ] {
        let bars: Vec<Bar> =
            shown.iter().map(|&op| bar(history, explanation, op, spans[&op], labels, look)).collect();
        let Some(layout) = lay_out(&bars, room) else { continue };
        let mut picture =
            Picture { rows: Vec::new(), names: Vec::new(), owners: Vec::new(), places: Vec::new() };
        for (&process, name) in processes.iter().zip(&names) {
            let bars: Vec<&Bar> = bars.iter().filter(|bar| history.process(bar.op) == process).collect();
            picture.add(&bars, &layout, &explanation.guilty, name, look);
            picture.owners.resize(picture.rows.len(), process);
        }
        let crashes = picture.crashes(history, shown, &layout, look);
        let arrows = picture.arrows(explanation);
        let mut lines = picture.lines(&arrows, &layout, name_width, explanation, look);
        if let Some(lane) = lane {
            let padding = " ".repeat(name_width - plain_width(&lane.name));
            let held = held(lane, &layout, available, look);
            lines.insert(0, format!("{INDENT}{}{padding}  {held}", look.paint(Role::Faint, &lane.name)));
            lines.insert(1, String::new());
        }
        if !crashes.is_empty() {
            lines.insert(0, format!("{INDENT}{:name_width$}  {}", "", look.paint(Role::Faint, &crashes)));
        }
        if history.is_timed() {
            let name = if history.clock() == Clock::Columns { "column" } else { "time" };
            let name = if name_width < name.len() { "" } else { name };
            let axis = format!("{name:name_width$}  {}", axis(history, &layout));
            lines.push(format!("{INDENT}{}", look.paint(Role::Faint, &axis)));
        }
        if matches!(labels, Labels::Numbers) && shown.iter().any(|&op| short_name(explanation, op).is_none())
        {
            lines.extend(list(history, explanation, look));
        }
        return lines;
    }
    list(history, explanation, look)
}

/// The rows of the processes.
struct Picture {
    rows: Vec<Row>,
    /// The name in front of each row; empty for further rows of a process.
    names: Vec<String>,
    /// The process of each row.
    owners: Vec<ProcessId>,
    /// Row, and the columns of both ends, of each operation.
    places: Vec<(OpId, usize, (usize, usize))>,
}

impl Picture {
    /// Adds the rows of one process: one, unless its bars would touch.
    fn add(&mut self, bars: &[&Bar], layout: &Layout, guilty: &[OpId], name: &str, look: &Look) {
        let first = self.rows.len();
        let mut sorted = bars.to_vec();
        sorted.sort_by_rank_of(|bar| (layout.start(bar), bar.op));
        for bar in sorted {
            let (from, to) = (layout.start(bar), layout.end(bar));
            let free = (first..self.rows.len()).find(|&row| self.rows[row].is_free_from(from));
            let row = free.unwrap_or_else(|| {
                self.rows.push(Row::new(layout.width));
                self.names.push(if self.rows.len() == first + 1 { name.to_owned() } else { String::new() });
                self.rows.len() - 1
            });
            self.rows[row].draw(bar, from, to, guilty.contains(&bar.op), look);
            let near = if bar.end.is_some() { to } else { (from + bar.width + 1).min(to) };
            self.places.push((bar.op, row, (from, near)));
        }
    }

    /// Draws a line for each crash, and returns the text above the rows.
    fn crashes(&mut self, history: &History, shown: &[OpId], layout: &Layout, look: &Look) -> String {
        #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
        let ticks: Vec<(f64, Option<i64>)> =
            layout.ticks.iter().map(|&(column, time)| (column as f64, time)).collect();
        #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
        let last = layout.width as f64;
        let (down, across) = look.pick(('╎', '╳'), (':', 'X'));
        let mut above = String::new();
        for line in crashes::among(history, shown) {
            #[expect(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "between two columns"
            )]
            let column = crashes::place(&ticks, line.time, last) as usize;
            for (row, owner) in self.rows.iter_mut().zip(&self.owners) {
                if line.ends.contains(owner) {
                    row.put(column, down, Role::Guilty, |_| Some(across));
                }
            }
            let column = column.min(layout.width.saturating_sub("crash".len()));
            let used = plain_width(&above);
            if above.is_empty() || column > used {
                above.push_str(&" ".repeat(column.saturating_sub(used)));
                above.push_str("crash");
            }
        }
        above
    }

    /// The forced orders that one does not see by looking at the rows: neither program order nor time.
    fn arrows(&self, explanation: &Explanation) -> Vec<Arrow> {
        // The lane of states explains it better.
        if explanation.lane.is_some() && !explanation.circle {
            return Vec::new();
        }
        let place = |op: OpId| self.places.iter().find(|place| place.0 == op);
        let middle = |(from, to): (usize, usize)| usize::midpoint(from, to);
        let hidden = |edge: &&Edge| match edge.why {
            Why::ProgramOrder | Why::RealTime => false,
            // With a lane, arrows only show how a client came to know of a write.
            _ if explanation.lane.is_some() => matches!(edge.why, Why::ReadsFrom | Why::Sync),
            // If a read is reported as wrong, its arrow shows that it skipped the right value.
            Why::ReadsFrom => explanation.circle || explanation.guilty.contains(&edge.to),
            _ => explanation.circle,
        };
        let arrow = |(number, edge): (usize, &Edge)| {
            let (&(_, from_row, from), &(_, to_row, to)) = (place(edge.from)?, place(edge.to)?);
            // Neighbours leave and enter on different sides of the middle.
            let is_mutual = explanation
                .orders
                .iter()
                .any(|other| (other.to, other.from) == (edge.from, edge.to) && hidden(&other));
            let side = if number % 2 == 0 { 1 } else { -1 };
            let (out, into) = if is_mutual { (2 * side, 2 * side) } else { (side, -side) };
            let role = if matches!(edge.why, Why::Derived { .. }) { Role::Guilty } else { Role::Faint };
            let ends = [(from_row, from, out), (to_row, to, into)];
            let [from, to] = ends.map(|(row, bar, side)| (row, middle(bar).saturating_add_signed(side)));
            (edge.from != edge.to).then_some(Arrow { from, to, role })
        };
        let mut arrows: Vec<Arrow> =
            explanation.orders.iter().filter(hidden).enumerate().filter_map(arrow).collect();
        arrows.truncate(ARROWS);
        arrows
    }

    fn lines(
        self,
        arrows: &[Arrow],
        layout: &Layout,
        name_width: usize,
        explanation: &Explanation,
        look: &Look,
    ) -> Vec<String> {
        let hint = hint(explanation, look);
        let available = look.width.saturating_sub(INDENT.len() + name_width + 2);
        let wrong = self.places.iter().find(|place| explanation.guilty == [place.0]);
        // After another operation, the hint would seem to be about that one.
        let below = wrong.filter(|&&(_, row, (from, to))| {
            to + 1 + plain_width(&hint) > available
                || self.places.iter().any(|other| other.1 == row && other.2.0 > from)
        });
        let mut lines = Vec::new();
        for (row, number) in weave(self.rows, arrows, layout.width, look) {
            let name = number.map_or("", |number| self.names[number].as_str());
            let padding = " ".repeat(name_width - plain_width(name));
            let text = row.text(look, &hint, if below.is_some() { 0 } else { available });
            lines.push(
                format!("{INDENT}{}{padding}  {text}", look.paint(Role::Name, name)).trim_end().to_owned(),
            );
            if let Some(&(_, _, (from, to))) = below.filter(|place| Some(place.1) == number) {
                let (words, sign) = (look.spell(&explanation.remark()), look.pick("▲", "^"));
                let (middle, length) = (usize::midpoint(from, to), plain_width(&words) + 1);
                let (column, text) = match middle.checked_sub(length) {
                    _ if middle + length < available => (middle, format!("{sign} {words}")),
                    Some(column) => (column, format!("{words} {sign}")),
                    // No room beside the operation. The list below has all of it.
                    None => {
                        (0, format!("{} {}", look.pick("✗", "!"), clip(&words, available.saturating_sub(2))))
                    }
                };
                lines.push(format!(
                    "{INDENT}{}{}",
                    " ".repeat(name_width + 2 + column),
                    look.paint(Role::Guilty, &text)
                ));
            }
        }
        lines
    }
}

/// The hint after the operation that does not fit.
fn hint(explanation: &Explanation, look: &Look) -> String {
    let sign = look.pick("  ◀", "  <-");
    match explanation.guilty.len() {
        1 => format!("{sign} {}", look.spell(&explanation.remark())),
        _ => look.pick("  ◀", "  <- !").to_owned(),
    }
}

/// The name of an operation, if it has one that is shorter than its label: `T1`.
fn short_name(explanation: &Explanation, op: OpId) -> Option<&str> {
    let name = explanation.names.iter().find(|name| name.op == op)?;
    (name.long_label.as_ref() != Some(&name.label)).then_some(&name.label)
}

fn bar(
    history: &History,
    explanation: &Explanation,
    op: OpId,
    (start, end): (i64, Option<i64>),
    labels: Labels,
    look: &Look,
) -> Bar {
    let name = short_name(explanation, op);
    let (label, around) = match labels {
        Labels::Words { is_tight } => {
            let words = label(
                history,
                &explanation.operations,
                &explanation.names,
                op,
                if is_tight { 12 } else { 24 },
            );
            if is_tight { (words.replace(" = ", "="), 0) } else { (words, 2) }
        }
        _ if name.is_some() => (name.unwrap_or_default().to_owned(), 2),
        Labels::Notation { longest, around } => (short(history, op, longest), around),
        Labels::Numbers => (format!("#{op}"), 0),
    };
    let label = look.spell(&label);
    Bar { op, start, end, width: plain_width(&label) + around, label }
}

/// What the object held, above the rows: a stroke where that changed.
fn held(lane: &Lane, layout: &Layout, available: usize, look: &Look) -> String {
    #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
    let ticks: Vec<(f64, Option<i64>)> =
        layout.ticks.iter().map(|&(column, time)| (column as f64, time)).collect();
    #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
    let last = layout.width as f64;
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "between two columns")]
    let column = |time: i64| (crashes::place(&ticks, time, last) as usize).min(layout.width - 1);
    let mut stretches: Vec<(usize, &State)> = vec![(0, &lane.held[0].1)];
    for (time, text) in &lane.held[1..] {
        let begins = column(*time).max(stretches.last().map_or(0, |last| last.0));
        // A state that lasted less than one column is not shown.
        stretches.retain(|stretch| stretch.0 < begins || stretch.0 == 0 && begins > 0);
        stretches.push((begins, text));
    }
    let mut line = String::new();
    for (place, &(begins, text)) in stretches.iter().enumerate() {
        let ends = stretches.get(place + 1).map_or(available.max(layout.width), |next| next.0);
        line.push_str(&" ".repeat(begins.saturating_sub(plain_width(&line))));
        let mark = if place == 0 { "" } else { look.pick("│", "|") };
        let room = (ends - begins).saturating_sub(mark.chars().count() + 1);
        line.push_str(mark);
        line.push_str(&fitting(&look.spell(&text.to_string()), text.is_empty(), room));
    }
    line.trim_end_matches([' ', '│', '|']).to_owned()
}

/// As much of a text as fits. Empty if that is too little to be useful.
fn fitting(text: &str, is_one_word: bool, room: usize) -> String {
    match plain_width(text) {
        width if width <= room => text.to_owned(),
        _ if room < 3 || is_one_word => String::new(),
        // A part of a mark may be another word: `unacked` would read as `nacked`.
        _ if text.contains('(') && text.is_ascii() => {
            format!("{}..", &text[..text[..room - 1].rfind([' ', '(']).unwrap_or(0)])
        }
        _ => clip(text, room),
    }
}

/// The times below the picture: as many as fit, with `//` where a long stretch is cut short. Large times are relative to the
/// first one, which is written in full.
fn axis(history: &History, layout: &Layout) -> String {
    let times = || layout.ticks.iter().filter_map(|tick| tick.1);
    let base = times().next().unwrap_or(0);
    let ruler = Ruler::of(history);
    let relative = times().any(|time| history.time(time).len() > 5);
    let mut text = String::new();
    let mut last = None;
    for &(column, time) in &layout.ticks {
        let mark = match time {
            None => "//".to_owned(),
            Some(time) if last.replace(time) == Some(time) => continue,
            Some(time) if relative && time != base => ruler.offset(base, time),
            Some(time) if relative => ruler.origin(time),
            Some(time) => history.time(time),
        };
        let column = column.min(layout.width.saturating_sub(mark.len()));
        if text.is_empty() || column > text.len() {
            text.push_str(&" ".repeat(column.saturating_sub(text.len())));
            text.push_str(&mark);
        }
    }
    text
}

/// The operations, one on each line. Long ones take several lines.
fn list(history: &History, explanation: &Explanation, look: &Look) -> Vec<String> {
    let mut lines = Vec::new();
    for &op in &explanation.operations {
        let who = process(history, history.process(op));
        let name = explanation.names.iter().find(|name| name.op == op);
        let what = name.map_or_else(
            || short(history, op, 12),
            |name| name.long_label.as_ref().unwrap_or(&name.label).clone(),
        );
        let text = format!("#{op} {who} {what}");
        for line in wrap(&look.spell(&text), look.width.saturating_sub(INDENT.len() + 2)) {
            let indent = if line.starts_with('#') { INDENT.to_owned() } else { format!("{INDENT}  ") };
            lines.push(format!("{indent}{}", look.paint(Role::Faint, &line)));
        }
    }
    lines
}
