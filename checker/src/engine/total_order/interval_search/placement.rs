//! What a configuration has done with the operations in flight.
//!
//! Most operations are either placed or not. An operation that overwrites (see
//! [`Machine::overwrites`](crate::spec::Machine::overwrites)) has a third status. Once another such operation has been placed, or
//! the state equals the one it would leave, it *may* have taken effect where no operation could notice. So it may return, and may
//! still be placed where an operation does notice it. The search need not choose between the two before it returns.
//!
//! ```text
//! W(1)  ├───────────────────┤       once W(2) is placed, it may return: it may have been directly before W(2)
//! W(2)     ├────┤
//! R(1)               ├─────────┤    or it is placed behind W(2) after all, for this read
//! ```

use super::mask::Mask;
use crate::engine::total_order::saving::{Reader, Writer};

/// Two sets of slots. A placed operation is in both, and an unnoticed one only in `may_return`. An observer is never in
/// `used_up`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Placement<M> {
    /// Operations that may return.
    pub may_return: M,
    /// Operations that cannot be placed any more.
    pub used_up: M,
}

impl<M: Mask> Placement<M> {
    /// No marks, with room for `width` slots.
    pub(crate) fn empty(width: usize) -> Self {
        Self { may_return: M::empty(width), used_up: M::empty(width) }
    }

    /// Places an operation that is not an observer.
    #[inline]
    pub(crate) fn place(&mut self, slot: u32) {
        self.may_return.insert(slot);
        self.used_up.insert(slot);
    }

    /// Forgets an operation that returns.
    #[inline]
    pub(crate) fn forget(&mut self, slot: u32) {
        self.may_return.remove(slot);
        self.used_up.remove(slot);
    }

    /// Whether a configuration with this placement can do all that one with the other can, in the same state.
    #[inline]
    pub(crate) fn cover(&self, other: &Self) -> bool {
        other.may_return.within(&self.may_return) && self.used_up.within(&other.used_up)
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        for set in [&self.may_return, &self.used_up] {
            set.words().iter().for_each(|&word| out.put(word));
        }
    }

    pub(crate) fn load(width: usize, from: &mut Reader<'_>) -> Option<Self> {
        let mut placement = Self::empty(width);
        for set in [&mut placement.may_return, &mut placement.used_up] {
            for word in set.words_mut() {
                *word = from.get()?;
            }
        }
        Some(placement)
    }

    /// Bytes on the heap.
    pub(crate) fn heap(&self) -> usize {
        2 * self.may_return.heap()
    }
}
