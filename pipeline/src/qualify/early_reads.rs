//! Reads that ended before their writes began. A model without real time allows that, but no single clock records it.

use crate::times;
use rustc_hash::FxHashMap;
use tribunal_checker::engine::VersionIndex;
use tribunal_checker::history::{History, KeyId, OpId, Value};
use tribunal_checker::model::{Model, versions};
use tribunal_explain::notation::words;
use tribunal_report::{Note, WarningKind, count};

/// The warning for a pass of registers, if some read ended before every write that it can have seen began.
pub(crate) fn warning(history: &History) -> Option<Note> {
    if !times::are_measured(history) || history.is_picture() {
        return None;
    }
    let mut first_writes: FxHashMap<(Option<KeyId>, Value), i64> = FxHashMap::default();
    for op in history.ops() {
        if let Some(value) = history.effect(op).left {
            let first = first_writes.entry((history.micro(op).key(), value)).or_insert(i64::MAX);
            *first = history.start(op).min(*first);
        }
    }

    let model = Model::Causal;
    let index =
        if versions::name_sources(history, model) { Some(VersionIndex::new(history, model)) } else { None };
    let earliest = |read: OpId| {
        let (effect, key) = (history.effect(read), history.micros(read).next()?.key());
        let value = effect.found.filter(|_| effect.certain)?;
        match index.as_ref().and_then(|index| index.earliest_source(read)) {
            Some(write) => Some(history.start(write?)),
            None if value == history.initial(key?) => None,
            None => first_writes.get(&(key, value)).copied(),
        }
    };
    let is_early = |&read: &OpId| {
        earliest(read).is_some_and(|start| history.end(read).saturating_add(history.clock_error()) < start)
    };

    let mut early = history.ops().filter(is_early);
    let first = early.next()?;
    let place = history.place(first).unwrap_or_else(|| format!("operation {first}"));
    let message = format!(
        "{} ended before the write of the value began, so the clocks disagree or the value is from an earlier run; \
         the first is {} ({place})",
        count(1 + early.count(), "read"),
        words(history, first)
    );
    Some(Note::warn(WarningKind::SkewedClocks, message))
}
