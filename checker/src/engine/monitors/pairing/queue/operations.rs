//! The operations of a queue, in the form that the search takes.

use super::super::{Does, spare_values};
use super::side::Side;
use crate::engine::monitors::timeline::Timeline;
use tribunal_base::csr::Csr;

/// An operation that may have happened.
#[derive(Clone, Copy, Default)]
pub(super) struct Optional {
    pub item: u32,
    pub call: u32,
}

/// The operations of a queue, by what is known of them.
pub(super) struct Queue {
    pub enqueues: Side,
    pub dequeues: Side,
    /// The enqueues that may have happened, by value and then by call.
    pub pending: Csr<Optional>,
    /// The dequeues that may have happened, by call.
    pub lost: Vec<Optional>,
    /// The value of the dequeues that found nothing, and that of those without a recorded result.
    pub nothing: u32,
    pub unrecorded: u32,
    /// The values that the latter can have taken.
    pub spare: Vec<u32>,
}

impl Queue {
    /// `None` if too many operations are in flight, or too many values are spare.
    pub(super) fn new(line: &Timeline, does: &[Does]) -> Option<Self> {
        let nothing = does.iter().filter_map(|does| does.value()).max().map_or(0, |last| last + 1);
        let unrecorded = nothing + 1;
        let values = unrecorded as usize + 1;

        let enqueued = |item: u32| match does[item as usize] {
            Does::Insert(value) => Some(value),
            _ => None,
        };
        let dequeued = |item: u32| match does[item as usize] {
            Does::Remove(value) => Some(value),
            Does::FindNothing => Some(nothing),
            Does::Unrecorded => Some(unrecorded),
            Does::Insert(_) | Does::Lost => None,
        };
        let optional = (0..line.len())
            .filter(|&item| line.is_pending(item))
            .map(|item| Optional { item, call: line.call[item as usize] });

        Some(Self {
            enqueues: Side::new(line, values, enqueued)?,
            dequeues: Side::new(line, values, dequeued)?,
            pending: Csr::new(values, optional.clone().filter_map(|one| Some((enqueued(one.item)?, one)))),
            lost: optional.filter(|one| does[one.item as usize] == Does::Lost).collect(),
            nothing,
            unrecorded,
            spare: spare_values(does)?,
        })
    }
}
