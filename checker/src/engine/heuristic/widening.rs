//! How wide a beam is, and how far it goes back after a dead end.

/// A beam is narrow while all goes well. A dead end comes from a hard place just before it, or from a mistake long ago. So the tries at one
/// place take turns: one is very wide and short, and the next spends the same work on a longer way. Each pair costs four times the last.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Widening {
    narrow: usize,
    stride: usize,
    furthest: usize,
    failures: usize,
    doublings: usize,
}

impl Widening {
    /// A beam of `narrow` orders, which goes back by `stride` positions at first.
    pub(crate) fn new(narrow: usize, stride: usize) -> Self {
        Self { narrow, stride, furthest: 0, failures: 0, doublings: 0 }
    }

    /// The width at a position. After the furthest dead end it shrinks again.
    #[inline]
    pub(crate) fn width(&self, at: usize) -> usize {
        self.narrow << self.doublings.saturating_sub(self.beyond(at))
    }

    /// Notes a dead end, and returns the position to go back to. The caller must give up at some width.
    pub(crate) fn fail(&mut self, at: usize) -> usize {
        self.failures = self.failures.saturating_sub(self.beyond(at)) + 1;
        self.furthest = self.furthest.max(at);
        let (pair, is_short) = (self.failures.div_ceil(2), self.failures % 2 == 1);
        self.doublings = if is_short { 2 * pair } else { pair };
        at.saturating_sub(if is_short { self.stride } else { self.stride << pair })
    }

    #[inline]
    fn beyond(&self, at: usize) -> usize {
        at.saturating_sub(self.furthest) * 8 / self.stride
    }
}
