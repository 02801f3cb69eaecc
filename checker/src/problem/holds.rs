//! What the recording alone says about the holds of locks under weak, release and entry consistency, whatever their order.
//!
//! A hold ends by a release of its process, or it *lapses*: its lease has run out, or its process has crashed. A release that timed
//! out may arrive at any later time, and so end a later hold. It is *spare* unless its own hold needs it:
//!
//! ```text
//! P   Acq Rel? Acq Rel?          the second acquire needs the first release, so only the second one can end its hold
//! Q   Acq Rel? Rel Acq Rel?      the first release is spare, and may end the second hold before its writes are released
//! ```
//!
//! [`needs`] says what a part of the history must keep of this.

mod lapses;
pub(crate) mod needs;

use crate::history::{Function, History, LockId, OpId, Outcome, ProcessId};
use crate::spec::lock_rules::LockReply;
use lapses::Lapse;
use rustc_hash::FxHashMap;
use std::sync::OnceLock;

/// The holds among some operations of a history. Every method takes that history.
#[derive(Default, Debug)]
pub struct Holds {
    /// The acquires and releases that did not fail, process by process in program order.
    calls: Vec<OpId>,
    /// By acquire.
    lapses: FxHashMap<OpId, Lapse>,
    /// Most checks pass without them.
    users: OnceLock<Users>,
    rivals: OnceLock<needs::Rivals>,
}

/// The release that ends a hold, if the hold ends and does not lapse.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HoldEnd {
    /// This release. If it timed out, a later one of its process may stand in for it.
    By(OpId),
    /// There is none.
    Never,
    /// It may be a spare one.
    Uncertain,
}

#[derive(Default, Debug)]
struct Users {
    all: Vec<User>,
    /// By call.
    places: FxHashMap<OpId, Place>,
}

/// The calls of one process on one lock, each list in program order.
#[derive(Default, Debug)]
struct User {
    releases: Vec<OpId>,
    spare_releases: Vec<OpId>,
    timed_out_acquires: Vec<OpId>,
    /// The first time at which the hold of one of those may lapse.
    first_lapse: Option<i64>,
}

/// A call among those of its [`User`].
#[derive(Clone, Copy, Default, Debug)]
struct Place {
    user: usize,
    /// How many of each list come before it.
    releases: usize,
    spare_releases: usize,
    timed_out_acquires: usize,
    /// The granted acquires before and after it, of which refusals and timeouts are none.
    last_acquire: Option<OpId>,
    next_acquire: Option<OpId>,
    /// The next release that returned. The process holds nothing after it.
    next_return: Option<OpId>,
    /// For an acquire: the release that timed out, and that the next acquire needs.
    needed_release: Option<OpId>,
}

impl Holds {
    /// The holds among the operations that `keep` selects.
    ///
    /// # Complexity
    /// O(n).
    pub fn new(history: &History, keep: &dyn Fn(OpId) -> bool) -> Self {
        let is_call = |&op: &OpId| {
            matches!(history.function(op), Function::Acquire | Function::Release)
                && history.outcome(op) != Outcome::Fail
                && keep(op)
        };
        let processes = (0..history.process_count()).map(ProcessId::from_index);
        let in_program_order = processes.flat_map(|process| history.program_order(process).iter().copied());

        let calls: Vec<OpId> = in_program_order.filter(is_call).collect();
        Self { lapses: lapses::find(history, &calls, keep), calls, ..Self::default() }
    }

    /// The time from which the hold of an acquire may lapse. Without times, that is any time.
    #[must_use]
    pub fn lapse(&self, acquire: OpId) -> Option<i64> {
        if self.lapses.is_empty() { None } else { self.lapses.get(&acquire).map(|lapse| lapse.from) }
    }

    /// The operation that stands for the end of an acquire's lease.
    pub(crate) fn expiry(&self, acquire: OpId) -> Option<OpId> {
        self.lapses.get(&acquire)?.expiry
    }

    /// Whether the hold of an acquire may lapse before an operation takes effect.
    #[must_use]
    pub fn may_lapse_before(&self, history: &History, acquire: OpId, op: OpId) -> bool {
        self.lapse(acquire).is_some_and(|from| from <= history.end(op))
    }

    /// How the hold of a granted acquire ends.
    #[must_use]
    pub fn end(&self, history: &History, acquire: OpId) -> HoldEnd {
        let (user, place) = self.place(history, acquire);
        if let Some(release) = self.paired_release(history, acquire) {
            return HoldEnd::By(release);
        }
        if place.spare_releases > 0 {
            return HoldEnd::Uncertain;
        }

        let release = user.releases[place.releases..].iter().find(|&&release| !history.was_refused(release));
        release.map_or(HoldEnd::Never, |&release| HoldEnd::By(release))
    }

    /// Whether the hold of a granted acquire lasts until its [end](Self::end), if it comes before another operation.
    #[must_use]
    pub fn lasts(&self, history: &History, acquire: OpId, later: OpId) -> bool {
        let is_in_time = |release: OpId| !self.may_lapse_before(history, acquire, release);
        is_in_time(later) || self.paired_release(history, acquire).is_some_and(is_in_time)
    }

    /// Whether a release hands over the writes before it, if it comes before another operation. A late one does not.
    #[must_use]
    pub fn publishes(&self, history: &History, release: OpId, later: OpId) -> bool {
        if LockReply::of(history, release) == LockReply::Refused {
            return false;
        }

        let (user, place) = self.place(history, release);
        let deadline = history.end(release).min(history.end(later));
        let may_be_late = |from: Option<i64>| from.is_some_and(|from| from <= deadline);
        let is_own_end = |acquire| self.end(history, acquire) == HoldEnd::By(release);

        !may_be_late(place.last_acquire.and_then(|acquire| self.lapse(acquire)))
            && (place.timed_out_acquires == 0
                || !may_be_late(user.first_lapse)
                || place.last_acquire.is_some_and(is_own_end))
    }

    /// The release that directly follows a granted acquire and succeeded. It needs a hold, so no spare release can have ended that
    /// before, unless an acquire that timed out took the lock again.
    fn paired_release(&self, history: &History, acquire: OpId) -> Option<OpId> {
        let (user, place) = self.place(history, acquire);
        let &release = user.releases.get(place.releases)?;
        let of_release = self.place(history, release).1;

        let is_paired = LockReply::of(history, release).is_success()
            && of_release.last_acquire == Some(acquire)
            && (of_release.spare_releases == 0 || of_release.timed_out_acquires == 0);
        Some(release).filter(|_| is_paired)
    }

    fn place(&self, history: &History, call: OpId) -> (&User, Place) {
        let users = self.users(history);
        let place = users.places[&call];
        (&users.all[place.user], place)
    }

    fn users(&self, history: &History) -> &Users {
        self.users.get_or_init(|| {
            let mut users = Users::default();
            users.places.reserve(self.calls.len());
            for calls in by_user(history, &self.calls).chunk_by(|&a, &b| is_same_user(history, a, b)) {
                self.add_user(history, calls, &mut users);
            }
            users
        })
    }

    fn add_user(&self, history: &History, calls: &[OpId], users: &mut Users) {
        let mut user = User::default();
        let mut places: Vec<Place> = Vec::with_capacity(calls.len());
        let mut last_acquire: Option<usize> = None;

        for (at, &call) in calls.iter().enumerate() {
            let (is_acquire, reply) =
                (history.function(call) == Function::Acquire, LockReply::of(history, call));
            if is_acquire
                && reply.is_success()
                && let Some(last) = last_acquire
                && let [only] = user.spare_releases[..]
                && user.releases[places[last].releases..] == [only]
                && !self.may_lapse_before(history, calls[last], call)
            {
                places[last].needed_release = user.spare_releases.pop();
                places[last + 1..].iter_mut().for_each(|place| place.spare_releases = 0);
            }

            places.push(Place {
                user: users.all.len(),
                releases: user.releases.len(),
                spare_releases: user.spare_releases.len(),
                timed_out_acquires: user.timed_out_acquires.len(),
                last_acquire: last_acquire.map(|last| calls[last]),
                ..Place::default()
            });

            match (is_acquire, reply) {
                (true, LockReply::Refused) => {}
                (true, LockReply::Unknown) => {
                    user.timed_out_acquires.push(call);
                    user.first_lapse = user.first_lapse.into_iter().chain(self.lapse(call)).min();
                }
                (true, _) => last_acquire = Some(at),
                (false, LockReply::Unknown) => {
                    user.releases.push(call);
                    user.spare_releases.push(call);
                }
                (false, _) => user.releases.push(call),
            }
        }

        let (mut next_acquire, mut next_return) = (None, None);
        for (&call, place) in calls.iter().zip(places).rev() {
            users.places.insert(call, Place { next_acquire, next_return, ..place });
            match (history.function(call), LockReply::of(history, call)) {
                (_, LockReply::Unknown) | (Function::Acquire, LockReply::Refused) => {}
                (Function::Acquire, _) => next_acquire = Some(call),
                _ => next_return = Some(call),
            }
        }
        users.all.push(user);
    }
}

fn lock_of(history: &History, call: OpId) -> Option<LockId> {
    history.micro(call).lock()
}

/// Calls that are sorted by process, sorted by lock within each.
fn by_user(history: &History, calls: &[OpId]) -> Vec<OpId> {
    crate::sort::sorted(calls.iter().copied(), |call| {
        (history.process(call).0, lock_of(history, call).map_or(0, |lock| lock.0))
    })
}

fn is_same_user(history: &History, a: OpId, b: OpId) -> bool {
    history.process(a) == history.process(b) && lock_of(history, a) == lock_of(history, b)
}
