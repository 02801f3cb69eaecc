//! Reasons about counters, banks, ids and echoes.

use super::Scene;
use crate::bank;
use tribunal_history::history::{Datum, Function, OpId, Value};
use tribunal_history::spec::SpecKind;

fn number(datum: Option<Datum>) -> Option<i64> {
    match datum? {
        Datum::Int(number) => Some(number),
        Datum::Null => Some(0),
        _ => None,
    }
}

impl Scene<'_> {
    fn amount(&self, increment: OpId) -> Option<i64> {
        match self.value(increment) {
            Value::ABSENT | Value::NULL => Some(1),
            _ => number(self.datum(increment)),
        }
    }

    /// Whether the object is a counter, and every increment adds at least so much.
    fn grows_by(&self, least: i64) -> bool {
        let own = Some(self.op).filter(|&op| self.is(op, Function::Inc));
        self.spec == SpecKind::Counter
            && self.with(Function::Inc).chain(own).all(|op| self.amount(op) >= Some(least))
    }

    /// The sum that a completed operation found or left.
    fn sum_of(&self, op: OpId) -> Option<i64> {
        let value = if self.is(op, Function::Inc) { self.history.returned(op) } else { self.value(op) };
        number(self.history.values().get(value)).filter(|_| self.happened(op))
    }

    /// The counter after the increments that meet a condition, if these are the `named` ones.
    fn after(&self, named: &[OpId], counts: impl Fn(OpId) -> bool) -> Option<i64> {
        let are_these = self.with(Function::Inc).filter(|&op| counts(op)).eq(named.iter().copied());
        let initial = number(self.initial()).filter(|_| are_these && self.is(self.op, Function::Read))?;
        named.iter().try_fold(initial, |sum, &op| sum.checked_add(self.amount(op)?))
    }

    pub(super) fn is_too_low(&self, least: i64, increments: &[OpId]) -> Option<bool> {
        let bound = self.after(increments, |op| self.is_sure(op))?;
        Some(self.grows_by(0) && bound == least && self.sum_of(self.op)? < least)
    }

    pub(super) fn is_too_high(&self, most: i64, increments: &[OpId]) -> Option<bool> {
        let bound = self.after(increments, |op| self.is_possible(op))?;
        Some(self.grows_by(0) && bound == most && self.sum_of(self.op)? > most)
    }

    pub(super) fn shrank(&self, other: OpId) -> Option<bool> {
        let (own, theirs) = (self.sum_of(self.op)?, self.sum_of(other)?);
        let is_less = if self.is(self.op, Function::Inc) {
            own <= theirs && self.amount(self.op)? > 0
        } else {
            own < theirs
        };
        Some(self.grows_by(0) && self.is_sure(other) && is_less)
    }

    pub(super) fn has_same_sum(&self, other: OpId) -> Option<bool> {
        let are_increments = self.is(self.op, Function::Inc) && self.is(other, Function::Inc);
        Some(are_increments && self.grows_by(1) && self.sum_of(self.op)? == self.sum_of(other)?)
    }

    pub(super) fn has_wrong_total(&self, found: i64, total: i64) -> Option<bool> {
        let Datum::Map(accounts) = self.initial().filter(|_| self.spec == SpecKind::Bank)? else {
            return None;
        };
        let balances = bank::balances(self.history, self.op)?;
        let initial =
            accounts.iter().try_fold(0_i64, |sum, one| sum.checked_add(number(Some(one.1.clone()))?))?;
        Some((bank::total(&balances)?, initial) == (found, total) && found != total)
    }

    pub(super) fn has_overdraft(&self, account: &str, balance: i64) -> Option<bool> {
        let found = *bank::balances(self.history, self.op)?.get(account)?;
        let at_first = bank::initial(self.history, self.op).and_then(|initial| initial.get(account).copied());
        Some(self.spec == SpecKind::Bank && found == balance && balance < at_first.unwrap_or(0).min(0))
    }

    /// The ids of this operation and of another.
    fn ids(&self, other: OpId) -> Option<(Datum, Datum)> {
        let id = |op: OpId| self.datum(op).filter(|_| self.is(op, Function::Generate) && self.happened(op));
        id(self.op).zip(id(other))
    }

    pub(super) fn has_same_id(&self, other: OpId) -> Option<bool> {
        self.ids(other).map(|(own, theirs)| own == theirs)
    }

    pub(super) fn has_smaller_id(&self, other: OpId) -> Option<bool> {
        let (own, theirs) = self.ids(other)?;
        Some(self.spec == SpecKind::GrowingIds && self.is_sure(other) && own < theirs)
    }

    pub(super) fn has_wrong_echo(&self) -> Option<bool> {
        let answer = self.history.returned(self.op);
        self.is(self.op, Function::Echo).then(|| answer.is_known() && answer != self.value(self.op))
    }
}
