//! Suggests initial values when reads returned values that nobody wrote.
//!
//! An option is suggested only if the history is then consistent, and all its results are still checked. So `--excerpt`, which leaves
//! results out, never is.

use crate::clocked::clocked;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_checker::advice::{Message, Setting};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;

/// Longer histories are not checked again: their recordings begin with what they are about.
pub(super) const MOST: usize = 4096;
/// Bytes for the tables of one check. They bound its work.
const TABLES: u64 = 16 << 20;

/// A sentence with the options that make the history consistent, as a user types them, and the assumption that they make.
pub(super) fn advice(history: &History, model: Model, spec: SpecKind, wrong: &[OpId]) -> Option<Message> {
    const HELD: &str = " makes the history right, if the keys held that at first";
    if history.len() > MOST || history.initial_values().next().is_some() {
        return None;
    }
    if !wrong.iter().any(|&op| is_from_nowhere(history, op)) {
        return None;
    }
    let held = held(history);
    let name = |key: KeyId| history.values().get(history.key_name(key)).unwrap_or(Datum::Null);
    let named: BTreeMap<Datum, Datum> = held.iter().map(|(&key, value)| (name(key), value.clone())).collect();
    let right = |history: &History| is_consistent(history, model, spec);
    // One value for all keys, if that is enough.
    let values: BTreeSet<&Datum> = named.values().collect();
    if let (1, Some(&value)) = (values.len(), values.first())
        && right(&history.clone().with_initial(value))
    {
        return Some(Message::new(Setting::initial(value) + HELD));
    }
    if named.is_empty() || !right(&history.clone().with_initial_of(named.clone())) {
        // Textbooks let every variable start at 0, and their readers look for the anomaly that is left then.
        let is_textbook = values.iter().eq([&&Datum::Int(0)])
            && history.default_initial() == Value::NULL
            && matches!(spec, SpecKind::Register | SpecKind::MultiRegister);
        return is_textbook.then(|| {
            "keys begin as null here; an initial value of 0 would not make the history consistent".into()
        });
    }
    let key = |key: &Datum| match key {
        Datum::Text(text) => text.clone(),
        other => other.to_string().into(),
    };
    let object = Datum::map(named.iter().map(|(name, value)| (key(name), value.clone())).collect());
    Some(Message::new(Setting::initial_of(&object) + HELD))
}

/// Whether a check with bounded effort finds the history consistent, and no other reading of its file questions that.
pub(super) fn is_consistent(history: &History, model: Model, spec: SpecKind) -> bool {
    let limits = Limits { memory: Some(TABLES), ..Limits::default() };
    let options = Options { spec: Some(spec), limits, ..Options::default() };
    let holds = check(&clocked(history, model, 0), model, Request::new(&options, Purpose::VERDICT))
        .is_ok_and(|judged| matches!(judged.verdict, Decision::Consistent(_)));

    #[cfg(feature = "formats")]
    if holds {
        return crate::qualify::assumptions::pass_stands(history, model, &options);
    }
    holds
}

/// For each key, the value of its first read if nobody had written it by then. For a list, the elements that nobody appended.
fn held(history: &History) -> BTreeMap<KeyId, Datum> {
    let put = |key: KeyId, value: &Datum, by: OpId| {
        history.ops().filter(|&op| op != by && history.outcome(op) != Outcome::Fail).any(|op| {
            let same = |datum: Datum| datum == *value;
            let mut micros = history.micros(op).filter(|micro| micro.key() == Some(key));
            micros.any(|micro| {
                !micro.function.returns_value() && history.values().get(micro.value).is_some_and(same)
            })
        })
    };
    let mut reads: Vec<OpId> = history.ops().filter(|&op| history.outcome(op) == Outcome::Ok).collect();
    reads.sort_by_rank_of(|&op| if history.is_timed() { history.end(op) } else { i64::from(op.0) });
    let mut held = BTreeMap::new();
    for op in reads {
        for (step, micro) in
            history.micros(op).enumerate().filter(|(_, micro)| micro.function == Function::Read)
        {
            let (Some(key), Some(value)) = (micro.key(), history.values().get(micro.value)) else { continue };
            let is_own = history
                .micros(op)
                .take(step)
                .any(|earlier| earlier.function == Function::Write && earlier.key() == Some(key));
            let first = match value {
                Datum::Null | Datum::Map(_) => continue,
                _ if is_own || held.contains_key(&key) => continue,
                Datum::Int(_) if may_include_increments(history, key, op) => continue,
                Datum::List(items) if !put(key, &Datum::List(items.clone()), op) => {
                    let old: Vec<Datum> =
                        items.into_iter().take_while(|item| !put(key, item, OpId(u32::MAX))).collect();
                    if old.is_empty() {
                        continue;
                    }
                    Datum::List(old)
                }
                value if put(key, &value, op) => continue,
                value => value,
            };
            held.entry(key).or_insert(first);
        }
    }
    held
}

/// Whether an increment of a key may have come before `read`. Any wrong sum is then right for some initial value, so none is offered.
fn may_include_increments(history: &History, key: KeyId, read: OpId) -> bool {
    let is_before =
        |&op: &OpId| if history.is_timed() { history.start(op) <= history.end(read) } else { op <= read };
    let mut steps = history.ops().filter(is_before).flat_map(|op| history.micros(op));
    steps.any(|step| step.function == Function::Inc && step.key() == Some(key))
}

/// Whether an operation read a value that nobody wrote.
fn is_from_nowhere(history: &History, reader: OpId) -> bool {
    history.micros(reader).any(|found| {
        let is_put = |micro: MicroOp| {
            !micro.function.returns_value() && micro.value == found.value && micro.key() == found.key()
        };
        // The name of a scan or a count is an object.
        let is_look = found.key().is_some_and(|key| history.values().is_map(history.key_name(key)));
        found.function == Function::Read
            && !is_look
            && found.value.is_known()
            && !(history.function(reader) == Function::Txn && has_known_beginning(history, found))
            && !history
                .ops()
                .filter(|&op| op != reader && history.outcome(op) != Outcome::Fail)
                .any(|op| history.micros(op).any(is_put))
    })
}

/// Whether other initial values cannot be the reason for what a transaction read. Nobody writes a list or a sum as a whole, and
/// the advice would check the history again for each of them.
fn has_known_beginning(history: &History, found: MicroOp) -> bool {
    let steps = || history.ops().flat_map(|op| history.micros(op)).filter(|step| step.key() == found.key());
    if let Some(Datum::List(elements)) = history.values().get(found.value) {
        let first = elements.first().map(|first| history.values().find(first));
        return first.is_none_or(|first| steps().any(|step| Some(step.value) == first));
    }
    let initial = found.key().map_or(Value::NULL, |key| history.initial(key));
    found.value == initial || initial != Value::NULL && steps().any(|step| step.function == Function::Inc)
}
