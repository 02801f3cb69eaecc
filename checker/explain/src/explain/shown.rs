//! Facts from the shown operations alone: which values a lane may name, and a lane for cases where neither one order nor the view
//! of one client gives one.

use crate::explain::{Lane, spans};
use crate::notation::{count, found, object};
use crate::state::State;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use tribunal_checker::spec::{Contents, Snapshot, SpecKind, object_of};
use tribunal_checker::steps::snapshots_after_each;

/// Up to this many changes are all reported, whether they matter or not.
pub(super) const FEW: usize = 5;

/// More changes than these are not drawn one by one.
pub(super) const DRAWN: usize = 40;

/// What people call an object of the type.
pub(super) fn noun(spec: SpecKind) -> &'static str {
    match spec {
        SpecKind::AppendList => "list",
        SpecKind::Set => "set",
        SpecKind::Stack => "stack",
        SpecKind::Queue | SpecKind::PriorityQueue | SpecKind::PriorityBag | SpecKind::BoundedQueue => "queue",
        SpecKind::Bag => "bag",
        SpecKind::AtLeastOnce | SpecKind::Deque | SpecKind::WorkQueue | SpecKind::MessageGroup => "queue",
        SpecKind::Counter => "counter",
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::RwLock => "lock",
        SpecKind::Semaphore => "semaphore",
        SpecKind::Register | SpecKind::LwwRegister | SpecKind::MvRegister => "register",
        _ => "object",
    }
}

/// The shown operations that may have had an effect by the end of the wrong one, each with the time at which that is drawn.
pub(in crate::explain) fn effects(history: &History, shown: &[OpId], wrong: OpId) -> Vec<(i64, OpId)> {
    let spans = spans(history, shown);
    let counts = |op: &&OpId| {
        let is_own = history.process(**op) == history.process(wrong);
        **op != wrong && history.outcome(**op) != Outcome::Fail && !(is_own && spans[op] > spans[&wrong])
    };
    let at = |op: &OpId| (spans[op].1.unwrap_or(spans[op].0), *op);
    let mut effects: Vec<(i64, OpId)> = shown.iter().filter(counts).map(at).collect();
    effects.sort_by_rank();
    effects
}

/// Whether an operation may have changed its object.
pub(in crate::explain) fn changes(history: &History, op: OpId) -> bool {
    let only_looks =
        matches!(history.function(op), Function::Read | Function::Contains | Function::Keys | Function::Sync);
    history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false) && !only_looks
}

/// The steps with which an operation changed a key.
pub(in crate::explain) fn writes(history: &History, op: OpId, key: KeyId) -> impl Iterator<Item = MicroOp> {
    let is_cas = history.function(op) == Function::Cas;
    let counts = changes(history, op);
    let writes = move |micro: &MicroOp| counts && micro.key() == Some(key) && !micro.function.returns_value();
    history.micros(op).skip(usize::from(is_cas)).filter(writes)
}

/// What the accounts of a bank hold together.
pub(in crate::explain) fn total(history: &History) -> Option<i128> {
    crate::notation::total(history, history.default_initial())
}

/// The lane of the object of `wrong`; `key` is the key that matters, with its name.
pub(in crate::explain) fn lane(
    history: &History,
    spec: SpecKind,
    (shown, wrong): (&[OpId], OpId),
    key: Option<(KeyId, &str)>,
) -> Option<Lane> {
    let effects = effects(history, shown, wrong);
    let is_txn = history.function(wrong) == Function::Txn;
    let own = object(history, wrong);
    match (spec, key) {
        (SpecKind::Echo, _) => None,
        (SpecKind::Bank, _) => {
            Some(Lane::of_states("sum of all".into(), vec![(i64::MIN, State::Number(total(history)?))]))
        }
        _ if history.function(wrong).is_sync() && spec != SpecKind::Semaphore => {
            let name = format!("{} held by", own.unwrap_or_else(|| "lock".into()));
            Some(Lane::of_states(name, holders(history, &effects, wrong)))
        }
        (_, Some((key, name))) if is_txn || matches!(spec, SpecKind::Register | SpecKind::MultiRegister) => {
            Some(of_key(history, &effects, wrong, key, name))
        }
        _ => {
            let same =
                |effect: &(i64, OpId)| object_of(history, spec, effect.1) == object_of(history, spec, wrong);
            let (times, mut ops): (Vec<i64>, Vec<OpId>) = effects.into_iter().filter(same).unzip();
            // It gives the object its name, even if it is alone.
            ops.push(wrong);
            let states = snapshots_after_each(history, spec, &ops);
            let mut states = states.into_iter().map(|held| State::of(spec, held)).chain([State::Hidden]);
            let held = [i64::MIN].into_iter().chain(times).zip(&mut states).collect();
            let noun = if matches!(spec, SpecKind::Ids | SpecKind::GrowingIds) { "ids" } else { noun(spec) };
            Some(Lane::of_states(format!("{}, as shown", own.unwrap_or_else(|| noun.into())), held))
        }
    }
}

/// The other processes that had acquired the lock of `wrong` and not yet released it.
pub(in crate::explain) fn holders(
    history: &History,
    effects: &[(i64, OpId)],
    wrong: OpId,
) -> Vec<(i64, State)> {
    let lock = |op: OpId| history.micros(op).next().and_then(MicroOp::lock);
    let (mut names, mut held) = (Vec::new(), vec![(i64::MIN, State::Holders(Vec::new()))]);
    for &(time, op) in effects.iter().filter(|one| lock(one.1) == lock(wrong) && changes(history, one.1)) {
        let name = history.values().get(history.process_name(history.process(op))).unwrap_or(Datum::Null);
        match (history.function(op), names.iter().position(|other| *other == name)) {
            (Function::Acquire, _) => names.push(name),
            (_, Some(at)) => _ = names.remove(at),
            _ => continue,
        }
        held.push((time, State::Holders(names.clone())));
    }
    held
}

/// What the shown writes left in a key. If none is shown, the lane lists the last values that anybody wrote there.
fn of_key(history: &History, effects: &[(i64, OpId)], wrong: OpId, key: KeyId, name: &str) -> Lane {
    let mut held = Vec::new();
    let mut added = String::new();
    for &(time, op) in effects {
        for micro in writes(history, op, key) {
            let value = found(history, micro.value);
            added = match micro.function {
                Function::Append | Function::Add => format!("{added} {value}"),
                Function::Inc => format!("{added} + {value}"),
                Function::Remove => format!("{added} - {value}"),
                _ => String::new(),
            };
            held.push((
                time,
                if added.is_empty() {
                    State::value(history, micro.value)
                } else {
                    State::Words(format!("…{added}"))
                },
            ));
        }
    }
    let began = |op: &OpId| *op != wrong && (!history.is_timed() || history.start(*op) <= history.end(wrong));
    let mut all = (0..history.len())
        .rev()
        .map(OpId::from_index)
        .filter(began)
        .flat_map(|op| writes(history, op, key))
        .peekable();
    if held.is_empty() {
        let mut last: Vec<String> = all.by_ref().take(FEW).map(|micro| found(history, micro.value)).collect();
        last.extend(all.peek().map(|_| "…".into()));
        last.reverse();

        let are_commits = history.function(wrong) == Function::Txn && all_answered(history, key);
        let name = format!("{} {name}", if are_commits { "earlier commits to" } else { "written to" });
        return Lane {
            name,
            held: vec![(i64::MIN, State::Items { items: last, is_whole: false })],
            lists_writes: true,
        };
    }
    let is_other = |op: OpId| {
        began(&op) && effects.iter().all(|effect| effect.1 != op) && writes(history, op, key).next().is_some()
    };
    // Later lines mostly begin later. So this goes backwards, and the times alone rule out most operations.
    let backwards = || (0..history.len()).rev().map(OpId::from_index);
    let later = |last: Option<OpId>, op| {
        let is_later = last.is_none_or(|last| history.start(op) > history.start(last));
        if is_later && is_other(op) { Some(op) } else { last }
    };
    let last_other = backwards().fold(None, later);
    let first = Some(history.initial(key)).filter(|first| first.is_known()).unwrap_or(Value::NULL);
    // The other writes tell the first value if one of them came after all the rest, and before the picture.
    let begin = effects.iter().map(|effect| effect.1).chain([wrong]).map(|op| history.start(op)).min();
    let last = last_other.filter(|&last| {
        let is_before = |op| history.outcome(op) == Outcome::Ok && history.end(op) < history.start(last);
        history.is_timed()
            && history.outcome(last) == Outcome::Ok
            && Some(history.end(last)) < begin
            && backwards().all(|op| op == last || is_before(op) || !is_other(op))
    });
    let last =
        last.and_then(|op| writes(history, op, key).last()).filter(|last| last.function == Function::Write);
    let first = last.map(|last| last.value).or(last_other.is_none().then_some(first));
    held.insert(0, (i64::MIN, first.map_or(State::Hidden, |first| State::value(history, first))));
    let is_whole = first.is_some() && history.is_timed() && added.is_empty() && all_answered(history, key);
    Lane::of_states(
        if is_whole { format!("last write to {name}") } else { format!("{name}, as shown") },
        held,
    )
}

/// Whether every write of a key that did not fail has an answer.
fn all_answered(history: &History, key: KeyId) -> bool {
    history.ops().all(|op| history.outcome(op) == Outcome::Ok || writes(history, op, key).next().is_none())
}

/// Whether values go into the object and come out again one by one.
pub(in crate::explain) fn is_container(spec: SpecKind) -> bool {
    matches!(noun(spec), "queue" | "stack" | "bag")
}

/// The initial value of a register, and the arguments of the shown operations. If the object is not a container, also the values
/// that they found.
pub(in crate::explain) fn values(history: &History, spec: SpecKind, shown: &[OpId]) -> Vec<String> {
    let of = |&op: &OpId| match history.custom_call(op).map(|call| call.argument) {
        Some(Datum::Text(text)) => vec![text.into()],
        Some(Datum::List(all)) => all.iter().map(|one| one.to_string().trim_matches('"').into()).collect(),
        Some(argument) => vec![argument.to_string()],
        None if is_container(spec) && !changes(history, op) => Vec::new(),
        None => {
            let micros =
                history.micros(op).filter(|micro| !is_container(spec) || !micro.function.returns_value());
            micros.map(|micro| history.values().plain(micro.value).into_owned()).collect()
        }
    };
    let keys = shown.iter().filter_map(|&op| history.micros(op).next()?.key());
    let first = keys.map(|key| history.initial(key)).filter(|_| spec == SpecKind::Register);
    shown.iter().flat_map(of).chain(first.map(|first| history.values().plain(first).into_owned())).collect()
}

/// The contents with `…` instead of everything except `values`. With `counts`, the number of the other values is shown there.
pub(in crate::explain) fn only(spec: SpecKind, snapshot: Snapshot, values: &[String], counts: bool) -> State {
    let is_shown = |item: &str| {
        let is_it = |value: &String| {
            item.strip_prefix(value).is_some_and(|rest| rest.is_empty() || rest.starts_with(['×', '(']))
        };
        item == "\"\"" || values.iter().any(is_it)
    };
    let Snapshot::Items { contents, is_whole } = snapshot else {
        return match &snapshot {
            Snapshot::Value(Datum::Text(text)) if !text.is_empty() && !is_shown(text) => State::Hidden,
            Snapshot::Value(Datum::Null | Datum::Text(_)) => State::of(spec, snapshot),
            Snapshot::Value(value) if !is_shown(&value.to_string()) => State::Hidden,
            _ => State::of(spec, snapshot),
        };
    };

    let shown = contents.items.iter().filter(|item| is_shown(item)).count();
    if shown == 0 && !counts && !contents.items.is_empty() {
        return State::Hidden;
    }
    let is_whole = is_whole && shown == contents.items.len();
    let others = |number: usize| match number {
        0 => None,
        _ if counts => Some(format!("({})", count(number, "other"))),
        _ => Some("…".to_owned()),
    };
    let (mut items, mut hidden) = (Vec::new(), 0);
    for item in contents.items {
        match is_shown(&item) {
            true => items.extend(others(std::mem::take(&mut hidden)).into_iter().chain([item])),
            false => hidden += 1,
        }
    }
    items.extend(others(hidden + contents.more));
    State::of(spec, Snapshot::Items { contents: Contents { items, more: 0 }, is_whole })
}

/// Whether a lane names any state.
pub(in crate::explain) fn says_something(held: &[(i64, State)]) -> bool {
    held.iter().any(|held| held.1.is_known())
}
