//! Reasons about mutexes and semaphores.

use super::Scene;
use tribunal_history::history::{Datum, Function, OpId};
use tribunal_history::spec::SpecKind;

impl Scene<'_> {
    /// The other operations with this function that were not refused.
    fn granted(&self, function: Function) -> impl Iterator<Item = OpId> + Clone {
        self.with(function).filter(|&op| !self.was_refused(op))
    }

    pub(super) fn is_granted(&self, op: OpId, function: Function) -> bool {
        self.is(op, function) && self.happened(op) && !self.was_refused(op)
    }

    fn is_mutex(&self) -> bool {
        matches!(self.spec, SpecKind::Mutex | SpecKind::ReentrantMutex)
    }

    fn have_one_process(&self, a: OpId, b: OpId) -> bool {
        self.history.client(a) == self.history.client(b)
    }

    pub(super) fn is_not_held(&self) -> Option<bool> {
        let own = |function| self.granted(function).filter(|&op| self.have_one_process(op, self.op));
        let acquired = own(Function::Acquire).filter(|&op| self.is_possible(op)).count();
        let released = own(Function::Release).filter(|&op| self.is_sure(op)).count();
        self.is_mutex().then(|| self.is_granted(self.op, Function::Release) && acquired <= released)
    }

    /// Whether the hold of `acquire` cannot have ended before `other` took effect.
    fn outlasts(&self, acquire: OpId, other: OpId) -> bool {
        let may_end = |op: OpId| {
            let is_own = self.is(op, Function::Release)
                && self.have_one_process(op, acquire)
                && !self.before(op, acquire);
            let until = self.history.until(acquire);
            let expires =
                self.is(op, Function::Expire) && until.is_some() && self.value(op).as_small_int() == until;
            (is_own || expires) && !self.before(other, op)
        };
        !self.others.iter().any(|&op| may_end(op))
    }

    /// The next release by the process of an acquire.
    fn release_of(&self, acquire: OpId) -> Option<OpId> {
        let own = self.history.program_order(self.history.process(acquire)).iter().copied();
        own.skip_while(|&op| op != acquire)
            .find(|op| self.is(*op, Function::Release) && self.others.binary_search(op).is_ok())
    }

    pub(super) fn is_held(&self, holder: OpId, releases: &[OpId], is_later: bool) -> Option<bool> {
        let holds = [holder].into_iter().chain((!is_later).then_some(self.op));
        let are_ends = holds.filter_map(|acquire| self.release_of(acquire)).eq(releases.iter().copied());

        let are_rivals = self.is_granted(self.op, Function::Acquire)
            && self.is_granted(holder, Function::Acquire)
            && !self.have_one_process(holder, self.op)
            && !(self.history.shared(holder) && self.history.shared(self.op));
        let has_other_order =
            if is_later { self.before(holder, self.op) } else { self.outlasts(self.op, holder) };
        self.is_mutex().then(|| are_rivals && are_ends && self.outlasts(holder, self.op) && has_other_order)
    }

    pub(super) fn was_free(&self) -> Option<bool> {
        let is_over = |acquire: OpId| {
            let ends =
                |op: OpId| self.have_one_process(op, acquire) && self.before(acquire, op) && self.is_sure(op);
            !self.is_possible(acquire) || self.granted(Function::Release).any(ends)
        };
        let was_refused = self.is(self.op, Function::Acquire) && self.was_refused(self.op);
        (self.spec == SpecKind::Mutex).then(|| was_refused && self.granted(Function::Acquire).all(is_over))
    }

    pub(super) fn fence(&self, op: OpId) -> Option<i64> {
        self.history.returned(op).as_small_int().filter(|_| self.is_granted(op, Function::Acquire))
    }

    pub(super) fn has_old_fence(&self, other: OpId) -> Option<bool> {
        let is_exclusive = self.spec == SpecKind::Mutex && !self.history.shared(self.op);
        Some(is_exclusive && self.is_sure(other) && self.fence(self.op)? <= self.fence(other)?)
    }

    /// The number of permits, if the object is a semaphore whose operations take and return one each.
    fn permits(&self) -> Option<usize> {
        let is_plain = |&op: &OpId| {
            self.history.permits(op).is_none_or(|permits| permits == 1) && !self.is(op, Function::Expire)
        };
        if self.spec != SpecKind::Semaphore || !self.others.iter().chain([&self.op]).all(is_plain) {
            return None;
        }
        match self.initial()? {
            Datum::Null => Some(1),
            Datum::Int(permits) => usize::try_from(permits).ok(),
            _ => None,
        }
    }

    pub(super) fn has_no_permit(&self, permits: usize, operations: &[OpId]) -> Option<bool> {
        let taken = self.granted(Function::Acquire).filter(|&op| self.is_sure(op));
        let returned = self.granted(Function::Release).filter(|&op| self.is_possible(op));
        let are_named = taken.clone().chain(returned.clone()).eq(operations.iter().copied());

        let is_exhausted = self.permits()? == permits && taken.count() >= permits + returned.count();
        Some(self.is_granted(self.op, Function::Acquire) && is_exhausted && are_named)
    }

    pub(super) fn has_none_taken(&self, operations: &[OpId]) -> Option<bool> {
        let taken = self.granted(Function::Acquire).filter(|&op| self.is_possible(op));
        let returned = self.granted(Function::Release).filter(|&op| self.is_sure(op));
        let are_named = taken.clone().chain(returned.clone()).eq(operations.iter().copied());

        let are_all_free = returned.count() >= taken.count();
        self.permits().map(|_| self.is_granted(self.op, Function::Release) && are_all_free && are_named)
    }
}
