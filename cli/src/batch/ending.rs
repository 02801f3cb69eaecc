//! The end of a folder among the results. Whether the folder had anything to check is known once its last file was read, on any
//! thread.

use super::reorder::ReorderBuffer;
use super::{ReadHistory, Work};
use crate::inputs::Folder;
use std::ops::ControlFlow;
use std::sync::{Arc, OnceLock};

/// Shared by all threads that read files of a folder. The last one to drop it fills the folder's place.
pub(super) struct Ending<T> {
    folder: Arc<Folder>,
    buffer: Arc<ReorderBuffer<T>>,
    work: Work<T>,
    place: OnceLock<usize>,
}

impl<T> Ending<T> {
    pub(super) fn new(folder: &Arc<Folder>, buffer: &Arc<ReorderBuffer<T>>, work: &Work<T>) -> Self {
        Self {
            folder: Arc::clone(folder),
            buffer: Arc::clone(buffer),
            work: Arc::clone(work),
            place: OnceLock::new(),
        }
    }

    /// Says which place the end has; nothing is left to be read.
    pub(super) fn stands_at(&self, place: usize) -> ControlFlow<()> {
        // The reader sets it once.
        _ = self.place.set(place);
        ControlFlow::Continue(())
    }
}

impl<T> Drop for Ending<T> {
    fn drop(&mut self) {
        let Some(&place) = self.place.get() else { return };
        let fault = self.folder.fault().map(|error| (self.work)(ReadHistory::without(error)));
        self.buffer.fill(place, fault.into_iter().collect());
    }
}
