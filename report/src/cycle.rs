//! A cycle of transactions as text: each edge with its kind, its key and its reason.

use crate::look::{Look, Role, wrap};
use crate::text::width;
use tribunal_explain::Dependency;

/// The lines of the diagram. None if there is no cycle.
pub fn draw_cycle(cycle: &[Dependency], look: &Look) -> Vec<String> {
    let [top, side, edge, head, bottom] = if look.unicode {
        ["┌─▶", "│", "│", "▼", "└────┘"]
    } else {
        ["+->", "|", "|", "v", "+----+"]
    };
    let labels: Vec<String> = cycle.iter().map(|dependency| look.spell(&dependency.label())).collect();
    let widest = labels.iter().map(|label| width(label)).max().unwrap_or(0);

    let mut lines = Vec::new();
    for (index, (dependency, label)) in cycle.iter().zip(&labels).enumerate() {
        let name = look.paint(Role::Name, &dependency.from);
        if index == 0 {
            lines.push(format!("    {top} {name}"));
        } else {
            lines.extend([format!("    {side}    {head}"), format!("    {side}   {name}")]);
        }

        let mut label = format!("{}{}", look.paint(Role::Bad, label), " ".repeat(widest - width(label)));
        for line in wrap(&look.spell(&dependency.reason), look.width.saturating_sub(widest + 13).max(20)) {
            lines.push(format!("    {side}    {edge} {label}  {line}"));
            label = " ".repeat(widest);
        }
    }
    lines.extend((!cycle.is_empty()).then(|| format!("    {bottom}")));
    lines
}
