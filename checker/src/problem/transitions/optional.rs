//! Operations that took effect by a moment or never, for searches that know only operations which took effect.
//!
//! # Problem
//! A crash ended an operation: it may have taken effect until some moment. A search knows operations that return, and so took effect,
//! and operations that never return, and so may take effect for ever.
//!
//! # Algorithm
//! The operation returns at that moment, and may either take effect or do nothing.
//!
//! # Why it is correct
//! An order in which it does nothing is equivalent to an order without it.

use super::{Actions, actions, number};
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::spec::{Decoder, Machine, NextStates, SpecError, SpecKind, Token};
use rustc_hash::FxHashMap;

/// The actions of a part in which some operations are in doubt.
pub(crate) fn optional(kind: SpecKind) -> Box<dyn Actions> {
    let actions = actions(kind);
    Box::new(Optional { actions, list: Vec::new(), ids: FxHashMap::default(), observer: Vec::new() })
}

struct Optional {
    actions: Box<dyn Actions>,
    list: Vec<Choice>,
    ids: FxHashMap<Choice, u32>,
    observer: Vec<bool>,
}

/// An action, and whether it may also do nothing.
type Choice = (u32, bool);

impl Actions for Optional {
    fn number(&mut self, decoder: &mut Decoder<'_>, op: OpId) -> Result<u32, SpecError> {
        let choice = (self.actions.number(decoder, op)?, decoder.history().is_doubtful(op));
        let Self { actions, list, ids, observer } = self;
        Ok(*ids.entry(choice).or_insert_with(|| {
            list.push(choice);
            observer.push(!choice.1 && actions.observers()[choice.0 as usize]);
            number(list.len() - 1)
        }))
    }

    fn by_object(&self) -> &[(u32, u32)] {
        unreachable!("operations in doubt are searched in one piece")
    }

    fn observers(&self) -> &[bool] {
        &self.observer
    }

    fn machines<'a>(&'a self, meter: &'a Meter) -> Result<Vec<Box<dyn Machine + 'a>>, Stop> {
        Ok(vec![Box::new(Chooses { machine: self.actions.machine(meter)?, list: &self.list })])
    }
}

/// A machine with actions that may do nothing.
struct Chooses<'a> {
    machine: Box<dyn Machine + 'a>,
    list: &'a [Choice],
}

impl Chooses<'_> {
    /// The action for the case that it takes effect.
    fn certain(&self, action: u32) -> Option<u32> {
        let (action, may_idle) = self.list[action as usize];
        (!may_idle).then_some(action)
    }
}

impl Machine for Chooses<'_> {
    fn initial(&self) -> u32 {
        self.machine.initial()
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let (action, may_idle) = self.list[action as usize];
        let next = self.machine.step(state, action)?;
        if !may_idle || next == NextStates::One(state) {
            return Ok(next);
        }
        let mut states = vec![state];
        states.extend(next.as_slice().iter().filter(|&&after| after != state));
        Ok(match states[..] {
            [one] => NextStates::One(one),
            _ => NextStates::Many(states.into()),
        })
    }

    fn idles(&self, action: u32, before: u32, after: u32) -> bool {
        before == after && self.certain(action).is_none()
    }

    fn looks(&self, action: u32) -> bool {
        self.certain(action).is_some_and(|action| self.machine.looks(action))
    }

    fn is_dead_end(&self, state: u32) -> bool {
        self.machine.is_dead_end(state)
    }

    fn target(&self, action: u32) -> Option<u32> {
        self.machine.target(self.certain(action)?)
    }

    fn needs(&self, action: u32) -> Option<u32> {
        self.machine.needs(self.certain(action)?)
    }

    fn swaps(&self, action: u32) -> Option<(u32, u32)> {
        self.machine.swaps(self.certain(action)?)
    }

    fn overwrites(&self, action: u32) -> bool {
        self.certain(action).is_some_and(|action| self.machine.overwrites(action))
    }

    fn tokens(&self, action: u32, found: &mut dyn FnMut(Token)) {
        let (action, may_idle) = self.list[action as usize];
        self.machine.tokens(action, &mut |token| {
            if !may_idle || matches!(token, Token::Makes(_)) {
                found(token);
            }
        });
    }

    fn initial_tokens(&self, found: &mut dyn FnMut(u32)) {
        self.machine.initial_tokens(found);
    }

    fn replaced(&self, state: u32, action: u32, found: &mut dyn FnMut(u32)) {
        if let Some(action) = self.certain(action) {
            self.machine.replaced(state, action, found);
        }
    }
}
