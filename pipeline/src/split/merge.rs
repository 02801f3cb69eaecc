//! The result of a history, from the facts of its parts and slices.

use super::{Obstacle, PartFacts, SliceFacts};
use crate::conclude::Requirements;
use crate::qualify::FEWEST;
use crate::qualify::ambiguous_reads::AmbiguousReads;
use crate::qualify::coverage::{self, Lifetime};
use crate::qualify::lost_order::LostOrder;
use crate::qualify::written_values::WrittenValues;
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use tribunal_checker::model::Model;
use tribunal_report::{Note, Reads, Record, VerdictKind, WarningKind, add_answers};

/// The verdict of the whole history.
#[derive(Debug)]
pub struct Merged {
    /// Of its counts, those of operations and reads are about the whole history.
    pub record: Record,
    /// Its warnings are those of one machine, too. Otherwise some are only those of a part.
    pub has_exact_warnings: bool,
}

/// `slices` are in the order of time. `known` is the obstacle that the options have.
///
/// # Errors
/// Why the parts do not decide the history.
pub fn merge(
    mut parts: Vec<PartFacts>,
    slices: &[SliceFacts],
    known: Option<&Obstacle>,
    model: Model,
    requirements: &Requirements,
) -> Result<Merged, String> {
    // A part may have nothing but crashes.
    parts.retain(|part| part.record.operations > 0 || part.obstacle.is_some());
    let gravest = parts.iter().map(|part| &part.record).min_by_key(|record| rank(record));
    let mut record = gravest.ok_or("it has no operations")?.clone();

    let disagreement = disagreement(&parts).map(Obstacle::total);
    let of_parts = parts.iter().filter_map(|part| part.obstacle.as_ref());
    let of_slices = slices.iter().flat_map(|slice| &slice.obstacles);
    let mut obstacles = of_parts.chain(&disagreement).chain(known).chain(of_slices);
    if let Some(obstacle) =
        obstacles.find(|one| !one.keeps_violations || record.verdict == VerdictKind::Consistent)
    {
        return Err(obstacle.reason.clone());
    }

    add_up(&mut record, &parts);
    record.problems.clear();
    record.notes = warnings_of_parts(&record, &parts);
    let mut has_exact_warnings = record.notes.is_empty() && !parts.iter().any(|part| part.has_doubts);

    if record.verdict == VerdictKind::Consistent && !record.vacuous {
        let mut lost_order = LostOrder::default();
        let mut values = WrittenValues::default();
        let mut ambiguous_reads = AmbiguousReads::default();
        for part in &parts {
            ambiguous_reads += part.ambiguous_reads;
            lost_order += part.lost_order;
            values += part.values;
        }
        let stands_still = model.needs_times() && is_one_instant(slices);
        record.notes.extend(stands_still.then_some(Note::CoarseClock).or_else(|| lost_order.warning()));
        record.notes.extend(warnings_of_slices(slices, record.operations, model));
        record.notes.extend(values.warning());
        record.notes.extend(ambiguous_reads.warning(values));
        // One machine does not warn if each client has only one call.
        has_exact_warnings &= !stands_still;
    }
    let records = std::slice::from_mut(&mut record);
    let tally = requirements.apply(records, Vec::new());
    add_answers(records, &tally, false);
    Ok(Merged { record, has_exact_warnings })
}

/// The part with the least rank stands for all. An error comes first, because one machine would have met it
/// before any verdict. Among passes it is the one that has tested most: a model is tested if some key has
/// tested it.
fn rank(record: &Record) -> impl Ord + use<> {
    let is_untested = record.warnings.iter().any(|warning| warning.name == WarningKind::Untested);
    (record.verdict != VerdictKind::Error, Reverse(record.verdict.gravity()), record.vacuous, is_untested)
}

/// Inference looks at all rows. Only if it has found the same in each part is that what it finds in the
/// whole.
fn disagreement(parts: &[PartFacts]) -> Option<&'static str> {
    let (first, others) = parts.split_first()?;
    others.iter().find_map(|other| {
        if other.record.spec != first.record.spec {
            Some("its keys suggest different data types (`spec` can name one)")
        } else if other.clock != first.clock {
            Some("the times or clients of its keys are written in different ways")
        } else if other.inferred != first.inferred {
            Some("its keys suggest different meanings of its columns (a mapping can give them)")
        } else {
            None
        }
    })
}

fn add_up(whole: &mut Record, parts: &[PartFacts]) {
    let mut reads = Reads::default();
    let mut succeeded = 0;
    whole.operations = 0;
    for PartFacts { record, .. } in parts {
        whole.operations += record.operations;
        succeeded += record.succeeded.unwrap_or(record.operations);
        reads.checked += record.reads.map_or(0, |own| own.checked);
        reads.total += record.reads.map_or(0, |own| own.total);
    }
    whole.reads = whole.reads.and(Some(reads));
    whole.succeeded =
        (whole.verdict == VerdictKind::Consistent && succeeded < whole.operations).then_some(succeeded);
}

/// The warnings that cannot be computed for the whole history: for each kind, those of the first part that
/// has it.
fn warnings_of_parts(gravest: &Record, parts: &[PartFacts]) -> Vec<Note> {
    use WarningKind::{
        CoarseClock, FewSuccesses, FewValues, NoOverlap, SplitClients, UnreadWrites, Untested, UnusedInput,
        Vacuous,
    };

    let mut notes = Vec::new();
    let mut kinds = vec![CoarseClock, FewSuccesses, FewValues, NoOverlap, SplitClients, UnreadWrites];
    for record in [gravest].into_iter().chain(parts.iter().map(|part| &part.record)) {
        let new = Vec::from_iter(record.warnings.iter().filter(|warning| {
            // All others are doubts about the part's own verdict.
            !kinds.contains(&warning.name)
                && (record.verdict == gravest.verdict || warning.name == UnusedInput)
        }));
        for warning in new {
            let scope = if matches!(warning.name, Untested | Vacuous) { "" } else { "on some of the keys: " };
            notes.push(Note::warn(warning.name, format!("{scope}{}", warning.message)));
            kinds.push(warning.name);
        }
        // If the gravest part lacks these, so does the whole.
        kinds.extend([Untested, Vacuous]);
        kinds.sort_unstable();
        kinds.dedup();
    }
    notes
}

fn warnings_of_slices(slices: &[SliceFacts], operations: usize, model: Model) -> Vec<Note> {
    let mut notes = Vec::new();
    if model.needs_times() && operations >= FEWEST && !slices.iter().any(|slice| slice.has_overlap) {
        notes.push(Note::NoOverlap);
    }

    if let Some(last) = slices.iter().rposition(|slice| slice.has_result) {
        let unread = slices[last..].iter().map(|slice| slice.late_writes).sum();
        notes.extend(coverage::unread_writes(unread, operations, || {
            slices.iter().map(|one| one.writes).sum()
        }));
    }

    let mut lifetimes: FxHashMap<u64, Lifetime> = FxHashMap::default();
    for (&process, &later) in slices.iter().flat_map(|slice| &slice.lifetimes) {
        lifetimes.entry(process).or_insert(later).timeout = later.timeout;
    }
    notes.extend(coverage::splits_among(lifetimes.into_values()));
    notes
}

/// Whether no call ends before another begins.
fn is_one_instant(slices: &[SliceFacts]) -> bool {
    let first_end = slices.iter().filter_map(|slice| slice.first_end).min();
    first_end.is_some() && first_end >= slices.iter().filter_map(|slice| slice.last_start).max()
}
