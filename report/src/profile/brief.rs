//! The default view of a profile in a terminal: its leading models, its anomalies, and one explanation.
//!
//! It needs only records, so `merge` shows the same.

use crate::Note;
use crate::human::{self, paragraph, told};
use crate::leading::{LeadingModels, is_counted};
use crate::look::{Look, Role};
use crate::mark::{Mark, OpenModel, left_open};
use crate::matrix::terminal::{flow, legend};
use crate::record::{Record, VerdictKind};
use std::collections::BTreeSet;
use tribunal_history::model::Model;

/// A mark for each leading model. With `explains_marks`, a legend of those that are not plain.
pub(super) fn verdicts(leading: &LeadingModels, explains_marks: bool, look: &Look) -> String {
    let item = |&(model, mark): &(Model, Mark)| (format!("{} {model}", mark.sign(look)), mark.role());
    let text = flow(leading.marks().iter().map(item), look);

    let marks = leading.marks().iter().map(|entry| entry.1);
    let unusual = BTreeSet::from_iter(marks.filter(|mark| ![Mark::Holds, Mark::Violated].contains(mark)));
    if !explains_marks || unusual.is_empty() {
        return text;
    }
    format!("{}\n{}", text.trim_end(), legend(unusual, look))
}

/// What the marks leave open or unsaid.
pub(super) fn remarks(records: &[Record], leading: &LeadingModels, look: &Look) -> String {
    let mut remarks = Vec::new();

    // There are many levels between the leading ones.
    let levels = [
        ("strongest that hold", Mark::Holds, leading.strongest()),
        ("weakest that are violated", Mark::Violated, leading.weakest()),
    ];
    for (label, mark, named) in levels {
        let frontier = Vec::from_iter(frontier_levels(records, mark).into_iter().map(|(_, level)| level));
        if frontier.iter().any(|level| !named.contains(level)) {
            remarks.push((format!("{label}: {}", list(&frontier)), Role::Plain));
        }
    }

    let counts = records.iter().filter_map(|record| record.anomalies.as_deref());
    let mut lenient = leading.marked(&[Mark::Holds, Mark::HardlyTested]);
    lenient.retain(|&model| is_counted(model, counts.clone()));
    if !lenient.is_empty() {
        let remark = format!("these reads are allowed by {}, which may ignore real time", list(&lenient));
        remarks.push((remark, Role::Plain));
    }

    let shown =
        records.iter().filter(|record| record.model.parse().is_ok_and(|model| leading.contains(model)));
    remarks.extend(left_open(shown.clone().filter_map(OpenModel::of)).map(|open| (open, Role::Doubt)));

    let stopped = shown.filter(|record| record.verdict == VerdictKind::Unknown && !record.is_left_open);
    for limit in BTreeSet::from_iter(stopped.filter_map(|record| record.reason.as_deref())) {
        remarks.push((format!("?: {}", told(limit)), Role::Doubt));
    }

    remarks.iter().map(|(remark, role)| paragraph(remark, "  ", look, *role)).collect()
}

/// The place of the violation that says most: that of a weakest leading model, with the fewest operations.
pub(super) fn weakest_violation(records: &[Record], leading: &LeadingModels) -> Option<usize> {
    let weakest = leading.weakest();
    let mut candidates = frontier_levels(records, Mark::Violated);
    candidates.extend(models(records).filter(|(_, model)| weakest.contains(model)));

    let explained =
        candidates.into_iter().filter_map(|(at, _)| Some((at, records[at].explanation.as_ref()?)));
    explained.min_by_key(|(_, shown)| shown.operations.len()).map(|(at, _)| at)
}

/// Why a model is violated, in a sentence.
pub(super) fn explanation(record: &Record, look: &Look) -> String {
    let (Some(_), Some(summary)) = (&record.explanation, &record.summary) else { return String::new() };
    let anomaly = record.anomaly().map(|name| format!("{name}: ")).unwrap_or_default();
    paragraph(&format!("why not {}: {anomaly}{summary}.", record.model), "  ", look, Role::Plain)
}

/// The notes, without those of the models of locks where the history has none.
pub(super) fn notes(records: &[Record], leading: &LeadingModels, look: &Look) -> String {
    // Such a model may carry the only warning about all passes, or the one that is denied.
    let needs_warnings =
        !leading.strongest().is_empty() || records.iter().any(|record| !record.problems.is_empty());

    let shown = records.iter().filter(|record| {
        let model = record.model.parse::<Model>();
        let is_idle = model.is_ok_and(|model| model.is_synchronised() && !leading.contains(model));
        !is_idle || needs_warnings && record.notes.iter().any(Note::is_warning)
    });
    human::notes(shown, look)
}

/// The strongest levels that hold, or the weakest that are violated, with their places. Required ones come
/// first.
fn frontier_levels(records: &[Record], mark: Mark) -> Vec<(usize, Model)> {
    let mut levels =
        Vec::from_iter(models(records).filter(|(_, model)| matches!(model, Model::Isolation(_))));
    levels
        .retain(|&(at, _)| Mark::of(&records[at]) == mark && (records[at].strongest || records[at].weakest));
    levels.sort_by_key(|&(at, _)| records[at].is_optional);
    levels
}

/// The place and the model of each record.
fn models(records: &[Record]) -> impl Iterator<Item = (usize, Model)> {
    records.iter().enumerate().filter_map(|(at, record)| Some((at, record.model.parse().ok()?)))
}

fn list(models: &[Model]) -> String {
    Vec::from_iter(models.iter().map(Model::to_string)).join(", ")
}
