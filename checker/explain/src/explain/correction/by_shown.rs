//! The correction of the wrong operation, if no exact result is known. It depends on the shown operations: `expected 2` means that
//! they would fit with that result.

use super::by_steps::opposite;
use crate::explain::shown::{FEW, changes, effects, holders, total, writes};
use crate::explain::{Explanation, spans};
use crate::notation::LONGEST;
use crate::notation::{embed, found, value, who, words};
use crate::state::Correction;
use crate::state::State;
use std::collections::{HashMap, HashSet};
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome, Value};
use tribunal_checker::isolation::Strength;
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, object_of};
use tribunal_checker::steps::{after_each, allowed};

/// The wrong operation among those that are shown.
struct Scene<'a> {
    history: &'a History,
    spec: SpecKind,
    wrong: OpId,
    /// The others on its object that began before it ended, in the order of the picture.
    before: Vec<OpId>,
}

/// What the wrong operation of an explanation should have done.
pub(in crate::explain) fn of(
    history: &History,
    model: Model,
    spec: SpecKind,
    told: &Explanation,
) -> Option<Correction> {
    let [wrong] = told.guilty[..] else { return None };
    let spans = spans(history, &told.operations);
    let (start, end) = spans.get(&wrong).map(|span| (span.0, span.1.unwrap_or(span.0)))?;
    let effects = effects(history, &told.operations, wrong);
    let function = history.function(wrong);
    let counts = |op: &OpId| {
        (spans[op].0 <= end || !model.is_in_real_time())
            && (function == Function::Txn || object_of(history, spec, *op) == object_of(history, spec, wrong))
    };
    let scene =
        Scene { history, spec, wrong, before: effects.iter().map(|one| one.1).filter(counts).collect() };
    let mine = history.micros(wrong).next()?;
    let lane = told.lane.as_ref().filter(|lane| !lane.lists_writes);

    let at_start = |held: &[(i64, State)]| {
        held.iter()
            .rfind(|(time, state)| *time <= start && *state != State::Unknown)
            .map(|held| held.1.clone())
    };
    // A correction that reads like the result itself would only confuse.
    let expect = |right: State, result: Value| {
        (right.to_string() != found(history, result)).then(|| Correction::Expected(vec![right]))
    };
    let other_value = || expect(at_start(&lane?.held).filter(State::is_whole)?, mine.value);
    let rival = || scene.rival().map(Correction::Rule);
    let wrong_here = || match mine.value {
        Value::NULL => Some("should find a value".into()),
        value => Some(format!("should not see {} here", found(history, value)).into()),
    };

    match (function, spec) {
        // In protocols, timestamps decide what is right, not the order of the picture.
        _ if matches!(model, Model::Protocol(_)) => None,
        (Function::Txn, _) => scene.of_transaction(model).map(Correction::Rule),
        (Function::Read, SpecKind::Bank) => Some(Correction::Total(total(history)?)),
        (Function::Read, SpecKind::Counter) => other_value().or_else(rival).or_else(wrong_here),
        (Function::Read, SpecKind::AppendList | SpecKind::Set | SpecKind::MvRegister) => scene
            .of_elements(mine)
            .map(Correction::Rule)
            .or_else(other_value)
            .or_else(rival)
            .or_else(wrong_here),
        (Function::Read, _) => scene
            .unwritten(mine)
            .map(Correction::Rule)
            .or_else(|| rival().filter(|_| model == Model::Eventual))
            .or_else(|| scene.tried(model, &told.operations, mine))
            .or_else(other_value)
            .or_else(wrong_here),
        (Function::Dequeue | Function::Pop | Function::Poll, _) => scene.of_take(mine).map(Correction::Rule),
        (Function::Enqueue, _) if spec != SpecKind::BoundedQueue => None,
        (_, SpecKind::Barrier) if matches!(history.custom_result(wrong), Some(Datum::Int(..0))) => {
            Some("an index is 0 or more".into())
        }
        (Function::Generate, SpecKind::GrowingIds) => Some("should be greater".into()),
        (Function::Acquire, _) if history.answer(wrong) != Some(false) => {
            Some(match at_start(&holders(history, &effects, wrong)) {
                Some(holders) if !holders.is_empty() && spec != SpecKind::Semaphore => {
                    Correction::HeldBy(holders)
                }
                _ if history.returned(wrong).is_known() => "should get a greater fence".into(),
                _ => "should wait".into(),
            })
        }
        (Function::Inc, _) => {
            let State::Number(sum) = lane?.held.last()?.1 else { return None };
            expect(State::Number(sum + i128::from(mine.value.as_small_int()?)), history.returned(wrong))
        }
        _ => opposite(history, wrong)
            .map(String::from)
            .or_else(|| scene.twin())
            .or_else(|| scene.other_answer())
            .map(Correction::Rule),
    }
}

impl Scene<'_> {
    /// All steps that put something into the key of `read`.
    fn puts(&self, read: MicroOp) -> impl Iterator<Item = MicroOp> {
        let history = self.history;
        read.key().into_iter().flat_map(move |key| history.ops().flat_map(move |op| writes(history, op, key)))
    }

    fn unwritten(&self, read: MicroOp) -> Option<String> {
        let is_known = self.history.initial(read.key()?) == read.value
            || read.value == Value::NULL
            || self.puts(read).any(|put| {
                put.value == read.value || put.function != Function::Write && put.function != Function::Cas
            });
        (!is_known).then(|| format!("nobody wrote {} there", found(self.history, read.value)))
    }

    /// The values with which the shown operations satisfy the model.
    fn tried(&self, model: Model, shown: &[OpId], read: MicroOp) -> Option<Correction> {
        let (history, key) = (self.history, read.key()?);
        let mut values: Vec<Value> =
            shown.iter().flat_map(|&op| writes(history, op, key)).map(|put| put.value).collect();
        values.sort_by_rank();
        values.dedup();
        let fit = |values: &[Value]| allowed(history, (model, self.spec), shown, self.wrong, values);
        let mut right = fit(&values);
        if right.is_empty() && self.puts(read).all(|put| values.contains(&put.value)) {
            // Only then is it sure that no other write had replaced the first value.
            right = fit(&[history.initial(key)]);
        }
        let right: Vec<State> =
            right.into_iter().take(FEW).map(|value| State::value(history, value)).collect();
        (!right.is_empty()).then_some(Correction::Expected(right))
    }

    fn of_transaction(&self, model: Model) -> Option<String> {
        let history = self.history;
        let (mut reads, mut last) = (Vec::new(), HashMap::new());
        for step in history.micros(self.wrong).filter(|step| step.value.is_known()) {
            match (step.function, last.insert(step.key(), step)) {
                (Function::Read, None) => reads.push(step),
                (Function::Read, Some(own))
                    if own.value != step.value
                        && matches!(own.function, Function::Read | Function::Write) =>
                {
                    let unwritten = reads.iter().chain([&step]).find_map(|&read| self.unwritten(read));
                    return unwritten.or_else(|| Some("should agree with its own earlier step".into()));
                }
                _ => {}
            }
        }
        let missed = |read: MicroOp, before: &[OpId]| {
            let key = read.key()?;
            let last = before.iter().flat_map(|&op| writes(history, op, key)).last()?;
            let name = value(history, history.key_name(key), LONGEST);
            match last.function {
                Function::Write if last.value != read.value => {
                    Some(format!("expected {name} = {}", found(history, last.value)))
                }
                _ => None,
            }
        };
        let by_time = model.is_in_real_time()
            || matches!(model, Model::Isolation(level) if level.strength() == Strength::RealTime);
        // A value that only later transactions write.
        let too_early = |read: MicroOp| {
            let (key, wrong) = (read.key()?, self.wrong);
            let is_later = |op: OpId| by_time && history.end(wrong) < history.start(op);
            let puts_it =
                |&op: &OpId| op != wrong && writes(history, op, key).any(|put| put.value == read.value);
            let mut sources = history.ops().filter(puts_it).peekable();
            (history.initial(key) != read.value && sources.peek().is_some() && sources.all(is_later)).then(
                || {
                    format!(
                        "should not see {} = {} yet",
                        value(history, history.key_name(key), LONGEST),
                        found(history, read.value)
                    )
                },
            )
        };
        let impossible = reads.iter().find_map(|&read| self.unwritten(read).or_else(|| too_early(read)));
        // If the transactions ran one by one in the order of their starts, some read would differ, or there would be no violation.
        let mut earlier: Vec<OpId> = self
            .before
            .iter()
            .copied()
            .filter(|&op| (history.start(op), op) < (history.start(self.wrong), self.wrong))
            .collect();
        earlier.sort_by_rank_of(|&op| (history.start(op), op));
        let unmade = |read: MicroOp| {
            let key = read.key().filter(|&key| history.initial(key) != read.value)?;
            let is_made = earlier.iter().any(|&op| writes(history, op, key).next().is_some());
            (!is_made).then(|| format!("should not see {} here", found(history, read.value)))
        };
        impossible
            .or_else(|| reads.iter().find_map(|&read| missed(read, &self.before)))
            .or_else(|| reads.iter().find_map(|&read| missed(read, &earlier).or_else(|| unmade(read))))
    }

    /// A read of a list, a set, or several values.
    fn of_elements(&self, read: MicroOp) -> Option<String> {
        let history = self.history;
        let elements = |value: Value| match history.values().get(value) {
            Some(Datum::List(elements)) => elements.to_vec(),
            Some(Datum::Null) | None => Vec::new(),
            Some(one) => vec![one],
        };
        let Some(Datum::List(seen)) = history.values().get(read.value) else {
            return self.of_text(read);
        };
        let text = |element: &Datum| embed(element.to_string().trim_matches('"'), LONGEST);
        let all = self.puts(read).map(|put| put.value).chain([history.initial(read.key()?)]);
        let known: HashSet<Datum> =
            all.flat_map(|value| elements(value).into_iter().chain(history.values().get(value))).collect();
        if let Some(strange) = seen.iter().find(|element| !known.contains(element)) {
            return Some(format!("nobody put in {}", text(strange)));
        }
        let added = self.added()?;
        let place = |op: OpId| {
            seen.iter().position(|one| Some(one) == history.values().get(history.micro(op).value).as_ref())
        };
        let name = |op: OpId| found(history, history.micro(op).value);
        if let Some(&missing) = added.iter().rfind(|&&op| place(op).is_none()) {
            return Some(format!("should have {}", name(missing)));
        }
        let mut pairs = added.iter().flat_map(|&a| self.before.iter().map(move |&b| (a, b)));
        let (first, second) = pairs.find(|&(a, b)| {
            self.spec == SpecKind::AppendList
                && self.precedes(a, b)
                && place(b).is_some()
                && place(a) > place(b)
        })?;
        Some(format!("should have {} before {}", name(first), name(second)))
    }

    /// A read of a text that was appended to.
    fn of_text(&self, read: MicroOp) -> Option<String> {
        let plain = |value: Value| self.history.values().plain(value);
        let pieces = self.added()?.into_iter().map(|op| self.history.micro(op).value);
        let missing = pieces.rev().find(|&piece| !plain(read.value).contains(&*plain(piece)))?;
        Some(format!("should have {}", found(self.history, missing)))
    }

    /// The operations that added an element before the wrong one, unless elements may have been removed.
    fn added(&self) -> Option<Vec<OpId>> {
        let history = self.history;
        let changes = || self.before.iter().copied().filter(|&op| changes(history, op));
        let only_adds = changes().all(|op| matches!(history.function(op), Function::Append | Function::Add));
        only_adds.then(|| changes().filter(|&op| self.precedes(op, self.wrong)).collect())
    }

    fn precedes(&self, a: OpId, b: OpId) -> bool {
        let history = self.history;
        let by_time = if history.is_timed() {
            history.end(a) < history.start(b)
        } else {
            a < b && history.process(a) == history.process(b)
        };
        history.outcome(a) == Outcome::Ok && by_time
    }

    /// Another read that it contradicts.
    fn rival(&self) -> Option<String> {
        let history = self.history;
        let differs = |op: &&OpId| {
            history.function(**op) == Function::Read
                && history.micro(**op).value != history.micro(self.wrong).value
        };
        let other = self.before.iter().rfind(differs)?;
        Some(format!("should agree with the read of {}", who(self.history, *other)))
    }

    /// Another operation that got the same answer to the same call.
    fn twin(&self) -> Option<String> {
        let history = self.history;
        let result = history.custom_result(self.wrong).filter(|result| *result != Datum::Null)?;
        let other = self.before.iter().find(|&&op| history.custom_result(op).as_ref() == Some(&result))?;
        Some(format!(
            "{} also got {}",
            who(history, *other),
            embed(result.to_string().trim_matches('"'), LONGEST)
        ))
    }

    /// Another call whose answer it contradicts.
    fn other_answer(&self) -> Option<String> {
        let has_answer =
            |op: &&OpId| self.history.custom_result(**op).is_some_and(|result| result != Datum::Null);
        let other = self.before.iter().rfind(has_answer).filter(|_| self.spec != SpecKind::Custom)?;
        Some(format!("should agree with {}", words(self.history, *other)))
    }

    fn of_take(&self, take: MicroOp) -> Option<String> {
        let Self { history, spec, wrong, .. } = *self;
        let mine = found(history, take.value);
        if take.value == Value::NULL {
            return Some("should not be empty".into());
        }
        if history.initial(take.key()?) == Value::NULL && self.puts(take).all(|put| put.value != take.value) {
            return Some(format!("nobody put in {mine}"));
        }
        let is_put = |op: OpId| !history.function(op).returns_value();
        let is_twin = |op: &&OpId| !is_put(**op) && history.micro(**op).value == take.value;
        if let Some(&twin) = self.before.iter().find(is_twin).filter(|_| spec != SpecKind::AtLeastOnce) {
            return Some(format!("{} also took {mine}", who(history, twin)));
        }
        let mut ops: Vec<OpId> =
            self.before.iter().copied().filter(|&op| is_put(op) || self.precedes(op, wrong)).collect();
        ops.retain(|&op| {
            history.micro(op).value == take.value || !history.is_timed() || self.precedes(op, wrong)
        });
        let held = after_each(history, spec, &ops);
        let next = held.get(ops.len()).and_then(|held| held.items.first()).map(|next| embed(next, LONGEST));
        let has_order = matches!(
            spec,
            SpecKind::Queue | SpecKind::BoundedQueue | SpecKind::Stack | SpecKind::PriorityQueue
        );
        Some(match next {
            Some(next) if has_order && next != mine => format!("{next} should come out first"),
            _ => format!("should not get {mine} here"),
        })
    }
}
