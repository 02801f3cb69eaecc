//! A first guess at the view of a register: one pass, without backtracking.
//!
//! # Problem
//! Most histories of a key are short, consistent and easy, even if values repeat. Preparing a search takes longer than the search
//! itself.
//!
//! # Algorithm
//! Go through the calls and returns and track the register's value. An operation that fits the value at its call, or after the
//! value changes, takes effect there. Every other operation waits until it returns, or until a returning operation needs the
//! value that it writes. If a write returns while the current value will be needed sooner than its own, it is placed unnoticed
//! directly before the last write, provided that write took effect after its call. An operation that cannot be served ends the
//! guess.
//!
//! ```text
//! W(1)     ├──┤
//! R(1)                 ├──┤
//! W(2)  ├────────┤               returns while 1 is still needed: it passes unnoticed, directly before W(1)
//! ```
//!
//! # Why it is correct
//! Each operation takes effect within its interval and matches its result, so the outcome is a view. If the guess fails, that
//! proves nothing.
//!
//! # Complexity
//! O(n log n), with at most [`CROWD`] operations in flight.

use super::part::Part;
use crate::history::{OpId, Value};
use crate::problem::interval;
use crate::spec::{Decoder, RecordedSpec, Register, RegisterOp, RegisterRet, object_of};

/// In a longer part the guess usually fails somewhere.
pub(super) const LONG: usize = 1 << 9;

/// With more operations in flight a guess is rarely right.
const CROWD: usize = 64;

/// The number of calls and returns to look ahead.
const AHEAD: usize = 64;

/// A view of a register whose times do not touch, if the first guess is one.
pub(super) fn view(part: &Part<'_>, decoder: &mut Decoder<'_>) -> Option<Vec<OpId>> {
    let Part { kind, model, ops, .. } = *part;
    let holds = object_of(decoder.history(), kind, *ops.first()?)?.initial(decoder.history());
    let (mut calls, mut events) = (Vec::with_capacity(ops.len()), Vec::with_capacity(2 * ops.len()));
    for (&op, place) in ops.iter().zip(0_u32..) {
        let (start, end) = interval(decoder.history(), model, op);
        let (does, ret) = Register::decode(decoder, op).ok()?;
        calls.push(Call { does, ret, called: 0, end: end.unwrap_or(i64::MAX), placed: false });
        // An operation that starts when another ends is concurrent with it, so calls come first.
        events.push((start, false, place));
        events.extend(end.map(|end| (end, true, place)));
    }
    events.sort_unstable();
    let order = Vec::with_capacity(ops.len());
    let mut guess = Guess { calls, holds, now: 0, flying: Vec::new(), order, last: None, passed: Vec::new() };
    for &(_, is_return, place) in &events {
        guess.now += 1;
        match is_return {
            false => guess.call(place)?,
            true if guess.calls[place as usize].placed => {}
            true => guess.serve(place, &events[guess.now..])?,
        }
    }
    Some(guess.view(ops))
}

/// The time, whether it is a return, and the operation.
type Event = (i64, bool, u32);

struct Call {
    does: RegisterOp,
    ret: Option<RegisterRet>,
    /// The event of its call.
    called: usize,
    end: i64,
    placed: bool,
}

impl Call {
    /// Whether it can take effect without a change when the register holds this value.
    fn observes(&self, holds: Value) -> bool {
        match (self.does, self.ret) {
            (RegisterOp::Read, Some(RegisterRet::Value(value))) => value == holds,
            (RegisterOp::Read, _) => true,
            (RegisterOp::Cas(old, _), Some(RegisterRet::Swapped(false))) => old != holds,
            _ => false,
        }
    }

    /// The value that it writes when the register holds this value, if it can.
    fn puts(&self, holds: Value) -> Option<Value> {
        match (self.does, self.ret) {
            (RegisterOp::Write(value), _) => Some(value),
            (RegisterOp::Cas(old, new), None | Some(RegisterRet::Swapped(true))) if old == holds => Some(new),
            _ => None,
        }
    }

    /// The value that the register must hold for it.
    fn needs(&self) -> Option<Value> {
        match (self.does, self.ret) {
            (RegisterOp::Read, Some(RegisterRet::Value(value))) => Some(value),
            (RegisterOp::Cas(old, _), None | Some(RegisterRet::Swapped(true))) => Some(old),
            _ => None,
        }
    }
}

struct Guess {
    calls: Vec<Call>,
    /// The current value of the register.
    holds: Value,
    /// The number of events so far.
    now: usize,
    /// Called and not placed.
    flying: Vec<u32>,
    order: Vec<u32>,
    /// The last write: its place in the order, and when it took effect.
    last: Option<(usize, usize)>,
    /// Unnoticed writes, each with the place of the write that it stands before.
    passed: Vec<(usize, u32)>,
}

impl Guess {
    fn call(&mut self, place: u32) -> Option<()> {
        let call = &mut self.calls[place as usize];
        call.called = self.now;
        if call.observes(self.holds) {
            call.placed = true;
            self.order.push(place);
        } else if self.flying.len() < CROWD {
            self.flying.push(place);
        } else {
            return None;
        }
        Some(())
    }

    /// Finds a place for an operation that returns now; `later` are the events to come.
    fn serve(&mut self, place: u32, later: &[Event]) -> Option<()> {
        let call = &self.calls[place as usize];
        match (call.does, call.needs()) {
            (RegisterOp::Write(value), _) => {
                let last = self.last.filter(|&(_, when)| when > call.called);
                if let Some((before, _)) = last.filter(|_| !self.is_wanted(value, later)) {
                    self.passed.push((before, place));
                    self.land(place);
                    return Some(());
                }
            }
            (_, Some(value)) if value != self.holds => self.bring(value, place, true)?,
            (_, Some(_)) => {}
            (RegisterOp::Cas(old, _), None) => {
                let other = self.soonest(|call| call.puts(self.holds).is_some_and(|value| value != old))?;
                self.place(other)?;
            }
            (RegisterOp::Read, None) => {}
        }
        if self.calls[place as usize].placed { Some(()) } else { self.place(place) }
    }

    /// Whether the operations that return next need this value sooner than the current one.
    fn is_wanted(&self, value: Value, later: &[Event]) -> bool {
        let returns =
            later.iter().take(AHEAD).filter(|event| event.1).map(|event| &self.calls[event.2 as usize]);
        let mut needs = returns.filter(|call| !call.placed).filter_map(Call::needs);
        needs.find(|&need| need == value || need == self.holds) == Some(value)
    }

    /// Makes the register hold a value that `by` needs, with one operation in flight or, `through` another, with two.
    fn bring(&mut self, value: Value, by: u32, through: bool) -> Option<()> {
        if let Some(other) = self.soonest(|call| call.puts(self.holds) == Some(value)) {
            return self.place(other);
        }
        let swaps = |call: &Call| matches!(call.does, RegisterOp::Cas(_, new) if new == value);
        let is_other = |&&other: &&u32| other != by && swaps(&self.calls[other as usize]);
        let other = *self.flying.iter().find(is_other).filter(|_| through)?;
        let old = self.calls[other as usize].needs()?;
        self.bring(old, other, false)?;
        self.place(other)
    }

    /// The operation in flight that fits and returns first.
    fn soonest(&self, fits: impl Fn(&Call) -> bool) -> Option<u32> {
        let fitting = self.flying.iter().filter(|&&place| fits(&self.calls[place as usize]));
        fitting.min_by_key(|&&place| (self.calls[place as usize].end, place)).copied()
    }

    /// Lets an operation change the register now, and serves every operation that fits there; `None` if it cannot.
    fn place(&mut self, place: u32) -> Option<()> {
        let value = self.calls[place as usize].puts(self.holds)?;
        self.land(place);
        let call = &self.calls[place as usize];
        if matches!(call.does, RegisterOp::Write(_)) {
            self.last = Some((self.order.len(), self.now));
        }
        self.order.push(place);
        self.holds = value;
        let Self { calls, flying, order, .. } = self;
        flying.retain(|&other| {
            let call = &mut calls[other as usize];
            call.placed = call.observes(value);
            if call.placed {
                order.push(other);
            }
            !call.placed
        });
        Some(())
    }

    fn land(&mut self, place: u32) {
        self.calls[place as usize].placed = true;
        self.flying.retain(|&other| other != place);
    }

    fn view(self, ops: &[OpId]) -> Vec<OpId> {
        let mut passed = self.passed;
        passed.sort_unstable();
        let mut passed = passed.into_iter().peekable();
        let mut view = Vec::with_capacity(ops.len());
        for (at, &place) in self.order.iter().enumerate() {
            while let Some((_, hidden)) = passed.next_if(|&(before, _)| before == at) {
                view.push(ops[hidden as usize]);
            }
            view.push(ops[place as usize]);
        }
        view
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certificate::verify::{Verification, VerifyOptions, verify};
    use crate::evidence::{Certificate, Witness};
    use crate::history::History;
    use crate::limits::Meter;
    use crate::model::Model;
    use crate::problem::parts::split;
    use crate::spec::{SpecKind, kept};
    use crate::testing::{Registers, history, registers};
    use proptest::prelude::*;

    const MODEL: Model = Model::Linearizable;

    fn guess(history: &History) -> Option<Vec<u32>> {
        let parts = split(history, MODEL, &|op| kept(history, SpecKind::Register, op));
        let (kind, after, meter) = (SpecKind::Register, &parts.after, &Meter::unlimited());
        let part = |ops| Part { history, kind, model: MODEL, ops, after, meter };
        let view = (parts.len() == 1 && after.is_empty())
            .then(|| view(&part(parts.get(0)), &mut Decoder::new(history)))??;
        let certificate = Certificate::Witness(Witness::View(view.clone()));
        let verified = verify(history, MODEL, SpecKind::Register, &certificate, &VerifyOptions::default());
        assert_eq!(verified, Ok(Verification::Verified), "{view:?}\n{history:#?}");
        Some(view.iter().map(|op| op.0).collect())
    }

    #[test]
    fn what_is_easy_is_guessed() {
        for (text, expected) in [
            ("P: W(x)1@1-2 R(x)1@3-4", Some(vec![0, 1])),
            ("P: R(x)1@1-2\nQ: W(x)1@1-9", Some(vec![1, 0])),
            // 2 passes unnoticed, before the write of 1.
            ("P: W(x)1@2-3 R(x)1@6-7\nQ: W(x)2@1-4", Some(vec![2, 0, 1])),
            // 1 is read. A cas makes it from 5, which is not read.
            ("P: R(x)1@1-4\nQ: W(x)5@1-9\nR: C(x)5>1@2-8", Some(vec![1, 2, 0])),
            ("P: R(x)1@1-2\nQ: W(x)1@3-4", None),
        ] {
            assert_eq!(guess(&history(text)), expected, "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(crate::testing::cases(512)))]

        #[test]
        fn a_guess_is_a_view(
            history in registers(Registers { operations: 20, timed: Some(true), ..Registers::default() })
        ) {
            guess(&history);
        }
    }
}
