//! Versions and leases, which the data type does not check, for searches that know only states and actions.
//!
//! # Problem
//! An answer may carry a version: the number of the change that it made, or that it saw. An operation without an answer still
//! counts, if it happened. And a value may expire, but only if the write that got that lease is the last one.
//!
//! # Algorithm
//! A state is a state of the objects plus notes. The notes hold how far the system has counted (for each key, or for all
//! together), and the lease of each key's value. An action is possible if it fits the notes. The first operation to report a
//! version may report any.

use super::{Actions, actions, number};
use crate::history::{Function, History, KeyId, LockId, OpId, Outcome, Value};
use crate::limits::{Meter, Stop};
use crate::spec::{Decoder, Machine, NextStates, SpecError, SpecKind};
use crate::sync::Mutex;
use hashbrown::HashMap;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// A key or a lock; `None` stands for all of them.
type Object = Option<(Option<KeyId>, Option<LockId>)>;

/// What versions count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Count {
    /// The changes of each key.
    EachKey,
    /// All changes.
    Together,
    /// Nothing: there are none.
    Nothing,
}

/// How a store numbers its changes.
#[derive(Clone, Copy)]
pub(crate) struct Numbering {
    pub(crate) count: Count,
    /// It may leave numbers out.
    pub(crate) skips: bool,
}

impl Numbering {
    /// The numbering that a history declares, if its versions count this.
    pub(crate) fn of(history: &History, count: Count) -> Self {
        Self { count, skips: history.versions_skip() }
    }
}

/// Whether an operation makes a version.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Makes {
    No,
    Yes,
    /// Its record does not say. It makes one if it changes something.
    Perhaps,
}

/// An action of an object, and what it says of versions.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Claim {
    action: u32,
    version: Option<i64>,
    makes: Makes,
    /// Whose count it is.
    of: u32,
    /// The leases of the keys that it writes.
    writes: Box<[u32]>,
    /// The lease that it is given.
    lease: Option<i64>,
    /// The lease that it ends.
    ends: Option<i64>,
}

/// What a note is about.
type Subject = (bool, Object);

/// The actions of a part whose operations have versions.
pub(crate) fn counted(history: &History, kind: SpecKind, count: Count) -> Box<dyn Actions> {
    Box::new(Counted {
        actions: actions(kind),
        count,
        skips: history.versions_skip(),
        claims: Vec::new(),
        ids: FxHashMap::default(),
        observer: Vec::new(),
        by_object: Vec::new(),
        notes: FxHashMap::default(),
    })
}

struct Counted {
    actions: Box<dyn Actions>,
    count: Count,
    /// The system may leave numbers out.
    skips: bool,
    claims: Vec<Claim>,
    ids: FxHashMap<Claim, u32>,
    observer: Vec<bool>,
    by_object: Vec<(u32, u32)>,
    notes: FxHashMap<Subject, u32>,
}

impl Actions for Counted {
    fn number(&mut self, decoder: &mut Decoder<'_>, op: OpId) -> Result<u32, SpecError> {
        let action = self.actions.number(decoder, op)?;
        let history = decoder.history();
        let key = object(history, op);
        let mut note = |subject| {
            let next = number(self.notes.len());
            *self.notes.entry(subject).or_insert(next)
        };
        let of = note((true, if self.count == Count::EachKey { key } else { None }));
        let written = history.micros(op).filter(|micro| micro.function == Function::Write);
        let written = written.filter(|_| history.has_leases());
        let claim = Claim {
            action,
            version: history.version(op).filter(|_| self.count != Count::Nothing),
            makes: makes(history, op),
            of,
            writes: written.map(|micro| note((false, Some((micro.key(), micro.lock()))))).collect(),
            lease: history.until(op).map(|_| i64::from(op.0)),
            ends: history
                .lease_of(op)
                .filter(|_| history.function(op) == Function::Cas)
                .map(|op| i64::from(op.0)),
        };
        if let Some(&id) = self.ids.get(&claim) {
            return Ok(id);
        }
        let id = number(self.claims.len());
        self.observer.push(self.actions.observers()[action as usize]);
        self.by_object.push((0, id));
        self.claims.push(claim.clone());
        self.ids.insert(claim, id);
        Ok(id)
    }

    fn by_object(&self) -> &[(u32, u32)] {
        &self.by_object
    }

    fn observers(&self) -> &[bool] {
        &self.observer
    }

    fn machines<'a>(&'a self, meter: &'a Meter) -> Result<Vec<Box<dyn Machine + 'a>>, Stop> {
        let machine = self.actions.machine(meter)?;
        let first = State { inner: machine.initial(), notes: vec![None; self.notes.len()].into() };
        let counting =
            Counting { machine, claims: &self.claims, skips: self.skips, states: Mutex::default(), meter };
        counting.number(first)?;
        Ok(vec![Box::new(counting)])
    }
}

/// Whether an operation makes a version, as far as its record shows.
fn makes(history: &History, op: OpId) -> Makes {
    let says = |said: bool| if said { Makes::Yes } else { Makes::Perhaps };
    if history.changed_nothing(op) {
        return Makes::No;
    }
    let is_answered = history.outcome(op) == Outcome::Ok;
    match history.function(op) {
        // An `ok` cas without a recorded answer has matched. So has one that writes what it expects, if it is in the order.
        Function::Cas => says(is_answered || history.effect(op).found == history.effect(op).left),
        Function::Add | Function::Remove => says(is_answered && history.answer(op).is_some()),
        Function::Dequeue | Function::Pop | Function::Poll => {
            says(is_answered && history.micro(op).value != Value::ABSENT)
        }
        // An attempt of unknown outcome may have had no effect.
        Function::Acquire | Function::Release | Function::Transfer => says(is_answered),
        Function::Expire => Makes::Perhaps,
        _ => Makes::Yes,
    }
}

/// What the objects hold, and the notes.
#[derive(Clone, PartialEq, Eq, Hash)]
struct State {
    inner: u32,
    notes: Box<[Option<i64>]>,
}

#[derive(Default)]
struct States {
    all: Vec<State>,
    ids: HashMap<State, u32, FxBuildHasher>,
}

struct Counting<'a> {
    machine: Box<dyn Machine + 'a>,
    claims: &'a [Claim],
    skips: bool,
    states: Mutex<States>,
    meter: &'a Meter,
}

impl Counting<'_> {
    fn number(&self, state: State) -> Result<u32, Stop> {
        let mut states = self.states.lock();
        if let Some(&id) = states.ids.get(&state) {
            return Ok(id);
        }
        self.meter.charge(2 * (size_of_val(&*state.notes) + 48))?;
        let id = number(states.all.len());
        states.all.push(state.clone());
        states.ids.insert(state, id);
        Ok(id)
    }
}

impl Machine for Counting<'_> {
    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let claim = &self.claims[action as usize];
        let now = self.states.lock().all[state as usize].clone();
        let mut after = Vec::new();
        if claim.ends.is_some() && claim.writes.iter().any(|&key| now.notes[key as usize] != claim.ends) {
            return Ok(NextStates::None);
        }
        for &inner in self.machine.step(now.inner, claim.action)?.as_slice() {
            let made = claim.makes == Makes::Yes || claim.makes == Makes::Perhaps && inner != now.inner;
            let mut notes = now.notes.clone();
            let count = &mut notes[claim.of as usize];
            let Some(next) = next(*count, claim.version, made, self.skips) else { continue };
            *count = next;
            if made {
                claim.writes.iter().for_each(|&key| notes[key as usize] = claim.lease);
            }
            after.push(self.number(State { inner, notes })?);
        }
        Ok(match after[..] {
            [] => NextStates::None,
            [one] => NextStates::One(one),
            _ => NextStates::Many(after.into()),
        })
    }
}

/// What an operation works on first.
fn object(history: &History, op: OpId) -> Object {
    history.micros(op).next().map(|micro| (micro.key(), micro.lock()))
}

/// How far the system has counted after an operation (a lower bound if it skips numbers). `None` if the operation's version
/// contradicts the count.
fn next(counted: Option<i64>, version: Option<i64>, made: bool, skips: bool) -> Option<Option<i64>> {
    let least = counted.map(|counted| counted.saturating_add(i64::from(made)));
    match (least, version) {
        (Some(least), Some(version)) if version < least || version > least && !skips => None,
        (least, version) => Some(version.or(least)),
    }
}

/// Whether, in an order, each value that expires is the one that got that lease.
pub(crate) fn keeps_leases(history: &History, order: &[OpId]) -> bool {
    if !history.has_leases() {
        return true;
    }
    let mut last: FxHashMap<Option<KeyId>, OpId> = FxHashMap::default();
    order.iter().all(|&op| {
        let written = history.micros(op).filter(|micro| micro.function == Function::Write);
        if history.changed_nothing(op) || written.clone().next().is_none() {
            return true;
        }
        let ended = history.lease_of(op);
        written.into_iter().all(|micro| {
            let before = last.insert(micro.key(), op);
            ended.is_none() || before == ended
        })
    })
}

/// Whether the versions of operations agree with an order of them.
pub(crate) fn agrees(history: &History, order: &[OpId], Numbering { count, skips }: Numbering) -> bool {
    if count == Count::Nothing {
        return true;
    }
    let mut counts: FxHashMap<Object, Option<i64>> = FxHashMap::default();
    order.iter().all(|&op| {
        let key = object(history, op);
        let counted = counts.entry(if count == Count::Together { None } else { key }).or_default();
        let after = match makes(history, op) {
            Makes::Perhaps => None,
            makes => next(*counted, history.version(op), makes == Makes::Yes, skips),
        };
        after.is_some_and(|after| {
            *counted = after;
            true
        })
    })
}
