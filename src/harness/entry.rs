//! The one way from recorded calls into the pipeline. `Check`, `Trial` and `Driver` all take it.

use super::context::Context;
use std::thread;
use tribunal_base::limits::watched;
use tribunal_base::threads::on_large_stack;
use tribunal_checker::engine::CallRecording;
use tribunal_checker::limits::Limits;
use tribunal_pipeline::{CallFacts, HistoryReport, INLINE, Pipeline};
use tribunal_report::Note;

/// Results that could have been wrong are counted at least up to `enough_telling`.
pub(crate) fn report(
    pipeline: Pipeline,
    recording: &mut CallRecording<'_>,
    context: &Context,
    enough_telling: usize,
    limits: &Limits,
) -> (HistoryReport, CallFacts) {
    recording.annotations =
        context.annotations.iter().map(|annotation| (annotation.start, annotation.line())).collect();

    let mut notes = Vec::from_iter(context.warnings.iter().cloned().map(|text| Note::Unused(text.into())));
    notes.extend(context.facts.warnings());
    pipeline.calls(recording, &notes, enough_telling, limits)
}

/// Runs the check of so many calls on a large stack.
pub(crate) fn on_own_thread<T: Send>(calls: usize, work: impl FnOnce() -> T + Send) -> T {
    let caller = thread::current().id();
    on_large_stack(|| {
        // A further thread, which could be abandoned, costs more than a short check. Only our own procedures would run on it.
        if calls <= INLINE && thread::current().id() != caller {
            watched();
        }
        work()
    })
}
