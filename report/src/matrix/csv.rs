//! The matrix as CSV, with every model and exact numbers. A cell that does not apply is empty.

use super::{Matrix, Row, reads};
use crate::mark::Mark;
use crate::rates::Percentile;
use crate::text::clean;
use tribunal_history::anomalies::AnomalyKind;

pub(crate) fn document(matrix: &Matrix) -> String {
    let models = matrix.models(|_| true);

    let mut heads = Vec::from(["history", "operations", "reads"].map(String::from));
    heads.extend(models.iter().map(|model| text(model)));
    heads.extend(AnomalyKind::ALL.map(|kind| format!("anomalies_{}", kind.name().replace('-', "_"))));
    heads.extend(Percentile::ALL.map(|percentile| format!("staleness_{}", percentile.name())));
    heads.extend(["time_unit", "reads_counted", "problems", "warnings"].map(String::from));

    let rows = matrix.rows.iter().map(|row| cells(row, &models));
    std::iter::once(heads).chain(rows).map(|cells| cells.join(",") + "\n").collect()
}

fn cells(row: &Row, models: &[&str]) -> Vec<String> {
    let anomalies = row.anomalies.as_ref();
    let staleness = anomalies.and_then(|anomalies| anomalies.staleness.as_ref());

    let mut cells = vec![text(&row.history), number(row.operations), number(anomalies.and_then(reads))];
    cells.extend(models.iter().map(|model| verdict(row.mark(model)).to_owned()));
    cells.extend(AnomalyKind::ALL.map(|kind| number(anomalies.and_then(|all| all.count(kind)))));
    cells.extend(Percentile::ALL.map(|percentile| number(staleness.map(|all| percentile.of(all)))));
    cells.push(text(anomalies.and_then(|all| all.time_unit.as_deref()).unwrap_or_default()));
    cells.push(number(anomalies.map(|all| all.counted)));
    cells.extend([&row.problems, &row.warnings].map(|remarks| text(&remarks.join("; "))));
    cells
}

/// The verdict as JSON has it, except that a vacuous one and a violated pair are told apart.
fn verdict(mark: Mark) -> &'static str {
    match mark {
        Mark::Holds | Mark::HardlyTested | Mark::Measured => "consistent",
        Mark::Violated | Mark::Incidental => "violated",
        Mark::Vacuous | Mark::ViolatedPair | Mark::Unknown | Mark::Error => mark.meaning(),
        Mark::Inapplicable => "",
    }
}

fn number(number: Option<impl ToString>) -> String {
    number.map(|number| number.to_string()).unwrap_or_default()
}

/// A cell that a spreadsheet takes as text. Quotes do not stop a formula or a number, but a leading apostrophe does.
fn text(text: &str) -> String {
    let text = clean(text);
    let is_formula = text.trim_start().starts_with(['=', '+', '-', '@']);
    let is_numeric = text.contains(|c: char| c.is_ascii_digit())
        && text.chars().all(|c| !c.is_alphabetic() || c.eq_ignore_ascii_case(&'e'));
    let text = if is_formula || is_numeric { format!("'{text}") } else { text.into_owned() };

    // Some locales split at semicolons.
    if text.contains([',', ';', '"']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}
