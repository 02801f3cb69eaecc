//! The one way from recorded calls into the pipeline. `Check`, `Trial` and `Driver` all take it.

use super::context::Context;
use crate::Limits;
use crate::checker::engine::Recording;
use crate::report::Note;
use std::thread;
use tribunal_base::limits::watched;
use tribunal_base::threads::on_large_stack;
use tribunal_pipeline::{CallFacts, HistoryReport, INLINE, Pipeline};

pub(crate) fn report(
    pipeline: Pipeline,
    recording: &mut Recording<'_>,
    context: &Context,
    limits: &Limits,
) -> (HistoryReport, CallFacts) {
    recording.annotations =
        context.annotations.iter().map(|annotation| (annotation.start, annotation.line())).collect();
    let notes =
        Vec::from_iter(context.warnings.iter().map(|warning| Note::Unused(warning.clone()).to_string()));
    pipeline.calls(recording, &notes, limits)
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
