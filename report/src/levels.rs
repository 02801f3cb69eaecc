//! The isolation levels as a table: a row for each level, and a column for each extra order that it respects.
//!
//! A level implies the levels to its left. The list of models says which lower rows it implies.

use super::look::{Look, Role, plain_width};
use tribunal_history::isolation::{Isolation, Level, Strength};
use tribunal_history::model::Model;

/// Stronger before weaker, with the name of the plain level.
pub(crate) const ROWS: [(Isolation, &str); 12] = [
    (Isolation::Serializable, "serializable"),
    (Isolation::RepeatableRead, "repeatable-read"),
    (Isolation::Snapshot, "snapshot-isolation"),
    (Isolation::GeneralizedSnapshot, "generalized-snapshot-isolation"),
    (Isolation::PrefixConsistency, "prefix-consistency"),
    (Isolation::ParallelSnapshot, "parallel-snapshot-isolation"),
    (Isolation::TransactionalCausal, "transactional-causal"),
    (Isolation::ReadAtomic, "read-atomic"),
    (Isolation::MonotonicAtomicView, "monotonic-atomic-view"),
    (Isolation::CursorStability, "cursor-stability"),
    (Isolation::ReadCommitted, "read-committed"),
    (Isolation::ReadUncommitted, "read-uncommitted"),
];

pub(crate) const COLUMNS: [(Strength, &str); 3] =
    [(Strength::Free, "plain"), (Strength::Session, "strong-session-"), (Strength::RealTime, "strong-")];

/// The table. `mark` gives the mark of each level.
pub(crate) fn draw_levels(look: &Look, mark: &dyn Fn(Model) -> (char, Role)) -> Vec<String> {
    let width = ROWS.iter().map(|(_, name)| name.len()).max().unwrap_or(0);
    let heads: Vec<&str> = COLUMNS.iter().map(|(_, head)| *head).collect();
    let mut lines = vec![look.paint(Role::Faint, &format!("  {:width$}  {}", "", heads.join("   ")))];
    for (isolation, name) in ROWS {
        let mut line = format!("  {name:width$}  ");
        for (strength, head) in COLUMNS {
            let level = Level::new(isolation, strength);
            // Two levels do not have all strengths.
            let (sign, role) =
                if level.strength() == strength { mark(Model::Isolation(level)) } else { (' ', Role::Plain) };
            line.push_str(&look.paint(role, &sign.to_string()));
            line.push_str(&" ".repeat(plain_width(head) + 2));
        }
        lines.push(line.trim_end().to_owned());
    }
    lines
}
