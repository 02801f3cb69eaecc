//! What the rounds so far have learnt. It is all that the next round needs, in this run or another.

use super::nogoods::Nogoods;
use crate::engine::total_order::{Reader, Writer};
use crate::history::OpId;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Learnt {
    pub(super) nogoods: Nogoods,
    /// The operations of all conflicts.
    pub(super) met: Vec<OpId>,
    /// What each node was assumed to read from last.
    pub(super) last: Option<Vec<u32>>,
    pub(super) rounds: u32,
}

impl Learnt {
    /// The initial state for this many open reads.
    pub(super) fn new(reads: usize) -> Self {
        Self { nogoods: Nogoods::new(reads), met: Vec::new(), last: None, rounds: 0 }
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        let mut out = Writer::default();
        self.nogoods.write(&mut out);
        out.all(&self.met, |out, op| out.put(op.0));
        out.put(self.last.is_some());
        out.all(self.last.as_deref().unwrap_or_default(), |out, &source| out.put(source));
        out.put(self.rounds);
        out.into_bytes()
    }

    pub(super) fn read(state: &[u8]) -> Option<Self> {
        let mut from = Reader::new(state);
        let nogoods = Nogoods::read(&mut from)?;
        let met = from.all(|from| from.get().map(OpId))?;
        let is_known = from.flag()?;
        let last = Some(from.all(Reader::get)?).filter(|_| is_known);
        Some(Self { nogoods, met, last, rounds: from.get()? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_run_learns_the_same() {
        let mut learnt = Learnt::new(3);
        assert_eq!(Learnt::read(&learnt.bytes()), Some(learnt.clone()));
        assert!(learnt.nogoods.learn(vec![0, 2], |_| 700, |_| 2));
        (learnt.met, learnt.last, learnt.rounds) = (vec![OpId(5), OpId(900)], Some(vec![0, u32::MAX]), 1);
        let bytes = learnt.bytes();
        assert_eq!(Learnt::read(&bytes), Some(learnt));
        assert_eq!(Learnt::read(&bytes[..bytes.len() - 1]), None);
    }
}
