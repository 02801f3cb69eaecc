//! A violation in the order of events: what the object held, who changed it, and which operation did not fit.
//!
//! The sentence is true of the whole history. It is made from all operations on the object with the values that it names, not
//! from the smallest part.

pub(super) mod transactions;
pub(super) mod versions;

use super::correction::by_steps;
use super::object::is_only_order;
use super::shown::{self, DRAWN, FEW, noun};
use super::{Explanation, Lane, Missed, Part, Reason, SHOWN, Walk, bank, cases, custom, spans};
use crate::notation::{did, object, who};
use crate::state::Correction;
use crate::state::State;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::Edge;
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::{Snapshot, SpecKind, kept, object_of};
use tribunal_checker::steps::Steps;

/// If the object has more operations, only the ones with the same values are considered.
const LONG: usize = 2_000;
/// The walk shows this many steps before the misfit.
const WALKED: usize = 60;

/// Describes the steps up to a violation.
pub(super) fn tell(
    history: &History,
    model: Model,
    spec: SpecKind,
    steps: &Steps,
    part: Option<&Shrunk>,
) -> Explanation {
    let misfit = steps.misfit;
    let ops: Vec<OpId> = on_object(history, spec, misfit).collect();
    let reason = match spec {
        SpecKind::Custom => custom::reason(history, misfit, &changes(steps)),
        _ if spec.definition().is_some() => custom::named::reason(history, model, spec, steps, &ops),
        _ => {
            let about: Vec<OpId> = steps
                .telling
                .iter()
                .chain(part.iter().flat_map(|part| part.operations.iter().take(SHOWN)))
                .copied()
                .collect();
            reason(history, model, spec, misfit, &about)
        }
    };
    let named = reason
        .as_ref()
        .map(|reason| reason.with.clone())
        .filter(|with| with.len() <= FEW)
        .unwrap_or_default();
    // Two holds that overlap are the fault together. An order that ends at one of them does not show that.
    if let Some(Reason { sentence, with }) =
        reason.as_ref().filter(|reason| super::lock::is_overlap(history, model, spec, misfit, reason))
    {
        let mut operations = [&with[..], &[misfit]].concat();
        operations.sort_by_rank();
        let instead = Some(format!("{} held it too", who(history, with[0])).into());
        return Explanation {
            summary: sentence.clone(),
            operations,
            guilty: vec![misfit],
            instead,
            ..Explanation::default()
        };
    }
    let is_simple = reason.is_some();
    let in_time = history.is_timed() && model != Model::Sequential;
    let is_due = |op: &&OpId| {
        **op != misfit
            && history.outcome(**op) == Outcome::Ok
            && (!in_time || history.end(**op) < history.start(misfit))
    };
    // Otherwise the steps show the effects of only some operations.
    let is_whole = ops.iter().filter(is_due).count() == steps.order.iter().filter(is_due).count();
    let mut operations = vec![misfit];
    let summary = match reason {
        Some(Reason { sentence, with }) => {
            operations.extend(if with.is_empty() { &steps.telling } else { &with });
            sentence
        }
        None => {
            // Several operations are needed to see it.
            operations.extend(&steps.telling);
            operations.extend(part.into_iter().flat_map(|part| part.operations.iter().copied()));
            // An earlier state may allow the misfit, at the cost of another operation. The last one cannot.
            operations.extend(changes(steps).last());
            let (held, did) = (State::of(spec, steps.snapshot(steps.order.len())), did(history, misfit));
            let overdraft =
                || bank::overdraft(history, history.micro(misfit).value, &steps.holds(steps.order.len()));
            match name(history, spec, misfit).filter(|_| is_whole && in_time) {
                _ if spec == SpecKind::Bank && is_whole && overdraft().is_some() => {
                    format!("{did}, which is an overdraft in the order that comes closest")
                }
                Some(name) if is_only_order(history, &ops, misfit) => {
                    format!("{did}, but by then {name} {held}")
                }
                Some(name) => format!("{did}, but in the order that comes closest {name} {held}"),
                None => format!("{did}, which no order of the operations explains"),
            }
        }
    };
    let split = part.filter(|_| !is_simple).and_then(|part| cases::split(&part.history, model, spec));
    let details =
        split.map(|(_, reason)| format!("Another order does not explain it either: {}", reason.sentence));
    // Too many operations do not fit in a picture, and the lane sums up the earlier ones.
    operations.sort_by_rank_of(|&op| (history.start(op), op));
    operations.dedup();
    if operations.len() > 2 * FEW && in_time {
        operations.retain(|&op| history.end(op) < history.start(misfit));
        operations.drain(..operations.len().saturating_sub(3));
        operations.extend(steps.telling.iter().chain([&misfit]));
    }
    // If the object has few changes, all are shown, so the reader sees every value come and go.
    let changes = changes(steps);
    if changes.len() <= FEW {
        operations.extend(changes);
    }
    // Show the arrival of every value that the correction names.
    for possible in steps.allowed().iter().take(FEW).filter(|_| spec != SpecKind::Counter) {
        let puts = |op: &&OpId| {
            history.micros(**op).any(|micro| {
                !micro.function.returns_value()
                    && history.values().get(micro.value).map(Snapshot::Value).as_ref() == Some(possible)
            })
        };
        if !operations.iter().any(|op| puts(&op)) {
            operations.extend(ops.iter().filter(|&&op| history.start(op) <= history.end(misfit)).rfind(puts));
        }
    }
    // Also show the arrival of every value that a shown operation took out.
    let takes = |op: &OpId| shown::is_container(spec) && history.function(*op).returns_value();
    for take in operations.iter().copied().filter(takes).collect::<Vec<_>>() {
        let puts = |op: &&OpId| !takes(op) && history.micro(**op).value == history.micro(take).value;
        if !operations.iter().any(|op| puts(&op)) {
            operations.extend(ops.iter().filter(|&&op| history.start(op) <= history.end(take)).rfind(puts));
        }
    }
    // An operation that began later does not matter, unless the sentence depends on it.
    let is_early = |op: &OpId| !in_time || history.start(*op) <= history.end(misfit) || named.contains(op);
    if operations.iter().any(|op| *op != misfit && is_early(op)) {
        operations.retain(is_early);
    }
    operations.sort_by_rank();
    operations.dedup();
    if operations.len() > SHOWN {
        operations = super::nearest(&operations, Some(misfit));
    }
    let forced = part.map_or_else(Vec::new, |part| super::explain_shrunk(model, spec, part).orders);
    let is_shown = |edge: &Edge| operations.contains(&edge.from) && operations.contains(&edge.to);
    let orders = forced.into_iter().filter(is_shown).collect();
    let complete = part.is_some_and(|part| part.operations.iter().all(|op| operations.contains(op)));
    Explanation {
        summary,
        details: details.into_iter().collect(),
        guilty: vec![misfit],
        orders,
        circle: false,
        complete,
        lane: lane(history, spec, steps, &operations, is_whole),
        instead: by_steps::of(history, spec, steps, &operations, is_whole)
            .or_else(|| custom::expected(history, misfit, &self::changes(steps))),
        walk: Some(walk(history, spec, steps, is_whole)),
        operations,
        ..Explanation::default()
    }
}

/// Replaces the sentence about a part by one about the whole history, if there is a simple reason.
pub(super) fn of_whole(
    history: &History,
    model: Model,
    spec: SpecKind,
    mut told: Explanation,
) -> Explanation {
    let [read] = told.guilty[..] else { return told };
    if told.circle || !model.is_one_view() || model == Model::BufferedDurableLinearizable {
        return told;
    }
    // The part may lack the operation that put a value in. Parts of registers keep their writes.
    let keeps = matches!(spec, SpecKind::Register | SpecKind::MultiRegister | SpecKind::Custom);
    let plain = || {
        (!keeps).then(|| {
            Reason::alone(format!("{}, which no order of the operations explains", did(history, read)))
        })
    };
    if let Some(Reason { sentence, with }) =
        reason(history, model, spec, read, &told.operations).or_else(plain)
    {
        let missing: Vec<OpId> = with.iter().copied().filter(|op| !told.operations.contains(op)).collect();
        told.operations.extend(missing.iter().take(SHOWN.saturating_sub(told.operations.len())));
        told.operations.sort_by_rank();
        told.operations.dedup();
        if let (SpecKind::Register, Function::Read, Some(&write)) =
            (spec, history.function(read), with.last())
            && let Some(new) =
                history.micros(write).last().filter(|new| new.value != history.micro(read).value)
        {
            told.missed = Some(Missed { read, write, key: None });
            told.instead = Some(Correction::AtLeast(State::value(history, new.value)));
        }
        told.summary = sentence;
        told.details.clear();
    }
    told
}

/// All operations on the object of `op`.
fn on_object(history: &History, spec: SpecKind, op: OpId) -> impl Iterator<Item = OpId> + Clone {
    let object = object_of(history, spec, op);
    history.ops().filter(move |&op| kept(history, spec, op) && object_of(history, spec, op) == object)
}

/// Whether the operation is about values that come and go one by one, unlike a sum or the holder of a lock.
fn is_by_value(history: &History, spec: SpecKind, op: OpId) -> bool {
    matches!(spec, SpecKind::Register | SpecKind::Set)
        || matches!(
            history.function(op),
            Function::Dequeue | Function::Pop | Function::Poll | Function::Generate
        )
}

/// The operations that changed what the object held.
fn changes(steps: &Steps) -> Vec<OpId> {
    (0..steps.order.len()).filter(|&step| steps.changes(step)).map(|step| steps.order[step]).collect()
}

/// Why the misfit does not fit, if there is a simple reason. Ids are those of the whole history.
fn reason(history: &History, model: Model, spec: SpecKind, misfit: OpId, about: &[OpId]) -> Option<Reason> {
    let all = on_object(history, spec, misfit);
    if spec.definition().is_some() {
        return custom::named::in_queue(history, model, spec, misfit, &all.collect::<Vec<_>>());
    }
    let values = |op: OpId| history.micros(op).map(|micro| micro.value);
    let told: Vec<Value> = about.iter().chain([&misfit]).flat_map(|&op| values(op)).collect();
    let takes = matches!(history.function(misfit), Function::Dequeue | Function::Pop | Function::Poll);
    let found_nothing = takes && history.micro(misfit).value == Value::NULL && spec != SpecKind::AtLeastOnce;
    let keeps_all = !is_by_value(history, spec, misfit) || all.clone().nth(LONG).is_none();
    // An operation without a result may have taken any of them.
    let is_kept =
        |op: &OpId| keeps_all || values(*op).any(|value| !value.is_known() || told.contains(&value));
    // Most reasons take quadratic time.
    let is_quick = matches!(spec, SpecKind::Counter | SpecKind::Semaphore | SpecKind::Bank | SpecKind::Echo);
    let most = if is_quick {
        history.len()
    } else if found_nothing {
        64 * LONG
    } else {
        LONG
    };
    let ops: Vec<OpId> = all.filter(is_kept).take(most + 1).collect();
    if ops.len() > most {
        return None;
    }
    let whole = history.subset(&ops, &[]);
    let misfit = OpId::from_index(ops.binary_search(&misfit).ok()?);
    let Reason { sentence, with } = Part { history: &whole, model, spec }.reason(misfit)?;
    Some(Reason { sentence, with: with.into_iter().map(|op| ops[op.index()]).collect() })
}

/// `x held`, `door was held by`.
fn name(history: &History, spec: SpecKind, op: OpId) -> Option<String> {
    let own = object(history, op);
    Some(match spec {
        SpecKind::Mutex | SpecKind::ReentrantMutex => {
            format!("{} was held by", own.unwrap_or_else(|| "the lock".into()))
        }
        SpecKind::Semaphore => format!("{} had", own.unwrap_or_else(|| "the semaphore".into())),
        SpecKind::Counter => format!("{} was", own.unwrap_or_else(|| "the counter".into())),
        SpecKind::Bank => "the accounts held".into(),
        SpecKind::MultiRegister => return None,
        SpecKind::Echo | SpecKind::Ids | SpecKind::GrowingIds => return None,
        _ => format!("{} held", own.unwrap_or_else(|| format!("the {}", noun(spec)))),
    })
}

/// What the state of the object is called.
fn title(history: &History, spec: SpecKind, steps: &Steps, is_whole: bool) -> String {
    let own = object(history, steps.misfit).unwrap_or_else(|| noun(spec).into());
    match spec {
        SpecKind::Ids => "ids given".to_owned(),
        SpecKind::GrowingIds => "last id".to_owned(),
        SpecKind::MultiRegister | SpecKind::Bank if !is_whole => "state, as shown".to_owned(),
        SpecKind::MultiRegister | SpecKind::Bank | SpecKind::Echo => "state".to_owned(),
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::RwLock => format!("{own} held by"),
        _ if is_whole => format!("{own} holds"),
        _ => format!("{own}, as shown"),
    }
}

/// What the object held from the first shown operation to the last. There is no lane if it held so much that the important values
/// might be hidden.
fn lane(history: &History, spec: SpecKind, steps: &Steps, shown: &[OpId], is_whole: bool) -> Option<Lane> {
    let is_by_value = is_by_value(history, spec, steps.misfit);
    if spec == SpecKind::Echo || is_by_value && steps.holds(steps.behind).more > 0 {
        return None;
    }
    let spans = spans(history, shown);
    let from = spans.values().map(|span| span.0).min()?;
    // Where time does not count, a step is drawn at its operation, unless an earlier step is drawn later.
    let place = |last: &mut i64, op: &OpId| {
        *last = spans.get(op).map_or(*last, |span| span.1.unwrap_or(span.0).max(*last));
        Some(spans[&steps.misfit].0.min(*last))
    };
    let moments: Vec<i64> = if steps.moments.is_empty() {
        steps.order.iter().scan(from, place).collect()
    } else {
        steps.moments.clone()
    };
    let first = moments.partition_point(|&moment| moment < from);
    let values = shown::values(history, spec, shown);
    let holds = |after: usize| {
        let snapshot = steps.snapshot(after);
        // A value whose operations are not shown would come from nowhere.
        let hides = is_by_value || shown::is_container(spec);
        if hides { shown::only(spec, snapshot, &values, !is_by_value) } else { State::of(spec, snapshot) }
    };
    let mut held = vec![(from, holds(first))];
    // An operation that overlaps the misfit may also have come after it.
    let is_told =
        |&step: &usize| steps.changes(step) && (step < steps.behind || shown.contains(&steps.order[step]));
    let changes: Vec<usize> = (first..steps.order.len()).filter(is_told).collect();
    // If there are many changes, draw the shown ones and the last ones.
    let is_drawn = |&(at, step): &(usize, &usize)| {
        changes.len() <= DRAWN || at + DRAWN / 2 > changes.len() || shown.contains(&steps.order[*step])
    };
    let mut last = None;
    for (at, &step) in changes.iter().enumerate().filter(is_drawn) {
        if last.is_some_and(|last: usize| last + 1 < at) {
            held.push((moments[changes[last.unwrap_or(0) + 1]], State::Hidden));
        }
        held.push((moments[step], holds(step + 1)));
        last = Some(at);
    }
    held.dedup_by(|later, earlier| later.1 == earlier.1);
    shown::says_something(&held).then(|| Lane::of_states(title(history, spec, steps, is_whole), held))
}

/// The last steps before the misfit.
fn walk(history: &History, spec: SpecKind, steps: &Steps, is_whole: bool) -> Walk {
    let earlier = steps.behind.saturating_sub(WALKED);
    let step = |step: usize| (steps.order[step], State::of(spec, steps.snapshot(step + 1)));
    Walk {
        name: title(history, spec, steps, is_whole),
        earlier,
        steps: (earlier..steps.behind).map(step).collect(),
    }
}
