//! The objects that clients work on: they choose the next operation, and apply it.

mod bag;
mod bank;
mod container;
mod counter;
mod echo;
mod ids;
mod list;
mod lock;
mod multi;
pub(super) mod named;
mod register;
mod replicas;
mod set;

pub(super) use replicas::Replicas;

use super::draft::{Draft, Row};
use super::plans::Event;
use super::random::Random;
use super::{Generate, Values};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// All objects of a history.
pub(super) trait Object {
    /// The next operation of a client, if any. `left` operations are still to be called.
    fn choose(&mut self, client: u32, left: usize, random: &mut Random) -> Option<Row>;

    /// Runs an operation and writes its results down.
    fn apply(&mut self, row: &mut Row, event: Event) -> Effect;

    /// Whether an operation may fail.
    fn may_fail(&self, _: &Row) -> bool {
        true
    }

    /// Whether the outcome of an operation may stay unknown.
    fn may_time_out(&self, _: &Row) -> bool {
        true
    }

    /// Whether a client must continue as the same process after a timeout.
    fn keeps_process(&self, _: u32) -> bool {
        false
    }

    /// Whether an operation whose outcome stays unknown takes effect.
    fn takes_effect(&self, _: &Row, random: &mut Random) -> bool {
        random.chance(0.5)
    }

    /// Tells the object that a client's operation failed or has an unknown outcome. The client continues without it.
    fn give_up(&mut self, _: u32, _: &Row) {}

    /// Saves the current state, to which a crash goes back.
    fn keep(&mut self) {}

    /// A crash: the changes since [`keep`](Self::keep) are lost, if the type can lose anything.
    fn fall_back(&mut self) {}

    /// Moves the data that does not fit into rows to the recording.
    fn hand_over(self: Box<Self>, _: &mut Draft) {}
}

/// What an operation did.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Effect {
    /// It has happened.
    Done,
    /// It will happen when another one makes it possible.
    Waits,
    /// It has happened, and so has this other operation, which was waiting.
    Wakes {
        /// The client of the waiting operation.
        client: u32,
        /// Its row.
        op: u32,
    },
}

/// The objects of a data type.
pub(super) fn of(options: &Generate) -> Box<dyn Object> {
    if matches!(options.model, Model::Isolation(_)) {
        return Box::new(multi::MultiRegister::new(options));
    }
    if !options.model.is_one_view() {
        return Box::new(Replicas::new(options));
    }
    if let Some(definition) = options.spec.definition() {
        return Box::new(named::Named::new(options, definition));
    }
    match options.spec {
        SpecKind::Counter => Box::new(counter::Counters::new(options)),
        SpecKind::AppendList => Box::new(list::Lists::new(options)),
        SpecKind::Set => Box::new(set::Sets::new(options)),
        SpecKind::Queue => Box::new(container::Containers::queues(options)),
        SpecKind::Stack => Box::new(container::Containers::stacks(options)),
        SpecKind::PriorityQueue => Box::new(container::Containers::priority_queues(options)),
        SpecKind::Bag => Box::new(container::Containers::<bag::Bag>::new(options, false)),
        SpecKind::AtLeastOnce => Box::new(container::Containers::<bag::AtLeastOnce>::new(options, false)),
        SpecKind::PriorityBag => Box::new(container::Containers::<bag::PriorityBag>::new(options, false)),
        SpecKind::BoundedQueue => Box::new(container::Containers::<bag::Bounded>::new(options, false)),
        SpecKind::Bank => Box::new(bank::Banks::new(options)),
        SpecKind::Ids | SpecKind::GrowingIds => Box::new(ids::Ids::new(options)),
        SpecKind::Echo => Box::new(echo::Echoes::new(options)),
        SpecKind::LwwRegister | SpecKind::MvRegister => {
            Box::new(register::Registers::new(&Generate { cas: 0.0, ..options.clone() }))
        }
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::Semaphore => {
            Box::new(lock::Locks::new(options))
        }
        SpecKind::MultiRegister => Box::new(multi::MultiRegister::new(options)),
        _ => Box::new(register::Registers::new(options)),
    }
}

/// Gives out values.
#[derive(Clone, Debug)]
pub(super) struct Fresh {
    values: Values,
    /// How many were given out.
    given: i64,
}

impl Fresh {
    pub(super) fn new(values: Values) -> Self {
        Self { values, given: 0 }
    }

    /// The next value.
    pub(super) fn next(&mut self, random: &mut Random) -> i64 {
        self.given += 1;
        match self.values {
            Values::Unique => self.given,
            Values::Few(few) => few_of(few, random),
        }
    }

    /// Some value that may have been given out; 1 if none was.
    pub(super) fn earlier(&self, random: &mut Random) -> i64 {
        match self.values {
            Values::Unique => few_of(u32::try_from(self.given).unwrap_or(u32::MAX).max(1), random),
            Values::Few(few) => few_of(few, random),
        }
    }
}

fn few_of(few: u32, random: &mut Random) -> i64 {
    1 + random.index(few as usize) as i64
}
