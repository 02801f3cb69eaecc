//! Linearizability of one object, event by event: the configurations that some order of the events so far can reach.
//!
//! # Algorithm
//! Just-in-time linearization (Lowe, *Testing for linearizability*, 2017), on a stream where results are not known in advance. A
//! [`Config`](super::config::Config) is a state and the calls in flight that have taken effect. A call that begins changes
//! nothing. When a call returns, every configuration is continued by calls in flight, in every order, until the returning call
//! has taken effect. Configurations where it cannot are dropped. A call that took effect before its result was known remembers
//! the states before and after it. When the result comes, the step between them must give it. A call that only observes takes
//! effect anywhere between its ends, so a configuration remembers its states since the earliest such call in flight. A call of
//! unknown outcome stays in flight for ever. A failed call must not have taken effect.
//!
//! ```text
//! W(1)  ├────────────┤        begins: nothing changes. Returns: takes effect where it has not yet
//! W(2)     ├────┤             returns: it takes effect, in one configuration alone, in one behind W(1)
//! R(1)                  ├──┤  only the first configuration is left
//! ```
//!
//! # Correctness
//! After each event, the configurations are those that the linearizations of the prefix reach, each taking a call only where a
//! return needs it. An earlier step can be postponed, because the calls that it commutes with stay in flight. So no configuration
//! is left iff the prefix, with its calls in flight taken as of unknown outcome, is not linearizable. Then no continuation is
//! linearizable either. Three reductions lose nothing:
//! - *Twins*: of equal calls in flight whose answers need no check, the one that began last takes effect first. It gives its
//!   place to an earlier one that returns (or takes over its role when the earlier one fails).
//! - *Dominance*: with the same state and equal calls in effect, a configuration can do whatever another can if it has used fewer
//!   calls of unknown outcome (whose place no twin can take) and has seen more states.
//! - *Parts*: if every call in flight names its independent part, calls on other parts come after the returning call.
//!
//! # Complexity
//! Memory: the configurations. In the worst case that is exponential in the calls in flight, however long the past is. Each state
//! is kept once, while a configuration is in it. A frontier counts its steps, so that a caller can give up on
//! it.

use super::config::{Config, Kept, drop_covered};
use super::in_flight::{Flying, accepts};
use super::states::States;
use crate::engine::stream::status::{Step, Token};
use crate::limits::{Meter, Stop};
use crate::spec::SequentialSpec;
use hashbrown::HashMap;
use rustc_hash::{FxBuildHasher, FxHashSet};
use std::sync::Arc;
use tribunal_base::sort::Sort;

/// To copy or scan this many calls, or states that were seen, counts as one step.
const ENTRIES_PER_STEP: usize = 8;

/// To make a state of this many bytes counts as one step.
const BYTES_PER_STEP: usize = 128;

/// The configurations of one object; see the module.
pub(super) struct Frontier<S: SequentialSpec> {
    spec: Arc<S>,
    states: States<S::State>,
    configs: Vec<Config>,
    /// The calls in flight, by slot.
    slots: Vec<Option<Flying<S>>>,
    slot_of: HashMap<Token, u16, FxBuildHasher>,
    /// Counts calls.
    clock: u64,
    scratch: Vec<S::State>,
    charged: usize,
    /// The steps since they were last taken. A step is about the work of making one configuration.
    steps: usize,
}

impl<S: SequentialSpec> Frontier<S> {
    /// An object to which nothing has happened.
    #[must_use]
    pub(super) fn new(spec: S) -> Self {
        let mut states = States::default();
        let state = states.number(spec.initial(), |state| spec.state_bytes(state));
        Self {
            spec: Arc::new(spec),
            states,
            configs: vec![Config::new(state)],
            slots: Vec::new(),
            slot_of: HashMap::default(),
            clock: 0,
            scratch: Vec::new(),
            charged: 0,
            steps: 0,
        }
    }

    /// Replaces the specification by another one of the same object. They differ only in parts that no call has touched.
    pub(super) fn renew(&mut self, spec: S) {
        self.spec = Arc::new(spec);
    }

    /// A call begins. `ret` is its result, if that is already known or only one is possible. No other call in flight may have the
    /// same token.
    ///
    /// More than 65,534 calls in flight at once are a [`Stop`] when one of them returns.
    pub(super) fn call(&mut self, token: Token, op: S::Op, ret: Option<S::Ret>) {
        self.clock += 1;
        let observer = self.spec.observes(&op, None);
        let part = self.spec.partition(&op);
        let flying = Flying { op, ret, observer, part, since: self.clock, lost: false };
        let slot = self.slots.iter().position(Option::is_none).unwrap_or(self.slots.len());
        if slot == self.slots.len() {
            self.slots.push(None);
        }
        self.slots[slot] = Some(flying);
        self.slot_of.insert(token, u16::try_from(slot).unwrap_or(u16::MAX));
    }

    /// The call took no effect.
    pub(super) fn fail(&mut self, token: Token) -> Step {
        let Some((slot, failed)) = self.take(token) else { return Step::Fine };
        let heirs = self.twins(&failed, |twin| twin.since < failed.since);
        self.configs.retain_mut(|config| {
            if config.drop_slot(slot).is_none() {
                return true;
            }
            // The effect was that of an equal call, if one had begun by then.
            let heir = heirs.iter().rev().find(|heir| !config.has(**heir));
            heir.inspect(|heir| config.place(Kept::blind(**heir))).is_some()
        });
        self.tidy();
        self.step()
    }

    /// The outcome of the call will never be known.
    pub(super) fn info(&mut self, token: Token) {
        let Some((slot, call)) = self.take(token) else { return };
        // A call that only observes gives no information.
        if !call.observer {
            self.slots[usize::from(slot)] = Some(Flying { lost: true, ..call });
            self.configs.iter_mut().for_each(|config| config.strip(slot));
        }
        self.tidy();
    }

    /// The call returns; `known` is the operation and its result, where they were not known before.
    ///
    /// # Errors
    /// The limit that was reached, or [`Stop::Budget`] after about `most` steps. The frontier cannot be used after that.
    pub(super) fn ok(
        &mut self,
        token: Token,
        known: Option<(S::Op, Option<S::Ret>)>,
        most: usize,
        meter: &Meter,
    ) -> Result<Step, Stop> {
        if self.slots.len() >= usize::from(u16::MAX) {
            return Err(Stop::Memory);
        }
        let Some((slot, mut call)) = self.take(token) else { return Ok(Step::Fine) };
        if let Some((op, ret)) = known {
            (call.op, call.ret) = (op, ret);
        }
        let twins = self.twins(&call, |twin| twin.since > call.since);
        let mut done = FxHashSet::default();
        let mut open = Vec::new();
        for mut config in std::mem::take(&mut self.configs) {
            if call.observer {
                if self.witnessed(&config, &call) {
                    done.insert(config);
                } else {
                    open.push(config);
                }
            } else if let Some(kept) = config.drop_slot(slot) {
                if self.answers(kept, &call) {
                    done.insert(config);
                }
            } else if let Some(&twin) = twins.iter().find(|&&twin| config.has(twin)) {
                config.drop_slot(twin);
                done.insert(config);
            } else {
                open.push(config);
            }
        }
        if !open.is_empty() {
            self.expand(&call, open, &mut done, most, meter)?;
        }
        self.configs = done.into_iter().collect();
        self.tidy();
        self.account(meter, 0)?;
        Ok(self.step())
    }

    /// The number of configurations, and of calls in flight.
    #[must_use]
    pub(super) fn size(&self) -> (usize, usize) {
        (self.configs.len(), self.slots.iter().flatten().count())
    }

    /// The steps since the last call of this.
    pub(super) fn take_steps(&mut self) -> usize {
        std::mem::take(&mut self.steps)
    }

    /// Whether a call may have taken effect, without a check of its answer, as another operation than that
    /// answer says.
    pub(super) fn has_assumed_another(&self, token: Token, op: &S::Op) -> bool {
        let call = self.slot_of.get(&token).and_then(|&slot| self.slots.get(usize::from(slot))?.as_ref());
        call.is_some_and(|call| call.ret.is_some() && call.op != *op)
    }

    /// The state, if there is only one and no call can change it.
    pub(super) fn settled(&self) -> Option<&S::State> {
        match (&self.configs[..], &self.slots[..]) {
            ([config], []) => Some(self.states.get(config.state)),
            _ => None,
        }
    }

    /// The oldest observing call in flight, if it makes a configuration remember more than `most` states.
    pub(super) fn costly_observer(&self, most: usize) -> Option<Token> {
        if self.configs.iter().all(|config| config.seen.len() <= most) {
            return None;
        }
        let observer = |(&token, &slot): (&Token, &u16)| {
            let call = self.slots.get(usize::from(slot))?.as_ref()?;
            call.observer.then_some((call.since, token))
        };
        self.slot_of.iter().filter_map(observer).min().map(|(_, token)| token)
    }

    /// Gives its memory back to the meter.
    pub(super) fn release(self, meter: &Meter) {
        meter.refund(self.charged);
    }

    /// The current result.
    fn step(&self) -> Step {
        if self.configs.is_empty() { Step::Violated } else { Step::Fine }
    }

    /// Takes a call out of those in flight.
    fn take(&mut self, token: Token) -> Option<(u16, Flying<S>)> {
        let slot = self.slot_of.remove(&token)?;
        Some((slot, self.slots.get_mut(usize::from(slot))?.take()?))
    }

    /// Continues configurations until the call, which is no longer in flight, has taken effect.
    fn expand(
        &mut self,
        call: &Flying<S>,
        mut open: Vec<Config>,
        done: &mut FxHashSet<Config>,
        most: usize,
        meter: &Meter,
    ) -> Result<(), Stop> {
        let mut reached: FxHashSet<Config> = open.iter().cloned().collect();
        let classes = self.classes(call);
        let last = self.watched().last().copied();
        let spec = Arc::clone(&self.spec);
        let mut after = std::mem::take(&mut self.scratch);
        let mut expanded = 0_u32;
        while let Some(config) = open.pop() {
            self.steps += (1 + classes.len()) * (1 + config.entries() / ENTRIES_PER_STEP);
            if self.steps > most {
                return Err(Stop::Budget);
            }
            expanded += 1;
            if expanded.is_multiple_of(256) {
                meter.check()?;
                self.account(meter, (reached.len() + done.len() + open.len()) * self.config_bytes())?;
            }
            if !call.observer {
                spec.step(self.states.get(config.state), &call.op, call.ret.as_ref(), &mut after);
                for state in after.drain(..) {
                    let mut next = config.clone();
                    next.moves(self.number(state), last);
                    done.insert(next);
                }
            }
            for slot in classes.iter().filter_map(|class| class.iter().find(|&&slot| !config.has(slot))) {
                let Some(other) = &self.slots[usize::from(*slot)] else { continue };
                let blind = other.ret.is_some() || other.lost;
                spec.step(self.states.get(config.state), &other.op, other.ret.as_ref(), &mut after);
                for state in after.drain(..) {
                    let state = self.number(state);
                    let mut next = config.clone();
                    next.moves(state, last);
                    next.place(if blind {
                        Kept::blind(*slot)
                    } else {
                        Kept::asked(*slot, config.state, state)
                    });
                    if call.observer && accepts(&*spec, self.states.get(state), call) {
                        done.insert(next);
                    } else if reached.insert(next.clone()) {
                        open.push(next);
                    }
                }
            }
        }
        self.scratch = after;
        Ok(())
    }

    /// The calls in flight that may take effect before `call`, in classes. In each class, the first that has not taken effect is
    /// next.
    fn classes(&self, call: &Flying<S>) -> Vec<Vec<u16>> {
        let apart = call.part.is_some() && self.slots.iter().flatten().all(|other| other.part.is_some());
        let mut classes: HashMap<_, Vec<(u64, u16)>, FxBuildHasher> = HashMap::default();
        let mut found = Vec::new();
        for (slot, other) in (0_u16..).zip(&self.slots) {
            let Some(other) = other.as_ref().filter(|other| !other.observer) else { continue };
            if apart && other.part != call.part {
                continue;
            }
            if other.is_twin(call) {
                // `call` itself can take its place.
            } else if other.ret.is_some() || other.lost {
                classes.entry((&other.op, other.ret.as_ref())).or_default().push((other.since, slot));
            } else {
                found.push(vec![slot]);
            }
        }
        found.extend(classes.into_values().map(|mut class| {
            class.sort_by_rank();
            class.into_iter().rev().map(|(_, slot)| slot).collect()
        }));
        found
    }

    /// The slots of a call's twins that `wanted` accepts, sorted by start.
    fn twins(&self, call: &Flying<S>, wanted: impl Fn(&Flying<S>) -> bool) -> Vec<u16> {
        let slots =
            (0_u16..).zip(&self.slots).filter_map(|(slot, twin)| twin.as_ref().map(|twin| (slot, twin)));
        let twins = slots.filter(|(_, twin)| twin.is_twin(call) && wanted(twin));
        let mut found: Vec<_> = twins.map(|(slot, twin)| (twin.since, slot)).collect();
        found.sort_by_rank();
        found.into_iter().map(|(_, slot)| slot).collect()
    }

    /// The calls whose outcome will never be known, and whose place no twin can take.
    fn idle(&self) -> Vec<u16> {
        let lost = |call: &&Flying<S>| call.lost;
        if !self.slots.iter().flatten().any(|call| call.lost) {
            return Vec::new();
        }
        let mut first: HashMap<_, u64, FxBuildHasher> = HashMap::default();
        for call in self.slots.iter().flatten().filter(|call| !call.lost && call.ret.is_some()) {
            let since = first.entry((&call.op, call.ret.as_ref())).or_insert(call.since);
            *since = call.since.min(*since);
        }
        let taken = |call: &Flying<S>| {
            first.get(&(&call.op, call.ret.as_ref())).is_some_and(|&since| since < call.since)
        };
        (0_u16..)
            .zip(&self.slots)
            .filter(|(_, call)| call.as_ref().filter(lost).is_some_and(|call| !taken(call)))
            .map(|(slot, _)| slot)
            .collect()
    }

    /// When the observing calls in flight began, ascending.
    fn watched(&self) -> Vec<u64> {
        let observers = self.slots.iter().flatten().filter(|call| call.observer);
        let mut since: Vec<u64> = observers.map(|call| call.since).collect();
        since.sort_by_rank();
        since
    }

    /// Whether an observing call could have given its answer at some time since it began.
    fn witnessed(&self, config: &Config, call: &Flying<S>) -> bool {
        let legal = |state| accepts(&*self.spec, self.states.get(state), call);
        legal(config.state) || config.seen.iter().any(|seen| seen.until >= call.since && legal(seen.state))
    }

    /// Whether the step that a call has taken gives the answer that is known now.
    fn answers(&self, kept: Kept, call: &Flying<S>) -> bool {
        let Some((before, after)) = kept.around() else { return true };
        let mut next = Vec::new();
        self.spec.step(self.states.get(before), &call.op, call.ret.as_ref(), &mut next);
        next.iter().any(|state| state == self.states.get(after))
    }

    fn number(&mut self, state: S::State) -> u32 {
        let bytes = self.spec.state_bytes(&state);
        self.steps += bytes / BYTES_PER_STEP;
        self.states.number(state, |_| bytes)
    }

    /// Drops data that no call in flight can need, and configurations that others cover.
    fn tidy(&mut self) {
        let lost = self.slots.iter().flatten().filter(|call| call.lost).count();
        self.steps += self.configs.len() + lost + self.slots.len() / ENTRIES_PER_STEP;

        if self.configs.iter().any(|config| !config.seen.is_empty()) {
            let watched = self.watched();
            self.configs.iter_mut().for_each(|config| config.trim(&watched));
        }
        let lost = self.idle();
        drop_covered(&mut self.configs, &lost);
        // A call of unknown outcome is settled once it has taken effect in every configuration.
        for slot in lost {
            if self.configs.iter().all(|config| config.has(slot)) {
                self.slots[usize::from(slot)] = None;
                for config in &mut self.configs {
                    config.drop_slot(slot);
                }
            }
        }
        while self.slots.last().is_some_and(Option::is_none) {
            self.slots.pop();
        }
        if self.states.is_crowded() {
            let mut used = Vec::new();
            self.configs.iter().for_each(|config| config.states(&mut used));
            let new = self.states.keep(used, |state| self.spec.state_bytes(state));
            self.configs.iter_mut().for_each(|config| config.renumber(&new));
        }
    }

    fn config_bytes(&self) -> usize {
        2 * (size_of::<Config>() + self.slots.len() * size_of::<Kept>())
    }

    /// Reports the current memory use to the meter.
    fn account(&mut self, meter: &Meter, more: usize) -> Result<(), Stop> {
        let now = self.configs.capacity() * self.config_bytes() + self.states.bytes() + more;
        meter.recharge(&mut self.charged, now)
    }
}

impl<S: SequentialSpec> std::fmt::Debug for Frontier<S> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (configurations, in_flight) = self.size();
        f.debug_struct("Frontier")
            .field("configurations", &configurations)
            .field("in_flight", &in_flight)
            .finish_non_exhaustive()
    }
}
