//! The profile of transactions as a table: a row for each isolation level, and a column for each extra order that it respects.

use crate::levels::{COLUMNS, ROWS};
use crate::{CheckResult, CheckStatus};
use maud::{Html, html};
use tribunal_history::isolation::Level;
use tribunal_history::model::Model;

/// The table, if the profile is one of isolation levels.
pub(super) fn table(results: &[CheckResult]) -> Option<Html> {
    let of_level = |level: Level| results.iter().find(|result| result.model == Model::Isolation(level));
    let has_levels =
        ROWS.iter().all(|&(isolation, _)| of_level(Level::new(isolation, COLUMNS[0].0)).is_some());

    has_levels.then(|| html! {
        details .models open {
            summary { h3 { "Isolation levels, stronger above weaker" } }
            table .levels {
                tr { th { "level" } @for (_, head) in COLUMNS { th { (head) } } }
                @for (isolation, name) in ROWS {
                    tr {
                        td { (name) }
                        @for (strength, _) in COLUMNS {
                            // Two levels do not have all strengths.
                            @let level = Some(Level::new(isolation, strength)).filter(|level| level.strength() == strength);
                            td { @if let Some(result) = level.and_then(of_level) { (mark(result)) } }
                        }
                    }
                }
            }
            p .legend { "✓ holds, ✗ violated, ○ no result could have been wrong, ? no verdict, – does not apply" }
        }
    })
}

fn mark(result: &CheckResult) -> Html {
    let (class, sign) = match result.status {
        CheckStatus::Consistent(_) if result.vacuous => ("open", "○"),
        CheckStatus::Consistent(_) => ("good", "✓"),
        CheckStatus::Violated(_) => ("bad", "✗"),
        CheckStatus::Unknown { .. } | CheckStatus::Error { .. } => ("doubt", "?"),
        CheckStatus::Inapplicable { .. } => ("open", "–"),
    };
    html! { span class={ "key " (class) } title=(result.model) { (sign) } }
}
