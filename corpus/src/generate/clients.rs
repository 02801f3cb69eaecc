//! Closed-loop clients: each calls, waits for the return, thinks, and calls again.
//!
//! Each operation takes effect at a random moment between its call and its return, or at its call if the history must be strict.
//! An operation of unknown outcome takes effect at some moment after its call, or never. For atomic objects, the order of those
//! moments is the view, and the history is linearizable.
//!
//! A sequential history is the same recording with a different offset on each process's clock. The view still respects program
//! order, but no longer real time.

use super::Generate;
use super::draft::{Draft, NEVER, Row};
use super::object::{self, Effect, Object};
use super::plans::{Event, Kind, Plans};
use super::random::Random;
use tribunal_checker::history::Outcome;
use tribunal_checker::model::Model;

/// Runs the clients until all operations are done.
pub(super) fn simulate(options: &Generate, random: &mut Random) -> Draft {
    simulate_losing(options, 0, random).0
}

/// Like `simulate`, but the objects crash `crashes` times, and each time go back to their state of a few operations before. Also
/// returns the times of the crashes. Clients do not notice.
pub(super) fn simulate_losing(options: &Generate, crashes: u32, random: &mut Random) -> (Draft, Vec<i64>) {
    simulate_on(object::of(options), options, crashes, random)
}

/// Like `simulate_losing`, for any objects.
pub(super) fn simulate_on(
    object: Box<dyn Object>,
    options: &Generate,
    crashes: u32,
    random: &mut Random,
) -> (Draft, Vec<i64>) {
    let mut simulation = Simulation {
        options,
        object,
        plans: Plans::new(options, random),
        draft: Draft::default(),
        clock: 0,
        crashes: Vec::new(),
        left: crashes,
        random,
    };
    while let Some(event) = simulation.plans.next() {
        match event.kind {
            Kind::Call => simulation.call(event),
            Kind::Effect | Kind::Ghost => simulation.effect(event),
            Kind::Return => simulation.returns(event),
        }
    }
    let Simulation { object, mut draft, crashes, .. } = simulation;
    object.hand_over(&mut draft);
    (draft, crashes)
}

/// A crash undoes the effects of this many recent calls per client.
const LOST: usize = 4;

struct Simulation<'a> {
    options: &'a Generate,
    object: Box<dyn Object>,
    plans: Plans,
    draft: Draft,
    /// The time of the next call or return.
    clock: u32,
    /// When crashes came, and how many are still to come.
    crashes: Vec<i64>,
    left: u32,
    random: &'a mut Random,
}

impl Simulation<'_> {
    fn tick(&mut self) -> u32 {
        self.clock += 1;
        self.clock
    }

    fn call(&mut self, event: Event) {
        let (options, client) = (self.options, event.client);
        let left = options.operations - self.draft.rows.len();
        if left == 0 {
            return;
        }
        if self.left > 0 {
            self.crash();
        }
        let Some(mut row) = self.object.choose(client, left, self.random) else { return };
        let op = u32::try_from(self.draft.rows.len()).expect("checked with the options");
        row.process = self.plans.process(client);
        row.start = self.tick();
        let duration = Plans::duration(self.random);
        let until = event.time + duration;
        if row.outcome == Outcome::Ok {
            row.outcome = self.outcome(&row);
        }
        if row.outcome != Outcome::Ok {
            self.object.give_up(client, &row);
        }
        match row.outcome {
            Outcome::Ok if options.model == Model::Strict => {
                self.plans.plan(event.time, Kind::Effect, client, op, until);
            }
            Outcome::Ok => {
                let moment = event.time + self.random.below(duration + 1);
                self.plans.plan(moment, Kind::Effect, client, op, until);
            }
            Outcome::Fail => self.plans.plan(until, Kind::Return, client, op, until),
            Outcome::Info => {
                if self.object.takes_effect(&row, self.random) {
                    let moment = event.time + self.random.below(4 * duration);
                    self.plans.plan(moment, Kind::Ghost, client, op, until);
                }
                if !self.object.keeps_process(client) {
                    self.plans.retire(client);
                }
                self.plans.plan(until, Kind::Call, client, 0, 0);
            }
        }
        self.draft.rows.push(row);
    }

    /// Crashes if enough operations have been called, or saves the state that the next crash goes back to.
    fn crash(&mut self) {
        let Generate { operations, processes, .. } = *self.options;
        let next = operations * (self.crashes.len() + 1) / (self.crashes.len() + 1 + self.left as usize);
        let called = self.draft.rows.len();
        if called + LOST * processes == next {
            self.object.keep();
        }
        if called >= next {
            self.object.fall_back();
            self.object.keep();
            self.left -= 1;
            let time = self.tick();
            self.crashes.push(time.into());
        }
    }

    fn outcome(&mut self, row: &Row) -> Outcome {
        let Generate { info, fail, .. } = *self.options;
        if info > 0.0 && self.object.may_time_out(row) && self.random.chance(info) {
            Outcome::Info
        } else if fail > 0.0 && self.object.may_fail(row) && self.random.chance(fail / (1.0 - info)) {
            Outcome::Fail
        } else {
            Outcome::Ok
        }
    }

    fn effect(&mut self, event: Event) {
        let row = &mut self.draft.rows[event.op as usize];
        // The result of an operation of unknown outcome is not recorded.
        let mut unseen = *row;
        let effect = self.object.apply(if event.kind == Kind::Ghost { &mut unseen } else { row }, event);
        if event.kind == Kind::Effect && effect != Effect::Waits {
            self.plans.plan(event.until, Kind::Return, event.client, event.op, 0);
        }
        if let Effect::Wakes { client, op } = effect {
            let until = event.time + Plans::duration(self.random) / 2;
            self.plans.plan(until, Kind::Return, client, op, 0);
        }
    }

    fn returns(&mut self, event: Event) {
        let end = self.tick();
        self.draft.rows[event.op as usize].end = end;
        debug_assert!(end < NEVER);
        self.plans.plan_call(event.time, event.client, self.random);
    }
}
