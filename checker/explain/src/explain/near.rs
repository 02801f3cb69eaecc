//! Near misses for a value that was read but never written: the same value as a string or in other letters, a write that was
//! recorded as failed, a write to another key. In these cases the recording is usually wrong, not the store.

pub(super) mod alike;

use super::Explanation;
use crate::notation::{value, who, words};
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome};
use tribunal_checker::spec::SpecKind;

/// Adds a hint for the user if a wrong operation found a value that nobody wrote.
pub(super) fn add(history: &History, spec: SpecKind, mut explanation: Explanation) -> Explanation {
    // In stores and logs that number their changes, a value in the picture may be a count.
    let single = !matches!(
        spec,
        SpecKind::AppendList | SpecKind::Set | SpecKind::Counter | SpecKind::VersionedStore | SpecKind::Log
    );
    if let Some(NearMiss { sentence, blames_outcome }) =
        near_miss(history, &explanation.guilty).filter(|_| single)
    {
        explanation.has_near_miss = true;

        // Transactions abort all the time, so a wrong outcome is not the first thing to suspect.
        if blames_outcome && !explanation.names.is_empty() {
            explanation.details.push(sentence);
        } else {
            explanation.summary = format!("{}; {sentence}", explanation.summary);
        }
    }
    explanation
}

/// A write that nearly explains a wrong result.
struct NearMiss {
    /// Without its full stop.
    sentence: String,
    /// The write is recorded as failed.
    blames_outcome: bool,
}

impl From<String> for NearMiss {
    fn from(sentence: String) -> Self {
        Self { sentence, blames_outcome: false }
    }
}

fn near_miss(history: &History, guilty: &[OpId]) -> Option<NearMiss> {
    guilty.iter().find_map(|&reader| {
        let found = |micro: &MicroOp| takes(micro.function) && micro.value.is_known();
        history.micros(reader).filter(found).find_map(|found| of_value(history, reader, found))
    })
}

fn takes(function: Function) -> bool {
    matches!(function, Function::Read | Function::Dequeue | Function::Pop | Function::Poll)
}

fn of_value(history: &History, reader: OpId, found: MicroOp) -> Option<NearMiss> {
    let key = found.key()?;
    if history.initial(key) == found.value || history.values().is_map(history.key_name(key)) {
        return None;
    }
    let puts = || {
        history.ops().filter(|&op| op != reader).flat_map(|op| {
            let micros =
                history.micros(op).filter(|micro| !takes(micro.function) && !micro.function.is_sync());
            micros.map(move |micro| (op, micro))
        })
    };
    let same = |micro: &MicroOp| micro.value == found.value;
    if puts()
        .any(|(op, micro)| same(&micro) && micro.key() == Some(key) && history.outcome(op) != Outcome::Fail)
    {
        return None;
    }
    let what = value(history, found.value, 24);
    // An operation that began later explains nothing.
    let in_time = |op: OpId| !history.is_timed() || history.start(op) <= history.end(reader);
    if let Some((op, _)) = puts().find(|(op, micro)| same(micro) && micro.key() == Some(key) && in_time(*op))
    {
        let is_transaction = history.function(op) == Function::Txn;
        let what =
            if is_transaction { format!("{}'s transaction", who(history, op)) } else { words(history, op) };
        let sentence =
            format!("{what} is recorded as failed; if it only timed out, record its outcome as `info`");
        return Some(NearMiss { sentence, blames_outcome: true });
    }
    let datum = history.values().get(found.value)?;
    let as_text = || Some(Datum::text(&datum.to_string()));
    let twins = match &datum {
        Datum::Text(text) => [spelled(text), None],
        Datum::Int(int) => [as_text(), format!("{int}.0").parse().map(Datum::Float).ok()],
        Datum::Float(float) => [as_text(), float.to_string().parse().map(Datum::Int).ok()],
        _ => [as_text(), None],
    };
    for twin in twins.into_iter().flatten() {
        let Some(handle) = history.values().find(&twin) else { continue };
        if let Some((op, _)) = puts().find(|(_, micro)| micro.value == handle && micro.key() == Some(key)) {
            return Some(format!(
                "{} wrote the same as {}, and {what} was read as {}: they are different values; record both alike",
                words(history, op),
                kind(&twin),
                kind(&datum)
            ).into());
        }
    }
    // An amount that was added is no value that a key held.
    let stored = |micro: &MicroOp| same(micro) && micro.function != Function::Inc;
    if let Some((op, micro)) =
        puts().find(|(op, micro)| stored(micro) && history.outcome(*op) != Outcome::Fail)
    {
        let other = value(history, history.key_name(micro.key()?), 24);
        return Some(format!("{} wrote it to another key, {other}", words(history, op)).into());
    }
    if let Datum::Text(text) = &datum
        && let Some((op, _)) = puts().find(|(_, micro)| {
            let written = history.values().get(micro.value);
            micro.key() == Some(key)
                && matches!(&written, Some(Datum::Text(written)) if folded(written) == folded(text))
        })
    {
        return Some(format!("{} wrote it in other letters or with other blanks", words(history, op)).into());
    }
    None
}

/// The text without the differences that a reader overlooks.
fn folded(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

/// The number or truth value that a text spells.
fn spelled(text: &str) -> Option<Datum> {
    match text {
        "true" => Some(Datum::Bool(true)),
        "false" => Some(Datum::Bool(false)),
        _ => text
            .parse()
            .map(Datum::Int)
            .ok()
            .or_else(|| text.parse().ok().filter(|f: &f64| f.is_finite()).map(Datum::Float)),
    }
    .filter(|datum| datum.to_string() == text)
}

/// The type of a value, in words.
fn kind(datum: &Datum) -> &'static str {
    match datum {
        Datum::Text(_) => "a text",
        Datum::Int(_) | Datum::Big(_) => "a number",
        Datum::Float(_) => "a number with a point",
        _ => "a value that is no text",
    }
}
