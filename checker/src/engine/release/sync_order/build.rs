//! An order of the synchronisation operations that extends the forced order and follows the rules of locks.
//!
//! Of the operations that may come next, the one with the earliest [turn](timetable) goes first. If it does not fit, it draws on the
//! *open* calls of its lock, whose predecessors are all placed. If they do not help, it waits until the lock changes.
//!
//! | this call | draws on |
//! | --- | --- |
//! | an acquire that finds a hold | its release, else its lapse, else a release that timed out |
//! | a refused acquire that finds none | an acquire whose hold [can end](holders) before the next one must begin |
//! | a release that needs a hold, also because a timed-out release had to end its own | an acquire of its process that timed out |
//! | the last shared hold, if its fence comes again | a shared acquire that [timed out](brief_holds) |
//!
//! A call that timed out is placed only if another one needs it, or if its hold is wished to lapse. A refusal changes nothing, so it is placed as soon as it fits.
//!
//! Correct: every step follows the rules. Not complete: it never takes a step back.
//!
//! Complexity: O(e log s) for e edges among s operations, except that every change of a lock visits its open calls.

mod brief_holds;
mod holders;
mod queue;
mod timetable;

use super::forced::Edge;
use super::syncs::Syncs;
use crate::engine::scope::Scope;
use crate::history::{Function, NEVER};
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{LockCall, LockCalls, LockStates, Moments};
use crate::spec::lock_rules::LockReply;
use queue::{AT_ONCE, Queue};
use rustc_hash::FxHashSet;
use std::collections::VecDeque;
use timetable::{Agenda, Timetable};

/// Only so many entries of a list are looked at.
const NEARBY: usize = 64;

/// The calls that wait for each other, and the acquires that they depend on.
#[derive(Debug)]
pub(super) struct Deadlock(pub(super) Vec<u32>);

/// What an earlier order has taught.
pub(super) struct Wishes<'a> {
    /// The first call should come before the second.
    pub(super) orders: &'a [(u32, u32)],
    /// Acquires that timed out, whose holds should begin and lapse. A release after that hands over nothing.
    pub(super) lapses: &'a FxHashSet<u32>,
}

/// The order, as nodes.
///
/// # Errors
/// If a limit is reached.
pub(super) fn order(
    scope: Scope<'_>,
    syncs: &Syncs<'_>,
    moments: &Moments,
    edges: &[Edge],
    wishes: &Wishes<'_>,
    meter: &Meter,
) -> Result<Result<Vec<u32>, Deadlock>, Stop> {
    let (calls, times) = (syncs.calls, &Timetable::new(syncs, moments));
    let first_turn = |rank: usize| if calls.has_features { AT_ONCE } else { times.turn(calls.nodes[rank]) };
    let mut builder = Builder {
        calls,
        times,
        queue: Queue::new(scope, syncs, edges, wishes.orders, &first_turn),
        wished_lapses: wishes.lapses,
        states: LockStates::new(calls),
        order: Vec::with_capacity(calls.nodes.len()),
        stages: vec![Stage::Ahead; calls.nodes.len()],
        locks: vec![OpenCalls::default(); scope.history.lock_count()],
        spare_releases: vec![VecDeque::new(); if calls.is_plain { 0 } else { calls.users }],
        spare_acquires: vec![Vec::new(); if calls.is_plain { 0 } else { calls.users }],
        by_deadline: times.by_deadline(),
        by_user: times.by_user(),
        grants: times.grants(),
        fences: times.fences(),
    };
    builder.run(meter)?;

    let is_complete = builder.stages.iter().all(|&stage| matches!(stage, Stage::Placed | Stage::Spare));
    Ok(if is_complete { Ok(builder.order) } else { Err(builder.deadlock()) })
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Ahead,
    Open,
    /// It has had its turn in vain.
    Waiting,
    /// It timed out, and is open. Nothing waits for it.
    Spare,
    Placed,
}

/// The open calls of a lock. Some may have been placed since.
#[derive(Clone, Default)]
struct OpenCalls {
    refusals: Vec<u32>,
    releases: Vec<u32>,
    grants: Vec<u32>,
    spare_acquires: Vec<u32>,
    /// Those among them whose holds should lapse.
    lapsing: Vec<u32>,
    waiting: Vec<u32>,
}

struct Builder<'a> {
    calls: &'a LockCalls<'a>,
    times: &'a Timetable<'a>,
    queue: Queue<'a>,
    wished_lapses: &'a FxHashSet<u32>,
    states: LockStates<'a>,
    order: Vec<u32>,
    /// By rank.
    stages: Vec<Stage>,
    locks: Vec<OpenCalls>,
    /// By user. The oldest comes first, because it hands over the least.
    spare_releases: Vec<VecDeque<u32>>,
    /// By user. Some may have been placed since.
    spare_acquires: Vec<Vec<u32>>,
    by_deadline: Agenda,
    by_user: Agenda,
    grants: Agenda,
    fences: Agenda,
}

impl Builder<'_> {
    fn run(&mut self, meter: &Meter) -> Result<(), Stop> {
        let mut turns = 0_usize;
        loop {
            let placed = self.order.len();
            while let Some(rank) = self.queue.pop() {
                if turns.is_multiple_of(1024) {
                    meter.check()?;
                }
                turns += 1;
                self.take_turn(self.calls.nodes[rank]);
            }

            // A hold may have become old enough to lapse, without any change of its lock.
            if placed == self.order.len() || !self.calls.has_features {
                return Ok(());
            }
            (0..self.locks.len() as u32).for_each(|lock| self.wake(lock));
        }
    }

    fn take_turn(&mut self, node: u32) {
        let call = self.calls.of(node);
        match self.stage(node) {
            Stage::Ahead if call.reply == LockReply::Unknown => self.set_aside(node, call),
            Stage::Ahead if self.calls.has_features => self.open(node, call),
            Stage::Ahead | Stage::Open => {
                if !self.place_with_help(node, call) {
                    self.set_stage(node, Stage::Waiting);
                    self.locks[call.lock as usize].waiting.push(node);
                }
            }
            Stage::Waiting | Stage::Spare | Stage::Placed => {}
        }
    }

    fn set_aside(&mut self, node: u32, call: LockCall) {
        if call.function == Function::Acquire {
            self.locks[call.lock as usize].spare_acquires.push(node);
            self.spare_acquires[call.user as usize].push(node);
            if self.wished_lapses.contains(&node) {
                self.locks[call.lock as usize].lapsing.push(node);
            }
        } else {
            self.spare_releases[call.user as usize].push_back(node);
        }
        self.set_stage(node, Stage::Spare);
        self.queue.finish(self.calls.rank(node));
        self.wake(call.lock);
    }

    fn open(&mut self, node: u32, call: LockCall) {
        self.set_stage(node, Stage::Open);
        if call.reply == LockReply::Refused && self.place(node) {
            return;
        }

        self.tidy(call.lock);
        let open = &mut self.locks[call.lock as usize];
        match (call.function, call.reply) {
            (_, LockReply::Refused) => open.refusals.push(node),
            (Function::Acquire, _) => open.grants.push(node),
            (Function::Release, _) => open.releases.push(node),
            _ => {}
        }
        self.queue.push(self.calls.rank(node), self.times.turn(node));
        self.wake(call.lock);
    }

    fn place_with_help(&mut self, node: u32, call: LockCall) -> bool {
        match (call.function, call.reply) {
            _ if self.calls.is_plain => self.place(node),
            (Function::Acquire, LockReply::Refused) => self.place(node) || self.find_holder(node, call),
            (Function::Acquire, _) => self.grant(node, call),
            (Function::Release, LockReply::Refused) => {
                self.states.own_hold(node).is_none_or(|hold| self.end_hold(hold, node)) && self.place(node)
            }
            (Function::Release, _) => self.release(node),
            _ => self.place(node),
        }
    }

    fn grant(&mut self, acquire: u32, call: LockCall) -> bool {
        self.grant_shorter_holds(acquire, call);
        if !self.grant_smaller_fences(acquire, call.lock) || !self.clear_way(acquire) {
            return false;
        }

        self.pass_lapsing_holds(call.lock);

        // A release that needs an acquire that timed out may not be able to wait for the end of this hold.
        let first_end = self.times.first_end(acquire);
        let is_urgent = |builder: &Self, release: u32| {
            builder.times.due(release) < first_end && builder.states.effect(release).is_err()
        };
        let mut at = 0;
        while let Some(&release) = self.locks[call.lock as usize].releases.get(at) {
            if self.is_open(release) && is_urgent(self, release) {
                self.release(release);
            }
            at += 1;
        }
        self.place(acquire)
    }

    /// Lets the acquires go first that cannot wait for the end of this hold, and whose own holds can end in time. Their leases have
    /// run out before their responses arrived.
    fn grant_shorter_holds(&mut self, acquire: u32, call: LockCall) {
        if self.calls.fence(acquire).is_some() {
            return;
        }

        let (times, mut at) = (self.times, 0);
        while let Some(&other) = self.locks[call.lock as usize].grants.get(at) {
            let must_lead =
                times.due(other) < times.first_end(acquire) && times.first_end(other) <= times.due(acquire);
            if self.is_open(other) && must_lead && self.calls.of(other).mode.excludes(call.mode) {
                self.grant(other, self.calls.of(other));
            }
            at += 1;
        }
    }

    fn grant_smaller_fences(&mut self, acquire: u32, lock: u32) -> bool {
        let Some(fence) = self.calls.fence(acquire) else { return true };
        loop {
            let Self { calls, stages, fences, .. } = self;
            let smallest =
                fences.rest(lock, |node| stages[calls.rank(node)] == Stage::Placed).first().copied();
            match smallest.filter(|&other| calls.fence(other) < Some(fence)) {
                None => return true,
                Some(other) if self.is_open(other) && self.grant(other, self.calls.of(other)) => {}
                Some(_) => return false,
            }
        }
    }

    /// Ends the holds that keep an acquire from being granted.
    fn clear_way(&mut self, acquire: u32) -> bool {
        while let Some(hold) = self.states.obstacle(acquire) {
            if !self.end_hold(hold, acquire) {
                return false;
            }
        }
        true
    }

    /// Ends a hold that is in the way of another call.
    fn end_hold(&mut self, hold: u32, other: u32) -> bool {
        let call = self.calls.of(hold);
        self.share_fence(hold);

        let is_own = |&&release: &&u32| self.calls.of(release).user == call.user && self.is_open(release);
        if let Some(&release) = self.locks[call.lock as usize].releases.iter().find(is_own) {
            return self.release(release);
        }

        let horizon = self.horizon();
        if self.states.lapse(hold, horizon) {
            self.notice_change(call.lock);
            return true;
        }

        // The first release after an acquire must find a hold. If the other call cannot wait for it, that is one whose acquire timed out.
        let needs_hold =
            |&release: &u32| !self.calls.of(release).is_unpaired && self.calls.of(release).reply.is_success();
        let is_too_late = |release: u32| {
            self.times.start(release) > self.times.due(other) && self.spare_acquire(release).is_some()
        };
        self.pending_return(hold).filter(needs_hold).is_none_or(is_too_late)
            && self.spare_releases[call.user as usize].pop_front().is_some_and(|release| self.place(release))
    }

    fn release(&mut self, release: u32) -> bool {
        self.states.own_hold(release).into_iter().for_each(|hold| self.share_fence(hold));
        let (call, horizon) = (self.calls.of(release), self.horizon());
        self.states.make_way(release, horizon);
        if call.is_unpaired {
            self.pass_lapsing_holds(call.lock);
        }

        // After a signal it would be too late for the hold that an open refusal may have found.
        if call.is_unpaired
            && !self.locks[call.lock as usize].refusals.is_empty()
            && let Some(acquire) =
                self.spare_acquire(release).filter(|&acquire| self.states.obstacle(acquire).is_none())
        {
            self.place(acquire);
        }
        if self.place(release) {
            return true;
        }

        let Some(acquire) = self.spare_acquire(release) else { return false };
        self.clear_way(acquire) && self.place(acquire) && self.place(release)
    }

    /// An acquire that timed out and can give a release its hold. If possible, no other hold is in its way.
    fn spare_acquire(&self, release: u32) -> Option<u32> {
        let spares = self.spare_acquires[self.calls.of(release).user as usize].iter().rev();
        let mut spares = spares.copied().filter(|&acquire| self.stage(acquire) == Stage::Spare);
        let fitting = spares.clone().take(NEARBY).find(|&acquire| self.states.obstacle(acquire).is_none());
        fitting.or_else(|| spares.next())
    }

    /// The next release of an acquire's process that returned, unless it is placed.
    fn pending_return(&self, acquire: u32) -> Option<u32> {
        self.times.next_return(acquire).filter(|&release| self.stage(release) != Stage::Placed)
    }

    /// Places a call if it fits. One that is placed already counts as fitting.
    fn place(&mut self, node: u32) -> bool {
        let (call, stage) = (self.calls.of(node), self.stage(node));
        if stage == Stage::Placed {
            return true;
        }
        if self.states.step(node).is_err() {
            return false;
        }

        self.order.push(node);
        self.set_stage(node, Stage::Placed);
        if stage != Stage::Spare {
            self.queue.finish(self.calls.rank(node));
        }

        // With plain locks, only a release helps those that wait.
        if call.reply != LockReply::Refused && (self.calls.has_features || call.function != Function::Acquire)
        {
            self.notice_change(call.lock);
        }
        true
    }

    fn notice_change(&mut self, lock: u32) {
        let mut refusals = std::mem::take(&mut self.locks[lock as usize].refusals);
        refusals.retain(|&refusal| !self.place(refusal));
        self.locks[lock as usize].refusals = refusals;
        self.wake(lock);
    }

    /// Gives the waiting calls of a lock another turn.
    fn wake(&mut self, lock: u32) {
        while let Some(node) = self.locks[lock as usize].waiting.pop() {
            if self.stage(node) == Stage::Waiting {
                self.set_stage(node, Stage::Open);
                self.queue.push(self.calls.rank(node), self.times.turn(node));
            }
        }
    }

    /// Drops the placed calls from the lists of a lock. Those lists must not change while a call has its turn.
    fn tidy(&mut self, lock: u32) {
        let Self { calls, stages, locks, .. } = self;
        let open = &mut locks[lock as usize];
        for list in [&mut open.releases, &mut open.grants] {
            list.retain(|&node| stages[calls.rank(node)] != Stage::Placed);
        }
    }

    /// The first deadline of the calls that remain.
    fn horizon(&mut self) -> i64 {
        let Self { calls, stages, by_deadline, .. } = self;
        let rest = by_deadline.rest(0, |node| stages[calls.rank(node)] == Stage::Placed);
        rest.first().map_or(NEVER, |&node| calls.deadline(node))
    }

    fn deadlock(&mut self) -> Deadlock {
        let mut suspects = Vec::new();
        for lock in 0..self.locks.len() as u32 {
            let Self { calls, stages, fences, states, locks, .. } = self;
            let waiting = &locks[lock as usize].waiting;
            if !waiting.is_empty() {
                suspects.extend(waiting.iter().chain(states.holders(lock)));
                suspects.extend(states.last_fenced(lock));
                suspects.extend(fences.rest(lock, |node| stages[calls.rank(node)] == Stage::Placed).first());
            }
        }
        Deadlock(suspects)
    }

    fn stage(&self, node: u32) -> Stage {
        self.stages[self.calls.rank(node)]
    }

    fn set_stage(&mut self, node: u32, stage: Stage) {
        self.stages[self.calls.rank(node)] = stage;
    }

    fn is_open(&self, node: u32) -> bool {
        matches!(self.stage(node), Stage::Open | Stage::Waiting)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Function, History, HistoryBuilder, Micro, Operation};
    use crate::model::Model;
    use crate::problem::reads_from::LockCalls;
    use crate::testing::Draft;

    fn ordered(history: &History) -> Vec<u32> {
        let (scope, meter) = (Scope::new(history, Model::Release), &Meter::unlimited());
        let registers = &scope.registers(meter).unwrap();
        let calls = &LockCalls::new(history, registers);
        let (syncs, moments) = (&Syncs::new(scope, calls), &Moments::new(history, registers));

        let wishes = Wishes { orders: &[], lapses: &FxHashSet::default() };
        let order = order(scope, syncs, moments, &[], &wishes, meter).unwrap().expect("no deadlock");
        registers.ops(&order).iter().map(|op| op.0).collect()
    }

    #[test]
    fn a_hold_within_one_tick_comes_before_a_longer_one() {
        use Function::{Acquire, Release};

        let mut builder = HistoryBuilder::new();
        let name = builder.text("L");
        for (process, function, tick) in [(0, Acquire, 1), (0, Release, 2), (1, Acquire, 1), (1, Release, 1)]
        {
            let micros = [Micro::sync(function, builder.lock(name))];
            let operation = Operation::new(builder.process_int(process), function, &micros);
            builder.push(&Operation { start: Some(tick), end: Some(tick), ..operation }).unwrap();
        }
        assert_eq!(ordered(&builder.finish().unwrap()), [2, 3, 0, 1]);
    }

    /// The process that called first waited longest; without times that shows in what each did next.
    #[test]
    fn locks_go_round_in_the_order_in_which_they_were_had() {
        let mut draft = Draft::default();
        for (process, step) in [
            ("P", "Acq(L)"),
            ("Q", "Acq(L)"),
            ("R", "Acq(L)"),
            ("P", "W(x)1"),
            ("P", "Rel(L)"),
            ("R", "R(x)1"),
            ("R", "Rel(L)"),
            ("Q", "W(x)2"),
            ("Q", "Rel(L)"),
        ] {
            draft.step(process, step);
        }
        assert_eq!(ordered(&draft.builder.finish().unwrap()), [0, 4, 2, 6, 1, 8]);
    }
}
