//! The operations of a queue, in the form that the search takes.

use super::super::side::Side;
use super::super::{Does, spare_values};
use crate::engine::monitors::timeline::{NONE, Timeline};

/// The operations of a queue, by what is known of them.
pub(super) struct Queue {
    pub enqueues: Side,
    pub dequeues: Side,
    /// The dequeues that found nothing.
    pub empty: Side,
    /// The completed enqueues of each value.
    pub of_value: Vec<Vec<u32>>,
    /// Enqueues that may have happened, by value: calls and items.
    pub pending: Vec<Vec<(u32, u32)>>,
    /// Dequeues that may have happened: calls and items.
    pub lost: Vec<(u32, u32)>,
    /// The value of the dequeues without a recorded result. It is above all others.
    pub unrecorded: u32,
    pub has_unrecorded: bool,
    /// The values that those dequeues can have taken.
    pub spare: Vec<u32>,
}

impl Queue {
    /// `None` if too many operations are in flight, or too many values are spare.
    pub(super) fn new(line: &Timeline, does: &[Does]) -> Option<Self> {
        let (mut enqueues, mut dequeues, mut empty) = (Vec::new(), Vec::new(), Vec::new());
        let (mut of_value, mut pending, mut lost) = (Vec::new(), Vec::new(), Vec::new());
        let value = |does: &Does| match *does {
            Does::Insert(value) | Does::Remove(value) => Some(value + 1),
            _ => None,
        };
        let unrecorded = does.iter().filter_map(value).max().unwrap_or(0);
        for (item, &does) in (0..).zip(does) {
            let call = line.call[item as usize];
            match does {
                Does::Insert(value) if line.is_pending(item) => pending.push((value, (call, item))),
                Does::Insert(value) => {
                    of_value.push((value, enqueues.len() as u32));
                    enqueues.push((item, value));
                }
                Does::Remove(value) => dequeues.push((item, value)),
                Does::FindNothing => empty.push((item, NONE)),
                Does::Lost => lost.push((call, item)),
                Does::Unrecorded => dequeues.push((item, unrecorded)),
            }
        }
        let side = |items: &[(u32, u32)]| Side::new(line, items);
        Some(Self {
            enqueues: side(&enqueues)?,
            dequeues: side(&dequeues)?,
            empty: side(&empty)?,
            of_value: by_value(of_value),
            pending: by_value(pending),
            lost,
            unrecorded,
            has_unrecorded: does.contains(&Does::Unrecorded),
            spare: spare_values(does)?,
        })
    }
}

/// The members of each value.
fn by_value<T>(members: Vec<(u32, T)>) -> Vec<Vec<T>> {
    let mut lists = Vec::new();
    for (value, member) in members {
        lists.resize_with(lists.len().max(value as usize + 1), Vec::new);
        lists[value as usize].push(member);
    }
    lists
}
