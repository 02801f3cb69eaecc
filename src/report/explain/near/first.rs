//! Suggests initial values when reads returned values that nobody wrote.

use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{Datum, Function, History, KeyId, OpId, Outcome, Value};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Verdict;

/// Longer histories are not checked again: their recordings begin with what they are about.
const MOST: usize = 4096;
/// Bytes for the tables of one check. They bound its work.
const TABLES: u64 = 16 << 20;

/// A sentence with the options that make the history consistent, as a user types them, and the assumption that they make.
pub(super) fn advice(history: &History, model: Model, spec: SpecKind) -> Option<String> {
    const HELD: &str = "makes the history right, if the keys held that at first";
    if history.len() > MOST || history.initial_values().next().is_some() {
        return None;
    }
    let held = held(history);
    let name = |key: KeyId| history.values().get(history.key_name(key)).unwrap_or(Datum::Null);
    let named: BTreeMap<Datum, Datum> = held.iter().map(|(&key, value)| (name(key), value.clone())).collect();
    let limits = Limits { memory: Some(TABLES), ..Limits::default() };
    let right = |history: &History| {
        let options = Options { spec: Some(spec), limits: limits.clone(), ..Options::default() };
        matches!(check(history, model, &options), Ok(judged) if matches!(judged.verdict, Verdict::Consistent(_)))
    };
    // One value for all keys, if that is enough.
    let values: BTreeSet<&Datum> = named.values().collect();
    if let (1, Some(&value)) = (values.len(), values.first())
        && right(&history.clone().with_initial(value))
    {
        return Some(format!("--initial '{value}' {HELD}"));
    }
    // Textbooks let every variable start at 0.
    if values.iter().eq([&&Datum::Int(0)])
        && history.default_initial() == Value::NULL
        && matches!(spec, SpecKind::Register | SpecKind::MultiRegister)
    {
        return Some("--initial 0 says that the keys held 0 at first".into());
    }
    if named.is_empty() || !right(&history.clone().with_initial_of(named.clone())) {
        // An excerpt of a log may lack the write. But a sum is never written, so this would excuse every wrong sum.
        return (!matches!(spec, SpecKind::Counter | SpecKind::Bank) && right(&history.clone().as_excerpt()))
            .then(|| "--excerpt makes the history right, if it is a part of a longer one".into());
    }
    let key = |key: &Datum| match key {
        Datum::Text(text) => text.clone(),
        other => other.to_string().into(),
    };
    let object = Datum::map(named.iter().map(|(name, value)| (key(name), value.clone())).collect());
    Some(format!("--initial-of '{object}' {HELD}"))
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
    reads.sort_by_key(|&op| if history.is_timed() { history.end(op) } else { i64::from(op.0) });
    let mut held = BTreeMap::new();
    for op in reads {
        for micro in
            history.micros(op).filter(|micro| micro.function == Function::Read && micro.value.is_known())
        {
            let (Some(key), Some(value)) = (micro.key(), history.values().get(micro.value)) else { continue };
            let first = match value {
                Datum::Null | Datum::Map(_) => continue,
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
