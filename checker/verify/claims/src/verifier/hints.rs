//! Claims that only repeat what was recorded: hints, and rows of changes.

use super::Verifier;
use super::facts::{Checked, are_distinct, refuted, require};
use crate::bank::plain;
use crate::claim::At;
use crate::claim::objects::{Hint, Likeness, Row};
use tribunal_history::history::{Datum, Function, History, MicroOp, OpId, Outcome, Value};

/// The [`Hint::Sum`] of a read of a counter.
pub fn sum_before(history: &History, read: OpId) -> Option<Hint> {
    let key = history.micros(read).next().filter(|_| history.function(read) == Function::Read)?.key()?;
    let number = |value: Value, default: i128| match history.values().get(value) {
        Some(Datum::Int(number)) => Some(i128::from(number)),
        None | Some(Datum::Null) => Some(default),
        Some(_) => None,
    };
    let may_count = |&op: &OpId| {
        history.function(op) == Function::Inc
            && history.micro(op).key() == Some(key)
            && history.outcome(op) != Outcome::Fail
            && history.start(op) <= history.end(read)
    };

    let mut sum = number(history.initial(key), 0)?;
    let mut open = 0;
    for op in history.ops().filter(may_count) {
        if history.outcome(op) == Outcome::Ok && history.end(op) < history.start(read) {
            sum += number(history.micro(op).value, 1)?;
        } else {
            open += 1;
        }
    }
    Some(Hint::Sum { read, sum: sum.to_string(), open })
}

impl Verifier<'_> {
    pub(super) fn row(&self, Row { of, changes, is_all }: &Row) -> Checked {
        let history = &*self.history;
        let own = of.get(history).ok_or_else(|| refuted("no such step was recorded"))?;
        // The further steps of a call hold its argument and its result.
        let is_change = |at: At, micro: MicroOp| {
            let only_looks = micro.function == Function::Call
                && (at.step > 0 || history.changed_nothing(at.operation))
                || micro.function.returns_value() && micro.value == Value::NULL;
            (micro.key(), micro.lock()) == (own.key(), own.lock())
                && !only_looks
                && self.changes(at.operation, micro)
        };

        let are_changes = changes.iter().all(|at| at.get(history).is_some_and(|micro| is_change(*at, micro)));
        require(are_changes && are_distinct(changes), "a step is no change of that key")?;

        let completed = changes.iter().map(|at| at.operation).filter(|&op| self.happened(op));
        let is_in_order = !history.is_timed() || completed.is_sorted_by_key(|op| history.end(op));
        require(is_in_order, "the changes are out of order")?;

        let began = |&op: &OpId| {
            op != of.operation && (!history.is_timed() || history.start(op) <= history.end(of.operation))
        };
        let is_missing = |(at, micro): (At, MicroOp)| is_change(at, micro) && !changes.contains(&at);
        let lacks_one = || {
            history
                .ops_beside(&[of.operation])
                .into_iter()
                .filter(began)
                .flat_map(|op| At::each(history, op))
                .any(is_missing)
        };
        require(!is_all || !lacks_one(), "the key has further changes")
    }

    pub(super) fn hint(&self, hint: &Hint) -> Checked {
        let history = self.recorded;
        let holds = match *hint {
            Hint::NearMiss { read, write, likeness } => {
                self.is_near_miss(read, write, likeness) == Some(true)
            }
            Hint::Differ { own, other } => {
                own.get(history).zip(other.get(history)).is_some_and(|(own, other)| own.value != other.value)
            }
            Hint::Lease { hold, operation, left } => {
                self.known([hold, operation])?;
                let until = history.until(hold).filter(|_| history.function(hold) == Function::Acquire);
                let returned = self.happened(operation).then(|| history.shown(history.end(operation)));
                left > 0 && until.zip(returned).and_then(|(until, end)| until.checked_sub(end)) == Some(left)
            }
            Hint::Sum { read, .. } => {
                self.known([read])?;
                sum_before(history, read).as_ref() == Some(hint)
            }
            Hint::CutOff { operation, crash } => {
                self.known([operation])?;
                let hits = history
                    .crashes()
                    .any(|(who, time)| time == Some(crash) && history.is_hit(who, operation));
                hits && history.outcome(operation) == Outcome::Info && history.start(operation) <= crash
            }
        };
        require(holds, "the history does not say that")
    }

    fn is_near_miss(&self, read: At, write: At, likeness: Likeness) -> Option<bool> {
        let history = self.recorded;
        let (found, put) = (read.get(history)?, write.get(history)?);
        let (own, other) = (history.values().get(found.value)?, history.values().get(put.value)?);
        if !found.function.returns_value() || put.function.returns_value() {
            return Some(false);
        }

        let words =
            |datum: &Datum| plain(datum).split_whitespace().map(str::to_lowercase).collect::<Vec<_>>();
        let is_same_number =
            plain(&own).parse::<f64>().is_ok_and(|number| plain(&other).parse() == Ok(number));
        let (is_same_key, is_failed) =
            (found.key() == put.key(), history.outcome(write.operation) == Outcome::Fail);

        Some(match likeness {
            Likeness::Failed => is_same_key && own == other && is_failed,
            Likeness::OtherKey => !is_same_key && own == other && !is_failed && put.function != Function::Inc,
            Likeness::OtherType => {
                is_same_key && own != other && (plain(&own) == plain(&other) || is_same_number)
            }
            Likeness::OtherLetters => is_same_key && own != other && words(&own) == words(&other),
        })
    }
}
