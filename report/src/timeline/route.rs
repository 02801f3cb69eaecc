//! Which arrows the terminal draws, and where they run.

use super::arrows::{Arrow, passes};
use crate::look::Role;
use crate::scene::Scene;
use tribunal_explain::Explanation;
use tribunal_history::evidence::{Edge, Why};

/// More arrows than that confuse. Those of a path are all drawn, because a path with a gap explains nothing.
const ARROWS: usize = 6;

/// Where a bar is drawn: its row, and the columns of its ends.
#[derive(Clone, Copy, Default)]
pub(super) struct Place {
    pub(super) row: usize,
    pub(super) left: usize,
    pub(super) right: usize,
}

/// An arrow between two bars.
struct Link<'a> {
    ends: (usize, usize),
    role: Role,
    label: &'a str,
}

/// The arrows between the bars of a scene, which are at these `places`.
pub(super) fn arrows<'a>(explanation: &Explanation, scene: &'a Scene, places: &[Place]) -> Vec<Arrow<'a>> {
    let links = links(explanation, scene);
    let mut arrows = Vec::new();

    for (number, link) in links.iter().enumerate() {
        // Neighbours leave and enter on different sides of the middle.
        let side = if number % 2 == 0 { 1 } else { -1 };
        let is_mutual = links.iter().any(|other| (other.ends.1, other.ends.0) == link.ends);
        let sides = if is_mutual { (2 * side, 2 * side) } else { (side, -side) };

        let arrow = route(link, sides, places, &arrows);
        arrows.extend(arrow);
    }
    arrows
}

fn links<'a>(explanation: &Explanation, scene: &'a Scene) -> Vec<Link<'a>> {
    let mut links: Vec<Link<'a>> = Vec::new();
    links.extend(scene.deliveries().map(|ends| Link { ends, role: Role::Faint, label: "" }));
    links.extend(scene.moves.iter().map(|step| Link {
        ends: (step.from, step.to),
        role: Role::Plain,
        label: &step.label,
    }));

    for edge in &explanation.orders {
        let Some(ends) = scene.ends(edge.from, edge.to) else { continue };
        let is_new = ends.0 != ends.1 && links.iter().all(|link| link.ends != ends);

        // The row of a replica already shows what a read found there.
        let is_path = explanation.is_on_path(edge) && explanation.events.is_empty();
        if is_new && (is_path || links.len() < ARROWS && helps(explanation, edge)) {
            let role = if matches!(edge.why, Why::Derived { .. }) { Role::Guilty } else { Role::Faint };
            links.push(Link { ends, role, label: "" });
        }
    }
    links
}

/// Whether a forced order tells the reader something that neither the rows nor the lane of states do.
fn helps(explanation: &Explanation, edge: &Edge) -> bool {
    match edge.why {
        Why::ProgramOrder | Why::RealTime => false,
        // With a lane, arrows only show how a client came to know of a write.
        _ if explanation.lane.is_some() => {
            explanation.circle && matches!(edge.why, Why::ReadsFrom | Why::Sync)
        }
        // If a read is reported as wrong, its arrow shows that it skipped the right value.
        Why::ReadsFrom => explanation.circle || explanation.guilty.contains(&edge.to),
        _ => explanation.circle,
    }
}

/// The way with the fewest obstacles. Among equals, it runs across in the gap that is nearest to its target.
fn route<'a>(
    link: &Link<'a>,
    sides: (isize, isize),
    places: &[Place],
    others: &[Arrow<'_>],
) -> Option<Arrow<'a>> {
    let (from, to) = (places[link.ends.0], places[link.ends.1]);
    let top = from.row.min(to.row);
    let gaps = top..from.row.max(to.row).max(top + 1);

    let through = |gap: usize| {
        let (before, begin) = column(from, sides.0, gap, places, others)?;
        let (after, end) = column(to, sides.1, gap, places, others)?;
        let arrow =
            Arrow { from: (from.row, begin), to: (to.row, end), gap, role: link.role, label: link.label };
        Some(((before + after, gap.abs_diff(to.row)), arrow))
    };
    gaps.filter_map(through).min_by_key(|way| way.0).map(|way| way.1)
}

/// The best column for a line between a bar and a gap, after the number of its obstacles. A line that runs behind another bar seems
/// to start there, and two lines in one column seem to be one.
fn column(
    bar: Place,
    side: isize,
    gap: usize,
    places: &[Place],
    others: &[Arrow<'_>],
) -> Option<(usize, usize)> {
    let is_between = |row: usize| row != bar.row && (bar.row.min(gap + 1)..=bar.row.max(gap)).contains(&row);
    let gaps = || (0..=bar.row.max(gap)).filter(|&own| own == gap || passes(bar.row, gap, own));

    let obstacles = |column: usize| {
        let bars = places
            .iter()
            .filter(|other| is_between(other.row) && (other.left..=other.right).contains(&column));
        let is_near = |&((row, at), to): &((usize, usize), usize)| {
            at.abs_diff(column) <= 1 && gaps().any(|own| own == to || passes(row, to, own))
        };
        let lines = others.iter().flat_map(|other| [(other.from, other.gap), (other.to, other.gap)]);
        bars.count() + lines.filter(is_near).count()
    };

    let preferred = usize::midpoint(bar.left, bar.right).saturating_add_signed(side);
    let columns = (bar.left + 1..bar.right).map(|column| (obstacles(column), column));
    columns.min_by_key(|&(obstacles, column)| (obstacles, column.abs_diff(preferred)))
}
