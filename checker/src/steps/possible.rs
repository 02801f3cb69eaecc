//! The results that an operation could have returned instead: every result that makes the history consistent.
//!
//! Results that no order can give are not tried. If more than a few values remain, nothing is reported.

use crate::history::{Function, History, OpId, Outcome, Value};
use crate::model::Model;
use crate::spec::{AnyState, Snapshot, SpecKind};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// At most this many results are tried.
const TRIED: usize = 8;
/// No result is tried in a history longer than this.
const LONG: usize = 20_000;

/// An operation whose answer is wrong.
pub(super) struct Answers<'a> {
    /// The operations on the object up to then, including the wrong one.
    pub(super) history: &'a History,
    pub(super) misfit: OpId,
    pub(super) model: Model,
    pub(super) spec: SpecKind,
    /// What the object may hold when it takes effect, in one order of the others.
    pub(super) states: &'a [AnyState],
}

impl Answers<'_> {
    /// All possible results, each also as a string; `None` if they are not known. `judge` returns whether a history is consistent.
    pub(super) fn possible(
        &self,
        judge: &dyn Fn(&History) -> Option<bool>,
    ) -> Option<Vec<(Snapshot, String)>> {
        let Self { history, misfit, spec, states, .. } = *self;
        if history.len() > LONG {
            return None;
        }
        let tried = match history.function(misfit) {
            Function::Dequeue | Function::Pop | Function::Poll => self.values()?,
            Function::Read if spec == SpecKind::Register => self.values()?,
            Function::Read if spec == SpecKind::Counter => self.sums()?,
            Function::Read | Function::Keys if self.is_settled() => {
                return Some(vec![(
                    states[0].snapshot(spec, history),
                    states[0].contents(spec, history).to_string(),
                )]);
            }
            _ => return None,
        };
        let mut found = Vec::new();
        for value in tried.into_iter().filter(|&value| !self.is_ruled_out(value)) {
            if judge(&history.with_found(misfit, value))? {
                let result = AnyState::Register(value);
                found.push((result.snapshot(spec, history), result.contents(spec, history).to_string()));
            }
        }
        (!found.is_empty()).then_some(found)
    }

    /// Whether a result is wrong without a check, which would be an exhaustive search.
    fn is_ruled_out(&self, value: Value) -> bool {
        let Self { history, misfit, model, spec, .. } = *self;
        if value == history.micro(misfit).value {
            return true;
        }

        // Once a register has been written, it holds only written values.
        let is_earlier_write = |op: OpId| {
            history.function(op) == Function::Write
                && history.outcome(op) == Outcome::Ok
                && history.end(op) < history.start(misfit)
        };
        (model, spec) == (Model::Linearizable, SpecKind::Register)
            && !history.has_levels()
            && !history.has_leases()
            && history.ops().any(is_earlier_write)
            && history.ops().all(|op| history.effect(op).left != Some(value))
    }

    /// The values that may be found. The first ones come from the known order.
    fn values(&self) -> Option<Vec<Value>> {
        let mut tried: Vec<Value> =
            self.states.iter().flat_map(|state| state.next_values(self.history)).collect();
        tried.push(Value::NULL);
        let rivals = self.rivals(&tried);
        tried.extend(rivals);
        let mut seen = FxHashSet::default();
        tried.retain(|&value| value.is_known() && seen.insert(value));
        (tried.len() <= TRIED).then_some(tried)
    }

    /// Other values that might have been found if overlapping operations took effect in another order. For first in, first out:
    /// values put in no later than the found one. If the greatest comes out first: greater values. Otherwise: values put in no
    /// earlier.
    fn rivals(&self, found: &[Value]) -> Vec<Value> {
        let Self { history, misfit, spec, .. } = *self;
        let value = |op: OpId| history.micros(op).last().map_or(Value::ABSENT, |micro| micro.value);
        let takes = |function| {
            matches!(function, Function::Read | Function::Dequeue | Function::Pop | Function::Poll)
        };
        let (takes, puts): (Vec<OpId>, Vec<OpId>) =
            history.ops().filter(|&op| op != misfit).partition(|&op| takes(history.function(op)));
        // How often each value is still in, if every put has happened. A read of a register takes nothing out.
        let mut left = FxHashMap::<Value, i64>::default();
        puts.iter().for_each(|&op| *left.entry(value(op)).or_default() += 1);
        // The rules below need to know which put a value is from, and what each operation did.
        let is_open = spec != SpecKind::Register
            && (left.len() < puts.len() || history.ops().any(|op| history.outcome(op) != Outcome::Ok));
        for op in
            takes.into_iter().filter(|&op| spec != SpecKind::Register && history.outcome(op) == Outcome::Ok)
        {
            *left.entry(value(op)).or_default() -= 1;
        }
        let of_found = || puts.iter().copied().filter(|&op| found.contains(&value(op)));
        // A value that was put in during the take may have come too late to hide the others.
        let certain = || of_found().filter(|&op| history.end(op) < history.start(misfit));
        let is_rival: Box<dyn Fn(OpId) -> bool> = match spec {
            _ if is_open || !history.is_timed() => Box::new(|_| true),
            SpecKind::Queue | SpecKind::BoundedQueue => {
                let last = of_found().map(|op| history.end(op)).min().unwrap_or(i64::MAX);
                Box::new(move |op| history.start(op) <= last)
            }
            SpecKind::Register => {
                // Only a write that had ended before the read began has certainly replaced the earlier ones.
                let replaces =
                    |op: &&OpId| history.end(**op) < history.start(misfit) && !history.changed_nothing(**op);
                let first =
                    puts.iter().filter(replaces).map(|&op| history.start(op)).max().unwrap_or(i64::MIN);
                Box::new(move |op| history.end(op) >= first)
            }
            SpecKind::Stack => {
                let first = certain().map(|op| history.start(op)).max().unwrap_or(i64::MIN);
                Box::new(move |op| history.end(op) >= first)
            }
            SpecKind::PriorityQueue => {
                let greatest = certain().filter_map(|op| history.values().get(value(op))).max();
                Box::new(move |op| history.values().get(value(op)) > greatest)
            }
            _ => Box::new(|_| true),
        };
        puts.iter().copied().filter(|&op| is_rival(op)).map(value).filter(|value| left[value] > 0).collect()
    }

    /// The sums that a counter may have. Any subset of the overlapping operations may count.
    fn sums(&self) -> Option<Vec<Value>> {
        let Self { history, misfit, states, .. } = *self;
        let amount = |op: OpId| history.micro(op).value.as_small_int();
        let certain = |op: &OpId| {
            history.outcome(*op) == Outcome::Ok
                && history.is_timed()
                && history.end(*op) < history.start(misfit)
        };
        let AnyState::Counter(now) = states[0] else { return None };
        let open = history.ops().filter(|&op| history.function(op) == Function::Inc && !certain(&op));
        let (mut least, mut most) = (i64::try_from(now).ok()?, i64::try_from(now).ok()?);
        for op in open {
            let amount = amount(op)?;
            (least, most) = (least.checked_sub(amount.abs())?, most.checked_add(amount.abs())?);
        }
        let fits = most.checked_sub(least)? < TRIED as i64;
        if fits { (least..=most).map(Value::small_int).collect() } else { None }
    }

    /// Whether the operation can have found only one state: all changes had ended by then, one after the other.
    fn is_settled(&self) -> bool {
        let Self { history, misfit, .. } = *self;
        let changes = || history.ops().filter(|&op| op != misfit && !history.changed_nothing(op));
        let mut spans: Vec<(i64, i64)> =
            changes().filter(|_| history.is_timed()).map(|op| (history.start(op), history.end(op))).collect();
        spans.sort_by_rank();
        history.is_timed()
            && spans.last().is_none_or(|last| last.1 < history.start(misfit))
            && spans.windows(2).all(|two| two[0].1 < two[1].0)
    }
}
