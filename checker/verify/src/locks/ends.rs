//! What is certain about a hold in every order that follows the rules, and what a part of the history must keep for that.

use super::LockRules;
use crate::history::{Function, OpId, Outcome};

/// The calls of one process on one lock, seen from one of them.
struct Around {
    before: Vec<OpId>,
    after: Vec<OpId>,
}

impl LockRules<'_> {
    /// The release that ends the hold of a granted acquire, unless that lapses. `Some(None)` if there is none, and `None` if it is
    /// not certain. If that release timed out, a later one may end the hold in its place, and hands over at least as much.
    #[must_use]
    pub fn end_of(&self, acquire: OpId) -> Option<Option<OpId>> {
        let around = self.around(acquire);
        if let Some(release) = self.sure_end(acquire, &around) {
            return Some(Some(release));
        }
        let next = around.after.iter().copied().find(|&op| self.may_release(op));
        Some(next).filter(|_| self.spare_releases(acquire, &around).is_empty())
    }

    /// Whether the hold of a granted acquire cannot have lapsed by the time of a later call.
    #[must_use]
    pub fn lasts(&self, acquire: OpId, later: OpId) -> bool {
        let is_in_time = |call: OpId| !self.may_lapse_before(acquire, call);
        is_in_time(later) || self.sure_end(acquire, &self.around(acquire)).is_some_and(is_in_time)
    }

    /// Whether a call takes part in happens-before, if it happened, and was not after `later`.
    pub(crate) fn is_effective(&self, call: OpId, later: OpId) -> bool {
        let history = self.history;
        if history.was_refused(call) {
            return false;
        }
        if self.lapses.is_empty() || !self.is(call, Function::Release) {
            return true;
        }

        let Around { before, .. } = self.around(call);
        let may_lapse = |acquire: OpId| self.may_lapse_by(acquire, history.end(call).min(history.end(later)));
        match before.iter().copied().rfind(|&op| self.is_granted(op)) {
            Some(acquire) if may_lapse(acquire) => false,
            Some(acquire) if self.end_of(acquire) == Some(Some(call)) => true,
            _ => !before.iter().any(|&op| self.is_timed_out(op, Function::Acquire) && may_lapse(op)),
        }
    }

    /// The operations that must be in a core with one of its `members`. With them, each hold of the core begins and ends as in the
    /// whole history, and each call that relies on a hold finds it. A member that is not `certain` has no result to explain.
    pub(crate) fn needs(&self, member: OpId, is_certain: bool, members: &[OpId]) -> Vec<OpId> {
        let history = self.history;
        let mut needs = Vec::from_iter(self.expiry(member).filter(|_| self.may_hold(member)));
        if self.is_granted(member) {
            needs.extend(self.needs_of_hold(member));
        }
        if !is_certain {
            return needs;
        }

        let repeats_fence = |&other: &OpId| {
            other != member
                && self.is_granted(other)
                && history.micro(other).lock() == history.micro(member).lock()
                && history.returned(other) == history.returned(member)
        };
        let shares_fence = history.shared(member)
            && history.returned(member).is_known()
            && members.iter().any(repeats_fence);

        if self.is(member, Function::Acquire) && (history.was_refused(member) || shares_fence) {
            for holder in self.possible_holders(member) {
                needs.push(holder);
                needs.extend(self.needs_of_hold(holder));
            }
        } else if self.may_release(member) {
            needs.extend(self.needs_of_release(member, members));
        }
        needs
    }

    /// The acquires whose holds may be open when a call takes effect. A hold is over once a release of its process has returned,
    /// or another process has got the lock alone.
    #[must_use]
    pub fn possible_holders(&self, call: OpId) -> Vec<OpId> {
        let history = self.history;
        let on_lock = |&op: &OpId| {
            op != call
                && super::is_call(history, op)
                && history.micro(op).lock() == history.micro(call).lock()
        };
        let calls: Vec<OpId> = history.ops().filter(on_lock).collect();

        let earlier = calls.iter().copied().filter(|&op| self.precedes(op, call));
        let taken_over = earlier.clone().filter(|&op| self.is_granted(op) && !history.shared(op));
        let taken_over =
            taken_over.filter(|&op| history.end(op) < history.start(call)).map(|op| history.start(op)).max();
        let mut last_release = vec![None; history.process_count()];
        for release in earlier.filter(|&op| self.is(op, Function::Release)) {
            let last = &mut last_release[history.process(release).index()];
            *last = last.filter(|&last| self.precedes(release, last)).or(Some(release));
        }

        let is_over = |acquire: OpId| {
            taken_over.is_some_and(|start| history.end(acquire) < start)
                || last_release[history.process(acquire).index()]
                    .is_some_and(|release| self.precedes(acquire, release))
        };
        calls
            .iter()
            .copied()
            .filter(|&op| self.may_hold(op) && !self.precedes(call, op) && !is_over(op))
            .collect()
    }

    /// Whether program order or real time puts one call before another.
    #[must_use]
    pub fn precedes(&self, a: OpId, b: OpId) -> bool {
        let history = self.history;
        let is_own =
            history.process(a) == history.process(b) && history.program_rank(a) < history.program_rank(b);
        history.outcome(a) == Outcome::Ok && (is_own || history.end(a) < history.start(b))
    }

    /// The releases that may end the hold of an acquire. Also a second acquire, without which the next release would need this hold.
    fn needs_of_hold(&self, acquire: OpId) -> Vec<OpId> {
        let around = self.around(acquire);
        if let Some(release) = self.sure_end(acquire, &around) {
            return vec![release];
        }

        let mut needs = self.spare_releases(acquire, &around);
        let has_spares = !needs.is_empty();
        let mut is_released = false;
        for &op in &around.after {
            if self.may_release(op)
                || has_spares && !is_released && self.is_granted(op) && self.is_granted(acquire)
            {
                needs.push(op);
            }
            is_released |= self.is(op, Function::Release);

            // The hold of an acquire that timed out may begin after these.
            let has_returned = self.is(op, Function::Release) && self.history.outcome(op) == Outcome::Ok;
            if self.is_granted(acquire)
                && (has_returned || self.is_granted(op) && (is_released || has_spares))
            {
                break;
            }
        }
        needs
    }

    /// The acquires without which a release would find no hold, or would not be late.
    fn needs_of_release(&self, release: OpId, members: &[OpId]) -> Vec<OpId> {
        let Around { before, .. } = self.around(release);
        let last = before.iter().copied().rfind(|&op| self.is_granted(op));
        let may_be_late = |acquire: OpId| self.may_lapse_before(acquire, release);

        let mut needs = Vec::from_iter(last.filter(|&last| may_be_late(last)));
        if last.is_some_and(|last| {
            !may_be_late(last) && self.sure_end(last, &self.around(last)) == Some(release)
        }) {
            return needs;
        }

        let needs_hold = self.paired.contains(&release) && last.is_some_and(|last| members.contains(&last));
        let timed_out = before.iter().copied().filter(|&op| self.is_timed_out(op, Function::Acquire));
        needs.extend(timed_out.filter(|&acquire| needs_hold || may_be_late(acquire)));
        needs
    }

    /// The release directly after a granted acquire, if it succeeded. It needs a hold, which is that of the acquire unless one call
    /// that timed out has ended that and another has taken the lock again.
    fn sure_end(&self, acquire: OpId, around: &Around) -> Option<OpId> {
        let at = around.after.iter().position(|&op| self.is(op, Function::Release) || self.is_granted(op))?;
        let release = around.after[at];
        let may_retake = around
            .before
            .iter()
            .chain(&around.after[..at])
            .any(|&op| self.is_timed_out(op, Function::Acquire));

        let is_sure = self.is_granted(acquire)
            && self.may_release(release)
            && self.history.outcome(release) == Outcome::Ok
            && (!may_retake || self.spare_releases(acquire, around).is_empty());
        Some(release).filter(|_| is_sure)
    }

    /// The releases before an acquire that timed out, and may arrive after it. One has arrived if nothing else can have ended a hold
    /// before its process got the lock again.
    fn spare_releases(&self, acquire: OpId, around: &Around) -> Vec<OpId> {
        let (mut spare, mut since, mut hold) = (Vec::new(), Vec::new(), None);
        for &op in around.before.iter().chain([&acquire]) {
            if self.is_granted(op) {
                if spare.len() == 1
                    && spare == since
                    && hold.is_some_and(|hold| !self.may_lapse_before(hold, op))
                {
                    spare.clear();
                }
                since.clear();
                hold = Some(op);
            } else if self.is(op, Function::Release) {
                since.push(op);
                spare.extend(Some(op).filter(|&op| self.is_timed_out(op, Function::Release)));
            }
        }
        spare
    }

    fn may_release(&self, op: OpId) -> bool {
        self.is(op, Function::Release) && !self.history.was_refused(op)
    }

    fn is_timed_out(&self, op: OpId, function: Function) -> bool {
        self.is(op, function) && self.history.outcome(op) == Outcome::Info
    }

    fn around(&self, call: OpId) -> Around {
        let history = self.history;
        let on_lock = |op: &OpId| {
            super::is_call(history, *op) && history.micro(*op).lock() == history.micro(call).lock()
        };
        let mut own = history.program_order(history.process(call)).iter().copied().filter(on_lock);
        Around { before: own.by_ref().take_while(|&op| op != call).collect(), after: own.collect() }
    }
}
