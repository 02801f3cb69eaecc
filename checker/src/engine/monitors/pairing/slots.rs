//! Gives each operation a small number that no other one has while it is in flight, so that a set of them is
//! one word.

use super::super::timeline::Timeline;
use crate::bits::{Slots, Small, members};

/// The slot of each completed item that `belongs`. `None` if too many of them are in flight at once.
pub(super) fn assign(line: &Timeline, belongs: impl Fn(u32) -> bool) -> Option<Vec<u8>> {
    let mut slots = vec![0; line.len() as usize];
    let mut taken: Slots = 0;

    for (_, item, returns) in line.events() {
        if line.is_pending(item) || !belongs(item) {
            continue;
        }
        let slot = &mut slots[item as usize];
        if !returns {
            *slot = members(!taken).next()? as u8;
        }
        taken ^= Slots::only((*slot).into());
    }
    Some(slots)
}
