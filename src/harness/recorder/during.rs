//! Remarks about a span of time.

use super::Recorder;
use std::fmt;
use tribunal_checker::spec::SequentialSpec;

/// An annotated span of time. It ends when this value is dropped.
#[must_use = "the remark is about the time until this is dropped"]
pub struct During<S: SequentialSpec> {
    pub(super) recorder: Recorder<S>,
    pub(super) text: String,
    pub(super) start: i64,
}

impl<S: SequentialSpec> Drop for During<S> {
    fn drop(&mut self) {
        let end = self.recorder.now();
        self.recorder.annotate(&self.text, self.start..=end);
    }
}

impl<S: SequentialSpec> fmt::Debug for During<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("During").field("text", &self.text).field("start", &self.start).finish()
    }
}
