//! Draws operations in the terminal. Time runs to the right and is to scale. The [`Scene`] has the rows and their bars.
//!
//! ```text
//! P0  ├─write 1─┤   ├─write 2─┤
//! P1                              ┣━read 1━━┫  ◀ should be 2
//!     0         9   14        25  29        41
//! ```
//!
//! Forced orders that neither the rows nor time show are arrows between the rows. The hold of a lock is a span above its row.
//!
//! An operation that never returned runs off the right edge. A crash is a line through the rows that it ends. If even short
//! labels do not fit, operations are labelled by number and listed below. In a history without times, a row shows only the order
//! of its process.

mod arrows;
mod canvas;
pub(crate) mod figure;
mod layout;
mod route;

use super::crashes;
use super::explain::{Explanation, Lane, label};
use super::look::{Look, Role, plain_width, wrap};
use super::notation::{Ruler, clip, process, short};
use super::scene::{self, Scene};
use arrows::{Arrow, passes, weave};
use canvas::Row;
use layout::{Bar, Layout, lay_out};
use route::Place;
use tribunal_explain::State;
use tribunal_history::history::{History, OpId};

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

/// The lines of the picture.
pub fn draw(history: &History, explanation: &Explanation, look: &Look) -> Vec<String> {
    let shown = &explanation.operations[..];
    let scene = Scene::of(history, explanation);
    let lane = explanation.lane.as_ref();
    let all_names = scene.rows.iter().map(String::as_str).chain(lane.map(|lane| lane.name.as_str()));
    let ruler = Ruler::of_diagram(history);
    // Without its name, any axis would be taken for time.
    let axis_name = Some(ruler.name()).filter(|&name| scene.is_timed && name != "time");
    let name_width = all_names.chain(axis_name).map(plain_width).max().unwrap_or(0);
    let available = look.width.saturating_sub(INDENT.len() + name_width + 2);
    // If there is plenty of room, some is left for the hint after the wrong operation.
    let hint = plain_width(&hint(explanation, look)).min(HINT);
    let room = if available >= 60 { available - hint } else { available };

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
            scene.bars.iter().map(|of| bar(history, explanation, of, labels, look)).collect();
        let Some(layout) = lay_out(&bars, room) else { continue };

        let mut picture = Picture::new(&scene, &bars, &layout, &explanation.guilty, look);
        let crashes = picture.crashes(history, &layout, look);
        let mut lines = picture.lines(name_width, explanation, look);

        if let Some(lane) = lane {
            let padding = " ".repeat(name_width - plain_width(&lane.name));
            let held = held(lane, &layout, available, look);
            lines.insert(0, format!("{INDENT}{}{padding}  {held}", look.paint(Role::Faint, &lane.name)));
            lines.insert(1, String::new());
        }
        if !crashes.is_empty() {
            lines.insert(0, format!("{INDENT}{:name_width$}  {}", "", look.paint(Role::Faint, &crashes)));
        }
        if scene.is_timed {
            let name = if name_width < ruler.name().len() { "" } else { ruler.name() };
            let axis = format!("{name:name_width$}  {}", axis(history, &layout));
            lines.push(format!("{INDENT}{}", look.paint(Role::Faint, &axis)));
            for line in ruler.changes().iter().flat_map(|change| wrap(change, available)) {
                lines.push(format!("{INDENT}{:name_width$}  {}", "", look.paint(Role::Faint, &line)));
            }
        }
        if matches!(labels, Labels::Numbers) && shown.iter().any(|&op| short_name(explanation, op).is_none())
        {
            lines.extend(list(history, explanation, look));
        }
        return lines;
    }
    list(history, explanation, look)
}

/// The bars of a scene, drawn into rows.
struct Picture<'a> {
    scene: &'a Scene,
    rows: Vec<Row>,
    /// The row of the scene that each row belongs to. It takes several if its bars would touch.
    owners: Vec<usize>,
    /// The place of each bar.
    places: Vec<Place>,
}

impl<'a> Picture<'a> {
    fn new(scene: &'a Scene, bars: &[Bar], layout: &Layout, guilty: &[OpId], look: &Look) -> Self {
        let mut rows: Vec<Row> = Vec::new();
        let mut owners = Vec::new();
        let mut places = vec![Place::default(); bars.len()];

        let mut order: Vec<usize> = (0..bars.len()).collect();
        order.sort_by_key(|&at| (scene.bars[at].row, layout.start(&bars[at]), bars[at].op));

        for at in order {
            let (bar, owner) = (&bars[at], scene.bars[at].row);
            let (left, end) = (layout.start(bar), layout.end(bar));
            let free = (0..rows.len()).find(|&row| owners[row] == owner && rows[row].is_free_from(left));
            let row = free.unwrap_or_else(|| {
                rows.push(Row::new(layout.width));
                owners.push(owner);
                rows.len() - 1
            });

            let is_guilty = guilty.contains(&bar.op) && scene.bars[at].arrival.is_none();
            rows[row].draw(bar, left, end, is_guilty, look);
            let right = if bar.end.is_some() { end } else { (left + bar.width + 1).min(end) };
            places[at] = Place { row, left, right };
        }
        Self { scene, rows, owners, places }
    }

    /// Draws a line for each crash, and returns the text above the rows.
    fn crashes(&mut self, history: &History, layout: &Layout, look: &Look) -> String {
        #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
        let ticks: Vec<(f64, Option<i64>)> =
            layout.ticks.iter().map(|&(column, time)| (column as f64, time)).collect();
        #[expect(clippy::cast_precision_loss, reason = "columns of a terminal")]
        let last = layout.width as f64;
        let (down, across) = look.pick(('╎', '╳'), (':', 'X'));
        let mut above = String::new();
        for (time, ended) in self.scene.crashes(history) {
            #[expect(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "between two columns"
            )]
            let column = crashes::place(&ticks, time, last) as usize;
            for (row, owner) in self.rows.iter_mut().zip(&self.owners) {
                if ended.contains(owner) {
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

    /// The row of the scene that begins with this row, if one does.
    fn begins(&self, row: usize) -> Option<usize> {
        Some(self.owners[row]).filter(|&owner| row == 0 || self.owners[row - 1] != owner)
    }

    /// The rows with the arrows and holds between them, and the number of each that is a row.
    fn woven(&mut self, arrows: &[Arrow<'_>], width: usize, look: &Look) -> Vec<(Row, Option<usize>)> {
        let levels = |row: usize| self.begins(row).map_or(0, |owner| self.scene.levels(owner));
        let headroom: Vec<usize> = (0..self.rows.len()).map(levels).collect();
        let mut lines = weave(std::mem::take(&mut self.rows), &headroom, arrows, width, look);

        for hold in &self.scene.holds {
            let is_own = |line: &(Row, Option<usize>)| line.1.is_some_and(|row| self.owners[row] == hold.row);
            let Some(own) = lines.iter().position(is_own) else { continue };

            let line = own - self.scene.levels(hold.row) + hold.level;
            lines[line].0.hold(hold, self.places[hold.first].left, self.places[hold.last].right, look);
        }
        lines
    }

    fn lines(mut self, name_width: usize, explanation: &Explanation, look: &Look) -> Vec<String> {
        let hint = hint(explanation, look);
        let available = look.width.saturating_sub(INDENT.len() + name_width + 2);
        let arrows = route::arrows(explanation, self.scene, &self.places);
        let woven = self.woven(&arrows, available, look);

        // After another operation or an arrow, the hint would seem to be about that.
        let wrong = self.scene.bars.iter().position(|bar| explanation.guilty == [bar.op]);
        let below = wrong.map(|wrong| self.places[wrong]).filter(|wrong| {
            wrong.right + 1 + plain_width(&hint) > available
                || self.places.iter().any(|other| other.row == wrong.row && other.left > wrong.left)
                || columns_below(&arrows, wrong.row).any(|column| column > wrong.right)
        });

        let line = |name: &str, text: String| {
            let padding = " ".repeat(name_width - plain_width(name));
            format!("{INDENT}{}{padding}  {text}", look.paint(Role::Name, name)).trim_end().to_owned()
        };
        let mut lines = Vec::new();
        for (row, number) in woven {
            let name = number.and_then(|row| self.begins(row)).map_or("", |owner| &self.scene.rows[owner]);
            lines.push(line(name, row.text(look, &hint, if below.is_some() { 0 } else { available })));

            if let Some(wrong) = below.filter(|wrong| Some(wrong.row) == number) {
                lines.push(line("", hint_below(wrong, explanation, &arrows, available, look)));
            }
        }
        lines
    }
}

/// The columns in which arrows pass the lower edge of a row.
fn columns_below(arrows: &[Arrow<'_>], row: usize) -> impl Iterator<Item = usize> {
    arrows.iter().flat_map(move |arrow| {
        // An arrow that points up at this row has ended with its head.
        let ends = [Some(arrow.from), Some(arrow.to).filter(|to| to.0 != row)].into_iter().flatten();
        ends.filter(move |end| passes(end.0, arrow.gap, row)).map(|end| end.1)
    })
}

/// The hint on a line of its own, below the operation that does not fit.
fn hint_below(
    wrong: Place,
    explanation: &Explanation,
    arrows: &[Arrow<'_>],
    available: usize,
    look: &Look,
) -> String {
    let (words, sign) = (look.spell(&explanation.remark()), look.pick("▲", "^"));
    let (middle, length) = (usize::midpoint(wrong.left, wrong.right), plain_width(&words) + 1);
    let (column, text) = match middle.checked_sub(length) {
        _ if middle + length < available => (middle, format!("{sign} {words}")),
        Some(column) => (column, format!("{words} {sign}")),
        // No room beside the operation. The list below has all of it.
        None => (0, format!("{} {}", look.pick("✗", "!"), clip(&words, available.saturating_sub(2)))),
    };

    let mut line = Row::new(available.max(column + plain_width(&text)));
    line.write([column], ' ', &text, Role::Guilty);
    for column in columns_below(arrows, wrong.row) {
        line.put(column, look.pick('│', '|'), Role::Faint, |_| None);
    }
    line.text(look, "", 0)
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

fn bar(history: &History, explanation: &Explanation, of: &scene::Bar, labels: Labels, look: &Look) -> Bar {
    let scene::Bar { op, start, end, .. } = *of;
    let name = short_name(explanation, op);
    let (label, around) = match labels {
        Labels::Words { is_tight } => {
            let longest = if is_tight { 12 } else { 24 };
            let words = of.label(&label(history, &explanation.operations, &explanation.names, op, longest));
            if is_tight { (words.replace(" = ", "="), 0) } else { (words, 2) }
        }
        _ if name.is_some() => (name.unwrap_or_default().to_owned(), 2),
        Labels::Notation { longest, around } => (of.label(&short(history, op, longest)), around),
        Labels::Numbers if of.arrival.is_some() => (format!("got #{op}"), 0),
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
    let ruler = Ruler::of_diagram(history);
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
        let text = match explanation.events.is_empty() {
            true => format!("#{op} {who} {what}"),
            false => format!("#{op} {}", explanation.did(history, op)),
        };
        for line in wrap(&look.spell(&text), look.width.saturating_sub(INDENT.len() + 2)) {
            let indent = if line.starts_with('#') { INDENT.to_owned() } else { format!("{INDENT}  ") };
            lines.push(format!("{indent}{}", look.paint(Role::Faint, &line)));
        }
    }
    lines
}
